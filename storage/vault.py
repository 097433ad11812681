"""Keeps tokens of workspaces, and other secrets of platforms.

Values are encrypted (Fernet) with a key made from CONVENOR_SECRET_KEY. Each value holds its own place, so
nobody can swap rows.
"""

from __future__ import annotations

import asyncio
import base64
import hmac
import json
from collections.abc import Mapping, Sequence
from datetime import datetime
from typing import TYPE_CHECKING

import sqlalchemy as sa
from sqlmodel import Field

from bot.addresses import mailbox_of
from bot.ports import ADDRESSES, ENDING, Store, Unavailable
from storage.db.base import KeptText, Model, table
from storage.db.prepared import Statement, upsert
from storage.db.query import row, rows, writes
from storage.db.transaction import Transaction

if TYPE_CHECKING:
    from cryptography.fernet import Fernet

    from storage.session import Session

PLAIN = "plain."
"""Spaces with this beginning are not encrypted."""
FINDABLE = frozenset((ADDRESSES,))
"""Spaces in which a key is found by its value, an e-mail address. A keyed hash of the mailbox leads to it: it names the
space of a row with the same key, so both are forgotten together."""
_FOUND = f"{PLAIN}mailbox"
_LANE = "vault"


class VaultRow(Model, table=True):
    """Only the value is encrypted."""

    __tablename__ = "vault"

    space: KeptText = Field(primary_key=True)
    key: KeptText = Field(primary_key=True)
    value: KeptText


VAULT = table(VaultRow)
_PUT = upsert(VaultRow, ("space", "key"), "value")


@row(str)
def _value(space: str, key: str) -> Statement:
    return sa.select(VAULT.c.value).where(VAULT.c.space == space, VAULT.c.key == key)


@rows(lambda key, value: (key, value))
def _values(space: str) -> Statement:
    return sa.select(VAULT.c.key, VAULT.c.value).where(VAULT.c.space == space).order_by(VAULT.c.key)


@rows(str)
def _keys(space: str) -> Statement:
    return sa.select(VAULT.c.key).where(VAULT.c.space == space).order_by(VAULT.c.key)


@writes
def _drop(space: str, key: str) -> Statement:
    return sa.delete(VAULT).where(VAULT.c.space == space, VAULT.c.key == key)


@writes
def forget(key: str) -> Statement:
    """Deletes all values with this key, since the account is erased."""
    return sa.delete(VAULT).where(VAULT.c.key == key)


@writes
def _forget_until(today: str) -> Statement:
    return sa.delete(VAULT).where(VAULT.c.space >= sa.literal(ENDING), VAULT.c.space < today)


def forget_ended(tx: Transaction, at: datetime) -> None:
    """Deletes what was kept until a day before this one."""
    _forget_until(tx, f"{ENDING}{at:%Y%m%d}")


def count_unreadable(values: Sequence[str], secret: str | None) -> int:
    """How many of these encrypted values were not written with this CONVENOR_SECRET_KEY."""
    if secret is None:
        return len(values)
    from cryptography.fernet import InvalidToken

    cipher, unread = _cipher_of(secret), 0
    for value in values:
        try:
            cipher.decrypt(value.encode())
        except InvalidToken:
            unread += 1
    return unread


def _cipher_of(secret: str) -> Fernet:
    from cryptography.fernet import Fernet
    from cryptography.hazmat.primitives.hashes import SHA256
    from cryptography.hazmat.primitives.kdf.hkdf import HKDF

    derived = HKDF(SHA256(), 32, None, b"convenor vault").derive(secret.encode())
    return Fernet(base64.urlsafe_b64encode(derived))


class StoredVault:
    """The vault of one database (bot.ports.Vault). `secret` is CONVENOR_SECRET_KEY."""

    def __init__(self, store: Store[Session], secret: str | None) -> None:
        self._store = store
        self._secret = secret
        self._cipher: Fernet | None = None

    async def get(self, space: str, key: str) -> str | None:
        return await self._store.read(lambda tx: self.read(tx, space, key))

    def read(self, tx: Session, space: str, key: str) -> str | None:
        value = _value(tx, space, key)
        return None if value is None else self._opened(space, key, value)

    async def all(self, space: str) -> Mapping[str, str]:
        values = await self._store.read(lambda tx: _values(tx, space))
        return {key: self._opened(space, key, value) for key, value in values}

    async def keys(self, space: str, value: str) -> Sequence[str]:
        if await self.get(_FOUND, space) is None:
            await self._find_all(space)
        found = self._found(space, value)
        return await self._store.read(lambda tx: _keys(tx, found))

    def found(self, tx: Session, space: str, value: str) -> Sequence[str]:
        """The same as `keys` within a transaction."""
        return _keys(tx, self._found(space, value))

    async def put(self, space: str, key: str, value: str) -> None:
        await self._store.write(lambda tx: self.write(tx, space, key, value), lane=_LANE)

    def write(self, tx: Session, space: str, key: str, value: str) -> None:
        """The same within a transaction."""
        before = self.read(tx, space, key) if space in FINDABLE else None
        tx.write(_PUT, space=space, key=key, value=self._closed(space, key, value))
        if before is not None:
            _drop(tx, self._found(space, before), key)
        if space in FINDABLE:
            tx.write(_PUT, space=self._found(space, value), key=key, value="")

    async def drop(self, space: str, key: str) -> None:
        assert space not in FINDABLE, "what people have is forgotten with their account"
        await self._store.write(lambda tx: _drop(tx, space, key), lane=_LANE)

    async def _find_all(self, space: str) -> None:
        """Writes the hashes of what was kept before there were any."""
        values = await self._store.read(lambda tx: _values(tx, space))

        def hashed() -> list[dict[str, str]]:
            opened = ((key, self._opened(space, key, value)) for key, value in values)
            return [{"space": self._found(space, value), "key": key, "value": ""} for key, value in opened]

        found = [*await asyncio.to_thread(hashed), {"space": _FOUND, "key": space, "value": ""}]
        await self._store.write(lambda tx: tx.write_many(_PUT, found), lane=_LANE)

    def _found(self, space: str, value: str) -> str:
        """The space of the row that tells where a value stands."""
        assert space in FINDABLE, space
        secret = (self._secret or "").encode()
        return f"{_FOUND} {space} {hmac.digest(secret, mailbox_of(value).encode(), 'sha256').hex()}"

    # Encryption

    def _closed(self, space: str, key: str, value: str) -> str:
        if space.startswith(PLAIN):
            return value
        packed = json.dumps([space, key, value]).encode()
        return self._fernet().encrypt(packed).decode()

    def _opened(self, space: str, key: str, stored: str) -> str:
        if space.startswith(PLAIN):
            return stored
        from cryptography.fernet import InvalidToken

        try:
            place = json.loads(self._fernet().decrypt(stored.encode()))
        except InvalidToken as unread:
            raise Unavailable(
                "What the database keeps in secret was written with another CONVENOR_SECRET_KEY, or was changed."
                " Set the key that it was written with."
            ) from unread
        if place[:2] != [space, key]:
            raise Unavailable(
                "A secret in the database does not stand where it was put. Restore the last backup."
            )
        return str(place[2])

    def _fernet(self) -> Fernet:
        if self._secret is None:
            raise Unavailable(
                "Tokens are kept encrypted, and there is no key to do it with. Set CONVENOR_SECRET_KEY to a long"
                " random text, and keep a copy of it apart from the database."
            )
        if self._cipher is None:
            self._cipher = _cipher_of(self._secret)
        return self._cipher
