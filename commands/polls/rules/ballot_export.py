"""All votes of a closed poll as a file that `convenor count` counts again, with the same result."""

from __future__ import annotations

import shlex
from collections import Counter
from collections.abc import Iterable, Sequence

from bot.frozen import frozen
from commands.polls.rules.elections import election
from commands.polls.rules.methods import ABSTAIN, VotingMethod
from commands.polls.rules.options import get_option_number
from commands.polls.rules.poll_rules import PollRules, TallyMethod
from commands.polls.rules.rankings import tiers_of
from commands.polls.rules.scores import parse_scores
from commands.polls.tally.blt import write_blt
from commands.polls.tally.elections import BallotSet, Scored
from commands.polls.tally.methods import count
from commands.polls.tally.outcomes import Tally
from commands.polls.tally.score_csv import write_points


@frozen
class VoteFile:
    """`again` is the command that counts the file, `count` its result."""

    name: str
    text: str
    again: str
    election: BallotSet
    count: Tally


def vote_file(
    short: str,
    question: str,
    options: Sequence[str],
    rules: PollRules,
    voters: int,
    votes: Iterable[tuple[str, str, int]],
    sources: Sequence[str] = (),
) -> VoteFile | None:
    """Rankings as BLT, points as CSV. None for other methods, and where not all votes count.

    `votes` are (name, stored choice, how often). In a secret poll the names are empty. `voters` are all who could vote.
    `sources` are the numbers of the draw that broke a tie."""
    cast = [(name, choice, number) for name, choice, number in votes if choice not in ("", ABSTAIN)]
    if rules.cap or not cast:
        return None
    if rules.method is VotingMethod.SCORE:
        points = [
            (
                name,
                {
                    get_option_number(pick) - 1: given
                    for pick, given in parse_scores(rules.method, choice).items()
                },
            )
            for name, choice, number in cast
            for _ in range(number)
        ]
        scored = BallotSet(tuple(options), Counter(Scored(tuple(given.items())) for _, given in points))
        return _file(f"{short}.csv", write_points(options, points), scored, ["score"], sources)
    if rules.method is VotingMethod.RANKED:
        ranked = [(name, number, tiers_of(choice)) for name, choice, number in cast]
        terms = [str(rules.counting)]
        if rules.counting is TallyMethod.DEBIAN:
            terms += ["--voters", str(voters)]
        if rules.counting is TallyMethod.SCHULZE and rules.places > 1:
            terms += ["--seats", "1"]  # It prints the whole order.
        if rules.ratio > 1:
            ratio = f"{rules.ratio.numerator}:{rules.ratio.denominator}"
            terms += [
                part for option in range(1, len(options)) for part in ("--majority", f"{option}={ratio}")
            ]
        together = Counter[str]()
        for _, choice, number in cast:
            together[choice] += number
        rankings = election(rules, options, voters, together.items(), question)
        return _file(
            f"{short}.blt",
            write_blt(options, rules.places, question, ranked, rankings.withdrawn),
            rankings,
            terms,
            sources,
        )
    return None


def _file(name: str, text: str, votes: BallotSet, rule: list[str], sources: Sequence[str]) -> VoteFile:
    drawn = [part for source in sources for part in ("--source", source)]
    again = shlex.join(["convenor", "count", name, "--rule", *rule, *drawn])
    return VoteFile(name, text, again, votes, count(votes, rule[0], sources))
