"""Request bodies that are generated from command declarations."""

import re
from collections.abc import Collection, Mapping
from datetime import datetime
from typing import Annotated, Any, ClassVar, Literal, assert_never, override

from pydantic import (
    Field,
    StrictBool,
    ValidationError,
    ValidatorFunctionWrapHandler,
    WrapValidator,
    create_model,
)

from bot.contracts.arguments import join_list
from bot.dates.results import MAX_PHRASE_LENGTH
from bot.dates.series_phrase import join_series_phrase
from bot.domain.schemas import RequestBody, RequestDay, RequestPersonId, RequestTime, Schema, format_time_argument
from bot.framework.param_limits import MAX_REFERENCE_LENGTH, get_max_length
from bot.framework.params import (
    CLEARED,
    BoolParam,
    ChoiceParam,
    CustomParam,
    DateTimeParam,
    DurationParam,
    EntityParam,
    IntParam,
    ListParam,
    LongTextParam,
    PersonParam,
    TextParam,
    ValueSyntax,
)
from bot.framework.signature import SKIP_CONFIRMATION_PARAM, CommandSignature, Param
from bot.rendering.role_labels import capitalize_first

_Rule = Annotated[
    str,
    Field(
        max_length=MAX_PHRASE_LENGTH, pattern=r"^FREQ=[A-Za-z0-9=;,/_+-]+$", examples=["FREQ=WEEKLY;BYDAY=TU;BYHOUR=14"]
    ),
]
_Name = Annotated[str, Field(min_length=1, max_length=MAX_REFERENCE_LENGTH, pattern=r"^[^|]*$", examples=["string"])]


class RecurringSchedule(Schema):
    """A time that repeats. Without a first day, it first occurs at the next time that matches."""

    model_config = RequestBody.model_config

    recurrence: _Rule
    """An RFC 5545 rule. Its hours are in the group's time zone, or in yours for a personal reminder."""
    first_day: RequestDay | None = None
    last_day: RequestDay | None = None


def _make_union(annotation: Any, expected: str) -> Any:
    """Give a union one error for its field, instead of one for each alternative under an internal name."""

    def validate(value: object, handler: ValidatorFunctionWrapHandler) -> object:
        try:
            return handler(value)
        except ValidationError as error:
            exceeded = (problem["msg"] for problem in error.errors() if problem["type"].endswith("too_long"))
            raise ValueError(next(exceeded, f"use {expected}")) from None

    return Annotated[annotation, WrapValidator(validate)]


def make_body_model(
    signature: CommandSignature, omitted: Collection[str], id_prefixes: Mapping[str, str]
) -> type[RequestBody]:
    """Generate the model of a command's JSON body. Its fields have the names of the command's parameters.

    Of the hidden parameters, only preconditions and flags are included. Flags answer questions such as
    "Post it anyway?".

    Args:
        omitted: The parameters that the URL supplies.
        id_prefixes: The letter of each kind of entity's short ids, or "" if it has none.
    """
    fields: dict[str, Any] = {
        # A prefix keeps names such as "for" and "copy" apart from Python's and pydantic's.
        f"param_{param.name}": _make_field(param, id_prefixes)
        for param in signature.declared_params
        if param.name not in (*omitted, SKIP_CONFIRMATION_PARAM)
        and (not param.type.hidden or param.type.is_precondition or isinstance(param.type, BoolParam))
    }
    name = f"{signature.command.__name__}Request"
    model = create_model(
        name, __base__=_GeneratedBody, __doc__=f"The parameters of `/{signature.command.path}`.", **fields
    )
    model.clearable_names = {param.name for param in signature.params if param.type.is_clearable}
    return model


class _GeneratedBody(RequestBody):
    clearable_names: ClassVar[Collection[str]]

    @override
    def to_arguments(self, current: Schema | None) -> dict[str, str]:
        arguments = {}
        for name, value in self.model_dump(by_alias=True).items():
            if value in (None, "") and name in self.clearable_names and f"param_{name}" in self.model_fields_set:
                arguments[name] = CLEARED.value
            elif value is not None:
                arguments[name] = _format_value(value)
        return arguments


def _make_field(param: Param, id_prefixes: Mapping[str, str]) -> tuple[Any, Any]:
    description = param.type.description.source
    description = f"{capitalize_first(description)}."
    if param.takes_schedule:
        description = "An RFC 3339 time, or a recurrence."
    elif param.syntax is ValueSyntax.RECURRENCE:
        description = "How often it repeats, as an RFC 5545 rule."
    elif isinstance(param.type, CustomParam) and not param.type.api_pattern:
        description += f" {param.type.hint.source}" if not param.type.hint.args else ""
    elif isinstance(param.type, DurationParam) and "in minutes" not in description:
        description += " In minutes."
    elif param.syntax is ValueSyntax.PEOPLE:
        description += " A person is given by id or by name."
    if isinstance(param.type, PersonParam) and param.type.multiple:
        description += f" Joined by “ | ”, the names have at most {get_max_length(param.type):,} characters."
    if param.type.is_clearable:
        description += " Null removes it."
    if param.required:
        return _get_annotation(param, id_prefixes), Field(alias=param.name, description=description)
    return _get_annotation(param, id_prefixes) | None, Field(None, alias=param.name, description=description)


def _get_annotation(param: Param, id_prefixes: Mapping[str, str]) -> Any:
    if param.takes_schedule:
        expected = 'an RFC 3339 time such as 2027-01-15T17:00:00Z, or {"recurrence": "FREQ=…"} (RFC 5545)'
        return _make_union(RequestTime | RecurringSchedule, expected)
    if param.syntax is ValueSyntax.RECURRENCE:
        return _make_union(_Rule | RecurringSchedule, 'an RFC 5545 rule, or {"recurrence": "FREQ=…"}')
    kind = param.type
    literal: Any = Literal  # Its values are known only at run time.
    item: Any
    match kind:
        case TextParam() | LongTextParam() | CustomParam():
            pattern = f"^(?:{_get_text_pattern(param)})$"
            # Without an example, the interactive reference makes up a random match.
            examples = ["string"] if re.match(pattern, "string") else None
            return Annotated[str, Field(max_length=kind.max_length, pattern=pattern, examples=examples)]
        case ListParam():
            item = Annotated[
                str, Field(min_length=1, max_length=kind.max_length, pattern=r"^[^|]*$", examples=["string"])
            ]
            return _make_list(item, kind.max_items)
        case IntParam() | DurationParam():
            return Annotated[int, Field(strict=True, ge=kind.min_value, le=kind.max_value)]
        case BoolParam():
            return StrictBool
        case ChoiceParam():
            item = literal[tuple(choice.value for choice in kind.choices)]
        case DateTimeParam(date_only=True):
            return _make_union(RequestTime | RequestDay, "an RFC 3339 date or time, such as 2027-01-15")
        case DateTimeParam():
            return RequestTime
        case EntityParam(syntax=ValueSyntax.PEOPLE):
            return _make_union(
                _make_list(RequestPersonId, kind.max_items) | _Name, "a list of ids of people, or a name"
            )
        case PersonParam():
            item = _make_union(RequestPersonId | _Name, "the id or the name of a person")
        case EntityParam() if prefix := id_prefixes[kind.kind]:
            item = Annotated[str, Field(pattern=rf"^{prefix}-[0-9]{{1,9}}$", examples=[f"{prefix}-1"])]
        case EntityParam():
            item = _Name
        case _:
            assert_never(kind)
    return _make_list(item, kind.max_items) if kind.multiple else item


def _get_text_pattern(param: Param) -> str:
    if isinstance(param.type, CustomParam) and param.type.api_pattern:
        return param.type.api_pattern
    pattern = r"https?://\S+" if param.syntax is ValueSyntax.LINK else r"\s*[^\s\x00][^\x00]*"
    return pattern if param.required else f"{pattern}|"


def _make_list(item: Any, max_items: int) -> Any:
    return Annotated[list[item], Field(min_length=1, max_length=max_items)]


def _format_value(value: object) -> str:
    """Format a value as the text that the engine parses."""
    match value:
        case bool():
            return "yes" if value else "no"
        case datetime():
            return format_time_argument(value)
        case {"recurrence": str(rule), "first_day": first_day, "last_day": last_day}:
            return join_series_phrase(rule, str(first_day or ""), str(last_day or ""))
        case [str(only)] if re.search("[,;\n]", only):  # Without a bar, it would be split.
            return f"{only} |"
        case list():
            return join_list(map(_format_value, value))
        case _:
            return str(value)
