"""Who was invited and has not come, and whom no e-mail reaches. Coordinators invite them again, or correct the
address."""

from __future__ import annotations

from bot.addresses import mail_address
from bot.errors import CommandError, invalid_argument
from bot.framework.context import CommandContext
from bot.framework.permissions import can_use
from bot.framework.signature import get_signature
from bot.i18n import Text
from bot.models.interactions import Reply
from bot.models.members import InvitationStatus
from commands.general.members.commands import Invite
from commands.general.members.handlers import invitations
from commands.general.members.lookup import get_email_address, get_member
from commands.general.members.permissions import must_reach_people
from commands.general.members.views import pending_invitations as views
from commands.general.members.views.invitations import sent
from storage.account import notifications
from storage.members import memberships
from storage.members.memberships import Member
from storage.session import UnitOfWork


def show_all(ctx: CommandContext[UnitOfWork]) -> Reply | None:
    """`/member invite` alone: addresses are for coordinators."""
    if ctx.group_or_none is None or not can_use(ctx, get_signature(Invite)):
        return None
    refused = {number for number, _ in notifications.members_not_reached(ctx.tx, ctx.group.id)}
    here = memberships.invited(ctx.tx, ctx.group.id)
    members = (memberships.find_by_number(ctx.tx, ctx.group.id, number) for number in refused)
    here += [seat for seat in members if seat is not None and not seat.invitation]
    shown = [
        views.Shown(seat, get_email_address(ctx.tx, ctx.web, seat), is_refused=seat.number in refused)
        for seat in here
    ]
    return (
        views.listed(ctx.group.id, shown) if shown else Reply.of(Text("Everybody who was invited has come."))
    )


def invite_again(ctx: CommandContext[UnitOfWork], command: Invite) -> Reply:
    """One reminder for each address, as the first e-mail promised."""
    seat = get_member(ctx, command.who)
    lacks_address = invitations.lacks_address(ctx.tx, seat)
    if not seat.invitation and not lacks_address:
        raise CommandError(
            Text(
                "{name} already has an account. Only they can change their email address, from their inbox.",
                name=seat.name,
            )
        )
    must_reach_people(ctx)
    if command.address:
        return _change_address(ctx, seat, command.address)
    if lacks_address:
        raise invalid_argument("address", Text("{name} has no e-mail address.", name=seat.name))
    if seat.invitation != InvitationStatus.SENT:
        raise CommandError(
            Text("{name} gets no more e-mails at this address. Do you know another one?", name=seat.name)
        )
    invitations.send(ctx.tx, seat.id, InvitationStatus.REMINDED, ctx.now)
    return views.invited_again(seat.name)


def _change_address(ctx: CommandContext[UnitOfWork], seat: Member, typed: str) -> Reply:
    """The seat waits for whoever has the new address. What somebody does elsewhere with the old one stays theirs."""
    try:
        address = mail_address(typed)
    except ValueError as odd:
        raise invalid_argument("address", Text("{address} is no e-mail address.", address=typed)) from odd
    invitations.attach_address(ctx, seat, address)
    waiting, is_spent = invitations.send_some(ctx, ctx.group)
    return sent((seat.name,), (), (), waiting if is_spent else 0, 0, is_spent=is_spent)
