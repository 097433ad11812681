"""API tokens, with which a program acts for a person. Only their hashes are stored.

A token belongs to the account that created it, and follows that account when people are merged.
"""

from datetime import datetime
from enum import StrEnum
from hashlib import sha256

from sqlmodel import Field, col, delete, select, update

from bot.addresses import AccountRef
from bot.contracts.auth import AuthLevel
from bot.i18n import Text
from bot.ids import PersonId
from bot.ports.store import TokenGrant
from storage.db.base import Model, OnUndo, account_column, datetime_column, enum_column
from storage.db.session import Session
from storage.groups.tables import Account


class TokenScope(StrEnum):
    """What a token may do."""

    READ = "read"
    WRITE = "write"


class ApiToken(Model, table=True):
    """An API token."""

    __tablename__ = "api_token"
    __undo__ = OnUndo.FORBID

    key: str = Field(primary_key=True)
    account: AccountRef = account_column(Text("API tokens"), index=True)
    name: str
    hash: str = Field(unique=True)
    created_at: datetime = datetime_column()
    scope: TokenScope = enum_column(TokenScope)
    expires_at: datetime = datetime_column()
    last_used_at: datetime | None = datetime_column(default=None, nullable=True)
    """Accurate to a minute. None: it was never used."""


def _hash_secret(secret: str) -> str:
    # A token has 128 random bits, so a fast hash without a salt is enough.
    return sha256(secret.encode()).hexdigest()


def add_token(
    session: Session,
    key: str,
    account: AccountRef,
    name: str,
    secret: str,
    scope: TokenScope,
    now: datetime,
    expires_at: datetime,
) -> None:
    """Store a token. Only the hash of `secret` is kept."""
    token = ApiToken(
        key=key,
        account=account,
        name=name,
        hash=_hash_secret(secret),
        created_at=now,
        scope=scope,
        expires_at=expires_at,
    )
    session.add(token)


def find_token_grant(session: Session, secret: str, now: datetime) -> TokenGrant | None:
    """Return what a token allows, or None if it is unknown, expired or revoked."""
    query = (
        select(ApiToken)
        .join(Account, col(Account.ref) == ApiToken.account)
        .where(ApiToken.hash == _hash_secret(secret), ApiToken.expires_at > now)
    )
    if (token := session.exec(query).first()) is None:
        return None
    auth = AuthLevel.WRITE_TOKEN if token.scope is TokenScope.WRITE else AuthLevel.READ_TOKEN
    return TokenGrant(token.key, token.account, auth, token.last_used_at)


def set_token_last_used_at(session: Session, key: str, now: datetime) -> None:
    """Record when a token was last used, unless it has been revoked meanwhile."""
    session.exec(update(ApiToken).where(col(ApiToken.key) == key).values(last_used_at=now))


def list_tokens(session: Session, person_id: PersonId) -> list[ApiToken]:
    """List the tokens of all of a person's accounts, oldest first. Expired ones are included."""
    query = select(ApiToken).join(Account, col(Account.ref) == ApiToken.account).where(Account.person_id == person_id)
    return list(session.exec(query.order_by(col(ApiToken.created_at), ApiToken.name)))


def delete_token(session: Session, key: str) -> None:
    """Revoke a token."""
    session.exec(delete(ApiToken).where(col(ApiToken.key) == key))


def delete_tokens_for_everyone(session: Session) -> int:
    """Revoke every token on this server, and return their number."""
    return session.exec(delete(ApiToken)).rowcount
