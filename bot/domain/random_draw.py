"""Publicly verifiable random selection (RFC 3797).

A numbered pool is published together with the sources of randomness: numbers that nobody can know or choose yet,
such as next week's lottery. Once the numbers are known, anyone can compute the same picks.

1. The numbers of a source are sorted, each is written with a period and without needless zeros, and the source
   ends with a slash. The key is all sources in their published order (section 4): `9319./2.5.8.10.12./`.
2. For i = 0, 1, 2 …, MD5(i, key, i) is a 128-bit number, with i as two bytes. Its remainder modulo the size of the
   remaining pool selects the next entry, which leaves the pool.

MD5 protects no secret here. It only mixes public numbers.
"""

from __future__ import annotations

import math
import re
from collections.abc import Iterable, Iterator, Sequence
from decimal import Decimal
from hashlib import md5
from typing import Final

from bot.errors import invalid_argument_error
from bot.frozen import frozen
from bot.i18n import Code, Text

MAX_POOL_SIZE: Final = 65_535
"""The limit that follows from counting the picks in two bytes."""

_MAX_SOURCE_LENGTH: Final = 2_000
"""In characters."""
_NUMBER: Final = re.compile(r"[0-9]{1,40}(\.[0-9]{0,40})?|\.[0-9]{1,40}")
_GROUPED_DIGITS: Final = re.compile(r"[0-9]{1,3}(,[0-9]{3})+")
"""Text such as `90,193,202`, which may be three numbers or one."""


@frozen
class DrawPick:
    """One row of the table in RFC 3797, section 6.

    `index` counts the picks from 1, `md5` is in upper-case hexadecimal, `divisor` is the size of the
    remaining pool, and `selected` is the chosen position in the original pool, from 1.
    """

    index: int
    md5: str
    divisor: int
    selected: int


def normalize_source_numbers(text: str) -> str:
    """Convert the numbers of one source to their canonical form (RFC 3797, section 4).

    Args:
        text: Numbers separated by spaces or commas, such as "2 5 12 8 10".

    Returns:
        The sorted numbers, such as `2.5.8.10.12./`.

    Raises:
        CommandError: The text is not a list of numbers, or is ambiguous. A wrong guess would change the draw.
    """
    excerpt = Code(text if len(text) <= 80 else f"{text[:80]}…")
    if _GROUPED_DIGITS.fullmatch(text.strip()):
        raise invalid_argument_error(
            "source",
            Text(
                "It is unclear whether {source} is one number or several. Enter a single number without"
                " commas, or separate the numbers with spaces.",
                source=excerpt,
            ),
        )
    values = text.replace(",", " ").split() if len(text) <= _MAX_SOURCE_LENGTH else []
    if not values or not all(map(_NUMBER.fullmatch, values)):
        raise invalid_argument_error(
            "source",
            Text(
                "The random draw cannot be based on {source}. Enter numbers, such as lottery results,"
                " separated by spaces.",
                source=excerpt,
            ),
        )
    return "".join(map(_format_number, sorted(map(Decimal, values)))) + "/"


def _format_number(value: Decimal) -> str:
    """Format a number with a period and without leading or trailing zeros: `42.`, `0.42`."""
    whole, _, fraction = f"{value:f}".partition(".")
    return f"{whole.lstrip('0') or '0'}.{fraction.rstrip('0')}"


def make_draw_key(sources: Iterable[str]) -> str:
    """Build the key of a draw.

    Args:
        sources: The numbers of each source, in the published order.

    Returns:
        The canonical sources, concatenated.

    Raises:
        CommandError: A source is invalid.
    """
    return "".join(map(normalize_source_numbers, sources))


def draw_picks(key: str, pool_size: int, count: int) -> tuple[DrawPick, ...]:
    """Select entries from a pool that is numbered from 1.

    Args:
        key: The result of `make_draw_key`.
        pool_size: The number of entries.
        count: How many to select.

    Returns:
        The picks, in the order drawn.

    Raises:
        ValueError: The pool is empty, larger than `MAX_POOL_SIZE`, or smaller than `count`.
    """
    if not (1 <= pool_size <= MAX_POOL_SIZE and 0 <= count <= pool_size):
        raise ValueError(f"{count} of {pool_size}")
    return tuple(_generate_picks(key.encode(), pool_size, count))


def _generate_picks(key: bytes, pool_size: int, count: int) -> Iterator[DrawPick]:
    remaining = list(range(1, pool_size + 1))
    for index in range(count):
        counter = index.to_bytes(2)
        digest = md5(counter + key + counter, usedforsecurity=False).digest()
        selected = remaining.pop(int.from_bytes(digest) % len(remaining))
        yield DrawPick(index + 1, digest.hex().upper(), len(remaining) + 1, selected)


def parse_pool(text: str) -> tuple[str, ...]:
    """Parse the names in a pool.

    Args:
        text: One name on each line. Empty lines are ignored.

    Returns:
        The names in order, with their whitespace normalised.

    Raises:
        CommandError: The pool is empty or too large, or a name is repeated and would have two chances.
    """
    lines: dict[str, int] = {}
    for number, line in enumerate(text.replace("\r\n", "\n").split("\n"), 1):
        name = " ".join(line.split())
        if name in lines:
            raise invalid_argument_error(
                "pool",
                Text(
                    "Line {line}: {name} already appears on line {first}. Make the two names distinct, or remove one.",
                    line=Code(str(number)),
                    name=name,
                    first=Code(str(lines[name])),
                ),
            )
        if name:
            lines[name] = number
    if not 1 <= len(lines) <= MAX_POOL_SIZE:
        raise invalid_argument_error(
            "pool",
            Text(
                "The pool for a random draw must contain between 1 and {maximum} names, one per line.",
                maximum=MAX_POOL_SIZE,
            ),
        )
    return tuple(lines)


def draw_random_order(sources: Sequence[str], pool_size: int) -> tuple[int, ...]:
    """Draw a whole pool into a random order.

    Args:
        sources: The numbers of each source, in the published order.
        pool_size: The number of entries.

    Returns:
        The numbers from 1 to `pool_size`, in the order drawn.

    Raises:
        CommandError: A source is invalid.
    """
    return tuple(pick.selected for pick in draw_picks(make_draw_key(sources), pool_size, pool_size))


def compute_required_entropy_bits(pool_size: int, count: int) -> int:
    """Compute the entropy that the sources of a draw should have (RFC 3797, section 3.3).

    Args:
        pool_size: The number of entries.
        count: How many are selected.

    Returns:
        The binary logarithm of the number of possible selections, rounded up.
    """
    return (math.comb(pool_size, count) - 1).bit_length()
