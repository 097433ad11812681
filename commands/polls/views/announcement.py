"""Channel messages that announce a poll's outcome or remind members to vote."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import NamedTuple

from bot.addresses import MessageRef
from bot.blocks import Block, ButtonRow, Paragraph, StatusLine
from bot.i18n import LazyText, Link, Plural, RelativeTime, Text, verbatim
from commands.polls.models import PollOutcome
from commands.polls.rules.poll_rules import load_rules
from commands.polls.views.card import SILENCE
from commands.polls.views.labels import join_sentences, make_poll_button
from storage.polls.polls import Poll


class Announced(NamedTuple):
    """A poll's outcome to announce, with the poll's card in the same channel if there is one."""

    poll: Poll
    outcome: PollOutcome
    card: MessageRef | None


def in_chat(announced: Sequence[Announced]) -> tuple[Block, ...]:
    """Render one status line for each outcome, linked to the card that has the details."""
    return tuple(map(_line, announced))


def on_list(announced: Sequence[Announced]) -> Iterator[Block]:
    """Render outcomes in full for a mailing list, where there is no card to update."""
    for poll, outcome, _ in announced:
        yield _line(Announced(poll, outcome, None))
        if not outcome.stands_alone:
            yield Paragraph(outcome.text)
        if outcome.why:
            yield outcome.why
        yield ButtonRow((make_poll_button(poll, Text("Details"), "poll show"),))


def notification(announced: Sequence[Announced]) -> LazyText:
    """Format a push notification that gives the first outcome and counts the others."""
    poll, outcome, _ = announced[0]
    line = outcome.headline(_title(poll))
    if len(announced) == 1:
        return line
    return Plural(
        "{line} And {n} more poll closed.",
        "{line} And {n} more polls closed.",
        n=len(announced) - 1,
        line=line,
    )


def _line(announced: Announced) -> StatusLine:
    poll, outcome, card = announced
    if outcome.stands_alone:
        card_link = (Text("{question}", question=Link(poll.short, card)),) if card else ()
        return replace(outcome.line, text=join_sentences(outcome.text, *card_link))
    return StatusLine(Text("{word}:", word=outcome.word), _linked(poll, card), outcome.tone)


def reminder(poll: Poll, card: MessageRef | None) -> tuple[Block, ...]:
    """Render a reminder of a poll's deadline. It has no buttons, because members vote on the card."""
    closes = StatusLine(Text("Closes {closes}:", closes=RelativeTime(poll.closes_at)), _linked(poll, card))
    return (closes, Paragraph(SILENCE)) if load_rules(poll.rules).assents else (closes,)


def _linked(poll: Poll, card: MessageRef | None) -> LazyText:
    return Text("{question}", question=Link(_title(poll), card)) if card else _title(poll)


def _title(poll: Poll) -> LazyText:
    """Format the question, preceded for an item by its short id, since its title alone says little."""
    return (
        Text("{part} {title}", part=poll.short, title=poll.question) if poll.part else verbatim(poll.question)
    )
