"""Module."""

from __future__ import annotations

from bot.errors import not_found
from bot.framework.context import CommandContext
from bot.i18n import Text
from storage.members import memberships, role_mappings
from storage.members.memberships import Member
from storage.members.role_mappings import RoleMapping
from storage.session import UnitOfWork


def find_gone(ctx: CommandContext[UnitOfWork], typed: str, is_key: bool) -> Member:
    """By the id of the seat, as timers name it."""
    seat = memberships.find_member(ctx.tx, int(typed)) if typed.isdecimal() else None
    if seat is None or seat.gone_at is None or seat.until is not None:
        raise not_found(Text("This person is not gone."))
    return seat


def find(ctx: CommandContext[UnitOfWork], typed: str, is_key: bool) -> RoleMapping:
    """A role that was deleted, by its id or its name."""
    known = (mark for mark in role_mappings.list_for_group(ctx.tx, ctx.group.id) if mark.gone)
    found = next((mark for mark in known if typed in (mark.mark, mark.name)), None)
    if found is None:
        raise not_found(Text("No role of this group was deleted."))
    return found
