"""Receipts that wait in the outbox. Each tells the owner of an emailed link what was done with it."""

from datetime import datetime
from typing import Final

from sqlmodel import Field, col, delete

from bot.addresses import AccountRef, ChannelRef
from bot.contracts.interactions import UserLocale
from bot.i18n import Text
from storage.db.base import Model, OnUndo, RetainedText, account_column, datetime_column, personal_column
from storage.db.session import Session
from storage.engine import outbox

RECEIPT_MESSAGE_KIND: Final = "link receipt"
"""The kind of message whose subject is the key of a `LinkReceipt`."""


class LinkReceipt(Model, table=True):
    """An unsent receipt. It is deleted when it is sent, so that no lasting record dates a secret vote."""

    __tablename__ = "link_receipt"
    __undo__ = OnUndo.FORBID

    key: RetainedText = Field(primary_key=True)
    account: AccountRef = account_column(Text("emails that are waiting to be sent to you"), index=True)
    group_id: int | None = Field(default=None, foreign_key="group.id", ondelete="SET NULL", index=True)
    """The group that is named as the sender."""
    language: RetainedText
    timezone: RetainedText
    subject: str = personal_column()
    body: str = personal_column()
    """Serialised by `bot.rendering.reply_json`."""
    created_at: datetime = datetime_column(index=True)


def enqueue_receipt(
    session: Session,
    key: str,
    account: AccountRef,
    locale: UserLocale,
    *,
    group_id: int | None,
    subject: str,
    body: str,
    now: datetime,
) -> None:
    """Store a receipt and queue it."""
    session.add(
        LinkReceipt(
            key=key,
            account=account,
            group_id=group_id,
            language=locale.language,
            timezone=locale.timezone,
            subject=subject,
            body=body,
            created_at=now,
        )
    )
    outbox.enqueue_message(session, RECEIPT_MESSAGE_KIND, key, ChannelRef.for_private_conversation(account), now)


def find_receipt(session: Session, key: str) -> LinkReceipt | None:
    """Return the unsent receipt with this key."""
    return session.get(LinkReceipt, key)


def delete_receipt(session: Session, key: str) -> None:
    """Delete a receipt that has been sent."""
    session.exec(delete(LinkReceipt).where(col(LinkReceipt.key) == key))


def purge_expired(session: Session, before: datetime) -> None:
    """Purge the receipts that were queued before a given time, and could never be sent."""
    session.exec(delete(LinkReceipt).where(col(LinkReceipt.created_at) < before))
