"""Handlers that show a report in a chat, or as text to copy."""

from __future__ import annotations

from collections.abc import Iterable
from functools import partial
from typing import Final

from bot.blocks import (
    Block,
    Button,
    ButtonRow,
    Footnote,
    Heading,
    ListItem,
    Paragraph,
    Quote,
    Table,
)
from bot.contracts.interactions import Reply
from bot.dates.timezones import to_local_date
from bot.framework.calls import button_for
from bot.framework.router import CommandRouter
from bot.framework.summaries import SummaryContext, SummarySection
from bot.i18n import Code, LazyText, Plural, ShortDay, Text
from bot.rendering.phrases import ensure_full_stop, join_lines
from commands.common.context import Context
from commands.governance.decisions.commands import ListDecisions
from commands.optional.reports import views
from commands.optional.reports.commands import ShowReport
from commands.optional.reports.domain import ReportingPeriod
from commands.optional.reports.handlers import statistics
from commands.optional.reports.selectors import get_reporting_period
from storage import audit
from storage.groups import groups
from storage.session import UnitOfWork

router = CommandRouter()


MAX_ACTION_ITEM_LABELS_IN_FULL_REPORT: Final = 100
"""Maximum number of labels in the text to copy."""
LINES_PER_COPYABLE_BLOCK: Final = 30
"""Lines in each block of the text to copy."""
MAX_COPYABLE_RESULT_LINES_IN_CHAT: Final = 40
"""Maximum number of decisions and consultations in the text to copy, in a chat."""
MAX_PRIVILEGED_ACTS_IN_CHAT = 10


@router.command()
def show_report(ctx: Context, command: ShowReport) -> Reply:
    """Show the report for a period, by default the current year.

    With `plain`, the reply is text to copy that contains only what outsiders may see.
    """
    group = ctx.group
    period = get_reporting_period(ctx, command.period or str(to_local_date(ctx.now, group.timezone).year))
    if command.plain:
        lines = format_report_for_copying(ctx, period, MAX_COPYABLE_RESULT_LINES_IN_CHAT)
        pieces = (
            lines[start : start + LINES_PER_COPYABLE_BLOCK] for start in range(0, len(lines), LINES_PER_COPYABLE_BLOCK)
        )
        return Reply(tuple(Quote(join_lines(*piece), is_copyable=True) for piece in pieces))
    context = statistics.make_report_context(ctx, period, is_outside=ctx.is_outsider)
    title = views.format_report_title(group, period)
    numbers = join_lines(*statistics.list_key_figure_lines(context))
    blocks: list[Block] = [Heading(title), Paragraph(numbers)]
    blocks += views.render_action_item_progress_by_label(statistics.group_action_items_by_label(context), context.until)
    if ctx.membership_or_none is not None:
        blocks += _render_stakeholder_balance(ctx, context)
        blocks += _render_privileged_acts(ctx, context)
    blocks.append(ButtonRow(tuple(_list_report_buttons(ctx, period))))
    others = [] if command.period else [other for other in list_periods(ctx) if other != period]
    if others:
        buttons = (views.make_report_button(group, other) for other in others)
        blocks += Heading(Text("Other reports")), ButtonRow(tuple(buttons))
    if notes := [*list_footnotes(ctx, period)]:
        blocks.append(Footnote(join_lines(*notes)))
    if ".." in str(period):  # An arbitrary date range has no URL of its own.
        return Reply(tuple(blocks))
    return Reply(tuple(blocks), list_item=ListItem(str(period), title, numbers, context.until))


def format_report_for_copying(ctx: Context, period: ReportingPeriod, max_results: int | None = None) -> list[LazyText]:
    """Format a report for people outside the group, with up to `max_results` decisions and consultations."""
    context = statistics.make_report_context(ctx, period, is_outside=True)
    sections = (
        Paragraph(join_lines(*statistics.list_key_figure_lines(context))),
        *views.render_action_item_progress_by_label(
            statistics.group_action_items_by_label(context),
            context.until,
            MAX_ACTION_ITEM_LABELS_IN_FULL_REPORT,
        ),
    )
    lines = [*_list_result_lines(context)]
    notes = [*list_footnotes(ctx, period)]
    if max_results and (more := len(lines[max_results:])):
        lines[max_results:] = (Text("and {count} more", count=more),)
        notes.append(Text("To copy the full report, choose a shorter period or open the report on the web."))
    texts = (block.text for block in sections if isinstance(block, Paragraph))
    return [views.format_report_title(ctx.group, period), *texts, *lines, *notes]


def _render_privileged_acts(ctx: Context, context: statistics.ReportContext) -> Iterable[Block]:
    """Yield a table of the privileged acts. A chat shows only the latest."""
    acts = statistics.list_privileged_acts(context)
    if not acts:
        return
    names = audit.get_participant_names(ctx.tx, ctx.group.id)
    shown = acts[-MAX_PRIVILEGED_ACTS_IN_CHAT:]
    yield Heading(Text("Administrative actions"))
    yield Table(
        (Text("Date"), Text("Action"), Text("Performed by"), Text("Concerning")),
        tuple(
            (
                Text("{day}", day=ShortDay(act.created_at)),
                ctx.registry.audit.descriptions[act.kind],
                views.format_act_actor(act, names),
                views.format_act_target(act, names),
            )
            for act in shown
        ),
    )
    if earlier := len(acts) - len(shown):
        text = Plural(
            "To view {n} earlier administrative action, use {command}.",
            "To view {n} earlier administrative actions, use {command}.",
            n=earlier,
            command=Code("/audit show"),
        )
        yield Footnote(text)


def list_footnotes(ctx: Context, period: ReportingPeriod) -> Iterable[LazyText]:
    """Yield what a report's figures leave out."""
    timezone = ctx.group.timezone
    if period.get_end(timezone) > ctx.now:
        yield views.format_period_not_ended_note(ctx.now, timezone)
    created_at = groups.get_group_row(ctx.tx, ctx.group.id).created_at
    if ctx.visible_since > max(period.get_start(timezone), created_at):
        yield Text(
            "These figures include only activity that started on or after {day}.",
            day=ShortDay(ctx.visible_since, timezone),
        )


def _list_result_lines(context: SummaryContext[UnitOfWork]) -> Iterable[LazyText]:
    """Yield one line for each decision and each consultation."""
    for item in context.registry.list_summary_items(SummarySection.IMPLEMENTATION, context):
        yield Text(
            "{id} {question} {result}",
            id=" ".join(item.agenda_short_ids),
            question=ensure_full_stop(item.title),
            result=item.text,
        )
    for consultation in statistics.list_public_comment_summaries(context):
        result = views.format_consultation_result(consultation)
        yield Text(
            "{id} {question} {result}",
            id=consultation.short_id,
            question=ensure_full_stop(consultation.question),
            result=result,
        )


def _list_report_buttons(ctx: Context, period: ReportingPeriod) -> Iterable[Button]:
    group_id = ctx.group.id
    yield button_for(Text("All decisions"), ListDecisions, group_id)
    yield button_for(Text("Copy as text"), partial(ShowReport, period=str(period), plain=True), group_id)


def list_periods(ctx: Context) -> list[ReportingPeriod]:
    """List the current and previous quarter and year."""
    group = ctx.group
    today = to_local_date(ctx.now, group.timezone)
    created_at = max(ctx.visible_since, groups.get_group_row(ctx.tx, group.id).created_at)
    periods = (ReportingPeriod.containing(today, months, periods_ago) for months in (3, 12) for periods_ago in (0, 1))
    return [period for period in periods if period.get_end(group.timezone) > created_at]


def _list_stakeholder_names(ctx: Context) -> list[str]:
    return [stakeholder.name for stakeholder in groups.list_open_stakeholder_groups(ctx.tx, ctx.group.id)]


def _render_stakeholder_balance(ctx: Context, context: statistics.ReportContext) -> Iterable[Block]:
    """Yield each stakeholder group's share of the activity, if there was any."""
    if shares := statistics.list_activity_counts_by_stakeholder(context):
        yield Heading(Text("Stakeholder balance"))
        yield views.render_stakeholder_balance_table(_list_stakeholder_names(ctx), shares)
