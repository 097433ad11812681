"""Toasts, which say what a command has done, under a headline of a few words. They are derived from its reply."""

import re
from functools import partial
from typing import Final

from bot.blocks import Button, Footnote, Heading, Paragraph, StatusLine, list_warnings, mark_warning
from bot.contracts.interactions import Reply, UserLocale
from bot.framework.drafts import find_undo_button
from bot.frozen import frozen
from bot.i18n import Bold, LazyText, Plural, Text, TextArg, to_text
from bot.rendering.formatter import PlainMarkup, format_text

MAX_TOAST_WORDS: Final = 5
_SENTENCE_END: Final = re.compile(r"\s?[.:](?:\s|$)|[。\N{FULLWIDTH COLON}]")
_ONLY_PLACEHOLDERS: Final = re.compile(r"\{(\w+)\}(?:\s\{\w+\})*")


@frozen
class Toast:
    """What the page that follows a change says about it."""

    text: LazyText
    """A message, of which the first sentence is the headline, unless it begins with a promise."""
    lines: tuple[LazyText, ...]
    """All that the reply says."""
    undo_button: Button | None
    warnings: tuple[LazyText, ...]
    """They are shown above the page's content."""
    row_id: str
    """The id of the element that has changed, or ""."""

    def format_text(self, locale: UserLocale) -> str:
        """Translate the first sentence, without its full stop, or else all of a promise."""
        text = format_text(self.text, locale, PlainMarkup())
        return text if _is_promise(self.text) else _SENTENCE_END.split(text)[0]

    def format_details(self, locale: UserLocale) -> list[str]:
        """Translate the lines of the reply, without what the headline and the warnings say."""
        translate = partial(format_text, locale=locale, markup=PlainMarkup())
        headline = re.compile(rf"^{re.escape(self.format_text(locale))}(?:{_SENTENCE_END.pattern}|$)")
        details = []
        for line in map(translate, self.lines):
            for warning in self.warnings:
                line = line.replace(translate(mark_warning(warning)), "")
            details += headline.sub("", line.strip()).splitlines()
        return [line.strip() for line in details if line.strip()]


def make_toast(reply: Reply, audit_description: Text | None, row_id: str) -> Toast:
    """Make a toast headed by a reply's first sentence, or else by its audit entry's description, whichever is short.

    A reply that begins by saying who will be notified, or when, is kept, because no page shows that.
    """
    blocks = [block for block in reply.blocks if isinstance(block, Heading | Paragraph | StatusLine)]
    openings = [block.label or block.text if isinstance(block, StatusLine) else block.text for block in blocks[:1]]
    candidates = (
        *map(to_text, filter(_is_promise, openings)),
        *map(_find_short_opening, (*openings, audit_description)),
    )
    lines = [block.full_text_with_symbol if isinstance(block, StatusLine) else block.text for block in blocks]
    notes = [block.text for block in reply.blocks if isinstance(block, Footnote)]
    warnings = [warning for line in lines for warning in list_warnings(line)]
    return Toast(
        next(filter(None, candidates), Text("Saved")),
        (*lines, *notes),
        find_undo_button(reply.blocks),
        tuple(warnings),
        row_id,
    )


def _is_promise(text: TextArg) -> bool:
    opening = _find_opening(text)
    return isinstance(opening, Text) and opening.source.endswith(
        (" by {time}.", " will be reminded.", " will be notified.")
    )


def _find_short_opening(text: TextArg | None) -> LazyText | None:
    """Return the message with which a text begins, if its first sentence is short, and at most has a count."""
    opening = _find_opening(text)
    if opening is None:
        return None
    source = opening.plural.replace("{n}", "") if isinstance(opening, Plural) else opening.source
    sentence = _SENTENCE_END.split(source)[0]
    return opening if "{" not in sentence and len(sentence.split()) <= MAX_TOAST_WORDS else None


def _find_opening(text: TextArg | None) -> LazyText | None:
    if isinstance(text, Bold):
        return _find_opening(text.content)
    if isinstance(text, Text) and (joined := _ONLY_PLACEHOLDERS.fullmatch(text.source)):
        return _find_opening(text.args[joined[1]])
    return text if isinstance(text, Text | Plural) else None
