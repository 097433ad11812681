"""Step 2 of the engine: a title becomes an id, and the user picks an omitted one unless the command implies it."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from functools import partial

from bot.contracts.interactions import RequestSource, Suggestion
from bot.engine.forms import make_group_choice_form
from bot.engine.suggestions import list_allowed_suggestions
from bot.errors import CommandError
from bot.framework.context import CommandContext
from bot.framework.feature import EntityLookup, accept_all_entities, passes_guard
from bot.framework.params import EntityParam
from bot.framework.payloads import ENTITY_KEY_PREFIX
from bot.framework.permissions import membership_required_error, require_permission
from bot.framework.registry import Registry
from bot.framework.signature import Param
from bot.framework.visibility import is_entity_visible
from bot.i18n import Code, Text
from bot.parse.parser import PreparedCommand
from bot.parse.tokenizer import SHORT_ID_PATTERN
from bot.parse.values import convert_arguments
from bot.ports.store import T
from bot.rendering.phrases import join_lines


def get_lookups_for_titles(registry: Registry[T], prepared: PreparedCommand[T]) -> dict[str, EntityLookup[T]]:
    """Return the lookups for the typed arguments that should be short ids but are not, by parameter name."""
    if not (prepared.request.source in (RequestSource.SLASH, RequestSource.LINE) or prepared.request.draft_key):
        return {}
    return {
        param.name: lookup
        for param in prepared.signature.params
        if isinstance(param.type, EntityParam)
        and not param.type.bare
        and (lookup := registry.entities[param.type.kind]).short_id_prefix
        and (text := prepared.raw_arguments.get(param.name))
        and not (text.startswith(ENTITY_KEY_PREFIX) or SHORT_ID_PATTERN.fullmatch(text))
        and not (text.isdecimal() and f'"{text}"' not in prepared.request.line)
    }


def replace_titles(
    ctx: CommandContext[T], prepared: PreparedCommand[T], lookups: Mapping[str, EntityLookup[T]]
) -> PreparedCommand[T] | None:
    """Replace titles with short ids. If several entities share a title, they become the candidates.

    Returns:
        The command, or None if no title matches anything that the caller may see.
    """
    try:
        require_permission(ctx, prepared.signature, prepared.raw_arguments)
    except CommandError:  # A later step refuses, and must do so in the same way whether or not the title exists.
        return None
    matches = {name: _list_by_title(ctx, lookup, prepared.raw_arguments[name]) for name, lookup in lookups.items()}
    if not any(matches.values()):
        return None
    ids = {name: found[0].value for name, found in matches.items() if len(found) == 1}
    ambiguous = [name for name, found in matches.items() if len(found) > 1]
    arguments = {**prepared.raw_arguments, **ids}
    errors = tuple(error for error in prepared.errors if not matches.get(error.field))  # A title can be long.
    return replace(
        prepared,
        raw_arguments=arguments,
        converted_values={**prepared.converted_values, **convert_arguments(prepared.signature, ids)[0]},
        errors=errors,
        missing_param_names=(*ambiguous, *prepared.missing_param_names),
        entity_candidates=matches[ambiguous[0]] if ambiguous and not errors else (),
    )


def _list_by_title(ctx: CommandContext[T], lookup: EntityLookup[T], title: str) -> Sequence[Suggestion]:
    """List the visible entities with a title, ignoring case. If some of them are open, list only those."""

    def has_title(entity: object) -> bool:
        own_title = ctx.localize_optional(lookup.get_title(ctx, entity)) or ""
        return own_title.casefold().split() == title.casefold().split() and is_entity_visible(ctx, lookup.kind, entity)

    open_matches = lookup.suggest(ctx, title, lambda entity: lookup.is_open(entity) and has_title(entity))
    return open_matches or lookup.suggest(ctx, title, has_title)


def find_lookup_for_omitted_id(registry: Registry[T], prepared: PreparedCommand[T]) -> EntityLookup[T] | None:
    """Return the lookup for a short id that was not typed.

    Returns None if no id is omitted, for a request with errors, and for one that was not a typed command.
    """
    if prepared.errors or prepared.request.source not in (RequestSource.SLASH, RequestSource.LINE):
        return None
    param = _find_omitted_param(prepared)
    lookup = registry.entities[param.type.kind] if param and isinstance(param.type, EntityParam) else None
    return lookup if lookup and lookup.short_id_prefix else None


def _find_omitted_param(prepared: PreparedCommand[T]) -> Param | None:
    """Return the first missing parameter, or else the optional one for a target that the command implies."""
    if prepared.missing_param_names:
        return prepared.signature.params_by_name[prepared.missing_param_names[0]]
    if prepared.handler.is_implied_target is None:
        return None
    target = next(param for param in prepared.signature.params if isinstance(param.type, EntityParam))
    return None if target.name in prepared.raw_arguments else target


def infer_omitted_entity_id(
    ctx: CommandContext[T], prepared: PreparedCommand[T], lookup: EntityLookup[T]
) -> PreparedCommand[T]:
    """List the candidates for an omitted id, or supply it if the command implies exactly one entity.

    A command that writes implies only what its `Handler.is_implied_target` accepts. The command is returned
    unchanged if its group must be chosen first.

    Raises:
        CommandError: The command applies to no entity, or the caller may not use it.
    """
    signature = prepared.signature
    if make_group_choice_form(ctx, signature):
        return prepared  # The form asks for the group first.
    param = _find_omitted_param(prepared)
    assert param is not None, "the lookup belongs to it"
    candidates: Sequence[Suggestion] = ()
    if param.required:
        candidates = _list_suitable(ctx, prepared) or _list_allowed(ctx, prepared, lookup)
    implied = candidates if signature.command.read_only else _list_implied(ctx, prepared, lookup)
    if len(implied) != 1:
        # In `action cancel "Book the room"` the text may be meant as the action's name, and not as the reason.
        has_text = any(signature.params_by_name[name].needs_quotes for name in prepared.raw_arguments)
        is_exact = prepared.is_unambiguous and not (signature.command.confirm.ends_entity and has_text)
        return replace(prepared, is_unambiguous=is_exact, entity_candidates=candidates)
    arguments = {**prepared.raw_arguments, param.name: implied[0].value}
    values, missing, _ = convert_arguments(signature, arguments)
    needs_label = lookup.needs_label_if_implied and not signature.command.read_only
    return replace(
        prepared,
        raw_arguments=arguments,
        converted_values=values,
        missing_param_names=missing,
        implied_entity_label=implied[0].label if needs_label else None,
    )


def _list_implied(
    ctx: CommandContext[T], prepared: PreparedCommand[T], lookup: EntityLookup[T]
) -> Sequence[Suggestion]:
    is_implied = prepared.handler.is_implied_target
    return lookup.suggest(ctx, "", partial(is_implied, ctx)) if is_implied else ()


def _list_allowed(
    ctx: CommandContext[T], prepared: PreparedCommand[T], lookup: EntityLookup[T]
) -> Sequence[Suggestion]:
    """List the entities that the command's guard allows, even if they are not worth suggesting.

    Raises:
        CommandError: There are none. The message says why the most relevant entity is refused, if one exists.
    """
    entities = lookup.suggest(ctx, "", accept_all_entities)
    if not entities:
        raise _make_nothing_to_do_error(ctx, prepared)
    guard = prepared.handler.guards.get(prepared.missing_param_names[0])
    if guard is None:
        return entities
    if allowed := lookup.suggest(ctx, "", partial(passes_guard, guard, ctx)):
        return allowed
    try:
        guard(ctx, lookup.get(ctx, entities[0].value, is_key=False))
    except CommandError as error:
        note = Text(
            "You did not enter an ID, so Convenor tried {id}. For details, use {help}.",
            id=entities[0].value,
            help=Code(f"/help {prepared.signature.path}"),
        )
        raise CommandError(join_lines(error.text, note), error.code, buttons=error.buttons) from error
    raise _make_nothing_to_do_error(ctx, prepared)


def _list_suitable(ctx: CommandContext[T], prepared: PreparedCommand[T]) -> Sequence[Suggestion]:
    """List the entities that the command applies to. Other arguments narrow them: only one poll offers "Rome"."""
    param = prepared.signature.params_by_name[prepared.missing_param_names[0]]
    for arguments in (prepared.raw_arguments, {}):
        attempt = replace(ctx, request=replace(ctx.request, arguments=arguments))
        if candidates := list_allowed_suggestions(attempt, prepared.signature, param, ""):
            return candidates
    return ()


def _make_nothing_to_do_error(ctx: CommandContext[T], prepared: PreparedCommand[T]) -> CommandError:
    command = prepared.signature.command
    if ctx.membership_or_none is None:
        return membership_required_error(ctx, command)
    title = command.title or command.description
    return CommandError(
        Text(
            "{command}: there is nothing that this command applies to at the moment. For details, use {help}.",
            command=title,
            help=Code(f"/help {command.path}"),
        )
    )
