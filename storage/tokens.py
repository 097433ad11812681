"""Tokens by which a program acts for a person. Only their hashes are stored.

A token belongs to the account with which it was made, and goes where that account goes.
"""

from datetime import datetime
from enum import StrEnum
from hashlib import sha256

import sqlalchemy as sa
from sqlmodel import Field

from bot.addresses import AccountRef
from bot.auth import AuthLevel
from bot.ports import TokenGrant
from bot.text import Text
from storage.db.base import Model, moment, personal, table
from storage.db.prepared import Statement, insert
from storage.db.query import row, rows, writes
from storage.db.transaction import Transaction
from storage.groups.tables import ACCOUNT, PERSON


class TokenScope(StrEnum):
    """What a token may do."""

    READ = "read"
    WRITE = "write"


class Token(Model):
    key: str = Field(primary_key=True)
    account: str = personal(Text("tokens for other tools"), index=True)
    name: str
    hash: str = Field(unique=True)
    at: datetime = moment()
    scope: str
    expires_at: datetime = moment()
    last_used_at: datetime | None = moment(default=None, nullable=True)
    """Accurate to a minute. None: it was never used."""


class TokenRow(Token, table=True):
    __tablename__ = "token"


TOKEN = table(TokenRow)
_ADD = insert(TokenRow, *Token.model_fields)
_TOKENS = sa.select(TOKEN).join_from(TOKEN, ACCOUNT, ACCOUNT.c.ref == TOKEN.c.account)


def _hash(secret: str) -> str:
    """A token has 128 random bits, so a fast hash without a salt is enough."""
    return sha256(secret.encode()).hexdigest()


def add(
    tx: Transaction,
    key: str,
    account: AccountRef,
    name: str,
    secret: str,
    scope: TokenScope,
    now: datetime,
    expires_at: datetime,
) -> None:
    """Store a token. Only the hash of `secret` is kept."""
    tx.write(
        _ADD,
        key=key,
        account=str(account),
        name=name,
        hash=_hash(secret),
        at=now,
        scope=scope.value,
        expires_at=expires_at,
        last_used_at=None,
    )


def _make_grant(key: str, account: str, name: str, scope: str, last_used_at: datetime | None) -> TokenGrant:
    auth = AuthLevel.WRITE_TOKEN if scope == TokenScope.WRITE else AuthLevel.READ_TOKEN
    return TokenGrant(key, AccountRef.parse(account), name, auth, last_used_at)


@row(_make_grant)
def _find_grant(hashed: str, now: datetime) -> Statement:
    columns = TOKEN.c.key, ACCOUNT.c.ref, PERSON.c.name, TOKEN.c.scope, TOKEN.c.last_used_at
    grants = _TOKENS.with_only_columns(*columns).join(PERSON, PERSON.c.id == ACCOUNT.c.person_id)
    return grants.where(TOKEN.c.hash == hashed, TOKEN.c.expires_at > now)


def find_grant(tx: Transaction, secret: str, now: datetime) -> TokenGrant | None:
    """Return what a token allows, or None if it is unknown, expired or revoked."""
    return _find_grant(tx, _hash(secret), now)


@writes
def set_used(key: str, now: datetime) -> Statement:
    """Record when a token was last used."""
    return sa.update(TOKEN).where(TOKEN.c.key == key).values(last_used_at=now)


@rows(Token)
def of_person(person_id: int) -> Statement:
    return _TOKENS.where(ACCOUNT.c.person_id == person_id).order_by(TOKEN.c.at, TOKEN.c.name)


@writes
def remove(key: str) -> Statement:
    return sa.delete(TOKEN).where(TOKEN.c.key == key)


@writes
def delete_all() -> Statement:
    """Revoke every token on this server."""
    return sa.delete(TOKEN)
