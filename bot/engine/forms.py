"""Forms and autocomplete suggestions, generated from a command's signature."""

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
"""The dates that autocomplete offers, as `(value, label)`."""


def form_of(
    ctx: CommandContext[T],
    spec: CommandSignature,
    given: Mapping[str, str],
    faults: Sequence[FieldError],
    draft: str,
) -> Form:
    """Generate a command's form, filled in with its arguments and without the fields that a button has set.

    Fields are in declared order. If they exceed the platform's limit, missing and invalid ones are kept
    first, followed by those that have a value.

    Raises:
        CommandError: A guard refuses one of the entities.
    """
    values, unresolved, _ = resolve(ctx, spec, convert(spec, given)[0])
    errors_by_name = {error.field: error.text for error in (*unresolved, *faults)}
    builder = _Window(ctx, spec, given, values, errors_by_name)
    declared = [
        *spec.form_params,
        *(param for param in spec.params if param.name in errors_by_name or given.get(param.name)),
    ]
    field_groups = _side_by_side(
        param for param in dict.fromkeys(declared) if not (builder.is_chosen(param) or param.kind.hidden)
    )
    max_fields = None if ctx.tx.capabilities.get(ctx.request.channel).has_pages else MAX_FIELDS
    shown = sorted(field_groups, key=builder.rank)[:max_fields]
    left_out = {param.name for params in field_groups if params not in shown for param in params}
    form = replace(
        _empty(ctx, spec),
        fields=tuple(builder.field(params) for params in field_groups if params in shown),
        draft=draft,
        faults=tuple(faults),
        kept=tuple(
            (param.name, value)
            for param in spec.params
            if (value := given.get(param.name, "") if param.name in left_out else builder.kept(param))
        ),
    )
    handler = ctx.registry.commands[spec.path]
    for name, guard in handler.guards.items():
        if values.get(name) is not None:
            guard(ctx, values[name])
    if handler.customize_form is None:
        return form
    if not ctx.is_typed:  # The values of a submitted form have been seen already.
        return handler.customize_form(ctx, values, form)
    typed_fields = [
        field for field in form.fields if field.value and any(map(given.get, list_field_params(field.name)))
    ]
    return _restore_fields(handler.customize_form(ctx, values, form), typed_fields, max_fields)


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
    """Group parameters into fields. Checkboxes with the same label share one."""
    groups: dict[object, tuple[Param, ...]] = {}
    for param in params:
        is_checkbox = isinstance(param.kind, BoolParam) and param.kind.tick is not None
        key = param.kind.label if is_checkbox else param.name
        groups[key] = (*groups.get(key, ()), param)
    return list(groups.values())


@frozen
class _Window(Generic[T]):
    """The arguments of a form that is about to open, with their resolved values and their errors."""

    ctx: CommandContext[T]
    spec: CommandSignature
    given: Mapping[str, str]
    known: Mapping[str, Any]
    wrong: Mapping[str, LazyText]

    def is_chosen(self, param: Param) -> bool:
        """Return whether a button has set a valid value for the parameter, which is then not asked for."""
        value = self.given.get(param.name, "")
        is_click = self.ctx.request.source is RequestSource.PRESS
        return param.name not in self.wrong and bool(value) and (is_click or value.startswith(KEY_MARK))

    def is_needed(self, param: Param) -> bool:
        """Return whether the parameter is invalid, or required and missing."""
        return param.name in self.wrong or (param.required and not self.given.get(param.name))

    def rank(self, params: tuple[Param, ...]) -> tuple[bool, bool]:
        """Return the sort key that decides which fields are shown if there is no room for all."""
        return not any(map(self.is_needed, params)), not any(self.given.get(param.name) for param in params)

    def kept(self, param: Param) -> str:
        """Return a preset value as it would be typed, or "". The group is named only in a private conversation."""
        if not self.is_chosen(param) or param.kind.hidden:
            return ""
        if param.name == GROUP:
            group = self.ctx.group_or_none
            return group.name if group and self.ctx.request.channel.is_private else ""
        if isinstance(param.kind, EntityParam):
            return join_list(self._values(param))
        return self.given[param.name]

    def field(self, params: tuple[Param, ...]) -> FormField:
        """Make the field for a group of parameters. A value that a picker cannot hold stays in a text field."""
        param, param_type = params[0], params[0].kind
        text = self.given.get(param.name, "")
        text = "" if text.startswith(KEY_MARK) else text
        error = next((self.wrong[other.name] for other in params if other.name in self.wrong), None)
        field = FormField(
            param.name,
            param_type.label or Text("{name}", name=Code(param.name)),
            required=param.required or (error is not None and not text),
            hint=param_type.hint if param_type.label else param_type.description,
            value=text,
            fault=error,
        )
        match param_type:
            case TextParam() | CustomParam():
                return replace(field, most=param_type.max_length)
            case LongTextParam():
                return replace(field, input=FieldType.LONG, most=param_type.max_length)
            case ListParam():
                lines = "\n".join(self.known.get(param.attribute, ())) or text
                return replace(
                    field,
                    input=FieldType.LONG,
                    value=lines,
                    most=param_type.max_items * (param_type.max_length + 3),
                )
            case DateTimeParam(lasts=DurationParam()):  # No date picker can express "every thursday".
                return replace(
                    field,
                    input=FieldType.LONG if param_type.multiple else FieldType.TEXT,
                    most=1000 if param_type.multiple else 100,
                )
            case DateTimeParam() if (at := self.known.get(param.attribute)) or not text:
                return replace(field, input=FieldType.DAY if param_type.day else FieldType.DATE, at=at)
            case PersonParam(guests=False):
                names = split_list(text) if param_type.multiple else filter(None, (text,))
                accounts = [self.ctx.request.known.mentions.get(name) for name in names]
                if None in accounts:
                    return field
                field_type = FieldType.PEOPLE if param_type.multiple else FieldType.PERSON
                return replace(field, input=field_type, accounts=tuple(filter(None, accounts)))
            case BoolParam(tick=Text()):
                return self._ticks(field, params)
            case ChoiceParam() | BoolParam() | EntityParam():
                return self._choice(
                    field, param, several=not isinstance(param_type, BoolParam) and param_type.multiple
                )
            case _:
                return field

    def _choice(self, field: FormField, param: Param, *, several: bool) -> FormField:
        choices = tuple(suggestions(self.ctx, self.spec, param, ""))
        selected = self._values(param)
        # A valid typed value stays in a text field if it is not among the suggestions.
        is_offered = {choice.value for choice in choices}.issuperset(selected)
        if not _all_fit(choices) or (not is_offered and field.fault is None):
            return replace(field, choices=choices)
        if several:
            field_type = FieldType.TICKS if len(choices) <= MOST_TICKS else FieldType.SEVERAL
        else:
            use_radio = not isinstance(param.kind, EntityParam) and 1 < len(choices) <= MOST_RADIO
            field_type = FieldType.RADIO if use_radio else FieldType.MENU
        if isinstance(param.kind, ChoiceParam) and param.kind.usual is not None:
            selected = selected or (USUAL,)
        # A single choice with an initial value cannot be left empty.
        required = field.required or (not several and bool(selected))
        value = join_list(selected) if is_offered else ""
        return replace(field, input=field_type, choices=choices, value=value, required=required)

    def _ticks(self, field: FormField, params: tuple[Param, ...]) -> FormField:
        """Make one field with a checkbox for each of several boolean parameters."""
        labels = {param.name: param.kind.tick for param in params if isinstance(param.kind, BoolParam)}
        return replace(
            field,
            name="+" + "+".join(labels),
            input=FieldType.TICKS,
            value=join_list(param.name for param in params if self._values(param) == ("yes",)),
            choices=tuple(Suggestion(name, label) for name, label in labels.items() if label is not None),
        )

    def _values(self, param: Param) -> tuple[str, ...]:
        """Return a parameter's values, or else its defaults, as they would be typed."""
        default = None if self.given.get(param.name) else getattr(self.spec.command, param.attribute, None)
        value = self.known.get(param.attribute, default)
        # An entity can itself be a tuple.
        is_single_entity = isinstance(param.kind, EntityParam) and not param.kind.multiple
        if value is None:
            return ()
        values = value if isinstance(value, tuple) and not is_single_entity else (value,)
        if isinstance(param.kind, EntityParam):
            return tuple(map(self.ctx.registry.entities[param.kind.kind].typed, values))
        return tuple("yes" if item is True else "no" if item is False else str(item) for item in values)


def group_form(ctx: CommandContext[T], spec: CommandSignature) -> Form | None:
    """Make a form that asks only for the group, because all other fields depend on it.

    Returns:
        The form, or None if the command needs no group, the group is known, the caller has none, or the
            command was typed in a channel.
    """
    request = ctx.request
    if spec.command.scope is not Scope.GROUP or ctx.group_or_none is not None or request.given.get(GROUP):
        return None
    # A command typed in a channel without a group was probably meant for another channel.
    if not request.channel.is_private and request.source is not RequestSource.SHORTCUT:
        return None
    choices = tuple(Suggestion(name, verbatim(name)) for name in ctx.tx.own_groups(ctx.account))
    if not choices:
        return None
    field_type = FieldType.MENU if _all_fit(choices) else FieldType.TEXT
    field = FormField(
        GROUP, Text("Which group?"), field_type, required=True, choices=choices[:MOST_SUGGESTIONS]
    )
    return replace(_empty(ctx, spec), fields=(field,))


def _all_fit(choices: Sequence[Suggestion]) -> bool:
    """Return whether a menu can hold all choices. A list of the maximum length may have been truncated."""
    return 0 < len(choices) < MOST_SUGGESTIONS and all(
        len(choice.value) <= LONGEST_VALUE for choice in choices
    )


def only_lacks_values(spec: CommandSignature, given: Mapping[str, str], refusal: CommandError) -> bool:
    """Return whether an error concerns only omitted arguments, which a form can ask for."""
    params = spec.by_name
    return bool(refusal.faults) and all(
        field_error.field in params and not given.get(field_error.field) for field_error in refusal.faults
    )


def allowed_suggestions(
    ctx: CommandContext[T], spec: CommandSignature, param: Param, typed: str
) -> Sequence[Suggestion]:
    """Check the caller's permission, and list the suggestions for a parameter.

    The caller's own groups are suggested in any channel, without a check.

    Raises:
        CommandError: The caller may not use the command.
    """
    if param.name == GROUP:
        names = ctx.tx.own_groups(ctx.account, typed)
        return [Suggestion(name, verbatim(name)) for name in names[:MOST_SUGGESTIONS]]
    require_permission(ctx, spec, ctx.request.given)
    return suggestions(ctx, spec, param, typed)


def suggestions(
    ctx: CommandContext[T], spec: CommandSignature, param: Param, typed: str
) -> Sequence[Suggestion]:
    """List the values of a parameter that match what has been typed so far, up to `MAX_SUGGESTIONS`."""
    param_type = param.kind
    folded = typed.casefold()
    match param_type:
        case ChoiceParam():
            labels, notes = dict(param_type.labels), dict(param_type.notes)
            choices: Sequence[Suggestion] = [
                Suggestion(
                    member.value,
                    labels.get(member, Text("{value}", value=Code(member.value))),
                    notes.get(member),
                )
                for member in dict.fromkeys((*labels, *param_type.choices))
                if folded in member.value.casefold() and (folded or not labels or member in labels)
            ]
            if param_type.usual is not None and folded in USUAL:
                choices = [Suggestion(USUAL, param_type.usual), *choices]
        case BoolParam():
            choices = [Suggestion("yes", Text("yes")), Suggestion("no", Text("no"))]
        case EntityParam():
            is_applicable = partial(ctx.registry.commands[spec.path].takes, ctx, param.name)

            def is_suitable(entity: object) -> bool:
                return visibility.is_visible(ctx, param_type.kind, entity) and is_applicable(entity)

            choices = ctx.registry.entities[param_type.kind].suggest(ctx, typed, is_suitable)
        case PersonParam():
            group = ctx.group_or_none
            names = ctx.tx.find_like(group.id, typed, MOST_SUGGESTIONS) if group else ()
            choices = [Suggestion(name, verbatim(name)) for name in names]
        case DateTimeParam(lasts=None):
            presets = (suggestion for suggestion in _dates(ctx, param_type) if folded in suggestion.value)
            choices = list(
                {
                    suggestion.value: suggestion
                    for suggestion in (*_understood(ctx, param_type, typed), *presets)
                }.values()
            )
        case _:
            choices = ()
    return choices[:MOST_SUGGESTIONS]


def _dates(ctx: CommandContext[T], kind: DateTimeParam) -> list[Suggestion]:
    parse = partial(parse_datetime, now=ctx.now, zone=ctx.locale.zone, purpose=kind.purpose)
    return [
        Suggestion(text, Text("{when} ({day})", when=label, day=LongDate(parse(text).at)))
        for text, label in DATES
    ]


def _understood(ctx: CommandContext[T], kind: DateTimeParam, typed: str) -> Iterable[Suggestion]:
    """Suggest the meaning of a partly typed date, such as "Friday 11 December, 23:59", or each if it is ambiguous."""
    locale = ctx.locale
    try:
        parsed = parse_datetime(
            typed, now=ctx.now, zone=locale.zone, language=locale.language, purpose=kind.purpose
        ).at
    except AmbiguousDateError as ambiguous:
        return [Suggestion(value, label) for label, value in which_moment(ambiguous, locale)[1]]
    except ValueError:
        return ()
    local = on_clock(parsed, locale)[0]
    day = long_day(local, locale.language)
    return (
        (Suggestion(typed, verbatim(day if kind.day else f"{day}, {local:%H:%M}")),)
        if parsed > ctx.now
        else ()
    )
