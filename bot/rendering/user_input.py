"""Making user input safe to show: control characters, badge brackets, writing direction and URLs."""

import re
import unicodedata
from collections.abc import Callable

from bot.contracts.interactions import UserLocale
from bot.i18n import catalog, languages

_ISOLATE = "\u2068"
_END_OF_ISOLATE = "\u2069"
_RIGHT_TO_LEFT = frozenset(("R", "AL", "AN"))
_BRACKET_REPLACEMENTS = dict.fromkeys("⟦〚⟬〘〖⦃⦅｟⦇⦋⦍⦏⁅⹕⹗", "[") | dict.fromkeys("⟧〛⟭〙〗⦄⦆｠⦈⦌⦎⦐⁆⹖⹘", "]")
"""Plain replacements for the brackets reserved for badges in plain text, and for their lookalikes."""
_UNSAFE_CHARACTER = re.compile(
    f"[\x00-\x08\x0b-\x1f\x7f-\x9f\u2028\u2029\u202a-\u202e\u2066-\u206f\ud800-\udfff{''.join(_BRACKET_REPLACEMENTS)}]"
)
_NEW_LINES = frozenset("\r\x0b\x0c\x85\u2028\u2029")
_REPLACEMENT_CHARACTER = "\ufffd"


def render_text_with_urls(
    text: str, url_pattern: re.Pattern[str], render_text: Callable[[str], str], render_url: Callable[[str], str]
) -> str:
    """Apply `render_url` to each URL in a text, and `render_text` to the parts before, between and after them."""
    parts = []
    position = 0
    for url in url_pattern.finditer(text):
        parts += [render_text(text[position : url.start()]), render_url(url[0])]
        position = url.end()
    return "".join((*parts, render_text(text[position:])))


def sanitize_text(text: str) -> str:
    """Replace or remove control characters, badge brackets and bidirectional overrides in user input.

    Tabs, line breaks, joiners and single-character direction marks are kept.
    """
    if not _UNSAFE_CHARACTER.search(text):
        return text
    return _UNSAFE_CHARACTER.sub(_replace_unsafe, text.replace("\r\n", "\n"))


def _replace_unsafe(match: re.Match[str]) -> str:
    character = match[0]
    if character in _BRACKET_REPLACEMENTS:
        return _BRACKET_REPLACEMENTS[character]
    if character in _NEW_LINES:
        return "\n"
    code = ord(character)
    if code < 0x20:
        return chr(0x2400 + code)
    if code == 0x7F:
        return "\u2421"
    return "" if 0x202A <= code <= 0x206F else _REPLACEMENT_CHARACTER


def isolate_direction(raw: str, rendered: str, locale: UserLocale) -> str:
    """Wrap rendered text in Unicode isolates if `raw` has letters of the opposite writing direction.

    An isolate ends at a line break, so each line is wrapped separately.
    """
    if locale.language == catalog.SOURCE_LANGUAGE and raw.isascii():
        return rendered
    if not _has_opposite_direction(raw, languages.get_text_direction(languages.negotiate_language(locale.language))):
        return rendered
    return "\n".join(f"{_ISOLATE}{line}{_END_OF_ISOLATE}" if line else "" for line in rendered.split("\n"))


def remove_isolates(text: str) -> str:
    """Remove the directional isolates that `format_text` adds."""
    return text.replace(_ISOLATE, "").replace(_END_OF_ISOLATE, "")


def _has_opposite_direction(text: str, direction: str) -> bool:
    if direction == "rtl":
        return any(unicodedata.bidirectional(character) == "L" for character in text)
    return not text.isascii() and any(unicodedata.bidirectional(character) in _RIGHT_TO_LEFT for character in text)
