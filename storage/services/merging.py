"""Merging two people when their accounts are linked, and separating them again.

Nearly all data belongs to a membership, a participant number or an account, and moves with it unchanged. Only
memberships and the tables in `PER_PERSON_TABLES` refer to the person. A test requires a decision for each new
table that does.
"""

from datetime import datetime

import sqlalchemy as sa
from sqlalchemy.orm import aliased
from sqlmodel import col, select

from bot.addresses import AccountRef
from bot.domain.delivery_log import DeliveryState, NotificationKind
from bot.domain.members import GroupStatus
from bot.frozen import frozen
from bot.ids import MembershipId, PersonId
from storage.account import linking
from storage.account.change_notices import ChangeNotice
from storage.account.delivery_log import DeliveryLogEntry
from storage.account.linking import LinkCode, LinkedAccount, LinkedParticipant
from storage.account.notifications import NotificationPreferences, NotifiedItemEntry
from storage.db.base import get_table, make_short_id_expression, make_synchronized_delete
from storage.db.row_changes import update_rows
from storage.db.session import Session
from storage.digests.subscriptions import DigestSubscription
from storage.groups import group_locks
from storage.groups.tables import IS_EMAIL_ONLY_CONDITION, Account, Group, Membership, Person
from storage.members import people
from storage.polls.polls import Poll
from storage.polls.voter_rolls import RollEntry
from storage.services.retention import RetentionCountdown
from storage.services.sent_emails import InvitationQuota

PER_PERSON_TABLES = (
    get_table(RetentionCountdown),
    get_table(NotificationPreferences),
    get_table(NotifiedItemEntry),
    get_table(DigestSubscription),
    get_table(LinkCode),
    get_table(ChangeNotice),
    get_table(DeliveryLogEntry),
    get_table(InvitationQuota),
)
"""Personal settings and state. The first person's rows are kept, and the second's deleted after `_move_notices`."""


@frozen
class DuplicateMembership:
    """A group of which both people are current members. `membership_id` is the second person's membership."""

    group_name: str
    group_status: GroupStatus
    membership_id: MembershipId


def lock_people(session: Session, first_id: PersonId, second_id: PersonId | None = None) -> None:
    """Lock one or two people and then their groups, in the order of their ids, so that their data cannot change.

    SQLite has only one writer and needs no lock.
    """
    if not session.is_postgresql:
        return
    ids = [first_id] if second_id is None else [first_id, second_id]
    persons = select(Person.id).where(col(Person.id).in_(ids)).order_by(col(Person.id))
    session.exec(persons.with_for_update()).all()
    groups = select(Membership.group_id).where(col(Membership.person_id).in_(ids)).distinct()
    for group_id in session.exec(groups.order_by(col(Membership.group_id))).all():
        group_locks.lock_group(session, group_id)


def list_duplicate_memberships(session: Session, first_id: PersonId, second_id: PersonId) -> list[DuplicateMembership]:
    """List the groups of which both people are current members."""
    kept = aliased(Membership, name="kept")
    duplicate = aliased(Membership, name="duplicate")
    query = (
        select(Group.name, Group.status, duplicate.id)
        .join_from(duplicate, kept, col(kept.group_id) == duplicate.group_id)
        .join(Group, col(Group.id) == duplicate.group_id)
        .where(kept.person_id == first_id, col(kept.ended_at).is_(None))
        .where(duplicate.person_id == second_id, col(duplicate.ended_at).is_(None))
        .order_by(col(Group.id))
    )
    return [DuplicateMembership(*row) for row in session.exec(query).all()]


def list_polls_with_both_on_roll(session: Session, first_id: PersonId, second_id: PersonId) -> list[tuple[str, str]]:
    """List the short id and group name of each unfinished poll that has both people on its roll."""

    def is_on_roll(person_id: PersonId) -> sa.Exists:
        is_own = (col(Membership.id) == RollEntry.membership_id, col(Membership.person_id) == person_id)
        return sa.exists().where(col(RollEntry.poll_id) == Poll.id, *is_own)

    is_unfinished = (
        col(Poll.ended_at).is_(None),
        col(Group.status) != GroupStatus.CLOSED,
    )
    query = select(make_short_id_expression(Poll, "P"), Group.name).join(Group, col(Group.id) == Poll.group_id)
    statement = query.where(*is_unfinished, is_on_roll(first_id), is_on_roll(second_id)).order_by(
        col(Group.name), col(Poll.number)
    )
    return [(short_id, group) for short_id, group in session.exec(statement).all()]


def link_account(
    session: Session,
    first_id: PersonId,
    issuer: AccountRef,
    second_id: PersonId | None,
    account: AccountRef,
    name: str,
) -> None:
    """Give an account, with its person's memberships, to the person `first_id`, who asked from `issuer`.

    `second_id` is the account's person, who is deleted, or None if the account is new. `name` is what they were called.
    """
    preferred = linking.list_accounts(session, first_id)[0]
    either = col(Membership.person_id).in_([first_id] if second_id is None else [first_id, second_id])
    session.exec(sa.update(Membership).where(either, IS_EMAIL_ONLY_CONDITION).values(started_by_email=True))
    session.add(LinkedAccount(account=account, issuer_account=issuer, name=name))
    if second_id is None:
        people.add_account(session, first_id, account)
    else:
        brought = select(Membership.group_id, Membership.number).where(Membership.person_id == second_id).distinct()
        for group_id, number in session.exec(brought).all():
            session.add(LinkedParticipant(account=account, group_id=group_id, number=number))
        _move_account(session, account, first_id)
        _merge_into(session, first_id, second_id)
    linking.delete_code(session, first_id)
    linking.set_preferred_account(session, first_id, preferred)


def merge_and_delete_person(session: Session, first_id: PersonId, second_id: PersonId) -> None:
    """Give the second person's memberships to the first, and delete the second person with their accounts."""
    session.exec(sa.delete(Account).where(col(Account.person_id) == second_id))
    _merge_into(session, first_id, second_id)


def unlink_account(session: Session, person_id: PersonId, linked: LinkedAccount, now: datetime) -> PersonId:
    """Move a linked account and the memberships that it brought to a new person, and return their id.

    Its link record and link code are deleted. If it received the private messages, a remaining account does
    from now on.
    """
    account = linked.account
    preferred = linking.list_accounts(session, person_id)[0]
    new_person_id = people.add_placeholder_person(session, linked.name, now)
    was_brought = sa.exists().where(
        col(LinkedParticipant.account) == account,
        col(LinkedParticipant.group_id) == Membership.group_id,
        col(LinkedParticipant.number) == Membership.number,
    )
    update_rows(session, Membership, col(Membership.person_id) == person_id, was_brought, person_id=new_person_id)
    _move_account(session, account, new_person_id)
    for table in (get_table(LinkedParticipant), get_table(LinkedAccount), get_table(LinkCode)):
        session.exec(make_synchronized_delete(table).where(table.c.account == account))
    if preferred == linked.account:
        remaining = linking.list_accounts(session, person_id)
        linking.set_preferred_account(
            session, person_id, linked.issuer_account if linked.issuer_account in remaining else remaining[0]
        )
    return new_person_id


def _merge_into(session: Session, first_id: PersonId, second_id: PersonId) -> None:
    """Move the second person's memberships to the first, and delete the second with their settings.

    The second person must have no account left.
    """
    update_rows(session, Membership, col(Membership.person_id) == second_id, person_id=first_id)
    _move_notices(session, first_id, second_id)
    for table in PER_PERSON_TABLES:
        session.exec(make_synchronized_delete(table).where(table.c.person_id == second_id))
    session.exec(sa.delete(Person).where(col(Person.id) == second_id))


def _move_notices(session: Session, first_id: PersonId, second_id: PersonId) -> None:
    """Keep what the second person has yet to hear, and the record of what they have heard."""

    def move(table: sa.Table) -> sa.Update:
        kept = table.alias("kept")
        is_new = table.c.entity_key.not_in(sa.select(kept.c.entity_key).where(kept.c.person_id == first_id))
        return sa.update(table).where(table.c.person_id == second_id, is_new).values(person_id=first_id)

    session.send(move(get_table(ChangeNotice)))
    # A queued message is dropped with its recipient, so its items must be planned again.
    queued = select(DeliveryLogEntry.entity_key).where(
        DeliveryLogEntry.person_id == second_id, DeliveryLogEntry.state == DeliveryState.QUEUED
    )
    items = get_table(NotifiedItemEntry)
    session.send(move(items).where(items.c.entity_key.not_in(queued)).values(position=None))
    # The planner finds a voter's result only through its held entry.
    unsent_results = move(get_table(DeliveryLogEntry)).where(
        col(DeliveryLogEntry.kind) == NotificationKind.RESULT,
        col(DeliveryLogEntry.state).in_((DeliveryState.HELD, DeliveryState.QUEUED)),
    )
    session.send(unsent_results.values(state=DeliveryState.HELD, message_subject=None, address=None))


def _move_account(session: Session, ref: AccountRef, person_id: PersonId) -> None:
    account = session.exec(select(Account).where(Account.ref == ref)).one()
    account.person_id = person_id
    account.is_preferred = False
