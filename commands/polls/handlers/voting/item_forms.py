"""The window in which somebody votes on some parts: a menu for each part, or in a chat the parts for each answer.
Grades have a menu for each part in a chat, too, page by page."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from typing import Final

from bot.errors import permission_denied
from bot.framework.context import CommandContext
from bot.framework.form_limits import MAX_FIELDS, MOST_SUGGESTIONS
from bot.i18n import LazyText, Plural, Text, verbatim
from bot.models.arguments import join_list
from bot.models.interactions import FieldType, Form, FormField, Suggestion
from commands.polls.handlers.voting.item_votes import must_be_free_to_grade
from commands.polls.rules.ballots import list_choices
from commands.polls.rules.grades import INTEREST
from commands.polls.rules.item_lists import write_numbers
from commands.polls.rules.methods import OBJECT, VotingMethod
from commands.polls.rules.poll_rules import load_rules
from commands.polls.rules.scores import parse_scores
from commands.polls.views import labels
from commands.polls.views.items import part_label
from storage.polls import parts, polls
from storage.polls.polls import Poll
from storage.session import UnitOfWork

Answers = list[tuple[str, LazyText]]
"""What can be said of a part, with its words."""
_LONGEST: Final = 500
"""Characters in which somebody names parts."""
_LABEL: Final = 38
"""Characters of a title that Discord shows in a label, beside its number. A longer one stands below it."""


def choosing(ctx: CommandContext[UnitOfWork], whole: Poll, form: Form, first: int | None) -> Form:
    """Filled in with their votes. `first`: the place of the first part on a page. None: the first without a grade."""
    assert whole.place is not None, "the caller's eligibility was checked"
    every, rules = polls.list_items(ctx.tx, whole.id), load_rules(whole.rules)
    votes = parts.own_votes(ctx.tx, whole.id, whole.place.seat_id, whole.place.number)
    conflicted = must_be_free_to_grade(ctx.tx, whole, whole.place)
    own = {each.part: each.choice or "" for each in votes if each.part not in conflicted}
    answers = [
        (answer, labels.format_button_label((), answer)) for answer in list_choices(rules) if answer != OBJECT
    ]
    if rules.method is VotingMethod.SCORE:
        own = {
            part: str(parse_scores(VotingMethod.SCORE, choice).get("#1", 0)) if choice else ""
            for part, choice in own.items()
        }
        points = [(str(number), Plural("{n} point", "{n} points", n=number)) for number in range(5, -1, -1)]
        answers = [*points, (INTEREST, Text("I have an interest in it"))]
    open_parts = [part for part in every if part.part in own]
    if not open_parts:
        raise permission_denied(Text("With an interest in a proposal, you do not grade it."))
    is_chat = not ctx.tx.capabilities.get(ctx.account).has_pages
    if is_chat and whole.is_graded and len(open_parts) > MAX_FIELDS:
        first = first or next((place for place, part in enumerate(open_parts, 1) if not own[part.part]), 1)
        open_parts = open_parts[min(first, len(open_parts)) - 1 :][:MAX_FIELDS]
    if is_chat and not whole.is_graded:
        fields = tuple(_by_answer(open_parts, own, answers))
    else:
        fields = tuple(_by_part(open_parts, own, answers, is_chat=is_chat))
    fault = next((field.fault for field in form.fields if field.name == "choice"), None)
    fields = (replace(fields[0], fault=fault), *fields[1:])
    return replace(
        form,
        title=Text("Give points") if whole.is_graded else Text("Vote"),
        question=verbatim(whole.question),
        fields=fields,
        faults=(),
    )


def _by_part(
    every: Iterable[Poll], own: dict[str, str], answers: Answers, *, is_chat: bool
) -> Iterable[FormField]:
    for part in every:
        offered = tuple(Suggestion(f"{part.part}={answer}", label) for answer, label in answers)
        value = f"{part.part}={own[part.part]}" if own[part.part] else ""
        hint = verbatim(part.question) if is_chat and len(part.question) > _LABEL else None
        yield FormField(
            f"choice {part.part}", part_label(part), FieldType.MENU, hint=hint, value=value, choices=offered
        )


def _by_answer(every: list[Poll], own: dict[str, str], answers: Answers) -> Iterable[FormField]:
    numbers = [part.part for part in every]
    for answer, label in answers[:MAX_FIELDS]:
        chosen = [number for number in numbers if own[number] == answer]
        name = f"choice {answer}="
        if len(every) < MOST_SUGGESTIONS:
            offered = tuple(Suggestion(part.part, part_label(part)) for part in every)
            yield FormField(name, label, FieldType.SEVERAL, value=join_list(chosen), choices=offered)
        else:
            hint = Text("Numbers of parts, such as 2, 5, 12 to 15.")
            value = ", ".join(write_numbers(chosen, numbers))
            yield FormField(name, label, FieldType.TEXT, hint=hint, value=value, most=_LONGEST)
