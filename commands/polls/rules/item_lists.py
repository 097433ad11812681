"""A text in parts: how it is read from a list, from whole paragraphs or from a pasted table, and how people name some
of its parts: `2, 5, 12 to 15`."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from enum import StrEnum
from typing import Final

from bot.frozen import frozen
from bot.models.arguments import split_list
from bot.parse.lists import parse_list

MOST: Final = 100
"""Parts of one text."""
LONGEST_TITLE, LONGEST_TEXT = 200, 4000
"""Characters. What a title has no room for stands in the text."""

_NUMBER: Final = r"[0-9]{1,3}(?:\.[0-9]{1,3}){0,3}"
_BULLET: Final = re.compile(r"^[-*•–]\s+")
_CERTAIN: Final = re.compile(
    rf"(?:[^\W\d]+\.?\s+|#|§\s*)?({_NUMBER})(?:\s*[.):](?!\d)|\s+[-–—](?=\s)|$)\s*(.*)", re.DOTALL
)
"""`5. Access`, `Recommendation 5: Access`, `5 – Access`, `AgendaItem 5`."""
_DOTTED: Final = re.compile(r"([0-9]{1,3}(?:\.[0-9]{1,3}){1,3})\s+(.+)", re.DOTALL)
"""`35.2 Access`."""
_BARE: Final = re.compile(rf"({_NUMBER})\s+(.+)", re.DOTALL)
"""`5 Access`, and `2 chairs`: it depends on the others."""
_RULE: Final = re.compile(r"[\s|:+=-]*")
"""The line below the head of a table."""


@frozen
class PartText:
    number: str
    """As the text has it: "35.2"."""
    title: str
    text: str = ""


class PartsFault(StrEnum):
    FEW = "few"
    MANY = "many"
    TWICE = "twice"
    LONG = "long"


class BadParts(ValueError):
    """`about`: the number of the part, or how many there are."""

    def __init__(self, fault: PartsFault, about: str) -> None:
        super().__init__(fault, about)
        self.fault, self.about = fault, about


def read_parts(typed: str) -> tuple[PartText, ...]:
    """The parts, each with its own number, or else 1, 2, 3. Raises BadParts."""
    parts = _numbered([item for item in _items(typed) if item.strip()])
    if not 1 < len(parts) <= MOST:
        raise BadParts(PartsFault.MANY if parts[1:] else PartsFault.FEW, str(len(parts)))
    number, times = Counter(part.number for part in parts).most_common(1)[0]
    if times > 1:
        raise BadParts(PartsFault.TWICE, number)
    if long := next((part for part in parts if len(part.text) > LONGEST_TEXT), None):
        raise BadParts(PartsFault.LONG, long.number)
    return parts


def _items(typed: str) -> Sequence[str]:
    """What may be a part: a row of a table, a paragraph, a line, or an item of a list in one line."""
    lines = [line.strip() for line in typed.strip().splitlines()]
    if len(lines) < 2:
        return split_list(typed) if "|" in typed else parse_list(typed)  # Bars keep their numbers.
    if all("\t" in line or line.startswith("|") for line in lines if line):
        return _rows([line for line in lines if not _RULE.fullmatch(line)])
    return re.split(r"\n\s*\n", "\n".join(lines)) if "" in lines else lines


def _rows(lines: Sequence[str]) -> Sequence[str]:
    """The rows of a pasted table, without its head. The number and the title come first, and below them the other
    cells."""
    rows = [[cell.strip() for cell in re.split(r"\t|\|", line.strip("|"))] for line in lines]
    numbered = [bool(re.fullmatch(_NUMBER, row[0].rstrip("."))) for row in rows]
    if len(rows) > 1 and not numbered[0] and all(numbered[1:]):
        rows = rows[1:]
    joined = (
        (f"{row[0].rstrip('.')}. {row[1]}", *row[2:]) if any(numbered) and row[1:] else row for row in rows
    )
    return ["\n".join(filter(None, cells)) for cells in joined]


def _numbered(items: Sequence[str]) -> tuple[PartText, ...]:
    """Where the first one has a number, what has none goes on with the part above it."""
    found = [_CERTAIN.fullmatch(item) or _DOTTED.fullmatch(item) for item in items]
    if not found or found[0] is None:
        found = [_BARE.fullmatch(item) for item in items]
        numbers = [_order(match[1]) for match in found if match]
        if len(numbers) < len(items) or numbers != sorted(numbers):  # `3 chairs, 2 tables`
            return tuple(part_from(str(place), _BULLET.sub("", item)) for place, item in enumerate(items, 1))
    texts: list[tuple[str, str]] = []
    for item, match in zip(items, found, strict=True):
        if match:
            texts.append((".".join(map(str, _order(match[1]))), match[2] or item))
        else:
            number, above = texts.pop()
            texts.append((number, f"{above}\n{item}"))
    return tuple(part_from(*each) for each in texts)


def _order(number: str) -> tuple[int, ...]:
    return tuple(map(int, number.split(".")))


def part_from(number: str, item: str) -> PartText:
    title, _, text = item.strip().partition("\n")
    if len(title) > LONGEST_TITLE:
        title, text = f"{title[: LONGEST_TITLE - 1].rstrip()}…", item.strip()
    return PartText(number, title.strip(), text.strip())


# Some of them

OTHERS: Final = frozenset(
    (
        "all others",
        "others",
        "all other",
        "the others",
        "rest",
        "the rest",
        "tous les autres",
        "autres",
        "les autres",
    )
)


def means_others(typed: str) -> bool:
    """Whether it means all parts that are named nowhere else. So does nothing."""
    return not typed.strip() or typed.strip().casefold() in OTHERS


_RANGE: Final = re.compile(rf"({_NUMBER})(?:\s*(?:to|-|–|—|\.\.|through|à|a|al)\s*({_NUMBER}))?")


class UnknownPart(ValueError):
    """`args[0]` is what names no part."""


def read_numbers(typed: str, known: Sequence[str]) -> tuple[str, ...]:
    """`2, 5, 12 to 15` and `5 and 7`, in the order of the text. Raises UnknownPart."""
    named: set[str] = set()
    rest = re.sub(r"(?i)\bp-[0-9]+\.", "", typed)
    for item in filter(
        None, (each.strip(" .") for each in re.split(r"[,;|\n&]|\band\b|\bet\b|\by\b|\be\b", rest))
    ):
        for word in [item] if _RANGE.fullmatch(item) else item.split():  # `2 5 7`
            match = _RANGE.fullmatch(word)
            ends = [end for end in match.groups() if end] if match else []
            if not ends or not {*ends} <= {*known}:
                raise UnknownPart(word)
            first, last = known.index(ends[0]), known.index(ends[-1])
            if last < first:
                raise UnknownPart(word)
            named.update(known[first : last + 1])
    return tuple(number for number in known if number in named)


def write_numbers(numbers: Sequence[str], known: Sequence[str]) -> tuple[str, ...]:
    """The same, as short as it can be read: ("2", "5", "12–15")."""
    runs: list[list[str]] = []
    for number in numbers:
        if runs and known.index(runs[-1][-1]) + 1 == known.index(number):
            runs[-1].append(number)
        else:
            runs.append([number])
    return tuple(text for run in runs for text in ((f"{run[0]}–{run[-1]}",) if len(run) > 2 else run))


def read_by_number(typed: str, known: Sequence[str], meant: Callable[[str], str]) -> Mapping[str, str]:
    """What is said of each part: `yes 1 to 4, no 5`, `1, 2 yes`, `5=no`, `no=5, 7 | yes=1`. `meant` reads one answer,
    and raises ValueError. So does this for a text that says something else. Raises UnknownPart."""
    said: dict[str, str] = {}
    answer, waiting = "", list[str]()
    for item in filter(None, map(str.strip, re.split(r"[,;|\n]", typed))):
        left, sign, right = _parted(item)
        if not sign and _RANGE.fullmatch(item):  # It goes on: `no 5, 7`, or waits: `1, 2 yes`.
            said |= dict.fromkeys(read_numbers(item, known), answer) if answer else {}
            waiting += [] if answer else [item]
        elif not sign:
            raise ValueError(item)
        elif _RANGE.fullmatch(left):
            said |= dict.fromkeys(read_numbers(", ".join((*waiting, left)), known), meant(right))
            answer, waiting = "", []
        else:
            answer = meant(left)
            said |= dict.fromkeys(read_numbers(right, known), answer)
    if waiting or not said:
        raise ValueError(typed)
    return said


def _parted(item: str) -> tuple[str, str, str]:
    """An answer and its numbers, in either order."""
    if sign := next((sign for sign in "=:" if sign in item), ""):
        left, _, right = item.partition(sign)
        return left.strip(), sign, right.strip()
    if match := re.fullmatch(r"([^\d]+?)\s+([0-9].*)", item) or re.fullmatch(
        r"([0-9].*?)\s+([^\W\d][^\d]*)", item
    ):
        return match[1], " ", match[2]
    return item, "", ""


def to_all(typed: str) -> str:
    """`yes to all` and `all yes` as `yes`."""
    return re.sub(r"(?i)^all\s+|(?:\s+(?:to|on|for))?\s+all(?:\s+parts)?$", "", typed.strip())
