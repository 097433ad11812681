"""What the discussion of a poll shows besides objections and comments: voters' reasons, and events."""

from __future__ import annotations

from commands.polls.resources.votes import make_vote
from commands.polls.schemas import Vote
from commands.polls.selectors.details import NAMED_VOTE_STATES
from commands.polls.selectors.timeline import PollEvent, TimelineEntry, list_timeline
from commands.polls.views.details import render_reason

__all__ = ["NAMED_VOTE_STATES", "PollEvent", "TimelineEntry", "Vote", "list_timeline", "make_vote", "render_reason"]
