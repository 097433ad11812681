"""The handlers of the digest commands."""

from __future__ import annotations

from bot.blocks import render_button_row
from bot.framework.params import get_edited_value
from bot.framework.router import CommandRouter
from bot.framework.undo import make_undo_buttons
from bot.models.interactions import Reply
from bot.rendering.button_limit import fit_buttons
from commands.context import Context
from commands.digests import services, views
from commands.digests.commands import (
    ScheduleDigest,
    ShowDigest,
    SubscribeToDigest,
    UnsubscribeFromDigest,
)
from commands.digests.lookup import (
    find_schedule,
    get_personal_schedule,
    list_unreached_names,
)
from commands.digests.notifications.issues import render_chat_digest
from commands.digests.summaries import collect_digest, make_caller_context
from storage.account import reach
from storage.digests import subscriptions
from storage.digests.schedules import DigestSchedule, ScheduleAudience

router = CommandRouter()


def undo_schedule(ctx: Context, saved: services.ScheduleChange) -> Reply:
    """Restore the schedule that a digest had before."""
    return _confirm_schedule(ctx, services.undo_schedule_change(ctx, saved))


@router.command(undo=undo_schedule)
def schedule_digest(ctx: Context, command: ScheduleDigest) -> Reply:
    """Change when a digest is sent, or turn it off. The reply names the recipients who cannot be reached."""
    audience = ScheduleAudience(command.to)
    current = find_schedule(ctx.tx, ctx.group.id, audience)
    old_recurrence = current.recurrence if current else None
    old_starts_at = current.starts_at if current else None
    schedule = services.set_recurrence(ctx, audience, get_edited_value(command.every, old_recurrence))
    change = services.ScheduleChange(audience, old_recurrence, old_starts_at, schedule.recurrence)
    return _confirm_schedule(ctx, schedule).followed_by(
        render_button_row(make_undo_buttons(ctx, ScheduleDigest, change))
    )


def _confirm_schedule(ctx: Context, schedule: DigestSchedule) -> Reply:
    if schedule.audience is ScheduleAudience.CHANNEL:
        return Reply.from_text(views.format_channel_confirmation(schedule.recurrence, schedule.due_at))
    return views.render_schedule_confirmation(
        schedule.recurrence, ctx.group.timezone, schedule.due_at, list_unreached_names(ctx)
    )


@router.command()
def show_digest(ctx: Context, command: ShowDigest) -> Reply:
    """Show the caller's digest as it stands now."""
    schedule = get_personal_schedule(ctx.tx, ctx.group.id)
    reader = make_caller_context(ctx, schedule)
    content = collect_digest(reader, ctx.now)
    digest = render_chat_digest(reader, content, schedule, ctx.request.channel.without_thread, page=command.page)
    return Reply(fit_buttons(digest.sections, digest.footer))


@router.command()
def subscribe_to_digest(ctx: Context, command: SubscribeToDigest) -> Reply:
    """Send the caller the digest on the coordinators' schedule, and say if anything prevents that."""
    if ctx.is_coordinator:
        return views.render_coordinator_subscription(ctx.group.id)
    is_new = not subscriptions.is_subscribed(ctx.tx, ctx.group.id, ctx.person_id)
    if is_new:
        subscriptions.add_subscription(ctx.tx, ctx.group.id, ctx.person_id)
    schedule = get_personal_schedule(ctx.tx, ctx.group.id)
    state = reach.get_member_states(ctx.tx, ctx.group.id, ctx.now, [ctx.person_id])[ctx.person_id]
    return views.render_subscribed(ctx.group, schedule.recurrence, is_reachable=state.is_notified, is_new=is_new)


@router.command()
def unsubscribe_from_digest(ctx: Context, command: UnsubscribeFromDigest) -> Reply:
    """End the caller's subscription."""
    if ctx.is_coordinator:
        return views.render_coordinator_subscription(ctx.group.id)
    was_subscribed = subscriptions.is_subscribed(ctx.tx, ctx.group.id, ctx.person_id)
    if was_subscribed:
        subscriptions.delete_subscription(ctx.tx, ctx.group.id, ctx.person_id)
    return views.render_unsubscribed(ctx.group, was_subscribed=was_subscribed)
