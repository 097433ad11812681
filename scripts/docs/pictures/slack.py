"""Generator of SVG pictures of messages and a modal, drawn from the blocks that are sent to Slack."""

import asyncio
import re
from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import UTC, datetime
from html import unescape
from typing import Any

from adapters.console.users import MAIN_CHANNEL, make_console_channel
from adapters.slack.markup import WORD_JOINER
from adapters.slack.modals import ModalOrigin, render_form_modal
from adapters.slack.pagination import render_post_pages
from bot.contracts.interactions import Form
from scripts.docs.pictures.canvas import SLACK_THEME, ChatCanvas, TextSpan, TextStyle, write_pictures
from scripts.docs.pictures.samples import START_TIME, create_sample_poll, open_simulation
from tests.support.chat.chat_preview import format_slack_dates

_STYLED_TEXT = re.compile(r"([*`~])(.+?)\1")
_STYLES = {"*": TextStyle.BOLD, "`": TextStyle.CODE, "~": TextStyle.STRUCK}
_LINK = re.compile(r"<(?:[^|>]*\|)?([^>]*)>")
Json = dict[str, Any]


def main() -> None:
    """Write the Slack pictures."""
    write_pictures(render_pictures())


def render_pictures() -> dict[str, str]:
    """Render the Slack pictures as SVG, keyed by file name."""
    card, pinned, modal = asyncio.run(_make_sample_blocks())
    return {
        "slack-card.svg": render_svg("A card of a poll in Slack", card, START_TIME),
        "slack-pinned.svg": render_svg("The pinned card of a group in Slack", pinned, START_TIME),
        "slack-modal.svg": render_svg("The window that asks for a new poll in Slack", modal, START_TIME),
    }


async def _make_sample_blocks() -> tuple[list[Json], ...]:
    """Return the Slack blocks of a poll card with votes, the pinned card and the new-poll modal."""
    async with open_simulation() as simulation:
        card = await create_sample_poll(simulation)
        request = simulation.users.make_command_request(
            "Amina", "/poll open", make_console_channel("Amina", MAIN_CHANNEL)
        )
        info = replace(request.platform_info, display=replace(request.platform_info.display, can_refresh_forms=True))
        form = await simulation.app.engine.handle(replace(request, platform_info=info))
        assert isinstance(form, Form)
        modal = render_form_modal(form, ModalOrigin(""))
        await simulation.send_command("Amina", '/action add "Book the interpreters" who:@Luz due:friday', MAIN_CHANNEL)
        await simulation.send_command("Amina", '/action add "Translate the summary" who:@Omar due:monday', MAIN_CHANNEL)
        pinned = next(message.content for message in simulation.recorder.messages.values() if message.content.is_pinned)
        modal_blocks = [{"type": "header", "text": modal["title"]}, *modal["blocks"]]
        return *(render_post_pages(content, 1)[0].blocks for content in (card, pinned)), modal_blocks


def render_svg(title: str, blocks: Sequence[Json], now: datetime) -> str:
    """Draw the Block Kit blocks of a message or a modal, with dates as Slack writes them at `now`."""
    canvas = ChatCanvas(title, SLACK_THEME, is_message=all(block["type"] != "input" for block in blocks))
    for block in blocks:
        match block["type"]:
            case "header":
                canvas.draw_heading(block["text"]["text"])
                canvas.add_gap(6)
            case "section":
                _draw_section(block, canvas, now)
            case "actions":
                buttons = {_format_label(element): element.get("style") for element in block["elements"]}
                primary = next((label for label, style in buttons.items() if style == "primary"), "")
                canvas.draw_buttons(list(buttons), primary=primary)
            case "context":
                (element,) = block["elements"]
                for line in element["text"].splitlines():
                    canvas.draw_footnote("".join(text for _, text in _parse_mrkdwn(line, now)))
                canvas.add_gap(12)
            case "divider":
                canvas.add_gap()
            case "input":
                _draw_input(block, canvas)
            case other:
                raise ValueError(f"cannot draw {other}")
    return canvas.render_svg()


def _draw_section(block: Json, canvas: ChatCanvas, now: datetime) -> None:
    margin = canvas.draw_accessory(_format_label(block["accessory"])) if "accessory" in block else 0
    for line in block["text"]["text"].split("\n"):
        canvas.draw_line(
            _parse_mrkdwn(line.removeprefix(">").lstrip(), now), margin=margin, is_quote=line.startswith(">")
        )
    canvas.add_gap(12)


def _format_label(element: Json) -> str:
    match element:
        case {"type": "overflow"}:
            return "⋯"
        case {"placeholder": {"text": placeholder}}:
            return f"{placeholder} ▾"
        case _:
            return str(element["text"]["text"])


def _draw_input(block: Json, canvas: ChatCanvas) -> None:
    label = block["label"]["text"] + (" (optional)" if block["optional"] else "")
    hint = block["hint"]["text"] if "hint" in block else ""
    match block["element"]:
        case {"type": "plain_text_input"}:
            canvas.draw_field(label, hint, "")
        case {"type": "static_select", "initial_option": chosen}:
            canvas.draw_field(label, hint, chosen["text"]["text"], is_select=True)
        case {"type": "datetimepicker", "initial_date_time": timestamp}:
            canvas.draw_field(label, hint, f"{datetime.fromtimestamp(timestamp, UTC):%d %B %Y, %H:%M}", is_select=True)
        case {"type": "radio_buttons", "options": options, "initial_option": chosen}:
            canvas.draw_radio_buttons(label, [option["text"]["text"] for option in options], chosen["text"]["text"])
        case other:
            raise ValueError(f"cannot draw {other}")


def _parse_mrkdwn(line: str, now: datetime) -> Iterator[TextSpan]:
    """Split a line of Slack's mrkdwn into styled spans."""
    line = _LINK.sub(r"\1", format_slack_dates(line, now).replace(WORD_JOINER, ""))
    end = 0
    for match in _STYLED_TEXT.finditer(line):
        yield TextStyle.PLAIN, unescape(line[end : match.start()])
        yield _STYLES[match[1]], unescape(match[2])
        end = match.end()
    yield TextStyle.PLAIN, unescape(line[end:])


if __name__ == "__main__":
    main()
