"""What *This week*, the digest and the balance look like."""

from __future__ import annotations

from collections.abc import Iterator
from fractions import Fraction

from bot.blocks import Block, Button, Buttons, Heading, Paragraph, Small, Table, button
from bot.moments.rhythm import Rhythm
from bot.reports import Share
from bot.text import Bold, Text, Words
from bot.text.phrases import labelled, lines
from bot.text.seat_words import stakeholder_words
from commands.digest.content import Line, Lines, Week

Shares = tuple[tuple[str, ...], tuple[Share, ...]]
"""The stakeholder groups, and what is shared between them."""

_DECIDED, _UNDECIDED = Text("Decided"), Text("Not decided")


def _all(part: Lines) -> Iterator[Words]:
    yield from (line.text for line in part.shown)
    if part.more:
        yield Text("and {k} more", k=part.more)


def weekly(week: Week, fingerprint: str) -> tuple[Block, ...]:
    """For mailing lists, and for a member who asks."""
    texts: list[Words] = []
    parts = (_DECIDED, week.decided), (_UNDECIDED, week.undecided), (Text("Vote now"), week.open)
    for label, part in parts:
        if part.shown:
            first, *rest = _all(part)
            texts += [labelled(Text("{label}:", label=label), first), *rest]
    texts += (labelled(Text("{label}:", label=label), text) for label, text in week.standing)
    if not texts:
        return Heading(Text("This week")), Paragraph(Text("Nothing happened."))
    buttons: tuple[Button, ...] = (Button(Text("My inbox"), "me"),)
    if week.decided.more or week.undecided.more:
        buttons += (button(Text("All decisions"), "decision list", week.group.id),)
    return (
        Heading(Text("This week")),
        Paragraph(lines(*texts)),
        Buttons(buttons),
        _record(fingerprint),
    )


def _record(fingerprint: str) -> Small:
    """People keep it without effort, wherever this is read."""
    return Small(Text("Record: {fingerprint}", fingerprint=fingerprint))


def push(week: Week) -> Words:
    return Text(
        "This week in {group}: {decided} decided, {open} to vote on.",
        group=week.group.name,
        decided=week.decided.all,
        open=week.open.all,
    )


def digest(
    week: Week, offer: tuple[Line, ...], rhythm: Rhythm | None, fingerprint: str, *, usual: bool
) -> tuple[Block, ...]:
    """For a coordinator."""
    blocks: list[Block] = [Heading(Text("Your week in {group}", group=week.group.name))]
    for label, part in ((_DECIDED, week.decided), (_UNDECIDED, week.undecided)):
        if part.shown:
            blocks.append(Paragraph(lines(Text("{label}", label=Bold(label)), *_all(part))))
    if week.care.shown:
        blocks += _with_buttons(week.care.shown, Text("{label}", label=Bold(Text("Needs care"))))
    if week.coming.shown:
        blocks.append(
            Paragraph(lines(Text("{label}", label=Bold(Text("Next", context="week"))), *_all(week.coming)))
        )
    if len(blocks) == 1:
        blocks.append(Paragraph(Text("Nothing happened.")))
    blocks += _with_buttons(offer)
    often = _often(rhythm, usual=usual)
    turnout = week.turnout()
    small = Text("{turnout} {often}", turnout=turnout, often=often) if turnout else often
    balance = button(Text("Balance"), "digest balance", week.group.id)
    change = button(Text("Change digest"), "digest schedule", week.group.id)
    return (*blocks, Small(small), Buttons((balance, change)), _record(fingerprint))


def _with_buttons(items: tuple[Line, ...], *above: Words) -> Iterator[Block]:
    """Lines without buttons stand close together."""
    texts = [*above]
    for line in items:
        texts.append(line.text)
        if line.buttons:
            yield Paragraph(lines(*texts))
            yield Buttons(line.buttons)
            texts = []
    if texts:
        yield Paragraph(lines(*texts))


def _often(rhythm: Rhythm | None, *, usual: bool) -> Words:
    if rhythm is None:
        return Text("It comes only when you ask.")
    return Text("Weekly, Monday 9:00.") if usual else Text("It comes {rhythm}.", rhythm=rhythm.words())


def scheduled(every: Rhythm | None) -> Words:
    changed = Bold(Text("Changed:"))
    if every is None:
        return Text("{changed} no more digests.", changed=changed)
    return Text("{changed} the digest comes {rhythm}.", changed=changed, rhythm=every.words())


def balance(lately: Shares, quarter: Shares) -> tuple[Block, ...]:
    """Who took part, by stakeholder group, in percent. There is one table, because Slack shows no second one."""
    groups, shares = quarter
    counted = [
        (share, next((each for each in lately[1] if each.what == share.what), Share(share.what, {})))
        for share in shares
        if any(share.counts.values())
    ]
    if not counted:
        none = Text("This compares stakeholder groups. Your group has none.")
        if groups:
            none = Text("Nobody has taken part in anything yet.")
        return Heading(Text("Balance")), Paragraph(none)
    title = Text("{title}", title=Bold(Text("Last 3 months")))
    if any(_differs(*pair) for pair in counted):
        title = Text("{title} (in brackets: last 7 days)", title=Bold(Text("Last 3 months")))
    head = (Text("Stakeholder group"), *(share.what for share, _ in counted))
    rows = tuple(
        (stakeholder_words(group), *(_percents(*pair, group) for pair in counted)) for group in groups
    )
    return Heading(Text("Balance")), Paragraph(title), Table(head, rows)


def _differs(share: Share, lately: Share) -> bool:
    """Whether the last days tell something else, and anything at all."""
    return any(lately.counts.values()) and lately.counts != share.counts


def _percents(share: Share, lately: Share, group: str) -> Words:
    if not _differs(share, lately):
        return _percent(share, group)
    return Text("{long} ({short})", long=_percent(share, group), short=_percent(lately, group))


def _percent(share: Share, group: str) -> Words:
    part = Fraction(100 * share.counts.get(group, 0), sum(share.counts.values()))
    return Text("{percent} %", percent=int(part + Fraction(1, 2)))
