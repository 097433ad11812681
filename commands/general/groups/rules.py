"""Rules for changing a group's stakeholder groups, and for the address of its web page."""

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
"""Input that means an empty list."""


@frozen
class Placed:
    """A stakeholder group as it will be after a change."""

    old: StakeholderGroup | None
    """The stored stakeholder group, or None if it is new."""
    name: str


@frozen
class Plan:
    """The changes that a new list of stakeholder groups implies, and any validation errors."""

    placed: tuple[Placed, ...]
    """The stakeholder groups after the change, in order."""
    dropped: tuple[StakeholderGroup, ...]
    faults: tuple[LazyText, ...]


def plan(
    standing: Sequence[StakeholderGroup], wanted: Sequence[str], fold: Callable[[str], str], most: int
) -> Plan:
    """Compare a new list of stakeholder groups with the current one.

    Removing a stakeholder group that has members is an error, so that nobody loses their membership.

    Args:
        current: The stored stakeholder groups, including closed ones.
        wanted: The new names in order. An item "old > new" renames a stakeholder group.
        normalize: Makes names comparable.
        max_length: The longest allowed name, in characters.
    """
    if len(wanted) == 1 and fold(wanted[0]) in _NONE:
        wanted = ()
    by_name = {stakeholder.folded: stakeholder for stakeholder in standing}
    planned: dict[str, Placed] = {}
    errors: list[LazyText] = []
    for item in wanted:
        before, arrow, after = (part.strip() for part in item.partition(">"))
        name, existing = after if arrow else before, by_name.get(fold(before))
        if error := _unfit(item, name if fold(name) else "", existing, by_name.get(fold(name)), most):
            errors.append(error)
        elif fold(name) in planned:
            errors.append(Text("“{name}” is in the list twice.", name=name))
        else:
            planned[fold(name)] = Placed(existing, name)
    kept_ids = {stakeholder.old.id for stakeholder in planned.values() if stakeholder.old}
    removed = tuple(
        stakeholder for stakeholder in standing if not stakeholder.closed and stakeholder.id not in kept_ids
    )
    return Plan(
        tuple(planned.values()),
        removed,
        tuple(errors or (_occupied(stakeholder) for stakeholder in removed if stakeholder.seats)),
    )


def _unfit(
    item: str, name: str, old: StakeholderGroup | None, taken: StakeholderGroup | None, most: int
) -> Text | None:
    """Return the error for an item of the list, or None if it is valid.

    The item gives `name` to `existing`, or to a new stakeholder group. `same_name` currently has that name.
    """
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
    """Derive a URL slug from a group's name, such as "harmattan-wg" from "Harmattan WG"."""
    decomposed = unicodedata.normalize("NFKD", name.casefold())
    letters = "".join(
        letter if letter.isascii() and letter.isalnum() else " "
        for letter in decomposed
        if letter.isprintable() and not unicodedata.combining(letter)
    )
    return "-".join(letters.split())[:40].strip("-")


def is_address(typed: str) -> bool:
    """Return whether a text is a well-formed slug for a group's page and is not a reserved URL path."""
    return re.fullmatch(_ADDRESS, typed) is not None and typed not in _RESERVED
