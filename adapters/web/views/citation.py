"""Citations and citation metadata for an entity's page."""

from __future__ import annotations

from html import escape

from adapters.common.html.renderer import Html
from adapters.web.views.layout import section
from bot.blocks import ListItem, Table
from bot.dates.timezones import get_timezone
from bot.i18n import LazyText, Text
from bot.i18n.catalog import day_and_year
from bot.models.interactions import Reply
from bot.rendering.formatter import PlainMarkup, format_text
from bot.rendering.phrases import end_sentence

_PLAIN = PlainMarkup()


def _plain(words: LazyText, reply: Reply) -> str:
    return " ".join(format_text(words, reply.reader, _PLAIN).split())


def _day(reply: Reply, entry: ListItem) -> tuple[str, str]:
    """Format the item's date in words and as 2026/12/10.

    The group's time zone is used, so that all readers cite the same day.
    """
    day = (entry.on or entry.at).astimezone(get_timezone(reply.zone))
    return day_and_year(day, reply.reader.language), f"{day:%Y/%m/%d}"


def beside(reply: Reply, url: str, here: str) -> tuple[Html, Html]:
    """Render the sidebar's citation, and separately its links to the audit log and to downloads."""
    language, group_path = reply.reader.language, f"/{reply.address}"
    citation = f"{escape(reply.group)}, {here}."
    if (item := reply.entry) is not None:
        day, numeric_date = _day(reply, item)
        name = Text("{kind} {id}", kind=item.kind, id=item.id) if item.kind else item.id
        title = escape(end_sentence(_plain(item.title, reply)))
        dated = escape(_plain(Text("{thing} of {day}.", thing=name, day=day), reply))
        citation = f"{escape(reply.group)} ({numeric_date[:4]}). <cite>{title}</cite> {dated}"
    files = [(f"{group_path}/{here}.html", Text("Keep this page as a file"))]
    if any(isinstance(block, Table) for block in reply.blocks):
        files.append((f"{group_path}/{here}.csv", Text("The table as CSV")))
    audit_section = section(
        Text("Check it"), language, (f"{group_path}/record", Text("Has anybody changed the record?"))
    )
    return (
        Html(
            f"{section(Text('Cite it'), language)}"
            f"<p>{citation} {url}/<wbr>{group_path[1:]}/<bdi>{here}</bdi></p>\n"
        ),
        Html(
            f'{audit_section}<p class="paper">{url}/<wbr>{group_path[1:]}/record</p>\n'
            f'<div class="screen">{section(Text("Take it with you"), language, *files)}</div>'
        ),
    )


def metadata(reply: Reply, title: str, address: str) -> Html:
    """Render `<meta>` tags for link previews (Open Graph) and reference managers (Highwire Press)."""
    tags = [("property", "og:title", title), ("property", "og:site_name", reply.group)]
    if (item := reply.entry) is not None:
        day, numeric_date = _day(reply, item)
        tags += [
            ("property", "og:description", _plain(Text("{day}. {text}", day=day, text=item.text), reply)),
            ("name", "citation_title", _plain(item.title, reply)),
            ("name", "citation_author", reply.group),
            ("name", "citation_publication_date", numeric_date),
            ("name", "citation_public_url", address),
        ]
    return Html(
        "".join(f'<meta {attribute}="{name}" content="{escape(value)}">\n' for attribute, name, value in tags)
    )
