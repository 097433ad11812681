"""The everyday verbs that work on every noun: `todo remove` is `action cancel`, and `poll end` is `poll close`."""

from collections.abc import Container
from typing import Final

_MEANINGS: Final = {
    "list ls": "list show",
    "show view info details get": "show list",
    "status": "show",
    "create new": "create open schedule add raise send",
    "add": "open schedule raise",  # `group add @ben` must not create a group.
    "edit update change modify config configure settings": "edit settings schedule",
    "move reschedule postpone": "edit",
    "done complete completed finish finished resolve tick": "done close resolve adjourn",
    "close end": "close end done resolve adjourn",
    "stop": "close end cancel",
    "delete remove del rm drop": "cancel delete remove revoke end withdraw",
    "undone uncheck": "reopen",
    "ping nudge": "remind",
    "cancel": "end revoke withdraw",
}
"""Synonyms, and the verbs of the commands that they can stand for. The first that a noun has applies."""
VERBS: Final = {word: (word, *meanings.split()) for words, meanings in _MEANINGS.items() for word in words.split()}


def find_path_for_verb(noun: str, verb: str, paths: Container[str]) -> str | None:
    """Return the path that an everyday verb means for a noun, or None if the noun has no such command."""
    return next((path for meaning in VERBS.get(verb, ()) if (path := f"{noun} {meaning}") in paths), None)
