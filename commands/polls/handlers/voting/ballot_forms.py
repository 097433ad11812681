"""The window of each way of voting, filled in with what was chosen before, and the vote that comes back from it."""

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
"""Answers that stand below each other; more are a menu."""
_ABOUT: Final = 75
"""Characters below a choice (Slack)."""
_EMPTY: Final = Text("You chose nothing, so nothing was saved. Choose at least one answer.")
_PLACES: Final = (
    Text("First choice"),
    Text("Second choice"),
    Text("Third choice"),
    Text("Fourth choice"),
    Text("Fifth choice"),
)


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Which poll, where that is not known; else its answers; where these are known, the reason."""
    poll: Poll | None = known.get("poll")
    if poll is None:
        return replace(form, question=Text("Which poll do you mean?"))
    form = replace(form, kept=(("poll", poll.short),))
    if ctx.request.source is RequestSource.FORM and ctx.request.given.get("choice") == "":
        form = form.map_fields(lambda each: replace(each, fault=_EMPTY) if each.name == "choice" else each)
    if poll.parts:
        return item_forms.choosing(ctx, poll, form, known.get("place"))
    by_name = {list_field_params(field.name)[0]: field for field in form.fields}
    chosen = own_choice(ctx, poll)
    if "choice" not in by_name:
        return _reason_window(poll, known["choice"], chosen, form)
    typed, why = by_name["choice"].value, ""
    if typed:
        chosen, why = split_vote(load_rules(poll.rules), poll.options, typed)  # Never what they voted before.
    place = min(known.get("place") or 1, len(poll.options))
    fields = _answers(ctx, poll, chosen, place)
    if _has_pages(ctx, poll):
        form = replace(form, carries=(("place", str(place)),))
        why = why or (poll.place.reason if poll.place else "")
    if poll.options and (candidates := elections.list_candidates_for_poll(ctx.tx, poll)):
        fields = tuple(_with_statements(field, candidates) for field in fields)
    if "reason" in by_name and poll.visibility != Visibility.SECRET:
        needed = poll.reasons == Reasons.REQUIRED
        if needed or poll.method not in ASKS:
            reason = by_name["reason"].value or why
            fields = (*fields, replace(_reason(poll, Text("Why?")), required=needed, value=reason))
    fault = by_name["choice"].fault
    if fault is not None and ctx.request.source is not RequestSource.PRESS:
        fields = (replace(fields[0], fault=fault), *fields[1:])
    title = ASKS[VotingMethod(poll.method)][1] if poll.method in ASKS else Text("Vote")
    return replace(form, title=title, question=verbatim(poll.question), fields=fields, faults=())


def _with_statements(field: FormField, candidates: Sequence[Candidate]) -> FormField:
    """Only those who still stand, each with the beginning of what they said."""
    said = {f"#{each.option}": " ".join(each.statement.split()) for each in candidates if each.stands}
    short = {pick: text if len(text) <= _ABOUT else f"{text[: _ABOUT - 1]}…" for pick, text in said.items()}
    short[methods.NO] = ""
    offered = tuple(
        replace(each, about=verbatim(short[each.value]) if short[each.value] else None)
        for each in field.choices
        if each.value in short
    )
    chosen = join_list(pick for pick in picks(field.value) if pick in short)
    return replace(field, choices=offered, value=chosen) if offered else field


def own_choice(ctx: CommandContext[UnitOfWork], poll: Poll) -> str:
    """What the caller has voted; empty where they have not, it was on another text, or it is withheld."""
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
    field = replace(field, required=any(each.fault is not None for each in form.fields))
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


# The answers


def _answers(ctx: CommandContext[UnitOfWork], poll: Poll, chosen: str, place: int) -> tuple[FormField, ...]:
    method = VotingMethod(poll.method)
    room = _room(poll)
    match method.traits.form:
        case methods.BallotType.OPTIONS:
            offered = _offered(poll)
            if load_rules(poll.rules).confirms:
                offered += (Suggestion(methods.NO, NONE_OF_THEM),)
            return (_ticks("choice", Text("Your answers"), offered, picks(chosen), required=True),)
        case methods.BallotType.RANKING:
            return tuple(_ranks(poll, chosen, place, room))
        case methods.BallotType.MARKS if method is VotingMethod.AVAILABILITY:
            return _times(poll, chosen, ctx.locale.zone)
        case methods.BallotType.MARKS if _has_pages(ctx, poll):
            return tuple(_marks_by_answer(poll, chosen))[place - 1 :][:room]
        case methods.BallotType.MARKS if method is VotingMethod.SCORE or len(poll.options) <= room:
            return tuple(_marks_by_answer(poll, chosen))
        case methods.BallotType.MARKS:
            return tuple(_answers_by_mark(poll, chosen))
        case _:
            offered = tuple(
                Suggestion(pick, labels.format_button_label(poll.options, pick))
                for pick in list_choices(load_rules(poll.rules), poll.options)
            )
            sort = FieldType.RADIO if len(offered) <= _MOST_RADIO else FieldType.MENU
            return (FormField("choice", Text("Your answer"), sort, True, value=chosen, choices=offered),)


def _room(poll: Poll) -> int:
    """Fields for answers in one window of a chat."""
    return MAX_FIELDS - (poll.reasons == Reasons.REQUIRED)


def _has_pages(ctx: CommandContext[UnitOfWork], poll: Poll) -> bool:
    """Each answer has its menu of points. A page on the web has room for all."""
    return (
        poll.method == VotingMethod.SCORE
        and len(poll.options) > _room(poll)
        and not ctx.tx.capabilities.get(ctx.account).has_pages
    )


def with_other_pages(poll: Poll, choice: str, before: str, place: int) -> str:
    """The points of the window that began at `place`, and those given `before` to all other answers."""
    here = {f"#{number}" for number in range(place, place + _room(poll))}
    others = {
        pick: points for pick, points in parse_scores(VotingMethod.SCORE, before).items() if pick not in here
    }
    every = others | parse_scores(VotingMethod.SCORE, choice)
    return stored_marks(VotingMethod.SCORE, {pick: str(points) for pick, points in every.items()})


def next_page(poll: Poll, place: int) -> tuple[Block, ...]:
    """Below the answer to a window of points that began at `place`."""
    following = place + _room(poll)
    if poll.method != VotingMethod.SCORE or following > len(poll.options):
        return ()
    go_on = labels.vote_button(poll, Text("Next", context="page"), place=str(following))
    return Paragraph(Text("More answers follow. Those without points count as 0.")), ButtonRow((go_on,))


def _offered(poll: Poll, mark: str = "") -> tuple[Suggestion, ...]:
    """All answers, each with the same mark."""
    end = f"={mark}" if mark else ""
    return tuple(
        Suggestion(f"#{number}{end}", labels.option(label)) for number, label in enumerate(poll.options, 1)
    )


def _ticks(
    name: str,
    label: LazyText,
    offered: Sequence[Suggestion],
    ticked: Iterable[str],
    *,
    required: bool = False,
) -> FormField:
    sort = FieldType.TICKS if len(offered) <= MOST_TICKS else FieldType.SEVERAL
    values = {each.value for each in offered}
    value = join_list(pick for pick in ticked if pick in values)
    return FormField(name, label, sort, required, value=value, choices=tuple(offered))


def _ranks(poll: Poll, chosen: str, place: int, room: int) -> Iterable[FormField]:
    """A menu for each place from `place` on; what has a place before it is not offered again."""
    ranked = [f"#{at + 1}" for tier in tiers_of(chosen or "abstain") for at in tier]
    offered = tuple(each for each in _offered(poll) if each.value not in ranked[: place - 1])
    for number in range(place, min(place + room, len(poll.options) + 1)):
        label = _PLACES[number - 1] if number <= len(_PLACES) else Text("Choice {n}", n=number)
        value = ranked[number - 1] if number <= len(ranked) else ""
        yield FormField(
            f"choice {number}", label, FieldType.MENU, number == place, value=value, choices=offered
        )


def _marks_by_answer(poll: Poll, chosen: str) -> Iterable[FormField]:
    """A menu of marks for each answer."""
    method = VotingMethod(poll.method)
    levels, marks = LEVELS[method], parse_scores(method, chosen)
    for number, label in enumerate(poll.options, 1):
        offered = tuple(Suggestion(f"#{number}={level}", _mark(method, level)) for level in levels)
        value = f"#{number}={levels[marks[f'#{number}']]}" if f"#{number}" in marks else ""
        yield FormField(
            f"choice {number}", labels.option(label), FieldType.MENU, value=value, choices=offered
        )


def _answers_by_mark(poll: Poll, chosen: str) -> Iterable[FormField]:
    """For a hum: a menu of answers for each mark but the lowest: so five fields hold them all."""
    method = VotingMethod(poll.method)
    ticked = split_list(chosen)
    for level in reversed(LEVELS[method][1:]):
        label = labels.mark(level)
        yield replace(
            _ticks(f"choice {level}", label, _offered(poll, level), ticked), input=FieldType.SEVERAL
        )


def _mark(method: VotingMethod, level: str) -> LazyText:
    if method is not VotingMethod.SCORE:
        return labels.mark(level)
    best = level == LEVELS[method][-1]
    return Text("{points} (best)", points=int(level)) if best else Text("{points}", points=int(level))


def _times(poll: Poll, chosen: str, zone: str) -> tuple[FormField, ...]:
    def offered(mark: str) -> tuple[Suggestion, ...]:
        return tuple(
            replace(each, label=Text("{time} (night)", time=each.label)) if _at_night(stamp, zone) else each
            for each, stamp in zip(_offered(poll, mark), poll.options, strict=True)
        )

    suits = _ticks("choice yes", Text("These suit me"), offered("yes"), split_list(chosen))
    hint = None if all(map(is_day, poll.options)) else Text("Your time: {city}.", city=TimezoneCity(zone))
    return (
        replace(suits, hint=hint),
        _ticks("choice maybe", Text("Possible, but not ideal"), offered("maybe"), split_list(chosen)),
        _ticks("choice none", Text("If none is possible"), (Suggestion(NONE, Text("None suits me")),), ()),
    )


def _at_night(stamp: str, zone: str) -> bool:
    return not is_day(stamp) and is_unsocial(moment(stamp).astimezone(get_timezone(zone)))
