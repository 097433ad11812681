"""Rendering Convenor's blocks as Block Kit, with a fallback text, within Slack's limits.

Long text continues in the next section, and a long heading becomes bold text. A message that has to be
truncated says so.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from typing import Any, assert_never

from adapters.slack import limits
from adapters.slack.markup import PLATFORM, FallbackMarkup, PlainSlack, SlackMarkup, address
from bot.blocks import (
    Block,
    Breakdown,
    Button,
    ButtonRow,
    ButtonStyle,
    Divider,
    FieldList,
    Footnote,
    Heading,
    InChat,
    Paragraph,
    Quote,
    Select,
    StatusLine,
    Table,
    disambiguate_labels,
    to_chat_blocks,
)
from bot.framework.payloads import encode_payload
from bot.frozen import frozen
from bot.i18n import LazyText, Text
from bot.models.interactions import MessageContent, UserLocale
from bot.rendering.formatter import format_text
from bot.rendering.plain_text import (
    quoted,
    render_notification,
    render_plain_text,
    rows,
    without_empty_columns,
)
from bot.rendering.truncation import truncate

Json = dict[str, Any]

PRESS = "press"
"""The action id prefix of command buttons. The command is in the button's value."""
LEADS = "link"
"""The action id prefix of link buttons. Slack reports their clicks, which are ignored."""
PICK = "pick"
"""The action id prefix of select menus. It is followed by a number and the command."""
CHART, TABLE = "data_visualization", "table"
_MARKUP = SlackMarkup()
_FALLBACK = FallbackMarkup()
_PLAIN = PlainSlack()
COPIED = limits.SECTION - 6
"""The characters that fit in a section between the code fences."""
_BLANKS = re.compile(r"\s*\n\s*")
_WHOLE = re.compile(r"<[^<>]*>|&[a-z]+;|`[^`\n]*`")
"""Spans that must not be split: links, mentions, dates, entities and inline code."""
_MORE = Text("The rest does not fit into one message here.")


@frozen
class Rendered:
    """The Block Kit blocks and the fallback text of one Slack message."""

    blocks: list[Json]
    text: str
    """The fallback text for notifications, screen readers and search."""
    whole: bool = True
    """False if the message was truncated."""

    @property
    def has_table(self) -> bool:
        """Whether the message contains a table block."""
        return any(block["type"] == TABLE for block in self.blocks)


def render(blocks: Sequence[Block], reader: UserLocale, *, tables: int = 1) -> Rendered:
    """Render a non-empty sequence of blocks as one Slack message, truncating it if necessary.

    Modals cannot contain table blocks, so pass `max_tables=0` for them.
    """
    slack_blocks = join_sections(parts_of(blocks, reader, tables=tables))
    fits = fits_in_message(slack_blocks)
    return Rendered(slack_blocks if fits else _cut(slack_blocks, reader), fallback(blocks, reader), fits)


def fallback(blocks: Iterable[Block], reader: UserLocale) -> str:
    """Render blocks as the message's fallback text, without buttons and truncated to fit."""
    return shortened(render_plain_text(blocks, reader, buttons=False, markup=_FALLBACK), limits.FALLBACK)


def notice(view: MessageContent) -> str:
    """Render the line that appears in notifications and that screen readers read first."""
    return shortened(render_notification(view, _FALLBACK), limits.FALLBACK) or "…"


def plain_text(words: LazyText, reader: UserLocale, most: int) -> Json:
    """Render text as a one-line `plain_text` object of at most `max_length` characters."""
    return _unmarked(truncate(_one_line(format_text(words, reader, _PLAIN)), most))


def _unmarked(text: str) -> Json:
    return {"type": "plain_text", "text": text or "…", "emoji": False}


def mrkdwn(text: str) -> Json:
    """Build a `mrkdwn` text object with `verbatim` set, so that Slack does not link names in it."""
    return {"type": "mrkdwn", "text": text, "verbatim": True}


def section(text: str) -> Json:
    """Build a section block from `mrkdwn` text."""
    return {"type": "section", "text": mrkdwn(text)}


def _context(text: str) -> Json:
    return {"type": "context", "elements": [mrkdwn(text)]}


def words_in(words: LazyText, reader: UserLocale) -> str:
    """Translate and format lazy text as `mrkdwn`."""
    return format_text(words, reader, _MARKUP)


# Blocks


def parts_of(blocks: Iterable[Block], reader: UserLocale, *, charts: int = 0, tables: int = 0) -> list[Json]:
    """Convert Convenor's blocks to Block Kit blocks, without limiting the size of the message.

    Buttons join the row of a select menu directly above them. Charts and tables beyond `max_charts` and
    `max_tables` are rendered as text.
    """
    action_numbers = iter(range(10_000))
    slack_blocks: list[Json] = []
    for block in to_chat_blocks(blocks):
        if charts and isinstance(block, Breakdown) and (chart := _chart(block, reader)):
            slack_blocks.append(chart)
            charts -= 1
            continue
        if tables and isinstance(block, Table) and (table := _table(block, reader)):
            slack_blocks.append(table)
            tables -= 1
            continue
        for part in _parts(block, reader, action_numbers):
            previous_row = slack_blocks[-1].get("elements", []) if slack_blocks else []
            if isinstance(block, ButtonRow) and _has_room(previous_row, part["elements"]):
                previous_row += part["elements"]
            else:
                slack_blocks.append(part)
    return slack_blocks


def _has_room(above: Sequence[Json], buttons: Sequence[Json]) -> bool:
    """Return whether the row ends with a select menu and has space for the buttons."""
    is_menu = bool(above) and above[-1]["type"] == "static_select"
    return is_menu and len(above) + len(buttons) <= limits.ROW


def _parts(block: InChat, reader: UserLocale, numbers: Iterator[int]) -> Iterator[Json]:
    def format_line(lazy_text: LazyText) -> str:
        return _one_line(words_in(lazy_text, reader))

    match block:
        case Heading():
            yield from _heading(block, reader)
        case Paragraph():
            yield from sections(words_in(block.text, reader))
        case Footnote():
            yield from map(_context, _split(format_line(Text("{text} {id}", text=block.text, id=block.id))))
        case StatusLine():
            yield from sections(words_in(block.marked, reader))
        case FieldList() | Breakdown() | Table():
            yield from sections("\n".join(rows(block, format_line)))
        case Quote(copied=True):
            yield from (section(f"```{part}```") for part in _split(to_copy(block, reader), COPIED))
        case Quote():
            text = words_in(quoted(block), reader)
            yield from sections("\n".join(f"> {quoted_line}" for quoted_line in text.split("\n")))
        case Divider():
            yield {"type": "divider"}
        case ButtonRow():
            yield from _buttons(block.buttons, reader, numbers)
        case Select():
            yield from _select(block, reader, numbers)
        case _:
            assert_never(block)


def _chart(block: Breakdown, reader: UserLocale) -> Json | None:
    """Render a breakdown as a bar chart, omitting options without votes. Return None if it is unsuitable."""
    used_parts = [part for part in range(len(block.parts)) if any(counts[part] for _, counts in block.rows)]
    if (
        len(block.parts) < 2
        or not 0 < len(used_parts) <= limits.SERIES
        or len(block.rows) > limits.CATEGORIES
    ):
        return None

    def format_label(text: LazyText) -> str:
        return truncate(_one_line(format_text(text, reader, _PLAIN)), limits.CHART_LABEL)

    rows = disambiguate_labels([label for label, _ in block.rows], format_label)
    names = disambiguate_labels([block.parts[part] for part in used_parts], format_label)
    series = [
        {
            "name": name,
            "data": [
                {"label": row, "value": counts[part]}
                for row, (_, counts) in zip(rows, block.rows, strict=True)
            ],
        }
        for name, part in zip(names, used_parts, strict=True)
    ]
    chart = {"type": "bar", "series": series, "axis_config": {"categories": rows}}
    title = plain_text(Text("By stakeholder group"), reader, limits.CHART_TITLE)["text"]
    return {"type": CHART, "title": title, "chart": chart}


def _table(block: Table, reader: UserLocale) -> Json | None:
    """Render a table block, or return None if it would exceed Slack's limits."""

    def format_cell(cell: LazyText) -> str:
        return _one_line(format_text(cell, reader, _PLAIN))

    block = without_empty_columns(block, format_cell)
    rows = [
        [{"type": "raw_text", "text": format_cell(cell) or "–"} for cell in row]
        for row in (block.head, *block.rows)
    ]
    columns = len(block.head)
    table = {"type": TABLE, "rows": rows, "column_settings": [{"is_wrapped": True}] * columns}
    fits = len(rows) <= limits.TABLE_ROWS and columns <= limits.TABLE_COLUMNS
    return table if fits and length_of(table) <= limits.TABLE else None


def to_copy(quote: Quote, reader: UserLocale) -> str:
    """Format a quote as plain text for copying, replacing any code fences in it."""
    return format_text(quote.text, reader, _PLAIN).replace("```", "'''")


def _heading(block: Heading, reader: UserLocale) -> Iterator[Json]:
    formatted = _one_line(words_in(block.text, reader))
    text = _one_line(format_text(block.text, reader, _PLAIN))
    # A header block cannot show mentions or dates, and only suits a line or two.
    if len(text) <= limits.HEADER and "<" not in formatted:
        yield {"type": "header", "text": _unmarked(text)}
    else:
        yield from sections(_MARKUP.bold(formatted))


def _buttons(buttons: Iterable[Button], reader: UserLocale, numbers: Iterator[int]) -> Iterator[Json]:
    elements = [
        _button(button, reader, next(numbers))
        for button in buttons
        if button.to is None or button.to.channel.platform == PLATFORM
    ]
    for start in range(0, len(elements), limits.ROW):
        yield {"type": "actions", "elements": elements[start : start + limits.ROW]}


def _button(button: Button, reader: UserLocale, number: int) -> Json:
    if button.to is not None:
        text = plain_text(button.label, reader, limits.LABEL)
        return {"type": "button", "action_id": f"{LEADS}:{number}", "text": text, "url": address(button.to)}
    element: Json = {
        "type": "button",
        "action_id": f"{PRESS}:{number}",
        "text": plain_text(button.label, reader, limits.LABEL),
        "value": encode_payload(button.path, button.values),
    }
    if button.style is not ButtonStyle.PLAIN:
        element["style"] = button.style.value
    if button.about is not None:
        label = Text("{label} {about}", label=Text("{label}:", label=button.label), about=button.about)
        element["accessibility_label"] = plain_text(label, reader, limits.LABEL)["text"]
    return element


def _select(select: Select, reader: UserLocale, numbers: Iterator[int]) -> Iterator[Json]:
    """Render a select menu, or a button that opens a form if a menu is unsuitable.

    Slack's multi-select menus would send each selection separately.
    """
    values = [option.value for option in select.options]
    if not values:
        return
    fits = len(values) <= limits.OPTIONS and all(0 < len(value) <= limits.OPTION_VALUE for value in values)
    if select.most > 1 or not fits or len(set(values)) < len(values):
        yield from _buttons((select.asking,), reader, numbers)
        return

    def format_label(text: LazyText) -> str:
        return str(plain_text(text, reader, limits.LABEL)["text"])

    labels = disambiguate_labels([option.label for option in select.options], format_label)
    payload = encode_payload(select.path, select.values, select.param)
    element: Json = {
        "type": "static_select",
        "action_id": f"{PICK}:{next(numbers)}:{payload}",
        "placeholder": plain_text(select.label, reader, limits.PLACEHOLDER),
        "options": [
            {
                "text": _unmarked(label),
                "value": option.value,
                **({"description": plain_text(option.about, reader, limits.LABEL)} if option.about else {}),
            }
            for option, label in zip(select.options, labels, strict=True)
        ],
    }
    yield {"type": "actions", "elements": [element]}


# Size limits


def sections(text: str) -> Iterator[Json]:
    """Yield section blocks for `mrkdwn` text, splitting it where it exceeds the section limit."""
    return map(section, _split(text))


def _split(text: str, most: int = limits.SECTION) -> Iterator[str]:
    """Split text into non-empty parts of at most `max_length` characters."""
    rest = text.strip("\n")
    while len(rest) > most:
        index = _break(rest, most)
        if part := rest[:index].rstrip():
            yield part
        rest = rest[index:].lstrip()
    if rest.strip():
        yield rest


def _break(text: str, most: int) -> int:
    """Return the index at which to split: preferably after a paragraph, then a line, then a word."""
    limit = next(
        (match.start() for match in _WHOLE.finditer(text) if match.start() < most < match.end()), most
    )
    for separator in ("\n\n", "\n", " "):
        index = text.rfind(separator, most // 2, limit)
        if index > 0 and not any(match.start() < index < match.end() for match in _WHOLE.finditer(text)):
            return index
    return limit or most


def cut_to_fit(made: list[Json], reader: UserLocale) -> list[Json]:
    """Truncate Block Kit blocks to fit one message, keeping the buttons."""
    made = join_sections(made)
    return made if fits_in_message(made) else _cut(made, reader)


def _cut(made: list[Json], reader: UserLocale) -> list[Json]:
    actions = [block for block in made if block["type"] == "actions"][: limits.BLOCKS // 2]
    rest = [block for block in made if block["type"] != "actions"]
    truncation_notice = section(words_in(_MORE, reader))
    chars_left, kept = limits.ALL_TEXT - length_of(truncation_notice), []
    for block in rest[: limits.BLOCKS - len(actions) - 1]:
        chars_left -= length_of(block)
        if chars_left < 0:
            break
        kept.append(block)
    return [*kept, *([truncation_notice] if len(kept) < len(rest) else []), *actions]


def join_sections(made: list[Json]) -> list[Json]:
    """Merge adjacent sections if there are more blocks than a message allows."""
    return made if len(made) <= limits.BLOCKS else list(_joined(made))


def fits_in_message(made: Sequence[Json]) -> bool:
    """Return whether the blocks are within a message's limits on block count and text length."""
    return len(made) <= limits.BLOCKS and sum(map(length_of, made)) <= limits.ALL_TEXT


def _joined(made: Iterable[Json]) -> Iterator[Json]:
    """Merge adjacent sections as long as the result fits in one section."""
    previous: Json | None = None
    for block in made:
        if previous is not None:
            merged = f"{text_of(previous)}\n\n{text_of(block)}"
            if block["type"] == previous["type"] == "section" and len(merged) <= limits.SECTION:
                previous = section(merged)
                continue
            yield previous
        previous = block
    if previous is not None:
        yield previous


def text_of(block: Json) -> str:
    """Return the text of a Block Kit block, or "" if it has none."""
    if block["type"] == TABLE:
        return "\n".join(" ".join(cell["text"] for cell in row) for row in block["rows"])
    text = block["elements"][0] if block["type"] == "context" else block.get("text")
    return str(text["text"]) if text else ""


def length_of(block: Json) -> int:
    """Return the number of characters in a Block Kit block's text."""
    return len(text_of(block))


def shortened(text: str, most: int) -> str:
    """Truncate `mrkdwn` text with an ellipsis, avoiding cuts inside links, entities and code."""
    if len(text) <= most:
        return text
    index = _break(text, most - 2)
    return f"{text[:index].rstrip()}\n…"


def _one_line(text: str) -> str:
    return (_BLANKS.sub(" ", text) if "\n" in text else text).strip()
