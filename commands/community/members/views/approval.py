"""Rendering of requests to join or to change a membership, for coordinators and for the people who ask."""

from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime
from functools import partial

from bot.blocks import Block, Button, ButtonRow, Heading, Paragraph, StatusLine, Tone
from bot.contracts.interactions import Reply
from bot.domain.members import Role
from bot.errors import ErrorCode
from bot.framework.buttons import make_cancel_button
from bot.framework.calls import button_for, by_number, unparsed
from bot.framework.inbox import InboxItem, make_version
from bot.i18n import Bold, Code, LazyText, Plural, StakeholderName, Text, TextArg, join_and
from bot.rendering.phrases import format_overflow_count, join_sentences
from bot.rendering.role_labels import capitalize_first, format_role
from commands.common.delivery import policies
from commands.community.members.commands import ApproveMember, ListMembers, SelfAssignedRoleChoice
from commands.community.members.domain import BULK_APPROVAL_HOURS
from commands.community.members.views.labels import format_names
from storage.groups.groups import JoinedGroup
from storage.members.memberships import Member

MAX_LISTED_REQUESTS = 10
"""The number of requests that are listed with their buttons."""


def render_awaiting_approval(coordinators: Sequence[Member], *, can_read: bool) -> Reply:
    """Render the reply that the coordinators were asked to approve the caller."""
    asked = Plural(
        "{names} has been asked to approve your request to join.",
        "{names} have been asked to approve your request to join.",
        n=max(len(coordinators), 1),
        names=format_coordinator_names(coordinators),
    )
    text = Text("{notice} Until then, you have read-only access.", notice=asked) if can_read else asked
    return Reply.from_parts(StatusLine(None, text, Tone.WARNING))


# For coordinators


def make_join_request_item(
    member: Member, address: str, listed: Member | None, related_count: int = 0, *, has_seats: bool = False
) -> InboxItem:
    """Build the inbox item for a person who wants to join, or who has joined under a listed person's name.

    Args:
        member: The newcomer.
        address: Their email address, or "" if they have none.
        listed: The unclaimed membership with the same name, if any.
        related_count: How many people asked from the same network today.
        has_seats: Whether the group's votes belong to organisations.
    """
    claim_button = button_for(
        Text("Confirm identity"),
        partial(ApproveMember, who=by_number(member.participant_number), same_person=True),
        member.group_id,
    )
    title = Text("{name} has joined", name=member.name)
    if member.is_pending_approval:
        title = Text("{name} has asked to join", name=member.name)
    facts: list[LazyText] = []
    if member.stakeholder:
        facts.append(Text("{text}.", text=StakeholderName(capitalize_first(member.stakeholder))))
    if member.affiliation:
        facts.append(Text("Organisation: {organisation}.", organisation=member.affiliation))
    if address:
        facts.append(Text("Email: {address}.", address=address))
    if related_count > 1:
        facts.append(Text("{n} requests to join were sent from the same network today.", n=related_count))
    if has_seats and member.is_pending_approval and member.has_vote and not member.affiliation:
        facts.append(
            Text(
                "Without an organisation, they would have a vote of their own. To set one, use {add}",
                add=Code("/member add"),
            )
        )
    decline_button = button_for(
        Text("Decline request"),
        partial(ApproveMember, who=by_number(member.participant_number), decline=True),
        member.group_id,
    )
    buttons: tuple[Button, ...] = (make_approve_button(Text("Approve"), member), decline_button)
    if member.has_vote:
        command = partial(ApproveMember, who=by_number(member.participant_number), role=SelfAssignedRoleChoice.OBSERVER)
        buttons = buttons[0], button_for(Text("Approve as observer"), command, member.group_id), decline_button
    if listed is not None:
        facts.append(_describe_listed(listed, has_other_address=bool(address and listed.invitation_status)))
        if member.is_pending_approval:
            buttons = make_approve_button(Text("Approve as new member"), member), claim_button, decline_button
        else:
            buttons = claim_button, replace(decline_button, label=Text("Not the same person"))
    return InboxItem(
        title,
        buttons,
        news=join_sentences(*facts) if facts else None,
        key=f"member {member.group_id} #{member.participant_number}",
        group_id=member.group_id,
        version=make_version("join", member.id, member.is_pending_approval, member.stakeholder, listed is None),
        policy=policies.MEMBERSHIP_REQUEST,
        open_button=button_for(Text("Members"), ListMembers, member.group_id),
    )


def make_approve_button(label: Text, member: Member) -> Button:
    """Make a button that approves a request, as long as it is for the same stakeholder group."""
    stakeholder_id = member.requested_stakeholder_id or member.stakeholder_id
    shown = unparsed(str(stakeholder_id)) if stakeholder_id else None
    command = partial(ApproveMember, who=by_number(member.participant_number), stakeholder=shown)
    return button_for(label, command, member.group_id)


def _describe_listed(member: Member, *, has_other_address: bool) -> LazyText:
    """Describe a listed membership, with a privileged role in bold."""
    role = format_role(member.role) if member.role.rank <= Role.MEMBER.rank else Bold(format_role(member.role))
    if member.stakeholder and has_other_address:
        return Text(
            "Possible match on the member list: {name} ({role}, {stakeholder}), with a different email address.",
            name=member.name,
            role=role,
            stakeholder=StakeholderName(member.stakeholder),
        )
    if has_other_address:
        return Text(
            "Possible match on the member list: {name} ({role}), with a different email address.",
            name=member.name,
            role=role,
        )
    if member.stakeholder:
        return Text(
            "Possible match on the member list: {name} ({role}, {stakeholder}).",
            name=member.name,
            role=role,
            stakeholder=StakeholderName(member.stakeholder),
        )
    return Text("Possible match on the member list: {name} ({role}).", name=member.name, role=role)


def make_join_limit_reached_item(group: JoinedGroup, joined_count: int) -> InboxItem:
    """Build the inbox item that says that the daily limit for joining without approval was reached."""
    review_button = button_for(Text("Review requests"), ApproveMember, group.group_id)
    approve_all_button = button_for(
        Text("Approve all"), partial(ApproveMember, all_=True, preview=True), group.group_id
    )
    return InboxItem(
        Plural(
            "{n} person has joined {group} today",
            "{n} people have joined {group} today",
            n=joined_count,
            group=group.group_name,
        ),
        (review_button, approve_all_button),
        news=Text("Further requests to join need your approval."),
        key=f"member approve all {group.group_id}",
        group_id=group.group_id,
        version=make_version(group.group_id, joined_count),
        policy=policies.MEMBERSHIP_REQUEST,
        open_button=button_for(Text("Members"), ListMembers, group.group_id),
    )


def make_join_request_count_item(group: JoinedGroup, count: int) -> InboxItem:
    """Build one inbox item that counts many requests to join."""
    review_button = button_for(Text("Review requests"), ApproveMember, group.group_id)
    return InboxItem(
        Plural("{n} person has asked to join", "{n} people have asked to join", n=count),
        (review_button,),
        key=f"member approve {group.group_id}",
        group_id=group.group_id,
        version=make_version("requests", count),
        policy=policies.MEMBERSHIP_REQUEST,
        open_button=button_for(Text("Members"), ListMembers, group.group_id),
    )


def render_request_list(items: Sequence[InboxItem], now: datetime) -> Reply:
    """Render the first requests that await review, each with its buttons, and count the rest."""
    blocks: list[Block] = [
        Heading(Plural("{n} request awaiting approval", "{n} requests awaiting approval", n=len(items)))
    ]
    for item in items[:MAX_LISTED_REQUESTS]:
        blocks += item.render_alone(now)
    if more := len(items[MAX_LISTED_REQUESTS:]):
        blocks.append(Paragraph(format_overflow_count(more)))
    return Reply(tuple(blocks))


def render_approved(member: Member) -> Reply:
    """Render the reply that a member was approved."""
    label = Bold(Text("Approved:", context="done"))
    stakeholder = member.stakeholder
    if member.role is Role.OBSERVER:
        return Reply.from_text(Text("{added} {name}, as an observer", added=label, name=member.name))
    if not stakeholder:
        return Reply.from_text(Text("{added} {name}", added=label, name=member.name))
    return Reply.from_text(
        Text(
            "{added} {name} ({stakeholder})",
            added=label,
            name=member.name,
            stakeholder=StakeholderName(stakeholder),
        )
    )


def render_approve_all_question(group_id: int) -> Reply:
    """Render the confirmation that precedes approving everyone."""
    question = Text(
        "Approve all pending requests from people in the channel, including any made in the next {hours} hours?",
        hours=BULK_APPROVAL_HOURS,
    )
    approve = button_for(Text("Approve all"), partial(ApproveMember, all_=True), group_id)
    return Reply(
        (Paragraph(question), ButtonRow((approve, make_cancel_button(Text("No"))))),
        ErrorCode.INCOMPLETE,
    )


def render_all_approved(names: Sequence[str], remaining_count: int) -> Reply:
    """Render who was approved in bulk, and how many people still need individual review."""
    approved = Text("Approved: {names}.", names=format_names(names)) if names else None
    rule = Text(
        "For the next {hours} hours, anyone who joins from the channel will be approved automatically.",
        hours=BULK_APPROVAL_HOURS,
    )
    warning = Plural(
        "{n} person applied on the web or was previously removed. Please review their request individually.",
        "{n} people applied on the web or were previously removed. Please review their requests individually.",
        n=remaining_count,
    )
    return Reply.from_parts(
        join_sentences(approved, rule), StatusLine(None, warning, Tone.WARNING) if remaining_count else None
    )


def render_declined(name: str) -> Reply:
    """Render the reply that a request to join was declined."""
    text = Text("{label} {name}", label=Bold(Text("Request declined:")), name=name)
    return replace(Reply.from_text(text), receipt_subject=text)


def render_not_same_person_reply(name: str) -> Reply:
    """Render the reply that a member is not the listed person with the same name."""
    return Reply.from_text(
        Text(
            "{name} remains a member. The other person with this name keeps a separate entry on the member list.",
            name=name,
        )
    )


def render_change_requested(coordinators: Sequence[Member]) -> Reply:
    """Render the reply that the coordinators were asked to approve another stakeholder group or role."""
    return Reply.from_text(
        Plural(
            "{names} has been asked to approve the change that you requested.",
            "{names} have been asked to approve the change that you requested.",
            n=max(len(coordinators), 1),
            names=format_coordinator_names(coordinators),
        )
    )


def format_coordinator_names(coordinators: Sequence[Member]) -> TextArg:
    """Return the names as a list in a sentence, or "A coordinator" if there are none."""
    return join_and(*(member.name for member in coordinators)) if coordinators else Text("A coordinator")


def make_change_request_item(member: Member) -> InboxItem:
    """Build the coordinators' inbox item for a member's request to vote or to change stakeholder group."""
    request = Text("{name} has asked to become a voting member", name=member.name)
    if member.has_requested_move and member.requested_role:
        request = Text(
            "{name} has asked to become a voting member of this stakeholder group: {stakeholder}",
            name=member.name,
            stakeholder=StakeholderName(member.requested_stakeholder),
        )
    elif member.has_requested_move:
        request = Text(
            "{name} has asked to move to another stakeholder group: {stakeholder}",
            name=member.name,
            stakeholder=StakeholderName(member.requested_stakeholder),
        )
    agree = make_approve_button(Text("Approve"), member)
    decline = button_for(
        Text("Decline"), partial(ApproveMember, who=by_number(member.participant_number), decline=True), member.group_id
    )
    return InboxItem(
        request,
        (agree, decline),
        key=f"member {member.group_id} #{member.participant_number}",
        group_id=member.group_id,
        version=make_version("change", member.id, member.requested_stakeholder),
        policy=policies.MEMBERSHIP_REQUEST,
        open_button=button_for(Text("Members"), ListMembers, member.group_id),
    )
