"""The sentences with which a result names the shares of votes that it needed."""

from bot.domain.polls.poll_rules import PollRules
from bot.domain.polls.results import PollResult
from bot.domain.polls.thresholds import MAJORITY, Threshold, ThresholdBase
from bot.domain.polls.verdict import ResultReason
from bot.i18n import LazyText, Text
from bot.rendering.phrases import join_sentences
from commands.polls.domain.disclosure import MIN_VOTES_FOR_ANONYMITY
from commands.polls.views.decision_rule import SMALL_GROUPS_ARE_POOLED, format_house_thresholds, format_short_threshold

_ENOUGH_SUPPORT = (ResultReason.PASSED, ResultReason.NO_OPEN_OBJECTION, ResultReason.MOST_VOTES)
_GROUP_MAY_HAVE_FAILED = (ResultReason.GROUPS_AGAINST, ResultReason.INSUFFICIENT_SUPPORT, ResultReason.NONE_APPROVED)
_TOO_LITTLE_SUPPORT = (
    ResultReason.REJECTED,
    ResultReason.BELOW_THRESHOLD,
    ResultReason.LEADER_BELOW_THRESHOLD,
    *_GROUP_MAY_HAVE_FAILED,
)


def format_required_shares(rules: PollRules, result: PollResult) -> LazyText | None:
    """Say which shares a closed poll needed: "It needed two thirds in each stakeholder group that took a side".

    Return None if simple majorities were enough, or if something else decided, such as a quorum or an objection.
    `result` is what the reader may see, so the sentences cannot reveal which share a secret ballot missed.
    """
    if result.verdict.reason is ResultReason.TIE:
        return _format_tied_share(rules.threshold, result)
    if result.verdict.reason not in (*_ENOUGH_SUPPORT, *_TOO_LITTLE_SUPPORT):
        return None
    by_group = _find_group_threshold(rules, result)
    overall = _find_overall_threshold(rules, result, by_group)
    if not rules.house_thresholds and {overall, by_group} <= {None, MAJORITY}:
        return None
    sentences: list[LazyText] = []
    if rules.house_thresholds:
        sentences.append(Text("It needed {share}.", share=format_house_thresholds(rules.house_thresholds)))
    if by_group:
        sentences.append(_format_group_share(by_group))
    if overall and (sentences or result.verdict.reason is ResultReason.NO_OPEN_OBJECTION):
        sentences.append(Text("It also needed {share} overall.", share=_format_share(overall)))
    elif overall and rules.method.has_custom_options:
        sentences.append(_format_winning_share(overall))
    elif overall:
        sentences.append(Text("It needed {share}.", share=_format_share(overall)))
    if by_group and rules.is_secret and _may_have_small_group(result):
        sentences.append(SMALL_GROUPS_ARE_POOLED)  # Otherwise, readers would infer that group's votes.
    return join_sentences(*sentences)


def do_leaders_miss_threshold(threshold: Threshold, result: PollResult) -> bool:
    """Return whether tied options have too few votes to win. It is false if their totals are withheld."""
    _, votes = result.verdict.option_totals[0]
    if votes is None:
        return False
    return votes < threshold.count_required_votes(result.overall_row.count_threshold_base(threshold.base))


def _format_tied_share(threshold: Threshold | None, result: PollResult) -> LazyText | None:
    if threshold and threshold != MAJORITY and do_leaders_miss_threshold(threshold, result):
        return _format_winning_share(threshold)
    return None


def _format_winning_share(threshold: Threshold) -> LazyText:
    return Text("A winner needed {share}.", share=_format_share(threshold))


def _may_have_small_group(result: PollResult) -> bool:
    return any(row.combined_names or 0 < row.voted_count < MIN_VOTES_FOR_ANONYMITY for row in result.stakeholder_rows)


def _find_group_threshold(rules: PollRules, result: PollResult) -> Threshold | None:
    """Return the threshold of each stakeholder group, unless it is a simple majority that they are known to have."""
    if not any(any(row.stakeholder_names) for row in result.stakeholder_rows):
        return None
    # In an uncontested election, one candidate can win while a group rejects another.
    may_have_failed = rules.is_uncontested_election or result.verdict.reason in _GROUP_MAY_HAVE_FAILED
    if rules.stakeholder_threshold == MAJORITY and not may_have_failed:
        return None
    return rules.stakeholder_threshold


def _find_overall_threshold(rules: PollRules, result: PollResult, by_group: Threshold | None) -> Threshold | None:
    """Return the overall threshold, unless it would be blamed wrongly or follows from that of each group."""
    reason = result.verdict.reason
    if rules.threshold is None or (reason in _TOO_LITTLE_SUPPORT and result.overall_row.meets_threshold):
        return None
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
