"""The job runner, which calls the `Job` function of a scheduled job that is due."""

from __future__ import annotations

import logging
from datetime import timedelta

from bot.addresses import ChannelRef
from bot.engine.dispatcher import Engine
from bot.errors import CommandError
from bot.framework.context import CommandContext
from bot.framework.feature import Job
from bot.models.interactions import Request, RequestSource, SystemActor
from bot.parse.values import ConversionError
from bot.ports import T, Timer

log = logging.getLogger(__name__)

_CLOCK = ChannelRef("clock", "", "@clock")
"""The channel that the requests of jobs come from. No group uses it."""


async def run_timer(engine: Engine[T], timer: Timer) -> None:
    """Run a scheduled job, and delete it in the same transaction.

    Any exception is passed on to the scheduler, which retries later.
    """
    job = engine.registry.jobs[timer.kind]
    delay = await engine.store.write(
        lambda tx: _run_once(engine, tx, job, timer), lane=timer.subject, long=job.long_running
    )
    if delay is not None:
        log.info(
            "timer ran: kind=%s id=%d late=%.0fs",
            timer.kind,
            timer.id,
            delay.total_seconds(),
            extra={"action": "timer_ran"},
        )


def _run_once(engine: Engine[T], tx: T, job: Job[T], timer: Timer) -> timedelta | None:
    """Return how late the job ran, or None if it did not run."""
    if tx.timer(timer.id) is None:
        return None
    request = Request(f"timer {timer.id}", SystemActor.CLOCK, _CLOCK, RequestSource.CLOCK, path=timer.kind)
    ctx = engine.make_context(tx, request, {})
    delay, has_run = ctx.now - timer.due_at, False
    if job.misfire_grace_time is not None and delay > job.misfire_grace_time:
        log.warning("too late for %s", timer.kind, extra={"action": "timer_skipped"})
    elif (entity := _find_entity(ctx, job, timer.subject)) is None:
        log.warning("nothing to do for %s", timer.kind, extra={"action": "timer_moot"})
    else:
        job.run(ctx, entity)
        has_run = True
    tx.finish_timer(timer.id)
    return delay if has_run else None


def _find_entity(ctx: CommandContext[T], job: Job[T], subject: str) -> object | None:
    """Return what the job's function receives, or None if the entity no longer exists."""
    if job.entity is None:
        return subject
    try:
        entity: object = ctx.registry.entities[job.entity].find(ctx, subject, True)
    except (CommandError, ConversionError):
        return None
    return entity
