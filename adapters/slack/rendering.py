"""Turns our blocks into Block Kit, within Slack's limits, with the same as plain text beside them.

Long text goes on in the next section, and a long heading becomes bold text. If a message cannot hold all, it
says so.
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
"""The action ids of our buttons begin so. Their value has the command."""
LEADS = "link"
"""The action ids of links begin so. Slack reports their presses, and we ignore them."""
PICK = "pick"
"""The action ids of our menus begin so. A number and the command follow."""
CHART, TABLE = "data_visualization", "table"
_MARKUP = SlackMarkup()
_FALLBACK = FallbackMarkup()
_PLAIN = PlainSlack()
COPIED = limits.SECTION - 6
"""Characters in one block of code."""
_BLANKS = re.compile(r"\s*\n\s*")
_WHOLE = re.compile(r"<[^<>]*>|&[a-z]+;|`[^`\n]*`")
"""A text is never cut inside of these: links, mentions, dates, escaped signs, code."""
_MORE = Text("The rest does not fit into one message here.")


@frozen
class Rendered:
    blocks: list[Json]
    text: str
    """The same as text, for notifications, screen readers and search."""
    whole: bool = True
    """False: something was cut off."""

    @property
    def has_table(self) -> bool:
        return any(block["type"] == TABLE for block in self.blocks)


def render(blocks: Sequence[Block], reader: UserLocale, *, tables: int = 1) -> Rendered:
    """A message. `blocks` is never empty. Windows take no `tables`."""
    made = join_sections(parts_of(blocks, reader, tables=tables))
    whole = fits_in_message(made)
    return Rendered(made if whole else _cut(made, reader), fallback(blocks, reader), whole)


def fallback(blocks: Iterable[Block], reader: UserLocale) -> str:
    return shortened(render_plain_text(blocks, reader, buttons=False, markup=_FALLBACK), limits.FALLBACK)


def notice(view: MessageContent) -> str:
    """The line for notifications, which screen readers read first."""
    return shortened(render_notification(view, _FALLBACK), limits.FALLBACK) or "…"


def plain_text(words: LazyText, reader: UserLocale, most: int) -> Json:
    """One line without markup."""
    return _unmarked(truncate(_one_line(format_text(words, reader, _PLAIN)), most))


def _unmarked(text: str) -> Json:
    return {"type": "plain_text", "text": text or "…", "emoji": False}


def mrkdwn(text: str) -> Json:
    """`verbatim`: Slack turns no names in it into links."""
    return {"type": "mrkdwn", "text": text, "verbatim": True}


def section(text: str) -> Json:
    return {"type": "section", "text": mrkdwn(text)}


def _context(text: str) -> Json:
    return {"type": "context", "elements": [mrkdwn(text)]}


def words_in(words: LazyText, reader: UserLocale) -> str:
    return format_text(words, reader, _MARKUP)


# Blocks


def parts_of(blocks: Iterable[Block], reader: UserLocale, *, charts: int = 0, tables: int = 0) -> list[Json]:
    """Our blocks as Slack's. Buttons go into the row of the menu above them. `charts` and `tables`: so many can be
    drawn. Others become lines."""
    numbers = iter(range(10_000))
    made: list[Json] = []
    for block in to_chat_blocks(blocks):
        if charts and isinstance(block, Breakdown) and (chart := _chart(block, reader)):
            made.append(chart)
            charts -= 1
            continue
        if tables and isinstance(block, Table) and (table := _table(block, reader)):
            made.append(table)
            tables -= 1
            continue
        for part in _parts(block, reader, numbers):
            above = made[-1].get("elements", []) if made else []
            if isinstance(block, ButtonRow) and _has_room(above, part["elements"]):
                above += part["elements"]
            else:
                made.append(part)
    return made


def _has_room(above: Sequence[Json], buttons: Sequence[Json]) -> bool:
    """Whether that row is a menu with room for these buttons."""
    is_menu = bool(above) and above[-1]["type"] == "static_select"
    return is_menu and len(above) + len(buttons) <= limits.ROW


def _parts(block: InChat, reader: UserLocale, numbers: Iterator[int]) -> Iterator[Json]:
    def line(words: LazyText) -> str:
        return _one_line(words_in(words, reader))

    match block:
        case Heading():
            yield from _heading(block, reader)
        case Paragraph():
            yield from sections(words_in(block.text, reader))
        case Footnote():
            yield from map(_context, _split(line(Text("{text} {id}", text=block.text, id=block.id))))
        case StatusLine():
            yield from sections(words_in(block.marked, reader))
        case FieldList() | Breakdown() | Table():
            yield from sections("\n".join(rows(block, line)))
        case Quote(copied=True):
            yield from (section(f"```{part}```") for part in _split(to_copy(block, reader), COPIED))
        case Quote():
            text = words_in(quoted(block), reader)
            yield from sections("\n".join(f"> {each}" for each in text.split("\n")))
        case Divider():
            yield {"type": "divider"}
        case ButtonRow():
            yield from _buttons(block.buttons, reader, numbers)
        case Select():
            yield from _select(block, reader, numbers)
        case _:
            assert_never(block)


def _chart(block: Breakdown, reader: UserLocale) -> Json | None:
    """Bars for each row. Answers without a vote are left out. None: Slack would not take it."""
    shown = [part for part in range(len(block.parts)) if any(numbers[part] for _, numbers in block.rows)]
    if len(block.parts) < 2 or not 0 < len(shown) <= limits.SERIES or len(block.rows) > limits.CATEGORIES:
        return None

    def short(words: LazyText) -> str:
        return truncate(_one_line(format_text(words, reader, _PLAIN)), limits.CHART_LABEL)

    rows = disambiguate_labels([label for label, _ in block.rows], short)
    names = disambiguate_labels([block.parts[part] for part in shown], short)
    series = [
        {
            "name": name,
            "data": [
                {"label": row, "value": numbers[part]}
                for row, (_, numbers) in zip(rows, block.rows, strict=True)
            ],
        }
        for name, part in zip(names, shown, strict=True)
    ]
    chart = {"type": "bar", "series": series, "axis_config": {"categories": rows}}
    title = plain_text(Text("By stakeholder group"), reader, limits.CHART_TITLE)["text"]
    return {"type": CHART, "title": title, "chart": chart}


def _table(block: Table, reader: UserLocale) -> Json | None:
    """None: Slack would not take it."""

    def line(cell: LazyText) -> str:
        return _one_line(format_text(cell, reader, _PLAIN))

    block = without_empty_columns(block, line)
    rows = [
        [{"type": "raw_text", "text": line(cell) or "–"} for cell in row] for row in (block.head, *block.rows)
    ]
    columns = len(block.head)
    table = {"type": TABLE, "rows": rows, "column_settings": [{"is_wrapped": True}] * columns}
    fits = len(rows) <= limits.TABLE_ROWS and columns <= limits.TABLE_COLUMNS
    return table if fits and length_of(table) <= limits.TABLE else None


def to_copy(quote: Quote, reader: UserLocale) -> str:
    """A text for copying, without markup."""
    return format_text(quote.text, reader, _PLAIN).replace("```", "'''")


def _heading(block: Heading, reader: UserLocale) -> Iterator[Json]:
    marked = _one_line(words_in(block.text, reader))
    text = _one_line(format_text(block.text, reader, _PLAIN))
    # A header shows neither mentions nor moments, and no more than a line or two.
    if len(text) <= limits.HEADER and "<" not in marked:
        yield {"type": "header", "text": _unmarked(text)}
    else:
        yield from sections(_MARKUP.bold(marked))


def _buttons(buttons: Iterable[Button], reader: UserLocale, numbers: Iterator[int]) -> Iterator[Json]:
    made = [
        _button(button, reader, next(numbers))
        for button in buttons
        if button.to is None or button.to.channel.platform == PLATFORM
    ]
    for start in range(0, len(made), limits.ROW):
        yield {"type": "actions", "elements": made[start : start + limits.ROW]}


def _button(button: Button, reader: UserLocale, number: int) -> Json:
    if button.to is not None:
        text = plain_text(button.label, reader, limits.LABEL)
        return {"type": "button", "action_id": f"{LEADS}:{number}", "text": text, "url": address(button.to)}
    made: Json = {
        "type": "button",
        "action_id": f"{PRESS}:{number}",
        "text": plain_text(button.label, reader, limits.LABEL),
        "value": encode_payload(button.path, button.values),
    }
    if button.style is not ButtonStyle.PLAIN:
        made["style"] = button.style.value
    if button.about is not None:
        label = Text("{label} {about}", label=Text("{label}:", label=button.label), about=button.about)
        made["accessibility_label"] = plain_text(label, reader, limits.LABEL)["text"]
    return made


def _select(select: Select, reader: UserLocale, numbers: Iterator[int]) -> Iterator[Json]:
    """A menu, or a button that opens a form. Slack's menus for several picks would send each pick by
    itself."""
    values = [option.value for option in select.options]
    if not values:
        return
    fits = len(values) <= limits.OPTIONS and all(0 < len(value) <= limits.OPTION_VALUE for value in values)
    if select.most > 1 or not fits or len(set(values)) < len(values):
        yield from _buttons((select.asking,), reader, numbers)
        return

    def line(words: LazyText) -> str:
        return str(plain_text(words, reader, limits.LABEL)["text"])

    labels = disambiguate_labels([option.label for option in select.options], line)
    made: Json = {
        "type": "static_select",
        "action_id": f"{PICK}:{next(numbers)}:{encode_payload(select.path, select.values, select.param)}",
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
    yield {"type": "actions", "elements": [made]}


# Fitting


def sections(text: str) -> Iterator[Json]:
    return map(section, _split(text))


def _split(text: str, most: int = limits.SECTION) -> Iterator[str]:
    """The text in parts that Slack takes. None is empty."""
    rest = text.strip("\n")
    while len(rest) > most:
        place = _break(rest, most)
        if part := rest[:place].rstrip():
            yield part
        rest = rest[place:].lstrip()
    if rest.strip():
        yield rest


def _break(text: str, most: int) -> int:
    """Where to split a text: after a paragraph, else a line, a word or a character."""
    limit = next(
        (match.start() for match in _WHOLE.finditer(text) if match.start() < most < match.end()), most
    )
    for sign in ("\n\n", "\n", " "):
        place = text.rfind(sign, most // 2, limit)
        if place > 0 and not any(match.start() < place < match.end() for match in _WHOLE.finditer(text)):
            return place
    return limit or most


def cut_to_fit(made: list[Json], reader: UserLocale) -> list[Json]:
    """Cuts a message to what Slack takes. Buttons stay."""
    made = join_sections(made)
    return made if fits_in_message(made) else _cut(made, reader)


def _cut(made: list[Json], reader: UserLocale) -> list[Json]:
    actions = [block for block in made if block["type"] == "actions"][: limits.BLOCKS // 2]
    rest = [block for block in made if block["type"] != "actions"]
    more = section(words_in(_MORE, reader))
    room, kept = limits.ALL_TEXT - length_of(more), []
    for block in rest[: limits.BLOCKS - len(actions) - 1]:
        room -= length_of(block)
        if room < 0:
            break
        kept.append(block)
    return [*kept, *([more] if len(kept) < len(rest) else []), *actions]


def join_sections(made: list[Json]) -> list[Json]:
    """Joins sections if there are too many blocks."""
    return made if len(made) <= limits.BLOCKS else list(_joined(made))


def fits_in_message(made: Sequence[Json]) -> bool:
    return len(made) <= limits.BLOCKS and sum(map(length_of, made)) <= limits.ALL_TEXT


def _joined(made: Iterable[Json]) -> Iterator[Json]:
    """Joins neighbouring sections while they are short enough."""
    before: Json | None = None
    for block in made:
        if before is not None:
            both = f"{text_of(before)}\n\n{text_of(block)}"
            if block["type"] == before["type"] == "section" and len(both) <= limits.SECTION:
                before = section(both)
                continue
            yield before
        before = block
    if before is not None:
        yield before


def text_of(block: Json) -> str:
    if block["type"] == TABLE:
        return "\n".join(" ".join(cell["text"] for cell in row) for row in block["rows"])
    text = block["elements"][0] if block["type"] == "context" else block.get("text")
    return str(text["text"]) if text else ""


def length_of(block: Json) -> int:
    return len(text_of(block))


def shortened(text: str, most: int) -> str:
    if len(text) <= most:
        return text
    place = _break(text, most - 2)
    return f"{text[:place].rstrip()}\n…"


def _one_line(text: str) -> str:
    return (_BLANKS.sub(" ", text) if "\n" in text else text).strip()
