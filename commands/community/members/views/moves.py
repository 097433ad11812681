"""Rendering of requested, proposed and decided moves between stakeholder groups."""

from __future__ import annotations

from functools import partial

from bot.blocks import Button
from bot.framework.calls import button_for, by_number, unparsed
from bot.framework.inbox import InboxItem, make_version
from bot.i18n import Bold, LazyText, ShortDay, StakeholderName, Text, TextArg
from bot.ids import ParticipantNumber
from commands.common.delivery import policies
from commands.community.members.commands import JoinGroup, MoveMember, ShowMember
from commands.community.members.views.labels import format_representation
from storage.audit_kinds import MemberAudit
from storage.groups.tables import StakeholderGroup
from storage.members.memberships import Member


def format_pending_move(member: Member) -> LazyText | None:
    """Tell a member what their requested move awaits, or return None if they have requested none."""
    if not member.has_requested_move:
        return None
    stakeholder = StakeholderName(member.requested_stakeholder)
    if member.move_due_at is not None:
        return Text(
            "Nobody can approve their own move, so your move to {stakeholder} has been announced."
            " It will take effect on {day}.",
            stakeholder=stakeholder,
            day=ShortDay(member.move_due_at),
        )
    return Text(
        "A coordinator has been asked to approve your choice of {stakeholder}. You can take part in the meantime.",
        stakeholder=stakeholder,
    )


def format_correction(member: Member, stakeholder: StakeholderGroup) -> LazyText:
    """Tell a coordinator whether their correction applies, or awaits the member's response."""
    if member.proposed_stakeholder_id is None:
        return format_representation(member)
    return Text(
        "Move proposed. {name} has been asked to move to {stakeholder}. The move will take effect if they accept.",
        name=Bold(member.name),
        stakeholder=StakeholderName(stakeholder.name),
    )


def format_logged_move(kind: str, name: TextArg, origin: str, destination: str) -> LazyText:
    """Describe an audit entry about a move. `origin` is empty if the member had no stakeholder group."""
    new = StakeholderName(destination)
    if kind == MemberAudit.MOVE_ANNOUNCED:
        return Text("{name} announced their move to {new}, as the only coordinator.", name=name, new=new)
    if kind == MemberAudit.MOVE_DECLINED:
        return Text("{name} did not move to {new}: the move was declined.", name=name, new=new)
    if not origin:
        return Text("{name} moved to {new}.", name=name, new=new)
    return Text("{name} moved from {old} to {new}.", name=name, old=StakeholderName(origin), new=new)


def make_correction_button(member: Member) -> Button:
    """Make the button with which a coordinator proposes another stakeholder group."""
    command = partial(MoveMember, who=by_number(member.participant_number))
    return button_for(Text("Correct stakeholder group"), command, member.group_id)


def make_correction_item(proposed: StakeholderGroup, proposer: ParticipantNumber | None) -> InboxItem:
    """Build the inbox item that asks a member to accept a correction."""
    group_id = proposed.group_id
    accept = button_for(Text("Accept"), partial(JoinGroup, stakeholder=unparsed(str(proposed.id))), group_id)
    decline = button_for(Text("Decline"), partial(JoinGroup, decline=True), group_id)
    return InboxItem(
        Text("Do you accept a change of stakeholder group?"),
        (accept, decline),
        news=Text(
            "A coordinator proposes to change your stakeholder group to {stakeholder}.",
            stakeholder=StakeholderName(proposed.name),
        ),
        policy=policies.URGENT_REQUEST,
        sender_number=proposer,
        key=f"stakeholder correction {group_id}",
        group_id=group_id,
        version=make_version(proposed.id),
        open_button=button_for(Text("My membership"), ShowMember, group_id),
    )


def format_decision(group_name: str, kind: str, destination: str) -> LazyText:
    """Tell a member what became of their move, given the kind of its audit entry."""
    name = StakeholderName(destination)
    if kind == MemberAudit.MOVE_DECLINED:
        return Text("Your move to {stakeholder} in {group} has been declined", stakeholder=name, group=group_name)
    return Text("Your stakeholder group in {group} is {stakeholder}", group=group_name, stakeholder=name)
