"""Notices that someone else has ended, moved or replaced something. They appear in the inbox and the daily message."""

from collections.abc import Iterable
from datetime import datetime, timedelta
from typing import Any, Final, Protocol

import sqlalchemy as sa
from sqlmodel import Field, col, delete, func, select, update

from bot.i18n import Text
from bot.models.delivery_log import NEW_ITEM_NOTIFICATION_WINDOW, Speed
from bot.models.members import GroupProfile, PersonProfile
from storage.account import delivery_log
from storage.account.notifications import NotifiedItemRow
from storage.audit import AuditEntry, make_personal_text_expression
from storage.db.base import Model, ReadModel, RetainedText, datetime_column, enum_column, personal_column
from storage.db.session import Session
from storage.db.upsert import insert_or_ignore
from storage.members.memberships import make_participant_name_expression

INBOX_DISPLAY_PERIOD: Final = timedelta(days=4)
"""How long the inbox shows a change. The planner sees it for `NEW_ITEM_NOTIFICATION_WINDOW`."""


class ChangeNoticeRow(Model, table=True):
    """One person's notice of the audit entry `seq`, which says what happened, who did it and why."""

    __tablename__ = "change_notice"

    person_id: int = personal_column(
        Text("notifications of changes that affect you"), foreign_key="person.id", primary_key=True
    )
    entity_key: RetainedText = Field(primary_key=True, index=True)
    """The key under which the planner knows it, made of `group_id` and `seq`."""
    group_id: int = Field(index=True)
    seq: int
    title: str = personal_column()
    """The title of what was changed."""
    headline: RetainedText = Field(default="", sa_column_kwargs={"server_default": ""})
    """A serialised reply whose paragraph replaces the audit log's wording and the title, or an empty string."""
    speed: Speed = enum_column(Speed)
    deadline: datetime | None = datetime_column(default=None)
    """When it is too late to hear of the change, if ever."""
    is_undone: bool
    buttons: RetainedText
    """A serialised reply whose buttons are shown below the notice, or an empty string."""
    created_at: datetime = datetime_column()


class ChangeNotice(ReadModel):
    """A notice with the kind, subject, actor's name and reason of its audit entry."""

    entity_key: str
    group_id: int
    title: str
    headline: str
    speed: Speed
    deadline: datetime | None
    is_undone: bool
    buttons: str
    audit_kind: str
    audit_subject: str
    actor_number: int | None
    actor_name: str
    reason: str


CHANGE_NOTICE_INBOX_QUERY = select(ChangeNoticeRow.person_id).where(
    ChangeNoticeRow.person_id == sa.bindparam("person", type_=sa.Integer)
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


def add_change_notice(
    ctx: _CommandContext,
    seq: int,
    title: str,
    person_ids: Iterable[int],
    buttons: str = "",
    *,
    headline: str = "",
    speed: Speed = Speed.DAILY,
    deadline: datetime | None = None,
) -> None:
    """Store a notice of the audit entry `seq` for each person except the caller.

    Notification planning is scheduled for them. `headline` says what the change means for them, where the audit
    log's wording does not. It must name nobody, because it is not erased with a person. Make it with
    `reply_json.serialize_text`. A notice does not wait for a daily message that is too close to its `deadline`.
    """
    others = sorted({person_id for person_id in person_ids if person_id != ctx.person.id})
    if not others:
        return
    session = ctx.tx
    group_id = ctx.group.id
    expired = (
        col(ChangeNoticeRow.group_id) == group_id,
        col(ChangeNoticeRow.created_at) < ctx.now - NEW_ITEM_NOTIFICATION_WINDOW,
    )
    session.exec(delete(ChangeNoticeRow).where(*expired))
    notice = {
        "entity_key": f"{group_id}/{seq}",
        "group_id": group_id,
        "seq": seq,
        "title": title,
        "headline": headline,
        "speed": speed,
        "deadline": deadline,
        "is_undone": False,
        "buttons": buttons,
        "created_at": ctx.now,
    }
    session.exec(
        insert_or_ignore(session, ChangeNoticeRow, on=("person_id", "entity_key")),
        params=[{"person_id": person_id, **notice} for person_id in others],
    )
    delivery_log.schedule_bulk_notification_planning(session, others, ctx.now)


def retract_change_notice(session: Session, group_id: int, seq: int, now: datetime) -> None:
    """Mark a change as undone, and tell those who heard of it at once.

    The notices of people who have not been notified yet are deleted, so they hear of neither.
    """
    is_about = col(ChangeNoticeRow.entity_key) == f"{group_id}/{seq}"
    was_notified = sa.exists().where(
        col(NotifiedItemRow.person_id) == ChangeNoticeRow.person_id,
        col(NotifiedItemRow.entity_key) == ChangeNoticeRow.entity_key,
    )
    session.exec(delete(ChangeNoticeRow).where(is_about, ~was_notified))
    session.exec(update(ChangeNoticeRow).where(is_about).values(is_undone=True, speed=Speed.AT_ONCE))
    notified = session.exec(select(ChangeNoticeRow.person_id).where(is_about)).all()
    delivery_log.schedule_bulk_notification_planning(session, notified, now)


def delete_notices_of_entry(session: Session, group_id: int, seq: int) -> None:
    """Delete everybody's notice of the audit entry `seq`, so that its text is no longer shown or sent."""
    session.exec(delete(ChangeNoticeRow).where(col(ChangeNoticeRow.entity_key) == f"{group_id}/{seq}"))


def delete_change_notices(
    session: Session, person_id: int, group_id: int, subject: str, kinds: Iterable[str]
) -> list[str]:
    """Delete a person's notices of some kinds of audit entry about one subject, and return their entity keys."""
    entries = select(AuditEntry.seq).where(
        AuditEntry.group_id == group_id, AuditEntry.subject == subject, col(AuditEntry.kind).in_(kinds)
    )
    query = select(ChangeNoticeRow).where(
        ChangeNoticeRow.person_id == person_id,
        ChangeNoticeRow.group_id == group_id,
        col(ChangeNoticeRow.seq).in_(entries),
    )
    notices = session.exec(query).all()
    for notice in notices:
        session.delete(notice)
    return [notice.entity_key for notice in notices]


def list_change_notices(session: Session, person_id: int, since: datetime, limit: int) -> list[ChangeNotice]:
    """List up to `limit` of a person's notices from after `since`, newest first."""
    texts = (
        make_personal_text_expression(col(AuditEntry.group_id), col(AuditEntry.seq), field)
        for field in ("reason", "ruling", "note", "answer")
    )
    reason = func.coalesce(*(func.nullif(text, "") for text in texts), "").label("reason")
    name = func.coalesce(
        make_participant_name_expression(col(AuditEntry.group_id), col(AuditEntry.actor_number)), ""
    ).label("actor_name")
    own = (
        col(ChangeNoticeRow.entity_key),
        col(ChangeNoticeRow.group_id),
        col(ChangeNoticeRow.title),
        col(ChangeNoticeRow.headline),
        col(ChangeNoticeRow.speed),
        col(ChangeNoticeRow.deadline),
        col(ChangeNoticeRow.is_undone),
        col(ChangeNoticeRow.buttons),
    )
    entry = (col(AuditEntry.group_id) == ChangeNoticeRow.group_id) & (col(AuditEntry.seq) == ChangeNoticeRow.seq)
    query: sa.Select[*tuple[Any, ...]] = (
        sa.select(
            *own,
            col(AuditEntry.kind).label("audit_kind"),
            col(AuditEntry.subject).label("audit_subject"),
            col(AuditEntry.actor_number),
            name,
            reason,
        )
        .join_from(ChangeNoticeRow, AuditEntry, entry)
        .where(col(ChangeNoticeRow.person_id) == person_id, col(ChangeNoticeRow.created_at) > since)
        .order_by(col(ChangeNoticeRow.created_at).desc())
        .limit(limit)
    )
    return [ChangeNotice.model_validate(row) for row in session.exec(query).all()]
