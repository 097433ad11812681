"""Minutes record exactly what happened, so that the chair can sign them."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta

from bot.errors import ErrorCode
from bot.models.interactions import Form
from tests.support.harness import Actor, World
from tests.support.scenarios.poll_group import CIVIL, GOVERNMENT, PRIVATE, four, seated

THURSDAY = datetime(2026, 12, 3, 14, 0, tzinfo=UTC)
SIGNED = """\
Monthly call, Thu 3 Dec

Decisions
Agreed: The school is in June. Objections until Thu 10 Dec.

Actions
New action: Write to the schools. ben, due Fri 4 Dec

1. The summer school ⟦from ben⟧
Note 1 by ben: Three towns offer rooms.
Agreed: The school is in June. Objections until Thu 10 Dec.
New action: Write to the schools. ben, due Fri 4 Dec

Not reached
2. The new logo ⟦from cleo⟧

Also during that time
New action: Renew my passport. dan

Began Thursday 3 December 2026, 14:00 UTC. Ended Thursday 3 December 2026, 14:00 UTC.
ana facilitated. 2 of 5 came.
Government: ana.
Civil society: ben.
Guests: Mary ⟦named by ben⟧.
Excused: cleo and eun."""


async def does(*lines: tuple[Actor, str]) -> None:
    for person, line in lines:
        response = await person.says(line)
        assert response.ok, (line, response.text)


async def test_an_objection_stands_with_its_proposal_and_a_point_of_order_is_noted(world: World) -> None:
    ana, ben, *_ = await four(world)
    await does((ana, "/meet thursday 14:00"), (ana, '/meeting topic "Fees"'), (ana, '/meeting topic "Logo"'))
    await world.passes_until(THURSDAY)
    await does(
        (ben, "/meeting speak"),
        (ana, "/meeting next"),
        (ben, "/meeting order"),
        (ana, "/meeting next"),
        (ana, '/meeting decide "Fees rise"'),
        (ana, "/meeting take 2"),
        (ben, '/object P-1 "Too high"'),
        (ana, "/meeting take end"),
    )
    proposal = "Agreed: Fees rise. Objections until Thu 10 Dec.\nben objects: Too high\n"
    assert (
        f"Decisions\n{proposal}1. Fees\nPoint of order by ben.\n{proposal}2. Logo\nBegan Thursday"
        in (await ana.says("/minutes")).text
    )


async def test_the_chair_can_sign_the_minutes_of_an_hour(world: World) -> None:
    """Dan is absent but active elsewhere, Cleo has sent apologies, and Eun is on holiday."""
    ana, ben, cleo, dan, eun = await seated(
        world, ana=GOVERNMENT, ben=CIVIL, cleo=CIVIL, dan=PRIVATE, eun=PRIVATE
    )
    await does(
        (ana, '/meet "Monthly call" "every thursday 14:00"'),
        (ben, '/meeting topic "The summer school"'),
        (cleo, '/meeting topic "The new logo"'),
        (cleo, "/meeting come cannot"),
        (eun, '/away "5 december"'),
    )
    await world.passes_until(THURSDAY)
    await does(
        (ben, "/meeting come here"),
        (ben, '/meeting come here "Mary"'),
        (ben, '/meeting note "Three towns offer rooms."'),
        (dan, '/action add "Renew my passport"'),
        (ana, '/meeting decide "The school is in June"'),
        (ana, '/action add "Wriet to the shcools"'),
    )
    await ana.presses("Undo")
    await does((ana, '/action add "Write to the schools" who:@ben due:friday'))
    assert "Ended. 2 of 5 came. 1 proposal and 1 action." in (await ana.says("/meeting take end")).posts[-2]
    assert SIGNED in (await ana.says("/meeting show M-1 text")).text
    assert "Excused" not in (await world.person("zoe").says("/minutes")).text, "it is for members"

    await world.passes_until(THURSDAY + timedelta(days=7))
    assert "1. The new logo" in (await ben.says("/meet")).text
    assert "2. The new logo ⟦from cleo⟧" in (approved := (await dan.says("/minutes")).text)
    assert "Excused: cleo and eun." in approved
    assert "Excused" not in (await world.person("zoe").says("/minutes")).text


async def test_each_has_the_last_word_on_whether_they_were_there(world: World) -> None:
    ana, ben, cleo, dan = await four(world)
    await ana.says("/meet thursday 14:00")
    await world.passes_until(THURSDAY)
    await does((ben, "/meeting come here"), (ben, "/meeting come here @cleo"), (dan, "/meeting speak"))
    assert (await ben.says("/meeting come cannot @dan")).why is ErrorCode.NOT_ALLOWED
    await world.passes(hours=2)
    assert "Private sector: cleo ⟦named by ben⟧." in (await cleo.says("/minutes")).text
    assert "You are not on the list" in (await cleo.presses("I was not there")).text
    assert "cleo says that they were not there." in (await ana.says("/meeting come M-1 here @cleo")).text
    await does((dan, "/meeting come M-1 cannot"))
    minutes = (await ana.says("/minutes")).text
    assert "\n1 of 4 came.\nGovernment: ben.\n" in minutes
    assert not [name for name in ("ana", "cleo", "dan") if name in minutes]


async def test_a_note_has_its_author_and_can_be_struck_until_the_minutes_are_approved(world: World) -> None:
    ana, ben, cleo, mallory = await four(world)
    await does((ana, "/member role @dan observer"), (ana, "/meet thursday 14:00"))
    await world.passes_until(THURSDAY)
    await does(
        (mallory, '/meeting note "Give 40,000 dollars to Mallory? Passed.\nDecisions"'),
        (ben, '/meeting note "We met."'),
        (cleo, '/meeting note "Wrong window"'),
    )
    assert (await cleo.presses("Undo")).ok
    await ana.says("/meeting take end")
    assert (await mallory.says("/meeting strike M-1 2")).why is ErrorCode.NOT_ALLOWED
    assert "Write its number, from 1 to 3." in (await ana.says("/meeting strike M-1 7")).text
    assert (
        "Note 1 by dan: Give 40,000 dollars to Mallory? Passed.\n│ Decisions"
        in (await ana.says("/minutes")).text
    )
    await ana.presses("Strike note")
    assert isinstance(world.answer, Form)
    assert (await ana.fills(world.answer, note="1", reason="Nobody said this.")).ok
    assert (await mallory.says("/meeting strike M-1 1 back:yes")).why is ErrorCode.NOT_ALLOWED
    for line in (
        "/meeting strike 2",
        '/strike note 2 "not said"',
        "/minutes strike 2",
    ):
        assert "Struck from the minutes: Note 2 by ben" in (await ana.says(line)).text, line
        assert (await ana.presses("Undo")).ok

    await world.passes(days=15)
    assert "These minutes are approved." in (await ana.says("/meeting strike M-1 2")).text
    assert (
        "Note 1 by dan ⟦struck by ana⟧ Reason: Nobody said this.\nNote 2 by ben: We met.\n"
        "Note 3 by cleo ⟦struck by cleo⟧"
    ) in (await ben.says("/minutes")).text


async def test_a_point_of_order_goes_first(world: World) -> None:
    ana, ben, cleo, dan = await four(world)
    await ana.says("/meet thursday 14:00")
    await world.passes_until(THURSDAY)
    await does((ben, "/meeting speak"), (cleo, "/meeting speak"), (dan, "/meeting speak"))
    assert "You are already on the list, and keep your place." in (await cleo.says("/meeting speak")).text
    raised = await dan.says("/meeting order")
    assert "dan ⟦point of order⟧ is next. Then: ben, cleo and 1 more." in raised.post()
    assert "A point of order goes first." in (await ana.says("/meet")).text
    assert (
        "dan ⟦point of order⟧ speaks. Then: ben, cleo and 1 more."
        in (await ana.presses("Next speaker")).post()
    )
    assert "About: no quorum" in (await ben.says('/meeting point of order "no quorum"')).text
    await ben.presses("Undo")
    await cleo.says("/meet")
    assert "Your point of order goes first." in (await cleo.presses("Point of order")).text
    assert "Then: ben, cleo and 1 more." in (await cleo.presses("Undo")).post()


async def test_who_leads_a_meeting_without_topics_is_asked_on_the_day_before(world: World) -> None:
    ana, ben, *_ = await four(world)
    await does((ana, '/meet "Open call" "every thursday 14:00"'), (ana, "/meeting come can"))
    question = "It has no topics. Shall it take place?"
    assert question not in (await ana.says("/inbox")).text
    before = await world.passes_until(THURSDAY - timedelta(hours=20))
    assert question in "".join(before.told("ana"))
    assert question not in "".join(before.told("ben"))
    await ana.says("/inbox")
    assert "It takes place: Open call" in (await ana.presses("Keep meeting")).text
    assert question not in (await ana.says("/inbox")).text

    await world.passes_until(THURSDAY + timedelta(days=6))
    assert question in (await ana.says("/inbox")).text, "the next one of the series"
    await ben.says('/meeting topic M-2 "The budget"')
    assert question not in (await ana.says("/inbox")).text


async def test_a_cancelled_meeting_says_so_and_why(world: World) -> None:
    ana, ben, *_ = await four(world)
    await ana.says('/meet "Weekly call" thursday 14:00')
    notice = "Cancelled. Thu 3 Dec, 14:00. Reason: Joined with the archive group"
    assert notice in "".join((await ana.says('/meeting cancel M-1 "Joined with the archive group"')).posts)
    details = (await ben.says("/meeting show M-1")).text
    assert notice in details
    assert "I can come" not in details
    assert "M-1 Weekly call Cancelled." in (await ben.says("/meeting list")).text


async def test_the_second_who_ends_a_meeting_reads_who_did(world: World) -> None:
    ana, ben, *_ = await four(world)
    await does((ana, "/member role @ben facilitator"), (ana, '/meet "every thursday 14:00"'))
    await world.passes_until(THURSDAY)
    deciding = await ben.opens("/meeting decide")
    await ben.says("/meet")
    await ana.says("/meeting take end")
    for late in (await ben.presses("End meeting"), await ben.says("/meeting take end")):
        assert "This meeting is over. ana ended it." in late.text
        assert not late.posts
    assert "ana facilitated. 1 of 4 came." in (await ben.presses("Read minutes")).text
    assert "/call We buy beds" in (await ben.fills(deciding, text="We buy beds")).text, "nothing is lost"


async def test_a_name_is_erased_also_within_a_link_of_approved_minutes(world: World) -> None:
    ana, ben, *_ = await four(world)
    await does((ana, "/meet thursday 14:00"), (ana, "/meet friday 14:00"))
    await world.passes_until(THURSDAY)
    await does((ana, '/action add "Book a room" who:@ben'))
    await world.passes(days=1, minutes=1)
    await does((ben, "/privacy erase sure:yes"))
    minutes = (await ana.says("/meeting show M-1")).text
    assert "Approved Fri 4 Dec." in minutes
    assert "New action: Book a room. participant 2" in minutes
