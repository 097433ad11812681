"""What are the items of a typed list? `Monday, Tuesday or Friday`, `- Tea - Coffee`, `[Red, Green]`, `yes/no`.

What `tokenizer.join_list` wrote, and what has a line for each item, is a list already: only the signs before the items
are removed.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import Final

from bot.frozen import frozen
from bot.moments.checks import CHINESE, is_date
from bot.parse.tokenizer import split_list
from bot.text.vocabulary import pattern

Items = tuple[str, ...]

_PLAIN: Final = r"[^\W\d]+(?:, [^\W\d]+)*"
_OR: Final = rf"\s+(?:{{or}}|vs\.?|versus)\s+|(?<={CHINESE}){{or}}(?={CHINESE})"
_AND: Final = r"\s+(?:{and}|&)\s+"
_LEAD: Final = r"^(?:(?::|=>?|[-–]+>|→|{either}|with (?:the )?(?:options|answers|choices):?)\s+)+"
"""What may come before a list, and is no part of it."""
_LED: Final = r"(?:{or}|{and}|&)\s+"
"""What may come before the last item, behind its comma."""
_SLASH: Final = r"\s+/\s+|(?<=[^\W\d])/(?=[^\W\d])"
_BULLETS: Final = "-–—•*·▪◦‣☐"
_MARK: Final = re.compile(rf"(?:([{_BULLETS}])|\(?([0-9]{{1,2}}|[A-Za-z])[.)])\s+")
"""Signs before an item: `-`, `1.`, `(b)`."""
_WRAPPED: Final = {"[": "]", "(": ")", "{": "}"}
_APOSTROPHES: Final = r"['‘’`]([^'‘’`]+)['’`]"
_COMMAS: Final = str.maketrans("，、،；؛", ",,,;;")
"""Of other scripts."""
_THOUSANDS: Final = r"(?<![\d,])\d{1,3}(?:,\d{3})+(?!,?\d)"
_IN_BRACKETS: Final = r"\(\w[^()]*\)"
"""`Blue (new, round)` is one item."""
_DECIMAL: Final = r"(?<![\d,])\d+,\d{1,2}(?!,?\d)"
_QUOTED: Final = r'(?:"([^"]*)"|“([^”]*)”|«([^»]*)»)\s*(?:[|,，、،;；؛/]|(?:{or}|{and})\b)*\s*'
_VEIL: Final = "\ue001"
"""Takes the place of a comma within a number or brackets."""


@frozen
class TypedList:
    """The items. `also`: another way to read them, so it has to be asked. Then `parts` is the piece that may be one
    item or several. It is empty if commas or semicolons may separate them."""

    items: Items
    also: Items = ()
    parts: str = ""


def read_list(text: str) -> TypedList:
    """The items of a list that somebody typed."""
    if re.fullmatch(_PLAIN, text):
        return TypedList(tuple(text.split(", ")))
    text = _unwrapped(pattern(_LEAD).sub("", text.strip().replace("\t", "\n")))  # Cells of a spreadsheet.
    if quoted := pattern(_QUOTED).findall(text) if not pattern(_QUOTED).sub("", text) else ():
        return TypedList(tuple(filter(None, (item.strip() for item in map("".join, quoted)))))
    if "|" in text or "\n" in text:
        return TypedList(_without_marks(split_list(text)))
    if marked := _split_at_marks(text):
        return TypedList(marked)
    text = re.sub(
        _IN_BRACKETS, lambda match: match[0].replace(",", _VEIL), text.translate(_COMMAS).rstrip(",; ")
    )
    text = _with_veils(text)
    if "," in text and ";" in text:
        return TypedList(_bare(_split(text, ",")), _bare(_split(text, ";")))
    sign = next((sign for sign in ",;" if sign in text), "")
    items = _split(text, sign) if sign else (text,)
    return _with_last_parted(items)


def _with_last_parted(items: Items) -> TypedList:
    """`Red, Green or Blue`: the last comma is a word."""
    if not items:
        return TypedList(())
    *first, last = items
    by_word = pattern(_OR).split(", ".join(items))
    if first and 1 < len(by_word) < len(items) + 1 and not pattern(_OR).search(last):
        # `Geneva, Switzerland or Rome, Italy`
        parted = next(part for part in by_word if "," in part)
        return TypedList(
            _bare([part for item in items for part in pattern(_OR).split(item)]), _bare(by_word), parted
        )
    if first and (led := pattern(_LED).match(last)):
        return TypedList(_bare((*first, last[led.end() :])))
    for word in (_OR, _AND, _SLASH):
        joint = pattern(word)
        if any(map(joint.search, first)) or (word is _SLASH and (first or "//" in last)):
            continue
        parts = tuple(part.strip() for part in joint.split(last))
        if len(parts) < 2 or not all(parts):
            continue
        several = _bare((*first, *parts))
        if word is not _AND or (first and "&" not in last and _are_alike(several)):
            return TypedList(several)
        return TypedList(several, _bare(items), last.replace(_VEIL, ","))  # `Pizza, Fish and chips`
    return TypedList(_bare(items))


def _are_alike(items: Items) -> bool:
    """Whether all begin with a capital, a figure or a sign, or all are days."""
    return not any(item[:1].islower() for item in items) or all(map(is_date, items))


def _split(text: str, sign: str) -> Items:
    return tuple(item for item in map(str.strip, text.split(sign)) if item)


def _unwrapped(text: str) -> str:
    """Without brackets around all of it, or with straight quotes in place of apostrophes."""
    if _WRAPPED.get(text[:1]) == text[-1:] and not set(text[1:-1]) & {text[0], text[-1]}:
        text = text[1:-1].strip()
    if text[:1] in ("'", "‘", "’", "`") and not re.sub(_APOSTROPHES, "", text).strip(" \n,;|/"):
        items = re.findall(_APOSTROPHES, text)
        return items[0] if len(items) == 1 else " | ".join(items)
    return text


def _split_at_marks(text: str) -> Items:
    """`1. Tea 2. Coffee`, `- Tea - Coffee`; empty where it is no such list."""
    first = _MARK.match(text)
    by_comma = re.split(r"[,;]\s*", text)
    if first is None or (len(by_comma) > 1 and all(map(_MARK.match, by_comma))):
        return ()
    marks = [
        mark
        for mark in _MARK.finditer(text)
        if (mark.start() == 0 or text[mark.start() - 1].isspace()) and mark[1] == first[1]
    ]
    ends = [*(mark.start() for mark in marks[1:]), len(text)]
    items = tuple(text[mark.start() : end].strip() for mark, end in zip(marks, ends, strict=True))
    bare = _bare(items)
    return bare if len(bare) > 1 and bare != items else ()


def _bare(items: Sequence[str]) -> Items:
    """As `_without_marks`, and without the mark that ends the whole question: `Red or Green?`."""
    bare = _without_marks([re.sub(r"\s+[-–—]+$", "", item.replace(_VEIL, ",")) for item in items])
    end = bare[-1][-1:] if len(bare) > 1 else ""
    if end in ("?", ".") and "".join(bare).count(end) == 1:
        bare = (*bare[:-1], bare[-1][:-1].strip())
    return tuple(filter(None, bare))


def _without_marks(items: Sequence[str]) -> Items:
    marks = [mark for item in items if (mark := _MARK.match(item))]
    signs = [mark[1] or mark[2].lower() for mark in marks]
    if len(items) < 2 or len(marks) < len(items) or not _in_order(signs):
        return tuple(items)
    return tuple(filter(None, (item[mark.end() :].strip() for item, mark in zip(items, marks, strict=True))))


def _in_order(marks: Sequence[str]) -> bool:
    """Whether they are all the same, or count from one or from a."""
    places = range(len(marks))
    counted = [str(place + 1) for place in places], [chr(ord("a") + place) for place in places]
    return (marks[0] in _BULLETS and len(set(marks)) == 1) or [*marks] in counted


def _with_veils(text: str) -> str:
    """Hides the commas within numbers where something else parts the items: `1,000, 2,500`, `3 €, 3,5 €`."""
    rest = re.sub(_DECIMAL, "", re.sub(_THOUSANDS, "", text))
    several = len(re.findall(_THOUSANDS, text)) > 1
    if not (several or re.search(r"[,;]", rest) or pattern(_OR).search(rest) or pattern(_AND).search(rest)):
        return text
    veiled = re.sub(_THOUSANDS, lambda match: match[0].replace(",", _VEIL), text)
    parts = pattern(rf",\s|;|{_OR}|{_AND}").split(veiled)
    decimals = [part for part in parts if re.search(_DECIMAL, part)]
    if len(decimals) == len(parts) or not any(re.fullmatch(r"[\d\s,]+", part) for part in decimals):
        return re.sub(_DECIMAL, lambda match: match[0].replace(",", _VEIL), veiled)
    return veiled
