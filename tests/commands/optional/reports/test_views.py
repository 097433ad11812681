"""Views of implementation status and reports."""

from __future__ import annotations

from tests.support.chat.expected_views import assert_matches_view
from tests.support.harness import World
from tests.support.scenarios.adopted_report import RECOMMENDATIONS, UPDATES, adopt_report


async def test_status_and_report_match_expected_views(world: World) -> None:
    ana, ben, _ = await adopt_report(world, RECOMMENDATIONS)
    await ana.send("/decision D-1")
    await ana.click("Update status", expect="prompt")
    assert_matches_view("follow-up-window", world.last_response, proposal="Adopt the review")
    await ana.send('/action "Draft it" @ben due:"10 december" decision:D-1.7')
    await world.advance(days=7)
    await ana.send(f'/decision status D-1 "{UPDATES[-1]}"')
    assert_matches_view("follow-up", world.last_response, proposal="Adopt the review", who="ben", late="Thu 10 Dec")
    await world.advance(days=21)
    await ben.send("/report last quarter")
    assert_matches_view("report", world.last_response, group="Tea")
