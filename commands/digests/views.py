"""Rendering of the weekly digest and the coordinators' digest."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import datetime

from bot.blocks import Block, Button, ButtonRow, Footnote, Heading, Paragraph, make_button
from bot.dates.recurrence import Recurrence
from bot.i18n import Bold, LazyText, ShortDateTime, ShortDay, Text, TimezoneCity
from bot.rendering.delivery_log import MAX_NAMES
from bot.rendering.phrases import join_lines, list_with_overflow, with_label
from commands.digests.models import Line, Lines, Week

_DECIDED, _UNDECIDED = Text("Decided"), Text("Not decided")


def _all(part: Lines) -> Iterator[LazyText]:
    yield from (line.text for line in part.shown)
    if part.more:
        yield Text("and {k} more", k=part.more)


def weekly(week: Week, fingerprint: str) -> tuple[Block, ...]:
    """Render the weekly digest for a mailing list, or for a member who asks for it."""
    texts: list[LazyText] = []
    sections = (_DECIDED, week.decided), (_UNDECIDED, week.undecided), (Text("Vote now"), week.open)
    for label, section in sections:
        if section.shown:
            first, *rest = _all(section)
            texts += [with_label(Text("{label}:", label=label), first), *rest]
    texts += (with_label(Text("{label}:", label=label), text) for label, text in week.standing)
    if not texts:
        return Heading(Text("This week")), Paragraph(Text("Nothing happened."))
    buttons: tuple[Button, ...] = (Button(Text("My inbox"), "me"),)
    if week.decided.more or week.undecided.more:
        buttons += (make_button(Text("All decisions"), "decision list", week.group.id),)
    return (
        Heading(Text("This week")),
        Paragraph(join_lines(*texts)),
        Footnote(format_period(*week.period)),
        ButtonRow(buttons),
        _record(fingerprint),
    )


def format_period(start: datetime, end: datetime) -> LazyText:
    """Format the first and last day of the period that a digest covers."""
    return Text(
        "Period: {start} to {end}.",
        start=ShortDay(start + datetime.resolution),
        end=ShortDay(end + datetime.resolution),
    )


def _record(fingerprint: str) -> Footnote:
    """Render the audit log's hash, so that every recipient keeps a copy without effort."""
    return Footnote(Text("Record: {fingerprint}", fingerprint=fingerprint))


def format_push_text(week: Week) -> LazyText:
    """Format the one-line preview of a weekly digest, with its numbers of decisions and open polls."""
    return Text(
        "This week in {group}: {decided} decided, {open} to vote on.",
        group=week.group.name,
        decided=week.decided.all,
        open=week.open.all,
    )


def digest(
    week: Week,
    offer: tuple[Line, ...],
    rhythm: Recurrence | None,
    fingerprint: str,
    *,
    is_default: bool,
    is_week: bool,
) -> tuple[Block, ...]:
    """Render a coordinator's digest: results, matters that need attention, and what is coming up.

    Args:
        content: What the digest reports.
        tips: Suggestions of features to set up.
        recurrence: When the digest is sent. None means only on request.
        audit_reference: The audit log's latest hash, or a URL that contains it.
        is_default: Whether the recurrence is the default one.
        covers_one_week: Whether the title should speak of a week.
    """
    name = week.group.name
    title = Text("Your week in {group}", group=name) if is_week else Text("Digest for {group}", group=name)
    blocks: list[Block] = [Heading(title)]
    for label, section in ((_DECIDED, week.decided), (_UNDECIDED, week.undecided)):
        if section.shown:
            blocks.append(Paragraph(join_lines(Text("{label}", label=Bold(label)), *_all(section))))
    if urgent := (*map(Line, _all(week.without_result)), *week.care.shown):
        more = (Line(Text("and {k} more", k=week.care.more)),) if week.care.more else ()
        blocks += _with_buttons((*urgent, *more), Text("{label}", label=Bold(Text("Needs care"))))
    if week.coming.shown:
        blocks.append(
            Paragraph(
                join_lines(Text("{label}", label=Bold(Text("Next", context="week"))), *_all(week.coming))
            )
        )
    if len(blocks) == 1:
        blocks.append(Paragraph(Text("Nothing happened.")))
    blocks += _with_buttons(offer)
    schedule_text = _often(rhythm, usual=is_default)
    turnout = week.turnout()
    footnote = Text("{turnout} {often}", turnout=turnout, often=schedule_text) if turnout else schedule_text
    balance = make_button(Text("Balance"), "report balance", week.group.id)
    change = make_button(Text("Change digest"), "digest schedule", week.group.id)
    buttons: tuple[Button, ...] = (balance, change)
    if week.decided.more or week.undecided.more or week.without_result.more:
        buttons += (make_button(Text("All decisions"), "decision list", week.group.id),)
    footnote = Text("{said} {sentence}", said=format_period(*week.period), sentence=footnote)
    return (*blocks, Footnote(footnote), ButtonRow(buttons), _record(fingerprint))


def _with_buttons(items: tuple[Line, ...], *above: LazyText) -> Iterator[Block]:
    """Render lines with their buttons. Consecutive lines without buttons share a paragraph."""
    texts = [*above]
    for line in items:
        texts.append(line.text)
        if line.buttons:
            yield Paragraph(join_lines(*texts))
            yield ButtonRow(
                tuple(replace(button, about=button.about or line.text) for button in line.buttons)
            )
            texts = []
    if texts:
        yield Paragraph(join_lines(*texts))


def _often(rhythm: Recurrence | None, *, usual: bool) -> LazyText:
    if rhythm is None:
        return Text("It comes only when you ask.")
    return Text("Weekly, Monday 9:00.") if usual else Text("It comes {rhythm}.", rhythm=rhythm.words())


def render_schedule(
    every: Recurrence | None, zone: str, due_at: datetime | None, unreached: Sequence[str]
) -> tuple[Block, ...]:
    """Render the confirmation of a new schedule, naming the coordinators whom the digest cannot reach."""
    changed = Bold(Text("Changed:"))
    if every is None or due_at is None:
        return (Paragraph(Text("{changed} no more digests.", changed=changed)),)
    texts = [
        Text("{changed} the digest comes {rhythm}.", changed=changed, rhythm=every.words()),
        Text(
            "Time zone: {zone}. Next digest: {at}.",
            zone=TimezoneCity(every.parts.zone or zone),
            at=ShortDateTime(due_at),
        ),
    ]
    if unreached:
        names = list_with_overflow(unreached, MAX_NAMES)
        texts.append(
            Text("It will not reach {names}, because I cannot send them private messages.", names=names)
        )
    return (Paragraph(join_lines(*texts)),)
