"""The registry of counting rules, by the names that users and charters give them."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from difflib import get_close_matches
from typing import Final

from bot.domain.random_draw import draw_random_order
from bot.errors import CommandError, ErrorCode, invalid_argument_error
from bot.frozen import frozen
from bot.i18n import Code, LazyText, Plural, Text, join_and
from commands.polls.tally.debian import count_debian
from commands.polls.tally.elections import BallotSet, DrawOrder, PreferenceProfile, make_preference_profile
from commands.polls.tally.instant_runoff import count_instant_runoff
from commands.polls.tally.meek_stv import count_meek_stv
from commands.polls.tally.motions import count_gnso_motion, count_iso_enquiry
from commands.polls.tally.outcomes import Tally
from commands.polls.tally.pairwise import count_ranked_pairs, count_schulze
from commands.polls.tally.scottish_stv import count_scottish_stv
from commands.polls.tally.totals import count_approval_ballots, count_score_ballots

CountFunction = Callable[[BallotSet, DrawOrder], Tally]


@frozen
class CountingRule:
    """A counting function with a one-sentence description for users."""

    description: LazyText
    count_ballots: CountFunction


def _wrap_ranked_rule(
    rule: Callable[[PreferenceProfile, DrawOrder], Tally], *, multi_seat: bool = False
) -> CountFunction:
    """Adapt a ranked method to a ballot set, checking the number of seats and noting any blank ballots."""

    def count(election: BallotSet, draw_order: DrawOrder) -> Tally:
        if election.seat_count > 1 and not multi_seat:
            raise CommandError(
                Text(
                    "This counting method fills only one seat, but there are {seats} seats. Use"
                    " {scottish} or {meek} instead, or fill a single seat with {one}.",
                    seats=election.seat_count,
                    scottish=Code("scottish-stv"),
                    meek=Code("meek-stv"),
                    one=Code("--seats 1"),
                ),
                ErrorCode.MALFORMED,
            )
        profile = make_preference_profile(election)
        tally = rule(profile, draw_order)
        blank = sum(election.ballot_counts.values()) - profile.ballot_count
        if not blank:
            return tally
        note = Plural(
            "{n} ballot ranks no valid option and was not counted.",
            "{n} ballots rank no valid option and were not counted.",
            n=blank,
        )
        return replace(tally, notes=(note, *tally.notes))

    return count


COUNTING_RULES: Final[Mapping[str, CountingRule]] = {
    "irv": CountingRule(
        Text("Instant run-off: the option with the fewest votes is eliminated in each round until one has a majority."),
        _wrap_ranked_rule(count_instant_runoff),
    ),
    "schulze": CountingRule(
        Text(
            "Schulze method: options are compared in pairs. The winner has the strongest chain of wins"
            " over every other option."
        ),
        _wrap_ranked_rule(count_schulze),
    ),
    "debian": CountingRule(
        Text(
            "Debian method (Constitution A.5): options need a quorum and a majority over the default"
            " option. The winner comes from the unbeaten options (Schwartz set)."
        ),
        _wrap_ranked_rule(count_debian),
    ),
    "ranked-pairs": CountingRule(
        Text(
            "Ranked pairs: options are compared in pairs, and the wins determine the ranking, starting"
            " with the strongest."
        ),
        _wrap_ranked_rule(count_ranked_pairs),
    ),
    "scottish-stv": CountingRule(
        Text("Single transferable vote for several seats, as in Scottish local elections."),
        _wrap_ranked_rule(count_scottish_stv, multi_seat=True),
    ),
    "meek-stv": CountingRule(
        Text("Single transferable vote for several seats, counted using the standard rules for Meek’s method."),
        _wrap_ranked_rule(count_meek_stv, multi_seat=True),
    ),
    "approval": CountingRule(Text("Approval voting: the options with the most approvals win."), count_approval_ballots),
    "score": CountingRule(Text("Score voting: the options with the most points win."), count_score_ballots),
    "gnso-council": CountingRule(
        Text("GNSO Council: voting thresholds are based on all seats in each house."), count_gnso_motion
    ),
    "iso-dis": CountingRule(
        Text(
            "ISO enquiry vote: two thirds of the participating members (P-members) that vote must"
            " approve. At most a quarter of all votes may be negative."
        ),
        count_iso_enquiry,
    ),
}
"""The counting rules by name, in display order."""


def get_counting_rule(name: str) -> CountingRule:
    """Return the counting rule called `name`.

    Raises:
        CommandError: There is no such rule. The message suggests similar names.
    """
    if rule := COUNTING_RULES.get(name):
        return rule
    if similar := get_close_matches(name.casefold(), COUNTING_RULES, n=3):
        message = Text(
            "There is no counting method called {name}. Similar names: {suggestions}.",
            name=name[:80],
            suggestions=join_and(*map(Code, similar)),
        )
    else:
        message = Text(
            "There is no counting method called {name}. Available methods: {rules}.",
            name=name[:80],
            rules=join_and(*map(Code, COUNTING_RULES)),
        )
    raise invalid_argument_error("rule", message)


def count_by_rule(election: BallotSet, rule_name: str, sources: Sequence[str] = ()) -> Tally:
    """Count an election by the named rule.

    `sources` are the random sources of a tie-breaking draw (RFC 3797), in their published order.

    Raises:
        CommandError: The rule is unknown or cannot count these ballots, all options have withdrawn, or a
            source is invalid.
    """
    rule = get_counting_rule(rule_name)
    if not election.active_option_indexes:
        raise invalid_argument_error("file", Text("There is nothing to count because all options have been withdrawn."))
    if not sources:
        return rule.count_ballots(election, ())
    order = tuple(number - 1 for number in draw_random_order(sources, len(election.option_names)))
    return rule.count_ballots(election, order)
