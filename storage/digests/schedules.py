"""The schedules of a group's digests and reports, and the digests that were sent."""

from datetime import datetime

import sqlalchemy as sa
from sqlmodel import Field, col, delete, select

from storage.db.base import Model, StoredStrings, StoredText, datetime_column, strings_column, table
from storage.db.session import Session
from storage.groups.tables import IS_FACILITATOR, MEMBERSHIP, in_own_groups, is_in_own_group


class Digest(Model, table=True):
    """The schedule of a digest or of a report.

    Each group has one for its channels and one for its coordinators, and a third once its report is set up. For a
    digest, `period_start` and `period_end` bound the period of the latest issue. For a report, they bound the period
    that has not been reported on yet.
    """

    __tablename__ = "digest_schedule"
    __table_args__ = (sa.UniqueConstraint("group_id", "audience"),)

    id: int = Field(default=None, primary_key=True)
    key: StoredText = Field(unique=True)
    group_id: int = Field(foreign_key="group.id")
    audience: StoredText
    rule: StoredText
    """The recurrence (RFC 5545), counted from `starts_at`. Empty if it is turned off; `due_at` is then None."""
    starts_at: datetime = datetime_column()
    due_at: datetime | None = datetime_column(default=None, nullable=True)
    told_from: datetime = datetime_column()
    told_at: datetime = datetime_column()
    sent: int
    """The number of issues so far."""
    sent_to: StoredText = Field(default="", sa_column_kwargs={"server_default": ""})
    """The recipient of a report: the key of a group, or an email address."""
    questions: StoredText = Field(default="", sa_column_kwargs={"server_default": ""})
    """The recipient's questions, one per line."""
    owner_number: int = Field(sa_column_kwargs={"server_default": sa.text("0")})
    """The participant who is responsible for the recipient (storage/integrations/recipients.py)."""


class DigestIssue(Model, table=True):
    """One digest that was sent. Its period begins where that of the previous issue ends."""

    __tablename__ = "digest_issue"

    key: StoredText = Field(primary_key=True)
    digest_id: int = Field(foreign_key="digest_schedule.id", index=True)
    period_start: datetime = datetime_column()
    period_end: datetime = datetime_column()
    results: StoredStrings = strings_column()
    """The keys of the polls whose results it reports."""


DIGEST, ISSUE = table(Digest), table(DigestIssue)


def add(
    session: Session, key: str, group_id: int, audience: str, rule: str, at: datetime, due_at: datetime | None
) -> Digest:
    """Add a schedule. Its first issue covers the time from `now`, inclusive."""
    before = at - datetime.resolution
    digest = Digest(
        key=key,
        group_id=group_id,
        audience=audience,
        rule=rule,
        starts_at=at,
        due_at=due_at,
        told_from=before,
        told_at=before,
        sent=0,
        owner_number=0,
    )
    return session.save(digest)


def of_group(session: Session, group_id: int) -> list[Digest]:
    """List the schedules of a group, oldest first."""
    return list(session.exec(select(Digest).where(Digest.group_id == group_id).order_by(col(Digest.id))))


def by_key(session: Session, key: str) -> Digest | None:
    """Return the schedule with this key, of any group."""
    return session.exec(select(Digest).where(Digest.key == key)).first()


def get_by_id(session: Session, digest_id: int) -> Digest:
    """Return a schedule that is known to exist."""
    return session.get_one(Digest, digest_id)


def add_issue(
    session: Session, key: str, digest: Digest, now: datetime, results: tuple[str, ...]
) -> DigestIssue:
    """Add the issue for the time since the previous one, and advance `digest` to its period."""
    issue = DigestIssue(
        key=key, digest_id=digest.id, period_start=digest.told_at, period_end=now, results=results
    )
    session.add(issue)
    digest.told_from, digest.told_at = issue.period_start, issue.period_end
    digest.sent += 1
    return issue


def find_issue(session: Session, key: str) -> DigestIssue | None:
    """Return an issue, or None if it has been purged."""
    return session.get(DigestIssue, key)


def find_latest_issue(session: Session, digest_id: int) -> DigestIssue | None:
    """Return the most recent issue of a digest."""
    query = select(DigestIssue).where(DigestIssue.digest_id == digest_id)
    return session.exec(query.order_by(col(DigestIssue.period_end).desc()).limit(1)).first()


def purge_issues(session: Session, digest_id: int, before: datetime) -> None:
    """Delete a digest's issues whose period ended before a given time."""
    expired = col(DigestIssue.digest_id) == digest_id, col(DigestIssue.period_end) < before
    session.exec(delete(DigestIssue).where(*expired))


_IS_OWED = DIGEST.c.audience == "report", DIGEST.c.told_from < DIGEST.c.told_at
OWED = in_own_groups(DIGEST, *_IS_OWED)
"""The inbox query for outstanding reports in the person's groups."""


def owed_reports(session: Session, person_id: int) -> list[Digest]:
    """List the schedules with an outstanding report, in the groups that a person facilitates."""
    facilitates = sa.exists().where(
        MEMBERSHIP.c.group_id == Digest.group_id, MEMBERSHIP.c.person_id == person_id, IS_FACILITATOR
    )
    query = select(Digest).where(is_in_own_group(DIGEST, person_id), *_IS_OWED, facilitates)
    return list(session.exec(query.order_by(col(Digest.id))))
