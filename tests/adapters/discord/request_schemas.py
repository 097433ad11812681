"""Strict validation of the requests that the bot may send to Discord.

Discord rejects an invalid request as a whole. discord.py checks few of the limits and the published
specification omits some, so the tests validate every request here too. Each validator returns a list of
error messages.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Mapping
from functools import cache
from typing import Any, Final

from adapters.discord import limits

COMMANDS, OPTIONS = 100, 25
"""The limits on commands per application, and on options or subcommands per command."""
COMMAND = 8000
"""The combined length of a command's names, descriptions and values, each in its longest translation."""

_NAME: Final = re.compile(r"[-_a-z0-9]{1,32}")
_MENU_NAME: Final = re.compile(r"\S(.{0,30}\S)?")
_LOCALES: Final = frozenset(
    "id da de en-GB en-US es-ES es-419 fr hr it lt hu nl no pl pt-BR ro fi sv-SE vi tr cs el bg ru uk hi th zh-CN"
    " ja zh-TW ko".split()
)
_PLACES: Final = "contexts integration_types default_member_permissions"
_V2: Final = 1 << 15
_FLAGS: Final = _V2 | (1 << 2) | (1 << 6) | (1 << 12)
_CONTENT: Final = 2000
_MEANS_NOTHING: Final[Mapping[str, object]] = {
    "tts": False,
    "spoiler": False,
    "disabled": False,
    "divider": True,
    "spacing": 1,
    "min_values": 1,
    "required": True,
    "label": None,
}
"""Default values that discord.py sends explicitly."""
Faults = list[str]


def request(method: str, path: str, body: Any) -> Faults:
    """Validate a request. `path` excludes the API version."""
    match method, path.strip("/").split("/"):
        case "POST", ["interactions", _, _, "callback"]:
            return answer(body)
        case "PUT", ["applications", _, "commands"]:
            return commands(body)
        case "POST", ["channels", _, "messages", _, "threads"]:
            return thread(body)
        case (("POST" | "PATCH"), ["channels", _, "messages", *_] | ["webhooks", *_]):
            return message(body)
        case "POST", ["users", "@me", "channels"]:
            return _keys("a DM channel", body, "recipient_id")
        case "POST", ["channels", _, "threads"]:
            return _keys("a post", body, "name message") or message(body["message"])
        case "PATCH", ["channels", _] if "archived" not in body:
            return _keys("a post update", body, "", "flags name applied_tags")
        case "PATCH", ["channels", _]:
            return _keys("an unarchive request", body, "archived")
        case _, ["guilds", _, "scheduled-events", *_] if body:
            return event(body)
        case _:
            return [f"we never send {method} {path}"] if body else []


def _keys(where: str, given: Mapping[str, Any], needed: str, others: str = "") -> Faults:
    required_keys, allowed_keys = _split(needed, others)
    keys = {
        key for key, value in given.items() if key in allowed_keys or _MEANS_NOTHING.get(key, ...) != value
    }
    if required_keys <= keys <= allowed_keys:
        return []
    missing = [f"{where} has no {key}" for key in needed.split() if key not in given]
    return missing + [f"{where} has {key}, which we never send" for key in sorted(keys - allowed_keys)]


@cache
def _split(needed: str, others: str) -> tuple[frozenset[str], frozenset[str]]:
    required_keys = frozenset(needed.split())
    return required_keys, required_keys.union(others.split())


def _text(where: str, value: Any, most: int, least: int = 1) -> Faults:
    if isinstance(value, str) and least <= len(value) <= most:
        return []
    return [f"{where} has to be {least} to {most} characters of text"]


def _unique(where: str, values: Iterable[str]) -> Faults:
    items = list(values)
    return [] if len(set(items)) == len(items) else [f"{where} has duplicates"]


def _each(values: Any, most: int, where: str, look: Callable[[Any], Faults]) -> Faults:
    if not isinstance(values, list) or len(values) > most:
        return [f"{where} are at most {most}"]
    return [error for value in values for error in look(value)]


def event(given: Mapping[str, Any]) -> Faults:
    """Validate a scheduled event. Only the status is sent once it has started, as its times are then fixed."""
    if given.keys() == {"status"}:
        return []
    times = "scheduled_start_time scheduled_end_time"
    return _keys(
        "an event", given, f"name description {times} privacy_level entity_type entity_metadata"
    ) or _text("an event name", given["name"], 100) + _text(
        "an event location", given["entity_metadata"]["location"], 100
    ) + _text("an event description", given["description"], 1000, 0)


# Commands


def commands(payload: Any) -> Faults:
    """Validate the body of a bulk command overwrite."""
    errors = _each(payload, COMMANDS + 30, "commands", _command)
    if errors:
        return errors
    names = [f"{command['type']} {command['name']}" for command in payload]
    slash_count = sum(command["type"] == 1 for command in payload)
    return _unique("the list of commands", names) + (
        [f"slash commands are at most {COMMANDS}"] if slash_count > COMMANDS else []
    )


def _command(given: Any) -> Faults:
    if given.get("default_member_permissions") is not None:
        return ["a command must be visible to all members"]
    is_context_menu = given.get("type") in (2, 3)
    if is_context_menu:
        errors = _keys("a menu", given, "name type", f"name_localizations {_PLACES}")
        return errors or ([] if _MENU_NAME.fullmatch(given["name"]) else ["a menu has 1 to 32 characters"])
    errors = _keys(
        "a command",
        given,
        "name description type",
        f"name_localizations description_localizations options {_PLACES}",
    )
    if errors:
        return errors
    errors = _named(given) + _options(given.get("options", []), depth=0)
    if given["type"] != 1:
        errors.append("a command has an unknown type")
    if not {*given.get("contexts", ())} <= {0, 1, 2} or not {*given.get("integration_types", ())} <= {0, 1}:
        errors.append("a command has an unknown context or integration type")
    if not errors and _weight(given) > COMMAND:
        errors.append(f"/{given['name']} has more than {COMMAND} characters in all")
    return errors


def _weight(made: Any) -> int:
    """Count a command's names, descriptions and values as Discord does, each in its longest translation."""
    if isinstance(made, list):
        return sum(map(_weight, made))
    if not isinstance(made, dict):
        return 0
    longest = max(map(len, made.get("description_localizations", {}).values()), default=0)
    longest_name = max(map(len, made.get("name_localizations", {}).values()), default=0)
    value = made.get("value", "")
    return (
        max(len(made.get("name", "")), longest_name)
        + max(len(made.get("description", "")), longest)
        + (len(value) if isinstance(value, str) else 0)
        + _weight(made.get("options", []))
        + _weight(made.get("choices", []))
    )


def _named(given: Mapping[str, Any]) -> Faults:
    errors = _text("a description", given["description"], limits.ABOUT)
    if not isinstance(given["name"], str) or not _NAME.fullmatch(given["name"]):
        errors.append("a name must be 1 to 32 lower-case letters, digits or dashes")
    for key in ("name_localizations", "description_localizations"):
        if not {*given.get(key, {})} <= _LOCALES:
            errors.append("a locale is not supported by Discord")
        limit = limits.ABOUT if key.startswith("desc") else limits.NAME
        errors += [
            error for item in given.get(key, {}).values() for error in _text("a translation", item, limit)
        ]
    return errors


def _options(options: Any, depth: int) -> Faults:
    errors = _each(options, OPTIONS, "options", lambda option: _option(option, depth))
    if errors:
        return errors
    required = [bool(option.get("required")) for option in options]
    if required != sorted(required, reverse=True):
        errors.append("a required option follows an optional one")
    return errors + _unique("a command's options", (option["name"] for option in options))


def _option(given: Any, depth: int) -> Faults:
    errors = _keys(
        "an option",
        given,
        "name description type",
        "name_localizations description_localizations options required choices autocomplete max_length"
        " min_value max_value",
    )
    if errors:
        return errors
    errors = _named(given)
    match given["type"], depth:
        case 1, (0 | 1):
            errors += _options(given.get("options", []), depth=2)
        case 2, 0:
            errors += _options(given.get("options", []), depth=1)
        case ((3 | 4 | 5), _):
            if given.get("autocomplete") and given.get("choices"):
                errors.append("an option has both choices and autocomplete")
            errors += _each(given.get("choices", []), limits.CHOICES, "choices", _choice)
        case _:
            errors.append("an option has an unknown type or is nested too deeply")
    return errors


def _choice(given: Any) -> Faults:
    errors = _keys("a choice", given, "name value", "name_localizations")
    return errors or _text("a choice", given["name"], limits.CHOICE) + _text(
        "a choice's value", given["value"], limits.CHOICE
    )


# Messages


def message(given: Any) -> Faults:
    """Validate the body of a new or edited message."""
    optional = "flags content message_reference nonce enforce_nonce attachments"
    errors = _keys("a message", given, "components allowed_mentions", optional)
    if errors:
        return errors
    is_card = bool(given.get("flags", 0) & _V2)
    if given.get("flags", 0) & ~_FLAGS:
        errors.append("a message has unexpected flags")
    if is_card and given.get("content") is not None:
        errors.append("a card has content")
    if not is_card:
        errors += _text("a plain message's content", given.get("content"), _CONTENT)
        if len(given["components"]) > limits.ROW or any(
            component["type"] != 1 for component in given["components"]
        ):
            errors.append("a plain message may have only up to five action rows")
    if given["allowed_mentions"].get("parse") != []:
        errors.append("allowed_mentions.parse must be empty")
    if "nonce" in given:
        errors += _text("a nonce", given["nonce"], limits.NONCE)
    errors += _each(
        given["components"], limits.COMPONENTS, "components", lambda component: _shown(component, deep=False)
    )
    if errors:
        return errors
    components = list(_inside(given["components"]))
    if is_card and not components:
        errors.append("a message is empty")
    if len(components) > limits.COMPONENTS:
        errors.append(f"a message has more than {limits.COMPONENTS} components")
    if sum(len(component.get("content", "")) for component in components) > limits.TEXT:
        errors.append(f"a message has more than {limits.TEXT} characters")
    return errors + _unique(
        "a message", (component["custom_id"] for component in components if "custom_id" in component)
    )


def thread(given: Any) -> Faults:
    """Validate the body that starts a thread from a message."""
    errors = _keys("a thread", given, "name auto_archive_duration")
    return errors or _text("a thread's name", given["name"], limits.THREAD)


def _inside(components: Iterable[Any]) -> Iterable[Any]:
    for component in components:
        yield component
        yield from _inside(component.get("components", ()))


def _shown(given: Any, *, deep: bool) -> Faults:
    if given.get("components") == []:
        return ["an action row or container is empty"]
    match given.get("type"):
        case 10:
            errors = _keys("a text", given, "type content", "id")
            return errors or _text("a text", given["content"], limits.TEXT)
        case 1:
            errors = _keys("a row", given, "type components", "id")
            if not errors and any(component.get("type") == 3 for component in given["components"]):
                return _each(given["components"], 1, "selects of a row", _select)
            return errors or _each(given["components"], limits.ROW, "buttons of a row", _button)
        case 14:
            return _keys("a separator", given, "type", "id divider")
        case 12:
            errors = _keys("a gallery", given, "type items", "id")
            return errors or _each(given["items"], 1, "images", _picture)
        case 13:
            errors = _keys("a file", given, "type file", "id")
            return errors or _keys("a file reference", given["file"], "url")
        case 17 if not deep:
            errors = _keys("a container", given, "type components", "id accent_color")
            return errors or _each(
                given["components"],
                limits.COMPONENTS,
                "components",
                lambda component: _shown(component, deep=True),
            )
        case _:
            return ["a message has a component that we never send there"]


def _picture(given: Any) -> Faults:
    errors = _keys("an image", given, "media description")
    if not errors and not re.fullmatch(r"attachment://bar(-\d+)+\.png", given["media"]["url"]):
        errors = ["an image is not a result bar"]
    return errors or _text("an image description", given["description"], 1024)


def _button(given: Any) -> Faults:
    if given.get("style") == 5:  # A link button.
        return _keys("a link", given, "type style label url", "id") or _text(
            "a label", given["label"], limits.LABEL
        )
    errors = _keys("a button", given, "type style label custom_id", "id disabled")
    if errors:
        return errors
    errors = _text("a label", given["label"], limits.LABEL)
    errors += _text("a custom id", given["custom_id"], limits.CUSTOM_ID)
    if given["type"] != 2 or given["style"] not in (1, 2, 4):
        errors.append("a button has an unexpected type or style")
    return errors


def _select(given: Any) -> Faults:
    errors = _keys("a select", given, "type custom_id placeholder options", "max_values id")
    if errors:
        return errors
    errors = _text("a custom id", given["custom_id"], limits.CUSTOM_ID)
    errors += _text("a placeholder", given["placeholder"], limits.PLACEHOLDER)
    if not 1 <= given.get("max_values", 1) <= len(given["options"]):
        errors.append("a select menu's max_values is out of range")
    return errors + _offered(given["options"])


# Interaction responses


def answer(response: Any) -> Faults:
    """Validate the initial response to an interaction."""
    errors = _keys("a response", response, "type", "data")
    if errors:
        return errors
    data = response.get("data") or {}
    match response["type"]:
        case 1:
            return []
        case 4 | 7:
            return message(data)
        case 5:
            return _keys("a deferral", data, "flags")
        case 8:
            return _keys("suggestions", data, "choices") or _each(
                data["choices"], limits.CHOICES, "suggestions", _choice
            )
        case 9:
            return modal(data)
        case _:
            return ["a response has an unknown type"]


def modal(given: Any) -> Faults:
    """Validate a modal."""
    errors = _keys("a modal", given, "custom_id title components")
    if errors:
        return errors
    errors = _text("a modal's custom id", given["custom_id"], limits.CUSTOM_ID)
    errors += _text("a modal's title", given["title"], limits.MODAL_TITLE)
    errors += _each(given["components"], limits.MODAL_FIELDS, "fields", _labelled)
    has_input = any(component["type"] == 18 for component in given["components"] if "type" in component)
    return errors or ([] if has_input else ["a modal has no inputs"])


def _labelled(given: Any) -> Faults:
    if given.get("type") == 10:
        return _shown(given, deep=True)
    if given.get("type") != 18:
        return ["a modal has a component that is not a label"]
    errors = _keys("a label", given, "type label component", "description id")
    if errors:
        return errors
    errors = _text("a label", given["label"], limits.FIELD_LABEL)
    if "description" in given:
        errors += _text("a description", given["description"], limits.FIELD_ABOUT)
    return errors + _input(given["component"])


def _input(given: Any) -> Faults:
    errors = _text("a field's id", given.get("custom_id"), limits.CUSTOM_ID)
    select_keys = "required min_values max_values"
    match given.get("type"):
        case 4:
            errors += _keys("a text", given, "type custom_id style", "required max_length value")
            return errors + _text("a field's text", given.get("value", ""), limits.FIELD_TEXT, least=0)
        case 3:
            errors += _keys("a select", given, "type custom_id options", select_keys)
            return errors or _offered(given["options"])
        case 5:
            return errors + _keys("a user select", given, "type custom_id", f"{select_keys} default_values")
        case 6:
            return errors + _keys("a role select", given, "type custom_id", select_keys)
        case 21:
            errors += _keys("radio buttons", given, "type custom_id options", "required")
            return errors or _offered(given["options"], 2, limits.TICKS)
        case 22:
            errors += _keys("a checkbox group", given, "type custom_id options", select_keys)
            return errors or _offered(given["options"], 1, limits.TICKS)
        case _:
            return ["a modal has an unexpected input type"]


def _offered(options: Any, least: int = 1, most: int = limits.CHOICES) -> Faults:
    errors = _each(options, most, "options", _selectable)
    if not errors and len(options) < least:
        return [f"there are {least} options at least"]
    return errors or _unique("a select", (option["value"] for option in options))


def _selectable(given: Any) -> Faults:
    errors = _keys("an option", given, "label value", "default description")
    if errors:
        return errors
    errors = _text("a label", given["label"], limits.CHOICE) + _text("a value", given["value"], limits.CHOICE)
    return errors + (
        _text("a description", given["description"], limits.CHOICE) if "description" in given else []
    )
