"""Nominations of other members. They are confidential, so they are not audited, and are deleted after their call.

Until then, the nominator and the reason are encrypted with the server's key, so that no copy of the database has them.
"""

import hmac
from datetime import datetime
from enum import StrEnum

import sqlalchemy as sa
from sqlmodel import Field, col, delete, select

from bot.i18n import Text
from bot.ids import ParticipantNumber
from storage.account.delivery_log import DeliveryLogEntry
from storage.account.notifications import NotifiedItemEntry
from storage.db.base import Model, OnUndo, datetime_column, enum_column, participant_key, personal_column
from storage.db.cipher import decrypt_text, encrypt_text
from storage.db.session import Session
from storage.engine.outbox import IS_UNSENT_CONDITION, OutboxEntry
from storage.groups.tables import Membership
from storage.polls.polls import Poll


class NominationStatus(StrEnum):
    """The nominee's answer."""

    PENDING = "pending"
    ACCEPTED = "accepted"
    DECLINED = "declined"


class Nomination(Model, table=True):
    """One member's proposal that another should stand. The nominee becomes a `Candidate` only by accepting."""

    __tablename__ = "nomination"
    __undo__ = OnUndo.FORBID
    __table_args__ = (participant_key("nominee_number"),)

    poll_id: int = Field(foreign_key="poll.id", primary_key=True)
    """The call for nominations."""
    nominee_number: ParticipantNumber = personal_column(
        Text("nominations that you made or received"), primary_key=True, sa_type=sa.Integer
    )
    encrypted_nominator: str = personal_column()
    group_id: int = Field(foreign_key="group.id", index=True)
    encrypted_reason: str = personal_column()
    seq: int
    """Its audit entry, which names nobody."""
    status: NominationStatus = enum_column(NominationStatus, default=NominationStatus.PENDING)
    created_at: datetime = datetime_column()
    declined_at: datetime | None = datetime_column(default=None, nullable=True)
    is_nominator_told: bool = False
    """Whether the notice of the refusal has been sent, and its records have been deleted."""

    @property
    def is_pending(self) -> bool:
        """Whether the nominee has yet to answer."""
        return self.status is NominationStatus.PENDING


def make_request_key(poll_key: str) -> str:
    """Return the key of the inbox item that asks a nominee to accept."""
    return f"{poll_key} nomination"


def make_refusal_key(session: Session, poll_key: str, nominee: ParticipantNumber) -> str:
    """Return the key of the inbox item that tells a nominator of a refusal. It is stored, so it names nothing."""
    return hmac.digest((session.secret_key or "").encode(), f"{poll_key} declined {nominee}".encode(), "sha256").hex()


def add_nomination(
    session: Session,
    poll: Poll,
    nominee: ParticipantNumber,
    nominator: ParticipantNumber,
    reason: str,
    *,
    seq: int,
    now: datetime,
) -> None:
    """Store a nomination in a call. `seq` is its audit entry."""
    nomination = Nomination(
        poll_id=poll.id,
        group_id=poll.group_id,
        nominee_number=nominee,
        encrypted_nominator=encrypt_text(str(nominator), session.secret_key),
        encrypted_reason=encrypt_text(reason, session.secret_key),
        seq=seq,
        created_at=now,
    )
    session.add(nomination)


def find_nominator(session: Session, nomination: Nomination) -> ParticipantNumber | None:
    """Return who made a nomination, or None if another key encrypted it."""
    number = decrypt_text(nomination.encrypted_nominator, session.secret_key)
    return ParticipantNumber(int(number)) if number else None


def get_reason(session: Session, nomination: Nomination) -> str:
    """Return what the nominator wrote to the nominee, which may be nothing."""
    return decrypt_text(nomination.encrypted_reason, session.secret_key)


_OF_CALL = select(Nomination).where(Nomination.poll_id == sa.bindparam("poll_id"))


def list_nominations(session: Session, poll_id: int) -> list[Nomination]:
    """List the nominations of a call."""
    return list(session.read_all(_OF_CALL, poll_id=poll_id))


def find_nomination(session: Session, poll_id: int, nominee: ParticipantNumber) -> Nomination | None:
    """Return a participant's nomination in a call."""
    return next((row for row in list_nominations(session, poll_id) if row.nominee_number == nominee), None)


def list_made_by(session: Session, group_id: int, nominator: ParticipantNumber) -> list[Nomination]:
    """List the nominations that a participant has made."""
    in_group = session.exec(select(Nomination).where(Nomination.group_id == group_id))
    return [nomination for nomination in in_group if find_nominator(session, nomination) == nominator]


def erase_reasons(session: Session, group_id: int, nominator: ParticipantNumber) -> None:
    """Empty the reasons that a participant has given."""
    for nomination in list_made_by(session, group_id, nominator):
        nomination.encrypted_reason = encrypt_text("", session.secret_key)


def purge_expired(session: Session, now: datetime) -> None:
    """Delete the nominations of calls that have ended, and the records of their notifications.

    Those of a refusal point to the nominator, so they go as soon as it has been sent.
    """
    for nomination, poll_key, ended_at in session.exec(select(Nomination, Poll.key, Poll.ended_at).join(Poll)).all():
        refusal_key = make_refusal_key(session, poll_key, nomination.nominee_number)
        if ended_at is not None and ended_at < now:
            _delete_notifications(session, nomination.group_id, make_request_key(poll_key), refusal_key)
            session.delete(nomination)
        elif nomination.status is NominationStatus.DECLINED and _was_sent(session, nomination.group_id, refusal_key):
            _delete_notifications(session, nomination.group_id, refusal_key)
            nomination.is_nominator_told = True


def _was_sent(session: Session, group_id: int, key: str) -> bool:
    is_waiting = sa.exists().where(col(OutboxEntry.subject) == NotifiedItemEntry.message_subject, IS_UNSENT_CONDITION)
    query = select(NotifiedItemEntry.person_id).where(
        _is_in_group(group_id), NotifiedItemEntry.entity_key == key, ~is_waiting
    )
    return session.exec(query).first() is not None


def _is_in_group(group_id: int) -> sa.ColumnElement[bool]:
    return col(NotifiedItemEntry.person_id).in_(select(Membership.person_id).where(Membership.group_id == group_id))


def _delete_notifications(session: Session, group_id: int, *keys: str) -> None:
    session.exec(delete(NotifiedItemEntry).where(_is_in_group(group_id), col(NotifiedItemEntry.entity_key).in_(keys)))
    session.exec(delete(DeliveryLogEntry).where(col(DeliveryLogEntry.entity_key).in_(keys)))
