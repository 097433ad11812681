"""Changes of an email address that can still be reversed. The previous address is kept in the vault."""

from datetime import datetime
from typing import Final

from sqlmodel import Field, col, delete, select

from bot.addresses import AccountRef
from bot.contracts.auth import EMAIL_CHANGE_REVERT_PERIOD
from bot.i18n import Text
from storage.db.base import Model, OnUndo, account_column, datetime_column
from storage.db.session import Session
from storage.engine.outbox import IS_CARD_CONDITION, OutboxEntry

EMAIL_CHANGED_MESSAGE_KIND: Final = "email changed"
"""The kind of message to the previous address. Its subject is the key of the change."""


class EmailChange(Model, table=True):
    """One change. Ids increase, so they order the changes of an account."""

    __tablename__ = "email_change"
    __undo__ = OnUndo.FORBID

    id: int = Field(default=None, primary_key=True)
    key: str = Field(unique=True)
    account: AccountRef = account_column(Text("recent changes to your email address"), index=True)
    changed_at: datetime = datetime_column(index=True)

    @property
    def expires_at(self) -> datetime:
        """The time from which it can no longer be reversed."""
        return self.changed_at + EMAIL_CHANGE_REVERT_PERIOD


def add_email_change(session: Session, key: str, account: AccountRef, now: datetime) -> None:
    """Record that the address of an account has changed."""
    session.add(EmailChange(key=key, account=account, changed_at=now))


def find_by_key(session: Session, key: str) -> EmailChange | None:
    """Return a change, which may have expired."""
    return session.exec(select(EmailChange).where(EmailChange.key == key)).first()


def find_revert_deadline(session: Session, account: AccountRef, now: datetime) -> datetime | None:
    """Return until when the account's latest change can be reversed, or None if it no longer can."""
    query = select(EmailChange).where(EmailChange.account == account).order_by(col(EmailChange.id).desc()).limit(1)
    # A list asks again for each of its items.
    latest = session.read_once((EmailChange, account), lambda: session.exec(query).first())
    return latest.expires_at if latest and now < latest.expires_at else None


def delete_this_and_later_changes(session: Session, account: AccountRef, first_id: int) -> None:
    """Delete a change and all later ones of its account."""
    changes = col(EmailChange.account) == account, col(EmailChange.id) >= first_id
    session.exec(delete(EmailChange).where(*changes))


def purge_expired(session: Session, now: datetime) -> None:
    """Delete the changes that have expired, and their notices."""
    has_expired = col(EmailChange.changed_at) < now - EMAIL_CHANGE_REVERT_PERIOD
    keys = select(EmailChange.key).where(has_expired)
    notices = (
        col(OutboxEntry.kind) == EMAIL_CHANGED_MESSAGE_KIND,
        col(OutboxEntry.subject).in_(keys),
        IS_CARD_CONDITION,
    )
    session.exec(delete(OutboxEntry).where(*notices))
    session.exec(delete(EmailChange).where(has_expired))
