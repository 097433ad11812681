"""What other features may know of a poll that is over: its outcome, and what a person goes by who declares one."""

from __future__ import annotations

from commands.poll.comments.everybody import answer_buttons
from commands.poll.overview import minutes_line
from commands.poll.results.agreements import unopposed
from commands.poll.results.announcing import announce_again
from commands.poll.results.declaring import (
    Evidence,
    declarers,
    evidence,
    leaves_outcome,
    meanings,
    tied_answers,
    why_not_declarer,
    winning_answers,
)
from commands.poll.results.outcome import outcome_of
from commands.poll.rules import part_lists
from commands.poll.rules.declared import meaning
from commands.poll.rules.secrecy import how_many_joined
from commands.poll.show import page_of
from commands.poll.values import Outcome
from commands.poll.views.declared import declarer_name
from commands.poll.views.outcomes import called, outcome_name

__all__ = [
    "Evidence",
    "Outcome",
    "announce_again",
    "answer_buttons",
    "called",
    "declarer_name",
    "declarers",
    "evidence",
    "how_many_joined",
    "leaves_outcome",
    "meaning",
    "meanings",
    "minutes_line",
    "outcome_name",
    "outcome_of",
    "page_of",
    "part_lists",
    "tied_answers",
    "unopposed",
    "why_not_declarer",
    "winning_answers",
]
