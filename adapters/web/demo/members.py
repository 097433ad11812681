"""The simulated members, who respond to the polls that the visitor opens. They support every proposal."""

from __future__ import annotations

from datetime import datetime
from typing import Final

from bot.domain.polls.choices import RATING_SCALES, Ratings, format_option_key
from bot.domain.polls.methods import BallotType, VotingMethod
from bot.domain.polls.poll_rules import PollRules
from bot.frozen import frozen

SIMULATED_MEMBERS: Final = (
    *("Nia", "Rui", "Luz", "Sam"),
    *("Omar", "Tomas", "Priya", "Hana"),
    *("Ivo", "Eva", "Kwabena", "Lin"),
)
"""A majority of each stakeholder group. Ada and Amina are left to the visitor."""
_WRITTEN_ANSWERS: Final = {
    "Nia": "I will ask at the ministry, and report back.",
    "Rui": "Count me in, if I can help.",
    "Luz": "Let us hear the community networks on this too.",
    "Sam": "I will bring some notes to the next call.",
}


@frozen
class VisitorPoll:
    """An open poll that is not part of the demo's history."""

    short_id: str
    version_number: int
    rules: PollRules
    option_count: int
    closes_at: datetime


def make_vote_lines(poll: VisitorPoll, *, is_edited: bool) -> dict[str, str]:
    """Return the command with which each simulated member responds, by user name."""
    if is_edited:  # This is “Keep my vote”. A new one would undo an objection that the visitor has raised.
        return dict.fromkeys(SIMULATED_MEMBERS, f"/vote {poll.short_id} =")
    if poll.rules.method is VotingMethod.ANSWERS:
        return {name: f'/vote {poll.short_id} answer reason:"{text}"' for name, text in _WRITTEN_ANSWERS.items()}
    return {
        name: f'/vote {poll.short_id} choice:"{_make_choice(poll, position)}"'
        for position, name in enumerate(SIMULATED_MEMBERS)
    }


def _make_choice(poll: VisitorPoll, position: int) -> str:
    """Return a member's choice. Every fifth prefers another option than the first, which therefore wins."""
    method = poll.rules.method
    if not method.has_custom_options:
        return method.traits.choices_in_favor[0]
    favorite = 0 if position % 5 else min(1 + position // 8, poll.option_count - 1)
    if method.traits.ballot_type is BallotType.RATINGS:
        return str(Ratings({favorite: str(poll.rules.budget or RATING_SCALES[method][-1])}))
    return format_option_key(favorite)
