"""Invitations by e-mail. Who is invited has an account from that moment on, and a seat that opens by the link in their
e-mail. Opening it changes nothing: the first thing that they do there is the joining."""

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
A_DAY = 500
CAME = 3
REFUSED = 3
SHARE = 5
GOOD_FOR = timedelta(days=30)
"""Who has not come by then is left in peace."""


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Says before anything is typed that no invitation could leave. In a chat people can still be added by mention."""
    if ctx.web is None or ctx.web.unreachable is None:
        return form
    if not ctx.tx.capabilities.get(ctx.account).has_mentions:
        must_reach_people(ctx)
    hint = Text("Mention people of this chat. E-mail addresses do not work yet: ask the person who runs me.")
    return form.map_fields(lambda field: replace(field, hint=hint) if field.name == "list" else field)


def person_with(ctx: CommandContext[UnitOfWork], address: str) -> int | None:
    """Whose e-mail address it is, if we know them. Raises CommandError where we can send nothing there."""
    web = must_reach_people(ctx)
    known = [people.find_person_id(ctx.tx, each) for each in web.known_by(ctx.tx, address)]
    found = [each for each in known if each is not None]
    mine = (each for each in found if memberships.find_latest(ctx.tx, ctx.group.id, each) is not None)
    person_id = next(mine, found[0] if found else None)
    seat = None if person_id is None else memberships.find_latest(ctx.tx, ctx.group.id, person_id)
    if seat is not None and seat.until is not None and seat.invitation:
        raise CommandError(Text("{name} does not want to join.", name=seat.name))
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
    """Nothing is stored or sent before somebody has seen this."""
    draft = drafts.save_draft(ctx, get_signature(Import), {**given, GROUP: f"{KEY_MARK}{ctx.group.id}"})
    shown = [views.Invited(each.who.name, each.address, each.wish) for each in planned]
    return views.preview(
        ctx.group,
        shown,
        [
            views.Invited(each.seat.name, "", _as_changed(each.seat, each.wish))
            for each in changed
            if each.seat
        ],
        known,
        faults,
        draft,
        table,
        as_table=ctx.tx.capabilities.get(ctx.account).has_pages,
        forming=ctx.group.stage is GroupStatus.FORMING,
    )


def _as_changed(seat: Member, wish: MembershipRequest) -> MembershipRequest:
    new = position_of(seat, wish)
    return replace(wish, role=new.role, until=new.until)


def invite(ctx: CommandContext[UnitOfWork], plan: Planned) -> int:
    """A seat that waits for them. Returns their number."""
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
    since = ctx.now if seat.invitation else seat.since
    row = memberships.get_row(tx, seat.id)
    row.since, row.added_by, row.invitation = since, ctx.membership.number, InvitationStatus.WAITING
    changes.log_member_event(ctx, "member.invited", seat.number)


def add_person(ctx: CommandContext[UnitOfWork], name: str, address: str, language: str = "") -> int:
    """Somebody new, with an account at their e-mail address."""
    account = AccountRef.for_email(ctx.generate_key())
    person_id = ctx.tx.person_of(account, name, ctx.now)
    assert ctx.web is not None, "it was asked"
    ctx.web.keep(ctx.tx, account, address)
    people.get_row(ctx.tx, person_id).language = language
    return person_id


# What is sent, and when


def send_some(ctx: CommandContext[UnitOfWork], group: Group) -> tuple[int, bool]:
    """Invites those whose turn it is, and reminds those whose first question closes soon. Returns how many wait on, and
    whether the server can send no more today."""
    tx, at = ctx.tx, ctx.now
    due = _reminders(tx, group.id, at)
    to_remind = [seat_id for seat_id, moment in due.items() if moment <= at]
    for seat_id in to_remind[:AT_ONCE]:
        send(tx, seat_id, InvitationStatus.REMINDED, at)
        del due[seat_id]
    waiting, asked = invitations.waiting(tx, group.id), invitations.asked(tx, group.id, at - DAY)
    room = min(AT_ONCE, A_DAY - asked.lately) if asked.came >= CAME else AT_ONCE - asked.people
    wanted = min(max(room, 0), len(waiting))
    # With more to remind, the timer comes again at once. Only its last run invites, or the pace would be lost.
    if wanted and (to_remind[AT_ONCE:] or _are_many_refused(tx, group.id, asked.people)):
        wanted = 0
    budget = EmailQuota.GROUPS if asked.came else EmailQuota.NEW_GROUPS
    is_limited = ctx.web is not None and ctx.web.everybody_starts
    room = 0
    for inviter_id, run in groupby(waiting, key=lambda invitation: invitation.inviter_id):
        allowed = [*run][: wanted - room]
        if allowed and is_limited:
            allowed = allowed[: tx.spend_new_addresses(budget, at, len(allowed), inviter_id)]
        for invitation in allowed:
            send(tx, invitation.seat_id, InvitationStatus.SENT, at)
        room += len(allowed)
    again = [at + DAY / (A_DAY // AT_ONCE)] if wanted and waiting[room:] else []
    again += due.values()
    if room:
        again.append(at + DAY)
    outbox.cancel_jobs(tx, SEND_INVITATIONS_JOB, str(group.id))
    if again:
        outbox.schedule_job(tx, SEND_INVITATIONS_JOB, str(group.id), max(at, min(again)))
    return len(waiting[room:]), room < wanted


def _reminders(tx: UnitOfWork, group_id: int, at: datetime) -> dict[int, datetime]:
    """When each seat gets its one reminder: on the day before its first question closes. Without a question, that is
    when to look again."""
    return {
        seat_id: at + DAY if closes is None else max(closes, since + 2 * DAY) - DAY
        for seat_id, since, closes in polls.first_closes_for_invited(tx, group_id, at - GOOD_FOR)
    }


def send(tx: UnitOfWork, seat_id: int, how: InvitationStatus, at: datetime) -> None:
    seat = memberships.find_member(tx, seat_id)
    assert seat is not None, "seats are never deleted"
    memberships.get_row(tx, seat.id).invitation = how
    account = next(each for each in linking.list_accounts(tx, seat.person_id) if each.is_email)
    outbox.enqueue_message(
        tx, INVITATION_EMAIL, f"{seat.group_id}/{seat.number}", str(ChannelRef.private(account)), at
    )


def _are_many_refused(tx: UnitOfWork, group_id: int, asked: int) -> bool:
    refused = notifications.count_refused_invitations(tx, group_id)
    return refused >= REFUSED and refused * SHARE >= asked


# What they do


def show(ctx: CommandContext[UnitOfWork], command: ShowInvitation) -> Reply:
    """Above the page to which the link leads. Empty for who has come."""
    seat = get_member(ctx, None)
    by = memberships.find_by_number(ctx.tx, ctx.group.id, seat.added_by)
    return Reply(views.invited_by(ctx.group, seat, by.name) if seat.invitation and by else ())


def decline(ctx: CommandContext[UnitOfWork], command: Decline) -> Reply:
    """Who has come stays a member, and gets no more e-mails."""
    seat = get_member(ctx, None)
    if seat.invitation:
        memberships.end_membership(ctx.tx, seat.id, ctx.now)
        changes.log_member_event(ctx, "member.declined", seat.number)
        ctx.emit(MemberLeft(seat.number))
    elif box := notifications.find_settings(ctx.tx, seat.person_id):
        rhythm = replace(box.rhythm, often=NotificationFrequency.CHANNEL)
        notifications.store_mailbox(ctx.tx, replace(box, rhythm=rhythm, chosen=True))
    said = Reply.of(Text("You get no more e-mails from {group}.", group=ctx.group.name))
    return replace(said, is_farewell=True)


def has_come(ctx: CommandContext[UnitOfWork], number: int) -> None:
    """Somebody who was invited does something for the first time. Others may be invited now."""
    seat = memberships.find_by_number(ctx.tx, ctx.group.id, number)
    if seat is None or not seat.invitation:
        return
    memberships.get_row(ctx.tx, seat.id).invitation = InvitationStatus.NONE
    changes.log_member_event(ctx, "member.came", seat.number)
    delivery_log.wake(ctx.tx, seat.person_id, ctx.now)
    outbox.schedule_job(ctx.tx, SEND_INVITATIONS_JOB, str(ctx.group.id), ctx.now)
