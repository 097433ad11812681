"""The outcome of a multipart poll, which summarises the outcomes of its items."""

from __future__ import annotations

from collections.abc import Mapping

from bot.blocks import Tone
from bot.i18n import LazyText, Text
from bot.rendering.phrases import join_sentences
from commands.polls.domain.outcome import PollOutcome
from commands.polls.views import labels
from commands.polls.views.result import is_advisory, is_result_in_favor
from storage.polls.polls import Poll


def combine_item_outcomes(parent: Poll, outcomes: Mapping[str, PollOutcome]) -> PollOutcome:
    """Combine the outcomes of items, keyed by item number, into the outcome of their poll.

    For example: "2 of 3 items passed. Passed: items 1 and 3. Rejected: item 2."
    """
    if all(outcome.is_adopted is None for outcome in outcomes.values()):
        return _combine_undecided_outcomes(parent, outcomes)
    passed = sum(outcome.is_adopted is True for outcome in outcomes.values())
    label: LazyText = Text("{passed} of {total} items passed", passed=passed, total=len(outcomes))
    tone = Tone.FAILURE
    if common := _find_common_outcome(outcomes):
        label = common.label
        tone = common.tone
    if any(outcome.tone is Tone.WARNING for outcome in outcomes.values()):
        tone = Tone.WARNING
    elif passed:
        tone = Tone.SUCCESS
    return PollOutcome(
        label, _format_items_by_outcome(outcomes), tone, is_adopted=passed > 0, adopted_item_count=passed
    )


def _combine_undecided_outcomes(parent: Poll, outcomes: Mapping[str, PollOutcome]) -> PollOutcome:
    """Combine items of which none was adopted or rejected, and explain why nothing was decided."""
    items = _format_items_by_outcome(outcomes)
    advisory_results = [
        outcome.result
        for outcome in outcomes.values()
        if outcome.result
        and not outcome.decision_short_id
        and outcome.label != Text("Cancelled")
        and is_advisory(parent, outcome.result)
    ]
    reason: LazyText | None = Text("The result is non-binding.") if advisory_results else None
    if common := _find_common_outcome(outcomes):
        if all(outcome.explanation == common.explanation for outcome in outcomes.values()):
            reason = common.explanation
        return PollOutcome(
            common.label, join_sentences(items, reason), common.tone, is_non_binding=common.is_non_binding
        )
    if not advisory_results:
        return PollOutcome(Text("No result"), items)
    supported = sum(map(is_result_in_favor, advisory_results))
    label = Text("{passed} of {total} items supported", passed=supported, total=len(outcomes))
    return PollOutcome(label, join_sentences(items, reason), is_non_binding=True)


def _find_common_outcome(outcomes: Mapping[str, PollOutcome]) -> PollOutcome | None:
    """Return the first outcome if all have the same label."""
    first, *others = outcomes.values()
    return first if all(other.label == first.label for other in others) else None


def _format_items_by_outcome(outcomes: Mapping[str, PollOutcome]) -> LazyText:
    by_label: dict[LazyText, list[str]] = {}
    for number, outcome in outcomes.items():
        by_label.setdefault(outcome.label, []).append(number)
    if len(by_label) > 1:
        sentences = (
            Text("{word}: {items}.", word=label, items=labels.format_item_numbers(numbers, list(outcomes)))
            for label, numbers in by_label.items()
        )
        return join_sentences(*sentences)
    if len(outcomes) == 2:
        return Text("This outcome applies to both items.")
    return Text("This outcome applies to all {n} items.", n=len(outcomes))
