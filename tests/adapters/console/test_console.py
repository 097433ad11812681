"""The console: everybody at one terminal, with buttons, forms, completion and time to try out."""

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
    """Somebody types, and reads what was written since."""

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
        """The newest button with this label."""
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
async def tea(terminal: Terminal) -> Terminal:
    """A group with ana, ben and cleo, and the open poll P-1."""
    await terminal.types(
        "/group create Tea",
        "/member join government",
        "/member import @ben, government | @cleo, civil society",
        '/poll open "Green tea?" closes:"in 2 days"',
    )
    return terminal


# Who and where


async def test_somebody_else_for_one_line_or_from_now_on(terminal: Terminal) -> None:
    await terminal.types("/group create Tea")
    said = await terminal.types("ben: /member join civil society")
    assert said.startswith("To ben alone:\nWelcome to Tea. You represent: civil society.")
    assert terminal.session.prompt == "ana #main> "
    await terminal.types("/as 李雷", "/in #board")
    assert terminal.session.prompt == "李雷 #board> "
    assert "No group meets in this channel." in await terminal.types("/group show")
    await terminal.types("/as @ben", "/in dm")
    assert terminal.session.prompt == "ben dm> "
    assert "Nothing waits for you" in await terminal.types("/inbox")


@pytest.mark.parametrize(
    ("typed", "said"),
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
async def test_what_the_terminal_itself_says(typed: str, said: str, terminal: Terminal) -> None:
    assert said in await terminal.types(typed)


async def test_enough_is_enough(terminal: Terminal) -> None:
    assert await terminal.types("", "   ") == ""
    for word in ("/quit", "/exit", "ben: /quit"):
        with pytest.raises(Quit):
            await terminal.types(word)


# Posts and buttons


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


async def test_a_button_is_pressed_by_its_number_and_by_anybody(tea: Terminal) -> None:
    assert "You voted yes" in await tea.presses("Yes")
    assert "You voted no" in await tea.presses("No", by="ben")
    assert "You voted abstain" in await tea.presses("Abstain", by="cleo")


async def test_a_button_that_somebody_else_sees_is_not_pressed_by_mistake(tea: Terminal) -> None:
    await tea.presses("Yes")
    await tea.presses("Yes", by="cleo")
    reminded = await tea.types("/time +1d")
    number = re.search(r"To ben alone:\n.*\[(\d+)\] Yes", reminded, re.DOTALL)
    assert number is not None
    said = await tea.types(number[1])
    assert f"ben alone sees this button. To press it as ben, type ben: {number[1]}." in said
    assert "You voted yes" in await tea.types(f"Ben: {number[1]}")


# Forms


async def test_what_is_missing_is_asked_for_line_by_line(tea: Terminal) -> None:
    said = await tea.types("/poll open", answers=["Black?", "Milk\nSugar", "", "in 3 days", ""])
    assert tea.paper.asked == [
        "Question?",
        "Answers (optional)?",
        "Type of vote? usual",
        "Closes? in 1 week",
        "Options (optional)?",
    ]
    assert "P-2  Black?" in said
    assert "] Milk  [" in said


async def test_enter_skips_what_is_not_needed_and_nothing_else(tea: Terminal) -> None:
    said = await tea.types("/poll open", answers=["", "Black?", "", "", "", ""])
    assert "This is needed." in said
    assert "P-2  Black?" in said


@pytest.mark.parametrize("typed", ["Consent", "cons", "6", "consent"])
async def test_a_choice_is_given_by_its_label_its_number_or_its_value(tea: Terminal, typed: str) -> None:
    said = await tea.types("/poll open", answers=["Black?", "", typed, "", ""])
    assert "  [6] Consent" in said
    assert "Stand aside" in said


async def test_what_was_given_is_kept_when_something_is_wrong(tea: Terminal) -> None:
    said = await tea.types("/poll open", answers=["Black?", "Milk | Sugar", "chioce", "asap", ""])
    assert "“chioce” is not possible here. The nearest: choice." in said
    assert "I do not understand the date “asap”." in said
    assert "P-2  Black?" in await tea.presses("Edit", answers=["", "", "choice", "in 3 days", ""])
    assert tea.paper.asked[:2] == ["Question? Black?", "Answers (optional)? Milk\nSugar"]


async def test_a_line_with_a_fault_can_be_edited(tea: Terminal) -> None:
    await tea.types('/poll open "Black?" quorum:2/')
    assert "P-2  Black?" in await tea.presses("Edit", answers=["", "", "", "", "1/2"])
    assert tea.paper.asked[-1] == "quorum (optional)? 2/"


async def test_leaving_a_form_changes_nothing(tea: Terminal) -> None:
    assert "The form was left. Nothing was changed." in await tea.types(
        "/poll open", answers=["Black?", CTRL_C]
    )
    assert "P-2" not in await tea.types("/poll list")


# Completion


async def test_words_of_commands_are_completed(tea: Terminal) -> None:
    assert await tea.completes("/gr") == ["group"]
    assert {"create", "show", "set"} <= set(await tea.completes("/group "))
    assert await tea.completes("/poll v") == ["vote"]
    assert await tea.completes("/wg poll v") == ["vote"]
    assert await tea.completes("ben: /poll v") == ["vote"]
    assert {"time", "quit"} <= set(await tea.completes("/"))
    assert "expire" not in await tea.completes("/poll ")
    assert (await tea.completes("/vote "))[0] == "P-1"
    assert await tea.completes("hello") == []


async def test_values_are_completed_as_the_engine_suggests_them(tea: Terminal) -> None:
    assert "P-1" in await tea.completes("/poll vote ")
    assert (await tea.completes("/poll vote p"))[0] == "P-1"
    assert await tea.completes('/poll open "Black tea?" method:cho') == ["method:choice"]
    assert await tea.completes('/poll open "Black tea?" quo') == ["quorum:"]
    assert (await tea.completes("/member role be"))[0] == "ben"
    assert '"civil society"' in await tea.completes("/member join ci")
    assert '"civil society"' in await tea.completes('/member join "civil s')
    assert "question:" not in await tea.completes('/poll open question:"Black tea?" ')


async def test_people_and_channels_are_completed(tea: Terminal) -> None:
    assert await tea.completes("/as ") == ["ana", "ben", "cleo"]
    await tea.types("/in #board")
    assert await tea.completes("/in #") == ["#board", "#main"]


async def test_a_candidate_takes_the_place_of_the_word_before_it(tea: Terminal) -> None:
    assert await tea.session.complete("/poll sh") == [
        Candidate("show ", 2, "See a poll, your vote and the result")
    ]
    (found,) = await tea.session.complete('/member join "civil s')
    assert (found.text, found.length) == ('"civil society" ', len('"civil s'))


@pytest.mark.parametrize(
    ("typed", "rest", "last"),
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
def test_the_word_that_is_still_being_typed(typed: str, rest: str, last: str) -> None:
    assert unfinished(typed) == (rest, last)


# What is offered


async def test_a_command_of_a_menu_asks_and_is_done(terminal: Terminal) -> None:
    await terminal.types('/group create "Tea Club"', "/join government")
    shown = await terminal.types("/manage")
    assert "Manage Tea Club" in shown
    assert "1 member\nGovernment: ana (coordinator)" in await terminal.presses("People")
    asked = await terminal.presses("Close group")
    assert "This cannot be undone." in " ".join(asked.split())
    assert "Nothing was changed." in await terminal.presses("Keep it")
    assert "Tea Club is closed." in await terminal.presses("Close group")


async def test_undo_and_a_thing_with_what_happens_to_it(tea: Terminal) -> None:
    assert "You voted yes" in await tea.types("/vote P-1 yes")
    assert "Green tea?" in await tea.types("/p1")
    await tea.types('/action "Buy tea"', "/A-1 done")
    assert "Undone: Buy tea." in await tea.types("/undo")


# Without a terminal


def test_lines_in_lines_out(tmp_path: Path) -> None:
    typed = (
        "/group create Tea\r\nben: /member join government\n/member import\n"
        "@kim, government\nZoë, civil society\n.\n/time +1d\n/poll open\n/me"
    )
    done = convenor("console", "--as", "ana", folder=tmp_path, typed=typed)
    assert (done.returncode, done.stderr) == (0, "")
    assert "Three things to try:" in done.stdout
    assert "To ben alone:\nWelcome to Tea. You represent: government." in done.stdout
    assert "Added: kim and Zoë" in done.stdout
    assert "Nothing waits for you" in done.stdout
    assert "\x1b" not in done.stdout
    assert "#main>" not in done.stdout
    again = convenor("console", folder=tmp_path, typed=b"/settings zone:\xff\xfe\n")
    assert again.returncode == 0
    assert "Three things to try:" not in again.stdout


def test_time_that_was_tried_out_does_not_go_back(tmp_path: Path) -> None:
    first = convenor(
        "console", "--as", "ana", folder=tmp_path, typed="/time +400d\n/group create Tea\n/time +0s\n"
    )
    then = re.search(r"It is now \w+ (\d+ \w+ \d+)", first.stdout)
    assert then is not None
    later = convenor("console", "--as", "ana", folder=tmp_path, typed="/time +0s\n")
    assert f"{then[1]}, " in later.stdout


def test_it_speaks_the_language_of_the_terminal(tmp_path: Path) -> None:
    done = convenor("console", "--as", "ana", folder=tmp_path, typed="/grup\n", LANG="fr_FR.UTF-8")
    assert "Ici, vous êtes ana" in done.stdout


# In a real terminal


@dataclass(slots=True)
class Typist:
    """Sits before a real terminal, with prompt_toolkit behind it."""

    process: Started
    hand: int
    seen: str = ""

    def types(self, keys: str) -> None:
        os.write(self.hand, keys.encode())

    def sees(self, wanted: str) -> str:
        """Waits until the text stands on the screen; what came before is put aside."""
        until = time.monotonic() + 60
        while wanted not in self.seen:
            assert time.monotonic() < until, self.seen
            if select.select([self.hand], [], [], 1)[0]:
                self.seen += plain(os.read(self.hand, 65_536).decode("utf-8", "replace"))
        before, _, self.seen = self.seen.partition(wanted)
        return before

    def resizes(self, columns: int, rows: int) -> None:
        fcntl.ioctl(self.hand, termios.TIOCSWINSZ, struct.pack("HHHH", rows, columns, 0, 0))
        self.process.send_signal(signal.SIGWINCH)


def plain(written: str) -> str:
    """What a terminal shows, without where and how."""
    return re.sub(r"\x1b\[[0-9;?]*[ -/]*[@-~]|\x1b[=>]|\r", "", written)


@pytest.fixture
def typist(tmp_path: Path) -> Iterator[Typist]:
    hand, screen = pty.openpty()
    fcntl.ioctl(hand, termios.TIOCSWINSZ, struct.pack("HHHH", 40, 100, 0, 0))
    world = {"TERM": "xterm", "PROMPT_TOOLKIT_NO_CPR": "1", "NO_COLOR": "1"}
    with piped("console", "--as", "ana", folder=tmp_path, terminal=screen, **world) as running:
        os.close(screen)
        yield Typist(running.process, hand)
    os.close(hand)


def test_an_afternoon_at_the_terminal(typist: Typist) -> None:
    typist.sees("ana #main>")
    typist.types("/gro\t")
    typist.sees("up")
    typist.types("cr\t")
    typist.sees("eate")
    typist.types("“Tee 绿茶”\r")
    typist.sees("Tee 绿茶 is ready.")
    typist.sees("ana #main>")
    typist.resizes(50, 20)
    typist.types("/join gov\t")
    typist.sees("ernment")
    typist.types("\r")
    typist.sees("You represent: government.")
    typist.sees("ana #main>")
    typist.types('/poll open "Green?" closes:"in 2 days"\r')
    typist.sees("] Yes")
    typist.sees("ana #main>")
    typist.types("/poll vote P-1 yes\r")
    typist.sees("You voted yes.")
    typist.sees("Updated in #main:")
    typist.sees("ana #main>")
    typist.types("/poll open\r")
    typist.sees("Question?")
    typist.types("Black?\r")
    typist.sees("Answers (optional)?")
    typist.types(f"Milk\rSugar{CTRL_C}")
    typist.sees("The form was left. Nothing was changed.")
    typist.sees("ana #main>")
    typist.types("/poll open\r")
    typist.sees("Question?")
    typist.types("Black?\r")
    typist.sees("Answers (optional)?")
    typist.types("Milk |\rSugar\r.\r")
    typist.sees("Type of vote?")
    typist.types("\r")
    typist.sees("Closes?")
    typist.types("\r")
    typist.sees("Options (optional)?")
    typist.types("\r")
    typist.sees("P-2  Black?")
    typist.sees("] Sugar")
    typist.sees("ana #main>")
    typist.types(f"half a line{CTRL_C}")
    typist.sees("ana #main>")
    typist.types("\x1b[A\x1b[A")
    typist.sees("/poll vote P-1 yes")
    typist.types(f"{CTRL_C}{CTRL_D}")
    assert typist.process.finish(60) == 0


def test_ctrl_c_leaves(typist: Typist) -> None:
    typist.sees("ana #main>")
    typist.types(CTRL_C)
    assert typist.process.finish(60) == 128 + signal.SIGINT


def test_what_comes_meanwhile_appears_above_the_line(typist: Typist) -> None:
    typist.sees("ana #main>")
    typist.types("/group create Tea\r/member join government\r")
    typist.sees("Welcome to Tea")
    opened = time.monotonic()
    typist.types('/poll open "Green?" closes:"in 1 minute"\r')
    typist.sees("] Yes")
    typist.sees("ana #main>")
    typist.types("/me but not yet")
    typist.sees("/me but not yet")
    # Three seconds before it closes, however long all this took. The half line waits for its prompt.
    typist.types(f"\x01ben: /time +{57 - (time.monotonic() - opened):.0f}s ")
    typist.types("\x0b\rhalf a line")
    typist.sees("It is now")
    typist.sees("ana #main>")
    typist.sees("half a line")
    typist.sees("No result")
    typist.sees("half a line")
