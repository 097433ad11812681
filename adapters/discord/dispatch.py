"""Conversion of Discord interactions to engine requests, and delivery of the responses in time."""

from __future__ import annotations
import asyncio
import logging
import re
from collections.abc import Awaitable
from collections.abc import Callable
from collections.abc import Mapping
from dataclasses import replace
from typing import Any
from typing import Final
from typing import Generic
import discord
from adapters.discord import responses
from adapters.discord.command_mentions import LINE
from adapters.discord.command_mentions import CommandMentions
from adapters.discord.directory import Directory
from adapters.discord.interaction import Interaction
from adapters.discord.interaction import read
from adapters.discord.limits import SECOND_MENU
from adapters.discord.manifest import MESSAGE_MENU
from adapters.discord.manifest import Declared
from adapters.discord.markup import PLATFORM
from adapters.discord.member_events import DiscordMemberEvents
from adapters.discord.modals import MARK
from adapters.discord.modals import submitted
from bot.blocks import Paragraph
from bot.engine.adapter_support import list_user_groups
from bot.engine.adapter_support import save_paged_request
from bot.engine.adapter_support import suggest_values
from bot.engine.dispatcher import Engine
from bot.framework.commands import Shortcut
from bot.framework.pagination import wanted_page
from bot.framework.params import EntityParam
from bot.framework.payloads import decode_payload
from bot.framework.payloads import decode_selection
from bot.framework.signature import CommandSignature
from bot.i18n import Text
from bot.models.interactions import FieldType
from bot.models.interactions import Form
from bot.models.interactions import Reply
from bot.models.interactions import Request
from bot.models.interactions import RequestSource
from bot.models.interactions import Response
from bot.parse.binder import bind
from bot.parse.command_finder import ROOT
from bot.parse.tokenizer import LETTERED_ID
from bot.parse.tokenizer import UnclosedQuoteError
from bot.parse.tokenizer import tokenize
from bot.ports import T
from bot.rendering.formatter import sanitize

log = logging.getLogger(__name__)

PATIENCE: Final = 1.5
"""How long to wait before deferring a response. Discord allows 3 seconds for the first response."""
_LOST: Final = Text("This was made by another version of me. Please use the command again: /inbox")

Perform = Callable[[Request], Awaitable[Response]]


class NotUnderstood(ValueError):
    """An interaction that is malformed or that this version of the bot does not recognise.

    The message never quotes user input, so it is safe to log.
    """


class InteractionDispatcher(Generic[T]):
    """The router that passes each interaction to the engine and sends the response."""

    def __init__(
        self,
        engine: Engine[T],
        place: DiscordMemberEvents[T],
        declared: Declared,
        hints: CommandMentions,
        patience: float = PATIENCE,
    ) -> None:
        self._engine = engine
        self._place = place
        self._declared = declared
        self._hints = hints
        self._patience = patience
        self.names = Directory()

    async def answer(self, source: discord.Interaction) -> None:
        """Handle a command, component, modal or autocomplete interaction, and respond to it.

        Raises:
            discord.HTTPException: Discord rejected the response. Connection errors also propagate.
        """
        info = read(source)
        if source.type is not discord.InteractionType.component:
            self._place.sees(info)
        try:
            match source.type:
                case discord.InteractionType.component:
                    is_ephemeral = source.message is not None and source.message.flags.ephemeral
                    await self._perform(source, press(info, on_answer=is_ephemeral), self._engine.handle)
                    # Retrying held messages earlier would leave nothing for the **Post again** button to do.
                    self._place.sees(info)
                case discord.InteractionType.application_command if menu_request := menu(
                    info, self._declared
                ):
                    await self._perform(source, menu_request, self._engine.form)
                case discord.InteractionType.application_command:
                    await self._perform(source, command(info, self._declared), self._engine.handle)
                case discord.InteractionType.modal_submit:
                    await self._perform(source, submission(info), self._engine.handle)
                case discord.InteractionType.autocomplete:
                    request, param, text = suggesting(info, self._declared)
                    request = await self.names.of(request, info.data.get("resolved"))
                    await responses.suggest(source, await suggest_values(self._engine, request, param, text))
                case _:
                    raise NotUnderstood("an interaction of a kind that we do not know")
        except NotUnderstood as error:
            log.warning("not ours: %s", error, extra={"action": "odd_interaction"})
            await responses.say(source, Paragraph(_LOST), self._hints)

    async def _perform(self, source: discord.Interaction, request: Request, perform: Perform) -> None:
        """Execute a request and send its response, deferring the interaction if execution is slow."""
        deferred: list[asyncio.Task[None]] = []
        loop = asyncio.get_running_loop()
        defer_timer = loop.call_later(
            self._patience, lambda: deferred.append(loop.create_task(responses.defer(source)))
        )
        try:
            response, view = await self._do(source, request, perform)
        finally:
            defer_timer.cancel()
        if deferred:
            await deferred[0]
            await responses.send_late(source, response, view)
        else:
            await responses.send(source, response, view, self._hints)

    async def _do(
        self, source: discord.Interaction, request: Request, perform: Perform
    ) -> tuple[Response, discord.ui.LayoutView]:
        """Execute a request and return the response with its rendered view. Long replies are paginated."""
        data: Mapping[str, Any] = source.data or {}
        request = await self.names.of(request, data.get("resolved"))
        words = await list_user_groups(self._engine, request)
        if words or (request.source is RequestSource.FORM and request.known.user_groups):
            request = await self.names.with_roles(request, words)
            request = await self.names.called(request, words)
        response = await perform(request)
        if isinstance(response, Form) and any(field.input is FieldType.ROLES for field in response.fields):
            response = await self._with_roles(response, request.channel.space)
        view, fits = responses.message(response, self._hints)
        if (
            not fits
            and isinstance(response, Reply)
            and (draft := await save_paged_request(self._engine, request))
        ):
            view = responses.one_page(response, draft, wanted_page(request), self._hints)
        return response, view

    async def _with_roles(self, form: Form, guild: str) -> Form:
        """Remove a form's role fields if the guild has no roles to choose from."""
        if await self.names.has_roles(guild):
            return form
        return replace(
            form, fields=tuple(field for field in form.fields if field.input is not FieldType.ROLES)
        )


def _request(interaction: Interaction, door: RequestSource, given: Mapping[str, str], **more: Any) -> Request:
    return Request(
        id=f"{PLATFORM} {interaction.id}",
        actor=interaction.account,
        channel=interaction.where,
        source=door,
        given=given,
        known=interaction.known,
        **more,
    )


def command(interaction: Interaction, declared: Declared) -> Request:
    """Build the request for a slash command, including a command line typed after `/wg`.

    Raises:
        InvalidInteractionError: The command is unknown or its options are malformed.
    """
    path, arguments, _ = _typed(interaction, declared)
    if path == ROOT:
        return _request(interaction, RequestSource.SLASH, {}, line=f"/{ROOT} {arguments.get(LINE, '')}")
    return _request(interaction, RequestSource.SLASH, _parted(declared.specs[path], arguments), path=path)


def suggesting(interaction: Interaction, declared: Declared) -> tuple[Request, str, str]:
    """Return the partial request, the focused option's name and the text typed into that option.

    Raises:
        InvalidInteractionError: The command is unknown or its options are malformed.
    """
    path, arguments, focused = _typed(interaction, declared)
    text = arguments.pop(focused, "")
    return _request(interaction, RequestSource.SLASH, arguments, path=path), focused, sanitize(text)


def _typed(interaction: Interaction, declared: Declared) -> tuple[str, dict[str, str], str]:
    """Return the command's path, its arguments and the name of the focused option, if any."""
    data = interaction.data
    path = declared.paths.get(str(data.get("name", "")))
    if path is None:
        raise NotUnderstood("a command that this version does not have")
    try:
        options = data.get("options") or []
        texts = {str(option["name"]): _text(option.get("value", "")) for option in options}
        arguments = {name: _unquoted(value, name) for name, value in texts.items()}
        focused = next((str(option["name"]) for option in options if option.get("focused")), "")
    except (KeyError, TypeError, AttributeError) as error:
        raise NotUnderstood("options that are not options") from error
    return path, arguments, focused


def _text(value: Any) -> str:
    """Convert an option value to text. Raise TypeError if it is not a scalar."""
    match value:
        case None:
            return ""
        case bool():
            return "yes" if value else "no"
        case str() | int() | float():
            return str(value)
        case _:
            raise TypeError


def _unquoted(value: str, name: str = "") -> str:
    """Strip what users copy from examples: enclosing quotes and a leading `name:`."""
    if value[:1].isalnum() and not value.casefold().startswith(f"{name}:"):
        return value
    try:
        tokens = tokenize(value)
    except UnclosedQuoteError:
        return value
    if len(tokens) > 1 and tokens[0].name == name and not tokens[0].is_quoted:
        return value[len(name) + 1 :].strip()
    return (
        tokens[0].value
        if len(tokens) == 1 and tokens[0].is_quoted and tokens[0].name in ("", name)
        else value
    )


def _parted(spec: CommandSignature, given: dict[str, str]) -> dict[str, str]:
    """Distribute a pasted command line over the options that it names.

    Discord puts pasted text such as `"Lunch?" Pizza, Sushi closes:friday` into a single option. Ambiguous
    text is left as it is.
    """
    for option, value in given.items():
        is_command_line = _whole_line(spec, option, value)
        names = "|".join(param.name for param in spec.form_params if param.name not in given)
        named = re.search(rf"\s(?:{names}):\S", value, re.IGNORECASE) if names else None
        if not is_command_line and named is None:
            continue
        start = 0 if is_command_line or named is None else named.start()
        text, pasted = value[:start], value[start:]
        try:
            binding = bind(spec, tokenize(pasted))
        except UnclosedQuoteError:
            continue
        parts = binding.arguments | ({option: text} if text else {})
        is_unambiguous = binding.is_exact and not binding.unbound and option in parts
        if is_unambiguous and not (parts.keys() - {option}) & given.keys():
            return given | parts
    return given


def _whole_line(spec: CommandSignature, option: str, value: str) -> bool:
    """Return whether the first option holds a whole command line, starting with a quote or a short id."""
    if not spec.positional or spec.positional[0].name != option or " " not in value:
        return False
    if isinstance(spec.positional[0].kind, EntityParam):
        return LETTERED_ID.match(value) is not None
    return value.startswith(('"', "“", "«"))


def menu(interaction: Interaction, declared: Declared) -> Request | None:
    """Build the request for a message context menu command, or return None for any other command.

    Raises:
        InvalidInteractionError: The target message is missing or malformed.
    """
    signature = declared.menu.get(str(interaction.data.get("name", "")))
    shortcut = signature.command.find_entry_point(Shortcut) if signature else None
    if signature is None or shortcut is None or interaction.data.get("type") != MESSAGE_MENU:
        return None
    try:
        message_id = str(interaction.data["target_id"])
        message = interaction.data["resolved"]["messages"][message_id]
        arguments = {shortcut.message: str(message.get("content") or "")}
        channel_id = str(message.get("channel_id", ""))
    except (KeyError, TypeError, AttributeError) as error:
        raise NotUnderstood("a menu without what was chosen") from error
    request = _request(interaction, RequestSource.SHORTCUT, arguments, path=signature.path)
    guild_id = interaction.where.space or "@me"
    link = f"https://discord.com/channels/{guild_id}/{channel_id}/{message_id}"
    return replace(request, known=replace(request.known, permalink=link))


def press(interaction: Interaction, *, on_answer: bool = False) -> Request:
    """Build the request for a button click or a select menu choice.

    Args:
        info: The component interaction.
        is_ephemeral: Whether the component is on an ephemeral response, rather than a posted message.

    Raises:
        InvalidInteractionError: The custom id or the selected values cannot be decoded.
    """
    custom_id = str(interaction.data.get("custom_id", ""))
    try:
        if interaction.data.get("component_type") == discord.ComponentType.select.value:
            path, arguments = decode_selection(
                custom_id.removeprefix(SECOND_MENU), _picked(interaction.data.get("values"))
            )
        else:
            path, arguments = decode_payload(custom_id)
    except ValueError as error:
        raise NotUnderstood("a button or a select that is not ours") from error
    return _request(interaction, RequestSource.PRESS, arguments, path=path, is_on_reply=on_answer)


def _picked(values: Any) -> str:
    """Join the selected values with "|". Raise ValueError unless they are a list of strings."""
    if not isinstance(values, list) or not all(isinstance(value, str) for value in values):
        raise ValueError("no values")
    return "|".join(values)


def submission(interaction: Interaction) -> Request:
    """Build the request for a submitted modal. The draft named by its custom id identifies the command.

    Raises:
        InvalidInteractionError: The custom id does not name a draft.
    """
    custom_id = str(interaction.data.get("custom_id", ""))
    if not custom_id.startswith(MARK) or custom_id == MARK:
        raise NotUnderstood("a form that is not ours")
    arguments = submitted(interaction.data.get("components"))
    return _request(interaction, RequestSource.FORM, arguments, draft=custom_id.removeprefix(MARK))
