"""Erasing a person: their rows are deleted or emptied, according to the marks of `personal_column`.

Their memberships remain under pseudonyms, each with a new, anonymous person. It all happens in one
transaction, after the caller has reassigned their turns and action items.
"""

from collections.abc import Collection, Iterator, Mapping
from datetime import datetime, timedelta

import sqlalchemy as sa

from storage.account import contributions, erased_accounts, personal_data
from storage.account.personal_data import (
    Condition,
    belongs_to_person,
    list_person_columns,
    list_personal_text_columns,
    refers_to_person,
)
from storage.action_items import ACTION_ITEM
from storage.audit import AUDIT_ENTRY, PERSONAL_VALUE
from storage.db.base import (
    EPOCH,
    make_synchronized_delete,
    make_synchronized_update,
    metadata,
    short_id_column,
)
from storage.db.session import Session
from storage.engine import idempotency, vault
from storage.engine.outbox import JOB, OUTBOX, OutboxState
from storage.groups.tables import ACCOUNT, MEMBERSHIP, PERSON
from storage.members import people
from storage.polls import personnel
from storage.polls.ballots import BALLOT
from storage.polls.polls import POLL
from storage.polls.voter_rolls import ROLL_ENTRY

CARD_TABLE_PREFIXES = {POLL: "P", ACTION_ITEM: "A"}
"""The tables whose cards can show names, with the prefix of their short ids."""
CHOICES_SHOWN_WITH_NAME = ("object", "step-8", "sign", "organisation")
"""The choices that a poll's card shows with a name."""


def erase_person(
    session: Session,
    person_id: int,
    pseudonyms: Mapping[tuple[int, int], str],
    removed_from: Collection[int],
    now: datetime,
    new_key: str,
    *,
    is_requested: bool = True,
) -> None:
    """Erase a person, so that no stored data identifies them.

    Args:
        session: The transaction.
        person_id: The person.
        pseudonyms: The new names of their memberships, by group id and participant number.
        removed_from: The ids of the groups that had removed them.
        now: The current time.
        new_key: A random key, for `erased_accounts.add_erased_accounts`.
        is_requested: Whether they requested it. Only then do imports skip their accounts.
    """
    session.write_deferred()
    session.should_wake_scheduler = True
    # Any stored reply, to anybody, may contain their name.
    idempotency.clear_replies(session, EPOCH, now + timedelta(days=1))
    accounts, participations = (
        personal_data.list_person_accounts(session, person_id),
        personal_data.list_participations(session, person_id),
    )
    _refresh_cards(session, _select_cards_with_name(person_id))
    for account in accounts:
        session.exec(
            make_synchronized_delete(OUTBOX).where(
                OUTBOX.c.address == personal_data.get_private_outbox_address(account)
            )
        )
        vault.delete_in_all_namespaces(session, str(account))
    for participation in participations:
        _refresh_cards(session, _select_cards_with_text(participation.group_id, participation.participant))
        _erase_results(session, participation.group_id, participation.participant)
        contributions.erase_contributions(session, participation.group_id, participation.participant)
    # Everything else is found by the person and their accounts, so these go last.
    for table in reversed(metadata.sorted_tables):
        if table not in (ACCOUNT, PERSON):
            _erase_rows(session, table, person_id)
    person = people.find_person(session, person_id)
    for (group_id, number), pseudonym in pseudonyms.items():
        anonymous_id = people.add_placeholder_person(
            session, "", now, timezone=(person.timezone or person.platform_timezone) if person else ""
        )
        theirs = (
            MEMBERSHIP.c.person_id == person_id,
            MEMBERSHIP.c.group_id == group_id,
            MEMBERSHIP.c.number == number,
        )
        session.exec(
            make_synchronized_update(MEMBERSHIP).where(*theirs).values(person_id=anonymous_id, name=pseudonym)
        )
        personnel.erase_name(session, group_id, number, pseudonym)
        erase_unneeded_attributes(session, group_id)
    erased_accounts.add_erased_accounts(session, accounts, removed_from, new_key, erased=is_requested)
    for table in (ACCOUNT, PERSON):
        _erase_rows(session, table, person_id)


def _erase_rows(session: Session, table: sa.Table, person_id: int) -> None:
    """Delete a person's rows of a table, with their jobs, and empty the personal texts of rows that are kept."""
    references = list_person_columns(table)
    if deleted := [
        refers_to_person(column, person_id)
        for column in references
        if not column.info["personal"].survives_erasure
    ]:
        if "key" in table.c:
            keys = sa.select(table.c.key).where(sa.or_(*deleted))
            session.exec(make_synchronized_delete(JOB).where(JOB.c.subject.in_(keys)))
        session.exec(make_synchronized_delete(table).where(sa.or_(*deleted)))
    if references and (empty := {column.name: "" for column in list_personal_text_columns(table)}):
        session.exec(make_synchronized_update(table).where(belongs_to_person(table, person_id)).values(empty))


def _erase_results(session: Session, group_id: int, number: int) -> None:
    """Empty the results of action items that a participant typed. The action items belong to the group."""
    action = short_id_column(ACTION_ITEM, CARD_TABLE_PREFIXES[ACTION_ITEM])
    has_value = (PERSONAL_VALUE.c.group_id == AUDIT_ENTRY.c.group_id) & (
        PERSONAL_VALUE.c.seq == AUDIT_ENTRY.c.seq
    )
    theirs = (
        sa.exists()
        .where(
            AUDIT_ENTRY.c.group_id == group_id,
            AUDIT_ENTRY.c.actor_number == number,
            AUDIT_ENTRY.c.subject == action,
        )
        .where(has_value, PERSONAL_VALUE.c.value == ACTION_ITEM.c.result)
    )
    session.exec(
        make_synchronized_update(ACTION_ITEM)
        .where(ACTION_ITEM.c.group_id == group_id, theirs)
        .values(result="")
    )


# Data that open polls still need


def erase_unneeded_attributes(session: Session, group_id: int) -> None:
    """Empty the regions, affiliations and time zones of a group's erased people, once no open poll needs them."""
    _erase_from_rolls(session, group_id)
    _erase_timezones(session, group_id)


def _erase_from_rolls(session: Session, group_id: int) -> None:
    ended = sa.select(POLL.c.id).where(POLL.c.group_id == group_id, POLL.c.ended_at.is_not(None))
    anonymous = (
        sa.select(MEMBERSHIP.c.id)
        .join(PERSON, PERSON.c.id == MEMBERSHIP.c.person_id)
        .where(MEMBERSHIP.c.group_id == group_id, PERSON.c.name == "")
    )
    rows = ROLL_ENTRY.c.poll_id.in_(ended), ROLL_ENTRY.c.membership_id.in_(anonymous)
    session.exec(make_synchronized_update(ROLL_ENTRY).where(*rows).values(region="", affiliation=""))


def _erase_timezones(session: Session, group_id: int) -> None:
    # An availability poll counts by time zone.
    is_needed = sa.exists().where(
        MEMBERSHIP.c.person_id == PERSON.c.id,
        ROLL_ENTRY.c.membership_id == MEMBERSHIP.c.id,
        POLL.c.id == ROLL_ENTRY.c.poll_id,
        POLL.c.method == "availability",
        POLL.c.ended_at.is_(None),
    )
    of_group = PERSON.c.id.in_(sa.select(MEMBERSHIP.c.person_id).where(MEMBERSHIP.c.group_id == group_id))
    session.exec(
        make_synchronized_update(PERSON).where(PERSON.c.name == "", of_group, ~is_needed).values(timezone="")
    )


# Cards


def _select_cards_with_name(person_id: int) -> list[sa.Select[str]]:
    """Return queries for the keys of the cards that may show a person's name."""
    # Cards show only these ballots by name. With all others, a hundred cards would be edited for nothing.
    ballots = sa.select(BALLOT.c.poll_id).where(
        belongs_to_person(BALLOT, person_id), BALLOT.c.choice.in_(CHOICES_SHOWN_WITH_NAME)
    )
    queries = [sa.select(POLL.c.key).where(POLL.c.id.in_(ballots))]
    for table in metadata.tables.values():
        if any(not column.foreign_keys for column in list_person_columns(table)):
            queries += _select_cards(table, belongs_to_person(table, person_id))
    return queries


def _select_cards(table: sa.Table, rows: Condition) -> Iterator[sa.Select[str]]:
    """Yield queries for the keys of the cards that show these rows: their own, or those of their parents."""
    if "key" in table.c:
        yield sa.select(table.c.key).where(rows)
    if table in CARD_TABLE_PREFIXES:
        return
    for key in table.foreign_keys:
        if key.column.table is not table:
            yield from _select_cards(key.column.table, key.column.in_(sa.select(key.parent).where(rows)))


def _select_cards_with_text(group_id: int, number: int) -> list[sa.Select[str]]:
    """Return queries for the keys of the cards that may show a participant's text, such as a reason to extend."""
    subjects = sa.select(contributions.select_audit_subjects(group_id, number).cte("about"))
    return [
        sa.select(table.c.key).where(
            table.c.group_id == group_id, short_id_column(table, prefix).in_(subjects)
        )
        for table, prefix in CARD_TABLE_PREFIXES.items()
    ]


def _refresh_cards(session: Session, keys: list[sa.Select[str]]) -> None:
    state = sa.case((OUTBOX.c.state == OutboxState.SENT, OutboxState.PENDING), else_=OUTBOX.c.state)
    cards = make_synchronized_update(OUTBOX).where(
        OUTBOX.c.is_card, OUTBOX.c.subject.in_(sa.union_all(*keys))
    )
    session.exec(cards.values(is_stale=True, state=state))
