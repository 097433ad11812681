"""Views of implementation status and reports."""

from __future__ import annotations

from syrupy.assertion import SnapshotAssertion

from tests.support.chat.notation import format_view
from tests.support.harness import World
from tests.support.scenarios.adopted_report import RECOMMENDATIONS, UPDATES, adopt_report


async def test_status_and_report_match_approved_views(world: World, snapshot: SnapshotAssertion) -> None:
    ana, ben, _ = await adopt_report(world, RECOMMENDATIONS)
    await ana.send("/decision D-1")
    await ana.click("Update status", expect="prompt")
    assert format_view(world.last_response) == snapshot(name="follow-up-form")
    await ana.send('/action "Draft it" @ben due:"10 december" decision:D-1.7')
    await world.advance(days=7)
    await ana.send(f'/decision status D-1 "{UPDATES[-1]}"')
    assert format_view(world.last_response) == snapshot(name="follow-up")
    await world.advance(days=21)
    await ben.send("/report last quarter")
    assert format_view(world.last_response) == snapshot(name="report")
