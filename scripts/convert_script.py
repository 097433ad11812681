"""Convert play scripts that use former names of commands, parameters, values, charter settings and buttons.

Usage: `python -m scripts.convert_script FILE...` rewrites the files in place.

The names come from tests/data/renamed.tsv. A parameter or value that was renamed in only one command is listed
after the new path of that command.
"""

from __future__ import annotations

import csv
import re
import sys
from collections.abc import Mapping
from functools import cache
from pathlib import Path

TABLE = Path(__file__).parents[1] / "tests" / "data" / "renamed.tsv"

_ID = r"(?:[A-Za-z]-[0-9]+(?:\.[0-9]+)?|\{[^{}]+\})"
"""A short id, or a placeholder for one."""
_NOUNS_BY_ID_LETTER = {
    "a": "action",
    "d": "decision",
    "m": "meeting",
    "o": "objection",
    "p": "poll",
    "q": "request",
    "r": "rota",
    "t": "rota",
}
_NOUNS_BY_SLASH_NAME = {"meet": "meeting", "object": "objection"}
_PATHS_BY_FIRST_WORDS = {
    "results": "poll show",
    "poll results": "poll show",
    "polls": "poll list",
    "away": "member away",
    "call": "call",
    "disclose": "disclose",
}
_COMMAND = re.compile(r"(?<![\w/.}<:-])(/(?:wg )?)(\w(?:(?! /[a-z])[^`\n])*)")
"""A slash and what follows it, up to the end of the line or code span, or to the next command."""
_QUOTED = r'"[^"]*"|“[^”]*”|«[^»]*»'
_PRESS = re.compile(r'(\bpress ")([^"]+)(")')


@cache
def load_renames(kind: str) -> Mapping[str, str]:
    """Map the old names of one kind to the new ones."""
    with TABLE.open(encoding="utf-8", newline="") as file:
        rows = csv.DictReader(file, delimiter="\t", quoting=csv.QUOTE_NONE)
        return {row["old"]: row["new"] for row in rows if row["kind"] == kind}


def convert_line(text: str) -> str:
    """Return a line of a play script with the current names. Quoted texts are left as they are."""
    text = _PRESS.sub(lambda match: match[1] + load_renames("button").get(match[2], match[2]) + '"', text)
    return convert_commands(text)


def convert_commands(text: str) -> str:
    """Convert every command that begins with a slash in a text."""
    return _COMMAND.sub(lambda match: match[1] + convert_command(match[2]), text)


def convert_command(line: str) -> str:
    """Convert one command, given without its slash."""
    return _convert_arguments(_convert_name(line))


def _convert_name(line: str) -> str:
    line = re.sub(r"^group set(?:tings)? part_of:", "subgroup apply ", line)
    line = re.sub(rf"^meeting take( {_ID})? (?:topic:)?end\b", r"meeting take end\1", line)
    if match := re.match(rf"(?:([a-z]+) )?({_ID}) ([a-z]+)\b(?!:)", line):  # `poll P-1 amend`, `P-1 amend`
        id_noun = _NOUNS_BY_ID_LETTER.get(match[2][0].casefold())
        noun = _NOUNS_BY_SLASH_NAME.get(match[1], match[1]) or id_noun
        name = f"{noun} {match[3]}"
        is_text = match[1] in _NOUNS_BY_SLASH_NAME and id_noun not in (noun, None)  # `object P-1 keep it`
        if name in load_renames("command") and not is_text:
            return _convert_name(f"{name} {match[2]}{line[match.end() :]}")
    if match := re.match(rf"(rota|request) ({_ID})", line):
        return f"{'rotation' if match[1] == 'rota' else 'liaison'}{line[match.end(1) :]}"
    if match := re.match(r"help /?", line):
        topic = line[match.end() :]
        features = {"record": "audit", "family": "subgroup", "request": "liaison", "words": "policy"}
        return match[0] + (features.get(topic) or re.sub(r" \w+:\w+", "", _convert_name(topic)))
    for old in sorted(load_renames("command"), key=len, reverse=True):
        # A noun that is followed by a verb names another command: `glossary add`.
        boundary = r"(?![\w/=-]|[.:?]\w)" + ("" if " " in old else r"(?! [a-z]+\b(?!:))")
        if match := re.match(rf"{re.escape(old)}{boundary}( {_ID})?", line):
            path, implied = re.findall(r"^(.+?)((?: \w+:\w+)*)$", load_renames("command")[old])[0]
            return f"{path}{match[1] or ''}{implied}{line[match.end() :]}"
    return line


def _convert_arguments(line: str) -> str:
    path = " ".join(line.split()[:2])
    if re.fullmatch(rf"(poll|meeting) {_ID}", path):
        path = f"{path.split()[0]} show"
    path = _PATHS_BY_FIRST_WORDS.get(path) or _PATHS_BY_FIRST_WORDS.get(path.partition(" ")[0], path)
    parameters = {old: new for old, new in load_renames("parameter").items() if " " not in old}
    parameters |= _select_renames("parameter", path)
    line = re.sub(
        rf"{_QUOTED}|(?<= )(\w+):",
        lambda match: f"{parameters.get(match[1], match[1])}:" if match[1] else match[0],
        line,
    )
    if path == "charter propose":
        for old, new in load_renames("setting").items():
            line = re.sub(rf"\b{old}\b" if "=" in old else rf"\b{old}(?= ?=)", new, line)
    for old, new in _select_renames("value", path).items():
        line = _convert_value(line, old, new)
    return line


def _convert_value(line: str, old: str, new: str) -> str:
    """Replace a value that stands alone, in quotes or not."""
    line = re.sub(rf'(?:(?<=")|(?<=\| )){old}(?= =)', new, line)  # `"done = 1 | stopped = 2"`
    pattern = rf'"{old}"|{_QUOTED}|(?<=[ :])(?<!\bi )(?<!\bnot ){old}(?![\w:-]| come| make| attend| join)'
    return re.sub(pattern, lambda match: match[0].replace(old, new) if match[0].strip('"') == old else match[0], line)


def _select_renames(kind: str, path: str) -> dict[str, str]:
    """Return the renames that apply to one command only."""
    prefix = f"{path} "
    return {
        old.removeprefix(prefix): new.removeprefix(prefix)
        for old, new in load_renames(kind).items()
        if old.startswith(prefix)
    }


def main(paths: list[str]) -> None:
    """Convert scripts in place."""
    for path in map(Path, paths):
        lines = path.read_text("utf-8").splitlines(keepends=True)
        path.write_text("".join(map(convert_line, lines)), "utf-8")


if __name__ == "__main__":
    main(sys.argv[1:])
