"""An **Undo** that runs an opposite command reverses the caller's own act, for an hour, unless others built on it."""

from dataclasses import replace

import pytest
from sqlmodel import select

from bot.framework.drafts import find_undo_button
from storage.account.planner_jobs import NOTIFICATION_PLANNING_JOB
from storage.engine.scheduled_jobs import JobEntry
from tests.integration.test_undo_restores import OPPOSITE_CASES, fill, play, prepare
from tests.support.harness import World, format_response
from tests.support.scenarios.groups import create_group


@pytest.mark.parametrize("case", OPPOSITE_CASES.values())
async def test_undo_ends_after_an_hour(world: World, case: str) -> None:
    await prepare(world, case)
    await play(world, case)
    await world.advance(hours=1)

    assert "one-hour limit" in (await world.get_actor(case.partition(":")[0]).click("Undo", expect="refusal")).text


@pytest.mark.parametrize(
    ("lines", "offer"),
    [
        (['ana: poll "Green tea?" friday', 'ben: comment P-5 "Which?"'], "Cancel poll"),
        (['ana: poll "Green tea?" friday', 'ben: action "Buy a sample" poll:P-5'], "Cancel poll"),
        (['ana: poll "Green tea?" friday', 'cleo: poll extend P-5 "in 9 days" "More time"'], "Cancel poll"),
        (['ana: agreed "Buy a kettle" yesterday present:all', 'ben: comment P-5 "Which?"'], "Cancel poll"),
        (['ben: comment P-1 "Buy now"', 'dan: comment reply O-2 "Why?"'], "Delete your comment"),
        (["ana: poll close P-1", "cleo: poll reopen P-1", "cleo: poll close P-1"], "Reopen"),
        (["ana: poll cancel P-3 series:no", 'cleo: poll reschedule P-3 "in 3 days"'], "Edit series"),
        (
            ["dan: objection withdraw O-1", "ana: objection respond O-1 text:Cheap resolution:unchanged"],
            "I also object",
        ),
        (["ana: group modules on:glossary", 'cleo: glossary add DNS "Domain name system"'], "Modules"),
        (['ana: group create "Milk" #milk', "ben: member join government #milk"], "Close group"),
    ],
)
async def test_refusal_after_another_members_act_offers_the_ordinary_command(
    world: World, lines: list[str], offer: str
) -> None:
    await prepare(world, lines[0])
    if "on:glossary" in lines[0]:
        await play(world, "ana: group modules off:glossary")
    for line in lines:
        await play(world, line)
    actor = world.get_actor(lines[0].partition(":")[0])

    refusal = await actor.click("Undo", expect="refusal")

    assert refusal.text.endswith(f"\n[1] {offer}")
    assert "be undone, because" in refusal.text


async def test_old_undo_of_a_setting_does_not_pass_for_a_newer_act(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send("/group modules off:glossary")
    old = find_undo_button(world.last_response.blocks)
    await world.advance(days=30)
    await ana.send("/group modules off:liaisons")

    assert "one-hour limit" in await press(world, "ana", old)


async def test_undo_of_a_close_does_not_reverse_a_later_cancellation(world: World) -> None:
    await fill(world)
    await play(world, "ana: poll close P-1")
    old = find_undo_button(world.last_response.blocks)
    await play(world, "ana: poll reopen P-1")
    await play(world, "ana: poll cancel P-1")

    assert "overwrite a change" in await press(world, "ana", old)


async def test_undo_works_only_for_whoever_acted(world: World) -> None:
    await fill(world)
    await play(world, "ana: poll close P-1")

    assert "somebody else did it" in await press(world, "cleo", find_undo_button(world.last_response.blocks))


async def test_undo_from_an_earlier_release_offers_the_ordinary_command(world: World) -> None:
    await fill(world)
    await play(world, "ana: poll close P-1")
    button = find_undo_button(world.last_response.blocks)

    unmarked = replace(button, values=(*button.values[:-1], ("undo", "yes")))

    assert (await press(world, "ana", unmarked)).endswith("Reopen")


async def press(world: World, name: str, button) -> str:
    request = world.simulation.users.make_click_request(name, button, world.get_actor(name).make_request("").channel)
    return format_response(await world.app.engine.handle(request))


@pytest.mark.parametrize("act", ["withdraw", "resolve"])
async def test_undo_of_an_ended_objection_never_replaces_a_later_vote(world: World, act: str) -> None:
    await fill(world)
    ben = world.get_actor("ben")
    await ben.send(f"/objection {act} O-1")
    undo = find_undo_button(world.last_response.blocks)
    await ben.send("/vote P-2 agree")

    assert (await press(world, "ben", undo)).endswith("a vote that was cast afterwards.\n[1] Object")
    assert "You voted Agree" in (await ben.send("/poll show P-2")).text


@pytest.mark.parametrize("line", ["/member leave", "/member remove @ben reason:Gone confirmed:yes"])
async def test_undo_of_an_absence_is_refused_after_losing_one_of_two_groups(world: World, line: str) -> None:
    ana, ben, *_ = await create_group(world)
    await create_group(world, name="Coffee", channel="#coffee")
    await ben.send_dm('/member away "20 dec"')
    undo = find_undo_button(world.last_response.blocks)
    await (ben if "leave" in line else ana).send(line, "#coffee")

    assert "a group that you are no longer in" in await press(world, "ben", undo)


@pytest.mark.parametrize(
    ("case", "most"),
    [
        ("ben: action done A-2", 1),
        ("ana: action assign A-2 @dan", 3),
        ("ana: reminder cancel N-2", 2),
        ("ana: glossary remove TLD", 1),
        ('ana: agenda add M-1 "Cups"', 1),
        ("ana: rotation assign T-1 @dan reason:Agreed", 4),
        ("ana: rotation end R-1", 4),
        ("ben: meeting rsvp M-3 present", 1),
        ('ana: meeting rsvp M-3 present who:"@ana, @ben"', 2),
        ('eve: member away "20 dec"', 1),
    ],
)
async def test_undo_plans_only_the_notifications_that_it_changes(world: World, case: str, most: int) -> None:
    await fill(world)
    for name in ("eve", "finn"):  # They have no turn.
        await play(world, f"{name}: member join government")
    await play(world, case)
    undo = find_undo_button(world.last_response.blocks)
    await world.advance(minutes=1)

    await press(world, case.partition(":")[0], undo)

    due = select(JobEntry.subject).where(JobEntry.kind == NOTIFICATION_PLANNING_JOB.kind, JobEntry.due_at <= world.now)
    assert len(await world.read_db(lambda tx: set(tx.exec(due)))) == most


async def test_undone_record_is_in_no_report(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    before = (await ben.send("/report show 2026")).text
    await ana.send('/agreed "Sell honey" today present:all')
    await ana.click("Undo")

    assert (await ben.send("/report show 2026")).text == before
