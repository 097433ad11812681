"""Changing a group's settings, modules, channels and holidays."""

from functools import partial

from bot.contracts.interactions import Reply, RequestSource
from bot.dates.series import Breaks, list_remaining_breaks, merge_breaks
from bot.dates.timezones import to_local_date
from bot.errors import FormRequired
from bot.framework.calls import undo_buttons_for
from bot.framework.router import CommandRouter
from bot.framework.undo_marks import UndoGuard
from bot.i18n import Plural
from bot.parse.series import parse_breaks, remove_breaks, require_break_limit
from commands.common.context import Context
from commands.community.groups import forms, selectors
from commands.community.groups.commands import (
    ChannelChangeChoice,
    ConfirmMailingList,
    ManageChannels,
    PauseGroup,
    ResendFailedMessages,
    ResumeGroup,
    SwitchModules,
    UpdateGroupSettings,
)
from commands.community.groups.services import channels, holidays, modules, publishing, settings
from commands.community.groups.views import configuration
from storage.groups import groups

router = CommandRouter()


@router.command(customize_form=forms.customize_settings_form, restores_rows=True)
def update_group_settings(ctx: Context, command: UpdateGroupSettings) -> Reply:
    """Change the given settings, or show the settings if none is given."""
    if command == UpdateGroupSettings():
        return configuration.render_group_settings(ctx.group)
    if review := publishing.review_publication(ctx, command):
        return review
    change = settings.update_settings(ctx, command)
    return configuration.render_saved_settings(ctx.group, change)


@router.command(customize_form=forms.customize_modules_form)
def switch_modules(ctx: Context, command: SwitchModules) -> Reply:
    """Switch modules on and off.

    Raises:
        FormRequired: No module was named, and the request does not come from the form.
    """
    if not (command.on or command.off) and ctx.request.source is not RequestSource.FORM:
        raise FormRequired(SwitchModules.path)
    on, off = modules.switch_modules(ctx, command)
    switch_back = partial(SwitchModules, on=tuple(sorted(off)), off=tuple(sorted(on)))
    undo_buttons = undo_buttons_for(switch_back, ctx.group.id, UndoGuard.SETTING)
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


@router.command(restores_rows=True)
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


@router.command(restores_rows=True)
def resume_group(ctx: Context, command: ResumeGroup) -> Reply:
    """Take days out of the group's holidays, or else remove the current or next one. A series' own breaks stay."""
    group = ctx.group
    return _set_holidays(ctx, remove_breaks(ctx, group.holidays, command.days, group.timezone, field="days"))


def _set_holidays(ctx: Context, periods: Breaks) -> Reply:
    update = holidays.set_holidays(ctx, periods)
    return configuration.render_holiday_update(ctx.group, update)
