"""Resending invitations, and correcting their addresses."""

from __future__ import annotations

from bot.addresses import parse_email_address
from bot.contracts.interactions import Reply
from bot.domain.members import InvitationStatus
from bot.errors import CommandError, invalid_argument_error
from bot.framework.router import CommandRouter
from bot.i18n import ShortDateTime, Text
from commands.common.context import Context
from commands.common.delivery import invitees
from commands.community.members.commands import ReinviteMember
from commands.community.members.handlers import invitations
from commands.community.members.permissions import require_email_delivery
from commands.community.members.reach import list_reach_rows
from commands.community.members.selectors import get_email_address, get_member
from commands.community.members.views.invitations import render_invitations_sent
from storage.account import notifications
from storage.members.memberships import Member

router = CommandRouter()


@router.command()
def reinvite_member(ctx: Context, command: ReinviteMember) -> Reply:
    """Invite a member at a new address, or send their invitation again.

    Raises:
        CommandError: The member has an account of their own, the address is missing or invalid, a limit on emails
            to invitees applies, or the server cannot send email.
    """
    member = get_member(ctx, command.who)
    lacks_address = invitations.has_no_email_or_chat_account(ctx.tx, member)
    if not member.invitation_status and not lacks_address:
        raise CommandError(
            Text(
                "{name} already has an account. Only they can change their email address, which they can"
                " do from their Convenor inbox.",
                name=member.name,
            )
        )
    require_email_delivery(ctx)
    if command.address:
        return _change_address(ctx, member, command.address)
    if lacks_address:
        raise invalid_argument_error("address", Text("{name} has no email address.", name=member.name))
    return _resend_invitation(ctx, member)


def _resend_invitation(ctx: Context, member: Member) -> Reply:
    invitations.require_can_invite_address(ctx, get_email_address(ctx.tx, ctx.web_links, member))
    (row,) = list_reach_rows(ctx.tx, ctx.web_links, ctx.group.id, ctx.now, [member])
    if not row.state.is_notified:
        raise CommandError(
            Text(
                "The invitation cannot be sent to {name} again ({reason}). Enter a different address if you have one.",
                name=member.name,
                reason=row.detail or row.label,
            )
        )
    if member.invitation_status is not InvitationStatus.QUEUED and not invitees.spend_quota(ctx, ctx.person_id):
        raise CommandError(Text("This server has reached its daily invitation limit. Please try again tomorrow."))
    invitations.enqueue_invitation(ctx.tx, member.id, ctx.now)
    settings = notifications.find_settings(ctx.tx, member.person_id)
    assert settings is not None, "every member is a stored person"
    send_at = invitees.load_invitee(ctx, settings).get_send_time(ctx.now)
    if send_at <= ctx.now:
        return Reply.from_text(Text("The invitation is being sent to {name} again.", name=member.name))
    return Reply.from_text(
        Text(
            "The invitation will be sent to {name} again by {time}, because invitees get at most one email a day.",
            name=member.name,
            time=ShortDateTime(send_at),
        )
    )


def _change_address(ctx: Context, member: Member, text: str) -> Reply:
    """Move an invitation to a new address. The owner of the old address keeps their other memberships."""
    try:
        address = parse_email_address(text)
    except ValueError as error:
        raise invalid_argument_error(
            "address", Text("{address} is not a valid email address.", address=text)
        ) from error
    invitations.invite_address_to_existing_membership(ctx, member, address)
    unsent_count, is_quota_spent = invitations.send_invitation_batch(ctx, ctx.group)
    return render_invitations_sent(
        (member.name,), (), (), unsent_count if is_quota_spent else 0, 0, is_quota_spent=is_quota_spent
    )
