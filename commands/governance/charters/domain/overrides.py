"""Overrides, with which a group adapts a preset."""

import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any, Final

from bot.dates.durations import to_grammar_terms_per_language
from bot.domain.charter_values import (
    MIN_VOTERS_FOR_DECISION,
    format_as_typed,
)
from bot.domain.charters import (
    GROUP_OVERRIDE_CITATION,
    SETTING_PARSERS,
    Charter,
    CharterOverride,
)
from bot.domain.polls.methods import OPEN_CALL_METHODS, VotingMethod
from bot.domain.polls.poll_rules import PollRules
from bot.domain.polls.thresholds import MAJORITY, Threshold
from bot.errors import FieldError, ParseError, require_valid_fields
from bot.i18n import Code, LazyText, Text, TextArg, join_and
from commands.governance.charters.domain.kinds import (
    MAX_KINDS,
    add_implied_settings,
    parse_kind_name,
    resolve_kind_name,
)
from commands.polls.domain.threshold_input import is_threshold_by_house, validate_threshold_text

_KEY_PATTERN: Final = r"(?i)(?:([^|=]{1,100})\.)?([a-z][a-z0-9_-]{0,59})"
_SEPARATOR_PATTERN: Final = r"(?i)\|(?=(?:[^|=]{1,100}\.|\s*)[a-z][a-z0-9_-]*\s*=)"
"""A bar can also separate the alternatives of `houses`."""
_EXAMPLES: Final = {"threshold": "threshold=2/3", "houses": "houses=2/3 each", "quorum": "quorum=>3/4 yes or no"}
_THRESHOLDS: Final = frozenset(("threshold", "group_threshold"))
_METHODS: Final = sorted(set(VotingMethod) - OPEN_CALL_METHODS - {VotingMethod.ANSWERS, VotingMethod.AVAILABILITY})
"""The voting methods by which a group can decide."""
_METHOD_BY_SETTING: Final = {"tally_method": "ranked", "houses": "vote"}
"""The settings that only one voting method reads."""


def parse_overrides(raw: str) -> tuple[CharterOverride, ...]:
    """Parse overrides such as `min_duration=10 days | Late change.threshold=unanimous`.

    Raises:
        ValueError: A clause is not of the form `key=value`.
    """
    overrides: list[CharterOverride] = []
    for clause in re.split(_SEPARATOR_PATTERN, raw):
        key, equals_sign, value = (piece.strip() for piece in clause.partition("="))
        if not (equals_sign and value and (match := re.fullmatch(_KEY_PATTERN, key))):
            raise ValueError(raw)
        prefix = f"{parse_kind_name(match[1])}." if match[1] else ""
        overrides.append(CharterOverride(prefix + match[2].casefold(), value))
    return tuple(overrides)


def format_overrides(overrides: Sequence[CharterOverride]) -> str:
    """Format overrides as `parse_overrides` reads them."""
    return " | ".join(map(str, overrides))


def apply_overrides(charter: Charter, overrides: Sequence[CharterOverride]) -> Charter:
    """Return a copy of a preset with overrides applied. They can make it stricter or weaker, and add kinds of poll.

    Raises:
        CommandError: Overrides are repeated, unknown or invalid, or would have no effect. It lists each problem.
    """
    changed = charter
    by_key: dict[tuple[str, str], CharterOverride] = {}
    errors: list[LazyText] = []
    for override in overrides:
        kind = override.kind and resolve_kind_name(changed, override.kind)
        is_by_house = override.name == "threshold" and _is_by_house(override.raw_value)
        name = "houses" if is_by_house else override.name
        args: dict[str, TextArg] = {"override": Code(str(override))}
        if by_key.setdefault((kind, name), override) is not override:
            errors.append(
                Text("The setting in {override} appears more than once. Enter each setting only once.", **args)
            )
            continue
        if name not in SETTING_PARSERS:
            names = join_and(*map(Code, SETTING_PARSERS))
            errors.append(
                Text(
                    "The setting in {override} is not recognised. The available settings are {names}.",
                    names=names,
                    **args,
                )
            )
            continue
        try:
            before = charter.get_policy(charter.get_kind_or_default(kind))
            value = parse_value(name, override.raw_value, getattr(before, name))
        except ParseError as error:
            errors.append(error.text)
            continue
        except ValueError:
            example = Code(_EXAMPLES.get(name) or Text("min_duration=14 days"))
            errors.append(
                Text(
                    "The setting {override} has an invalid value. Use a format such as {example}.",
                    example=example,
                    **args,
                )
            )
            continue
        changed = changed.with_setting(kind, name, value, GROUP_OVERRIDE_CITATION)
        if is_by_house and not kind:
            changed = changed.with_setting("", "threshold", "", GROUP_OVERRIDE_CITATION)
    if len(changed.policies_by_poll_kind) > MAX_KINDS:
        errors.append(Text("A group can have at most {n} kinds of decision. Remove one first.", n=MAX_KINDS))
    for kind in changed.policies_by_poll_kind:
        names_of_kind = [name for other, name in by_key if other == kind]
        changed = add_implied_settings(changed, kind, names_of_kind, is_new=kind not in charter.policies_by_poll_kind)
    for kind in ("", *changed.policies_by_poll_kind):
        policy = changed.get_policy(kind)
        key = kind, "default_duration"
        if (
            errors
            or not policy.min_duration
            or not policy.default_duration
            or policy.default_duration >= policy.min_duration
        ):
            continue
        if key in by_key:
            errors.append(
                Text(
                    "The voting period in {override} is shorter than the required minimum of {required}"
                    " ({source}). Enter a longer period.",
                    override=Code(str(by_key[key])),
                    required=format_setting_value(policy.min_duration),
                    source=changed.get_setting_citation("min_duration", kind),
                )
            )
        changed = changed.with_setting(kind, "default_duration", policy.min_duration, GROUP_OVERRIDE_CITATION)
    errors = errors or [*_check_effects(changed, by_key)]
    require_valid_fields(FieldError("overrides", error) for error in errors)
    return changed


def _is_by_house(threshold: str) -> bool:
    try:
        return is_threshold_by_house(validate_threshold_text(threshold))
    except ValueError:
        return False


def format_setting_value(value: Any) -> LazyText:
    """Format the value of a charter setting as a user would type it."""
    return Text("{value}", value=Code(format_as_typed(value)))


def parse_value(name: str, raw: str, before: Any = "") -> Any:
    """Parse a setting's value. A threshold keeps its base, such as "of voting", unless one is given.

    Raises:
        ParseError: The value is out of range.
        ValueError: The value is malformed.
    """
    try:
        value = SETTING_PARSERS[name](raw)
    except ValueError:
        value = SETTING_PARSERS[name](next(iter(to_grammar_terms_per_language(raw)), raw))  # `7 días`
    if name in ("roll_quorum", "tally_method", "houses"):  # A charter stores these as text, which polls must read.
        PollRules.from_json({"method": "vote", name: value})
    if name == "methods" and not set(value) <= set(_METHODS):
        raise ParseError(Text("Choose from these voting methods: {names}.", names=join_and(*map(Code, _METHODS))))
    if name == "decision_quorum" and 0 < value.reduced_quorum < MIN_VOTERS_FOR_DECISION:
        raise ParseError(Text("A decision needs a quorum of at least {minimum}.", minimum=MIN_VOTERS_FOR_DECISION))
    if name not in _THRESHOLDS:
        return value
    threshold = Threshold.parse(value, Threshold.parse(before).base if before else MAJORITY.base)
    if threshold.fraction < MAJORITY.fraction:
        raise ParseError(Text("A threshold below half would let a minority decide. Enter at least 1/2."))
    return str(threshold)


def validate_value(name: str, raw: str) -> str:
    """Return a setting's value as it was typed, or raise as `parse_value` does. A threshold may be one by houses."""
    parse_value("houses" if name == "threshold" and _is_by_house(raw) else name, raw)
    return raw


def _check_effects(charter: Charter, overrides: Mapping[tuple[str, str], CharterOverride]) -> Iterator[LazyText]:
    """Yield an error for each override that the count would ignore under the resulting charter."""
    for (kind, name), override in overrides.items():
        policy = charter.get_policy(kind)
        if name in _METHOD_BY_SETTING and _METHOD_BY_SETTING[name] not in policy.methods:
            yield Text(
                "The setting {override} would have no effect, because these rules do not use the voting method"
                " {method}. Remove the setting.",
                override=Code(str(override)),
                method=Code(_METHOD_BY_SETTING[name]),
            )
