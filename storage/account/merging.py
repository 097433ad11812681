"""Merging two people when their accounts are linked, and separating them again.

Nearly all data belongs to a membership, a participant number or an account, and moves with it unchanged. Only
memberships and the tables in `PER_PERSON_TABLES` refer to the person. A test requires a decision for each new
table that does.
"""

from datetime import datetime

import sqlalchemy as sa
from sqlmodel import col, select

from bot.addresses import AccountRef
from bot.frozen import frozen
from bot.models.members import GroupStatus
from storage.account import linking
from storage.account.change_notices import NOTICE
from storage.account.delivery_log import NOTIFICATION
from storage.account.linking import CODE, LINKED, PART, LinkCode, LinkedAccount, LinkedRow, PartRow
from storage.account.notifications import MAILBOX, TOLD
from storage.account.retention import FORGETTING
from storage.db.base import make_delete, short_id_in
from storage.db.session import Session
from storage.digests.mentions import CALLED
from storage.engine.sent_emails import QUOTA
from storage.groups.tables import GROUP, MEMBERSHIP, ONLY_BY_MAIL, AccountRow, MembershipRow, PersonRow
from storage.members import people
from storage.polls.polls import IS_WHOLE, POLL
from storage.polls.voter_rolls import ROLL

FORGOTTEN = (FORGETTING, MAILBOX, TOLD, CALLED, CODE, NOTICE, NOTIFICATION, QUOTA)
"""Personal settings and state. The first person's rows are kept, and the second's are deleted."""


@frozen
class Double:
    """A group of which both people are current members. `membership_id` is the second person's membership."""

    group: str
    stage: GroupStatus
    seat_id: int


def lock(session: Session, first: int, second: int | None = None) -> None:
    """Lock one or two people and then their groups, in the order of their ids, so that their data cannot change.

    SQLite has only one writer and needs no lock.
    """
    if not session.postgresql:
        return
    ids = [first] if second is None else [first, second]
    persons = select(PersonRow.id).where(col(PersonRow.id).in_(ids)).order_by(col(PersonRow.id))
    session.exec(persons.with_for_update()).all()
    groups = select(MembershipRow.group_id).where(col(MembershipRow.person_id).in_(ids)).distinct()
    for group_id in session.exec(groups.order_by(col(MembershipRow.group_id))).all():
        people.lock_group(session, group_id)


def doubles(session: Session, first: int, second: int) -> list[Double]:
    """List the groups of which both people are current members."""
    kept, duplicate = MEMBERSHIP.alias("kept"), MEMBERSHIP.alias("duplicate")
    query = (
        sa.select(GROUP.c.name, GROUP.c.stage, duplicate.c.id)
        .join_from(duplicate, kept, kept.c.group_id == duplicate.c.group_id)
        .join(GROUP, GROUP.c.id == duplicate.c.group_id)
        .where(kept.c.person_id == first, kept.c.ended_at.is_(None))
        .where(duplicate.c.person_id == second, duplicate.c.ended_at.is_(None))
        .order_by(GROUP.c.id)
    )
    return [Double(*row) for row in session.exec(query).all()]


def two_ballots(session: Session, first: int, second: int) -> list[tuple[str, str]]:
    """List the short id and group name of each unfinished poll that has both people on its roll.

    The items of a multipart poll are not listed separately.
    """

    def is_on_roll(person_id: int) -> sa.Exists:
        is_own = MEMBERSHIP.c.id == ROLL.c.seat_id, MEMBERSHIP.c.person_id == person_id
        return sa.exists().where(ROLL.c.poll_id == POLL.c.id, *is_own)

    is_unfinished = POLL.c.ended_at.is_(None), IS_WHOLE, GROUP.c.stage != GroupStatus.CLOSED
    query = sa.select(short_id_in(POLL, "P"), GROUP.c.name).join(GROUP, GROUP.c.id == POLL.c.group_id)
    statement = query.where(*is_unfinished, is_on_roll(first), is_on_roll(second)).order_by(
        GROUP.c.name, POLL.c.number
    )
    return [(short_id, group) for short_id, group in session.exec(statement).all()]


def join(
    session: Session, made: LinkCode, second: int | None, account: AccountRef, name: str, at: datetime
) -> None:
    """Give an account, with its person's memberships, to the person who requested a link code.

    `second_id` is the account's person, who is deleted, or None if the account is new. `name` is what they were called.
    """
    first_id, ref = made.person_id, str(account)
    preferred = linking.list_accounts(session, first_id)[0]
    either = col(MembershipRow.person_id).in_([first_id] if second is None else [first_id, second])
    session.exec(sa.update(MembershipRow).where(either, ONLY_BY_MAIL).values(started_by_email=True))
    session.add(LinkedRow(account=ref, maker=str(made.account), name=name, at=at))
    if second is None:
        people.add_account(session, first_id, account)
    else:
        brought = (
            select(MembershipRow.group_id, MembershipRow.number)
            .where(MembershipRow.person_id == second)
            .distinct()
        )
        for group_id, number in session.exec(brought).all():
            session.add(PartRow(account=ref, group_id=group_id, number=number))
        _move_account(session, ref, first_id)
        _merge_into(session, first_id, second)
    linking.delete_code(session, first_id)
    linking.choose_for_messages(session, first_id, preferred)


def absorb(session: Session, first: int, second: int) -> None:
    """Give the second person's memberships to the first, and delete the second person with their accounts."""
    session.exec(sa.delete(AccountRow).where(col(AccountRow.person_id) == second))
    _merge_into(session, first, second)


def part(session: Session, person_id: int, linked: LinkedAccount, at: datetime) -> int:
    """Unlink an account with the memberships that it brought, and return the id of its new person."""
    ref = str(linked.account)
    preferred = linking.list_accounts(session, person_id)[0]
    new_person_id = people.add_expected(session, linked.name, at)
    was_brought = sa.exists().where(
        PART.c.account == ref, PART.c.group_id == MEMBERSHIP.c.group_id, PART.c.number == MEMBERSHIP.c.number
    )
    session.exec(
        sa.update(MembershipRow)
        .where(col(MembershipRow.person_id) == person_id, was_brought)
        .values(person_id=new_person_id)
    )
    _move_account(session, ref, new_person_id)
    for table in (PART, LINKED, CODE):
        session.exec(make_delete(table).where(table.c.account == ref))
    if preferred == linked.account:
        remaining = linking.list_accounts(session, person_id)
        linking.choose_for_messages(
            session, person_id, linked.maker if linked.maker in remaining else remaining[0]
        )
    return new_person_id


def _merge_into(session: Session, first: int, second: int) -> None:
    """Move the second person's memberships to the first, and delete the second, who must have no account left."""
    session.exec(
        sa.update(MembershipRow).where(col(MembershipRow.person_id) == second).values(person_id=first)
    )
    for table in FORGOTTEN:
        session.exec(make_delete(table).where(table.c.person_id == second))
    session.exec(sa.delete(PersonRow).where(col(PersonRow.id) == second))


def _move_account(session: Session, ref: str, person_id: int) -> None:
    account = session.exec(select(AccountRow).where(AccountRow.ref == ref)).one()
    account.person_id, account.told = person_id, False
