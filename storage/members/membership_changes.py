"""Adding, changing and ending memberships."""

from datetime import datetime

import sqlalchemy as sa
from sqlmodel import col, func, select

from bot.domain.members import (
    NEW_MEMBER_PERIOD,
    InvitationStatus,
    JoinMethod,
    Role,
)
from bot.ids import MembershipId, ParticipantNumber, PersonId
from bot.normalize import list_reordered_skeletons, make_confusable_skeleton
from storage.db.row_changes import update_rows
from storage.db.session import Session
from storage.groups.tables import (
    MEMBERSHIP_NOT_ENDED_CONDITION,
    Account,
    Membership,
    Participant,
    Person,
    is_new_member_condition,
)
from storage.members import voter_history
from storage.members.display_names import set_name
from storage.members.memberships import Member, get_membership_row

_HIGHEST_NUMBER = select(func.max(Participant.number)).where(Participant.group_id == sa.bindparam("group_id"))


def get_next_participant_number(session: Session, group_id: int) -> ParticipantNumber:
    """Return the number for a group's next new participant."""
    highest = session.exec(_HIGHEST_NUMBER, params={"group_id": group_id}).one()
    return ParticipantNumber((highest or 0) + 1)


def add_membership(
    session: Session,
    group_id: int,
    person_id: PersonId,
    number: ParticipantNumber,
    name: str,
    role: Role,
    now: datetime,
    *,
    join_method: JoinMethod = JoinMethod.ADDED,
    invitation: InvitationStatus | None = None,
    pending: bool = False,
    can_vote: bool = True,
    is_vote_withheld: bool = False,
    added_by: ParticipantNumber | None = None,
    platform_role_id: str | None = None,
    namesake_number: ParticipantNumber | None = None,
    stakeholder_id: int | None = None,
    region: str = "",
    affiliation: str = "",
) -> MembershipId:
    """Add a membership that begins now, and return its id. Only `office_changes` gives an office."""
    set_name(session, group_id, person_id, number, name)
    membership = Membership(
        group_id=group_id,
        person_id=person_id,
        number=number,
        joined_at=now,
        held_since=now,
        self_admitted_at=now if join_method in (JoinMethod.JOINED, JoinMethod.FOUNDER) and not pending else None,
        role=role,
        join_method=join_method,
        invitation_status=invitation,
        is_pending_approval=pending,
        can_vote=can_vote,
        was_vote_withheld=is_vote_withheld,
        added_by_number=added_by,
        platform_role_id=platform_role_id,
        namesake_number=namesake_number,
        stakeholder_id=stakeholder_id,
        region=region,
        affiliation=affiliation,
    )
    return session.save(membership).id


def add_guest(
    session: Session, group_id: int, person_id: PersonId, name: str, now: datetime, *, is_name_only: bool = False
) -> ParticipantNumber:
    """Give an outside commenter a name and a participant number, but no permissions, and return the number."""
    number = get_next_participant_number(session, group_id)
    set_name(session, group_id, person_id, number, name, is_name_only=is_name_only)
    membership = Membership(
        group_id=group_id,
        person_id=person_id,
        number=number,
        joined_at=now,
        held_since=now,
        role=Role.OBSERVER,
        join_method=JoinMethod.GUEST,
        can_vote=False,
        ended_at=now,
    )
    session.add(membership)
    return number


def save_voter_history_and_get_row(session: Session, membership_id: MembershipId, now: datetime) -> Membership:
    """Save a membership's current voting state in the voter history, and return its row for the change."""
    voter_history.save_voter_history_entry(session, membership_id, now)
    return get_membership_row(session, membership_id)


def _update_group(group_id: int) -> sa.Update:
    return sa.update(Membership).where(col(Membership.group_id) == group_id)


def flag_namesakes(session: Session, group_id: int, name: str, number: ParticipantNumber, now: datetime) -> int:
    """Flag and count the pending and new members whose name is confusable with a newly listed participant's."""
    alike = select(Participant.number).where(
        Participant.group_id == group_id,
        col(Participant.name_skeleton).in_([make_confusable_skeleton(name), *list_reordered_skeletons(name)]),
        Participant.number != number,
    )
    is_alike = col(Membership.number).in_(alike), MEMBERSHIP_NOT_ENDED_CONDITION
    is_unverified = col(Membership.is_pending_approval) | is_new_member_condition(now - NEW_MEMBER_PERIOD)
    return session.exec(_update_group(group_id).where(*is_alike, is_unverified).values(namesake_number=number)).rowcount


def replace_platform_role(session: Session, group_id: int, old: str, new: str) -> None:
    """Make the memberships that depend on one platform role depend on another."""
    session.exec(_update_group(group_id).where(col(Membership.platform_role_id) == old).values(platform_role_id=new))


def approve_member(session: Session, member: Member, join_method: JoinMethod, now: datetime) -> None:
    """Approve a pending member, restart their joining date, and clear their earlier removals.

    Their display name is made again, because others may have joined meanwhile.
    """
    name = member.name.removesuffix(f" {member.participant_number}")
    set_name(session, member.group_id, member.person_id, member.participant_number, name)
    row = save_voter_history_and_get_row(session, member.id, now)
    row.is_pending_approval = False
    row.namesake_number = None
    row.join_method = join_method
    row.joined_at = now
    row.self_admitted_at = None
    row.reviewed_at = now
    clear_removal_flags(session, member.group_id, member.participant_number)


def clear_request(session: Session, membership_id: MembershipId) -> None:
    """Discard a member's request for another stakeholder group or role."""
    row = get_membership_row(session, membership_id)
    row.requested_role = None
    row.requested_stakeholder_id = None


def end_membership(session: Session, membership_id: MembershipId, now: datetime, *, removed: bool = False) -> None:
    """End a membership. `removed` means that the member did not choose to leave."""
    row = get_membership_row(session, membership_id)
    row.ended_at = now
    row.is_removed = removed


def restore_membership(session: Session, membership_id: MembershipId) -> None:
    """Undo the end of a membership."""
    row = get_membership_row(session, membership_id)
    row.ended_at = None
    row.is_removed = False


def clear_removal_flags(session: Session, group_id: int, number: ParticipantNumber) -> None:
    """Clear a readmitted participant's removals, which also restores their vote in open polls."""
    theirs = col(Membership.group_id) == group_id, col(Membership.number) == number
    update_rows(session, Membership, *theirs, is_removed=False)


def transfer_memberships_to_person(session: Session, member: Member, person_id: PersonId, now: datetime) -> None:
    """Give all memberships of a participant to another person.

    Ended ones move too, because they would let the previous person return. That person is deleted if they
    are left with neither a membership nor an account.
    """
    theirs = (col(Membership.group_id) == member.group_id, col(Membership.number) == member.participant_number)
    update_rows(session, Membership, *theirs, person_id=person_id, held_since=now)
    _delete_placeholder(session, member.person_id)


def _delete_placeholder(session: Session, person_id: PersonId) -> None:
    """Delete a person if they have neither a membership nor an account."""
    has_membership = sa.exists().where(col(Membership.person_id) == Person.id)
    has_account = sa.exists().where(col(Account.person_id) == Person.id)
    session.exec(sa.delete(Person).where(col(Person.id) == person_id, ~has_membership, ~has_account))


def mark_joined(session: Session, member: Member, now: datetime) -> None:
    """Record that an expected member has taken up their membership, and clear the flags of their namesakes."""
    row = get_membership_row(session, member.id)
    row.reviewed_at = now
    row.invitation_status = None
    row.invitation_note = None
    row.invited_mailbox_digest = None
    session.exec(
        _update_group(member.group_id)
        .where(col(Membership.namesake_number) == member.participant_number)
        .values(namesake_number=None)
    )
