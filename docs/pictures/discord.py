"""Generator of an SVG picture of a poll card, drawn from the components that are sent to Discord.

Run it with `.venv/bin/python -m docs.pictures.discord`.
"""  # noqa: INP001 - docs is not a package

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
    """Write the Discord pictures."""
    written(pictures())


def pictures() -> dict[str, str]:
    """Render the Discord pictures as SVG, keyed by file name."""
    return {"discord-card.svg": _drawn("A card of a poll on Discord", asyncio.run(_shown()))}


async def _shown() -> Sequence[Json]:
    """Return the Discord components of a poll card that has some votes."""
    async with staged() as simulation:
        content = await with_a_card(simulation)
        return posted(content, 1).view().to_components()


def _drawn(title: str, components: Sequence[Json]) -> str:
    canvas = Sheet(title, DISCORD)
    _draw(components, canvas)
    return canvas.drawn(components[0]["accent_color"])


def _draw(components: Sequence[Json], sheet: Sheet) -> None:
    for component in components:
        match ComponentType(component["type"]):
            case ComponentType.container:
                _draw(component["components"], sheet)
            case ComponentType.text_display:
                for line in component["content"].split("\n"):
                    spans = list(_words(line.removeprefix("### ")))
                    if line.startswith("-# "):
                        sheet.small("".join(text for _, text in spans).removeprefix("-# "))
                    elif line.startswith("### "):
                        sheet.heading("".join(text for _, text in spans))
                    elif line:
                        sheet.line(spans)
                sheet.gap(6)
            case ComponentType.action_row:
                sheet.buttons([button["label"] for button in component["components"]])
            case other:
                raise ValueError(f"cannot draw {other}")


def _words(line: str) -> Iterator[Words]:
    """Split a line of Discord markup into styled spans. Timestamps are shown in UTC."""
    end = 0
    for match in _MARKED.finditer(line):
        yield Style.PLAIN, line[end : match.start()]
        escaped, bold, code, timestamp, time_style = match.groups()
        if timestamp:
            instant = datetime.fromtimestamp(int(timestamp), UTC)
            in_days = f"in {(instant - START).days} days"
            yield Style.PLAIN, in_days if time_style == "R" else f"{instant.day} {instant:%B %Y %H:%M}"
        else:
            yield (Style.BOLD, bold) if bold else (Style.CODE, code) if code else (Style.PLAIN, escaped)
        end = match.end()
    yield Style.PLAIN, line[end:]


if __name__ == "__main__":
    main()
