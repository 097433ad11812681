"""Lists of polls, voters and votes, and the inbox items for polls."""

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
"""The number of lines of a ballot file on one page."""
MOST_WAITING = 5
"""The most pending polls that one reply shows with their vote buttons."""


# Voters and votes


def voters(
    poll: Poll, people: Sequence[tuple[str, LazyText]], recused: Sequence[Recusal], more: int | None
) -> tuple[Block, ...]:
    """Render one page of the voter roll by stakeholder group, followed by the recusals.

    `people` are pairs of a stakeholder group and a formatted name. `next_page` is None on the last page.
    """
    groups: dict[str, list[LazyText]] = {}
    for stakeholder, name in people:
        groups.setdefault(stakeholder, []).append(name)
    rows = [
        (labels.stakeholder(capitalize_first(name)), Text("{names}", names=join_and(*members)))
        for name, members in groups.items()
    ]
    names = Paragraph(rows[0][1]) if list(groups) == [""] else FieldList(tuple(rows))
    return Heading(Text("Who can vote")), names, *conflicts.recusals(recused), *_next(poll, "voters", more)


def votes(poll: Poll, cast: Sequence[NamedVote], more: int | None) -> tuple[Block, ...]:
    """Render one page of a table of voters with their choices and reasons."""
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
    """Render one page of a ballot file. The first page also shows the rounds of the count."""
    lines = made.text.splitlines()
    page_lines = lines[(page - 1) * LINES : page * LINES]
    instructions = Text(
        "Save this as {name}. Then anybody can count it again: {again}",
        name=made.name,
        again=Code(made.again),
    )
    rounds = tuple(round_views.shown(made.election, made.count.rounds)) if page == 1 else ()
    next_page = page + 1 if len(lines) > page * LINES else None
    return (
        *rounds,
        Paragraph(instructions),
        Quote(verbatim("\n".join(page_lines)), copied=True),
        *_next(poll, "file", next_page),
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
    """Render one page of a group's polls. `outcomes` has those of the ended polls, by poll id."""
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
    question, closes = Bold(end_sentence(poll.question)), RelativeTime(poll.closes_at)
    if outcome is not None:
        return labels.join_sentences(Text("{question}", question=question), outcome.brief)
    if poll.state == PollStatus.SCHEDULED:
        return Text("{question} Opens {at}.", question=question, at=RelativeTime(poll.opens_at))
    if poll.unconfirmed:
        return Text("{question} Closes {at}. It changed: please vote again.", question=question, at=closes)
    if poll.voted:
        return Text("{question} Closes {at}. You have voted.", question=question, at=closes)
    if poll.place:
        return Text("{question} Closes {at}. You have not voted yet.", question=question, at=closes)
    return Text("{question} Closes {at}.", question=question, at=closes)


def label(poll: Poll) -> LazyText:
    """Format an autocomplete label: the short id, the question, and the poll's status for the caller."""
    state = labels.STATES[PollStatus(poll.state)]
    if poll.state == PollStatus.OPEN and poll.place:
        state = Text("open, you have voted") if poll.voted else Text("open, you have not voted")
        if poll.unconfirmed:
            state = Text("open, please vote again")
    return Text("{poll} {question} ({state})", poll=Code(poll.short), question=poll.question, state=state)


# Pending votes


def need(
    poll: Poll, elsewhere: str, *, entered_by: str, stands_for: str, changed: Sequence[LazyText]
) -> InboxItem:
    """Build the inbox item for a poll that a member should vote on, or whose vote they should check.

    Args:
        poll: The poll, with the member's roll entry.
        other_group: The name of the poll's group if it is not the current one, otherwise "".
        entered_by: The name of the facilitator who entered the member's vote, or "".
        alternate_for: The name of the person for whom the member votes as an alternate, or "".
        edit_notices: Descriptions of the edits since the member voted.
    """
    assert poll.shared is not None, "a poll that is stored"
    vote_counts = bool(changed) and poll.voted and not entered_by
    status = Text("Your vote counts.") if vote_counts else _standing(poll, entered_by, stands_for)
    prompt = labels.join_sentences(Text("{question}", question=Bold(end_sentence(poll.question))), status)
    item_count = (Plural("{n} part.", "{n} parts.", n=poll.parts),) if poll.parts else ()
    page_text = phrases.join_lines(
        phrases.with_group_name(elsewhere, labels.join_sentences(*item_count, status)), *changed
    )
    # Voters should read the full text before they agree.
    needs_reading = poll.text or poll.parts or poll.link
    read_buttons = (
        (replace(make_poll_button(poll, Text("Read and vote"), "poll show"), style=ButtonStyle.PRIMARY),)
        if needs_reading
        else ()
    )
    return InboxItem(
        phrases.join_lines(phrases.with_group_name(elsewhere, prompt), *changed),
        _buttons_about(poll.shared),
        due=poll.closes_at,
        push=prompt
        if vote_counts
        else Text(
            "Vote by {closes}: {question}", closes=ShortDateTime(poll.closes_at), question=poll.question
        ),
        at_once=bool(entered_by or changed) or poll.unconfirmed,
        has_reminder=not (entered_by or vote_counts)
        and poll.closes_at - poll.opens_at > MIN_DURATION_FOR_REMINDER,
        has_card=True,
        page=ListItem(poll.short, verbatim(poll.question), page_text, poll.opens_at, buttons=read_buttons),
    )


@lru_cache(maxsize=256)  # All pending voters get the same buttons.
def _buttons_about(poll: SharedPoll) -> tuple[Button, ...]:
    """Build the vote buttons, each carrying the question that it refers to."""
    row = next(block for block in vote_buttons(poll) if isinstance(block, ButtonRow | Select))
    buttons = row.buttons if isinstance(row, ButtonRow) else (row.asking,)
    return tuple(replace(button, about=verbatim(poll.question)) for button in buttons)


def complete(poll: Poll, elsewhere: str) -> InboxItem:
    """Build the inbox item that tells the proposer that everyone has voted."""
    text = Text("Everybody has voted: {question}", question=Bold(poll.question))
    buttons = (
        make_poll_button(poll, Text("Close now"), "poll close"),
        make_poll_button(poll, Text("Details"), "poll show"),
    )
    list_item = ListItem(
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
        page=list_item,
    )


def came_late(poll: Poll, elsewhere: str) -> InboxItem:
    """Build the inbox item that offers the proposer an extension because the card was posted late."""
    text = Text(
        "{question} closes {closes}.", question=Bold(poll.question), closes=RelativeTime(poll.closes_at)
    )
    extend_button = make_poll_button(poll, Text("More time"), "poll extend")
    return InboxItem(
        phrases.with_group_name(elsewhere, text),
        (extend_button,),
        due=poll.closes_at,
        key=f"late {poll.key}",
        page=poll.short,
    )


def _standing(poll: Poll, entered_by: str = "", stands_for: str = "") -> LazyText:
    """Format the deadline and the member's voting status, which follow the question."""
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
    """Render the polls that the caller has yet to vote on, with their vote controls.

    Each poll is paired with its group's name, or "" for the current group. `all_polls` is a button that
    shows the full list.
    """
    if not polls:
        yield Paragraph(Text("No poll waits for your vote."))
    for poll, other_group in polls[:MOST_WAITING]:
        question = Text("{question}", question=Bold(end_sentence(poll.question)))
        yield Paragraph(
            phrases.with_group_name(other_group, labels.join_sentences(question, _standing(poll)))
        )
        yield from vote_buttons(poll)
    if len(polls) > MOST_WAITING:
        yield Paragraph(and_more(len(polls) - MOST_WAITING))
    if len(polls) != 1:
        yield ButtonRow((all_polls,))
