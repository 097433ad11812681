"""Rendering of how members are notified, and of what a coordinator can do about those who are not."""

from collections.abc import Iterator, Sequence
from functools import partial
from typing import Final

from bot.blocks import Block, Button, ButtonRow, FieldList, Footnote, Heading, Paragraph
from bot.domain.delivery_log import DeliveryReason
from bot.domain.invitations import MAX_EMAILS, MIN_ACCEPTANCES_FOR_TRUST
from bot.domain.members import InvitationStatus, Role
from bot.domain.notifications import MemberState
from bot.framework.calls import SELECTED, button_for, by_number, select_for
from bot.framework.inbox import InboxItem, make_version
from bot.frozen import frozen
from bot.i18n import Bold, LazyText, Plural, ShortDay, Text, verbatim_text
from bot.rendering.phrases import join_commas, join_lines
from commands.common.delivery import policies
from commands.common.delivery.labels import format_state
from commands.community.members.commands import ListMembers, ReinviteMember, ShowMember
from storage.account.reach import MemberReach
from storage.members.memberships import Member

MAX_UNREACHABLE_LISTED: Final = 5
"""The number of unreachable members who are described one by one in a message."""


@frozen
class ReachRow:
    """A member's state in words, with the buttons that can improve it."""

    member: Member
    state: MemberState
    label: LazyText
    detail: LazyText | None
    buttons: tuple[Button, ...]
    has_bounced: bool


def make_row(member: Member, reach: MemberReach, bounced_address: str | None) -> ReachRow:
    """Describe a member's state for a coordinator."""
    label = format_state(reach)
    detail = None
    buttons = []
    reinvite = partial(ReinviteMember, who=by_number(member.participant_number))
    if reach.state is MemberState.INVITED:
        label = Text("Invited {day}", day=ShortDay(member.joined_at))
        detail = (
            None if member.role is Role.OBSERVER or not member.can_vote else Text("Receives binding polls by email")
        )
        buttons.append(button_for(Text("Resend invitation"), reinvite, member.group_id))
    elif reach.state is MemberState.INVITATION_PENDING:
        detail = Text("Invitation not sent yet")
    elif reach.state is MemberState.INVITATION_PAUSED:
        label = Text("Invited {day}", day=ShortDay(member.joined_at))
        detail = Text("Receives only the invitation until {minimum} people accept", minimum=MIN_ACCEPTANCES_FOR_TRUST)
    elif reach.state is MemberState.OFF:
        detail = Text("Stopped all messages")
    elif reach.state is MemberState.UNREACHABLE:
        detail = _explain_unreachable(member, reach.reason, bounced_address)
        if member.invitation_status:
            buttons.append(make_correct_address_button(member))
        elif member.is_yet_to_join:
            buttons.append(button_for(Text("Add address"), reinvite, member.group_id, open_form=True))
    return ReachRow(member, reach.state, label, detail, tuple(buttons), bool(bounced_address))


def make_correct_address_button(member: Member) -> Button:
    """Build the button that moves an invitation to another address."""
    reinvite = partial(ReinviteMember, who=by_number(member.participant_number))
    return button_for(Text("Correct address"), reinvite, member.group_id, open_form=True)


def _explain_unreachable(member: Member, reason: DeliveryReason | None, bounced_address: str | None) -> Text:
    if bounced_address and member.invitation_status:
        return Text("Invitation to {address} bounced", address=bounced_address)
    if bounced_address:
        return Text("Email to {address} bounced", address=bounced_address)
    match member.invitation_status:
        case InvitationStatus.EXHAUSTED:
            return Text("Has not accepted after {maximum} emails", maximum=MAX_EMAILS)
        case _ if reason is DeliveryReason.NO_ADDRESS:
            return Text("No email address or chat account")
        case _:
            return Text("Receives neither direct messages nor mentions")


def render_states(group_id: int, rows: Sequence[ReachRow]) -> Iterator[Block]:
    """Render the part of the member list in a chat that only coordinators see."""
    names_by_label: dict[LazyText, list[str]] = {}
    for row in rows:
        label = Text("Invited") if row.state.is_invited else row.label
        names_by_label.setdefault(label, []).append(row.member.name)
    yield Heading(Text("Notifications"))
    yield FieldList(tuple((label, join_commas(names)) for label, names in names_by_label.items()))
    problems = [
        Text("{title}: {state}", title=Bold(row.member.name), state=row.detail)
        for row in rows
        if row.detail and not row.state.is_notified
    ]
    if problems:
        yield Paragraph(join_lines(*problems[:MAX_UNREACHABLE_LISTED]))
    if invited := [row.member for row in rows if row.state is MemberState.INVITED]:
        options = ((verbatim_text(member.name), f"#{member.participant_number}") for member in invited)
        yield select_for(Text("Resend invitation"), partial(ReinviteMember, who=SELECTED), group_id, options)
    if any(row.member.invitation_status for row in rows):
        yield ButtonRow((button_for(Text("Correct address"), ReinviteMember, group_id, open_form=True),))


def make_unreachable_member_item(row: ReachRow) -> InboxItem:
    """Build a coordinator's inbox item for a member who has become unreachable."""
    member = row.member
    advice = Text(
        "Only they can change their address. If they cannot sign in, remove them and invite them at their new address."
    )
    details = button_for(
        Text("Details"), partial(ShowMember, who=by_number(member.participant_number)), member.group_id
    )
    return InboxItem(
        Text("{name} cannot be reached", name=member.name),
        row.buttons or (details,),
        news=Text("{text}.", text=row.detail or row.label),
        note=None if row.buttons else Footnote(advice),
        key=f"unreachable {member.id}",
        group_id=member.group_id,
        # A corrected address gives the membership to another person.
        version=make_version(member.person_id, member.invitation_status, row.has_bounced),
        policy=policies.PROBLEM,
        open_button=button_for(Text("Members"), ListMembers, member.group_id),
    )


def make_unreachable_count_item(group_id: int, count: int, *, is_sending_stopped: bool) -> InboxItem:
    """Build the inbox item that counts the members who have become unreachable.

    `is_sending_stopped` means that no more invitations are sent until the list is corrected.
    """
    advice = Text("Many emails have bounced. Please check the email addresses of the people invited.")
    members = button_for(Text("View list"), ListMembers, group_id)
    return InboxItem(
        Plural("{n} person cannot be reached", "{n} people cannot be reached", n=count),
        (members,),
        news=advice if is_sending_stopped else None,
        key=f"member list {group_id}",
        group_id=group_id,
        version=make_version(count, is_sending_stopped),
        policy=policies.PROBLEM,
        open_button=members,
    )
