"""People who have new ids on their platform stay the same persons, with one vote."""

from __future__ import annotations

from bot.addresses import AccountRef
from bot.framework.context import CommandContext
from bot.framework.events import MemberLeft, MembershipClaimed
from bot.models.interactions import Reply
from commands.general.members.sync.commands import Renamed
from commands.general.members.sync.handlers.presence import within
from storage.account import merging
from storage.engine import address_changes
from storage.members import memberships, offices, people
from storage.session import UnitOfWork


def renamed(ctx: CommandContext[UnitOfWork], command: Renamed) -> Reply:
    refs = [AccountRef.parse(each) for each in command.people]
    for old, new in zip(refs[::2], refs[1::2], strict=True):
        first, second = people.find_person_id(ctx.tx, old), people.find_person_id(ctx.tx, new)
        if first is None:
            continue
        if second is not None:  # They did something before we were told.
            _join(ctx, first, second)
        address_changes.rename_account(ctx.tx, old, new)
    return Reply(())


def _join(ctx: CommandContext[UnitOfWork], first: int, second: int) -> None:
    """What somebody did under the new id is theirs. Where they have two seats, the first one stays."""
    tx = ctx.tx
    merging.lock(tx, first, second)
    for double in merging.doubles(tx, first, second):
        seat = memberships.find_member(tx, double.seat_id)
        assert seat is not None, "a seat that was just there"
        own = memberships.find_latest(tx, seat.group_id, first)
        assert own is not None, "one of two seats"
        there = within(ctx, seat.group_id)
        memberships.end_membership(tx, seat.id, there.now)
        offices.merge_offices(there, seat, own)
        there.emit(MembershipClaimed(seat.number, own.number))
        there.emit(MemberLeft(seat.number))
    merging.absorb(tx, first, second)
