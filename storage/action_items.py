"""Action items, with their due dates and assignees."""

import json
from collections.abc import Iterable
from datetime import datetime
from enum import StrEnum
from typing import Any, NamedTuple

import sqlalchemy as sa
from sqlmodel import Field, Relationship, col, func, select, update

from bot.i18n import Text
from storage.audit import ENTRY
from storage.db.base import (
    Model,
    ReadModel,
    StoredText,
    datetime_column,
    enum,
    personal_column,
    short_id_in,
    table,
)
from storage.db.session import Session
from storage.groups.tables import GROUP, IS_CURRENT, IS_FACILITATOR, MEMBERSHIP, STAKEHOLDER, in_own_groups
from storage.members.memberships import ABSENCE, name_column, seat_of


class Status(StrEnum):
    """The state of an action item."""

    OPEN = "open"
    DONE = "done"
    CANCELLED = "cancelled"


class ActionBase(Model):
    """The columns of an action item, which `ActionItem` and `ActionItemView` share."""

    id: int = Field(default=None, primary_key=True)
    key: StoredText = Field(unique=True)
    group_id: int = Field(foreign_key="group.id")
    number: int
    state: Status = enum(Status, default=Status.OPEN)
    text: StoredText
    line: StoredText
    """A label to find it by. May be empty."""
    line_folded: StoredText
    poll: StoredText
    """The short id of the poll that it follows up. May be empty."""
    link: StoredText
    """The URL of the message that it was created from. May be empty."""
    result: StoredText = ""
    """Its outcome, or why it was cancelled."""
    due_at: datetime | None = datetime_column(default=None, nullable=True)
    opened_by: int = personal_column(Text("actions that you added"), kept=True)
    opened_at: datetime = datetime_column()
    given_by: int = personal_column(kept=True)
    """The participant who last assigned it, or the former assignee if they declined it."""
    given_at: datetime = datetime_column()
    changed_at: datetime = datetime_column()
    sequence: int = 0
    """The revision number for calendars (SEQUENCE in RFC 5545)."""
    ended_at: datetime | None = datetime_column(default=None, nullable=True)
    suspended_by: StoredText = Field(default="", sa_column_kwargs={"server_default": ""})
    """The key of the decision that it carries out, once that no longer applies. Until a facilitator keeps or cancels
    it, it is never overdue and nobody is reminded. Empty otherwise."""


class ActionItem(ActionBase, table=True):
    """An action item."""

    __tablename__ = "action_item"
    __table_args__ = (
        sa.UniqueConstraint("group_id", "number"),
        sa.Index("ix_action_item_poll", "group_id", "poll_short_id"),
        sa.Index("ix_action_item_due", "group_id", "state", "due_at"),
    )

    owners: list["ActionAssignee"] = Relationship(
        cascade_delete=True, sa_relationship_kwargs={"lazy": "selectin"}
    )


class ActionView(ActionBase, ReadModel):
    """An action item with the names of its assignees ("Ben, Chloé"), its creator and its last assigner."""

    owners: str
    adder: str
    giver: str
    zone: str
    """The group's time zone, in which its dates are shown."""

    @property
    def short(self) -> str:
        """The id that people type."""
        return f"A-{self.number}"

    def is_late(self, at: datetime) -> bool:
        """Return whether it is overdue at a given time."""
        is_active = self.ended_at is None and not self.suspended_by
        return is_active and self.due_at is not None and self.due_at <= at


class AssignedAction(ActionView):
    """An action item as one of its assignees sees it."""

    is_new: bool
    """Someone else assigned it to them recently."""
    giver_left: bool


class ActionOwner(Model, table=True):
    """An assignee of an action item."""

    __tablename__ = "action_assignee"

    action_id: int = Field(default=None, foreign_key="action_item.id", primary_key=True)
    participant: int = personal_column(Text("actions that you have, or had"), kept=True, primary_key=True)


class ActionCount(NamedTuple):
    """The number of action items assigned to the members of a stakeholder group."""

    stakeholder: str
    actions: int


ACTION, OWNER = table(ActionItem), table(ActionOwner)
IS_SUSPENDED = ACTION.c.suspended_by != ""


def _name_or_dash(name: sa.ColumnElement[str]) -> sa.ColumnElement[str]:
    """Replace an erased name by a dash."""
    return sa.func.coalesce(sa.func.nullif(name, ""), "—")


_OWNERS = (
    sa.select(sa.func.aggregate_strings(_name_or_dash(MEMBERSHIP.c.name), ", "))
    .join_from(OWNER, MEMBERSHIP, MEMBERSHIP.c.id == seat_of(ACTION.c.group_id, OWNER.c.participant))
    .where(OWNER.c.action_id == ACTION.c.id)
    .correlate(ACTION)
)
ACTIONS = sa.select(
    ACTION,
    sa.func.coalesce(_OWNERS.scalar_subquery(), "—").label("assignee_names"),
    _name_or_dash(name_column(ACTION.c.group_id, ACTION.c.opened_by)).label("creator_name"),
    _name_or_dash(name_column(ACTION.c.group_id, ACTION.c.given_by)).label("assigner_name"),
    GROUP.c.zone,
).join(GROUP, GROUP.c.id == ACTION.c.group_id)
_BY_DUE_DATE = (ACTION.c.due_at.is_(None), ACTION.c.due_at, ACTION.c.id)


class ActionItemEvent(NamedTuple):
    """An audit entry that added, ended, reopened or rescheduled an action item."""

    seq: int
    at: datetime
    kind: str
    number: int
    body: str

    @property
    def is_move(self) -> bool:
        """Whether it changed the due date."""
        return self.kind == "action.moved"


_ENDS = {"action.done": Status.DONE, "action.dropped": Status.CANCELLED}
STEPS = (
    sa.select(ENTRY.c.seq, ENTRY.c.at, ENTRY.c.kind, ACTION.c.number, ENTRY.c.body)
    .join_from(
        ACTION, ENTRY, (ENTRY.c.group_id == ACTION.c.group_id) & (ENTRY.c.subject == short_id_in(ACTION, "A"))
    )
    .where(ENTRY.c.kind.in_(("action.added", "action.reopened", "action.moved", *_ENDS)))
)


def as_it_was(action: ActionView, steps: Iterable[ActionItemEvent], at: datetime) -> ActionView:
    """Return an action item with its state and due date at a past time, so that old reports do not change."""
    values: dict[str, Any] = {"state": Status.OPEN, "ended_at": None, "suspended_by": ""}
    for event in sorted(candidate for candidate in steps if candidate.number == action.number):
        if event.at > at and event.is_move:
            before = json.loads(event.body)["facts"].get("from")
            values.setdefault("due_at", before and datetime.fromisoformat(before))
        elif event.at <= at and not event.is_move:
            ended_at = (values["ended_at"] or event.at) if event.kind in _ENDS else None
            values |= {"state": _ENDS.get(event.kind, Status.OPEN), "ended_at": ended_at}
    return action.model_copy(update=values)


def _list_views(session: Session, query: sa.Select[*tuple[Any, ...]], **params: object) -> list[ActionView]:
    return [ActionView.model_validate(row) for row in session.exec(query, params=params).all()]


def by_number(session: Session, group_id: int, number: int) -> ActionView | None:
    """Return the group's action item with this number."""
    query = ACTIONS.where(col(ActionItem.group_id) == group_id, col(ActionItem.number) == number)
    return next(iter(_list_views(session, query)), None)


def find_anywhere(session: Session, key: str) -> ActionView | None:
    """Return the action item with this key, of any group."""
    return next(iter(_list_views(session, ACTIONS.where(col(ActionItem.key) == key))), None)


def view(session: Session, action: ActionItem) -> ActionView:
    """Return an action item as it is now, with names."""
    (view,) = _list_views(session, ACTIONS.where(col(ActionItem.key) == action.key))
    return view


def _select_in_state(group_id: int, state: str) -> sa.Select[*tuple[Any, ...]]:
    return ACTIONS.where(col(ActionItem.group_id) == group_id, col(ActionItem.state) == state)


_LISTED = (
    ACTIONS.where(ACTION.c.group_id == sa.bindparam("group_id"), ACTION.c.state == sa.bindparam("state"))
    .order_by(*_BY_DUE_DATE)
    .limit(sa.bindparam("limit"))
    .offset(sa.bindparam("offset"))
)


def list_action_items(
    session: Session,
    group_id: int,
    state: str,
    most: int,
    skip: int = 0,
    participant: int = 0,
    line: str = "",
    since: datetime | None = None,
) -> list[ActionView]:
    """List action items by due date, optionally filtered by assignee, normalized label or creation time."""
    query = _LISTED
    if participant:
        query = query.where(col(ActionItem.owners).any(col(ActionOwner.participant) == participant))
    if line:
        query = query.where(col(ActionItem.line_folded) == line)
    if since:
        query = query.where(col(ActionItem.opened_at) >= since)
    return _list_views(session, query, group_id=group_id, state=state, limit=most, offset=skip)


def following(session: Session, group_id: int, poll: str, most: int) -> list[ActionView]:
    """List the open action items that follow up a poll, given by its short id."""
    query = _select_in_state(group_id, Status.OPEN).where(col(ActionItem.poll) == poll)
    return _list_views(session, query.order_by(*_BY_DUE_DATE).limit(most))


def added_by(session: Session, group_id: int, state: str, participant: int) -> list[ActionView]:
    """List the action items that a participant added, oldest first."""
    query = _select_in_state(group_id, state).where(col(ActionItem.opened_by) == participant)
    return _list_views(session, query.order_by(col(ActionItem.id)))


def given_since(session: Session, group_id: int, by: int, since: datetime) -> int:
    """Count the action items that a participant added from `since` on, and that are assigned to others."""
    others = col(ActionItem.owners).any(col(ActionOwner.participant) != by)
    added = ActionItem.group_id == group_id, ActionItem.opened_by == by, ActionItem.opened_at >= since
    return session.exec(select(func.count()).select_from(ActionItem).where(*added, others)).one()


def list_overdue(session: Session, group_id: int, state: str, by: datetime, most: int) -> list[ActionView]:
    """List the action items that were due by a given time, earliest first."""
    query = _select_in_state(group_id, state).where(col(ActionItem.due_at) <= by, ~IS_SUSPENDED)
    return _list_views(session, query.order_by(*_BY_DUE_DATE).limit(most))


def dated(session: Session, group_id: int, since: datetime) -> list[ActionView]:
    """List the action items in any state that are due after a given time, earliest first."""
    query = ACTIONS.where(col(ActionItem.group_id) == group_id, col(ActionItem.due_at) > since)
    return _list_views(session, query.order_by(*_BY_DUE_DATE))


def _select_assigned() -> sa.Select[*tuple[Any, ...]]:
    """Select `AssignedActionItem` rows, with the parameters `person_id`, `state`, `since` and `limit`."""
    is_person = (MEMBERSHIP.c.person_id == sa.bindparam("person_id")) & IS_CURRENT
    since = sa.bindparam("since", type_=ACTION.c.given_at.type)
    was_away = sa.exists().where(
        ABSENCE.c.seat_id == MEMBERSHIP.c.id, ABSENCE.c.since <= ACTION.c.given_at, ABSENCE.c.until > since
    )
    is_new = ((ACTION.c.given_at > since) | was_away) & (ACTION.c.given_by != MEMBERSHIP.c.number)
    assigner = MEMBERSHIP.alias()
    assigner_is_member = sa.exists().where(
        assigner.c.group_id == ACTION.c.group_id,
        assigner.c.number == ACTION.c.given_by,
        assigner.c.until.is_(None),
    )
    # Without this subquery, the database would look up the names for every open action item before filtering.
    candidate = ACTION.alias()
    own_ids = (
        sa.select(candidate.c.id)
        .join(MEMBERSHIP, MEMBERSHIP.c.group_id == candidate.c.group_id)
        .join(OWNER, (OWNER.c.action_id == candidate.c.id) & (OWNER.c.participant == MEMBERSHIP.c.number))
        .where(is_person, candidate.c.state == sa.bindparam("state"))
    )
    return (
        ACTIONS.add_columns(
            is_new.label("is_new"), (~assigner_is_member.correlate(ACTION)).label("has_assigner_left")
        )
        .join(MEMBERSHIP, (MEMBERSHIP.c.group_id == ACTION.c.group_id) & is_person)
        .join(OWNER, (OWNER.c.action_id == ACTION.c.id) & (OWNER.c.participant == MEMBERSHIP.c.number))
        .where(ACTION.c.id.in_(own_ids), ACTION.c.state == sa.bindparam("state"), ~IS_SUSPENDED)
        .order_by(*_BY_DUE_DATE)
        .limit(sa.bindparam("limit"))
    )


# The inbox and the notification planner run these, so they are built once. Other queries are built in the call.
_ASSIGNED = _select_assigned()
_ASSIGNED_DUE_OR_NEW = _ASSIGNED.where(
    (ACTION.c.due_at <= sa.bindparam("until")) | _ASSIGNED.selected_columns.is_new
)


def for_person(
    session: Session,
    person_id: int,
    state: str,
    until: datetime,
    since: datetime,
    most: int,
    everything: bool,
) -> list[AssignedAction]:
    """List a person's action items in all their groups, by due date.

    Unless `include_all` is set, only those are listed that are due by `until` or are new. An item is new if someone
    else assigned it after `since`, or during an absence that ended after `since`.
    """
    query = _ASSIGNED if everything else _ASSIGNED_DUE_OR_NEW
    params = {"person_id": person_id, "state": state, "until": until, "since": since, "limit": most}
    return [AssignedAction.model_validate(row) for row in session.exec(query, params=params).all()]


def in_state(state: str) -> sa.Select[Any]:
    """Build the inbox query for action items in this state in the person's groups."""
    return in_own_groups(ACTION, ACTION.c.state == state)


def participants(session: Session, action_id: int) -> list[int]:
    """List the participant numbers of the assignees."""
    query = select(ActionOwner.participant).where(ActionOwner.action_id == action_id)
    return list(session.exec(query.order_by(col(ActionOwner.participant))))


def persons(session: Session, action_id: int) -> list[int]:
    """List the person ids of the assignees who are still members."""
    query = sa.select(MEMBERSHIP.c.person_id).join_from(ACTION, OWNER, OWNER.c.action_id == ACTION.c.id)
    is_assignee = (
        (MEMBERSHIP.c.group_id == ACTION.c.group_id)
        & (MEMBERSHIP.c.number == OWNER.c.participant)
        & IS_CURRENT
    )
    statement = query.join(MEMBERSHIP, is_assignee).where(ACTION.c.id == action_id).order_by(MEMBERSHIP.c.id)
    return list(session.scalars(statement))


def shares(
    session: Session, group_id: int, state: str, since: datetime, until: datetime
) -> list[ActionCount]:
    """Count the action items of each stakeholder group that are in a state, or ended after `since`.

    Those added after `until` are left out.
    """
    query = (
        sa.select(STAKEHOLDER.c.name, sa.func.count(sa.distinct(ACTION.c.id)))
        .join_from(ACTION, OWNER, OWNER.c.action_id == ACTION.c.id)
        .join(MEMBERSHIP, MEMBERSHIP.c.id == seat_of(ACTION.c.group_id, OWNER.c.participant))
        .join(STAKEHOLDER, STAKEHOLDER.c.id == MEMBERSHIP.c.stakeholder_id)
        .where(
            ACTION.c.group_id == group_id,
            (ACTION.c.state == state) | (ACTION.c.ended_at > since),
            ACTION.c.opened_at <= until,
            IS_CURRENT,
        )
        .group_by(STAKEHOLDER.c.id, STAKEHOLDER.c.name, STAKEHOLDER.c.place)
        .order_by(STAKEHOLDER.c.place)
    )
    return [ActionCount(*row) for row in session.exec(query).all()]


# Changes


def to_change(session: Session, action: ActionView, at: datetime) -> ActionItem:
    """Return the row behind a view, marked as changed for calendars. The view stays as it was."""
    row = session.get_one(ActionItem, action.id)
    row.changed_at = at
    row.sequence += 1
    return row


def give(session: Session, action: ActionView, owners: Iterable[int], by: int, at: datetime) -> ActionView:
    """Replace the assignees of an action item."""
    row = to_change(session, action, at)
    row.owners = [ActionOwner(participant=number) for number in owners]
    row.given_by, row.given_at = by, at
    return view(session, row)


# Action items of decisions that no longer apply

_AWAITS_REVIEW = ACTION.c.state == Status.OPEN, IS_SUSPENDED
ANY_SUSPENDED = in_own_groups(ACTION, *_AWAITS_REVIEW)
"""The inbox query for suspended action items in the person's groups."""


def suspend(session: Session, group: int, poll_id: str, decision_key: str) -> int:
    """Suspend the open action items that follow up a poll, given by its short id, and return their number."""
    following = (
        col(ActionItem.group_id) == group,
        col(ActionItem.poll) == poll_id,
        col(ActionItem.ended_at).is_(None),
    )
    return session.exec(update(ActionItem).where(*following).values(suspended_by=decision_key)).rowcount


def resume(session: Session, action: ActionView) -> ActionView:
    """End the suspension of an action item."""
    row = session.get_one(ActionItem, action.id)
    row.suspended_by = ""
    return view(session, row)


def list_suspended(session: Session, group_id: int, decision_key: str) -> list[ActionView]:
    """List the open action items that were suspended with a decision."""
    suspended = ACTION.c.group_id == group_id, ACTION.c.suspended_by == decision_key
    query = ACTIONS.where(*suspended, *_AWAITS_REVIEW).order_by(ACTION.c.number)
    return _list_views(session, query)


def list_decisions_to_review(session: Session, person_id: int, most: int) -> list[str]:
    """List the keys of decisions with suspended action items, in the groups that a person facilitates."""
    own = sa.select(MEMBERSHIP.c.group_id).where(MEMBERSHIP.c.person_id == person_id, IS_FACILITATOR)
    query = sa.select(ACTION.c.suspended_by).where(ACTION.c.group_id.in_(own), *_AWAITS_REVIEW)
    statement = query.group_by(ACTION.c.suspended_by).order_by(sa.func.min(ACTION.c.id)).limit(most)
    return list(session.scalars(statement))
