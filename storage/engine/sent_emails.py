"""Sent emails, for matching replies and bounces; responses to inbound email; and quotas for new addresses."""

from datetime import UTC, datetime, timedelta
from typing import Final

from sqlmodel import Field, col, delete, func, select

from bot.addresses import AccountRef, ChannelRef
from bot.i18n import Text
from bot.ports import MAX_INVITATIONS_PER_DAY, EmailQuota, SentEmail
from storage.account import delivery_log, notifications
from storage.db.base import (
    Model,
    StoredStrings,
    StoredText,
    datetime_column,
    personal_column,
    strings_column,
    table,
)
from storage.db.session import Session
from storage.db.upsert import insert_or_ignore, upsert
from storage.engine import outbox
from storage.engine.outbox import IS_CARD, OutboxRow

ANSWER: Final = "answer to an e-mail"
"""The kind of message that responds to an email. Its subject is the key of an `EmailResponse`."""
ANSWERS_KEPT: Final = timedelta(days=30)


class LetterRow(Model, table=True):
    """A sent email. `SentEmail` describes the columns."""

    __tablename__ = "sent_email"

    mark: StoredText = Field(primary_key=True)
    """The part of its Message-ID before the `@`."""
    account: str = personal_column(Text("e-mails that we sent you"), index=True)
    polls: StoredStrings = strings_column()
    stop: StoredText
    subject: StoredText = Field(default="", sa_column_kwargs={"server_default": ""})
    digest: StoredText = Field(default="", sa_column_kwargs={"server_default": ""})
    sent_at: datetime = datetime_column()
    until: datetime = datetime_column(index=True)


class LetterAnswer(Model, table=True):
    """The response to an inbound email. It is stored in the same transaction as the vote."""

    __tablename__ = "email_response"

    key: StoredText = Field(primary_key=True)
    account: str = personal_column(Text("our answers to your e-mails"), index=True)
    replies_to: str = personal_column()
    """The Message-ID of the inbound email. Empty if there was none."""
    reply: str = personal_column()
    """Packed by `bot.rendering.reply_json`."""
    at: datetime = datetime_column(index=True)


class NewAddressesRow(Model, table=True):
    """How many emails of a kind went to new addresses, on the last day (UTC) that had any."""

    __tablename__ = "server_email_quota"

    kind: StoredText = Field(primary_key=True)
    day: StoredText
    sent: int


class InvitationQuotaRow(Model, table=True):
    """How many emails to new addresses a person caused, on the last day (UTC) on which they caused any."""

    __tablename__ = "invitation_quota"

    person_id: int = personal_column(
        Text("how many invitations you sent"), foreign_key="person.id", primary_key=True
    )
    day: str
    sent: int


QUOTA = table(InvitationQuotaRow)
LETTER, ANSWERS, SPENT = table(LetterRow), table(LetterAnswer), table(NewAddressesRow)


def keep(session: Session, letter: SentEmail) -> None:
    """Store a sent email, replacing the record of an earlier attempt to send it."""
    values = {
        "message_id": letter.mark,
        "account": str(letter.account),
        "poll_keys": letter.polls,
        "unsubscribe_command": letter.stop,
        "subject": letter.subject,
        "digest": letter.digest,
        "sent_at": letter.sent_at,
        "expires_at": letter.until,
    }
    session.exec(upsert(session, LetterRow), params=values)


def find(session: Session, mark: str) -> SentEmail | None:
    """Return the sent email whose Message-ID begins with `message_id`."""
    row = session.get(LetterRow, mark, populate_existing=True)
    if row is None:
        return None
    return SentEmail(
        mark=row.mark,
        account=AccountRef.parse(row.account),
        polls=row.polls,
        stop=row.stop,
        sent_at=row.sent_at,
        until=row.until,
        subject=row.subject,
        digest=row.digest,
    )


def came_back(session: Session, letter: SentEmail, at: datetime) -> None:
    """Record a bounce. It has the same effect as a rejection by the mail server."""
    address = str(ChannelRef.private(letter.account))
    delivery_log.mark_bounced(session, address, letter.sent_at, at)
    outbox.schedule_job(session, notifications.REFUSED, address, at)


def drop(session: Session, mark: str) -> None:
    """Delete a sent email, so that replies to it are no longer accepted."""
    session.exec(delete(LetterRow).where(col(LetterRow.mark) == mark))


# Responses to inbound email


def promise_answer(session: Session, answer: LetterAnswer) -> None:
    """Store a response and queue it. It is queued as a card, because an outage summary never replaces cards."""
    session.add(answer)
    address = str(ChannelRef.private(AccountRef.parse(answer.account)))
    outbox.enqueue_card(session, ANSWER, answer.key, address, answer.at)


def answer(session: Session, key: str) -> LetterAnswer | None:
    """Return the response with this key."""
    return session.get(LetterAnswer, key)


def answers_since(session: Session, account: str, since: datetime) -> int:
    """Count the emails from an account that were answered after a given time."""
    query = select(func.count()).where(
        LetterAnswer.account == account, LetterAnswer.replies_to != "", LetterAnswer.at > since
    )
    return session.exec(query).one()


def forget(session: Session, at: datetime) -> None:
    """Purge the sent emails that can no longer be replied to, and old responses with their outbox rows."""
    session.exec(delete(LetterRow).where(col(LetterRow.until) < at))
    has_expired = col(LetterAnswer.at) < at - ANSWERS_KEPT
    keys = select(LetterAnswer.key).where(has_expired)
    cards = col(OutboxRow.kind) == ANSWER, col(OutboxRow.subject).in_(keys), IS_CARD
    session.exec(delete(OutboxRow).where(*cards))
    session.exec(delete(LetterAnswer).where(has_expired))


# New addresses


def spend_new_addresses(
    session: Session, budget: EmailQuota, at: datetime, wanted: int, person_id: int | None = None
) -> int:
    """Count emails against the server's quota and the person's, and return how many may be sent today (UTC)."""
    today = at.astimezone(UTC).date().isoformat()
    if person_id is None:
        return _spend_server_quota(session, budget, today, wanted)
    session.exec(
        insert_or_ignore(session, InvitationQuotaRow, on=("person_id",)),
        params={"person_id": person_id, "day": today, "sent": 0},
    )
    personal_quota = session.get_one(
        InvitationQuotaRow, person_id, with_for_update=True, populate_existing=True
    )
    if personal_quota.day < today:
        personal_quota.day, personal_quota.sent = today, 0
    granted = _spend_server_quota(
        session, budget, today, min(wanted, MAX_INVITATIONS_PER_DAY - personal_quota.sent)
    )
    personal_quota.sent += granted
    return granted


def _spend_server_quota(session: Session, budget: EmailQuota, today: str, wanted: int) -> int:
    # The row must exist before it can be locked, and another instance may be inserting it too.
    session.exec(
        insert_or_ignore(session, NewAddressesRow, on=("kind",)),
        params={"kind": budget.kind, "day": today, "sent": 0},
    )
    quota = session.get_one(NewAddressesRow, budget.kind, with_for_update=True, populate_existing=True)
    if quota.day < today:
        quota.day, quota.sent = today, 0
    granted = min(wanted, max(budget.a_day - quota.sent, 0))
    quota.sent += granted
    return granted
