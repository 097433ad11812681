"""How a list of stakeholder groups may change, and which addresses a group can have on the web."""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Callable, Sequence
from typing import Final

from bot.frozen import frozen
from bot.i18n import Code, LazyText, Plural, Text
from bot.i18n.input_words import keyword_set
from storage.groups.groups import StakeholderGroup

_NONE: Final = keyword_set("none no")
"""Typed for a list without any."""


@frozen
class Placed:
    """A stakeholder group as it shall stand, in the order of the list. `old` None: a new one."""

    old: StakeholderGroup | None
    name: str


@frozen
class Plan:
    """What a new list of stakeholder groups changes, and all that is wrong with it."""

    placed: tuple[Placed, ...]
    dropped: tuple[StakeholderGroup, ...]
    faults: tuple[LazyText, ...]


def plan(
    standing: Sequence[StakeholderGroup], wanted: Sequence[str], fold: Callable[[str], str], most: int
) -> Plan:
    """The list `wanted` in place of what stands; `old > new` renames. Nobody loses their place by a new list: a
    stakeholder group with seats is never dropped. `fold` makes names comparable; `most` are the letters of one."""
    if len(wanted) == 1 and fold(wanted[0]) in _NONE:
        wanted = ()
    known = {each.folded: each for each in standing}
    placed: dict[str, Placed] = {}
    faults: list[LazyText] = []
    for item in wanted:
        before, arrow, after = (part.strip() for part in item.partition(">"))
        name, old = after if arrow else before, known.get(fold(before))
        if why := _unfit(item, name if fold(name) else "", old, known.get(fold(name)), most):
            faults.append(why)
        elif fold(name) in placed:
            faults.append(Text("“{name}” is in the list twice.", name=name))
        else:
            placed[fold(name)] = Placed(old, name)
    kept = {each.old.id for each in placed.values() if each.old}
    dropped = tuple(each for each in standing if not each.closed and each.id not in kept)
    return Plan(
        tuple(placed.values()), dropped, tuple(faults or (_occupied(each) for each in dropped if each.seats))
    )


def _unfit(
    item: str, name: str, old: StakeholderGroup | None, taken: StakeholderGroup | None, most: int
) -> Text | None:
    """Why an item of the list cannot be. It gives `name` to the `old` one, or to a new one; `taken` has it now."""
    if not name or ">" in name:
        example = Code(Text("old name > new name"))
        return Text("“{item}” is no name. To rename one write {example}.", item=item, example=example)
    if len(name) > most:
        return Text("“{name}” is too long: at most {most} characters.", name=name, most=most)
    if ">" in item and old is None:
        return Text("There is no stakeholder group “{name}” to rename.", name=item.partition(">")[0].strip())
    if taken is not None and taken != old:
        return Text("There is a stakeholder group “{name}” already.", name=taken.name)
    return None


def _occupied(standing: StakeholderGroup) -> LazyText:
    return Plural(
        "{n} person sits for “{name}”: keep it in the list, or rename it with {rename}.",
        "{n} people sit for “{name}”: keep it in the list, or rename it with {rename}.",
        n=standing.seats,
        name=standing.name,
        rename=Code(Text("{old} > new name", old=standing.name)),
    )


_RESERVED = frozenset(
    (
        "api",
        "in",
        "inbox",
        "do",
        "ask",
        "said",
        "start",
        "healthz",
        "readyz",
        "metrics",
        "slack",
        "discord",
        "play",
        "static",
        "help",
        "robots",
        "icon",
        "convenor",
    )
)
_ADDRESS = r"[a-z0-9](?:[a-z0-9-]{0,38}[a-z0-9])"


def address_of(name: str) -> str:
    """The address on the web that a name suggests: "harmattan-wg"."""
    plain = unicodedata.normalize("NFKD", name.casefold())
    letters = "".join(
        letter if letter.isascii() and letter.isalnum() else " "
        for letter in plain
        if letter.isprintable() and not unicodedata.combining(letter)
    )
    return "-".join(letters.split())[:40].strip("-")


def is_address(typed: str) -> bool:
    """Whether a group can have this address."""
    return re.fullmatch(_ADDRESS, typed) is not None and typed not in _RESERVED
