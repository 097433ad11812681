"""Inbox items for due reports, and the messages that deliver submitted ones."""

from __future__ import annotations

from collections.abc import Iterable

from bot.addresses import ChannelRef
from bot.blocks import Block, ButtonRow, Footnote, Heading, Paragraph, make_button
from bot.framework.context import CommandContext, MessageContext
from bot.framework.inbox import InboxItem
from bot.framework.summaries import ALWAYS
from bot.i18n import LazyText, Text
from bot.models.interactions import MessageContent
from bot.models.members import Group
from bot.rendering.phrases import join_lines, with_group_name, with_label
from commands.governance.reports import views
from commands.governance.reports.commands import Write
from commands.governance.reports.handlers import statistics
from commands.governance.reports.lookup import (
    find_overdue_period,
    get_current_period,
    get_recipient_name,
    written,
)
from commands.governance.reports.views import Written
from storage import reports
from storage.account import notifications
from storage.digests import schedules
from storage.engine import outbox
from storage.groups import groups
from storage.members import people
from storage.session import UnitOfWork

POSTED, RECEIVED = "report", "report received"
"""Message kinds for the group's and the recipient's copy. The subject is "group id/audit entry number"."""


def needs(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """Yield an inbox item for each group in which the caller is a facilitator and a report is due."""
    for schedule in schedules.owed_reports(ctx.tx, ctx.person.id) if ctx.person.id is not None else ():
        group = people.get_group(ctx.tx, schedule.group_id)
        period, recipient = (
            find_overdue_period(schedule, group.zone),
            get_recipient_name(ctx.tx, schedule.sent_to),
        )
        assert period is not None, "it was looked for"
        when = period.words(group.zone)
        text: LazyText = with_label(Text("A report is due:"), when)
        if recipient:
            text = with_label(Text("{receiver} waits for a report:", receiver=recipient), when)
        submit = make_button(Text("Write report"), Write.path, group.id, period=str(period))
        numbers = views.read(group, period, Text("See the numbers"))
        yield InboxItem(
            with_group_name(groups.get_other_group_name(ctx.tx, ctx.group_or_none, group.id), text),
            (submit, numbers),
            due=get_current_period(schedule.rule, schedule.told_from, group.zone).ends(group.zone),
            names=True,
            key=schedule.key,
            page=numbers,
        )


def enqueue_report(ctx: CommandContext[UnitOfWork], kind: str, to: Group, seq: int) -> None:
    """Queue a report for a group's channels and for its members who take part by email."""
    email_settings = (
        notifications.find_settings(ctx.tx, person_id)
        for person_id in people.by_mail(ctx.tx, to.id)
        if person_id != ctx.person.id
    )
    for address in (
        *groups.list_channel_addresses(ctx.tx, to.id),
        *(settings.address for settings in email_settings if settings and settings.takes(ctx.now)),
    ):
        outbox.enqueue_message(ctx.tx, kind, f"{ctx.group.id}/{seq}", address, ctx.now)


def _message(context: MessageContext[UnitOfWork], *, is_own: bool) -> MessageContent:
    """Render a submitted report. Every copy has the same figures, namely those that outsiders may see."""
    tx, (group_id, seq) = context.tx, map(int, context.subject.split("/"))
    group = people.get_group(tx, group_id)
    report: Written = written(tx, group_id, reports.sent(tx, group_id, ALWAYS, 1, seq + 1)[0])
    statistics_context = statistics.context_of(
        context.registry, tx, group, report.period, report.at, is_outside=True
    )
    title, footnotes = views.title(group, report.period), [views.sent_by(report, group.zone)]
    if report.period.ends(group.zone) > report.at:
        footnotes.append(views.not_over(report.at, group.zone))
    blocks: list[Block] = [
        Heading(title),
        Paragraph(join_lines(*statistics.summary(statistics_context))),
        *views.answers(report),
    ]
    # Activity from before a group became public stays private, including labels used only by action items
    # from then.
    labels = [
        action_items
        for action_items in statistics.by_label(statistics_context)
        if action_items[-1].opened_at >= (group.public_from or ALWAYS)
    ]
    blocks += views.labels(labels, statistics_context.until)
    address, web = ChannelRef.parse(context.address), context.registry.web
    if is_own:
        blocks.append(ButtonRow((views.read(group, report.period, Text("Read report")),)))
    elif (
        web is not None
        and group.public_from is not None
        and group.public_from < min(report.at, report.period.ends(group.zone))
    ):
        footnotes.append(
            Text("Read it here: {link}", link=f"{web.url}/{group.address}/report?period={report.period}")
        )
    recipient_group = None if is_own else groups.find_by_channel(tx, str(address.home))
    person = people.person_of_address(tx, context.address) if address.is_private else None
    settings = notifications.find_settings(tx, person) if person is not None else None
    return MessageContent(
        (*blocks, Footnote(join_lines(*footnotes))),
        settings.reader if settings else (recipient_group or group).reader,
        push=Text("Report: {title}", title=title),
        groups=(group.id,) if is_own else (),
        is_silent=True,
    )


def to_group(context: MessageContext[UnitOfWork]) -> MessageContent:
    """Render a submitted report for the reporting group, with a button that opens it in full."""
    return _message(context, is_own=True)


def to_receiver(context: MessageContext[UnitOfWork]) -> MessageContent:
    """Render a submitted report for its recipient, with a link if the report is public."""
    return _message(context, is_own=False)
