"""Whether a change reaches one date of a series or all later ones: the engine asks, or says which."""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any, cast

from bot.blocks import ButtonRow, Footnote, Paragraph
from bot.contracts.form_fields import Suggestion
from bot.contracts.interactions import Form, Reply
from bot.errors import ErrorCode, invalid_argument_error
from bot.framework import drafts
from bot.framework.buttons import make_cancel_button, make_continue_button
from bot.framework.commands import Command
from bot.framework.context import CommandContext
from bot.framework.feature import EntityLookup, Handler
from bot.framework.params import EntityParam
from bot.framework.payloads import ENTITY_KEY_PREFIX
from bot.framework.series import REACH_PARAM_NAME, Occurrence, PartReach, Reach, SeriesEdit
from bot.framework.signature import GROUP_PARAM, SKIP_CONFIRMATION_PARAM, get_signature
from bot.frozen import frozen
from bot.i18n import Bold, LazyText, Text
from bot.parse.parser import PreparedCommand
from bot.ports.store import Transaction
from bot.rendering.phrases import join_sentences
from bot.rendering.truncation import truncate_text

_MAX_TITLE_LENGTH = 80


@frozen
class _Target:
    """The entity of a command, which later dates follow."""

    param_name: str
    entity: Any
    lookup: EntityLookup[Any]
    occurrence: Occurrence


def execute_with_reach[T: Transaction](ctx: CommandContext[T], prepared: PreparedCommand[T], command: Command) -> Reply:
    """Ask which dates a change should reach, if that is open. Otherwise execute it, and say which it has reached.

    Neither **Undo** nor an API client is asked. Their handler gets None for `series`, unless they give it.
    Whoever types `confirmed:yes` gets the smaller change.

    Raises:
        CommandError: A guard refuses the entity, or one date was asked for where all later ones would change.
    """
    handler = prepared.handler
    target = _find_target(ctx, handler, vars(command)) if handler.reach and not ctx.is_undo else None
    if target is None or handler.reach is None:
        return handler.execute(ctx, command)
    if guard := handler.guards.get(target.param_name):
        guard(ctx, target.entity)
    parts = [(Text("Date"), handler.reach)] if isinstance(handler.reach, Reach) else [*handler.reach(ctx, command)]
    reaches = {reach for _, reach in parts}
    answer: bool | None = getattr(command, REACH_PARAM_NAME, None)
    if answer is False and reaches == {Reach.ALL_LATER}:
        text = Text("This change cannot be made for one date alone.")
        raise invalid_argument_error(REACH_PARAM_NAME, text, (target.occurrence.format_reach(Reach.ALL_LATER), "yes"))
    if ctx.is_api_client:
        return handler.execute(ctx, command)
    if answer is None and Reach.EITHER in reaches:
        if not _skips_questions(ctx, prepared):
            return _ask(ctx, prepared, target, [part for part in parts if part[1] is not Reach.EITHER])
        command = replace(cast(Any, command), series=False)

    reply = handler.execute(ctx, command)
    if not (parts and reply.is_successful) or (isinstance(command, SeriesEdit) and command.names_days):
        return reply
    chosen = Reach.ALL_LATER if answer else Reach.THIS_ONE
    parts = [(name, chosen if reach is Reach.EITHER else reach) for name, reach in parts]
    is_uniform = all(reach is parts[0][1] for _, reach in parts)
    statement = target.occurrence.state_reach(parts[0][1]) if is_uniform else _state_parts(target.occurrence, parts)
    buttons = [block for block in reply.blocks[-1:] if isinstance(block, ButtonRow)]
    return replace(reply, blocks=(*reply.blocks[: len(reply.blocks) - len(buttons)], Footnote(statement), *buttons))


def _skips_questions[T: Transaction](ctx: CommandContext[T], prepared: PreparedCommand[T]) -> bool:
    """Return whether the caller has typed `confirmed:yes`. A button that confirms the command marks its value."""
    is_typed = not prepared.raw_arguments.get(SKIP_CONFIRMATION_PARAM, "").startswith(ENTITY_KEY_PREFIX)
    return ctx.is_typed_command and is_typed and bool(prepared.converted_values.get(SKIP_CONFIRMATION_PARAM))


def _find_target[T: Transaction](
    ctx: CommandContext[T], handler: Handler[T], values: Mapping[str, Any]
) -> _Target | None:
    param = get_signature(handler.command).entity_param
    if param is None or not isinstance(param.type, EntityParam) or values.get(param.attribute_name) is None:
        return None
    entity = values[param.attribute_name]
    lookup = ctx.registry.entities[param.type.kind]
    occurrence = lookup.find_series(ctx, entity) if lookup.find_series else None
    return _Target(param.name, entity, lookup, occurrence) if occurrence else None


def _state_parts(occurrence: Occurrence, parts: Sequence[PartReach]) -> LazyText:
    lines = (Text("{part}: {dates}.", part=name, dates=occurrence.format_reach(reach)) for name, reach in parts)
    return join_sentences(*lines)


def _state_fixed_part(name: LazyText, reach: Reach) -> Text:
    if reach is Reach.ALL_LATER:
        return Text("Whichever you choose, “{part}” changes for this and all later ones.", part=name)
    return Text("Whichever you choose, “{part}” changes only for this one.", part=name)


def _ask[T: Transaction](
    ctx: CommandContext[T], prepared: PreparedCommand[T], target: _Target, fixed: Sequence[PartReach]
) -> Reply:
    """Save the command in a draft, and offer both answers. `fixed` are the parts that the answer does not affect."""
    arguments = {
        **prepared.raw_arguments,
        target.param_name: ENTITY_KEY_PREFIX + target.entity.key,
        GROUP_PARAM: f"{ENTITY_KEY_PREFIX}{ctx.group.id}",
    }
    fresh = replace(ctx, request=replace(ctx.request, draft_key=""))  # A line with several ids asks about each.
    key = drafts.save_draft(fresh, prepared.signature, arguments, drafts.list_source_values(ctx))
    name = ctx.localize_optional(target.lookup.get_title(ctx, target.entity)) or target.lookup.format_id(target.entity)
    title = Bold(truncate_text(name, _MAX_TITLE_LENGTH))
    command = prepared.signature.command
    question = Text("{title} repeats. Which dates do you want to change?", title=title)
    if command.confirm.ends_entity:
        question = Text("{title} repeats. Which dates do you want to cancel?", title=title)
    notes = [_state_fixed_part(*part) for part in fixed]
    buttons = [
        make_continue_button(answer.label, key, ((REACH_PARAM_NAME, answer.value),))
        for answer in _list_answers(target.occurrence)
    ]
    row = ButtonRow((*buttons, make_cancel_button(command.confirm.cancel_label)))
    return Reply((Paragraph(join_sentences(question, *notes)), row), ErrorCode.INCOMPLETE)


def _list_answers(occurrence: Occurrence) -> tuple[Suggestion, ...]:
    return (
        Suggestion("no", occurrence.format_reach(Reach.THIS_ONE)),
        Suggestion("yes", occurrence.format_reach(Reach.ALL_LATER)),
    )


def state_only_reach[T: Transaction](
    ctx: CommandContext[T], handler: Handler[T], values: Mapping[str, Any]
) -> LazyText | None:
    """Say which dates a command reaches, if it has no choice and its entity, among the resolved `values`, repeats."""
    if handler.reach is not Reach.THIS_ONE and handler.reach is not Reach.ALL_LATER:
        return None
    target = _find_target(ctx, handler, values)
    return target.occurrence.state_reach(handler.reach) if target else None


def add_reach_to_form[T: Transaction](
    ctx: CommandContext[T], handler: Handler[T], values: Mapping[str, Any], form: Form
) -> Form:
    """State the only possible reach. An answer that was given before the form opened gets the question's words."""
    if form.find_field(REACH_PARAM_NAME) and (target := _find_target(ctx, handler, values)):
        form = form.update_field(REACH_PARAM_NAME, choices=_list_answers(target.occurrence))
    statement = state_only_reach(ctx, handler, values)
    return replace(form, note=statement) if statement else form
