"""The `convenor count` and `convenor draw` commands."""

from __future__ import annotations

import io
import json
import sys
from argparse import ArgumentParser
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest

from bot.app import count
from bot.rendering.text_width import display_width
from commands.polls.tally.methods import COUNTING_RULES
from tests.support.samples.poll_cases import PUBLISHED_DATA_DIR, load_examples

BALLOTS = """4 2
-2
5 1 3 4 0
3 3=4 1 0
2 4 3 0
1 2 0
0
"Ana"
"Ben"
"Cas"
"Dia"
"Secretariat 2027"
"""


@dataclass
class CliResult:
    code: int
    out: str
    err: str

    @property
    def data(self) -> dict[str, Any]:
        data: dict[str, Any] = json.loads(self.out)
        return data


CliRunner = Callable[..., CliResult]


@pytest.fixture
def convenor(capsys: pytest.CaptureFixture[str], tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> CliRunner:
    """A function that runs a subcommand in a directory that contains `file.blt`."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("LC_ALL", "C.UTF-8")
    (tmp_path / "file.blt").write_text(BALLOTS, encoding="utf-8")
    parser = ArgumentParser(prog="convenor")
    commands = parser.add_subparsers(dest="command", required=True)
    for name, description in count.SUBCOMMAND_HELP.items():
        count.add_arguments(name, commands.add_parser(name, help=description, allow_abbrev=False))

    def call(*args: str) -> CliResult:
        try:
            code = count.run_subcommand(parser.parse_args(args))
        except SystemExit as error:
            code = int(str(error.code))
        captured = capsys.readouterr()
        return CliResult(code, captured.out, captured.err)

    return call


def test_help_lists_every_rule() -> None:
    assert tuple(COUNTING_RULES) == count.COUNTING_RULE_NAMES


def test_count_prints_a_readable_report(convenor: CliRunner) -> None:
    result = convenor("count", "file.blt", "--rule", "scottish-stv")
    assert (result.code, result.err) == (0, "")
    for part in (
        "Secretariat 2027",
        "Withdrawn: Ben",
        "Round 1: first preferences",
        "Votes needed to be elected",
        "Elected",
    ):
        assert part in result.out
    assert max(map(display_width, result.out.splitlines())) <= 78


def test_count_prints_json(convenor: CliRunner) -> None:
    result = convenor("count", "file.blt", "--rule", "meek-stv", "--json")
    assert result.data["rule"] == "meek-stv"
    assert result.data["winners"] == ["Ana", "Dia"]
    assert result.data["seats"] == 2
    assert result.data["rounds"][0]["votes"] == {"Ana": 5, "Cas": "1.5", "Dia": "3.5"}


def test_seats_option_overrides_the_ballot_file(convenor: CliRunner) -> None:
    assert convenor("count", "file.blt", "--rule", "irv").code == 2
    assert convenor("count", "file.blt", "--rule", "irv", "--seats", "1", "--json").data["seats"] == 1


def test_debian_rule_accepts_majority_quorum_and_default_options(convenor: CliRunner) -> None:
    Path("gr.txt").write_text("V: 12\n" * 6 + "V: 21\n" * 2, encoding="utf-8")

    def count_winners(*args: str) -> list[object]:
        winners: list[object] = convenor("count", "gr.txt", "--rule", "debian", "--json", *args).data["winners"]
        return winners

    assert count_winners() == [1]
    assert count_winners("--majority", "1=3") == [1]
    assert count_winners("--majority", "1=3:1") == [1]
    assert count_winners("--majority", "1=4:1") == [2]
    assert count_winners("--quorum", "6") == [1]
    assert count_winners("--quorum", "7") == [2]
    assert count_winners("--voters", "16") == [1]
    assert count_winners("--voters", "17") == [2]
    assert count_winners("--default", "1") == [1]
    for args in (
        ("--majority", "1=3/2"),
        ("--majority", "1=1:2"),
        ("--majority", "1=3:0"),
        ("--majority", "3"),
        ("--majority", "9=3"),
        ("--default", "Ana"),
        ("--casting-vote", "3"),
        ("--quorum", "1.5"),
        ("--voters", "-4"),
        ("--seats", "2"),
    ):
        result = convenor("count", "gr.txt", "--rule", "debian", *args)
        assert result.code == 2, args
        assert result.err


def test_gnso_council_threshold_depends_on_the_motion(convenor: CliRunner) -> None:
    ballots = [
        {"weight": 3, "choice": "yes", "house": "CPH"},
        {"weight": 5, "choice": "yes", "house": "NCPH"},
    ]
    Path("motion.json").write_text(json.dumps({"ballots": ballots}), encoding="utf-8")
    assert "Motion not carried." in convenor("count", "motion.json", "--rule", "gnso-council").out
    pdp = convenor("count", "motion.json", "--rule", "gnso-council", "--motion", "initiate-pdp")
    assert "Motion carried." in pdp.out
    unknown = convenor("count", "motion.json", "--rule", "gnso-council", "--motion", "pdp")
    assert (unknown.code, "initiate-pdp" in unknown.err) == (2, True)


def test_tie_is_reported_and_broken_by_a_draw(convenor: CliRunner) -> None:
    Path("tie.blt").write_text("2 1\n3 1 0\n3 2 0\n0\n", encoding="utf-8")
    unresolved = convenor("count", "tie.blt", "--rule", "irv", "--json").data
    assert (unresolved["winners"], unresolved["tied"]) == ([], [1, 2])
    drawn = convenor("count", "tie.blt", "--rule", "irv", "--json", "--source", "9319", "--source", "7").data
    assert drawn["tied"] == []
    first = convenor("draw", "--pool-size", "2", "--source", "9319", "--source", "7", "--pick", "1", "--json")
    assert drawn["winners"] == [first.data["picks"][0]["selected"]]


def test_unranked_option_changes_the_winner(convenor: CliRunner) -> None:
    path = PUBLISHED_DATA_DIR / "debian-2006.txt"
    last = convenor("count", str(path), "--rule", "debian", "--json").data
    no_opinion = convenor("count", str(path), "--rule", "debian", "--json", "--unranked", "no-opinion").data
    assert (last["winners"], no_opinion["winners"]) == (["D"], ["C"])


@pytest.mark.parametrize(
    ("content", "message"),
    [
        (b"3 1\n1 1 2 0\n1 2 2 0\n0\n", "line 3"),
        (b"3 1\n3/2 1 0\n0\n", "line 2"),
        (b"\x7fELF\x00\x01\x02", "not a text file"),
        (b"Dear all,\n", "not a valid ballot file"),
        (b"", "not a valid ballot file"),
    ],
)
def test_invalid_ballot_file_is_rejected(convenor: CliRunner, content: bytes, message: str) -> None:
    Path("bad").write_bytes(content)
    result = convenor("count", "bad", "--rule", "schulze")
    assert (result.code, result.out) == (2, "")
    assert result.err.startswith("convenor count: ")
    assert message in result.err


@pytest.mark.parametrize(
    "args",
    [
        ("count", "no-such-file", "--rule", "irv"),
        ("count", ".", "--rule", "irv"),
        ("count", "a\0b", "--rule", "irv"),
        ("count", "file.blt", "--rule", "shulze"),
        ("count", "file.blt"),
        ("count", "file.blt", "--rule", "approval", "--source", "90,193,202"),
        ("draw", "--pool-size", "5", "--source", "x", "--pick", "1"),
        ("draw", "--pool-size", "5", "--source", "1", "--pick", "6"),
        ("draw", "--pool-size", "70000", "--source", "1", "--pick", "6"),
        ("draw", "--pool", "file.blt", "--pool-size", "5", "--source", "1", "--pick", "1"),
        ("draw", "--pool", "no-such-file", "--source", "1", "--pick", "1"),
        ("draw", "--pool-size", "5", "--pick", "1"),
        ("draw", "--pool-size", "5", "--source", "1", "--pick", "3/2"),
    ],
)
def test_invalid_arguments_are_rejected(convenor: CliRunner, args: tuple[str, ...]) -> None:
    result = convenor(*args)
    assert (result.code, result.out) == (2, "")
    assert result.err


def test_ballots_are_read_from_stdin(convenor: CliRunner, monkeypatch: pytest.MonkeyPatch) -> None:
    class Pipe:
        buffer = io.BytesIO(BALLOTS.encode())

    monkeypatch.setattr(sys, "stdin", Pipe)
    assert convenor("count", "-", "--rule", "meek-stv", "--json").data["winners"] == ["Ana", "Dia"]


def test_draw_reproduces_published_results(convenor: CliRunner) -> None:
    for case in load_examples("draws"):
        sources = [word for source in case["sources"] for word in ("--source", " ".join(source))]
        picks = str(len(case["rows"]))
        pool = ("--pool-size", str(case["pool"]))
        if names := case.get("names"):
            Path("pool.txt").write_text("\n".join(names) + "\n", encoding="utf-8")
            pool = ("--pool", "pool.txt")
        result = convenor("draw", *pool, *sources, "--pick", picks, "--json").data
        assert result["key"] == case["key"]
        assert [(pick["index"], pick["md5"], pick["divisor"], pick["selected"]) for pick in result["picks"]] == [
            (row["index"], row["md5"], row["div"], row["selected"]) for row in case["rows"]
        ]
        if names:
            assert [pick["name"] for pick in result["picks"][:10]] == case["first10_names"]
            shown = convenor("draw", *pool, *sources, "--pick", "10").out
            assert "1           17            Lee" in shown
            assert "at least 22 bits" in shown


def test_invalid_pool_file_is_rejected(convenor: CliRunner) -> None:
    for content in (b"\x00\x01", b"Ana\nAna\n", b"\n"):
        Path("pool").write_bytes(content)
        assert convenor("draw", "--pool", "pool", "--source", "1", "--pick", "1").code == 2
