"""Managing a rotation: finding it, assigning and skipping its turns, and ending it."""

from datetime import timedelta

from bot.errors import ErrorCode
from bot.framework.summaries import SummaryContext
from commands.rotation.domain.order.inputs import PastTurn
from commands.rotation.selectors.plans import load_active_states
from storage.rotation import turns
from storage.session import UnitOfWork
from tests.support.harness import World
from tests.support.scenarios.groups import create_group, map_by_name
from tests.support.scenarios.rotations import (
    DAY,
    FIRST_TURN_START,
    ROTATION_MEMBERS,
    WEEK,
    list_handovers,
    list_turn_holders,
    read_inbox_text,
    start_rotation,
)


async def test_only_rotation_needs_no_id(world: World) -> None:
    people, _ = await start_rotation(world)
    for line in ('edit every:"every friday"', "remove @ben", "add @ben", "sync", "end"):
        await people["zed"].send(f"/rotation {line}")


async def test_rotation_is_found_by_role_name_or_id(world: World) -> None:
    people = map_by_name(await create_group(world, members=ROTATION_MEMBERS, charter="balanced"))
    zed, ben = people["zed"], people["ben"]
    await zed.send('/rotation create "Chair" every:monday')
    await zed.send('/rotation create "Note taker" every:tuesday')
    for text in ("chair", "CHAIRS", "facilitator", "R-1", "1"):
        assert (await ben.send(f"/rotation show {text}")).text.startswith("R-1  Facilitator rotation"), text
    assert "Note taker\n" in (await ben.send('/rotation show "note taker"')).text
    assert (await ben.send("/rotation show timekeeper", expect="refusal")).error_code is ErrorCode.NOT_FOUND
    await ben.send("/rotation show T-1 section:order")
    response = await zed.send('/rotation create "note taker" "every friday"', expect="refusal")
    assert response.text.startswith("A rotation for this role already exists. A new turn starts every Tuesday")
    for role in ("facilitator", "chair"):
        response = await zed.send(f'/rotation create {role} "every friday"', expect="refusal")
        assert response.text.startswith("Chair and facilitator are the same role. A rotation for this role already")
    await zed.click("Start another rotation")
    assert (await zed.send("/rotation end chair", expect="refusal")).text.startswith(
        "Several rotations have this role: R-1 and R-3. Which one do you mean?"
    )


async def test_coordinator_can_assign_a_turn_with_a_reason(world: World) -> None:
    people, (first, _, third, _) = await start_rotation(world)
    response = await people["zed"].send(f'/rotation assign T-1 @{third.name} "Somebody is ill"')
    assert response.text.startswith(f"{third.name} ({ROTATION_MEMBERS[third.name]}) serves")
    assert (
        f"A coordinator assigned this turn to {third.name}. Reason: Somebody is ill"
        in (await first.send("/rotation show T-1 section:order")).text
    )
    await world.advance_to(FIRST_TURN_START + timedelta(minutes=1))
    response = await people["zed"].send(f'/rotation assign T-1 @{first.name} "The line broke down"')
    assert list_handovers(response) == [first.name]
    await first.send('/poll open "Shall we go on?"')
    assert (await third.send('/poll open "And me?"', expect="refusal")).error_code is ErrorCode.NOT_ALLOWED


async def test_assigning_oneself_counts_as_accepting_and_can_be_undone(world: World) -> None:
    people, (first, second, *_) = await start_rotation(world)
    await people["zed"].send("/rotation assign T-1 me")
    assert "zed has accepted" in (await second.send("/rotation volunteer R-1", expect="refusal")).text
    await people["zed"].click("Undo")
    assert (await list_turn_holders(world))[0] == first.name


async def test_member_who_tries_to_skip_a_turn_can_decline_it(world: World) -> None:
    _, (first, *_) = await start_rotation(world)
    assert (await first.send("/rotation skip", expect="refusal")).error_code is ErrorCode.NOT_ALLOWED
    await first.click("Decline turn: Tue 8 Dec")
    assert (await list_turn_holders(world))[0] != first.name


async def test_coordinator_can_skip_a_turn(world: World) -> None:
    people, (_, second, third, fourth) = await start_rotation(world)
    response = await people["zed"].send('/rotation assign T-2 nobody "Holidays"')
    assert response.text.startswith("The turn from Tue 15 Dec to Mon 21 Dec will be skipped.")
    assert (await list_turn_holders(world))[1:5] == ["", third.name, fourth.name, second.name], "they end the round"
    await world.advance_to(FIRST_TURN_START + WEEK + timedelta(minutes=1))
    assert not await read_inbox_text(people["zed"]) or "No one is available" not in await read_inbox_text(people["zed"])
    assert "Holidays" in (await third.send("/rotation show T-2 section:order")).text


async def test_ending_a_rotation_ends_its_turns(world: World) -> None:
    people, (first, *_) = await start_rotation(world)
    await world.advance_to(FIRST_TURN_START + timedelta(minutes=1))
    await people["zed"].send("/rotation end R-1")
    assert (await first.send('/poll open "Still me?"', expect="refusal")).error_code is ErrorCode.NOT_ALLOWED
    later = await world.advance(days=40)
    assert all(post.is_edited or "Rotation ended" in post.text for post in later.step.posts), (
        "who had a turn hears of it"
    )
    assert (await first.send("/rotation accept T-5", expect="refusal")).error_code is ErrorCode.CONFLICT
    assert (await people["zed"].send("/rotation end R-1", expect="refusal")).error_code is ErrorCode.CONFLICT


async def test_only_coordinators_can_manage_rotations_but_anyone_can_view_them(world: World) -> None:
    _, (first, *_) = await start_rotation(world)
    for line in (
        '/rotation create "scribe" "every monday"',
        '/rotation assign T-1 @ana "why not"',
        "/rotation end R-1",
    ):
        assert (await first.send(line, expect="refusal")).error_code is ErrorCode.NOT_ALLOWED, line
    await world.get_actor("eve").send("/rotation show")  # Everybody can look.
    ida = world.get_actor("ida")
    await ida.send('/group create "Coffee"', "#coffee")
    assert (
        await ida.send("/rotation show R-1 section:order", "#coffee", expect="refusal")
    ).error_code is ErrorCode.NOT_FOUND


async def test_turns_missed_during_downtime_send_no_notifications(world: World) -> None:
    """After three weeks of downtime, the announced turn counts as served and the others are skipped."""
    people, _ = await start_rotation(world)
    world.simulation.clock.advance_to(FIRST_TURN_START + 3 * WEEK + timedelta(hours=1))
    response = await world.restart()
    notices = [text for text in response.list_dms("zed") if "Audit log hash" not in text]
    assert not any("facilitat" in text.casefold() for text in notices)
    assert len(list_handovers(response)) <= 1
    states = await world.read_db(lambda tx: [turn.state for turn in turns.list_for_rotation(tx, 1)])
    assert states[:3] == ["ended", "skipped", "skipped"]
    assert "No one is available" not in await read_inbox_text(people["zed"])


async def test_served_turn_still_counts_for_the_stakeholder_group_that_its_holder_has_left(world: World) -> None:
    _, (holder, colleague, *_) = await start_rotation(world)
    await holder.send("/rotation accept T-1")
    now = FIRST_TURN_START + DAY
    await world.advance_to(now)

    def list_served_turns(tx: UnitOfWork) -> list[PastTurn]:
        context = SummaryContext(
            registry=world.app.engine.registry,
            tx=tx,
            now=now,
            group=tx.get_group(1),
            since=now,
            until=now,
            is_for_coordinator=False,
        )
        return load_active_states(context)[0].served_turns

    (served,) = await world.read_db(list_served_turns)
    await holder.send(f'/member join "{ROTATION_MEMBERS[colleague.name]}"')
    assert await world.read_db(list_served_turns) == [served]


async def test_group_without_stakeholder_groups_rotates_among_its_members(world: World) -> None:
    ana, ben, cleo = world.get_actors("ana", "ben", "cleo")
    await ana.send('/group create "Tea" rules:majority stakeholders:none')
    for actor in (ben, cleo):
        await actor.send("/join")
    form = await ana.open_form("/rotation create")
    assert [field.name for field in form.fields] == ["role", "every", "starts", "pool"]
    names = {"ana", "ben", "cleo"}
    started = (await ana.send('/rotation create "facilitator" "every monday"')).text
    assert all(name in started for name in names)
    await world.advance(days=7)
    current = (await ana.send("/rotation show")).text
    assert all(name in current for name in names), "one facilitates, one is the backup, one comes then"
    explanation = (await ana.send("/rotation show R-1 section:order")).text
    assert "whoever has waited longest" in explanation
    assert "()" not in explanation


async def test_each_of_several_rotations_is_shown_with_its_own_id(world: World) -> None:
    ana, *_ = await create_group(world)
    for role in ("scribe", "timer"):
        await ana.send(f'/rotation create "{role}" "every monday"')
    assert {"R-1  Scribe", "R-2  Timer"} <= set((await ana.send("/rotation show")).text.splitlines())
