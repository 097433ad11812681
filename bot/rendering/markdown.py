"""The markup for Markdown files, as CommonMark and GitHub read them."""

import re
from typing import Final, override

from bot.addresses import MessageRef
from bot.contracts.interactions import UserLocale
from bot.frozen import frozen
from bot.i18n import LazyText
from bot.rendering.formatter import PlainMarkup, format_badge_label, format_block_quote
from bot.rendering.user_input import render_text_with_urls

_URL: Final = re.compile(r"https?://[!#-&(-;=?-\[\]-_a-~]*[\w/=#&%+-]", re.IGNORECASE | re.ASCII)
_INLINE_SYNTAX: Final = re.compile(r"[\\`*_\[\]<>#&|~$]")
_BLOCK_MARKER: Final = re.compile(r"^(\d+(?=[.)](?:\s|$))|(?=[-+=:]))")
"""What comes before the character that would make a line a list item, a rule, an underline or a table."""


@frozen
class MarkdownMarkup(PlainMarkup):
    """Markdown in which users' text stays text. It has no bold, which fails next to the punctuation of some scripts."""

    group_url: str = ""
    """The address of the group's page. Without it, a link to an entity is followed by its short id instead."""

    @override
    def render_user_text(self, text: str) -> str:
        """Escape user input, and keep its line breaks and its URLs."""
        lines = (render_text_with_urls(line, _URL, _escape, "<{}>".format) for line in text.split("\n"))
        return "  \n".join(_BLOCK_MARKER.sub(r"\1\\", line.strip()) for line in lines)

    @override
    def render_link(self, rendered: str, target: MessageRef | str) -> str:
        """Add a link after the text. The text itself may contain links, which cannot be nested."""
        if isinstance(target, str):
            return f"{rendered} (<{target}>)"
        short_id = target.message
        return (
            f"{rendered} ([{short_id}]({self.group_url}/{short_id}))" if self.group_url else f"{rendered} ({short_id})"
        )

    def render_badge(self, badge: LazyText, locale: UserLocale) -> str:
        """Render a badge as code, which escaped user text cannot be."""
        return f"`{format_badge_label(badge, locale)}`"

    def render_quotation(self, rendered: str) -> str:
        """Render a block quote. An empty line follows it, or else the next words would continue it."""
        return format_block_quote(rendered) + "\n"


def _escape(text: str) -> str:
    return _INLINE_SYNTAX.sub(r"\\\g<0>", text)
