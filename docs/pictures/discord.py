"""Draws messages as Discord shows them, from the components that Discord really gets.

.venv/bin/python -m docs.pictures.discord
"""  # noqa: INP001 - a folder of documents, not a package

from __future__ import annotations

import asyncio
import re
from collections.abc import Iterator, Sequence
from datetime import UTC, datetime
from typing import Any

from discord import ComponentType

from adapters.discord.rendering import posted
from docs.pictures.make import START, staged, with_a_card
from docs.pictures.sheet import DISCORD, Sheet, Style, Words, written

_MARKED = re.compile(r"\\(.)|\*\*([^*\n]+)\*\*|`([^`\n]+)`|<t:(\d+):(\w)>")
Json = dict[str, Any]


def main() -> None:
    written(pictures())


def pictures() -> dict[str, str]:
    """Each picture by the name of its file."""
    return {"discord-card.svg": _drawn("A card of a poll on Discord", asyncio.run(_shown()))}


async def _shown() -> Sequence[Json]:
    """The components of a card on which somebody voted."""
    async with staged() as stage:
        view = await with_a_card(stage)
        return posted(view, 1).view().to_components()


def _drawn(title: str, components: Sequence[Json]) -> str:
    sheet = Sheet(title, DISCORD)
    _draw(components, sheet)
    return sheet.drawn(components[0]["accent_color"])


def _draw(components: Sequence[Json], sheet: Sheet) -> None:
    for component in components:
        match ComponentType(component["type"]):
            case ComponentType.container:
                _draw(component["components"], sheet)
            case ComponentType.text_display:
                for line in component["content"].split("\n"):
                    words = list(_words(line.removeprefix("### ")))
                    if line.startswith("-# "):
                        sheet.small("".join(text for _, text in words).removeprefix("-# "))
                    elif line.startswith("### "):
                        sheet.heading("".join(text for _, text in words))
                    elif line:
                        sheet.line(words)
                sheet.gap(6)
            case ComponentType.action_row:
                sheet.buttons([button["label"] for button in component["components"]])
            case other:
                raise ValueError(f"nobody draws {other}")


def _words(line: str) -> Iterator[Words]:
    """A line of Discord's markup; a moment as a reader in UTC sees it."""
    end = 0
    for found in _MARKED.finditer(line):
        yield Style.PLAIN, line[end : found.start()]
        escaped, bold, code, moment, form = found.groups()
        if moment:
            at = datetime.fromtimestamp(int(moment), UTC)
            in_days = f"in {(at - START).days} days"
            yield Style.PLAIN, in_days if form == "R" else f"{at.day} {at:%B %Y %H:%M}"
        else:
            yield (Style.BOLD, bold) if bold else (Style.CODE, code) if code else (Style.PLAIN, escaped)
        end = found.end()
    yield Style.PLAIN, line[end:]


if __name__ == "__main__":
    main()
