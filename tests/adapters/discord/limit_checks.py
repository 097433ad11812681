"""Checks of rendered content against Discord's documented limits, fast enough to run in every scenario."""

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
    """Return a view's component payloads."""
    base: discord.ui.view.BaseView = view  # Only the base class has type annotations for this method.
    return base.to_components()


def body_of(view: discord.ui.LayoutView, mentions: discord.AllowedMentions | None = None) -> dict[str, Any]:
    """Build the message payload that discord.py would send for a view."""
    allowed = (mentions or discord.AllowedMentions.none()).to_dict()
    return {"flags": 1 << 15, "components": components_of(view), "allowed_mentions": allowed}


def check_discord(
    blocks: tuple[Block, ...], reader: UserLocale, languages: Sequence[str] = STORY_LANGUAGES
) -> None:
    """Assert that blocks are valid as a card, a direct message and a reply, in each language."""
    for language in languages:
        _check(blocks, UserLocale(language, reader.zone))


@lru_cache(maxsize=4096)
def _check(blocks: tuple[Block, ...], reader: UserLocale) -> None:
    cards = [posted(MessageContent(blocks, reader, "", card=True), 1 + MAX_PAGES)]
    if len(cards[0].pages) > 1:
        cards.append(posted(MessageContent(blocks, reader, ""), 1 + MAX_PAGES))
    assert len(cards[-1].pages) <= MAX_PAGES, "too many pages"
    errors = [
        error
        for card in cards
        for page in range(len(card.pages))
        for error in request_schemas.message(body_of(card.view(page), card.mentions))
    ]
    for dm_page in render_private_message(MessageContent(blocks, reader), UNTOLD):
        body = {"content": dm_page.content, "components": components_of(dm_page.make_view(1000))}
        errors += request_schemas.message(body | {"allowed_mentions": dm_page.mentions.to_dict()})
    reply = Reply(blocks, reader=reader)
    reply_view, fits = message(reply, UNTOLD)
    errors += request_schemas.message(body_of(reply_view))
    for page in () if fits else range(1, MAX_PAGES):
        errors += request_schemas.message(body_of(one_page(reply, "d" * 22, page, UNTOLD)))
    assert not errors, errors


def check_discord_form(form: Form) -> None:
    """Assert that a form renders as a valid modal in each language."""
    for language in STORY_LANGUAGES:
        errors = request_schemas.modal(modal(replace(form, reader=UserLocale(language))).to_dict())
        assert not errors, errors
