"""Classification of the consensus designations that a facilitator can declare.

Full consensus, consensus, divergence and minority view are defined in the GNSO Working Group Guidelines,
section 3.6, rough consensus in RFC 2418, section 3.3, and unanimity and dissent in the W3C Process, section
5.2.1.
"""

from typing import Final

_ADOPTING: Final = ("consensus", "rough consensus", "full consensus", "unanimity", "adopted")
_REJECTING: Final = ("no consensus", "no rough consensus", "divergence", "minority view", "not adopted")


def is_adopting_designation(designation: str) -> bool | None:
    """Return whether a designation adopts the proposal, or None if it leaves that open, as "dissent" does."""
    if designation in _ADOPTING:
        return True
    return False if designation in _REJECTING else None
