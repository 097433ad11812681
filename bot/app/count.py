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

from bot.errors import CommandError, invalid_argument_error
from bot.i18n import Code, LazyText, Plural, Text, verbatim_text

if TYPE_CHECKING:
    from bot.blocks import Block
    from bot.domain.random_draw import DrawPick
    from commands.polls.tally.elections import BallotSet

SUBCOMMAND_HELP: Final = {
    "count": "recount a ballot file: BLT, a Debian tally sheet or Convenor's JSON",
    "draw": "repeat a verifiable random draw (RFC 3797)",
}
"""The help text of each subcommand."""

COUNTING_RULE_NAMES: Final = (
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

_EXIT_INVALID_INPUT: Final = 2
_MAX_INTEGER: Final = 10**9


def add_arguments(command: str, parser: ArgumentParser) -> None:
    """Declare the options of `count` or `draw`."""
    if command == "count":
        _add_count_arguments(parser)
    else:
        _add_draw_arguments(parser)
    parser.add_argument("--json", action="store_true", help="print the result as JSON")


def _add_count_arguments(parser: ArgumentParser) -> None:
    add = parser.add_argument
    add("file", metavar="FILE", help="the ballot file, or - for standard input")
    add("--rule", required=True, metavar="NAME", help=", ".join(COUNTING_RULE_NAMES))
    add("--seats", type=_parse_positive_int, metavar="N", help="the number of seats (overrides the file)")
    add(
        "--source",
        action="append",
        default=[],
        metavar="NUMBERS",
        help="a random source for breaking ties; repeat for each source, in the published order",
    )
    add(
        "--unranked",
        choices=("last", "no-opinion"),
        help="how pairwise counts treat options that a ballot does not rank (default: last)",
    )
    add(
        "--voters",
        type=_parse_positive_int,
        metavar="N",
        help="debian: the number of eligible voters, for the quorum",
    )
    add(
        "--quorum",
        type=_parse_positive_int,
        metavar="VOTES",
        help="debian: the votes needed above the default option",
    )
    add(
        "--majority",
        action="append",
        default=[],
        metavar="OPTION=3:1",
        help="debian: the majority that an option needs over the default option",
    )
    add("--default", metavar="OPTION", help="debian: the default option (default: the last option)")
    add("--casting-vote", metavar="OPTION", help="debian: the option that the casting vote selects")
    add("--motion", metavar="KIND", help="gnso-council: the kind of motion, such as default or supermajority")


def _add_draw_arguments(parser: ArgumentParser) -> None:
    pool = parser.add_mutually_exclusive_group(required=True)
    pool.add_argument("--pool", metavar="FILE", help="a file with one name per line, or - for standard input")
    pool.add_argument("--pool-size", type=_parse_positive_int, metavar="N", help="draw from the numbers 1 to N")
    parser.add_argument(
        "--source",
        action="append",
        required=True,
        metavar="NUMBERS",
        help="a random source, such as '9 18 26 34 41 45'; repeat for each source, in the published order",
    )
    parser.add_argument("--pick", type=_parse_positive_int, required=True, metavar="N", help="the number of picks")


def _parse_positive_int(text: str) -> int:
    if not (text.isascii() and text.isdigit()) or not 1 <= int(text[:12]) <= _MAX_INTEGER or len(text) > 12:
        raise ArgumentTypeError(f"{text[:40]!r} is not a whole number from 1 to {_MAX_INTEGER}")
    return int(text)


def run_subcommand(options: Namespace) -> int:
    """Run `count` or `draw`, print the result, and return the exit code."""
    from bot.app.process import write_output

    try:
        write_output(_run_count(options) if options.command == "count" else _run_draw(options))
    except CommandError as error:
        print(f"convenor {options.command}: {_format_plain(error.text)}", file=sys.stderr)
        return _EXIT_INVALID_INPUT
    return 0


# Count


def _run_count(options: Namespace) -> str:
    """Count the ballot file and return the output. Raise CommandError for invalid input."""
    from commands.polls.tally.ballot_files import parse_ballot_file
    from commands.polls.tally.json_output import serialize_tally
    from commands.polls.tally.methods import count_by_rule, get_counting_rule
    from commands.polls.tally.views import render_tally

    get_counting_rule(options.rule)
    election = _apply_options(parse_ballot_file(_read_text(options.file)), options)
    outcome = count_by_rule(election, options.rule, options.source)
    if options.json:
        return _format_json(serialize_tally(election, options.rule, outcome))
    return _format_blocks(render_tally(election, options.rule, outcome))


def _apply_options(election: BallotSet, options: Namespace) -> BallotSet:
    """Override the file's counting options with those from the command line."""
    values: dict[str, Any] = {
        "eligible_voter_count": options.voters,
        "quorum_votes": options.quorum,
        "motion_type": options.motion,
        "majority_ratios": tuple(_parse_majority(election, text) for text in options.majority) or None,
        "ranks_omitted_options_last": None if options.unranked is None else options.unranked == "last",
    }
    for name, parameter, text in (
        ("default_option_index", "default", options.default),
        ("casting_vote_option_index", "casting-vote", options.casting_vote),
    ):
        values[name] = None if text is None else _get_option_index(election, parameter, text)
    count_options = replace(
        election.count_options, **{key: value for key, value in values.items() if value is not None}
    )
    return replace(election, seat_count=options.seats or election.seat_count, count_options=count_options)


def _get_option_index(election: BallotSet, parameter: str, text: str) -> int:
    """Return the index of an option that is given by name, or by its number from 1."""
    if text in election.option_names:
        return election.option_names.index(text)
    if text.isascii() and text.isdigit() and len(text) < 5 and 1 <= int(text) <= len(election.option_names):
        return int(text) - 1
    raise invalid_argument_error(
        parameter,
        Text(
            "There is no option {input}. The options are {options}.",
            input=text[:80],
            options=election.format_options(*range(len(election.option_names))),
        ),
    )


def _parse_majority(election: BallotSet, argument: str) -> tuple[int, Fraction]:
    """Parse `Option=3:1` or `Option=3` into the option's index and its ratio."""
    from bot.domain.charter_values import parse_ratio

    name, _, ratio = argument.rpartition("=")
    option = _get_option_index(election, "majority", name.strip())
    try:
        return option, parse_ratio(ratio if ":" in ratio else f"{ratio}:1")
    except ValueError:
        example = Code("--majority 2=3:1")
        text = Text(
            "Specify the option that needs a supermajority and a ratio of at least 1:1, for example {example}.",
            example=example,
        )
        raise invalid_argument_error("majority", text) from None


# Draw


def _run_draw(options: Namespace) -> str:
    """Perform the draw and return the output. Raise CommandError for invalid input."""
    from bot.domain.random_draw import (
        MAX_POOL_SIZE,
        compute_required_entropy_bits,
        draw_picks,
        make_draw_key,
        parse_pool,
    )

    names = None if options.pool is None else parse_pool(_read_text(options.pool))
    size = options.pool_size if names is None else len(names)
    if size > MAX_POOL_SIZE:
        raise invalid_argument_error(
            "pool-size",
            Text("A random draw can choose from at most {maximum} entries.", maximum=MAX_POOL_SIZE),
        )
    if options.pick > size:
        raise invalid_argument_error(
            "pick",
            Text(
                "The random draw cannot select {picks} entries, because the pool contains only {size}.",
                picks=options.pick,
                size=size,
            ),
        )
    key = make_draw_key(options.source)
    picks = draw_picks(key, size, options.pick)
    bits = compute_required_entropy_bits(size, options.pick)
    if not options.json:
        return _format_blocks(_render_draw(size, key, bits, picks, names))
    rows = [{**asdict(pick), "name": names[pick.selected - 1] if names else None} for pick in picks]
    return _format_json({"pool": size, "key": key, "bits_needed": bits, "picks": rows})


def _render_draw(
    size: int, key: str, bits: int, picks: Sequence[DrawPick], names: Sequence[str] | None
) -> tuple[Block, ...]:
    from bot.blocks import FieldList, Paragraph, Table

    headings = (Text("Draw order"), Text("Number drawn"), *((Text("Name"),) if names else ()))
    rows = tuple(
        (
            Text("{pick}", pick=pick.index),
            Text("{number}", number=pick.selected),
            *((verbatim_text(names[pick.selected - 1]),) if names else ()),
        )
        for pick in picks
    )
    return (
        FieldList(
            (
                (Text("Pool size"), Text("{size}", size=size)),
                (Text("Key string (RFC 3797)"), Text("{key}", key=Code(key))),
            )
        ),
        Table(headings, rows),
        Paragraph(
            Plural(
                "For a fair draw, the sources together should provide at least {n} bit of randomness (RFC"
                " 3797, section 3.3).",
                "For a fair draw, the sources together should provide at least {n} bits of randomness"
                " (RFC 3797, section 3.3).",
                n=bits,
            )
        ),
    )


# Helpers


def _read_text(file: str) -> str:
    """Read a file of limited size, or standard input for "-". Raise CommandError if that fails."""
    from commands.polls.tally.ballot_files import MAX_BALLOT_FILE_BYTES, decode_ballot_file

    try:
        if file == "-":
            return decode_ballot_file(sys.stdin.buffer.read(MAX_BALLOT_FILE_BYTES + 1))
        with Path(file).open("rb") as stream:
            return decode_ballot_file(stream.read(MAX_BALLOT_FILE_BYTES + 1))
    except (OSError, ValueError) as error:
        reason = error.strerror if isinstance(error, OSError) else None
        raise invalid_argument_error(
            "file",
            Text(
                "{file} could not be read ({reason}). Check the path and the file permissions.",
                file=file[:200],
                reason=reason or str(error),
            ),
        ) from error


def _format_json(data: dict[str, Any]) -> str:
    return f"{json.dumps(data, ensure_ascii=False, indent=1)}\n"


def _format_blocks(blocks: Sequence[Block]) -> str:
    """Render blocks as plain text, with long lines wrapped."""
    from bot.app.process import get_terminal_language
    from bot.contracts.interactions import UserLocale
    from bot.rendering.plain_text import render_plain_text
    from bot.rendering.text_width import PAGE_WIDTH, display_width, wrap_lines

    lines = render_plain_text(blocks, UserLocale(get_terminal_language())).split("\n")
    wrapped = (wrap_lines(line, PAGE_WIDTH) if display_width(line) > PAGE_WIDTH else [line] for line in lines)
    return "\n".join(part for parts in wrapped for part in parts) + "\n"


def _format_plain(text: LazyText) -> str:
    from bot.app.process import get_terminal_language
    from bot.contracts.interactions import UserLocale
    from bot.rendering.formatter import format_plain_text

    return format_plain_text(text, UserLocale(get_terminal_language()))
