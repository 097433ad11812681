"""The rules by name, as people type them and as charters hold them."""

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
    """`about` says in one sentence how it counts."""

    about: LazyText
    count: Count


def _ranked(rule: Callable[[Rankings, DrawOrder], Tally], *, several: bool = False) -> Count:
    """A rule that counts rankings, for one seat or `several`. It says how many ballots rank nothing."""

    def count(election: BallotSet, drawn: DrawOrder) -> Tally:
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
        ranked = rankings(election)
        outcome, blank = rule(ranked, drawn), sum(election.ballots.values()) - ranked.ballots
        if not blank:
            return outcome
        note = Plural(
            "{n} ballot ranks no option that stands, and is not counted.",
            "{n} ballots rank no option that stands, and are not counted.",
            n=blank,
        )
        return replace(outcome, notes=(note, *outcome.notes))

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
"""In the order in which people see them."""


def rule_named(name: str) -> Rule:
    """Raises `CommandError` with the nearest names."""
    if rule := RULES.get(name):
        return rule
    if near := get_close_matches(name.casefold(), RULES, n=3):
        wrong = Text(
            "There is no rule {name}. Nearest: {near}.", name=name[:80], near=join_and(*map(Code, near))
        )
    else:
        wrong = Text(
            "There is no rule {name}. Rules: {rules}.", name=name[:80], rules=join_and(*map(Code, RULES))
        )
    raise invalid_argument("rule", wrong)


def count(election: BallotSet, name: str, sources: Sequence[str] = ()) -> Tally:
    """Counts an election by the rule of this name. `sources` are those of a draw that breaks ties, in their
    published order. Raises `CommandError` for an unknown rule, for ballots that it cannot count, and for bad sources."""
    rule = rule_named(name)
    if not election.standing:
        raise invalid_argument("file", Text("All options have withdrawn: there is nothing to count."))
    drawn = tuple(number - 1 for number in draw_order(sources, len(election.options))) if sources else ()
    return rule.count(election, drawn)
