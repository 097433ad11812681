"""Execution of timers. A timer runs a command that needs no permissions and replies to nobody."""

from __future__ import annotations

import logging
from datetime import timedelta

from bot.addresses import ChannelRef
from bot.engine.dispatcher import Engine
from bot.models.interactions import Request, RequestSource, SystemActor
from bot.parse.resolver import resolve
from bot.ports import T, Timer

log = logging.getLogger(__name__)

_CLOCK = ChannelRef("clock", "", "@clock")
"""The channel that timers come from. No group uses it."""


async def run_timer(engine: Engine[T], timer: Timer) -> None:
    """Execute a timer's command, and delete the timer in the same transaction.

    Any exception is passed on to the scheduler, which retries later.
    """
    long = engine.specs[timer.kind].command.long_running
    late = await engine.store.write(lambda tx: _execute(engine, tx, timer), lane=timer.subject, long=long)
    if late is not None:
        log.info(
            "timer ran: kind=%s id=%d late=%.0fs",
            timer.kind,
            timer.id,
            late.total_seconds(),
            extra={"action": "timer_ran"},
        )


def _execute(engine: Engine[T], tx: T, timer: Timer) -> timedelta | None:
    """Return how late the command ran, or None if it did not run."""
    if tx.timer(timer.id) is None:
        return None
    spec = engine.specs[timer.kind]
    param = spec.params[0]
    request = Request(
        id=f"timer {timer.id}",
        actor=SystemActor.CLOCK,
        channel=_CLOCK,
        source=RequestSource.CLOCK,
        path=timer.kind,
        given={param.name: timer.subject},
    )
    ctx = engine.make_context(tx, request, {})
    skip_after = spec.command.late.skip_after
    values, faults, _ = resolve(ctx, spec, {param.attribute: timer.subject})
    late = None
    if skip_after is not None and ctx.now - timer.due_at > skip_after:
        log.warning("too late for %s", timer.kind, extra={"action": "timer_skipped"})
    elif faults:
        log.warning("nothing to do for %s", timer.kind, extra={"action": "timer_moot"})
    else:
        engine.registry.commands[timer.kind].execute(ctx, spec.command(**values))
        late = ctx.now - timer.due_at
    tx.finish_timer(timer.id)
    return late
