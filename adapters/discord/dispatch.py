"""Conversion of Discord interactions to engine requests, and delivery of the responses in time."""

import asyncio
import logging
import re
from collections.abc import Awaitable, Callable, Mapping
from contextlib import suppress
from dataclasses import replace
from functools import partial
from typing import Any, Final

import discord
from discord import app_commands

from adapters.discord import messages, previews, responses
from adapters.discord.command_mentions import CommandMentions
from adapters.discord.directory import DiscordDirectory
from adapters.discord.errors import REQUEST_ERRORS
from adapters.discord.interaction import InteractionInfo, parse_interaction
from adapters.discord.limits import SECOND_SELECT_MENU_ID_PREFIX
from adapters.discord.manifest import PREVIEW_PARAM, ContextMenuSpec, Option, OptionKind, SlashCommandSpec
from adapters.discord.markup import PLATFORM
from adapters.discord.member_events import DiscordMemberEvents
from adapters.discord.modals import MODAL_ID_PREFIX, PREVIEW_MODAL_ID_PREFIX, parse_modal_values
from bot.blocks import Paragraph
from bot.contracts.form_fields import FieldType
from bot.contracts.interactions import Form, Reply, Request, RequestSource, Response
from bot.engine.adapter_support import (
    list_mentioned_user_groups,
    save_paged_request,
    suggest_autocomplete_values,
)
from bot.engine.command_search import suggest_commands
from bot.engine.dispatcher import Engine
from bot.framework.buttons import CONTINUE_DRAFT_PATH
from bot.framework.pagination import get_requested_page
from bot.framework.payloads import decode_payload, decode_selection
from bot.i18n import Text
from bot.parse.tokenizer import UnclosedQuoteError, is_quoted_text, tokenize_line
from bot.ports.store import Transaction
from bot.rendering.user_input import sanitize_text

log = logging.getLogger(__name__)

DEFER_RESPONSE_AFTER_SECONDS: Final = 1.5
"""How long to wait before deferring a response. Discord allows 3 seconds for the first response."""
_UNRECOGNIZED_NOTICE: Final = Text(
    "This message is from a different version of Convenor. Please run the command again, or use /inbox"
)
_COMMAND_REMARK: Final = re.compile(r"^([a-z ]+) ⟨[^⟩]*⟩")
"""A picked command with its description. Later brackets in the line are the user's own."""

RequestHandler = Callable[[Request], Awaitable[Response]]


class InvalidInteractionError(ValueError):
    """An interaction that is malformed or that this version of the bot does not recognise.

    The message never quotes user input, so it is safe to log.
    """


class InteractionDispatcher[T: Transaction]:
    """The router that passes each interaction to the engine and sends the response."""

    def __init__(
        self,
        engine: Engine[T],
        member_events: DiscordMemberEvents[T],
        command_mentions: CommandMentions,
        defer_after_seconds: float = DEFER_RESPONSE_AFTER_SECONDS,
    ) -> None:
        self._engine = engine
        self._member_events = member_events
        self._command_mentions = command_mentions
        self._defer_after_seconds = defer_after_seconds
        self._preview: RequestHandler = partial(previews.make_preview, engine)
        self.directory = DiscordDirectory()

    async def handle_slash_command(
        self, interaction: discord.Interaction, spec: SlashCommandSpec, values: Mapping[str, Any]
    ) -> None:
        """Run a slash command with its option values, by option name, and respond.

        Like the other `handle_` methods, this retries the channel's held messages if the interaction shows that
        the bot may post there again.

        Raises:
            discord.HTTPException: Discord rejected the response. Connection errors also propagate.
        """
        info = parse_interaction(interaction)
        self._member_events.retry_channel_if_permitted(info)
        options = dict(values)
        handler = self._preview if options.pop(PREVIEW_PARAM.name, False) else self._engine.handle
        await self._execute_and_respond(interaction, parse_slash_command(info, spec, options), handler)

    async def handle_autocomplete(
        self, interaction: discord.Interaction, spec: SlashCommandSpec, option: Option, text: str
    ) -> list[app_commands.Choice[str]]:
        """Return the suggestions for the text that has been typed into an option."""
        info = parse_interaction(interaction)
        self._member_events.retry_channel_if_permitted(info)
        arguments = _convert_option_values(spec, dict(iter(interaction.namespace)))
        arguments.pop(option.param.name, None)
        request = _make_request(info, RequestSource.SLASH, arguments, path=spec.signature.path)
        request = await self.directory.resolve_mentions(request, info.raw_data.get("resolved"))
        prefix = sanitize_text(_convert_option_value(option, text))
        suggestions = await suggest_autocomplete_values(self._engine, request, option.param.name, prefix)
        return responses.render_autocomplete_choices(interaction, suggestions)

    async def handle_line(self, interaction: discord.Interaction, line: str) -> None:
        """Run the line that was typed or picked in `/convenor`, and respond."""
        info = parse_interaction(interaction)
        self._member_events.retry_channel_if_permitted(info)
        request = replace(_make_request(info, RequestSource.LINE, {}), line=_COMMAND_REMARK.sub(r"\1 ", str(line)))
        await self._execute_and_respond(interaction, request, self._engine.handle)

    async def handle_line_autocomplete(
        self, interaction: discord.Interaction, text: str
    ) -> list[app_commands.Choice[str]]:
        """Return the commands that match what has been typed into `/convenor`."""
        line = _COMMAND_REMARK.sub(r"\1 ", str(text))
        request = replace(_make_request(parse_interaction(interaction), RequestSource.LINE, {}), line=line)
        return responses.render_autocomplete_choices(interaction, await suggest_commands(self._engine, request))

    async def handle_context_menu(
        self, interaction: discord.Interaction, spec: ContextMenuSpec, message: discord.Message
    ) -> None:
        """Open the form of a message command, filled in with the message's text."""
        info = parse_interaction(interaction)
        self._member_events.retry_channel_if_permitted(info)
        await self._execute_and_respond(interaction, parse_context_menu(info, spec, message), self._engine.open_form)

    async def handle_message(self, message: discord.Message, bot_id: int) -> None:
        """Answer a direct message or a mention, in the same conversation."""
        request = await messages.parse_message(self._engine, message, bot_id)
        handler: RequestHandler = self._engine.handle
        if not request.channel.is_private:
            handler = partial(messages.answer_in_public, self._engine, message.id)
        response, view = await self._execute(None, request, handler)
        await responses.send_message_response(message, response, view)

    async def _run_mentioned_command(self, interaction: discord.Interaction, click: Request) -> None:
        if request := await messages.fetch_clicked_request(self._engine, interaction, click):
            await self._execute_and_respond(interaction, request, self._engine.handle)
            if interaction.message is not None:
                with suppress(*REQUEST_ERRORS):  # A second click finds it gone.
                    await interaction.message.delete()
        else:
            notice = Paragraph(messages.UNREADABLE_MESSAGE_NOTICE)
            await responses.send_error_notice(interaction, notice, self._command_mentions)

    async def handle_component_or_modal(self, interaction: discord.Interaction) -> None:
        """Handle a button click, a menu choice or a submitted modal, and respond."""
        info = parse_interaction(interaction)
        try:
            match interaction.type:
                case discord.InteractionType.component:
                    is_ephemeral = interaction.message is not None and interaction.message.flags.ephemeral
                    request = parse_component_interaction(info, is_ephemeral=is_ephemeral)
                    if request.path == messages.RUN_MESSAGE_PATH:
                        await self._run_mentioned_command(interaction, request)
                    else:
                        await self._execute_and_respond(interaction, request, self._handle_click)
                    # Retrying held messages earlier would leave nothing for the **Post again** button to do.
                    self._member_events.retry_channel_if_permitted(info)
                case discord.InteractionType.modal_submit:
                    self._member_events.retry_channel_if_permitted(info)
                    is_previewed = str(info.raw_data.get("custom_id")).startswith(PREVIEW_MODAL_ID_PREFIX)
                    handler = self._preview if is_previewed else self._engine.handle
                    await self._execute_and_respond(interaction, parse_modal_submit(info), handler)
                case _:
                    raise InvalidInteractionError("unknown interaction type")
        except InvalidInteractionError as error:
            await self.reject_interaction(interaction, str(error))

    async def _handle_click(self, request: Request) -> Response:
        if request.path == previews.PREVIEW_BUTTON_PATH:
            return await previews.handle_preview_button(self._engine, request)
        if request.path == CONTINUE_DRAFT_PATH:  # **Post anyway** may continue a preview.
            request = previews.allow_full_form(request)
        return await self._engine.handle(request)

    async def reject_interaction(self, interaction: discord.Interaction, reason: str) -> None:
        """Log a malformed or outdated interaction, and send an error notice. `reason` must not quote user input."""
        log.warning("invalid interaction: %s", reason, extra={"action": "invalid_interaction"})
        await responses.send_error_notice(interaction, Paragraph(_UNRECOGNIZED_NOTICE), self._command_mentions)

    async def _execute_and_respond(
        self, interaction: discord.Interaction, request: Request, handler: RequestHandler
    ) -> None:
        """Execute a request and send its response, deferring the interaction if execution is slow."""
        deferred: list[asyncio.Task[None]] = []
        loop = asyncio.get_running_loop()
        defer_timer = loop.call_later(
            self._defer_after_seconds,
            lambda: deferred.append(loop.create_task(responses.defer_response(interaction))),
        )
        try:
            response, view = await self._execute(interaction, request, handler)
        finally:
            defer_timer.cancel()
        if deferred:
            await deferred[0]
            await responses.send_deferred_response(interaction, response, view)
        else:
            await responses.send_initial_response(interaction, response, view, self._command_mentions)

    async def _execute(
        self, interaction: discord.Interaction | None, request: Request, handler: RequestHandler
    ) -> tuple[Response, discord.ui.LayoutView]:
        """Execute a request and return the response with its rendered view. Long replies are paginated."""
        data: Mapping[str, Any] = interaction.data if interaction and interaction.data else {}
        request = await self.directory.resolve_mentions(request, data.get("resolved"))
        role_names = await list_mentioned_user_groups(self._engine, request)
        if role_names or (request.source is RequestSource.FORM and request.platform_info.mentions.user_groups):
            request = await self.directory.resolve_roles(request, role_names)
            request = await self.directory.resolve_user_names(request, role_names)
            request = await self.directory.add_role_permissions(request)
        response = await handler(request)
        if isinstance(response, Form) and any(field.field_type is FieldType.ROLES for field in response.fields):
            response = await self._drop_unusable_role_fields(response, request.channel.workspace)
        view, fits = responses.render_response(response, self._command_mentions)
        if not fits and isinstance(response, Reply) and (draft := await save_paged_request(self._engine, request)):
            view = responses.render_reply_page(response, draft, get_requested_page(request), self._command_mentions)
        return response, view

    async def _drop_unusable_role_fields(self, form: Form, guild_id: str) -> Form:
        """Remove a form's optional role fields if the guild has no roles to choose from."""
        if await self.directory.has_assignable_roles(guild_id):
            return form
        return replace(
            form,
            fields=tuple(field for field in form.fields if field.required or field.field_type is not FieldType.ROLES),
        )


def _make_request(
    info: InteractionInfo,
    source: RequestSource,
    arguments: Mapping[str, str],
    *,
    path: str = "",
    draft_key: str = "",
    is_click_on_private_reply: bool = False,
) -> Request:
    return Request(
        id=f"{PLATFORM} {info.interaction_id}",
        actor=info.account,
        channel=info.channel,
        source=source,
        arguments=arguments,
        platform_info=info.platform_info,
        path=path,
        draft_key=draft_key,
        is_click_on_private_reply=is_click_on_private_reply,
    )


def parse_slash_command(info: InteractionInfo, spec: SlashCommandSpec, values: Mapping[str, Any]) -> Request:
    """Build the request for a slash command from its option values, by option name."""
    arguments = _convert_option_values(spec, values)
    return _make_request(info, RequestSource.SLASH, arguments, path=spec.signature.path)


def _convert_option_values(spec: SlashCommandSpec, values: Mapping[str, Any]) -> dict[str, str]:
    """Convert option values to the engine's arguments, by parameter name."""
    return {
        option.param.name: _convert_option_value(option, value)
        for option in spec.options
        if (value := values.get(option.name.default)) is not None
    }


def _convert_option_value(option: Option, value: Any) -> str:
    text = _format_option_value(value)
    return _unquote_value(responses.strip_remarks(text) if option.kind is OptionKind.AUTOCOMPLETE else text)


def _format_option_value(value: Any) -> str:
    match value:
        case bool():
            return "yes" if value else "no"
        case discord.User() | discord.Member() | discord.Object():
            return f"<@{value.id}>"
        case _:
            return str(value)


def _unquote_value(value: str) -> str:
    """Strip the quotes around a whole value, which users copy from examples."""
    try:
        tokens = tokenize_line(value)
    except UnclosedQuoteError:
        return value
    return tokens[0].value if is_quoted_text(tokens) else value


def parse_context_menu(info: InteractionInfo, spec: ContextMenuSpec, message: discord.Message) -> Request:
    """Build the request for a message context menu command."""
    arguments = {spec.message_param: message.content}
    request = _make_request(info, RequestSource.SHORTCUT, arguments, path=spec.signature.path)
    link = f"https://discord.com/channels/{info.channel.workspace or '@me'}/{message.channel.id}/{message.id}"
    return replace(request, platform_info=replace(request.platform_info, permalink=link))


def parse_component_interaction(info: InteractionInfo, *, is_ephemeral: bool = False) -> Request:
    """Build the request for a button click or a select menu choice.

    Args:
        info: The component interaction.
        is_ephemeral: Whether the component is on an ephemeral response, rather than a posted message.

    Raises:
        InvalidInteractionError: The custom id or the selected values cannot be decoded.
    """
    custom_id = str(info.raw_data.get("custom_id", ""))
    try:
        if info.raw_data.get("component_type") == discord.ComponentType.select.value:
            path, arguments = decode_selection(
                custom_id.removeprefix(SECOND_SELECT_MENU_ID_PREFIX),
                _join_selected_values(info.raw_data.get("values")),
            )
        else:
            path, arguments = decode_payload(custom_id)
    except ValueError as error:
        raise InvalidInteractionError("unrecognised button or select menu") from error
    return _make_request(info, RequestSource.CLICK, arguments, path=path, is_click_on_private_reply=is_ephemeral)


def _join_selected_values(values: Any) -> str:
    """Join the selected values with "|". Raise ValueError unless they are a list of strings."""
    if not isinstance(values, list) or not all(isinstance(value, str) for value in values):
        raise ValueError("no values")
    return "|".join(values)


def parse_modal_submit(info: InteractionInfo) -> Request:
    """Build the request for a submitted modal. The draft named by its custom id identifies the command.

    Raises:
        InvalidInteractionError: The custom id does not name a draft.
    """
    custom_id = str(info.raw_data.get("custom_id", ""))
    draft_key = custom_id.removeprefix(MODAL_ID_PREFIX).removeprefix(PREVIEW_MODAL_ID_PREFIX)
    if draft_key in ("", custom_id):
        raise InvalidInteractionError("unrecognised modal")
    arguments = parse_modal_values(info.raw_data.get("components"))
    return _make_request(info, RequestSource.FORM, arguments, draft_key=draft_key)
