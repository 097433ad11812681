"""The lines of a conversation as a file has them. They are **fixed**: people keep such files.

# a comment
ana: /group create Tea
ben #board: /poll list
ben dm: /me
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
from collections.abc import Iterator, Sequence
from datetime import timedelta

from adapters.console.users import DM, MAIN, NAME
from bot.frozen import frozen
from bot.parse import tokenizer

_SPEAKS = rf"(?s)({NAME})(?:\s+(#[^\s:#]+|{DM}))?\s*:(.*)"
_SPAN = re.compile(r"(\d{1,9})\s*(w|d|h|min|m|s)(?![^\W\d_])\s*", re.IGNORECASE)
_SECONDS = {"w": 604_800, "d": 86_400, "h": 3_600, "min": 60, "m": 60, "s": 1}
LONGEST = timedelta(days=36_525)
"""The most time that can pass in a conversation: a hundred years."""

_FAULTS = 5

FORMS = (
    "Write NAME: /command …, NAME #channel: /command …, NAME dm: /command …, "
    'NAME: press "LABEL" [on ID], +2d 3h, NAME leaves, NAME returns, NAME gets @role, NAME loses @role, restart, '
    "or # and a comment."
)


class ScriptSyntaxError(ValueError):
    """`str()` says what is wrong with a line, and what would be right."""


@frozen
class Says:
    name: str
    said: str
    channel: str = MAIN


@frozen
class Presses:
    name: str
    said: str
    label: str
    on: str = ""


@frozen
class Passes:
    said: str
    by: timedelta


@frozen
class Moves:
    """Somebody leaves the place, or is back."""

    name: str
    said: str
    here: bool


@frozen
class Changes:
    """Somebody gets a role of the place, or loses it."""

    name: str
    said: str
    role: str
    has: bool


@frozen
class Restarts:
    said: str = "restart"


Line = Says | Presses | Passes | Moves | Changes | Restarts
_MOVES = {"leaves": False, "returns": True}
_CHANGES = {"gets": True, "loses": False}


def parse_script(text: str) -> tuple[list[Line], list[tuple[int, ScriptSyntaxError]]]:
    """The lines of a file, and the faults by line number."""
    lines: list[Line] = []
    faults: list[tuple[int, ScriptSyntaxError]] = []
    passed = timedelta(0)
    # splitlines() would also split at odd characters within values.
    for number, written in enumerate(text.removeprefix("\ufeff").split("\n"), 1):
        try:
            for read in _read(written.strip(" \t\r")):
                passed += read.by if isinstance(read, Passes) else timedelta(0)
                if passed > LONGEST:
                    raise ScriptSyntaxError("More than a hundred years cannot pass. Let less time pass.")
                lines.append(read)
        except ScriptSyntaxError as fault:
            faults.append((number, fault))
    return lines, faults


def fault_lines(faults: Sequence[tuple[int, ScriptSyntaxError]]) -> list[str]:
    """The first few faults as text. A wrong file would have very many."""
    texts = [f"line {number}: {fault}" for number, fault in faults[:_FAULTS]]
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
        label, on = read_press(text)
        return Presses(name, text, label, on)
    raise ScriptSyntaxError(
        f"What {name} says begins neither with / nor with press. "
        f'Write {name}: /command … or {name}: press "LABEL" [on ID].'
    )


def read_press(text: str) -> tuple[str, str]:
    """The label and the short id of `press "LABEL" [on ID]`. Raises ScriptSyntaxError."""
    try:
        words = tokenizer.tokenize(text)
    except tokenizer.UnclosedQuoteError:
        words = []
    texts = [tokenizer.join_tokens([word]) for word in words]
    if len(words) in (2, 4) and words[1].is_quoted and not words[1].name and texts[2:3] in ([], ["on"]):
        return texts[1], texts[3] if len(texts) == 4 else ""
    raise ScriptSyntaxError(
        'A button is pressed by its label in quotes: press "LABEL", or press "LABEL" on P-1.'
    )


def read_span(written: str) -> timedelta:
    """How much time `+2d 3h` lets pass. Raises ScriptSyntaxError."""
    rest = written.removeprefix("+").strip()
    place, seconds = 0, 0
    while match := _SPAN.match(rest, place):
        seconds += int(match[1]) * _SECONDS[match[2].lower()]
        place = match.end()
    if not rest or place < len(rest):
        raise ScriptSyntaxError(
            f"I cannot read “{_shortened(written)}” as time that passes. "
            "Write it as in +2d 3h or +90min; the units are w, d, h, min (or m) and s."
        )
    if seconds > LONGEST.total_seconds():
        raise ScriptSyntaxError("More than a hundred years cannot pass. Let less time pass.")
    return timedelta(seconds=seconds)


def _shortened(written: str) -> str:
    return written if len(written) <= 60 else f"{written[:59]}…"
