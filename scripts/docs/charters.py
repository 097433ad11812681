"""Generator of a documentation page for each charter preset, worded as in the chat.

Run it with `.venv/bin/python -m scripts.docs.charters`.
"""

from __future__ import annotations

from collections.abc import Iterator

from bot.blocks import Block, FieldList, Paragraph
from bot.contracts.interactions import UserLocale
from bot.domain.charters import Charter
from bot.domain.polls.poll_rules import RollSize
from bot.i18n import LazyText
from bot.rendering.formatter import PlainMarkup, format_text
from commands.governance.charters.selectors import load_presets
from commands.governance.charters.views import overview
from commands.polls.selectors import group_rules
from tests.support.docs.documents import ROOT

CHARTERS_DIR = ROOT / "docs" / "charters"
_EXAMPLE_GROUP_SIZE = 40
_MARKUP, _LOCALE = PlainMarkup(), UserLocale()


def render_charter_page(charter: Charter) -> str:
    """Render a charter's documentation page as Markdown."""
    lines = [f"# {charter.title}", "", f"In Convenor: `/charter show preset:{charter.preset}`", ""]
    roll = RollSize("", _EXAMPLE_GROUP_SIZE, _EXAMPLE_GROUP_SIZE)
    quorum = group_rules.describe_quorum_for_size(charter.default_poll_policy, roll, _EXAMPLE_GROUP_SIZE)
    for block in overview.render_full_charter(charter, quorum):
        lines += _render_block(block)
    lines += ["[All charters](../reference/decision-rules.md)", ""]
    return "\n".join(lines)


def _render_block(block: Block) -> Iterator[str]:
    match block:
        case Paragraph(text):
            yield from (_format_markdown(text), "")
        case FieldList(rows):
            yield from (f"- **{_format_markdown(label)}**: {_format_markdown(value)}" for label, value in rows)
            yield ""
        case _:
            raise TypeError(f"a charter has no {type(block).__name__}")


def _format_markdown(text: LazyText) -> str:
    return format_text(text, _LOCALE, _MARKUP).replace("<", "\\<")


def main() -> None:
    """Write the page of every charter preset."""
    for name, charter in load_presets().items():
        (CHARTERS_DIR / f"{name}.md").write_text(render_charter_page(charter), encoding="utf-8")


if __name__ == "__main__":
    main()
