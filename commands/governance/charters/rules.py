"""Overrides, with which a group adapts a preset.

A group may set what the preset leaves open and may make a rule stricter, such as a longer minimum duration
or a larger quorum. The model is the variance procedure of RFC 2026, section 9: deviations are allowed and
recorded, and never shorten a period.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Sequence
from typing import Any, Final

from bot.dates.durations import in_units
from bot.errors import CommandError, ErrorCode, FieldError
from bot.frozen import frozen
from bot.i18n import Code, LazyText, Text, TextArg, join_and
from bot.models.charter_values import MIN_VOTERS, AbstentionPolicy, AppealStage, NonResponsePolicy, written
from bot.models.charters import OVERRIDE, READERS, Charter, PollPolicy, Ruled


@frozen
class Override:
    """A setting and its unparsed value, for all polls ("minimum") or for one kind ("policy.minimum")."""

    key: str
    typed: str

    def __str__(self) -> str:
        return f"{self.key}={self.typed}"


_PART: Final = r"(?i)\|(?=\s*[a-z][a-z0-9_.-]*\s*=)"
_KEY: Final = r"[a-z][a-z0-9_.-]{0,59}"


def read_overrides(typed: str) -> tuple[Override, ...]:
    """Parse overrides such as `minimum=10 days | policy.minimum=21 days`.

    Raises:
        ValueError: A clause is not of the form `key=value`.
    """
    overrides: list[Override] = []
    for clause in re.split(_PART, typed):
        key, equals_sign, value = (piece.strip() for piece in clause.partition("="))
        if not equals_sign or not value or not re.fullmatch(_KEY, key.casefold()):
            raise ValueError(typed)
        overrides.append(Override(key.casefold(), value))
    return tuple(overrides)


_MORE: Final = frozenset(("minimum", "challenge", "quorum", "group_quorum", "groups", "represented", "least"))
_LESS: Final = frozenset(("determination", "cap", "most_against", "most_opposed", "most_abstaining"))
_THRESHOLDS: Final = frozenset(("threshold", "group_threshold"))
_COMPARED: Final = _MORE | _LESS | _THRESHOLDS | {"methods", "reasons", "turnout"}


def overridden(
    charter: Charter,
    overrides: Sequence[Override],
    canonical: Callable[[Ruled], Ruled],
    loosened: Callable[[Ruled, Ruled], tuple[str, ...]],
) -> Charter:
    """Return a copy of a charter with overrides applied.

    Args:
        charter: The preset to start from.
        overrides: The changes that the group wants.
        canonicalize: Returns counting rules in their canonical form.
        list_loosened: Returns the names of the settings in which its first rules are weaker than its second.

    Raises:
        CommandError: Overrides are repeated, unknown, malformed or weaker than the preset. All problems are
            reported together.
    """
    changed, by_key = charter, {override.key: override for override in overrides}
    errors: list[LazyText] = []
    for override in overrides:
        kind, name = _parts(charter, override.key)
        args: dict[str, TextArg] = {"override": Code(str(override))}
        if by_key[override.key] is not override:
            errors.append(Text("{override} is said twice. Leave one of them out.", **args))
            continue
        if name not in READERS:
            names = join_and(*map(Code, _names(charter)))
            errors.append(
                Text("There is nothing called so in {override}. There are {names}.", names=names, **args)
            )
            continue
        before = _before(charter.of(kind), name)
        try:
            value = _read(name, override.typed, before, canonical)
        except ValueError:
            example = Code(Text("minimum=14 days"))
            errors.append(
                Text("I cannot read {override}. Write it as in {example}.", example=example, **args)
            )
            continue
        args |= {"asked": as_typed(before), "source": charter.source(name, kind)}
        if not _is_weaker(name, value, before, loosened):
            changed = changed.changed(kind, name, value, OVERRIDE)
        elif name in _COMPARED:
            errors.append(
                Text("{override} asks for less than these rules: {asked} ({source}). Ask for more.", **args)
            )
        else:
            errors.append(Text("These rules fix {asked} ({source}). Leave out {override}.", **args))
    for kind in ("", *changed.kinds):
        policy, key = changed.of(kind), f"{kind}.usual" if kind else "usual"
        if errors or not policy.minimum or not policy.usual or policy.usual >= policy.minimum:
            continue
        if key in by_key:
            errors.append(
                Text(
                    "{override} is shorter than a poll may be: {asked} ({source}). Choose a longer time.",
                    override=Code(str(by_key[key])),
                    asked=as_typed(policy.minimum),
                    source=changed.source("minimum", kind),
                )
            )
        changed = changed.changed(kind, "usual", policy.minimum, OVERRIDE)
    if errors:
        raise CommandError(
            errors[0], ErrorCode.MALFORMED, tuple(FieldError("overrides", error) for error in errors)
        )
    return _with_silence(changed) if "threshold" in by_key else changed


def _names(charter: Charter) -> Iterator[str]:
    yield from charter.terms.given()
    for kind, policy in charter.kinds.items():
        yield from (f"{kind}.{name}" for name in policy.given())


def as_typed(value: Any) -> LazyText:
    """Format the value of a charter setting as a user would type it."""
    parts = written(value)
    return Text("{value}", value=Code(", ".join(parts) if isinstance(parts, list) else str(parts)))


def _before(terms: PollPolicy, name: str) -> Any:
    """Return a setting's value before any override. A vote without a threshold needs a simple majority."""
    default = ">1/2 of voting" if name == "threshold" and terms.methods[0] == "vote" else None
    return getattr(terms, name) or default


def _parts(charter: Charter, key: str) -> tuple[str, str]:
    """Split a key into poll kind and setting name. With an unknown kind, the entire key is the name."""
    kind, dot, name = key.rpartition(".")
    return (kind, name) if not dot or kind in charter.kinds else ("", key)


def _read(name: str, typed: str, before: Any, canonical: Callable[[Ruled], Ruled]) -> Any:
    """Parse a setting's value. A threshold keeps its base, such as "of voting", unless one is given.

    Raises:
        ValueError: The value is malformed.
    """
    try:
        value = READERS[name](typed)
    except ValueError:
        value = READERS[name](next(iter(in_units(typed)), typed))  # `7 días`
    if name not in _THRESHOLDS:
        return value
    if before and " of " not in value:
        value += f" of {before.partition(' of ')[2]}"
    return canonical({"method": "vote", "threshold": value})["threshold"]


def _is_weaker(
    name: str, value: Any, before: Any, loosened: Callable[[Ruled, Ruled], tuple[str, ...]]
) -> bool:
    """Return whether a value is less strict than the preset's, or changes a setting that is fixed."""
    if before in (None, "", ()) or value == before or name == "usual":
        return False
    if name in _MORE:
        return bool(value < before)
    if name in _LESS:
        return bool(value > before)
    if name == "turnout":
        # The reduced quorum is Convenor's own addition, so a group may choose it.
        is_sooner = value.after is not None and (before.after is None or value.after < before.after)
        return bool(value.share < before.share or 0 < value.few < MIN_VOTERS or is_sooner)
    if name in _THRESHOLDS:
        loosened_names = loosened(
            {"method": "vote", "threshold": value}, {"method": "vote", "threshold": before}
        )
        return "threshold" in loosened_names
    if name == "methods":
        return not set(value) <= set(before)
    if name == "ladder":
        return len(value) != len(before) or not all(map(_same_step, value, before))
    return name != "reasons" or value != "required"


def _same_step(step: AppealStage, before: AppealStage) -> bool:
    """Return whether a stage has the same body, no longer a time limit and no higher a support threshold.

    A limit that the preset left open may be set.
    """
    in_time = before.within is None or (step.within is not None and step.within <= before.within)
    return step.body == before.body and in_time and (before.support == 1 or step.support <= before.support)


def _with_silence(charter: Charter) -> Charter:
    """Set how silence and abstention count in a vote, which follows from the threshold's base."""
    if charter.terms.methods[0] != "vote":
        return charter
    base = charter.terms.threshold.partition(" of ")[2]
    silence = NonResponsePolicy.AGAINST if base == "roll" else NonResponsePolicy.NOTHING
    abstention = AbstentionPolicy.AGAINST if base in ("roll", "cast") else AbstentionPolicy.NOTHING
    if (silence, abstention) == (charter.terms.silence, charter.terms.abstention):
        return charter
    return charter.changed("", "silence", silence, OVERRIDE).changed("", "abstention", abstention, OVERRIDE)
