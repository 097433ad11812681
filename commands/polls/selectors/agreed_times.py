"""The times that a scheduling poll offers for a meeting, and the one that it selected."""

from __future__ import annotations

from datetime import datetime
from typing import Final

from bot.domain.polls.choices import Ratings, parse_option_key
from bot.domain.polls.methods import YES, VotingMethod
from bot.domain.polls.verdict import ResultReason
from bot.frozen import frozen
from bot.ids import ParticipantNumber
from commands.polls.domain.time_slots import OfferedTime, is_all_day_slot, parse_offered_time, parse_time_slot_option
from commands.polls.selectors.outcome import get_outcome
from storage.polls import ballots, polls
from storage.polls.polls import Poll
from storage.session import UnitOfWork

_MAX_VOTES_READ: Final = 100_000


@frozen
class AgreedMeetingTime:
    """The time that an availability poll selected."""

    poll: Poll
    time: OfferedTime
    available_participant_numbers: tuple[ParticipantNumber, ...]
    """The participants who said that they are available then."""


def find_agreed_time(tx: UnitOfWork, poll_key: str) -> AgreedMeetingTime | None:
    """Return the time that an availability poll selected.

    Args:
        tx: The unit of work.
        poll_key: The key of a poll that has ended.

    Returns:
        The time and who can attend, or None if it is another type of poll, has no result, or no time suits anyone.
    """
    poll = polls.find_in_any_group(tx, poll_key)
    if poll is None or poll.method != VotingMethod.AVAILABILITY or not poll.has_result:
        return None
    result = get_outcome(tx, poll).result
    if (
        result is None
        or result.verdict.reason is not ResultReason.MEETING_TIME_SUGGESTED
        or not result.verdict.option_totals
    ):
        return None
    ((pick, _),) = result.verdict.option_totals
    votes = ballots.list_named_votes(tx, poll.id, 0, _MAX_VOTES_READ)
    available = (
        vote.participant_number
        for vote in votes
        if Ratings.parse(vote.choice).by_index.get(parse_option_key(pick)) == YES
    )
    slot = poll.options[parse_option_key(pick)]
    return AgreedMeetingTime(poll, parse_offered_time(slot), tuple(available))


def list_offered_times(poll: Poll) -> list[datetime]:
    """List the options of a scheduling poll that have a time of day, as timezone-aware times."""
    return [parse_time_slot_option(option) for option in poll.options if not is_all_day_slot(option)]
