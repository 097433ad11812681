"""Answers to one person: a private message, a form, suggestions."""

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
"""Components of a row with two buttons."""


# Sending. All but `say` raise `discord.HTTPException`, or one of `CUT`.


async def send(
    source: discord.Interaction, answer: Response, view: ui.LayoutView, hints: CommandMentions
) -> None:
    """The first answer, within three seconds. `view` is the answer as a message."""
    response, kind = source.response, source.type
    if isinstance(answer, Form) and kind is not discord.InteractionType.modal_submit:
        form = modal(answer, hints)
        await _twice(lambda: response.send_modal(form))
    elif kind is discord.InteractionType.component and source.message and source.message.flags.ephemeral:
        # A private message is replaced by the next answer. Others stay.
        await _twice(lambda: response.edit_message(view=view, attachments=_files(answer)))
    else:
        await _twice(lambda: response.send_message(view=view, files=_files(answer), ephemeral=True))


async def defer(source: discord.Interaction) -> None:
    """Asks for more time: a quarter of an hour."""
    await _twice(lambda: source.response.defer(ephemeral=True, thinking=True))


async def send_late(source: discord.Interaction, answer: Response, view: ui.LayoutView) -> None:
    """The answer after `defer`."""
    await _twice(lambda: source.edit_original_response(view=view, attachments=_files(answer)))


async def suggest(source: discord.Interaction, choices: Suggestions) -> None:
    reader = _reader(source)
    items = [
        discord.app_commands.Choice(
            name=format_one_line(item.label, reader, CHOICE) or item.value, value=item.value
        )
        for item in choices.items[:CHOICES]
        if 0 < len(item.value) <= CHOICE
    ]
    await _twice(lambda: source.response.autocomplete(items))


async def say(source: discord.Interaction, words: Paragraph, hints: CommandMentions = UNTOLD) -> None:
    """A sentence of our own, in place of the answer. If that fails, too, the person sees Discord's own words."""
    if source.type is discord.InteractionType.autocomplete:
        return
    view = rendered((words,), _reader(source), hints).view()
    try:
        try:
            await _twice(lambda: source.response.send_message(view=view, ephemeral=True))
        except (discord.InteractionResponded, discord.HTTPException) as refused:
            if isinstance(refused, discord.HTTPException) and refused.code != ANSWERED:
                raise
            await _twice(lambda: source.edit_original_response(view=view))
    except (discord.HTTPException, *CONNECTION_ERRORS) as lost:
        log.warning("nothing could be said: %s", type(lost).__name__, extra={"action": "answer_lost"})


async def _twice(call: Callable[[], Awaitable[object]]) -> None:
    """Discord may have closed the connection just then. discord.py would not try again."""
    for is_repeat in (False, True):
        try:
            await call()
        except CONNECTION_ERRORS:
            if not is_repeat:
                continue
            raise
        except discord.HTTPException as refused:
            if not is_repeat or refused.code != ANSWERED:  # Else the first one had arrived.
                raise
        except UNREADABLE as odd:  # It has arrived, and must not be replaced by an apology.
            log.warning("Discord's answer cannot be read: %r", odd, extra={"action": "odd_answer"})
        return


def _reader(source: discord.Interaction) -> UserLocale:
    return UserLocale(locale_of(source).partition("-")[0] or "en")


# What is sent


def message(answer: Response, hints: CommandMentions) -> tuple[ui.LayoutView, bool]:
    """An answer as one message, and whether it fits. For a form, a message with a button that opens it: Discord shows
    no form after a form, nor after "please wait"."""
    if file := _file_of(answer):
        return rendered(file.beside, answer.reader, hints).view().add_item(
            ui.File(f"attachment://{file.name}")
        ), True
    reply = Reply(_to_open(answer), reader=answer.reader) if isinstance(answer, Form) else answer
    shown = rendered_reply(reply, hints)
    fits = len(shown.pages) == 1
    return (shown if fits else rendered_reply(reply, hints, most=1)).view(), fits


def one_page(reply: Reply, draft: str, page: int, hints: CommandMentions) -> ui.LayoutView:
    """One page of a long answer, counted from 1, with buttons to the others. If there are fewer pages now, it is the
    last one."""
    shown = rendered_reply(reply, hints, spare=_TURNING)
    pages = len(shown.pages)
    page = min(page, pages)
    view = shown.view(page - 1)
    if turned := page_buttons(draft, page, pages):
        view.add_item(row(turned, reply.reader))
    return view


def _file_of(answer: Response) -> Attachment | None:
    """The file that goes along with the answer. One that is too large for Discord is shown page by page."""
    file = answer.file if isinstance(answer, Reply) else None
    return file if file and len(file.text.encode()) <= FILE else None


def _files(answer: Response) -> list[discord.File]:
    """Each can be sent only once."""
    file = _file_of(answer)
    return [discord.File(BytesIO(file.text.encode()), file.name)] if file else []


def _to_open(form: Form) -> tuple[Paragraph, ButtonRow]:
    button = Button(Text("Open the form"), EDIT, (("draft", form.draft),))
    return Paragraph(Text("A little more is needed.")), ButtonRow((button,))
