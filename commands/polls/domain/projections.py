"""What an open consensus poll or record will come to, if nobody acts again and no delivery fails.

It depends only on what members can see: turnout, objections and who can be reached. Hidden responses count as agreeing.
"""

from collections import Counter
from collections.abc import Callable, Collection, Iterable, Sequence

from bot.domain.polls.methods import OBJECT
from bot.domain.polls.results import BallotCount, PollResult
from bot.ids import ParticipantNumber
from commands.polls.domain.consensus import CONSENSUS_METHODS
from commands.polls.domain.counting.silence import list_silent_groups
from commands.polls.domain.details import OutcomeProjection
from commands.polls.domain.records import is_upheld
from storage.polls.polls import Poll
from storage.polls.states import PollStatus, VoteVisibility


def has_projection(poll: Poll) -> bool:
    """Return whether a poll is open, and is a record or seeks consensus on a proposal."""
    seeks_consensus = poll.method in CONSENSUS_METHODS and poll.is_proposal and not poll.rules.is_secret
    return poll.state == PollStatus.OPEN and (seeks_consensus or poll.is_record)


def project_outcome(
    poll: Poll,
    count: PollResult | None,
    *,
    needs_determination: bool,
    has_objection: bool = False,
    is_blocked: bool = False,
    has_proposer_voted: Callable[[], bool] = lambda: False,
    awaited_confirmers: Collection[ParticipantNumber] = (),
) -> OutcomeProjection:
    """Build a projection from the count as things stand, which is None if the roll was not read."""
    is_group_missing = count is not None and bool(list_silent_groups(count.stakeholder_rows))
    shortfall = None if count is None or _is_enough(poll, count) else count
    responses = shortfall.overall_row.voted_count if shortfall else 0
    return OutcomeProjection(
        is_counted=count is not None,
        has_objection=has_objection,
        is_blocked=is_blocked,
        shortfall=shortfall,
        has_other_response=responses > 1 or (responses == 1 and not has_proposer_voted()),
        expects_last_call=is_group_missing and poll.rules.has_last_call and poll.last_call is None,
        awaited_confirmers=awaited_confirmers,
        needs_determination=needs_determination,
    )


def _is_enough(poll: Poll, count: PollResult) -> bool:
    """Return whether a count leads to a decision, or to a chair's determination."""
    if poll.is_record:
        return is_upheld(poll, count)
    return not count.is_below_decision_quorum if poll.rules.is_determined_by_facilitator else count.has_passed


def predict_ballots(
    poll: Poll, counts: Iterable[BallotCount], *, withdrawn: Iterable[BallotCount], overruled: Sequence[BallotCount]
) -> tuple[BallotCount, ...]:
    """Return the ballots that members can expect at the close. The choices on hidden ones have no effect.

    Args:
        poll: An open consensus poll or record.
        counts: All its ballots.
        withdrawn: Those that would go if the open objections were resolved.
        overruled: Those of the people whose objection was overruled, who are known not to agree.
    """
    is_hidden = poll.visibility != VoteVisibility.OPEN

    def add_up(rows: Iterable[BallotCount], assumed: str) -> Counter[tuple[str, str, str]]:
        totals: Counter[tuple[str, str, str]] = Counter()
        for row in rows:
            affiliation = row.affiliation if poll.rules.cap_at_count else ""
            totals[row.stakeholder_name, assumed if is_hidden else row.choice, affiliation] += row.ballot_count
        return totals

    agree = poll.method.traits.choices_in_favor[0]
    totals = add_up(counts, agree) - add_up([*withdrawn, *overruled], agree) + add_up(overruled, OBJECT)
    return tuple(BallotCount(name, choice, n, affiliation) for (name, choice, affiliation), n in totals.items())
