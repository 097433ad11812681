"""Scheduling and sending of digests. On Mondays the pinned card is also reposted.

Each digest covers the time since the previous one that was sent, and is silent if there is nothing to report. It is a
timer and a message of its own, so quiet days, absences and the hour of the daily message do not affect it.
"""

from __future__ import annotations

from bot.blocks import make_button
from bot.dates.recurrence import Recurrence, anchor_recurrence, find_first_occurrence, find_next_occurrence
from bot.errors import invalid_argument, require_change
from bot.framework.context import CommandContext
from bot.framework.events import GroupCreated, GroupZoneChanged
from bot.i18n import Text
from bot.models.interactions import Reply
from bot.models.members import Role
from commands.digests import views
from commands.digests.commands import Audience, Now, Schedule
from commands.digests.jobs import schedule_digest_job
from commands.digests.lookup import get_audience_schedule, list_coordinator_settings
from commands.digests.notifications.issues import render_for_coordinator
from commands.digests.rules import DEFAULT_RULE, WEEK, is_weekly
from commands.digests.summaries import format_audit_reference, read_week
from storage import audit
from storage.digests import schedules
from storage.session import UnitOfWork


def on_group_began(ctx: CommandContext[UnitOfWork], event: GroupCreated) -> None:
    """Turn both digests on."""
    for audience in Audience:
        key, due_at = ctx.generate_key(), find_first_occurrence(Recurrence(DEFAULT_RULE), event.zone, ctx.now)
        schedules.add(ctx.tx, key, event.group_id, audience.value, DEFAULT_RULE, ctx.now, due_at)
        schedule_digest_job(ctx.tx, key, due_at)


def on_group_zone_changed(ctx: CommandContext[UnitOfWork], event: GroupZoneChanged) -> None:
    """Move the next digests to their hour in the new time zone."""
    for audience in Audience:
        digest = get_audience_schedule(ctx.tx, ctx.group.id, audience)
        if digest.due_at is not None:
            digest.due_at = find_next_occurrence(
                Recurrence(digest.rule), event.zone, ctx.now, digest.starts_at
            )
            schedule_digest_job(ctx.tx, digest.key, digest.due_at)


def schedule(ctx: CommandContext[UnitOfWork], command: Schedule) -> Reply:
    """Change when the coordinators' digest is sent."""
    tx, group, every = ctx.tx, ctx.group, command.every
    if command.to is Audience.CHANNEL:  # Scripts may still type it.
        return Reply.of(
            Text(
                "The pinned card is always up to date, and needs no rhythm. By e-mail the week comes on Mondays."
            )
        )
    due_at = find_first_occurrence(every, group.zone, ctx.now) if every else None
    if every and due_at is None:
        raise invalid_argument("every", Text("This date never comes."))
    every = anchor_recurrence(every, group.zone, due_at) if every and due_at else every
    digest = get_audience_schedule(tx, group.id, command.to)
    require_change((digest.rule, digest.due_at), (every.rule if every else "", due_at))
    audit.append_entry(
        tx,
        group.id,
        "digest.scheduled",
        ctx.now,
        by=ctx.membership.number,
        facts={"to": command.to.value, "every": every.rule if every else "never"},
    )
    digest.rule, digest.starts_at, digest.due_at = every.rule if every else "", ctx.now, due_at
    schedule_digest_job(tx, digest.key, due_at)
    unreached = [box.name for box in list_coordinator_settings(tx, group.id) if not box.takes(ctx.now)]
    return Reply(views.render_schedule(every, group.zone, due_at, unreached))


def show(ctx: CommandContext[UnitOfWork], command: Now) -> Reply:
    """Show a coordinator their digest, and others the weekly digest. For a given period, show its report."""
    if command.period:
        return ctx.invoke_button(
            make_button(Text("Report"), "report show", ctx.group.id, period=command.period)
        )
    is_coordinator = ctx.membership.acts_as is Role.COORDINATOR
    digest, since = get_audience_schedule(ctx.tx, ctx.group.id, Audience.COORDINATORS), ctx.now - WEEK
    if is_coordinator and not is_weekly(digest):
        since = min(since, digest.told_at)
    week = read_week(
        ctx.registry,
        ctx.tx,
        ctx.group,
        ctx.now,
        since=since,
        until=None,
        coordinates=is_coordinator,
        person=ctx.person.id,
        read_in=ctx.request.channel.home,
        page=command.page,
    )
    if is_coordinator:
        return Reply(render_for_coordinator(ctx.registry, ctx.tx, week, digest))
    return Reply(views.weekly(week, format_audit_reference(ctx.registry, ctx.tx, ctx.group)))
