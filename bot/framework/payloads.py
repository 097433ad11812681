"""Button payloads: a command's path and arguments, encoded in at most 100 characters.

A payload is not a secret, and a forged one meets the same permission checks as a typed command. It
identifies entities by their unique keys, so an old button never acts on a new entity.
"""

import re
from collections.abc import Iterable
from urllib.parse import quote, unquote

from bot.contracts.interactions import Request, RequestSource
from bot.framework.signature import UNDO_FLAG

ENTITY_KEY_PREFIX = "\x1f"
"""The prefix of an entity's key in a draft. It cannot be typed, because control characters are rejected."""
MAX_PAYLOAD_LENGTH = 100
"""Discord's limit for a custom id, the lowest of all platforms."""
_VERSION = "1"
_is_plain = re.compile(r"[A-Za-z0-9_-]*").fullmatch


class PayloadTooLongError(ValueError):
    """The error for a button whose payload exceeds the limit, which is a programming error."""


def encode_payload(path: str, values: Iterable[tuple[str, str]], select_param: str = "") -> str:
    """Encode a command and its arguments as the payload of a button or a select menu.

    Args:
        values: Its arguments, as `(name, value)` pairs.
        select_param: For a select menu, the parameter that receives the picked value.

    Raises:
        PayloadTooLongError: The result would exceed `MAX_PAYLOAD_LENGTH`.
    """
    pairs = [f"{name}={value if _is_plain(value) else _escape_value(value)}" for name, value in values]
    payload = "~".join([_VERSION, path.replace(" ", "."), *pairs, *([select_param] if select_param else ())])
    if len(payload) > MAX_PAYLOAD_LENGTH:
        raise PayloadTooLongError(f"{len(payload)} characters: {payload[:120]}")
    return payload


def _escape_value(value: str) -> str:
    # `quote` leaves the separator `~` alone, because it is an unreserved character in URLs.
    # Times and participant numbers stay unescaped, so that two dates and a member fit into a payload.
    return quote(value, safe=" @:#").replace("~", "%7E")


def decode_payload(payload: str) -> tuple[str, dict[str, str]]:
    """Decode a button's payload.

    Returns:
        The command's path, and its arguments by name.

    Raises:
        ValueError: The payload was not produced by `encode_payload`.
    """
    version, _, rest = payload.partition("~")
    path, *pairs = rest.split("~")
    if version != _VERSION or len(payload) > MAX_PAYLOAD_LENGTH or not path:
        raise ValueError("invalid button payload")
    arguments: dict[str, str] = {}
    for pair in pairs:
        name, equals, encoded = pair.partition("=")
        if not equals or not name.isidentifier() or name in arguments:
            raise ValueError("invalid button payload")
        arguments[name] = unquote(encoded, errors="strict") if "%" in encoded else encoded
    return path.replace(".", " "), arguments


def decode_selection(payload: str, value: str) -> tuple[str, dict[str, str]]:
    """Decode a select menu's payload, and add the picked value to its arguments.

    Returns:
        The command's path, and its arguments by name.

    Raises:
        ValueError: The payload was not produced by `encode_payload` for a select menu.
    """
    button_payload, _, param = payload.rpartition("~")
    path, arguments = decode_payload(button_payload)
    if len(payload) > MAX_PAYLOAD_LENGTH or not param.isidentifier() or param in arguments:
        raise ValueError("invalid button payload")
    return path, {**arguments, param: value}


def is_undo(request: Request) -> bool:
    """Return whether a request comes from an **Undo** button."""
    return request.source is RequestSource.CLICK and UNDO_FLAG in request.arguments
