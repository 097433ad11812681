"""What other features may know about an ended poll: its outcome, and the evidence for determining it."""

from __future__ import annotations

from commands.polls.handlers.closing import determination
from commands.polls.handlers.closing.announcing import announce_again
from commands.polls.handlers.closing.meeting_agreements import unopposed
from commands.polls.handlers.closing.outcome import get_outcome
from commands.polls.handlers.show import page_of
from commands.polls.models import PollOutcome
from commands.polls.public_comment.lookup import answer_buttons
from commands.polls.rules import item_lists
from commands.polls.rules.consensus_levels import meaning
from commands.polls.rules.secrecy import how_many_joined
from commands.polls.summaries.minutes import minutes_line
from commands.polls.views.consensus_levels import called, outcome_name
from commands.polls.views.status import declarer_name

__all__ = [
    "PollOutcome",
    "announce_again",
    "answer_buttons",
    "called",
    "declarer_name",
    "determination",
    "get_outcome",
    "how_many_joined",
    "item_lists",
    "meaning",
    "minutes_line",
    "outcome_name",
    "page_of",
    "unopposed",
]
