"""Module."""

from __future__ import annotations

from collections.abc import Sequence

from storage.rotation.rotations import Rotation, numbers


def apply_affiliation_limit(rota: Rotation, drawn: Sequence[int]) -> list[int]:
    """Who is one too many of an organisation comes after all others (RFC 8713, section 4.17)."""
    late: set[int] = set()
    for together in map(numbers, split_lines(rota.draw_together)):
        late.update([number for number in drawn if number in together][rota.draw_limit :])
    return sorted(drawn, key=lambda number: number in late)


def split_lines(stored: str) -> tuple[str, ...]:
    return tuple(stored.split("\n")) if stored else ()
