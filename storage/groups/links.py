"""Linking the accounts of one person: one-time codes, wrong tries, and what was linked.

Only the hash of a code is stored. We remember what an account brought when it was linked. It can go again
with just that.
"""

from datetime import datetime

import sqlalchemy as sa
from sqlmodel import Field

from bot.addresses import AccountRef, ChannelRef
from bot.frozen import frozen
from bot.text import Text
from storage.db.base import Model, moment, personal, table
from storage.db.prepared import Statement, delete, upsert
from storage.db.query import row, rows, writes
from storage.db.transaction import Transaction
from storage.groups.tables import ACCOUNT, SEAT, SITTING
from storage.outbox import OUTBOX, PENDING


class CodeRow(Model, table=True):
    """The one code that a person has. `account` asked for it."""

    __tablename__ = "link_code"

    person_id: int = personal(Text("a code to link an account"), foreign_key="person.id", primary_key=True)
    hash: str = Field(unique=True)
    account: str
    until: datetime = moment()


class TryRow(Model, table=True):
    """How many codes in a row were wrong that an account gave, and when it gave the last one."""

    __tablename__ = "link_try"

    account: str = personal(Text("wrong codes in a row"), primary_key=True)
    n: int
    at: datetime = moment()


class LinkedRow(Model, table=True):
    """An account that was linked to a person who had another: by whose code (`maker`), and what its person was
    called before."""

    __tablename__ = "linked"

    account: str = personal(Text("accounts that were linked"), primary_key=True)
    maker: str
    name: str
    at: datetime = moment()


class PartRow(Model, table=True):
    """A participant whom an account was when it was linked."""

    __tablename__ = "linked_part"

    account: str = personal(Text("what a linked account brought"), primary_key=True)
    group_id: int = Field(foreign_key="group.id", primary_key=True)
    number: int = Field(primary_key=True)


CODE, TRY = table(CodeRow), table(TryRow)
LINKED, PART = table(LinkedRow), table(PartRow)


@frozen
class LinkCode:
    """A valid code: the person who made it, and with which account."""

    person_id: int
    account: AccountRef


@frozen
class LinkedAccount:
    """An account that was linked, and the account that made the code."""

    account: AccountRef
    maker: AccountRef
    name: str


# Private conversations


@row(str)
def _conversation(account: str) -> Statement:
    return sa.select(ACCOUNT.c.conversation).where(ACCOUNT.c.ref == account)


def conversation(tx: Transaction, account: AccountRef) -> str | None:
    """The one that was opened before, on platforms that open them slowly."""
    return _conversation(tx, str(account)) or None


@writes
def _keep_conversation(account: str, conversation: str) -> Statement:
    return sa.update(ACCOUNT).where(ACCOUNT.c.ref == account).values(conversation=conversation)


def keep_conversation(tx: Transaction, account: AccountRef, conversation: str) -> None:
    _keep_conversation(tx, str(account), conversation)


# Codes

_KEEP = upsert(CodeRow, ("person_id",), "hash", "account", "until")
_TRY = upsert(TryRow, ("account",), "n", "at")


def keep_code(tx: Transaction, person_id: int, code_hash: str, account: AccountRef, until: datetime) -> None:
    """The person's one code from now on."""
    tx.write(_KEEP, person_id=person_id, hash=code_hash, account=str(account), until=until)


@row(lambda person, account: LinkCode(person, AccountRef.parse(account)))
def by_code(code_hash: str, at: datetime) -> Statement:
    """The code with this hash, if it is still valid."""
    return sa.select(CODE.c.person_id, CODE.c.account).where(CODE.c.hash == code_hash, CODE.c.until > at)


@writes
def delete_code(person_id: int) -> Statement:
    """Delete the person's unused code, if there is one."""
    return sa.delete(CODE).where(CODE.c.person_id == person_id)


@writes
def delete_all_codes() -> Statement:
    """Delete every unused code on this server."""
    return sa.delete(CODE)


@row(tuple)
def _tried(account: str) -> Statement:
    return sa.select(TRY.c.n, TRY.c.at).where(TRY.c.account == account)


def wrong_tries(tx: Transaction, account: AccountRef) -> tuple[int, datetime] | None:
    """How many wrong codes in a row the account gave, and when the last one."""
    return _tried(tx, str(account))


def count_try(tx: Transaction, account: AccountRef, n: int, at: datetime) -> None:
    tx.write(_TRY, account=str(account), n=n, at=at)


def forget_tries(tx: Transaction, account: AccountRef) -> None:
    tx.write(delete(TRY, "account"), account=str(account))


@writes
def _forget_codes(before: datetime) -> Statement:
    return sa.delete(CODE).where(CODE.c.until < before)


@writes
def _forget_tries(before: datetime) -> Statement:
    return sa.delete(TRY).where(TRY.c.at < before)


def forget(tx: Transaction, before: datetime) -> None:
    """Deletes codes and tries that ended before then."""
    _forget_codes(tx, before)
    _forget_tries(tx, before)


# Accounts

_linked = sa.select(LINKED.c.account, LINKED.c.maker, LINKED.c.name).join(
    ACCOUNT, ACCOUNT.c.ref == LINKED.c.account
)


def _read(account: str, maker: str, name: str) -> LinkedAccount:
    return LinkedAccount(AccountRef.parse(account), AccountRef.parse(maker), name)


@rows(_read)
def linked(person_id: int) -> Statement:
    """The person's accounts that were linked later."""
    return _linked.where(ACCOUNT.c.person_id == person_id).order_by(ACCOUNT.c.id)


@row(_read)
def _at(account: str) -> Statement:
    return _linked.where(LINKED.c.account == account)


def link_of(tx: Transaction, account: AccountRef) -> LinkedAccount | None:
    """How the account came to its person; None for a person's first one."""
    return _at(tx, str(account))


@rows(AccountRef.parse)
def accounts(person_id: int) -> Statement:
    """The person's accounts, the one that private messages go to first."""
    theirs = sa.select(ACCOUNT.c.ref).where(ACCOUNT.c.person_id == person_id)
    return theirs.order_by(ACCOUNT.c.told.desc(), ACCOUNT.c.id)


@rows(AccountRef.parse)
def of_participant(group_id: int, number: int) -> Statement:
    """The accounts of somebody who has a place in the group."""
    place = SEAT.c.group_id == group_id, SEAT.c.number == number, SITTING
    return sa.select(ACCOUNT.c.ref).join(SEAT, SEAT.c.person_id == ACCOUNT.c.person_id).where(*place)


@writes
def _tell(person_id: int, account: str) -> Statement:
    return sa.update(ACCOUNT).where(ACCOUNT.c.person_id == person_id).values(told=ACCOUNT.c.ref == account)


def choose_for_messages(tx: Transaction, person_id: int, account: AccountRef) -> None:
    """Private messages go to this one of the person's accounts from now on."""
    _tell(tx, person_id, str(account))


@writes
def _bring(there: str, address: str, platform: str, at: datetime) -> Statement:
    # Cards stay where they are, and what is being sent is sent.
    waits = OUTBOX.c.address == there, ~OUTBOX.c.card, OUTBOX.c.state == PENDING
    return sa.update(OUTBOX).where(*waits).values(address=address, platform=platform, not_before=at, tries=0)


def bring_messages(tx: Transaction, person_id: int, account: AccountRef, at: datetime) -> None:
    """From `at`, private messages that wait for the person go to this account."""
    here = ChannelRef.private(account)
    tx.promised = True
    for other in accounts(tx, person_id):
        if other != account:
            _bring(tx, str(ChannelRef.private(other)), str(here), here.platform, at)
