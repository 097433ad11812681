"""What the words of declared outcomes mean."""

from __future__ import annotations

from typing import Final

_ADOPTS: Final = ("consensus", "rough consensus", "full consensus", "unanimity", "adopted")
_REJECTS: Final = ("no consensus", "no rough consensus", "divergence", "minority view", "not adopted")


def meaning(outcome: str) -> bool | None:
    """Whether an outcome adopts what was proposed. None: its word leaves that open, as "dissent" does."""
    return True if outcome in _ADOPTS else False if outcome in _REJECTS else None
