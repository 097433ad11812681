"""Command handlers and event listeners for scheduling and showing digests."""

from __future__ import annotations

from bot.blocks import ButtonRow, Paragraph
from bot.dates.recurrence import (
    Recurrence,
    fill_in_recurrence_day,
    find_first_occurrence,
    find_next_occurrence,
)
from bot.errors import invalid_argument_error, require_change
from bot.framework.calls import button_for
from bot.framework.events import GroupCreated, GroupTimezoneChanged
from bot.framework.router import CommandRouter
from bot.i18n import Text
from bot.models.interactions import Reply
from bot.rendering.button_limit import fit_buttons
from commands.context import Context
from commands.digests import views
from commands.digests.commands import (
    DigestAudience,
    ScheduleDigest,
    ShowDigest,
    SubscribeToDigest,
    UnsubscribeFromDigest,
)
from commands.digests.jobs import schedule_digest_job
from commands.digests.lookup import (
    find_schedule,
    get_personal_schedule,
    list_chat_channels,
    list_recipient_settings,
)
from commands.digests.notifications.issues import render_chat_digest
from commands.digests.rules import DEFAULT_RECURRENCE_RULE, WEEKLY_AUDIENCE
from commands.digests.summaries import collect_digest, make_caller_context
from storage import audit
from storage.account import reach
from storage.digests import schedules, subscriptions

router = CommandRouter()


def schedule_default_digests(ctx: Context, event: GroupCreated) -> None:
    """Schedule both digests of a new group for Monday mornings."""
    for audience in (WEEKLY_AUDIENCE, DigestAudience.COORDINATORS.value):
        key = ctx.generate_key()
        due_at = find_first_occurrence(Recurrence(DEFAULT_RECURRENCE_RULE), event.timezone, ctx.now)
        schedule = schedules.add_schedule(
            ctx.tx, key, event.group_id, audience, DEFAULT_RECURRENCE_RULE, ctx.now, due_at
        )
        schedule_digest_job(ctx.tx, schedule, due_at)


def reschedule_digests_for_timezone(ctx: Context, event: GroupTimezoneChanged) -> None:
    """Move the next digests to their usual hour in the group's new time zone."""
    for audience in (WEEKLY_AUDIENCE, *DigestAudience):
        schedule = find_schedule(ctx.tx, ctx.group.id, audience)
        if schedule is not None and schedule.due_at is not None:
            schedule.due_at = find_next_occurrence(
                Recurrence(schedule.recurrence), event.timezone, ctx.now, schedule.starts_at
            )
            schedule_digest_job(ctx.tx, schedule, schedule.due_at)


@router.command()
def set_digest_schedule(ctx: Context, command: ScheduleDigest) -> Reply:
    """Change when a digest is sent, or turn it off. The reply names the recipients who cannot be reached."""
    tx = ctx.tx
    group = ctx.group
    recurrence = command.every
    if recurrence and command.to is DigestAudience.CHANNEL and not list_chat_channels(tx, group.id):
        raise invalid_argument_error(
            "to", Text("This group has no chat channel. Add one first, in the group’s settings.")
        )
    due_at = find_first_occurrence(recurrence, group.timezone, ctx.now) if recurrence else None
    if recurrence and due_at is None:
        raise invalid_argument_error("every", Text("This schedule does not match any future date."))
    recurrence = fill_in_recurrence_day(recurrence, group.timezone, due_at) if recurrence and due_at else recurrence
    schedule = find_schedule(tx, group.id, command.to)
    current = (schedule.recurrence, schedule.due_at) if schedule else ("", None)
    require_change(current, (recurrence.rule if recurrence else "", due_at))
    if schedule is None:
        schedule = schedules.add_schedule(tx, ctx.generate_key(), group.id, command.to.value, "", ctx.now, None)
        schedule.period_end = get_personal_schedule(tx, group.id).period_end
    audit.append_entry(
        tx,
        group.id,
        "digest.scheduled",
        ctx.now,
        actor=ctx.membership.participant_number,
        facts={"to": command.to.value, "every": recurrence.rule if recurrence else "never"},
    )
    schedule.recurrence = recurrence.rule if recurrence else ""
    schedule.starts_at = ctx.now
    schedule.due_at = due_at
    schedule_digest_job(tx, schedule, due_at)
    if command.to is DigestAudience.CHANNEL:
        return Reply.from_text(views.format_channel_confirmation(recurrence, due_at))
    states = reach.get_member_reach(
        tx, group.id, ctx.now, [settings.person_id for settings in list_recipient_settings(tx, group.id)]
    )
    unreached = [member.settings.name for member in states.values() if not member.state.is_notified]
    return Reply(views.render_schedule_confirmation(recurrence, group.timezone, due_at, unreached))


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
        return _explain_coordinator_subscription(ctx)
    if not subscriptions.is_subscribed(ctx.tx, ctx.group.id, ctx.person_id):
        subscriptions.add_subscription(ctx.tx, ctx.group.id, ctx.person_id)
    schedule = get_personal_schedule(ctx.tx, ctx.group.id)
    state = reach.get_member_states(ctx.tx, ctx.group.id, ctx.now, [ctx.person_id])[ctx.person_id]
    delivery = views.format_schedule(schedule.recurrence)
    if not state.is_notified:
        delivery = Text("It will not arrive while Convenor cannot send you direct messages. Check your settings.")
    confirmation = Text("You are subscribed to the digest of {group}.", group=ctx.group.name)
    button = views.make_subscription_button(ctx.group.id, is_subscribed=True)
    return Reply((Paragraph(confirmation), Paragraph(delivery), ButtonRow((button,))))


@router.command()
def unsubscribe_from_digest(ctx: Context, command: UnsubscribeFromDigest) -> Reply:
    """End the caller's subscription."""
    if ctx.is_coordinator:
        return _explain_coordinator_subscription(ctx)
    text = Text("You have no subscription to the digest of {group}.", group=ctx.group.name)
    if subscriptions.is_subscribed(ctx.tx, ctx.group.id, ctx.person_id):
        subscriptions.delete_subscription(ctx.tx, ctx.group.id, ctx.person_id)
        text = Text("You have unsubscribed from the digest of {group}.", group=ctx.group.name)
    return Reply((Paragraph(text), ButtonRow((views.make_subscription_button(ctx.group.id, is_subscribed=False),))))


def _explain_coordinator_subscription(ctx: Context) -> Reply:
    text = Text("Coordinators receive the digest without a subscription. You can change its schedule, or turn it off.")
    return Reply((Paragraph(text), ButtonRow((button_for(Text("Digest schedule"), ScheduleDigest, ctx.group.id),))))
