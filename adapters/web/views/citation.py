"""How people and programs cite the page of a thing. All of it comes from `Reply.entry`."""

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
    """In words, and as 2026/12/10. On the clock of the group: all readers cite the same day."""
    day = (entry.on or entry.at).astimezone(get_timezone(reply.zone))
    return day_and_year(day, reply.reader.language), f"{day:%Y/%m/%d}"


def beside(reply: Reply, url: str, here: str) -> tuple[Html, Html]:
    """How to cite the page, and how to check it. `url`: the address of this server."""
    language, at = reply.reader.language, f"/{reply.address}"
    cited = f"{escape(reply.group)}, {here}."
    if (entry := reply.entry) is not None:
        day, numbers = _day(reply, entry)
        named = Text("{kind} {id}", kind=entry.kind, id=entry.id) if entry.kind else entry.id
        title = escape(end_sentence(_plain(entry.title, reply)))
        dated = escape(_plain(Text("{thing} of {day}.", thing=named, day=day), reply))
        cited = f"{escape(reply.group)} ({numbers[:4]}). <cite>{title}</cite> {dated}"
    files = [(f"{at}/{here}.html", Text("Keep this page as a file"))]
    if any(isinstance(block, Table) for block in reply.blocks):
        files.append((f"{at}/{here}.csv", Text("The table as CSV")))
    check = section(Text("Check it"), language, (f"{at}/record", Text("Has anybody changed the record?")))
    return (
        Html(f"{section(Text('Cite it'), language)}<p>{cited} {url}/<wbr>{at[1:]}/<bdi>{here}</bdi></p>\n"),
        Html(
            f'{check}<p class="paper">{url}/<wbr>{at[1:]}/record</p>\n'
            f'<div class="screen">{section(Text("Take it with you"), language, *files)}</div>'
        ),
    )


def metadata(reply: Reply, title: str, address: str) -> Html:
    """For previews in messengers (Open Graph), and for reference managers (Highwire tags)."""
    tags = [("property", "og:title", title), ("property", "og:site_name", reply.group)]
    if (entry := reply.entry) is not None:
        day, numbers = _day(reply, entry)
        tags += [
            ("property", "og:description", _plain(Text("{day}. {text}", day=day, text=entry.text), reply)),
            ("name", "citation_title", _plain(entry.title, reply)),
            ("name", "citation_author", reply.group),
            ("name", "citation_publication_date", numbers),
            ("name", "citation_public_url", address),
        ]
    return Html("".join(f'<meta {kind}="{name}" content="{escape(value)}">\n' for kind, name, value in tags))
