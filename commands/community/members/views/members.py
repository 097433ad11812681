"""Rendering of memberships: joining, changes, member lists, profiles and absences."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from datetime import datetime
from functools import partial

from bot.blocks import (
    Block,
    Button,
    ButtonRow,
    ButtonStyle,
    FieldList,
    Heading,
    Paragraph,
    StatusLine,
)
from bot.contracts.interactions import Reply
from bot.domain.disclosures import DisclosureQuestion
from bot.domain.members import GroupProfile, Role
from bot.framework.buttons import (
    make_cancel_button,
    make_continue_button,
)
from bot.framework.calls import SELECTED, button_for, by_number, format_arguments, select_for
from bot.framework.inbox import InboxItem
from bot.i18n import (
    Bold,
    LazyText,
    Plural,
    ShortDay,
    StakeholderName,
    Text,
    TextArg,
    join_and,
    verbatim_text,
)
from bot.ids import MembershipId
from bot.rendering.disclosure_labels import QUESTION_LABELS, format_answer, render_contacts
from bot.rendering.phrases import join_lines, join_with_overflow_count, with_group_name
from bot.rendering.role_labels import (
    capitalize_first,
    format_role,
    format_stakeholder,
    format_term_end,
    format_term_number,
    with_term_end,
)
from commands.common.offices.terms_of_office import Office
from commands.community.account.commands import ShowHelp
from commands.community.groups.commands import ShowGroup
from commands.community.members.commands import (
    AddMembers,
    ApproveMember,
    ImportMembers,
    JoinGroup,
    LeaveGroup,
    ListMembers,
    ManageAlternate,
    ProposeRecall,
    RemoveMembers,
    ResignOffice,
    SetMemberRole,
    ShowMember,
)
from commands.community.members.models import ProfileDisclosures
from commands.community.members.views.reach import ReachRow, render_states
from commands.governance.charters.commands import ShowCharter
from commands.governance.disclosures.buttons import make_disclose_button
from storage.groups.tables import StakeholderGroup
from storage.members.alternates import Alternate
from storage.members.memberships import Member

NONE_LABEL = Text("none", context="member")
MAX_NAMES_LISTED = 20
"""The number of names in one sentence. Any others are counted."""


# Joining


def render_welcome(
    group: GroupProfile, stakeholder: str, role: Role, *, uses_email: bool, feature_buttons: Sequence[Button] = ()
) -> Reply:
    """Render the welcome for a new member, which says how they take part. Email users have no channel."""
    greeting = Text("{welcome}", welcome=Bold(Text("Welcome to {group}.", group=group.name)))
    if stakeholder:
        greeting = Text(
            "{welcome} Your stakeholder group is {stakeholder}.",
            welcome=greeting,
            stakeholder=StakeholderName(stakeholder),
        )
    if role is Role.OBSERVER:
        description = Text("As an observer, you can follow the group’s work and add comments.")
    elif uses_email:
        description = Text("You will receive polls by email and can vote in your browser.")
    else:
        description = Text("Polls are posted in this channel. Use their buttons to vote.")
    buttons = (
        *feature_buttons,
        button_for(Text("Decision rules"), ShowCharter, group.id),
        *_make_stakeholder_buttons(group, can_change_stakeholder=bool(stakeholder)),
    )
    return Reply((Paragraph(greeting), Paragraph(description), ButtonRow(buttons)))


def prepend_welcome(group: GroupProfile, reply: Reply) -> Reply:
    """Add a welcome to the reply of the command that led somebody to join."""
    greeting = Text("Welcome to {group}.", group=group.name)
    leave = ButtonRow((button_for(Text("Leave group"), LeaveGroup, group.id),))
    match reply.blocks:
        case (Paragraph(text) | StatusLine(full_text=text), *others):
            combined = Text("{welcome} {confirmation}", welcome=greeting, confirmation=text)
            index = next(
                (position for position, block in enumerate(others) if isinstance(block, ButtonRow)),
                len(others),
            )
            blocks = (Paragraph(combined), *others[:index], leave, *others[index + 1 :])
            return replace(reply, blocks=blocks, error_code=None, field_errors=())
        case others:
            return replace(reply, blocks=(Paragraph(greeting), *others))


def _make_stakeholder_buttons(group: GroupProfile, *, can_change_stakeholder: bool) -> tuple[Button, ...]:
    change = button_for(Text("Change stakeholder group"), JoinGroup, group.id, open_form=True)
    return (change,) if can_change_stakeholder else ()


def make_change_and_leave_buttons(group: GroupProfile, *, can_change_stakeholder: bool) -> tuple[Button, ...]:
    """Make the buttons with which members change their stakeholder group or leave."""
    return (
        *_make_stakeholder_buttons(group, can_change_stakeholder=can_change_stakeholder),
        button_for(Text("Leave group"), LeaveGroup, group.id),
    )


def render_membership_changed(stakeholder: str, role: Role) -> Reply:
    """Render the reply to a member who changed their own stakeholder group or role."""
    description = Text("Your role is {role}.", role=format_role(role))
    if stakeholder:
        description = Text("Your stakeholder group is {stakeholder}.", stakeholder=StakeholderName(stakeholder))
    return Reply.from_text(Text("{changed} {description}", changed=Bold(Text("Updated:")), description=description))


def render_name_changed(name: str, stakeholder: str) -> Reply:
    """Render the reply to a member who changed their own name."""
    changed = Bold(Text("Updated:"))
    bold_name = Bold(name)
    if stakeholder:
        return Reply.from_text(
            Text(
                "{changed} your name is now {name}. Your stakeholder group is {stakeholder}.",
                changed=changed,
                name=bold_name,
                stakeholder=StakeholderName(stakeholder),
            )
        )
    return Reply.from_text(Text("{changed} your name is now {name}.", changed=changed, name=bold_name))


def format_already_joined_notice(group: GroupProfile, member: Member) -> LazyText:
    """Return the sentence that tells the caller that they are already a member, or await approval."""
    if member.is_pending_approval:
        return Text("Your request to join {group} is awaiting approval.", group=group.name)
    if not member.stakeholder:
        return Text("You are already a member.")
    return Text(
        "You are already a member. Your stakeholder group is {stakeholder}.",
        stakeholder=StakeholderName(member.stakeholder),
    )


def format_already_member_notice(member: Member) -> LazyText:
    """Return the sentence that says that somebody is already a member, awaits approval or is deactivated."""
    if member.has_lost_platform_role:
        return Text(
            "{name} no longer has the required Slack or Discord role. Their membership will resume when"
            " the role is restored.",
            name=member.name,
        )
    if member.deactivated_at is not None:
        return Text("{name} has left the channel. Their membership will resume when they rejoin it.", name=member.name)
    if member.is_pending_approval:
        return Text("{name} has asked to join and needs approval.", name=member.name)
    return Text("{name} is already a member.", name=member.name)


def render_change_requested(coordinators: Sequence[str]) -> Reply:
    """Render the reply that the coordinators were asked to approve another stakeholder group or role."""
    return Reply.from_text(
        Plural(
            "{names} has been asked to approve the change that you requested. It will take effect once approved.",
            "{names} have been asked to approve the change that you requested. It will take effect once approved.",
            n=max(len(coordinators), 1),
            names=format_coordinator_names(coordinators),
        )
    )


def format_coordinator_names(names: Sequence[str]) -> TextArg:
    """Return the names as a list in a sentence, or "A coordinator" if there are none."""
    return join_and(*names) if names else Text("A coordinator")


def make_change_request_item(group_name: str, member: Member) -> InboxItem:
    """Build the coordinators' inbox item for a member's request to vote or to change stakeholder group."""
    request = Text("{name} has asked to become a voting member.", name=member.name)
    if member.requested_stakeholder != member.stakeholder:
        request = Text(
            "{name} has asked to move to another stakeholder group: {stakeholder}.",
            name=member.name,
            stakeholder=StakeholderName(member.requested_stakeholder),
        )
    agree = button_for(
        Text("Approve"), partial(ApproveMember, who=by_number(member.participant_number)), member.group_id
    )
    decline = button_for(
        Text("Decline"), partial(ApproveMember, who=by_number(member.participant_number), decline=True), member.group_id
    )
    return InboxItem(
        with_group_name(group_name, Text("{request}", request=Bold(request))),
        (agree, decline),
        web_link_target=button_for(Text("Members"), ListMembers, member.group_id),
    )


def make_added_to_group_item(group: GroupProfile, inviter_name: str) -> InboxItem:
    """Build the inbox item that tells a person that they were added to a group."""
    text = Text("You are now a member of {group}.", group=group.name)
    if inviter_name:
        text = Text("{name} has added you to {group}.", name=Bold(inviter_name), group=group.name)
    show = button_for(Text("View group"), ShowGroup, group.id)
    return InboxItem(text, (show,), public_line=text, is_informational=True, web_link_target=show)


# Changes by coordinators


def render_change_request_answered(member: Member) -> Reply:
    """Render a member's stakeholder group for the coordinator who answered their request."""
    return Reply.from_text(_format_representation(member))


def make_membership_reviewed_item(group: GroupProfile, member: Member) -> InboxItem:
    """Build the inbox item that tells a member their role or stakeholder group after a coordinator's decision."""
    description = Text("You can vote in {group}.", group=group.name)
    if member.role is not Role.MEMBER or member.term_ends_at:
        role_label = with_term_end(format_role(member.role), member.term_ends_at)
        description = Text("Your role in {group} is {role}.", group=group.name, role=role_label)
    elif member.stakeholder:
        description = Text(
            "Your stakeholder group in {group} is {stakeholder}.",
            group=group.name,
            stakeholder=StakeholderName(member.stakeholder),
        )
    show = button_for(Text("View group"), ShowGroup, group.id)
    return InboxItem(
        Text("{description}", description=Bold(description)),
        (show, button_for(Text("View help"), ShowHelp)),
        is_informational=True,
        web_link_target=show,
    )


def make_role_changed_item(group: GroupProfile, member: Member, role: Role) -> InboxItem:
    """Build the inbox item that tells a member their new role, which may come from a platform role."""
    label = with_term_end(format_role(role), member.term_ends_at)
    if not member.can_vote:
        label = Text("{role} (non-voting)", role=label)
    description = Text("Your role in {group} is {role}.", group=group.name, role=label)
    return replace(
        make_membership_reviewed_item(group, member),
        text=Text("{text}", text=Bold(description)),
        public_line=description,
        change_fingerprint=str(member.role_changed_at),
    )


def render_role_changed(member: Member, office: Office, *, is_protected: bool) -> Reply:
    """Render the reply that a member's role has changed.

    Staff often facilitate without a vote, so a button offers that. `is_protected` means that only the
    members can take the role away again.
    """
    label = Bold(Text("Updated:"))
    name = member.name
    description = with_term_end(format_role(office.role), office.ends_at)
    if not office.can_vote:
        text = Text(
            "{changed} {name} now has the role of {role} (non-voting).",
            changed=label,
            name=name,
            role=description,
        )
        return Reply.from_text(text)
    text = Text("{changed} {name} now has the role of {role}.", changed=label, name=name, role=description)
    if is_protected:
        return Reply.from_text(join_lines(text, Text("This role can be removed only by a vote of the members.")))
    if office.role.rank < Role.FACILITATOR.rank:
        return Reply.from_text(text)
    return Reply.from_text(
        text,
        button_for(
            Text("Make non-voting"),
            partial(SetMemberRole, who=by_number(member.participant_number), role=office.role, vote=False),
            member.group_id,
        ),
    )


def render_own_role_changed(new_role: Role) -> Reply:
    """Render the reply to a member who changed their own role."""
    return Reply.from_text(
        Text("{changed} your role is now {role}.", changed=Bold(Text("Updated:")), role=format_role(new_role))
    )


def format_role_and_vote(role: Role, *, can_vote: bool) -> Text:
    """Return a role's label, with a note if its holder has no vote."""
    return format_role(role) if can_vote else Text("{role} (non-voting)", role=format_role(role))


def render_removed(members: Sequence[Member], reason: str, undo_buttons: Sequence[Button]) -> Reply:
    """Render who was removed and why. `undo_buttons` is empty if the removal is final."""
    label = Bold(Text("Removed:"))
    names = [member.name for member in members]
    text = Text("{removed} {name}. “{reason}”", removed=label, name=format_names(names), reason=reason)
    return Reply.from_text(text, *undo_buttons)


def render_removal_confirmation(group: GroupProfile, members: Sequence[Member], reason: str, draft: str) -> Reply:
    """Render the question whether several members should be removed. `draft` is the key of the saved command."""
    text = Text(
        "Remove {name} from {group}? Reason: “{reason}”",
        name=format_names([member.name for member in members]),
        group=group.name,
        reason=reason,
    )
    label = Plural("Remove {n} person", "Remove {n} people", n=len(members))
    arguments = format_arguments(partial(RemoveMembers, confirmed=True))
    remove = make_continue_button(label, draft, arguments, style=ButtonStyle.DANGER)
    return Reply.from_text(text, remove, make_cancel_button(Text("Cancel")))


def render_reinstated(names: Sequence[str]) -> Reply:
    """Render the reply that people are members again."""
    return Reply.from_text(Text("Membership restored for {name}.", name=format_names(names)))


def render_left_group(group: GroupProfile, undo_buttons: Sequence[Button]) -> Reply:
    """Render the reply to a member who left, with buttons to undo that or to join again."""
    return Reply.from_text(
        Text("You have left {group}.", group=group.name),
        *undo_buttons,
        button_for(Text("Join"), JoinGroup, group.id),
    )


def render_members_added(
    names: Sequence[str],
    existing: Sequence[str],
    *,
    stakeholder: StakeholderGroup | None = None,
    left_out: Sequence[str] = (),
    unread_count: int = 0,
    role_label: LazyText | None = None,
    name_only_count: int = 0,
    skipped_count: int = 0,
    changed: Sequence[str] = (),
    expiry_offer: tuple[Block, ...] = (),
) -> Reply:
    """Render who was added, and who was not.

    Args:
        names: The people who were added.
        existing: The people who were already members.
        stakeholder: The stakeholder group that they were added to.
        left_out: Bots, and people who erased their data.
        unread_count: How many people the platform failed to report.
        role_label: Their role, unless they are ordinary members.
        name_only_count: How many people on a pasted list have no account yet.
        skipped_count: How many lines of a pasted list were invalid.
        changed: The members whose term, role, region or affiliation was updated.
        expiry_offer: The offer to end expired terms of office.
    """
    label = Bold(Text("Added:"))
    texts = list[LazyText]()
    if not names and not changed:
        texts.append(Text("No one was added."))
    elif names and stakeholder:
        texts.append(
            Text(
                "{added} {names} ({stakeholder})",
                added=label,
                names=format_names(names),
                stakeholder=StakeholderName(stakeholder.name),
            )
        )
    elif names:
        texts.append(Text("{added} {names}", added=label, names=format_names(names)))
    if changed:
        texts.append(Text("{label} {names}", label=Bold(Text("Updated:")), names=format_names(changed)))
    if names and role_label:
        texts.append(Text("{label} {role}", label=Text("Role:"), role=role_label))
    if name_only_count:
        texts.append(
            Plural(
                "{n} person is listed by name only. When they join, you will be asked to confirm their identity.",
                "{n} people are listed by name only. When they join, you will be asked to confirm their identity.",
                n=name_only_count,
            )
        )
    if existing:
        texts.append(Text("{label} {names}", label=Text("Already members:"), names=format_names(existing)))
    if left_out:
        texts.append(Text("{label} {names}", label=Text("Skipped:"), names=format_names(left_out)))
    if skipped_count:
        texts.append(Plural("{n} invalid line was skipped.", "{n} invalid lines were skipped.", n=skipped_count))
    if unread_count:
        texts.append(
            Plural(
                "The details of {n} person could not be retrieved. Try again in a minute.",
                "The details of {n} people could not be retrieved. Try again in a minute.",
                n=unread_count,
            )
        )
    return Reply((*map(Paragraph, texts), *expiry_offer))


def format_names(names: Sequence[TextArg]) -> LazyText:
    """Return the first `MAX_NAMES_LISTED` names, followed by a count of the others."""
    return Text("{names}", names=join_with_overflow_count(names, MAX_NAMES_LISTED))


# Lists and profiles


def render_member_list(
    group: GroupProfile,
    members: Sequence[Member],
    absences: Mapping[MembershipId, datetime],
    member_count: int,
    page_buttons: Sequence[Button],
    *,
    voter_count: int,
    vacancies: Sequence[LazyText],
    states: Sequence[ReachRow] | None,
) -> Reply:
    """Render one page of members, by stakeholder group.

    `absences` gives the end of each current absence by membership id. The counts cover all pages.
    `states` is None unless the viewer is a coordinator.
    """
    buttons_by_heading: dict[LazyText, list[Button]] = {}
    for member in members:
        show = button_for(
            _format_listed_name(member, absences.get(member.id)),
            partial(ShowMember, who=by_number(member.participant_number)),
            group.id,
        )
        buttons_by_heading.setdefault(_get_heading(member), []).append(show)
    blocks: list[Block] = [Heading(Plural("{n} member", "{n} members", n=member_count))]
    if voter_count != member_count:
        blocks.append(Paragraph(Plural("{n} person can vote.", "{n} people can vote.", n=voter_count)))
    invite = button_for(Text("Invite people"), ImportMembers, group.id)
    names = {
        heading: _join_with_commas([button.label for button in member_buttons])
        for heading, member_buttons in buttons_by_heading.items()
    }
    blocks.append(Paragraph(names[_MEMBERS]) if [*names] == [_MEMBERS] else FieldList(tuple(names.items())))
    blocks += map(Paragraph, vacancies)
    if states is not None:
        blocks += render_states(group.id, states)
        blocks.append(ButtonRow((button_for(Text("Add people"), AddMembers, group.id), invite)))
    options = ((verbatim_text(member.name), f"#{member.participant_number}") for member in members)
    blocks.append(select_for(Text("Choose a member"), partial(ShowMember, who=SELECTED), group.id, options))
    return Reply.from_parts(*blocks, ButtonRow(page_buttons))


_MEMBERS = Text("Members")


def _get_heading(member: Member) -> LazyText:
    if not member.can_vote:
        return Text("Staff")
    return format_stakeholder(capitalize_first(member.stakeholder)) if member.stakeholder else _MEMBERS


def _format_listed_name(member: Member, away_until: datetime | None) -> LazyText:
    """Return a member's name with a note on their status or role, such as "Ana (coordinator)"."""
    if member.invitation_status:
        note: LazyText = Text("invited", context="member")
    elif member.is_yet_to_join:
        note = Text("not yet joined")
    elif member.deactivated_at is not None:
        note = Text("platform role removed") if member.has_lost_platform_role else Text("left the channel")
    elif member.is_pending_approval:
        note = Text("awaiting approval")
    elif away_until is not None:
        note = Text("away until {day}", day=ShortDay(away_until))
    elif member.role is Role.MEMBER and member.term_ends_at is None:
        return verbatim_text(member.name)
    elif member.role is Role.MEMBER and member.term_ends_at:
        note = Text("until {day}", day=format_term_end(member.term_ends_at))
    else:
        note = with_term_end(format_role(member.role), member.term_ends_at)
    return Text("{name} ({note})", name=member.name, note=note)


def _join_with_commas(names: Sequence[LazyText]) -> LazyText:
    first, *others = names
    for name in others:
        first = Text("{names}, {name}", names=first, name=name)
    return first


def render_member_profile(
    member: Member,
    disclosed: ProfileDisclosures,
    *,
    is_coordinator: bool,
    is_administrator: bool,
    can_propose_recall: bool,
) -> Reply:
    """Render a member's profile for somebody else, with the buttons that the viewer may use.

    A workspace administrator can make the member a coordinator. `can_propose_recall` means that only a vote
    can take the member's role away, and that the viewer may ask for one.
    """
    blocks: list[Block] = [
        Paragraph(_format_representation(member)),
        Paragraph(join_lines(_format_member_since(member), *_format_term(member))),
    ]
    if details := [verbatim_text(part) for part in (member.affiliation, member.region) if part]:
        blocks.append(Paragraph(_join_with_commas(details)))
    if rows := _list_disclosure_rows(disclosed, is_own=False):
        blocks.append(FieldList(tuple(rows)))
    blocks += _render_contacts(disclosed)
    change = (
        (
            button_for(
                Text("Change role"), partial(SetMemberRole, who=by_number(member.participant_number)), member.group_id
            ),
        )
        if is_coordinator
        else ()
    )
    if can_propose_recall:
        recall_button = button_for(
            Text("Propose replacement"),
            partial(ProposeRecall, who=by_number(member.participant_number)),
            member.group_id,
            open_form=True,
        )
        blocks.append(ButtonRow((*change, recall_button)))
    elif is_coordinator:
        blocks.append(
            ButtonRow(
                (
                    *change,
                    button_for(
                        Text("Remove"),
                        partial(RemoveMembers, who=by_number(member.participant_number)),
                        member.group_id,
                    ),
                )
            )
        )
    elif is_administrator and member.role is not Role.COORDINATOR:
        blocks.append(
            ButtonRow(
                (
                    button_for(
                        Text("Make coordinator"),
                        partial(SetMemberRole, who=by_number(member.participant_number), role=Role.COORDINATOR),
                        member.group_id,
                    ),
                )
            )
        )
    return Reply(tuple(blocks))


def _list_disclosure_rows(disclosed: ProfileDisclosures, *, is_own: bool) -> list[tuple[LazyText, LazyText]]:
    rows: list[tuple[LazyText, LazyText]] = []
    if disclosed.statement or disclosed.asks_statement:
        rows.append((Text("Statement of interest"), format_answer("", disclosed.statement)))
    elif is_own:
        rows.append((Text("Statement of interest"), NONE_LABEL))
    if disclosed.capacity:
        rows.append((QUESTION_LABELS[DisclosureQuestion.CAPACITY], disclosed.capacity))
    return rows


def _render_contacts(disclosed: ProfileDisclosures) -> Iterable[Block]:
    return render_contacts(
        [
            (verbatim_text(row.poll_short_id) if row.poll_short_id else None, row.answered_at, row.text)
            for row in disclosed.contacts
        ]
    )


def _format_representation(member: Member) -> Text:
    if member.stakeholder:
        return Text(
            "{name} represents this stakeholder group: {stakeholder}.",
            name=Bold(member.name),
            stakeholder=StakeholderName(member.stakeholder),
        )
    if not member.can_vote:
        return Text("{name} is a non-voting member.", name=Bold(member.name))
    return Text("{name} is a member.", name=Bold(member.name))


def _format_term(member: Member) -> tuple[LazyText, ...]:
    if member.term_ends_at is None:
        return ()
    until = Text("Term of office ends on {day}.", day=format_term_end(member.term_ends_at))
    if member.term_count < 2:
        return (until,)
    return until, Text("{name}: {term}.", name=member.name, term=format_term_number(member.term_count))


def _format_member_since(member: Member) -> Text:
    if member.is_pending_approval:
        return Text("{name} has asked to join and needs approval.", name=member.name)
    since = ShortDay(member.joined_at)
    match member.role:
        case Role.COORDINATOR:
            return Text("Coordinator. Member since {day}.", day=since)
        case Role.FACILITATOR:
            return Text("Facilitator. Member since {day}.", day=since)
        case Role.OBSERVER:
            return Text("Observer since {day}.", day=since)
        case _:
            return Text("Member since {day}.", day=since)


def render_own_membership(
    group: GroupProfile,
    member: Member,
    disclosed: ProfileDisclosures,
    alternate: Alternate | None,
    away_until: datetime | None,
    *,
    can_change_stakeholder: bool,
    can_resign: bool,
) -> Reply:
    """Render the caller's own membership, with buttons to change it."""
    description = Text("You are a member of {group}.", group=group.name)
    if member.stakeholder:
        description = Text(
            "You are a member of {group}. Your stakeholder group is {stakeholder}.",
            group=group.name,
            stakeholder=StakeholderName(member.stakeholder),
        )
    rows = list(_list_disclosure_rows(disclosed, is_own=True))
    if alternate and alternate.proxy_until:
        proxy = Text(
            "{name}, until {day}", name=alternate.stand_in.participant.name, day=ShortDay(alternate.proxy_until)
        )
        rows.append((Text("Proxy"), proxy))
    else:
        rows.append(
            (Text("Alternate"), verbatim_text(alternate.stand_in.participant.name) if alternate else NONE_LABEL)
        )
    if away_until is not None:
        rows.append((Text("Away until"), Text("{day}", day=ShortDay(away_until))))
    buttons = (
        make_disclose_button(DisclosureQuestion.INTEREST, group.id),
        button_for(Text("Alternate"), ManageAlternate, group.id),
        *((button_for(Text("Resign"), ResignOffice, group.id),) if can_resign else ()),
        *make_change_and_leave_buttons(group, can_change_stakeholder=can_change_stakeholder),
    )
    return Reply.from_parts(
        Heading(Text("My membership")),
        Paragraph(join_lines(description, *_format_term(member))),
        FieldList(tuple(rows)),
        *_render_contacts(disclosed),
        ButtonRow(disclosed.buttons),
        ButtonRow(buttons),
    )


# Absences


def render_absences(
    spans: Sequence[tuple[datetime, datetime]],
    name: str,
    now: datetime,
    consequences: Sequence[LazyText],
    *buttons: Button,
) -> Reply:
    """Render a member's absences. `name` is empty if they are the caller's own.

    `consequences` are sentences from other features, such as who takes over the member's turn.
    """
    if not spans:
        present = (
            Text("{name} is no longer marked as away.", name=name)
            if name
            else Text("You are no longer marked as away.")
        )
        return Reply.from_text(
            Text("{notice} {vote}", notice=present, vote=consequences[0]) if consequences else present, *buttons
        )
    texts = [_format_absence(since if since > now else None, until, name) for since, until in spans]
    if consequences and len(texts) == 1:
        texts = [Text("{absence} {turn}", absence=texts[0], turn=consequences[0])]
        consequences = consequences[1:]
    return Reply.from_parts(texts, consequences, ButtonRow(buttons))


def _format_absence(since: datetime | None, until: datetime, name: str) -> LazyText:
    if since is None and name:
        return Text("{name} is away until {until}.", name=name, until=ShortDay(until))
    if since is None:
        return Text("You are away until {until}.", until=ShortDay(until))
    if name:
        return Text(
            "{name} is away from {since} until {until}.",
            name=name,
            since=ShortDay(since),
            until=ShortDay(until),
        )
    return Text("You are away from {since} until {until}.", since=ShortDay(since), until=ShortDay(until))
