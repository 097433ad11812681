"""Linking the accounts of one person: one-time codes, failed attempts, and linked accounts.

Only the hash of a code is stored. The memberships that an account brought are recorded, so that unlinking it takes
exactly those away again.
"""

from datetime import datetime

import sqlalchemy as sa
from sqlmodel import Field, col, select

from bot.addresses import AccountRef, ChannelRef
from bot.i18n import Text
from bot.ids import ParticipantNumber, PersonId
from storage.db.base import (
    Model,
    OnUndo,
    account_column,
    address_column,
    datetime_column,
    participant_key,
    personal_column,
)
from storage.db.session import Session
from storage.db.upsert import upsert
from storage.engine.outbox import OutboxEntry, OutboxState
from storage.groups.tables import MEMBERSHIP_NOT_ENDED_CONDITION, Account, Membership


class LinkCode(Model, table=True):
    """A person's only link code. `account` requested it."""

    __tablename__ = "link_code"
    __undo__ = OnUndo.FORBID

    person_id: PersonId = personal_column(
        Text("code for linking an account"), foreign_key="person.id", primary_key=True, sa_type=sa.Integer
    )
    hash: str = Field(unique=True)
    account: AccountRef = address_column(AccountRef)
    expires_at: datetime = datetime_column()


class LinkAttempt(Model, table=True):
    """The number of consecutive wrong codes from an account, and the time of the last one."""

    __tablename__ = "link_attempt"
    __undo__ = OnUndo.FORBID

    account: AccountRef = account_column(Text("failed attempts to link an account"), primary_key=True)
    failure_count: int
    attempted_at: datetime = datetime_column()


class LinkedAccount(Model, table=True):
    """An account that was linked with a code from `issuer_account`. `name` is its person's former name."""

    __tablename__ = "linked_account"
    __undo__ = OnUndo.FORBID

    account: AccountRef = account_column(Text("linked accounts"), primary_key=True)
    issuer_account: AccountRef = address_column(AccountRef)
    name: str


class LinkedParticipant(Model, table=True):
    """A group membership that an account brought along when it was linked. Unlinking takes it away again."""

    __tablename__ = "linked_participant"
    __undo__ = OnUndo.FORBID
    __table_args__ = (participant_key("number"),)

    account: AccountRef = account_column(
        Text("group memberships that were merged when you linked your accounts"), primary_key=True
    )
    group_id: int = Field(foreign_key="group.id", primary_key=True)
    number: ParticipantNumber = Field(primary_key=True, sa_type=sa.Integer)


# Private conversations


def find_private_conversation_id(session: Session, account: AccountRef) -> str | None:
    """Return the stored id of the private conversation with an account."""
    return session.scalar(select(col(Account.conversation_id)).where(Account.ref == account))


def set_private_conversation_id(session: Session, account: AccountRef, conversation_id: str) -> None:
    """Store the id of the private conversation with an account, if the account is known."""
    statement = sa.update(Account).where(col(Account.ref) == account)
    session.exec(statement.values(conversation_id=conversation_id))


# Codes


def save_code(session: Session, person_id: PersonId, code_hash: str, account: AccountRef, expires_at: datetime) -> None:
    """Store a person's code, replacing any earlier one."""
    code = {"person_id": person_id, "hash": code_hash, "account": account, "expires_at": expires_at}
    session.exec(upsert(session, LinkCode), params=code)


def find_code(session: Session, code_hash: str, now: datetime) -> LinkCode | None:
    """Return the code with this hash, if it is still valid."""
    query = select(LinkCode).where(LinkCode.hash == code_hash, LinkCode.expires_at > now)
    return session.exec(query.execution_options(populate_existing=True)).first()


def delete_code(session: Session, person_id: PersonId) -> None:
    """Delete the person's unused code, if there is one."""
    session.exec(sa.delete(LinkCode).where(col(LinkCode.person_id) == person_id))


def delete_codes_for_everyone(session: Session) -> None:
    """Delete every unused code on this server."""
    session.exec(sa.delete(LinkCode))


def find_failed_attempts(session: Session, account: AccountRef) -> tuple[int, datetime] | None:
    """Return the number of consecutive wrong codes from an account and the time of the last one, or None."""
    attempts = session.get(LinkAttempt, account)
    return (attempts.failure_count, attempts.attempted_at) if attempts else None


def set_failed_attempts(session: Session, account: AccountRef, failures: int, now: datetime) -> None:
    """Record that an account has entered `failures` consecutive wrong codes."""
    session.exec(
        upsert(session, LinkAttempt), params={"account": account, "failure_count": failures, "attempted_at": now}
    )


def reset_failed_attempts(session: Session, account: AccountRef) -> None:
    """Reset an account's count of wrong codes."""
    session.exec(sa.delete(LinkAttempt).where(col(LinkAttempt.account) == account))


def purge_expired(session: Session, before: datetime) -> None:
    """Delete the codes that expired, and the failed attempts that were made, before a given time."""
    session.exec(sa.delete(LinkCode).where(col(LinkCode.expires_at) < before))
    session.exec(sa.delete(LinkAttempt).where(col(LinkAttempt.attempted_at) < before))


# Accounts

_LINKS = select(LinkedAccount).join(Account, col(Account.ref) == LinkedAccount.account)


def list_linked_accounts(session: Session, person_id: PersonId) -> list[LinkedAccount]:
    """List the accounts that were linked to a person, the oldest first."""
    query = _LINKS.where(Account.person_id == person_id).order_by(col(Account.id))
    return list(session.exec(query))


def find_linked_account(session: Session, account: AccountRef) -> LinkedAccount | None:
    """Return how an account was linked, or None if it is its person's first."""
    return session.exec(_LINKS.where(LinkedAccount.account == account)).first()


def list_accounts(session: Session, person_id: PersonId) -> list[AccountRef]:
    """List a person's accounts, starting with the one that receives private messages."""
    query = select(col(Account.ref)).where(Account.person_id == person_id)
    return list(session.exec(query.order_by(col(Account.is_preferred).desc(), col(Account.id))))


def list_accounts_of_same_person(session: Session, account: AccountRef) -> list[AccountRef]:
    """List an account and those that are linked to it. The list is empty if the account is unknown."""
    person_id = session.exec(select(Account.person_id).where(Account.ref == account)).first()
    return [] if person_id is None else list_accounts(session, PersonId(person_id))


def list_participant_accounts(session: Session, group_id: int, number: ParticipantNumber) -> list[AccountRef]:
    """List the accounts of a current member."""
    query = (
        select(col(Account.ref))
        .join(Membership, col(Membership.person_id) == Account.person_id)
        .where(Membership.group_id == group_id, Membership.number == number, MEMBERSHIP_NOT_ENDED_CONDITION)
    )
    return list(session.exec(query))


def set_preferred_account(session: Session, person_id: PersonId, account: AccountRef) -> None:
    """Send a person's private messages to this one of their accounts from now on."""
    statement = sa.update(Account).where(col(Account.person_id) == person_id)
    session.exec(statement.values(is_preferred=col(Account.ref) == account))


def redirect_pending_messages(session: Session, person_id: PersonId, account: AccountRef, not_before: datetime) -> None:
    """Redirect the pending private messages to a person's other accounts to `account`, except cards.

    They are sent from `not_before` on, and their attempt counts are reset.
    """
    target = ChannelRef.for_private_conversation(account)
    others = [
        ChannelRef.for_private_conversation(other) for other in list_accounts(session, person_id) if other != account
    ]
    # Cards stay where they were posted, and a message that is being sent is not interrupted.
    pending = sa.update(OutboxEntry).where(
        col(OutboxEntry.address).in_(others), ~col(OutboxEntry.is_card), col(OutboxEntry.state) == OutboxState.PENDING
    )
    session.should_wake_scheduler = True
    if others:
        session.exec(pending.values(address=target, platform=target.platform, not_before=not_before, attempt_count=0))
