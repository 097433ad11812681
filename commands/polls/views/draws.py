"""Ties in which polls ended: what to do about them, and how they were broken."""

from __future__ import annotations

from bot.blocks import Block, Facts, Paragraph, State, button
from bot.framework.commands import Need
from bot.i18n import Bold, Code, Text, Words, listing, verbatim
from bot.rendering import phrases
from commands.polls.models import Details
from commands.polls.views import labels
from storage.polls.ties import OpenTie, PollTie


def to_break(tie: OpenTie, elsewhere: str) -> Need:
    """A tie that waits for the reader: for sources, or for their numbers."""
    if tie.sources:
        text = Text("The draw waits for its numbers: {question}", question=Bold(tie.question))
        label = Text("Enter numbers")
    else:
        text = Text("This ended in a tie: {question}", question=Bold(tie.question))
        label = Text("Break the tie")
    draw = button(label, "poll draw", tie.group_id, poll=tie.poll_key)
    return Need(phrases.of_group(elsewhere, text), (draw,), page=tie.poll)


def notes(details: Details) -> tuple[Block, ...]:
    """In Details: what to do about the tie, or all that it takes to repeat the draw."""
    tie = details.tie
    if tie is None:
        return ()
    if tie.taken:
        return (Facts(_made(details, tie)), Paragraph(_repeat(tie)))
    if tie.sources:
        return (Facts(_announced(details, tie)), Paragraph(_THEN))
    return (Paragraph(Text("A facilitator can break the tie by a draw that everybody can check.")),)


_THEN = Text(
    "A facilitator enters their numbers when they are out. Then everybody can repeat the draw (RFC 3797)."
)


def draw_announced(details: Details) -> tuple[Block, ...]:
    """The public message about a draw to come, and the answer to the person who announced it."""
    tie = details.tie
    assert tie is not None, "a tie that is drawn"
    announced = State(Text("A draw will break the tie:"), verbatim(details.poll.question))
    return announced, Facts(_announced(details, tie)), Paragraph(_THEN)


def minutes(details: Details) -> tuple[Words, ...]:
    """One sentence for the minutes, where a draw was made."""
    tie = details.tie
    if tie is None or not tie.taken:
        return ()
    return (
        Text(
            "The tie was broken by a draw (RFC 3797) from {sources}, with the numbers {values}. The order drawn:"
            " {order}.",
            sources=listing(*tie.sources),
            values=listing(*(Code(value) for value in tie.numbers)),
            order=listing(*(labels.choice(details.poll.options, pick) for pick in tie.taken)),
        ),
    )


def _announced(details: Details, tie: PollTie) -> tuple[tuple[Words, Words], ...]:
    numbered = (
        Text("{n} {name}", n=number, name=labels.choice(details.poll.options, pick))
        for number, pick in enumerate(tie.pool, 1)
    )
    rows: list[tuple[Words, Words]] = [
        (Text("Answers"), Text("{pool}", pool=listing(*numbered))),
        (Text("Sources"), Text("{sources}", sources=listing(*tie.sources))),
    ]
    if tie.before:
        rows.append((Text("In the place of"), Text("{sources}", sources=listing(*tie.before))))
    return tuple(rows)


def _made(details: Details, tie: PollTie) -> tuple[tuple[Words, Words], ...]:
    drawn = listing(*(labels.choice(details.poll.options, pick) for pick in tie.taken))
    return (
        (Text("Order drawn"), Text("{order}", order=drawn)),
        *_announced(details, tie),
        (Text("Their numbers"), Text("{values}", values=listing(*tie.numbers))),
    )


def _repeat(tie: PollTie) -> Words:
    flags = " ".join(f'--source "{value}"' for value in tie.numbers)
    return Text(
        "Of two answers that tie, the one that was drawn first wins. To repeat the draw, write the answers into a file,"
        " one a line: {command}",
        command=Code(Text("convenor draw --pool FILE {numbers} --pick {n}", numbers=flags, n=len(tie.pool))),
    )
