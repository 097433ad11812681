"""The erasures that a backup lacks, as the database that it replaces knows them.

People are matched by their place in each group, and never by an address, because somebody may have returned under the
same address after an earlier erasure. The replaced database may be damaged or not yet migrated, so it is opened
read-only, and only columns that every release has are read.
"""

import sqlite3
from collections import defaultdict
from collections.abc import Mapping, Sequence
from datetime import datetime
from pathlib import Path
from typing import Any, NamedTuple

import sqlalchemy as sa
from sqlmodel import col, select

from bot.frozen import frozen
from bot.ids import MembershipId, PersonId
from storage.account.erased_accounts import ErasedAccount, ErasureSecret, GroupErasureMarker, GroupErasureSecret
from storage.audit_kinds import MemberAudit
from storage.audit_tables import AuditEntry
from storage.db.base import Model, get_table
from storage.db.database import Database
from storage.db.session import Session
from storage.db.upsert import insert_or_ignore
from storage.groups.tables import Account, Group, Membership, Person

_MARKER_TABLES = (ErasureSecret, ErasedAccount, GroupErasureSecret, GroupErasureMarker)


@frozen
class LaterErasures:
    """What the replaced database knows. By default it knows nothing."""

    is_requested_by_person: Mapping[PersonId, bool] = frozendict()
    """The backup's people who have been erased since, and whether each asked for it."""
    markers: Mapping[type[Model], Sequence[Mapping[str, Any]]] = frozendict()
    """The rows by which lists skip erased people, including people whom the backup never knew."""
    is_complete: bool = False
    """Whether it continues the history of each of the backup's groups, so that no erasure can be missing."""


class _MembershipState(NamedTuple):
    """A membership, with what tells whether it is the same one in both databases, and whether it was erased."""

    id: MembershipId
    group_id: int
    number: int
    held_since: datetime
    person_id: PersonId
    is_anonymous: bool


def find_later_erasures(backup: Database, replaced: Path) -> LaterErasures:
    """Compare a backup with the SQLite file that it replaces, which may be missing, unreadable or another server's."""
    engine = sa.create_engine(
        "sqlite://",
        creator=lambda: sqlite3.connect(f"{replaced.resolve().as_uri()}?mode=ro", uri=True),
        poolclass=sa.NullPool,
    )
    with backup.read_snapshot() as earlier:
        try:
            with engine.connect() as later:
                return _compare(earlier, later)
        except sa.exc.SQLAlchemyError, ValueError, TypeError:
            return LaterErasures()


def copy_markers(session: Session, erasures: LaterErasures) -> None:
    """Add the replaced database's markers to the backup's."""
    for model, rows in erasures.markers.items():
        if rows:
            key = tuple(get_table(model).primary_key.columns.keys())
            session.exec(insert_or_ignore(session, model, on=key), params=list(rows))


def _compare(earlier: sa.Connection, later: sa.Connection) -> LaterErasures:
    heads = earlier.execute(select(Group.id, Group.key, Group.audit_seq, Group.audit_hash)).all()
    later_keys = dict(later.execute(select(Group.id, Group.key)).all())
    shared = {head.id for head in heads if later_keys.get(head.id) == head.key}
    if not shared:
        return LaterErasures()
    continued = {
        group_id
        for group_id, _, seq, head_hash in heads
        if later.scalar(select(AuditEntry.hash).where(AuditEntry.group_id == group_id, AuditEntry.seq == seq))
        == head_hash
    }
    is_complete = len(continued) == len(heads)
    later_memberships = {state.id: state for state in _list_memberships(later)}
    fates: dict[PersonId, list[_MembershipState | None]] = defaultdict(list)
    for state in _list_memberships(earlier):
        found = later_memberships.get(state.id)
        # After an earlier restore the two histories have parted, and each may have given an id to another newcomer.
        is_same = found and state.group_id in shared and (state.group_id in continued or found[:4] == state[:4])
        if found and is_same and not state.is_anonymous:
            fates[state.person_id].append(found if found.is_anonymous and found.person_id != state.person_id else None)
    own_requests = select(AuditEntry.group_id, AuditEntry.actor_number).where(AuditEntry.kind == MemberAudit.ERASED)
    requested = {(group_id, number) for group_id, number in later.execute(own_requests)}
    erased = dict.fromkeys(_list_vanished_outsiders(earlier, later) if is_complete else (), False)
    for person_id, states in fates.items():
        if all(states):
            erased[person_id] = any((state.group_id, state.number) in requested for state in states if state)
        elif any(states):  # They have unlinked two accounts, and erased one. The other's data must not be lost.
            is_complete = False
    return LaterErasures(erased, _read_markers(later, shared), is_complete)


def _list_memberships(connection: sa.Connection) -> list[_MembershipState]:
    is_anonymous = (col(Person.name) == "") & col(Person.id).not_in(select(Account.person_id))
    columns = (getattr(Membership, name) for name in _MembershipState._fields[:-1])
    query = sa.select(*columns, is_anonymous).join_from(Membership, Person, col(Person.id) == Membership.person_id)
    return [*map(_MembershipState._make, connection.execute(query))]


def _list_vanished_outsiders(earlier: sa.Connection, later: sa.Connection) -> set[PersonId]:
    """List the people of no group whom the later database lacks, with all their accounts. Linking keeps those."""
    accounts = select(Account.id, Account.person_id).where(col(Account.person_id).not_in(select(Membership.person_id)))
    owners = dict(earlier.execute(accounts).all())
    kept = {owners.get(account_id) for account_id in later.scalars(select(Account.id))}
    return {*map(PersonId, set(owners.values()) - kept - set(later.scalars(select(Person.id))))}


def _read_markers(later: sa.Connection, group_ids: set[int]) -> dict[type[Model], list[Mapping[str, Any]]]:
    present = sa.inspect(later).get_table_names()
    return {
        model: [
            dict(row)
            for row in later.execute(sa.select(get_table(model))).mappings()
            if "group_id" not in row or row["group_id"] in group_ids
        ]
        for model in _MARKER_TABLES
        if get_table(model).name in present
    }
