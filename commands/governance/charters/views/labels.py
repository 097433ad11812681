"""Labels and value formatters for the settings of a charter."""

from collections.abc import Callable, Sequence
from functools import partial
from typing import Any, Final

from bot.domain.charter_values import TWO_VOTERS, AppealStage, QuorumRule, format_duration
from bot.domain.charters import NOT_INHERITED, PollPolicy
from bot.domain.polls.poll_rules import PollRules
from bot.domain.polls.thresholds import ThresholdBase
from bot.i18n import Code, LazyText, Plural, Text, TextArg, join_and
from bot.rendering.phrases import format_appeal_deciding_body
from commands.polls.selectors import group_rules


def _format_number(value: Any) -> LazyText:
    return Text("{number}", number=value)


def _format_code(value: str) -> LazyText:
    return Text("{value}", value=Code(value))


def _make_list_formatter(format_value: Callable[[Any], TextArg]) -> Callable[[Sequence[Any]], LazyText]:
    return lambda values: Text("{names}", names=join_and(*map(format_value, values)))


def _format_appeal_stage(stage: AppealStage) -> LazyText:
    text: LazyText = Text("{body}", body=stage.deciding_body or format_appeal_deciding_body(""))
    if stage.min_supporters > 1:
        text = Text("{step} (an appeal requires {people} supporters)", step=text, people=stage.min_supporters)
    return (
        Text("{step}, time limit: {time}", step=text, time=format_duration(stage.time_limit))
        if stage.time_limit
        else text
    )


def format_turnout_of_seats(rule: QuorumRule) -> LazyText:
    """Format a rule as `format_turnout_rule` does, for a group whose votes belong to organisations."""
    if not rule.required_share_of_members:
        return format_turnout_rule(rule)
    share = Text("{share} of the seats", share=rule.required_share_of_members)
    if rule.time_until_reduced_quorum is None:
        return share
    time = format_duration(rule.time_until_reduced_quorum)
    if rule.reduced_quorum:
        return Text(
            "{share}, but at least {n}. In a poll that is open for at least {time}, not counting weekends, it is {n}",
            share=share,
            n=rule.reduced_quorum,
            time=time,
        )
    return Text(
        "{share}. In a poll that is open for at least {time}, not counting weekends, it can be lower",
        share=share,
        time=time,
    )


def format_turnout_rule(rule: QuorumRule) -> LazyText:
    """Format a charter's rule for the decision quorum, for a group of any size."""
    if not rule.required_share_of_members:
        return Plural("{n} vote", "{n} votes", n=rule.reduced_quorum)
    if rule.time_until_reduced_quorum is None:
        return Text("{share} of the members", share=rule.required_share_of_members)
    if rule.reduced_quorum:
        return Text(
            "{share} of the members, but at least {n}. In a poll that is open for at least {time}, not counting"
            " weekends, it is {n}",
            share=rule.required_share_of_members,
            n=rule.reduced_quorum,
            time=format_duration(rule.time_until_reduced_quorum),
        )
    return Text(
        "{share} of the members. In a poll that is open for at least {time}, not counting weekends, it can be lower",
        share=rule.required_share_of_members,
        time=format_duration(rule.time_until_reduced_quorum),
    )


def list_shown_settings(policy: PollPolicy) -> dict[str, Any]:
    """Return the settings that a policy specifies, without those that only follow from its threshold or quorum."""
    implied = (NOT_INHERITED, TWO_VOTERS if policy.quorum else None)
    return {name: value for name, value in policy.get_specified_settings().items() if value not in implied}


def describe_silence_and_abstention(policy: PollPolicy) -> tuple[tuple[LazyText, LazyText], ...]:
    """Say how a policy's first method and its thresholds count those who take no side, as labels with values."""
    rules = PollRules.from_json(policy.to_rule_values(policy.methods[0]))
    thresholds = rules.threshold, rules.stakeholder_threshold, *rules.house_thresholds.thresholds
    bases = {threshold.base for threshold in thresholds if threshold}
    silence = Text("has no effect on the result")
    abstention = Text("counts towards the quorum only")
    if any(quorum.excludes_abstentions for quorum in rules.quorums):
        abstention = silence
    if rules.method.traits.is_blocked_by_objection:
        abstention = Text("does not count as an objection")
        silence = Text("counts as agreement, but never towards a quorum") if rules.silence_is_assent else abstention
    if bases - {ThresholdBase.FOR_AND_AGAINST}:
        abstention = Text("counts as a vote against")
    if ThresholdBase.ELIGIBLE_VOTERS in bases:
        silence = abstention
    return (Text("If a member does not respond"), silence), (Text("Abstain"), abstention)


_YES = Text("yes")
_NO = Text("no")
_VISIBILITY: Final = {
    "open": Text("voters’ names are visible immediately"),
    "after": Text("voters’ names are visible after the poll closes"),
    "secret": Text("secret", context="votes"),
}
_OPENERS: Final = {"member": Text("any member"), "facilitator": Text("facilitators")}
_BINDING: Final = {True: _YES, False: Text("no, a facilitator determines the outcome")}
SettingNameLabelAndFormatter = tuple[str, Text, Callable[[Any], LazyText]]
CHARTER_SETTING_LABELS_AND_FORMATTERS: Final[tuple[SettingNameLabelAndFormatter, ...]] = (
    ("methods", Text("Voting methods"), _make_list_formatter(group_rules.format_method)),
    ("binding", Text("Poll results are binding"), _BINDING.__getitem__),
    ("default_duration", Text("Default voting period"), format_duration),
    ("min_duration", Text("Minimum voting period"), format_duration),
    ("fixed_deadline", Text("Late objections extend the deadline"), lambda value: _NO if value else _YES),
    ("quick_polls", Text("Polls with options are quick polls by default"), lambda value: _YES if value else _NO),
    ("secret_quick_polls", Text("Quick polls are secret by default"), lambda value: _YES if value else _NO),
    ("last_call", Text("Last call for silent stakeholder groups"), lambda value: _YES if value else _NO),
    ("visibility", Text("Votes"), _VISIBILITY.__getitem__),
    ("proposer_role", Text("Who can open a poll"), _OPENERS.__getitem__),
    ("threshold", Text("Threshold to pass"), group_rules.format_charter_threshold),
    ("quorum", Text("Quorum"), group_rules.format_charter_quorum),
    ("decision_quorum", Text("Quorum for decisions"), format_turnout_rule),
    ("group_threshold", Text("Threshold in each stakeholder group"), group_rules.format_charter_threshold),
    ("group_quorum", Text("Quorum in each stakeholder group"), _format_number),
    ("groups", Text("Stakeholder groups that must vote"), _format_number),
    ("represented_groups", Text("Stakeholder groups that must be represented"), _format_number),
    ("affiliation_cap", Text("Maximum votes per organisation"), _format_number),
    ("tally_method", Text("Counting method for ranked ballots"), _format_code),
    ("min_votes_for", Text("Minimum votes in favour"), _format_number),
    ("max_share_abstaining", Text("Maximum share of abstentions"), _format_number),
    ("roll_quorum", Text("Quorum of the full membership"), group_rules.format_roll_quorum),
    ("houses", Text("Threshold in each voting house"), group_rules.format_charter_houses),
    ("designations", Text("Consensus levels"), _make_list_formatter(str)),
    ("proposer_determines", Text("Proposer can determine the outcome"), lambda value: _YES if value else _NO),
    ("challenge_period", Text("Time limit for challenges"), format_duration),
    ("appeal_stages", Text("Appeal stages"), _make_list_formatter(_format_appeal_stage)),
)
"""The name, label and formatter of each setting, in display order."""
_FORMATTERS_FOR_SEATS: Final[dict[str, Callable[[Any], LazyText]]] = {
    "quorum": partial(group_rules.format_charter_quorum, counts_seats=True),
    "decision_quorum": format_turnout_of_seats,
}


def list_setting_formatters(policy: PollPolicy) -> list[SettingNameLabelAndFormatter]:
    """List the labels and formatters for a policy. Under a cap, its quorums are of seats."""
    for_seats = _FORMATTERS_FOR_SEATS if policy.affiliation_cap else {}
    return [(name, label, for_seats.get(name, usual)) for name, label, usual in CHARTER_SETTING_LABELS_AND_FORMATTERS]
