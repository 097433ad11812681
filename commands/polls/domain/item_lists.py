"""Parsing of a multipart poll's items, and of references to them such as `2, 5, 12 to 15`.

Items can be entered as a list, as paragraphs or as a pasted table.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from enum import StrEnum
from typing import Final

from bot.contracts.arguments import split_list
from bot.frozen import frozen
from bot.parse.lists import parse_list

MAX_ITEMS: Final = 100
"""The most items in one multipart poll."""
MAX_ITEM_TITLE_LENGTH: Final = 200
"""In characters. A longer title is truncated and kept in full in the item's text."""
MAX_BACKGROUND_LENGTH: Final = 20_000
"""The characters in the text of a proposal or of one item."""
"""In characters."""

_NUMBER: Final = r"[0-9]{1,3}(?:\.[0-9]{1,3}){0,3}"
_BULLET: Final = re.compile(r"^[-*•–]\s+")
_NUMBERED: Final = re.compile(
    rf"(?:[^\W\d]+\.?\s+|#|§\s*)?({_NUMBER})(?:\s*[.):](?!\d)|\s+[-–—](?=\s)|$)\s*(.*)", re.DOTALL
)
"""`5. Access`, `Recommendation 5: Access`, `5 – Access`, `Topic 5`."""
_DOTTED: Final = re.compile(r"([0-9]{1,3}(?:\.[0-9]{1,3}){1,3})\s+(.+)", re.DOTALL)
"""`35.2 Access`."""
_BARE: Final = re.compile(rf"({_NUMBER})\s+(.+)", re.DOTALL)
"""`5 Access`, but also `2 chairs`, so the other entries decide whether it is an item number."""
_TABLE_RULE: Final = re.compile(r"[\s|:+=-]*")
"""The separator line below a table's header."""


@frozen
class ItemText:
    """The number, title and body of one item in a multipart poll."""

    number: str
    """The number as written in the source text, such as "35.2"."""
    title: str
    text: str = ""


class ItemListErrorCode(StrEnum):
    """The reason why a list of items is invalid."""

    TOO_FEW = "too_few"
    TOO_MANY = "too_many"
    DUPLICATE_NUMBER = "duplicate_number"
    TOO_LONG = "too_long"


class InvalidItemListError(ValueError):
    """An invalid list of items. `item_number_or_count` is the offending item's number, or the number of items."""

    def __init__(self, code: ItemListErrorCode, detail: str) -> None:
        super().__init__(code, detail)
        self.code = code
        self.item_number_or_count = detail


def parse_poll_items(text: str) -> tuple[ItemText, ...]:
    """Parse a list, paragraphs or a table into items, keeping their numbers or numbering them from 1.

    Raises:
        InvalidItemListError: There are too few or too many items, a number repeats, or an item is too long.
    """
    items = _number_items([entry for entry in _split_entries(text) if entry.strip()])
    if not 1 < len(items) <= MAX_ITEMS:
        raise InvalidItemListError(
            ItemListErrorCode.TOO_MANY if items[1:] else ItemListErrorCode.TOO_FEW, str(len(items))
        )
    number, occurrences = Counter(item.number for item in items).most_common(1)[0]
    if occurrences > 1:
        raise InvalidItemListError(ItemListErrorCode.DUPLICATE_NUMBER, number)
    if oversized := next((item for item in items if len(item.text) > MAX_BACKGROUND_LENGTH), None):
        raise InvalidItemListError(ItemListErrorCode.TOO_LONG, oversized.number)
    return items


def _split_entries(text: str) -> Sequence[str]:
    """Split the text into table rows, paragraphs, lines or the entries of a one-line list."""
    lines = [line.strip() for line in text.strip().splitlines()]
    if len(lines) < 2:
        return split_list(text) if "|" in text else parse_list(text)  # Splitting at `|` keeps the numbers.
    if all("\t" in line or line.startswith("|") for line in lines if line):
        return _parse_table([line for line in lines if not _TABLE_RULE.fullmatch(line)])
    return re.split(r"\n\s*\n", "\n".join(lines)) if "" in lines else lines


def _parse_table(lines: Sequence[str]) -> Sequence[str]:
    """Convert each table row, except the header, to its number and title with the other cells on later lines."""
    rows = [[cell.strip() for cell in re.split(r"\t|\|", line.strip("|"))] for line in lines]
    numbered = [bool(re.fullmatch(_NUMBER, row[0].rstrip("."))) for row in rows]
    if len(rows) > 1 and not numbered[0] and all(numbered[1:]):
        rows = rows[1:]
    joined = ((f"{row[0].rstrip('.')}. {row[1]}", *row[2:]) if any(numbered) and row[1:] else row for row in rows)
    return ["\n".join(filter(None, cells)) for cells in joined]


def _number_items(items: Sequence[str]) -> tuple[ItemText, ...]:
    """Assign item numbers. If the first entry is numbered, an unnumbered entry continues the previous item."""
    matches = [_NUMBERED.fullmatch(item) or _DOTTED.fullmatch(item) for item in items]
    if not matches or matches[0] is None:
        matches = [_BARE.fullmatch(item) for item in items]
        numbers = [_parse_number(match[1]) for match in matches if match]
        if len(numbers) < len(items) or numbers != sorted(numbers):  # `3 chairs, 2 tables`
            return tuple(make_item_text(str(position), _BULLET.sub("", item)) for position, item in enumerate(items, 1))
    texts: list[tuple[str, str]] = []
    for item, match in zip(items, matches, strict=True):
        if match:
            texts.append((".".join(map(str, _parse_number(match[1]))), match[2] or item))
        else:
            number, above = texts.pop()
            texts.append((number, f"{above}\n{item}"))
    return tuple(make_item_text(*entry) for entry in texts)


def _parse_number(number: str) -> tuple[int, ...]:
    return tuple(map(int, number.split(".")))


def make_item_text(number: str, content: str) -> ItemText:
    """Build an item whose title is the first line of `content`, and whose text is the rest.

    A title that is too long is truncated, and the text then holds all of `content`.
    """
    title, _, text = content.strip().partition("\n")
    if len(title) > MAX_ITEM_TITLE_LENGTH:
        title = f"{title[: MAX_ITEM_TITLE_LENGTH - 1].rstrip()}…"
        text = content.strip()
    return ItemText(number, title.strip(), text.strip())


# References to items

_REMAINING_ITEMS_KEYWORDS: Final = frozenset(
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


def refers_to_remaining_items(text: str) -> bool:
    """Return whether the text is blank or, like "all others", refers to every item not named elsewhere."""
    return not text.strip() or text.strip().casefold() in _REMAINING_ITEMS_KEYWORDS


_RANGE: Final = re.compile(rf"({_NUMBER})(?:\s*(?:to|-|–|—|\.\.|through|à|a|al)\s*({_NUMBER}))?")


class UnknownItemError(ValueError):
    """A reference to an item that does not exist. `args[0]` is the offending text."""


def parse_item_numbers(text: str, item_numbers: Sequence[str]) -> tuple[str, ...]:
    """Parse references such as `2, 5, 12 to 15` or `5 and 7` into item numbers, in the poll's order.

    Raises:
        UnknownItemError: A reference is not in `item_numbers`, or a range runs backwards.
    """
    selected: set[str] = set()
    cleaned = re.sub(r"(?i)\bp-[0-9]+\.", "", text)
    for item in filter(
        None, (piece.strip(" .") for piece in re.split(r"[,;|\n&]|\band\b|\bet\b|\by\b|\be\b", cleaned))
    ):
        words = [item] if _RANGE.fullmatch(item) else item.split()  # `2 5 7`
        for word in words:
            match = _RANGE.fullmatch(word)
            if match is None:
                raise UnknownItemError(word)
            ends = [end for end in match.groups() if end]
            if not ends or not {*ends} <= {*item_numbers}:
                raise UnknownItemError(word)
            first = item_numbers.index(ends[0])
            last = item_numbers.index(ends[-1])
            if last < first:
                raise UnknownItemError(word)
            selected.update(item_numbers[first : last + 1])
    return tuple(number for number in item_numbers if number in selected)


def format_item_ranges(numbers: Sequence[str], item_numbers: Sequence[str]) -> tuple[str, ...]:
    """Abbreviate runs of three or more consecutive item numbers as ranges: ("2", "5", "12–15")."""
    runs: list[list[str]] = []
    for number in numbers:
        if runs and item_numbers.index(runs[-1][-1]) + 1 == item_numbers.index(number):
            runs[-1].append(number)
        else:
            runs.append([number])
    texts: list[str] = []
    for run in runs:
        if len(run) > 2:
            texts.append(f"{run[0]}–{run[-1]}")
        else:
            texts.extend(run)
    return tuple(texts)


def parse_item_choices(text: str, item_numbers: Sequence[str], parse_choice: Callable[[str], str]) -> Mapping[str, str]:
    """Parse text such as `yes 1 to 4, no 5`, `1, 2 yes` or `no=5, 7 | yes=1` into a choice per item number.

    `parse_choice` converts a single choice and may raise `ValueError`.

    Raises:
        UnknownItemError: A reference is not in `item_numbers`.
        ValueError: The text does not pair choices with item numbers.
    """
    choices: dict[str, str] = {}
    choice = ""
    pending = list[str]()
    for clause in filter(None, map(str.strip, re.split(r"[,;|\n]", text))):
        left, separator, right = _split_clause(clause)
        if not separator and _RANGE.fullmatch(clause):
            # A bare number continues `no 5, 7` or begins `1, 2 yes`.
            if choice:
                choices |= dict.fromkeys(parse_item_numbers(clause, item_numbers), choice)
            else:
                pending.append(clause)
        elif not separator:
            raise ValueError(clause)
        elif _RANGE.fullmatch(left):
            choices |= dict.fromkeys(parse_item_numbers(", ".join((*pending, left)), item_numbers), parse_choice(right))
            choice = ""
            pending = []
        else:
            choice = parse_choice(left)
            choices |= dict.fromkeys(parse_item_numbers(right, item_numbers), choice)
    if pending or not choices:
        raise ValueError(text)
    return choices


def _split_clause(clause: str) -> tuple[str, str, str]:
    """Split a clause at the boundary between its choice and its numbers, which may come in either order."""
    if separator := next((separator for separator in "=:" if separator in clause), ""):
        left, _, right = clause.partition(separator)
        return left.strip(), separator, right.strip()
    if match := re.fullmatch(r"([^\d]+?)\s+([0-9].*)", clause) or re.fullmatch(r"([0-9].*?)\s+([^\W\d][^\d]*)", clause):
        return match[1], " ", match[2]
    return clause, "", ""


def strip_word_all_from_vote(text: str) -> str:
    """Reduce `yes to all` or `all yes` to `yes`."""
    return re.sub(r"(?i)^all\s+|(?:\s+(?:to|on|for))?\s+all(?:\s+parts)?$", "", text.strip())
