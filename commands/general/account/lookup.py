"""Module."""

from __future__ import annotations

from bot.errors import not_found
from bot.framework.context import CommandContext
from bot.i18n import Text
from bot.models.members import Group
from storage.account import notifications
from storage.account.notifications import NotificationSettings
from storage.members import people
from storage.session import UnitOfWork


def get_mailbox(ctx: CommandContext[UnitOfWork], typed: str, is_key: bool) -> NotificationSettings:
    """Return a person's settings by their id or private address, and lock them against other instances' timers."""
    person_id = int(typed) if typed.isdecimal() else people.person_of_address(ctx.tx, typed)
    box = notifications.lock_mailbox(ctx.tx, person_id) if person_id is not None else None
    if box is None:
        raise not_found(Text("There is no such person."))
    return box


def get_group(ctx: CommandContext[UnitOfWork], typed: str, is_key: bool) -> Group:
    """Return the group of a timer."""
    return people.get_group(ctx.tx, int(typed))


def suggest_nothing(ctx: CommandContext[UnitOfWork], typed: str, suits: object) -> tuple[()]:
    """Only timers name such things."""
    return ()
