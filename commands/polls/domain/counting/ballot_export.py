"""Export of a closed poll's ballots as a BLT file, with which other programs can repeat the count."""

from collections import Counter
from collections.abc import Iterable, Sequence

from bot.domain.polls.choices import Ranking
from bot.domain.polls.methods import ABSTAIN, VotingMethod
from bot.domain.polls.poll_rules import PollRules, TallyMethod
from bot.frozen import frozen
from commands.polls.domain.counting.elections import make_ballot_set
from commands.polls.tally.blt import format_blt
from commands.polls.tally.elections import BallotSet
from commands.polls.tally.methods import count_ballots
from commands.polls.tally.outcomes import Tally


@frozen
class BallotExport:
    """A ballot file for download, with its count."""

    filename: str
    file_content: str
    ballot_set: BallotSet
    tally: Tally


def can_export_ballots(rules: PollRules) -> bool:
    """Return whether a poll is ranked, counts every ballot, and lets members see them."""
    is_visible = not rules.is_secret or rules.publishes_anonymous_ballots
    return rules.method is VotingMethod.RANKED and is_visible and not rules.cap_at_count


def export_ballots(
    short_id: str,
    question: str,
    options: Sequence[str],
    rules: PollRules,
    votes: Iterable[tuple[str, str, int]],
) -> BallotExport | None:
    """Export ranked ballots as a BLT file.

    Args:
        short_id: The poll's short id, used as the file name.
        question: The title of the BLT file.
        options: The option labels.
        votes: Tuples of voter name, stored choice and number of ballots. Names are empty in a secret poll.

    Returns:
        The export, or None if the poll uses another method, has a `cap_at_count`, or has only abstentions.
    """
    cast = [(name, choice, number) for name, choice, number in votes if choice not in ("", ABSTAIN)]
    if not (cast and can_export_ballots(rules)):
        return None
    ranking_counts = Counter[str]()
    for _, choice, number in cast:
        ranking_counts[choice] += number
    ballot_set = make_ballot_set(rules, options, ranking_counts.items())
    rankings = [(name, number, Ranking.parse(choice).tiers) for name, choice, number in cast]
    content = format_blt(options, rules.seat_count, question, rankings, ballot_set.withdrawn_indexes)
    tally = count_ballots(ballot_set, rules.tally_method or TallyMethod.IRV)
    return BallotExport(f"{short_id}.blt", content, ballot_set, tally)
