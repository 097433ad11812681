"""How are the parameters of a command asked for? With windows and suggestions."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from functools import partial
from typing import Any, Final, Generic

from bot.dates import AmbiguousDateError, parse_datetime
from bot.errors import CommandError, FieldError
from bot.framework import visibility
from bot.framework.commands import Scope
from bot.framework.context import CommandContext
from bot.framework.form_limits import LONGEST_VALUE, MAX_FIELDS, MOST_RADIO, MOST_SUGGESTIONS, MOST_TICKS
from bot.framework.params import (
    BoolParam,
    ChoiceParam,
    CustomParam,
    DateTimeParam,
    DurationParam,
    EntityParam,
    ListParam,
    LongTextParam,
    PersonParam,
    TextParam,
)
from bot.framework.payloads import KEY_MARK
from bot.framework.permissions import require_permission
from bot.framework.signature import GROUP, CommandSignature, Param
from bot.frozen import frozen
from bot.i18n import Code, LazyText, LongDate, Text, verbatim
from bot.i18n.catalog import long_day
from bot.models.arguments import join_list, split_list
from bot.models.interactions import (
    SEND,
    FieldType,
    Form,
    FormField,
    RequestSource,
    Suggestion,
    list_field_params,
)
from bot.parse.resolver import resolve
from bot.parse.schedule import which_moment
from bot.parse.values import USUAL, convert
from bot.ports import T
from bot.rendering.formatter import on_clock

_MAX_QUOTED_LENGTH: Final = 100
DATES: Final = (
    ("in 1 week", Text("In 1 week")),
    ("tomorrow", Text("Tomorrow")),
    ("in 3 days", Text("In 3 days")),
    ("in 2 weeks", Text("In 2 weeks")),
    ("in 1 month", Text("In 1 month")),
)
"""Dates that are offered while somebody types."""


def form_of(
    ctx: CommandContext[T],
    spec: CommandSignature,
    given: Mapping[str, str],
    faults: Sequence[FieldError],
    draft: str,
) -> Form:
    """The window that asks for what a button did not choose, filled in with what is known. Its fields are in the order
    of the declaration. If they are too many, `_Window.rank` decides."""
    known, unread, _ = resolve(ctx, spec, convert(spec, given)[0])
    wrong = {fault.field: fault.text for fault in (*unread, *faults)}
    window = _Window(ctx, spec, given, known, wrong)
    declared = [
        *spec.form_params,
        *(param for param in spec.params if param.name in wrong or given.get(param.name)),
    ]
    asked = _side_by_side(
        param for param in dict.fromkeys(declared) if not (window.is_chosen(param) or param.kind.hidden)
    )
    most = None if ctx.tx.capabilities.get(ctx.request.channel).has_pages else MAX_FIELDS
    first = sorted(asked, key=window.rank)[:most]
    left_out = {param.name for params in asked if params not in first for param in params}
    form = replace(
        _empty(ctx, spec),
        fields=tuple(window.field(params) for params in asked if params in first),
        draft=draft,
        faults=tuple(faults),
        kept=tuple(
            (param.name, value)
            for param in spec.params
            if (value := given.get(param.name, "") if param.name in left_out else window.kept(param))
        ),
    )
    handler = ctx.registry.commands[spec.path]
    for name, guard in handler.guards.items():
        if known.get(name) is not None:
            guard(ctx, known[name])
    if handler.customize_form is None:
        return form
    if not ctx.is_typed:  # The values of a submitted form have been seen already.
        return handler.customize_form(ctx, known, form)
    typed = [
        field for field in form.fields if field.value and any(map(given.get, list_field_params(field.name)))
    ]
    return _restore_fields(handler.customize_form(ctx, known, form), typed, most)


def _restore_fields(form: Form, typed: Sequence[FormField], max_fields: int | None) -> Form:
    """Add the fields with typed values that a handler's own form left out, because the draft would submit them unseen.

    If there is no room for a field, its value is quoted in a message.
    """
    shown = {name for field in form.fields for name in list_field_params(field.name)} | dict(form.kept).keys()
    fields = (*form.fields, *(field for field in typed if shown.isdisjoint(list_field_params(field.name))))
    quoted = (
        FieldError("", Text("You wrote: “{text}”", text=field.value[:_MAX_QUOTED_LENGTH]))
        for field in fields[max_fields or len(fields) :]
    )
    return replace(form, fields=fields[:max_fields], faults=(*form.faults, *quoted))


def _empty(ctx: CommandContext[T], spec: CommandSignature) -> Form:
    command = spec.command
    return Form(
        spec.path,
        command.title or Text("{command}", command=Code(f"/{spec.path}")),
        (),
        "",
        question=command.confirm.question or (None if command.title else command.description),
        submit=command.form.submit or SEND,
        reader=ctx.locale,
    )


def _side_by_side(params: Iterable[Param]) -> list[tuple[Param, ...]]:
    """The parameters of each field: ticks with the same label share one."""
    together: dict[object, tuple[Param, ...]] = {}
    for param in params:
        ticks = isinstance(param.kind, BoolParam) and param.kind.tick is not None
        place = param.kind.label if ticks else param.name
        together[place] = (*together.get(place, ()), param)
    return list(together.values())


@frozen
class _Window(Generic[T]):
    """What is `given` when a window opens, the values that it means, and what is wrong with it."""

    ctx: CommandContext[T]
    spec: CommandSignature
    given: Mapping[str, str]
    known: Mapping[str, Any]
    wrong: Mapping[str, LazyText]

    def is_chosen(self, param: Param) -> bool:
        """Whether a button has chosen it. Then it is not asked for again."""
        given = self.given.get(param.name, "")
        pressed = self.ctx.request.source is RequestSource.PRESS
        return param.name not in self.wrong and bool(given) and (pressed or given.startswith(KEY_MARK))

    def is_needed(self, param: Param) -> bool:
        return param.name in self.wrong or (param.required and not self.given.get(param.name))

    def rank(self, params: tuple[Param, ...]) -> tuple[bool, bool]:
        """Return the sort key that decides which fields are shown if there is no room for all."""
        return not any(map(self.is_needed, params)), not any(self.given.get(param.name) for param in params)

    def kept(self, param: Param) -> str:
        """What a button chose, as it would be typed. The group is said where it is not plain."""
        if not self.is_chosen(param) or param.kind.hidden:
            return ""
        if param.name == GROUP:
            group = self.ctx.group_or_none
            return group.name if group and self.ctx.request.channel.is_private else ""
        return (
            join_list(self._values(param)) if isinstance(param.kind, EntityParam) else self.given[param.name]
        )

    def field(self, params: tuple[Param, ...]) -> FormField:
        """A field, by the kind of its parameter. What a picker cannot hold stays there as it was typed."""
        param, kind = params[0], params[0].kind
        typed = self.given.get(param.name, "")
        typed = "" if typed.startswith(KEY_MARK) else typed
        fault = next((self.wrong[each.name] for each in params if each.name in self.wrong), None)
        field = FormField(
            param.name,
            kind.label or Text("{name}", name=Code(param.name)),
            required=param.required or (fault is not None and not typed),
            hint=kind.hint if kind.label else kind.description,
            value=typed,
            fault=fault,
        )
        match kind:
            case TextParam() | CustomParam():
                return replace(field, most=kind.max_length)
            case LongTextParam():
                return replace(field, input=FieldType.LONG, most=kind.max_length)
            case ListParam():
                lines = "\n".join(self.known.get(param.attribute, ())) or typed
                return replace(
                    field, input=FieldType.LONG, value=lines, most=kind.max_items * (kind.max_length + 3)
                )
            case DateTimeParam(lasts=DurationParam()):  # No picker knows "every thursday".
                return replace(
                    field,
                    input=FieldType.LONG if kind.multiple else FieldType.TEXT,
                    most=1000 if kind.multiple else 100,
                )
            case DateTimeParam() if (at := self.known.get(param.attribute)) or not typed:
                return replace(field, input=FieldType.DAY if kind.day else FieldType.DATE, at=at)
            case PersonParam(guests=False):
                names = split_list(typed) if kind.multiple else filter(None, (typed,))
                accounts = [self.ctx.request.known.mentions.get(name) for name in names]
                if None in accounts:
                    return field
                sort = FieldType.PEOPLE if kind.multiple else FieldType.PERSON
                return replace(field, input=sort, accounts=tuple(filter(None, accounts)))
            case BoolParam(tick=Text()):
                return self._ticks(field, params)
            case ChoiceParam() | BoolParam() | EntityParam():
                return self._choice(field, param, several=not isinstance(kind, BoolParam) and kind.multiple)
            case _:
                return field

    def _choice(self, field: FormField, param: Param, *, several: bool) -> FormField:
        choices = tuple(suggestions(self.ctx, self.spec, param, ""))
        picked = self._values(param)
        # What was typed and fits stays, also where it is not among what is suggested.
        fits = {choice.value for choice in choices}.issuperset(picked)
        if not _all_fit(choices) or (not fits and field.fault is None):
            return replace(field, choices=choices)
        if several:
            sort = FieldType.TICKS if len(choices) <= MOST_TICKS else FieldType.SEVERAL
        else:
            few = not isinstance(param.kind, EntityParam) and 1 < len(choices) <= MOST_RADIO
            sort = FieldType.RADIO if few else FieldType.MENU
        if isinstance(param.kind, ChoiceParam) and param.kind.usual is not None:
            picked = picked or (USUAL,)
        # Where something is chosen from the beginning, it cannot be left empty.
        required = field.required or (not several and bool(picked))
        value = join_list(picked) if fits else ""
        return replace(field, input=sort, choices=choices, value=value, required=required)

    def _ticks(self, field: FormField, params: tuple[Param, ...]) -> FormField:
        """A tick for each of some parameters that are yes or no."""
        ticks = {param.name: param.kind.tick for param in params if isinstance(param.kind, BoolParam)}
        return replace(
            field,
            name="+" + "+".join(ticks),
            input=FieldType.TICKS,
            value=join_list(param.name for param in params if self._values(param) == ("yes",)),
            choices=tuple(Suggestion(name, tick) for name, tick in ticks.items() if tick is not None),
        )

    def _values(self, param: Param) -> tuple[str, ...]:
        """The values that are given, or else the usual ones, as one would type them."""
        usual = None if self.given.get(param.name) else getattr(self.spec.command, param.attribute, None)
        value = self.known.get(param.attribute, usual)
        one = isinstance(param.kind, EntityParam) and not param.kind.multiple  # Its value may be a tuple.
        values = value if isinstance(value, tuple) and not one else () if value is None else (value,)
        if isinstance(param.kind, EntityParam):
            return tuple(map(self.ctx.registry.entities[param.kind.kind].typed, values))
        return tuple("yes" if each is True else "no" if each is False else str(each) for each in values)


def group_form(ctx: CommandContext[T], spec: CommandSignature) -> Form | None:
    """The window that only asks for the group, since all other fields depend on it. None if the command needs no group,
    the group is known, or the person has none."""
    request = ctx.request
    if spec.command.scope is not Scope.GROUP or ctx.group_or_none is not None or request.given.get(GROUP):
        return None
    # In a channel that is no home a line that was typed is more likely to be in the wrong place.
    if not request.channel.is_private and request.source is not RequestSource.SHORTCUT:
        return None
    choices = tuple(Suggestion(name, verbatim(name)) for name in ctx.tx.own_groups(ctx.account))
    if not choices:
        return None
    sort = FieldType.MENU if _all_fit(choices) else FieldType.TEXT
    field = FormField(GROUP, Text("Which group?"), sort, required=True, choices=choices[:MOST_SUGGESTIONS])
    return replace(_empty(ctx, spec), fields=(field,))


def _all_fit(choices: Sequence[Suggestion]) -> bool:
    """Whether a menu can hold them. As many as are suggested at most may not be all that there are."""
    return 0 < len(choices) < MOST_SUGGESTIONS and all(len(each.value) <= LONGEST_VALUE for each in choices)


def only_lacks_values(spec: CommandSignature, given: Mapping[str, str], refusal: CommandError) -> bool:
    """Whether only parameters are missing. Then a form can ask for them."""
    named = spec.by_name
    return bool(refusal.faults) and all(
        fault.field in named and not given.get(fault.field) for fault in refusal.faults
    )


def allowed_suggestions(
    ctx: CommandContext[T], spec: CommandSignature, param: Param, typed: str
) -> Sequence[Suggestion]:
    """What the person may see of what fits. Their own groups are suggested in every channel. Raises
    CommandError."""
    if param.name == GROUP:
        names = ctx.tx.own_groups(ctx.account, typed)
        return [Suggestion(name, verbatim(name)) for name in names[:MOST_SUGGESTIONS]]
    require_permission(ctx, spec, ctx.request.given)
    return suggestions(ctx, spec, param, typed)


def suggestions(
    ctx: CommandContext[T], spec: CommandSignature, param: Param, typed: str
) -> Sequence[Suggestion]:
    """The choices for a parameter that fit what was typed so far."""
    kind = param.kind
    wanted = typed.casefold()
    match kind:
        case ChoiceParam():
            labels, notes = dict(kind.labels), dict(kind.notes)
            choices: Sequence[Suggestion] = [
                Suggestion(
                    member.value,
                    labels.get(member, Text("{value}", value=Code(member.value))),
                    notes.get(member),
                )
                for member in dict.fromkeys((*labels, *kind.choices))
                if wanted in member.value.casefold() and (wanted or not labels or member in labels)
            ]
            if kind.usual is not None and wanted in USUAL:
                choices = [Suggestion(USUAL, kind.usual), *choices]
        case BoolParam():
            choices = [Suggestion("yes", Text("yes")), Suggestion("no", Text("no"))]
        case EntityParam():
            takes = partial(ctx.registry.commands[spec.path].takes, ctx, param.name)

            def suits(thing: object) -> bool:
                return visibility.is_visible(ctx, kind.kind, thing) and takes(thing)

            choices = ctx.registry.entities[kind.kind].suggest(ctx, typed, suits)
        case PersonParam():
            group = ctx.group_or_none
            names = ctx.tx.find_like(group.id, typed, MOST_SUGGESTIONS) if group else ()
            choices = [Suggestion(name, verbatim(name)) for name in names]
        case DateTimeParam(lasts=None):
            offered = (each for each in _dates(ctx, kind) if wanted in each.value)
            choices = list({each.value: each for each in (*_understood(ctx, kind, typed), *offered)}.values())
        case _:
            choices = ()
    return choices[:MOST_SUGGESTIONS]


def _dates(ctx: CommandContext[T], kind: DateTimeParam) -> list[Suggestion]:
    read = partial(parse_datetime, now=ctx.now, zone=ctx.locale.zone, purpose=kind.purpose)
    return [
        Suggestion(typed, Text("{when} ({day})", when=when, day=LongDate(read(typed).at)))
        for typed, when in DATES
    ]


def _understood(ctx: CommandContext[T], kind: DateTimeParam, typed: str) -> Iterable[Suggestion]:
    """What a date means that somebody has typed so far: "Friday 11 December, 23:59"."""
    reader = ctx.locale
    try:
        at = parse_datetime(
            typed, now=ctx.now, zone=reader.zone, language=reader.language, purpose=kind.purpose
        ).at
    except AmbiguousDateError as ambiguous:
        return [Suggestion(value, label) for label, value in which_moment(ambiguous, reader)[1]]
    except ValueError:
        return ()
    local = on_clock(at, reader)[0]
    day = long_day(local, reader.language)
    return (
        (Suggestion(typed, verbatim(day if kind.day else f"{day}, {local:%H:%M}")),) if at > ctx.now else ()
    )
