"""Rotations: starting one, and accepting or declining its turns."""

import re
from datetime import timedelta

import pytest

from bot.errors import ErrorCode
from storage.rotation import turns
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
