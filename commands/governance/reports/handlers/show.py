"""A report is read: in a chat, on its page, and as text to copy."""

from __future__ import annotations

import json
from collections.abc import Iterable
from datetime import datetime, timedelta
from typing import Final

from bot.blocks import Block, Button, Buttons, Entry, Heading, Paragraph, Quote, Small, Table, button
from bot.dates.timezones import day_in
from bot.errors import Misread, malformed, not_found
from bot.framework.feature import Call
from bot.framework.permissions import can_use
from bot.framework.signature import spec_of
from bot.framework.summaries import Item, ReportContext, Section
from bot.i18n import Code, Date, Day, Link, Plural, Text, Words
from bot.models.interactions import Reply
from bot.rendering.phrases import lines, sentence, who
from commands.governance.reports import views
from commands.governance.reports.commands import Balance, Show, Write
from commands.governance.reports.handlers import statistics
from commands.governance.reports.rules import Period, read_period
from commands.governance.reports.views import Written
from storage import audit, reports
from storage.action_items import ActionView
from storage.groups import groups
from storage.members import memberships
from storage.session import Session

LATELY: Final = timedelta(days=91)
"""Of so long the balance tells, unless somebody names a time."""
FRESH: Final = timedelta(days=31)
"""So long the pinned card leads to a report."""
MOST_LABELS: Final = 100
"""On a page, and in a text to copy."""
AT_ONCE: Final = 30
"""Lines of one piece to copy."""
MOST_COPIED: Final = 40
"""Decisions and consultations in a text to copy, in a chat."""
MAX_POWER_USES = 10
MOST_WRITTEN: Final = 200
"""Reports among which those of a period are looked for."""


def period_of(call: Call[Session], typed: str) -> Period:
    """Raises Refusal where there is nothing to report: it has not begun, or the reader knows of no group then."""
    zone = call.group.zone
    try:
        period = read_period(typed, day_in(call.at, zone))
    except Misread as misread:
        raise malformed("period", misread.text) from None
    if period.begins(zone) > call.at:
        raise malformed("period", Text("{period} has not begun.", period=period.words(zone)))
    if period.ends(zone) <= call.begins:
        raise not_found(Text("There is no such page."))
    if period.ends(zone) <= (began := groups.get_row(call.tx, call.group.id).created_at):
        raise malformed("period", Text("This group began on {day}. Choose a later time.", day=Date(began)))
    return period


def written(tx: Session, group_id: int, sent: reports.Sent) -> Written:
    period = read_period(json.loads(sent.body)["facts"]["period"], sent.at.date())
    seat = memberships.last_of(tx, group_id, sent.by)
    return Written(period, sent.at, seat.name if seat else "", json.loads(sent.answers or "[]"))


def show(call: Call[Session], command: Show) -> Reply:
    tx, group = call.tx, call.group
    period = period_of(call, command.period or str(day_in(call.at, group.zone).year))
    is_outside = call.is_outside or command.plain  # The text is copied for others.
    context = statistics.context_of(
        call.registry, tx, group, period, call.at, is_outside=is_outside, begins=call.begins
    )
    every = [written(tx, group.id, each) for each in reports.sent(tx, group.id, call.begins, MOST_WRITTEN)]
    own = next((each for each in every if each.period == period), None)
    numbers = Paragraph(lines(*statistics.summary(context)))
    by_label, notes = statistics.by_label(context), [*_notes(call, period, own)]
    answers = tuple(views.answers(own)) if own else ()
    if command.plain:
        told = (numbers, *answers, *views.labels(by_label, context.until, MOST_LABELS))
        texts = [block.text for block in told if isinstance(block, Paragraph)]
        listed = [*_listed(context)]
        if not call.is_page and (more := len(listed[MOST_COPIED:])):
            listed[MOST_COPIED:] = (Text("and {k} more", k=more),)
            notes.append(Text("To copy all, choose a shorter time, or open the report on the web."))
        copied = [views.title(group, period), *texts, *listed, *notes]
        pieces = (copied[start : start + AT_ONCE] for start in range(0, len(copied), AT_ONCE))
        return Reply(tuple(Quote(lines(*piece), copied=True) for piece in pieces))
    blocks: list[Block] = [Heading(views.title(group, period)), numbers, *answers]
    if call.is_page:
        blocks += _chapters(call, context, by_label)
    else:
        blocks += views.labels(by_label, context.until)
    if call.seat_or_none is not None:
        blocks += _render_power_uses(call, context)
    blocks.append(Buttons(tuple(_buttons(call, period))))
    if others := _others(call, period, every) if call.is_page or not command.period else ():
        blocks += Heading(Text("Other reports")), Buttons(others)
    blocks += (Small(lines(*notes)),) if notes else ()
    if not call.is_page or ".." in str(period):  # Other days have no address.
        return Reply(tuple(blocks))
    day = min(period.ends(group.zone) - timedelta(seconds=1), call.at)
    entry = Entry(str(period), views.title(group, period), numbers.text, day, kind=Text("Report"))
    return Reply(tuple(blocks), entry=entry)


def _render_power_uses(call: Call[Session], context: statistics.Context) -> Iterable[Block]:
    """Render who used a power over whom, and when. In a chat only the latest uses are listed."""
    uses = [deed for deed in statistics.list_power_uses(context) if deed.subject.startswith("#")]
    if not uses:
        return
    names, shown = audit.names(call.tx, call.group.id), uses if call.is_page else uses[-MAX_POWER_USES:]
    yield Heading(Text("Use of powers"))
    yield Table(
        (Text("When"), Text("What"), Text("Who"), Text("Whom")),
        tuple(
            (
                Text("{day}", day=Day(deed.at)),
                call.registry.entries[deed.kind],
                who(names.get(deed.by, "")),
                who(names.get(int(deed.subject[1:]), "")),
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
        yield Small(text)


def _notes(call: Call[Session], period: Period, own: Written | None) -> Iterable[Words]:
    zone = call.group.zone
    if own is not None:
        yield views.sent_by(own, zone)
    if period.ends(zone) > call.at:
        yield views.not_over(call.at, zone)
    began = groups.get_row(call.tx, call.group.id).created_at
    if call.begins > max(period.begins(zone), began):
        yield Text("This counts only what began since {day}.", day=Day(call.begins, zone))


def _listed(context: ReportContext[Session]) -> Iterable[Words]:
    """Each decision and each consultation in one line."""
    for each in statistics.items(context, Section.CARRIED_OUT):
        yield Text("{id} {question} {result}", id=each.about, question=sentence(each.title), result=each.text)
    for heard in statistics.consultations(context):
        result = views.said_and_done(heard)
        yield Text(
            "{id} {question} {result}", id=heard.short, question=sentence(heard.question), result=result
        )


def _chapters(
    call: Call[Session], context: ReportContext[Session], by_label: list[list[ActionView]]
) -> Iterable[Block]:
    yield from views.decisions(statistics.items(context, Section.CARRIED_OUT), context.since)
    yield from views.responses(call.group, statistics.consultations(context))
    yield from views.labels(by_label, context.until, MOST_LABELS)
    yield from views.actions(by_label, context.until)
    if not call.is_outside and (shares := statistics.shares(context)):
        yield from (Heading(Text("Balance")), views.balance(_stakeholders(call), shares))


def _buttons(call: Call[Session], period: Period) -> Iterable[Button]:
    group_id, named = call.group.id, str(period)
    yield button(Text("All decisions"), "decision list", group_id)
    yield button(Text("Copy as text"), Show.path, group_id, period=named, plain="yes")
    if not call.is_page and can_use(call, spec_of(Balance)):
        yield button(Text("Balance"), Balance.path, group_id, period=named)
    if call.seat_or_none is not None and can_use(call, spec_of(Write)):
        yield button(Text("Write report"), Write.path, group_id, period=named)


def _others(call: Call[Session], period: Period, every: list[Written]) -> tuple[Button, ...]:
    """This year and quarter, the ones before, and what people wrote. A page has room for more of these."""
    group = call.group
    today, began = day_in(call.at, group.zone), max(call.begins, groups.get_row(call.tx, group.id).created_at)
    usual = (Period.of_months(today, months, back) for months in (3, 12) for back in (0, 1))
    periods = dict.fromkeys((*usual, *(each.period for each in every)))
    known = [each for each in periods if each != period and each.ends(group.zone) > began]
    return tuple(views.read(group, each) for each in known[: 40 if call.is_page else 5])


def _stakeholders(call: Call[Session]) -> list[str]:
    return [each.name for each in groups.open_stakeholders(call.tx, call.group.id)]


def balance(call: Call[Session], command: Balance) -> Reply:
    """One part of the report."""
    group = call.group
    period, title = (
        Period(day_in(call.at - LATELY, group.zone), day_in(call.at, group.zone)),
        Text("Last 3 months"),
    )
    if command.period:
        period = period_of(call, command.period)
        title = Text("{title}", title=period.words(group.zone))
    shares = statistics.shares(
        statistics.context_of(call.registry, call.tx, group, period, call.at, is_outside=False)
    )
    whole = Buttons((views.read(group, period, Text("Whole report")),))
    return Reply(
        (Heading(Text("Balance")), Paragraph(title), views.balance(_stakeholders(call), shares), whole)
    )


def to_read(context: ReportContext[Session]) -> Iterable[Item]:
    """The newest report for a month: one that somebody wrote, or in January that of the last year."""
    tx, group = context.tx, context.group
    year = Period.of_months(day_in(context.at, group.zone), 12, back=1)
    ended = year.ends(group.zone)
    if sent := reports.sent(tx, group.id, context.at - FRESH, 1):
        report = written(tx, group.id, sent[0])
        yield Item(
            report.at,
            report.period.words(group.zone),
            (views.read(group, report.period, Text("Read report")),),
        )
        if report.period == year:
            return
    if context.at < ended + FRESH and _was_there(context, ended):
        label = Text("Read {year}", year=str(year))
        yield Item(ended, label, (views.read(group, year, label),))


def _was_there(context: ReportContext[Session], at: datetime) -> bool:
    return groups.get_row(context.tx, context.group.id).created_at < at


def last_year(context: ReportContext[Session]) -> Iterable[Item]:
    """For the first *This week* of a year, where there is no pinned card. A private group has no page that everybody
    can open: there each reader gets a link of their own."""
    group, web = context.group, context.registry.web
    year = Period.of_months(day_in(context.at, group.zone), 12, back=1)
    ended, read = year.ends(group.zone), Text("Read {year}", year=str(year))
    if web is None or context.since >= ended or not _was_there(context, ended):
        return
    if group.public_from is not None and group.public_from < ended:
        link = Link(read, f"{web.url}/{group.address}/{year}")
        yield Item(ended, Text("{link}", link=link), label=Text("Report"))
    else:
        yield Item(ended, read, label=Text("Report"), short=str(year))


def on_group_page(call: Call[Session]) -> Iterable[Block]:
    """The way to the report of this year, which leads to all others."""
    year = Period.of_months(day_in(call.at, call.group.zone), 12)
    yield Buttons((views.read(call.group, year, Text("Report for {year}", year=str(year))),))
