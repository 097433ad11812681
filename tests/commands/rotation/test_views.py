"""Rotation views, compared with the approved views."""

from datetime import timedelta

import pytest
from syrupy.assertion import SnapshotAssertion

from tests.support.chat.notation import format_view, render_notation
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, PRIVATE, TECHNICAL, create_group
from tests.support.scenarios.rotations import FIRST_TURN_START, WEEK, list_turn_holders
from tests.support.snapshot import cached_setup


@cached_setup
async def create_weekly_rotation(world: World) -> tuple[Actor, list[str]]:
    """Create a rotation that starts on 8 December, and return the coordinator and the first four holders."""
    zed, *_ = await create_group(
        world, members={"zed": "", "ana": GOVERNMENT, "ben": PRIVATE, "cleo": CIVIL, "dan": TECHNICAL}
    )
    await zed.send('/rotation create "facilitator" "every tuesday 14:00" starts:"8 december 2026"')
    await zed.send("/rotation optout")
    return zed, (await list_turn_holders(world))[:4]


@pytest.mark.slow
async def test_rotation_overview_matches_approved_view(world: World, snapshot: SnapshotAssertion) -> None:
    zed, (first, second, third, fourth) = await create_weekly_rotation(world)
    await world.advance(days=8)
    await world.get_actor(third).send("/rotation show")
    assert format_view(world.last_response) == snapshot
    await zed.send(f'/member join "{CIVIL}"')
    await zed.send("/rotation join")
    await zed.send("/rotation show")
    # Zed shares the turns of civil society with Cleo, and so serves one round after her.
    own_turn = FIRST_TURN_START + ([first, second, third, fourth].index("cleo") + 4) * WEEK
    assert f"{own_turn:%a} {own_turn.day} {own_turn:%b}" in format_view(world.last_response)
    assert format_view(world.last_response) == snapshot


async def test_next_holder_is_asked_and_can_accept_or_decline(world: World) -> None:
    _, (first, second, *_) = await create_weekly_rotation(world)
    await world.advance(hours=6)
    actor = world.get_actor(first)
    await actor.send_dm("/inbox")
    inbox = render_notation(world.last_response)
    assert "**Can you facilitate from Tue 8 Dec?**" in inbox
    await actor.click("Respond")
    await actor.click("Accept Tue 8 Dec")
    assert render_notation(world.last_response)[0] == "Your turn as facilitator starts on Tue 8 Dec."
    await actor.send("/turn no T-1")
    (replacement,) = {(await list_turn_holders(world))[0]}
    assert render_notation(world.last_response) == [
        f"You have declined the turn from Tue 8 Dec. {replacement} has been asked instead.",
        "[Undo]",
    ]
    await world.advance(days=7, hours=-6)
    await world.advance(hours=-1 + 6, seconds=timedelta(minutes=1).total_seconds())
    await world.get_actor(replacement).send_dm("/inbox")
    assert "**You facilitate until Mon 14 Dec**" in render_notation(world.last_response)
    assert second


async def test_rotation_forms_have_the_expected_fields(world: World, snapshot: SnapshotAssertion) -> None:
    zed, _ = await create_weekly_rotation(world)
    form = await zed.open_form("/rotation create")
    assert format_view(form) == snapshot
    await zed.send("/rotation show")
    await zed.click("Assign turn", expect="prompt")
    assert render_notation(world.last_response) == [
        "= Assign turn",
        "Who?*: <person>",
        "Reason: <long_text>",
        "> Save",
    ]


async def test_rotation_with_one_participant_starts_and_ends_in_plain_words(world: World) -> None:
    ana, *_ = await create_group(world)
    assert "rotates among" not in (await ana.send('/rotation create "scribe" "every monday" pool:@ana')).text
    assert (await ana.send("/rotation end R-1")).text.startswith("Rotation ended: scribe\n")


async def test_pinned_card_follows_the_next_facilitator_but_not_the_votes(world: World) -> None:
    _, (first, second, *_) = await create_weekly_rotation(world)
    await world.advance(hours=6)
    holder = world.get_actor(first)
    assert "Your next turn: Facilitator from Tue 8 Dec" in (await holder.send("/group show")).text
    assert f"Next facilitator: {second} (" in (await holder.send("/rotation decline T-1")).get_post()
    await holder.send('/poll "Tea?"')
    assert all(post.startswith("P-1") for post in (await holder.send("/vote P-1 yes")).posts)


async def test_new_facilitator_is_told_once_what_needs_them(world: World) -> None:
    _, (first, second, third, *_) = await create_weekly_rotation(world)
    await world.advance(hours=6)
    await world.get_actor(first).send("/rotation accept T-1")
    await world.advance(days=7)
    await world.get_actor(second).send("/rotation accept T-2")
    await world.get_actor(first).send('/poll "Adopt?" method:consent closes:"in 20 days"')
    await world.get_actor(first).send('/poll "Fund it?" closes:"in 21 days"')
    await world.get_actor(third).send('/object P-1 "Prices are missing."')
    await world.advance(days=7, hours=20)
    lines = render_notation(world.get_message("You take over", f"dm:{second}"))
    assert lines[:3] == [
        "**You facilitate until Mon 21 Dec**",
        f"You take over from {first}.",
        "**Adopt?**",
    ]
    assert "An objection is open." in lines[3]
    assert "**Fund it?**" not in lines, "a poll without votes raises no alarm"
    assert lines[-1].startswith(f"-# Next facilitator: {third} (")
    await world.get_actor(third).send("/objection withdraw O-1")
    assert "You take over" not in "".join((await world.advance(days=2)).list_dms(second))
