"""The charters that come with Convenor: one small file each, named like the preset."""

from __future__ import annotations

import tomllib
from difflib import get_close_matches
from functools import lru_cache
from pathlib import Path
from types import MappingProxyType
from typing import TYPE_CHECKING

from bot.models.charters import Charter, InvalidCharterError, read

if TYPE_CHECKING:
    from collections.abc import Mapping

FOLDER = Path(__file__).parent / "presets"
OURS = ("majority", "consent", "balanced")
"""Our own, which are listed first."""


def load(file: Path) -> Charter:
    """One preset. Raises InvalidCharterError, which names the file and the key."""
    try:
        data = tomllib.loads(file.read_text(encoding="utf-8"))
    except tomllib.TOMLDecodeError as wrong:
        raise InvalidCharterError(file.name, "", str(wrong)) from None
    if "preset" in data:
        raise InvalidCharterError(file.name, "preset", "is the name of the file")
    return read({"preset": file.stem, **data}, file.name)


@lru_cache(maxsize=1)
def presets() -> Mapping[str, Charter]:
    """All of them by name, our own first."""
    others = sorted({file.stem for file in FOLDER.glob("*.toml")} - {*OURS})
    return MappingProxyType({name: load(FOLDER / f"{name}.toml") for name in (*OURS, *others)})


def near_names(typed: str) -> list[str]:
    """The presets that somebody may have meant: those with these letters in their name, else the most alike."""
    return [name for name in presets() if len(typed) > 1 and typed in name] or get_close_matches(
        typed, presets()
    )
