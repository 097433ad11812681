"""JSON output of a tally, with option names, integers, and exact fractions as strings.

    {"rule": "irv", "winners": ["Ana"], "tied": [], "seats": 1, "ballots": 12, "rounds": [...], "ties": [...],
     "ranking": [["Ana"], ["Ben", "Cas"]], "carried": null, "notes": [...]}

`winners` is in order of election. If a tie is unbroken, `tied` lists the options that tie for the remaining
seats, and `winners` omits them. Unnamed options appear as one-based numbers. Fractional votes are strings
such as "20.33316" or "61/3".
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import fields, is_dataclass
from fractions import Fraction
from typing import Any, Final

from bot.contracts.interactions import UserLocale
from bot.i18n import Plural, Text
from bot.rendering.formatter import format_plain_text
from commands.polls.tally import outcomes
from commands.polls.tally.elections import BallotSet, OptionIndex
from commands.polls.tally.outcomes import Tally, VoteCount

_DECIMAL_PLACES: Final = 9
_JSON_KEYS: Final[Mapping[type, Mapping[str, str]]] = {
    outcomes.TransferRound: {
        "round_number": "round",
        "action": "step",
        "transferred_options": "moved",
        "votes_by_option": "votes",
        "exhausted_votes": "exhausted",
        "elected_options": "elected",
        "excluded_options": "excluded",
        "keep_factors": "keep",
    },
    outcomes.PairwiseResult: {
        "winner_index": "winner",
        "loser_index": "loser",
        "winner_votes": "votes",
        "loser_votes": "against",
    },
    outcomes.PairwiseMatrix: {"preference_counts": "pairs"},
    outcomes.StrongestPaths: {"path_strengths": "paths"},
    outcomes.RankedPairsRound: {"locked_defeats": "locked", "skipped_defeats": "skipped"},
    outcomes.DroppedOption: {
        "option_index": "dropped",
        "failed_requirement": "test",
        "votes_above_default": "votes",
        "votes_below_default": "against",
        "required_quorum_or_ratio": "needed",
    },
    outcomes.SchwartzRound: {"schwartz_set": "schwartz", "dropped_defeats": "dropped"},
    outcomes.OptionTotals: {
        "totals_by_option": "totals",
        "max_possible_total": "most",
        "ballot_count": "ballots",
    },
    outcomes.HouseTotals: {
        "eligible_count": "voters",
        "yes_count": "yes",
        "no_count": "no",
        "abstention_count": "abstain",
        "absent_count": "absent",
    },
    outcomes.HouseThresholdCheck: {
        "one_house_share": "one",
        "other_houses_share": "others",
        "votes_for_one_house_share": "needed_one",
        "votes_for_other_houses_share": "needed_others",
        "is_met": "met",
    },
    outcomes.HousesRound: {"motion_type": "motion", "house_totals": "houses", "threshold_checks": "ways"},
    outcomes.ShareCheck: {
        "vote_count": "votes",
        "total_votes": "base",
        "share_limit": "limit",
        "is_met": "met",
    },
    outcomes.IsoEnquiryRound: {
        "p_member_approval_check": "participants",
        "negative_vote_check": "negatives",
        "abstention_count": "abstained",
        "unreasoned_negative_count": "unreasoned",
    },
    outcomes.Tie: {
        "round_number": "round",
        "subject": "over",
        "tied_options": "between",
        "selected_option": "taken",
        "break_method": "by",
    },
}
"""The published key of each field whose name differs from it. Other programs depend on these keys."""


def serialize_tally(election: BallotSet, rule: str, tally: Tally) -> dict[str, Any]:
    """Convert a tally to a JSON-serialisable dictionary."""
    data = {
        "rule": rule,
        "title": election.title,
        "winners": tuple(option for option in tally.elected_and_tied_options if option not in tally.tied_options),
        "tied": tally.tied_options,
        "carried": tally.is_motion_carried,
        "seats": election.seat_count,
        "ballots": sum(election.ballot_counts.values()),
        "rounds": tally.rounds,
        "ties": tally.ties,
        "ranking": tally.ranking,
        "notes": tally.notes,
    }
    return {name: _serialize_value(value, election.option_names) for name, value in data.items()}


def serialize_vote_count(value: VoteCount) -> int | str:
    """Return a vote count as an integer, an exact decimal string of up to nine places, or a fraction string."""
    scaled = value * 10**_DECIMAL_PLACES
    if value.denominator == 1:
        return value.numerator
    if scaled.denominator != 1:
        return str(value)
    integer_part, decimals = divmod(abs(scaled.numerator), 10**_DECIMAL_PLACES)
    return f"{'-' if value < 0 else ''}{integer_part}.{decimals:0{_DECIMAL_PLACES}}".rstrip("0")


def _serialize_value(value: Any, names: Sequence[str | int]) -> Any:
    match value:
        case OptionIndex():
            return names[value]
        case Fraction():
            return serialize_vote_count(value)
        case Text() | Plural():
            return format_plain_text(value, UserLocale())
        case tuple():
            return [_serialize_value(item, names) for item in value]
        case Mapping():
            return {str(_serialize_value(key, names)): _serialize_value(item, names) for key, item in value.items()}
        case _ if is_dataclass(value):
            keys = _JSON_KEYS.get(type(value), {})
            return {
                keys.get(field.name, field.name): _serialize_value(getattr(value, field.name), names)
                for field in fields(value)
            }
        case _:
            return value
