"""The handlers of the digest commands."""

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from bot.blocks import ButtonRow
from bot.contracts.interactions import Form, Reply
from bot.dates.series import Series
from bot.errors import NothingChanged, invalid_argument_error
from bot.framework.params import CLEARED
from bot.framework.router import CommandRouter
from bot.framework.series import name_kept_time
from bot.framework.undo import UNDO_BUTTON
from bot.i18n import LazyText, Text
from bot.parse.series import add_breaks, parse_breaks, remove_breaks
from bot.rendering.button_limit import fit_buttons
from commands.common.context import Context
from commands.digests import forms, services, views
from commands.digests.commands import (
    DigestAudience,
    PauseDigest,
    ResumeDigest,
    ScheduleDigest,
    ShowDigest,
    SubscribeToDigest,
    UnsubscribeFromDigest,
)
from commands.digests.notifications.issues import render_digest
from commands.digests.selectors import schedules
from commands.digests.selectors.content import collect_digest, make_caller_context
from storage.account import reach
from storage.digests import subscriptions
from storage.digests.schedules import DigestSchedule, ScheduleAudience

router = CommandRouter()


def _customize_schedule_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    series = services.find_series(ctx, ScheduleAudience(arguments.get("to", DigestAudience.COORDINATORS)))
    form = forms.show_schedules(ctx, arguments, form)
    return name_kept_time(form, series, ctx.group.timezone) if series else form


@router.command(customize_form=_customize_schedule_form, restores_rows=True)
def schedule_digest(ctx: Context, command: ScheduleDigest) -> Reply:
    """Change when a digest is sent, or turn it off. The reply names the recipients who cannot be reached."""
    audience = ScheduleAudience(command.to)
    if command.every is CLEARED:
        return _change_series(ctx, audience, None)
    series = services.change_recurrence(ctx, services.find_series(ctx, audience), command.every)
    return _change_series(ctx, audience, series)


@router.command(restores_rows=True, customize_form=forms.show_schedules)
def pause_digest(ctx: Context, command: PauseDigest) -> Reply:
    """Add breaks to a digest. The first issue after a break covers it."""
    audience = ScheduleAudience(command.to)
    series = _get_series(ctx, audience)
    timezone = ctx.group.timezone
    added = parse_breaks(ctx, command.days, timezone, field="days")
    paused = add_breaks(series, added, series.get_day(ctx.now, timezone), field="days")
    return _change_series(ctx, audience, paused, views.format_pause(command.to, tuple(added)))


@router.command(restores_rows=True)
def resume_digest(ctx: Context, command: ResumeDigest) -> Reply:
    """Take days out of a digest's breaks, or else remove the current or next one.

    Raises:
        NothingChanged: It has no such break.
    """
    audience = ScheduleAudience(command.to)
    series = _get_series(ctx, audience)
    breaks = remove_breaks(ctx, series.breaks, command.days, ctx.group.timezone, field="days")
    if breaks == series.breaks:
        raise NothingChanged(Text("This digest is not paused."))
    return _change_series(ctx, audience, replace(series, breaks=breaks), views.format_resumption(command.to))


def _get_series(ctx: Context, audience: ScheduleAudience) -> Series:
    series = services.find_series(ctx, audience)
    if series is None:
        raise invalid_argument_error("to", Text("This digest is turned off. Give it a schedule first."))
    return series


def _change_series(
    ctx: Context, audience: ScheduleAudience, series: Series | None, change: LazyText | None = None
) -> Reply:
    schedule = services.set_series(ctx, audience, series)
    buttons = [UNDO_BUTTON]
    if series is not None:
        buttons += views.make_break_buttons(ctx.group, DigestAudience(audience), series, ctx.now)
    reply = _confirm_schedule(ctx, schedule, change)
    for other in forms.list_audiences(ctx):  # The group has two digests, and people expect to have changed both.
        if other is not DigestAudience(audience) and (kept := services.find_series(ctx, ScheduleAudience(other))):
            reply = reply.followed_by(views.render_other_schedule(other, kept, ctx.group, ctx.now))
            buttons.append(views.make_other_schedule_button(other, ctx.group.id))
    return reply.followed_by(ButtonRow(buttons))


def _confirm_schedule(ctx: Context, schedule: DigestSchedule, change: LazyText | None = None) -> Reply:
    if schedule.audience is ScheduleAudience.CHANNEL:
        return views.render_schedule_confirmation(schedule.due_at, (), change, is_for_channel=True)
    due_at = schedules.find_next_time(ctx, schedule)
    return views.render_schedule_confirmation(due_at, schedules.list_unreached_names(ctx), change, is_for_channel=False)


@router.command()
def show_digest(ctx: Context, command: ShowDigest) -> Reply:
    """Show the caller's digest as it stands now."""
    schedule = schedules.get_personal_schedule(ctx.tx, ctx.group.id)
    reader = make_caller_context(ctx, schedule, command.since)
    page = command.page if command.full or command.page else None
    content = collect_digest(reader, ctx.now, is_full=page is not None)
    digest = render_digest(reader, content, schedule, ctx.request.channel.without_thread, full_page=page)
    return Reply(fit_buttons(digest.sections, digest.footer))


@router.command(restores_rows=True)
def subscribe_to_digest(ctx: Context, command: SubscribeToDigest) -> Reply:
    """Send the caller the digest on the coordinators' schedule, and say if anything prevents that."""
    is_new = not subscriptions.is_subscribed(ctx.tx, ctx.group.id, ctx.person_id)
    if is_new:
        subscriptions.set_subscription(ctx.tx, ctx.group.id, ctx.person_id, is_active=True)
    schedule = schedules.get_personal_schedule(ctx.tx, ctx.group.id)
    services.plan_local_digests(ctx, schedule, ctx.group)
    state = reach.get_member_states(ctx.tx, ctx.group.id, ctx.now, [ctx.person_id])[ctx.person_id]
    timezone = schedules.get_reader_timezone(ctx.tx, schedule, ctx.group, ctx.person_id, ctx.now)
    recurrence = views.describe_series(schedule.series, ctx.group, ctx.now, timezone)
    return views.render_subscribed(ctx.group, recurrence, is_reachable=state.is_notified, is_new=is_new)


@router.command(restores_rows=True)
def unsubscribe_from_digest(ctx: Context, command: UnsubscribeFromDigest) -> Reply:
    """Stop the caller's own digest. A coordinator is also offered to stop it for everyone."""
    was_subscribed = subscriptions.receives_digest(ctx.tx, ctx.group.id, ctx.person_id)
    if was_subscribed:
        subscriptions.set_subscription(ctx.tx, ctx.group.id, ctx.person_id, is_active=False)
    active = [to for to in DigestAudience if ctx.is_coordinator and services.find_series(ctx, ScheduleAudience(to))]
    return views.render_unsubscribed(ctx.group, active, was_subscribed=was_subscribed)
