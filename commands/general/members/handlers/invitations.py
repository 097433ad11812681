"""Invitations by email.

An invited person has an account and a membership from the start, and signs in through the link in the
email. Opening the link changes nothing: their first command accepts the invitation.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import datetime, timedelta
from itertools import groupby
from typing import Any

from bot.addresses import AccountRef, ChannelRef
from bot.errors import CommandError
from bot.framework import drafts
from bot.framework.context import CommandContext
from bot.framework.events import MemberLeft
from bot.framework.payloads import KEY_MARK
from bot.framework.signature import GROUP, get_signature
from bot.i18n import LazyText, Text
from bot.models.interactions import Form, Reply
from bot.models.members import Group, GroupStatus, InvitationStatus
from bot.models.notifications import DAY, NotificationFrequency
from bot.ports import EmailQuota
from commands.general.members.commands import SEND_INVITATIONS_JOB, Decline, Import, ShowInvitation
from commands.general.members.handlers import changes
from commands.general.members.handlers.add import position_of
from commands.general.members.lookup import get_member
from commands.general.members.models import MembershipRequest, Planned
from commands.general.members.notifications import INVITATION_EMAIL
from commands.general.members.permissions import must_reach_people
from commands.general.members.views import invitations as views
from storage.account import delegations, delivery_log, linking, notifications
from storage.engine import outbox
from storage.members import invitations, memberships, people
from storage.members.memberships import Member
from storage.polls import polls
from storage.session import UnitOfWork

AT_ONCE = 50
"""The number of invitations that are sent at once."""
A_DAY = 500
CAME = 3
"""The number of people who must accept before a group can send more than its first batch."""
REFUSED = 3
SHARE = 5
"""Sending stops when one in this many invitations has bounced, and at least `MIN_BOUNCES_TO_STOP` have."""
GOOD_FOR = timedelta(days=30)
"""How long after an invitation a reminder may still be sent."""


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Warn in the form, before anything is typed, if invitation links would not work.

    In a chat, people can still be added by mention. Elsewhere the command is refused.
    """
    if ctx.web is None or ctx.web.unreachable is None:
        return form
    if not ctx.tx.capabilities.get(ctx.account).has_mentions:
        must_reach_people(ctx)
    hint = Text("Mention people of this chat. E-mail addresses do not work yet: ask the person who runs me.")
    return form.map_fields(lambda field: replace(field, hint=hint) if field.name == "list" else field)


def person_with(ctx: CommandContext[UnitOfWork], address: str) -> int | None:
    """Return the id of the person with this email address, preferring one who has been in the group.

    Raises:
        CommandError: The server cannot send invitations, or the person has declined one.
    """
    web = must_reach_people(ctx)
    candidates = [people.find_person_id(ctx.tx, account) for account in web.known_by(ctx.tx, address)]
    person_ids = [candidate for candidate in candidates if candidate is not None]
    in_group = (
        known_id
        for known_id in person_ids
        if memberships.find_latest(ctx.tx, ctx.group.id, known_id) is not None
    )
    person_id = next(in_group, person_ids[0] if person_ids else None)
    member = None if person_id is None else memberships.find_latest(ctx.tx, ctx.group.id, person_id)
    if member is not None and member.until is not None and member.invitation:
        raise CommandError(Text("{name} does not want to join.", name=member.name))
    return person_id


def lacks_address(tx: UnitOfWork, seat: Member) -> bool:
    """Return whether a member has neither an email address nor a chat account."""
    return seat.until is None and not delegations.list_own_accounts(tx, seat.person_id)


def preview(
    ctx: CommandContext[UnitOfWork],
    given: Mapping[str, str],
    planned: Sequence[Planned],
    changed: Sequence[Planned],
    known: Sequence[str],
    faults: Sequence[LazyText],
    table: views.TableReading | None,
) -> Reply:
    """Save the import as a draft and render its preview. Nobody is added or invited until it is confirmed."""
    draft = drafts.save_draft(ctx, get_signature(Import), {**given, GROUP: f"{KEY_MARK}{ctx.group.id}"})
    rows = [views.Invited(entry.who.name, entry.address, entry.wish) for entry in planned]
    return views.preview(
        ctx.group,
        rows,
        [
            views.Invited(entry.seat.name, "", _as_changed(entry.seat, entry.wish))
            for entry in changed
            if entry.seat
        ],
        known,
        faults,
        draft,
        table,
        as_table=ctx.tx.capabilities.get(ctx.account).has_pages,
        forming=ctx.group.stage is GroupStatus.FORMING,
    )


def _as_changed(seat: Member, wish: MembershipRequest) -> MembershipRequest:
    office = position_of(seat, wish)
    return replace(wish, role=office.role, until=office.until)


def invite(ctx: CommandContext[UnitOfWork], plan: Planned) -> int:
    """Create or update a membership with an unsent invitation, and return its participant number."""
    person_id = plan.who.person_id
    if plan.seat is not None and lacks_address(ctx.tx, plan.seat):
        attach_address(ctx, plan.seat, plan.address, plan.language)
        return plan.seat.number
    person_id = person_id or add_person(ctx, plan.who.name, plan.address, plan.language)
    return changes.add_membership(
        ctx, person_id, plan.who.name, plan.wish, plan.seat, invitation=InvitationStatus.WAITING
    )


def attach_address(ctx: CommandContext[UnitOfWork], seat: Member, address: str, language: str = "") -> None:
    """Invite an address to a membership that has none, or whose invitation is not accepted yet.

    The membership passes to the person who reads that mailbox. Links from coordinators end, and earlier votes that
    the coordinator cannot read stay hidden.

    Raises:
        CommandError: The address belongs to another member, or the membership is protected.
    """
    tx, person_id = ctx.tx, person_with(ctx, address)
    holder = None if person_id is None else memberships.find_latest(tx, ctx.group.id, person_id)
    if holder is not None and holder.until is None:
        raise CommandError(Text("This is the address of {name}.", name=holder.name))
    changes.reassign(ctx, seat, person_id or add_person(ctx, seat.name, address, language))
    joined_at = ctx.now if seat.invitation else seat.since
    row = memberships.get_row(tx, seat.id)
    row.since, row.added_by, row.invitation = joined_at, ctx.membership.number, InvitationStatus.WAITING
    changes.log_member_event(ctx, "member.invited", seat.number)


def add_person(ctx: CommandContext[UnitOfWork], name: str, address: str, language: str = "") -> int:
    """Create a person with an account for an email address, and return their id."""
    account = AccountRef.for_email(ctx.generate_key())
    person_id = ctx.tx.person_of(account, name, ctx.now)
    assert ctx.web is not None, "it was asked"
    ctx.web.keep(ctx.tx, account, address)
    people.get_row(ctx.tx, person_id).language = language
    return person_id


# Sending


def send_some(ctx: CommandContext[UnitOfWork], group: Group) -> tuple[int, bool]:
    """Queue due reminders and the next batch of invitations, and schedule the next run.

    Returns:
        The number of invitations that remain unsent, and whether the server's daily quota is spent.
    """
    tx, now = ctx.tx, ctx.now
    due = _reminders(tx, group.id, now)
    to_remind = [membership_id for membership_id, due_at in due.items() if due_at <= now]
    for membership_id in to_remind[:AT_ONCE]:
        send(tx, membership_id, InvitationStatus.REMINDED, now)
        del due[membership_id]
    unsent, counts = invitations.waiting(tx, group.id), invitations.asked(tx, group.id, now - DAY)
    allowance = min(AT_ONCE, A_DAY - counts.lately) if counts.came >= CAME else AT_ONCE - counts.people
    wanted = min(max(allowance, 0), len(unsent))
    # While reminders remain, the job runs again at once. Only its last run sends invitations, which keeps
    # their pace.
    if wanted and (to_remind[AT_ONCE:] or _are_many_refused(tx, group.id, counts.people)):
        wanted = 0
    quota = EmailQuota.GROUPS if counts.came else EmailQuota.NEW_GROUPS
    is_limited = ctx.web is not None and ctx.web.everybody_starts
    allowance = 0
    for inviter_id, inviter_batch in groupby(unsent, key=lambda invitation: invitation.inviter_id):
        allowed = [*inviter_batch][: wanted - allowance]
        if allowed and is_limited:
            allowed = allowed[: tx.spend_new_addresses(quota, now, len(allowed), inviter_id)]
        for invitation in allowed:
            send(tx, invitation.seat_id, InvitationStatus.SENT, now)
        allowance += len(allowed)
    next_runs = [now + DAY / (A_DAY // AT_ONCE)] if wanted and unsent[allowance:] else []
    next_runs += due.values()
    if allowance:
        next_runs.append(now + DAY)
    outbox.cancel_jobs(tx, SEND_INVITATIONS_JOB, str(group.id))
    if next_runs:
        outbox.schedule_job(tx, SEND_INVITATIONS_JOB, str(group.id), max(now, min(next_runs)))
    return len(unsent[allowance:]), allowance < wanted


def _reminders(tx: UnitOfWork, group_id: int, at: datetime) -> dict[int, datetime]:
    """Return when each invited member's one reminder is due, by membership id.

    That is a day before their first poll closes. If they have no poll, it is the time to check again.
    """
    return {
        membership_id: at + DAY if closes_at is None else max(closes_at, invited_at + 2 * DAY) - DAY
        for membership_id, invited_at, closes_at in polls.first_closes_for_invited(
            tx, group_id, at - GOOD_FOR
        )
    }


def send(tx: UnitOfWork, seat_id: int, how: InvitationStatus, at: datetime) -> None:
    """Queue an invitation or reminder email for a member, and set their invitation's status."""
    member = memberships.find_member(tx, seat_id)
    assert member is not None, "seats are never deleted"
    memberships.get_row(tx, member.id).invitation = how
    account = next(
        candidate for candidate in linking.list_accounts(tx, member.person_id) if candidate.is_email
    )
    outbox.enqueue_message(
        tx, INVITATION_EMAIL, f"{member.group_id}/{member.number}", str(ChannelRef.private(account)), at
    )


def _are_many_refused(tx: UnitOfWork, group_id: int, asked: int) -> bool:
    bounces = notifications.count_refused_invitations(tx, group_id)
    return bounces >= REFUSED and bounces * SHARE >= asked


# Responding to an invitation


def show(ctx: CommandContext[UnitOfWork], command: ShowInvitation) -> Reply:
    """Render the invitation banner for the page that the email links to. It is empty after acceptance."""
    member = get_member(ctx, None)
    inviter = memberships.find_by_number(ctx.tx, ctx.group.id, member.added_by)
    return Reply(views.invited_by(ctx.group, member, inviter.name) if member.invitation and inviter else ())


def decline(ctx: CommandContext[UnitOfWork], command: Decline) -> Reply:
    """End the caller's invited membership. If they have already accepted, only stop their notification emails."""
    member = get_member(ctx, None)
    if member.invitation:
        memberships.end_membership(ctx.tx, member.id, ctx.now)
        changes.log_member_event(ctx, "member.declined", member.number)
        ctx.emit(MemberLeft(member.number))
    elif settings := notifications.find_settings(ctx.tx, member.person_id):
        frequency = replace(settings.rhythm, often=NotificationFrequency.CHANNEL)
        notifications.store_mailbox(ctx.tx, replace(settings, rhythm=frequency, chosen=True))
    reply = Reply.of(Text("You get no more e-mails from {group}.", group=ctx.group.name))
    return replace(reply, is_farewell=True)


def has_come(ctx: CommandContext[UnitOfWork], number: int) -> None:
    """Mark a participant's open invitation as accepted, which may release further invitations."""
    member = memberships.find_by_number(ctx.tx, ctx.group.id, number)
    if member is None or not member.invitation:
        return
    memberships.get_row(ctx.tx, member.id).invitation = InvitationStatus.NONE
    changes.log_member_event(ctx, "member.came", member.number)
    delivery_log.wake(ctx.tx, member.person_id, ctx.now)
    outbox.schedule_job(ctx.tx, SEND_INVITATIONS_JOB, str(ctx.group.id), ctx.now)
