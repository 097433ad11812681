"""Changes of an email address that can still be reversed. The previous address is kept in the vault."""

from datetime import datetime
from typing import Final

import sqlalchemy as sa
from sqlmodel import Field

from bot.addresses import AccountRef
from bot.auth import REVERT_PERIOD
from bot.text import Text
from storage.db.base import Model, moment, personal, table
from storage.db.prepared import Statement, insert_new
from storage.db.query import row, writes
from storage.db.transaction import Transaction
from storage.outbox import IS_CARD, OUTBOX

NOTICE: Final = "email changed"
"""The kind of message to the previous address. Its subject is the key of the change."""


class EmailChange(Model):
    """One change. Ids increase, so they order the changes of an account."""

    id: int = Field(default=None, primary_key=True)
    key: str = Field(unique=True)
    account: str = personal(Text("recent changes of your email address"), index=True)
    changed_at: datetime = moment(index=True)

    @property
    def expires_at(self) -> datetime:
        """The time from which it can no longer be reversed."""
        return self.changed_at + REVERT_PERIOD


class EmailChangeRow(EmailChange, table=True):
    __tablename__ = "email_change"


EMAIL_CHANGE = table(EmailChangeRow)
_ADD = insert_new(EmailChangeRow, "key", "account", "changed_at")


def add(tx: Transaction, key: str, account: AccountRef, now: datetime) -> None:
    """Record that the address of an account has changed."""
    tx.write_new(_ADD, key=key, account=str(account), changed_at=now)


@row(EmailChange)
def find_by_key(key: str) -> Statement:
    """Return a change, which may have expired."""
    return sa.select(EMAIL_CHANGE).where(EMAIL_CHANGE.c.key == key)


@row(EmailChange)
def _find_latest(account: str) -> Statement:
    changes = sa.select(EMAIL_CHANGE).where(EMAIL_CHANGE.c.account == account)
    return changes.order_by(EMAIL_CHANGE.c.id.desc()).limit(1)


def find_changed_at(tx: Transaction, account: AccountRef, now: datetime) -> datetime | None:
    """Return the time of the account's latest change, if it can still be reversed."""
    latest = _find_latest(tx, str(account))
    return latest.changed_at if latest and now < latest.expires_at else None


@writes
def delete_from(account: str, first_id: int) -> Statement:
    """Delete a change and all later ones of its account."""
    return sa.delete(EMAIL_CHANGE).where(EMAIL_CHANGE.c.account == account, EMAIL_CHANGE.c.id >= first_id)


def purge(tx: Transaction, now: datetime) -> None:
    """Delete the changes that have expired, and their notices."""
    _delete_notices(tx, now - REVERT_PERIOD)
    _delete_changes(tx, now - REVERT_PERIOD)


@writes
def _delete_notices(before: datetime) -> Statement:
    expired = sa.select(EMAIL_CHANGE.c.key).where(EMAIL_CHANGE.c.changed_at < before)
    return sa.delete(OUTBOX).where(
        OUTBOX.c.kind == sa.literal(NOTICE), OUTBOX.c.subject.in_(expired), IS_CARD
    )


@writes
def _delete_changes(before: datetime) -> Statement:
    return sa.delete(EMAIL_CHANGE).where(EMAIL_CHANGE.c.changed_at < before)
