"""Revocation of signed links and sessions. They are stored nowhere, so they are revoked by their age."""

from datetime import datetime
from hashlib import sha256
from typing import Final

import sqlalchemy as sa
from sqlmodel import Field

from bot.addresses import AccountRef
from storage.db.base import KeptText, Model, moment, table
from storage.db.prepared import Statement, upsert
from storage.db.query import row
from storage.db.transaction import Transaction

_EVERYONE: Final = "*"


class RevocationRow(Model, table=True):
    """Links, and possibly sessions, that were issued up to `revoked_at` are invalid.

    `subject` is the hash of an account, because the row must outlive the erasure of that account.
    """

    __tablename__ = "revocation"

    subject: KeptText = Field(primary_key=True)
    includes_sessions: bool = Field(primary_key=True)
    revoked_at: datetime = moment()


REVOCATION = table(RevocationRow)
_REVOKE = upsert(RevocationRow, ("subject", "includes_sessions"), "revoked_at")


def _hash(account: AccountRef) -> str:
    return sha256(str(account).encode()).hexdigest()


def revoke(tx: Transaction, account: AccountRef, now: datetime, *, includes_sessions: bool = True) -> None:
    """End the links of an account, and by default its sessions and calendar subscriptions."""
    tx.write(_REVOKE, subject=_hash(account), includes_sessions=includes_sessions, revoked_at=now)


def revoke_all(tx: Transaction, now: datetime) -> None:
    """End all links, sessions and calendar subscriptions on this server."""
    tx.write(_REVOKE, subject=_EVERYONE, includes_sessions=True, revoked_at=now)


@row(lambda revoked_at: revoked_at)
def _find_latest(subject: str, includes_sessions: bool) -> Statement:
    applies = (REVOCATION.c.subject == subject) | (REVOCATION.c.subject == sa.literal(_EVERYONE))
    covers = REVOCATION.c.includes_sessions | (REVOCATION.c.includes_sessions == includes_sessions)
    return (
        sa.select(REVOCATION.c.revoked_at)
        .where(applies, covers)
        .order_by(REVOCATION.c.revoked_at.desc())
        .limit(1)
    )


def find_revoked_at(tx: Transaction, account: AccountRef, *, is_link: bool) -> datetime | None:
    """Return the time up to which the links, or else the sessions, of an account are revoked."""
    return _find_latest(tx, _hash(account), not is_link)
