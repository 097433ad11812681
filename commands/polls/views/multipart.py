"""The outcome of a multipart poll, which summarises the outcomes of its items."""

from __future__ import annotations

from collections.abc import Mapping

from bot.blocks import Tone
from bot.i18n import LazyText, Text, join_and
from commands.polls.models import PollOutcome
from commands.polls.rules.item_lists import write_numbers
from commands.polls.views import labels
from commands.polls.views.result import is_advice, is_in_favour
from storage.polls.polls import PollBase


def by_parts(whole: PollBase, parts: Mapping[str, PollOutcome]) -> PollOutcome:
    """Combine the outcomes of items, keyed by item number, into the outcome of their poll.

    Examples are "2 of 3 passed. Passed: 1 and 3. Did not pass: 2." and "Passed. All 3 parts."
    """
    by_label: dict[LazyText, list[str]] = {}
    for number, outcome in parts.items():
        by_label.setdefault(outcome.word, []).append(number)
    first, adoptions = next(iter(parts.values())), [outcome.adopted for outcome in parts.values()]
    adopted = None if set(adoptions) == {None} else True in adoptions
    is_uniform = len(by_label) == 1
    all_items = Text("Both parts.") if len(parts) == 2 else Text("All {n} parts.", n=len(parts))
    reason = [
        all_items
        if is_uniform
        else Text("{word}: {parts}.", word=label, parts=join_and(*write_numbers(numbers, [*parts])))
        for label, numbers in by_label.items()
    ]
    if adopted is not None:
        label = (
            first.word
            if is_uniform
            else Text("{passed} of {parts} passed", passed=adoptions.count(True), parts=len(parts))
        )
        is_contested = any(outcome.tone is Tone.CARE for outcome in parts.values())
        tone = Tone.CARE if is_contested else Tone.DONE if adopted else first.tone if is_uniform else Tone.NOT
        return PollOutcome(label, labels.join_sentences(*reason), tone, adopted)
    advisory_results = [
        outcome.result
        for outcome in parts.values()
        if outcome.result
        and not outcome.decision
        and outcome.word != Text("Cancelled")
        and is_advice(whole, outcome.result)
    ]
    if is_uniform:
        # If nothing was decided, explain why.
        is_shared = len({outcome.text for outcome in parts.values()}) == 1
        explanation = (first.text,) if is_shared else (Text("This is advice."),) if advisory_results else ()
        return PollOutcome(first.word, labels.join_sentences(*reason, *explanation), first.tone)
    if not advisory_results:
        return PollOutcome(Text("No result"), labels.join_sentences(*reason))
    label = Text(
        "{passed} of {parts} in favour", passed=sum(map(is_in_favour, advisory_results)), parts=len(parts)
    )
    return PollOutcome(label, labels.join_sentences(*reason, Text("This is advice.")))
