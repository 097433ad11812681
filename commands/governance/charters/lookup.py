"""The charters that come with Convenor: one small file each, named like the preset."""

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


def find(ctx: CommandContext[UnitOfWork], typed: str, is_key: bool) -> Charter:
    """A charter by its name, or by how only one begins: `ietf`."""
    wanted = typed.strip().casefold().replace(" ", "-").replace("_", "-")
    titled = (each for each in presets().values() if matches_text(typed, each.title))
    if found := presets().get(wanted) or next(titled, None):
        return found
    near = [presets()[name] for name in near_names(wanted)]
    begun = [each for each in near if each.preset.startswith(wanted)]
    if len(begun) == 1:
        return begun[0]
    if near:
        names = join_and(*map(rules_name, near))
        text = Text("I know no rules “{typed}”. Do you mean {near}?", typed=typed, near=names)
        if len(near) > 1:
            text = Text("This could mean {candidates}. Which one?", candidates=names)
        raise invalid_argument("preset", text, *((rules_name(each), each.preset) for each in near))
    names = join_and(*map(Code, presets()))
    raise not_found(Text("I know no rules “{typed}”. There are {names}.", typed=typed, names=names))


def suggest(ctx: CommandContext[UnitOfWork], typed: str, suits: SuggestionFilter) -> Sequence[Suggestion]:
    wanted = typed.strip().casefold()
    return [
        Suggestion(name, rules_name(each))
        for name, each in presets().items()
        if (wanted in name or wanted in each.title.casefold()) and suits(each)
    ]
