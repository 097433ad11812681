"""Markers of erased accounts: keyed hashes, which stop imports from adding these people again.

The server keeps one list for all groups. Each group also keeps the markers of its own people under a key of its own,
because an export may carry neither other groups' markers nor the server's key.
"""

import hmac
from collections.abc import Callable, Collection, Iterable

from sqlmodel import Field

from bot.addresses import AccountRef, to_canonical_mailbox
from storage.db.base import Model, OnUndo, RetainedText
from storage.db.cipher import decrypt_text, encrypt_text
from storage.db.session import Session
from storage.db.upsert import insert_or_ignore


class ErasedAccount(Model, table=True):
    """The hexadecimal HMAC-SHA256 of an erased account's address.

    Each group that had removed the person gets a further row, for the address and the group. An unlinked account has
    only those.
    """

    __tablename__ = "erased_account"
    __undo__ = OnUndo.FORBID

    hash: RetainedText = Field(primary_key=True)


class ErasureSecret(Model, table=True):
    """The key of the server's hashes: a single row, added when the first person is erased."""

    __tablename__ = "erasure_secret"
    __undo__ = OnUndo.FORBID

    id: int = Field(primary_key=True)
    secret: RetainedText


class GroupErasureMarker(Model, table=True):
    """The hexadecimal HMAC-SHA256 of an account or a mailbox of somebody who was erased from a group."""

    __tablename__ = "group_erasure_marker"
    __undo__ = OnUndo.FORBID

    group_id: int = Field(foreign_key="group.id", primary_key=True)
    hash: RetainedText = Field(primary_key=True)


class GroupErasureSecret(Model, table=True):
    """The key of a group's markers. It is encrypted, so that a copy of the database confirms no guessed address."""

    __tablename__ = "group_erasure_secret"
    __undo__ = OnUndo.FORBID

    group_id: int = Field(foreign_key="group.id", primary_key=True)
    encrypted_secret: RetainedText


_SECRET_ID = 1


def add_erased_accounts(
    session: Session, accounts: Collection[AccountRef], group_ids: Iterable[int], generate_key: Callable[[], str]
) -> None:
    """Mark the accounts of somebody who has asked for erasure, for the server and for each of their groups."""
    _add_for_server(session, map(str, accounts), generate_key)
    for group_id in group_ids:
        _add_for_group(session, group_id, map(str, accounts), generate_key)


def add_erased_mailbox(
    session: Session, address: str, server_marker: AccountRef, group_ids: Iterable[int], generate_key: Callable[[], str]
) -> None:
    """Mark an email address likewise. `server_marker` stands for it in the server's list, whose key is readable."""
    _add_for_server(session, [str(server_marker)], generate_key)
    for group_id in group_ids:
        _add_for_group(session, group_id, [_name_mailbox(address)], generate_key)


def add_removed_accounts(
    session: Session, accounts: Collection[AccountRef], removed_from: Iterable[int], generate_key: Callable[[], str]
) -> None:
    """Mark erased or unlinked accounts for the groups that had removed their person, who needs approval to rejoin."""
    for group_id in removed_from:
        names = [_name_removal(account, group_id) for account in accounts]
        _add_for_server(session, names, generate_key)
        _add_for_group(session, group_id, names, generate_key)


def was_erased_after_removal(session: Session, accounts: Iterable[AccountRef], group_id: int) -> bool:
    """Return whether any of the accounts was erased or unlinked after the group had removed its person."""
    return bool(_filter_marked(session, [_name_removal(account, group_id) for account in accounts], group_id))


def filter_erased_accounts(
    session: Session, accounts: Iterable[AccountRef], group_id: int | None
) -> frozenset[AccountRef]:
    """Return those of the accounts that have been erased on this server, or on a former server of the group."""
    by_name = {str(account): account for account in accounts}
    return frozenset(by_name[name] for name in _filter_marked(session, by_name, group_id))


def is_erased_mailbox(session: Session, address: str, server_marker: AccountRef, group_id: int) -> bool:
    """Return whether the owner of an email address has been erased on this server, or on a former one of the group."""
    return bool(_filter_marked(session, [str(server_marker), _name_mailbox(address)], group_id))


def _name_mailbox(address: str) -> str:
    return f"mailbox {to_canonical_mailbox(address)}"


def _name_removal(account: AccountRef, group_id: int) -> str:
    return f"{account} {group_id}"


def _add_for_server(session: Session, names: Iterable[str], generate_key: Callable[[], str]) -> None:
    new_secret = {"id": _SECRET_ID, "secret": generate_key()}
    session.exec(insert_or_ignore(session, ErasureSecret, on=("id",)), params=new_secret)
    secret = session.get_one(ErasureSecret, _SECRET_ID).secret
    if rows := [{"hash": _make_hash(secret, name)} for name in names]:
        session.exec(insert_or_ignore(session, ErasedAccount, on=("hash",)), params=rows)


def _add_for_group(session: Session, group_id: int, names: Iterable[str], generate_key: Callable[[], str]) -> None:
    if not (secret := _read_group_secret(session, group_id)):
        secret = generate_key()
        session.merge(GroupErasureSecret(group_id=group_id, encrypted_secret=encrypt_text(secret, session.secret_key)))
        session.flush()
    if rows := [{"group_id": group_id, "hash": _make_hash(secret, name)} for name in names]:
        session.exec(insert_or_ignore(session, GroupErasureMarker, on=("group_id", "hash")), params=rows)


def _read_group_secret(session: Session, group_id: int) -> str:
    """Return a group's key, or "" if it has none, or if the server's secret key was lost."""
    row = session.get(GroupErasureSecret, group_id)
    return decrypt_text(row.encrypted_secret, session.secret_key) if row else ""


def _filter_marked(session: Session, names: Collection[str], group_id: int | None) -> set[str]:
    marked = set()
    if row := session.get(ErasureSecret, _SECRET_ID):
        marked |= {name for name in names if session.get(ErasedAccount, _make_hash(row.secret, name))}
    if group_id is not None and (secret := _read_group_secret(session, group_id)):
        marked |= {name for name in names if session.get(GroupErasureMarker, (group_id, _make_hash(secret, name)))}
    return marked


def _make_hash(secret: str, name: str) -> str:
    return hmac.digest(secret.encode(), name.encode(), "sha256").hex()
