"""Interaction responses: ephemeral messages, modals and autocomplete choices."""

from __future__ import annotations

import logging
from collections.abc import Awaitable, Callable
from io import BytesIO
from typing import Final

import discord
from discord import ui

from adapters.discord.command_mentions import UNTOLD, CommandMentions
from adapters.discord.errors import ANSWERED, CONNECTION_ERRORS, UNREADABLE
from adapters.discord.interaction import locale_of
from adapters.discord.limits import CHOICE, CHOICES, FILE
from adapters.discord.modals import modal
from adapters.discord.rendering import rendered, rendered_reply, row
from bot.blocks import Button, ButtonRow, Paragraph
from bot.framework.buttons import EDIT
from bot.framework.pagination import page_buttons
from bot.i18n import Text
from bot.models.interactions import Attachment, Form, Reply, Response, Suggestions, UserLocale
from bot.rendering.truncation import format_one_line

log = logging.getLogger(__name__)

_TURNING: Final = 3
"""The components used by the pagination row: the row itself and two buttons."""


# Sending. Except for `send_error_notice`, these raise `discord.HTTPException` or a connection error.


async def send(
    source: discord.Interaction, answer: Response, view: ui.LayoutView, hints: CommandMentions
) -> None:
    """Send the initial response, which Discord requires within three seconds.

    A form opens as a modal where Discord allows it. Otherwise `view`, the rendered response, is sent as an
    ephemeral message.
    """
    responder, interaction_type = source.response, source.type
    if isinstance(answer, Form) and interaction_type is not discord.InteractionType.modal_submit:
        discord_modal = modal(answer, hints)
        await _twice(lambda: responder.send_modal(discord_modal))
    elif (
        interaction_type is discord.InteractionType.component
        and source.message
        and source.message.flags.ephemeral
    ):
        # An ephemeral message is replaced by the next response. Other messages are left alone.
        await _twice(lambda: responder.edit_message(view=view, attachments=_files(answer)))
    else:
        await _twice(lambda: responder.send_message(view=view, files=_files(answer), ephemeral=True))


async def defer(source: discord.Interaction) -> None:
    """Acknowledge the interaction, which allows 15 minutes for the response."""
    await _twice(lambda: source.response.defer(ephemeral=True, thinking=True))


async def send_late(source: discord.Interaction, answer: Response, view: ui.LayoutView) -> None:
    """Replace a deferred response's loading state with the rendered response."""
    await _twice(lambda: source.edit_original_response(view=view, attachments=_files(answer)))


async def suggest(source: discord.Interaction, choices: Suggestions) -> None:
    """Send up to 25 autocomplete choices, omitting those whose value is empty or too long."""
    locale = _reader(source)
    items = [
        discord.app_commands.Choice(
            name=format_one_line(item.label, locale, CHOICE) or item.value, value=item.value
        )
        for item in choices.items[:CHOICES]
        if 0 < len(item.value) <= CHOICE
    ]
    await _twice(lambda: source.response.autocomplete(items))


async def say(source: discord.Interaction, words: Paragraph, hints: CommandMentions = UNTOLD) -> None:
    """Send an ephemeral notice in place of the response. Autocomplete interactions are ignored.

    If this also fails, the failure is logged and the user sees Discord's own error message.
    """
    if source.type is discord.InteractionType.autocomplete:
        return
    view = rendered((words,), _reader(source), hints).view()
    try:
        try:
            await _twice(lambda: source.response.send_message(view=view, ephemeral=True))
        except (discord.InteractionResponded, discord.HTTPException) as error:
            if isinstance(error, discord.HTTPException) and error.code != ANSWERED:
                raise
            await _twice(lambda: source.edit_original_response(view=view))
    except (discord.HTTPException, *CONNECTION_ERRORS) as error:
        log.warning("nothing could be said: %s", type(error).__name__, extra={"action": "answer_lost"})


async def _twice(call: Callable[[], Awaitable[object]]) -> None:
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
            if not is_retry or error.code != ANSWERED:
                raise
        except UNREADABLE as error:  # The response was delivered, so an error notice must not replace it.
            log.warning("Discord's answer cannot be read: %r", error, extra={"action": "odd_answer"})
        return


def _reader(source: discord.Interaction) -> UserLocale:
    return UserLocale(locale_of(source).partition("-")[0] or "en")


# Rendering


def message(answer: Response, hints: CommandMentions) -> tuple[ui.LayoutView, bool]:
    """Render a response as one message, and return it with whether it fits without truncation.

    A form becomes a button that opens it, because Discord cannot show a modal after a modal submission or a
    deferral.
    """
    if file := _file_of(answer):
        view = rendered(file.beside, answer.reader, hints).view()
        view.add_item(ui.File(f"attachment://{file.name}"))
        return view, True
    reply = Reply(_to_open(answer), reader=answer.reader) if isinstance(answer, Form) else answer
    rendered_message = rendered_reply(reply, hints)
    fits = len(rendered_message.pages) == 1
    return (rendered_message if fits else rendered_reply(reply, hints, most=1)).view(), fits


def one_page(reply: Reply, draft: str, page: int, hints: CommandMentions) -> ui.LayoutView:
    """Render one page of a long reply, with pagination buttons.

    Pages are counted from 1. A number beyond the end gives the last page.
    """
    rendered_message = rendered_reply(reply, hints, spare=_TURNING)
    page_count = len(rendered_message.pages)
    page = min(page, page_count)
    view = rendered_message.view(page - 1)
    if buttons := page_buttons(draft, page, page_count):
        view.add_item(row(buttons, reply.reader))
    return view


def _file_of(answer: Response) -> Attachment | None:
    """Return the response's attachment if Discord accepts its size. Otherwise the reply is paginated."""
    file = answer.file if isinstance(answer, Reply) else None
    return file if file and len(file.text.encode()) <= FILE else None


def _files(answer: Response) -> list[discord.File]:
    """Create the response's files. Call this for each request: a file can be sent only once."""
    file = _file_of(answer)
    return [discord.File(BytesIO(file.text.encode()), file.name)] if file else []


def _to_open(form: Form) -> tuple[Paragraph, ButtonRow]:
    button = Button(Text("Open the form"), EDIT, (("draft", form.draft),))
    return Paragraph(Text("A little more is needed.")), ButtonRow((button,))
