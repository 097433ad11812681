"""Whether a view fits Discord, by its documented limits: quick enough for every view of every story."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from functools import lru_cache
from typing import Any

import discord

from adapters.common.pagination import MAX_PAGES
from adapters.discord.command_mentions import UNTOLD
from adapters.discord.modals import modal
from adapters.discord.private_messages import render_private_message
from adapters.discord.rendering import posted
from adapters.discord.responses import message, one_page
from bot.blocks import Block
from bot.models.interactions import Form, MessageContent, Reply, UserLocale
from tests.adapters.discord import request_schemas
from tests.adapters.slack.limit_checks import STORY_LANGUAGES


def components_of(view: discord.ui.View | discord.ui.LayoutView) -> list[dict[str, Any]]:
    base: discord.ui.view.BaseView = view  # Only there it has types.
    return base.to_components()


def body_of(view: discord.ui.LayoutView, mentions: discord.AllowedMentions | None = None) -> dict[str, Any]:
    """The message that discord.py makes of it."""
    pinged = (mentions or discord.AllowedMentions.none()).to_dict()
    return {"flags": 1 << 15, "components": components_of(view), "allowed_mentions": pinged}


def check_discord(
    blocks: tuple[Block, ...], reader: UserLocale, languages: Sequence[str] = STORY_LANGUAGES
) -> None:
    """As a card and as an answer: nothing is refused, nothing left out."""
    for language in languages:
        _check(blocks, UserLocale(language, reader.zone))


@lru_cache(maxsize=4096)
def _check(blocks: tuple[Block, ...], reader: UserLocale) -> None:
    shown = [posted(MessageContent(blocks, reader, "", card=True), 1 + MAX_PAGES)]
    if len(shown[0].pages) > 1:
        shown.append(posted(MessageContent(blocks, reader, ""), 1 + MAX_PAGES))
    assert len(shown[-1].pages) <= MAX_PAGES, "more than Discord shows at once"
    faults = [
        fault
        for each in shown
        for page in range(len(each.pages))
        for fault in request_schemas.message(body_of(each.view(page), each.mentions))
    ]
    for private in render_private_message(MessageContent(blocks, reader), UNTOLD):
        body = {"content": private.content, "components": components_of(private.make_view(1000))}
        faults += request_schemas.message(body | {"allowed_mentions": private.mentions.to_dict()})
    reply = Reply(blocks, reader=reader)
    shown_whole, fits = message(reply, UNTOLD)
    faults += request_schemas.message(body_of(shown_whole))
    for page in () if fits else range(1, MAX_PAGES):
        faults += request_schemas.message(body_of(one_page(reply, "d" * 22, page, UNTOLD)))
    assert not faults, faults


def check_discord_form(form: Form) -> None:
    for language in STORY_LANGUAGES:
        faults = request_schemas.modal(modal(replace(form, reader=UserLocale(language))).to_dict())
        assert not faults, faults
