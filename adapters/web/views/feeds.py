"""Machine-readable versions of a page: Atom, CSV and JSON."""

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
"""The JSON Schema of a page's JSON version."""
_ATOM: Final = "http://www.w3.org/2005/Atom"
_FORMULA: Final = ("=", "+", "-", "@", "\t", "\r")
"""Characters that make a spreadsheet treat a cell as a formula."""
_PLAIN: Final = PlainMarkup()
Say = Callable[[LazyText], str]


def written(
    kind: str, blocks: Sequence[Block], reader: UserLocale, group: str, at: str, page: str = ""
) -> HttpResponse:
    """Render a page's blocks as Atom, CSV or JSON, or return 404 for another extension.

    Atom and CSV contain the page's list items. If there are none, CSV contains the first table. JSON
    contains all content.

    Args:
        extension: "atom", "csv" or "json".
        blocks: The page's content.
        locale: The locale for all text.
        group: The group's name.
        group_url: The group's absolute URL.
        page_path: The path below that URL, such as `/decisions`.
    """

    def format_plain(text: LazyText) -> str:
        return format_text(text, reader, _PLAIN)

    items = [block for block in blocks if isinstance(block, ListItem) and block.id]
    match kind:
        case "atom":
            return HttpResponse(
                200,
                _atom(items, format_plain, reader.language, group, at, page),
                "application/atom+xml; charset=utf-8",
            )
        case "csv":
            tables = [block for block in blocks if isinstance(block, Table)]
            rows = _listed(items, format_plain, at) if items or not tables else _rows(tables[0], format_plain)
            return HttpResponse(200, _csv(rows), "text/csv; charset=utf-8")
        case "json":
            parts = [part for block in blocks if (part := _json(block, format_plain, at))]
            schema = f"{at.rpartition('/')[0]}/convenor.json"
            document = {
                "$schema": schema,
                "group": group,
                "address": at,
                "language": reader.language,
                "page": parts,
            }
            return HttpResponse(200, json.dumps(document, ensure_ascii=False, indent=1).encode(), JSON)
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

    events = _events(entries, say)
    newest = max((event.at for event in events), default=datetime(1970, 1, 1, tzinfo=UTC))
    add(feed, "id", at + page)
    add(feed, "title", group)
    add(feed, "updated", _stamp(newest))
    add(feed, "link", rel="self", href=f"{at}{page}.atom")
    add(feed, "link", rel="alternate", href=at + page)
    add(add(feed, "author"), "name", group)
    for event in sorted(events, key=lambda event: event.at, reverse=True):
        atom_entry = add(feed, "entry")
        add(atom_entry, "id", f"{at}/{event.id}#{_stamp(event.at)}")
        add(atom_entry, "title", f"{event.id} {say(event.title)}")
        add(atom_entry, "updated", _stamp(event.at))
        add(atom_entry, "link", rel="alternate", href=f"{at}/{event.id}")
        add(atom_entry, "summary", say(event.text))
    document: bytes = ET.tostring(feed, "utf-8", xml_declaration=True)
    return document


def _events(entries: Sequence[ListItem], say: Say) -> list[ListItem]:
    """List one event for each item's start and one for its end.

    A poll's end and the decision that it produced have the same title and time, and are merged.
    """
    events: dict[tuple[str, datetime], ListItem] = {}
    for item in entries:
        for event_at in filter(None, (item.at, item.ended)):
            events.setdefault((say(item.title), event_at), replace(item, at=event_at))
    return [*events.values()]


def _listed(entries: Sequence[ListItem], say: Say, at: str) -> Iterable[Sequence[str]]:
    yield "id", "title", "state", "date", "address"
    for item in entries:
        day = f"{item.at.astimezone(UTC):%Y-%m-%d}"
        yield item.id, say(item.title), say(item.text), day, f"{at}/{item.id}"


def _rows(table: Table, say: Say) -> Iterable[Sequence[str]]:
    return ([*map(say, cells)] for cells in (table.head, *table.rows))


def _csv(rows: Iterable[Sequence[str]]) -> bytes:
    file = StringIO()
    writer = csv.writer(file)
    for cells in rows:
        writer.writerow(f"'{cell}" if cell.startswith(_FORMULA) else cell for cell in cells)
    return file.getvalue().encode("utf-8-sig")


def _json(block: Block, say: Say, at: str) -> dict[str, object]:
    """Serialise a block's content. Dividers and interactive blocks give an empty dictionary."""
    match block:
        case ListItem(id=""):
            return {"text": say(block.text)}
        case ListItem(short_id, title, text, timestamp):
            return {
                "id": short_id,
                "title": say(title),
                "state": say(text),
                "at": _stamp(timestamp),
                "address": f"{at}/{short_id}",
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
            return {"more": [part for child in block.blocks if (part := _json(child, say, at))]}
        case Divider() | ButtonRow() | Select():
            return {}
        case _:
            assert_never(block)
