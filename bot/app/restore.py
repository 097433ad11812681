"""`convenor restore`: goes on from a copy of the database, so that no old vote decides and no result changes unseen."""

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
    """There is none, or it is the database that people used last. `str()` says what to do."""


@frozen
class Restored:
    """What people did `since` then is lost."""

    since: datetime
    groups: int
    revoked_tokens: int


_HERE = ChannelRef("clock", "", "@clock")


async def restore(url: str, since: datetime | None, clock: OffsetClock | VirtualClock) -> Restored:
    """`since`: when the copy was made, where we cannot see it. If we die meanwhile, it can be begun again. Raises
    NoCopy, StorageError."""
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
        now = clock.now()  # Before the clock moves: `since` may lie ahead, and new links have to work.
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
    """Returns the number of groups."""
    await app.start()
    await app.store.write(lambda tx: outbox.doubt_unposted(tx, app.clock.now()))
    every = await app.store.read(groups.ids)
    for group_id in every:
        await app.store.write(partial(_restore_group, app, group_id, since), long=True)
    # What was due meanwhile is done, and nobody is told: they were, or they read the one message below.
    await app.scheduler.run_pending()
    await app.store.write(lambda tx: outbox.drop_due(tx, app.clock.now()), long=True)
    await app.store.write(lambda tx: delivery_log.drop_unqueued(tx, app.clock.now()), long=True)
    for group_id in every:
        await app.store.write(partial(_tell_group, app, group_id), long=True)
    return len(every)


def _restore_group(app: App, group_id: int, since: datetime, tx: UnitOfWork) -> None:
    after_restore.restore(_call(app, tx, group_id), since)


def _tell_group(app: App, group_id: int, tx: UnitOfWork) -> None:
    after_restore.tell(_call(app, tx, group_id))


def _call(app: App, tx: UnitOfWork, group_id: int) -> CommandContext[UnitOfWork]:
    people.lock_group(tx, group_id)
    ctx = app.engine.make_context(tx, Request("", SystemActor.CLOCK, _HERE, RequestSource.CLOCK), {})
    return ctx.within(CallerInfo(ctx.person, people.get_group(tx, group_id), None))
