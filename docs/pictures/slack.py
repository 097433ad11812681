"""Generator of SVG pictures of messages and a modal, drawn from the blocks that are sent to Slack.

Run it with `.venv/bin/python -m docs.pictures.slack`.
"""  # noqa: INP001 - docs is not a package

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
    """Write the Slack pictures."""
    written(pictures())


def pictures() -> dict[str, str]:
    """Render the Slack pictures as SVG, keyed by file name."""
    card, pinned, modal = asyncio.run(_shown())
    return {
        "slack-card.svg": _drawn("A card of a poll in Slack", card),
        "slack-pinned.svg": _drawn("The pinned card of a group in Slack", pinned),
        "slack-modal.svg": _drawn("The window that asks for a new poll in Slack", modal),
    }


async def _shown() -> tuple[list[Json], ...]:
    """Return the Slack blocks of a poll card with votes, the pinned card and the new-poll modal."""
    async with staged() as simulation:
        card = await with_a_card(simulation)
        form = await simulation.app.engine.handle(
            simulation.callers.says("ana", "/poll open", where("ana", MAIN))
        )
        assert isinstance(form, Form)
        modal = form_view(form, Origin(""))
        await simulation.says("ana", '/action add "Book the interpreters" who:@ben due:friday', MAIN)
        await simulation.says("ana", '/action add "Translate the summary" who:@esra due:monday', MAIN)
        pinned = next(
            message.view for message in simulation.recorder.messages.values() if message.view.is_pinned
        )
        modal_blocks = [{"type": "header", "text": modal["title"]}, *modal["blocks"]]
        return *(render(content.blocks, content.reader).blocks for content in (card, pinned)), modal_blocks


def _drawn(title: str, blocks: Sequence[Json]) -> str:
    canvas = Sheet(title, SLACK, says=blocks[-1]["type"] != "input")
    for block in blocks:
        match block["type"]:
            case "header":
                canvas.heading(block["text"]["text"])
                canvas.gap(6)
            case "section":
                for line in block["text"]["text"].replace(JOINER, "").split("\n"):
                    canvas.line(_words(line))
                canvas.gap()
            case "actions":
                buttons = {button["text"]["text"]: button.get("style") for button in block["elements"]}
                primary = next((label for label, style in buttons.items() if style == "primary"), "")
                canvas.buttons(list(buttons), primary=primary)
            case "context":
                (element,) = block["elements"]
                canvas.small("".join(text for _, text in _words(element["text"])))
            case "input":
                _field(block, canvas)
            case other:
                raise ValueError(f"cannot draw {other}")
    return canvas.drawn()


def _field(block: Json, sheet: Sheet) -> None:
    label = block["label"]["text"] + (" (optional)" if block["optional"] else "")
    hint = block["hint"]["text"] if "hint" in block else ""
    match block["element"]:
        case {"type": "plain_text_input"}:
            sheet.field(label, hint, "")
        case {"type": "static_select", "initial_option": chosen}:
            sheet.field(label, hint, chosen["text"]["text"], picks=True)
        case {"type": "datetimepicker", "initial_date_time": timestamp}:
            sheet.field(label, hint, f"{datetime.fromtimestamp(timestamp, UTC):%d %B %Y, %H:%M}", picks=True)
        case {"type": "checkboxes", "options": options}:
            sheet.ticks(label, [option["text"]["text"] for option in options])
        case other:
            raise ValueError(f"cannot draw {other}")


def _words(line: str) -> Iterator[Words]:
    """Split a line of Slack's mrkdwn into styled spans."""
    end = 0
    for match in _MARKED.finditer(line):
        yield Style.PLAIN, unescape(line[end : match.start()])
        bold, code, date, other = (unescape(text) if text else "" for text in match.groups())
        yield (Style.BOLD, bold) if bold else (Style.CODE, code) if code else (Style.PLAIN, date or other)
        end = match.end()
    yield Style.PLAIN, unescape(line[end:])


if __name__ == "__main__":
    main()
