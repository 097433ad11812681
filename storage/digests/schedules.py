"""The schedules of a group's digests, and the digests that were sent."""

from datetime import datetime

import sqlalchemy as sa
from sqlmodel import Field, col, delete, select

from storage.db.base import Model, RetainedStrings, RetainedText, datetime_column, json_column
from storage.db.session import Session


class DigestSchedule(Model, table=True):
    """The schedule of a digest.

    Each group has a weekly one and one for its coordinators. The one for its chat channels is added when it is set up.
    """

    __tablename__ = "digest_schedule"
    __table_args__ = (sa.UniqueConstraint("group_id", "audience"),)

    id: int = Field(default=None, primary_key=True)
    key: RetainedText = Field(unique=True)
    group_id: int = Field(foreign_key="group.id")
    audience: RetainedText
    recurrence: RetainedText
    """The recurrence (RFC 5545), counted from `starts_at`. Empty if it is turned off; `due_at` is then None."""
    starts_at: datetime = datetime_column()
    due_at: datetime | None = datetime_column(default=None, nullable=True)
    period_end: datetime = datetime_column()
    """Where the next issue begins."""
    issue_count: int
    """The number of issues so far."""


class DigestIssue(Model, table=True):
    """One digest that was sent. Periods never overlap, and one without news has no issue."""

    __tablename__ = "digest_issue"

    key: RetainedText = Field(primary_key=True)
    digest_id: int = Field(foreign_key="digest_schedule.id", index=True)
    period_start: datetime = datetime_column()
    period_end: datetime = datetime_column()
    result_poll_keys: RetainedStrings = json_column(tuple[str, ...], default=())
    """The keys of the polls whose results it reports."""


def add_schedule(
    session: Session, key: str, group_id: int, audience: str, rule: str, now: datetime, due_at: datetime | None
) -> DigestSchedule:
    """Add a schedule. Its first issue covers the time from `now`, inclusive."""
    digest = DigestSchedule(
        key=key,
        group_id=group_id,
        audience=audience,
        recurrence=rule,
        starts_at=now,
        due_at=due_at,
        period_end=now - datetime.resolution,
        issue_count=0,
    )
    return session.save(digest)


def list_schedules(session: Session, group_id: int) -> list[DigestSchedule]:
    """List the schedules of a group, oldest first."""
    return list(
        session.exec(select(DigestSchedule).where(DigestSchedule.group_id == group_id).order_by(col(DigestSchedule.id)))
    )


_BY_KEY = select(DigestSchedule).where(DigestSchedule.key == sa.bindparam("key"))


def find_by_key(session: Session, key: str) -> DigestSchedule | None:
    """Return the schedule with this key, of any group."""
    return session.exec(_BY_KEY, params={"key": key}).first()


def get_by_id(session: Session, digest_id: int) -> DigestSchedule:
    """Return a schedule that is known to exist."""
    return session.get_one(DigestSchedule, digest_id)


def add_digest_issue(
    session: Session, key: str, digest: DigestSchedule, now: datetime, results: tuple[str, ...]
) -> DigestIssue:
    """Add the issue for the time since the previous one, and advance `digest` to its period."""
    issue = DigestIssue(
        key=key, digest_id=digest.id, period_start=digest.period_end, period_end=now, result_poll_keys=results
    )
    session.add(issue)
    digest.period_end = issue.period_end
    digest.issue_count += 1
    return issue


def find_digest_issue(session: Session, key: str) -> DigestIssue | None:
    """Return an issue, or None if it has been purged."""
    return session.get(DigestIssue, key)


_LATEST_ISSUE = (
    select(DigestIssue)
    .where(DigestIssue.digest_id == sa.bindparam("digest_id"))
    .order_by(col(DigestIssue.period_end).desc())
    .limit(1)
)


def find_latest_issue(session: Session, digest_id: int) -> DigestIssue | None:
    """Return the most recent issue of a digest."""
    return session.exec(_LATEST_ISSUE, params={"digest_id": digest_id}).first()


def list_issues_by_number(session: Session, digest: DigestSchedule) -> dict[int, DigestIssue]:
    """Return the issues that are still kept, newest first. A digest's first issue has the number 1."""
    query = select(DigestIssue).where(DigestIssue.digest_id == digest.id).order_by(col(DigestIssue.period_end).desc())
    return {digest.issue_count - age: issue for age, issue in enumerate(session.exec(query))}


def purge_issues(session: Session, digest_id: int, before: datetime) -> None:
    """Delete a digest's issues whose period ended before a given time."""
    expired = col(DigestIssue.digest_id) == digest_id, col(DigestIssue.period_end) < before
    session.exec(delete(DigestIssue).where(*expired))
