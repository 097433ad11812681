"""What *This week* and the digest look like."""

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
    """For mailing lists, and for a member who asks."""
    texts: list[LazyText] = []
    parts = (_DECIDED, week.decided), (_UNDECIDED, week.undecided), (Text("Vote now"), week.open)
    for label, part in parts:
        if part.shown:
            first, *rest = _all(part)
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
    """Name the period that a digest covers."""
    return Text(
        "Period: {start} to {end}.",
        start=ShortDay(start + datetime.resolution),
        end=ShortDay(end + datetime.resolution),
    )


def _record(fingerprint: str) -> Footnote:
    """People keep it without effort, wherever this is read."""
    return Footnote(Text("Record: {fingerprint}", fingerprint=fingerprint))


def push(week: Week) -> LazyText:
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
    """For a coordinator."""
    name = week.group.name
    title = Text("Your week in {group}", group=name) if is_week else Text("Digest for {group}", group=name)
    blocks: list[Block] = [Heading(title)]
    for label, part in ((_DECIDED, week.decided), (_UNDECIDED, week.undecided)):
        if part.shown:
            blocks.append(Paragraph(join_lines(Text("{label}", label=Bold(label)), *_all(part))))
    if care := (*map(Line, _all(week.without_result)), *week.care.shown):
        more = (Line(Text("and {k} more", k=week.care.more)),) if week.care.more else ()
        blocks += _with_buttons((*care, *more), Text("{label}", label=Bold(Text("Needs care"))))
    if week.coming.shown:
        blocks.append(
            Paragraph(
                join_lines(Text("{label}", label=Bold(Text("Next", context="week"))), *_all(week.coming))
            )
        )
    if len(blocks) == 1:
        blocks.append(Paragraph(Text("Nothing happened.")))
    blocks += _with_buttons(offer)
    often = _often(rhythm, usual=is_default)
    turnout = week.turnout()
    small = Text("{turnout} {often}", turnout=turnout, often=often) if turnout else often
    balance = make_button(Text("Balance"), "report balance", week.group.id)
    change = make_button(Text("Change digest"), "digest schedule", week.group.id)
    buttons: tuple[Button, ...] = (balance, change)
    if week.decided.more or week.undecided.more or week.without_result.more:
        buttons += (make_button(Text("All decisions"), "decision list", week.group.id),)
    small = Text("{said} {sentence}", said=format_period(*week.period), sentence=small)
    return (*blocks, Footnote(small), ButtonRow(buttons), _record(fingerprint))


def _with_buttons(items: tuple[Line, ...], *above: LazyText) -> Iterator[Block]:
    """Lines without buttons stand close together."""
    texts = [*above]
    for line in items:
        texts.append(line.text)
        if line.buttons:
            yield Paragraph(join_lines(*texts))
            yield ButtonRow(tuple(replace(each, about=each.about or line.text) for each in line.buttons))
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
    """Confirm a new schedule. `unreached` names the coordinators who take no private messages."""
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
