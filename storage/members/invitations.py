"""The progress of a group's email invitations. There can be thousands, so the database counts them."""

from collections.abc import Collection, Sequence
from datetime import datetime
from typing import NamedTuple

import sqlalchemy as sa
from sqlalchemy.orm import aliased
from sqlmodel import Field, col, delete, func, select

from bot.domain.invitations import MAX_EMAILS, MAX_EMAILS_OUTSIDE_RESERVE, EmailAllowance
from bot.domain.members import InvitationStatus, JoinMethod
from bot.ids import MembershipId, PersonId
from storage.db.base import Model, OnUndo, RetainedText, datetime_column
from storage.db.session import Session
from storage.groups.tables import (
    HAS_ACCOUNT_CONDITION,
    HAS_JOINED_CONDITION,
    Membership,
    current_membership_condition,
)

_IS_UNSENT = col(Membership.invitation_status).is_not_distinct_from(InvitationStatus.PENDING)
_HAS_ADDRESS = col(Membership.invitation_status).is_not(None) | HAS_ACCOUNT_CONDITION
WAS_INVITED_CONDITION = (col(Membership.join_method) == JoinMethod.INVITED) & ~_IS_UNSENT & _HAS_ADDRESS
"""Memberships of people whose invitation was sent, or who joined before it was."""


class InvitationCounts(NamedTuple):
    """The numbers of invitations that were sent, accepted, and added recently."""

    sent_count: int
    accepted_count: int
    recent_count: int


def count_invitations(session: Session, group_id: int, recent_since: datetime) -> InvitationCounts:
    """Count a group's sent invitations. Those added after `recent_since` count as recent."""
    counts = (
        func.count(sa.case((condition, 1)))
        for condition in (HAS_JOINED_CONDITION, col(Membership.joined_at) > recent_since)
    )
    query = sa.select(func.count(), *counts).select_from(Membership)
    statement = query.where(
        col(Membership.group_id) == group_id, current_membership_condition(Membership), WAS_INVITED_CONDITION
    )
    return InvitationCounts(*session.exec(statement).one())


class PendingInvitation(NamedTuple):
    """An invitation that is not sent yet, with the person who asked for it."""

    membership_id: MembershipId
    inviter_person_id: PersonId | None


_INVITER = aliased(Membership, name="inviter")


def list_unsent_invitations(session: Session, group_id: int) -> list[PendingInvitation]:
    """List the invitations that are not sent yet, in the order of the pasted list."""
    is_inviter = col(_INVITER.group_id) == group_id, col(_INVITER.number) == Membership.added_by_number
    inviter_id = select(_INVITER.person_id).where(*is_inviter).limit(1).scalar_subquery()
    pending = select(Membership.id, inviter_id).where(
        Membership.group_id == group_id, current_membership_condition(Membership), _IS_UNSENT
    )
    query = pending.order_by(col(Membership.id))
    return [PendingInvitation(*row) for row in session.exec(query).all()]


def resume_paused_invitations(session: Session, group_id: int) -> list[PersonId]:
    """Let a group email the invitees who have had only their invitation, and return their person ids."""
    query = select(Membership).where(
        Membership.group_id == group_id,
        current_membership_condition(Membership),
        Membership.invitation_status == InvitationStatus.PAUSED,
    )
    paused = session.exec(query).all()
    for row in paused:
        row.invitation_status = InvitationStatus.SENT
    return [row.person_id for row in paused]


class InviteeEmail(Model, table=True):
    """A group's part of an email to somebody who had not accepted its invitation.

    It refers to no person or membership. A coordinator can replace both, which must not reset the limits.
    """

    __tablename__ = "invitee_email"
    __undo__ = OnUndo.FORBID

    id: int = Field(default=None, primary_key=True)
    group_id: int = Field(foreign_key="group.id", index=True)
    mailbox_digest: RetainedText = Field(index=True)
    """A keyed hash of the address, without its case and its `+tag`."""
    message_subject: RetainedText = Field(index=True)
    """The subject of the outbox row."""
    is_invitation: bool
    uses_reserve: bool
    queued_at: datetime = datetime_column()


def requeue_invitations(session: Session, person_id: PersonId) -> None:
    """Queue again a person's invitations that no other email has followed. The limits for invitees still apply."""
    has_other_email = sa.exists().where(
        col(InviteeEmail.mailbox_digest) == Membership.invited_mailbox_digest,
        col(InviteeEmail.group_id) == Membership.group_id,
        ~col(InviteeEmail.is_invitation),
    )
    query = select(Membership).where(
        Membership.person_id == person_id,
        current_membership_condition(Membership),
        Membership.invitation_status == InvitationStatus.SENT,
        ~has_other_email,
    )
    for row in session.exec(query).all():
        row.invitation_status = InvitationStatus.QUEUED


def list_emails(session: Session, mailbox_digest: str) -> list[InviteeEmail]:
    """List what all groups have sent to a mailbox, oldest first."""
    query = select(InviteeEmail).where(InviteeEmail.mailbox_digest == mailbox_digest)
    return list(session.exec(query.order_by(col(InviteeEmail.id))))


def get_names_and_emails(
    session: Session, group_id: int, person_ids: Collection[PersonId]
) -> dict[PersonId, tuple[str, list[InviteeEmail]]]:
    """Return the name and the result of `list_emails` for a group's invitees among some people, by person id."""
    query = (
        select(Membership.person_id, Membership.name, InviteeEmail)
        .outerjoin(InviteeEmail, col(InviteeEmail.mailbox_digest) == Membership.invited_mailbox_digest)
        .where(Membership.group_id == group_id, current_membership_condition(Membership))
        .where(col(Membership.person_id).in_(person_ids), col(Membership.invitation_status).is_not(None))
    )
    invitees: dict[PersonId, tuple[str, list[InviteeEmail]]] = {}
    for person_id, name, email in session.exec(query.order_by(col(InviteeEmail.id))):
        _, emails = invitees.setdefault(person_id, (name, []))
        if email is not None:
            emails.append(email)
    return invitees


def list_email_parts(session: Session, message_subject: str) -> list[InviteeEmail]:
    """List the parts of one email, in their order."""
    query = select(InviteeEmail).where(InviteeEmail.message_subject == message_subject)
    return list(session.exec(query.order_by(col(InviteeEmail.id))))


def delete_emails(session: Session, group_id: int, mailbox_digest: str) -> None:
    """Delete the record of a group's emails to a mailbox whose owner has accepted."""
    sent = col(InviteeEmail.group_id) == group_id, col(InviteeEmail.mailbox_digest) == mailbox_digest
    session.exec(delete(InviteeEmail).where(*sent))


def get_allowance(emails: Sequence[InviteeEmail], group_id: int) -> EmailAllowance:
    """Return what a group can still send to a mailbox, given the result of `list_emails`."""
    sent = [email for email in emails if email.group_id == group_id]
    counted = sent[1:]
    return EmailAllowance(
        was_invited=bool(sent),
        total=MAX_EMAILS - len(counted),
        outside_reserve=MAX_EMAILS_OUTSIDE_RESERVE - sum(not email.uses_reserve for email in counted),
    )
