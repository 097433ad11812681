"""Turns what people do in Discord into requests for the engine, and brings the answers back in time."""

from __future__ import annotations

import asyncio
import logging
import re
from collections.abc import Awaitable, Callable, Mapping
from dataclasses import replace
from typing import Any, Final, Generic

import discord

from adapters.discord import responses
from adapters.discord.command_mentions import LINE, CommandMentions
from adapters.discord.directory import Directory
from adapters.discord.interaction import Interaction, read
from adapters.discord.limits import SECOND_MENU
from adapters.discord.manifest import MESSAGE_MENU, Declared
from adapters.discord.markup import PLATFORM
from adapters.discord.member_events import DiscordMemberEvents
from adapters.discord.modals import MARK, submitted
from bot.blocks import Paragraph
from bot.engine.adapter_support import list_user_groups, save_paged_request, suggest_values
from bot.engine.dispatcher import Engine
from bot.framework.commands import Shortcut
from bot.framework.pagination import wanted_page
from bot.framework.params import EntityParam
from bot.framework.payloads import decode_payload, decode_selection
from bot.framework.signature import CommandSignature
from bot.i18n import Text
from bot.models.interactions import FieldType, Form, Reply, Request, RequestSource, Response
from bot.parse.binder import bind
from bot.parse.command_finder import ROOT
from bot.parse.tokenizer import LETTERED_ID, UnclosedQuoteError, tokenize
from bot.ports import T
from bot.rendering.formatter import sanitize

log = logging.getLogger(__name__)

PATIENCE: Final = 1.5
"""Seconds until we ask Discord for more time. It waits 3."""
_LOST: Final = Text("This was made by another version of me. Please use the command again: /inbox")

Perform = Callable[[Request], Awaitable[Response]]


class NotUnderstood(ValueError):
    """We do not understand it, or it is not ours. `str()` says what, without quoting it."""


class InteractionDispatcher(Generic[T]):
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
        """Raises what `answers.py` raises."""
        interaction = read(source)
        if source.type is not discord.InteractionType.component:
            self._place.sees(interaction)
        try:
            match source.type:
                case discord.InteractionType.component:
                    on_answer = source.message is not None and source.message.flags.ephemeral
                    await self._perform(source, press(interaction, on_answer=on_answer), self._engine.handle)
                    self._place.sees(interaction)  # Only now: else **Post again** would find nothing to do.
                case discord.InteractionType.application_command if opened := menu(
                    interaction, self._declared
                ):
                    await self._perform(source, opened, self._engine.form)
                case discord.InteractionType.application_command:
                    await self._perform(source, command(interaction, self._declared), self._engine.handle)
                case discord.InteractionType.modal_submit:
                    await self._perform(source, submission(interaction), self._engine.handle)
                case discord.InteractionType.autocomplete:
                    request, param, typed = suggesting(interaction, self._declared)
                    request = await self.names.of(request, interaction.data.get("resolved"))
                    await responses.suggest(source, await suggest_values(self._engine, request, param, typed))
                case _:
                    raise NotUnderstood("an interaction of a kind that we do not know")
        except NotUnderstood as error:
            log.warning("not ours: %s", error, extra={"action": "odd_interaction"})
            await responses.say(source, Paragraph(_LOST), self._hints)

    async def _perform(self, source: discord.Interaction, request: Request, perform: Perform) -> None:
        """If the answer takes long, we tell Discord first."""
        deferred: list[asyncio.Task[None]] = []
        loop = asyncio.get_running_loop()
        late = loop.call_later(
            self._patience, lambda: deferred.append(loop.create_task(responses.defer(source)))
        )
        try:
            answer, view = await self._do(source, request, perform)
        finally:
            late.cancel()
        if deferred:
            await deferred[0]
            await responses.send_late(source, answer, view)
        else:
            await responses.send(source, answer, view, self._hints)

    async def _do(
        self, source: discord.Interaction, request: Request, perform: Perform
    ) -> tuple[Response, discord.ui.LayoutView]:
        """The answer and its message. Long answers come page by page."""
        data: Mapping[str, Any] = source.data or {}
        request = await self.names.of(request, data.get("resolved"))
        typed = await list_user_groups(self._engine, request)
        if typed or (request.source is RequestSource.FORM and request.known.user_groups):
            request = await self.names.with_roles(request, typed)
            request = await self.names.called(request, typed)
        answer = await perform(request)
        if isinstance(answer, Form) and any(field.input is FieldType.ROLES for field in answer.fields):
            answer = await self._with_roles(answer, request.channel.space)
        view, fits = responses.message(answer, self._hints)
        if (
            not fits
            and isinstance(answer, Reply)
            and (draft := await save_paged_request(self._engine, request))
        ):
            view = responses.one_page(answer, draft, wanted_page(request), self._hints)
        return answer, view

    async def _with_roles(self, form: Form, guild: str) -> Form:
        """Nobody is asked for roles where there are none."""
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
    """A slash command, or a line after `/wg`. Raises NotUnderstood if we do not know it."""
    path, given, _ = _typed(interaction, declared)
    if path == ROOT:
        return _request(interaction, RequestSource.SLASH, {}, line=f"/{ROOT} {given.get(LINE, '')}")
    return _request(interaction, RequestSource.SLASH, _parted(declared.specs[path], given), path=path)


def suggesting(interaction: Interaction, declared: Declared) -> tuple[Request, str, str]:
    """What somebody is typing: the request so far, the parameter, and its text. Raises NotUnderstood."""
    path, given, focused = _typed(interaction, declared)
    typed = given.pop(focused, "")
    return _request(interaction, RequestSource.SLASH, given, path=path), focused, sanitize(typed)


def _typed(interaction: Interaction, declared: Declared) -> tuple[str, dict[str, str], str]:
    data = interaction.data
    path = declared.paths.get(str(data.get("name", "")))
    if path is None:
        raise NotUnderstood("a command that this version does not have")
    try:
        options = data.get("options") or []
        texts = {str(each["name"]): _text(each.get("value", "")) for each in options}
        given = {name: _unquoted(value, name) for name, value in texts.items()}
        focused = next((str(each["name"]) for each in options if each.get("focused")), "")
    except (KeyError, TypeError, AttributeError) as error:
        raise NotUnderstood("options that are not options") from error
    return path, given, focused


def _text(value: Any) -> str:
    """Raises TypeError for other types."""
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
    """Removes what people copy from examples: quotes around the whole value, and the `name` of the option."""
    if value[:1].isalnum() and not value.casefold().startswith(f"{name}:"):
        return value
    try:
        words = tokenize(value)
    except UnclosedQuoteError:
        return value
    if len(words) > 1 and words[0].name == name and not words[0].is_quoted:
        return value[len(name) + 1 :].strip()
    return words[0].value if len(words) == 1 and words[0].is_quoted and words[0].name in ("", name) else value


def _parted(spec: CommandSignature, given: dict[str, str]) -> dict[str, str]:
    """Discord puts what is pasted into one option: `"Lunch?" Pizza, Sushi closes:friday`. Each part goes where it
    belongs. What cannot be placed for sure stays one text."""
    for option, value in given.items():
        begins = _whole_line(spec, option, value)
        names = "|".join(param.name for param in spec.form_params if param.name not in given)
        named = re.search(rf"\s(?:{names}):\S", value, re.IGNORECASE) if names else None
        if not begins and named is None:
            continue
        start = 0 if begins or named is None else named.start()
        text, pasted = value[:start], value[start:]
        try:
            placed = bind(spec, tokenize(pasted))
        except UnclosedQuoteError:
            continue
        parts = placed.arguments | ({option: text} if text else {})
        is_sure = placed.is_exact and not placed.unbound and option in parts
        if is_sure and not (parts.keys() - {option}) & given.keys():
            return given | parts
    return given


def _whole_line(spec: CommandSignature, option: str, value: str) -> bool:
    """Whether a line begins in the first option: with a text in quotes, or the short id of a thing."""
    if not spec.positional or spec.positional[0].name != option or " " not in value:
        return False
    if isinstance(spec.positional[0].kind, EntityParam):
        return LETTERED_ID.match(value) is not None
    return value.startswith(('"', "“", "«"))


def menu(interaction: Interaction, declared: Declared) -> Request | None:
    """A command from the menu of a message. It opens a form. None: it is something else. Raises NotUnderstood."""
    spec = declared.menu.get(str(interaction.data.get("name", "")))
    shortcut = spec.command.find_entry_point(Shortcut) if spec else None
    if spec is None or shortcut is None or interaction.data.get("type") != MESSAGE_MENU:
        return None
    try:
        target = str(interaction.data["target_id"])
        message = interaction.data["resolved"]["messages"][target]
        given = {shortcut.message: str(message.get("content") or "")}
        channel = str(message.get("channel_id", ""))
    except (KeyError, TypeError, AttributeError) as error:
        raise NotUnderstood("a menu without what was chosen") from error
    request = _request(interaction, RequestSource.SHORTCUT, given, path=spec.path)
    guild = interaction.where.space or "@me"
    link = f"https://discord.com/channels/{guild}/{channel}/{target}"
    return replace(request, known=replace(request.known, permalink=link))


def press(interaction: Interaction, *, on_answer: bool = False) -> Request:
    """A button or a menu. Raises NotUnderstood if it is not ours."""
    token = str(interaction.data.get("custom_id", ""))
    try:
        if interaction.data.get("component_type") == discord.ComponentType.select.value:
            path, given = decode_selection(
                token.removeprefix(SECOND_MENU), _picked(interaction.data.get("values"))
            )
        else:
            path, given = decode_payload(token)
    except ValueError as error:
        raise NotUnderstood("a button or a select that is not ours") from error
    return _request(interaction, RequestSource.PRESS, given, path=path, on_answer=on_answer)


def _picked(values: Any) -> str:
    """Raises ValueError for anything but texts."""
    if not isinstance(values, list) or not all(isinstance(value, str) for value in values):
        raise ValueError("no values")
    return "|".join(values)


def submission(interaction: Interaction) -> Request:
    """A form that was sent. Its draft knows the command. Raises NotUnderstood."""
    custom_id = str(interaction.data.get("custom_id", ""))
    if not custom_id.startswith(MARK) or custom_id == MARK:
        raise NotUnderstood("a form that is not ours")
    given = submitted(interaction.data.get("components"))
    return _request(interaction, RequestSource.FORM, given, draft=custom_id.removeprefix(MARK))
