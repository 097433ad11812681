"""The ballot form of a multipart poll.

On the web it has a menu for each item, and in a chat a list of items for each choice. A scored poll has a
menu for each item in a chat too, on several pages.
"""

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
"""The choices that an item offers, each with its label."""
_LONGEST: Final = 500
_LABEL: Final = 38
"""The characters of a title that Discord shows beside an item's number. A longer title is repeated below."""


def choosing(ctx: CommandContext[UnitOfWork], whole: Poll, form: Form, first: int | None) -> Form:
    """Build the ballot for a multipart poll, prefilled with the caller's votes.

    `first_position` is the position of the first item on a page of scores. None starts at the first item
    without a score.
    """
    assert whole.place is not None, "the caller's eligibility was checked"
    items, rules = polls.list_items(ctx.tx, whole.id), load_rules(whole.rules)
    votes = parts.own_votes(ctx.tx, whole.id, whole.place.seat_id, whole.place.number)
    conflicted = must_be_free_to_grade(ctx.tx, whole, whole.place)
    current = {vote.part: vote.choice or "" for vote in votes if vote.part not in conflicted}
    choices = [
        (choice, labels.format_button_label((), choice)) for choice in list_choices(rules) if choice != OBJECT
    ]
    if rules.method is VotingMethod.SCORE:
        current = {
            item: str(parse_scores(VotingMethod.SCORE, choice).get("#1", 0)) if choice else ""
            for item, choice in current.items()
        }
        points = [(str(number), Plural("{n} point", "{n} points", n=number)) for number in range(5, -1, -1)]
        choices = [*points, (INTEREST, Text("I have an interest in it"))]
    open_items = [item for item in items if item.part in current]
    if not open_items:
        raise permission_denied(Text("With an interest in a proposal, you do not grade it."))
    is_chat = not ctx.tx.capabilities.get(ctx.account).has_pages
    if is_chat and whole.is_graded and len(open_items) > MAX_FIELDS:
        first = first or next(
            (position for position, item in enumerate(open_items, 1) if not current[item.part]), 1
        )
        open_items = open_items[min(first, len(open_items)) - 1 :][:MAX_FIELDS]
    if is_chat and not whole.is_graded:
        fields = tuple(_by_answer(open_items, current, choices))
    else:
        fields = tuple(_by_part(open_items, current, choices, is_chat=is_chat))
    error = next((field.fault for field in form.fields if field.name == "choice"), None)
    fields = (replace(fields[0], fault=error), *fields[1:])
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
    for item in every:
        suggestions = tuple(Suggestion(f"{item.part}={choice}", label) for choice, label in answers)
        value = f"{item.part}={own[item.part]}" if own[item.part] else ""
        hint = verbatim(item.question) if is_chat and len(item.question) > _LABEL else None
        yield FormField(
            f"choice {item.part}",
            part_label(item),
            FieldType.MENU,
            hint=hint,
            value=value,
            choices=suggestions,
        )


def _by_answer(every: list[Poll], own: dict[str, str], answers: Answers) -> Iterable[FormField]:
    numbers = [item.part for item in every]
    for choice, label in answers[:MAX_FIELDS]:
        chosen = [number for number in numbers if own[number] == choice]
        name = f"choice {choice}="
        if len(every) < MOST_SUGGESTIONS:
            suggestions = tuple(Suggestion(item.part, part_label(item)) for item in every)
            yield FormField(name, label, FieldType.SEVERAL, value=join_list(chosen), choices=suggestions)
        else:
            hint = Text("Numbers of parts, such as 2, 5, 12 to 15.")
            value = ", ".join(write_numbers(chosen, numbers))
            yield FormField(name, label, FieldType.TEXT, hint=hint, value=value, most=_LONGEST)
