"""What `tests/engine/lines.tsv` cannot show: what a window is filled with, and what the next press does."""

from __future__ import annotations

import pytest

from bot.parse.argument_parser import place_words
from bot.parse.corrections import as_line
from bot.parse.spec import spec_of
from bot.parse.tokenizer import split_words
from bot.text.vocabulary import reading_in
from commands.action.commands import Add
from commands.poll.asking.listed_answers import listed_answers
from tests.stories.assembly import four
from tests.world import World


@pytest.mark.parametrize(
    ("question", "answers"),
    [
        ("Tea or coffee?", ("Tea", "coffee")),
        ("Do we meet in Rome, Lagos or Lima?", ("Rome", "Lagos", "Lima")),
        ("Which logo do you prefer, blue or green?", ("blue", "green")),
        ("Où se réunir : Lyon ou Dakar ?", ("Lyon", "Dakar")),
        ("茶还是咖啡？", ("茶", "咖啡")),
        ("Do we adopt it or not?", ()),
        ("Can 3 or more come?", ()),
        ("May members or observers post drafts on the public list?", ()),
    ],
)
def test_a_question_lists_its_answers(question: str, answers: tuple[str, ...]) -> None:
    with reading_in("fr", "zh"):
        assert listed_answers(question) == answers


def test_a_corrected_line_gives_back_what_was_typed() -> None:
    spec, given = spec_of(Add), {"text": "0W㐀x"}
    assert place_words(spec, split_words(as_line(spec, given))[2:]).given == given


async def test_the_window_has_the_answers_of_the_question(world: World) -> None:
    ana, *_ = await four(world)
    window = await ana.opens('/poll "Where do we meet: Rome, Lagos or Lima?" friday')
    assert {field.name: field.value for field in window.fields}["options"] == "Rome\nLagos\nLima"
    assert "When everybody has voted" in (await ana.says('/poll "Adopt?" closes:never')).text


async def test_a_meeting_asks_what_has_two_meanings(world: World) -> None:
    ana, *_ = await four(world)
    await ana.says('/meet "Monthly call" 17 december 14:00')
    assert (await ana.says("/meeting move friday")).text.endswith(
        "[1] Fri 4 Dec, 14:00  [2] Fri 18 Dec, 14:00"
    )
    await ana.says("/meeting edit from 14:00 to 16:00")
    assert "It lasts 120 minutes." in (await ana.presses("Thu 17 Dec, 14:00, 120 minutes")).text


async def test_a_meeting_that_runs_can_last_longer_but_cannot_move(world: World) -> None:
    ana, *_ = await four(world)
    await ana.says("/meet now")
    await world.passes(minutes=50)
    assert "cannot be moved" in (await ana.says("/meeting edit tomorrow 15:00")).text
    assert "It lasts 90 minutes." in (await ana.says("/meeting extend 30 min")).text


async def test_a_question_becomes_a_comment_by_one_press(world: World) -> None:
    ana, ben, *_ = await four(world)
    await ana.says('/call "Adopt the plan" friday')
    await ben.says("/object P-1 only a question: who pays?")
    heard = await ben.presses("Post as comment")
    assert heard.text.startswith("Comment posted")


async def test_each_reading_of_a_guessed_line_takes_one_press(world: World) -> None:
    ana, ben, *_ = await four(world)
    await ana.says("/meet 2pm friday no wait monday")
    assert "meets Mon 7 Dec, 14:00" in (await ana.presses("Mon 7 Dec, 14:00")).text
    await ben.says("/meeting topic Fees, sorry I mean Dues")
    assert (await ben.presses("Dues")).text == "On the agenda: Dues"
    await ben.says("/meeting topic Do we need dues?")
    assert (await ben.presses("Add topic")).text == "On the agenda: Do we need dues?"

    await ana.says('/remind "friday 10:00" "Call the printer"')
    await ana.says("/remind move printer to thursday 3pm")
    moved = await ana.presses("Move N-1 to thursday 3pm")
    assert "Thu 3 Dec, 15:00" in moved.text
    assert "“Call the printer”" in moved.text


async def test_words_that_we_do_not_understand_wait_in_the_window_of_a_button(world: World) -> None:
    ana, ben, *_ = await four(world)
    await ana.says("/meet friday 14:00")
    await ben.says("/meeting Our website is slow")
    assert "Our website is slow" in (await ben.presses("Add topic")).text


async def test_a_slip_and_a_likely_wish_each_take_one_press(world: World) -> None:
    ana, *_ = await four(world)
    await ana.says('/remind "friday 10:00" "Call the printer"')
    await ana.says('/remind "monday 10:00" "Send the agenda"')
    await ana.says("/remind clear all")
    assert "Call the printer" in (await ana.presses("Stop: N-1 Call the printer")).text
    assert "Do you mean /reminder cancel N-2?" in (await ana.says("/reminder cancle N-2")).text
    assert "Send the agenda" in (await ana.presses("Stop")).text
    assert (await ana.says("/reminder list")).text == "You have no reminders."


async def test_a_note_that_is_a_task_offers_its_action(world: World) -> None:
    ana, *_ = await four(world)
    await ana.says('/meet "Budget" now')
    await ana.says("/meeting note todo ben gets quotes by friday")
    window = (await ana.presses("Make action")).text
    assert all(each in window for each in ("gets quotes", "ben", "friday"))
