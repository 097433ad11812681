"""Module."""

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
THIS_WEEK = "this week"
"""Message kinds: the digest for a coordinator, and the weekly digest for a mailing list. The subject is an issue."""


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
        blocks = render_for_coordinator(context.registry, tx, week, digest)
        return MessageContent(blocks, reader, groups=(group.id,))
    if not week.is_news:  # It is late, and nothing in it is still true.
        return None
    return MessageContent(
        views.weekly(week, format_audit_reference(context.registry, tx, group)), reader, push=views.push(week)
    )


def render_for_coordinator(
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
        format_audit_reference(registry, tx, week.group),
        is_default=digest.rule == DEFAULT_RULE,
        is_week=is_weekly(digest) and is_recent,
    )
