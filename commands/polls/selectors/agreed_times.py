"""The time that a scheduling poll selected, who chose it, and when the members hear of it."""

from datetime import timedelta
from typing import Final

from bot.domain.polls.choices import Ratings, parse_option_key
from bot.domain.polls.methods import YES, VotingMethod
from bot.domain.polls.verdict import ResultReason
from bot.frozen import frozen
from bot.ids import ParticipantNumber
from commands.common.context import Context
from commands.common.delivery.estimates import DeliveryEstimate, address_to_group, estimate_delivery
from commands.polls.domain.time_slots import OfferedTime, parse_offered_time
from commands.polls.selectors.outcome import get_outcome
from commands.polls.views.chosen_time import get_event_policy, make_calendar_event
from storage.account import planner_jobs
from storage.audit_kinds import PollAudit
from storage.audit_queries import find_actor_number
from storage.groups.tables import Participant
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


def find_time_chooser(tx: UnitOfWork, poll: Poll) -> Participant | None:
    """Return who chose a poll's current time, or None if Convenor did at the deadline."""
    number = find_actor_number(tx, poll.group_id, poll.short_id, (PollAudit.CLOSED, PollAudit.TIME_CHANGED))
    return tx.get(Participant, {"group_id": poll.group_id, "number": number}) if number else None


def estimate_chosen_time_delivery(ctx: Context, poll: Poll) -> DeliveryEstimate:
    """Work out which members will miss the time that the caller has just chosen."""
    person_ids = planner_jobs.list_member_person_ids(ctx.tx, poll.group_id)
    return address_to_group(
        ctx, estimate_delivery(ctx, person_ids, get_event_policy(poll), deadline=poll.event_starts_at)
    )


def find_calendar_url(ctx: Context, poll: Poll) -> str | None:
    """Return the link that downloads a poll's event, or None for an outsider or on a server without web pages."""
    web = ctx.registry.web
    if web is None or ctx.membership_or_none is None or ctx.sees_only_public_content:
        return None
    event = make_calendar_event(poll)
    # The link lasts for a day, in which the poll can get an earlier time, or a day that has already begun.
    return web.make_event_url(poll.group_id, event.uid, min(event.starts_at, ctx.now) - timedelta(days=2))
