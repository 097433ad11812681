"""Who can take a turn: absences, opting out, leaving and joining, and several rotations at once."""

import re
from datetime import timedelta
from itertools import pairwise

import pytest

from bot.errors import ErrorCode
from commands.rotation.summaries import list_calendar_events
from tests.support.harness import World
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, PRIVATE, create_group, map_by_name
from tests.support.scenarios.rotations import (
    CREATE_ROTATION_LINE,
    FIRST_TURN_START,
    ROTATION_MEMBERS,
    WEEK,
    list_handovers,
    list_turn_holders,
    read_inbox_text,
    start_rotation,
)


async def test_invalid_rotation_commands_are_rejected(world: World) -> None:
    people = map_by_name(await create_group(world, members=ROTATION_MEMBERS, charter="balanced"))
    for line, code, expected in [
        ('/rotation create "scribe" "never"', ErrorCode.MALFORMED, "every"),
        ('/rotation create "scribe" "every 30 february"', ErrorCode.MALFORMED, "That date does not exist"),
        ('/rotation create "scribe" "every tuesday 14:00" pool:martians', ErrorCode.MALFORMED, "martians"),
        ('/rotation create "scribe" "every tuesday 14:00" holders:0', ErrorCode.MALFORMED, "from 1 to 5"),
        ('/rotation create "coordinator" "every tuesday 14:00"', ErrorCode.MALFORMED, "/member role"),
        (
            '/rotation create "R-2" "every tuesday 14:00"',
            ErrorCode.MALFORMED,
            "could be mistaken for an ID, such as R-1",
        ),
        ("/rotation show R-9 section:order", ErrorCode.NOT_FOUND, "No rotation matches"),
        ("/rotation show T-99 section:order", ErrorCode.NOT_FOUND, "No turn matches"),
    ]:
        response = await people["zed"].send(line, expect="refusal")
        assert response.error_code is code, response.text
        assert expected in response.text


@pytest.mark.slow
async def test_nobody_holds_two_roles_at_the_same_time(world: World) -> None:
    zed, *_ = await create_group(world, members={"zed": "", "ana": GOVERNMENT, "ben": PRIVATE, "cleo": CIVIL})
    await zed.send(CREATE_ROTATION_LINE)
    await zed.send(CREATE_ROTATION_LINE.replace("facilitator", "scribe"))
    await world.advance(days=60)
    first, second = await list_turn_holders(world, 1), await list_turn_holders(world, 2)
    assert len(first) == len(second) >= 12
    assert all(facilitator != scribe for facilitator, scribe in zip(first, second, strict=True))
    for names in (first, second):
        counts = [names.count(name) for name in ("ana", "ben", "cleo")]
        assert max(counts) - min(counts) <= 1


async def test_bare_decline_during_a_turn_does_not_decline_a_later_one(world: World) -> None:
    _, (first, *_) = await start_rotation(world)
    await first.send("/turn yes")
    await world.advance(days=7)
    assert "Which rotation turn do you mean?" in (await first.send("/turn no", expect="refusal")).text


async def test_absent_member_is_skipped(world: World) -> None:
    people, (first, second, *_) = await start_rotation(world)
    await second.send("/member away since:2026-12-10 until:2027-12-01")
    upcoming = await list_turn_holders(world)
    assert upcoming[0] == first.name
    assert second.name not in upcoming
    response = await first.send("/member away since:2026-12-07 until:2026-12-09")
    new = (await list_turn_holders(world))[0]
    assert new != first.name
    assert f"{new} will take over your turn." in response.text
    assert "Can you facilitate" in await read_inbox_text(people[new])
    response = await people["zed"].send(f"/away since:2026-12-07 until:2026-12-09 who:@{new}")
    assert f"{(await list_turn_holders(world))[0]} will take over the turn." in response.text


async def test_member_who_accepted_keeps_the_turn_despite_an_absence(world: World) -> None:
    _, (first, *_) = await start_rotation(world)
    await first.send("/rotation accept")
    await first.send("/member away since:2026-12-07 until:2026-12-09")
    assert (await list_turn_holders(world))[0] == first.name


async def test_backup_is_asked_when_the_holder_goes_away_during_the_turn(world: World) -> None:
    _, (first, second, third, _) = await start_rotation(world)
    await world.advance_to(FIRST_TURN_START + timedelta(days=1))
    assert "has been asked" not in (await first.send("/away today")).text, "that is soon over"
    question = f"{first.name} is away."
    response = await first.send("/away friday")
    assert f"{second.name} has been asked to take over this turn." in response.text
    assert [question in text for text in (await world.advance(minutes=2)).list_dms(second.name)] == [True]
    await first.click("Undo")
    assert question not in await read_inbox_text(second)
    await first.send("/away friday")
    await second.send("/turn no T-1")
    await second.send("/away friday")
    assert question in await read_inbox_text(third), "the next one"
    response = await third.send("/turn yes T-1")
    assert response.text.startswith("You are now facilitator, until Mon 14 Dec.")
    assert list_handovers(response) == [third.name]
    await third.send('/poll open "May I?"')
    assert (await first.send('/poll open "And I?"', expect="refusal")).error_code is ErrorCode.NOT_ALLOWED


async def test_backup_is_asked_only_while_the_holder_is_away(world: World) -> None:
    _, (first, second, *_) = await start_rotation(world)
    await world.advance_to(FIRST_TURN_START + timedelta(days=1))
    await first.send("/away 11 december - 13 december")
    assert "is away" not in await read_inbox_text(second)
    await world.advance(days=2)
    assert f"{first.name} is away." in await read_inbox_text(second)
    await world.advance(days=3)
    assert "is away" not in await read_inbox_text(second), "they are back"


async def test_turn_cannot_be_given_to_an_absent_or_ineligible_person(world: World) -> None:
    people, (first, _, third, _) = await start_rotation(world)
    await third.send("/member away since:2026-12-07 until:2026-12-09")
    response = await people["zed"].send(f'/rotation assign T-1 @{third.name} "knows it well"', expect="refusal")
    assert response.text == f"{third.name} is away until Wed 9 Dec."
    assert (await first.send(f"/rotation swap T-1 @{third.name}", expect="refusal")).error_code is ErrorCode.CONFLICT
    assert (await first.send("/rotation swap T-1 @zed", expect="refusal")).error_code is ErrorCode.CONFLICT, (
        "he has opted out"
    )
    assert (
        await people["zed"].send('/rotation assign T-1 @stranger "who?"', expect="refusal")
    ).error_code is ErrorCode.NOT_FOUND


async def test_member_can_opt_out_and_back_in(world: World) -> None:
    _, (first, *_) = await start_rotation(world)
    await first.send("/rotation show")
    assert (await first.click("Opt out of rotation")).text.startswith("You have opted out of the rotation.")
    assert first.name not in await list_turn_holders(world)
    await first.send("/rotation show")
    assert (await first.click("Rejoin rotation")).text.startswith("You have rejoined the rotation.")
    assert first.name in await list_turn_holders(world)


@pytest.mark.parametrize(
    "command", ["/member leave", '/member remove @{name} "moved"', "/member role @{name} observer"]
)
async def test_turns_of_a_departed_member_are_reassigned(world: World, command: str) -> None:
    people, (first, *_) = await start_rotation(world)
    actor = first if command == "/member leave" else people["zed"]
    await actor.send(command.format(name=first.name))
    await world.advance(hours="role" not in command)  # A departure can be undone for an hour.
    upcoming = await list_turn_holders(world)
    assert first.name not in upcoming
    assert "" not in upcoming
    assert "Can you facilitate" in await read_inbox_text(people[upcoming[0]])


async def test_leaving_during_a_turn_revokes_its_permissions(world: World) -> None:
    people, (first, second, *_) = await start_rotation(world)
    await world.advance_to(FIRST_TURN_START + timedelta(minutes=1))
    await first.send("/member leave")
    await world.advance(hours=1)
    assert "Needs cover" in await read_inbox_text(people["zed"])
    await first.send("/member join government")
    assert (await first.send('/poll open "More tea?"', expect="refusal")).error_code is ErrorCode.NOT_ALLOWED
    await people["zed"].send(f'/rotation assign T-1 @{second.name} "steps in"')
    await second.send('/poll open "More tea?"')


@pytest.mark.parametrize("is_undone", [True, False])
async def test_only_undo_returns_a_turn_and_its_permissions(world: World, *, is_undone: bool) -> None:
    _, (first, *_) = await start_rotation(world)
    await world.advance_to(FIRST_TURN_START + timedelta(minutes=1))
    await first.send("/member leave")
    await world.advance(minutes=10)
    await (first.click("Undo") if is_undone else first.send("/member join government"))
    await world.advance(hours=1)
    assert ((await list_turn_holders(world))[0] == first.name) == is_undone
    await first.send('/poll open "More tea?"', expect="success" if is_undone else "refusal")


async def test_backup_who_leaves_is_replaced(world: World) -> None:
    people, (first, second, *_) = await start_rotation(world)
    await world.advance_to(FIRST_TURN_START + timedelta(minutes=1))
    assert f"Backup: {second.name}" in (await first.send("/rotation show T-1")).text
    await second.send("/member leave")
    await world.advance(minutes=61)  # Until then, Undo gives them their place back.
    backup = (await first.send("/rotation show T-1")).text.partition("Backup: ")[2].partition(".")[0]
    assert backup in people.keys() - {first.name, second.name}


async def test_new_member_gets_an_unassigned_turn(world: World) -> None:
    (zed,) = await create_group(world, members={"zed": ""})
    assert "has no participants" in (await zed.send(f"{CREATE_ROTATION_LINE} pool:government")).text
    await world.advance(hours=6)
    assert "No one is available." in await read_inbox_text(zed)
    ana = world.get_actor("ana")
    await ana.send("/member join government")
    assert set(await list_turn_holders(world)) == {"ana"}
    assert "Can you facilitate" in await read_inbox_text(ana)


async def test_rotation_can_have_a_limited_pool_or_two_holders(world: World) -> None:
    people = map_by_name(await create_group(world, members=ROTATION_MEMBERS, charter="balanced"))
    await people["zed"].send(f'{CREATE_ROTATION_LINE} pool:"government | {PRIVATE}"')
    assert set(await list_turn_holders(world)) == {"ana", "ben"}
    await people["zed"].send(f"{CREATE_ROTATION_LINE.replace('facilitator', 'scribe')} holders:2")
    for pair in await list_turn_holders(world, 2):
        assert len(set(pair.split("+"))) == 2


async def test_calendar_lists_turns_and_cancels_them_when_the_group_closes(world: World) -> None:
    people, _ = await start_rotation(world)
    before = {
        event.uid: event for event in await world.read_db(lambda tx: list(list_calendar_events(tx, 1, world.now)))
    }
    assert len(before) >= 6
    await people["zed"].send("/group close reason:over confirmed:yes")
    after = await world.read_db(lambda tx: list(list_calendar_events(tx, 1, world.now - WEEK)))
    assert all(event.is_canceled and event.sequence > before[event.uid].sequence for event in after)
    assert not (await world.advance(days=40)).posts


async def test_platform_role_follows_the_current_holder(world: World) -> None:
    ana, ben, _ = await create_group(world, members={"ana": GOVERNMENT, "ben": GOVERNMENT, "cleo": GOVERNMENT})
    await ben.add_platform_role("@facilitator")  # This creates the role on the platform.
    line = '/rotation create facilitator "every monday" platform_role:'
    assert (
        "No role or user group called @nobody was found." in (await ana.send(line + "@nobody", expect="refusal")).text
    )
    await ana.send(line + "@facilitator")
    assignments = [post.text for post in (await world.advance(days=28)).step.posts if "&" in post.channel_name]
    assert {"@facilitator: ana", "@facilitator: ben", "@facilitator: cleo"} <= {*assignments}
    assert all(previous != following for previous, following in pairwise(assignments))
    await ana.send("/rotation end R-1")
    assert not any("&" in message.channel.channel for message in world.simulation.recorder.messages.values())


async def test_named_members_rotate_and_the_welcome_names_the_guide(world: World) -> None:
    """Named members get equal turns, although Ana has no stakeholder group and Ben and Eve share one."""
    ana, ben, cleo, eve, fay = world.get_actors("ana", "ben", "cleo", "eve", "fay")
    await ana.send('/group create "Tea"')
    for actor in (ben, cleo, eve):
        await actor.send("/join government")
    for pool, expected in (("@ben, government", "not both"), ("@ben, @zoe", "is not a member")):
        assert (
            expected
            in (await ana.send(f'/rotation create "guide" "every monday" pool:"{pool}"', expect="refusal")).text
        )
    await ana.send('/rotation create "Guía" "every monday" pool:"@ben @eve, me"')
    order = (await ana.send("/rotation show R-1 section:order")).text
    assert "in the order in which a coordinator has listed them" in order
    first = re.findall(r"Dec: (\w+)", order)
    assert sorted(first[:3]) == ["ana", "ben", "eve"]
    assert "cleo" not in first
    assert "guide" not in (await world.get_actor("gus").send("/join government")).text, "no turn has begun"
    await world.advance(days=7)
    introduction = f"As a newcomer, you can contact {first[0]} with any questions."
    assert introduction in (await fay.send("/join government")).text
    await ana.send("/member add @hal government")
    assert introduction in (await world.get_actor("hal").send("/inbox")).text


async def test_rotation_add_reverses_an_opt_out(world: World) -> None:
    ana, dan = world.get_actors("ana", "dan")
    await ana.send('/group create "Tea"')
    await dan.send("/member join government")
    await ana.send('/rotation create facilitator "every monday" confirmed:yes')
    await dan.send("/rotation optout R-1")
    assert "Rejoin rotation" in (await dan.send("/rotation show")).text
    await ana.send("/rotation add R-1 @dan")
    assert "Rejoin rotation" not in (await dan.send("/rotation show")).text


async def test_members_without_a_stakeholder_group_are_one_group_once_two_others_take_part(world: World) -> None:
    (ana,) = await create_group(world, members={"ana": GOVERNMENT})
    await ana.send("/member add @ben @cleo @dan")
    await ana.send(CREATE_ROTATION_LINE)
    assert sorted((await list_turn_holders(world))[:4]) == ["ana", "ben", "cleo", "dan"]
    await world.get_actor("ben").send(f"/join {CIVIL}")
    assert sorted(await list_turn_holders(world)) == ["ana", "ana", "ben", "ben", "cleo", "dan"]
    await world.advance_to(FIRST_TURN_START + 2 * WEEK)
    assert "No stakeholder group: 1" in (await ana.send("/rotation show")).text


async def test_offered_turn_stays_when_a_member_without_a_group_begins_to_take_part(world: World) -> None:
    people, (first, *_) = await start_rotation(world)
    await people["zed"].send("/rotation join")
    offered, *planned = await list_turn_holders(world)
    assert offered == first.name
    assert "zed" in planned


async def test_running_turn_shows_the_stakeholder_group_that_its_holder_chooses(world: World) -> None:
    (ana,) = await create_group(world, members={"ana": ""})
    await ana.send('/rotation create facilitator "every monday" starts:today')
    await ana.send("/join government")
    assert "Facilitator: ana (government)," in (await ana.send("/group show")).text


async def test_member_can_name_only_themselves_to_opt_out_or_rejoin(world: World) -> None:
    people, _ = await start_rotation(world)
    for verb in ("optout", "add"):
        refusal = await people["dan"].send(f"/rotation {verb} R-1 who:@ben", expect="refusal")
        assert "Only a coordinator" in refusal.text
        await people["dan"].send(f"/rotation {verb} R-1 who:@dan")
