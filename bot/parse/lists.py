"""Lists as people type or paste them: with bullets, numbering, or the punctuation of another script."""

import re
import unicodedata
from collections.abc import Sequence
from string import ascii_lowercase
from typing import Final

from bot.contracts.arguments import split_list
from bot.i18n.input_words import compile_localized_pattern

_ASCII_PUNCTUATION: Final = str.maketrans("，、،；؛", ",,,;;")
_BULLETS: Final = "-–—•*·▪◦‣☐"
_MARKER: Final = re.compile(rf"(?:([{_BULLETS}])|\(?([0-9]{{1,2}}|[A-Za-z])[.)])\s+")
"""In front of an item: `-`, `1.` or `(b)`."""
_PARENTHESES: Final = re.compile(r"\([^()]*\)")
OUTSIDE_PARENTHESES: Final = r"(?![^()\n]{0,60}\w\w\))"
"""Follows a separator in a pattern, to keep `Kaja (Reef, Oslo)` whole."""
_COMMA_IN_NUMBER: Final = re.compile(r"(?<=\d),(?=\d)")
_PLACEHOLDER: Final = "\ue001"
"""The placeholder for a comma that does not separate: in a number, or in `Blue (new, round)`."""


def parse_list(text: str, *, keep_markers: bool = False) -> tuple[str, ...]:
    """Return the items of a list, without bullets or numbering.

    The strongest separator that occurs is used: bar, line break or tab, semicolon, comma. Words never
    separate items: see `list_possible_splits`. With `keep_markers`, `a)` and `b)` stay, because people refer to them.
    So do `1.` and `2.` if a later item does: `3. Both 1 and 2`.
    """
    text = text.strip().replace("\t", "\n")  # Spreadsheets separate pasted cells with tabs.
    if all(map(_is_emoji, text.split(" "))):  # Emoji need no separator.
        return tuple(text.split())
    if "|" in text or "\n" in text or text.startswith(('"', "“", "«")):
        return strip_markers(split_list(text), keep_markers=keep_markers)
    text = text.translate(_ASCII_PUNCTUATION).rstrip(",; ")
    if ", " in text:  # In `1,000, 2,500` only a comma with a space separates.
        text = _COMMA_IN_NUMBER.sub(_PLACEHOLDER, text)
    text = _PARENTHESES.sub(lambda match: match[0].replace(",", _PLACEHOLDER), text)
    items = text.split(";" if ";" in text else ",")
    return strip_markers(
        [item.strip().replace(_PLACEHOLDER, ",") for item in items if item.strip()], keep_markers=keep_markers
    )


def list_possible_splits(text: str) -> tuple[tuple[str, ...], ...]:
    """Return each way to read a list. There are two if it ends like `Pizza, Fish and chips`."""
    items = parse_list(text, keep_markers=True)
    conjunction = compile_localized_pattern(r"(?:^|\s+)(?:{and}|{or})\s+")
    is_prose = len(items) > 1 and not re.search(r'[|\n\t"“«]', text) and not any(map(conjunction.search, items[:-1]))
    if not (is_prose and conjunction.search(items[-1])):
        return (items,)
    return items, (*items[:-1], *filter(None, conjunction.split(items[-1])))


def split_marker(item: str) -> tuple[str, str]:
    """Split `b) Translate it` into its letter or number, which may be "", and its text."""
    match = re.fullmatch(r"\(?([A-Za-z]|[ivx]{2,4}|[IVX]{2,4}|[0-9]{1,2})[.)]\s+(.+)", item)
    return (match[1], match[2]) if match else ("", item)


def _is_emoji(word: str) -> bool:
    """Return whether a word is a short code such as `:pizza:`, or consists of symbols, their modifiers and joiners."""
    is_symbol = all(unicodedata.category(character) in ("So", "Sk", "Mn", "Cf") for character in word)
    return is_symbol or re.fullmatch(r"(?::[a-z0-9_+-]+:)+", word) is not None


def _needs_markers(items: Sequence[str]) -> bool:
    """Return whether the markers say more than the positions, by which ballots and rankings number items anyway."""
    markers, texts = zip(*map(split_marker, items), strict=True)
    return bool(markers[0].isalpha()) or any(
        0 < int(number) <= index for index, text in enumerate(texts) for number in re.findall(r"\b[0-9]{1,2}\b", text)
    )


def strip_markers(items: Sequence[str], *, keep_markers: bool) -> tuple[str, ...]:
    """Remove the markers if every item has the same bullet, or if they count from 1 or from a."""
    matches = [match for item in items if (match := _MARKER.match(item))]
    if len(items) < 2 or len(matches) < len(items) or (keep_markers and _needs_markers(items)):
        return tuple(items)
    markers = [match[1] or match[2].lower() for match in matches]
    is_bulleted = markers[0] in _BULLETS and len(set(markers)) == 1
    is_numbered = markers in ([str(n + 1) for n in range(len(items))], [*ascii_lowercase[: len(items)]])
    return tuple(match.string[match.end() :] for match in matches) if is_bulleted or is_numbered else (*items,)
