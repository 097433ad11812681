"""Edits: a submitted form is reduced to what its user has changed, and a command that changes nothing opens it."""

from collections.abc import Collection, Mapping
from dataclasses import MISSING, replace
from typing import Final

from bot.contracts.form_fields import fields_to_arguments, list_param_names_of_field
from bot.contracts.interactions import Form
from bot.engine.forms import generate_form
from bot.errors import FieldError, FormRequired, NothingChanged
from bot.framework.commands import Command
from bot.framework.context import CommandContext
from bot.framework.params import BoolParam
from bot.framework.shown_values import ShownValues
from bot.framework.signature import GROUP_PARAM, SHOWN_ARGUMENT, SKIP_CONFIRMATION_PARAM, CommandSignature, Param
from bot.i18n import Text
from bot.parse.parser import PreparedCommand, prepare_command
from bot.parse.resolver import validate_arguments
from bot.parse.values import convert_arguments, is_clearing
from bot.ports.store import Transaction
from bot.rendering.phrases import join_sentences

_CONFLICT: Final = Text("Someone changed this while the form was open. Please check it, and save again.")


def reduce_to_changes[T: Transaction](
    ctx: CommandContext[T], prepared: PreparedCommand[T]
) -> tuple[CommandContext[T], PreparedCommand[T]]:
    """Return a submitted edit form, and its context, without the fields that have come back as they were shown.

    A required field cannot be left out, so it gets the value that is stored now. Other commands stay as they are.

    Raises:
        CommandError: The item no longer exists, or the caller may no longer edit it.
        FormRequired: Someone else has changed a field that the user has changed too.
        NothingChanged: Every field is as it was shown.
    """
    signature = prepared.signature
    arguments = prepared.raw_arguments
    if not (signature.command.form.is_edit and SHOWN_ARGUMENT in arguments):
        return ctx, prepared
    shown = ShownValues.from_arguments(arguments)
    submitted = {
        param: "" if is_clearing(arguments[param.name], param.type) else arguments[param.name]
        for param in signature.edited_params
        if param.name in arguments
    }
    unchanged = {param for param, text in submitted.items() if shown.includes(param, text)}
    changed = {
        param: text
        for param, text in submitted.items()
        if param not in unchanged and (arguments[param.name] or param.name in shown.names)
    }
    if not (changed or signature.command.form.can_save_unchanged):
        raise NothingChanged

    form = _make_current_form(ctx, signature, arguments)
    stored = ShownValues.from_form(signature, form)
    outdated = (shown.names & stored.names) - (shown & stored).names
    conflicts = [
        param for param, text in changed.items() if param.name in outdated and not stored.includes(param, text)
    ]
    if conflicts and not _has_outdated_precondition(signature, arguments, form):
        stale = [param for param in submitted if param in unchanged and param.name in outdated]
        errors = _describe_conflicts(generate_form(ctx, signature, arguments, ()), conflicts)
        raise _make_conflict_form(form, shown, stored, errors, stale)

    current = _read_values(form)
    dropped = {param.name for param in unchanged if not param.required}
    reduced = {name: value for name, value in arguments.items() if name not in dropped}
    reduced |= {param.name: current[param.name] for param in unchanged if param.required and param.name in current}
    if not (conflicts or arguments.get(SKIP_CONFIRMATION_PARAM)):  # A review, however, is of one version.
        reduced |= _list_preconditions(signature, form)
    given = {name: reduced.get(name, value) for name, value in ctx.request.arguments.items() if name not in dropped}
    request = replace(ctx.request, arguments=given)
    return replace(ctx, request=request), prepare_command(request, prepared.handler, reduced)


def _make_current_form[T: Transaction](
    ctx: CommandContext[T], signature: CommandSignature, arguments: Mapping[str, str]
) -> Form:
    """Make the form as it would open now."""
    names = (GROUP_PARAM, *(param.name for param in signature.target_params))
    target = {name: arguments[name] for name in names if name in arguments}
    ctx = replace(ctx, request=replace(ctx.request, arguments=target))
    validate_arguments(ctx, signature, convert_arguments(signature, target)[0])
    return generate_form(ctx, signature, target, ())


def _read_values(form: Form) -> dict[str, str]:
    return fields_to_arguments({field.name: field.value for field in form.fields})


def _list_preconditions(signature: CommandSignature, form: Form) -> dict[str, str]:
    names = {param.name for param in signature.params if param.type.is_precondition}
    return {name: value for name, value in form.hidden_values if name in names}


def _has_outdated_precondition(signature: CommandSignature, arguments: Mapping[str, str], current: Form) -> bool:
    """Return whether the handler will refuse the form by its version, and explain the conflict in its own way."""
    return any(arguments.get(name, value) != value for name, value in _list_preconditions(signature, current).items())


def _describe_conflicts(submitted: Form, conflicts: Collection[Param]) -> tuple[FieldError, ...]:
    """Name each field that both editors have changed, and quote what the user had entered in it."""
    fields = {name: field for field in submitted.fields for name in list_param_names_of_field(field.name)}
    errors = []
    for param in conflicts:
        field = fields.get(param.name)
        label = field.label if field else param.type.label or param.name
        quote = Text("You wrote: “{text}”", text=field.describe_value()) if field and field.value else None
        errors.append(
            FieldError(param.name, Text("{name}: {error}", name=label, error=join_sentences(_CONFLICT, quote)))
        )
    return tuple(errors)


def _make_conflict_form(
    current: Form, shown: ShownValues, stored: ShownValues, errors: tuple[FieldError, ...], stale: Collection[Param]
) -> FormRequired:
    """Ask again with the user's other changes, and with the stored values in all other fields.

    `stale` are the fields that only someone else has changed. The form's hook fills the emptied fields. It would skip
    a field that several checkboxes share, so a checkbox is given its value here.
    """
    values = _read_values(current)
    ticks = {param.name: values[param.name] for param in stale if isinstance(param.type, BoolParam)}
    renewed = dict.fromkeys((*(error.field for error in errors), *(param.name for param in stale)), "") | ticks
    shown = shown.omit(renewed) | stored.omit(stored.names - ticks.keys())
    return FormRequired(current.path, {**renewed, SHOWN_ARGUMENT: shown.format_argument()}, errors)


def require_edit_values[T: Transaction](ctx: CommandContext[T], signature: CommandSignature, command: Command) -> None:
    """Check that an edit gives more than its item. An API client has no form, so its edit just changes nothing.

    Raises:
        FormRequired: It gives nothing else, as in `poll edit P-1`.
    """
    if not signature.target_params or ctx.is_edit_form or ctx.is_api_client:
        return
    params = (param for param in signature.declared_params if param not in signature.target_params)
    names = (param.attribute_name for param in params if not param.type.is_precondition)
    if all(getattr(command, name) == getattr(signature.command, name, MISSING) for name in names):
        raise FormRequired(signature.path)
