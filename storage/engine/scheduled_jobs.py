"""Scheduled jobs, which are written in the transaction of the command that needs them.

The scheduler changes these rows without the group's lock, so they are written with statements, as in `outbox`.
"""

from collections.abc import Iterable, Mapping
from datetime import datetime
from functools import partial
from typing import Any

import sqlalchemy as sa
from sqlmodel import Field, col, select, update

from bot.ports.queues import JobDeclaration, QueuePriority, ScheduledJob
from storage.db.base import (
    Model,
    OnUndo,
    RetainedText,
    datetime_column,
    get_table,
)
from storage.db.session import Session
from storage.db.upsert import insert_or_ignore
from storage.engine.claiming import (
    LEASE_DURATION,
    StoredPriority,
    claim_most_urgent,
    index_by_priority,
    select_per_priority,
)


class JobEntry(Model, table=True):
    """A scheduled job. `kind` is its `Job.kind`, and `subject` the key of the entity that it acts on."""

    __tablename__ = "job"
    __undo__ = OnUndo.RESTORE_IF_UNCHANGED
    __table_args__ = (
        sa.UniqueConstraint("kind", "subject", "due_at"),
        sa.Index("ix_job_queue", "priority", "available_at", "id"),
    )

    id: int = Field(default=None, primary_key=True)
    kind: RetainedText
    subject: RetainedText
    due_at: datetime = datetime_column(index=True)
    available_at: datetime = datetime_column()
    """When it can be claimed. This is later than `due_at` after an error, and while it is leased."""
    priority: QueuePriority = Field(default=QueuePriority.HIGH, sa_type=StoredPriority)


_JOB_COLUMNS = (col(JobEntry.id), col(JobEntry.kind), col(JobEntry.subject), col(JobEntry.due_at))


def schedule_job(
    session: Session, kind: str, subject: str, due_at: datetime, priority: QueuePriority = QueuePriority.HIGH
) -> None:
    """Schedule a job by its stored subject. If the entity is loaded, use `JobType.schedule`, which mypy can check."""
    schedule_jobs(session, [(kind, subject, due_at)], priority)


def schedule_jobs(
    session: Session, jobs: Iterable[tuple[str, str, datetime]], priority: QueuePriority = QueuePriority.HIGH
) -> None:
    """Schedule jobs as `schedule_job` does, given the kind, subject and time of each, in one statement."""
    rows = [
        {"kind": kind, "subject": subject, "due_at": due_at, "available_at": due_at, "priority": priority}
        for kind, subject, due_at in jobs
    ]
    if rows:
        session.should_wake_scheduler = True
        session.send(insert_or_ignore(session, JobEntry, on=("kind", "subject", "due_at")), rows)


_CANCEL_JOBS = sa.delete(get_table(JobEntry)).where(
    col(JobEntry.kind) == sa.bindparam("kind"), col(JobEntry.subject) == sa.bindparam("subject")
)


def cancel_jobs(session: Session, kind: str, subject: str) -> None:
    """Delete all jobs of a kind for a subject."""
    session.exec(_CANCEL_JOBS, params={"kind": kind, "subject": subject})


def format_id_subject(entity: Any) -> str:
    """Return the subject of a job for an entity that has an id but no key, such as a group."""
    return str(entity.id)


class JobType[Entity](JobDeclaration[Entity]):
    """A kind of job for one type of entity. A feature gives it a function with `handle_job`.

    For example: `FIRE_REMINDER_JOB = JobType[Reminder]("reminder due", "reminder")`.
    """

    def schedule(
        self, session: Session, entity: Entity, due_at: datetime, priority: QueuePriority = QueuePriority.HIGH
    ) -> None:
        """Schedule the job for an entity. Scheduling it twice for the same time has no effect."""
        schedule_job(session, self.kind, self.format_subject(entity), due_at, priority)

    def cancel(self, session: Session, entity: Entity) -> None:
        """Cancel all of an entity's jobs of this kind."""
        cancel_jobs(session, self.kind, self.format_subject(entity))

    def is_due_after(self, session: Session, entity: Entity, instant: datetime) -> bool:
        """Return whether the job is scheduled for an entity at a later time."""
        query = select(JobEntry.id).where(JobEntry.kind == self.kind, JobEntry.subject == self.format_subject(entity))
        return session.exec(query.where(JobEntry.due_at > instant)).first() is not None


def schedule_together[Entity](
    session: Session, entity: Entity, jobs: Iterable[tuple[JobType[Entity], datetime]]
) -> None:
    """Schedule several jobs for an entity in one statement, given the type and the time of each."""
    schedule_jobs(session, [(job.kind, job.format_subject(entity), due_at) for job, due_at in jobs])


_LOCK_JOB = sa.select(*_JOB_COLUMNS).where(col(JobEntry.id) == sa.bindparam("job_id")).with_for_update()
_DELETE_JOB = sa.delete(get_table(JobEntry)).where(col(JobEntry.id) == sa.bindparam("job_id"))


def lock_job(session: Session, job_id: int) -> ScheduledJob | None:
    """Lock and return a job. Return None if it was cancelled, or another instance has already fired it."""
    row = session.exec(_LOCK_JOB, params={"job_id": job_id}).first()
    return ScheduledJob(*row) if row else None


def finish_job(session: Session, job_id: int) -> None:
    """Delete a job that has fired."""
    session.send(_DELETE_JOB, {"job_id": job_id})


def postpone_job(session: Session, job_id: int, until: datetime) -> None:
    """Keep a job from being claimed before a given time."""
    session.exec(update(JobEntry).where(col(JobEntry.id) == job_id).values(available_at=until))


_JOB_DUE_TIMES = select_per_priority(col(JobEntry.available_at), col(JobEntry.priority))
_DUE_JOBS = (
    select(JobEntry.id)
    .where(JobEntry.priority == sa.bindparam("of_priority"), JobEntry.available_at <= sa.bindparam("now"))
    .order_by(col(JobEntry.available_at), col(JobEntry.id))
    .limit(sa.bindparam("limit"))
    .with_for_update(skip_locked=True)
)
_LEASE_JOBS = (
    sa.update(get_table(JobEntry))
    .where(col(JobEntry.id).in_(_DUE_JOBS.scalar_subquery()))
    .values(available_at=sa.bindparam("until"))
    .returning(*_JOB_COLUMNS)
)
_REDUNDANT_JOBS = (
    select(JobEntry.id)
    .where(
        JobEntry.kind == sa.bindparam("of_kind"),
        JobEntry.subject == sa.bindparam("of_subject"),
        JobEntry.available_at <= sa.bindparam("now"),
    )
    .with_for_update(skip_locked=True)
)
_DELETE_REDUNDANT_JOBS = sa.delete(get_table(JobEntry)).where(col(JobEntry.id).in_(_REDUNDANT_JOBS.scalar_subquery()))


def get_job_due_times(session: Session) -> dict[QueuePriority, datetime]:
    """Return when the next job of each priority can be claimed."""
    return index_by_priority(*session.exec(_JOB_DUE_TIMES).one())


def claim_jobs(session: Session, now: datetime, limits: Mapping[QueuePriority, int]) -> list[ScheduledJob]:
    """Lease due jobs of the most urgent priority that has any, and return them oldest first."""
    jobs = claim_most_urgent(get_job_due_times(session), now, limits, partial(_lease_jobs, session, now))
    return sorted(jobs, key=lambda job: (job.due_at, job.id))


def _lease_jobs(session: Session, now: datetime, priority: QueuePriority, limit: int) -> list[ScheduledJob]:
    params = {"now": now, "until": now + LEASE_DURATION, "of_priority": priority, "limit": limit}
    jobs = [ScheduledJob(*row) for row in session.exec(_LEASE_JOBS, params=params).all()]
    if priority is QueuePriority.LOW and len(jobs) == limit:
        # Each new poll schedules every member's planner. In a backlog, one run does the work of all that are due.
        claimed = [{"of_kind": job.kind, "of_subject": job.subject, "now": now} for job in jobs]
        session.send(_DELETE_REDUNDANT_JOBS, claimed)
    return jobs
