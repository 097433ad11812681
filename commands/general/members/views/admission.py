"""Rendering of requests to join, for coordinators and for the people who ask."""

from __future__ import annotations

from collections.abc import Sequence

from bot.blocks import Block, Button, ButtonRow, Heading, Paragraph, make_button
from bot.framework import buttons
from bot.framework.inbox import InboxItem
from bot.i18n import Bold, LazyText, Plural, StakeholderName, Text
from bot.models.interactions import Reply
from bot.models.members import Role
from bot.rendering.phrases import and_more, join_lines, with_group_name
from bot.rendering.role_labels import capitalize_first, format_role
from commands.general.members.views.members import coordinator_names, some
from storage.groups.groups import JoinedGroup
from storage.members.memberships import Member

LISTED = 10
"""The number of requests that are listed with their buttons."""


def asked_to_let_in(coordinators: Sequence[str], waits: LazyText | None, *, can_read: bool) -> Reply:
    """Render the reply that the coordinators were asked to approve the caller.

    `deferred_note` says what becomes of the command that led them to join, if there was one.
    """
    asked = Plural(
        "{names} is asked to let you in.",
        "{names} are asked to let you in.",
        n=max(len(coordinators), 1),
        names=coordinator_names(coordinators),
    )
    if waits is not None:
        return Reply.of(Text("{asked} {waits}", asked=asked, waits=waits))
    return Reply.of(Text("{asked} Until then you can read.", asked=asked) if can_read else asked)


# For coordinators


def waits(group: str, seat: Member, address: str, listed: Member | None, together: int = 0) -> InboxItem:
    """Render the inbox item for a person who wants to join, or who has joined under a listed person's name.

    Args:
        group_name: The group's name, or "" if it is obvious.
        member: The newcomer.
        address: Their email address, or "" if they have none.
        listed: The unclaimed membership with the same name, if any.
        related_count: How many people asked from the same network today.
    """
    claim_button = Button(Text("Give this seat"), "member confirm", (*seat.mark, ("seat", "yes")))
    decline = (*seat.mark, ("decline", "yes"))
    description = _who(group, seat, address)
    if together > 1:
        description = join_lines(description, Text("{n} people asked from one connection today.", n=together))
    decline_button, page = (
        Button(Text("Do not let in"), "member confirm", decline),
        buttons.make_members_button(seat.group_id),
    )
    if listed is None:
        return InboxItem(
            description, (Button(Text("Let in"), "member confirm", seat.mark), decline_button), page=page
        )
    text = join_lines(description, _on_list(listed, elsewhere=bool(address and listed.invitation)))
    if not seat.pending:
        return InboxItem(
            text, (claim_button, Button(Text("Somebody else"), "member confirm", decline)), page=page
        )
    approve_button = Button(Text("Let in as member"), "member confirm", seat.mark)
    return InboxItem(text, (approve_button, claim_button, decline_button), page=page)


def _who(group: str, seat: Member, address: str) -> LazyText:
    headline = (
        Text("{who} wants to join.", who=seat.name) if seat.pending else Text("{who} joined.", who=seat.name)
    )
    text: LazyText = Text("{did}", did=Bold(headline))
    if seat.stakeholder:
        text = Text(
            "{did} {stakeholder}.", did=text, stakeholder=StakeholderName(capitalize_first(seat.stakeholder))
        )
    if address:
        text = Text("{did} E-mail: {address}.", did=text, address=address)
    return with_group_name(group, text)


def _on_list(seat: Member, *, elsewhere: bool) -> LazyText:
    """Describe a listed membership, with a privileged role in bold."""
    role = format_role(seat.role) if seat.role.rank <= Role.MEMBER.rank else Bold(format_role(seat.role))
    if seat.stakeholder and elsewhere:
        return Text(
            "On your list: {who}, {role}, {stakeholder}, with another address.",
            who=seat.name,
            role=role,
            stakeholder=StakeholderName(seat.stakeholder),
        )
    if elsewhere:
        return Text("On your list: {who}, {role}, with another address.", who=seat.name, role=role)
    if seat.stakeholder:
        return Text(
            "On your list: {who}, {role}, {stakeholder}.",
            who=seat.name,
            role=role,
            stakeholder=StakeholderName(seat.stakeholder),
        )
    return Text("On your list: {who}, {role}.", who=seat.name, role=role)


def crowd(mine: JoinedGroup, joined: int) -> InboxItem:
    """Render the inbox item that says that the daily limit for joining without approval was reached."""
    label = Bold(
        Plural(
            "{n} person joined {group} today.", "{n} people joined {group} today.", n=joined, group=mine.name
        )
    )
    review_button = make_button(Text("See them"), "member confirm", mine.id)
    approve_all_button = make_button(Text("Let everybody in"), "member admit", mine.id)
    return InboxItem(
        Text("{joined} Who comes now waits for you.", joined=label),
        (review_button, approve_all_button),
        page=buttons.make_members_button(mine.id),
    )


def many(mine: JoinedGroup, waiting: int) -> InboxItem:
    """Render one inbox item that counts many requests to join."""
    label = Bold(Plural("{n} person wants to join.", "{n} people want to join.", n=waiting))
    review_button = make_button(Text("See them"), "member confirm", mine.id)
    return InboxItem(
        with_group_name(mine.name, Text("{who}", who=label)),
        (review_button,),
        page=buttons.make_members_button(mine.id),
    )


def listed(waiting: Sequence[InboxItem]) -> Reply:
    """Render the first requests that await review, each with its buttons, and count the rest."""
    blocks: list[Block] = [Heading(Plural("{n} person waits", "{n} people wait", n=len(waiting)))]
    for item in waiting[:LISTED]:
        blocks += (Paragraph(item.text), ButtonRow(item.buttons))
    if more := len(waiting[LISTED:]):
        blocks.append(Paragraph(and_more(more)))
    return Reply(tuple(blocks))


def let_in(seat: Member) -> Reply:
    """Render the reply that a member was approved."""
    label, stakeholder = Bold(Text("Let in:", context="done")), seat.stakeholder
    if not stakeholder:
        return Reply.of(Text("{added} {name}", added=label, name=seat.name))
    return Reply.of(
        Text(
            "{added} {name} ({stakeholder})",
            added=label,
            name=seat.name,
            stakeholder=StakeholderName(stakeholder),
        )
    )


def admitted(names: Sequence[str], waiting: int) -> Reply:
    """Render who was approved in bulk, and how many people still need individual review."""
    texts: list[LazyText] = [Text("Who comes to the channel until tomorrow is let in.")]
    if names:
        texts.insert(
            0, Text("{added} {names}", added=Bold(Text("Let in:", context="done")), names=some(names))
        )
    if waiting:
        texts.append(
            Plural(
                "{n} person came by the web or was removed before. Please look at them.",
                "{n} people came by the web or were removed before. Please look at each of them.",
                n=waiting,
            )
        )
    return Reply(tuple(map(Paragraph, texts)))


def not_let_in(name: str) -> Reply:
    """Render the reply that a request to join was declined."""
    return Reply.of(Text("{label} {name}", label=Bold(Text("Not let in:")), name=name))


def somebody_else(name: str) -> Reply:
    """Render the reply that a member is not the listed person with the same name."""
    return Reply.of(Text("{name} stays a member. The seat on your list waits for somebody else.", name=name))
