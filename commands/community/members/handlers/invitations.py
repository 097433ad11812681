"""Accepting, declining, claiming and resending invitations."""

from dataclasses import replace

from bot.contracts.interactions import Reply
from bot.framework.joining import render_stakeholder_question
from bot.framework.router import CommandRouter
from bot.i18n import Text
from bot.ids import ParticipantNumber
from commands.common.context import Context
from commands.community.members import selectors
from commands.community.members.commands import (
    AcceptInvitation,
    ClaimInvitation,
    DeclineInvitation,
    ReinviteMember,
    ShowInvitation,
)
from commands.community.members.services import invitation_claims, invitations
from commands.community.members.views import invitations as views
from storage.groups import groups
from storage.members import memberships

router = CommandRouter()


@router.command()
def show_invitation_banner(ctx: Context, command: ShowInvitation) -> Reply:
    """Render the invitation banner for the page that the email links to. It is empty after acceptance."""
    member = selectors.get_member(ctx, None)
    inviter = memberships.find_inviter(ctx.tx, member.group_id, member)
    if not member.invitation_status or inviter is None:
        return Reply(())
    description = groups.get_group_row(ctx.tx, member.group_id).description
    return Reply(views.render_invitation_banner(ctx.group, description, member, inviter.name, ctx.person.name))


@router.command()
def confirm_acceptance(ctx: Context, command: AcceptInvitation) -> Reply:
    """Confirm that the caller's invitation is accepted, which `greet_added_member` does for any first change."""
    member = selectors.get_member(ctx, None)
    needs_stakeholder = member.can_vote and member.stakeholder_id is None and not member.has_requested_move
    question = render_stakeholder_question(ctx) if needs_stakeholder else None
    return Reply.from_parts(Text("You have accepted the invitation."), question)


@router.command()
def decline_invitation(ctx: Context, command: DeclineInvitation) -> Reply:
    """End the caller's invited membership. If they have already accepted, only stop their notification emails."""
    member = selectors.get_member(ctx, None)
    invitations.decline_or_unsubscribe(ctx, member)
    text = Text("You will receive no further emails from {group}.", group=ctx.group.name)
    if not member.invitation_status:
        text = Text(
            "You are still a member of {group}, but notifications from all your groups have stopped."
            " You can turn them on again in your settings.",
            group=ctx.group.name,
        )
    return replace(Reply.from_text(text), is_user_erased=True)


@router.command()
def claim_invitation(ctx: Context, command: ClaimInvitation) -> Reply:
    """Email a confirmation link to the invited address or, when that link is used, merge the two memberships."""
    if command.participant:
        invitation_claims.merge_memberships(ctx, ParticipantNumber(command.participant))
        return views.render_invitation_claimed(ctx.group)
    invitation_claims.send_confirmation(ctx, command.address)
    return Reply.from_text(
        Text("If you were invited at that address, a confirmation link has been sent there. Open it to continue.")
    )


@router.command()
def reinvite_member(ctx: Context, command: ReinviteMember) -> Reply:
    """Invite a member at a new address, or send their invitation again.

    Raises:
        CommandError: The member has an account of their own, the address is missing or invalid, a limit on emails
            to invitees applies, or the server cannot send email.
    """
    member = selectors.get_member(ctx, command.who)
    if not command.address:
        return views.render_invitation_resent(member, invitations.resend_invitation(ctx, member), ctx.now)
    invitations.change_invited_address(ctx, member, command.address)
    unsent_count, is_quota_spent = invitations.send_invitation_batch(ctx, ctx.group)
    return views.render_invitations_sent(
        (member.name,), (), (), unsent_count if is_quota_spent else 0, 0, is_quota_spent=is_quota_spent
    )
