"""The counting function of each tally method."""

from typing import Final

from bot.domain.polls.poll_rules import TallyMethod
from commands.polls.tally.elections import BallotSet, make_preference_profile
from commands.polls.tally.instant_runoff import count_instant_runoff
from commands.polls.tally.outcomes import Tally
from commands.polls.tally.pairwise import count_schulze
from commands.polls.tally.scottish_stv import count_scottish_stv

_COUNT_FUNCTIONS: Final = {
    TallyMethod.IRV: count_instant_runoff,
    TallyMethod.SCHULZE: count_schulze,
    TallyMethod.SCOTTISH_STV: count_scottish_stv,
}


def count_ballots(ballot_set: BallotSet, method: TallyMethod) -> Tally:
    """Count ranked ballots. Only Scottish STV fills more than one seat.

    Raises:
        CommandError: No ballot is valid.
    """
    return _COUNT_FUNCTIONS[method](make_preference_profile(ballot_set))
