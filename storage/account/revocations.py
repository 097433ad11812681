"""Revocation of signed links and sessions. They are stored nowhere, so they are revoked by their age."""

from datetime import datetime
from hashlib import sha256
from typing import Final

from sqlmodel import Field, col, select

from bot.addresses import AccountRef
from storage.db.base import Model, OnUndo, RetainedText, datetime_column
from storage.db.session import Session
from storage.db.upsert import upsert

_EVERYONE: Final = "*"


class Revocation(Model, table=True):
    """A revocation of the links, and possibly the sessions, that were issued up to `revoked_at`.

    It names the account by its hash, or everyone by "*", because the row must outlive the erasure of that account.
    """

    __tablename__ = "revocation"
    __undo__ = OnUndo.FORBID

    account_hash: RetainedText = Field(primary_key=True)
    includes_sessions: bool = Field(primary_key=True)
    revoked_at: datetime = datetime_column()


def _hash_account(account: AccountRef) -> str:
    return sha256(str(account).encode()).hexdigest()


def revoke_account_links_and_sessions(
    session: Session, account: AccountRef, now: datetime, *, includes_sessions: bool = True
) -> None:
    """End the links of an account, and by default its sessions and calendar subscriptions."""
    session.exec(
        upsert(session, Revocation),
        params={"account_hash": _hash_account(account), "includes_sessions": includes_sessions, "revoked_at": now},
    )


def revoke_for_everyone(session: Session, now: datetime) -> None:
    """End all links, sessions and calendar subscriptions on this server."""
    session.exec(
        upsert(session, Revocation), params={"account_hash": _EVERYONE, "includes_sessions": True, "revoked_at": now}
    )


def find_revoked_at(session: Session, account: AccountRef, *, is_link: bool) -> datetime | None:
    """Return the time up to which the links, or else the sessions, of an account are revoked."""
    subjects = _hash_account(account), _EVERYONE
    query = select(Revocation.revoked_at).where(col(Revocation.account_hash).in_(subjects))
    if not is_link:
        query = query.where(Revocation.includes_sessions)
    return session.exec(query.order_by(col(Revocation.revoked_at).desc()).limit(1)).first()
