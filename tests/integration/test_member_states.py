"""Tests of the five states in which a member can be."""

from __future__ import annotations

from storage.account import notifications, reach
from tests.support.harness import START
from tests.support.scenarios.chat_and_email import open_chat_and_email_world
from tests.support.scenarios.groups import create_group


async def test_state_follows_settings_invitations_and_bounces(database_url: str) -> None:
    async with open_chat_and_email_world(database_url, START) as tea:
        await create_group(tea.world, members=dict.fromkeys(("ana", "ben", "cleo"), "government"))
        await tea.publish_page("ana", "tea")
        for name in ("eva", "finn", "gus", "hal", "ida"):
            await tea.invite("ana", name, accepts=name < "hal")
        await tea.send("ben", "/settings messages:channel")
        await tea.send("cleo", "/settings messages:off")
        await tea.send("finn", "/settings messages:channel")
        await tea.world.app.store.write(lambda tx: notifications.record_refusal(tx, tea.email_accounts["gus"], START))
        await tea.world.app.store.write(lambda tx: notifications.record_refusal(tx, tea.email_accounts["ida"], START))
        members = await tea.world.read_db(lambda tx: reach.get_member_reach(tx, 1, tea.now))
    assert {member.settings.name: member.state.value for member in members.values()} == {
        "ana": "direct",
        "ben": "mention",
        "cleo": "off",
        "eva": "direct",
        "finn": "off",
        "gus": "unreachable",
        "hal": "invited",
        "ida": "unreachable",
    }
