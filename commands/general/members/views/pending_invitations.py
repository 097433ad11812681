"""Rendering of unanswered invitations and unreachable members, for coordinators."""

from __future__ import annotations

from collections.abc import Sequence

from bot.blocks import Block, ButtonRow, Paragraph, make_button, make_select
from bot.framework import buttons
from bot.framework.inbox import InboxItem
from bot.frozen import frozen
from bot.i18n import Bold, LazyText, Plural, ShortDay, Text, verbatim
from bot.models.interactions import Reply
from bot.models.members import InvitationStatus
from bot.rendering.phrases import and_more, join_lines
from storage.members.memberships import Member

MOST = 20
"""The number of people who are listed. Any others are counted."""


@frozen
class Shown:
    """An invited or unreachable member with their email address."""

    seat: Member
    address: str
    is_refused: bool


def listed(group_id: int, invited: Sequence[Shown]) -> Reply:
    """Render the status of each invitation, with controls to send a reminder or change an address."""
    label = Plural(
        "{n} person has not come yet",
        "{n} people have not come yet",
        n=sum(row.seat.expected and not row.seat.until for row in invited),
    )
    # Bounced addresses need attention, so they come first.
    ordered = sorted(invited, key=lambda row: not row.is_refused)
    lines = [_line(row) for row in ordered[:MOST]]
    if more := len(invited) - len(lines):
        lines.append(and_more(more))
    blocks: list[Block] = [Paragraph(join_lines(Text("{label}", label=Bold(label)), *lines))]
    remindable = [
        row.seat for row in ordered if row.seat.invitation == InvitationStatus.SENT and not row.seat.until
    ]
    if remindable:
        options = ((verbatim(member.name), f"#{member.number}") for member in remindable)
        blocks.append(make_select(Text("Invite again"), "member invite", group_id, "who", options))
    return Reply(
        (*blocks, ButtonRow((make_button(Text("Change address"), "member invite", group_id, window="yes"),)))
    )


def _line(each: Shown) -> LazyText:
    member = each.seat
    if member.until is not None:
        return Text("{who}, {address}: declined", who=member.name, address=each.address)
    if each.is_refused:
        refused = Bold(Text("the address is refused"))
        return Text("{who}, {address}: {refused}", who=member.name, address=each.address, refused=refused)
    if member.invitation == InvitationStatus.WAITING:
        return Text("{who}, {address}, is invited later", who=member.name, address=each.address)
    return Text(
        "{who}, {address}, invited {day}", who=member.name, address=each.address, day=ShortDay(member.since)
    )


def invited_again(name: str) -> Reply:
    """Render the reply that a person was invited again."""
    return Reply.of(Text("{label} {names}", label=Bold(Text("Invited:")), names=name))


def one_unreached(group_id: int, number: int, name: str, *, is_invited: bool) -> InboxItem:
    """Render the inbox item for one member whom email does not reach."""
    who = f"#{number}"
    if is_invited:
        button = make_button(Text("Change address"), "member invite", group_id, who=who, window="yes")
        text = Text("E-mail to {name} does not arrive. Ask for another address.", name=Bold(name))
    else:
        button = make_button(Text("Details"), "member show", group_id, who=who)
        text = Text(
            "Email to {name} does not arrive. Only they can change their address."
            " If they cannot sign in, remove them and invite the new address.",
            name=Bold(name),
        )
    return InboxItem(text, (button,), trouble=True, page=buttons.make_members_button(group_id))


def unreached(group_id: int, number: int, *, stopped: bool) -> InboxItem:
    """Render the inbox item that counts the members whom email does not reach.

    `is_sending_stopped` means that no more invitations are sent until the list is corrected.
    """
    text: LazyText = Text(
        "{who}",
        who=Bold(Plural("{n} person cannot be reached.", "{n} people cannot be reached.", n=number)),
    )
    if stopped:
        text = Text("{who} Many addresses are refused. Please check the list.", who=text)
    return InboxItem(
        text,
        (make_button(Text("Show them"), "member invite", group_id),),
        trouble=True,
        page=buttons.make_members_button(group_id),
    )
