"""The welcome of a member whom somebody else has added."""

import pytest
from syrupy.assertion import SnapshotAssertion

from tests.support.chat.notation import format_view
from tests.support.harness import World
from tests.support.scenarios.groups import create_group


async def test_welcome_leads_its_message(world: World, snapshot: SnapshotAssertion) -> None:
    ana, *_ = await create_group(world)
    await ana.send("/member import @zoe, government | @yan, government, observer")
    await world.get_actor("oda").send_dm("/settings messages:channel")
    await ana.send("/member add @oda")
    await ana.send('/poll open "Publish the report?" closes:"in 7 days"')
    await ana.send('/poll open "Lunch?" binding:no closes:"in 2 days"')
    posts = (await world.advance(days=1, hours=1)).posts
    assert sorted(post for post in posts if "Welcome to" in post) == snapshot


async def test_silent_member_is_told_of_nothing_twice(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send("/digest off")
    await ana.send("/member add @zoe government")
    await ana.send('/action add "Book the room" who:@zoe')
    assert any("Welcome to" in post for post in (await world.advance(days=95)).posts)
    for task in ("Print the map", "Call the hotel"):
        await ana.send(f'/action add "{task}" who:@zoe')
        messages = [post for post in (await world.advance(days=4)).posts if "Mark as done" in post or "Welcome" in post]
        message = "".join(messages)
        assert task in message
        assert "Welcome to" not in message
        assert "Book the room" not in message


@pytest.mark.parametrize("days", [0, 1])
async def test_first_command_greets_only_those_who_have_had_no_welcome(world: World, days: int) -> None:
    ana, *_ = await create_group(world)
    await ana.send("/member add @zoe government")
    await world.advance(days=days)
    reply = await world.get_actor("zoe").send('/action add "Book the room"')
    assert ("Welcome" in reply.text) is (days == 0)


async def test_lone_welcome_in_the_channel_has_one_row_of_buttons(world: World, snapshot: SnapshotAssertion) -> None:
    ana, *_ = await create_group(world)
    await world.get_actor("oda").send_dm("/settings messages:channel")
    await ana.send("/member add @oda")
    await world.advance(days=1, hours=1)
    assert format_view(world.get_message("Welcome to")) == snapshot
