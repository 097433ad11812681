"""Erasing a person: their rows are deleted or emptied, according to the marks of `personal_column`.

Their memberships remain under pseudonyms, each with a new, anonymous person. It all happens in one
transaction, after the caller has reassigned their turns and action items.
"""

from collections.abc import Collection, Iterator, Mapping
from datetime import datetime, timedelta

import sqlalchemy as sa

from storage.account import contributions, erased_accounts, personal_data
from storage.account.personal_data import Condition, is_theirs, names_them, naming, texts
from storage.action_items import ACTION
from storage.audit import ENTRY, OPENING
from storage.db.base import ALWAYS, make_delete, make_update, metadata, short_id_in
from storage.db.session import Session
from storage.engine import idempotency, vault
from storage.engine.outbox import OUTBOX, TIMER, OutboxState
from storage.groups.tables import ACCOUNT, MEMBERSHIP, PERSON
from storage.members import people
from storage.polls import personnel
from storage.polls.ballots import BALLOT
from storage.polls.polls import POLL
from storage.polls.voter_rolls import ROLL

CARDS = {POLL: "P", ACTION: "A"}
"""The tables whose cards can show names, with the prefix of their short ids."""
BY_NAME = ("object", "step-8", "sign", "organisation")
"""The choices that a poll's card shows with a name."""


def erase(
    session: Session,
    person_id: int,
    pseudonyms: Mapping[tuple[int, int], str],
    removed: Collection[int],
    at: datetime,
    fresh: str,
    *,
    is_asked: bool = True,
) -> None:
    """Erase a person, so that no stored data identifies them.

    Args:
        session: The transaction.
        person_id: The person.
        pseudonyms: The new names of their memberships, by group id and participant number.
        removed_from: The ids of the groups that had removed them.
        now: The current time.
        new_key: A random key, for `erased_accounts.add`.
        is_requested: Whether they requested it. Only then do imports skip their accounts.
    """
    session.write_deferred()
    session.promised = True
    # Any stored reply, to anybody, may contain their name.
    idempotency.forget_words(session, ALWAYS, at + timedelta(days=1))
    accounts, participations = (
        personal_data.accounts(session, person_id),
        personal_data.parts(session, person_id),
    )
    _redraw_cards(session, _select_cards_with_name(person_id))
    for account in accounts:
        session.exec(make_delete(OUTBOX).where(OUTBOX.c.address == personal_data.conversation(account)))
        vault.forget(session, str(account))
    for participation in participations:
        _redraw_cards(session, _select_cards_with_text(participation.group_id, participation.number))
        _erase_results(session, participation.group_id, participation.number)
        contributions.erase(session, participation.group_id, participation.number)
    # Everything else is found by the person and their accounts, so these go last.
    for table in reversed(metadata.sorted_tables):
        if table not in (ACCOUNT, PERSON):
            _erase_rows(session, table, person_id)
    person = people.find_person(session, person_id)
    for (group_id, number), pseudonym in pseudonyms.items():
        anonymous_id = people.add_expected(
            session, "", at, zone=(person.zone or person.heard_zone) if person else ""
        )
        theirs = (
            MEMBERSHIP.c.person_id == person_id,
            MEMBERSHIP.c.group_id == group_id,
            MEMBERSHIP.c.number == number,
        )
        session.exec(make_update(MEMBERSHIP).where(*theirs).values(person_id=anonymous_id, name=pseudonym))
        personnel.forget_name(session, group_id, number, pseudonym)
        forget_counted(session, group_id)
    erased_accounts.add(session, accounts, removed, fresh, erased=is_asked)
    for table in (ACCOUNT, PERSON):
        _erase_rows(session, table, person_id)


def _erase_rows(session: Session, table: sa.Table, person_id: int) -> None:
    """Delete a person's rows of a table, with their jobs, and empty the personal texts of rows that are kept."""
    references = naming(table)
    if deleted := [
        names_them(column, person_id) for column in references if not column.info["personal"].kept
    ]:
        if "key" in table.c:
            keys = sa.select(table.c.key).where(sa.or_(*deleted))
            session.exec(make_delete(TIMER).where(TIMER.c.subject.in_(keys)))
        session.exec(make_delete(table).where(sa.or_(*deleted)))
    if references and (empty := {column.name: "" for column in texts(table)}):
        session.exec(make_update(table).where(is_theirs(table, person_id)).values(empty))


def _erase_results(session: Session, group: int, number: int) -> None:
    """Empty the results of action items that a participant typed. The action items belong to the group."""
    action = short_id_in(ACTION, CARDS[ACTION])
    has_value = (OPENING.c.group_id == ENTRY.c.group_id) & (OPENING.c.seq == ENTRY.c.seq)
    theirs = (
        sa.exists()
        .where(ENTRY.c.group_id == group, ENTRY.c.by == number, ENTRY.c.subject == action)
        .where(has_value, OPENING.c.value == ACTION.c.result)
    )
    session.exec(make_update(ACTION).where(ACTION.c.group_id == group, theirs).values(result=""))


# Data that open polls still need


def forget_counted(session: Session, group_id: int) -> None:
    """Empty the regions, affiliations and time zones of a group's erased people, once no open poll needs them."""
    _erase_from_rolls(session, group_id)
    _erase_zones(session, group_id)


def _erase_from_rolls(session: Session, group: int) -> None:
    ended = sa.select(POLL.c.id).where(POLL.c.group_id == group, POLL.c.ended_at.is_not(None))
    anonymous = (
        sa.select(MEMBERSHIP.c.id)
        .join(PERSON, PERSON.c.id == MEMBERSHIP.c.person_id)
        .where(MEMBERSHIP.c.group_id == group, PERSON.c.name == "")
    )
    rows = ROLL.c.poll_id.in_(ended), ROLL.c.seat_id.in_(anonymous)
    session.exec(make_update(ROLL).where(*rows).values(region="", affiliation=""))


def _erase_zones(session: Session, group: int) -> None:
    # An availability poll counts by time zone.
    is_needed = sa.exists().where(
        MEMBERSHIP.c.person_id == PERSON.c.id,
        ROLL.c.seat_id == MEMBERSHIP.c.id,
        POLL.c.id == ROLL.c.poll_id,
        POLL.c.method == "availability",
        POLL.c.ended_at.is_(None),
    )
    of_group = PERSON.c.id.in_(sa.select(MEMBERSHIP.c.person_id).where(MEMBERSHIP.c.group_id == group))
    session.exec(make_update(PERSON).where(PERSON.c.name == "", of_group, ~is_needed).values(timezone=""))


# Cards


def _select_cards_with_name(person_id: int) -> list[sa.Select[str]]:
    """Return queries for the keys of the cards that may show a person's name."""
    # Cards show only these ballots by name. With all others, a hundred cards would be edited for nothing.
    ballots = sa.select(BALLOT.c.poll_id).where(is_theirs(BALLOT, person_id), BALLOT.c.choice.in_(BY_NAME))
    queries = [sa.select(POLL.c.key).where(POLL.c.id.in_(ballots))]
    for table in metadata.tables.values():
        if any(not column.foreign_keys for column in naming(table)):
            queries += _select_cards(table, is_theirs(table, person_id))
    return queries


def _select_cards(table: sa.Table, rows: Condition) -> Iterator[sa.Select[str]]:
    """Yield queries for the keys of the cards that show these rows: their own, or those of their parents."""
    if "key" in table.c:
        yield sa.select(table.c.key).where(rows)
    if table in CARDS:
        return
    for key in table.foreign_keys:
        if key.column.table is not table:
            yield from _select_cards(key.column.table, key.column.in_(sa.select(key.parent).where(rows)))


def _select_cards_with_text(group_id: int, number: int) -> list[sa.Select[str]]:
    """Return queries for the keys of the cards that may show a participant's text, such as a reason to extend."""
    subjects = sa.select(contributions.select_subjects(group_id, number).cte("about"))
    return [
        sa.select(table.c.key).where(table.c.group_id == group_id, short_id_in(table, prefix).in_(subjects))
        for table, prefix in CARDS.items()
    ]


def _redraw_cards(session: Session, keys: list[sa.Select[str]]) -> None:
    state = sa.case((OUTBOX.c.state == OutboxState.SENT, OutboxState.PENDING), else_=OUTBOX.c.state)
    cards = make_update(OUTBOX).where(OUTBOX.c.card, OUTBOX.c.subject.in_(sa.union_all(*keys)))
    session.exec(cards.values(is_stale=True, state=state))
