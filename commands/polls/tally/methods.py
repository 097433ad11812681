"""The registry of counting rules, by the names that users and charters give them."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from difflib import get_close_matches
from typing import Final

from bot.errors import CommandError, ErrorCode, invalid_argument
from bot.frozen import frozen
from bot.i18n import Code, LazyText, Plural, Text, join_and
from bot.models.random_draw import draw_order
from commands.polls.tally.debian import debian
from commands.polls.tally.elections import BallotSet, DrawOrder, Rankings, rankings
from commands.polls.tally.instant_runoff import instant_runoff
from commands.polls.tally.meek_stv import meek_stv
from commands.polls.tally.motions import gnso_council, iso_dis
from commands.polls.tally.outcomes import Tally
from commands.polls.tally.pairwise import ranked_pairs, schulze
from commands.polls.tally.scottish_stv import scottish_stv
from commands.polls.tally.totals import approval, score

Count = Callable[[BallotSet, DrawOrder], Tally]


@frozen
class Rule:
    """A counting function with a one-sentence description for users."""

    about: LazyText
    count: Count


def _ranked(rule: Callable[[Rankings, DrawOrder], Tally], *, several: bool = False) -> Count:
    """Adapt a ranked method to a ballot set, checking the number of seats and noting any blank ballots."""

    def count(election: BallotSet, draw_order: DrawOrder) -> Tally:
        if election.seats > 1 and not several:
            raise CommandError(
                Text(
                    "This rule fills one seat, and {seats} are to be filled. Count by {scottish} or {meek},"
                    " or say {one}.",
                    seats=election.seats,
                    scottish=Code("scottish-stv"),
                    meek=Code("meek-stv"),
                    one=Code("--seats 1"),
                ),
                ErrorCode.MALFORMED,
            )
        profile = rankings(election)
        tally, blank = rule(profile, draw_order), sum(election.ballots.values()) - profile.ballots
        if not blank:
            return tally
        note = Plural(
            "{n} ballot ranks no option that stands, and is not counted.",
            "{n} ballots rank no option that stands, and are not counted.",
            n=blank,
        )
        return replace(tally, notes=(note, *tally.notes))

    return count


RULES: Final[Mapping[str, Rule]] = {
    "irv": Rule(
        Text("Instant run-off: the option with the fewest votes goes, until one has more than half."),
        _ranked(instant_runoff),
    ),
    "schulze": Rule(
        Text("Schulze: the option that has the stronger path of defeats to every other."), _ranked(schulze)
    ),
    "debian": Rule(
        Text("Debian constitution A.5: quorum and majority against a default option, then Schwartz set."),
        _ranked(debian),
    ),
    "ranked-pairs": Rule(
        Text("Ranked pairs: defeats are locked in, the strongest first."), _ranked(ranked_pairs)
    ),
    "scottish-stv": Rule(
        Text("Single transferable vote for several seats, as in Scottish local elections."),
        _ranked(scottish_stv, several=True),
    ),
    "meek-stv": Rule(
        Text("Single transferable vote for several seats by Meek's method, the reference rule."),
        _ranked(meek_stv, several=True),
    ),
    "approval": Rule(Text("Approval: the options that most ballots approve."), approval),
    "score": Rule(Text("Score: the options with the most points."), score),
    "gnso-council": Rule(Text("GNSO Council: thresholds of all the seats of each house."), gnso_council),
    "iso-dis": Rule(
        Text("ISO enquiry vote: two thirds of the P-members voting, a quarter negative at most."), iso_dis
    ),
}
"""The counting rules by name, in display order."""


def rule_named(name: str) -> Rule:
    """Return the counting rule called `name`.

    Raises:
        CommandError: There is no such rule. The message suggests similar names.
    """
    if rule := RULES.get(name):
        return rule
    if similar := get_close_matches(name.casefold(), RULES, n=3):
        message = Text(
            "There is no rule {name}. Nearest: {near}.", name=name[:80], near=join_and(*map(Code, similar))
        )
    else:
        message = Text(
            "There is no rule {name}. Rules: {rules}.", name=name[:80], rules=join_and(*map(Code, RULES))
        )
    raise invalid_argument("rule", message)


def count(election: BallotSet, name: str, sources: Sequence[str] = ()) -> Tally:
    """Count an election by the named rule.

    `sources` are the random sources of a tie-breaking draw (RFC 3797), in their published order.

    Raises:
        CommandError: The rule is unknown or cannot count these ballots, all options have withdrawn, or a
            source is invalid.
    """
    rule = rule_named(name)
    if not election.standing:
        raise invalid_argument("file", Text("All options have withdrawn: there is nothing to count."))
    order = tuple(number - 1 for number in draw_order(sources, len(election.options))) if sources else ()
    return rule.count(election, order)
