"""Notices that someone else has ended, moved or replaced something. They appear in the inbox and the daily message."""

from collections.abc import Iterable
from datetime import datetime, timedelta
from typing import ClassVar, Final, Protocol

import sqlalchemy as sa
from sqlalchemy.orm import aliased, contains_eager, defer, joinedload
from sqlmodel import Field, Relationship, col, delete, func, select, update

from bot.domain.delivery_log import NEW_ITEM_NOTIFICATION_WINDOW, Speed
from bot.domain.members import GroupProfile, PersonProfile
from bot.frozen import frozen
from bot.i18n import Text
from bot.ids import PersonId
from storage.account import planner_jobs
from storage.account.notifications import NotifiedItemEntry
from storage.audit_kinds import ActionItemAudit
from storage.audit_tables import AuditEntry, UndoneEntry, make_personal_text_expression
from storage.db.base import (
    Model,
    OnUndo,
    RetainedText,
    datetime_column,
    enum_column,
    get_relationship,
    json_column,
    map_expression,
    personal_column,
)
from storage.db.session import Session
from storage.db.upsert import insert_or_ignore

INBOX_DISPLAY_PERIOD: Final = timedelta(days=4)
"""How long the inbox shows a change. The planner sees it for `NEW_ITEM_NOTIFICATION_WINDOW`."""


@frozen(kw_only=True)
class NoticeEvent:
    """What a notice tells the reader's calendar. It is a copy, because **Undo** may have deleted the meeting."""

    uid: str
    sequence: int
    starts_at: datetime
    ends_at: datetime | None
    is_canceled: bool
    short_id: str = ""
    location: str = ""


class ChangeNotice(Model, table=True):
    """One person's notice of the audit entry `seq`, which says what happened, who did it and why."""

    __tablename__ = "change_notice"
    __undo__ = OnUndo.RESTORE_IF_UNCHANGED

    person_id: PersonId = personal_column(
        Text("notifications of changes that affect you"), foreign_key="person.id", primary_key=True, sa_type=sa.Integer
    )
    entity_key: RetainedText = Field(primary_key=True, index=True)
    """The `InboxItem.key` of the notice. It is made of `group_id` and `seq`, or is an announcement's outbox subject."""
    group_id: int = Field(foreign_key="group.id", index=True)
    seq: int
    title: str = personal_column()
    """The title of what was changed."""
    headline: RetainedText = ""
    """A serialised reply whose paragraph replaces the audit log's wording and the title, or an empty string."""
    speed: Speed = enum_column(Speed)
    deadline: datetime | None = datetime_column(default=None)
    """When it is too late to hear of the change, if ever."""
    is_undone: bool
    buttons: RetainedText
    """A serialised reply whose buttons are shown below the notice, or an empty string."""
    event: NoticeEvent | None = json_column(NoticeEvent, default=None)
    created_at: datetime = datetime_column()

    # Audit entries are inserted last, so `seq` can have no foreign key.
    entry: AuditEntry = Relationship(
        sa_relationship_kwargs={
            "primaryjoin": "and_(ChangeNotice.group_id == AuditEntry.group_id,"
            " foreign(ChangeNotice.seq) == AuditEntry.seq)",
            "viewonly": True,
        }
    )
    reason: ClassVar[str]
    """What the actor wrote about the change, if anything."""

    @property
    def is_announcement(self) -> bool:
        """Whether it repeats a channel's announcement, which can cover further audit entries."""
        return self.entity_key.count("/") > 1

    @property
    def actor_name(self) -> str:
        """The name of whoever made the change, which is empty for the system."""
        return self.entry.actor.name if self.entry.actor else ""


_REASONS = (
    func.nullif(make_personal_text_expression(col(ChangeNotice.group_id), col(ChangeNotice.seq), field), "")
    for field in ("reason", "ruling", "note", "answer")
)
map_expression(ChangeNotice, "reason", func.coalesce(*_REASONS, ""))


CHANGE_NOTICE_INBOX_QUERY = select(ChangeNotice.person_id).where(
    ChangeNotice.person_id == sa.bindparam("person", type_=sa.Integer)
)
"""The inbox query for the person's notices."""


class _CommandContext(Protocol):
    """The part of a `CommandContext` that `add_change_notice` uses."""

    @property
    def tx(self) -> Session: ...
    @property
    def now(self) -> datetime: ...
    @property
    def person(self) -> PersonProfile: ...
    @property
    def group(self) -> GroupProfile: ...


def make_notice_key(group_id: int, seq: int) -> str:
    """Return the entity key of the notices of the audit entry `seq`."""
    return f"{group_id}/{seq}"


def add_change_notice(
    ctx: _CommandContext,
    seq: int,
    title: str,
    person_ids: Iterable[PersonId],
    buttons: str = "",
    *,
    headline: str = "",
    speed: Speed = Speed.DAILY,
    deadline: datetime | None = None,
    includes_caller: bool = False,
    announcement: str | None = None,
    event: NoticeEvent | None = None,
) -> None:
    """Store a notice of the audit entry `seq` for each person, by default except the caller.

    Notification planning is scheduled for them. `headline` says what the change means for them, where the audit
    log's wording does not. It must name nobody, because it is not erased with a person. Make it with
    `reply_json.serialize_text`. A notice does not wait for a daily message that is too close to its `deadline`.
    `announcement` is the subject of a channel's announcement, whose lines the notice shows instead.
    One entry can have a notice for each `event`, which its email attaches.
    """
    others = sorted({person_id for person_id in person_ids if includes_caller or person_id != ctx.person.id})
    if not others:
        return
    session = ctx.tx
    group_id = ctx.group.id
    expired = (
        col(ChangeNotice.group_id) == group_id,
        col(ChangeNotice.created_at) < ctx.now - NEW_ITEM_NOTIFICATION_WINDOW,
    )
    session.exec(delete(ChangeNotice).where(*expired))
    notice = {
        "entity_key": announcement or make_notice_key(group_id, seq) + (f" {event.uid}" if event else ""),
        "group_id": group_id,
        "seq": seq,
        "title": title,
        "headline": headline,
        "speed": speed,
        "deadline": deadline,
        "is_undone": False,
        "buttons": buttons,
        "event": event,
        "created_at": ctx.now,
    }
    session.exec(
        insert_or_ignore(session, ChangeNotice, on=("person_id", "entity_key")),
        params=[{"person_id": person_id, **notice} for person_id in others],
    )
    planner_jobs.schedule_bulk_notification_planning(session, others, ctx.now)


def replace_announcement(session: Session, old_subject: str, subject: str) -> None:
    """Make the notices of an announcement show a longer one."""
    session.exec(update(ChangeNotice).where(col(ChangeNotice.entity_key) == old_subject).values(entity_key=subject))


def retract_change_notice(session: Session, group_id: int, seq: int, now: datetime) -> None:
    """Mark a change as undone, and tell those who heard of it at once.

    The notices of people who have not been notified yet are deleted, so they hear of neither.
    """
    is_about = col(ChangeNotice.entity_key) == make_notice_key(group_id, seq)
    was_notified = sa.exists().where(
        col(NotifiedItemEntry.person_id) == ChangeNotice.person_id,
        col(NotifiedItemEntry.entity_key) == ChangeNotice.entity_key,
    )
    session.exec(delete(ChangeNotice).where(is_about, ~was_notified))
    session.exec(update(ChangeNotice).where(is_about).values(is_undone=True, speed=Speed.AT_ONCE))
    notified = session.exec(select(col(ChangeNotice.person_id)).where(is_about)).all()
    planner_jobs.schedule_bulk_notification_planning(session, notified, now)


def add_undone_notice(
    ctx: _CommandContext, seq: int, title: str, person_ids: Iterable[PersonId], headline: str
) -> None:
    """Tell people at once that the change in the audit entry `seq` is undone. They had no notice of it."""
    add_change_notice(ctx, seq, title, person_ids, headline=headline, speed=Speed.AT_ONCE)
    is_about = col(ChangeNotice.entity_key) == make_notice_key(ctx.group.id, seq)
    ctx.tx.exec(update(ChangeNotice).where(is_about).values(is_undone=True))


def delete_notices_of_entry(session: Session, group_id: int, seq: int) -> None:
    """Delete everybody's notice of the audit entry `seq`, so that its text is no longer shown or sent."""
    session.exec(delete(ChangeNotice).where(col(ChangeNotice.entity_key) == make_notice_key(group_id, seq)))


def delete_change_notices(
    session: Session, person_id: PersonId, group_id: int, subject: str, kinds: Iterable[str]
) -> list[str]:
    """Delete a person's notices of some kinds of audit entry about one subject, and return their entity keys."""
    entries = select(AuditEntry.seq).where(
        AuditEntry.group_id == group_id, AuditEntry.subject == subject, col(AuditEntry.kind).in_(kinds)
    )
    query = select(ChangeNotice).where(
        ChangeNotice.person_id == person_id,
        ChangeNotice.group_id == group_id,
        col(ChangeNotice.seq).in_(entries),
    )
    notices = session.exec(query).all()
    for notice in notices:
        session.delete(notice)
    return [notice.entity_key for notice in notices]


_LATER_ENTRY = aliased(AuditEntry)
_IS_OUTDATED = (col(AuditEntry.kind) == ActionItemAudit.RESCHEDULED) & sa.exists().where(
    col(_LATER_ENTRY.group_id) == AuditEntry.group_id,
    col(_LATER_ENTRY.subject) == AuditEntry.subject,
    col(_LATER_ENTRY.seq) > AuditEntry.seq,
    col(_LATER_ENTRY.kind) == AuditEntry.kind,
    ~sa.exists()
    .where(col(UndoneEntry.group_id) == _LATER_ENTRY.group_id, col(UndoneEntry.seq) == _LATER_ENTRY.seq)
    .correlate_except(UndoneEntry),
)
"""A notice of a due date that has changed again. It is hidden rather than deleted, so that **Undo** brings it back."""


def list_change_notices(session: Session, person_id: PersonId, since: datetime, limit: int) -> list[ChangeNotice]:
    """List up to `limit` of a person's notices from after `since` that still hold, newest first."""
    entry = get_relationship(ChangeNotice.entry)
    # An entry's changes can hold a whole voter roll.
    with_actor = joinedload(get_relationship(AuditEntry.actor)), defer(get_relationship(AuditEntry.changes))
    query = (
        select(ChangeNotice)
        .join(entry)
        .options(contains_eager(entry).options(*with_actor))
        .where(col(ChangeNotice.person_id) == person_id, col(ChangeNotice.created_at) > since, ~_IS_OUTDATED)
        .order_by(col(ChangeNotice.created_at).desc())
        .limit(limit)
    )
    return list(session.exec(query))
