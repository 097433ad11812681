"""Reading a group's audit log.

The log itself and the quotas include undone entries. The queries that tell what has happened leave them out.
"""

from collections.abc import Collection, Iterator
from datetime import datetime
from typing import Any, NamedTuple

import sqlalchemy as sa
from sqlmodel import col, func, select

from bot.domain.audit_chain import AuditKind, parse_facts
from bot.domain.members import NEW_MEMBER_PERIOD, MemberAccess
from bot.ids import ParticipantNumber
from storage.audit_kinds import LogAudit
from storage.audit_tables import IS_STANDING_CONDITION, AuditEntry, PersonalValue, UndoneEntry
from storage.db.base import (
    get_table,
)
from storage.db.session import Session
from storage.groups.tables import Membership, Participant, is_new_member_condition

READ_BATCH_SIZE = 500
"""How many entries are loaded at a time when a whole log is read."""


def get_undone_numbers(session: Session, group_id: int) -> set[int]:
    """Return the numbers of a group's undone entries."""
    return set(session.exec(select(UndoneEntry.seq).where(UndoneEntry.group_id == group_id)))


def list_standing_entries(
    session: Session, group_id: int, after: int, subjects: Collection[str], kinds: Collection[AuditKind] = ()
) -> list[AuditEntry]:
    """List the entries above the number `after` that have one of the subjects or kinds, oldest first.

    An Undo is left out, as is what it has undone.
    """
    query = select(AuditEntry).where(
        AuditEntry.group_id == group_id,
        AuditEntry.seq > after,
        col(AuditEntry.subject).in_(subjects) | col(AuditEntry.kind).in_(kinds)
        if kinds
        else col(AuditEntry.subject).in_(subjects),
        AuditEntry.kind != LogAudit.UNDONE,
        IS_STANDING_CONDITION,
    )
    return sorted(session.exec(query), key=lambda entry: entry.seq)


def count_recent_member_entries(
    session: Session,
    group_id: int,
    membership: MemberAccess,
    kinds: tuple[AuditKind, ...],
    since: datetime,
    now: datetime,
) -> tuple[int, bool]:
    """Count a member's entries of the given kinds from `since` on, and return whether they are still new at `now`."""
    entry_count = select(func.count()).where(
        AuditEntry.group_id == group_id,
        AuditEntry.actor_number == membership.participant_number,
        AuditEntry.created_at >= since,
        col(AuditEntry.kind).in_(kinds),
    )
    is_recent = sa.exists().where(col(Membership.id) == membership.id, is_new_member_condition(now - NEW_MEMBER_PERIOD))
    count, is_still_new = session.exec(select(entry_count.scalar_subquery(), is_recent)).one()
    return count, is_still_new


def iter_entries(session: Session, group_id: int, after: int = 0) -> Iterator[AuditEntry]:
    """Yield the entries whose number is above `after`, oldest first."""
    query = (
        select(AuditEntry).where(AuditEntry.group_id == group_id, AuditEntry.seq > after).order_by(col(AuditEntry.seq))
    )
    with session.exec(query) as rows:  # Closes the cursor even if the caller stops early.
        yield from rows.yield_per(READ_BATCH_SIZE)


def iter_bodies(session: Session, group_id: int) -> Iterator[sa.Row[int, datetime, str, str, str]]:
    """Yield the `seq`, `created_at`, `kind`, `subject` and `body` of every entry, oldest first, without its changes."""
    table = get_table(AuditEntry)
    query = sa.select(*table.c["seq", "created_at", "kind", "subject", "body"]).where(table.c.group_id == group_id)
    with session.exec(query.order_by(table.c.seq)) as rows:
        for batch in rows.partitions(READ_BATCH_SIZE):
            yield from batch


def list_latest_entries(
    session: Session, group_id: int, short_id: str = "", before: int = 2**31 - 1, limit: int = 10
) -> list[AuditEntry]:
    """List a group's entries whose number is below `before`, newest first, optionally only those about `short_id`."""
    query = select(AuditEntry).where(AuditEntry.group_id == group_id, AuditEntry.seq < before)
    if short_id:
        query = query.where(AuditEntry.subject == short_id)
    return list(session.exec(query.order_by(col(AuditEntry.seq).desc()).limit(limit)))


def list_non_ballot_entries_between(
    session: Session, group_id: int, after: int, before: int, limit: int
) -> list[AuditEntry]:
    """List the entries strictly between two numbers, oldest first. Votes are left out: there may be thousands."""
    is_vote = col(AuditEntry.kind).startswith("ballot.")
    query = select(AuditEntry).where(
        AuditEntry.group_id == group_id,
        AuditEntry.seq > after,
        AuditEntry.seq < before,
        ~is_vote,
        IS_STANDING_CONDITION,
    )
    return list(session.exec(query.order_by(col(AuditEntry.seq)).limit(limit)))


def list_entries_by_number(session: Session, group_id: int, numbers: Collection[int]) -> list[AuditEntry]:
    """List the entries with these sequence numbers, oldest first."""
    query = select(AuditEntry).where(AuditEntry.group_id == group_id, col(AuditEntry.seq).in_(numbers))
    return list(session.exec(query.order_by(col(AuditEntry.seq))))


def list_entries_since(
    session: Session, group_id: int, kinds: Collection[AuditKind], since: datetime
) -> list[AuditEntry]:
    """List the entries of some kinds after a given time, oldest first."""
    in_group = col(AuditEntry.group_id) == group_id
    # Entries are in order of time, so the older ones need not be read.
    earlier = select(AuditEntry.seq).where(in_group, AuditEntry.created_at <= since).correlate(None)
    last_earlier = earlier.order_by(col(AuditEntry.seq).desc()).limit(1).scalar_subquery()
    query = select(AuditEntry).where(
        in_group,
        col(AuditEntry.seq) > func.coalesce(last_earlier, 0),
        col(AuditEntry.kind).in_(kinds),
        IS_STANDING_CONDITION,
    )
    return list(session.exec(query.order_by(col(AuditEntry.seq))))


def find_latest_of_kind(session: Session, group_id: int, short_id: str, kind: AuditKind) -> AuditEntry | None:
    """Return the newest entry of a kind about a short id."""
    query = select(AuditEntry).where(
        AuditEntry.group_id == group_id, AuditEntry.subject == short_id, AuditEntry.kind == kind, IS_STANDING_CONDITION
    )
    return session.exec(query.order_by(col(AuditEntry.seq).desc()).limit(1)).first()


def find_actor_number(
    session: Session, group_id: int, short_id: str, kinds: Collection[AuditKind]
) -> ParticipantNumber | None:
    """Return the participant who caused the newest entry of some kinds about a short id, or None if nobody did."""
    actors = list_actors(session, [(group_id, short_id)], kinds)
    return actors[-1][1] if actors else None


def list_actors(
    session: Session, subjects: Collection[tuple[int, str]], kinds: Collection[AuditKind]
) -> list[tuple[tuple[int, str], ParticipantNumber | None]]:
    """List the subject and actor of the entries of some kinds, oldest first. A subject is a group id and a short id."""
    if not subjects:
        return []
    group_ids, short_ids = zip(*subjects, strict=True)
    query = select(AuditEntry.seq, AuditEntry.group_id, AuditEntry.subject, AuditEntry.actor_number).where(
        col(AuditEntry.group_id).in_(set(group_ids)),
        col(AuditEntry.subject).in_(short_ids),
        col(AuditEntry.kind).in_(kinds),
        IS_STANDING_CONDITION,
    )
    rows = sorted(session.exec(query), key=lambda row: row[0])
    return [((group_id, short_id), actor) for _, group_id, short_id, actor in rows if (group_id, short_id) in subjects]


def get_first_entry_times(session: Session, group_id: int, short_ids: Collection[str]) -> dict[str, datetime]:
    """Return when each of some entities first appears in a group's log, by short id."""
    if not short_ids:
        return {}
    query = select(AuditEntry.subject, sa.func.min(AuditEntry.created_at)).where(
        AuditEntry.group_id == group_id, col(AuditEntry.subject).in_(short_ids)
    )
    return dict(session.exec(query.group_by(AuditEntry.subject)).all())


_SYSTEM_ENTRY_COUNT = select(func.count()).where(
    AuditEntry.group_id == sa.bindparam("group_id"),
    col(AuditEntry.actor_number).is_(None),
    AuditEntry.created_at > sa.bindparam("since"),
    AuditEntry.kind == sa.bindparam("kind"),
)


def count_system_entries(session: Session, group_id: int, kind: AuditKind, since: datetime) -> int:
    """Count the system's entries of a kind after a given time."""
    return session.exec(_SYSTEM_ENTRY_COUNT, params={"group_id": group_id, "kind": kind, "since": since}).one()


def find_by_hash(session: Session, group_id: int, hash: str) -> AuditEntry | None:
    """Return the group's entry with this hash."""
    return session.exec(
        select(AuditEntry).where(AuditEntry.group_id == group_id, AuditEntry.hash == hash).limit(1)
    ).first()


def get_facts(session: Session, group_id: int, seq: int) -> dict[str, Any]:
    """Return the facts of a committed entry."""
    body = session.exec(select(AuditEntry.body).where(AuditEntry.group_id == group_id, AuditEntry.seq == seq)).one()
    return parse_facts(body)


def get_entry_time(session: Session, group_id: int, seq: int) -> datetime:
    """Return when an entry was written. It must exist."""
    return session.exec(
        select(AuditEntry.created_at).where(AuditEntry.group_id == group_id, AuditEntry.seq == seq)
    ).one()


def find_entry_hash(session: Session, group_id: int, seq: int) -> str | None:
    """Return the stored hash of an entry."""
    return session.exec(select(AuditEntry.hash).where(AuditEntry.group_id == group_id, AuditEntry.seq == seq)).first()


def count_entries(session: Session, group_id: int) -> int:
    """Count a group's stored entries. After tampering, its head may give another number."""
    return session.exec(select(func.count()).where(AuditEntry.group_id == group_id)).one()


def list_lengths_of_changes(session: Session, group_id: int, after: int, limit: int) -> list[int]:
    """List the length of `changes` for the first entries whose number is above `after`."""
    query = select(func.length(AuditEntry.changes)).where(AuditEntry.group_id == group_id, AuditEntry.seq > after)
    return list(session.exec(query.order_by(col(AuditEntry.seq)).limit(limit)))


def get_private_short_ids(
    session: Session,
    group_id: int,
    public_from: datetime,
    among: Collection[str] | None = None,
    withdrawn: Collection[str] = (),
) -> set[str]:
    """Return the short ids of what existed before the group became public, and of what later resulted from it.

    With `among`, only those short ids and their origins are examined, instead of the whole log.
    The `withdrawn` polls count as private whenever they were posted.
    """
    links = _list_links_to_polls(session, group_id, public_from, among)
    examined = None if among is None else set(among)
    while examined is not None and (origins := {poll for _, _, poll in links} - examined):
        examined |= origins
        links += _list_links_to_polls(session, group_id, public_from, origins)
    earlier = select(AuditEntry.subject).where(*_has_subject(group_id, examined), AuditEntry.created_at < public_from)
    private = {*session.exec(earlier.distinct()), *withdrawn}
    for _, subject, poll in sorted(links):
        if poll in private:
            private.add(subject)
    return private


def _list_links_to_polls(
    session: Session, group_id: int, since: datetime, short_ids: Collection[str] | None
) -> list[tuple[int, str, str]]:
    """List the number, the subject and the poll of each entry whose facts name a poll."""
    # Quotes within texts are escaped, so this matches only a real JSON key.
    names_poll = col(AuditEntry.body).contains('"poll":"')
    query = select(AuditEntry.seq, AuditEntry.subject, AuditEntry.body).where(
        *_has_subject(group_id, short_ids), AuditEntry.created_at >= since, names_poll
    )
    return [
        (seq, subject, poll) for seq, subject, body in session.exec(query) if (poll := parse_facts(body).get("poll"))
    ]


def _has_subject(group_id: int, short_ids: Collection[str] | None) -> tuple[sa.ColumnElement[bool], ...]:
    """Build the conditions for a group's entries about some short ids, or about any."""
    subject = col(AuditEntry.subject)
    return col(AuditEntry.group_id) == group_id, subject != "" if short_ids is None else subject.in_(short_ids)


PARTICIPANT_NAME_QUERY = sa.select(col(Participant.name)).where(
    col(Participant.group_id) == sa.bindparam("group_id"), col(Participant.number) == sa.bindparam("number")
)


def get_participant_name(session: Session, group_id: int, participant: ParticipantNumber | None) -> str:
    """Return a participant's name, or "" if there is no such participant or their name was erased."""
    rows = session.read_all(PARTICIPANT_NAME_QUERY, group_id=group_id, number=participant) if participant else ()
    return rows[0].name if rows else ""


def get_participant_names(session: Session, group_id: int) -> dict[ParticipantNumber, str]:
    """Return the participants' names by number."""
    query = select(Participant.number, Participant.name).where(Participant.group_id == group_id)
    return dict(session.exec(query).all())


def find_personal_value(session: Session, group_id: int, seq: int, field: str) -> str | None:
    """Return a personal value of an entry, or None once it is erased."""
    query = select(PersonalValue.value).where(
        PersonalValue.group_id == group_id, PersonalValue.seq == seq, PersonalValue.field == field
    )
    return session.exec(query).first()


class HashedValue(NamedTuple):
    """A personal value, and the body of the entry that holds its hash."""

    seq: int
    field: str
    salt: str
    value: str
    body: str


def iter_personal_values(session: Session, group_id: int, after: int = 0) -> Iterator[HashedValue]:
    """Yield the remaining personal values of the entries whose number is above `after`, oldest first."""
    entry = (col(AuditEntry.group_id) == PersonalValue.group_id) & (col(AuditEntry.seq) == PersonalValue.seq)
    columns = (
        col(PersonalValue.seq),
        col(PersonalValue.field),
        col(PersonalValue.salt),
        col(PersonalValue.value),
        col(AuditEntry.body),
    )
    query = sa.select(*columns).join_from(PersonalValue, AuditEntry, entry)
    statement = query.where(col(PersonalValue.group_id) == group_id, col(PersonalValue.seq) > after).order_by(
        col(PersonalValue.seq)
    )
    with session.exec(statement) as rows:  # Closes the cursor even if the caller stops early.
        yield from (HashedValue(*row) for row in rows.yield_per(READ_BATCH_SIZE))
