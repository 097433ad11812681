"""Finding and exporting a person's data in every table, by the marks of `personal_column`."""

import json
from collections.abc import Iterator, Mapping
from datetime import datetime
from typing import Any

import sqlalchemy as sa
from sqlmodel import col, select

from bot.addresses import AccountRef, ChannelRef
from bot.frozen import frozen
from bot.i18n import Text
from bot.models import audit_chain
from storage.account import contributions
from storage.db.base import metadata, short_id_in
from storage.db.session import Session
from storage.engine.outbox import OUTBOX
from storage.groups.tables import ACCOUNT, GROUP, HAS_ADDRESS, MEMBERSHIP, PERSON, AccountRow
from storage.polls.ballots import BALLOT, is_withheld
from storage.polls.polls import POLL

Condition = sa.ColumnElement[bool]
INTERNAL = frozenset(
    {
        "id",
        "key",
        "hash",
        "normalized_name",
        "normalized_term",
        "normalized_label",
        "normalized_organization",
        "rules",
        "result",
    }
)
"""Columns that are not exported: they identify the row, repeat another column for searching, or are the group's."""
NAMED = {
    "group": "",
    "stakeholder": "",
    "poll": "P",
    "decision": "D",
    "objection": "O",
    "action_item": "A",
    "rotation": "R",
    "turn": "T",
}
"""The prefix of the short id by which a reference such as `poll_id` is exported. If empty, the name is used."""


@frozen
class Holding:
    """One exported row, as JSON. `title` describes such rows to the person."""

    table: str
    title: Text
    row: str


@frozen
class Part:
    """A person's current or former participant number in a group. Joining with two accounts gives two."""

    group_id: int
    group: str
    number: int


# Finding the rows of a person in any table


def naming(table: sa.Table) -> list[sa.Column[Any]]:
    """List the marked columns of a table that refer to a person."""
    return [column for column in table.c if "personal" in column.info and _is_reference(column)]


def texts(table: sa.Table) -> list[sa.Column[Any]]:
    """List the marked columns of a table that hold personal text."""
    return [column for column in table.c if "personal" in column.info and not _is_reference(column)]


def _is_reference(column: sa.Column[Any]) -> bool:
    return isinstance(column.type, sa.Integer) or column.name == "account"


def is_theirs(table: sa.Table, person_id: int) -> Condition:
    """Return the condition that any marked column of a row refers to a person."""
    return sa.or_(*(names_them(column, person_id) for column in naming(table)))


def names_them(column: sa.Column[Any], person_id: int) -> Condition:
    """Return the condition that a column refers to a person: directly, or by a membership, account or number."""
    if column.table is PERSON:
        return column == person_id
    for key in column.foreign_keys:
        if key.column.table is PERSON:
            return column == person_id
        theirs = column.in_(sa.select(key.column).where(is_theirs(key.column.table, person_id)))
        if key.column.table is MEMBERSHIP and "poll_id" in column.table.primary_key.columns:
            # Votes have no index by membership, which would slow each down. They are found by their polls.
            polls = sa.select(POLL.c.id).join(MEMBERSHIP, MEMBERSHIP.c.group_id == POLL.c.group_id)
            return theirs & column.table.c.poll_id.in_(
                polls.where(MEMBERSHIP.c.person_id == person_id).correlate(None)
            )
        return theirs
    if column.name == "account":
        return column.in_(sa.select(ACCOUNT.c.ref).where(ACCOUNT.c.person_id == person_id))
    membership = MEMBERSHIP.alias()
    is_them = (membership.c.person_id == person_id) & (membership.c.number == column)
    # Here and below, automatic correlation would reach only the directly enclosing query.
    return (
        sa.exists()
        .where(is_them, membership.c.group_id == _group_of(column.table))
        .correlate_except(membership)
    )


def _group_of(table: sa.Table) -> sa.ColumnElement[int]:
    """Return an expression for the group id of a row, or of its parent row."""
    if "group_id" in table.c:
        return table.c.group_id
    key = next(key for key in table.foreign_keys if "group_id" in key.column.table.c)
    parent = key.column.table.alias()
    group = sa.select(parent.c.group_id).where(parent.c[key.column.name] == key.parent)
    return group.correlate_except(parent).scalar_subquery()


# The person's accounts and groups


def accounts(session: Session, person_id: int) -> list[AccountRef]:
    """List a person's accounts, the oldest first."""
    query = select(AccountRow.ref).where(AccountRow.person_id == person_id).order_by(col(AccountRow.id))
    return [AccountRef.parse(ref) for ref in session.exec(query).all()]


def mailed(session: Session, person_id: int) -> list[int]:
    """List the ids of a person's accounts that have an email address. Only the web adapter can decrypt it."""
    return list(session.exec(select(AccountRow.id).where(AccountRow.person_id == person_id, HAS_ADDRESS)))


def parts(session: Session, person_id: int) -> list[Part]:
    """List a person's participant numbers in their current and former groups, by group id."""
    query = sa.select(MEMBERSHIP.c.group_id, GROUP.c.name, MEMBERSHIP.c.number).join(
        GROUP, GROUP.c.id == MEMBERSHIP.c.group_id
    )
    own = query.where(MEMBERSHIP.c.person_id == person_id).distinct()
    statement = own.order_by(MEMBERSHIP.c.group_id, MEMBERSHIP.c.number)
    return [Part(*row) for row in session.exec(statement).all()]


def conversation(account: AccountRef) -> str:
    """Return the address of the private conversation with an account."""
    return str(ChannelRef.private(account))


# Export


def all_of(session: Session, person_id: int) -> Iterator[Holding]:
    """Yield everything that is stored about a person, table by table."""
    for table in sorted(metadata.sorted_tables, key=lambda table: table is not PERSON):
        if columns := naming(table):
            title = columns[0].info["personal"].title
            for row in session.exec(_select_exported(table, person_id)).mappings().all():
                yield _holding(table.name, title, dict(row))
    for participation in parts(session, person_id):
        for entry in contributions.deeds(session, participation.group_id, participation.number):
            values = {"group": participation.group, "seq": entry.seq, "at": entry.at, "kind": entry.kind}
            title = Text("what the record says that you did")
            yield _holding("audit_entry", title, {**values, "subject": entry.subject})
        for personal_value in contributions.words(session, participation.group_id, participation.number):
            values = {"group": participation.group, "seq": personal_value.seq, "field": personal_value.field}
            title = Text("your words beside the record")
            yield _holding(
                "personal_value",
                title,
                {**values, "value": personal_value.value, "salt": personal_value.salt},
            )
    for account in accounts(session, person_id):
        query = sa.select(OUTBOX.c.kind, OUTBOX.c.address, OUTBOX.c.state, OUTBOX.c.not_before)
        query = query.where(OUTBOX.c.address == conversation(account)).order_by(OUTBOX.c.id)
        for row in session.exec(query).mappings().all():
            yield _holding("outbox", Text("private messages to you"), dict(row))


def _select_exported(table: sa.Table, person_id: int) -> sa.Select[*tuple[Any, ...]]:
    """Select a person's rows of a table, with the columns labelled as in the export."""
    columns_by_name: dict[str, sa.ColumnElement[Any]] = {}
    for column in table.c:
        target = column.name.removesuffix("_id")
        if column.name.endswith("_id") and target in NAMED:
            columns_by_name[target] = _known_as(column, target).label(target)
        elif not column.foreign_keys and column.name not in INTERNAL:
            columns_by_name[column.name] = column
    theirs = is_theirs(table, person_id)
    if table is BALLOT:
        theirs &= ~is_withheld(BALLOT)
    return sa.select(*columns_by_name.values()).where(theirs).order_by(*table.primary_key.columns)


def _known_as(column: sa.Column[Any], target: str) -> sa.ColumnElement[str]:
    parent = metadata.tables[target].alias()
    identifier = short_id_in(parent, NAMED[target]) if NAMED[target] else parent.c.name
    return sa.select(identifier).where(parent.c.id == column).scalar_subquery()


def _holding(table: str, title: Text, row: Mapping[str, Any]) -> Holding:
    values = {name: _plain(value) for name, value in row.items() if value not in (None, "")}
    return Holding(table, title, json.dumps(values, ensure_ascii=False))


def _plain(value: Any) -> Any:
    return audit_chain.format_timestamp(value) if isinstance(value, datetime) else value
