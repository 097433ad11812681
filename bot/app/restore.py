"""`convenor restore`: resumes from a backup, so that no stale vote decides and no result changes unnoticed."""

from __future__ import annotations

from datetime import datetime
from functools import partial
from typing import TYPE_CHECKING

from bot.addresses import ChannelRef
from bot.app.bootstrap import build
from bot.framework.context import CommandContext
from bot.frozen import frozen
from bot.models.interactions import Request, RequestSource, SystemActor
from bot.models.members import CallerInfo
from commands.general.audit.handlers import after_restore
from storage.account import delivery_log, linking, revocations
from storage.db import restore_check
from storage.db.database import Database
from storage.db.restore_check import last_moment
from storage.engine import outbox
from storage.groups import groups
from storage.integrations import recipients, tokens
from storage.members import people

if TYPE_CHECKING:
    from bot.app.bootstrap import App
    from bot.system import OffsetClock, VirtualClock
    from storage.session import UnitOfWork


class NoCopy(Exception):
    """The database is missing, or is the live one rather than a backup. The message says what to do."""


@frozen
class Restored:
    """The summary of a restore."""

    since: datetime
    """The time of the backup. Everything that happened later is lost."""
    groups: int
    revoked_tokens: int


_HERE = ChannelRef("clock", "", "@clock")


async def restore(url: str, since: datetime | None, clock: OffsetClock | VirtualClock) -> Restored:
    """Make a backup the live database: revoke access, reopen voting and notify each group.

    An interrupted restore can be run again.

    Args:
        url: The URL of the database, which the backup has replaced.
        since: When the backup was made. None reads that from the database.
        clock: A clock that can be moved forward to the time of the backup.

    Raises:
        NotABackupError: The database is missing, or is not recognised as a backup and `since` is None.
        StorageError: The database cannot be opened.
    """
    path = Database(url).path
    if path is not None and not path.exists():
        raise NoCopy(f"There is no database at {path}. Put the backup there first.")
    app = build(url, {}, clock=clock, restores=True)
    try:
        since = since or restore_check.lost_since(app.database)
        if since is None:
            raise NoCopy(
                "This database is no copy, as far as Convenor can see. If it is one, say from when:"
                " convenor restore --since 2026-12-01T14:00Z"
            )
        # Read the time before moving the clock: `since` may be in the future, and new links must work.
        now = clock.now()
        clock.move_to(max(since, last_moment(app.database) or since))
        restore_check.begin(app.database, since)
        revoked_tokens = await app.store.write(lambda tx: _revoke_access(tx, now))
        count = await _go_on(app, since)
    finally:
        await app.close()
    restore_check.settle(app.database)
    return Restored(since, count, revoked_tokens)


def _revoke_access(tx: UnitOfWork, now: datetime) -> int:
    """End everything that may have been revoked after the backup was made, and return the number of tokens."""
    revocations.revoke_all(tx, now)
    linking.delete_all_codes(tx)
    recipients.pause_all(tx)
    return tokens.delete_all(tx)


async def _go_on(app: App, since: datetime) -> int:
    """Restore and notify all groups, and return their number."""
    await app.start()
    await app.store.write(lambda tx: outbox.doubt_unposted(tx, app.clock.now()))
    group_ids = await app.store.read(groups.ids)
    for group_id in group_ids:
        await app.store.write(partial(_restore_group, app, group_id, since), long=True)
    # Run overdue jobs but drop their messages: people have had them, or get the one notice below.
    await app.scheduler.run_pending()
    await app.store.write(lambda tx: outbox.drop_due(tx, app.clock.now()), long=True)
    await app.store.write(lambda tx: delivery_log.drop_unqueued(tx, app.clock.now()), long=True)
    for group_id in group_ids:
        await app.store.write(partial(_tell_group, app, group_id), long=True)
    return len(group_ids)


def _restore_group(app: App, group_id: int, since: datetime, tx: UnitOfWork) -> None:
    after_restore.restore(_call(app, tx, group_id), since)


def _tell_group(app: App, group_id: int, tx: UnitOfWork) -> None:
    after_restore.tell(_call(app, tx, group_id))


def _call(app: App, tx: UnitOfWork, group_id: int) -> CommandContext[UnitOfWork]:
    people.lock_group(tx, group_id)
    ctx = app.engine.make_context(tx, Request("", SystemActor.CLOCK, _HERE, RequestSource.CLOCK), {})
    return ctx.within(CallerInfo(ctx.person, people.get_group(tx, group_id), None))
