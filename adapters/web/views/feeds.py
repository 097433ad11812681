"""A page as a file for other programs: Atom, CSV and JSON."""

from __future__ import annotations

import csv
import json
from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace
from datetime import UTC, datetime
from io import StringIO
from pathlib import Path
from typing import Final, assert_never
from xml.etree import ElementTree as ET

from bot.blocks import (
    Block,
    Breakdown,
    ButtonRow,
    Divider,
    Expandable,
    FieldList,
    Footnote,
    Heading,
    ListItem,
    Paragraph,
    Quote,
    Select,
    StatusLine,
    Table,
)
from bot.engine.platform import HttpResponse
from bot.i18n import LazyText
from bot.models.interactions import UserLocale
from bot.rendering.formatter import PlainMarkup, format_text

JSON: Final = "application/json; charset=utf-8"
SCHEMA: Final = Path(__file__).with_name("page.schema.json").read_bytes()
"""What the JSON of a page looks like."""
_ATOM: Final = "http://www.w3.org/2005/Atom"
_FORMULA: Final = ("=", "+", "-", "@", "\t", "\r")
"""What spreadsheets take for one at the beginning of a cell."""
_PLAIN: Final = PlainMarkup()
Say = Callable[[LazyText], str]


def written(
    kind: str, blocks: Sequence[Block], reader: UserLocale, group: str, at: str, page: str = ""
) -> HttpResponse:
    """`at` is the whole address of the group, `page` what follows it, such as `/decisions`. Atom and CSV have the
    things that the page lists, or else CSV has its first table. JSON has all of it."""

    def say(words: LazyText) -> str:
        return format_text(words, reader, _PLAIN)

    entries = [block for block in blocks if isinstance(block, ListItem) and block.id]
    match kind:
        case "atom":
            return HttpResponse(
                200,
                _atom(entries, say, reader.language, group, at, page),
                "application/atom+xml; charset=utf-8",
            )
        case "csv":
            tables = [block for block in blocks if isinstance(block, Table)]
            rows = _listed(entries, say, at) if entries or not tables else _rows(tables[0], say)
            return HttpResponse(200, _csv(rows), "text/csv; charset=utf-8")
        case "json":
            parts = [part for block in blocks if (part := _json(block, say, at))]
            schema = f"{at.rpartition('/')[0]}/convenor.json"
            whole = {
                "$schema": schema,
                "group": group,
                "address": at,
                "language": reader.language,
                "page": parts,
            }
            return HttpResponse(200, json.dumps(whole, ensure_ascii=False, indent=1).encode(), JSON)
        case _:
            return HttpResponse(404)


def _stamp(at: datetime) -> str:
    return f"{at.astimezone(UTC):%Y-%m-%dT%H:%M:%SZ}"


def _atom(entries: Sequence[ListItem], say: Say, language: str, group: str, at: str, page: str) -> bytes:
    feed = ET.Element("feed", {"xmlns": _ATOM, "xml:lang": language})

    def add(parent: ET.Element, name: str, text: str = "", **attributes: str) -> ET.Element:
        element = ET.SubElement(parent, name, attributes)
        element.text = text or None
        return element

    told = _events(entries, say)
    newest = max((entry.at for entry in told), default=datetime(1970, 1, 1, tzinfo=UTC))
    add(feed, "id", at + page)
    add(feed, "title", group)
    add(feed, "updated", _stamp(newest))
    add(feed, "link", rel="self", href=f"{at}{page}.atom")
    add(feed, "link", rel="alternate", href=at + page)
    add(add(feed, "author"), "name", group)
    for entry in sorted(told, key=lambda entry: entry.at, reverse=True):
        item = add(feed, "entry")
        add(item, "id", f"{at}/{entry.id}#{_stamp(entry.at)}")
        add(item, "title", f"{entry.id} {say(entry.title)}")
        add(item, "updated", _stamp(entry.at))
        add(item, "link", rel="alternate", href=f"{at}/{entry.id}")
        add(item, "summary", say(entry.text))
    whole: bytes = ET.tostring(feed, "utf-8", xml_declaration=True)
    return whole


def _events(entries: Sequence[ListItem], say: Say) -> list[ListItem]:
    """A poll is one when it opens, and another one when it ends. What it decided at that moment is the same."""
    told: dict[tuple[str, datetime], ListItem] = {}
    for entry in entries:
        for at in filter(None, (entry.at, entry.ended)):
            told.setdefault((say(entry.title), at), replace(entry, at=at))
    return [*told.values()]


def _listed(entries: Sequence[ListItem], say: Say, at: str) -> Iterable[Sequence[str]]:
    yield "id", "title", "state", "date", "address"
    for entry in entries:
        day = f"{entry.at.astimezone(UTC):%Y-%m-%d}"
        yield entry.id, say(entry.title), say(entry.text), day, f"{at}/{entry.id}"


def _rows(table: Table, say: Say) -> Iterable[Sequence[str]]:
    return ([*map(say, cells)] for cells in (table.head, *table.rows))


def _csv(rows: Iterable[Sequence[str]]) -> bytes:
    file = StringIO()
    written = csv.writer(file)
    for cells in rows:
        written.writerow(f"'{cell}" if cell.startswith(_FORMULA) else cell for cell in cells)
    return file.getvalue().encode("utf-8-sig")


def _json(block: Block, say: Say, at: str) -> dict[str, object]:
    """What a block says, by its sort. Nothing of what can only be pressed."""
    match block:
        case ListItem(id=""):
            return {"text": say(block.text)}
        case ListItem(short, title, text, when):
            return {
                "id": short,
                "title": say(title),
                "state": say(text),
                "at": _stamp(when),
                "address": f"{at}/{short}",
            }
        case Heading():
            return {"heading": say(block.text)}
        case Paragraph() | Footnote():
            return {"text": say(block.text)}
        case StatusLine():
            return {**({"state": say(block.word)} if block.word else {}), "text": say(block.text)}
        case FieldList():
            return {"facts": {say(label): say(value) for label, value in block.rows}}
        case Breakdown():
            parts = [say(part) for part in block.parts]
            return {
                "votes": {say(label): dict(zip(parts, numbers, strict=True)) for label, numbers in block.rows}
            }
        case Table():
            head = [say(cell) for cell in block.head]
            return {"table": [dict(zip(head, map(say, row), strict=True)) for row in block.rows]}
        case Quote():
            return {"quote": say(block.text), **({"by": say(block.by)} if block.by else {})}
        case Expandable():
            return {"more": [part for each in block.blocks if (part := _json(each, say, at))]}
        case Divider() | ButtonRow() | Select():
            return {}
        case _:
            assert_never(block)
