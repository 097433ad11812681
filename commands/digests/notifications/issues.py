"""Outbox messages that deliver an issue of a digest to a coordinator or a mailing list."""

from __future__ import annotations

from dataclasses import replace

from bot.addresses import ChannelRef
from bot.blocks import Block
from bot.dates.recurrence import Recurrence
from bot.framework.context import MessageContext
from bot.framework.registry import Registry
from bot.models.interactions import MessageContent
from bot.models.members import GroupStatus
from bot.models.notifications import DAY
from commands.digests import views
from commands.digests.models import Week
from commands.digests.rules import DEFAULT_RULE, WEEK, is_weekly
from commands.digests.summaries import format_audit_reference, read_week
from storage.digests import schedules
from storage.digests.schedules import Digest
from storage.members import people
from storage.session import UnitOfWork

DIGEST = "digest"
"""The kind of the message to a coordinator. Its subject is the key of an issue."""
THIS_WEEK = "this week"
"""The kind of the message to a mailing list. Its subject is the key of an issue."""


def render_issue(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render an issue with the poll results of its period, and everything else as it is now.

    Returns:
        The content, or None if the issue, its group or its recipient is gone, or if nothing is left to
            report to a mailing list.
    """
    tx, channel = context.tx, ChannelRef.parse(context.address)
    issue = schedules.find_issue(tx, context.subject)
    if issue is None:
        return None
    schedule = schedules.get_by_id(tx, issue.digest_id)
    group = people.get_group(tx, schedule.group_id)
    locale = people.reader_at(tx, context.address, group)
    if locale is None or group.stage is GroupStatus.CLOSED:
        return None
    content = read_week(
        context.registry,
        tx,
        group,
        context.now,
        since=issue.period_start,
        until=schedule.due_at,
        coordinates=channel.is_private,
        person=people.person_of_address(tx, context.address) if channel.is_private else None,
        read_in=channel,
        by_mail=channel.is_private and channel.account.is_email,
        results=issue.results,
    )
    content = replace(content, period=(issue.period_start, issue.period_end))
    if channel.is_private:
        blocks = render_for_coordinator(context.registry, tx, content, schedule)
        return MessageContent(blocks, locale, groups=(group.id,))
    if not content.is_news:  # The message was delayed, and its news is out of date.
        return None
    return MessageContent(
        views.weekly(content, format_audit_reference(context.registry, tx, group)),
        locale,
        push=views.format_push_text(content),
    )


def render_for_coordinator(
    registry: Registry[UnitOfWork], tx: UnitOfWork, week: Week, digest: Digest
) -> tuple[Block, ...]:
    """Render a coordinator's digest. Each issue suggests one more feature, until none is left."""
    tips = week.offers().shown[digest.sent - 1 : digest.sent]
    # After quiet weeks the period is longer, but it is still a weekly digest if all results are recent.
    is_recent = week.oldest_result_at is None or week.period[1] - week.oldest_result_at <= WEEK + DAY
    return views.digest(
        week,
        tips,
        Recurrence(digest.rule) if digest.rule else None,
        format_audit_reference(registry, tx, week.group),
        is_default=digest.rule == DEFAULT_RULE,
        is_week=is_weekly(digest) and is_recent,
    )
