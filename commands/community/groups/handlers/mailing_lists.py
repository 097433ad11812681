"""Adding a mailing list as a channel of a group.

The list is asked for consent first. A coordinator who reads it confirms with the code that was sent there.
"""

from __future__ import annotations

from datetime import timedelta

from bot.addresses import ChannelRef
from bot.contracts.interactions import Reply
from bot.domain.members import GroupStatus
from bot.errors import CommandError, not_found_error, permission_denied_error
from bot.framework.events import ChannelAdded
from bot.framework.router import CommandRouter
from bot.i18n import Bold, LongDate, Text
from bot.ports.store import EmailQuota
from commands.common.context import Context
from commands.community.groups.commands import ConfirmMailingList
from commands.community.groups.notifications import CONSENT_CODE_LIFETIME, MAILING_LIST_CONSENT_MESSAGE
from storage import audit
from storage.audit_kinds import GroupAudit
from storage.engine import outbox
from storage.groups import groups, mailing_lists
from storage.integrations import recipients
from storage.integrations.recipients import RecipientKind

router = CommandRouter()


CONSENT_REQUEST_COOLDOWN = timedelta(days=90)
"""How long no group can ask a list again after a request that was not confirmed."""


def request_list_consent(ctx: Context, channel: ChannelRef) -> Reply:
    """Send a mailing list one email that asks whether the group may post there.

    Raises:
        CommandError: Email is not configured, the list is in use or was asked recently, or the daily quota
            of new addresses is used up.
    """
    tx = ctx.tx
    address = channel.channel
    if ctx.web_links is None or not ctx.web_links.can_send_email:
        raise CommandError(Text("Email has not been set up on this Convenor server. Contact its administrator."))
    owner = groups.find_by_channel(tx, channel)
    if owner is not None and owner.status is not GroupStatus.CLOSED:
        raise CommandError(Text("{group} already posts to this mailing list.", group=owner.name))
    request = mailing_lists.find_by_address(tx, address)
    if request is not None and ctx.now < request.requested_at + CONSENT_REQUEST_COOLDOWN:
        raise CommandError(
            Text(
                "A confirmation request has already been sent to this mailing list. You can send another on {day}.",
                day=LongDate(request.requested_at + CONSENT_REQUEST_COOLDOWN),
            )
        )
    if ctx.web_links.has_open_signup and not tx.spend_email_quota(
        EmailQuota.NEW_GROUP_INVITATIONS, ctx.now, 1, ctx.person.id
    ):
        raise CommandError(
            Text("This server has reached its daily limit for emails to new addresses. Please try again tomorrow.")
        )
    mailing_lists.save_request(
        tx, address, ctx.generate_key(), ctx.group.id, ctx.membership.participant_number, ctx.now
    )
    outbox.enqueue_message(tx, MAILING_LIST_CONSENT_MESSAGE, address, channel, ctx.now)
    text = Text(
        "A confirmation request has been sent to {address}. Nothing else will be sent there until a"
        " coordinator opens the link in that email.",
        address=address,
    )
    return Reply.from_text(text)


@router.command()
def confirm_mailing_list(ctx: Context, command: ConfirmMailingList) -> Reply:
    """Add a mailing list to the group that asked for it, given the code that was sent to the list.

    Raises:
        CommandError: The code is wrong or has expired, the caller does not coordinate that group, or
            another group uses the list.
    """
    tx = ctx.tx
    request = mailing_lists.find_by_code(tx, command.code.strip())
    if request is None or ctx.now > request.requested_at + CONSENT_CODE_LIFETIME:
        raise not_found_error(
            Text(
                "This code is invalid or has expired. Codes are valid for {days} days.",
                days=CONSENT_CODE_LIFETIME.days,
            )
        )
    ctx = ctx.for_group(tx.load_caller_info(ctx.account, ctx.request.channel, request.group_id))
    if not ctx.is_coordinator:
        raise permission_denied_error(
            Text("Only a coordinator of {group} can confirm this mailing list.", group=ctx.group.name)
        )
    channel = ChannelRef.for_email_recipient(request.address)
    if not groups.add_channel(tx, ctx.group.id, channel, ctx.now, request.address):
        raise CommandError(Text("Another group already posts to this mailing list."))
    recipients.set_owner(tx, RecipientKind.MAILING_LIST, str(channel), ctx.membership.participant_number)
    mailing_lists.delete_request(tx, request.address)
    facts = {"change": "added", "channel": str(channel)}
    audit.append_entry(
        tx,
        ctx.group.id,
        GroupAudit.CHANNELS_CHANGED,
        ctx.now,
        actor=ctx.membership.participant_number,
        facts=facts,
    )
    ctx.emit_event(ChannelAdded(channel))
    added = Text(
        "{added} {address}. Polls from {group} will also be sent to this address.",
        added=Bold(Text("Added:")),
        address=request.address,
        group=ctx.group.name,
    )
    return Reply.from_text(added)
