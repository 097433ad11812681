"""Checks of rendered content against Discord's documented limits, fast enough to run in every scenario."""

from collections.abc import Sequence
from dataclasses import replace
from functools import lru_cache
from typing import Any

import discord

from adapters.common.pagination import MAX_MESSAGE_PAGES
from adapters.discord.command_mentions import NO_COMMAND_MENTIONS
from adapters.discord.direct_messages import render_direct_message
from adapters.discord.modals import render_modal
from adapters.discord.rendering import render_card
from adapters.discord.responses import render_reply_page, render_response
from bot.blocks import Block
from bot.contracts.interactions import Form, MessageContent, Reply, UserLocale
from tests.adapters.discord import request_schemas
from tests.adapters.slack.limit_checks import SCENARIO_LANGUAGES


def serialize_components(view: discord.ui.View | discord.ui.LayoutView) -> list[dict[str, Any]]:
    """Return a view's component payloads."""
    base: discord.ui.view.BaseView = view  # Only the base class has type annotations for this method.
    return base.to_components()


def make_message_body(view: discord.ui.LayoutView, mentions: discord.AllowedMentions | None = None) -> dict[str, Any]:
    """Build the message payload that discord.py would send for a view."""
    allowed = (mentions or discord.AllowedMentions.none()).to_dict()
    return {"flags": 1 << 15, "components": serialize_components(view), "allowed_mentions": allowed}


def assert_fits_discord(
    blocks: tuple[Block, ...], locale: UserLocale, languages: Sequence[str] = SCENARIO_LANGUAGES
) -> None:
    """Assert that blocks are valid as a card, a direct message and a reply, in each language."""
    for language in languages:
        _assert_fits(blocks, UserLocale(language, locale.timezone))


@lru_cache(maxsize=4096)
def _assert_fits(blocks: tuple[Block, ...], locale: UserLocale) -> None:
    cards = [render_card(MessageContent(blocks, locale, "", is_card=True), 1 + MAX_MESSAGE_PAGES)]
    if len(cards[0].pages) > 1:
        cards.append(render_card(MessageContent(blocks, locale, ""), 1 + MAX_MESSAGE_PAGES))
    assert len(cards[-1].pages) <= MAX_MESSAGE_PAGES, "too many pages"
    errors = [
        error
        for card in cards
        for page in range(len(card.pages))
        for error in request_schemas.validate_message(make_message_body(card.make_view(page), card.allowed_mentions))
    ]
    for dm_page in render_direct_message(MessageContent(blocks, locale), NO_COMMAND_MENTIONS):
        body = {"content": dm_page.content, "components": serialize_components(dm_page.make_view(1000))}
        errors += request_schemas.validate_message(body | {"allowed_mentions": dm_page.allowed_mentions.to_dict()})
    reply = Reply(blocks, locale=locale)
    reply_view, fits = render_response(reply, NO_COMMAND_MENTIONS)
    errors += request_schemas.validate_message(make_message_body(reply_view))
    for page in () if fits else range(1, MAX_MESSAGE_PAGES):
        errors += request_schemas.validate_message(
            make_message_body(render_reply_page(reply, "d" * 22, page, NO_COMMAND_MENTIONS))
        )
    assert not errors, errors


def assert_form_fits_discord(form: Form) -> None:
    """Assert that a form renders as a valid modal in each language."""
    for language in SCENARIO_LANGUAGES:
        errors = request_schemas.validate_modal(render_modal(replace(form, locale=UserLocale(language))).to_dict())
        assert not errors, errors
