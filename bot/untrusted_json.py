"""The parsing of JSON that somebody else wrote."""

import json
from collections.abc import Iterable
from typing import Any, Final

MAX_JSON_DEPTH: Final = 64
"""How many arrays and objects may enclose each other. Code that walks deeper values could exhaust the stack."""


class JsonTooDeepError(ValueError):
    """The JSON is nested too deeply. The message is a clause that names the limit."""

    def __init__(self) -> None:
        super().__init__(f"it is nested more than {MAX_JSON_DEPTH} levels deep")


def parse_json(text: str | bytes, **options: Any) -> Any:
    """Parse JSON as `json.loads` does, with its options.

    Raises:
        JsonTooDeepError: It has more than `MAX_JSON_DEPTH` levels.
        ValueError: It is not JSON.
    """
    try:
        value = json.loads(text, **options)
    except RecursionError:
        raise JsonTooDeepError from None
    level: list[Iterable[Any]] = [[value]]
    for _ in range(MAX_JSON_DEPTH + 1):
        level = [
            child.values() if isinstance(child, dict) else child
            for parent in level
            for child in parent
            if isinstance(child, (dict, list))
        ]
        if not level:
            return value
    raise JsonTooDeepError
