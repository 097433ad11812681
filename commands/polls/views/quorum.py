"""Detailed descriptions of a quorum, and of how abstentions count."""

from dataclasses import replace
from fractions import Fraction

from bot.domain.charter_values import TWO_VOTERS, QuorumRule, format_duration
from bot.domain.polls.methods import VotingMethod
from bot.domain.polls.poll_rules import PollRules, RollSize
from bot.domain.polls.quorums import Quorum
from bot.domain.polls.results import ResultRow
from bot.domain.polls.thresholds import Threshold, ThresholdBase
from bot.i18n import LazyText, Plural, Text
from bot.rendering.phrases import join_sentences
from commands.polls.domain.counting.quorum import count_quorum
from commands.polls.views.decision_rule import format_abstention_warning, format_threshold_phrase
from commands.polls.views.seats import choose_by_unit


def describe_quorum_rules(rules: PollRules, turnout: QuorumRule | None) -> list[LazyText]:
    """Describe the quorums that hold in a group of any size. `turnout` is the rule for the decision quorum."""
    sentences: list[LazyText] = [
        Text("The quorum is {share}.", share=format_quorum_phrase(quorum, counts_seats=rules.counts_seats))
        for quorum in rules.result_quorums
    ]
    if turnout == TWO_VOTERS and sentences:  # The other quorum is almost always higher.
        turnout = None
    if turnout and rules.counts_seats:
        sentences.append(_describe_turnout_of_seats(turnout))
    elif turnout and turnout.reduced_quorum:
        sentences.append(
            Plural(
                "At least {n} member must vote.",
                "At least {n} members must vote, or all members if there are fewer.",
                n=turnout.reduced_quorum,
            )
        )
    elif turnout and turnout.required_share_of_members == Fraction(1, 2):
        sentences.append(Text("At least half of the members must vote."))
    elif turnout:
        sentences.append(Text("At least {share} of the members must vote.", share=turnout.required_share_of_members))
    if rules.counts_seats and sentences:
        sentences.append(Text("Quorums count the seats of organisations, not people."))
    if rules.min_stakeholder_groups:
        sentences.append(
            Plural(
                "Votes are required from at least {n} stakeholder group, if the group has any.",
                "Votes are required from at least {n} stakeholder groups, or from every stakeholder group if"
                " there are fewer than that.",
                n=rules.min_stakeholder_groups,
            )
        )
    if rules.stakeholder_quorum_share:
        share_of_group = rules.stakeholder_quorum_share
        sentences.append(Text("Quorum in each stakeholder group: {share}.", share=share_of_group))
    return sentences


def _describe_turnout_of_seats(turnout: QuorumRule) -> LazyText:
    if turnout.reduced_quorum:
        return Plural(
            "At least {n} seat must vote.",
            "At least {n} seats must vote, or all seats if there are fewer.",
            n=turnout.reduced_quorum,
        )
    if turnout.required_share_of_members == Fraction(1, 2):
        return Text("At least half of the seats must vote.")
    return Text("At least {share} of the seats must vote.", share=turnout.required_share_of_members)


def describe_quorum_figures(rules: PollRules, turnout: QuorumRule | None, roll: RollSize) -> list[LazyText]:
    """State the quorum of a new poll as a number, and the lower one of a longer poll if there is one.

    `rules` include the decision quorum that `turnout` gives.
    """
    quorum = count_quorum(rules, roll, rules.decision_quorum)
    if not quorum:
        return []
    sentences: list[LazyText] = [
        Plural(
            "With {n} seat, the quorum is {quorum}.",
            "With {n} seats, the quorum is {quorum}.",
            n=roll.eligible_count,
            quorum=quorum,
        )
        if rules.counts_seats
        else Plural(
            "With {n} eligible voter, the quorum is {quorum}.",
            "With {n} eligible voters, the quorum is {quorum}.",
            n=roll.eligible_count,
            quorum=quorum,
        )
    ]
    reduced = count_quorum(rules, roll, rules.lowest_decision_quorum)
    if turnout and turnout.time_until_reduced_quorum and reduced < quorum:
        sentences.append(
            Text(
                "If a poll is open for at least {time}, not counting weekends, the quorum drops to {n}.",
                time=format_duration(turnout.time_until_reduced_quorum),
                n=reduced,
            )
        )
    if rules.decision_quorum and reduced == 1 and roll.eligible_count > 1:
        sentences.append(Text("The proposer cannot meet the quorum alone."))
    return sentences


def format_yes_or_no_shortfall(rules: PollRules, overall: ResultRow) -> LazyText | None:
    """Say that too few took a side, or return None if an inquorate poll missed only another quorum."""
    quorum = rules.count_yes_or_no_quorum(overall.roll_size)
    if overall.is_withheld:  # Only the turnout is known.
        has_turnout = overall.voted_count >= max(overall.result_quorum, overall.decision_quorum)
        return Text("Too many abstained for the quorum of {n} to be met.", n=quorum) if quorum and has_turnout else None
    if overall.yes_or_no_count >= quorum:
        return None
    figures = {"voted": overall.yes_or_no_count, "seats": overall.eligible_count}
    turnout: LazyText = Text("{voted} of {seats} voted without abstaining.", **figures)
    if rules.method is VotingMethod.VOTE:
        turnout = choose_by_unit(
            rules,
            people=Text("{voted} of {seats} members voted Yes or No.", **figures),
            organizations=Plural(
                "{voted} of {n} organisation voted Yes or No.",
                "{voted} of {n} organisations voted Yes or No.",
                voted=overall.yes_or_no_count,
                n=overall.eligible_count,
            ),
            votes=Text("{voted} of {seats} votes were Yes or No.", **figures),
        )
    return join_sentences(turnout, Text("The quorum of {n} was not met.", n=quorum))


def format_quorum_phrase(quorum: Quorum, *, counts_seats: bool = False) -> LazyText:
    """Format a quorum as a phrase, such as "more than 3/4 of the members, not counting abstentions"."""
    phrase: LazyText
    if quorum.number:
        phrase = Plural("{n} vote", "{n} votes", n=quorum.number)
    elif quorum.is_of_roll and (quorum.share or quorum.must_exceed):
        share = format_roll_quorum_phrase(Threshold(quorum.share, quorum.must_exceed))
        phrase = Text("{share}, including those who are away", share=share)
    elif counts_seats and quorum.must_exceed:
        phrase = Text("more than {share} of the seats", share=quorum.share)
    elif counts_seats:
        phrase = Text("all of the seats") if quorum.share == 1 else Text("{share} of the seats", share=quorum.share)
    elif quorum.must_exceed:
        phrase = Text("more than {share} of the members", share=quorum.share)
    else:
        phrase = Text("all of the members") if quorum.share == 1 else Text("{share} of the members", share=quorum.share)
    return Text("{share}, not counting abstentions", share=phrase) if quorum.excludes_abstentions else phrase


def format_roll_quorum_phrase(quorum: Threshold) -> LazyText:
    """Format a quorum of the whole roll as a phrase, such as "more than 1/2 of eligible voters"."""
    return format_threshold_phrase(replace(quorum, base=ThresholdBase.ELIGIBLE_VOTERS))


def describe_how_abstentions_count(rules: PollRules) -> LazyText | None:
    """Describe how abstentions count in a yes/no vote. The result is None where that does not apply."""
    if rules.method is not VotingMethod.VOTE or not (rules.threshold or rules.house_thresholds):
        return None
    return format_abstention_warning(rules) or Text("Abstentions do not count for or against.")
