"""The BLT ballot file format, with common extensions.

It is defined in I. D. Hill, B. A. Wichmann and D. R. Woodall, "Algorithm 123" (1987).

    4 2                 four options, two seats
    -2                  option 2 has withdrawn
    3 1 3=4 0           three ballots: 1 first, then 3 and 4 equally; 0 ends a ballot
    1 2 - 1 0           a skipped rank is ignored
    0                   the end of the ballots
    "Adam"              the names, in order (optional)
    "Basil" …
    "Title"

`#` begins a comment. A ballot may begin with an identifier in parentheses. Identifiers are ignored, as are
the source and comment that may follow the title.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from typing import Final

from bot.i18n import Code, Text
from commands.polls.tally.elections import Ballot, BallotSet, Ranked, Tiers
from commands.polls.tally.errors import MOST_WEIGHT, check_names, check_number, in_line, quoted, whole

_END: Final = "0"
_IDENTIFIER: Final = r"\([^()]*\)\s*"
_WITHDRAWN: Final = r"-[0-9]+(\s+-[0-9]+)*"
_STRING: Final = re.compile(r'\s*"((?:[^"]|"")*)"')
_UNQUOTED_COMMENT: Final = r'((?:[^"#]|"[^"]*")*)#.*'
_MARKS: Final = str.maketrans("", "", "()#")
_AFTER_THE_NAMES: Final = 3
"""The title, source and comment that may follow the names."""

_Lines = Iterator[tuple[int, str]]


def read_blt(text: str) -> BallotSet:
    """Parse a BLT file.

    Raises:
        CommandError: The file is malformed. The message gives the line number.
    """
    lines = _significant(text)
    line, header = next(lines, (1, ""))
    if len(header.split()) != 2:
        raise in_line(line, Text("a BLT file begins with the number of options and the number of seats."))
    option_count, seats = (whole(number, line, least=1, most=MOST_WEIGHT) for number in header.split())
    check_number(option_count, line)
    ballots = Counter[Ballot]()
    withdrawn: set[int] = set()
    for line, content in lines:
        if content == _END:
            break
        if not ballots and re.fullmatch(_WITHDRAWN, content):
            withdrawn |= {
                whole(number[1:], line, least=1, most=option_count) - 1 for number in content.split()
            }
        else:
            weight, tiers = _ballot(content, line, option_count)
            ballots[Ranked(tiers)] += weight
    else:
        raise in_line(
            line, Text("the file ends here, without the line {end} that ends the ballots.", end=Code(_END))
        )
    names, title = _names(lines, option_count)
    return BallotSet(names or tuple(range(1, option_count + 1)), ballots, seats, frozenset(withdrawn), title)


def write_blt(
    options: Sequence[str],
    seats: int,
    title: str,
    votes: Iterable[tuple[str, int, Tiers]],
    withdrawn: frozenset[int] = frozenset(),
) -> str:
    """Format ranked ballots as a BLT file.

    Each of `votes` is a voter's name, a weight and a ranking. A name becomes the ballot's identifier.
    """
    lines = [f"{len(options)} {seats}"]
    if withdrawn:
        lines.append(" ".join(f"-{option + 1}" for option in sorted(withdrawn)))
    for name, weight, tiers in votes:
        identifier = f"({name.translate(_MARKS)}) " if name else ""
        ranks = "".join(f"{'='.join(str(option + 1) for option in tier)} " for tier in tiers)
        lines.append(f"{identifier}{weight} {ranks}{_END}")
    names = ('"{}"'.format(name.replace('"', '""')) for name in (*options, title))
    return "\n".join((*lines, _END, *names, ""))


def _significant(text: str) -> _Lines:
    """Yield the number and content of each line that is neither blank nor a comment."""
    for number, line in enumerate(text.split("\n"), 1):
        if "#" in line and (match := re.fullmatch(_UNQUOTED_COMMENT, line)):
            line = match[1]
        if line := line.strip():
            yield number, line


def _ballot(content: str, line: int, options: int) -> tuple[int, Tiers]:
    """Parse a ballot line into its weight and ranking."""
    words = (re.sub(_IDENTIFIER, "", content, count=1) if content.startswith("(") else content).split()
    if len(words) < 2 or words[-1] != _END:
        text = Text(
            "a ballot is a weight, then options, then {end}. This is {content}.",
            end=Code(_END),
            content=quoted(content),
        )
        raise in_line(line, text)
    tiers = [
        [whole(number, line, least=1, most=options) for number in word.split("=")]
        for word in words[1:-1]
        if word != "-"
    ]
    ranked = [option for tier in tiers for option in tier]
    if duplicate := next(
        (option for index, option in enumerate(ranked, 1) if option in ranked[index:]), None
    ):
        raise in_line(line, Text("this ballot names option {number} twice.", number=Code(str(duplicate))))
    weight = whole(words[0], line, least=1, most=MOST_WEIGHT)
    return weight, tuple(tuple(sorted(option - 1 for option in tier)) for tier in tiers)


def _names(lines: _Lines, options: int) -> tuple[tuple[str, ...], str]:
    """Parse the option names, if any, and the title."""
    names: list[tuple[str, int]] = []
    line = 0
    for line, content in lines:
        position = 0
        while position < len(content):
            string = _STRING.match(content, position)
            if string is None or len(names) == options + _AFTER_THE_NAMES:
                raise in_line(
                    line,
                    Text(
                        "after the ballots stand names in quotation marks. This is {content}.",
                        content=quoted(content),
                    ),
                )
            names.append((string[1].replace('""', '"').strip(), line))
            position = string.end()
    if 0 < len(names) < options:
        raise in_line(
            line, Text("the file names {names} of its {options} options.", names=len(names), options=options)
        )
    check_names(names[:options])
    return tuple(name for name, _ in names[:options]), names[options][0] if len(names) > options else ""
