"""Draws messages as Slack shows them, from the blocks that Slack really gets.

.venv/bin/python -m docs.pictures.slack
"""  # noqa: INP001 - a folder of documents, not a package

from __future__ import annotations

import asyncio
import re
from collections.abc import Iterator, Sequence
from datetime import UTC, datetime
from html import unescape
from typing import Any

from adapters.console.users import MAIN, where
from adapters.slack.markup import JOINER
from adapters.slack.modals import Origin, form_view
from adapters.slack.rendering import render
from bot.models.interactions import Form
from docs.pictures.make import staged, with_a_card
from docs.pictures.sheet import SLACK, Sheet, Style, Words, written

_MARKED = re.compile(r"\*([^*\n]+)\*|`([^`\n]+)`|<!date\^[^|>]*\|([^>]*)>|<([^>]*)>")
Json = dict[str, Any]


def main() -> None:
    written(pictures())


def pictures() -> dict[str, str]:
    """Each picture by the name of its file."""
    card, pinned, modal = asyncio.run(_shown())
    return {
        "slack-card.svg": _drawn("A card of a poll in Slack", card),
        "slack-pinned.svg": _drawn("The pinned card of a group in Slack", pinned),
        "slack-modal.svg": _drawn("The window that asks for a new poll in Slack", modal),
    }


async def _shown() -> tuple[list[Json], ...]:
    """The blocks of a card on which somebody voted, of the pinned card, and of the window for a new poll."""
    async with staged() as stage:
        view = await with_a_card(stage)
        form = await stage.app.engine.handle(stage.callers.says("ana", "/poll open", where("ana", MAIN)))
        assert isinstance(form, Form)
        modal = form_view(form, Origin(""))
        await stage.says("ana", '/action add "Book the interpreters" who:@ben due:friday', MAIN)
        await stage.says("ana", '/action add "Translate the summary" who:@esra due:monday', MAIN)
        pinned = next(one.view for one in stage.recorder.messages.values() if one.view.is_pinned)
        window = [{"type": "header", "text": modal["title"]}, *modal["blocks"]]
        return *(render(each.blocks, each.reader).blocks for each in (view, pinned)), window


def _drawn(title: str, blocks: Sequence[Json]) -> str:
    sheet = Sheet(title, SLACK, says=blocks[-1]["type"] != "input")
    for block in blocks:
        match block["type"]:
            case "header":
                sheet.heading(block["text"]["text"])
                sheet.gap(6)
            case "section":
                for line in block["text"]["text"].replace(JOINER, "").split("\n"):
                    sheet.line(_words(line))
                sheet.gap()
            case "actions":
                buttons = {each["text"]["text"]: each.get("style") for each in block["elements"]}
                primary = next((label for label, style in buttons.items() if style == "primary"), "")
                sheet.buttons(list(buttons), primary=primary)
            case "context":
                (element,) = block["elements"]
                sheet.small("".join(text for _, text in _words(element["text"])))
            case "input":
                _field(block, sheet)
            case other:
                raise ValueError(f"nobody draws {other}")
    return sheet.drawn()


def _field(block: Json, sheet: Sheet) -> None:
    label = block["label"]["text"] + (" (optional)" if block["optional"] else "")
    hint = block["hint"]["text"] if "hint" in block else ""
    match block["element"]:
        case {"type": "plain_text_input"}:
            sheet.field(label, hint, "")
        case {"type": "static_select", "initial_option": chosen}:
            sheet.field(label, hint, chosen["text"]["text"], picks=True)
        case {"type": "datetimepicker", "initial_date_time": moment}:
            sheet.field(label, hint, f"{datetime.fromtimestamp(moment, UTC):%d %B %Y, %H:%M}", picks=True)
        case {"type": "checkboxes", "options": options}:
            sheet.ticks(label, [option["text"]["text"] for option in options])
        case other:
            raise ValueError(f"nobody draws {other}")


def _words(line: str) -> Iterator[Words]:
    """A line of `mrkdwn`."""
    end = 0
    for found in _MARKED.finditer(line):
        yield Style.PLAIN, unescape(line[end : found.start()])
        bold, code, date, other = (unescape(text) if text else "" for text in found.groups())
        yield (Style.BOLD, bold) if bold else (Style.CODE, code) if code else (Style.PLAIN, date or other)
        end = found.end()
    yield Style.PLAIN, unescape(line[end:])


if __name__ == "__main__":
    main()
