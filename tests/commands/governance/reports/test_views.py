"""Views of implementation status and reports."""

from __future__ import annotations

from tests.support.expected_views import as_in_book
from tests.support.harness import World
from tests.support.scenarios.adopted_report import RECOMMENDATIONS, UPDATES, adopted


async def test_follow_up_and_report(world: World) -> None:
    ana, ben, _ = await adopted(world, RECOMMENDATIONS)
    await ana.says("/decision D-1")
    await ana.presses("Follow-up")
    as_in_book("follow-up-window", world.answer, proposal="Adopt the review")
    await ana.says('/action "Draft it" @ben due:"10 december" decision:D-1.7')
    await world.passes(days=7)
    await ana.says(f'/decision status D-1 "{UPDATES[-1]}"')
    as_in_book("follow-up", world.answer, proposal="Adopt the review", who="ben", late="Thu 10 Dec")
    await world.passes(days=21)
    await ben.says("/report last quarter")
    as_in_book("report", world.answer, group="Tea")
    await ana.says("/manage")
    await ana.presses("Report")
    as_in_book("report-settings", world.answer)
