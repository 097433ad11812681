"""Interaction responses: ephemeral messages, modals and autocomplete choices."""

import logging
import re
from collections.abc import Awaitable, Callable
from dataclasses import replace
from io import BytesIO
from typing import Final

import discord
from discord import app_commands, ui

from adapters.discord.command_mentions import NO_COMMAND_MENTIONS, CommandMentions
from adapters.discord.errors import (
    ALREADY_ACKNOWLEDGED_ERROR_CODE,
    CONNECTION_ERRORS,
    MALFORMED_RESPONSE_ERRORS,
    describe_error,
)
from adapters.discord.interaction import get_locale_code
from adapters.discord.limits import MAX_ATTACHMENT_BYTES, MAX_CHOICE_LENGTH, MAX_CHOICES
from adapters.discord.modals import render_modal
from adapters.discord.previews import render_preview
from adapters.discord.rendering import make_action_row, render_blocks, render_reply
from bot.blocks import ButtonRow, Paragraph
from bot.contracts.form_fields import Suggestion
from bot.contracts.interactions import Attachment, Form, Reply, Response, Suggestions, UserLocale
from bot.framework.buttons import make_edit_draft_button
from bot.framework.pagination import make_pagination_buttons
from bot.i18n import Code, Text
from bot.rendering.truncation import format_one_line, truncate_text
from bot.rendering.user_input import remove_isolates

log = logging.getLogger(__name__)

_PAGINATION_COMPONENTS: Final = 3
"""The components used by the pagination row: the row itself and two buttons."""
_REMARK: Final = re.compile(" ⟨[^⟩]{0,100}⟩")


# Sending. Except for `send_error_notice`, these raise `discord.HTTPException` or a connection error.


async def send_initial_response(
    interaction: discord.Interaction,
    response: Response,
    view: ui.LayoutView,
    command_mentions: CommandMentions,
) -> None:
    """Send the initial response, which Discord requires within three seconds.

    A form opens as a modal where Discord allows it. Otherwise `view`, the rendered response, replaces the
    ephemeral message whose component was used, or is sent as a new ephemeral message.
    """
    responder = interaction.response
    interaction_type = interaction.type
    is_preview = isinstance(response, Form) and response.is_full
    if isinstance(response, Form) and not is_preview and interaction_type is not discord.InteractionType.modal_submit:
        discord_modal = render_modal(response, command_mentions)
        await _call_with_retry(lambda: responder.send_modal(discord_modal))
    elif (
        (interaction_type is discord.InteractionType.component or is_preview)
        and interaction.message
        and interaction.message.flags.ephemeral
    ):
        # An ephemeral message is replaced by the next response. Other messages are left alone.
        await _call_with_retry(lambda: responder.edit_message(view=view, attachments=_make_files(response)))
    else:
        await _call_with_retry(lambda: responder.send_message(view=view, files=_make_files(response), ephemeral=True))


async def defer_response(interaction: discord.Interaction) -> None:
    """Acknowledge the interaction, which allows 15 minutes for the response."""
    await _call_with_retry(lambda: interaction.response.defer(ephemeral=True, thinking=True))


async def send_deferred_response(interaction: discord.Interaction, response: Response, view: ui.LayoutView) -> None:
    """Replace a deferred response's loading state with the rendered response."""
    await _call_with_retry(lambda: interaction.edit_original_response(view=view, attachments=_make_files(response)))


async def send_message_response(message: discord.Message, response: Response, view: ui.LayoutView) -> None:
    """Answer a message in its conversation. If the bot may not post there, tell the author so."""
    try:
        await _call_with_retry(
            lambda: message.channel.send(view=view, files=_make_files(response), nonce=str(message.id))
        )
    except discord.Forbidden:
        text = Text(
            "Convenor does not have permission to post in the channel where you mentioned it. Use {command} there.",
            command=Code("/convenor"),
        )
        await message.author.send(
            view=render_blocks((Paragraph(text),), response.locale, NO_COMMAND_MENTIONS).make_view()
        )


async def send_error_notice(
    interaction: discord.Interaction,
    notice: Paragraph,
    command_mentions: CommandMentions = NO_COMMAND_MENTIONS,
) -> None:
    """Send an ephemeral notice in place of the response. Autocomplete interactions are ignored.

    If this also fails, the failure is logged and the user sees Discord's own error message.
    """
    if interaction.type is discord.InteractionType.autocomplete:
        return
    view = render_blocks((notice,), _get_user_locale(interaction), command_mentions).make_view()
    try:
        try:
            await _call_with_retry(lambda: interaction.response.send_message(view=view, ephemeral=True))
        except (discord.InteractionResponded, discord.HTTPException) as error:
            if isinstance(error, discord.HTTPException) and error.code != ALREADY_ACKNOWLEDGED_ERROR_CODE:
                raise
            await _call_with_retry(lambda: interaction.edit_original_response(view=view))
    except (discord.HTTPException, *CONNECTION_ERRORS) as error:
        log.warning("error notice not delivered: %s", describe_error(error), extra={"action": "reply_not_delivered"})


async def _call_with_retry(call: Callable[[], Awaitable[object]]) -> None:
    """Run a call, and retry once after a connection error, which discord.py does not do."""
    for is_retry in (False, True):
        try:
            await call()
        except CONNECTION_ERRORS:
            if not is_retry:
                continue
            raise
        except discord.HTTPException as error:
            # On a retry, this code means that the first attempt arrived.
            if not is_retry or error.code != ALREADY_ACKNOWLEDGED_ERROR_CODE:
                raise
        except MALFORMED_RESPONSE_ERRORS as error:
            # The response was delivered, so an error notice must not replace it.
            log.warning("unreadable response from Discord: %r", error, extra={"action": "invalid_response"})
        return


def _get_user_locale(interaction: discord.Interaction) -> UserLocale:
    return UserLocale(get_locale_code(interaction).partition("-")[0] or "en")


# Rendering


def render_response(response: Response, command_mentions: CommandMentions) -> tuple[ui.LayoutView, bool]:
    """Render a response as one message, and return it with whether it fits without truncation.

    A form becomes a button that opens it, because Discord cannot show a modal after a modal submission or a
    deferral. A full form becomes its preview.

    A reply with an attachment that Discord accepts is shown as that file with its caption.
    """
    if isinstance(response, Form) and response.is_full:
        return render_preview(response, command_mentions), True
    if file := _find_attachment(response):
        view = render_blocks(file.caption, response.locale, command_mentions).make_view()
        view.add_item(ui.File(f"attachment://{file.name}"))
        return view, True
    reply = Reply(_make_form_prompt(response), locale=response.locale) if isinstance(response, Form) else response
    rendered_message = render_reply(reply, command_mentions)
    fits = len(rendered_message.pages) == 1
    return (rendered_message if fits else render_reply(reply, command_mentions, max_pages=1)).make_view(), fits


def render_autocomplete_choices(
    interaction: discord.Interaction, suggestions: Suggestions
) -> list[app_commands.Choice[str]]:
    """Render up to 25 autocomplete choices, omitting those whose value is empty or too long."""
    locale = replace(suggestions.locale, language=_get_user_locale(interaction).language)
    return [
        app_commands.Choice(name=_format_choice_name(item, locale), value=item.value)
        for item in suggestions.items[:MAX_CHOICES]
        if 0 < len(item.value) <= MAX_CHOICE_LENGTH
    ]


def _format_choice_name(suggestion: Suggestion, locale: UserLocale) -> str:
    """Format a suggestion as valid input, followed by a remark: `P-1 ⟨Shall we meet? (open)⟩`."""
    label = remove_isolates(format_one_line(suggestion.label, locale, MAX_CHOICE_LENGTH - len("⟨⟩")))
    remark = format_one_line(suggestion.description, locale, MAX_CHOICE_LENGTH) if suggestion.description else ""
    if label.startswith(f"{suggestion.value} "):
        remark = label.removeprefix(f"{suggestion.value} ")
        label = suggestion.value
    elif not label or "…" in label:  # A shortened label would mean nothing.
        remark = label
        label = suggestion.value
    room = MAX_CHOICE_LENGTH - len(f"{label} ⟨⟩")
    return f"{label} ⟨{truncate_text(remark.replace('⟩', '>'), room)}⟩" if remark and room > 1 else label


def strip_remarks(text: str) -> str:
    """Remove the remarks from picked suggestions. Discord sends the name, not the value, if the field is edited."""
    return _REMARK.sub("", text)


def render_reply_page(reply: Reply, draft: str, page: int, command_mentions: CommandMentions) -> ui.LayoutView:
    """Render one page of a long reply, with pagination buttons.

    Pages are counted from 1. A number beyond the end gives the last page.
    """
    rendered_message = render_reply(reply, command_mentions, reserved_components=_PAGINATION_COMPONENTS)
    page_count = len(rendered_message.pages)
    page = min(page, page_count)
    view = rendered_message.make_view(page - 1)
    if buttons := make_pagination_buttons(draft, page, page_count):
        view.add_item(make_action_row(buttons, reply.locale))
    return view


def _find_attachment(response: Response) -> Attachment | None:
    """Return the response's attachment if Discord accepts its size. Otherwise the reply is paginated."""
    file = response.attachment if isinstance(response, Reply) else None
    return file if file and len(file.text.encode()) <= MAX_ATTACHMENT_BYTES else None


def _make_files(response: Response) -> list[discord.File]:
    """Create the response's files. Call this for each request: a file can be sent only once."""
    file = _find_attachment(response)
    return [discord.File(BytesIO(file.text.encode()), file.name)] if file else []


def _make_form_prompt(form: Form) -> tuple[Paragraph | ButtonRow, ...]:
    button = make_edit_draft_button(Text("Open form"), form.draft_key)
    errors = [error.text for error in form.field_errors] or [field.error for field in form.fields if field.error]
    texts = errors or [Text("Please complete the form to continue.")]
    return *map(Paragraph, texts), ButtonRow((button,))
