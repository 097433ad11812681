"""The delivery log, and the timers that wake the notification planner.

Features send no private messages about pending work. They list it as a `Need`, and call `wake` when something changes:

    notifications.wake(tx, person_id, call.at)                     # there is something new
    notifications.wake(tx, person_id, deadline - REMINDER_WINDOW)  # a deadline comes into view

Waking is always harmless. The planner decides what is sent and when, and records that here. Requested reminders and
digests have timers and messages of their own, and only their log entries are kept here.
"""

import json
import logging
from collections.abc import Collection, Iterable, Sequence
from dataclasses import asdict, fields, replace
from datetime import datetime, timedelta
from functools import partial
from typing import Any, Final, Self

import sqlalchemy as sa
from sqlmodel import Field

from bot.frozen import frozen
from bot.notifications import LATE_AFTER, DeliveryState, NotificationKind, Reason
from bot.ports import Priority
from bot.text import Text
from storage import news, outbox
from storage.db.base import KeptText, Model, moment, personal, table
from storage.db.prepared import Statement, delete, insert_new, update
from storage.db.query import row, rows, writes
from storage.db.transaction import Transaction
from storage.groups import people, seats
from storage.groups.tables import GROUP, ONLY_BY_MAIL, PERSON, PRESENT, SEAT, is_sitting

log = logging.getLogger(__name__)

PLAN: Final = "me planned"
PLAN_URGENTLY: Final = "me tell"
WAKE_BATCH: Final = "me note"
"""Timer kinds: run one person's planner, do so for something urgent, and wake a `WakeBatch`."""
WAKE_BATCH_SIZE = 100
RETENTION: Final = timedelta(days=30)
BOUNCE_MATCH: Final = timedelta(minutes=1)
"""A bounce is attributed to what was logged as sent within this time after the email was written."""


class NotificationRow(Model, table=True):
    """One entry of the delivery log. It holds keys and times, never the text of a message."""

    __tablename__ = "notification"
    __table_args__ = (
        sa.Index("ix_notification_person", "person_id", "state"),
        sa.Index("ix_notification_message", "address", "message"),
    )

    id: int | None = Field(default=None, primary_key=True)
    person_id: int | None = personal(Text("the delivery log of your notifications"), foreign_key="person.id")
    group_id: int | None
    kind: KeptText
    thing: KeptText = Field(index=True)
    short_id: KeptText
    send_at: datetime = moment()
    deadline: datetime | None = moment(default=None, nullable=True)
    state: KeptText
    reason: KeptText
    message: KeptText
    address: str = personal()
    updated_at: datetime = moment(index=True)


@frozen(kw_only=True)
class Notification:
    """A planned or attempted notification."""

    person_id: int | None
    """The recipient, or the author of a reminder for a group. None for a mailing list."""
    group_id: int | None
    kind: NotificationKind
    thing: str
    """The key of what it is about."""
    short_id: str = ""
    """Such as P-3. Empty if the entity has none."""
    send_at: datetime
    """The planned time."""
    deadline: datetime | None = None
    state: DeliveryState = DeliveryState.HELD
    reason: Reason
    message: str = ""
    """The subject of the outbox row that carries it, to `address`. Both are empty until it is queued."""
    address: str = ""
    updated_at: datetime | None = None
    id: int | None = None

    def as_queued(self, message: str, address: str, now: datetime) -> Self:
        """Return it as carried by an outbox message. If that is late, the reason becomes downtime."""
        reason = Reason.DOWNTIME if now - self.send_at > LATE_AFTER else self.reason
        return replace(self, state=DeliveryState.QUEUED, message=message, address=address, reason=reason)

    def as_dropped(self, reason: Reason) -> Self:
        """Return it as given up without an attempt."""
        return replace(self, state=DeliveryState.DROPPED, reason=reason)


NOTIFICATION = table(NotificationRow)
_FIELDS: Final = tuple(field.name for field in fields(Notification))
_COLUMNS: Final = tuple(name for name in _FIELDS if name != "id")
_SELECT = sa.select(*(NOTIFICATION.c[name] for name in _FIELDS))
_INSERT = insert_new(NotificationRow, *_COLUMNS)
_UPDATE = update(NotificationRow, *_COLUMNS)


def _make_notification(*columns: Any) -> Notification:
    values = dict(zip(_FIELDS, columns, strict=True))
    for name, enum in (("kind", NotificationKind), ("state", DeliveryState), ("reason", Reason)):
        values[name] = enum(values[name])
    return Notification(**values)


def _has_state(*states: DeliveryState) -> sa.ColumnElement[bool]:
    return NOTIFICATION.c.state.in_([sa.literal(state.value) for state in states])


# Writing the log


def save(tx: Transaction, notification: Notification, now: datetime) -> None:
    """Insert or update a log entry, and write its INFO line once the transaction has committed."""
    values = {name: getattr(notification, name) for name in _COLUMNS}
    values |= {name: values[name].value for name in ("kind", "state", "reason")} | {"updated_at": now}
    if (entry_id := notification.id) is None:
        entry_id = tx.write_new(_INSERT, **values)
    else:
        tx.write(_UPDATE, **values, id=entry_id)
    tx.after_commit.append(partial(_write_log_line, entry_id, notification))


def _write_log_line(entry_id: int, notification: Notification) -> None:
    log.info(
        "notification %s: kind=%s id=%d reason=%s",
        notification.state,
        notification.kind,
        entry_id,
        notification.reason,
        extra={"action": "notification"},
    )


def mark_sent(
    tx: Transaction, message: str, address: str, things: Collection[str] | None, now: datetime
) -> None:
    """Record that a message arrived.

    Args:
        tx: The transaction.
        message: The subject of the outbox row.
        address: Where it was sent.
        things: The keys of what it mentioned. Its other notifications are dropped. None means all of them.
        now: When it was sent.
    """
    for entry in _list_unsent(tx, message, address):
        assert entry.updated_at is not None
        is_late = now - entry.updated_at > LATE_AFTER
        if things is None or entry.thing in things:
            reason = Reason.OUTAGE if is_late or entry.state is DeliveryState.FAILED else entry.reason
            save(tx, replace(entry, state=DeliveryState.SENT, reason=reason), now)
        elif entry.state is DeliveryState.QUEUED:
            save(tx, entry.as_dropped(Reason.OUTAGE if is_late else Reason.NOT_NEEDED), now)


def mark_failed(tx: Transaction, message: str, address: str, reason: Reason, now: datetime) -> None:
    """Record that a message was given up."""
    _fail(tx, _list_unsent(tx, message, address), reason, now)


def delete_all(tx: Transaction, person_id: int) -> None:
    """Delete a person's log entries, and what the planner remembers of them."""
    for rows_of_person in (NOTIFICATION, news.TOLD):
        tx.write(delete(rows_of_person, "person_id"), person_id=person_id)


def mark_bounced(tx: Transaction, address: str, written_at: datetime, now: datetime) -> None:
    """Record that an email bounced after the mail server had accepted it."""
    _fail(tx, _list_sent_between(tx, address, written_at, written_at + BOUNCE_MATCH), Reason.BOUNCED, now)


def _fail(tx: Transaction, entries: Iterable[Notification], reason: Reason, now: datetime) -> None:
    for entry in entries:
        save(tx, replace(entry, state=DeliveryState.FAILED, reason=reason), now)
        if entry.person_id is not None:
            news.mark_undelivered(tx, entry.person_id, entry.thing, entry.message)


@rows(_make_notification)
def _list_unsent(message: str, address: str) -> Statement:
    """Failed entries are included, because a dead letter can be sent again."""
    carried = NOTIFICATION.c.address == address, NOTIFICATION.c.message == message
    return _SELECT.where(*carried, _has_state(DeliveryState.QUEUED, DeliveryState.FAILED))


@rows(_make_notification)
def _list_sent_between(address: str, since: datetime, until: datetime) -> Statement:
    sent = _has_state(DeliveryState.SENT), NOTIFICATION.c.updated_at.between(since, until)
    return _SELECT.where(NOTIFICATION.c.address == address, *sent)


@writes
def readdress_queued(old_address: str, new_address: str) -> Statement:
    """Make queued entries follow their outbox messages to another account of the same person."""
    is_moved = sa.exists().where(
        outbox.OUTBOX.c.address == new_address, outbox.OUTBOX.c.subject == NOTIFICATION.c.message
    )
    queued = NOTIFICATION.c.address == old_address, _has_state(DeliveryState.QUEUED), is_moved
    return sa.update(NOTIFICATION).where(*queued).values(address=new_address)


@writes
def drop_unqueued(now: datetime) -> Statement:
    """Drop the queued entries whose outbox message was discarded when a backup was restored."""
    is_queued = sa.exists().where(outbox.OUTBOX.c.subject == NOTIFICATION.c.message)
    orphans = sa.update(NOTIFICATION).where(_has_state(DeliveryState.QUEUED), ~is_queued)
    return orphans.values(state=DeliveryState.DROPPED.value, reason=Reason.DOWNTIME.value, updated_at=now)


@writes
def purge(before: datetime) -> Statement:
    """Delete the entries that were last changed and due before a given time."""
    return sa.delete(NOTIFICATION).where(NOTIFICATION.c.updated_at < before, NOTIFICATION.c.send_at < before)


# Reading the log


@rows(_make_notification)
def list_planned(person_id: int) -> Statement:
    """List the entries that a person's planner is holding."""
    is_planned = NOTIFICATION.c.kind != sa.literal(NotificationKind.REQUESTED.value)
    return _SELECT.where(NOTIFICATION.c.person_id == person_id, _has_state(DeliveryState.HELD), is_planned)


@row(_make_notification)
def find_held(thing: str) -> Statement:
    """Return the entry for the next occurrence of a requested reminder."""
    return _SELECT.where(NOTIFICATION.c.thing == thing, _has_state(DeliveryState.HELD))


@rows(_make_notification)
def list_latest(person_id: int, limit: int) -> Statement:
    """List a person's most recently changed entries, newest first."""
    theirs = _SELECT.where(NOTIFICATION.c.person_id == person_id)
    return theirs.order_by(NOTIFICATION.c.updated_at.desc(), NOTIFICATION.c.id.desc()).limit(limit)


@rows(lambda state, reason, count: (DeliveryState(state), Reason(reason), int(count)))
def count_latest_outcomes(thing: str) -> Statement:
    """Count the people notified about something, by the state and reason of their latest entry that is not a plan."""
    is_plan = _has_state(DeliveryState.HELD) & (NOTIFICATION.c.reason != sa.literal(Reason.AWAY.value))
    counted = (
        NOTIFICATION.c.thing == thing,
        ~is_plan,
        NOTIFICATION.c.reason != sa.literal(Reason.NOT_NEEDED.value),
    )
    latest = sa.select(sa.func.max(NOTIFICATION.c.id)).where(*counted).group_by(NOTIFICATION.c.person_id)
    entry = NOTIFICATION.alias("entry")
    outcome = entry.c.state, entry.c.reason
    return sa.select(*outcome, sa.func.count()).where(entry.c.id.in_(latest)).group_by(*outcome)


@frozen
class LogEntry:
    """A log entry with the names that an operator needs. They are empty where there is no person or group."""

    notification: Notification
    person: str
    group: str


@rows(lambda person, group, *columns: LogEntry(_make_notification(*columns), person or "", group or ""))
def list_log(since: datetime) -> Statement:
    """List the entries that are planned for, or were changed at, a given time or later, oldest first."""
    named = sa.select(PERSON.c.name, GROUP.c.name, *_SELECT.selected_columns).select_from(
        NOTIFICATION.outerjoin(PERSON, PERSON.c.id == NOTIFICATION.c.person_id).outerjoin(
            GROUP, GROUP.c.id == NOTIFICATION.c.group_id
        )
    )
    is_recent = (NOTIFICATION.c.updated_at >= since) | _has_state(DeliveryState.HELD, DeliveryState.QUEUED)
    return named.where(is_recent).order_by(NOTIFICATION.c.send_at, NOTIFICATION.c.id)


# Waking the planner


@frozen(kw_only=True)
class WakeBatch:
    """People whose planners are to be woken. Its JSON is the subject of a timer."""

    person_ids: Sequence[int] = ()
    email_members_of: int | None = None
    """A group whose members without a chat are meant instead."""
    urgent: bool = False
    repeat: str = ""

    def __str__(self) -> str:
        return json.dumps(asdict(self), separators=(",", ":"))

    @classmethod
    def parse(cls, text: str) -> Self:
        """Read what `str()` wrote."""
        return cls(**json.loads(text))


def wake(tx: Transaction, person_id: int, at: datetime, *, urgent: bool = False, repeat: str = "") -> None:
    """Run a person's planner at a given time.

    Args:
        tx: The transaction.
        person_id: Whose planner to run.
        at: When to run it.
        urgent: Somebody is waiting, so what is new should not wait for a regular message.
        repeat: The key of a need to announce even if the person has heard of it.
    """
    if repeat:
        news.request_repeat(tx, person_id, repeat, at)
    if urgent:
        outbox.add_timer(tx, PLAN_URGENTLY, str(person_id), at, Priority.LOW)
    else:
        outbox.add_timer(tx, PLAN, str(person_id), at, Priority.LOW)


def wake_all(
    tx: Transaction, person_ids: Iterable[int], at: datetime, *, urgent: bool = False, repeat: str = ""
) -> None:
    """Call `wake` for several people. Timers wake a crowd in batches, so that votes do not wait for it."""
    ids = list(person_ids)
    if len(ids) <= WAKE_BATCH_SIZE:
        for person_id in ids:
            wake(tx, person_id, at, urgent=urgent, repeat=repeat)
        return
    for start in range(0, len(ids), WAKE_BATCH_SIZE):
        batch = WakeBatch(person_ids=ids[start : start + WAKE_BATCH_SIZE], urgent=urgent, repeat=repeat)
        outbox.add_timer(tx, WAKE_BATCH, str(batch), at, Priority.LOW)


def wake_batch(tx: Transaction, batch: WakeBatch, at: datetime) -> None:
    """Wake the people of a batch whose timer is due."""
    ids = batch.person_ids if batch.email_members_of is None else people.by_mail(tx, batch.email_members_of)
    wake_all(tx, ids, at, urgent=batch.urgent, repeat=batch.repeat)


def wake_participants(
    tx: Transaction, group_id: int, participants: Iterable[int], at: datetime, *, urgent: bool = False
) -> None:
    """Wake members by their participant numbers. Those who have left are skipped."""
    numbers = set(participants)
    if len(numbers) > WAKE_BATCH_SIZE:
        ids = [person_id for number, person_id in _list_members(tx, group_id) if number in numbers]
    else:
        ids = news.persons_of(tx, group_id, sorted(numbers))
    wake_all(tx, ids, at, urgent=urgent)


def wake_members(tx: Transaction, group_id: int, at: datetime) -> None:
    """Wake all members of a group."""
    wake_all(tx, (person_id for _, person_id in _list_members(tx, group_id)), at)


def wake_coordinators(tx: Transaction, group_id: int, at: datetime, *, urgent: bool = False) -> None:
    """Wake the coordinators of a group."""
    wake_all(tx, (seat.person_id for seat in seats.coordinators(tx, group_id)), at, urgent=urgent)


def wake_email_members(tx: Transaction, group_id: int, at: datetime) -> None:
    """Wake the members without a chat, because a channel is told something at `at`. A timer looks up who they are."""
    if _may_have_email_members(tx, group_id):
        outbox.add_timer(tx, WAKE_BATCH, str(WakeBatch(email_members_of=group_id)), at, Priority.LOW)


@rows(lambda number, person_id: (int(number), int(person_id)))
def _list_members(group_id: int) -> Statement:
    return sa.select(SEAT.c.number, SEAT.c.person_id).where(SEAT.c.group_id == group_id, is_sitting(SEAT))


@row(int)
def _may_have_email_members(group_id: int) -> Statement:
    """Any large group may, because making sure would take too long."""
    is_found = (SEAT.c.number > WAKE_BATCH_SIZE) | (PRESENT & ONLY_BY_MAIL)
    return sa.select(SEAT.c.id).where(SEAT.c.group_id == group_id, is_found).limit(1)
