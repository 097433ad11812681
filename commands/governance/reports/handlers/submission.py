"""Handlers that schedule and submit reports."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping
from dataclasses import replace
from datetime import datetime, timedelta
from hashlib import sha256
from typing import Any, Final

from bot.addresses import ChannelRef, mail_address
from bot.blocks import ButtonRow, Paragraph, StatusLine, make_button
from bot.errors import CommandError, FormRequired, invalid_argument, require_change
from bot.framework.context import CommandContext
from bot.framework.quotas import get_quota_start
from bot.i18n import LazyText, Plural, Text, verbatim
from bot.i18n.input_words import keyword_set
from bot.models.arguments import split_list
from bot.models.interactions import FieldType, Form, FormField, Reply, RequestSource
from bot.ports import EmailQuota
from bot.rendering.phrases import join_lines
from commands.governance.reports import views
from commands.governance.reports.commands import ANSWERS, REPORT_DUE_JOB, Every, Schedule, Write
from commands.governance.reports.lookup import (
    AUDIENCE,
    RULES,
    find_overdue_period,
    find_recipient_group,
    find_report_schedule,
    get_current_period,
    get_recipient_name,
    period_of,
)
from commands.governance.reports.notifications import POSTED, RECEIVED, enqueue_report
from commands.governance.reports.rules import ReportingPeriod
from storage import audit, reports
from storage.digests import pinned_card, schedules
from storage.digests.schedules import Digest
from storage.engine import outbox
from storage.groups.subgroups import OtherGroup
from storage.integrations import recipients
from storage.integrations.recipients import RecipientKind
from storage.session import UnitOfWork

AGAIN: Final = timedelta(days=7)
"""Time between reminders about an overdue report."""
MOST_A_DAY: Final = 3
"""Limit per group, because reports reach people outside it."""
LONGEST_QUESTION, LONGEST_LABEL = 140, 45
"""Limits in characters. On Discord, a long question continues in its field's hint, which holds 100 more."""
_NONE: Final = keyword_set("nobody, none, no one, no, nothing")


# Scheduling


def schedule(ctx: CommandContext[UnitOfWork], command: Schedule) -> Reply:
    """Set the report frequency, the recipient and their questions, and schedule the next request."""
    tx, group, rule, before = (
        ctx.tx,
        ctx.group,
        RULES[command.every],
        find_report_schedule(ctx.tx, ctx.group.id),
    )
    # The form is prefilled, so an empty field removes the value. A typed command keeps the values that it
    # omits.
    kept = None if ctx.request.source is RequestSource.FORM else before
    recipient = kept.sent_to if kept else ""
    if command.receiver is not None:
        recipient = _read_receiver(ctx, command.receiver, before.sent_to if before else "")
    questions = (
        (kept.questions if kept else "") if command.questions is None else _read_questions(command.questions)
    )
    require_change(
        (before.rule, before.sent_to, before.questions) if before else ("", "", ""),
        (rule, recipient, questions),
    )
    current_period = get_current_period(rule, ctx.now, group.zone)
    due_at = current_period.ends(group.zone) if rule else None
    was_active = before is not None and before.rule and rule  # A period that still needs a report stays due.
    is_new_recipient = before is None or before.sent_to != recipient
    schedule = before or schedules.add(tx, ctx.generate_key(), group.id, AUDIENCE, rule, ctx.now, due_at)
    schedule.rule, schedule.starts_at, schedule.due_at = rule, ctx.now, due_at
    schedule.sent_to, schedule.questions = recipient, questions
    if not was_active:
        schedule.told_from = schedule.told_at = current_period.begins(group.zone)
    if is_new_recipient:
        recipients.set_owner(tx, RecipientKind.REPORT, schedule.key, ctx.membership.number)
    schedule_report_job(
        tx, schedule.key, due_at, ctx.now + AGAIN if schedule.told_from < schedule.told_at else None
    )
    name = get_recipient_name(tx, recipient)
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
    """Return the recipient as an email address or a group key, or "" for none.

    Raises:
        CommandError: The group is unknown or unrelated, the address is invalid, or email is not set up.
    """
    if typed.casefold() in _NONE:
        return ""
    if typed == get_recipient_name(ctx.tx, before):
        return before
    if "@" not in typed.lstrip("@"):
        try:
            other: OtherGroup = ctx.registry.entities["other group"].find(ctx, typed, False)
        except CommandError as error:
            raise invalid_argument("receiver", error.text) from None
        # Reports are posted in the other group's channel, which unrelated groups must not reach.
        if not other.is_close:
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
    """Return the questions one per line, without list markers.

    Raises:
        CommandError: There are too many, or one is too long.
    """
    lines = typed.splitlines() if "\n" in typed else split_list(typed) if "|" in typed else (typed,)
    questions = [
        text for line in lines if (text := re.sub(r"^(?:[-*•]|\d[.)])\s+", "", " ".join(line.split())))
    ]
    if len(questions) > len(ANSWERS):
        raise invalid_argument("questions", Text("There is room for {n} questions.", n=len(ANSWERS)))
    if any(len(question) > LONGEST_QUESTION for question in questions):
        raise invalid_argument("questions", Text("A question can have {n} characters.", n=LONGEST_QUESTION))
    return "" if typed.strip().casefold() in _NONE else "\n".join(questions)


def settings_window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Prefill the form with the current report schedule."""
    schedule = find_report_schedule(ctx.tx, ctx.group.id)
    if schedule is None:
        return form.filled({"every": Every.NEVER})
    frequency = next(frequency for frequency, rule in RULES.items() if rule == schedule.rule)
    recipient = get_recipient_name(ctx.tx, schedule.sent_to)
    return form.filled({"every": frequency, "receiver": recipient, "questions": schedule.questions})


def schedule_report_job(tx: UnitOfWork, key: str, *moments: datetime | None) -> None:
    """Replace a schedule's pending job with one at the earliest of the given times, ignoring None."""
    outbox.cancel_jobs(tx, REPORT_DUE_JOB, key)
    if first := min(filter(None, moments), default=None):
        outbox.schedule_job(tx, REPORT_DUE_JOB, key, first)


# Submitting


def _period_to_write(ctx: CommandContext[UnitOfWork], typed: str, settings: Digest | None) -> ReportingPeriod:
    """Return the period that was named, or else the unreported one, or else the current one."""
    if typed:
        return period_of(ctx, typed)
    return find_overdue_period(settings, ctx.group.zone) or get_current_period(
        settings.rule if settings else "", ctx.now, ctx.group.zone
    )


def _mark(questions: str) -> str:
    return sha256(questions.encode()).hexdigest()[:8]


def _label(question: str, *, is_page: bool) -> tuple[LazyText, LazyText | None]:
    """Split a question into a field label and, if it is too long for a chat form, a hint with the rest."""
    if is_page or len(question) <= LONGEST_LABEL:
        return verbatim(question), None
    end = max(question.rfind(" ", 0, LONGEST_LABEL), len(question) - 99, 1)
    return verbatim(f"{question[:end]}…"), verbatim(f"…{question[end:].lstrip()}")


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Give the submission form a field for each of the recipient's questions."""
    schedule = find_report_schedule(ctx.tx, ctx.group.id)
    _require_not_paused(ctx, schedule)
    period = _period_to_write(ctx, known.get("period", ""), schedule)
    question_text, recipient = (
        (schedule.questions, get_recipient_name(ctx.tx, schedule.sent_to)) if schedule else ("", "")
    )
    questions, shown = question_text.splitlines(), {field.name: field for field in form.fields}
    texts = [
        views.title(ctx.group, period),
        views.goes_to(recipient, is_public=ctx.group.public_from is not None),
    ]
    labels = [
        _label(question, is_page=ctx.tx.capabilities.get(ctx.account).has_pages) for question in questions
    ]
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
        form,
        question=join_lines(*texts),
        fields=fields,
        carries=(("asked", f"{period} {_mark(question_text)}"),),
    )


def write(ctx: CommandContext[UnitOfWork], command: Write) -> Reply:
    """Log a report with the caller's answers, and send it to the group and to the recipient.

    Raises:
        FormRequired: The number of answers does not match the number of questions.
        CommandError: The questions have changed, delivery is paused, or a daily limit is reached.
    """
    tx, group, schedule = ctx.tx, ctx.group, find_report_schedule(ctx.tx, ctx.group.id)
    _require_not_paused(ctx, schedule)
    question_text, recipient = (schedule.questions, schedule.sent_to) if schedule else ("", "")
    shown_period, _, shown_questions = command.asked.partition(" ")
    period = _period_to_write(ctx, command.period or shown_period, schedule)
    questions, answers = (
        question_text.splitlines() or [""],
        [answer for name in ANSWERS if (answer := getattr(command, name))],
    )
    if shown_questions not in ("", _mark(question_text)):
        raise invalid_argument("first", Text("The questions have changed. Look at your answers again."))
    if len(answers) != len(questions):
        raise FormRequired(Write.path)
    _must_have_room(ctx, recipient)
    facts = {"period": str(period)}
    seq = audit.log_event(
        ctx,
        reports.SENT,
        audit.NewEntity(group.id, reports.SUBJECT),
        facts,
        members={"receiver": name} if (name := get_recipient_name(tx, recipient)) else None,
        answer=json.dumps([*zip(questions, answers, strict=True)], ensure_ascii=False),
    )
    if (
        schedule is not None
        and period.begins(group.zone) <= schedule.told_from < period.ends(group.zone) <= ctx.now
    ):
        reported_until = period.ends(group.zone)
        schedule.told_from, schedule.told_at = reported_until, max(reported_until, schedule.told_at)
    enqueue_report(ctx, POSTED, group, seq)
    pinned_card.refresh(tx, group.id)
    if "@" in recipient:
        outbox.enqueue_message(
            tx, RECEIVED, f"{group.id}/{seq}", str(ChannelRef.for_email(recipient)), ctx.now
        )
    elif other := find_recipient_group(tx, recipient):
        enqueue_report(ctx, RECEIVED, other, seq)
    recipient_note = (Paragraph(Text("It goes to {receiver}, too.", receiver=name)),) if name else ()
    read = views.read(group, period, Text("Read report"))
    return Reply((StatusLine(Text("Sent:"), views.title(group, period)), *recipient_note, ButtonRow((read,))))


def _require_not_paused(ctx: CommandContext[UnitOfWork], settings: Digest | None) -> None:
    if settings and recipients.is_paused(ctx.tx, ctx.group, settings.key, ctx.now):
        text = Text(
            "Reports to {receiver} are paused. Ask a coordinator to resume them or to change the receiver.",
            receiver=get_recipient_name(ctx.tx, settings.sent_to),
        )
        details = make_button(Text("Details"), "recipient list", ctx.group.id)
        raise CommandError(text, buttons=(details,) if ctx.is_coordinator else ())


def _must_have_room(ctx: CommandContext[UnitOfWork], receiver: str) -> None:
    """Check the daily limits, which bind coordinators too because the recipient has not opted in."""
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
