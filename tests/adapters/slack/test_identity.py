"""Tests that a Slack user is one member with one vote, whichever workspace a payload names."""

from typing import override

import pytest

from adapters.slack.directory import UserDirectory
from adapters.slack.member_sync import SlackMemberSource
from bot.addresses import AccountRef, ChannelRef
from bot.contracts.member_sync import MemberSyncRequest
from tests.adapters.slack.fake_server import TEAM, FakeSlack, Json
from tests.adapters.slack.harness import SlackRig, open_rig
from tests.adapters.slack.test_shared_channels import PARTNER, ExternalUser, open_rig_for_teams
from tests.adapters.slack.users import CHANNEL, SlackUser, add_slack_user

SIBLING = "T0SIBLING"
GRID_PROFILE = {"team_id": SIBLING, "enterprise_user": {"enterprise_id": "E0ALL", "teams": [TEAM, SIBLING]}}


class GridUser(SlackUser):
    """A user whose commands name the present workspace, and whose clicks name another (bolt-js issue 1875)."""

    @property
    @override
    def _user_object(self) -> Json:
        return super()._user_object | {"team_id": SIBLING}


@pytest.mark.parametrize("uses_oauth", [False, True], ids=["one workspace", "several installations"])
@pytest.mark.parametrize(
    ("user_type", "profile"),
    [(SlackUser, {}), (GridUser, GRID_PROFILE), (ExternalUser, {"team_id": PARTNER})],
    ids=["ordinary", "grid", "connect"],
)
async def test_user_has_one_vote(
    slack: FakeSlack, pooled_database_url: str, user_type: type[SlackUser], profile: Json, uses_oauth: bool
) -> None:
    url = pooled_database_url
    async with open_rig_for_teams(slack, url, TEAM, SIBLING, PARTNER) if uses_oauth else open_rig(slack, url) as rig:
        slack.private_channels.add(CHANNEL)
        ana = add_slack_user(slack, rig.deliver, "ana")
        fay = user_type(slack, rig.deliver, add_slack_user(slack, rig.deliver, "fay", **profile).id, "fay")
        await ana.run_command("group create Tea rules:majority stakeholders:none")
        await rig.run_pending()
        await fay.click_button("Join", slack.messages[-1])
        assert "You are already a member." in (await fay.run_command("join")).block_text
        assert "You are already a member." in (await fay.mention_bot("join")).block_text
        await ana.run_command(f"member add <@{fay.id}>")
        await ana.run_command(f"member add &lt;@{fay.id}&gt;")  # Typed by hand, so that Slack escapes it.
        assert "2 members" in (await ana.run_command("member list")).block_text

        await ana.run_command('poll open "Green tea?"')
        await rig.run_pending()
        card = next(message for message in reversed(slack.messages) if message.is_channel_post)
        assert "*Yes*" in (await fay.click_button("Yes", card)).block_text
        assert "*No*" in (await fay.run_command("vote P-1 no")).block_text
        assert "1 of 2" in (await ana.run_command("poll show P-1")).block_text

        left = fay.make_event_payload(
            type="member_left_channel", channel=CHANNEL, channel_type="G", team=profile.get("team_id", TEAM)
        )
        await rig.deliver("events_api", left)
        assert "no longer" in (await fay.run_command("member list", f"D{fay.id}")).block_text
        assert "changed to *Yes*" in (await fay.run_command("vote P-1 yes", f"D{fay.id}")).block_text


async def test_partner_is_present_only_in_channels_that_they_have_joined(slack: FakeSlack, rig: SlackRig) -> None:
    slack.granted_scopes.add("channels:read")
    for name, team in (("ana", TEAM), ("fay", PARTNER), ("gus", PARTNER)):
        add_slack_user(slack, rig.deliver, name, team_id=team)
    slack.non_members |= {(CHANNEL, "U0ANA"), (CHANNEL, "U0GUS")}
    expected = {"U0ANA": True, "U0FAY": True, "U0GUS": False, "U0HIDDEN": False}
    accounts = tuple(AccountRef("slack", TEAM, user) for user in expected)
    source = SlackMemberSource(rig.workspaces, UserDirectory(rig.workspaces, rig.app.store))
    reports = source.fetch_member_statuses(MemberSyncRequest(ChannelRef("slack", TEAM, CHANNEL), (), accounts))
    statuses = [info.member_status async for _, info in reports if info.member_status]
    assert {status.account.user: status.is_present for status in statuses} == expected
