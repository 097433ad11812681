"""What other features may know of a poll that is over: its outcome, and what a person goes by who declares one."""

from __future__ import annotations

from commands.poll.comments.everybody import answer_buttons
from commands.poll.overview import minutes_line
from commands.poll.results import declaring
from commands.poll.results.agreements import unopposed
from commands.poll.results.announcing import announce_again
from commands.poll.results.outcome import outcome_of
from commands.poll.rules import part_lists
from commands.poll.rules.declared import meaning
from commands.poll.rules.secrecy import how_many_joined
from commands.poll.show import page_of
from commands.poll.values import Outcome
from commands.poll.views.declared import declarer_name
from commands.poll.views.outcomes import called, outcome_name

__all__ = [
    "Outcome",
    "announce_again",
    "answer_buttons",
    "called",
    "declarer_name",
    "declaring",
    "how_many_joined",
    "meaning",
    "minutes_line",
    "outcome_name",
    "outcome_of",
    "page_of",
    "part_lists",
    "unopposed",
]
