"""Adding and removing a group's channels and mailing lists, and resending what could not be posted in them."""

from datetime import timedelta

from bot.addresses import ChannelRef
from bot.domain.members import GroupProfile, GroupStatus
from bot.errors import CommandError, FormRequired, not_found_error, permission_denied_error
from bot.framework.delivery_status import can_be_posted_again, explain_delivery_failure
from bot.framework.events import ChannelAdded
from bot.i18n import LongDate, Text, join_and
from bot.ports.store import EmailQuota
from commands.common.audit_log import log_group_event
from commands.common.context import Context
from commands.community.groups import notifications, permissions, selectors
from commands.community.groups.commands import ManageChannels
from commands.community.groups.domain import GroupChannel
from storage import audit
from storage.account import planner_jobs
from storage.audit_kinds import GroupAudit
from storage.digests import pinned_card
from storage.engine import outbox
from storage.groups import dead_letters, groups, mailing_lists
from storage.integrations import recipients
from storage.integrations.recipients import RecipientKind

CONSENT_REQUEST_COOLDOWN = timedelta(days=90)
"""How long no group can ask a list again after a request that was not confirmed."""


def add_current_channel(ctx: Context) -> None:
    """Add the request's channel to the group.

    Raises:
        FormRequired: The platform has no channels, as on the web. The form asks for a mailing list.
        CommandError: The caller is not a coordinator who manages the channel, or it is a direct message, in use or
            unusable.
    """
    tx = ctx.tx
    group = ctx.group
    origin = ctx.request.channel
    channel = origin.without_thread
    platform_info = ctx.request.platform_info
    if not tx.capabilities.get(origin).has_channels:
        raise FormRequired(ManageChannels.path)
    if not ctx.is_coordinator:
        raise permission_denied_error(Text("Only a coordinator of {group} can add a channel.", group=group.name))
    if origin.is_private:
        raise CommandError(
            Text("A direct message cannot be a group channel. Run this command in the channel that you want to add.")
        )
    if not platform_info.can_create_group:
        raise permission_denied_error(Text("Only people who can manage this channel can add it to a group."))
    permissions.require_usable_channel(ctx)
    owner = groups.find_by_channel(tx, channel)
    if owner is not None and owner.id == group.id:
        raise CommandError(Text("{group} already uses this channel.", group=group.name))
    if owner is not None and owner.status is not GroupStatus.CLOSED:
        raise CommandError(
            Text("This channel is already used by {group}. Choose a different channel.", group=owner.name)
        )
    if owner is not None:
        groups.remove_channel(tx, owner.id, channel)
    if not groups.add_channel(tx, group.id, channel, ctx.now, platform_info.channel.name):
        raise CommandError(Text("This channel has just been assigned to another group."))
    _log_channel_change(ctx, "added", channel)
    dead_letters.retry_dead_letters(tx, channel, ctx.now)
    pinned_card.enqueue_pinned_card(tx, group.id, channel, ctx.now)
    ctx.emit_event(ChannelAdded(channel))


def remove_channel(ctx: Context, ref: ChannelRef) -> GroupChannel:
    """Remove a channel from the group.

    A coordinator cannot remove the last one, because the group would have nowhere to post, unless it is a
    mailing list and the group has a web page. A workspace administrator can free any channel in their workspace.

    Raises:
        CommandError: The group does not use the channel, or the caller may not remove it.
    """
    tx = ctx.tx
    group = ctx.group
    channels = selectors.list_group_channels(ctx)
    channel = next((candidate for candidate in channels if candidate.channel_ref == ref), None)
    if channel is None:
        names = join_and(*(candidate.label for candidate in channels))
        raise not_found_error(
            Text("{group} does not use that channel. It uses {names}.", group=group.name, names=names)
        )
    permissions.require_can_remove_channel(ctx, ref, len(channels))
    groups.remove_channel(tx, group.id, ref)
    if ctx.is_coordinator:
        _log_channel_change(ctx, "removed", ref)
        return channel
    entry_number = audit.append_entry(
        tx,
        group.id,
        GroupAudit.CHANNEL_RELEASED,
        ctx.now,
        actor=None,
        facts={"channel": str(ref)},
        personal={"name": (ctx.generate_key(), ctx.request.platform_info.name)},
    )
    outbox.enqueue_message(
        tx, notifications.CHANNEL_REMOVED_BY_ADMIN_MESSAGE_KIND, f"{group.id}/{entry_number}", ref, ctx.now
    )
    return channel


def request_list_consent(ctx: Context, channel: ChannelRef) -> None:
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
    outbox.enqueue_message(tx, notifications.MAILING_LIST_CONSENT_MESSAGE, address, channel, ctx.now)


def confirm_mailing_list(ctx: Context, code: str) -> tuple[GroupProfile, str]:
    """Add a mailing list to the group that asked for it, and return that group and the list's address.

    Raises:
        CommandError: The code is wrong or has expired, the caller does not coordinate that group, or
            another group uses the list.
    """
    tx = ctx.tx
    request = mailing_lists.find_by_code(tx, code.strip())
    if request is None or ctx.now > request.requested_at + notifications.CONSENT_CODE_LIFETIME:
        raise not_found_error(
            Text(
                "This code is invalid or has expired. Codes are valid for {days} days.",
                days=notifications.CONSENT_CODE_LIFETIME.days,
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
    _log_channel_change(ctx, "added", channel)
    ctx.emit_event(ChannelAdded(channel))
    return ctx.group, request.address


def _log_channel_change(ctx: Context, change: str, channel: ChannelRef) -> None:
    facts = {"change": change, "channel": str(channel)}
    log_group_event(ctx, GroupAudit.CHANNELS_CHANGED, facts)
    # Whether a failing channel can be removed depends on the others.
    planner_jobs.schedule_coordinator_notification_planning(ctx.tx, ctx.group.id, ctx.now)


def resend_failed_messages(ctx: Context) -> int:
    """Queue the group's undelivered messages again, and return their number.

    Raises:
        CommandError: No message has failed, or none can be retried.
    """
    failures = dead_letters.list_channel_failures(ctx.tx, ctx.group.id)
    if not failures:
        raise CommandError(Text("{group} has no undelivered messages to resend.", group=ctx.group.name))
    count = sum(
        dead_letters.retry_dead_letters(ctx.tx, address, ctx.now, failure)
        for address, is_dead_letter, failure in failures
        if can_be_posted_again(failure, is_dead_letter=is_dead_letter)
    )
    if not count:
        address, is_dead_letter, failure = failures[0]
        raise CommandError(
            explain_delivery_failure(failure, address, ctx.tx.capabilities, is_dead_letter=is_dead_letter)
        )
    return count
