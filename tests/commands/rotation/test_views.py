"""Rotation views, compared with the expected views."""

from __future__ import annotations

from datetime import timedelta

from tests.support import expected_views
from tests.support.expected_views import as_in_book
from tests.support.harness import Actor, World
from tests.support.scenarios.poll_group import CIVIL, GOVERNMENT, PRIVATE, TECHNICAL, seated
from tests.support.scenarios.rotations import holders
from tests.support.snapshot import played_once


@played_once
async def begun(world: World) -> tuple[Actor, list[str]]:
    """Create a rotation that starts on 8 December, and return the coordinator and the first four holders."""
    zed, *_ = await seated(world, zed="", ana=GOVERNMENT, ben=PRIVATE, cleo=CIVIL, dan=TECHNICAL)
    await zed.says('/rota create "facilitator" "every tuesday 14:00" starts:"8 december 2026"')
    return zed, (await holders(world))[:4]


async def test_who_facilitates(world: World) -> None:
    zed, (first, second, third, fourth) = await begun(world)
    await world.passes(days=8)
    values = {"who2": first, "ends": "Mon 14 Dec"}
    then = {f"Then: {second}, x and y": f"Then: {second}, {third} and {fourth}"}
    await world.person(third).says("/rota next")
    shown = expected_views.written(world.answer)
    assert shown[:4] == [
        "# Who facilitates",
        f"**{first}** until Mon 14 Dec. Backup: {second}.",
        f"Then: {second}, {third} and {fourth}.",
        "[Why this order?] [Yes, I can] [I cannot on Tue 22 Dec] [Swap] [Leave me out]",
    ]
    await world.person(third).says("/member role @zed coordinator")
    await zed.says(f'/member join "{CIVIL}"')
    await zed.says("/rota next")
    as_in_book("rotation", world.answer, **values, who3=second, name="x", who="y", change=then)


async def test_what_the_next_in_turn_is_asked_and_answered(world: World) -> None:
    _, (first, second, *_) = await begun(world)
    await world.passes(hours=6)
    actor = world.person(first)
    await actor.whispers("/me")
    inbox = expected_views.written(world.answer)
    assert "**Can you facilitate from Tue 8 Dec?**" in inbox
    assert "[Yes, I can] [No, ask the next]" in inbox
    await actor.presses("Yes, I can")
    assert expected_views.written(world.answer)[0] == "Thank you. You get a reminder the day before."
    await actor.says("/turn no")
    (replacement,) = {(await holders(world))[0]}
    assert expected_views.written(world.answer) == [
        f"No problem. {replacement} is asked now.",
        "**Not you:** Facilitator from Tue 8 Dec.",
        "[Undo]",
    ]
    await world.passes(days=7, hours=-6)
    await world.passes(hours=-1 + 6, seconds=timedelta(minutes=1).total_seconds())
    await world.person(replacement).whispers("/me")
    assert "**You facilitate now, until Mon 14 Dec.** You can post polls." in expected_views.written(
        world.answer
    )
    assert second


async def test_the_windows(world: World) -> None:
    zed, _ = await begun(world)
    form = await zed.opens("/rota create")
    assert expected_views.written(form) == [
        "= Set up rotation",
        "Role*: <text>",
        "? Such as facilitator.",
        "How often?*: <text>",
        "? Try `every monday` or `every month`.",
        "First turn: <day>",
        "Who takes turns?: <long>",
        "? Stakeholder groups, or people. Leave empty for everybody.",
        "Turns are shared*: <radio: =equally; by number of members>",
        "> Show turns",
    ]
    await zed.says("/rota next")
    await zed.presses("Choose somebody")
    assert expected_views.written(world.answer) == [
        "= Choose somebody",
        "Who?*: <person>",
        "Why?*: <text>",
        "> Save",
    ]
    await zed.says("/rota next")
    await zed.presses("Draw the order")
    assert expected_views.written(world.answer) == [
        "= Draw the order",
        "Public sources*: <text>",
        "? Numbers that nobody knows yet, such as a lottery.",
        "Places of one organisation: <text>",
        "> Draw",
    ]
