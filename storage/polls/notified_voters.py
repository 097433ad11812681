"""When each voter was first notified of a poll, which the roll keeps for longer than the delivery log does."""

from collections.abc import Iterable
from datetime import datetime

import sqlalchemy as sa
from sqlmodel import col, select

from bot.domain.delivery_log import NotificationKind
from bot.ids import MembershipId, ParticipantNumber
from storage.account.delivery_log import Notification
from storage.db.base import get_table
from storage.db.session import Session
from storage.groups.tables import Membership
from storage.polls.polls import Poll
from storage.polls.states import VoteVisibility
from storage.polls.voter_rolls import RollEntry

_IS_ENTRY = sa.and_(
    col(RollEntry.poll_id) == select(Poll.id).where(Poll.key == sa.bindparam("poll_key")).scalar_subquery(),
    col(RollEntry.membership_id).in_(select(Membership.id).where(Membership.person_id == sa.bindparam("person"))),
)
_UPDATE_ENTRY = sa.update(get_table(RollEntry)).where(_IS_ENTRY)
_MARK = _UPDATE_ENTRY.where(col(RollEntry.notified_at).is_(None)).values(notified_at=sa.bindparam("sent_at"))
_UNMARK = _UPDATE_ENTRY.where(col(RollEntry.notified_at) == sa.bindparam("sent_at")).values(notified_at=None)


def record_sent(session: Session, entries: Iterable[Notification]) -> None:
    """Mark the recipients of sent notifications as notified. Those that are not about a poll change nothing."""
    _update_entries(session, _MARK, entries)


def record_bounced(session: Session, entries: Iterable[Notification]) -> None:
    """Reverse `record_sent` for an email that was accepted, but came back."""
    _update_entries(session, _UNMARK, entries)


def reset_for_membership(session: Session, group_id: int, membership_id: MembershipId) -> None:
    """Mark a voter as not notified of any unfinished poll, because the notices went to somebody else."""
    unfinished = select(Poll.id).where(Poll.group_id == group_id, col(Poll.ended_at).is_(None))
    is_unfinished = col(RollEntry.poll_id).in_(unfinished)
    entries = sa.update(get_table(RollEntry)).where(col(RollEntry.membership_id) == membership_id, is_unfinished)
    session.send(entries.values(notified_at=None))


def reset_for_poll(session: Session, poll_id: int, editor: ParticipantNumber | None) -> None:
    """Mark a poll's voters as not notified, except for the participant who has changed it, if any."""
    others = (col(RollEntry.poll_id) == poll_id) & col(RollEntry.number).is_distinct_from(editor)
    session.send(sa.update(get_table(RollEntry)).where(others).values(notified_at=None))


def list_times_in_open_secret_polls(
    session: Session, group_id: int, membership_id: MembershipId
) -> list[datetime | None]:
    """List when a voter was notified, or None if they were not, for each of their unfinished secret polls."""
    query = (
        select(RollEntry.notified_at)
        .join(Poll, col(Poll.id) == RollEntry.poll_id)
        .where(Poll.group_id == group_id, col(Poll.ended_at).is_(None), Poll.visibility == VoteVisibility.SECRET)
        .where(RollEntry.membership_id == membership_id)
    )
    return list(session.scalars(query))


def is_first_notice(session: Session, entry: Notification) -> bool:
    """Return whether a notification is about a poll of which its recipient, a voter, has not been notified yet."""
    query = select(RollEntry.number).where(_IS_ENTRY, col(RollEntry.notified_at).is_(None))
    return session.scalar(query, {"poll_key": entry.entity_key, "person": entry.person_id}) is not None


def _update_entries(session: Session, statement: sa.Update, entries: Iterable[Notification]) -> None:
    rows = [
        {"poll_key": entry.entity_key, "person": entry.person_id, "sent_at": entry.updated_at}
        for entry in entries
        if entry.kind is not NotificationKind.REQUESTED and entry.short_id
    ]
    if rows:
        session.send(statement, rows)
