"""The ballot form of each voting method, prefilled with the voter's previous choice."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Any, Final

from bot.blocks import Block, ButtonRow, Paragraph
from bot.dates.timezones import get_timezone
from bot.framework.context import CommandContext
from bot.framework.form_limits import MAX_FIELDS, MOST_TICKS
from bot.i18n import LazyText, Text, TimezoneCity, verbatim
from bot.models.arguments import join_list, split_list
from bot.models.interactions import FieldType, Form, FormField, RequestSource, Suggestion, list_field_params
from commands.polls.commands import REASON
from commands.polls.handlers.voting import item_forms
from commands.polls.rules import methods
from commands.polls.rules.ballots import list_choices, picks, split_vote
from commands.polls.rules.methods import VotingMethod
from commands.polls.rules.poll_rules import load_rules
from commands.polls.rules.rankings import tiers_of
from commands.polls.rules.scores import LEVELS, NONE, parse_scores, stored_marks
from commands.polls.rules.time_slots import is_day, is_unsocial, moment
from commands.polls.views import labels
from commands.polls.views.card import ASKS
from commands.polls.views.elections import NONE_OF_THEM
from storage import elections
from storage.elections import Candidate
from storage.polls import secret_ballots
from storage.polls.polls import Poll
from storage.polls.states import Reasons, Visibility
from storage.session import UnitOfWork

_MOST_RADIO: Final = 5
"""More choices than this are shown as a menu."""
_ABOUT: Final = 75
"""Slack's limit for the description below a choice."""
_EMPTY: Final = Text("You chose nothing, so nothing was saved. Choose at least one answer.")
_PLACES: Final = (
    Text("First choice"),
    Text("Second choice"),
    Text("Third choice"),
    Text("Fourth choice"),
    Text("Fifth choice"),
)


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Build the next step of a vote: choosing the poll, then the choice, then the reason."""
    poll: Poll | None = known.get("poll")
    if poll is None:
        return replace(form, question=Text("Which poll do you mean?"))
    form = replace(form, kept=(("poll", poll.short),))
    if ctx.request.source is RequestSource.FORM and ctx.request.given.get("choice") == "":
        form = form.map_fields(
            lambda form_field: (
                replace(form_field, fault=_EMPTY) if form_field.name == "choice" else form_field
            )
        )
    if poll.parts:
        return item_forms.choosing(ctx, poll, form, known.get("place"))
    by_name = {list_field_params(field.name)[0]: field for field in form.fields}
    chosen = own_choice(ctx, poll)
    if "choice" not in by_name:
        return _reason_window(poll, known["choice"], chosen, form)
    raw, draft_reason = by_name["choice"].value, ""
    if raw:
        # What was typed replaces the previous vote.
        chosen, draft_reason = split_vote(load_rules(poll.rules), poll.options, raw)
    position = min(known.get("place") or 1, len(poll.options))
    fields = _answers(ctx, poll, chosen, position)
    if _has_pages(ctx, poll):
        form = replace(form, carries=(("place", str(position)),))
        draft_reason = draft_reason or (poll.place.reason if poll.place else "")
    if poll.options and (candidates := elections.list_candidates_for_poll(ctx.tx, poll)):
        fields = tuple(_with_statements(field, candidates) for field in fields)
    if "reason" in by_name and poll.visibility != Visibility.SECRET:
        needs_reason = poll.reasons == Reasons.REQUIRED
        if needs_reason or poll.method not in ASKS:
            reason = by_name["reason"].value or draft_reason
            fields = (*fields, replace(_reason(poll, Text("Why?")), required=needs_reason, value=reason))
    error = by_name["choice"].fault
    if error is not None and ctx.request.source is not RequestSource.PRESS:
        fields = (replace(fields[0], fault=error), *fields[1:])
    title = ASKS[VotingMethod(poll.method)][1] if poll.method in ASKS else Text("Vote")
    return replace(form, title=title, question=verbatim(poll.question), fields=fields, faults=())


def _with_statements(field: FormField, candidates: Sequence[Candidate]) -> FormField:
    """Limit a field to the remaining candidates, and describe each with the start of their statement."""
    statements = {
        f"#{candidate.option}": " ".join(candidate.statement.split())
        for candidate in candidates
        if candidate.stands
    }
    excerpts = {
        pick: text if len(text) <= _ABOUT else f"{text[: _ABOUT - 1]}…" for pick, text in statements.items()
    }
    excerpts[methods.NO] = ""
    suggestions = tuple(
        replace(
            suggestion, about=verbatim(excerpts[suggestion.value]) if excerpts[suggestion.value] else None
        )
        for suggestion in field.choices
        if suggestion.value in excerpts
    )
    chosen = join_list(pick for pick in picks(field.value) if pick in excerpts)
    return replace(field, choices=suggestions, value=chosen) if suggestions else field


def own_choice(ctx: CommandContext[UnitOfWork], poll: Poll) -> str:
    """Return the caller's choice, or "" if they have not voted on the current text or it cannot be shown."""
    if poll.place is None or poll.unconfirmed:
        return ""
    if poll.place.voted_secretly:
        return secret_ballots.read_own_choice(ctx.tx, poll.id, poll.place.seat_id, ctx.auth)
    return poll.place.choice or ""


# The reason


def _reason_window(poll: Poll, typed: str, chosen: str, form: Form) -> Form:
    choice = chosen if typed == AS_BEFORE else typed
    if poll.method in ASKS or not choice:
        label = Text("Why do you vote so?")
    else:
        label = Text("Why do you vote {choice}?", choice=labels.format_choice(poll.options, choice))
    field = _reason(poll, label)
    if poll.place is not None and choice == poll.place.choice:
        field = replace(field, value=poll.place.reason)
    field = replace(field, required=any(form_field.fault is not None for form_field in form.fields))
    title, kept = Text("Add a reason"), (*form.kept, *((("choice", choice),) if choice else ()))
    return replace(
        form, title=title, question=None, submit=Text("Save"), fields=(field,), faults=(), kept=kept
    )


AS_BEFORE: Final = "="
"""The choice on a button that changes only the reason."""


def _reason(poll: Poll, label: Text) -> FormField:
    if poll.visibility == Visibility.OPEN:
        hint = Text("Shown with your name at once.")
    else:
        hint = Text("Shown with your name after the poll closes.")
    return FormField("reason", label, FieldType.LONG, hint=hint, most=REASON)


# The choice


def _answers(ctx: CommandContext[UnitOfWork], poll: Poll, chosen: str, place: int) -> tuple[FormField, ...]:
    method = VotingMethod(poll.method)
    max_fields = _room(poll)
    match method.traits.form:
        case methods.BallotType.OPTIONS:
            suggestions = _offered(poll)
            if load_rules(poll.rules).confirms:
                suggestions += (Suggestion(methods.NO, NONE_OF_THEM),)
            return (_ticks("choice", Text("Your answers"), suggestions, picks(chosen), required=True),)
        case methods.BallotType.RANKING:
            return tuple(_ranks(poll, chosen, place, max_fields))
        case methods.BallotType.MARKS if method is VotingMethod.AVAILABILITY:
            return _times(poll, chosen, ctx.locale.zone)
        case methods.BallotType.MARKS if _has_pages(ctx, poll):
            return tuple(_marks_by_answer(poll, chosen))[place - 1 :][:max_fields]
        case methods.BallotType.MARKS if method is VotingMethod.SCORE or len(poll.options) <= max_fields:
            return tuple(_marks_by_answer(poll, chosen))
        case methods.BallotType.MARKS:
            return tuple(_answers_by_mark(poll, chosen))
        case _:
            suggestions = tuple(
                Suggestion(pick, labels.format_button_label(poll.options, pick))
                for pick in list_choices(load_rules(poll.rules), poll.options)
            )
            field_type = FieldType.RADIO if len(suggestions) <= _MOST_RADIO else FieldType.MENU
            return (
                FormField("choice", Text("Your answer"), field_type, True, value=chosen, choices=suggestions),
            )


def _room(poll: Poll) -> int:
    """Return how many fields a chat form has room for, besides a required reason."""
    return MAX_FIELDS - (poll.reasons == Reasons.REQUIRED)


def _has_pages(ctx: CommandContext[UnitOfWork], poll: Poll) -> bool:
    """Return whether a score ballot needs several forms. A web page has room for all options."""
    return (
        poll.method == VotingMethod.SCORE
        and len(poll.options) > _room(poll)
        and not ctx.tx.capabilities.get(ctx.account).has_pages
    )


def with_other_pages(poll: Poll, choice: str, before: str, place: int) -> str:
    """Merge the scores from the page that starts at `position` with the earlier scores for all other options."""
    page_options = {f"#{number}" for number in range(place, place + _room(poll))}
    others = {
        pick: points
        for pick, points in parse_scores(VotingMethod.SCORE, before).items()
        if pick not in page_options
    }
    scores = others | parse_scores(VotingMethod.SCORE, choice)
    return stored_marks(VotingMethod.SCORE, {pick: str(points) for pick, points in scores.items()})


def next_page(poll: Poll, place: int) -> tuple[Block, ...]:
    """Render the prompt for the page of scores after the one that starts at `position`, if there is one."""
    next_position = place + _room(poll)
    if poll.method != VotingMethod.SCORE or next_position > len(poll.options):
        return ()
    button = labels.vote_button(poll, Text("Next", context="page"), place=str(next_position))
    return Paragraph(Text("More answers follow. Those without points count as 0.")), ButtonRow((button,))


def _offered(poll: Poll, mark: str = "") -> tuple[Suggestion, ...]:
    """Build a suggestion for each option, all with the same rating if one is given."""
    suffix = f"={mark}" if mark else ""
    return tuple(
        Suggestion(f"#{number}{suffix}", labels.option(label)) for number, label in enumerate(poll.options, 1)
    )


def _ticks(
    name: str,
    label: LazyText,
    offered: Sequence[Suggestion],
    ticked: Iterable[str],
    *,
    required: bool = False,
) -> FormField:
    field_type = FieldType.TICKS if len(offered) <= MOST_TICKS else FieldType.SEVERAL
    values = {suggestion.value for suggestion in offered}
    value = join_list(pick for pick in ticked if pick in values)
    return FormField(name, label, field_type, required, value=value, choices=tuple(offered))


def _ranks(poll: Poll, chosen: str, place: int, room: int) -> Iterable[FormField]:
    """Yield a menu for each rank from `position` on, without the options that are ranked higher."""
    ranked = [f"#{index + 1}" for tier in tiers_of(chosen or "abstain") for index in tier]
    suggestions = tuple(
        suggestion for suggestion in _offered(poll) if suggestion.value not in ranked[: place - 1]
    )
    for number in range(place, min(place + room, len(poll.options) + 1)):
        label = _PLACES[number - 1] if number <= len(_PLACES) else Text("Choice {n}", n=number)
        value = ranked[number - 1] if number <= len(ranked) else ""
        yield FormField(
            f"choice {number}", label, FieldType.MENU, number == place, value=value, choices=suggestions
        )


def _marks_by_answer(poll: Poll, chosen: str) -> Iterable[FormField]:
    """Yield a menu of ratings for each option."""
    method = VotingMethod(poll.method)
    levels, scores = LEVELS[method], parse_scores(method, chosen)
    for number, label in enumerate(poll.options, 1):
        suggestions = tuple(Suggestion(f"#{number}={level}", _mark(method, level)) for level in levels)
        value = f"#{number}={levels[scores[f'#{number}']]}" if f"#{number}" in scores else ""
        yield FormField(
            f"choice {number}", labels.option(label), FieldType.MENU, value=value, choices=suggestions
        )


def _answers_by_mark(poll: Poll, chosen: str) -> Iterable[FormField]:
    """Yield a menu of options for each rating but the lowest, so that a hum fits into five fields."""
    method = VotingMethod(poll.method)
    selected = split_list(chosen)
    for level in reversed(LEVELS[method][1:]):
        label = labels.mark(level)
        yield replace(
            _ticks(f"choice {level}", label, _offered(poll, level), selected), input=FieldType.SEVERAL
        )


def _mark(method: VotingMethod, level: str) -> LazyText:
    if method is not VotingMethod.SCORE:
        return labels.mark(level)
    is_best = level == LEVELS[method][-1]
    return Text("{points} (best)", points=int(level)) if is_best else Text("{points}", points=int(level))


def _times(poll: Poll, chosen: str, zone: str) -> tuple[FormField, ...]:
    def make_suggestions(rating: str) -> tuple[Suggestion, ...]:
        return tuple(
            replace(suggestion, label=Text("{time} (night)", time=suggestion.label))
            if _at_night(slot, zone)
            else suggestion
            for suggestion, slot in zip(_offered(poll, rating), poll.options, strict=True)
        )

    yes_field = _ticks("choice yes", Text("These suit me"), make_suggestions("yes"), split_list(chosen))
    hint = None if all(map(is_day, poll.options)) else Text("Your time: {city}.", city=TimezoneCity(zone))
    return (
        replace(yes_field, hint=hint),
        _ticks(
            "choice maybe", Text("Possible, but not ideal"), make_suggestions("maybe"), split_list(chosen)
        ),
        _ticks("choice none", Text("If none is possible"), (Suggestion(NONE, Text("None suits me")),), ()),
    )


def _at_night(stamp: str, zone: str) -> bool:
    return not is_day(stamp) and is_unsocial(moment(stamp).astimezone(get_timezone(zone)))
