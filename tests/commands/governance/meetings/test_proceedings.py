"""Running a meeting: the speaker queue, the chair, decisions and attendance."""

from __future__ import annotations

import re
from datetime import UTC, datetime, timedelta

from bot.errors import ErrorCode
from bot.models.interactions import Form
from bot.models.members import SpeakerOrder
from commands.governance.meetings.rules.speaking_order import floor_of
from storage.meetings.speakers import Speech
from tests.support.harness import Heard, World
from tests.support.scenarios.poll_group import CIVIL, GOVERNMENT, PRIVATE, four, seated

THURSDAY = datetime(2026, 12, 3, 14, 0, tzinfo=UTC)


async def test_an_hour_takes_eight_presses_and_one_sentence(world: World) -> None:
    """Nothing is prepared, and the facilitator opens the channel four minutes before the start."""
    ana, ben, cleo, dan = await four(world)
    await ana.says("/meet thursday 14:00 link:https://call.example.org/tea")
    await ana.says('/action add "Book the room" who:@ben due:tomorrow')
    await ben.says('/poll open "Adopt the budget?" method:consent closes:"8 dec 12:00"')
    await cleo.says('/object P-1 "It forgets the islands"')
    await dan.says('/meeting topic "The summer school"')
    await world.passes_until(THURSDAY - timedelta(minutes=4))
    await world.passes(minutes=4)
    clicked: list[str] = []

    async def click(label: str, on: str = "") -> Heard:
        clicked.append(label)
        response = await ana.presses(label, on)
        assert response.ok or isinstance(world.answer, Form), response.text
        return response

    await click("Details", on="M-1")
    for member in (ben, cleo, dan):
        await member.presses("I want to speak", on="M-1")
    for name in ("ben", "cleo", "dan"):
        assert f"{name} speaks" in (await click("Next speaker")).post()
    await click("Decide")
    assert isinstance(world.answer, Form)
    decided = await ana.fills(world.answer, text="The islands get a tenth.")
    assert "Agreed in the meeting." in decided.post()
    assert "2. Book the room" in (await click("2. Book the room")).post()
    await click("3. The summer school")
    ended = await click("End meeting")
    assert "Ended. 4 of 4 came. 1 proposal." in ended.post()
    assert len(clicked) == 8, clicked
    minutes = (await dan.says("/minutes")).text
    assert (
        "1. Adopt the budget? ⟦P-1⟧\nAgreed: The islands get a tenth. Objections until Thu 10 Dec." in minutes
    )
    assert "ana facilitated." in minutes


async def test_speakers_have_a_fair_order_and_its_reason_is_said(world: World) -> None:
    ana, ben, cleo, dan = await four(world)
    await ana.says("/meet thursday 14:00")
    assert "No meeting runs now." in (await ben.says("/meeting speak")).text
    await world.passes_until(THURSDAY)
    assert "Say first that you are there." in (await dan.says('/meeting speak "Mary"')).text
    assert "You speak next." in (await ana.says("/meeting speak")).text
    await ben.presses("I want to speak", on="M-1")
    assert "You are on the list." in (await dan.presses("I want to speak", on="M-1")).text
    listed = await dan.says('/meeting speak "Mary"')
    assert "Mary is on the list." in listed.text
    assert "ana is next. Then: dan, Mary ⟦guest⟧ and 1 more." in listed.post()
    assert (
        "ana speaks.\ndan is next. Civil society has not spoken yet."
        in (await ana.says("/meeting next")).text
    )

    # The announced next speaker is not overtaken, but the chair can call anyone, such as for a direct reply.
    assert "ana speaks. Then: dan, Mary ⟦guest⟧ and 2 more." in (await cleo.says("/meeting speak")).post()
    response = await ana.says("/meeting next @ben")
    assert "ben speaks.\ndan is next." in response.text
    # A second click leaves the queue.
    assert "You are not on the list any more." in (await dan.presses("I want to speak", on="M-1")).text
    await ana.says("/meeting speak")
    assert "ben speaks. Then: Mary ⟦guest⟧, cleo and 2 more." in (await dan.says("/meeting speak")).post()
    assert "Mary ⟦guest⟧ speaks. Then: cleo, dan and 1 more." in (await ana.says("/meeting next")).post()
    await ana.says("/group set speakers:asked")
    assert "cleo speaks. Then: ana and dan." in (await ana.says("/meeting next")).post()
    assert "Spoke" in (balance := (await ana.says("/balance")).text)
    assert re.search(r"government +67 %\nprivate sector +33 %", balance)


async def test_two_who_press_at_once_make_one_step(world: World) -> None:
    """This also holds across a restart, and a long note is stored in full."""
    ana, ben, cleo, dan = await four(world)
    await ana.says("/member role @ben facilitator")
    await ana.says("/meet thursday 14:00")
    for agenda_item in ("The budget", "The garden"):
        await dan.says(f'/meeting topic "{agenda_item}"')
    await world.passes_until(THURSDAY)
    for facilitator in (ana, ben):
        await facilitator.presses("Details", on="M-1")
    for member in (cleo, dan):
        await member.says("/meeting speak")
    assert "cleo speaks.\ndan is next." in (await ana.presses("Next speaker")).text
    await world.restarts()
    late = (await ben.presses("Next speaker")).text
    assert "This was done already." in late
    assert "cleo speaks.\ndan is next." in late
    # Moving on with speakers in the queue needs confirmation.
    response = await ana.presses("2. The garden")
    assert "dan still waits to speak. Close this topic?" in response.text
    assert "2. The garden" in (await ana.presses("Next topic")).post()
    assert "This was done already." in (await ben.presses("3. Anything else")).text
    assert (await cleo.says("/meeting take 3")).why is ErrorCode.NOT_ALLOWED

    await ana.says('/meeting decide "We buy beds"')
    assert "This question is open already." in (await ben.says('/meeting decide "We buy beds"')).text
    assert "Posted: We buy beds" in (await ben.presses("Post anyway")).text

    page = "\n".join(f"{number}. *Cleo* <!channel> @everyone said: _more_ beds" for number in range(80))
    note_form = await dan.opens("/meeting note")
    assert (await dan.fills(note_form, text=page)).ok
    # The chair's view returns after adding an action item and after undoing an adjournment.
    await ana.says("/meet")
    await ana.presses("Add action")
    assert isinstance(world.answer, Form)
    assert "2. The garden" in (await ana.fills(world.answer, text="Buy beds")).text
    assert "Ended." in (await ana.says("/meeting M-1 end")).post()
    undone = await ana.presses("Undo")
    assert "2. The garden" in undone.text
    assert "2. The garden" in undone.post()
    await ana.says("/meeting end")
    assert "This meeting is over. ana ended it." in (await ben.presses("End meeting")).text
    assert f"Note 1 by dan: {page}" in (await dan.says("/minutes")).text.replace("\n│ ", "\n")


async def test_people_are_there_who_say_so_or_are_named(world: World) -> None:
    ana, ben, cleo, dan = await four(world)
    await ana.says("/meet thursday 14:00")
    await world.passes_until(THURSDAY)
    await ana.says('/poll "Who leads?" Ada, Bob secret:yes')
    await cleo.says("/vote P-1 Ada")
    await ben.presses("I am here", on="M-1")
    assert "Mary is in the minutes." in (await ben.says('/meeting come here "Mary"')).text
    assert "Mary is in the minutes." in (await ben.says('/meeting come here "mary"')).text
    assert "Zoe is in the minutes." in (await ben.says('/meeting come here "Zoe"')).text
    assert "Zoe is not on the list" in (await ben.presses("Undo")).text
    ended = await ana.says("/meeting take end")
    assert "Ended. 2 of 4 came." in ended.post()
    assert "Government: ana and ben.\nGuests: Mary ⟦named by ben⟧." in (await dan.says("/minutes")).text
    await dan.presses("Read minutes", on="M-1")
    assert "3 of 4 came." in (await dan.presses("I was there")).post()
    # The guest is recognised at the next meeting.
    await ana.says('/meet "friday 14:00"')
    await world.passes_until(THURSDAY + timedelta(days=1))
    await ana.says('/meeting speak "Mary"')
    assert "Mary ⟦guest⟧ speaks." in (await ana.says("/meeting next")).text


async def test_the_backup_leads_while_the_facilitator_is_away(world: World) -> None:
    ana, ben, cleo, dan = await seated(world, ana=GOVERNMENT, ben=CIVIL, cleo=CIVIL, dan=PRIVATE)
    await ana.says('/rota create facilitator "every monday" pool:"civil society" sure:yes')
    await ana.says('/meet "10 december 14:00"')
    await world.passes_until(THURSDAY + timedelta(days=7))
    turn = (await ana.says("/rota next")).text  # The order is random.
    facilitator, backup = (ben, cleo) if "Backup: cleo." in turn else (cleo, ben)
    assert "runs, and you facilitate" in (await facilitator.says("/inbox")).text
    assert "runs, and you facilitate" not in (await backup.says("/inbox")).text
    assert (await backup.says("/meeting next")).why is ErrorCode.NOT_ALLOWED
    await world.passes(minutes=6)
    assert "runs, and you facilitate" in (await backup.says("/inbox")).text
    assert "Next speaker" in (await backup.presses("Open meeting")).text
    assert (await backup.says("/meeting next")).ok
    assert (await dan.says("/meeting next")).why is ErrorCode.NOT_ALLOWED


def test_nobody_overtakes_who_was_named_as_the_next_speaker() -> None:
    def make_speech(number: int, group: str, *, turn: int = 0, is_next: bool = False) -> Speech:
        return Speech(
            id=number,
            meeting_id=1,
            participant=number,
            topic=1,
            is_next=is_next,
            turn=turn,
            name="",
            stakeholder=group,
        )

    speeches = [make_speech(1, "a", turn=1), make_speech(2, "a", is_next=True), make_speech(3, "b")]
    assert [speech.participant for speech in floor_of(speeches, SpeakerOrder.FAIR, 1).waiting] == [2, 3]
