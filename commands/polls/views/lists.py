"""Lists of polls, of who can vote, and of who voted what."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from functools import lru_cache

from bot.blocks import (
    Block,
    Button,
    ButtonRow,
    ButtonStyle,
    FieldList,
    Heading,
    ListItem,
    Paragraph,
    Quote,
    Select,
    Table,
    make_select,
)
from bot.framework.inbox import InboxItem
from bot.i18n import Bold, Code, LazyText, Plural, RelativeTime, ShortDateTime, Text, join_and, verbatim
from bot.models.members import Group
from bot.rendering import phrases
from bot.rendering.phrases import and_more, end_sentence
from bot.rendering.role_labels import capitalize_first
from commands.polls.models import MIN_DURATION_FOR_REMINDER, PollOutcome
from commands.polls.rules.ballot_export import VoteFile
from commands.polls.rules.poll_rules import load_rules
from commands.polls.tally import round_views
from commands.polls.views import conflicts, labels
from commands.polls.views.card import SILENCE, vote_buttons
from commands.polls.views.confirmations import vote_in_words
from commands.polls.views.labels import make_poll_button
from storage.polls.alternates import Recusal
from storage.polls.ballots import NamedVote
from storage.polls.polls import Poll, SharedPoll
from storage.polls.states import PollStatus

LINES = 60
"""Lines of a file that are shown on one page."""
MOST_WAITING = 5
"""Polls that are shown with their buttons at a time."""


# Who can vote, and who voted what


def voters(
    poll: Poll, people: Sequence[tuple[str, LazyText]], recused: Sequence[Recusal], more: int | None
) -> tuple[Block, ...]:
    """`people`: each with their stakeholder group. `more` is the number of the next page, if there is one."""
    groups: dict[str, list[LazyText]] = {}
    for stakeholder, name in people:
        groups.setdefault(stakeholder, []).append(name)
    rows = [
        (labels.stakeholder(capitalize_first(name)), Text("{names}", names=join_and(*own)))
        for name, own in groups.items()
    ]
    names = Paragraph(rows[0][1]) if list(groups) == [""] else FieldList(tuple(rows))
    return Heading(Text("Who can vote")), names, *conflicts.recusals(recused), *_next(poll, "voters", more)


def votes(poll: Poll, cast: Sequence[NamedVote], more: int | None) -> tuple[Block, ...]:
    if not cast:
        return (Paragraph(Text("Nobody voted.")),)
    rows: list[tuple[LazyText, LazyText]] = []
    for vote in cast:
        choice = labels.format_choice(poll.options, vote.choice)
        with_reason = Text("{choice}: “{reason}”", choice=choice, reason=vote.reason)
        rows.append((verbatim(vote.name), with_reason if vote.reason else choice))
    return (
        Heading(Text("Votes")),
        Table((Text("Member"), Text("Vote", context="given")), tuple(rows)),
        *_next(poll, "votes", more),
    )


def file(poll: Poll, made: VoteFile, page: int) -> tuple[Block, ...]:
    """How it was counted, then the text of the file."""
    lines = made.text.splitlines()
    shown = lines[(page - 1) * LINES : page * LINES]
    save = Text(
        "Save this as {name}. Then anybody can count it again: {again}",
        name=made.name,
        again=Code(made.again),
    )
    rounds = tuple(round_views.shown(made.election, made.count.rounds)) if page == 1 else ()
    more = page + 1 if len(lines) > page * LINES else None
    return (
        *rounds,
        Paragraph(save),
        Quote(verbatim("\n".join(shown)), copied=True),
        *_next(poll, "file", more),
    )


def _next(poll: Poll, part: str, page: int | None) -> tuple[Block, ...]:
    if page is None:
        return ()
    return (
        ButtonRow(
            (make_poll_button(poll, Text("Next", context="page"), "poll show", part=part, page=str(page)),)
        ),
    )


# Polls


def listed(
    polls: Sequence[Poll], outcomes: Mapping[int, PollOutcome], group: Group, more: Button | None
) -> tuple[Block, ...]:
    """`outcomes`: of those that are over, by id. `more` shows the next page."""
    if not polls:
        return (Paragraph(Text("There are no such polls in {group}.", group=group.name)),)
    options = ((verbatim(poll.question), poll.key) for poll in polls)
    return (
        Heading(Text("Polls of {group}", group=group.name)),
        *(Paragraph(_line(poll, outcomes.get(poll.id))) for poll in polls),
        make_select(Text("Details"), "poll show", group.id, "poll", options),
        *((ButtonRow((more,)),) if more else ()),
    )


def _line(poll: Poll, outcome: PollOutcome | None) -> LazyText:
    question, at = Bold(end_sentence(poll.question)), RelativeTime(poll.closes_at)
    if outcome is not None:
        return labels.join_sentences(Text("{question}", question=question), outcome.brief)
    if poll.state == PollStatus.SCHEDULED:
        return Text("{question} Opens {at}.", question=question, at=RelativeTime(poll.opens_at))
    if poll.unconfirmed:
        return Text("{question} Closes {at}. It changed: please vote again.", question=question, at=at)
    if poll.voted:
        return Text("{question} Closes {at}. You have voted.", question=question, at=at)
    if poll.place:
        return Text("{question} Closes {at}. You have not voted yet.", question=question, at=at)
    return Text("{question} Closes {at}.", question=question, at=at)


def label(poll: Poll) -> LazyText:
    """For autocomplete: which poll, what it asks, and whether it needs the reader."""
    state = labels.STATES[PollStatus(poll.state)]
    if poll.state == PollStatus.OPEN and poll.place:
        state = Text("open, you have voted") if poll.voted else Text("open, you have not voted")
        if poll.unconfirmed:
            state = Text("open, please vote again")
    return Text("{poll} {question} ({state})", poll=Code(poll.short), question=poll.question, state=state)


# What waits for a vote


def need(
    poll: Poll, elsewhere: str, *, entered_by: str, stands_for: str, changed: Sequence[LazyText]
) -> InboxItem:
    """A poll that waits for the reader's vote. `elsewhere` names the group if it is another one; `entered_by` who
    entered their vote, if somebody did: then they can look if it is right. `stands_for`: whose substitute they are.
    `changed`: what was edited since they voted."""
    assert poll.shared is not None, "a poll that is stored"
    counts = bool(changed) and poll.voted and not entered_by
    stands = Text("Your vote counts.") if counts else _standing(poll, entered_by, stands_for)
    asks = labels.join_sentences(Text("{question}", question=Bold(end_sentence(poll.question))), stands)
    parts = (Plural("{n} part.", "{n} parts.", n=poll.parts),) if poll.parts else ()
    listed = phrases.join_lines(
        phrases.with_group_name(elsewhere, labels.join_sentences(*parts, stands)), *changed
    )
    needs_reading = poll.text or poll.parts or poll.link  # Nobody agrees to what they have not read.
    read = (
        (replace(make_poll_button(poll, Text("Read and vote"), "poll show"), style=ButtonStyle.PRIMARY),)
        if needs_reading
        else ()
    )
    return InboxItem(
        phrases.join_lines(phrases.with_group_name(elsewhere, asks), *changed),
        _buttons_about(poll.shared),
        due=poll.closes_at,
        push=asks
        if counts
        else Text(
            "Vote by {closes}: {question}", closes=ShortDateTime(poll.closes_at), question=poll.question
        ),
        at_once=bool(entered_by or changed) or poll.unconfirmed,
        has_reminder=not (entered_by or counts)
        and poll.closes_at - poll.opens_at > MIN_DURATION_FOR_REMINDER,
        has_card=True,
        page=ListItem(poll.short, verbatim(poll.question), listed, poll.opens_at, buttons=read),
    )


@lru_cache(maxsize=256)  # They are made once for all whose vote is missing.
def _buttons_about(poll: SharedPoll) -> tuple[Button, ...]:
    """The buttons to vote with. Each says what it is about."""
    row = next(block for block in vote_buttons(poll) if isinstance(block, ButtonRow | Select))
    buttons = row.buttons if isinstance(row, ButtonRow) else (row.asking,)
    return tuple(replace(each, about=verbatim(poll.question)) for each in buttons)


def complete(poll: Poll, elsewhere: str) -> InboxItem:
    """To the one who asked: everybody has voted."""
    text = Text("Everybody has voted: {question}", question=Bold(poll.question))
    buttons = (
        make_poll_button(poll, Text("Close now"), "poll close"),
        make_poll_button(poll, Text("Details"), "poll show"),
    )
    listed = ListItem(
        poll.short,
        verbatim(poll.question),
        phrases.with_group_name(elsewhere, Text("Everybody has voted.")),
        poll.opens_at,
    )
    return InboxItem(
        phrases.with_group_name(elsewhere, text),
        buttons,
        due=poll.closes_at,
        is_minor=True,
        key=f"{poll.key} complete",
        page=listed,
    )


def came_late(poll: Poll, elsewhere: str) -> InboxItem:
    """To the one who asked: the card could not be posted before."""
    text = Text(
        "{question} closes {closes}.", question=Bold(poll.question), closes=RelativeTime(poll.closes_at)
    )
    more = make_poll_button(poll, Text("More time"), "poll extend")
    return InboxItem(
        phrases.with_group_name(elsewhere, text),
        (more,),
        due=poll.closes_at,
        key=f"late {poll.key}",
        page=poll.short,
    )


def _standing(poll: Poll, entered_by: str = "", stands_for: str = "") -> LazyText:
    """What follows the question."""
    text: LazyText = Text("Closes {closes}.", closes=RelativeTime(poll.closes_at))
    if entered_by and poll.place and poll.place.choice:
        text = Text(
            "{name} entered your vote: {vote}. You can change it until {closes}.",
            name=entered_by,
            vote=Bold(vote_in_words(poll, poll.place.choice)),
            closes=ShortDateTime(poll.closes_at),
        )
    elif poll.unconfirmed:
        text = labels.join_sentences(Text("It changed: please vote again."), text)
    if load_rules(poll.rules).assents:
        text = labels.join_sentences(text, SILENCE)
    if stands_for:
        text = Text("{poll} You vote for {name}.", poll=text, name=stands_for)
    return text


def to_vote_on(polls: Sequence[tuple[Poll, str]], all_polls: Button) -> Iterator[Block]:
    """The polls that wait for the reader's vote, with their buttons, each with the name of its group if it is another
    one. `all_polls` lists the others."""
    if not polls:
        yield Paragraph(Text("No poll waits for your vote."))
    for poll, elsewhere in polls[:MOST_WAITING]:
        question = Text("{question}", question=Bold(end_sentence(poll.question)))
        yield Paragraph(phrases.with_group_name(elsewhere, labels.join_sentences(question, _standing(poll))))
        yield from vote_buttons(poll)
    if len(polls) > MOST_WAITING:
        yield Paragraph(and_more(len(polls) - MOST_WAITING))
    if len(polls) != 1:
        yield ButtonRow((all_polls,))
