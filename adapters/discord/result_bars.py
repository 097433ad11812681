"""Bars for results, as small pictures of our own. They have no letters, so they suit every language.

The name of a picture says what is on it: "bar-3-1-0.png" has three parts of blue and one of amber.
"""

from __future__ import annotations

import struct
import zlib
from collections.abc import Iterable, Sequence
from functools import lru_cache
from typing import Final

WIDTH, HEIGHT, GAP = 560, 8, 4
"""Points of a picture, and between two colours."""
_COLOURS: Final = (0x0072B2, 0xE69F00, 0x80848E, 0x009E73, 0xD55E00, 0x56B4E9, 0xCC79A7, 0xF0E442)
"""Yes, no and abstained, then others. People who are colour-blind can tell them apart."""
MOST: Final = len(_COLOURS)
"""Parts of a bar."""


def name_of(numbers: Iterable[int]) -> str:
    return f"bar-{'-'.join(map(str, numbers))}.png"


@lru_cache(maxsize=256)
def drawn(name: str) -> bytes:
    """The picture of this name, as PNG."""
    numbers = [int(number) for number in name.removeprefix("bar-").removesuffix(".png").split("-")]
    line = b"\0" + _line(numbers)
    palette = b"".join(colour.to_bytes(3, "big") for colour in (0, *_COLOURS))
    parts = (
        (b"IHDR", struct.pack(">IIBBBBB", WIDTH, HEIGHT, 8, 3, 0, 0, 0)),
        (b"PLTE", palette),
        (b"tRNS", b"\0"),  # What stands between two colours is clear.
        (b"IDAT", zlib.compress(line * HEIGHT, 9)),
        (b"IEND", b""),
    )
    return b"\x89PNG\r\n\x1a\n" + b"".join(_part(kind, data) for kind, data in parts)


def _line(numbers: Sequence[int]) -> bytes:
    """One line of points, by the number of their colour."""
    shown = [(colour, number) for colour, number in enumerate(numbers, 1) if number]
    room, total = WIDTH - GAP * (len(shown) - 1), sum(numbers)
    made, before = bytearray(), 0
    for colour, number in shown:
        until = before + number
        made += bytes([colour]) * (room * until // total - room * before // total) + bytes(GAP)
        before = until
    return bytes(made[:WIDTH]).ljust(WIDTH, b"\0")


def _part(kind: bytes, data: bytes) -> bytes:
    return struct.pack(">I", len(data)) + kind + data + struct.pack(">I", zlib.crc32(kind + data))
