"""Linking the accounts of one person: one-time codes, failed attempts, and linked accounts.

Only the hash of a code is stored. The memberships that an account brought are recorded, so that unlinking it takes
exactly those away again.
"""

from datetime import datetime

import sqlalchemy as sa
from sqlmodel import Field, col, select

from bot.addresses import AccountRef, ChannelRef
from bot.frozen import frozen
from bot.i18n import Text
from storage.db.base import Model, datetime_column, personal_column, table
from storage.db.session import Session
from storage.db.upsert import upsert
from storage.engine.outbox import OUTBOX, OutboxState
from storage.groups.tables import IS_CURRENT, AccountRow, MembershipRow


class CodeRow(Model, table=True):
    """A person's only link code. `account` requested it."""

    __tablename__ = "link_code"

    person_id: int = personal_column(
        Text("a code to link an account"), foreign_key="person.id", primary_key=True
    )
    hash: str = Field(unique=True)
    account: str
    until: datetime = datetime_column()


class TryRow(Model, table=True):
    """The number of consecutive wrong codes from an account, and the time of the last one."""

    __tablename__ = "link_attempt"

    account: str = personal_column(Text("wrong codes in a row"), primary_key=True)
    n: int
    at: datetime = datetime_column()


class LinkedRow(Model, table=True):
    """An account that was linked with the code of the account `issuer`. `name` is its person's former name."""

    __tablename__ = "linked_account"

    account: str = personal_column(Text("accounts that were linked"), primary_key=True)
    maker: str
    name: str
    at: datetime = datetime_column()


class PartRow(Model, table=True):
    """A participant that an account's person was when the account was linked."""

    __tablename__ = "linked_participant"

    account: str = personal_column(Text("what a linked account brought"), primary_key=True)
    group_id: int = Field(foreign_key="group.id", primary_key=True)
    number: int = Field(primary_key=True)


CODE, TRY = table(CodeRow), table(TryRow)
LINKED, PART = table(LinkedRow), table(PartRow)


@frozen
class LinkCode:
    """The person and the account that requested a valid code."""

    person_id: int
    account: AccountRef


@frozen
class LinkedAccount:
    """A `LinkedAccountRow` with parsed account references."""

    account: AccountRef
    maker: AccountRef
    name: str


# Private conversations


def conversation(session: Session, account: AccountRef) -> str | None:
    """Return the stored id of the private conversation with an account."""
    return session.exec(select(AccountRow.conversation).where(AccountRow.ref == str(account))).first() or None


def keep_conversation(session: Session, account: AccountRef, conversation: str) -> None:
    """Store the id of the private conversation with an account, if the account is known."""
    statement = sa.update(AccountRow).where(col(AccountRow.ref) == str(account))
    session.exec(statement.values(conversation_id=conversation))


# Codes


def keep_code(session: Session, person_id: int, code_hash: str, account: AccountRef, until: datetime) -> None:
    """Store a person's code, replacing any earlier one."""
    code = {"person_id": person_id, "hash": code_hash, "account": str(account), "expires_at": until}
    session.exec(upsert(session, CodeRow), params=code)


def by_code(session: Session, code_hash: str, at: datetime) -> LinkCode | None:
    """Return the code with this hash, if it is still valid."""
    code = session.exec(select(CodeRow).where(CodeRow.hash == code_hash, CodeRow.until > at)).first()
    return LinkCode(code.person_id, AccountRef.parse(code.account)) if code else None


def delete_code(session: Session, person_id: int) -> None:
    """Delete the person's unused code, if there is one."""
    session.exec(sa.delete(CodeRow).where(col(CodeRow.person_id) == person_id))


def delete_all_codes(session: Session) -> None:
    """Delete every unused code on this server."""
    session.exec(sa.delete(CodeRow))


def wrong_tries(session: Session, account: AccountRef) -> tuple[int, datetime] | None:
    """Return the number of consecutive wrong codes from an account and the time of the last one, or None."""
    attempts = session.get(TryRow, str(account))
    return (attempts.n, attempts.at) if attempts else None


def count_try(session: Session, account: AccountRef, n: int, at: datetime) -> None:
    """Record that an account has entered `failures` consecutive wrong codes."""
    session.exec(upsert(session, TryRow), params={"account": str(account), "failures": n, "attempted_at": at})


def forget_tries(session: Session, account: AccountRef) -> None:
    """Reset an account's count of wrong codes."""
    session.exec(sa.delete(TryRow).where(col(TryRow.account) == str(account)))


def forget(session: Session, before: datetime) -> None:
    """Delete the codes that expired, and the failed attempts that were made, before a given time."""
    session.exec(sa.delete(CodeRow).where(col(CodeRow.until) < before))
    session.exec(sa.delete(TryRow).where(col(TryRow.at) < before))


# Accounts

_LINKS = select(LinkedRow).join(AccountRow, col(AccountRow.ref) == LinkedRow.account)


def _parse_link(link: LinkedRow) -> LinkedAccount:
    return LinkedAccount(AccountRef.parse(link.account), AccountRef.parse(link.maker), link.name)


def linked(session: Session, person_id: int) -> list[LinkedAccount]:
    """List the accounts that were linked to a person, the oldest first."""
    query = _LINKS.where(AccountRow.person_id == person_id).order_by(col(AccountRow.id))
    return [_parse_link(link) for link in session.exec(query).all()]


def link_of(session: Session, account: AccountRef) -> LinkedAccount | None:
    """Return how an account was linked, or None if it is its person's first."""
    link = session.exec(_LINKS.where(LinkedRow.account == str(account))).first()
    return _parse_link(link) if link else None


def list_accounts(session: Session, person_id: int) -> list[AccountRef]:
    """List a person's accounts, starting with the one that receives private messages."""
    query = select(AccountRow.ref).where(AccountRow.person_id == person_id)
    refs = session.exec(query.order_by(col(AccountRow.told).desc(), col(AccountRow.id))).all()
    return [AccountRef.parse(ref) for ref in refs]


def of_participant(session: Session, group_id: int, number: int) -> list[AccountRef]:
    """List the accounts of a current member."""
    query = (
        select(AccountRow.ref)
        .join(MembershipRow, col(MembershipRow.person_id) == AccountRow.person_id)
        .where(MembershipRow.group_id == group_id, MembershipRow.number == number, IS_CURRENT)
    )
    return [AccountRef.parse(ref) for ref in session.exec(query).all()]


def choose_for_messages(session: Session, person_id: int, account: AccountRef) -> None:
    """Send a person's private messages to this one of their accounts from now on."""
    statement = sa.update(AccountRow).where(col(AccountRow.person_id) == person_id)
    session.exec(statement.values(is_preferred=col(AccountRow.ref) == str(account)))


def bring_messages(session: Session, person_id: int, account: AccountRef, at: datetime) -> None:
    """Redirect a person's pending private messages to one of their accounts, to be sent from a given time."""
    target = ChannelRef.private(account)
    others = [
        str(ChannelRef.private(other)) for other in list_accounts(session, person_id) if other != account
    ]
    # Cards stay where they were posted, and a message that is being sent is not interrupted.
    pending = sa.update(OUTBOX).where(
        OUTBOX.c.address.in_(others), ~OUTBOX.c.card, OUTBOX.c.state == OutboxState.PENDING
    )
    session.promised = True
    if others:
        session.exec(pending.values(address=str(target), platform=target.platform, not_before=at, attempts=0))
