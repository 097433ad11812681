"""Module."""

from __future__ import annotations

from collections.abc import Iterator

from bot.errors import not_found
from bot.framework.context import CommandContext
from bot.i18n import Text
from commands.digests.commands import Audience
from storage.account import notifications
from storage.digests import schedules
from storage.digests.schedules import Digest
from storage.members import memberships, people
from storage.session import UnitOfWork


def find(ctx: CommandContext[UnitOfWork], typed: str, is_key: bool) -> Digest:
    """Return the digest of a timer, after locking its group."""
    found = schedules.by_key(ctx.tx, typed)
    if found is None:
        raise not_found(Text("There is no such digest."))
    people.lock_group(ctx.tx, found.group_id)
    ctx.tx.refresh(found)  # It may have changed while this timer waited for the lock.
    return found


def get_audience_schedule(tx: UnitOfWork, group_id: int, audience: Audience) -> Digest:
    return next(digest for digest in schedules.of_group(tx, group_id) if digest.audience == audience)


def list_coordinator_settings(tx: UnitOfWork, group_id: int) -> Iterator[notifications.NotificationSettings]:
    for seat in memberships.list_coordinators(tx, group_id):
        if settings := notifications.find_settings(tx, seat.person_id):
            yield settings
