"""What coordinators see of people who were invited and have not come, or whom no e-mail reaches."""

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
"""People in one answer. More are counted."""


@frozen
class Shown:
    seat: Member
    address: str
    is_refused: bool


def listed(group_id: int, invited: Sequence[Shown]) -> Reply:
    label = Plural(
        "{n} person has not come yet",
        "{n} people have not come yet",
        n=sum(each.seat.expected and not each.seat.until for each in invited),
    )
    # What needs somebody stands first.
    ordered = sorted(invited, key=lambda each: not each.is_refused)
    told = [_line(each) for each in ordered[:MOST]]
    if more := len(invited) - len(told):
        told.append(and_more(more))
    blocks: list[Block] = [Paragraph(join_lines(Text("{label}", label=Bold(label)), *told))]
    again = [
        each.seat for each in ordered if each.seat.invitation == InvitationStatus.SENT and not each.seat.until
    ]
    if again:
        options = ((verbatim(seat.name), f"#{seat.number}") for seat in again)
        blocks.append(make_select(Text("Invite again"), "member invite", group_id, "who", options))
    return Reply(
        (*blocks, ButtonRow((make_button(Text("Change address"), "member invite", group_id, window="yes"),)))
    )


def _line(each: Shown) -> LazyText:
    seat = each.seat
    if seat.until is not None:
        return Text("{who}, {address}: declined", who=seat.name, address=each.address)
    if each.is_refused:
        refused = Bold(Text("the address is refused"))
        return Text("{who}, {address}: {refused}", who=seat.name, address=each.address, refused=refused)
    if seat.invitation == InvitationStatus.WAITING:
        return Text("{who}, {address}, is invited later", who=seat.name, address=each.address)
    return Text(
        "{who}, {address}, invited {day}", who=seat.name, address=each.address, day=ShortDay(seat.since)
    )


def invited_again(name: str) -> Reply:
    return Reply.of(Text("{label} {names}", label=Bold(Text("Invited:")), names=name))


def one_unreached(group_id: int, number: int, name: str, *, is_invited: bool) -> InboxItem:
    """About somebody who has only e-mail."""
    who = f"#{number}"
    if is_invited:
        again = make_button(Text("Change address"), "member invite", group_id, who=who, window="yes")
        text = Text("E-mail to {name} does not arrive. Ask for another address.", name=Bold(name))
    else:
        again = make_button(Text("Details"), "member show", group_id, who=who)
        text = Text(
            "Email to {name} does not arrive. Only they can change their address."
            " If they cannot sign in, remove them and invite the new address.",
            name=Bold(name),
        )
    return InboxItem(text, (again,), trouble=True, page=buttons.make_members_button(group_id))


def unreached(group_id: int, number: int, *, stopped: bool) -> InboxItem:
    """`stopped`: nobody more is invited until the list is right."""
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
