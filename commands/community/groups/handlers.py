"""Handlers of the commands that create, show, configure and close a group."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from functools import partial

from bot.addresses import GROUP_ID_LINK_PREFIX
from bot.blocks import Block, ButtonRow, ListItem
from bot.contracts.interactions import Reply, RequestSource
from bot.dates.series import Breaks, list_remaining_breaks, merge_breaks
from bot.dates.timezones import to_local_date
from bot.domain.members import GroupStatus, JoinPolicy
from bot.errors import FormRequired
from bot.framework import hooks
from bot.framework.calls import button_for, undo_buttons_for, unparsed
from bot.framework.error_replies import no_group_error
from bot.framework.router import CommandRouter
from bot.framework.steps import StepRunner, StepsRequired
from bot.framework.undo import make_undo_buttons, undo_conflict_error
from bot.i18n import Code, Plural, Text, verbatim_text
from bot.parse.series import parse_breaks, remove_breaks, require_break_limit
from bot.rendering import phrases
from bot.rendering.phrases import append_facilitators
from commands.common.context import Context
from commands.common.delivery.mentions import render_opt_in_offer
from commands.community.groups import forms, notifications, permissions, selectors
from commands.community.groups.commands import (
    ChannelChangeChoice,
    CloseGroup,
    ConfirmMailingList,
    CreateGroup,
    GreetChannel,
    ListGroups,
    ManageChannels,
    PauseGroup,
    ResendFailedMessages,
    ResumeGroup,
    SayHello,
    ShowGroup,
    ShowManageMenu,
    StartChecklist,
    SwitchModules,
    UpdateGroupSettings,
)
from commands.community.groups.domain import HolidayChange
from commands.community.groups.services import channels, closing, creation, holidays, modules, settings
from commands.community.groups.views import configuration, overview
from commands.community.members.commands import JoinGroup
from storage.charters import charters
from storage.engine import outbox
from storage.groups import groups
from storage.members import sync_requests
from storage.polls import voter_rolls
from storage.services import activity
from storage.session import UnitOfWork

router = CommandRouter()

PAGE_SIZE = 10
"""Public groups per reply."""


@router.command(customize_form=forms.customize_create_form)
def create_group(ctx: Context, command: CreateGroup) -> Reply:
    """Create a group, with the caller as its coordinator.

    The language and time zone default to the caller's. The holders of large platform roles are added in batches.
    """
    if creation.needs_batches(ctx, command):
        raise StepsRequired(partial(_create_in_batches, command))
    return _finish_creation(creation.create_group(ctx, command), command)


async def _create_in_batches(command: CreateGroup, steps: StepRunner[UnitOfWork]) -> Callable[[Context], Reply]:
    group = await creation.create_group_in_batches(steps, command)

    def finish(ctx: Context) -> Reply:
        reply = _finish_creation(
            creation.enter_group(creation.use_picked_channel(ctx, command.channel), group), command
        )
        sync_requests.request_group_sync(ctx.tx, group.id, ctx.now)
        return reply

    return finish


def _finish_creation(ctx: Context, command: CreateGroup) -> Reply:
    group = ctx.group
    has_roles = group.join_policy is JoinPolicy.ROLES
    voter_count = voter_rolls.count_eligible_voters(ctx.tx, group.id).total() if has_roles else None
    stakeholders = groups.list_open_stakeholder_ids_and_names(ctx.tx, group.id)
    asks_stakeholder = bool(stakeholders) and not (has_roles or command.stakeholder)
    checklist = None if asks_stakeholder else selectors.find_checklist(ctx)
    reply = overview.render_group_created(
        group, ctx.request.platform_info, voter_count, checklist, stakeholders if asks_stakeholder else ()
    )
    outcome = creation.open_first_poll_and_invite(ctx, command)
    is_on_web = selectors.is_request_from_browser(ctx)
    if outcome and command.people and not command.send:
        reply = outcome  # The preview of the invitations.
    elif outcome or is_on_web:
        reply = overview.render_first_steps(group, outcome, offers_stakeholder_group=asks_stakeholder)
    return replace(
        reply.followed_by(render_opt_in_offer(ctx)),
        locale=ctx.locale,
        list_item=ListItem(f"{GROUP_ID_LINK_PREFIX}{group.id}", verbatim_text(group.name), verbatim_text(""), ctx.now),
    )


@router.command()
def start_checklist(ctx: Context, command: StartChecklist) -> Reply:
    """Record whom the founder represents, unless they have skipped the question, and show the checklist."""
    checklist = selectors.find_checklist(ctx)
    if command.stakeholder is not None:
        reply = ctx.run_command(partial(JoinGroup, stakeholder=unparsed(str(command.stakeholder.id))))
        reply = replace(reply, blocks=reply.blocks[:1])  # The checklist replaces the advice for newcomers.
    else:
        reply = Reply.from_text(Text("You can choose a stakeholder group later, with {line}", line=Code("/join")))
    return reply.followed_by(*overview.render_checklist(checklist)) if checklist else reply


@router.command()
def show_group(ctx: Context, command: ShowGroup) -> Reply:
    """Show a group's description, how it decides and what is open."""
    tx = ctx.tx
    group = ctx.group
    description = groups.get_group_row(tx, group.id).description
    voter_count = voter_rolls.count_eligible_voters(tx, group.id).total()
    charter = charters.get_current(tx, group.id).rules
    method_line = overview.format_decision_method(voter_count, charter)
    sections: list[Block] = []
    if ctx.membership_or_none is None or group.status is GroupStatus.CLOSED:
        request_count = None if ctx.sees_only_public_content else ctx.registry.find_hook(hooks.open_request_count_hook)
        open_polls, open_actions, open_requests = activity.count_open_items(tx, group.id, request_count)
        lines = [
            append_facilitators(method_line, activity.list_facilitator_names(tx, group.id)),
            phrases.format_open_item_counts(open_polls, open_actions, open_requests or 0),
        ]
    else:
        lines = [method_line]
        sections += (
            block for render in ctx.registry.get_hooks(hooks.group_overview_hook) for block in render(ctx, group)
        )
    if periods := selectors.list_holidays(ctx):
        lines.append(configuration.format_holidays(periods))
    return overview.render_group(group, description, lines, sections, can_join=ctx.membership_or_none is None)


@router.command()
def show_group_list(ctx: Context, command: ListGroups) -> Reply:
    """List the caller's groups and the workspace's public groups."""
    tx = ctx.tx
    origin = ctx.request.channel
    offset = (command.page - 1) * PAGE_SIZE
    next_page = ButtonRow((button_for(Text("Next page"), partial(ListGroups, page=command.page + 1)),))
    own_groups = groups.list_joined_groups(tx, ctx.person.id) if ctx.person.id is not None else []
    public_groups = groups.list_public_in_workspace(tx, origin.whole_workspace, PAGE_SIZE + 1, offset)
    own_ids = {group.group_id for group in own_groups}
    blocks = overview.render_group_list(
        own_groups, [group for group in public_groups[:PAGE_SIZE] if group.id not in own_ids]
    )
    return Reply((*blocks, next_page) if len(public_groups) > PAGE_SIZE else blocks)


@router.command()
def show_manage_menu(ctx: Context, command: ShowManageMenu) -> Reply:
    """Show the management menu, or offer to create a group in a channel that has none.

    In a direct message, it first asks which group is meant.

    Raises:
        CommandError: The caller is not a facilitator, a coordinator or a workspace administrator.
    """
    group = ctx.group_or_none
    if not ctx.request.channel.is_private and (group is None or group.status is GroupStatus.CLOSED):
        if coordinated := selectors.list_coordinated_groups(ctx):
            return overview.render_unlinked_channel(coordinated)
        raise FormRequired(CreateGroup.path)
    if group is None:
        if managed := selectors.list_managed_groups(ctx):
            return overview.render_managed_groups(managed)
        raise no_group_error(ctx, "")
    return overview.render_manage_menu(group, selectors.list_manage_buttons(ctx))


@router.command(customize_form=forms.customize_settings_form)
def update_group_settings(ctx: Context, command: UpdateGroupSettings) -> Reply:
    """Change the given settings, or show the settings if none is given."""
    if command == UpdateGroupSettings():
        return configuration.render_group_settings(ctx.group, selectors.format_seat_limits(ctx))
    change = settings.update_settings(ctx, command)
    return configuration.render_saved_settings(ctx.group, change, selectors.format_seat_limits(ctx))


@router.command(customize_form=forms.customize_modules_form)
def switch_modules(ctx: Context, command: SwitchModules) -> Reply:
    """Switch modules on and off, or open the form if none was named."""
    if not (command.on or command.off) and ctx.request.source is not RequestSource.FORM:
        raise FormRequired(SwitchModules.path)
    on, off = modules.switch_modules(ctx, command)
    undo_buttons = undo_buttons_for(partial(SwitchModules, on=tuple(sorted(off)), off=tuple(sorted(on))), ctx.group.id)
    return Reply.from_text(configuration.format_module_changes(ctx.registry.modules, on, off), *undo_buttons)


@router.command(customize_form=forms.customize_channel_form)
def manage_channels(ctx: Context, command: ManageChannels) -> Reply:
    """Add or remove a channel, or list the group's channels if no change is requested.

    Typing the command in a channel that has no group adds that channel.

    A mailing list is first asked for consent, and in the browser a form opens to enter its address.
    """
    here = ctx.request.channel.without_thread
    owner = groups.find_by_channel(ctx.tx, here)
    on_web = not ctx.tx.capabilities.get(here).has_channels
    is_adding = command.change is ChannelChangeChoice.ADD
    if command.change is ChannelChangeChoice.REMOVE:
        removed = channels.remove_channel(ctx, command.channel or here)
        return configuration.render_channel_removed(ctx.group, removed, here, is_coordinator=ctx.is_coordinator)
    if is_adding and command.channel is not None and command.channel.is_mailing_list:
        channels.request_list_consent(ctx, command.channel)
        return configuration.render_list_consent_requested(command.channel.channel)
    if is_adding or (ctx.request.source is not RequestSource.CLICK and owner is None and not on_web):
        channels.add_current_channel(ctx)
        return configuration.render_channel_added(ctx.group, ctx.request.platform_info)
    is_own_channel = owner is not None and owner.id == ctx.group.id
    return configuration.render_channel_list(
        ctx.group,
        selectors.list_group_channels(ctx),
        can_add_channel=not (is_own_channel or on_web or here.is_private),
        can_add_mailing_list=bool(ctx.web_links and ctx.web_links.can_send_email),
        is_coordinator=ctx.is_coordinator,
    )


@router.command()
def confirm_mailing_list(ctx: Context, command: ConfirmMailingList) -> Reply:
    """Add a mailing list, given the code that was sent to it."""
    group, address = channels.confirm_mailing_list(ctx, command.code)
    return configuration.render_mailing_list_added(group, address)


@router.command()
def resend_failed_messages(ctx: Context, command: ResendFailedMessages) -> Reply:
    """Resend undelivered messages. The engine adds the outcome to the reply, as it does for all new messages."""
    count = channels.resend_failed_messages(ctx)
    return Reply.from_text(Plural("Resending {n} message.", "Resending {n} messages.", n=count))


def undo_holiday_change(ctx: Context, saved: HolidayChange) -> Reply:
    """Restore the previous holidays, or raise `CommandError` if they have been changed again."""
    if ctx.group.holidays != saved.after:
        raise undo_conflict_error()
    return _set_holidays(ctx, saved.before)


@router.command(undo=undo_holiday_change)
def pause_group(ctx: Context, command: PauseGroup) -> Reply:
    """Add a holiday to those of the group.

    Raises:
        CommandError: The days are invalid or have passed, or the group has too many holidays.
    """
    group = ctx.group
    today = to_local_date(ctx.now, group.timezone)
    periods = merge_breaks([*group.holidays, *parse_breaks(ctx, command.days, group.timezone, field="days")])
    require_break_limit(list_remaining_breaks(periods, today), field="days")
    return _set_holidays(ctx, periods)


@router.command()
def resume_group(ctx: Context, command: ResumeGroup) -> Reply:
    """Take days out of the group's holidays, or else remove the current or next one. A series' own breaks stay."""
    group = ctx.group
    return _set_holidays(ctx, remove_breaks(ctx, group.holidays, command.days, group.timezone, field="days"))


def _set_holidays(ctx: Context, periods: Breaks) -> Reply:
    update = holidays.set_holidays(ctx, periods)
    return configuration.render_holiday_update(ctx.group, update, make_undo_buttons(ctx, PauseGroup, update.undo_state))


@router.command(precondition=permissions.require_can_close_group)
def close_group(ctx: Context, command: CloseGroup) -> Reply:
    """Close a group permanently, or undo its creation."""
    closing.close_group(ctx, command.reason)
    return Reply.from_text(overview.format_closed_notice(ctx.group))


@router.command()
def greet_channel(ctx: Context, command: GreetChannel) -> Reply:
    """Post the greeting, unless the channel has a group or was greeted before."""
    channel = ctx.request.channel
    if groups.find_by_channel(ctx.tx, channel) is None:
        outbox.enqueue_card(ctx.tx, notifications.GREETING_CARD, str(channel), channel, ctx.now)
    return Reply(())


@router.command()
def say_hello(ctx: Context, command: SayHello) -> Reply:
    """Introduce the bot. The reply says nothing about the caller, so an adapter may show it to the channel."""
    channel = ctx.request.channel
    return overview.render_greeting(
        groups.find_by_channel(ctx.tx, channel.without_thread), is_private=channel.is_private
    )
