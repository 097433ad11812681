"""Scheduling and sending of digests. On Mondays the pinned card is also reposted.

Each digest covers the time since the previous one that was sent, and is silent if there is nothing to report. It is a
timer and a message of its own, so quiet days, absences and the hour of the daily message do not affect it.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from datetime import datetime, timedelta

from bot.addresses import ChannelRef
from bot.blocks import Block, make_button
from bot.dates.recurrence import Recurrence, anchor_recurrence, find_first_occurrence, find_next_occurrence
from bot.dates.rrule import Freq
from bot.errors import invalid_argument, not_found, require_change
from bot.framework.context import CommandContext, MessageContext
from bot.framework.events import GroupCreated, GroupZoneChanged
from bot.framework.registry import Registry
from bot.i18n import Text
from bot.models.interactions import MessageContent, Reply
from bot.models.members import Group, GroupStatus, Role
from bot.models.notifications import DAY
from bot.ports import Priority
from commands.digests import views
from commands.digests.commands import SEND_JOB, Audience, Now, Schedule
from commands.digests.summaries import WEEK, Week, fingerprint, read_week, record_url
from storage import audit
from storage.account import notifications
from storage.digests import schedules
from storage.digests.schedules import Digest
from storage.engine import outbox
from storage.members import memberships, people
from storage.session import UnitOfWork

DIGEST = "digest"
THIS_WEEK = "this week"
"""Message kinds: the digest for a coordinator, and the weekly digest for a mailing list. The subject is an issue."""
DEFAULT_RULE = "FREQ=WEEKLY;BYDAY=MO;BYHOUR=9;BYMINUTE=0"
ISSUE_RETENTION = timedelta(days=60)
"""An issue is needed until its messages have been sent, or purged as dead letters."""


# Scheduling


def on_group_began(ctx: CommandContext[UnitOfWork], event: GroupCreated) -> None:
    """Turn both digests on."""
    for audience in Audience:
        key, due_at = ctx.generate_key(), find_first_occurrence(Recurrence(DEFAULT_RULE), event.zone, ctx.now)
        schedules.add(ctx.tx, key, event.group_id, audience.value, DEFAULT_RULE, ctx.now, due_at)
        schedule_digest_job(ctx.tx, key, due_at)


def on_group_zone_changed(ctx: CommandContext[UnitOfWork], event: GroupZoneChanged) -> None:
    """Move the next digests to their hour in the new time zone."""
    for audience in Audience:
        digest = _get_digest(ctx.tx, ctx.group.id, audience)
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
    digest = _get_digest(tx, group.id, command.to)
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


def schedule_digest_job(tx: UnitOfWork, key: str, due_at: datetime | None) -> None:
    outbox.cancel_jobs(tx, SEND_JOB, key)
    if due_at is not None:
        outbox.schedule_job(tx, SEND_JOB, key, due_at, Priority.NORMAL)


def _get_digest(tx: UnitOfWork, group_id: int, audience: Audience) -> Digest:
    return next(digest for digest in schedules.of_group(tx, group_id) if digest.audience == audience)


def list_coordinator_settings(tx: UnitOfWork, group_id: int) -> Iterator[notifications.NotificationSettings]:
    return filter(
        None,
        (
            notifications.find_settings(tx, seat.person_id)
            for seat in memberships.list_coordinators(tx, group_id)
        ),
    )


# Sending


def find(ctx: CommandContext[UnitOfWork], typed: str, is_key: bool) -> Digest:
    """Return the digest of a timer, after locking its group."""
    found = schedules.by_key(ctx.tx, typed)
    if found is None:
        raise not_found(Text("There is no such digest."))
    people.lock_group(ctx.tx, found.group_id)
    ctx.tx.refresh(found)  # It may have changed while this timer waited for the lock.
    return found


# Messages


def render_issue(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render an issue for a coordinator or a mailing list: the results of its period, and all else as it is now."""
    tx, channel = context.tx, ChannelRef.parse(context.address)
    issue = schedules.find_issue(tx, context.subject)
    if issue is None:
        return None
    digest = schedules.get_by_id(tx, issue.digest_id)
    group = people.get_group(tx, digest.group_id)
    reader = people.reader_at(tx, context.address, group)
    if reader is None or group.stage is GroupStatus.CLOSED:
        return None
    week = read_week(
        context.registry,
        tx,
        group,
        context.now,
        since=issue.period_start,
        until=digest.due_at,
        coordinates=channel.is_private,
        person=people.person_of_address(tx, context.address) if channel.is_private else None,
        read_in=channel,
        by_mail=channel.is_private and channel.account.is_email,
        results=issue.results,
    )
    week = replace(week, period=(issue.period_start, issue.period_end))
    if channel.is_private:
        blocks = _render_for_coordinator(context.registry, tx, week, digest)
        return MessageContent(blocks, reader, groups=(group.id,))
    if not week.is_news:  # It is late, and nothing in it is still true.
        return None
    return MessageContent(
        views.weekly(week, _format_hash(context.registry, tx, group)), reader, push=views.push(week)
    )


def _render_for_coordinator(
    registry: Registry[UnitOfWork], tx: UnitOfWork, week: Week, digest: Digest
) -> tuple[Block, ...]:
    """Each issue suggests one more feature, until none is left."""
    offer = week.offers().shown[digest.sent - 1 : digest.sent]
    # After weeks without news the period is longer, but all that it reports is from this week.
    is_recent = week.oldest_result_at is None or week.period[1] - week.oldest_result_at <= WEEK + DAY
    return views.digest(
        week,
        offer,
        Recurrence(digest.rule) if digest.rule else None,
        _format_hash(registry, tx, week.group),
        is_default=digest.rule == DEFAULT_RULE,
        is_week=_is_weekly(digest) and is_recent,
    )


def _is_weekly(digest: Digest) -> bool:
    """Return whether it covers a week at a time. One that is turned off does when somebody asks for it."""
    if not digest.rule:
        return True
    rule = Recurrence(digest.rule).parts
    return rule.freq is Freq.WEEKLY and rule.interval == 1 and len(rule.weekdays) <= 1


def _format_hash(registry: Registry[UnitOfWork], tx: UnitOfWork, group: Group) -> str:
    """Return the audit log's latest hash, as a link if the group is public. In a mailbox no operator can change it."""
    return record_url(registry, tx, group) or fingerprint(tx, group)


def show(ctx: CommandContext[UnitOfWork], command: Now) -> Reply:
    """Show a coordinator their digest, and others the weekly digest. For a given period, show its report."""
    if command.period:
        return ctx.invoke_button(
            make_button(Text("Report"), "report show", ctx.group.id, period=command.period)
        )
    is_coordinator = ctx.membership.acts_as is Role.COORDINATOR
    digest, since = _get_digest(ctx.tx, ctx.group.id, Audience.COORDINATORS), ctx.now - WEEK
    if is_coordinator and not _is_weekly(digest):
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
        return Reply(_render_for_coordinator(ctx.registry, ctx.tx, week, digest))
    return Reply(views.weekly(week, _format_hash(ctx.registry, ctx.tx, ctx.group)))
