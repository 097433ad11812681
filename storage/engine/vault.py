"""The vault: workspace tokens, email addresses and other secrets.

Values are encrypted (Fernet) with a key derived from CONVENOR_SECRET_KEY. Each ciphertext includes its own namespace
and key, so that swapped rows are detected.
"""

from __future__ import annotations

import asyncio
import base64
import hmac
import json
from collections.abc import Mapping, Sequence
from datetime import datetime
from typing import TYPE_CHECKING

from sqlmodel import Field, col, delete, select

from bot.addresses import canonical_mailbox
from bot.ports import ADDRESSES, ENDING, Store, UnavailableError
from storage.db.base import Model, StoredText, table
from storage.db.session import Session
from storage.db.upsert import upsert

if TYPE_CHECKING:
    from cryptography.fernet import Fernet

    from storage.session import UnitOfWork

PLAIN = "plain."
"""Namespaces with this prefix are not encrypted."""
FINDABLE = frozenset((ADDRESSES,))
"""Namespaces whose keys can be looked up by their value, an email address. Each value has an index row, whose namespace
contains a keyed hash of the mailbox. Both rows have the same key, so they are deleted together."""
_FOUND = f"{PLAIN}mailbox"
_LANE = "vault"


class VaultRow(Model, table=True):
    """One secret. Only `value` is encrypted."""

    __tablename__ = "vault"

    space: StoredText = Field(primary_key=True)
    key: StoredText = Field(primary_key=True)
    value: StoredText


VAULT = table(VaultRow)


def _list_items(session: Session, space: str) -> list[tuple[str, str]]:
    query = select(VaultRow.key, VaultRow.value).where(VaultRow.space == space).order_by(VaultRow.key)
    return [(key, value) for key, value in session.exec(query).all()]


def _list_keys(session: Session, space: str) -> list[str]:
    return list(session.exec(select(VaultRow.key).where(VaultRow.space == space).order_by(VaultRow.key)))


def _delete_value(session: Session, space: str, key: str) -> None:
    session.exec(delete(VaultRow).where(col(VaultRow.space) == space, col(VaultRow.key) == key))


def forget(session: Session, key: str) -> None:
    """Delete the values with this key in all namespaces, when an account or a webhook is deleted."""
    session.exec(delete(VaultRow).where(col(VaultRow.key) == key))


def forget_ended(session: Session, at: datetime) -> None:
    """Delete the values that expired before the day of `now`."""
    today = f"{ENDING}{at:%Y%m%d}"
    session.exec(delete(VaultRow).where(col(VaultRow.space) >= ENDING, col(VaultRow.space) < today))


def count_unreadable(values: Sequence[str], secret: str | None) -> int:
    """Count the encrypted values that were not written with this CONVENOR_SECRET_KEY."""
    if secret is None:
        return len(values)
    from cryptography.fernet import InvalidToken

    cipher, unreadable = _make_cipher(secret), 0
    for value in values:
        try:
            cipher.decrypt(value.encode())
        except InvalidToken:
            unreadable += 1
    return unreadable


def _make_cipher(secret: str) -> Fernet:
    from cryptography.fernet import Fernet
    from cryptography.hazmat.primitives.hashes import SHA256
    from cryptography.hazmat.primitives.kdf.hkdf import HKDF

    derived = HKDF(SHA256(), 32, None, b"convenor vault").derive(secret.encode())
    return Fernet(base64.urlsafe_b64encode(derived))


class StoredVault:
    """The database implementation of `bot.ports.Vault`. `secret` is CONVENOR_SECRET_KEY."""

    def __init__(self, store: Store[UnitOfWork], secret: str | None) -> None:
        self._store = store
        self._secret = secret
        self._cipher: Fernet | None = None

    async def get(self, space: str, key: str) -> str | None:
        """Return a decrypted value, or None if there is none."""
        return await self._store.read(lambda session: self.read(session, space, key))

    def read(self, session: Session, space: str, key: str) -> str | None:
        """Return a value within the caller's transaction."""
        query = select(VaultRow.value).where(VaultRow.space == space, VaultRow.key == key)
        value = session.exec(query).first()
        return None if value is None else self._decrypt(space, key, value)

    async def all(self, space: str) -> Mapping[str, str]:
        """Return all decrypted values of a namespace, by key."""
        values = await self._store.read(lambda session: _list_items(session, space))
        return {key: self._decrypt(space, key, value) for key, value in values}

    async def keys(self, space: str, value: str) -> Sequence[str]:
        """List the keys whose value is an address of the same mailbox, building the index first if it is missing."""
        if await self.get(_FOUND, space) is None:
            await self._build_index(space)
        index_namespace = self._make_index_space(space, value)
        return await self._store.read(lambda session: _list_keys(session, index_namespace))

    def found(self, session: Session, space: str, value: str) -> Sequence[str]:
        """List the keys that have a given value, within the caller's transaction."""
        return _list_keys(session, self._make_index_space(space, value))

    async def put(self, space: str, key: str, value: str) -> None:
        """Store a value in a transaction of its own."""
        await self._store.write(lambda session: self.write(session, space, key, value), lane=_LANE)

    def write(self, session: Session, space: str, key: str, value: str) -> None:
        """Store a value within the caller's transaction."""
        before = self.read(session, space, key) if space in FINDABLE else None
        session.exec(
            upsert(session, VaultRow),
            params={"namespace": space, "key": key, "value": self._encrypt(space, key, value)},
        )
        if before is not None:
            _delete_value(session, self._make_index_space(space, before), key)
        if space in FINDABLE:
            session.exec(
                upsert(session, VaultRow),
                params={"namespace": self._make_index_space(space, value), "key": key, "value": ""},
            )

    async def drop(self, space: str, key: str) -> None:
        """Delete a value, if it exists. Indexed values are deleted only with `delete_key`."""
        assert space not in FINDABLE, "what people have is forgotten with their account"
        await self._store.write(lambda session: _delete_value(session, space, key), lane=_LANE)

    async def _build_index(self, space: str) -> None:
        """Write the index rows for values that were stored without one."""
        values = await self._store.read(lambda session: _list_items(session, space))

        def make_rows() -> list[dict[str, str]]:
            decrypted = ((key, self._decrypt(space, key, value)) for key, value in values)
            return [
                {"namespace": self._make_index_space(space, value), "key": key, "value": ""}
                for key, value in decrypted
            ]

        rows = [*await asyncio.to_thread(make_rows), {"namespace": _FOUND, "key": space, "value": ""}]

        def write_index(session: Session) -> None:
            session.exec(upsert(session, VaultRow), params=rows)

        await self._store.write(write_index, lane=_LANE)

    def _make_index_space(self, space: str, value: str) -> str:
        """Return the namespace of a value's index row."""
        assert space in FINDABLE, space
        secret = (self._secret or "").encode()
        digest = hmac.digest(secret, canonical_mailbox(value).encode(), "sha256").hex()
        return f"{_FOUND} {space} {digest}"

    # Encryption

    def _encrypt(self, space: str, key: str, value: str) -> str:
        if space.startswith(PLAIN):
            return value
        packed = json.dumps([space, key, value]).encode()
        return self._fernet().encrypt(packed).decode()

    def _decrypt(self, space: str, key: str, stored: str) -> str:
        if space.startswith(PLAIN):
            return stored
        from cryptography.fernet import InvalidToken

        try:
            contents = json.loads(self._fernet().decrypt(stored.encode()))
        except InvalidToken as error:
            raise UnavailableError(
                "What the database keeps in secret was written with another CONVENOR_SECRET_KEY, or was changed."
                " Set the key that it was written with."
            ) from error
        if contents[:2] != [space, key]:
            raise UnavailableError(
                "A secret in the database does not stand where it was put. Restore the last backup."
            )
        return str(contents[2])

    def _fernet(self) -> Fernet:
        if self._secret is None:
            raise UnavailableError(
                "Tokens are kept encrypted, and there is no key to do it with. Set CONVENOR_SECRET_KEY to a long"
                " random text, and keep a copy of it apart from the database."
            )
        if self._cipher is None:
            self._cipher = _make_cipher(self._secret)
        return self._cipher
