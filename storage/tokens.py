"""Tokens by which a program acts for a person. Only their hashes are stored.

A token belongs to the account with which it was made, and goes where that account goes.
"""

from datetime import datetime
from hashlib import sha256

import sqlalchemy as sa
from sqlmodel import Field

from bot.addresses import AccountRef
from bot.text import Text
from storage.db.base import Model, moment, personal, table
from storage.db.prepared import Statement, insert
from storage.db.query import row, rows, writes
from storage.db.transaction import Transaction
from storage.groups.tables import ACCOUNT, PERSON


class Token(Model):
    key: str = Field(primary_key=True)
    account: str = personal(Text("tokens for other tools"), index=True)
    name: str
    hash: str = Field(unique=True)
    at: datetime = moment()


class TokenRow(Token, table=True):
    __tablename__ = "token"


TOKEN = table(TokenRow)
_ADD = insert(TokenRow, *Token.model_fields)
_TOKENS = sa.select(TOKEN).join_from(TOKEN, ACCOUNT, ACCOUNT.c.ref == TOKEN.c.account)


def _hash(secret: str) -> str:
    """A token has 128 random bits, so a fast hash without a salt is enough."""
    return sha256(secret.encode()).hexdigest()


def add(tx: Transaction, key: str, account: AccountRef, name: str, secret: str, at: datetime) -> None:
    tx.write(_ADD, key=key, account=str(account), name=name, hash=_hash(secret), at=at)


@row(lambda ref, name: (AccountRef.parse(ref), str(name)))
def _owner(hashed: str) -> Statement:
    named = _TOKENS.with_only_columns(ACCOUNT.c.ref, PERSON.c.name).join(
        PERSON, PERSON.c.id == ACCOUNT.c.person_id
    )
    return named.where(TOKEN.c.hash == hashed)


def owner(tx: Transaction, secret: str) -> tuple[AccountRef, str] | None:
    return _owner(tx, _hash(secret))


@rows(Token)
def of_person(person_id: int) -> Statement:
    return _TOKENS.where(ACCOUNT.c.person_id == person_id).order_by(TOKEN.c.at, TOKEN.c.name)


@writes
def remove(key: str) -> Statement:
    return sa.delete(TOKEN).where(TOKEN.c.key == key)
