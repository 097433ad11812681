"""The interactive console: switching users, buttons, forms, completion and simulated time."""

from __future__ import annotations

import fcntl
import os
import pty
import re
import select
import signal
import struct
import termios
import time
from collections.abc import AsyncIterator, Iterator, Sequence
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest

from adapters.console.completion import unfinished
from adapters.console.gateway import PLATFORM, RecordingGateway
from adapters.console.session import Quit, Session
from adapters.console.terminal import Candidate
from bot.app.bootstrap import build
from bot.models.interactions import UserLocale
from bot.system import VirtualClock
from tests.support.fake_terminal import CTRL_C, CTRL_D, Paper
from tests.support.fork_server import Started
from tests.support.program import convenor, piped

START = datetime(2026, 12, 1, 9, 0, tzinfo=UTC)


@dataclass(slots=True)
class Terminal:
    """A driver that enters lines into a console session and captures the output."""

    session: Session
    paper: Paper

    async def types(self, *lines: str, answers: Sequence[str] = ()) -> str:
        self.paper.said.clear()
        self.paper.asked.clear()
        self.paper.answers[:] = answers
        for line in lines:
            await self.session.enter(line)
        assert not self.paper.answers, "not everything was asked for"
        return "\n".join(self.paper.said)

    async def presses(self, label: str, by: str = "ana", answers: Sequence[str] = ()) -> str:
        """Click the most recent button with this label, and return the output."""
        numbers = re.findall(rf"\[(\d+)\] {re.escape(label)}", "\n".join(self.paper.before))
        return await self.types(f"{by}: {numbers[-1]}", answers=answers)

    async def completes(self, typed: str) -> list[str]:
        return [candidate.text.strip() for candidate in await self.session.complete(typed)]


@pytest.fixture
async def terminal(database_url: str) -> AsyncIterator[Terminal]:
    clock, recorder, paper = VirtualClock(START), RecordingGateway(), Paper()
    app = build(database_url, {PLATFORM: recorder}, clock=clock, card_rest=timedelta(0))
    await app.start()
    session = Session(paper, app, clock, recorder, "ana", UserLocale())
    yield Terminal(session, paper)
    await app.close()


@pytest.fixture
async def console(terminal: Terminal) -> Terminal:
    """A console with a group of ana, ben and cleo, and the open poll P-1."""
    await terminal.types(
        "/group create Tea",
        "/member join government",
        "/member import @ben, government | @cleo, civil society",
        '/poll open "Green tea?" closes:"in 2 days"',
    )
    return terminal


# Switching user and channel


async def test_somebody_else_for_one_line_or_from_now_on(terminal: Terminal) -> None:
    await terminal.types("/group create Tea")
    output = await terminal.types("ben: /member join civil society")
    assert output.startswith("To ben alone:\nWelcome to Tea. You represent: civil society.")
    assert terminal.session.prompt == "ana #main> "
    await terminal.types("/as 李雷", "/in #board")
    assert terminal.session.prompt == "李雷 #board> "
    assert "No group meets in this channel." in await terminal.types("/group show")
    await terminal.types("/as @ben", "/in dm")
    assert terminal.session.prompt == "ben dm> "
    assert "Nothing waits for you" in await terminal.types("/inbox")


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ("/as", "A name is one word"),
        ("/as two words", "A name is one word"),
        ("/in", "/in dm"),
        ("/in board", "/in #board"),
        ("/time", "/time +3d"),
        ("/time 3", "/time +3d"),
        ("hello", "begin with a slash"),
        ("7", "There is no button 7 in sight"),
        ("/help", "/in #board"),
    ],
)
async def test_what_the_terminal_itself_says(line: str, expected: str, terminal: Terminal) -> None:
    assert expected in await terminal.types(line)


async def test_enough_is_enough(terminal: Terminal) -> None:
    assert await terminal.types("", "   ") == ""
    for word in ("/quit", "/exit", "ben: /quit"):
        with pytest.raises(Quit):
            await terminal.types(word)


# Messages and buttons


async def test_a_post_appears_whole_and_an_edit_with_what_is_new(terminal: Terminal) -> None:
    await terminal.types("/group create Tea", "/member join government")
    opened = await terminal.types('/poll open "Green tea?" closes:"in 2 days"')
    assert "In #main:\n  P-1  Green tea?\n  [" in opened
    assert "  [14] Yes  [15] No  [16] Abstain" in opened
    voted = await terminal.types("14")
    assert "You voted yes." in voted
    assert "Updated in #main:\n  P-1  Green tea?\n  Closes" in voted
    assert "Abstain" not in voted, "it stands there already"
    closed = await terminal.types("/time +2d")
    assert "Updated in #main:\n  P-1  Green tea?\n  ✓ Passed. Yes: 1. No: 0." in closed
    assert "In #main, under “P-1  Green tea?”:\n  ✓ Passed: Green tea?" in closed
    assert "It is now Thursday 3 December 2026, 09:00 UTC in this terminal" in closed


async def test_a_button_is_pressed_by_its_number_and_by_anybody(console: Terminal) -> None:
    assert "You voted yes" in await console.presses("Yes")
    assert "You voted no" in await console.presses("No", by="ben")
    assert "You voted abstain" in await console.presses("Abstain", by="cleo")


async def test_a_button_that_somebody_else_sees_is_not_pressed_by_mistake(console: Terminal) -> None:
    await console.presses("Yes")
    await console.presses("Yes", by="cleo")
    reminded = await console.types("/time +1d")
    number = re.search(r"To ben alone:\n.*\[(\d+)\] Yes", reminded, re.DOTALL)
    assert number is not None
    output = await console.types(number[1])
    assert f"ben alone sees this button. To press it as ben, type ben: {number[1]}." in output
    assert "You voted yes" in await console.types(f"Ben: {number[1]}")


# Forms


async def test_what_is_missing_is_asked_for_line_by_line(console: Terminal) -> None:
    output = await console.types("/poll open", answers=["Black?", "Milk\nSugar", "", "in 3 days", ""])
    assert console.paper.asked == [
        "Question?",
        "Answers (optional)?",
        "Type of vote? usual",
        "Closes? in 1 week",
        "Options (optional)?",
    ]
    assert "P-2  Black?" in output
    assert "] Milk  [" in output


async def test_enter_skips_what_is_not_needed_and_nothing_else(console: Terminal) -> None:
    output = await console.types("/poll open", answers=["", "Black?", "", "", "", ""])
    assert "This is needed." in output
    assert "P-2  Black?" in output


@pytest.mark.parametrize("raw", ["Consent", "cons", "6", "consent"])
async def test_a_choice_is_given_by_its_label_its_number_or_its_value(console: Terminal, raw: str) -> None:
    output = await console.types("/poll open", answers=["Black?", "", raw, "", ""])
    assert "  [6] Consent" in output
    assert "Stand aside" in output


async def test_what_was_given_is_kept_when_something_is_wrong(console: Terminal) -> None:
    output = await console.types("/poll open", answers=["Black?", "Milk | Sugar", "chioce", "asap", ""])
    assert "“chioce” is not possible here. The nearest: choice." in output
    assert "I do not understand the date “asap”." in output
    assert "P-2  Black?" in await console.presses("Edit", answers=["", "", "choice", "in 3 days", ""])
    assert console.paper.asked[:2] == ["Question? Black?", "Answers (optional)? Milk\nSugar"]


async def test_a_line_with_a_fault_can_be_edited(console: Terminal) -> None:
    await console.types('/poll open "Black?" quorum:2/')
    assert "P-2  Black?" in await console.presses("Edit", answers=["", "", "", "", "1/2"])
    assert console.paper.asked[-1] == "quorum (optional)? 2/"


async def test_leaving_a_form_changes_nothing(console: Terminal) -> None:
    assert "The form was left. Nothing was changed." in await console.types(
        "/poll open", answers=["Black?", CTRL_C]
    )
    assert "P-2" not in await console.types("/poll list")


# Completion


async def test_words_of_commands_are_completed(console: Terminal) -> None:
    assert await console.completes("/gr") == ["group"]
    assert {"create", "show", "set"} <= set(await console.completes("/group "))
    assert await console.completes("/poll v") == ["vote"]
    assert await console.completes("/wg poll v") == ["vote"]
    assert await console.completes("ben: /poll v") == ["vote"]
    assert {"time", "quit"} <= set(await console.completes("/"))
    assert "expire" not in await console.completes("/poll ")
    assert (await console.completes("/vote "))[0] == "P-1"
    assert await console.completes("hello") == []


async def test_values_are_completed_as_the_engine_suggests_them(console: Terminal) -> None:
    assert "P-1" in await console.completes("/poll vote ")
    assert (await console.completes("/poll vote p"))[0] == "P-1"
    assert await console.completes('/poll open "Black tea?" method:cho') == ["method:choice"]
    assert await console.completes('/poll open "Black tea?" quo') == ["quorum:"]
    assert (await console.completes("/member role be"))[0] == "ben"
    assert '"civil society"' in await console.completes("/member join ci")
    assert '"civil society"' in await console.completes('/member join "civil s')
    assert "question:" not in await console.completes('/poll open question:"Black tea?" ')


async def test_people_and_channels_are_completed(console: Terminal) -> None:
    assert await console.completes("/as ") == ["ana", "ben", "cleo"]
    await console.types("/in #board")
    assert await console.completes("/in #") == ["#board", "#main"]


async def test_a_candidate_takes_the_place_of_the_word_before_it(console: Terminal) -> None:
    assert await console.session.complete("/poll sh") == [
        Candidate("show ", 2, "See a poll, your vote and the result")
    ]
    (candidate,) = await console.session.complete('/member join "civil s')
    assert (candidate.text, candidate.length) == ('"civil society" ', len('"civil s'))


@pytest.mark.parametrize(
    ("line", "rest", "last"),
    [
        ("", "", ""),
        ("poll ", "poll ", ""),
        ("poll op", "poll ", "op"),
        ('poll open "Green t', "poll open ", '"Green t'),
        ('poll open "Green tea?"', "poll open ", '"Green tea?"'),
        ('poll open "Green tea?" clo', 'poll open "Green tea?" ', "clo"),
        ('poll open x closes:"in 2', "poll open x ", 'closes:"in 2'),
        ('say "a \\" b" c', 'say "a \\" b" ', "c"),
        ("say “a b” c", "say “a b” ", "c"),
        ("it's x", "it's ", "x"),
    ],
)
def test_the_word_that_is_still_being_typed(line: str, rest: str, last: str) -> None:
    assert unfinished(line) == (rest, last)


# Menus and shortcuts


async def test_a_command_of_a_menu_asks_and_is_done(terminal: Terminal) -> None:
    await terminal.types('/group create "Tea Club"', "/join government")
    menu = await terminal.types("/manage")
    assert "Manage Tea Club" in menu
    assert "1 member\nGovernment: ana (coordinator)" in await terminal.presses("People")
    confirmation = await terminal.presses("Close group")
    assert "This cannot be undone." in " ".join(confirmation.split())
    assert "Nothing was changed." in await terminal.presses("Keep it")
    assert "Tea Club is closed." in await terminal.presses("Close group")


async def test_undo_and_a_thing_with_what_happens_to_it(console: Terminal) -> None:
    assert "You voted yes" in await console.types("/vote P-1 yes")
    assert "Green tea?" in await console.types("/p1")
    await console.types('/action "Buy tea"', "/A-1 done")
    assert "Undone: Buy tea." in await console.types("/undo")


# Piped input


def test_lines_in_lines_out(tmp_path: Path) -> None:
    script = (
        "/group create Tea\r\nben: /member join government\n/member import\n"
        "@kim, government\nZoë, civil society\n.\n/time +1d\n/poll open\n/me"
    )
    process = convenor("console", "--as", "ana", folder=tmp_path, typed=script)
    assert (process.returncode, process.stderr) == (0, "")
    assert "Three things to try:" in process.stdout
    assert "To ben alone:\nWelcome to Tea. You represent: government." in process.stdout
    assert "Added: kim and Zoë" in process.stdout
    assert "Nothing waits for you" in process.stdout
    assert "\x1b" not in process.stdout
    assert "#main>" not in process.stdout
    second_run = convenor("console", folder=tmp_path, typed=b"/settings zone:\xff\xfe\n")
    assert second_run.returncode == 0
    assert "Three things to try:" not in second_run.stdout


def test_time_that_was_tried_out_does_not_go_back(tmp_path: Path) -> None:
    first = convenor(
        "console", "--as", "ana", folder=tmp_path, typed="/time +400d\n/group create Tea\n/time +0s\n"
    )
    first_date = re.search(r"It is now \w+ (\d+ \w+ \d+)", first.stdout)
    assert first_date is not None
    later = convenor("console", "--as", "ana", folder=tmp_path, typed="/time +0s\n")
    assert f"{first_date[1]}, " in later.stdout


def test_it_speaks_the_language_of_the_terminal(tmp_path: Path) -> None:
    process = convenor("console", "--as", "ana", folder=tmp_path, typed="/grup\n", LANG="fr_FR.UTF-8")
    assert "Ici, vous êtes ana" in process.stdout


# Pseudo-terminal


@dataclass(slots=True)
class Typist:
    """A driver for a console process that runs prompt_toolkit in a pseudo-terminal."""

    process: Started
    hand: int
    seen: str = ""

    def types(self, keys: str) -> None:
        os.write(self.hand, keys.encode())

    def sees(self, wanted: str) -> str:
        """Wait until the text appears, then consume and return the output that preceded it."""
        deadline = time.monotonic() + 60
        while wanted not in self.seen:
            assert time.monotonic() < deadline, self.seen
            if select.select([self.hand], [], [], 1)[0]:
                self.seen += plain(os.read(self.hand, 65_536).decode("utf-8", "replace"))
        before, _, self.seen = self.seen.partition(wanted)
        return before

    def resizes(self, columns: int, rows: int) -> None:
        fcntl.ioctl(self.hand, termios.TIOCSWINSZ, struct.pack("HHHH", rows, columns, 0, 0))
        self.process.send_signal(signal.SIGWINCH)


def plain(written: str) -> str:
    """Remove ANSI escape sequences and carriage returns."""
    return re.sub(r"\x1b\[[0-9;?]*[ -/]*[@-~]|\x1b[=>]|\r", "", written)


@pytest.fixture
def pty_console(tmp_path: Path) -> Iterator[Typist]:
    master_fd, slave_fd = pty.openpty()
    fcntl.ioctl(master_fd, termios.TIOCSWINSZ, struct.pack("HHHH", 40, 100, 0, 0))
    variables = {"TERM": "xterm", "PROMPT_TOOLKIT_NO_CPR": "1", "NO_COLOR": "1"}
    with piped("console", "--as", "ana", folder=tmp_path, terminal=slave_fd, **variables) as running:
        os.close(slave_fd)
        yield Typist(running.process, master_fd)
    os.close(master_fd)


def test_an_afternoon_at_the_terminal(pty_console: Typist) -> None:
    pty_console.sees("ana #main>")
    pty_console.types("/gro\t")
    pty_console.sees("up")
    pty_console.types("cr\t")
    pty_console.sees("eate")
    pty_console.types("“Tee 绿茶”\r")
    pty_console.sees("Tee 绿茶 is ready.")
    pty_console.sees("ana #main>")
    pty_console.resizes(50, 20)
    pty_console.types("/join gov\t")
    pty_console.sees("ernment")
    pty_console.types("\r")
    pty_console.sees("You represent: government.")
    pty_console.sees("ana #main>")
    pty_console.types('/poll open "Green?" closes:"in 2 days"\r')
    pty_console.sees("] Yes")
    pty_console.sees("ana #main>")
    pty_console.types("/poll vote P-1 yes\r")
    pty_console.sees("You voted yes.")
    pty_console.sees("Updated in #main:")
    pty_console.sees("ana #main>")
    pty_console.types("/poll open\r")
    pty_console.sees("Question?")
    pty_console.types("Black?\r")
    pty_console.sees("Answers (optional)?")
    pty_console.types(f"Milk\rSugar{CTRL_C}")
    pty_console.sees("The form was left. Nothing was changed.")
    pty_console.sees("ana #main>")
    pty_console.types("/poll open\r")
    pty_console.sees("Question?")
    pty_console.types("Black?\r")
    pty_console.sees("Answers (optional)?")
    pty_console.types("Milk |\rSugar\r.\r")
    pty_console.sees("Type of vote?")
    pty_console.types("\r")
    pty_console.sees("Closes?")
    pty_console.types("\r")
    pty_console.sees("Options (optional)?")
    pty_console.types("\r")
    pty_console.sees("P-2  Black?")
    pty_console.sees("] Sugar")
    pty_console.sees("ana #main>")
    pty_console.types(f"half a line{CTRL_C}")
    pty_console.sees("ana #main>")
    pty_console.types("\x1b[A\x1b[A")
    pty_console.sees("/poll vote P-1 yes")
    pty_console.types(f"{CTRL_C}{CTRL_D}")
    assert pty_console.process.finish(60) == 0


def test_ctrl_c_leaves(pty_console: Typist) -> None:
    pty_console.sees("ana #main>")
    pty_console.types(CTRL_C)
    assert pty_console.process.finish(60) == 128 + signal.SIGINT


def test_what_comes_meanwhile_appears_above_the_line(pty_console: Typist) -> None:
    pty_console.sees("ana #main>")
    pty_console.types("/group create Tea\r/member join government\r")
    pty_console.sees("Welcome to Tea")
    opened_at = time.monotonic()
    pty_console.types('/poll open "Green?" closes:"in 1 minute"\r')
    pty_console.sees("] Yes")
    pty_console.sees("ana #main>")
    pty_console.types("/me but not yet")
    pty_console.sees("/me but not yet")
    # Advance to three seconds before the poll closes, however long the steps above took. The partial line is
    # buffered until the next prompt.
    pty_console.types(f"\x01ben: /time +{57 - (time.monotonic() - opened_at):.0f}s ")
    pty_console.types("\x0b\rhalf a line")
    pty_console.sees("It is now")
    pty_console.sees("ana #main>")
    pty_console.sees("half a line")
    pty_console.sees("No result")
    pty_console.sees("half a line")
