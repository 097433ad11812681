"""Assertions for Slack's documented limits, fast enough to run on every message of every scenario."""

import re
from collections.abc import Sequence
from functools import lru_cache
from typing import Any

from slack_sdk.models.blocks import TableBlock

from adapters.common.pagination import MAX_MESSAGE_PAGES
from adapters.slack.modals import ModalOrigin, render_form_modal
from adapters.slack.pagination import render_post_pages
from adapters.slack.rendering import RenderedMessage, get_block_text, render_message
from bot.blocks import Block
from bot.contracts.interactions import Form, MessageContent, UserLocale

SCENARIO_LANGUAGES = ("en", "fr")
"""The languages in which every scenario's messages are checked.

The others are covered by tests/integration/test_french.py, so that each adds only seconds.
"""
MAX_MESSAGE_BLOCKS, MAX_VIEW_BLOCKS = 50, 100
_UNPREFIXED_COMMAND = re.compile(
    r"(?<![\w/.:~<-])/(group|member|poll|objection|decision|rotation|action|reminder|digest|audit|charter|help|privacy"
    r"|language|zone|call|manage|undo|vote|object|outcome|meet|meeting|remind|away|join|inbox)\b(?!/)"
)
TEXT_TYPES = {"plain_text": 3000, "mrkdwn": 3000}


def check_slack(blocks: tuple[Block, ...], locale: UserLocale, languages: Sequence[str] = SCENARIO_LANGUAGES) -> None:
    for language in languages:
        _check_blocks(blocks, UserLocale(language, locale.timezone))


@lru_cache(maxsize=4096)
def _check_blocks(blocks: tuple[Block, ...], locale: UserLocale) -> None:
    check_rendered(render_message(blocks, locale))
    pages = render_post_pages(MessageContent(blocks, locale, ""), MAX_MESSAGE_PAGES)
    if len(pages) > 1:
        for page in (
            *pages,
            *render_post_pages(MessageContent(blocks, locale, "", is_card=True), MAX_MESSAGE_PAGES),
        ):
            check_rendered(page)


def check_rendered(rendered: RenderedMessage) -> None:
    assert 0 < len(rendered.fallback_text.encode()) <= 4000
    check_commands(rendered.fallback_text, *list_block_texts(rendered.blocks))
    assert 0 < len(rendered.blocks) <= MAX_MESSAGE_BLOCKS
    assert sum(len(text) for text in list_block_texts(rendered.blocks)) <= 13_000
    assert sum(block["type"] == "table" for block in rendered.blocks) <= 1
    rows = [block["elements"] for block in rendered.blocks if block["type"] == "actions"]
    ids = [element["action_id"] for row in rows for element in row]
    assert len(ids) == len(set(ids))
    for block in rendered.blocks:
        check_block(block)


def check_commands(*texts: str) -> None:
    """Assert that every command in the texts can be typed in Slack as written."""
    for text in texts:
        for line in text.split("\n"):
            match = None if "/" not in line else _UNPREFIXED_COMMAND.search(line)
            assert match is None or "typed" in line or "saisi" in line, f"{match} cannot be typed in Slack: {line}"


def check_block(block: dict[str, Any]) -> None:
    match block["type"]:
        case "header":
            check_text(block["text"], 100, "plain_text")
        case "section" if "fields" in block:
            assert 0 < len(block["fields"]) <= 10
            for field in block["fields"]:
                check_text(field, 2000, "mrkdwn")
        case "section":
            check_text(block["text"], 3000, "mrkdwn")
            assert block["expand"] is True, "Slack may fold this text"
        case "divider":
            pass
        case "table":
            TableBlock(**block).to_dict()
        case "context":
            assert 0 < len(block["elements"]) <= 10
            for element in block["elements"]:
                check_text(element, 3000)
        case "actions":
            assert 0 < len(block["elements"]) <= 5
            for element in block["elements"]:
                assert 0 < len(element["action_id"]) <= 255
                check_action_element(element)
        case "input":
            check_text(block["label"], 2000, "plain_text")
            if "hint" in block:
                check_text(block["hint"], 2000, "plain_text")
            assert 0 < len(block["block_id"]) <= 255
            check_input(block["element"])
        case other:
            raise AssertionError(f"unexpected block type: {other}")


def check_action_element(element: dict[str, Any]) -> None:
    match element["type"]:
        case "button":
            check_text(element["text"], 75, "plain_text")
            assert 0 < len(element.get("value") or element["url"]) <= 2000
            assert element.get("style", "primary") in ("primary", "danger")
        case "static_select":
            check_text(element["placeholder"], 150, "plain_text")
            for option in element["options"]:
                check_text(option.get("description", option["text"]), 75, "plain_text")
            labels = [option["text"]["text"] for option in element["options"]]
            assert len(set(labels)) == len(labels), "option labels must be distinct"
            check_input(element)
        case other:
            raise AssertionError(f"unexpected element type: {other}")


def check_input(element: dict[str, Any]) -> None:
    match element["type"]:
        case "plain_text_input":
            assert 0 < element["max_length"] <= 3000
            assert len(element.get("initial_value", "")) <= element["max_length"]
        case "static_select" | "multi_static_select" | "radio_buttons" | "checkboxes":
            max_options = 100 if element["type"].endswith("select") else 10
            assert 0 < len(element["options"]) <= max_options
            for option in element["options"]:
                check_text(option["text"], 75, "plain_text")
                check_text(option.get("description", option["text"]), 75, "plain_text")
                assert 0 < len(option["value"]) <= 75
            assert element.get("initial_option") in (None, *element["options"])
            assert all(option in element["options"] for option in element.get("initial_options", ()))
        case "datetimepicker":
            assert len(str(element.get("initial_date_time", 10**9))) == 10
        case "datepicker":
            assert re.fullmatch(r"\d{4}-\d\d-\d\d", element.get("initial_date", "2026-12-01"))
        case "multi_users_select":
            assert all(user.isalnum() for user in element.get("initial_users", ()))
        case "users_select":
            assert element.get("initial_user", "U").isalnum()
        case other:
            raise AssertionError(f"unexpected input type: {other}")


def check_text(text: dict[str, Any], max_length: int, kind: str = "") -> None:
    assert 0 < len(text["text"].strip()) <= len(text["text"]) <= max_length, text
    assert text["type"] in ((kind,) if kind else TEXT_TYPES)
    if text["type"] == "mrkdwn":
        assert text["verbatim"] is True, "Slack would link names in this text"


def list_block_texts(blocks: Sequence[dict[str, Any]]) -> list[str]:
    return [text for block in blocks if (text := get_block_text(block))]


def check_slack_form(form: Form) -> None:
    view = render_form_modal(
        form, ModalOrigin("slack:T1/C1", "https://hooks.slack.com/" + "x" * 200, form.draft_key, form.path)
    )
    assert len(view["blocks"]) <= MAX_VIEW_BLOCKS
    assert len(view["private_metadata"]) <= 3000
    for part in ("title", "submit", "close"):
        check_text(view[part], 24, "plain_text")
    for block in view["blocks"]:
        check_block(block)
    ids = [block["block_id"] for block in view["blocks"] if block["type"] == "input"]
    assert len(ids) == len(set(ids))
    assert ids, "the modal has no inputs"
