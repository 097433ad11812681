"""Rotations: starting one, accepting, declining, swapping and assigning turns, and ending it."""

import re
from datetime import timedelta

import pytest

from bot.errors import ErrorCode
from bot.framework.summaries import SummaryContext
from commands.rotation.domain.order.inputs import PastTurn
from commands.rotation.selectors.plans import load_active_states
from storage.rotation import rotations, turns
from storage.session import UnitOfWork
from tests.support.harness import World
from tests.support.scenarios.groups import create_group, map_by_name
from tests.support.scenarios.poll_group import list_audit_facts, list_audit_kinds
from tests.support.scenarios.rotations import (
    CREATE_ROTATION_LINE,
    DAY,
    FIRST_TURN_START,
    ROTATION_MEMBERS,
    WEEK,
    list_handovers,
    list_turn_holders,
    read_inbox_text,
    start_rotation,
)

# Starting


async def test_command_starts_a_rotation_immediately_and_undo_ends_it(world: World) -> None:
    people = map_by_name(await create_group(world, members=ROTATION_MEMBERS, charter="balanced"))
    response = await people["zed"].send(CREATE_ROTATION_LINE)
    order = await list_turn_holders(world)
    assert sorted(order[:5]) == sorted(people), "each stakeholder group once"
    assert order[5] == order[0], "and round again"
    assert re.findall(r"Dec · (\w+) \(", response.text) == order[:4]
    assert "zed has no stakeholder group" in response.text
    assert all(post.is_edited for post in response.step.posts), "nobody is told before it is time"
    assert (await people["zed"].click("Undo")).text == "Undone. The rotation was removed."
    assert not any("facilitator" in post.casefold() for post in (await world.advance(days=30)).posts)


async def test_form_starts_a_rotation_as_it_is_and_offers_to_start_today(world: World) -> None:
    ana, *_ = await create_group(world)
    form = await ana.open_form("/rotation create")
    started = await ana.submit_form(form, **{field.name: field.value for field in form.fields})
    assert not list_handovers(started)
    assert list_handovers(await ana.click("Start today"))


@pytest.mark.parametrize(
    ("schedule", "days"),
    [
        ("every month", ["01 Dec", "01 Jan"]),
        ("every week", ["01 Dec", "08 Dec"]),
        ("every monday", ["07 Dec", "14 Dec"]),
        ("every month on the 20th", ["01 Dec", "20 Dec"]),
        ("every month starting 20 december", ["20 Dec", "20 Jan"]),
    ],
)
async def test_first_turn_starts_now_unless_it_is_near_or_given(world: World, schedule: str, days: list[str]) -> None:
    ana, *_ = await create_group(world)
    await world.advance(hours=1)
    await ana.send(f'/rotation create "scribe" "{schedule}"')
    stored = await world.read_db(lambda tx: turns.list_unfinished(tx, 1))
    assert [f"{turn.starts_at:%d %b}" for turn in stored[:2]] == days
    assert f"Scribe: {stored[0].holders[0].participant.name} (" in (await ana.send("/group show")).text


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


# Accepting and declining


@pytest.mark.ci
@pytest.mark.postgres
async def test_member_who_accepts_is_reminded_and_gets_the_role_for_the_turn(world: World) -> None:
    _, (first, *_) = await start_rotation(world)
    assert "Can you facilitate from Tue 8 Dec?" in await read_inbox_text(first)
    await first.click("Respond")
    await first.click("Accept Tue 8 Dec")
    await world.advance_to(FIRST_TURN_START - 3 * DAY)
    assert "facilitate" not in await read_inbox_text(first)
    (reminder,) = (await world.advance_to(FIRST_TURN_START - DAY)).list_dms(first.name)
    assert reminder.startswith("Facilitator from Tue 8 Dec\nYour turn. Until Mon 14 Dec.")
    assert (await first.send('/poll open "Too early?"', expect="refusal")).error_code is ErrorCode.NOT_ALLOWED
    response = await world.advance_to(FIRST_TURN_START + timedelta(minutes=1))
    pinned_card, _ = response.posts
    assert re.match(rf"Tea\nFacilitator: {first.name} \(.+\), until Mon 14 Dec\n", pinned_card)
    assert list_handovers(response) == [first.name]
    assert "You facilitate until Mon 14 Dec" in await read_inbox_text(first)
    (start_message,) = (await world.advance(days=1)).list_dms(first.name)
    assert start_message.startswith("You facilitate until Mon 14 Dec"), "in the next daily message"
    await first.send('/poll open "Now?"')
    await world.restart()
    await world.advance_to(FIRST_TURN_START + WEEK)
    assert (await first.send('/poll open "Too late?"', expect="refusal")).error_code is ErrorCode.NOT_ALLOWED
    assert await list_audit_kinds(world, "T-1") == [
        "turn.assigned",
        "turn.accepted",
        "turn.started",
        "turn.ended",
    ]


async def test_declined_turn_is_reassigned_and_the_decline_can_be_undone(world: World) -> None:
    people, (first, *_) = await start_rotation(world)
    response = await first.send('/turn no T-1 reason:"I travel"')
    (new, *rest) = await list_turn_holders(world)
    assert response.text.startswith(f"You have declined the turn from Tue 8 Dec. {new} has been asked instead.")
    assert first.name in rest[:3], "who says no comes soon again"
    assert "Can you facilitate" in await read_inbox_text(people[new])
    await first.click("Undo")
    assert (await list_turn_holders(world))[0] == first.name
    await first.send("/rotation decline T-1")
    await people[(await list_turn_holders(world))[0]].send("/rotation accept T-1")
    assert (await first.send("/rotation accept T-1", expect="refusal")).error_code is ErrorCode.CONFLICT, (
        "the next has answered"
    )
    assert await list_audit_facts(world, "turn.declined") == [{}, {}], "the reason is nobody's business but theirs"


async def test_unanswered_turn_is_its_holders(world: World) -> None:
    people, (_, backup, *_) = await start_rotation(world)
    await world.advance_to(FIRST_TURN_START - timedelta(hours=1))
    assert "Tue 8 Dec" not in await read_inbox_text(backup)
    assert "Nothing needs you" in await read_inbox_text(people["zed"])
    await backup.send("/rotation decline T-1", expect="refusal")


async def test_backups_are_asked_if_the_holder_cannot_be_reached(world: World) -> None:
    people, (first, second, third, _) = await start_rotation(world)
    await first.send("/settings messages:off")
    reason = f"{first.name} cannot be reached."
    response = await world.advance_to(FIRST_TURN_START - 2 * DAY)
    assert [reason in text for text in response.list_dms(second.name)] == [True]
    await second.send("/turn no T-1")
    await world.advance(days=1)
    assert reason in await read_inbox_text(people["zed"])
    await third.send("/turn yes T-1")
    assert (await list_turn_holders(world))[0] == third.name


async def test_unconfirmed_turn_starts_as_planned(world: World) -> None:
    _, (first, *_) = await start_rotation(world)
    await world.advance_to(FIRST_TURN_START + timedelta(minutes=1))
    await first.send('/poll open "May I?"')


async def test_coordinator_assigns_a_turn_that_nobody_can_take(world: World) -> None:
    people, order = await start_rotation(world)
    for actor in order[1:]:
        await actor.send("/rotation optout R-1")
    assert (await order[0].send("/turn no T-1")).text.startswith(
        "You have declined the turn from Tue 8 Dec. A coordinator has been asked to find a replacement."
    )
    assert "No one is available." in await read_inbox_text(people["zed"])
    assert (await people["zed"].click("Assign turn", expect="prompt")).error_code is ErrorCode.INCOMPLETE
    await people["zed"].send(f'/rotation assign T-1 @{order[1].name} "Nobody else is there"')
    assert (await list_turn_holders(world))[0] == order[1].name


# Swaps


async def test_swap_takes_effect_only_when_both_agree(world: World) -> None:
    _, (first, second, *_) = await start_rotation(world)
    form = await first.open_form("/rotation swap T-1")
    (menu,) = (field for field in form.fields if field.name == "who")
    assert {choice.value for choice in menu.choices} == set(await list_turn_holders(world)) - {first.name}
    assert (await first.submit_form(form, who=second.name)).text.startswith(
        f"Swap requested. You keep your turn until {second.name} accepts."
    )
    assert (await list_turn_holders(world))[:2] == [first.name, second.name]
    question = f"{first.name} would like to swap it for your turn from Tue 15 Dec."
    assert question in await read_inbox_text(second)
    await second.click("Respond")
    agreed = await second.click("Accept Tue 8 Dec")
    assert agreed.text == f"Your turn as facilitator starts on Tue 8 Dec. {first.name} starts on Tue 15 Dec."
    assert (await list_turn_holders(world))[:2] == [second.name, first.name]
    assert "Facilitator from Tue 15 Dec\nYour turn. Until Mon 21 Dec." in await read_inbox_text(first)
    assert (await list_audit_facts(world, "turn.swapped"))[0]["for"] == "T-2"


async def test_distant_turn_can_be_swapped(world: World) -> None:
    _, (_, _, third, fourth) = await start_rotation(world)
    await third.send(f"/rotation swap T-3 @{fourth.name}")
    assert f"{third.name} would like to swap" in await read_inbox_text(fourth)


@pytest.mark.parametrize("mover", [2, 3], ids=["requester", "partner"])
async def test_swap_request_outlives_a_change_of_region(world: World, mover: int) -> None:
    _, holders = await start_rotation(world)
    third, fourth = holders[2:]
    await third.send(f"/rotation swap T-3 @{fourth.name}")

    await holders[mover].send(f'/member join "{ROTATION_MEMBERS[holders[mover].name]}" region:Europe')
    await fourth.send("/rotation accept T-3")

    assert (await list_turn_holders(world))[2:4] == [fourth.name, third.name]


async def test_swap_request_ends_when_its_planned_turn_goes_to_somebody_else(world: World) -> None:
    _, (_, _, third, fourth) = await start_rotation(world)
    await third.send(f"/rotation swap T-3 @{fourth.name}")

    await third.send("/rotation optout")

    assert third.name not in await list_turn_holders(world)
    assert await world.read_db(lambda tx: {turn.swap_partner_number for turn in turns.list_unfinished(tx, 1)}) == {None}


async def test_turns_cannot_be_swapped_across_rotations(world: World) -> None:
    people, (first, *_) = await start_rotation(world)
    await people["zed"].send('/rotation create "scribe" every:monday')

    def get_scribe_turn(tx: UnitOfWork) -> tuple[str, str]:
        """Return a turn in the second rotation that someone else holds, and that holder's name."""
        rotation = rotations.find_by_number(tx, 1, 2)
        assert rotation is not None
        assignments = (
            (turn.short_id, holder.participant.name)
            for turn in turns.list_for_rotation(tx, rotation.id)
            for holder in turn.holders
        )
        return next((turn, name) for turn, name in assignments if name != first.name)

    turn, name = await world.read_db(get_scribe_turn)
    response = await first.send(f"/rotation swap T-1 @{name} for:{turn}", expect="refusal")
    assert response.text.startswith(f"{turn} belongs to a different rotation.")
    assert "would like to swap" not in await read_inbox_text(world.get_actor(name))


async def test_only_the_asked_member_can_respond_to_a_swap(world: World) -> None:
    _, (first, second, third, _) = await start_rotation(world)
    await first.send("/rotation accept")
    await first.send(f"/turn swap T-1 @{second.name}")
    assert (await third.send("/rotation accept T-1", expect="refusal")).error_code is ErrorCode.CONFLICT
    assert (await second.send("/turn no T-1")).text == f"{first.name} will keep the turn."
    assert (await list_turn_holders(world))[:2] == [first.name, second.name]


# Assigning turns and ending a rotation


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
