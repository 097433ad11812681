"""The job runner, which calls the `Job` function of a scheduled job that is due."""

from enum import StrEnum

from bot.addresses import ChannelRef
from bot.contracts.interactions import Request, RequestSource, SystemActor
from bot.engine.dispatcher import Engine
from bot.errors import CommandError
from bot.framework.context import CommandContext
from bot.framework.feature import Job
from bot.parse.values import ArgumentConversionError
from bot.ports.queues import ScheduledJob
from bot.ports.store import JOB_LANE, Transaction

SCHEDULER_CHANNEL = ChannelRef("clock", "", "@clock")
"""The channel that the requests of jobs come from. No group uses it."""


class JobOutcome(StrEnum):
    """What became of a scheduled job that did not fail."""

    OK = "ok"
    CANCELLED = "cancelled"
    """It was cancelled, or another instance has run it."""
    OBSOLETE = "obsolete"
    """It was skipped, because its entity no longer exists."""


async def run_scheduled_job[T: Transaction](engine: Engine[T], scheduled: ScheduledJob) -> JobOutcome:
    """Run a scheduled job, and delete it in the same transaction.

    Any exception is passed on to the scheduler, which retries later.
    """
    job = engine.registry.jobs[scheduled.kind]
    # Jobs share one lane, so they run in the order in which they were due.
    return await engine.store.write(
        lambda tx: _run_once(engine, tx, job, scheduled), lane=JOB_LANE, long=job.long_running
    )


def _run_once[T: Transaction](engine: Engine[T], tx: T, job: Job[T], scheduled: ScheduledJob) -> JobOutcome:
    """Run a job unless its entity no longer exists, and delete it in either case."""
    if tx.lock_job(scheduled.id) is None:
        return JobOutcome.CANCELLED
    request = Request(
        f"job {scheduled.id}",
        SystemActor.SCHEDULER,
        SCHEDULER_CHANNEL,
        RequestSource.SCHEDULER,
        path=scheduled.kind,
    )
    ctx = engine.make_context(tx, request, {})
    if (entity := _find_entity(ctx, job, scheduled.subject)) is None:
        outcome = JobOutcome.OBSOLETE
    else:
        job.run(ctx, entity)
        outcome = JobOutcome.OK
    tx.delete_finished_job(scheduled.id)
    return outcome


def _find_entity[T: Transaction](ctx: CommandContext[T], job: Job[T], subject: str) -> object | None:
    """Return what the job's function receives, or None if the entity no longer exists."""
    if job.entity_kind is None:
        return subject
    try:
        entity: object = ctx.registry.entities[job.entity_kind].get(ctx, subject, is_key=True)
    except CommandError, ArgumentConversionError:
        return None
    return entity
