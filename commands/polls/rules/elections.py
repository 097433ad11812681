"""Rankings counted by the rule of their poll, with a draw that breaks ties if there was one."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence

from bot.errors import CommandError
from bot.frozen import frozen
from commands.polls.rules.poll_rules import PollRules, TallyMethod
from commands.polls.rules.rankings import tiers_of
from commands.polls.tally.elections import Ballot, BallotSet, CountOptions, Ranked
from commands.polls.tally.elections import rankings as read_rankings
from commands.polls.tally.methods import RULES
from commands.polls.tally.outcomes import PairwiseMatrix, Tally, TransferRound
from commands.polls.tally.pairwise import compare


@frozen
class Elected:
    """What a count says, in stored choices such as `#2`."""

    winners: tuple[str, ...]
    """In the order of election."""
    tied: tuple[str, ...] = ()
    """Those that tie for the places that are left."""
    others: tuple[str, ...] = ()
    """The best first, where the rule gives an order."""
    preferred: tuple[tuple[str, int, int], ...] = ()
    """By Debian's rule: how many prefer each option to the default one, and how many the other way round. The one that
    most prefer comes first."""
    nothing: bool = False
    """Whether the default option of Debian's rule won, so nothing is adopted."""
    equal: tuple[str, ...] = ()
    """Those of the `others` that are as good as the one before them."""
    passed_over: tuple[str, ...] = ()
    """Those of the `others` that would have won but for a limit."""


def elect(
    rules: PollRules,
    options: Sequence[str],
    voters: int,
    rankings: Iterable[tuple[str, int]],
    drawn: Sequence[int] = (),
) -> Elected:
    """`voters` are all who could vote: Debian's rule asks for a quorum of them. `drawn` is the order of a draw
    (RFC 3797) that breaks ties, by the places of the options."""
    ranked = election(rules, options, voters, rankings)
    everything = tuple(map(_pick, ranked.standing))
    try:
        outcome = RULES[rules.counting or TallyMethod.IRV].count(ranked, tuple(drawn))
    except CommandError:
        # Nobody ranked anything, or only several options first, which Scotland's rule does not count.
        taken = tuple(_pick(each) for each in drawn if each in ranked.standing)[: rules.places]
        taken = taken if ranked.ballots else ()
        return Elected(taken, () if taken else everything)
    if rules.counting is TallyMethod.SCHULZE and (rules.places > 1 or rules.limits):
        return _first(outcome.ranking, rules, drawn)
    if rules.limits and not outcome.tied:
        order = dict.fromkeys((*outcome.winners, *_order(outcome), *ranked.standing))
        return _first([(each,) for each in order], rules, ())
    winners = tuple(_pick(option) for option in outcome.winners if option not in outcome.tied)
    others = tuple(option for option in map(_pick, _order(outcome)) if option not in winners)
    tied = tuple(map(_pick, outcome.tied))
    if rules.counting is not TallyMethod.DEBIAN:
        return Elected(winners, tied, others, equal=_equal(outcome.ranking, outcome.winners))
    return Elected(winners, tied, others, _preferred(outcome), nothing=winners == everything[-1:])


def _first(order: Sequence[Sequence[int]], rules: PollRules, drawn: Sequence[int]) -> Elected:
    """The first ones of an order, whose tiers have those who are equal. Who is one too many of an organisation is
    passed over (RFC 8713, section 4.17). Equals tie if not all of them can be elected, until a draw."""
    if drawn:
        order = [(each,) for tier in order for each in sorted(tier, key=drawn.index)]
    limits_of, room = defaultdict[int, list[str]](list), dict[str, int]()
    for limit in dict.fromkeys(rules.limits.split()):
        options, _, most = limit.partition(":")
        for option in options.split("+"):
            limits_of[int(option) - 1].append(limit)
        room[limit] = int(most)
    within: list[Sequence[int]] = []
    too_many: list[Sequence[int]] = []
    crowded: list[Sequence[int]] = []
    for tier in order:
        too_many.append([each for each in tier if any(room[limit] < 1 for limit in limits_of[each])])
        within.append([each for each in tier if each not in too_many[-1]])
        for limit, number in Counter(limit for each in within[-1] for limit in limits_of[each]).items():
            room[limit] -= number
            crowded += [within[-1]] if room[limit] < 0 else []
    winners: list[int] = []
    tied: Sequence[int] = ()
    passed_over: list[int] = []
    for tier, excluded in zip(within, too_many, strict=True):
        if len(winners) < rules.places:
            passed_over += excluded
        if len(winners) + len(tier) > rules.places or tier in crowded:
            tied = tier if len(winners) < rules.places else ()
            break
        winners += tier
    others = (each for tier in order for each in tier if each not in winners)
    equal = _equal(order, winners)
    return Elected(
        tuple(map(_pick, winners)),
        tuple(map(_pick, tied)),
        tuple(map(_pick, others)),
        equal=equal,
        passed_over=tuple(map(_pick, passed_over)),
    )


def compare_pairs(
    rules: PollRules, options: Sequence[str], rankings: Iterable[tuple[str, int]]
) -> tuple[tuple[int, int, int, int], ...]:
    """Return the winner, the loser and the ballots for each of every pair of options, the clearest win first."""
    try:
        ranked = read_rankings(election(rules, options, 0, rankings))
    except CommandError:  # Nobody ranked anything.
        return ()
    return tuple((duel.winner, duel.loser, duel.votes, duel.against) for duel in compare(ranked).duels())


def _equal(order: Iterable[Sequence[int]], winners: Sequence[int]) -> tuple[str, ...]:
    behind = ([each for each in tier if each not in winners] for tier in order)
    return tuple(_pick(each) for tier in behind for each in tier[1:])


def _preferred(outcome: Tally) -> tuple[tuple[str, int, int], ...]:
    """Each option against the default one, which is the last."""
    (pairs,) = (each.pairs for each in outcome.rounds if isinstance(each, PairwiseMatrix))
    *options, default = pairs
    duels = [(_pick(option), pairs[option][default], pairs[default][option]) for option in options]
    return tuple(sorted(duels, key=lambda duel: (-duel[1], duel[2])))


def election(
    rules: PollRules,
    options: Sequence[str],
    voters: int,
    rankings: Iterable[tuple[str, int]],
    title: str = "",
) -> BallotSet:
    """The rankings as `convenor count` counts them. `rankings` are stored choices, and how often each was cast."""
    ballots: dict[Ballot, int] = {
        Ranked(tiers): n for choice, n in sorted(rankings) if (tiers := tiers_of(choice))
    }
    terms = CountOptions()
    if rules.counting is TallyMethod.DEBIAN:
        default = len(options) - 1
        ratios = tuple((option, rules.ratio) for option in range(default)) if rules.ratio > 1 else ()
        terms = CountOptions(default=default, voters=voters, majorities=ratios)
    withdrawn = frozenset(int(number) - 1 for number in rules.withdrawn.split())
    places = 1 if rules.counting is TallyMethod.SCHULZE else min(rules.places, len(options) - len(withdrawn))
    return BallotSet(tuple(options), ballots, places, withdrawn, title=title, terms=terms)


def _order(outcome: Tally) -> tuple[int, ...]:
    """All options, the best first. Empty where the rule gives no order.

    In a count by rounds, an option that was excluded later is better.
    """
    if outcome.ranking:
        return tuple(option for tier in outcome.ranking for option in tier)
    stages = [stage for stage in outcome.rounds if isinstance(stage, TransferRound)]
    if not stages:
        return ()
    gone = [option for stage in reversed(stages) for option in stage.excluded]
    votes = stages[-1].votes
    return (*sorted((option for option in votes if option not in gone), key=lambda each: -votes[each]), *gone)


def _pick(option: int) -> str:
    return f"#{option + 1}"
