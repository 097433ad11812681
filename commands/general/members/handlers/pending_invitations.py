"""Who was invited and has not come, and whom no e-mail reaches. Coordinators invite them again, or correct the
address."""

from __future__ import annotations

from collections.abc import Iterator

from bot.addresses import mail_address
from bot.errors import CommandError, invalid_argument
from bot.framework.commands import InboxItem
from bot.framework.feature import CommandContext
from bot.framework.permissions import can_use
from bot.framework.signature import get_signature
from bot.i18n import Text
from bot.models.interactions import Reply
from bot.models.members import InvitationStatus
from commands.general.members.commands import Invite
from commands.general.members.handlers import invitations
from commands.general.members.lookup import get_email_address, get_member
from commands.general.members.views import pending_invitations as views
from commands.general.members.views.invitations import sent
from storage.account import notifications
from storage.groups.groups import JoinedGroup
from storage.members import memberships
from storage.members.memberships import Member
from storage.session import UnitOfWork


def show_all(call: CommandContext[UnitOfWork]) -> Reply | None:
    """`/member invite` alone: addresses are for coordinators."""
    if call.group_or_none is None or not can_use(call, get_signature(Invite)):
        return None
    refused = {number for number, _ in notifications.members_not_reached(call.tx, call.group.id)}
    here = memberships.invited(call.tx, call.group.id)
    members = (memberships.find_by_number(call.tx, call.group.id, number) for number in refused)
    here += [seat for seat in members if seat is not None and not seat.invitation]
    shown = [
        views.Shown(seat, get_email_address(call.tx, call.web, seat), is_refused=seat.number in refused)
        for seat in here
    ]
    return (
        views.listed(call.group.id, shown) if shown else Reply.of(Text("Everybody who was invited has come."))
    )


def invite_again(call: CommandContext[UnitOfWork], command: Invite) -> Reply:
    """One reminder for each address, as the first e-mail promised."""
    seat = get_member(call, command.who)
    lacks_address = invitations.lacks_address(call.tx, seat)
    if not seat.invitation and not lacks_address:
        raise CommandError(
            Text(
                "{name} already has an account. Only they can change their email address, from their inbox.",
                name=seat.name,
            )
        )
    invitations.must_reach_people(call)
    if command.address:
        return _change_address(call, seat, command.address)
    if lacks_address:
        raise invalid_argument("address", Text("{name} has no e-mail address.", name=seat.name))
    if seat.invitation != InvitationStatus.SENT:
        raise CommandError(
            Text("{name} gets no more e-mails at this address. Do you know another one?", name=seat.name)
        )
    invitations.send(call.tx, seat.id, InvitationStatus.REMINDED, call.at)
    return views.invited_again(seat.name)


def _change_address(call: CommandContext[UnitOfWork], seat: Member, typed: str) -> Reply:
    """The seat waits for whoever has the new address. What somebody does elsewhere with the old one stays theirs."""
    try:
        address = mail_address(typed)
    except ValueError as odd:
        raise invalid_argument("address", Text("{address} is no e-mail address.", address=typed)) from odd
    invitations.attach_address(call, seat, address)
    waiting, is_spent = invitations.send_some(call, call.group)
    return sent((seat.name,), (), (), waiting if is_spent else 0, 0, is_spent=is_spent)


def unreached(call: CommandContext[UnitOfWork], mine: JoinedGroup) -> Iterator[InboxItem]:
    """For the inbox of somebody who coordinates the group: a single line, however many there are."""
    people = notifications.members_not_reached(call.tx, mine.id)
    if not people:
        return
    here = memberships.invited(call.tx, mine.id)
    waiting = any(seat.invitation == InvitationStatus.WAITING for seat in here)
    expected = {seat.number for seat in here}
    if len(people) == 1:
        ((number, name),) = people
        yield views.one_unreached(mine.id, number, name, is_invited=number in expected)
    else:
        yield views.unreached(mine.id, len(people), stopped=waiting)
