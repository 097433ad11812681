"""The window in which somebody votes on some parts: in a browser a menu for each part, in a chat the parts for each
answer."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from typing import Final

from bot.boundary import Field, Form, Input, Suggestion
from bot.daily import MAILED
from bot.feature import Call
from bot.parse.forms import MOST_FIELDS, MOST_SUGGESTIONS
from bot.parse.tokenizer import join_list
from bot.text import Plural, Text, Words, verbatim
from commands.poll.rules.ballots import choices
from commands.poll.rules.grades import INTEREST
from commands.poll.rules.methods import OBJECT, Method
from commands.poll.rules.part_lists import write_numbers
from commands.poll.rules.scores import marks_of
from commands.poll.rules.terms import read_rules
from commands.poll.views import words
from commands.poll.views.parts import part_label
from storage.polls import parts, polls
from storage.polls.polls import Poll
from storage.session import Session

Answers = list[tuple[str, Words]]
"""What can be said of a part, with its words."""
_LONGEST: Final = 500
"""Characters in which somebody names parts."""


def choosing(call: Call[Session], whole: Poll, form: Form) -> Form:
    """Filled in with their votes."""
    assert whole.place is not None, "it was checked"
    every, rules = polls.parts(call.tx, whole.id), read_rules(whole.rules)
    votes = parts.own_votes(call.tx, whole.id, whole.place.seat_id, whole.place.number)
    own = {each.part: each.choice or "" for each in votes}
    answers = [(answer, words.label((), answer)) for answer in choices(rules) if answer != OBJECT]
    if rules.method is Method.SCORE:
        own = {
            part: str(marks_of(Method.SCORE, choice).get("#1", 0)) if choice else ""
            for part, choice in own.items()
        }
        points = [(str(number), Plural("{n} point", "{n} points", n=number)) for number in range(5, -1, -1)]
        answers = [*points, (INTEREST, Text("I have an interest in it"))]
    open_parts = [part for part in every if part.part in own]
    shown = _by_part if call.account.platform == MAILED else _by_answer
    fields = tuple(shown(open_parts, own, answers))
    fault = next((field.fault for field in form.fields if field.name == "choice"), None)
    fields = (replace(fields[0], fault=fault), *fields[1:])
    return replace(form, title=Text("Vote"), question=verbatim(whole.question), fields=fields, faults=())


def _by_part(every: Iterable[Poll], own: dict[str, str], answers: Answers) -> Iterable[Field]:
    for part in every:
        offered = tuple(Suggestion(f"{part.part}={answer}", label) for answer, label in answers)
        value = f"{part.part}={own[part.part]}" if own[part.part] else ""
        yield Field(f"choice {part.part}", part_label(part), Input.MENU, value=value, choices=offered)


def _by_answer(every: list[Poll], own: dict[str, str], answers: Answers) -> Iterable[Field]:
    numbers = [part.part for part in every]
    for answer, label in answers[:MOST_FIELDS]:
        chosen = [number for number in numbers if own[number] == answer]
        name = f"choice {answer} points=" if answer.isdecimal() else f"choice {answer}="
        if len(every) < MOST_SUGGESTIONS:
            offered = tuple(Suggestion(part.part, part_label(part)) for part in every)
            yield Field(name, label, Input.SEVERAL, value=join_list(chosen), choices=offered)
        else:
            hint = Text("Numbers of parts, such as 2, 5, 12 to 15.")
            value = ", ".join(write_numbers(chosen, numbers))
            yield Field(name, label, Input.TEXT, hint=hint, value=value, most=_LONGEST)
