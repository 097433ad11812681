"""The sentences with which a result names the shares of votes that it needed."""

from __future__ import annotations

from dataclasses import replace

from bot.domain.polls.poll_rules import PollRules
from bot.domain.polls.results import PollResult
from bot.domain.polls.thresholds import MAJORITY, Threshold, ThresholdBase
from bot.domain.polls.verdict import ResultReason
from bot.i18n import LazyText, Text
from bot.rendering.phrases import join_sentences
from commands.polls.views.decision_rule import SMALL_GROUPS_ARE_POOLED, format_house_thresholds, format_short_threshold

_ENOUGH_SUPPORT = (ResultReason.PASSED, ResultReason.NO_OPEN_OBJECTION, ResultReason.MOST_VOTES)
_TOO_LITTLE_SUPPORT = (
    ResultReason.REJECTED,
    ResultReason.BELOW_THRESHOLD,
    ResultReason.LEADER_BELOW_THRESHOLD,
    ResultReason.GROUPS_AGAINST,
    ResultReason.INSUFFICIENT_SUPPORT,
    ResultReason.NONE_APPROVED,
)


def format_required_shares(rules: PollRules, result: PollResult) -> LazyText | None:
    """Say which shares a closed poll needed: "It needed two thirds in each stakeholder group that took a side".

    Return None if simple majorities were enough, or if something else decided, such as a quorum or an objection.
    `result` is what the reader may see, so the sentences cannot reveal which share a secret ballot missed.
    """
    if result.verdict.reason not in (*_ENOUGH_SUPPORT, *_TOO_LITTLE_SUPPORT):
        return None
    if not any(any(row.stakeholder_names) for row in result.stakeholder_rows):
        rules = replace(rules, stakeholder_threshold=None)
    overall = _find_overall_threshold(rules, result)
    if not rules.house_thresholds and {overall, rules.stakeholder_threshold} <= {None, MAJORITY}:
        return None
    sentences: list[LazyText] = []
    if rules.house_thresholds:
        sentences.append(Text("It needed {share}.", share=format_house_thresholds(rules.house_thresholds)))
    if rules.stakeholder_threshold:
        sentences.append(_format_group_share(rules.stakeholder_threshold))
    if overall and (sentences or result.verdict.reason is ResultReason.NO_OPEN_OBJECTION):
        sentences.append(Text("It also needed {share} overall.", share=_format_share(overall)))
    elif overall and rules.method.has_custom_options:
        sentences.append(format_winning_share(overall))
    elif overall:
        sentences.append(Text("It needed {share}.", share=_format_share(overall)))
    if rules.stakeholder_threshold and rules.is_secret:  # Otherwise, readers would infer a small group's votes.
        sentences.append(SMALL_GROUPS_ARE_POOLED)
    return join_sentences(*sentences)


def format_winning_share(threshold: Threshold) -> LazyText:
    """Say which share an option or a candidate needed."""
    return Text("A winner needed {share}.", share=_format_share(threshold))


def _find_overall_threshold(rules: PollRules, result: PollResult) -> Threshold | None:
    """Return the overall threshold, unless it would be blamed wrongly or follows from that of each group."""
    reason = result.verdict.reason
    if rules.threshold is None or (reason in _TOO_LITTLE_SUPPORT and result.overall_row.meets_threshold):
        return None
    by_group = rules.stakeholder_threshold
    have_groups_decided = reason in (*_ENOUGH_SUPPORT, ResultReason.GROUPS_AGAINST)
    if by_group and have_groups_decided and by_group.is_at_least_as_strict_as(rules.threshold):
        return None
    return rules.threshold


def _format_group_share(threshold: Threshold) -> LazyText:
    """Name the stakeholder groups that are tested, which are those with anybody in the threshold's base."""
    share = _format_share(threshold)
    match threshold.base:
        case ThresholdBase.ELIGIBLE_VOTERS:
            return Text("It needed {share} in every stakeholder group.", share=share)
        case ThresholdBase.ALL_BALLOTS:
            return Text("It needed {share} in each stakeholder group that voted.", share=share)
        case ThresholdBase.FOR_AND_AGAINST:
            return Text("It needed {share} in each stakeholder group that took a side.", share=share)


def _format_share(threshold: Threshold) -> LazyText:
    if threshold.fraction == 1 and threshold.base is ThresholdBase.FOR_AND_AGAINST:
        return Text("a unanimous vote")  # "It needed no votes against" can be read in two ways.
    return format_short_threshold(threshold)
