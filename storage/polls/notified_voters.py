"""When each voter was first notified of a poll, which the roll keeps for longer than the delivery log does."""

from collections.abc import Iterable

import sqlalchemy as sa
from sqlmodel import col, select

from bot.models.delivery_log import NotificationKind
from storage.account.delivery_log import Notification
from storage.db.base import get_table
from storage.db.session import Session
from storage.groups.tables import MembershipRow
from storage.polls.polls import PollRow
from storage.polls.voter_rolls import RollEntryRow

_IS_ENTRY = sa.and_(
    col(RollEntryRow.poll_id) == select(PollRow.id).where(PollRow.key == sa.bindparam("poll_key")).scalar_subquery(),
    col(RollEntryRow.membership_id).in_(
        select(MembershipRow.id).where(MembershipRow.person_id == sa.bindparam("person"))
    ),
)
_UPDATE_ENTRY = sa.update(get_table(RollEntryRow)).where(_IS_ENTRY)
_MARK = _UPDATE_ENTRY.where(col(RollEntryRow.notified_at).is_(None)).values(notified_at=sa.bindparam("sent_at"))
_UNMARK = _UPDATE_ENTRY.where(col(RollEntryRow.notified_at) == sa.bindparam("sent_at")).values(notified_at=None)


def record_sent(session: Session, entries: Iterable[Notification]) -> None:
    """Mark the recipients of sent notifications as notified. Those that are not about a poll change nothing."""
    _update_entries(session, _MARK, entries)


def record_bounced(session: Session, entries: Iterable[Notification]) -> None:
    """Reverse `record_sent` for an email that was accepted, but came back."""
    _update_entries(session, _UNMARK, entries)


def reset_for_membership(session: Session, membership_id: int) -> None:
    """Mark a voter as not notified of any unfinished poll, because the notices went to somebody else."""
    is_unfinished = sa.exists().where(col(PollRow.id) == RollEntryRow.poll_id, col(PollRow.ended_at).is_(None))
    entries = sa.update(get_table(RollEntryRow)).where(col(RollEntryRow.membership_id) == membership_id, is_unfinished)
    session.send(entries.values(notified_at=None))


def is_first_notice(session: Session, entry: Notification) -> bool:
    """Return whether a notification is about a poll of which its recipient, a voter, has not been notified yet."""
    query = select(RollEntryRow.number).where(_IS_ENTRY, col(RollEntryRow.notified_at).is_(None))
    return session.scalar(query, {"poll_key": entry.entity_key, "person": entry.person_id}) is not None


def _update_entries(session: Session, statement: sa.Update, entries: Iterable[Notification]) -> None:
    rows = [
        {"poll_key": entry.entity_key, "person": entry.person_id, "sent_at": entry.updated_at}
        for entry in entries
        if entry.kind is not NotificationKind.REQUESTED and entry.short_id
    ]
    if rows:
        session.send(statement, rows)
