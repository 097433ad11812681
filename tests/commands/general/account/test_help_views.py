"""The commands that `/help` lists for each role."""

from __future__ import annotations

from bot.models.interactions import Reply
from tests.support import expected_views, new_features
from tests.support.expected_views import assert_matches_view
from tests.support.harness import World


async def test_help_lists_more_commands_for_privileged_roles(world: World) -> None:
    ana, ben = world.get_actors("ana", "ben")
    await ana.send('/group create "Tea" rules:balanced')  # Only facilitators can open polls.
    await ben.send("/member join government")
    await ben.send("/help")
    assert isinstance(world.last_response, Reply)
    assert_matches_view("help", new_features.remove_new_menu_options(world.last_response).blocks)
    await ana.send("/help")
    names = [
        line.partition(" ")[0]
        for line in expected_views.render_notation(world.last_response)
        if line.startswith("`/")
    ]
    assert names[7:] == ["`/poll`", "`/call`", "`/meet`", "`/manage`"]
