"""Finding the polls, candidates and office holders of an election."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable

from bot.framework.context import CommandContext
from bot.models.members import Group
from commands.polls.api import opening
from storage import elections
from storage.db.normalize import confusable_skeleton
from storage.elections import Candidate, CandidateStatus, Election
from storage.members import memberships, people
from storage.polls import consequences
from storage.polls.polls import Poll, PollBase
from storage.session import UnitOfWork


def last_poll(tx: UnitOfWork, key: str) -> PollBase:
    """The vote of an election, or its call for names as long as there is no vote."""
    poll = consequences.last_about(tx, elections.VOTE, key) or consequences.last_about(
        tx, elections.CALL, key
    )
    assert poll is not None, "an election begins with its call"
    return poll


def own(ctx: CommandContext[UnitOfWork], candidates: Iterable[Candidate]) -> Candidate | None:
    number = ctx.membership_or_none.number if ctx.membership_or_none else 0
    return next((each for each in candidates if each.participant == number), None)


def list_at_stake(tx: UnitOfWork, election: Election) -> list[memberships.Member]:
    """List the current holders whose terms end with the result, as fixed when nominations opened."""
    numbers = (each.participant for each in elections.list_candidates(tx, election.id) if each.at_stake)
    held = (memberships.find_by_number(tx, election.group_id, number) for number in numbers)
    return [seat for seat in held if seat is not None and seat.role is election.gives]


def holders(
    tx: UnitOfWork, election: Election, but: Iterable[memberships.Member] = ()
) -> list[memberships.Member]:
    """Who has a place that counts for their organisation. Nobody, where there is no limit."""
    everybody = (
        memberships.with_role(tx, election.group_id, election.gives.value)
        if election.per_organisation
        else ()
    )
    left_out = {seat.number for seat in but}
    return [seat for seat in everybody if seat.number not in left_out]


def room_of_organisations(election: Election, staying: Iterable[memberships.Member]) -> Callable[[str], int]:
    """How many places an organisation can get, beside those of its people who are `staying`."""
    held = Counter(confusable_skeleton(seat.affiliation) for seat in staying)

    def room(organisation: str) -> int:
        name = confusable_skeleton(organisation)
        is_limited = election.per_organisation and name
        return max(0, election.per_organisation - held[name]) if is_limited else opening.MOST_RANKED

    return room


def find_offer(ctx: CommandContext[UnitOfWork], poll: Poll) -> Candidate | None:
    """Return the caller's candidacy if they have been offered a vacant seat of this election."""
    if poll.purpose != elections.VOTE or elections.get_by_key(ctx.tx, poll.subject).until <= ctx.now:
        return None
    mine = own(ctx, elections.list_candidates_for_poll(ctx.tx, poll))
    return mine if mine is not None and mine.stage == CandidateStatus.ASKED else None


def list_leavers(tx: UnitOfWork, election: Election, everybody: Iterable[Candidate]) -> list[Candidate]:
    """List those who have vacated a seat. Somebody who has only left the channel may return, and keeps theirs."""
    held = (
        (each, memberships.find_by_number(tx, election.group_id, each.participant))
        for each in everybody
        if each.has_place
    )
    return [each for each, seat in held if seat is None or seat.mandate_poll_id is None]


def is_current(ctx: CommandContext[UnitOfWork], poll: Poll) -> bool:
    """Return whether a poll is the one of its election to suggest."""
    return poll.ended_at is None or find_offer(ctx, poll) is not None


def find_group(ctx: CommandContext[UnitOfWork], typed: str, is_key: bool) -> Group:
    return people.get_group(ctx.tx, int(typed))
