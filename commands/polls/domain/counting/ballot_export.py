"""Export of a closed poll's ballots as a file that `convenor count` recounts with the same result."""

from __future__ import annotations

import shlex
from collections import Counter
from collections.abc import Iterable, Sequence

from bot.domain.polls.choices import Ranking, Ratings
from bot.domain.polls.methods import ABSTAIN, VotingMethod
from bot.domain.polls.poll_rules import PollRules, TallyMethod
from bot.frozen import frozen
from commands.polls.domain.counting.elections import make_ballot_set
from commands.polls.tally.blt import format_blt
from commands.polls.tally.elections import BallotSet, ScoreBallot
from commands.polls.tally.methods import count_by_rule
from commands.polls.tally.outcomes import Tally
from commands.polls.tally.score_csv import format_score_csv


@frozen
class BallotExport:
    """A ballot file for download, with the command that recounts it and the expected tally."""

    filename: str
    file_content: str
    recount_command: str
    ballot_set: BallotSet
    expected_tally: Tally


def export_ballots(
    short_id: str,
    question: str,
    options: Sequence[str],
    rules: PollRules,
    eligible_voters: int,
    votes: Iterable[tuple[str, str, int]],
    sources: Sequence[str] = (),
) -> BallotExport | None:
    """Export ranked ballots as a BLT file, or score ballots as a CSV file.

    Args:
        short_id: The poll's short id, used as the file name.
        question: The title of the BLT file.
        options: The option labels.
        rules: The poll's rules.
        eligible_voters: The size of the voter roll, for Debian's quorum.
        votes: Tuples of voter name, stored choice and number of ballots. Names are empty in a secret poll.
        sources: The random sources of the draw that broke a tie, if any.

    Returns:
        The export, or None if the poll uses another method, has an affiliation cap, or has only abstentions.
    """
    cast = [(name, choice, number) for name, choice, number in votes if choice not in ("", ABSTAIN)]
    if rules.max_votes_per_affiliation or not cast:
        return None
    if rules.method is VotingMethod.SCORE:
        scores = [
            (name, Ratings.parse(choice).to_points(rules.method))
            for name, choice, number in cast
            for _ in range(number)
        ]
        scored = BallotSet(tuple(options), Counter(ScoreBallot(tuple(score.items())) for _, score in scores))
        return _make_export(f"{short_id}.csv", format_score_csv(options, scores), scored, ["score"], sources)
    if rules.method is VotingMethod.RANKED:
        ranked = [(name, number, Ranking.parse(choice).tiers) for name, choice, number in cast]
        arguments = [str(rules.tally_method)]
        if rules.tally_method is TallyMethod.DEBIAN:
            arguments += ["--voters", str(eligible_voters)]
        if rules.tally_method is TallyMethod.SCHULZE and rules.seat_count > 1:
            arguments += ["--seats", "1"]  # The output includes the full ranking.
        if rules.supermajority_ratio > 1:
            ratio = f"{rules.supermajority_ratio.numerator}:{rules.supermajority_ratio.denominator}"
            arguments += [part for option in range(1, len(options)) for part in ("--majority", f"{option}={ratio}")]
        ranking_counts = Counter[str]()
        for _, choice, number in cast:
            ranking_counts[choice] += number
        ballot_set = make_ballot_set(rules, options, eligible_voters, ranking_counts.items(), question)
        return _make_export(
            f"{short_id}.blt",
            format_blt(options, rules.seat_count, question, ranked, ballot_set.withdrawn_indexes),
            ballot_set,
            arguments,
            sources,
        )
    return None


def _make_export(
    filename: str, content: str, ballot_set: BallotSet, rule_arguments: list[str], sources: Sequence[str]
) -> BallotExport:
    source_arguments = [part for source in sources for part in ("--source", source)]
    command = shlex.join(["convenor", "count", filename, "--rule", *rule_arguments, *source_arguments])
    return BallotExport(filename, content, command, ballot_set, count_by_rule(ballot_set, rule_arguments[0], sources))
