"""Who can take a turn: absences, opting out, leaving and joining, and several rotations at once."""

from __future__ import annotations

import re
from datetime import timedelta
from itertools import pairwise

import pytest

from bot.errors import ErrorCode
from commands.rotation.summaries import dates
from tests.support.harness import World
from tests.support.scenarios.poll_group import CIVIL, GOVERNMENT, PRIVATE, seated
from tests.support.scenarios.rotations import CREATE, FIRST, WEEK, begun, four, holders, waits


async def test_what_is_refused(world: World) -> None:
    people = await four(world)
    for line, code, expected in [
        ('/rota create "scribe" "never"', ErrorCode.MALFORMED, "every"),
        ('/rota create "scribe" "every 30 february"', ErrorCode.MALFORMED, "never such a day"),
        ('/rota create "scribe" "every tuesday 14:00" pool:martians', ErrorCode.MALFORMED, "martians"),
        ('/rota create "scribe" "every tuesday 14:00" holders:0', ErrorCode.MALFORMED, "from 1 to 5"),
        ('/rota create "coordinator" "every tuesday 14:00"', ErrorCode.MALFORMED, "/member role"),
        ('/rota create "R-2" "every tuesday 14:00"', ErrorCode.MALFORMED, "reads like a number"),
        ("/rota show R-9", ErrorCode.NOT_FOUND, "no such rotation"),
        ("/rota show T-99", ErrorCode.NOT_FOUND, "no such turn"),
    ]:
        response = await people["zed"].says(line)
        assert response.why is code, response.text
        assert expected in response.text


async def test_one_person_does_not_get_two_roles_at_the_same_meeting(world: World) -> None:
    zed, *_ = await seated(world, zed="", ana=GOVERNMENT, ben=PRIVATE, cleo=CIVIL)
    await zed.says(CREATE)
    await zed.says(CREATE.replace("facilitator", "scribe"))
    await world.passes(days=60)
    first, second = await holders(world, 1), await holders(world, 2)
    assert len(first) == len(second) >= 12
    assert all(facilitator != scribe for facilitator, scribe in zip(first, second, strict=True))
    for names in (first, second):
        counts = [names.count(name) for name in ("ana", "ben", "cleo")]
        assert max(counts) - min(counts) <= 1


async def test_who_has_the_turn_now_does_not_give_up_a_later_one_by_mistake(world: World) -> None:
    _, (first, *_) = await begun(world)
    assert (await first.says("/turn yes")).ok
    await world.passes(days=7)
    assert (await first.says("/turn no")).text.startswith("Your turn has begun.")


async def test_who_is_away_is_passed_over(world: World) -> None:
    people, (first, second, *_) = await begun(world)
    assert (await second.says("/member away since:2026-12-10 until:2027-12-01")).ok
    upcoming = await holders(world)
    assert upcoming[0] == first.name
    assert second.name not in upcoming
    response = await first.says("/member away since:2026-12-07 until:2026-12-09")
    new = (await holders(world))[0]
    assert new != first.name
    assert f"{new} takes your turn." in response.text
    assert "Can you facilitate" in await waits(people[new])
    response = await people["zed"].says(f"/away since:2026-12-07 until:2026-12-09 who:@{new}")
    assert f"{(await holders(world))[0]} takes the turn." in response.text


async def test_who_said_yes_and_is_away_keeps_the_turn(world: World) -> None:
    _, (first, *_) = await begun(world)
    assert (await first.says("/rota confirm")).ok
    await first.says("/member away since:2026-12-07 until:2026-12-09")
    assert (await holders(world))[0] == first.name


async def test_the_backup_is_asked_when_somebody_goes_away_during_their_turn(world: World) -> None:
    _, (first, second, third, _) = await begun(world)
    await world.passes_until(FIRST + timedelta(days=1))
    assert "is asked" not in (await first.says("/away today")).text, "that is soon over"
    question = f"{first.name} is away. Can you facilitate until Mon 14 Dec?"
    response = await first.says("/away friday")
    assert f"{second.name} is asked to take over." in response.text
    assert [question in text for text in response.told(second.name)] == [True]
    await first.presses("Undo")
    assert question not in await waits(second)
    await first.says("/away friday")
    assert (await second.says("/turn no")).text.startswith("No problem.")
    await second.says("/away friday")
    assert question in await waits(third), "the next one"
    response = await third.says("/turn yes")
    assert response.text.startswith("You facilitate now, until Mon 14 Dec.")
    assert f"Facilitator until Mon 14 Dec: {third.name}." in response.post()
    assert (await third.says('/poll open "May I?"')).ok
    assert (await first.says('/poll open "And I?"')).why is ErrorCode.NOT_ALLOWED


async def test_the_backup_is_asked_on_the_day_when_somebody_goes(world: World) -> None:
    _, (first, second, *_) = await begun(world)
    await world.passes_until(FIRST + timedelta(days=1))
    await first.says("/away 11 december - 13 december")
    assert "is away" not in await waits(second)
    await world.passes(days=2)
    assert f"{first.name} is away." in await waits(second)
    await world.passes(days=3)
    assert "is away" not in await waits(second), "they are back"


async def test_nobody_is_chosen_who_is_away_or_no_member(world: World) -> None:
    people, (first, _, third, _) = await begun(world)
    await third.says("/member away since:2026-12-07 until:2026-12-09")
    response = await people["zed"].says(f'/rota override T-1 @{third.name} "knows it well"')
    assert response.text == f"{third.name} is away until Wed 9 Dec."
    assert (await first.says(f"/rota swap T-1 @{third.name}")).why is ErrorCode.CONFLICT
    assert (await first.says("/rota swap T-1 @zed")).why is ErrorCode.CONFLICT, (
        "he speaks for no stakeholder group"
    )
    assert (await people["zed"].says('/rota override T-1 @stranger "who?"')).why is ErrorCode.NOT_FOUND


async def test_who_stays_out_can_take_part_again(world: World) -> None:
    _, (first, *_) = await begun(world)
    await first.says("/rota next")
    assert (await first.presses("Leave me out")).text.startswith("You no longer take turns.")
    assert first.name not in await holders(world)
    await first.says("/rota next")
    assert (await first.presses("Take part again")).text.startswith("You take part again.")
    assert first.name in await holders(world)


@pytest.mark.parametrize(
    "command", ["/member leave", '/member remove @{name} "moved"', "/member role @{name} observer"]
)
async def test_who_leaves_hands_their_turns_on(world: World, command: str) -> None:
    people, (first, *_) = await begun(world)
    actor = first if command == "/member leave" else people["zed"]
    response = await actor.says(command.format(name=first.name))
    assert response.ok, response.text
    await world.passes(hours="remove" in command)  # A removal can be undone for an hour.
    upcoming = await holders(world)
    assert first.name not in upcoming
    assert "" not in upcoming
    assert "Can you facilitate" in await waits(people[upcoming[0]])


async def test_who_leaves_in_the_middle_of_a_turn_loses_its_rights(world: World) -> None:
    people, (first, second, *_) = await begun(world)
    await world.passes_until(FIRST + timedelta(minutes=1))
    assert (await first.says("/member leave")).ok
    assert "Nobody facilitates now." in await waits(people["zed"])
    assert (await first.says("/member join government")).ok
    assert (await first.says('/poll open "More tea?"')).why is ErrorCode.NOT_ALLOWED
    assert (await people["zed"].says(f'/rota override T-1 @{second.name} "steps in"')).ok
    assert (await second.says('/poll open "More tea?"')).ok


async def test_a_backup_who_leaves_is_replaced(world: World) -> None:
    people, (first, second, *_) = await begun(world)
    await world.passes_until(FIRST + timedelta(minutes=1))
    assert f"Backup: {second.name}" in (await first.says("/rota next")).text
    assert (await second.says("/member leave")).ok
    backup = (await first.says("/rota next")).text.partition("Backup: ")[2].partition(".")[0]
    assert backup in people.keys() - {first.name, second.name}


async def test_who_comes_gets_a_turn_that_nobody_could_have(world: World) -> None:
    (zed,) = await seated(world, zed="")
    assert "nobody can take a turn yet" in (await zed.says(CREATE)).text
    await world.passes(hours=6)
    assert "Nobody can facilitate from Tue 8 Dec." in await waits(zed)
    ana = world.person("ana")
    await ana.says("/member join government")
    assert set(await holders(world)) == {"ana"}
    assert "Can you facilitate" in await waits(ana)


async def test_some_stakeholder_groups_and_two_for_each_turn(world: World) -> None:
    people = await four(world)
    await people["zed"].says(f'{CREATE} pool:"government | {PRIVATE}"')
    assert set(await holders(world)) == {"ana", "ben"}
    await people["zed"].says(f"{CREATE.replace('facilitator', 'scribe')} holders:2")
    for pair in await holders(world, 2):
        assert len(set(pair.split("+"))) == 2


async def test_a_calendar_hears_of_turns_and_of_their_end(world: World) -> None:
    people, _ = await begun(world)
    before = {event.uid: event for event in await world.reads(lambda tx: list(dates(tx, 1, world.now)))}
    assert len(before) >= 6
    await people["zed"].says("/group close reason:over sure:yes")
    after = await world.reads(lambda tx: list(dates(tx, 1, world.now - WEEK)))
    assert all(event.cancelled and event.sequence > before[event.uid].sequence for event in after)
    assert not (await world.passes(days=40)).posts


async def test_a_role_moves_with_each_turn(world: World) -> None:
    ana, ben, _ = await seated(world, ana=GOVERNMENT, ben=GOVERNMENT, cleo=GOVERNMENT)
    await ben.gets("@facilitator")  # This creates the role on the platform.
    line = '/rota create facilitator "every monday" badge:'
    assert "There is no role or user group @nobody here." in (await ana.says(line + "@nobody")).text
    assert (await ana.says(line + "@facilitator")).ok
    assignments = [post.text for post in (await world.passes(days=28)).step.posts if "&" in post.channel]
    assert {"@facilitator: ana", "@facilitator: ben", "@facilitator: cleo"} <= {*assignments}
    assert all(previous != following for previous, following in pairwise(assignments))
    assert (await ana.says("/rota end R-1")).ok
    assert not any("&" in message.channel.channel for message in world.stage.recorder.messages.values())


async def test_named_people_take_turns_and_the_welcome_names_the_guide(world: World) -> None:
    """Named members get equal turns, although Ana has no stakeholder group and Ben and Eve share one."""
    ana, ben, cleo, eve, fay = world.people("ana", "ben", "cleo", "eve", "fay")
    await ana.says('/group create "Tea"')
    for actor in (ben, cleo, eve):
        await actor.says("/join government")
    for pool, expected in (("@ben, government", "not both"), ("@ben, @zoe", "is not a member")):
        assert expected in (await ana.says(f'/rota create "guide" "every monday" pool:"{pool}"')).text
    assert (await ana.says('/rota create "Guía" "every monday" pool:"@ben @eve, me"')).ok
    order = (await ana.says("/rota show R-1")).text
    assert "Next is the person with the fewest turns." in order
    first = re.findall(r"\b(ana|ben|cleo|eve)\b", order)
    assert sorted(first[:3]) == ["ana", "ben", "eve"]
    assert "cleo" not in first
    assert "guide" not in (await world.person("gus").says("/join government")).text, "no turn has begun"
    await world.passes(days=7)
    assert f"Your guide: {first[0]}." in (await fay.says("/join government")).text
    await ana.says("/member add @hal government")
    assert f"Your guide: {first[0]}." in (await world.person("hal").says("/me")).text
