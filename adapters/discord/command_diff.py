"""Comparison of our application commands with those registered on Discord."""

from collections.abc import Iterable, Mapping
from typing import Any, Final

_COMPARED_FIELDS: Final = (
    "name description name_localizations description_localizations options required choices value autocomplete"
    " max_length min_value max_value contexts integration_types default_member_permissions type"
).split()
"""The command fields that we set. Discord adds others, which are ignored."""


def describe_registered_command_diff(
    local: Iterable[Mapping[str, Any]], registered: Iterable[Mapping[str, Any]]
) -> str:
    """Describe how the registered commands differ from the local ones, or return "" if they match."""
    expected = _index_commands(local)
    actual = _index_commands(registered)
    groups = (
        ("not registered: {}", expected.keys() - actual.keys()),
        ("obsolete: {}", actual.keys() - expected.keys()),
        (
            "changed: {}",
            {key for key in expected.keys() & actual.keys() if expected[key] != actual[key]},
        ),
    )
    return "; ".join(
        template.format(", ".join(sorted({name for _, name in keys}))) for template, keys in groups if keys
    )


def _index_commands(commands: Iterable[Mapping[str, Any]]) -> dict[tuple[int, str], Any]:
    """Map each command's type and name to its normalised payload."""
    return {(int(command.get("type", 1)), str(command["name"])): _normalize_payload(command) for command in commands}


def _normalize_payload(value: Any) -> Any:
    """Drop empty and uncompared fields and sort lists of integers, so that payloads can be compared."""
    match value:
        case {"name": _}:
            fields = {key: _normalize_payload(value[key]) for key in _COMPARED_FIELDS if value.get(key)}
            # Permissions are sent as a number, and come back as a string.
            return fields | {"default_member_permissions": str(value.get("default_member_permissions"))}
        case list():
            values = [_normalize_payload(item) for item in value]
            return sorted(values) if all(isinstance(item, int) for item in values) else values
        case _:
            return value
