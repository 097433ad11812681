"""Replays of meetings with published minutes, using invented names and wording."""

from datetime import UTC, datetime

import pytest

from bot.domain import audit_chain
from tests.support.harness import World
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, PRIVATE, TECHNICAL, create_group
from tests.support.scenarios.poll_group import list_audit_facts, list_audit_kinds

AGENDA_ITEMS = (
    "News",
    "The labels contradict each other",
    "Shorter labels",
    "The list of functions",
    "From text to data",
    "Kinds of errors",
)


async def test_w3c_working_group_call_produces_equivalent_minutes(world: World) -> None:
    """Replay the Forms Working Group call of 9 April 2014, the sample of W3C's minutes tool.

    It had 6 agenda items in 20 minutes, 2 action items for the chair, and 4 attendees, one added at the end.
    """
    uma, ravi, lena, noor = await create_group(world, members=dict.fromkeys(("uma", "ravi", "lena", "noor"), TECHNICAL))
    await uma.send('/meet "Forms call" "9 dec 15:00"')
    for agenda_item in AGENDA_ITEMS:
        await uma.send(f'/agenda add M-1 "{agenda_item}"')
    await world.advance_to(datetime(2026, 12, 9, 15, 5, tzinfo=UTC))
    for actor in (uma, ravi, lena):
        await actor.click("Mark me present", on="M-1")
    await uma.send('/minutes add "Ravi has a new version. It explains each answer."')
    await world.advance(minutes=5)
    await uma.send("/agenda next M-1 2")
    await ravi.send('/minutes add "The second text is right."')
    await uma.send('/action "Correct the text about labels" @uma "16 december"')
    await world.advance(minutes=1)
    await uma.send("/agenda next M-1 3")
    await lena.send('/minutes add "It is not hard to build.\nWe leave out answers without a value."')
    await world.advance(minutes=8)
    await uma.send("/agenda next M-1 4")
    await ravi.send('/minutes add "I still have to write it."')
    await uma.send("/agenda next M-1 5")
    await world.advance(minutes=3)
    await uma.send('/action "Change how text becomes data" @uma "16 december"')
    await uma.send("/agenda next M-1 6")
    await uma.send('/minutes add "Please look at what I changed."')
    ended = await uma.send("/meeting adjourn M-1")
    assert "Adjourned. At least 3 of 4 members attended. 2 action items." in ended.get_post()
    await noor.click("View minutes")
    await noor.click("I attended")

    minutes = (await lena.send("/meeting show M-1 text")).text
    _, attendance, actions, _, *parts, _ = minutes.split("\n\n")
    assert "uma. 4 of 4 members attended.\nTechnical community: lena, noor, ravi and uma." in attendance
    assert [part.partition("\n")[0] for part in parts] == [
        f"{number}. {agenda_item}" for number, agenda_item in enumerate(AGENDA_ITEMS, 1)
    ]
    assert actions.splitlines()[1:] == [
        "Correct the text about labels · uma · Wednesday 16 December 2026",
        "Change how text becomes data · uma · Wednesday 16 December 2026",
    ]


@pytest.mark.slow
async def test_gnso_council_minutes_are_approved_after_two_weeks(world: World) -> None:
    """Replay the GNSO Council meeting of 17 December 2009.

    The draft was circulated on the 22nd and, without comments, approved on the 31st, a week before the next
    meeting.
    """
    chair, clerk, _ = await create_group(world, members={"chair": GOVERNMENT, "clerk": PRIVATE, "guest": CIVIL})
    await chair.send('/meet "Council" "17 dec 15:00" duration:2h')
    await chair.send('/meet "Council" "7 jan 15:00" duration:2h')
    await chair.send('/agenda add M-1 "The report on registries"')
    await world.advance_to(datetime(2026, 12, 17, 17, 0, tzinfo=UTC))
    await chair.send('/action "Ask your stakeholder group" @clerk "7 january"')
    await chair.send("/meeting adjourn M-1")
    await world.advance_to(datetime(2026, 12, 31, 16, 0, tzinfo=UTC))
    assert "meeting.minutes_approved" not in await list_audit_kinds(world)
    await chair.send("/minutes approve M-1 confirmed:yes")
    assert "Marked as approved by chair on Thu 31 Dec." in (await chair.send("/meeting show M-1")).text
    assert (await list_audit_kinds(world, "M-1"))[-1] == "meeting.minutes_approved"

    # Approved minutes no longer change, and the audit log holds their hash.
    approved = (await chair.send("/meeting show M-1 text")).text
    assert "clerk · Thursday 7 January 2027" in approved
    (entry,) = await list_audit_facts(world, "meeting.minutes_approved")
    assert entry["sha256"] == audit_chain.hash_entry(approved)
    await clerk.send("/settings zone:Asia/Tokyo language:fr")
    assert (await clerk.send("/meeting show M-1 section:text")).text == approved
    await clerk.send("/settings language:en")
    await world.get_actor("newcomer").send("/join government")
    await chair.send('/action edit A-1 due:"9 january"')
    await world.advance(days=60)
    assert (await chair.send("/meeting show M-1 text")).text == approved
    await clerk.send("/privacy erase", expect="prompt")
    await clerk.click("Erase my data")
    after_erasure = (await chair.send("/meeting show M-1 text")).text
    assert "clerk" not in after_erasure
    assert "Ask your stakeholder group" in after_erasure, "that is the group's"
