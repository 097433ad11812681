"""Digests for one person. Each is an inbox item, so it takes their usual route and includes their daily message.

Coordinators and subscribers get the scheduled issues. Other members without a chat get a digest each week, at their
own hour.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import datetime
from functools import partial

from bot.addresses import ChannelRef
from bot.blocks import ButtonRow, ButtonStyle, Divider, Footnote, Heading, to_blocks
from bot.dates.series import find_break
from bot.dates.timezones import to_local_date
from bot.domain.notifications import DAY
from bot.framework.calls import button_for
from bot.framework.inbox import ONLY_VERSION, DueDigest, InboxItem, RenderedDigest
from bot.framework.summaries import SummaryContext
from bot.i18n import Text
from bot.rendering.phrases import with_group_name
from commands.common.context import Context
from commands.common.delivery import policies
from commands.digests import domain, views
from commands.digests.commands import ShowDigest
from commands.digests.domain import WEEK, DigestContent
from commands.digests.notifications import issues
from commands.digests.selectors.content import collect_digest
from storage.account import notifications
from storage.account.notifications import NotificationSettings
from storage.digests import subscriptions
from storage.digests.schedules import DigestIssue, DigestSchedule
from storage.groups import groups
from storage.members import memberships, people
from storage.session import UnitOfWork

MAX_DIGEST_DELAY = 2 * DAY
"""How long after its time a weekly digest is still sent."""


def list_issue_items(ctx: Context) -> Iterator[InboxItem]:
    """Yield the past week's issues for a coordinator or subscriber.

    The inbox shows only the latest of each group, and only to someone whom no private message reaches.
    """
    if not ctx.is_planning_notifications:
        settings = notifications.find_settings(ctx.tx, ctx.person_id)
        if settings is None or settings.is_reachable(ctx.now):
            return
    for schedule, issue in subscriptions.list_issues_for_person(ctx.tx, ctx.person_id, ctx.now - WEEK):
        if ctx.is_planning_notifications or issue.period_end == schedule.period_end:
            render = partial(_render_issue, ctx, schedule, issue)
            digest = DueDigest(issued_at=issue.period_end, follows_personal_schedule=False, render=render)
            yield _make_item(ctx, schedule.group_id, issue.key, digest)


def list_weekly_items(ctx: Context) -> Iterator[InboxItem]:
    """Yield the weekly digests of a member without a chat that are due and have news."""
    settings = notifications.find_settings(ctx.tx, ctx.person_id) if ctx.is_planning_notifications else None
    if settings is None or not settings.is_email_only:
        return
    schedule = settings.weekly_digest_schedule
    end = schedule.get_last_send_time_on_or_before(schedule.get_local_date(ctx.now))
    if not ctx.now - MAX_DIGEST_DELAY < end <= ctx.now:
        return
    for membership in subscriptions.list_weekly_memberships(ctx.tx, ctx.person_id, end):
        start = _find_period_start(ctx.tx, settings, membership.group_id, membership.joined_at, end)
        if start is None:
            continue
        reader = _make_reader(ctx, membership.group_id, start, end + WEEK)
        if find_break(reader.group.holidays, to_local_date(end, reader.group.timezone)):
            continue
        if collect_digest(reader, end).has_news:
            digest = DueDigest(issued_at=end, follows_personal_schedule=True, render=partial(_render_week, reader, end))
            yield _make_item(ctx, membership.group_id, _make_key(membership.group_id, end), digest)


def _find_period_start(
    tx: UnitOfWork, settings: NotificationSettings, group_id: int, joined_at: datetime, end: datetime
) -> datetime | None:
    """Return the end of the member's previous weekly digest, or None if it is too recent for another."""
    prefix = _make_key(group_id, None)
    sent = [item.entity_key for item in notifications.list_notified_items(tx, settings.person_id) if item.is_delivered]
    ends = {datetime.fromisoformat(key.removeprefix(prefix)) for key in sent if key.startswith(prefix)}
    if start := max(ends - {end}, default=None):
        # After a change of settings, the new hour may closely follow a digest sent at the old one.
        return start if end - start > MAX_DIGEST_DELAY else None
    # A member's first digest also covers those missed since joining, such as during an absence.
    schedule = settings.weekly_digest_schedule
    week_start = schedule.get_last_send_time_on_or_before(schedule.get_local_date(end) - DAY)
    return min(max(joined_at, end - notifications.NOTIFIED_ITEM_RETENTION), week_start)


def _make_key(group_id: int, end: datetime | None) -> str:
    return f"weekly {group_id} {end.isoformat() if end else ''}"


def _make_item(ctx: Context, group_id: int, key: str, digest: DueDigest) -> InboxItem:
    button = button_for(Text("Open the digest"), ShowDigest, group_id)
    group_name = groups.get_name_unless_current_group(ctx.tx, ctx.group_or_none, group_id)
    text = Text("Your digest is ready.")
    return InboxItem(
        with_group_name(group_name, text),
        (button,),
        key=key,
        group_id=group_id,
        version=ONLY_VERSION,
        public_line=text,
        policy=policies.REPORT,
        digest=digest,
        web_link_target=button,
    )


def _make_reader(ctx: Context, group_id: int, since: datetime, until: datetime) -> SummaryContext[UnitOfWork]:
    membership = memberships.find_latest_for_person(ctx.tx, group_id, ctx.person_id)
    return SummaryContext(
        registry=ctx.registry,
        tx=ctx.tx,
        now=ctx.now,
        group=people.get_group(ctx.tx, group_id),
        since=since,
        until=until,
        is_for_coordinator=membership is not None and membership.is_coordinator,
        person_id=ctx.person_id,
    )


def _render_issue(
    ctx: Context, schedule: DigestSchedule, issue: DigestIssue, daily_items: Sequence[InboxItem], channel: ChannelRef
) -> RenderedDigest:
    reader = _make_reader(ctx, schedule.group_id, issue.period_start, schedule.due_at or ctx.now)
    content = collect_digest(reader, issue.period_end, issue.result_poll_keys, daily_items)
    number = schedule.issue_count if issue.period_end == schedule.period_end else None
    if channel.recipient_account.is_email_account:
        return _render_email(reader, content, schedule, number)
    return issues.render_chat_digest(reader, content, schedule, channel, issue_number=number)


def _render_week(
    reader: SummaryContext[UnitOfWork], end: datetime, daily_items: Sequence[InboxItem], channel: ChannelRef
) -> RenderedDigest:
    return _render_email(reader, collect_digest(reader, end, daily_items=daily_items), None, None)


def _render_email(
    reader: SummaryContext[UnitOfWork], content: DigestContent, schedule: DigestSchedule | None, number: int | None
) -> RenderedDigest:
    title = views.format_title(content, is_weekly=schedule is None or domain.is_weekly(schedule))
    footer = (
        ButtonRow((button_for(Text("Open the digest"), ShowDigest, reader.group.id, style=ButtonStyle.PRIMARY),)),
        Divider(),
        Footnote(views.format_schedule(views.describe_series(schedule.series, reader.group, reader.now)))
        if schedule
        else None,
        issues.render_audit_footnote(reader, Text("Digest archive"), number),
    )
    return RenderedDigest(
        subject=views.format_subject(content),
        sections=(Heading(title), *views.render_email_sections(content)),
        footer=to_blocks(footer),
        reported_short_ids=views.get_shown_short_ids(content.decided, content.undecided, content.updates),
        finished_short_ids=views.get_shown_short_ids(content.finished),
    )
