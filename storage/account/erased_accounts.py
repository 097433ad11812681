"""Keyed hashes of erased accounts, which stop imports from adding these people again."""

import hmac
from collections.abc import Collection, Iterable

from sqlmodel import Field

from bot.addresses import AccountRef
from storage.db.base import Model, RetainedText
from storage.db.session import Session
from storage.db.upsert import insert_or_ignore


class ErasedAccount(Model, table=True):
    """The hexadecimal HMAC-SHA256 of an erased account's address.

    Each group that had removed the person gets a further row, for the address and the group. An unlinked account has
    only those.
    """

    __tablename__ = "erased_account"

    hash: RetainedText = Field(primary_key=True)


class ErasureSecret(Model, table=True):
    """The key of all hashes: a single row, added when the first person is erased."""

    __tablename__ = "erasure_secret"

    id: int = Field(primary_key=True)
    secret: RetainedText


_SECRET_ID = 1


def add_erased_accounts(
    session: Session,
    accounts: Iterable[AccountRef],
    removed_from: Collection[int],
    new_key: str,
    *,
    erased: bool = True,
) -> None:
    """Store the hashes of accounts that were erased or unlinked.

    Args:
        removed_from: The ids of the groups that had removed their person, who needs approval to rejoin them.
        new_key: A random key, which becomes the secret if there is none yet.
        erased: Whether imports must skip the accounts, too.
    """
    new_secret = {"id": _SECRET_ID, "secret": new_key}
    session.exec(insert_or_ignore(session, ErasureSecret, on=("id",)), params=new_secret)
    secret = session.get_one(ErasureSecret, _SECRET_ID).secret
    scopes = (*removed_from, None) if erased else removed_from
    rows = [{"hash": _make_hash(secret, account, group_id)} for account in accounts for group_id in scopes]
    if rows:
        session.exec(insert_or_ignore(session, ErasedAccount, on=("hash",)), params=rows)


def was_erased_after_removal(session: Session, accounts: Iterable[AccountRef], group_id: int) -> bool:
    """Return whether any of the accounts was erased or unlinked after the group had removed its person."""
    return bool(_list_with_stored_hash(session, accounts, group_id))


def filter_erased_accounts(session: Session, accounts: Iterable[AccountRef]) -> frozenset[AccountRef]:
    """Return those of the accounts that have been erased before."""
    return frozenset(_list_with_stored_hash(session, accounts, None))


def _list_with_stored_hash(session: Session, accounts: Iterable[AccountRef], group_id: int | None) -> list[AccountRef]:
    row = session.get(ErasureSecret, _SECRET_ID)
    if row is None:
        return []
    return [account for account in accounts if session.get(ErasedAccount, _make_hash(row.secret, account, group_id))]


def _make_hash(secret: str, account: AccountRef, group_id: int | None) -> str:
    message = str(account) if group_id is None else f"{account} {group_id}"
    return hmac.digest(secret.encode(), message.encode(), "sha256").hex()
