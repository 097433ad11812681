"""Replays of meetings with published minutes, using invented names and wording."""

from __future__ import annotations

from datetime import UTC, datetime

from bot.models import audit_chain
from tests.support.harness import World
from tests.support.scenarios.poll_group import CIVIL, GOVERNMENT, PRIVATE, TECHNICAL, entries, facts, seated

TOPICS = (
    "News",
    "The labels contradict each other",
    "Shorter labels",
    "The list of functions",
    "From text to data",
    "Kinds of errors",
)


async def test_the_call_of_a_working_group_at_w3c(world: World) -> None:
    """Replay the Forms Working Group call of 9 April 2014, the sample of W3C's minutes tool.

    It had 6 agenda items in 20 minutes, 2 action items for the chair, and 4 attendees, one added at the end.
    """
    uma, ravi, lena, noor = await seated(world, **dict.fromkeys(("uma", "ravi", "lena", "noor"), TECHNICAL))
    await uma.says('/meet "Forms call" "9 dec 15:00"')
    for agenda_item in TOPICS:
        await uma.says(f'/meeting topic "{agenda_item}"')
    await world.passes_until(datetime(2026, 12, 9, 15, 5, tzinfo=UTC))
    for actor in (uma, ravi, lena):
        await actor.presses("I am here", on="M-1")
    await uma.says('/meeting note "Ravi has a new version. It explains each answer."')
    await world.passes(minutes=5)
    await uma.says("/meeting take M-1 2")
    await ravi.says('/meeting note "The second text is right."')
    await uma.says('/action "Correct the text about labels" @uma "16 december"')
    await world.passes(minutes=1)
    await uma.says("/meeting take M-1 3")
    await lena.says('/meeting note "It is not hard to build.\nWe leave out answers without a value."')
    await world.passes(minutes=8)
    await uma.says("/meeting take M-1 4")
    await ravi.says('/meeting note "I still have to write it."')
    await uma.says("/meeting take M-1 5")
    await world.passes(minutes=3)
    await uma.says('/action "Change how text becomes data" @uma "16 december"')
    await uma.says("/meeting take M-1 6")
    await uma.says('/meeting note "Please look at what I changed."')
    ended = await uma.says("/meeting take M-1 end")
    assert "Ended. 3 of 4 came. 2 actions." in ended.post()
    await noor.presses("Read minutes")
    await noor.presses("I was there")

    minutes = (await lena.says("/meeting show M-1 text")).text
    _, summary, *parts, attendance = minutes.split("\n\n")
    assert summary.count("New action: ") == 2
    assert "uma facilitated. 4 of 4 came.\nTechnical community: lena, noor, ravi and uma." in attendance
    assert [part.partition("\n")[0] for part in parts] == [
        f"{number}. {agenda_item}" for number, agenda_item in enumerate(TOPICS, 1)
    ]
    actions = {part[0]: part.partition("New action: ")[2] for part in parts if "New action" in part}
    assert actions == {
        "2": "Correct the text about labels. uma, due Wed 16 Dec",
        "5": "Change how text becomes data. uma, due Wed 16 Dec",
    }


async def test_the_minutes_of_a_council_are_approved_by_silence(world: World) -> None:
    """Replay the GNSO Council meeting of 17 December 2009.

    The draft was circulated on the 22nd and, without comments, approved on the 31st, a week before the next
    meeting.
    """
    chair, clerk, _ = await seated(world, chair=GOVERNMENT, clerk=PRIVATE, guest=CIVIL)
    await chair.says('/meet "Council" "17 dec 15:00" lasts:2h')
    await chair.says('/meet "Council" "7 jan 15:00" lasts:2h')
    await chair.says('/meeting topic M-1 "The report on registries"')
    await world.passes_until(datetime(2026, 12, 17, 17, 0, tzinfo=UTC))
    await chair.says('/action "Ask your stakeholder group" @clerk "7 january"')
    await chair.says("/meeting take M-1 end")
    await world.passes_until(datetime(2026, 12, 31, 16, 0, tzinfo=UTC))
    assert "meeting.approved" not in await entries(world)
    await world.passes(hours=2)
    assert "Approved Thu 31 Dec." in (await chair.says("/meeting show M-1")).text
    assert (await entries(world, "M-1"))[-1] == "meeting.approved"

    # Approved minutes no longer change, and the audit log holds their hash.
    approved = (await chair.says("/meeting show M-1 text")).text
    assert "clerk, due Thursday 7 January 2027" in approved
    (entry,) = await facts(world, "meeting.approved")
    assert entry["sha256"] == audit_chain.hash_entry(approved)
    await world.person("newcomer").says("/join government")
    await chair.says('/action edit A-1 due:"9 january"')
    await world.passes(days=60)
    assert (await chair.says("/meeting show M-1 text")).text == approved
    await clerk.says("/privacy erase")
    await clerk.presses("Erase my data")
    after_erasure = (await chair.says("/meeting show M-1 text")).text
    assert "clerk" not in after_erasure
    assert "Ask your stakeholder group" in after_erasure, "that is the group's"
