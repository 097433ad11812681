"""Changes of account ids on a platform. Each person keeps their identity and has one vote."""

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
    """Move accounts to their new ids. The command lists old and new addresses alternately."""
    refs = [AccountRef.parse(address) for address in command.people]
    for old, new in zip(refs[::2], refs[1::2], strict=True):
        old_person_id, new_person_id = people.find_person_id(ctx.tx, old), people.find_person_id(ctx.tx, new)
        if old_person_id is None:
            continue
        # They used the new id before the platform reported the change.
        if new_person_id is not None:
            _join(ctx, old_person_id, new_person_id)
        address_changes.rename_account(ctx.tx, old, new)
    return Reply(())


def _join(ctx: CommandContext[UnitOfWork], first: int, second: int) -> None:
    """Merge the person with the new id into the original one. Of two memberships in a group, the original stays."""
    tx = ctx.tx
    merging.lock(tx, first, second)
    for duplicate in merging.doubles(tx, first, second):
        new_member = memberships.find_member(tx, duplicate.seat_id)
        assert new_member is not None, "a seat that was just there"
        old_member = memberships.find_latest(tx, new_member.group_id, first)
        assert old_member is not None, "one of two seats"
        group_ctx = within(ctx, new_member.group_id)
        memberships.end_membership(tx, new_member.id, group_ctx.now)
        offices.merge_offices(group_ctx, new_member, old_member)
        group_ctx.emit(MembershipClaimed(new_member.number, old_member.number))
        group_ctx.emit(MemberLeft(new_member.number))
    merging.absorb(tx, first, second)
