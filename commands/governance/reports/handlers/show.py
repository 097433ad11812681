"""Handlers that show a report in a chat, on the web, or as text to copy."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import timedelta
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
    make_button,
)
from bot.dates.timezones import to_local_date
from bot.framework.context import CommandContext
from bot.framework.permissions import can_use
from bot.framework.signature import get_signature
from bot.framework.summaries import SummaryContext, SummarySection
from bot.i18n import Code, LazyText, Plural, ShortDay, Text
from bot.models.interactions import Reply
from bot.rendering.phrases import end_sentence, join_lines, name_or_erased
from commands.governance.reports import views
from commands.governance.reports.commands import Balance, Show, Write
from commands.governance.reports.handlers import statistics
from commands.governance.reports.lookup import period_of, written
from commands.governance.reports.rules import ReportingPeriod
from commands.governance.reports.views import Written
from storage import audit, reports
from storage.action_items import ActionView
from storage.groups import groups
from storage.session import UnitOfWork

LATELY: Final = timedelta(days=91)
"""The period that the stakeholder balance covers unless one is given."""
MOST_LABELS: Final = 100
"""Maximum number of labels on the web page and in the text to copy."""
AT_ONCE: Final = 30
"""Lines in each block of the text to copy."""
MOST_COPIED: Final = 40
"""Maximum number of decisions and consultations in the text to copy, in a chat."""
MAX_POWER_USES = 10
MOST_WRITTEN: Final = 200
"""Number of recent submissions that are searched for the one on a given period."""


def show(ctx: CommandContext[UnitOfWork], command: Show) -> Reply:
    """Show the report for a period, by default the current year.

    With `plain`, the reply is text to copy that contains only what outsiders may see.
    """
    tx, group = ctx.tx, ctx.group
    period = period_of(ctx, command.period or str(to_local_date(ctx.now, group.zone).year))
    is_outside = ctx.is_outside or command.plain  # Copied text is meant for people outside the group.
    context = statistics.context_of(
        ctx.registry, tx, group, period, ctx.now, is_outside=is_outside, begins=ctx.begins
    )
    submissions = [written(tx, group.id, row) for row in reports.sent(tx, group.id, ctx.begins, MOST_WRITTEN)]
    submission = next((candidate for candidate in submissions if candidate.period == period), None)
    numbers = Paragraph(join_lines(*statistics.summary(context)))
    by_label, notes = statistics.by_label(context), [*_notes(ctx, period, submission)]
    answers = tuple(views.answers(submission)) if submission else ()
    if command.plain:
        sections = (numbers, *answers, *views.labels(by_label, context.until, MOST_LABELS))
        texts = [block.text for block in sections if isinstance(block, Paragraph)]
        lines = [*_listed(context)]
        if not ctx.is_page and (more := len(lines[MOST_COPIED:])):
            lines[MOST_COPIED:] = (Text("and {k} more", k=more),)
            notes.append(Text("To copy all, choose a shorter time, or open the report on the web."))
        copied = [views.title(group, period), *texts, *lines, *notes]
        pieces = (copied[start : start + AT_ONCE] for start in range(0, len(copied), AT_ONCE))
        return Reply(tuple(Quote(join_lines(*piece), copied=True) for piece in pieces))
    blocks: list[Block] = [Heading(views.title(group, period)), numbers, *answers]
    if ctx.is_page:
        blocks += _chapters(ctx, context, by_label)
    else:
        blocks += views.labels(by_label, context.until)
    if ctx.membership_or_none is not None:
        blocks += _render_power_uses(ctx, context)
    blocks.append(ButtonRow(tuple(_buttons(ctx, period))))
    if others := _others(ctx, period, submissions) if ctx.is_page or not command.period else ():
        blocks += Heading(Text("Other reports")), ButtonRow(others)
    blocks += (Footnote(join_lines(*notes)),) if notes else ()
    if not ctx.is_page or ".." in str(period):  # An arbitrary date range has no URL of its own.
        return Reply(tuple(blocks))
    day = min(period.ends(group.zone) - timedelta(seconds=1), ctx.now)
    list_item = ListItem(str(period), views.title(group, period), numbers.text, day, kind=Text("Report"))
    return Reply(tuple(blocks), entry=list_item)


def _render_power_uses(ctx: CommandContext[UnitOfWork], context: statistics.Context) -> Iterable[Block]:
    """Yield a table of the privileged acts that affected members. A chat shows only the latest."""
    acts = [act for act in statistics.list_power_uses(context) if act.subject.startswith("#")]
    if not acts:
        return
    names, shown = audit.names(ctx.tx, ctx.group.id), acts if ctx.is_page else acts[-MAX_POWER_USES:]
    yield Heading(Text("Use of powers"))
    yield Table(
        (Text("When"), Text("What"), Text("Who"), Text("Whom")),
        tuple(
            (
                Text("{day}", day=ShortDay(act.at)),
                ctx.registry.entries[act.kind],
                name_or_erased(names.get(act.by, "")),
                name_or_erased(names.get(int(act.subject[1:]), "")),
            )
            for act in shown
        ),
    )
    if earlier := len(acts) - len(shown):
        text = Plural(
            "{n} earlier use is in {record}.",
            "{n} earlier uses are in {record}.",
            n=earlier,
            record=Code("/record show"),
        )
        yield Footnote(text)


def _notes(
    ctx: CommandContext[UnitOfWork], period: ReportingPeriod, own: Written | None
) -> Iterable[LazyText]:
    timezone = ctx.group.zone
    if own is not None:
        yield views.sent_by(own, timezone)
    if period.ends(timezone) > ctx.now:
        yield views.not_over(ctx.now, timezone)
    created_at = groups.get_row(ctx.tx, ctx.group.id).created_at
    if ctx.begins > max(period.begins(timezone), created_at):
        yield Text("This counts only what began since {day}.", day=ShortDay(ctx.begins, timezone))


def _listed(context: SummaryContext[UnitOfWork]) -> Iterable[LazyText]:
    """Yield one line for each decision and each consultation."""
    for item in statistics.items(context, SummarySection.CARRIED_OUT):
        yield Text(
            "{id} {question} {result}", id=item.about, question=end_sentence(item.title), result=item.text
        )
    for consultation in statistics.consultations(context):
        result = views.said_and_done(consultation)
        yield Text(
            "{id} {question} {result}",
            id=consultation.short,
            question=end_sentence(consultation.question),
            result=result,
        )


def _chapters(
    ctx: CommandContext[UnitOfWork], context: SummaryContext[UnitOfWork], by_label: list[list[ActionView]]
) -> Iterable[Block]:
    yield from views.decisions(statistics.items(context, SummarySection.CARRIED_OUT), context.since)
    yield from views.responses(ctx.group, statistics.consultations(context))
    yield from views.labels(by_label, context.until, MOST_LABELS)
    yield from views.actions(by_label, context.until)
    if not ctx.is_outside and (shares := statistics.shares(context)):
        yield from (Heading(Text("Balance")), views.balance(_stakeholders(ctx), shares))


def _buttons(ctx: CommandContext[UnitOfWork], period: ReportingPeriod) -> Iterable[Button]:
    group_id, named = ctx.group.id, str(period)
    yield make_button(Text("All decisions"), "decision list", group_id)
    yield make_button(Text("Copy as text"), Show.path, group_id, period=named, plain="yes")
    if not ctx.is_page and can_use(ctx, get_signature(Balance)):
        yield make_button(Text("Balance"), Balance.path, group_id, period=named)
    if ctx.membership_or_none is not None and can_use(ctx, get_signature(Write)):
        yield make_button(Text("Write report"), Write.path, group_id, period=named)


def _others(
    ctx: CommandContext[UnitOfWork], period: ReportingPeriod, every: list[Written]
) -> tuple[Button, ...]:
    """List buttons for the current and previous quarter and year, and for submitted reports."""
    group = ctx.group
    today, created_at = (
        to_local_date(ctx.now, group.zone),
        max(ctx.begins, groups.get_row(ctx.tx, group.id).created_at),
    )
    standard = (
        ReportingPeriod.of_months(today, months, periods_ago) for months in (3, 12) for periods_ago in (0, 1)
    )
    periods = dict.fromkeys((*standard, *(submission.period for submission in every)))
    available = [
        candidate for candidate in periods if candidate != period and candidate.ends(group.zone) > created_at
    ]
    return tuple(views.read(group, candidate) for candidate in available[: 40 if ctx.is_page else 5])


def _stakeholders(ctx: CommandContext[UnitOfWork]) -> list[str]:
    return [stakeholder.name for stakeholder in groups.list_open_stakeholders(ctx.tx, ctx.group.id)]


def balance(ctx: CommandContext[UnitOfWork], command: Balance) -> Reply:
    """Show each stakeholder group's share of the activity in a period, by default the last three months."""
    group = ctx.group
    period, title = (
        ReportingPeriod(to_local_date(ctx.now - LATELY, group.zone), to_local_date(ctx.now, group.zone)),
        Text("Last 3 months"),
    )
    if command.period:
        period = period_of(ctx, command.period)
        title = Text("{title}", title=period.words(group.zone))
    shares = statistics.shares(
        statistics.context_of(ctx.registry, ctx.tx, group, period, ctx.now, is_outside=False)
    )
    full_report = ButtonRow((views.read(group, period, Text("Whole report")),))
    return Reply(
        (Heading(Text("Balance")), Paragraph(title), views.balance(_stakeholders(ctx), shares), full_report)
    )


def on_group_page(ctx: CommandContext[UnitOfWork]) -> Iterable[Block]:
    """Yield the button on the group's page that opens this year's report, which links to the others."""
    year = ReportingPeriod.of_months(to_local_date(ctx.now, ctx.group.zone), 12)
    yield ButtonRow((views.read(ctx.group, year, Text("Report for {year}", year=str(year))),))
