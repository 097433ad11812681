"""Telling a coordinator of the votes that removed members keep, and showing those members a result."""

from collections.abc import Sequence
from functools import partial

from bot.blocks import Block, Button, Heading, to_blocks
from bot.framework.calls import button_for
from bot.i18n import Bold, LazyText, Plural, Text
from bot.rendering.phrases import join_lines, join_sentences, join_with_overflow_count
from commands.polls.commands.closing import CancelPoll
from commands.polls.domain.details import can_be_asked_again
from commands.polls.domain.outcome import PollOutcome
from commands.polls.views.brief_result import summarize_outcome
from storage.polls.polls import Poll

MAX_POLLS_LISTED = 3
ASK_AGAIN = Text("Cancel and ask again")


def format_kept_votes(polls: Sequence[Poll]) -> LazyText | None:
    """Name the open polls in which removed members can still vote, or return None if there are none."""
    names = [Text("{id} “{question}”", id=poll.short_id, question=poll.question) for poll in polls]
    text = Plural(
        "They can still vote in {polls}, until it closes.",
        "They can still vote in {polls}, until these close.",
        n=len(polls),
        polls=join_with_overflow_count(names, MAX_POLLS_LISTED),
    )
    if any(poll.follows_delegates for poll in polls):
        return join_sentences(text, Text("A delegate can do so only if no colleague remains to fill the seat."))
    return text if polls else None


def format_ask_again_hint(polls: Sequence[Poll]) -> LazyText | None:
    """Say on the removal form how to hold a vote without the member, if any of these polls can be repeated."""
    hint = Text("For a spammer or a leak, then open the poll and select {label}.", label=Bold(ASK_AGAIN))
    return hint if any(map(can_be_asked_again, polls)) else None


def list_ask_again_buttons(polls: Sequence[Poll]) -> list[Button]:
    """List the buttons that replace the first of these polls with new ones, for the current members."""
    return [
        button_for(
            ASK_AGAIN if len(polls) == 1 else Text("Cancel {id} and ask again", id=poll.short_id),
            partial(CancelPoll, poll=poll, again=True),
            poll.group_id,
            open_form=True,
        )
        for poll in polls[:MAX_POLLS_LISTED]
        if can_be_asked_again(poll)
    ]


def render_result(poll: Poll, outcome: PollOutcome) -> tuple[Block, ...]:
    """Render a poll's question and its outcome, and nothing else of the group."""
    lead, sentences = summarize_outcome(poll, outcome)
    return to_blocks([Heading(poll.question), join_lines(Bold(lead), sentences)])
