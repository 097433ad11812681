"""The outcome of a whole. It says what became of its parts, and nothing else."""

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
    """ "2 of 3 passed. Passed: 1 and 3. Did not pass: 2.", or "Passed. All 3 parts.". `parts`: by their numbers."""
    by_word: dict[LazyText, list[str]] = {}
    for number, part in parts.items():
        by_word.setdefault(part.word, []).append(number)
    first, answers = next(iter(parts.values())), [part.adopted for part in parts.values()]
    adopted = None if set(answers) == {None} else True in answers
    is_alike = len(by_word) == 1
    every = Text("Both parts.") if len(parts) == 2 else Text("All {n} parts.", n=len(parts))
    reason = [
        every
        if is_alike
        else Text("{word}: {parts}.", word=word, parts=join_and(*write_numbers(numbers, [*parts])))
        for word, numbers in by_word.items()
    ]
    if adopted is not None:
        word = (
            first.word
            if is_alike
            else Text("{passed} of {parts} passed", passed=answers.count(True), parts=len(parts))
        )
        is_contested = any(part.tone is Tone.CARE for part in parts.values())
        tone = Tone.CARE if is_contested else Tone.DONE if adopted else first.tone if is_alike else Tone.NOT
        return PollOutcome(word, labels.join_sentences(*reason), tone, adopted)
    advised = [
        part.result
        for part in parts.values()
        if part.result
        and not part.decision
        and part.word != Text("Cancelled")
        and is_advice(whole, part.result)
    ]
    if is_alike:
        # Where nothing was decided, people want to know why.
        is_shared = len({part.text for part in parts.values()}) == 1
        more = (first.text,) if is_shared else (Text("This is advice."),) if advised else ()
        return PollOutcome(first.word, labels.join_sentences(*reason, *more), first.tone)
    if not advised:
        return PollOutcome(Text("No result"), labels.join_sentences(*reason))
    word = Text("{passed} of {parts} in favour", passed=sum(map(is_in_favour, advised)), parts=len(parts))
    return PollOutcome(word, labels.join_sentences(*reason, Text("This is advice.")))
