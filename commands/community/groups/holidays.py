"""How a group's holidays are shown and announced."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime
from functools import partial
from itertools import islice
from typing import Final

from bot.blocks import Button, Paragraph
from bot.contracts.interactions import MessageContent
from bot.dates.series import Breaks, DayRange, describe_breaks, format_day, list_remaining_breaks
from bot.dates.timezones import to_local_date
from bot.domain.members import GroupProfile, GroupStatus
from bot.domain.notifications import DAY, make_default_schedule
from bot.domain.schemas import OverviewEntry, OverviewSection
from bot.framework import hooks
from bot.framework.calls import button_for
from bot.framework.context import MessageContext
from bot.framework.permissions import list_allowed_actions
from bot.framework.series import format_days_argument, format_removal_label
from bot.i18n import LazyText, Plural, Text, join_and
from bot.rendering.phrases import join_lines
from bot.rendering.truncation import truncate_text
from commands.common.context import Context
from commands.community.groups.commands import ResumeGroup
from storage import audit
from storage.engine import outbox
from storage.engine.outbox import JobType, format_id_subject
from storage.groups import groups
from storage.members import people
from storage.session import UnitOfWork

HOLIDAYS_CHANGED_MESSAGE: Final = "holidays changed"
"""The announcement of a change of holidays. Its subject is "group id/audit entry number"."""
HOLIDAY_REMINDER_MESSAGE: Final = "holiday reminder"
"""The reminder on the last working day before a holiday. Its subject is "group id/first day/last day"."""
HOLIDAY_REMINDER_JOB: Final = JobType[GroupProfile](
    "holiday reminder", "channels", format_subject=format_id_subject, subject_table="group"
)
MAX_LISTED_SERIES: Final = 12
MAX_LISTED_DATES: Final = 5
MAX_TITLE_LENGTH: Final = 60
NOT_PAUSED_TEXT: Final = Text("Open polls, single meetings, one-off deadlines and personal reminders are not affected.")


def list_holidays(ctx: Context) -> Breaks:
    """List the group's holidays that are not over."""
    return list_remaining_breaks(ctx.group.holidays, to_local_date(ctx.now, ctx.group.timezone))


def format_holidays(holidays: Breaks) -> Text:
    """Say whether and when the group's series are paused."""
    if not holidays:
        return Text("The group has no holiday pause. Every series follows its own schedule.")
    return Text("Everything that repeats in the group is paused {period}.", period=describe_breaks(holidays))


def make_removal_buttons(ctx: Context) -> list[Button]:
    """Make a button for each holiday that removes it."""
    return [
        button_for(format_removal_label(days), partial(ResumeGroup, days=format_days_argument(days)), ctx.group.id)
        for days in list_holidays(ctx)
    ]


def list_page_sections(ctx: Context) -> Iterator[OverviewSection]:
    """Yield the holidays for the group's page, if there are any."""
    if holidays := list_holidays(ctx):
        yield OverviewSection(
            title=ctx.localize(Text("Holidays")),
            entries=[OverviewEntry(text=ctx.localize(format_holidays(holidays)))],
            is_fact=True,
            actions=list_allowed_actions(ctx, make_removal_buttons(ctx)),
        )


def format_change(
    ctx: Context | MessageContext[UnitOfWork], group: GroupProfile, days: Breaks, *, is_added: bool, has_titles: bool
) -> list[LazyText]:
    """Say that some days have become holidays, or no longer are, and which dates that drops or restores."""
    period = describe_breaks(days)
    lines = list(_format_dates(ctx, group, days, has_titles=has_titles))
    if len(lines) > MAX_LISTED_SERIES:
        hidden = len(lines) - MAX_LISTED_SERIES
        lines[MAX_LISTED_SERIES:] = [Plural("{n} more series is affected.", "{n} more series are affected.", n=hidden)]
    if not is_added:
        ended = Text("The group’s holiday {period} has been called off.", period=period)
        return [ended, join_lines(Text("These dates apply again:"), *lines)] if lines else [ended]
    texts: list[LazyText] = [
        Text(
            "The group is on holiday {period}. Everything that repeats is paused, and resumes afterwards.",
            period=period,
        )
    ]
    if lines:
        texts.append(join_lines(Text("These dates are dropped:"), *lines))
    return [*texts, NOT_PAUSED_TEXT]


def _format_dates(
    ctx: Context | MessageContext[UnitOfWork], group: GroupProfile, days: Breaks, *, has_titles: bool
) -> Iterator[LazyText]:
    for list_series in ctx.registry.get_hooks(hooks.group_series_hook):
        for entry in list_series(ctx.tx, group):
            found = entry.series.iterate_days(days, max(ctx.now, entry.settled_until or ctx.now), entry.timezone)
            dates = [format_day(day) for day in islice(found, MAX_LISTED_DATES + 1)]
            name = entry.label
            if has_titles and entry.title:
                name = Text("{label}, “{title}”", label=name, title=truncate_text(entry.title, MAX_TITLE_LENGTH))
            if len(dates) > MAX_LISTED_DATES:
                yield Text("{name}: every date in this period, starting {day}.", name=name, day=dates[0])
            elif dates:
                yield Text("{name}: {days}.", name=name, days=join_and(*dates))


def render_announcement(context: MessageContext[UnitOfWork]) -> MessageContent:
    """Render a change of holidays for the group's channels."""
    group_id, seq = map(int, context.subject.split("/"))
    group = people.get_group(context.tx, group_id)
    facts = audit.get_facts(context.tx, group_id, seq)
    days = tuple(map(DayRange.deserialize, facts["days"]))
    return _render_message(context, group, days, is_added=facts["value"] == "added")


def render_reminder(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render the reminder of a holiday, unless it has changed since."""
    group_id, _, period = context.subject.partition("/")
    group = people.get_group(context.tx, int(group_id))
    days = DayRange.deserialize(period)
    return _render_message(context, group, (days,), is_added=True) if days in group.holidays else None


def _render_message(
    context: MessageContext[UnitOfWork], group: GroupProfile, days: Breaks, *, is_added: bool
) -> MessageContent:
    texts = format_change(context, group, days, is_added=is_added, has_titles=True)
    return MessageContent(tuple(map(Paragraph, texts)), group.locale, notification_text=texts[0])


def schedule_reminder(ctx: Context, group: GroupProfile) -> None:
    """Replace the job that reminds a group of its next holiday, which may have been announced months before."""
    HOLIDAY_REMINDER_JOB.cancel(ctx.tx, group)
    times = (_get_reminder_time(group, days) for days in group.holidays)
    if due_at := next((time for time in times if time > ctx.now), None):
        HOLIDAY_REMINDER_JOB.schedule(ctx.tx, group, due_at)


def send_reminder(ctx: Context, group: GroupProfile) -> None:
    """Remind the channels of the holidays that are about to begin."""
    if group.status is GroupStatus.CLOSED:
        return
    for days in group.holidays:
        if _get_reminder_time(group, days) <= ctx.now and to_local_date(ctx.now, group.timezone) < days.first:
            subject = f"{group.id}/{days.serialize()}"
            for channel in groups.list_channel_addresses(ctx.tx, group.id):
                outbox.enqueue_message(ctx.tx, HOLIDAY_REMINDER_MESSAGE, subject, channel, ctx.now)
    schedule_reminder(ctx, group)


def _get_reminder_time(group: GroupProfile, days: DayRange) -> datetime:
    return make_default_schedule(group.timezone).get_last_send_time_on_or_before(days.first - DAY)
