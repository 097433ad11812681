"""Webhooks that receive a group's decisions, and what each was sent. Their URLs and secrets are in the vault."""

from datetime import datetime
from typing import Final, NamedTuple

import sqlalchemy as sa
from sqlmodel import Field, col, delete, func, select, update

from bot.addresses import ChannelRef
from storage.db.base import Model, StoredText, datetime_column, table
from storage.db.session import Session
from storage.engine import outbox
from storage.engine.outbox import IS_UNSENT, OutboxRow, OutboxState
from storage.groups.tables import IS_COORDINATOR, in_own_groups

COMPARE: Final = "webhook compare"
"""The kind of job that checks a decision for changes. Its subject is the group's id and the short id: "7/D-4"."""
FAILING_FROM: Final = 6
"""A webhook counts as failing after this many attempts at one message, which take about 20 minutes."""


class Webhook(Model, table=True):
    """An endpoint that receives a group's decisions."""

    __tablename__ = "webhook"

    key: StoredText = Field(primary_key=True)
    group_id: int = Field(foreign_key="group.id", index=True)
    number: int
    host: StoredText
    since: datetime = datetime_column()
    owner_number: int = Field(sa_column_kwargs={"server_default": sa.text("0")})
    """The participant who is responsible for it (storage/integrations/recipients.py)."""

    @property
    def address(self) -> str:
        """Its address in the outbox."""
        return str(ChannelRef.for_webhook(self.key))


class Heard(Model, table=True):
    """The state of a decision when its latest event was queued for a webhook."""

    __tablename__ = "sent_decision"

    webhook_key: StoredText = Field(foreign_key="webhook.key", primary_key=True)
    decision: StoredText = Field(primary_key=True)
    digest: StoredText
    """A hash of that state."""
    is_done: bool
    """Whether the decision had been implemented."""


WEBHOOK, HEARD = table(Webhook), table(Heard)
OF_COORDINATORS = in_own_groups(WEBHOOK, IS_COORDINATOR)
"""The inbox query for webhooks of the groups that the person coordinates."""


def remove(session: Session, webhook: Webhook) -> None:
    """Delete a webhook and its queued messages."""
    session.write_deferred()
    session.exec(delete(OutboxRow).where(col(OutboxRow.address) == webhook.address))
    session.exec(delete(Heard).where(col(Heard.webhook_key) == webhook.key))
    session.delete(webhook)


def of_group(session: Session, group_id: int) -> list[Webhook]:
    """List a group's webhooks by number."""
    query = select(Webhook).where(Webhook.group_id == group_id)
    return list(session.exec(query.order_by(col(Webhook.number))))


def by_key(session: Session, key: str) -> Webhook | None:
    """Return the webhook with this key, of any group."""
    return session.get(Webhook, key)


def compare_soon(session: Session, group_id: int, short: str, at: datetime) -> None:
    """Schedule a check whether a decision, given by its short id or that of an item, has changed."""
    if of_group(session, group_id):
        outbox.schedule_job(session, COMPARE, f"{group_id}/{short.partition('.')[0]}", at)


def heard(session: Session, key: str, decision: str) -> Heard | None:
    """Return what a webhook was last sent about a decision."""
    return session.get(Heard, (key, decision))


def hear(session: Session, key: str, decision: str, digest: str, *, is_done: bool) -> None:
    """Record what a webhook is sent about a decision. The caller must hold the group's lock."""
    session.merge(Heard(webhook_key=key, decision=decision, digest=digest, is_done=is_done))


# Undelivered messages


class Backlog(NamedTuple):
    """The number of undelivered messages, whether one keeps failing, and why one was given up."""

    waiting: int
    is_failing: bool
    trouble: str


def backlog(session: Session, address: str) -> Backlog:
    """Summarise the messages that have not reached a webhook."""
    query = select(func.count(), func.max(OutboxRow.tries), func.max(OutboxRow.trouble))
    undelivered, attempts, failure = session.exec(query.where(OutboxRow.address == address, IS_UNSENT)).one()
    return Backlog(undelivered, bool(failure) or (attempts or 0) >= FAILING_FROM, failure or "")


def send_again(session: Session, address: str, at: datetime) -> None:
    """Retry a webhook's queued messages and dead letters now. They keep their ids."""
    session.promised = True
    unsent = (
        col(OutboxRow.address) == address,
        col(OutboxRow.state).in_((OutboxState.PENDING, OutboxState.PARKED)),
    )
    session.exec(
        update(OutboxRow)
        .where(*unsent)
        .values(state=OutboxState.PENDING, not_before=at, attempts=0, failure="")
    )


def forget_failed(session: Session, address: str, of_kind: str) -> None:
    """Delete a webhook's dead letters of one kind."""
    messages = col(OutboxRow.address) == address, col(OutboxRow.kind) == of_kind
    session.exec(delete(OutboxRow).where(*messages, col(OutboxRow.state) == OutboxState.PARKED))
