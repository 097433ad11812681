"""Module."""

from __future__ import annotations

from bot.frozen import frozen


@frozen
class Damage:
    """The first entry that is not as it was written. `text`: only what a person wrote beside it."""

    seq: int
    text: bool = False
