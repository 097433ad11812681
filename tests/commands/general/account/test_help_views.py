"""The commands that `/help` lists for each role."""

from __future__ import annotations

from bot.models.interactions import Reply
from tests.support import expected_views, new_features
from tests.support.expected_views import as_in_book
from tests.support.harness import World


async def test_the_list_is_longer_for_those_who_may_do_more(world: World) -> None:
    ana, ben = world.people("ana", "ben")
    await ana.says('/group create "Tea" rules:balanced')  # Only facilitators can open polls.
    await ben.says("/member join government")
    await ben.says("/help")
    assert isinstance(world.answer, Reply)
    as_in_book("help", new_features.without_their_entries(world.answer).blocks)
    await ana.says("/help")
    names = [line.partition(" ")[0] for line in expected_views.written(world.answer) if line.startswith("`/")]
    assert names[7:] == ["`/poll`", "`/call`", "`/meet`", "`/manage`"]
