"""A click by a non-member is carried out as soon as they have joined."""

from __future__ import annotations

import sqlalchemy as sa
from sqlmodel import col
from syrupy.assertion import SnapshotAssertion

from storage.engine.idempotency import StoredDraft
from tests.support.chat.cards import read_turnout
from tests.support.chat.notation import format_view, render_notation
from tests.support.harness import World

_VOTE_DRAFTS = sa.select(col(StoredDraft.arguments)).where(col(StoredDraft.command_path) == "poll vote")


async def test_vote_by_a_non_member_is_cast_after_joining(world: World, snapshot: SnapshotAssertion) -> None:
    ana, ben, cat = world.get_actors("ana", "ben", "cat")
    await ana.send('/group create "Tea"')
    await ana.send('/poll "Send it?"')
    await ben.click("Yes", on="P-1", expect="refusal")
    assert format_view(world.last_response) == snapshot
    response = await ben.click("Civil society")
    assert response.text.startswith("Welcome to Tea. You voted Yes.")
    assert "[Leave group]" in render_notation(world.last_response)
    assert read_turnout(response.get_post()) == (1, 2)
    # A typed command is also resumed after joining.
    await cat.click("Details", on="P-1")
    await cat.send('/object P-1 "It is late"', expect="refusal")
    assert "Objection" in (await cat.click("Government")).text


async def test_pending_secret_vote_is_not_stored(world: World) -> None:
    ana, ben = world.get_actors("ana", "ben")
    await ana.send('/group create "Tea" rules:majority stakeholders:none')
    await world.get_actor("cat").send("/join")
    await ana.send('/poll "Who?" options:"Fay|Gus" votes:secret')
    assert (await ben.click("Gus", on="P-1", expect="refusal")).text.startswith(
        "You are voting Gus. Join Tea to continue."
    )
    drafts = await world.read_db(lambda tx: list(tx.scalars(_VOTE_DRAFTS)))
    assert len(drafts) == 1
    assert "#2" not in str(drafts[0])
    assert "Your secret vote has been recorded: Gus." in (await ben.click("Join")).text


async def test_pending_votes_are_cast_after_approval(world: World) -> None:
    ana, ben = world.get_actors("ana", "ben")
    await ana.send('/group create "Tea" rules:majority stakeholders:none')
    await ana.send("/group settings joining:approved")
    for question in ("One?", "Two?"):
        await ana.send(f'/poll "{question}" closes:"in 5 days"')
    await ben.click("Yes", on="P-1", expect="refusal")
    assert (await ben.click("Join")).text == (
        "! ana has been asked to approve your request to join. Your vote will be counted once your"
        " membership is approved."
    )
    assert (
        "Your vote will be counted once your membership is approved."
        in (await ben.click("No", on="P-2", expect="refusal")).text
    )
    await world.advance(days=2)
    await ana.send("/member approve @ben")
    assert "You voted Yes" in (await ben.send("/poll show P-1")).text
    assert "You voted No" in (await ben.send("/poll show P-2")).text
