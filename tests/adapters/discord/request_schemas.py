"""Strict validation of the requests that the bot may send to Discord.

Discord rejects an invalid request as a whole. discord.py checks few of the limits and the published
specification omits some, so the tests validate every request here too. Each validator returns a list of
error messages.
"""

import re
from collections.abc import Callable, Iterable, Mapping
from functools import cache
from typing import Any, Final

from adapters.discord import limits

MAX_COMMANDS, MAX_OPTIONS = 100, 25
"""The limits on commands per application, and on options or subcommands per command."""
MAX_RADIO_OR_CHECKBOX_OPTIONS = 10
MAX_COMMAND_LENGTH = 8000
"""The combined length of a command's names, descriptions and values, each in its longest translation."""

_NAME: Final = re.compile(r"[-'\w]{1,32}")
_MENU_NAME: Final = re.compile(r"\S(.{0,30}\S)?")
_LOCALES: Final = frozenset(
    "id da de en-GB en-US es-ES es-419 fr hr it lt hu nl no pl pt-BR ro fi sv-SE vi tr cs el bg ru uk hi th zh-CN"
    " ja zh-TW ko".split()
)
_CONTEXT_KEYS: Final = "contexts integration_types default_member_permissions dm_permission nsfw"
_COMPONENTS_V2_FLAG: Final = 1 << 15
_ALLOWED_FLAGS: Final = _COMPONENTS_V2_FLAG | (1 << 2) | (1 << 6) | (1 << 12)
_MAX_CONTENT_LENGTH: Final = 2000
_DEFAULT_VALUES: Final[Mapping[str, object]] = {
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
Errors = list[str]


def validate_request(method: str, path: str, body: Any) -> Errors:
    """Validate a request. `path` excludes the API version."""
    match method, path.strip("/").split("/"):
        case "POST", ["interactions", _, _, "callback"]:
            return validate_interaction_response(body)
        case "PUT", ["applications", _, "commands"]:
            return validate_commands(body)
        case "POST", ["channels", _, "messages", _, "threads"]:
            return validate_thread(body)
        case (("POST" | "PATCH"), ["channels", _, "messages", *_] | ["webhooks", *_]):
            return validate_message(body)
        case "POST", ["users", "@me", "channels"]:
            return _validate_keys("a DM channel", body, "recipient_id")
        case "POST", ["channels", _, "threads"]:
            return _validate_keys("a post", body, "name message", "applied_tags") or validate_message(body["message"])
        case "PATCH", ["channels", _] if "archived" not in body:
            return _validate_keys("a post update", body, "", "flags name applied_tags")
        case "PATCH", ["channels", _]:
            return _validate_keys("an unarchive request", body, "archived")
        case _, ["guilds", _, "scheduled-events", *_] if body:
            return validate_scheduled_event(body)
        case _:
            return [f"we never send {method} {path}"] if body else []


def _validate_keys(subject: str, data: Mapping[str, Any], required: str, optional: str = "") -> Errors:
    required_keys, allowed_keys = _parse_key_lists(required, optional)
    keys = {key for key, value in data.items() if key in allowed_keys or _DEFAULT_VALUES.get(key, ...) != value}
    if required_keys <= keys <= allowed_keys:
        return []
    missing = [f"{subject} has no {key}" for key in required.split() if key not in data]
    return missing + [f"{subject} has {key}, which we never send" for key in sorted(keys - allowed_keys)]


@cache
def _parse_key_lists(required: str, optional: str) -> tuple[frozenset[str], frozenset[str]]:
    required_keys = frozenset(required.split())
    return required_keys, required_keys.union(optional.split())


def _validate_text(subject: str, value: Any, limit: int, minimum: int = 1) -> Errors:
    if isinstance(value, str) and minimum <= len(value) <= limit:
        return []
    return [f"{subject} has to be {minimum} to {limit} characters of text"]


def _validate_unique(subject: str, values: Iterable[str]) -> Errors:
    items = list(values)
    return [] if len(set(items)) == len(items) else [f"{subject} has duplicates"]


def _validate_list(values: Any, limit: int, subject: str, validate: Callable[[Any], Errors]) -> Errors:
    if not isinstance(values, list) or len(values) > limit:
        return [f"{subject} are at most {limit}"]
    return [error for value in values for error in validate(value)]


def validate_scheduled_event(data: Mapping[str, Any]) -> Errors:
    """Validate a scheduled event. Only the status is sent once it has started, as its times are then fixed."""
    if data.keys() == {"status"}:
        return []
    times = "scheduled_start_time scheduled_end_time"
    return _validate_keys(
        "an event", data, f"name description {times} privacy_level channel_id entity_type entity_metadata"
    ) or _validate_text("an event name", data["name"], 100) + _validate_text(
        "an event location", data["entity_metadata"]["location"], 100
    ) + _validate_text("an event description", data["description"], 1000, 0)


# Commands


def validate_commands(payload: Any) -> Errors:
    """Validate the body of a bulk command overwrite."""
    errors = _validate_list(payload, MAX_COMMANDS + 30, "commands", _validate_command)
    if errors:
        return errors
    names = [f"{command['type']} {command['name']}" for command in payload]
    slash_commands = [command for command in payload if command["type"] == 1]
    return (
        _validate_unique("the list of commands", names)
        + _validate_unique_names("the slash commands", slash_commands)
        + ([f"slash commands are at most {MAX_COMMANDS}"] if len(slash_commands) > MAX_COMMANDS else [])
    )


def _validate_command(data: Any) -> Errors:
    is_context_menu = data.get("type") in (2, 3)
    if is_context_menu:
        errors = _validate_keys("a menu", data, "name type", f"name_localizations {_CONTEXT_KEYS}")
        return errors or ([] if _MENU_NAME.fullmatch(data["name"]) else ["a menu has 1 to 32 characters"])
    errors = _validate_keys(
        "a command",
        data,
        "name description type",
        f"name_localizations description_localizations options {_CONTEXT_KEYS}",
    )
    if errors:
        return errors
    errors = _validate_name_and_description(data) + _validate_options(data.get("options", []), depth=0)
    if not str(data.get("default_member_permissions") or 0).isdecimal():
        errors.append("default permissions are a number")
    if data["type"] != 1:
        errors.append("a command has an unknown type")
    if not {*data.get("contexts", ())} <= {0, 1, 2} or not {*data.get("integration_types", ())} <= {0, 1}:
        errors.append("a command has an unknown context or integration type")
    if not errors and _count_characters(data) > MAX_COMMAND_LENGTH:
        errors.append(f"/{data['name']} has more than {MAX_COMMAND_LENGTH} characters in all")
    return errors


def _count_characters(node: Any) -> int:
    """Count a command's names, descriptions and values as Discord does, each in its longest translation."""
    if isinstance(node, list):
        return sum(map(_count_characters, node))
    if not isinstance(node, dict):
        return 0
    longest = max(map(len, node.get("description_localizations", {}).values()), default=0)
    longest_name = max(map(len, node.get("name_localizations", {}).values()), default=0)
    value = node.get("value", "")
    return (
        max(len(node.get("name", "")), longest_name)
        + max(len(node.get("description", "")), longest)
        + (len(value) if isinstance(value, str) else 0)
        + _count_characters(node.get("options", []))
        + _count_characters(node.get("choices", []))
    )


def _validate_name_and_description(data: Mapping[str, Any]) -> Errors:
    errors = _validate_text("a description", data["description"], limits.MAX_COMMAND_DESCRIPTION_LENGTH)
    names = (data["name"], *data.get("name_localizations", {}).values())
    if not all(isinstance(name, str) and _NAME.fullmatch(name) and name == name.lower() for name in names):
        errors.append("a name must be 1 to 32 lower-case letters, digits or dashes")
    for key in ("name_localizations", "description_localizations"):
        if not {*data.get(key, {})} <= _LOCALES:
            errors.append("a locale is not supported by Discord")
        limit = limits.MAX_COMMAND_DESCRIPTION_LENGTH if key.startswith("desc") else limits.MAX_COMMAND_NAME_LENGTH
        errors += [
            error for item in data.get(key, {}).values() for error in _validate_text("a translation", item, limit)
        ]
    return errors


def _validate_options(options: Any, depth: int) -> Errors:
    errors = _validate_list(options, MAX_OPTIONS, "options", lambda option: _validate_option(option, depth))
    if errors:
        return errors
    required = [bool(option.get("required")) for option in options]
    if required != sorted(required, reverse=True):
        errors.append("a required option follows an optional one")
    return errors + _validate_unique_names("a command's options", options)


def _validate_unique_names(what: str, siblings: Any) -> Errors:
    """Check that no name or translation also names a sibling in the same locale."""
    locales = {locale for sibling in siblings for locale in sibling.get("name_localizations", {})}
    names = (
        f"{locale} {name}"
        for sibling in siblings
        for locale in ("", *locales)
        for name in {sibling["name"], sibling.get("name_localizations", {}).get(locale, sibling["name"])}
    )
    return _validate_unique(what, names)


def _validate_option(data: Any, depth: int) -> Errors:
    errors = _validate_keys(
        "an option",
        data,
        "name description type",
        "name_localizations description_localizations options required choices autocomplete max_length"
        " min_value max_value",
    )
    if errors:
        return errors
    errors = _validate_name_and_description(data)
    match data["type"], depth:
        case 1, (0 | 1):
            errors += _validate_options(data.get("options", []), depth=2)
        case 2, 0:
            errors += _validate_options(data.get("options", []), depth=1)
        case ((3 | 4 | 5 | 6), _):
            if data.get("autocomplete") and data.get("choices"):
                errors.append("an option has both choices and autocomplete")
            errors += _validate_list(data.get("choices", []), limits.MAX_CHOICES, "choices", _validate_choice)
        case _:
            errors.append("an option has an unknown type or is nested too deeply")
    return errors


def _validate_choice(data: Any) -> Errors:
    errors = _validate_keys("a choice", data, "name value", "name_localizations")
    return errors or _validate_text("a choice", data["name"], limits.MAX_CHOICE_LENGTH) + _validate_text(
        "a choice's value", data["value"], limits.MAX_CHOICE_LENGTH
    )


# Messages


def validate_message(data: Any) -> Errors:
    """Validate the body of a new or edited message."""
    optional = "flags content message_reference nonce enforce_nonce attachments embeds"
    errors = _validate_keys("a message", data, "components allowed_mentions", optional)
    if errors:
        return errors
    is_card = bool(data.get("flags", 0) & _COMPONENTS_V2_FLAG)
    if data.get("flags", 0) & ~_ALLOWED_FLAGS:
        errors.append("a message has unexpected flags")
    if is_card and data.get("content") is not None:
        errors.append("a card has content")
    if data.get("embeds"):
        errors.append("a message has embeds")
    if not is_card:
        errors += _validate_text("a plain message's content", data.get("content"), _MAX_CONTENT_LENGTH)
        if len(data["components"]) > limits.MAX_ROW_BUTTONS or any(
            component["type"] != 1 for component in data["components"]
        ):
            errors.append("a plain message may have only up to five action rows")
    is_alert = str(data.get("content")).startswith(("@here Reminder", "@everyone Reminder"))
    if data["allowed_mentions"].get("parse") != (["everyone"] if is_alert else []):
        errors.append("allowed_mentions.parse must be empty, except in a reminder that alerts its channel")
    if "nonce" in data:
        errors += _validate_text("a nonce", data["nonce"], limits.MAX_NONCE_LENGTH)
    errors += _validate_list(
        data["components"],
        limits.MAX_COMPONENTS_PER_MESSAGE,
        "components",
        lambda component: _validate_component(component, nested=False),
    )
    if errors:
        return errors
    components = list(_walk_components(data["components"]))
    if is_card and not components:
        errors.append("a message is empty")
    if len(components) > limits.MAX_COMPONENTS_PER_MESSAGE:
        errors.append(f"a message has more than {limits.MAX_COMPONENTS_PER_MESSAGE} components")
    if sum(len(component.get("content", "")) for component in components) > limits.MAX_TOTAL_COMPONENT_TEXT_LENGTH:
        errors.append(f"a message has more than {limits.MAX_TOTAL_COMPONENT_TEXT_LENGTH} characters")
    return errors + _validate_unique(
        "a message", (component["custom_id"] for component in components if "custom_id" in component)
    )


def validate_thread(data: Any) -> Errors:
    """Validate the body that starts a thread from a message."""
    errors = _validate_keys("a thread", data, "name auto_archive_duration")
    return errors or _validate_text("a thread's name", data["name"], limits.MAX_THREAD_NAME_LENGTH)


def _walk_components(components: Iterable[Any]) -> Iterable[Any]:
    for component in components:
        yield component
        yield from _walk_components(component.get("components", ()))
        if "accessory" in component:
            yield component["accessory"]


def _validate_component(data: Any, *, nested: bool) -> Errors:
    if data.get("components") == []:
        return ["an action row or container is empty"]
    match data.get("type"):
        case 10:
            errors = _validate_keys("a text", data, "type content", "id")
            return errors or _validate_text("a text", data["content"], limits.MAX_TOTAL_COMPONENT_TEXT_LENGTH)
        case 1:
            errors = _validate_keys("a row", data, "type components", "id")
            if not errors and any(component.get("type") == 3 for component in data["components"]):
                return _validate_list(data["components"], 1, "selects of a row", _validate_select)
            return errors or _validate_list(
                data["components"], limits.MAX_ROW_BUTTONS, "buttons of a row", _validate_button
            )
        case 9:
            errors = _validate_keys("a section", data, "type components accessory", "id")
            return errors or _validate_button(data["accessory"]) + _validate_list(
                data["components"],
                3,
                "texts of a section",
                lambda text: _validate_component(text, nested=True),
            )
        case 14:
            return _validate_keys("a separator", data, "type", "id divider")
        case 12:
            errors = _validate_keys("a gallery", data, "type items", "id")
            return errors or _validate_list(data["items"], 1, "images", _validate_image)
        case 13:
            errors = _validate_keys("a file", data, "type file", "id")
            return errors or _validate_keys("a file reference", data["file"], "url")
        case 17 if not nested:
            errors = _validate_keys("a container", data, "type components", "id accent_color")
            return errors or _validate_list(
                data["components"],
                limits.MAX_COMPONENTS_PER_MESSAGE,
                "components",
                lambda component: _validate_component(component, nested=True),
            )
        case _:
            return ["a message has a component that we never send there"]


def _validate_image(data: Any) -> Errors:
    errors = _validate_keys("an image", data, "media description")
    if not errors and not re.fullmatch(r"attachment://bar(-\d+)+\.png", data["media"]["url"]):
        errors = ["an image is not a result bar"]
    return errors or _validate_text("an image description", data["description"], 1024)


def _validate_button(data: Any) -> Errors:
    if data.get("style") == 5:  # A link button.
        return _validate_keys("a link", data, "type style label url", "id") or _validate_text(
            "a label", data["label"], limits.MAX_BUTTON_LABEL_LENGTH
        )
    errors = _validate_keys("a button", data, "type style label custom_id", "id disabled")
    if errors:
        return errors
    errors = _validate_text("a label", data["label"], limits.MAX_BUTTON_LABEL_LENGTH)
    errors += _validate_text("a custom id", data["custom_id"], limits.MAX_CUSTOM_ID_LENGTH)
    if data["type"] != 2 or data["style"] not in (1, 2, 4):
        errors.append("a button has an unexpected type or style")
    return errors


def _validate_select(data: Any) -> Errors:
    errors = _validate_keys("a select", data, "type custom_id placeholder options", "max_values id disabled")
    if errors:
        return errors
    errors = _validate_text("a custom id", data["custom_id"], limits.MAX_CUSTOM_ID_LENGTH)
    errors += _validate_text("a placeholder", data["placeholder"], limits.MAX_PLACEHOLDER_LENGTH)
    if not 1 <= data.get("max_values", 1) <= len(data["options"]):
        errors.append("a select menu's max_values is out of range")
    return errors + _validate_select_options(data["options"])


# Interaction responses


def validate_interaction_response(response: Any) -> Errors:
    """Validate the initial response to an interaction."""
    errors = _validate_keys("a response", response, "type", "data")
    if errors:
        return errors
    data = response.get("data") or {}
    match response["type"]:
        case 1:
            return []
        case 4 | 7:
            return validate_message(data)
        case 5:
            return _validate_keys("a deferral", data, "flags")
        case 8:
            return _validate_keys("suggestions", data, "choices") or _validate_list(
                data["choices"], limits.MAX_CHOICES, "suggestions", _validate_choice
            )
        case 9:
            return validate_modal(data)
        case _:
            return ["a response has an unknown type"]


def validate_modal(data: Any) -> Errors:
    """Validate a modal."""
    errors = _validate_keys("a modal", data, "custom_id title components")
    if errors:
        return errors
    errors = _validate_text("a modal's custom id", data["custom_id"], limits.MAX_CUSTOM_ID_LENGTH)
    errors += _validate_text("a modal's title", data["title"], limits.MAX_MODAL_TITLE_LENGTH)
    errors += _validate_list(data["components"], limits.MAX_MODAL_FIELDS, "fields", _validate_label)
    has_input = any(component["type"] == 18 for component in data["components"] if "type" in component)
    return errors or ([] if has_input else ["a modal has no inputs"])


def _validate_label(data: Any) -> Errors:
    if data.get("type") == 10:
        return _validate_component(data, nested=True)
    if data.get("type") != 18:
        return ["a modal has a component that is not a label"]
    errors = _validate_keys("a label", data, "type label component", "description id")
    if errors:
        return errors
    errors = _validate_text("a label", data["label"], limits.MAX_FIELD_LABEL_LENGTH)
    if "description" in data:
        errors += _validate_text("a description", data["description"], limits.MAX_FIELD_DESCRIPTION_LENGTH)
    return errors + _validate_input(data["component"])


def _validate_input(data: Any) -> Errors:
    errors = _validate_text("a field's id", data.get("custom_id"), limits.MAX_CUSTOM_ID_LENGTH)
    select_keys = "required min_values max_values"
    match data.get("type"):
        case 4:
            errors += _validate_keys("a text", data, "type custom_id style", "required max_length value placeholder")
            errors += _validate_text("a placeholder", data.get("placeholder", ""), 100, minimum=0)
            return errors + _validate_text(
                "a field's text", data.get("value", ""), limits.MAX_TEXT_INPUT_LENGTH, minimum=0
            )
        case 3:
            errors += _validate_keys("a select", data, "type custom_id options", select_keys)
            return errors or _validate_select_options(data["options"])
        case 5:
            errors += _validate_text("a placeholder", data.get("placeholder", ""), 150, minimum=0)
            optional = f"{select_keys} default_values placeholder"
            return errors + _validate_keys("a user select", data, "type custom_id", optional)
        case 6:
            return errors + _validate_keys("a role select", data, "type custom_id", select_keys)
        case 21:
            errors += _validate_keys("radio buttons", data, "type custom_id options", "required")
            return errors or _validate_select_options(data["options"], 2, MAX_RADIO_OR_CHECKBOX_OPTIONS)
        case 22:
            errors += _validate_keys("a checkbox group", data, "type custom_id options", select_keys)
            return errors or _validate_select_options(data["options"], 1, MAX_RADIO_OR_CHECKBOX_OPTIONS)
        case _:
            return ["a modal has an unexpected input type"]


def _validate_select_options(options: Any, minimum: int = 1, limit: int = limits.MAX_CHOICES) -> Errors:
    errors = _validate_list(options, limit, "options", _validate_select_option)
    if not errors and len(options) < minimum:
        return [f"there are {minimum} options at least"]
    return errors or _validate_unique("a select", (option["value"] for option in options))


def _validate_select_option(data: Any) -> Errors:
    errors = _validate_keys("an option", data, "label value", "default description")
    if errors:
        return errors
    errors = _validate_text("a label", data["label"], limits.MAX_CHOICE_LENGTH) + _validate_text(
        "a value", data["value"], limits.MAX_CHOICE_LENGTH
    )
    return errors + (
        _validate_text("a description", data["description"], limits.MAX_CHOICE_LENGTH) if "description" in data else []
    )
