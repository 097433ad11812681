"""In a Markdown file, users' text stays text."""

from html import unescape
from re import findall, sub

from hypothesis import given
from hypothesis import strategies as st
from markdown_it import MarkdownIt

from bot.contracts.interactions import UserLocale
from bot.i18n import verbatim_text
from bot.rendering.formatter import format_text
from bot.rendering.markdown import MarkdownMarkup

PARSER = MarkdownIt("commonmark").enable(["table", "strikethrough"])
PIECES = st.sampled_from(
    [*"\\`*_[]()<>#&|~!-+=:.\n a", "1. ", "2)", "    ", "---", "&amp;", "<b>", "https://a.example/_"]
)


@given(st.lists(PIECES, max_size=12).map("".join))
def test_renderer_shows_what_was_typed_and_adds_no_formatting(text: str) -> None:
    html = PARSER.render(format_text(verbatim_text(text), UserLocale("en"), MarkdownMarkup()))

    assert set(findall(r"<(\w+)", html)) <= {"p", "br", "a"}
    assert all(url.startswith("https://a.example/") for url in findall(r'href="([^"]*)', html))
    assert unescape(sub("<[^>]*>", "", html)).split() == text.split()
