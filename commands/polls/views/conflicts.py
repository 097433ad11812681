"""Views of conflicts of interest: recusals, statements of interest, alternates and reassignments."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from bot.blocks import Block, FieldList, Paragraph, StatusLine
from bot.i18n import LazyText, Plural, Text, join_and, verbatim
from commands.polls.models import OwnVote, PollDetails
from commands.polls.views import labels
from storage.polls.alternates import Recusal
from storage.polls.ballots import RollMember
from storage.polls.states import OffReason

# Poll details


def own_place(own: OwnVote) -> LazyText | None:
    """Describe the caller's recusal, alternate or role as an alternate. Return None if there is none."""
    if own.recused and own.instead:
        return Text("You gave up your vote on this. {name} votes for you.", name=own.instead)
    if own.recused:
        return Text("You gave up your vote on this.")
    if own.instead:
        return Text("You are away, so {name} votes for you. You can still vote.", name=own.instead)
    return Text("You vote for {name}.", name=own.stands_for) if own.stands_for else None


def summary(details: PollDetails) -> Iterable[Block]:
    """Render a public paragraph on recusals, departures, declared interests and reassignments."""
    sentences: list[LazyText] = []
    if n := details.recused:
        sentences.append(Plural("{n} person gave up their vote.", "{n} people gave up their vote.", n=n))
    if n := details.left:
        sentences.append(Plural("{n} member left during the vote.", "{n} members left during the vote.", n=n))
    if n := details.declared:
        sentences.append(Plural("{n} person declared an interest.", "{n} people declared an interest.", n=n))
    for giver, taker in details.handed:
        sentences.append(Text("{giver} handed it over to {taker}.", giver=giver, taker=taker))
    if sentences:
        yield Paragraph(labels.join_sentences(*sentences))


# Voter roll


def name_with_notes(person: RollMember, stands_for: str, interested: bool) -> LazyText:
    """Format a name on the voter roll, with notes such as "away" or "declared an interest".

    `alternate_for` is the name of the member for whom they vote, or "".
    """
    notes: list[LazyText] = []
    if person.off == OffReason.RECUSED:
        notes.append(Text("gave up the vote"))
    elif person.off in (OffReason.GONE, OffReason.LEFT):
        notes.append(Text("left the channel"))
    elif not person.available:
        notes.append(Text("away"))
    if stands_for:
        notes.append(Text("for {name}", name=stands_for))
    if interested:
        notes.append(Text("declared an interest"))
    name = verbatim(person.name)
    return Text("{name} ({notes})", name=name, notes=join_and(*notes)) if notes else name


def recusals(recused: Sequence[Recusal]) -> Iterable[Block]:
    """Render the name and reason of each member who has recused themselves."""
    if recused:
        yield Paragraph(Text("Who gave up their vote, and why:"))
        yield FieldList(
            tuple((verbatim(recusal.name), verbatim(recusal.reason or "–")) for recusal in recused)
        )


# Replies


def recused(*, objection: LazyText | None, alternate: str) -> tuple[Block, ...]:
    """Render the reply to a member who has recused themselves.

    It does not reveal whether they had voted, because replies are stored.
    """
    sentences: list[LazyText] = [Text("You gave up your vote on this. What you had voted does not count.")]
    if objection:
        sentences.append(objection)
    if alternate:
        sentences.append(Text("{name} votes for you.", name=alternate))
    return tuple(map(Paragraph, sentences))


def handed_over(question: str, name: str) -> tuple[Block, ...]:
    """Render the confirmation that a poll was reassigned to the named member."""
    return (StatusLine(Text("Handed over to {name}:", name=name), verbatim(question)),)
