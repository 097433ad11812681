"""The queries that serve digests, their schedules and their archive to pages and to the API."""

from collections.abc import Sequence
from dataclasses import replace
from functools import partial

from bot.blocks import Breakdown, Tone
from bot.domain.schemas import PAGE_SIZE, make_breaks
from bot.errors import not_found_error
from bot.framework.calls import button_for
from bot.framework.permissions import list_allowed_actions
from bot.framework.resources import Query
from bot.framework.summaries import SummaryItem
from bot.i18n import Text
from commands.common.context import Context
from commands.digests import schemas, views
from commands.digests.commands import DigestAudience, ScheduleDigest, ShowDigest
from commands.digests.domain.sections import DigestItem
from commands.digests.selectors.content import collect_archived_issue, collect_digest, make_caller_context
from commands.digests.selectors.schedules import (
    find_next_time,
    find_schedule,
    get_personal_schedule,
    get_reader_timezone,
    list_chat_channels,
)
from storage.digests import schedules, subscriptions
from storage.digests.schedules import ScheduleAudience

_AUDIENCE_LABELS: dict[DigestAudience, Text] = {
    DigestAudience.COORDINATORS: Text("Coordinators and subscribers"),
    DigestAudience.CHANNEL: Text("Group channel"),
}


def get_digest(ctx: Context, command: ShowDigest, filters: schemas.DigestFilters) -> schemas.Digest:
    """Get the caller's digest.

    Raises:
        CommandError: The issue is not in the archive.
    """
    schedule = get_personal_schedule(ctx.tx, ctx.group.id)
    reader = make_caller_context(ctx, schedule, filters.since)
    if filters.issue is None:
        content = collect_digest(reader, ctx.now, is_full=True)
    elif (issue := schedules.list_issues_by_number(ctx.tx, schedule).get(filters.issue)) is None:
        raise not_found_error(Text("That digest was not found."))
    elif issue.period_end < schedule.period_end:
        content = collect_archived_issue(reader, issue)
    else:
        content = collect_digest(
            replace(reader, since=issue.period_start), issue.period_end, issue.result_poll_keys, is_full=True
        )
    dates = sorted(content.key_dates + content.due_soon + content.upcoming, key=lambda item: item.timestamp)
    is_archived = content.end < schedule.period_end
    headline = views.format_achievement(content) if is_archived else views.format_headline(content)
    return schemas.Digest(
        issue=filters.issue,
        period_start=content.since,
        period_end=content.end,
        period_label=ctx.localize(views.format_period(content.since, content.end)),
        is_archived=is_archived,
        headline=ctx.localize(headline) if headline else "",
        needs_you=_make_section(ctx, content.requests),
        waiting=_make_section(ctx, content.waiting + views.summarize_stale_tasks(content)),
        done=_make_section(ctx, content.results + content.records + content.finished),
        answers=_make_section(ctx, content.answers),
        people=_make_section(ctx, content.people + content.low_turnout + content.unreached),
        coming_up=_make_section(ctx, [*map(views.make_dated_item, dates), *content.undated]),
        decided=_make_section(ctx, content.decided),
        undecided=_make_section(ctx, content.undecided),
        polls_at_risk=_make_section(ctx, content.polls_at_risk),
        low_turnout=_make_section(ctx, content.low_turnout),
        overdue=_make_section(ctx, content.stale + content.overdue),
        finished=_make_section(ctx, content.finished),
        due_soon=_make_section(ctx, [*map(views.make_dated_item, content.due_soon)]),
        member_states=_make_section(ctx, content.member_states),
        updates=_make_section(ctx, content.updates + content.progress),
        key_dates=_make_section(ctx, [*map(views.make_dated_item, content.key_dates)]),
        upcoming=_make_section(ctx, [*map(views.make_dated_item, content.upcoming)]),
    )


def _make_section(ctx: Context, items: Sequence[DigestItem]) -> schemas.DigestSection:
    return schemas.DigestSection(entries=[_make_entry(ctx, item) for item in items[:PAGE_SIZE]], total=len(items))


def _make_entry(ctx: Context, item: DigestItem) -> schemas.DigestEntry:
    entry = views.make_list_item(item, ctx.now)
    details = entry.text
    result = None
    if isinstance(item, SummaryItem) and item.outcome:
        details = item.text if item.is_urgent else item.outcome.text  # An urgent row has no badge for its outcome.
        breakdown = item.breakdown or Breakdown((), ())
        result = schemas.DigestResult(
            label=ctx.localize(item.outcome.label),
            badge=ctx.localize(item.outcome.badge),
            tone=item.tone or Tone.NEUTRAL,
            choices=[ctx.localize(choice) for choice in breakdown.categories],
            neutral_choice_count=breakdown.neutral_category_count,
            is_for_or_against=item.outcome.is_for_or_against,
            by_stakeholder_group=[
                schemas.DigestVotes(
                    name=ctx.localize(name),
                    eligible=eligible,
                    counts=list(counts),
                    counts_label=ctx.localize(views.format_votes(breakdown, counts)),
                )
                for (name, counts), eligible in zip(breakdown.rows, breakdown.max_row_totals, strict=True)
            ],
        )
    return schemas.DigestEntry(
        subject_id=entry.short_id or None,
        title=ctx.localize(entry.title),
        details=ctx.localize(details).splitlines(),
        result=result,
        actions=list_allowed_actions(ctx, [button for button in entry.buttons if button.link_target is None]),
    )


def list_digest_issues(ctx: Context, command: ShowDigest) -> schemas.DigestIssueList:
    """List the digests that were sent, newest first."""
    issues = schedules.list_issues_by_number(ctx.tx, get_personal_schedule(ctx.tx, ctx.group.id))
    items = [
        schemas.DigestIssue(
            number=number,
            period_start=issue.period_start,
            period_end=issue.period_end,
            period_label=ctx.localize(views.format_period(issue.period_start, issue.period_end)),
            result_count=len(issue.result_poll_keys),
        )
        for number, issue in issues.items()
    ]
    return schemas.DigestIssueList(items=items)


def list_digest_schedules(ctx: Context, command: ShowDigest) -> schemas.DigestScheduleList:
    """List the digest schedules."""
    items = [_make_schedule(ctx, DigestAudience.COORDINATORS)]
    if list_chat_channels(ctx.tx, ctx.group.id):
        items.append(_make_schedule(ctx, DigestAudience.CHANNEL))
    return schemas.DigestScheduleList(items=items)


def _make_schedule(ctx: Context, audience: DigestAudience) -> schemas.DigestSchedule:
    schedule = find_schedule(ctx.tx, ctx.group.id, ScheduleAudience(audience))
    series = schedule.series if schedule else None
    timezone = (
        get_reader_timezone(ctx.tx, schedule, ctx.group, ctx.person_id, ctx.now) if schedule else ctx.group.timezone
    )
    label = Text("Change") if series else Text("Turn on")
    buttons = [button_for(label, partial(ScheduleDigest, to=audience), ctx.group.id)]
    if series:
        buttons.append(views.make_turn_off_button(ctx.group.id, audience))
        buttons += views.make_break_buttons(ctx.group, audience, series, ctx.now)
    if audience is DigestAudience.COORDINATORS:
        is_subscribed = subscriptions.is_subscribed(ctx.tx, ctx.group.id, ctx.person_id)
        buttons.append(views.make_subscription_button(ctx.group.id, is_subscribed=is_subscribed))
    return schemas.DigestSchedule(
        audience=audience,
        audience_label=ctx.localize(_AUDIENCE_LABELS[audience]),
        recurrence=series.recurrence.rule if series else None,
        recurrence_label=ctx.localize(
            views.describe_series(series, ctx.group, ctx.now, timezone) or Text("Turned off")
        ),
        breaks=make_breaks(series.breaks if series else ()),
        next_at=find_next_time(ctx, schedule) if schedule else None,
        actions=list_allowed_actions(ctx, buttons),
    )


RESOURCES = (
    Query("digest", ShowDigest, get_digest, schemas.DigestFilters),
    Query("digest/issues", ShowDigest, list_digest_issues),
    Query("digest/schedules", ShowDigest, list_digest_schedules),
)
