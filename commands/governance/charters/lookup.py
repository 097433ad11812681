"""Loading, finding and suggesting charter presets, each of which is a TOML file named after it."""

from __future__ import annotations

import tomllib
from collections.abc import Sequence
from difflib import get_close_matches
from functools import lru_cache
from pathlib import Path
from types import MappingProxyType
from typing import TYPE_CHECKING

from bot.errors import invalid_argument, not_found
from bot.framework.context import CommandContext
from bot.framework.feature import SuggestionFilter
from bot.i18n import Code, Text, join_and
from bot.i18n.input_words import matches_text
from bot.models.charters import Charter, InvalidCharterError, read
from bot.models.interactions import Suggestion
from bot.rendering.phrases import rules_name
from storage.session import UnitOfWork

if TYPE_CHECKING:
    from collections.abc import Mapping

FOLDER = Path(__file__).parent / "presets"
OURS = ("majority", "consent", "balanced")
"""Presets that are not based on an organisation's published rules. They are listed first."""


def load(file: Path) -> Charter:
    """Load a preset from a TOML file.

    Raises:
        InvalidCharterError: The file is invalid. The error names the file and the key.
    """
    try:
        data = tomllib.loads(file.read_text(encoding="utf-8"))
    except tomllib.TOMLDecodeError as error:
        raise InvalidCharterError(file.name, "", str(error)) from None
    if "preset" in data:
        raise InvalidCharterError(file.name, "preset", "is the name of the file")
    return read({"preset": file.stem, **data}, file.name)


@lru_cache(maxsize=1)
def presets() -> Mapping[str, Charter]:
    """Return all presets by name, generic ones first. The files are read only once."""
    others = sorted({file.stem for file in FOLDER.glob("*.toml")} - {*OURS})
    return MappingProxyType({name: load(FOLDER / f"{name}.toml") for name in (*OURS, *others)})


def near_names(typed: str) -> list[str]:
    """List the preset names that contain the input or, if there are none, that resemble it."""
    return [name for name in presets() if len(typed) > 1 and typed in name] or get_close_matches(
        typed, presets()
    )


def find(ctx: CommandContext[UnitOfWork], typed: str, is_key: bool) -> Charter:
    """Return the preset with the given name, title or unique name prefix, such as `ietf`.

    Raises:
        CommandError: There is no unique match. The message suggests presets.
    """
    query = typed.strip().casefold().replace(" ", "-").replace("_", "-")
    titled = (preset for preset in presets().values() if matches_text(typed, preset.title))
    if match := presets().get(query) or next(titled, None):
        return match
    similar = [presets()[name] for name in near_names(query)]
    prefixed = [preset for preset in similar if preset.preset.startswith(query)]
    if len(prefixed) == 1:
        return prefixed[0]
    if similar:
        names = join_and(*map(rules_name, similar))
        text = Text("I know no rules “{typed}”. Do you mean {near}?", typed=typed, near=names)
        if len(similar) > 1:
            text = Text("This could mean {candidates}. Which one?", candidates=names)
        raise invalid_argument("preset", text, *((rules_name(preset), preset.preset) for preset in similar))
    names = join_and(*map(Code, presets()))
    raise not_found(Text("I know no rules “{typed}”. There are {names}.", typed=typed, names=names))


def suggest(ctx: CommandContext[UnitOfWork], typed: str, suits: SuggestionFilter) -> Sequence[Suggestion]:
    """Suggest the presets whose name or title contains the input."""
    query = typed.strip().casefold()
    return [
        Suggestion(name, rules_name(preset))
        for name, preset in presets().items()
        if (query in name or query in preset.title.casefold()) and suits(preset)
    ]
