"""Adding and removing a group's channels, and resending messages that could not be posted in them."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from functools import partial
from typing import Any

from bot.addresses import ChannelRef
from bot.blocks import Paragraph
from bot.contracts.interactions import Form, FormField, Reply, RequestSource
from bot.domain.members import GroupStatus
from bot.errors import CommandError, FormRequired, not_found_error, permission_denied_error
from bot.framework.calls import undo_buttons_for
from bot.framework.delivery_status import can_be_posted_again, explain_delivery_failure
from bot.framework.events import ChannelAdded
from bot.framework.router import CommandRouter
from bot.i18n import Bold, Plural, Text, join_and
from commands.common.context import Context
from commands.common.offices import office_guards, office_holders, procedures
from commands.community.groups import views
from commands.community.groups.commands import ChannelChangeChoice, ManageChannels, ResendFailedMessages
from commands.community.groups.domain import can_remove_channel
from commands.community.groups.handlers import mailing_lists
from commands.community.groups.notifications import CHANNEL_REMOVED_BY_ADMIN_MESSAGE_KIND
from commands.community.groups.permissions import require_usable_channel
from commands.community.groups.selectors import list_group_channels
from storage import audit
from storage.audit_kinds import GroupAudit
from storage.digests import pinned_card
from storage.engine import outbox
from storage.groups import dead_letters, groups
from storage.members import memberships, sync_state

router = CommandRouter()


def customize_channel_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Replace the form's fields by a single email address when a mailing list is being added."""
    if arguments.get("change") is not ChannelChangeChoice.ADD:
        return form
    error = next((field.error for field in form.fields if field.name == "channel"), None)
    address = FormField(
        "channel",
        Text("Email address"),
        required=True,
        value=ctx.request.arguments.get("channel", ""),
        error=error,
        max_length=254,
        hint=Text("The address of a mailing list or a person. A confirmation request is sent there first."),
    )
    title = Text("Add a mailing list")
    return replace(form, title=title, subtitle=None, submit_label=Text("Request confirmation"), fields=(address,))


@router.command(customize_form=customize_channel_form)
def manage_channels(ctx: Context, command: ManageChannels) -> Reply:
    """Add or remove a channel, or list the group's channels if no change is requested.

    Typing the command in a channel that has no group adds that channel.

    A mailing list is first asked for consent, and in the browser a form opens to enter its address.
    """
    owner = groups.find_by_channel(ctx.tx, ctx.request.channel.without_thread)
    is_own_channel = owner is not None and owner.id == ctx.group.id
    if command.change is ChannelChangeChoice.REMOVE:
        return _remove_channel(ctx, command.channel or ctx.request.channel.without_thread)
    if command.change is ChannelChangeChoice.ADD and command.channel is not None and command.channel.is_mailing_list:
        return mailing_lists.request_list_consent(ctx, command.channel)
    on_web = not ctx.tx.capabilities.get(ctx.request.channel).has_channels
    if command.change is ChannelChangeChoice.ADD and on_web:
        # A web page cannot be added, so ask for a mailing list.
        raise FormRequired(ManageChannels.path)
    if command.change is ChannelChangeChoice.ADD or (
        ctx.request.source is not RequestSource.CLICK and owner is None and not on_web
    ):
        return _add_channel(ctx)
    can_add_channel = not (is_own_channel or on_web or ctx.request.channel.is_private)
    can_add_mailing_list = bool(ctx.web_links and ctx.web_links.can_send_email)
    return views.render_channel_list(
        ctx.group,
        list_group_channels(ctx),
        can_add_channel=can_add_channel,
        can_add_mailing_list=can_add_mailing_list,
        is_coordinator=ctx.is_coordinator,
    )


def _remove_channel(ctx: Context, ref: ChannelRef) -> Reply:
    """Remove a channel from the group.

    A coordinator cannot remove the last one, because the group would have nowhere to post, unless it is a
    mailing list and the group has a web page. A workspace administrator can free any channel in their workspace.
    """
    tx = ctx.tx
    group = ctx.group
    channels = list_group_channels(ctx)
    channel = next((candidate for candidate in channels if candidate.channel_ref == ref), None)
    if channel is None:
        names = join_and(*(candidate.label for candidate in channels))
        raise not_found_error(
            Text("{group} does not use that channel. It uses {names}.", group=group.name, names=names)
        )
    if not ctx.is_coordinator and not ref.is_in_workspace_of(ctx.request.channel):
        raise permission_denied_error(
            Text("You can only remove channels of the workspace or server that you administer.")
        )
    if ctx.is_coordinator and not can_remove_channel(group, ref, len(channels)):
        raise CommandError(
            Text(
                "This is the only channel that {group} uses. Add another before removing it.",
                group=group.name,
            )
        )
    if ctx.is_coordinator:
        # This may be the only channel where voters see that poll.
        office_guards.require_no_pending_vote(ctx)
        _require_disputes_unaffected(ctx, ref)
    if ctx.is_coordinator:
        for member in memberships.list_current(tx, group.id):
            is_protected = office_holders.is_removable_only_by_vote(ctx, member) and not member.started_by_email
            if is_protected and sync_state.has_left_group(tx, member.person_id, group.id, ignored_address=ref):
                office_guards.require_can_remove(ctx, member)  # Removing their only channel would remove the member.
    groups.remove_channel(tx, group.id, ref)
    if ctx.is_coordinator:
        _log_channel_change(ctx, "removed", ref)
        undo_buttons = (
            undo_buttons_for(partial(ManageChannels, change=ChannelChangeChoice.ADD), group.id)
            if ref == ctx.request.channel.without_thread
            else ()
        )
        return Reply.from_text(
            Text("{removed} {channel}", removed=Bold(Text("Removed:")), channel=channel.label), *undo_buttons
        )
    entry_number = audit.append_entry(
        tx,
        group.id,
        GroupAudit.CHANNEL_RELEASED,
        ctx.now,
        actor=None,
        facts={"channel": str(ref)},
        personal={"name": (ctx.generate_key(), ctx.request.platform_info.name)},
    )
    outbox.enqueue_message(tx, CHANNEL_REMOVED_BY_ADMIN_MESSAGE_KIND, f"{group.id}/{entry_number}", ref, ctx.now)
    return Reply.from_text(Text("{group} no longer uses {channel}.", group=group.name, channel=channel.label))


def _require_disputes_unaffected(ctx: Context, ref: ChannelRef) -> None:
    """Check that removing a channel would shut out nobody whom a pending dispute needs."""
    disputes = procedures.list_pending_disputes(ctx.tx, ctx.group.id, ctx.now)
    if not disputes:
        return
    for member in memberships.list_current(ctx.tx, ctx.group.id):
        is_needed = member.can_facilitate or any(
            dispute.has_participant(member.participant_number) for dispute in disputes
        )
        if (
            is_needed
            and not member.started_by_email
            and sync_state.has_left_group(ctx.tx, member.person_id, member.group_id, ignored_address=ref)
        ):
            office_guards.require_no_pending_dispute(ctx)


def _add_channel(ctx: Context) -> Reply:
    tx = ctx.tx
    group = ctx.group
    origin = ctx.request.channel
    channel = origin.without_thread
    platform_info = ctx.request.platform_info
    if not ctx.is_coordinator:
        raise permission_denied_error(Text("Only a coordinator of {group} can add a channel.", group=group.name))
    if origin.is_private:
        raise CommandError(
            Text("A direct message cannot be a group channel. Run this command in the channel that you want to add.")
        )
    if not platform_info.can_create_group:
        raise permission_denied_error(Text("Only people who can manage this channel can add it to a group."))
    require_usable_channel(ctx)
    owner = groups.find_by_channel(tx, channel)
    if owner is not None and owner.id == group.id:
        raise CommandError(Text("{group} already uses this channel.", group=group.name))
    if owner is not None and owner.status is not GroupStatus.CLOSED:
        raise CommandError(
            Text("This channel is already used by {group}. Choose a different channel.", group=owner.name)
        )
    if owner is not None:
        groups.remove_channel(tx, owner.id, channel)
    if not groups.add_channel(tx, group.id, channel, ctx.now, platform_info.channel_name):
        raise CommandError(Text("This channel has just been assigned to another group."))
    _log_channel_change(ctx, "added", channel)
    dead_letters.retry_dead_letters(tx, channel, ctx.now)
    pinned_card.enqueue_pinned_card(tx, group.id, channel, ctx.now)
    ctx.emit_event(ChannelAdded(channel))
    added = Text(
        "{added} this channel. Polls from {group} will also be posted here.",
        added=Bold(Text("Added:")),
        group=group.name,
    )
    return Reply((Paragraph(added), *views.render_missing_bot_permissions(platform_info)))


def _log_channel_change(ctx: Context, change: str, channel: ChannelRef) -> None:
    facts = {"change": change, "channel": str(channel)}
    audit.append_entry(
        ctx.tx,
        ctx.group.id,
        GroupAudit.CHANNELS_CHANGED,
        ctx.now,
        actor=ctx.membership.participant_number,
        facts=facts,
    )


@router.command()
def resend_failed_messages(ctx: Context, command: ResendFailedMessages) -> Reply:
    """Queue the group's undelivered messages again.

    The engine adds the outcome of the delivery to the reply, as it does for all new messages.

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
    return Reply.from_text(Plural("Resending {n} message.", "Resending {n} messages.", n=count))
