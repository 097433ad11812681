"""Noticing that a proposal's voters have not heard of it, because the mail server refuses to send their notices.

Unlike an outage, this does not hold up the count. The deadline moves instead, at most `MAX_EXTENSIONS` times.
"""

from datetime import datetime
from typing import Final

import sqlalchemy as sa
from sqlmodel import col, func, select

from bot.addresses import PRIVATE_CHANNEL_PREFIX, ChannelRef
from bot.ids import PersonId
from storage.audit_kinds import PollAudit
from storage.audit_tables import AuditEntry
from storage.db.session import Session
from storage.engine.outbox import OutboxEntry, OutboxState
from storage.groups.tables import Account, Membership
from storage.members import people, reachability
from storage.polls import interruptions, participation, poll_changes
from storage.polls.interruptions import MAX_IGNORED_OUTAGE
from storage.polls.polls import Poll
from storage.polls.states import PollChangeKind, PollStatus
from storage.polls.voter_rolls import RollEntry

MAX_EXTENSIONS: Final = 2
MIN_WAITING_VOTERS: Final = 2
"""One person's full mailbox must not delay a group."""


def find_delay_start(session: Session, poll: Poll, now: datetime) -> datetime | None:
    """Return since when most of a proposal's email-only voters have waited for their first notice.

    The result is None unless that is over `MAX_IGNORED_OUTAGE`, not counting time that the poll has got back. Those
    who have taken part are not waiting, except in a secret ballot, whose deadline must not depend on who has voted.
    """
    if not poll.is_proposal or not (by_email := set(reachability.list_email_only_person_ids(session, poll.group_id))):
        return None
    changes = poll_changes.list_changes(session, poll.id)
    restored = [change.created_at for change in changes if change.kind is PollChangeKind.TIME_RESTORED]
    earliest = max([poll.opens_at, *restored])
    if (limit := interruptions.find_recall_delay_limit(session, poll)) is not None:
        earliest = max(earliest, now - limit)
    if now - earliest <= MAX_IGNORED_OUTAGE or _count_extensions(session, poll) >= MAX_EXTENSIONS:
        return None

    by_email.intersection_update(participation.list_roll_person_ids(session, poll.id))
    contacts = participation.list_roll_contacts(session, poll, now)
    untold = by_email & {voter.person_id for voter in contacts if not (voter.is_notified or voter.has_taken_part)}
    needed = max(MIN_WAITING_VOTERS, len(by_email) // 2 + 1)
    times = _list_waiting_times(session, untold, now) if len(untold) >= needed else []
    return max(earliest, times[needed - 1]) if len(times) >= needed else None


def _count_extensions(session: Session, poll: Poll) -> int:
    query = select(func.count()).where(
        AuditEntry.group_id == poll.group_id,
        AuditEntry.subject == poll.short_id,
        AuditEntry.kind == PollAudit.EMAIL_DELAYED,
    )
    return session.exec(query).one()


def _list_waiting_times(session: Session, person_ids: set[PersonId], now: datetime) -> list[datetime]:
    """List since when each of these people has had an unsent email, if that is long, earliest first."""
    recipient = func.replace(OutboxEntry.address, PRIVATE_CHANNEL_PREFIX, "")
    query = (
        select(func.min(OutboxEntry.due_at))
        .join_from(OutboxEntry, Account, col(Account.ref) == recipient)
        .where(
            col(Account.person_id).in_(person_ids),
            col(OutboxEntry.state).in_((OutboxState.PENDING, OutboxState.SENDING)),
            OutboxEntry.due_at < now - MAX_IGNORED_OUTAGE,
        )
        .group_by(col(Account.person_id))
    )
    return sorted(session.exec(query))


def note_delay(session: Session, poll: Poll, now: datetime) -> bool:
    """Mark a poll as interrupted if its notices have waited, and return whether this did so."""
    if poll.interrupted_at is not None or (since := find_delay_start(session, poll, now)) is None:
        return False
    poll.interrupted_at = since
    poll.is_interrupted_by_email = True
    return True


def resume_polls(session: Session, recipient: ChannelRef, now: datetime) -> None:
    """Schedule a recipient's proposals to get back the time that their notices have waited.

    Call it before a late email is marked as sent, because nothing shows the delay afterwards.
    """
    person_id = people.find_person_id_by_address(session, recipient)
    if person_id is None:  # Such as a mailing list.
        return
    is_untold = sa.exists().where(
        col(RollEntry.poll_id) == Poll.id,
        col(RollEntry.membership_id) == Membership.id,
        col(RollEntry.notified_at).is_(None),
    )
    query = select(Poll).join(Membership, col(Membership.group_id) == Poll.group_id)
    for poll in session.exec(
        query.where(Membership.person_id == person_id, Poll.state == PollStatus.OPEN, is_untold)
    ).all():
        if note_delay(session, poll, now):
            interruptions.RESUME_POLL_JOB.schedule(session, poll, now)
