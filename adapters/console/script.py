"""The parser for conversation scripts.

The syntax is a stable interface, because users keep their scripts:

    # a comment
    ana: /group create Tea
    ben #board: /poll list
    ben dm: /inbox
    ben: press "Agree" on P-1
    +2d 3h
    eve leaves
    eve returns
    eve gets @ngo
    eve loses @ngo
    restart
"""

from __future__ import annotations
import re
from collections.abc import Iterator
from collections.abc import Sequence
from datetime import timedelta
from adapters.console.users import DM
from adapters.console.users import MAIN
from adapters.console.users import NAME
from bot.frozen import frozen
from bot.parse import tokenizer

_SPEAKS = rf"(?s)({NAME})(?:\s+(#[^\s:#]+|{DM}))?\s*:(.*)"
_SPAN = re.compile(r"(\d{1,9})\s*(w|d|h|min|m|s)(?![^\W\d_])\s*", re.IGNORECASE)
_SECONDS = {"w": 604_800, "d": 86_400, "h": 3_600, "min": 60, "m": 60, "s": 1}
LONGEST = timedelta(days=36_525)
"""The total time that may pass in one script: a hundred years."""

_FAULTS = 5

FORMS = (
    "Write NAME: /command …, NAME #channel: /command …, NAME dm: /command …, "
    'NAME: press "LABEL" [on ID], +2d 3h, NAME leaves, NAME returns, NAME gets @role, NAME loses @role, restart, '
    "or # and a comment."
)


class ScriptSyntaxError(ValueError):
    """A script line is invalid. The message explains the problem and the correct syntax."""


@frozen
class Says:
    """A script line in which a user sends a command."""

    name: str
    said: str
    channel: str = MAIN


@frozen
class Presses:
    """A script line in which a user clicks a button."""

    name: str
    said: str
    label: str
    on: str = ""
    """If set, only messages that contain this short id are searched for the button."""


@frozen
class Passes:
    """A script line that advances the clock."""

    said: str
    by: timedelta


@frozen
class Moves:
    """A script line in which a user leaves the workspace or returns to it."""

    name: str
    said: str
    here: bool


@frozen
class Changes:
    """A script line in which a user gains or loses a workspace role."""

    name: str
    said: str
    role: str
    has: bool


@frozen
class Restarts:
    """A script line that restarts the application."""

    said: str = "restart"


Line = Says | Presses | Passes | Moves | Changes | Restarts
_MOVES = {"leaves": False, "returns": True}
_CHANGES = {"gets": True, "loses": False}


def parse_script(text: str) -> tuple[list[Line], list[tuple[int, ScriptSyntaxError]]]:
    """Parse a script, and return its valid lines and its errors with their line numbers."""
    lines: list[Line] = []
    errors: list[tuple[int, ScriptSyntaxError]] = []
    elapsed = timedelta(0)
    # splitlines() would also split at Unicode line separators within values.
    for number, raw in enumerate(text.removeprefix("\ufeff").split("\n"), 1):
        try:
            for line in _read(raw.strip(" \t\r")):
                elapsed += line.by if isinstance(line, Passes) else timedelta(0)
                if elapsed > LONGEST:
                    raise ScriptSyntaxError("More than a hundred years cannot pass. Let less time pass.")
                lines.append(line)
        except ScriptSyntaxError as error:
            errors.append((number, error))
    return lines, errors


def fault_lines(faults: Sequence[tuple[int, ScriptSyntaxError]]) -> list[str]:
    """Format the first few errors and count the rest, because the wrong file would produce very many."""
    texts = [f"line {number}: {error}" for number, error in faults[:_FAULTS]]
    if more := len(faults) - len(texts):
        lines = "1 more line" if more == 1 else f"{more} more lines"
        texts.append(f"{lines} cannot be read. See that this is the right file.")
    return texts


def _read(written: str) -> Iterator[Line]:
    if not written or written.startswith("#"):
        return
    if written.startswith("+"):
        yield Passes(written, read_span(written))
    elif written == "restart":
        yield Restarts()
    elif (match := re.fullmatch(rf"({NAME})\s+(\w+)", written)) and match[2] in _MOVES:
        yield Moves(match[1], written, _MOVES[match[2]])
    elif (match := re.fullmatch(rf"({NAME})\s+(\w+)\s+(@{NAME})", written)) and match[2] in _CHANGES:
        yield Changes(match[1], written, match[3], _CHANGES[match[2]])
    elif match := re.fullmatch(_SPEAKS, written):
        name, channel, text = match[1], match[2] or MAIN, match[3].strip(" \t")
        yield _read_speech(name, channel, text)
    else:
        raise ScriptSyntaxError(f"I cannot read “{_shortened(written)}”. {FORMS}")


def _read_speech(name: str, channel: str, text: str) -> Line:
    if text.startswith("/"):
        return Says(name, text, channel)
    if text.partition(" ")[0].casefold() == "press":
        label, short_id = read_press(text)
        return Presses(name, text, label, short_id)
    raise ScriptSyntaxError(
        f"What {name} says begins neither with / nor with press. "
        f'Write {name}: /command … or {name}: press "LABEL" [on ID].'
    )


def read_press(text: str) -> tuple[str, str]:
    """Parse `press "LABEL" [on ID]` into the label and the short id, which may be empty.

    Raises:
        ScriptSyntaxError: The text has another form.
    """
    try:
        tokens = tokenizer.tokenize(text)
    except tokenizer.UnclosedQuoteError:
        tokens = []
    texts = [tokenizer.join_tokens([token]) for token in tokens]
    if len(tokens) in (2, 4) and tokens[1].is_quoted and not tokens[1].name and texts[2:3] in ([], ["on"]):
        return texts[1], texts[3] if len(texts) == 4 else ""
    raise ScriptSyntaxError(
        'A button is pressed by its label in quotes: press "LABEL", or press "LABEL" on P-1.'
    )


def read_span(written: str) -> timedelta:
    """Parse a duration such as `+2d 3h`.

    Raises:
        ScriptSyntaxError: The text is not a duration, or exceeds a hundred years.
    """
    rest = written.removeprefix("+").strip()
    position, seconds = 0, 0
    while match := _SPAN.match(rest, position):
        seconds += int(match[1]) * _SECONDS[match[2].lower()]
        position = match.end()
    if not rest or position < len(rest):
        raise ScriptSyntaxError(
            f"I cannot read “{_shortened(written)}” as time that passes. "
            "Write it as in +2d 3h or +90min; the units are w, d, h, min (or m) and s."
        )
    if seconds > LONGEST.total_seconds():
        raise ScriptSyntaxError("More than a hundred years cannot pass. Let less time pass.")
    return timedelta(seconds=seconds)


def _shortened(written: str) -> str:
    return written if len(written) <= 60 else f"{written[:59]}…"
