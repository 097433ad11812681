"""A report is read: in a chat, on its page, and as text to copy."""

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
"""Of so long the balance tells, unless somebody names a time."""
MOST_LABELS: Final = 100
"""On a page, and in a text to copy."""
AT_ONCE: Final = 30
"""Lines of one piece to copy."""
MOST_COPIED: Final = 40
"""Decisions and consultations in a text to copy, in a chat."""
MAX_POWER_USES = 10
MOST_WRITTEN: Final = 200
"""Reports among which those of a period are looked for."""


def show(ctx: CommandContext[UnitOfWork], command: Show) -> Reply:
    tx, group = ctx.tx, ctx.group
    period = period_of(ctx, command.period or str(to_local_date(ctx.now, group.zone).year))
    is_outside = ctx.is_outside or command.plain  # The text is copied for others.
    context = statistics.context_of(
        ctx.registry, tx, group, period, ctx.now, is_outside=is_outside, begins=ctx.begins
    )
    every = [written(tx, group.id, each) for each in reports.sent(tx, group.id, ctx.begins, MOST_WRITTEN)]
    own = next((each for each in every if each.period == period), None)
    numbers = Paragraph(join_lines(*statistics.summary(context)))
    by_label, notes = statistics.by_label(context), [*_notes(ctx, period, own)]
    answers = tuple(views.answers(own)) if own else ()
    if command.plain:
        told = (numbers, *answers, *views.labels(by_label, context.until, MOST_LABELS))
        texts = [block.text for block in told if isinstance(block, Paragraph)]
        listed = [*_listed(context)]
        if not ctx.is_page and (more := len(listed[MOST_COPIED:])):
            listed[MOST_COPIED:] = (Text("and {k} more", k=more),)
            notes.append(Text("To copy all, choose a shorter time, or open the report on the web."))
        copied = [views.title(group, period), *texts, *listed, *notes]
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
    if others := _others(ctx, period, every) if ctx.is_page or not command.period else ():
        blocks += Heading(Text("Other reports")), ButtonRow(others)
    blocks += (Footnote(join_lines(*notes)),) if notes else ()
    if not ctx.is_page or ".." in str(period):  # Other days have no address.
        return Reply(tuple(blocks))
    day = min(period.ends(group.zone) - timedelta(seconds=1), ctx.now)
    entry = ListItem(str(period), views.title(group, period), numbers.text, day, kind=Text("Report"))
    return Reply(tuple(blocks), entry=entry)


def _render_power_uses(ctx: CommandContext[UnitOfWork], context: statistics.Context) -> Iterable[Block]:
    """Render who used a power over whom, and when. In a chat only the latest uses are listed."""
    uses = [deed for deed in statistics.list_power_uses(context) if deed.subject.startswith("#")]
    if not uses:
        return
    names, shown = audit.names(ctx.tx, ctx.group.id), uses if ctx.is_page else uses[-MAX_POWER_USES:]
    yield Heading(Text("Use of powers"))
    yield Table(
        (Text("When"), Text("What"), Text("Who"), Text("Whom")),
        tuple(
            (
                Text("{day}", day=ShortDay(deed.at)),
                ctx.registry.entries[deed.kind],
                name_or_erased(names.get(deed.by, "")),
                name_or_erased(names.get(int(deed.subject[1:]), "")),
            )
            for deed in shown
        ),
    )
    if earlier := len(uses) - len(shown):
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
    zone = ctx.group.zone
    if own is not None:
        yield views.sent_by(own, zone)
    if period.ends(zone) > ctx.now:
        yield views.not_over(ctx.now, zone)
    began = groups.get_row(ctx.tx, ctx.group.id).created_at
    if ctx.begins > max(period.begins(zone), began):
        yield Text("This counts only what began since {day}.", day=ShortDay(ctx.begins, zone))


def _listed(context: SummaryContext[UnitOfWork]) -> Iterable[LazyText]:
    """Each decision and each consultation in one line."""
    for each in statistics.items(context, SummarySection.CARRIED_OUT):
        yield Text(
            "{id} {question} {result}", id=each.about, question=end_sentence(each.title), result=each.text
        )
    for heard in statistics.consultations(context):
        result = views.said_and_done(heard)
        yield Text(
            "{id} {question} {result}", id=heard.short, question=end_sentence(heard.question), result=result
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
    """This year and quarter, the ones before, and what people wrote. A page has room for more of these."""
    group = ctx.group
    today, began = (
        to_local_date(ctx.now, group.zone),
        max(ctx.begins, groups.get_row(ctx.tx, group.id).created_at),
    )
    usual = (ReportingPeriod.of_months(today, months, back) for months in (3, 12) for back in (0, 1))
    periods = dict.fromkeys((*usual, *(each.period for each in every)))
    known = [each for each in periods if each != period and each.ends(group.zone) > began]
    return tuple(views.read(group, each) for each in known[: 40 if ctx.is_page else 5])


def _stakeholders(ctx: CommandContext[UnitOfWork]) -> list[str]:
    return [each.name for each in groups.list_open_stakeholders(ctx.tx, ctx.group.id)]


def balance(ctx: CommandContext[UnitOfWork], command: Balance) -> Reply:
    """One part of the report."""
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
    whole = ButtonRow((views.read(group, period, Text("Whole report")),))
    return Reply(
        (Heading(Text("Balance")), Paragraph(title), views.balance(_stakeholders(ctx), shares), whole)
    )


def on_group_page(ctx: CommandContext[UnitOfWork]) -> Iterable[Block]:
    """The way to the report of this year, which leads to all others."""
    year = ReportingPeriod.of_months(to_local_date(ctx.now, ctx.group.zone), 12)
    yield ButtonRow((views.read(ctx.group, year, Text("Report for {year}", year=str(year))),))
