"""Notices that someone else has ended, moved or replaced something. They appear in the inbox and the daily message."""

from collections.abc import Iterable
from datetime import datetime, timedelta
from typing import Final, Protocol

import sqlalchemy as sa
from sqlmodel import Field, col, delete, select, update

from bot.i18n import Text
from bot.models.delivery_log import NEW_WINDOW
from bot.models.members import Group, Person
from storage.account import delivery_log
from storage.account.notifications import ToldRow
from storage.audit import ENTRY, personal_text_column
from storage.db.base import Model, ReadModel, StoredText, datetime_column, personal_column, table
from storage.db.session import Session
from storage.db.upsert import insert_or_ignore
from storage.members.memberships import name_column

SHOWN: Final = timedelta(days=4)
"""How long the inbox shows a change. The planner sees it for `NEW_WINDOW`."""


class ChangeNoticeRow(Model, table=True):
    """One person's notice of the audit entry `seq`, which says what happened, who did it and why."""

    __tablename__ = "change_notice"

    person_id: int = personal_column(
        Text("changes that you are told of"), foreign_key="person.id", primary_key=True
    )
    thing: StoredText = Field(primary_key=True, index=True)
    """The key under which the planner knows it, made of `group_id` and `seq`."""
    group_id: int = Field(index=True)
    seq: int
    title: str = personal_column()
    """The title of what was changed."""
    is_undone: bool
    offers: StoredText
    """A packed reply whose buttons are shown below the notice, or an empty string."""
    at: datetime = datetime_column()


class ChangeNotice(ReadModel):
    """A notice with the kind, subject, actor's name and reason of its audit entry."""

    thing: str
    group_id: int
    title: str
    is_undone: bool
    offers: str
    kind: str
    subject: str
    name: str
    reason: str


NOTICE = table(ChangeNoticeRow)
WAITING = sa.select(NOTICE.c.person_id).where(NOTICE.c.person_id == sa.bindparam("person", type_=sa.Integer))
"""The inbox query for the person's notices."""


class _CommandContext(Protocol):
    """The part of a `CommandContext` that `add_change_notice` uses."""

    @property
    def tx(self) -> Session: ...
    @property
    def now(self) -> datetime: ...
    @property
    def person(self) -> Person: ...
    @property
    def group(self) -> Group: ...


def add_change_notice(
    ctx: _CommandContext, seq: int, title: str, persons: Iterable[int], offers: str = ""
) -> None:
    """Notify people, except the caller, of the audit entry `seq` in the caller's group."""
    others = sorted({person_id for person_id in persons if person_id != ctx.person.id})
    if not others:
        return
    session, group_id = ctx.tx, ctx.group.id
    expired = col(ChangeNoticeRow.group_id) == group_id, col(ChangeNoticeRow.at) < ctx.now - NEW_WINDOW
    session.exec(delete(ChangeNoticeRow).where(*expired))
    notice = {
        "entity_key": f"{group_id}/{seq}",
        "group_id": group_id,
        "seq": seq,
        "title": title,
        "is_undone": False,
        "buttons": offers,
        "created_at": ctx.now,
    }
    session.exec(
        insert_or_ignore(session, ChangeNoticeRow, on=("person_id", "entity_key")),
        params=[{"person_id": person_id, **notice} for person_id in others],
    )
    delivery_log.wake_all(session, others, ctx.now)


def retract_change_notice(session: Session, group_id: int, seq: int, at: datetime) -> None:
    """Mark a change as undone. People who have not been notified yet hear of neither the change nor its undoing."""
    is_about = col(ChangeNoticeRow.thing) == f"{group_id}/{seq}"
    was_notified = sa.exists().where(
        col(ToldRow.person_id) == ChangeNoticeRow.person_id,
        col(ToldRow.thing) == ChangeNoticeRow.thing,
    )
    session.exec(delete(ChangeNoticeRow).where(is_about, ~was_notified))
    session.exec(update(ChangeNoticeRow).where(is_about).values(is_undone=True))
    notified = session.exec(select(ChangeNoticeRow.person_id).where(is_about)).all()
    delivery_log.wake_all(session, notified, at, urgent=True)


def of_person(session: Session, person_id: int, since: datetime, limit: int) -> list[ChangeNotice]:
    """List a person's notices from after a given time, newest first."""
    texts = (
        personal_text_column(ENTRY.c.group_id, ENTRY.c.seq, field) for field in ("reason", "ruling", "note")
    )
    reason = sa.func.coalesce(*(sa.func.nullif(text, "") for text in texts), "").label("reason")
    name = sa.func.coalesce(name_column(ENTRY.c.group_id, ENTRY.c.by), "").label("actor_name")
    own = NOTICE.c.thing, NOTICE.c.group_id, NOTICE.c.title, NOTICE.c.is_undone, NOTICE.c.offers
    entry = (ENTRY.c.group_id == NOTICE.c.group_id) & (ENTRY.c.seq == NOTICE.c.seq)
    query = (
        sa.select(*own, ENTRY.c.kind, ENTRY.c.subject, name, reason)
        .join_from(NOTICE, ENTRY, entry)
        .where(NOTICE.c.person_id == person_id, NOTICE.c.at > since)
        .order_by(NOTICE.c.at.desc())
        .limit(limit)
    )
    return [ChangeNotice.model_validate(row) for row in session.exec(query).all()]
