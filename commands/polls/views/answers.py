"""Questions that are answered in words. An answer is the reason on a ballot."""

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from functools import partial

from bot.blocks import Block, Button, ButtonRow, Footnote, Heading, Part, Quote, Tone, to_blocks
from bot.contracts.interactions import Reply
from bot.domain.polls.methods import ABSTAIN, ANSWER
from bot.domain.polls.results import PollResult
from bot.framework.buttons import make_command_menu
from bot.framework.calls import SELECTED, button_for, select_for
from bot.i18n import Bold, LazyText, Plural, ShortDay, Text, TextArg, join_and, to_text
from bot.rendering.phrases import (
    format_name_or_placeholder,
    format_text_or_erased_placeholder,
    join_facts,
    join_lines,
    join_sentences,
    join_with_overflow_count,
)
from bot.rendering.role_labels import capitalize_first
from bot.rendering.truncation import truncate_text
from commands.polls.commands.answers import DeleteAnswer
from commands.polls.commands.viewing import PollSectionChoice
from commands.polls.domain.details import PollDetails
from commands.polls.domain.votes import ReasonSaved, VoteCast, VoteReceipt, VoteWithdrawn
from commands.polls.views import labels
from commands.polls.views.drafts import format_opening
from commands.polls.views.turnout import format_turnout
from commands.polls.views.vote_controls import MAX_INLINE_TEXT_LENGTH, render_text
from storage.polls.ballots import NamedVote
from storage.polls.states import PollChangeKind, PollStatus

ANSWERS_PER_CARD = 8
MAX_EXCERPT_LENGTH = 200
"""The most characters of an answer that the card shows."""
MAX_AUTHORS_NAMED = 5
_MAX_ANSWERS_PER_PAGE = 20
_MAX_PAGE_LENGTH = 5000
_MAX_CARD_TEXT_LENGTH = 3200
"""What members' texts may use of the 4,000 characters in a Discord message."""
_DOUBLE_LENGTH_CHARACTER = re.compile(r"[^\w ]|[_\U00010000-\U0010ffff]")
"""A character that a platform may escape, or count twice."""


def render_card_body(details: PollDetails) -> list[Part]:
    """Render the latest answers to an open or closed question, in the order in which they were given."""
    poll = details.poll
    excerpts = [*_list_excerpts(details)][::-1]
    shown = details.latest_answers[: len(excerpts)]
    count = count_answers(details.result)
    is_cut = count > len(shown) or any(len(vote.reason) > MAX_EXCERPT_LENGTH for vote in shown)
    show = labels.make_details_button(poll)
    read_all = replace(labels.make_section_button(poll, PollSectionChoice.VOTES), label=Text("Read all {n}", n=count))
    return [
        render_text(poll),
        [*map(_format_answer, excerpts)] or format_answer_count(0),
        ButtonRow(
            [*(() if details.has_ended else labels.make_response_buttons(poll)), read_all if is_cut else None, show]
        ),
        _render_footer(details),
    ]


def _list_excerpts(details: PollDetails) -> Iterator[NamedVote]:
    """Yield the beginning of the latest answer, and of as many earlier ones as fit into one message."""
    poll = details.poll
    text = poll.question + poll.text[:MAX_INLINE_TEXT_LENGTH] + poll.link + details.proposer_name
    for index, vote in enumerate(details.latest_answers):
        excerpt = truncate_text(" ".join(vote.reason.split()), MAX_EXCERPT_LENGTH)
        text += f"{vote.name}{vote.stakeholder}{excerpt}"
        if index and _estimate_length(text) > _MAX_CARD_TEXT_LENGTH:
            return
        yield vote._replace(reason=excerpt)


def _estimate_length(text: str) -> int:
    return len(text) + len(_DOUBLE_LENGTH_CHARACTER.findall(text))


def split_into_pages(votes: Iterable[NamedVote]) -> list[list[NamedVote]]:
    """Divide answers among the pages of **Details**, of which there is at least one."""
    pages: list[list[NamedVote]] = [[]]
    for vote in votes:
        text = "".join(answer.reason for answer in (*pages[-1], vote))
        if len(pages[-1]) == _MAX_ANSWERS_PER_PAGE or _estimate_length(text) > _MAX_PAGE_LENGTH:
            pages.append([])
        pages[-1].append(vote)
    return pages


def render_details(
    details: PollDetails,
    page: Sequence[NamedVote],
    deletable: Sequence[NamedVote],
    buttons: Iterable[Button | None],
    manage_buttons: Sequence[Button],
) -> tuple[Block, ...]:
    """Render a question with one page of its answers in full."""
    poll = details.poll
    authors = [(format_name_or_placeholder(vote.name), str(vote.participant_number)) for vote in deletable]
    delete = partial(DeleteAnswer, poll=poll, author=SELECTED)
    return to_blocks(
        [
            Heading(poll.question),
            render_text(poll, is_full=True),
            map(_format_answer, page),
            ButtonRow(buttons),
            select_for(Text("Delete an answer"), delete, poll.group_id, authors) if authors else None,
            make_command_menu(Text("Manage question"), manage_buttons) if manage_buttons else None,
            _render_footer(details),
        ]
    )


def _format_answer(vote: NamedVote) -> LazyText:
    name = to_text(Bold(format_name_or_placeholder(vote.name)))
    stakeholders = [labels.format_stakeholder(capitalize_first(vote.stakeholder))] if vote.stakeholder else []
    return join_lines(
        join_facts([name, *stakeholders]),
        format_text_or_erased_placeholder(vote.reason) if vote.reason else Text("This answer was deleted."),
    )


def _render_footer(details: PollDetails) -> Footnote:
    poll = details.poll
    turnout = format_turnout(poll, details.turnout_rows)
    if n := details.vote_count - count_answers(details.result):
        turnout = join_sentences(
            turnout, Plural("{n} of them had nothing to add.", "{n} of them had nothing to add.", n=n)
        )
    status: LazyText = labels.format_closing(poll)
    if poll.state == PollStatus.SCHEDULED:
        status = format_opening(poll)
    elif poll.ended_at:
        status = (
            Text("Cancelled.")
            if poll.state == PollStatus.CANCELLED
            else Text("Closed {day}.", day=ShortDay(poll.ended_at))
        )
    schedule = Text("Repeats {recurrence}.", recurrence=details.schedule) if details.schedule else None
    is_edited = any(change.kind is PollChangeKind.AMENDED for change in details.changes)
    edited = Text("Edited after the first answer.") if is_edited else None
    text = join_sentences(
        turnout if details.result else None, status, format_asker(details.proposer_name), edited, schedule
    )
    return Footnote(text, poll.short_id, None if details.has_ended else Tone.OPEN)


def count_answers(result: PollResult | None) -> int:
    """Count the answers, without those who had nothing to add."""
    return result.overall_row.count(ANSWER) if result else 0


def format_answer_count(count: int) -> LazyText:
    """Say how many answers a question has."""
    return Plural("{n} answer.", "{n} answers.", n=count) if count else Text("Nobody has answered.")


def format_asker(name: str) -> LazyText:
    """Say who has asked a question."""
    return Text("Asked by {name}.", name=format_name_or_placeholder(name))


def format_authors(votes: Sequence[NamedVote]) -> LazyText:
    """Say how many answered and who, without a full stop."""
    if not votes:
        return Text("No answers")
    names = join_with_overflow_count([format_name_or_placeholder(vote.name) for vote in votes], MAX_AUTHORS_NAMED)
    return Plural("{n} answer, from {names}", "{n} answers, from {names}", n=len(votes), names=names)


def format_audience(channels: Sequence[TextArg]) -> LazyText:
    """Tell an author where their answer will appear."""
    if not channels:
        return Text("The group sees your answer, with your name.")
    return Text("Shown with your name in {channels}.", channels=join_and(*channels))


def render_receipt(receipt: VoteReceipt) -> Reply:
    """Confirm a response. An answer that it has replaced is quoted, so that a slip loses no text."""
    poll = receipt.poll
    earlier = receipt.voter.reason
    match receipt.effect:
        case VoteWithdrawn():
            return Reply.from_text(Text("Answer deleted."))
        case VoteCast(vote=vote) if vote.choice == ABSTAIN:
            return Reply.from_parts(
                Text("Noted: you have nothing to add."),
                [Text("Your earlier answer was removed:"), Quote(earlier)] if earlier else None,
                ButtonRow([labels.make_answer_button(poll)]),
            )
        case _:
            edit = replace(labels.make_answer_button(poll), label=Text("Edit"))
            delete = button_for(Text("Delete"), partial(DeleteAnswer, poll=poll), poll.group_id)
            is_changed = isinstance(receipt.effect, ReasonSaved) or receipt.voter.has_outdated_vote
            reply = Reply.from_parts(
                Text("Answer posted."),
                [Text("It replaces your earlier answer:"), Quote(earlier)] if earlier and is_changed else None,
                ButtonRow([edit, delete]),
            )
            return replace(reply, receipt_subject=Text("Your answer was posted: {question}", question=poll.question))
