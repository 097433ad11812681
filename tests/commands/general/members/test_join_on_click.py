"""A click by a non-member is carried out as soon as they have joined."""

from __future__ import annotations

import sqlalchemy as sa

from storage.engine.idempotency import DRAFT
from tests.support.expected_views import as_in_book, written
from tests.support.harness import World

_VOTES = sa.select(DRAFT.c.given).where(DRAFT.c.path == "poll vote")


async def test_the_first_vote_counts_after_one_more_press(world: World) -> None:
    ana, ben, cat = world.people("ana", "ben", "cat")
    await ana.says('/group create "Tea"')
    await ana.says('/poll "Send it?"')
    await ben.presses("Yes", on="P-1")
    as_in_book(
        "join-and-vote",
        world.answer,
        change={
            "Government; Private sector; Civil society; Youth": "Government; Private sector; Civil society; "
            "Technical community"
        },
    )
    response = await ben.presses("Civil society")
    assert response.text.startswith("Welcome to Tea. You voted yes.")
    assert written(world.answer)[-1] == "[Leave group]"
    assert "1 of 2 voted" in response.post()
    # A typed command is also resumed after joining.
    await cat.presses("Details", on="P-1")
    await cat.says('/object P-1 "It is late"')
    assert "Objection" in (await cat.presses("Government")).text


async def test_a_secret_vote_is_on_the_button_and_never_stored(world: World) -> None:
    ana, ben = world.people("ana", "ben")
    await ana.says('/group create "Tea" rules:majority')
    await world.person("cat").says("/join")
    await ana.says('/poll "Who?" options:"Fay|Gus" secret:yes')
    assert (await ben.presses("Gus", on="P-1")).text.startswith("You vote Gus. Join Tea to go on.")
    drafts = await world.reads(lambda tx: list(tx.scalars(_VOTES)))
    assert len(drafts) == 1
    assert "#2" not in drafts[0]
    assert "Your secret vote is counted: Gus." in (await ben.presses("Join")).text


async def test_what_was_pressed_waits_until_somebody_is_let_in(world: World) -> None:
    ana, ben = world.people("ana", "ben")
    await ana.says('/group create "Tea" rules:majority')
    await ana.says("/group set joining:approved")
    for question in ("One?", "Two?"):
        await ana.says(f'/poll "{question}" closes:"in 5 days"')
    await ben.presses("Yes", on="P-1")
    assert (await ben.presses("Join")).text == "ana is asked to let you in. Your vote waits for that."
    assert "Your vote waits for that." in (await ben.presses("No", on="P-2")).text
    await world.passes(days=2)
    await ana.says("/member confirm @ben")
    assert "You voted yes" in (await ben.says("/poll show P-1")).text
    assert "You voted no" in (await ben.says("/poll show P-2")).text
