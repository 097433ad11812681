"""Running a meeting: the speaker queue, the chair, decisions and attendance."""

import re
from datetime import UTC, datetime, timedelta

import pytest

from bot.contracts.interactions import Form
from bot.domain.members import SpeakerOrder
from bot.errors import ErrorCode
from bot.ids import ParticipantNumber
from commands.optional.meetings.domain.speaking_order import make_speaker_queue
from storage.groups.tables import Membership, Participant, StakeholderGroup
from storage.optional.meetings.speakers import Speech
from tests.support.harness import Expectation, InteractionResult, World
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, PRIVATE, create_group

THURSDAY = datetime(2026, 12, 3, 14, 0, tzinfo=UTC)


@pytest.mark.postgres
async def test_chairing_a_meeting_takes_eight_clicks_and_one_sentence(world: World) -> None:
    """Nothing is prepared, and the facilitator opens the channel four minutes before the start."""
    ana, ben, cleo, dan = await create_group(world)
    await ana.send("/meet thursday 14:00 link:https://call.example.org/tea")
    await ana.send('/action add "Book the room" who:@ben due:tomorrow')
    await ben.send('/poll open "Adopt the budget?" method:consent closes:"8 dec 12:00"')
    await cleo.send('/object P-1 "It forgets the islands"')
    await dan.send('/agenda add M-1 "The summer school"')
    await world.advance_to(THURSDAY - timedelta(minutes=4))
    await world.advance(minutes=4)
    clicked: list[str] = []

    async def click(label: str, on: str = "", *, expect: Expectation = "success") -> InteractionResult:
        clicked.append(label)
        return await ana.click(label, on, expect=expect)

    await click("Details", on="M-1")
    for member in (ben, cleo, dan):
        await member.click("Join speaker queue", on="M-1")
    for name in ("ben", "cleo", "dan"):
        assert f"{name} has the floor" in (await click("Next speaker")).get_post()
    await click("Record decision", expect="prompt")
    assert isinstance(world.last_response, Form)
    decided = await ana.submit_form(world.last_response, text="The islands get a tenth.")
    assert "as recorded by" in decided.get_post()
    assert "2. The summer school" in (await click("2. The summer school")).get_post()
    await click("3. Open tasks")
    ended = await click("Adjourn meeting")
    assert "Adjourned. 4 of 4 members attended. 1 provisional decision." in ended.get_post()
    assert len(clicked) == 8, clicked
    minutes = (await dan.send("/minutes")).text
    assert (
        "Decisions\nThe islands get a tenth. Agreed on Thu 3 Dec, as recorded by ana."
        " Final on Tue 8 Dec, 14:00 unless disputed." in minutes
    )
    assert "Chaired by ana." in minutes


async def test_speaker_queue_is_ordered_fairly_and_explains_why(world: World) -> None:
    ana, ben, cleo, dan = await create_group(world)
    await ana.send("/meet thursday 14:00")
    assert "No meeting is in progress." in (await ben.send("/meeting speak", expect="refusal")).text
    await world.advance_to(THURSDAY)
    assert "You are next to speak." in (await ana.send("/meeting speak")).text
    await ben.click("Join speaker queue", on="M-1")
    assert "You are in the speaker queue." in (await dan.click("Join speaker queue", on="M-1")).text
    listed = await dan.send('/meeting speak who:"Mary"')
    assert "Mary is in the speaker queue." in listed.text
    assert "ana is next. In the queue: dan, Mary ⟦guest⟧ and 1 more." in listed.get_post()
    assert (
        "ana has the floor.\ndan is next. The Civil society stakeholder group has not spoken yet."
        in (await ana.send("/meeting floor")).text
    )

    # The announced next speaker is not overtaken, but the chair can call anyone, such as for a direct reply.
    assert (
        "ana has the floor. In the queue: dan, Mary ⟦guest⟧ and 2 more."
        in (await cleo.send("/meeting speak")).get_post()
    )
    response = await ana.send("/meeting floor @ben")
    assert "ben has the floor.\ndan is next." in response.text
    # A second click leaves the queue.
    assert "You have left the speaker queue." in (await dan.click("Join speaker queue", on="M-1")).text
    await ana.send("/meeting speak")
    assert (
        "ben has the floor. In the queue: Mary ⟦guest⟧, cleo and 2 more."
        in (await dan.send("/meeting speak")).get_post()
    )
    assert (
        "Mary ⟦guest⟧ has the floor. In the queue: cleo, dan and 1 more."
        in (await ana.send("/meeting floor")).get_post()
    )
    await ana.send("/group settings speakers:first-come")
    assert "cleo has the floor. In the queue: ana and dan." in (await ana.send("/meeting floor")).get_post()
    assert "Turns to speak" in (balance := (await ana.send("/report show")).text)
    assert re.search(r"government +67%\nprivate sector +33%", balance)


async def test_simultaneous_clicks_by_two_facilitators_advance_once(world: World) -> None:
    """This also holds across a restart, and a long note is stored in full."""
    ana, ben, cleo, dan = await create_group(world)
    await ana.send("/member role @ben facilitator")
    await ana.send("/meet thursday 14:00")
    for agenda_item in ("The budget", "The garden"):
        await dan.send(f'/agenda add M-1 "{agenda_item}"')
    await world.advance_to(THURSDAY)
    for facilitator in (ana, ben):
        await facilitator.click("Details", on="M-1")
    for member in (cleo, dan):
        await member.send("/meeting speak")
    assert "cleo has the floor.\ndan is next." in (await ana.click("Next speaker")).text
    await world.restart()
    late = (await ben.click("Next speaker")).text
    assert "This action has already been completed." in late
    assert "cleo has the floor.\ndan is next." in late
    # Moving on with speakers in the queue needs confirmation.
    response = await ana.click("2. The garden", expect="refusal")
    assert "dan is still in the speaker queue. Close this agenda item?" in response.text
    assert "2. The garden" in (await ana.click("Next agenda item")).get_post()
    assert "This action has already been completed." in (await ben.click("3. Any other business")).text
    assert (await cleo.send("/agenda next 3", expect="refusal")).error_code is ErrorCode.NOT_ALLOWED

    await ana.send('/meeting decide "We buy beds"')
    assert (
        "A poll on this question is already open."
        in (await ben.send('/meeting decide "We buy beds"', expect="refusal")).text
    )
    assert "Recorded" in (await ben.click("Post anyway")).text

    page = "\n".join(f"{number}. *Cleo* <!channel> @everyone said: _more_ beds" for number in range(80))
    note_form = await dan.open_form("/minutes add")
    await dan.submit_form(note_form, text=page)
    # The chair's view returns after adding an action item and after undoing an adjournment.
    await ana.send("/meet")
    await ana.click("Add action item", expect="prompt")
    assert isinstance(world.last_response, Form)
    assert "2. The garden" in (await ana.submit_form(world.last_response, text="Buy beds")).text
    assert "Adjourned." in (await ana.send("/meeting M-1 end")).get_post()
    undone = await ana.click("Undo")
    assert "2. The garden" in undone.text
    assert "2. The garden" in undone.get_post()
    await ana.send("/meeting end")
    assert "This meeting has been adjourned by ana." in (await ben.click("Adjourn meeting", expect="refusal")).text
    assert f"Note 1 by dan: {page}" in (await dan.send("/minutes")).text.replace("\n> ", "\n")


async def test_attendance_is_declared_and_never_inferred_from_votes(world: World) -> None:
    ana, ben, cleo, dan = await create_group(world)
    await ana.send("/meet thursday 14:00")
    await world.advance_to(THURSDAY)
    await ana.send('/poll "Who leads?" Ada, Bob votes:secret binding:yes')
    await cleo.send("/vote P-1 Ada")
    await ben.click("Mark me present", on="M-1")
    assert "Mary is listed as present in the minutes." in (await ben.send('/meeting rsvp present "Mary"')).text
    assert "Mary is listed as present in the minutes." in (await ben.send('/meeting rsvp present "mary"')).text
    assert "Zoe is listed as present in the minutes." in (await ben.send('/meeting rsvp present "Zoe"')).text
    await ben.click("Undo")
    ended = await ana.send("/meeting adjourn")
    assert "Adjourned. At least 2 of 4 members attended." in ended.get_post()
    assert "Government: ana and ben.\nGuests: Mary ⟦recorded by ben⟧." in (await dan.send("/minutes")).text
    await dan.click("View minutes", on="M-1")
    assert "3 of 4 members attended." in (await dan.click("I attended")).get_post()
    # The guest is recognised at the next meeting.
    await ana.send('/meet "friday 14:00"')
    await world.advance_to(THURSDAY + timedelta(days=1))
    await ana.send('/meeting speak who:"Mary"')
    assert "Mary ⟦guest⟧ has the floor." in (await ana.send("/meeting floor")).text


async def test_backup_chairs_while_the_facilitator_is_absent(world: World) -> None:
    ana, ben, cleo, dan = await create_group(
        world, members={"ana": GOVERNMENT, "ben": CIVIL, "cleo": CIVIL, "dan": PRIVATE}
    )
    await ana.send('/rotation create facilitator "every monday" pool:"civil society" confirmed:yes')
    await ana.send('/meet "10 december 14:00"')
    await world.advance_to(THURSDAY + timedelta(days=7))
    turn = (await ana.send("/rotation show section:order")).text  # The order is random.
    facilitator, backup = (ben, cleo) if "Backup: cleo." in turn else (cleo, ben)
    assert "You are chairing" in (await facilitator.send("/inbox")).text
    assert "You are chairing" not in (await backup.send("/inbox")).text
    assert (await backup.send("/meeting floor", expect="refusal")).error_code is ErrorCode.NOT_ALLOWED
    await world.advance(minutes=6)
    assert "You are chairing" in (await backup.send("/inbox")).text
    assert "Next speaker" in (await backup.click("Go to meeting")).text
    await backup.send("/meeting floor")
    assert (await dan.send("/meeting floor", expect="refusal")).error_code is ErrorCode.NOT_ALLOWED


def test_announced_next_speaker_is_not_overtaken() -> None:
    def make_speech(number: int, group: str, *, turn: int | None = None, is_next: bool = False) -> Speech:
        stakeholder = StakeholderGroup(group_id=1, name=group, normalized_name=group, position=1)
        return Speech(
            id=number,
            meeting_id=1,
            group_id=1,
            speaker_number=ParticipantNumber(number),
            agenda_position=1,
            is_next_speaker=is_next,
            speaking_order=turn,
            speaker=Participant(
                group_id=1,
                latest_membership=Membership(group_id=1, number=ParticipantNumber(number), stakeholder=stakeholder),
            ),
        )

    speeches = [make_speech(1, "a", turn=1), make_speech(2, "a", is_next=True), make_speech(3, "b")]
    assert [
        speech.speaker_number for speech in make_speaker_queue(speeches, SpeakerOrder.FAIR, 1).waiting_speeches
    ] == [
        2,
        3,
    ]
