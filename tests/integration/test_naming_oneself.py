"""Wherever people are named, "me" and `@me` mean whoever types."""

from dataclasses import replace

import pytest

from adapters.console.simulation import make_console_account
from bot.engine.adapter_support import list_mentioned_user_groups
from tests.support.harness import World
from tests.support.scenarios.groups import create_group
from tests.support.snapshot import WorldSnapshot

LINES = (
    "/member show {}",
    "/member add {} region:Africa",
    '/member import "{}, government"',
    "/rotation remove {} and @ben",
    "/rotation assign T-1 {}",
    '/action "Book a room" {} @ben friday',
    "/action list {}",
    '/remind {} "Call" friday',
    '/remind @ben {} "Call" friday',
    '/agreed "Publish it" present:"@ben, {}"',
    "/meeting rsvp M-1 yes {}",
)


@pytest.mark.sqlite
async def test_me_does_what_the_callers_mention_does(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/rotation create scribe "every monday" @ben @cleo @ana')
    await ana.send('/meet "Call" "friday 14:00"')
    start = WorldSnapshot(world)
    replies = []
    for name in ("@ana", "me", "@me"):
        start.restore(world)
        replies.append([(await ana.send(line.format(name))).text for line in LINES])
    assert replies[0] == replies[1] == replies[2]


@pytest.mark.parametrize(("who", "names"), [("me", ()), ("@me", ()), ("@ben and @me", ("@ben",))])
async def test_platform_is_not_searched_for_me(world: World, who: str, names: tuple[str, ...]) -> None:
    ana, *_ = await create_group(world)
    assert await list_mentioned_user_groups(world.app.engine, ana.make_request(f"/member add {who}")) == names


async def test_somebody_who_is_called_me_can_still_be_named(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/member import "Me Linh, government"')
    assert "Me Linh" in (await ana.send("/member show Me")).text
    assert "Me Linh" not in (await ana.send("/member show me")).text

    request = ana.make_request("/member show @me")
    info = replace(
        request.platform_info,
        mentions=replace(request.platform_info.mentions, accounts={"@me": make_console_account("cleo")}),
    )
    assert "cleo" in (await ana.submit_request(replace(request, platform_info=info))).text
