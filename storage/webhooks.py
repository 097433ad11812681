"""Receivers that hear of a group's decisions, and what each has heard. URL and secret stand in the vault."""

from datetime import datetime
from typing import Final, NamedTuple

import sqlalchemy as sa
from sqlmodel import Field

from bot.addresses import ChannelRef
from bot.webhooks import PLATFORM
from storage import outbox
from storage.db.base import KeptText, Model, moment, table
from storage.db.prepared import Statement, delete, insert, upsert
from storage.db.query import one, row, rows, writes
from storage.db.transaction import Transaction
from storage.groups.tables import COORDINATES, in_own_groups
from storage.outbox import OUTBOX, PARKED, PENDING, SENDING

COMPARE: Final = "webhook compare"
"""A timer: a decision may have changed. Its subject is the group's id and the short id: "7/D-4"."""
FAILING_FROM: Final = 6
"""Tries of one message, which take about 20 minutes."""


class Webhook(Model):
    key: KeptText = Field(primary_key=True)
    group_id: int = Field(foreign_key="group.id", index=True)
    number: int
    host: KeptText
    since: datetime = moment()
    owner_number: int = Field(sa_column_kwargs={"server_default": sa.text("0")})
    """The participant who answers for it (storage/recipients.py)."""

    @property
    def address(self) -> str:
        """In the outbox."""
        return str(ChannelRef(PLATFORM, "", self.key))


class WebhookRow(Webhook, table=True):
    __tablename__ = "webhook"


class Heard(Model):
    """How a decision stood when its last event was planned: the hash of that, and whether it was carried out."""

    webhook_key: KeptText = Field(foreign_key="webhook.key", primary_key=True)
    decision: KeptText = Field(primary_key=True)
    digest: KeptText
    is_done: bool


class HeardRow(Heard, table=True):
    __tablename__ = "webhook_heard"


WEBHOOK, HEARD = table(WebhookRow), table(HeardRow)
OF_COORDINATORS = in_own_groups(WEBHOOK, COORDINATES)
"""For `Overview.sought`."""
_ADD = insert(WebhookRow, *Webhook.model_fields)
_HEAR = upsert(HeardRow, ("webhook_key", "decision"), "digest", "is_done")


def add(tx: Transaction, webhook: Webhook) -> None:
    tx.write(_ADD, **dict(webhook))


def remove(tx: Transaction, webhook: Webhook) -> None:
    """With all that waits for it."""
    tx.flush()
    tx.write(delete(OUTBOX, "address"), address=webhook.address)
    tx.write(delete(HEARD, "webhook_key"), webhook_key=webhook.key)
    tx.write(delete(WEBHOOK, "key"), key=webhook.key)


@rows(Webhook)
def of_group(group_id: int) -> Statement:
    return sa.select(WEBHOOK).where(WEBHOOK.c.group_id == group_id).order_by(WEBHOOK.c.number)


@row(Webhook)
def by_key(key: str) -> Statement:
    return sa.select(WEBHOOK).where(WEBHOOK.c.key == key)


def compare_soon(tx: Transaction, group_id: int, short: str, at: datetime) -> None:
    """This decision, or part of one, may have changed. Receivers hear of it if it has."""
    if of_group(tx, group_id):
        outbox.add_timer(tx, COMPARE, f"{group_id}/{short.partition('.')[0]}", at)


@row(Heard)
def heard(key: str, decision: str) -> Statement:
    return sa.select(HEARD).where(HEARD.c.webhook_key == key, HEARD.c.decision == decision)


def hear(tx: Transaction, key: str, decision: str, digest: str, *, is_done: bool) -> None:
    tx.write(_HEAR, webhook_key=key, decision=decision, digest=digest, is_done=is_done)


# What has not arrived


class Backlog(NamedTuple):
    """How many messages have not arrived, whether one failed again and again, and why one was given up."""

    waiting: int
    is_failing: bool
    trouble: str


def _unsent(address: str, *states: str) -> tuple[sa.ColumnElement[bool], ...]:
    return OUTBOX.c.address == address, OUTBOX.c.state.in_([sa.literal(state) for state in states])


@one(
    lambda waiting, tries, trouble: Backlog(
        waiting, bool(trouble) or (tries or 0) >= FAILING_FROM, trouble or ""
    )
)
def backlog(address: str) -> Statement:
    columns = sa.func.count(), sa.func.max(OUTBOX.c.tries), sa.func.max(OUTBOX.c.trouble)
    return sa.select(*columns).where(*_unsent(address, PENDING, SENDING, PARKED))


def send_again(tx: Transaction, address: str, at: datetime) -> None:
    """All that waits or was given up goes now, with the id that it had."""
    tx.promised = True
    _send_again(tx, address, at)


@writes
def _send_again(address: str, at: datetime) -> Statement:
    unsent = sa.update(OUTBOX).where(*_unsent(address, PENDING, PARKED))
    return unsent.values(state=PENDING, not_before=at, tries=0, trouble="")


@writes
def forget_failed(address: str, of_kind: str) -> Statement:
    return sa.delete(OUTBOX).where(*_unsent(address, PARKED), OUTBOX.c.kind == of_kind)
