"""Suggested values of a parameter, for autocomplete and for the menus of forms."""

from collections.abc import Iterable, Sequence
from datetime import datetime
from functools import partial
from typing import Any, Final

from bot.contracts.form_fields import Suggestion
from bot.dates import AmbiguousDateError
from bot.dates.predicates import find_days_ago
from bot.dates.timezones import to_local_date
from bot.errors import CommandError
from bot.framework import visibility
from bot.framework.context import CommandContext
from bot.framework.form_limits import (
    MAX_MENU_OPTIONS,
)
from bot.framework.modules import is_module_on
from bot.framework.params import (
    BoolParam,
    ChoiceParam,
    CustomParam,
    DateTimeParam,
    EntityParam,
    PersonParam,
    TextParam,
    ValueSyntax,
)
from bot.framework.permissions import require_permission
from bot.framework.signature import GROUP_PARAM, CommandSignature, Param
from bot.i18n import Code, LongDate, Text, to_text, verbatim_text
from bot.i18n.formats import format_weekday_date
from bot.parse.dates import make_ambiguity_prompt, parse_instant, parse_past_day
from bot.parse.resolver import resolve_arguments
from bot.parse.schedule import complete_reschedule_phrase, parse_schedule, parse_schedules
from bot.parse.values import DEFAULT_CHOICE_KEYWORD, ArgumentConversionError, convert_arguments
from bot.ports.store import Transaction
from bot.rendering.local_time import localize_datetime
from bot.rendering.phrases import join_facts

SUGGESTED_DATES: Final = (
    ("in 1 week", Text("In 1 week")),
    ("tomorrow", Text("Tomorrow")),
    ("in 3 days", Text("In 3 days")),
    ("in 2 weeks", Text("In 2 weeks")),
    ("in 1 month", Text("In 1 month")),
)
"""The dates that autocomplete offers, as `(value, label)`."""
_SUGGESTED_PAST_DAYS: Final = (
    ("today", Text("Today")),
    ("yesterday", Text("Yesterday")),
    ("2 days ago", Text("2 days ago")),
    ("3 days ago", Text("3 days ago")),
    ("7 days ago", Text("7 days ago")),
)


def list_allowed_suggestions[T: Transaction](
    ctx: CommandContext[T], signature: CommandSignature, param: Param, prefix: str
) -> Sequence[Suggestion]:
    """Check the caller's permission, and list the suggestions for a parameter.

    The caller's own groups are suggested in any channel, without a check.

    Raises:
        CommandError: The caller may not use the command.
    """
    if param.name == GROUP_PARAM:
        names = ctx.tx.list_group_names_of_account(ctx.account, prefix)
        return [Suggestion(name, verbatim_text(name)) for name in names[:MAX_MENU_OPTIONS]]
    require_permission(ctx, signature, ctx.request.arguments)
    return list_suggestions(ctx, signature, param, prefix)


def list_suggestions[T: Transaction](
    ctx: CommandContext[T], signature: CommandSignature, param: Param, prefix: str
) -> Sequence[Suggestion]:
    """List the values of a parameter that match what has been typed so far, up to `MAX_MENU_OPTIONS`.

    Only choices, entities, people, dates and some texts have suggestions. A boolean always gives "yes" and "no".
    Entities must be visible to the caller and applicable to the command.

    Discord sometimes submits a label instead of its value. A label must therefore mean the same as its value, or
    begin with it. Remarks belong in the description.
    """
    param_type = param.type
    choices: Sequence[Suggestion]
    match param_type:
        case ChoiceParam():
            choices = _suggest_choices(ctx, param_type, prefix)
        case BoolParam():
            choices = [Suggestion("yes", Text("yes")), Suggestion("no", Text("no"))]
        case EntityParam():
            is_applicable = partial(ctx.registry.commands[signature.path].is_applicable_to_entity, ctx, param.name)

            def is_suitable(entity: object) -> bool:
                return visibility.is_entity_visible(ctx, param_type.kind, entity) and is_applicable(entity)

            choices = ctx.registry.entities[param_type.kind].suggest(ctx, prefix, is_suitable)
        case PersonParam() if ctx.is_shut_out and not ctx.registry.is_granted_by_group_rules(ctx, signature.path):
            choices = ()
        case PersonParam() if ctx.group_or_none:
            names = ctx.tx.suggest_member_names(ctx.group.id, prefix, MAX_MENU_OPTIONS)
            choices = [Suggestion(name, verbatim_text(name)) for name in names]
        case DateTimeParam(duration=None):
            choices = _suggest_dates(ctx, param_type, prefix)
        case TextParam(has_suggestions=True) if suggest := ctx.registry.commands[signature.path].suggest_text:
            choices = suggest(ctx, _resolve_other_arguments(ctx, signature), prefix)
        case _ if prefix and (isinstance(param_type, DateTimeParam) or param.syntax is ValueSyntax.SCHEDULE):
            choices = _suggest_typed_schedule(ctx, signature, param, prefix)
        case CustomParam():
            examples = (item if isinstance(item, str) else ctx.localize(item) for item in param_type.list_examples())
            choices = [
                Suggestion(text, verbatim_text(text)) for text in examples if prefix.casefold() in text.casefold()
            ]
        case _:
            choices = ()
    return choices[:MAX_MENU_OPTIONS]


def _suggest_choices[T: Transaction](ctx: CommandContext[T], param_type: ChoiceParam, prefix: str) -> list[Suggestion]:
    """Suggest the choices whose module is on. If some have a label, the others appear only once something is typed."""
    folded = prefix.casefold()
    labels = dict(param_type.labels)
    notes = dict(param_type.notes)
    switched_off = {choice for choice, name in param_type.modules if not is_module_on(ctx, name)}
    choices = list(labels)
    if prefix or not labels:
        choices += [choice for choice in param_type.choices if choice not in labels]

    suggestions = []
    if param_type.default_label is not None and folded in DEFAULT_CHOICE_KEYWORD:
        suggestions.append(Suggestion(DEFAULT_CHOICE_KEYWORD, param_type.default_label))
    for choice in choices:
        if choice not in switched_off and folded in choice.value.casefold():
            label = labels.get(choice, Text("{value}", value=Code(choice.value)))
            suggestions.append(Suggestion(choice.value, label, notes.get(choice)))
    return suggestions


def _suggest_dates[T: Transaction](ctx: CommandContext[T], param_type: DateTimeParam, prefix: str) -> list[Suggestion]:
    """Suggest the meaning of what was typed, followed by the usual dates that contain it."""
    by_value = {typed.value: typed for typed in _suggest_typed_date(ctx, param_type, prefix)}
    for preset in _list_preset_dates(ctx, param_type):
        if prefix.casefold() in preset.value:
            by_value[preset.value] = preset
    return list(by_value.values())


def _resolve_other_arguments[T: Transaction](ctx: CommandContext[T], signature: CommandSignature) -> dict[str, Any]:
    """Resolve the valid arguments that have been entered so far. An omitted id means the only possible entity."""
    arguments = dict(ctx.request.arguments)
    if (param := signature.entity_param) and not arguments.get(param.name):
        candidates = list_suggestions(ctx, signature, param, "")
        if len(candidates) == 1:
            arguments[param.name] = candidates[0].value
    return resolve_arguments(ctx, signature, convert_arguments(signature, arguments)[0])[0]


def _suggest_typed_schedule[T: Transaction](
    ctx: CommandContext[T], signature: CommandSignature, param: Param, text: str
) -> Sequence[Suggestion]:
    """Suggest the meaning of a start time that may repeat. For a recurrence, the first occurrence is shown."""
    try:
        if isinstance(param.type, DateTimeParam):
            values = _resolve_other_arguments(ctx, signature)
            entity = values.get(signature.entity_param.attribute_name) if signature.entity_param else None
            phrase = complete_reschedule_phrase(ctx, param.type, text, entity)
            parsed = parse_schedules(ctx, param.type, phrase, entity)
        else:
            parsed = parse_schedule(ctx, text, ctx.locale.timezone)
    except ArgumentConversionError, CommandError:
        return ()
    schedules = parsed if isinstance(parsed, tuple) else (parsed,)
    starts = [_format_understood_date(ctx, schedule.due_at, has_time=schedule.has_time) for schedule in schedules]
    return (Suggestion(text, verbatim_text(text), verbatim_text(" | ".join(starts))),)


def _format_understood_date[T: Transaction](ctx: CommandContext[T], instant: datetime, *, has_time: bool) -> str:
    local = localize_datetime(instant, ctx.locale)[0]
    day = format_weekday_date(local, ctx.locale.language)
    return f"{day}, {local:%H:%M}" if has_time else day


def _list_preset_dates[T: Transaction](ctx: CommandContext[T], param_type: DateTimeParam) -> list[Suggestion]:
    suggestions = []
    for text, label in _SUGGESTED_PAST_DAYS if param_type.is_past else SUGGESTED_DATES:
        instant = _parse_date(ctx, param_type, text)
        long_date = to_text(LongDate(instant))
        if find_days_ago(text) is None:
            # A label is in the language in which Convenor reads the caller's dates, which need not be the platform's.
            suggestions.append(Suggestion(text, verbatim_text(ctx.localize(label)), long_date))
        else:  # "2 days ago" is understood only in English, so its translation cannot be the label.
            day = to_local_date(instant, ctx.locale.timezone)
            suggestions.append(Suggestion(text, verbatim_text(day.isoformat()), join_facts([label, long_date])))
    return suggestions


def _parse_date[T: Transaction](ctx: CommandContext[T], param_type: DateTimeParam, text: str) -> datetime:
    if param_type.is_past:
        return parse_past_day(text, ctx.locale, ctx.now)
    return parse_instant(text, ctx.locale, ctx.now, param_type.boundary)


def _suggest_typed_date[T: Transaction](
    ctx: CommandContext[T], param_type: DateTimeParam, text: str
) -> Iterable[Suggestion]:
    """Suggest the meaning of a partly typed date, such as "Friday 11 December, 23:59", or each if it is ambiguous."""
    try:
        parsed = _parse_date(ctx, param_type, text)
    except AmbiguousDateError as ambiguous:
        readings = make_ambiguity_prompt(ambiguous, ctx.locale)[1]
        return [Suggestion(value, verbatim_text(value), label) for label, value in readings]
    except ValueError, ArgumentConversionError:
        return ()
    if parsed <= ctx.now and not param_type.is_past:
        return ()
    meaning = _format_understood_date(ctx, parsed, has_time=not (param_type.date_only or param_type.is_past))
    return (Suggestion(text, verbatim_text(text), verbatim_text(meaning)),)
