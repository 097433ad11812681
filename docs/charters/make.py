"""Generator of a documentation page for each charter preset, worded as in the chat.

Run it with `.venv/bin/python -m docs.charters.make`.
"""  # noqa: INP001 - docs is not a package

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

from bot.blocks import Block, FieldList, Paragraph
from bot.i18n import LazyText
from bot.models.charters import Charter
from bot.models.interactions import UserLocale
from bot.rendering.formatter import PlainMarkup, format_text
from commands.governance.charters.lookup import presets
from commands.governance.charters.views import overview

FOLDER = Path(__file__).parent
_MARKUP, _READER = PlainMarkup(), UserLocale()


def page(charter: Charter) -> str:
    """Render a charter's documentation page as Markdown."""
    lines = [f"# {charter.title}", "", f"In Convenor: `/group charter preset:{charter.preset}`", ""]
    for block in overview.all_terms(charter):
        lines += _block(block)
    lines += ["[All charters](../guides/charters.md)", ""]
    return "\n".join(lines)


def _block(block: Block) -> Iterator[str]:
    match block:
        case Paragraph(text):
            yield from (_said(text), "")
        case FieldList(rows):
            yield from (f"- **{_said(label)}**: {_said(value)}" for label, value in rows)
            yield ""
        case _:
            raise TypeError(f"a charter has no {type(block).__name__}")


def _said(words: LazyText) -> str:
    return format_text(words, _READER, _MARKUP).replace("<", "\\<")


def main() -> None:
    """Write the page of every charter preset."""
    for name, charter in presets().items():
        (FOLDER / f"{name}.md").write_text(page(charter), encoding="utf-8")


if __name__ == "__main__":
    main()
