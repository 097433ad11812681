"""Erasing a person: what is theirs goes or is emptied, as the marks at the columns say.

Their seats stay under a pseudonym, each with a person of its own of whom nothing is known.

It is one transaction. Turns and actions are passed on before.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from datetime import datetime, timedelta
from functools import cache
from typing import TYPE_CHECKING, Any

import sqlalchemy as sa

from storage import answers, vault
from storage.actions import ACTION
from storage.db.base import ALWAYS, metadata, short_id_in
from storage.db.prepared import Prepared, Statement, delete
from storage.db.query import writes
from storage.groups import people
from storage.groups.tables import ACCOUNT, PERSON, SEAT
from storage.outbox import OUTBOX, PENDING, SENT, TIMER
from storage.person import erased_accounts, own_words, personal_data
from storage.person.own_words import ABOUT
from storage.person.personal_data import Condition, is_theirs, names_them, naming, texts
from storage.polls import about_people
from storage.polls.ballots import BALLOT
from storage.polls.polls import POLL
from storage.polls.rolls import ROLL
from storage.record import ENTRY, OPENING

if TYPE_CHECKING:
    from storage.db.transaction import Transaction

CARDS = {POLL: "P", ACTION: "A"}
"""What has cards that may name people, and how its short ids begin."""
BY_NAME = ("object", "step-8", "sign", "organisation")
"""The choices that a poll's card shows with a name."""


def erase(
    tx: Transaction,
    person_id: int,
    pseudonyms: Mapping[tuple[int, int], str],
    removed: Collection[int],
    at: datetime,
    fresh: str,
    *,
    is_asked: bool = True,
) -> None:
    """Nothing leads to the person afterwards. `pseudonyms` are the new names of their seats, by (group id, number).
    `removed` are the groups from which a coordinator had removed them. `fresh` is a new key. Only who
    has asked for it (`is_asked`) is kept off lists."""
    tx.flush()
    tx.promised = True
    # Whatever somebody did lately, the answer may have their name.
    answers.forget_words(tx, ALWAYS, at + timedelta(days=1))
    accounts, parts = personal_data.accounts(tx, person_id), personal_data.parts(tx, person_id)
    _redraw(tx, person_id)
    for account in accounts:
        tx.write(delete(OUTBOX, "address"), address=personal_data.conversation(account))
        vault.forget(tx, str(account))
    for part in parts:
        tx.write(_REDRAW_DEEDS, group=part.group_id, **own_words.marks(part.number))
        _forget_results(tx, part.group_id, part.number)
        own_words.erase(tx, part.group_id, part.number)
    # Everything else is found by the person and their accounts, so these go last.
    for table in reversed(metadata.sorted_tables):
        if table not in (ACCOUNT, PERSON):
            _forget(tx, table, person_id)
    person = people.person(tx, person_id)
    for (group_id, number), pseudonym in pseudonyms.items():
        nobody = people.add_expected(tx, "", at, zone=(person.zone or person.heard_zone) if person else "")
        _give_seats(tx, person_id, group_id, number, nobody, pseudonym)
        about_people.forget_name(tx, group_id, number, pseudonym)
        forget_counted(tx, group_id)
    erased_accounts.add(tx, accounts, removed, fresh, erased=is_asked)
    for table in (ACCOUNT, PERSON):
        _forget(tx, table, person_id)


# What is theirs


def _forget(tx: Transaction, table: sa.Table, person_id: int) -> None:
    for statement in _forgetting(table):
        tx.write(statement, person=person_id)


@cache
def _forgetting(table: sa.Table) -> tuple[Prepared[Any], ...]:
    """Rows go, with what was promised about them; of rows that the group keeps the personal texts are emptied."""
    person = sa.bindparam("person", type_=sa.Integer)
    statements: list[Statement] = []
    going = [names_them(column, person) for column in naming(table) if not column.info["personal"].kept]
    if going:
        doomed = sa.or_(*going)
        if "key" in table.c:
            keys = sa.select(table.c.key).where(doomed)
            statements.append(sa.delete(TIMER).where(TIMER.c.subject.in_(keys)))
        statements.append(sa.delete(table).where(doomed))
    if naming(table) and texts(table):
        empty = dict.fromkeys(texts(table), sa.literal(""))
        statements.append(sa.update(table).where(is_theirs(table, person)).values(empty))
    return tuple(map(Prepared, statements))


@writes
def _forget_results(group: int, number: int) -> Statement:
    """What came of an action stands beside it as they typed it. The action itself is the group's."""
    action = short_id_in(ACTION, CARDS[ACTION])
    typed = (OPENING.c.group_id == ENTRY.c.group_id) & (OPENING.c.seq == ENTRY.c.seq)
    theirs = (
        sa.exists()
        .where(ENTRY.c.group_id == group, ENTRY.c.by == number, ENTRY.c.subject == action)
        .where(typed, OPENING.c.value == ACTION.c.result)
    )
    return sa.update(ACTION).where(ACTION.c.group_id == group, theirs).values(result=sa.literal(""))


# Their seats


@writes
def _give_seats(person: int, group: int, number: int, nobody: int, pseudonym: str) -> Statement:
    theirs = SEAT.c.person_id == person, SEAT.c.group_id == group, SEAT.c.number == number
    return sa.update(SEAT).where(*theirs).values(person_id=nobody, name=pseudonym)


# What polls count by


def forget_counted(tx: Transaction, group_id: int) -> None:
    """What polls counted by, of people who were erased, is needed no more where these polls are over."""
    _forget_rolls(tx, group_id)
    _forget_zones(tx, group_id)


@writes
def _forget_rolls(group: int) -> Statement:
    over = sa.select(POLL.c.id).where(POLL.c.group_id == group, POLL.c.ended_at.is_not(None))
    nobodys = (
        sa.select(SEAT.c.id)
        .join(PERSON, PERSON.c.id == SEAT.c.person_id)
        .where(SEAT.c.group_id == group, PERSON.c.name == sa.literal(""))
    )
    rows = ROLL.c.poll_id.in_(over), ROLL.c.seat_id.in_(nobodys)
    return sa.update(ROLL).where(*rows).values(region=sa.literal(""), affiliation=sa.literal(""))


@writes
def _forget_zones(group: int) -> Statement:
    """A poll that looks for a time to meet counts by them."""
    counts = sa.exists().where(
        SEAT.c.person_id == PERSON.c.id,
        ROLL.c.seat_id == SEAT.c.id,
        POLL.c.id == ROLL.c.poll_id,
        POLL.c.method == sa.literal("availability"),
        POLL.c.ended_at.is_(None),
    )
    of_group = PERSON.c.id.in_(sa.select(SEAT.c.person_id).where(SEAT.c.group_id == group))
    nobody = PERSON.c.name == sa.literal("")
    return sa.update(PERSON).where(nobody, of_group, ~counts).values(zone=sa.literal(""))


# Cards


@writes
def _redraw(person_id: int) -> Statement:
    """The cards that may show the name."""
    # Cards show only these ballots by name. With all others, a hundred cards would be edited for nothing.
    ballots = sa.select(BALLOT.c.poll_id).where(
        is_theirs(BALLOT, person_id), BALLOT.c.choice.in_([sa.literal(choice) for choice in BY_NAME])
    )
    queries = [sa.select(POLL.c.key).where(POLL.c.id.in_(ballots))]
    for table in metadata.tables.values():
        if any(not column.foreign_keys for column in naming(table)):
            queries += _cards(table, is_theirs(table, person_id))
    return _stale(sa.union_all(*queries))


def _cards(table: sa.Table, rows: Condition) -> Iterator[sa.Select[tuple[str]]]:
    """The keys of the cards that show these rows: their own, or those of what they belong to."""
    if "key" in table.c:
        yield sa.select(table.c.key).where(rows)
    if table in CARDS:
        return
    for key in table.foreign_keys:
        if key.column.table is not table:
            yield from _cards(key.column.table, key.column.in_(sa.select(key.parent).where(rows)))


def _stale(keys: sa.CompoundSelect[tuple[str]]) -> sa.Update:
    state = sa.case((OUTBOX.c.state == SENT, PENDING), else_=OUTBOX.c.state)
    return sa.update(OUTBOX).where(OUTBOX.c.card, OUTBOX.c.subject.in_(keys)).values(stale=True, state=state)


def _done_about(table: sa.Table, letter: str) -> sa.Select[tuple[str]]:
    in_group = table.c.group_id == sa.bindparam("group", type_=sa.Integer)
    return sa.select(table.c.key).where(in_group, short_id_in(table, letter).in_(sa.select(ABOUT.c.subject)))


# They may show what the person wrote: why they extended a poll that somebody else had opened, and the like.
_REDRAW_DEEDS = Prepared(
    _stale(sa.union_all(*(_done_about(table, letter) for table, letter in CARDS.items())))
)
