"""Machine-readable versions of a page: Atom, CSV, JSON and Markdown."""

import csv
from collections.abc import Iterable, Mapping, Sequence
from datetime import UTC, datetime
from io import StringIO
from typing import Final, get_args
from xml.etree import ElementTree as ET

from fastapi import Response
from pydantic_core import to_json

from bot.contracts.interactions import UserLocale
from bot.dates.timezones import get_timezone
from bot.domain.schemas import CsvCell, CursorPage, Exportable, FeedEntry, Listable, MarkdownDocument, Schema, Tabular
from bot.errors import not_found_error
from bot.frozen import frozen
from bot.i18n import Text
from bot.rendering.formatter import format_plain_text
from bot.rendering.user_input import remove_isolates

JSON_CONTENT_TYPE: Final = "application/json; charset=utf-8"
_ATOM_NAMESPACE: Final = "http://www.w3.org/2005/Atom"
_FORMULA_PREFIXES: Final = ("=", "+", "-", "@", "\t", "\r")
"""Characters that make a spreadsheet treat a cell as a formula."""


@frozen
class FeedSource:
    """The page that a file is made from."""

    group_name: str
    group_url: str
    page_path: str
    """The path below `group_url`, such as `/decisions`, or empty."""
    locale: UserLocale
    query: str = ""
    """What follows the file's address, including its question mark."""
    continuation_urls: tuple[str, ...] = ()
    """Where the lists continue that were too long for one file."""


def list_extensions(schema: type[Schema]) -> list[str]:
    """List the formats of a page whose main read model has this schema."""
    if issubclass(schema, Tabular):
        return ["json", "csv"]
    if issubclass(schema, MarkdownDocument):
        return ["json", "md"]
    if issubclass(schema, CursorPage):
        return ["json", "csv", "atom"] if issubclass(_get_item_schema(schema), Listable) else ["json"]
    return ["json"]


def _get_item_schema(schema: type[Schema]) -> type[Schema]:
    item: type[Schema] = get_args(schema.model_fields["items"].annotation)[0]
    return item


def render_page_file(extension: str, models: Mapping[str, Schema | None], source: FeedSource) -> Response:
    """Render a page's read models as JSON, or its first one in another format of `list_extensions`.

    Raises:
        CommandError: It has no Markdown yet.
    """
    if extension == "json":
        return _render_json(source, models)
    main = next(iter(models.values()))
    if isinstance(main, MarkdownDocument):
        if (text := main.to_markdown()) is None:
            raise not_found_error(Text("Page not found."))
        disposition = f'attachment; filename="{source.page_path.rpartition("/")[2]}.md"'
        return Response(text, media_type="text/markdown", headers={"Content-Disposition": disposition})
    if isinstance(main, Tabular):
        return _render_csv(([*map(remove_isolates, row)] for row in main.to_rows()), source)
    assert isinstance(main, CursorPage)
    if extension == "atom":
        return _render_atom([item.to_feed_entry() for item in main.items], source)
    schema = _get_item_schema(type(main))
    assert issubclass(schema, Exportable)
    columns = (*schema.csv_columns, "address") if issubclass(schema, Listable) else schema.csv_columns
    return _render_items(columns, main.items, source)


def render_group_file(extension: str, lists: Mapping[str, Sequence[Listable]], source: FeedSource) -> Response:
    """Render several of a group's lists as one Atom, CSV or JSON file. The CSV file has the columns of them all."""
    if extension == "json":
        return _render_json(source, {**lists, "continued_at": source.continuation_urls})
    all_items = [item for items in lists.values() for item in items]
    if extension == "atom":
        return _render_atom([item.to_feed_entry() for item in all_items], source)
    columns = dict.fromkeys(["id", *(column for item in all_items for column in item.csv_columns), "address"])
    return _render_items([*columns], all_items, source)


def _render_json(source: FeedSource, content: Mapping[str, object]) -> Response:
    document = {
        "group": source.group_name,
        "address": source.group_url,
        "language": source.locale.language,
        **content,
    }
    return Response(to_json(document, indent=1, by_alias=False), media_type=JSON_CONTENT_TYPE)


def _render_items(columns: Sequence[str], items: Iterable[Exportable], source: FeedSource) -> Response:
    rows = [columns]
    for item in items:
        cells = dict(zip(item.csv_columns, item.to_csv_row(), strict=True))
        cells["address"] = f"{source.group_url}/{cells['id']}"
        rows.append([_format_cell(cells.get(column), source.locale.timezone) for column in columns])
    return _render_csv(rows, source)


def _format_cell(value: CsvCell, timezone: str) -> str:
    match value:
        case None:
            return ""
        case bool():
            return "yes" if value else "no"
        case datetime():
            return value.astimezone(get_timezone(timezone)).isoformat(" ", "minutes")
        case list():
            return "; ".join(filter(None, value))
        case _:
            return remove_isolates(str(value))


def _format_timestamp(timestamp: datetime) -> str:
    return f"{timestamp.astimezone(UTC):%Y-%m-%dT%H:%M:%SZ}"


def _render_atom(entries: Sequence[FeedEntry], source: FeedSource) -> Response:
    feed = ET.Element("feed", {"xmlns": _ATOM_NAMESPACE, "xml:lang": source.locale.language})

    def add(parent: ET.Element, name: str, text: str = "", **attributes: str) -> ET.Element:
        element = ET.SubElement(parent, name, attributes)
        element.text = text or None
        return element

    events = _list_events(entries)
    page_url = source.group_url + source.page_path
    newest = max((event.created_at for event in events), default=datetime(1970, 1, 1, tzinfo=UTC))
    add(feed, "id", page_url)
    add(feed, "title", source.group_name)
    add(feed, "updated", _format_timestamp(newest))
    add(feed, "link", rel="self", href=f"{page_url}.atom{source.query}")
    add(feed, "link", rel="alternate", href=page_url)
    add(add(feed, "author"), "name", source.group_name)
    for event in sorted(events, key=lambda event: event.created_at, reverse=True):
        element = add(feed, "entry")
        url = f"{source.group_url}/{event.id}"
        add(element, "id", f"{url}#{_format_timestamp(event.created_at)}")
        add(element, "title", f"{event.id} {event.title}")
        add(element, "updated", _format_timestamp(event.created_at))
        add(element, "link", rel="alternate", href=url)
        add(element, "summary", event.status)
    document: bytes = ET.tostring(feed, "utf-8", xml_declaration=True)
    return Response(document, media_type="application/atom+xml; charset=utf-8")


def _list_events(entries: Sequence[FeedEntry]) -> list[FeedEntry]:
    """List one event for each entry's start and one for its end.

    A poll's end and the decision that it produced have the same title and time, and are merged.
    """
    events: dict[tuple[str, datetime], FeedEntry] = {}
    for entry in entries:
        for event_at in filter(None, (entry.created_at, entry.ended_at)):
            events.setdefault((entry.title, event_at), entry._replace(created_at=event_at))
    return [*events.values()]


def _render_csv(rows: Iterable[Sequence[str]], source: FeedSource) -> Response:
    file = StringIO()
    writer = csv.writer(file)
    for cells in rows:
        writer.writerow(f"'{cell}" if cell.startswith(_FORMULA_PREFIXES) else cell for cell in cells)
    for url in source.continuation_urls:
        writer.writerow(
            [format_plain_text(Text("This file is incomplete. The list continues at:"), source.locale), url]
        )
    return Response(file.getvalue().encode("utf-8-sig"), media_type="text/csv; charset=utf-8")
