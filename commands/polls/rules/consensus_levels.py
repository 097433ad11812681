"""Classification of the consensus designations that a facilitator can declare.

Full consensus, consensus, divergence and minority view are defined in the GNSO Working Group Guidelines,
section 3.6, rough consensus in RFC 2418, section 3.3, and unanimity and dissent in the W3C Process, section
5.2.1.
"""

from __future__ import annotations

from typing import Final

_ADOPTS: Final = ("consensus", "rough consensus", "full consensus", "unanimity", "adopted")
_REJECTS: Final = ("no consensus", "no rough consensus", "divergence", "minority view", "not adopted")


def meaning(outcome: str) -> bool | None:
    """Return whether a designation adopts the proposal, or None if it leaves that open, as "dissent" does."""
    if outcome in _ADOPTS:
        return True
    return False if outcome in _REJECTS else None
