"""Digests for one person. Each is an inbox item, so it takes their usual route and includes their daily message.

Coordinators and subscribers get the scheduled issues or, in another time zone, a digest at the same hour on their own
clock. Other members without a chat get a shorter one each week, at the hour of their daily message.
"""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from datetime import datetime, timedelta
from functools import partial

from bot.addresses import ChannelRef
from bot.dates.series import find_break
from bot.dates.timezones import move_local_time, to_local_date
from bot.dates.units import DAY, WEEK
from bot.domain.members import GroupProfile
from bot.framework.calls import button_for
from bot.framework.inbox import ONLY_VERSION, DigestTime, DueDigest, InboxItem, NotificationPolicy, Rank, RenderedDigest
from bot.framework.summaries import SummaryContext
from bot.i18n import LazyText, Text
from bot.ids import ParticipantNumber, PersonId
from commands.common.context import Context
from commands.digests.commands import ShowDigest
from commands.digests.notifications.issues import format_reader_title, render_digest
from commands.digests.selectors.content import collect_digest
from commands.digests.selectors.schedules import get_reader_timezone
from commands.digests.views import format_public_subject
from storage import audit_queries
from storage.account import delivery_log, notifications
from storage.account.notifications import NotificationSettings
from storage.audit_kinds import DigestAudit
from storage.digests import schedules, subscriptions
from storage.digests.schedules import DigestIssue, DigestSchedule
from storage.members import memberships, people
from storage.session import UnitOfWork

MAX_DIGEST_DELAY = 2 * DAY
"""How long after its time a digest without an issue is still sent."""
MIN_DIGEST_INTERVAL = timedelta(hours=23)
"""The shortest day. Two digests that are closer together are the same one on two clocks."""
_POLICY = NotificationPolicy(rank=Rank.NOTICE, label=Text("Your digest is ready"), ignores_holiday=True)


def list_issue_items(ctx: Context) -> Iterator[InboxItem]:
    """Yield the past week's issues for a coordinator or subscriber.

    The inbox shows only the latest of each group, and only to someone whom no private message reaches.
    """
    if not ctx.is_planning_notifications:
        settings = notifications.find_settings(ctx.tx, ctx.person_id)
        if settings is None or settings.is_reachable(ctx.now):
            return
    for schedule, issue in subscriptions.list_issues_for_person(ctx.tx, ctx.person_id, ctx.now - WEEK):
        local_ends = _parse_ends(_list_sent_keys(ctx.tx, ctx.person_id), schedule.group_id)
        near = [end for end in local_ends if abs(issue.period_end - end) < MIN_DIGEST_INTERVAL]
        if near and _is_repeat(schedule, issue.period_end, people.get_group(ctx.tx, schedule.group_id).timezone, near):
            continue
        if ctx.is_planning_notifications or issue.period_end == schedule.period_end:
            render = partial(_render_issue, ctx, schedule, issue)
            mention = partial(_format_issue_mention, ctx, schedule, issue)
            digest = DueDigest(issued_at=issue.period_end, time=DigestTime.ISSUE, render=render, format_mention=mention)
            yield _make_item(schedule.group_id, issue.key, digest)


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
        yield from _list_item_with_news(reader, end, None, membership.number)


def list_local_items(ctx: Context) -> Iterator[InboxItem]:
    """Yield the digests that are due on the clock of a coordinator or subscriber in another time zone."""
    if not ctx.is_planning_notifications:
        return
    for schedule in subscriptions.list_schedules_in_other_timezones(ctx.tx, ctx.person_id):
        group = people.get_group(ctx.tx, schedule.group_id)
        timezone = get_reader_timezone(ctx.tx, schedule, group, ctx.person_id, ctx.now)
        if schedule.series is None or timezone == group.timezone:
            continue
        since = ctx.now - MAX_DIGEST_DELAY
        issue = schedules.find_latest_issue(ctx.tx, schedule.id)
        if issue and issue.period_end > since:  # After downtime, it stands for digests that were due long ago.
            since = min(since, move_local_time(issue.period_start, group.timezone, timezone))
        end = None
        following = schedule.series.find_next(since, timezone, group.holidays)
        while following and following <= ctx.now:
            end = following
            following = schedule.series.find_next(end, timezone, group.holidays)
        if end and (start := _find_local_period_start(ctx, schedule, group, timezone, end)):
            yield from _list_item_with_news(_make_reader(ctx, group.id, start, following or end), end, schedule, None)


def _is_repeat(schedule: DigestSchedule, end: datetime, timezone: str, sent_ends: Iterable[datetime]) -> bool:
    """Return whether a reader has had the digest that ends at `end` in `timezone`, on another clock.

    If there is also a digest on the day before, a recent one may be that. One too many is better than none.
    """
    series = schedule.series
    recent = [other for other in sent_ends if end - other < MIN_DIGEST_INTERVAL]
    if recent and series and series.has_occurrence_on(series.get_day(end, timezone) - DAY, timezone):
        return max(recent) >= end
    return bool(recent)


def _predates_schedule(ctx: Context, schedule: DigestSchedule, end: datetime) -> bool:
    """Return whether a digest is unsent, and its time had already passed when the schedule was set."""
    key = _make_key(schedule.group_id, end)
    if any(item.entity_key == key for item in notifications.list_notified_items(ctx.tx, ctx.person_id)):
        return False
    changes = audit_queries.list_entries_since(ctx.tx, schedule.group_id, [DigestAudit.SCHEDULED], end)
    return any(
        audit_queries.get_facts(ctx.tx, change.group_id, change.seq)["to"] == schedule.audience for change in changes
    )


def _find_local_period_start(
    ctx: Context, schedule: DigestSchedule, group: GroupProfile, timezone: str, end: datetime
) -> datetime | None:
    """Return the end of a reader's last digest, or None if this one is not to be sent.

    It is not sent if they have had it on another clock, or if it predates the schedule. A reader's first digest is
    sent even then, because the next would not cover its period.

    `timezone` is the reader's, and `end` is the digest's hour on their clock.
    """
    group_end = move_local_time(end, timezone, group.timezone)
    issues = schedules.list_issues_by_number(ctx.tx, schedule).values()
    sent_keys = _list_sent_keys(ctx.tx, ctx.person_id)
    local_ends = _parse_ends(sent_keys, schedule.group_id) - {end}
    held_keys = [entry.entity_key for entry in delivery_log.list_planned_notifications(ctx.tx, ctx.person_id)]
    issue_ends = {issue.period_end for issue in issues if issue.key in (*sent_keys, *held_keys)}
    if _is_repeat(schedule, end, timezone, local_ends) or any(other >= min(end, group_end) for other in issue_ends):
        return None
    if ends := local_ends | issue_ends:
        return None if _predates_schedule(ctx, schedule, end) else max(ends)
    # Their first digest begins where the group's does, or at that hour on their clock if it is ahead.
    lead = max(group_end - end, timedelta())
    boundaries = (schedule.period_end, *(issue.period_start for issue in issues))
    start = max((boundary for boundary in boundaries if boundary < min(end, group_end)), default=None)
    if start is None:
        # A period without news leaves no issue, but something may have happened since it ended.
        return schedule.period_end if schedule.period_end < end else None
    # Downtime prolongs the group's previous period, whereas the reader's ended when it was due.
    if schedule.series and (previous := next((issue for issue in issues if issue.period_end == start), None)):
        since = move_local_time(previous.period_start, group.timezone, timezone)
        if due_at := schedule.series.find_next(since, timezone, group.holidays):
            return min(start - lead, due_at)
    return start - lead


def _list_item_with_news(
    reader: SummaryContext[UnitOfWork],
    end: datetime,
    schedule: DigestSchedule | None,
    only_for: ParticipantNumber | None,
) -> Iterator[InboxItem]:
    """Yield the item of a digest that has no stored issue, unless there is no news."""

    def render(daily_items: Sequence[InboxItem], channel: ChannelRef) -> RenderedDigest:
        content = collect_digest(reader, end, daily_items=daily_items, only_for=only_for)
        return render_digest(reader, content, schedule, channel, is_email=channel.recipient_account.is_email_account)

    if collect_digest(reader, end, only_for=only_for).has_news:
        time = DigestTime.READERS_CLOCK if schedule else DigestTime.DAILY_MESSAGE
        digest = DueDigest(
            issued_at=end, time=time, render=render, format_mention=partial(_format_mention, reader, schedule, end)
        )
        yield _make_item(reader.group.id, _make_key(reader.group.id, end), digest)


def _list_sent_keys(tx: UnitOfWork, person_id: PersonId) -> list[str]:
    return [item.entity_key for item in notifications.list_notified_items(tx, person_id) if item.is_delivered]


def _parse_ends(keys: Iterable[str], group_id: int) -> set[datetime]:
    prefix = _make_key(group_id, None)
    return {datetime.fromisoformat(key.removeprefix(prefix)) for key in keys if key.startswith(prefix)}


def _find_period_start(
    tx: UnitOfWork, settings: NotificationSettings, group_id: int, joined_at: datetime, end: datetime
) -> datetime | None:
    """Return the end of the member's previous weekly digest, or None if it is too recent for another."""
    ends = _parse_ends(_list_sent_keys(tx, settings.person_id), group_id)
    if start := max(ends - {end}, default=None):
        # After a change of settings, the new hour may closely follow a digest sent at the old one.
        return start if end - start > MAX_DIGEST_DELAY else None
    # A member's first digest also covers those missed since joining, such as during an absence.
    schedule = settings.weekly_digest_schedule
    week_start = schedule.get_last_send_time_on_or_before(schedule.get_local_date(end) - DAY)
    return min(max(joined_at, end - notifications.NOTIFIED_ITEM_RETENTION), week_start)


def _make_key(group_id: int, end: datetime | None) -> str:
    return f"weekly {group_id} {end.isoformat() if end else ''}"


def _make_item(group_id: int, key: str, digest: DueDigest) -> InboxItem:
    button = button_for(Text("Read my digest"), ShowDigest, group_id)
    return InboxItem(
        _POLICY.label,
        (button,),
        open_button=button,
        key=key,
        group_id=group_id,
        version=ONLY_VERSION,
        policy=_POLICY,
        digest=digest,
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
        reader_timezone=ctx.locale.timezone,
    )


def _format_issue_mention(ctx: Context, schedule: DigestSchedule, issue: DigestIssue) -> LazyText:
    return _format_mention(
        _make_reader(ctx, schedule.group_id, issue.period_start, ctx.now), schedule, issue.period_end
    )


def _format_mention(reader: SummaryContext[UnitOfWork], schedule: DigestSchedule | None, end: datetime) -> LazyText:
    """Format a digest's title with only those counts that the channel's version has."""
    content = collect_digest(replace(reader, person_id=None, is_for_coordinator=False, is_for_outsider=True), end)
    return format_public_subject(content, format_reader_title(reader, content, schedule))


def _render_issue(
    ctx: Context, schedule: DigestSchedule, issue: DigestIssue, daily_items: Sequence[InboxItem], channel: ChannelRef
) -> RenderedDigest:
    """Render an issue. If the reader's last digest came on another clock, it begins where that one ended."""
    sent_keys = set(_list_sent_keys(ctx.tx, ctx.person_id)) - {issue.key}
    start = max(_parse_ends(sent_keys, schedule.group_id), default=None)
    issues = schedules.list_issues_by_number(ctx.tx, schedule).values()
    if start and any(other.key in sent_keys and other.period_end > start for other in issues):
        start = None
    reader = _make_reader(ctx, schedule.group_id, start or issue.period_start, schedule.due_at or ctx.now)
    content = collect_digest(reader, issue.period_end, None if start else issue.result_poll_keys, daily_items)
    number = schedule.issue_count if issue.period_end == schedule.period_end else None
    is_email = channel.recipient_account.is_email_account
    return render_digest(reader, content, schedule, channel, is_email=is_email, issue_number=number)
