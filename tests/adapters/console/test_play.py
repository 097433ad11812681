"""The script syntax and output format of `convenor play`, on which other programs rely."""

from __future__ import annotations

import json
import socket
from datetime import timedelta
from pathlib import Path

import pytest

from adapters.console.script import Line, Passes, Presses, Restarts, Says, parse_script
from adapters.console.users import mentions
from bot.errors import ErrorCode
from tests.support.program import convenor, environment, played, started

# Parsing


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ('ana: /group create "Tea"', Says("ana", '/group create "Tea"', "#main")),
        ("ana:/me", Says("ana", "/me", "#main")),
        ("  ana :  /me  ", Says("ana", "/me", "#main")),
        ("ben #board: /poll list", Says("ben", "/poll list", "#board")),
        ("ben dm: /me", Says("ben", "/me", "dm")),
        ('Zoë: /poll open "A: b?" closes:"in 2 days"', Says("Zoë", '/poll open "A: b?" closes:"in 2 days"')),
        ("李雷: /me", Says("李雷", "/me")),
        ("अनीता: /me", Says("अनीता", "/me")),
        ("محمد: /me", Says("محمد", "/me")),
        ("O’Brien: /me", Says("O’Brien", "/me")),
        ('ana: press "Agree"', Presses("ana", 'press "Agree"', "Agree")),
        ("ana: press “Yes, I do” on p-1", Presses("ana", "press “Yes, I do” on p-1", "Yes, I do", "p-1")),
        ('ana: press "a \\"b\\"" on P-12', Presses("ana", 'press "a \\"b\\"" on P-12', 'a "b"', "P-12")),
        ("+2d 3h", Passes("+2d 3h", timedelta(days=2, hours=3))),
        ("+1w 2d 3h 4min 5s", Passes("+1w 2d 3h 4min 5s", timedelta(9, 5, hours=3, minutes=4))),
        ("+90m", Passes("+90m", timedelta(minutes=90))),
        ("+ 1D2H", Passes("+ 1D2H", timedelta(days=1, hours=2))),
        ("+0s", Passes("+0s", timedelta(0))),
        ("restart", Restarts()),
    ],
)
def test_a_line_is_read(text: str, expected: Line) -> None:
    assert parse_script(text) == ([expected], [])


@pytest.mark.parametrize("text", ["", "   ", "# a comment", "  # ana: /me", "\t"])
def test_blank_lines_and_comments_say_nothing(text: str) -> None:
    assert parse_script(text) == ([], [])


@pytest.mark.parametrize(
    ("text", "hint"),
    [
        ("hello", "NAME: /command"),
        ("ana", "NAME: /command"),
        ("ana hello: /me", "NAME: /command"),
        ("ana: hello", "ana: /command"),
        ("ana:", "ana: /command"),
        ("ana: press Agree", 'press "LABEL"'),
        ('ana: press "Agree', 'press "LABEL"'),
        ('ana: press "Agree" P-1', 'press "LABEL" on P-1'),
        ('ana: press "Agree" on', 'press "LABEL" on P-1'),
        ("+", "+2d 3h"),
        ("+2", "+2d 3h"),
        ("+2 days", "+2d 3h"),
        ("+-2d", "+2d 3h"),
        ("Restart", "restart"),
        ("+99999w", "hundred years"),
    ],
)
def test_a_line_that_cannot_be_read_says_what_would_be_right(text: str, hint: str) -> None:
    lines, errors = parse_script(f"ana: /me\n{text}\n")
    assert lines == [Says("ana", "/me")]
    assert [number for number, _ in errors] == [2]
    assert hint in str(errors[0][1])


def test_only_a_new_line_ends_a_line() -> None:
    lines, _ = parse_script("\ufeffana: /me\r\nana: /help a\u2028b\x0bc\n")
    assert lines == [Says("ana", "/me"), Says("ana", "/help a\u2028b\x0bc")]


def test_whom_a_mention_means() -> None:
    line = "/member import @ben, government | (@Zoë) @अनीता: x. mail@example.org @kim-lee. @O’Brien’"
    assert list(mentions(line)) == ["@ben", "@Zoë", "@अनीता", "@kim-lee", "@O’Brien"]
    assert mentions("@ZOË")["@ZOË"] == mentions("@zoe\u0308")["@zoe\u0308"]


# JSON output

TEA = """\
ana: /group create "Tea"
ana: /member join government
"""


def test_each_step_is_one_object_with_exactly_these_keys(tmp_path: Path) -> None:
    steps = played(TEA + "# no step\n\n+2d 3h\nrestart\nana: /me\n", tmp_path)
    for step in steps:
        assert list(step) == ["at", "by", "said", "ok", "code", "text", "posts"]
    summaries = [(step["at"], step["by"], step["said"], step["ok"], step["code"]) for step in steps]
    assert summaries == [
        ("2026-12-01T09:00:00Z", "ana", '/group create "Tea"', True, None),
        ("2026-12-01T09:00:00Z", "ana", "/member join government", True, None),
        ("2026-12-03T12:00:00Z", None, "+2d 3h", True, None),
        ("2026-12-03T12:00:00Z", None, "restart", True, None),
        ("2026-12-03T12:00:00Z", "ana", "/me", True, None),
    ]
    assert "Tea is ready" in steps[0]["text"]
    assert steps[2]["text"] == ""


def test_what_the_bot_says_comes_with_the_step_that_made_it_say_so(tmp_path: Path) -> None:
    script = TEA + (
        "ana: /member import @Ben, government | @cleo, civil society\n"
        'ana: /poll open "Green?" closes:"in 2 days"\n'
        'Ben: press "Yes" on P-1\n'
        "+1d\n"
        "+1d\n"
    )
    *_, opened, voted, reminded, closed = played(script, tmp_path)
    assert [(post["channel"], post["edited"]) for post in opened["posts"]] == [
        ("#main", True),
        ("#main", False),
    ]
    assert "P-1  Green?" in opened["posts"][1]["text"], "below the group's page"
    assert list(opened["posts"][0]) == ["channel", "text", "edited"]
    assert voted["said"] == 'press "Yes" on P-1'
    assert [(post["channel"], post["edited"]) for post in voted["posts"]] == [("#main", True)]
    assert "1 of 3 voted" in voted["posts"][0]["text"]
    assert sorted(post["channel"] for post in reminded["posts"]) == ["dm:ana", "dm:cleo"]
    assert {(post["channel"], post["edited"]) for post in closed["posts"]} == {
        ("#main", True),
        ("#main", False),
    }


def test_a_person_is_called_as_they_were_written_first(tmp_path: Path) -> None:
    script = TEA + (
        'ana: /member add @Zoë government\nana: /poll open "Green?" closes:"in 2 days"\nzoë dm: /me\n+1d\n'
    )
    *_, private, reminded = played(script, tmp_path)
    assert private["by"] == "zoë"
    assert "Green?" in private["text"]
    assert "dm:Zoë" in [post["channel"] for post in reminded["posts"]]


def test_a_refused_step_says_why_and_the_play_goes_on(tmp_path: Path) -> None:
    failures = [
        ("ben: /group set zone:Paris", ErrorCode.NOT_ALLOWED),
        ("ana: /poll show P-9", ErrorCode.NOT_FOUND),
        ("ana: /poll open Green? quorum:lots", ErrorCode.MALFORMED),
        ('ana: /group create "Coffee"', ErrorCode.CONFLICT),
        ("ana: /pol open Green?", ErrorCode.UNKNOWN_COMMAND),
        ("ana: /poll open", ErrorCode.INCOMPLETE),
        ('ana: press "Nothing"', ErrorCode.NOT_FOUND),
        ('ana: press "Join" on P-7', ErrorCode.NOT_FOUND),
        ("ben #elsewhere: /poll open Green?", ErrorCode.NOT_FOUND),
    ]
    script = TEA + "ben: /member join government\n" + "\n".join(line for line, _ in failures)
    *steps, after = played(f"{script}\nana: /group show\n", tmp_path)[3:]
    for step, (line, code) in zip(steps, failures, strict=True):
        assert (step["ok"], step["code"], step["posts"]) == (False, code.value, []), line
        assert step["text"], line
    assert after["ok"]


def test_timers_run_at_their_own_moment_and_survive_a_restart(tmp_path: Path) -> None:
    script = TEA + 'ana: /poll open "Green?" closes:"in 2 days"\nrestart\n+30d\nana: /record show P-1\n'
    *_, passed, audit_log = played(script, tmp_path)
    assert passed["at"] == "2026-12-31T09:00:00Z"
    assert any("No result: Green?" in post["text"] for post in passed["posts"])
    assert "Poll closed: Convenor, P-1, Thu 3 Dec, 09:00" in audit_log["text"]


def test_any_script_comes_out_as_it_went_in_whatever_the_locale_says(tmp_path: Path) -> None:
    script = TEA + "李雷: /member join civil\nana: /poll open “绿茶还是红茶? שלום 🍵”\n"
    process = convenor("play", "--json", "-", folder=tmp_path, typed=script, LANG="C", LC_ALL="C")
    assert process.returncode == 0, process.stderr
    assert "绿茶还是红茶? שלום 🍵" in json.loads(process.stdout.splitlines()[-1])["posts"][0]["text"]
    assert "绿茶还是红茶" in process.stdout


def test_each_object_is_printed_as_soon_as_it_is_known(tmp_path: Path) -> None:
    (tmp_path / "a.play").write_text(TEA + "ana: /me\n")
    # SOCK_SEQPACKET preserves write boundaries.
    receiver, sender = socket.socketpair(socket.AF_UNIX, socket.SOCK_SEQPACKET)
    with sender, sender.makefile("wb") as out:
        process = started(["play", "--json", "a.play"], tmp_path, environment(tmp_path), out=out, err=out)
    with receiver:
        writes = list(iter(lambda: receiver.recv(65_536), b""))
    assert process.finish(60) == 0
    assert [json.loads(data)["said"] for data in writes] == [
        '/group create "Tea"',
        "/member join government",
        "/me",
    ]


# Databases


def test_a_fresh_database_is_removed_afterwards(tmp_path: Path) -> None:
    played(TEA, tmp_path)
    assert list(tmp_path.iterdir()) == []


def test_a_given_database_is_kept_and_gone_on_with(tmp_path: Path) -> None:
    url = f"sqlite:///{tmp_path / 'kept.db'}"
    played(TEA + "+10d\nana: /member add @ben government\n", tmp_path, "--database", url)
    process = convenor(
        "play",
        "--json",
        "--database",
        url,
        "--start",
        "2026-12-01T09:00Z",
        "-",
        folder=tmp_path,
        typed="ana: /member list\n",
    )
    (listed,) = map(json.loads, process.stdout.splitlines())
    assert "ben" in listed["text"]
    assert listed["at"] == "2026-12-11T09:00:00Z"
    assert "up to 2026-12-11 09:00 UTC" in process.stderr


def test_it_plays_on_postgresql_too(postgres_url: str, tmp_path: Path) -> None:
    steps = played(TEA + "restart\nana: /record verify\n", tmp_path, "--database", postgres_url)
    assert "fit together" in steps[-1]["text"]


# Errors


def test_nothing_is_played_of_a_file_with_a_line_that_cannot_be_read(tmp_path: Path) -> None:
    url = f"sqlite:///{tmp_path / 'none.db'}"
    script = TEA + "ana /me\n+2x\n"
    process = convenor("play", "--database", url, "-", folder=tmp_path, typed=script)
    assert (process.returncode, process.stdout) == (2, "")
    assert [line[:22] for line in process.stderr.splitlines()] == [
        "convenor play: line 3:",
        "convenor play: line 4:",
    ]
    assert not (tmp_path / "none.db").exists()


@pytest.mark.parametrize(
    ("args", "expected", "code"),
    [
        (("nowhere.play",), "nowhere.play cannot be read", 1),
        ((".",), ". cannot be read", 1),
        (("latin.play",), "latin.play is not UTF-8 text", 1),
        (("--start", "2026-12-01 09:00", "fine.play"), "2026-12-01T09:00Z", 2),
        (("--start", "soon", "fine.play"), "2026-12-01T09:00Z", 2),
        (("--database", "mysql://x/y", "fine.play"), "sqlite:///FILE", 2),
        ((), "required: FILE", 2),
        (("fine.play", "--jsn"), "--jsn", 2),
    ],
)
def test_a_wrong_call_is_told_in_a_sentence(
    args: tuple[str, ...], expected: str, code: int, tmp_path: Path
) -> None:
    (tmp_path / "latin.play").write_bytes("é: /me\n".encode("latin-1"))
    (tmp_path / "fine.play").write_text("ana: /me\n")
    process = convenor("play", *args, folder=tmp_path)
    assert (process.returncode, process.stdout) == (code, "")
    assert expected in process.stderr
    assert len(process.stderr.splitlines()) == 1


# Human-readable output


def test_without_json_it_reads_like_a_conversation(tmp_path: Path) -> None:
    script = TEA + (
        "ben #board: /poll list\n"
        'ana: /poll open "Green?" closes:"in 2 days"\n'
        "ana: /poll vote P-1 yes\n"
        "ana: /poll open\n"
        "+2d\n"
    )
    process = convenor("play", "--start", "2026-12-01T09:00Z", "-", folder=tmp_path, typed=script)
    assert process.returncode == 0
    lines = process.stdout.splitlines()
    assert lines[:3] == [
        "(Tue 1 Dec 2026, 09:00 UTC)",
        'ana: /group create "Tea"',
        "    Tea is ready. Everybody here can join now.",
    ]
    assert "ben #board: /poll list" in lines
    assert "  refused (not_found):" in lines
    assert "  more is needed:" in lines
    assert "  in #main, updated:" in lines
    assert any(line.endswith("1 of 1 voted.") for line in lines[lines.index("    P-1  Green?") :])
    assert "+2d  (Thu 3 Dec 2026, 09:00 UTC)" in lines
    assert max(map(len, lines)) <= 78
