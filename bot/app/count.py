"""`convenor count` and `convenor draw`: independent recounts and repeated draws, without a database.

The exit codes are those of `bot.app.cli`. Invalid input returns 2.
"""

from __future__ import annotations

import json
import sys
from argparse import ArgumentParser, ArgumentTypeError, Namespace
from collections.abc import Sequence
from dataclasses import asdict, replace
from fractions import Fraction
from pathlib import Path
from typing import TYPE_CHECKING, Any, Final

from bot.errors import CommandError, invalid_argument
from bot.i18n import Code, LazyText, Plural, Text, verbatim

if TYPE_CHECKING:
    from bot.blocks import Block
    from bot.models.random_draw import Pick
    from commands.polls.tally.elections import BallotSet

COMMANDS: Final = {
    "count": "count a ballot file again: BLT, a Debian tally sheet, or our JSON",
    "draw": "repeat a draw by RFC 3797, verifiable random selection",
}
"""The help text of each subcommand."""

RULES: Final = (
    "irv",
    "schulze",
    "debian",
    "ranked-pairs",
    "scottish-stv",
    "meek-stv",
    "approval",
    "score",
    "gnso-council",
    "iso-dis",
)
"""The names of the counting rules, repeated here so that `--help` need not import `commands.polls.tally`."""

_REFUSED: Final = 2
_MOST: Final = 10**9


def add_arguments(command: str, parser: ArgumentParser) -> None:
    """Declare the options of `count` or `draw`."""
    if command == "count":
        _count_arguments(parser)
    else:
        _draw_arguments(parser)
    parser.add_argument("--json", action="store_true", help="for programs")


def _count_arguments(parser: ArgumentParser) -> None:
    add = parser.add_argument
    add("file", metavar="FILE", help="the ballots; - is standard input")
    add("--rule", required=True, metavar="NAME", help=", ".join(RULES))
    add("--seats", type=_whole, metavar="N", help="seats to fill, instead of what the file says")
    add(
        "--source",
        action="append",
        default=[],
        metavar="NUMBERS",
        help="a source of the draw that breaks ties; once for each, in published order",
    )
    add(
        "--unranked",
        choices=("last", "no-opinion"),
        help="what an option left unranked is to the ballot (last), where pairs are compared",
    )
    add("--voters", type=_whole, metavar="N", help="debian: how many could have voted, for the quorum")
    add("--quorum", type=_whole, metavar="VOTES", help="debian: the votes needed above the default option")
    add(
        "--majority",
        action="append",
        default=[],
        metavar="OPTION=3:1",
        help="debian: what an option needs against the default option",
    )
    add("--default", metavar="OPTION", help="debian: the default option (the last one)")
    add("--casting-vote", metavar="OPTION", help="debian: what the casting vote chose")
    add("--motion", metavar="KIND", help="gnso-council: which thresholds, such as default or supermajority")


def _draw_arguments(parser: ArgumentParser) -> None:
    pool = parser.add_mutually_exclusive_group(required=True)
    pool.add_argument("--pool", metavar="FILE", help="the pool, one name a line; - is standard input")
    pool.add_argument("--pool-size", type=_whole, metavar="N", help="a pool of numbers")
    parser.add_argument(
        "--source",
        action="append",
        required=True,
        metavar="NUMBERS",
        help="a source, such as '9 18 26 34 41 45'; once for each, in published order",
    )
    parser.add_argument("--pick", type=_whole, required=True, metavar="N", help="how many to draw")


def _whole(typed: str) -> int:
    if not (typed.isascii() and typed.isdigit()) or not 1 <= int(typed[:12]) <= _MOST or len(typed) > 12:
        raise ArgumentTypeError(f"{typed[:40]!r} is no whole number from 1 to {_MOST}")
    return int(typed)


def run(options: Namespace) -> int:
    """Run `count` or `draw`, print the result, and return the exit code."""
    from bot.app.process import write

    try:
        write(_count(options) if options.command == "count" else _draw(options))
    except CommandError as error:
        print(f"convenor {options.command}: {_plain(error.text)}", file=sys.stderr)
        return _REFUSED
    return 0


# Count


def _count(options: Namespace) -> str:
    """Count the ballot file and return the output. Raise CommandError for invalid input."""
    from commands.polls.tally.ballot_files import read
    from commands.polls.tally.json_output import as_data
    from commands.polls.tally.methods import count, rule_named
    from commands.polls.tally.views import page

    rule_named(options.rule)
    election = _with_terms(read(_text(options.file)), options)
    outcome = count(election, options.rule, options.source)
    if options.json:
        return _json(as_data(election, options.rule, outcome))
    return _page(page(election, options.rule, outcome))


def _with_terms(election: BallotSet, options: Namespace) -> BallotSet:
    """Override the file's counting options with those from the command line."""
    values: dict[str, Any] = {
        "voters": options.voters,
        "quorum": options.quorum,
        "motion": options.motion,
        "majorities": tuple(_majority(election, text) for text in options.majority) or None,
        "unranked_last": None if options.unranked is None else options.unranked == "last",
    }
    for name, parameter, text in (
        ("default", "default", options.default),
        ("casting_vote", "casting-vote", options.casting_vote),
    ):
        values[name] = None if text is None else _option(election, parameter, text)
    count_options = replace(
        election.terms, **{key: value for key, value in values.items() if value is not None}
    )
    return replace(election, seats=options.seats or election.seats, terms=count_options)


def _option(election: BallotSet, parameter: str, typed: str) -> int:
    """Return the index of an option that is given by name, or by its number from 1."""
    if typed in election.options:
        return election.options.index(typed)
    if typed.isascii() and typed.isdigit() and len(typed) < 5 and 1 <= int(typed) <= len(election.options):
        return int(typed) - 1
    raise invalid_argument(
        parameter,
        Text(
            "There is no option {typed}. The options: {options}.",
            typed=typed[:80],
            options=election.shown(*range(len(election.options))),
        ),
    )


def _majority(election: BallotSet, argument: str) -> tuple[int, Fraction]:
    """Parse `Option=3:1` or `Option=3` into the option's index and its ratio."""
    from bot.models.charter_values import parse_ratio

    name, _, ratio = argument.rpartition("=")
    option = _option(election, "majority", name.strip())
    try:
        return option, parse_ratio(ratio if ":" in ratio else f"{ratio}:1")
    except ValueError:
        example = Code("--majority 2=3:1")
        text = Text("A majority is an option and a ratio of at least 1:1, as in {example}.", example=example)
        raise invalid_argument("majority", text) from None


# Draw


def _draw(options: Namespace) -> str:
    """Perform the draw and return the output. Raise CommandError for invalid input."""
    from bot.models.random_draw import MOST, bits_needed, draw, key_of, read_pool

    names = None if options.pool is None else read_pool(_text(options.pool))
    size = options.pool_size if names is None else len(names)
    if size > MOST:
        raise invalid_argument("pool-size", Text("A pool has {most} at most.", most=MOST))
    if options.pick > size:
        raise invalid_argument(
            "pick", Text("{picks} cannot be drawn from {size}.", picks=options.pick, size=size)
        )
    key = key_of(options.source)
    picks, bits = draw(key, size, options.pick), bits_needed(size, options.pick)
    if not options.json:
        return _page(_drawn(size, key, bits, picks, names))
    rows = [{**asdict(pick), "name": names[pick.selected - 1] if names else None} for pick in picks]
    return _json({"pool": size, "key": key, "bits_needed": bits, "picks": rows})


def _drawn(
    size: int, key: str, bits: int, picks: Sequence[Pick], names: Sequence[str] | None
) -> tuple[Block, ...]:
    from bot.blocks import FieldList, Paragraph, Table

    headings = (Text("Pick"), Text("Number"), *((Text("Name"),) if names else ()))
    rows = tuple(
        (
            Text("{pick}", pick=pick.index),
            Text("{number}", number=pick.selected),
            *((verbatim(names[pick.selected - 1]),) if names else ()),
        )
        for pick in picks
    )
    return (
        FieldList(((Text("Pool"), Text("{size}", size=size)), (Text("Key"), Text("{key}", key=Code(key))))),
        Table(headings, rows),
        Paragraph(
            Plural(
                "The sources should hold at least {n} bit of chance together (RFC 3797, section 3.3).",
                "The sources should hold at least {n} bits of chance together (RFC 3797, section 3.3).",
                n=bits,
            )
        ),
    )


# Helpers


def _text(file: str) -> str:
    """Read a file of limited size, or standard input for "-". Raise CommandError if that fails."""
    from commands.polls.tally.ballot_files import LARGEST, decode

    try:
        if file == "-":
            return decode(sys.stdin.buffer.read(LARGEST + 1))
        with Path(file).open("rb") as stream:
            return decode(stream.read(LARGEST + 1))
    except (OSError, ValueError) as error:
        reason = error.strerror if isinstance(error, OSError) else None
        raise invalid_argument(
            "file",
            Text(
                "{file} cannot be read ({why}). Give the path of a file that you may read.",
                file=file[:200],
                why=reason or str(error),
            ),
        ) from error


def _json(data: dict[str, Any]) -> str:
    return f"{json.dumps(data, ensure_ascii=False, indent=1)}\n"


def _page(blocks: Sequence[Block]) -> str:
    """Render blocks as plain text, with long lines wrapped."""
    from bot.app.process import language
    from bot.models.interactions import UserLocale
    from bot.rendering.plain_text import render_plain_text
    from bot.rendering.text_width import WIDTH, display_width, wrap_lines

    lines = render_plain_text(blocks, UserLocale(language())).split("\n")
    wrapped = (wrap_lines(line, WIDTH) if display_width(line) > WIDTH else [line] for line in lines)
    return "\n".join(part for parts in wrapped for part in parts) + "\n"


def _plain(words: LazyText) -> str:
    from bot.app.process import language
    from bot.models.interactions import UserLocale
    from bot.rendering.formatter import PlainMarkup, format_text

    return format_text(words, UserLocale(language()), PlainMarkup())
