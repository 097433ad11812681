"""Generate the reference of the presets, worded as in the chat. Run it with `make docs`."""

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
from tests.support.docs.documents import ROOT, make_anchor

PRESETS_PAGE = ROOT / "docs" / "reference" / "presets.md"
_INTRODUCTION = """\
# Presets

A preset is a ready-made set of [decision rules](decision-rules.md). Most follow the published procedure of a body,
and give the source of each rule. Compare a preset with your body's current rules before you adopt it.
"""
_EXAMPLE_GROUP_SIZE = 40
_MARKUP, _LOCALE = PlainMarkup(), UserLocale()


def render_presets_page() -> str:
    """Render one section for each preset, as Markdown."""
    presets = sorted(load_presets().values(), key=lambda charter: charter.title.casefold())
    contents = (f"- [{charter.title}](#{make_anchor(charter.title)})" for charter in presets)
    lines = [_INTRODUCTION, "On this page:", "", *contents, ""]
    for charter in presets:
        lines += _render_preset(charter)
    return "\n".join(lines)


def _render_preset(charter: Charter) -> Iterator[str]:
    yield f"## {charter.title}\n\nIn Convenor: `/charter show preset:{charter.preset}`\n"
    roll = RollSize("", _EXAMPLE_GROUP_SIZE, _EXAMPLE_GROUP_SIZE)
    quorum = group_rules.describe_quorum_for_size(charter.default_poll_policy, roll, _EXAMPLE_GROUP_SIZE)
    for block in overview.render_full_charter(charter, quorum):
        yield from _render_block(block)


def _render_block(block: Block) -> Iterator[str]:
    match block:
        case Paragraph(text):
            yield from (_format_markdown(text), "")
        case FieldList(rows):
            yield from (f"- **{_format_markdown(label)}:** {_format_markdown(value)}" for label, value in rows)
            yield ""
        case _:
            raise TypeError(f"a charter has no {type(block).__name__}")


def _format_markdown(text: LazyText) -> str:
    return format_text(text, _LOCALE, _MARKUP).replace("<", "\\<")


if __name__ == "__main__":
    PRESETS_PAGE.write_text(render_presets_page(), encoding="utf-8")
