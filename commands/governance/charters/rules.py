"""Overrides: what a group changes in a charter. It may set what the charter leaves open, and ask for more.

A minimum may get longer, a quorum larger. The model is the variance of RFC 2026, section 9: allowed and on the record,
and never shortening a period.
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
    """One term, of all polls or of one kind ("policy.minimum"), and its value as it was typed."""

    key: str
    typed: str

    def __str__(self) -> str:
        return f"{self.key}={self.typed}"


_PART: Final = r"(?i)\|(?=\s*[a-z][a-z0-9_.-]*\s*=)"
_KEY: Final = r"[a-z][a-z0-9_.-]{0,59}"


def read_overrides(typed: str) -> tuple[Override, ...]:
    """`minimum=10 days | policy.minimum=21 days`. Raises ValueError."""
    overrides: list[Override] = []
    for part in re.split(_PART, typed):
        key, parted, value = (piece.strip() for piece in part.partition("="))
        if not parted or not value or not re.fullmatch(_KEY, key.casefold()):
            raise ValueError(typed)
        overrides.append(Override(key.casefold(), value))
    return tuple(overrides)


_MORE: Final = frozenset(("minimum", "challenge", "quorum", "group_quorum", "groups", "represented", "least"))
"""Where a larger value asks for more."""
_LESS: Final = frozenset(("determination", "cap", "most_against", "most_opposed", "most_abstaining"))
"""Where a smaller value does."""
_THRESHOLDS: Final = frozenset(("threshold", "group_threshold"))
_COMPARED: Final = _MORE | _LESS | _THRESHOLDS | {"methods", "reasons", "turnout"}


def overridden(
    charter: Charter,
    overrides: Sequence[Override],
    canonical: Callable[[Ruled], Ruled],
    loosened: Callable[[Ruled, Ruled], tuple[str, ...]],
) -> Charter:
    """The charter as the group wants it. Raises `CommandError` with everything that is wrong with that."""
    changed, typed = charter, {override.key: override for override in overrides}
    wrong: list[LazyText] = []
    for override in overrides:
        kind, name = _parts(charter, override.key)
        args: dict[str, TextArg] = {"override": Code(str(override))}
        if typed[override.key] is not override:
            wrong.append(Text("{override} is said twice. Leave one of them out.", **args))
            continue
        if name not in READERS:
            names = join_and(*map(Code, _names(charter)))
            wrong.append(
                Text("There is nothing called so in {override}. There are {names}.", names=names, **args)
            )
            continue
        before = _before(charter.of(kind), name)
        try:
            value = _read(name, override.typed, before, canonical)
        except ValueError:
            example = Code(Text("minimum=14 days"))
            wrong.append(Text("I cannot read {override}. Write it as in {example}.", example=example, **args))
            continue
        args |= {"asked": as_typed(before), "source": charter.source(name, kind)}
        if not _is_weaker(name, value, before, loosened):
            changed = changed.changed(kind, name, value, OVERRIDE)
        elif name in _COMPARED:
            wrong.append(
                Text("{override} asks for less than these rules: {asked} ({source}). Ask for more.", **args)
            )
        else:
            wrong.append(Text("These rules fix {asked} ({source}). Leave out {override}.", **args))
    for kind in ("", *changed.kinds):
        terms, key = changed.of(kind), f"{kind}.usual" if kind else "usual"
        if wrong or not terms.minimum or not terms.usual or terms.usual >= terms.minimum:
            continue
        if key in typed:
            wrong.append(
                Text(
                    "{override} is shorter than a poll may be: {asked} ({source}). Choose a longer time.",
                    override=Code(str(typed[key])),
                    asked=as_typed(terms.minimum),
                    source=changed.source("minimum", kind),
                )
            )
        changed = changed.changed(kind, "usual", terms.minimum, OVERRIDE)
    if wrong:
        raise CommandError(
            wrong[0], ErrorCode.MALFORMED, tuple(FieldError("overrides", each) for each in wrong)
        )
    return _with_silence(changed) if "threshold" in typed else changed


def _names(charter: Charter) -> Iterator[str]:
    yield from charter.terms.given()
    for kind, terms in charter.kinds.items():
        yield from (f"{kind}.{name}" for name in terms.given())


def as_typed(value: Any) -> LazyText:
    """What a charter says, as somebody would type it."""
    parts = written(value)
    return Text("{value}", value=Code(", ".join(parts) if isinstance(parts, list) else str(parts)))


def _before(terms: PollPolicy, name: str) -> Any:
    """What the charter says already. A vote without a threshold passes with more yes than no."""
    usual = ">1/2 of voting" if name == "threshold" and terms.methods[0] == "vote" else None
    return getattr(terms, name) or usual


def _parts(charter: Charter, key: str) -> tuple[str, str]:
    """The kind of polls and the term that a key means; of an unknown kind no term is known."""
    kind, dot, name = key.rpartition(".")
    return (kind, name) if not dot or kind in charter.kinds else ("", key)


def _read(name: str, typed: str, before: Any, canonical: Callable[[Ruled], Ruled]) -> Any:
    """The value that was typed. A threshold keeps what it is of, unless somebody says otherwise. Raises ValueError."""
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
    """Whether the value asks for less than the charter did, or for something else."""
    if before in (None, "", ()) or value == before or name == "usual":
        return False
    if name in _MORE:
        return bool(value < before)
    if name in _LESS:
        return bool(value > before)
    if name == "turnout":
        # How many are enough later is our choice, and so the group's.
        is_sooner = value.after is not None and (before.after is None or value.after < before.after)
        return bool(value.share < before.share or 0 < value.few < MIN_VOTERS or is_sooner)
    if name in _THRESHOLDS:
        less = loosened({"method": "vote", "threshold": value}, {"method": "vote", "threshold": before})
        return "threshold" in less
    if name == "methods":
        return not set(value) <= set(before)
    if name == "ladder":
        return len(value) != len(before) or not all(map(_same_step, value, before))
    return name != "reasons" or value != "required"


def _same_step(step: AppealStage, before: AppealStage) -> bool:
    """Whether the same people rule, no later than before, and with no more support. What was left open can be set."""
    in_time = before.within is None or (step.within is not None and step.within <= before.within)
    return step.body == before.body and in_time and (before.support == 1 or step.support <= before.support)


def _with_silence(charter: Charter) -> Charter:
    """In a vote, what silence and abstention mean follows from what the threshold is of."""
    if charter.terms.methods[0] != "vote":
        return charter
    of = charter.terms.threshold.partition(" of ")[2]
    silence = NonResponsePolicy.AGAINST if of == "roll" else NonResponsePolicy.NOTHING
    abstention = AbstentionPolicy.AGAINST if of in ("roll", "cast") else AbstentionPolicy.NOTHING
    if (silence, abstention) == (charter.terms.silence, charter.terms.abstention):
        return charter
    return charter.changed("", "silence", silence, OVERRIDE).changed("", "abstention", abstention, OVERRIDE)
