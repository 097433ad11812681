"""Somebody waits for a report: how often it is due, who is asked for it, and where it goes."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Mapping
from dataclasses import replace
from datetime import datetime, timedelta
from hashlib import sha256
from typing import Any, Final

from bot.addresses import ChannelRef, mail_address
from bot.blocks import Block, ButtonRow, Footnote, Heading, Paragraph, StatusLine, make_button
from bot.dates.timezones import to_local_date
from bot.errors import CommandError, FormRequired, invalid_argument, require_change
from bot.framework.context import CommandContext, MessageContext
from bot.framework.inbox import InboxItem
from bot.framework.quotas import get_quota_start
from bot.framework.summaries import ALWAYS
from bot.i18n import LazyText, Plural, Text, verbatim
from bot.i18n.input_words import keyword_set
from bot.models.arguments import split_list
from bot.models.interactions import FieldType, Form, FormField, MessageContent, Reply, RequestSource
from bot.models.members import Group, GroupStatus
from bot.ports import EmailQuota
from bot.rendering.phrases import join_lines, with_group_name, with_label
from commands.governance.reports import views
from commands.governance.reports.commands import ANSWERS, REPORT_DUE_JOB, Every, Schedule, Write
from commands.governance.reports.handlers import statistics
from commands.governance.reports.handlers.show import period_of, written
from commands.governance.reports.rules import ReportingPeriod
from commands.governance.reports.views import Written
from storage import audit, reports
from storage.account import notifications
from storage.digests import pinned_card, schedules
from storage.digests.schedules import Digest
from storage.engine import outbox
from storage.groups import groups
from storage.groups.subgroups import OtherGroup
from storage.integrations import recipients
from storage.integrations.recipients import RecipientKind
from storage.members import people
from storage.session import UnitOfWork

AUDIENCE: Final = "report"
"""Of its row among the digests."""
POSTED, RECEIVED = "report", "report received"
"""Kinds of messages: to the group, and to the receiver. The subject is the group's id and the number of the entry."""
RULES: Final = {Every.NEVER: "", Every.QUARTER: "FREQ=MONTHLY;INTERVAL=3", Every.YEAR: "FREQ=YEARLY"}
"""Reports follow the calendar. Who owes January and reports in February owes April again, as at Apache."""
AGAIN: Final = timedelta(days=7)
"""A report that is late is asked for so often."""
MOST_A_DAY: Final = 3
"""Reports of one group. Others read them, who are not in it."""
LONGEST_QUESTION, LONGEST_LABEL = 140, 45
"""Characters. On Discord a question goes on below its field, where there is room for 100 more."""
_NONE: Final = keyword_set("nobody, none, no one, no, nothing")


def _settings(tx: UnitOfWork, group_id: int) -> Digest | None:
    return next((each for each in schedules.of_group(tx, group_id) if each.audience == AUDIENCE), None)


def get_current_period(rule: str, at: datetime, zone: str) -> ReportingPeriod:
    """The quarter or year in which a moment lies."""
    return ReportingPeriod.of_months(to_local_date(at, zone), 12 if rule == RULES[Every.YEAR] else 3)


def _owed(settings: Digest | None, zone: str) -> ReportingPeriod | None:
    """After two missed quarters, one report is owed for both."""
    if settings is None or settings.told_from >= settings.told_at:
        return None
    return ReportingPeriod(
        to_local_date(settings.told_from, zone), to_local_date(settings.told_at - datetime.resolution, zone)
    )


def _receiving_group(tx: UnitOfWork, receiver: str) -> Group | None:
    group = groups.by_key(tx, receiver) if receiver and "@" not in receiver else None
    return group if group is not None and group.stage is not GroupStatus.CLOSED else None


def _receiver_name(tx: UnitOfWork, receiver: str) -> str:
    """Empty where there is none, or that group is closed."""
    group = _receiving_group(tx, receiver)
    return group.name if group else receiver if "@" in receiver else ""


# Set up


def schedule(ctx: CommandContext[UnitOfWork], command: Schedule) -> Reply:
    tx, group, rule, before = ctx.tx, ctx.group, RULES[command.every], _settings(ctx.tx, ctx.group.id)
    # The window shows what there is, so an empty field there takes it away. A line keeps what it does not name.
    kept = None if ctx.request.source is RequestSource.FORM else before
    receiver = kept.sent_to if kept else ""
    if command.receiver is not None:
        receiver = _read_receiver(ctx, command.receiver, before.sent_to if before else "")
    questions = (
        (kept.questions if kept else "") if command.questions is None else _read_questions(command.questions)
    )
    require_change(
        (before.rule, before.sent_to, before.questions) if before else ("", "", ""),
        (rule, receiver, questions),
    )
    running = get_current_period(rule, ctx.now, group.zone)
    due_at = running.ends(group.zone) if rule else None
    goes_on = before is not None and before.rule and rule  # What has no report yet is not forgotten.
    is_new_receiver = before is None or before.sent_to != receiver
    settings = before or schedules.add(tx, ctx.generate_key(), group.id, AUDIENCE, rule, ctx.now, due_at)
    settings.rule, settings.starts_at, settings.due_at = rule, ctx.now, due_at
    settings.sent_to, settings.questions = receiver, questions
    if not goes_on:
        settings.told_from = settings.told_at = running.begins(group.zone)
    if is_new_receiver:
        recipients.set_owner(tx, RecipientKind.REPORT, settings.key, ctx.membership.number)
    schedule_report_job(
        tx, settings.key, due_at, ctx.now + AGAIN if settings.told_from < settings.told_at else None
    )
    name = _receiver_name(tx, receiver)
    texts = {"receiver": name, "questions": questions}
    audit.append_entry(
        tx,
        group.id,
        "report.scheduled",
        ctx.now,
        by=ctx.membership.number,
        facts={"every": command.every.value},
        personal={field: (ctx.generate_key(), text) for field, text in texts.items() if text},
    )
    return Reply(views.scheduled(command.every, due_at, group.zone, name, questions.splitlines()))


def _read_receiver(ctx: CommandContext[UnitOfWork], typed: str, before: str) -> str:
    """An e-mail address, the key of a group, or nothing. Raises CommandError."""
    if typed.casefold() in _NONE:
        return ""
    if typed == _receiver_name(ctx.tx, before):
        return before
    if "@" not in typed.lstrip("@"):
        try:
            other: OtherGroup = ctx.registry.entities["other group"].find(ctx, typed, False)
        except CommandError as refusal:
            raise invalid_argument("receiver", refusal.text) from None
        if not other.is_close:  # It goes to their channel, which is not for strangers.
            text = Text(
                "{group} does not know your group. Join it, or become a part of it.", group=other.group.name
            )
            raise invalid_argument("receiver", text)
        return other.group.key
    if ctx.web is None or not ctx.web.mails:
        raise invalid_argument(
            "receiver", Text("This server cannot send e-mail yet. Ask the person who runs it.")
        )
    try:
        return mail_address(typed)
    except ValueError:
        raise invalid_argument(
            "receiver", Text("Write one e-mail address, such as board@example.org.")
        ) from None


def _read_questions(typed: str) -> str:
    """One per line. Raises CommandError."""
    given = typed.splitlines() if "\n" in typed else split_list(typed) if "|" in typed else (typed,)
    questions = [
        text for each in given if (text := re.sub(r"^(?:[-*•]|\d[.)])\s+", "", " ".join(each.split())))
    ]
    if len(questions) > len(ANSWERS):
        raise invalid_argument("questions", Text("There is room for {n} questions.", n=len(ANSWERS)))
    if any(len(each) > LONGEST_QUESTION for each in questions):
        raise invalid_argument("questions", Text("A question can have {n} characters.", n=LONGEST_QUESTION))
    return "" if typed.strip().casefold() in _NONE else "\n".join(questions)


def settings_window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    settings = _settings(ctx.tx, ctx.group.id)
    if settings is None:
        return form.filled({"every": Every.NEVER})
    every = next(every for every, rule in RULES.items() if rule == settings.rule)
    receiver = _receiver_name(ctx.tx, settings.sent_to)
    return form.filled({"every": every, "receiver": receiver, "questions": settings.questions})


# Due


def schedule_report_job(tx: UnitOfWork, key: str, *moments: datetime | None) -> None:
    """At the first of these."""
    outbox.cancel_jobs(tx, REPORT_DUE_JOB, key)
    if first := min(filter(None, moments), default=None):
        outbox.schedule_job(tx, REPORT_DUE_JOB, key, first)


def needs(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """For the inbox of facilitators."""
    for settings in schedules.owed_reports(ctx.tx, ctx.person.id) if ctx.person.id is not None else ():
        group = people.get_group(ctx.tx, settings.group_id)
        period, receiver = _owed(settings, group.zone), _receiver_name(ctx.tx, settings.sent_to)
        assert period is not None, "it was looked for"
        when = period.words(group.zone)
        text: LazyText = with_label(Text("A report is due:"), when)
        if receiver:
            text = with_label(Text("{receiver} waits for a report:", receiver=receiver), when)
        write = make_button(Text("Write report"), Write.path, group.id, period=str(period))
        numbers = views.read(group, period, Text("See the numbers"))
        yield InboxItem(
            with_group_name(groups.get_other_group_name(ctx.tx, ctx.group_or_none, group.id), text),
            (write, numbers),
            due=get_current_period(settings.rule, settings.told_from, group.zone).ends(group.zone),
            names=True,
            key=settings.key,
            page=numbers,
        )


# Written


def _period_to_write(ctx: CommandContext[UnitOfWork], typed: str, settings: Digest | None) -> ReportingPeriod:
    """Unless somebody names one, that which is owed, or else the one that runs."""
    if typed:
        return period_of(ctx, typed)
    return _owed(settings, ctx.group.zone) or get_current_period(
        settings.rule if settings else "", ctx.now, ctx.group.zone
    )


def _mark(questions: str) -> str:
    return sha256(questions.encode()).hexdigest()[:8]


def _label(question: str, *, is_page: bool) -> tuple[LazyText, LazyText | None]:
    """The label of its field, and what goes on below."""
    if is_page or len(question) <= LONGEST_LABEL:
        return verbatim(question), None
    end = max(question.rfind(" ", 0, LONGEST_LABEL), len(question) - 99, 1)
    return verbatim(f"{question[:end]}…"), verbatim(f"…{question[end:].lstrip()}")


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """A field for each question of the receiver."""
    settings = _settings(ctx.tx, ctx.group.id)
    _require_not_paused(ctx, settings)
    period = _period_to_write(ctx, known.get("period", ""), settings)
    asked, receiver = (settings.questions, _receiver_name(ctx.tx, settings.sent_to)) if settings else ("", "")
    questions, shown = asked.splitlines(), {field.name: field for field in form.fields}
    texts = [
        views.title(ctx.group, period),
        views.goes_to(receiver, is_public=ctx.group.public_from is not None),
    ]
    labels = [_label(each, is_page=ctx.tx.capabilities.get(ctx.account).has_pages) for each in questions]
    fields = tuple(
        FormField(
            name,
            label,
            FieldType.LONG,
            required=True,
            hint=hint,
            value=known.get(name, ""),
            most=1500,
            fault=shown[name].fault if name in shown else None,
        )
        for name, (label, hint) in zip(
            ANSWERS, labels or [(Text("What do you want to add?"), None)], strict=False
        )
    )
    return replace(
        form, question=join_lines(*texts), fields=fields, carries=(("asked", f"{period} {_mark(asked)}"),)
    )


def write(ctx: CommandContext[UnitOfWork], command: Write) -> Reply:
    tx, group, settings = ctx.tx, ctx.group, _settings(ctx.tx, ctx.group.id)
    _require_not_paused(ctx, settings)
    asked, receiver = (settings.questions, settings.sent_to) if settings else ("", "")
    shown_period, _, shown_questions = command.asked.partition(" ")
    period = _period_to_write(ctx, command.period or shown_period, settings)
    questions, answers = (
        asked.splitlines() or [""],
        [answer for name in ANSWERS if (answer := getattr(command, name))],
    )
    if shown_questions not in ("", _mark(asked)):
        raise invalid_argument("first", Text("The questions have changed. Look at your answers again."))
    if len(answers) != len(questions):
        raise FormRequired(Write.path)
    _must_have_room(ctx, receiver)
    facts = {"period": str(period)}
    seq = audit.log_event(
        ctx,
        reports.SENT,
        audit.NewEntity(group.id, reports.SUBJECT),
        facts,
        members={"receiver": name} if (name := _receiver_name(tx, receiver)) else None,
        answer=json.dumps([*zip(questions, answers, strict=True)], ensure_ascii=False),
    )
    if (
        settings is not None
        and period.begins(group.zone) <= settings.told_from < period.ends(group.zone) <= ctx.now
    ):
        told = period.ends(group.zone)
        settings.told_from, settings.told_at = told, max(told, settings.told_at)
    _deliver(ctx, POSTED, group, seq)
    pinned_card.refresh(tx, group.id)
    if "@" in receiver:
        outbox.enqueue_message(
            tx, RECEIVED, f"{group.id}/{seq}", str(ChannelRef.for_email(receiver)), ctx.now
        )
    elif other := _receiving_group(tx, receiver):
        _deliver(ctx, RECEIVED, other, seq)
    goes_to = (Paragraph(Text("It goes to {receiver}, too.", receiver=name)),) if name else ()
    read = views.read(group, period, Text("Read report"))
    return Reply((StatusLine(Text("Sent:"), views.title(group, period)), *goes_to, ButtonRow((read,))))


def _require_not_paused(ctx: CommandContext[UnitOfWork], settings: Digest | None) -> None:
    if settings and recipients.is_paused(ctx.tx, ctx.group, settings.key, ctx.now):
        text = Text(
            "Reports to {receiver} are paused. Ask a coordinator to resume them or to change the receiver.",
            receiver=_receiver_name(ctx.tx, settings.sent_to),
        )
        details = make_button(Text("Details"), "recipient list", ctx.group.id)
        raise CommandError(text, buttons=(details,) if ctx.is_coordinator else ())


def _must_have_room(ctx: CommandContext[UnitOfWork], receiver: str) -> None:
    """Raises CommandError. This holds for coordinators, too: the receiver has not agreed to anything."""
    if len(reports.sent(ctx.tx, ctx.group.id, get_quota_start(ctx), MOST_A_DAY)) == MOST_A_DAY:
        raise CommandError(
            Plural(
                "{n} report was sent today. Send the next one tomorrow.",
                "{n} reports were sent today. Send the next one tomorrow.",
                n=MOST_A_DAY,
            )
        )
    is_stranger = "@" in receiver and ctx.web is not None and ctx.web.everybody_starts
    if is_stranger and not ctx.tx.spend_new_addresses(EmailQuota.NEW_GROUPS, ctx.now, 1, ctx.person.id):
        raise CommandError(Text("This server writes to no more new addresses today. Try again tomorrow."))


def _deliver(ctx: CommandContext[UnitOfWork], kind: str, to: Group, seq: int) -> None:
    """To the channels of a group, and to its members without a chat."""
    boxes = (
        notifications.find_settings(ctx.tx, each)
        for each in people.by_mail(ctx.tx, to.id)
        if each != ctx.person.id
    )
    for address in (
        *groups.list_channel_addresses(ctx.tx, to.id),
        *(box.address for box in boxes if box and box.takes(ctx.now)),
    ):
        outbox.enqueue_message(ctx.tx, kind, f"{ctx.group.id}/{seq}", address, ctx.now)


def _message(context: MessageContext[UnitOfWork], *, is_own: bool) -> MessageContent:
    """All copies have the same numbers: those that somebody outside the group may know."""
    tx, (group_id, seq) = context.tx, map(int, context.subject.split("/"))
    group = people.get_group(tx, group_id)
    report: Written = written(tx, group_id, reports.sent(tx, group_id, ALWAYS, 1, seq + 1)[0])
    counted = statistics.context_of(context.registry, tx, group, report.period, report.at, is_outside=True)
    title, small = views.title(group, report.period), [views.sent_by(report, group.zone)]
    if report.period.ends(group.zone) > report.at:
        small.append(views.not_over(report.at, group.zone))
    blocks: list[Block] = [
        Heading(title),
        Paragraph(join_lines(*statistics.summary(counted))),
        *views.answers(report),
    ]
    # What a public group did in private stays private, and so does a label that only such actions have.
    labels = [
        each for each in statistics.by_label(counted) if each[-1].opened_at >= (group.public_from or ALWAYS)
    ]
    blocks += views.labels(labels, counted.until)
    address, web = ChannelRef.parse(context.address), context.registry.web
    if is_own:
        blocks.append(ButtonRow((views.read(group, report.period, Text("Read report")),)))
    elif (
        web is not None
        and group.public_from is not None
        and group.public_from < min(report.at, report.period.ends(group.zone))
    ):
        small.append(
            Text("Read it here: {link}", link=f"{web.url}/{group.address}/report?period={report.period}")
        )
    there = None if is_own else groups.find_by_channel(tx, str(address.home))
    person = people.person_of_address(tx, context.address) if address.is_private else None
    box = notifications.find_settings(tx, person) if person is not None else None
    return MessageContent(
        (*blocks, Footnote(join_lines(*small))),
        box.reader if box else (there or group).reader,
        push=Text("Report: {title}", title=title),
        groups=(group.id,) if is_own else (),
        is_silent=True,
    )


def to_group(context: MessageContext[UnitOfWork]) -> MessageContent:
    return _message(context, is_own=True)


def to_receiver(context: MessageContext[UnitOfWork]) -> MessageContent:
    return _message(context, is_own=False)
