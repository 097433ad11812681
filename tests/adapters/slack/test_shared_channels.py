"""Tests that a shared channel has one group, and that a user is the same member from either workspace."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path
from typing import override

import pytest
from slack_bolt.async_app import AsyncBoltRequest
from slack_bolt.authorization.async_authorize import AsyncInstallationStoreAuthorize
from slack_sdk.oauth.installation_store import Bot, FileInstallationStore

from adapters.slack.gateway import SlackGateway
from adapters.slack.rate_limit import RateLimiter
from adapters.slack.workspaces import Installation, WorkspaceRegistry, silent_logger
from bot.app.bootstrap import build_app
from tests.adapters.slack.fake_server import BOT_TOKEN, TEAM, FakeMessage, FakeSlack, Json
from tests.adapters.slack.harness import SlackRig, attach_rig
from tests.adapters.slack.users import SlackUser, add_slack_user

PARTNER = "T0PARTNER"


class ExternalUser(SlackUser):
    """A user from the other workspace, whose payloads carry that workspace's id."""

    @property
    @override
    def _user_object(self) -> Json:
        return super()._user_object | {"team_id": PARTNER}

    @override
    def _make_base_payload(self, channel: str = "") -> Json:
        return super()._make_base_payload(channel) | {
            "team": {"id": PARTNER, "domain": "partner"},
            "user": self._user_object,
        }

    @override
    def make_command_payload(self, text: str, channel: str = "C0TEA", command: str = "/wg") -> Json:
        return super().make_command_payload(text, channel, command) | {"team_id": PARTNER}

    @override
    def _make_action_payload(self, message: FakeMessage, action: Json) -> Json:
        payload = super()._make_action_payload(message, action)
        return payload | {"message": payload["message"] | {"team": TEAM}} if "message" in payload else payload


@asynccontextmanager
async def open_rig_for_teams(slack: FakeSlack, pooled_database_url: str, *teams: str) -> AsyncIterator[SlackRig]:
    async def find(team: str) -> Installation | None:
        return Installation(team, BOT_TOKEN, "U0CONVENOR", "B0CONVENOR") if team in teams else None

    workspaces = WorkspaceRegistry(f"{slack.address}/api", None, find)
    app = build_app(pooled_database_url, {"slack": SlackGateway(workspaces, RateLimiter(0.0))}, all_modules=True)
    async with attach_rig(slack, workspaces, app) as rig:
        yield rig
    await app.close()
    await workspaces.close()


@pytest.mark.parametrize("teams", [(TEAM,), (TEAM, PARTNER)])
async def test_external_user_joins_as_one_member(
    slack: FakeSlack, pooled_database_url: str, teams: tuple[str, ...]
) -> None:
    async with open_rig_for_teams(slack, pooled_database_url, *teams) as rig:
        ana, fay = add_slack_user(slack, rig.deliver, "ana"), add_slack_user(slack, rig.deliver, "fay")
        fay = ExternalUser(slack, rig.deliver, fay.id, fay.name)
        slack.users[fay.id] |= {"team_id": PARTNER, "is_stranger": True}
        created = await ana.run_command("group create Tea rules:majority stakeholders:none")
        prompt = await fay.click_button("Add people", created)
        assert "Only members can do this. Join Tea to continue." in prompt.block_text
        assert "member of Tea." in (await fay.click_button("Join", prompt)).block_text
        if PARTNER not in teams:
            return
        # With the app in their own workspace too, they see the same group and membership.
        assert "You are already a member." in (await fay.run_command("join")).block_text
        assert "This channel is already used by Tea." in (await fay.run_command('group create "Coffee"')).block_text


async def test_bolts_own_authorization_would_refuse_an_external_voter(rig: SlackRig, tmp_path: Path) -> None:
    """If this fails after an upgrade, Bolt may be able to replace `adapters/slack/authorize.py`."""
    store = FileInstallationStore(base_dir=str(tmp_path))
    store.save_bot(Bot(team_id=TEAM, bot_token=BOT_TOKEN, bot_id="B0", bot_user_id="U0", installed_at=0.0))
    authorize = AsyncInstallationStoreAuthorize(logger=silent_logger, installation_store=store, bot_only=True)
    card = FakeMessage("C0TEA", "1.1", "Green tea?", [])
    for user_type, is_refused in ((SlackUser, False), (ExternalUser, True)):
        click = user_type(rig.slack, rig.deliver, "U0FAY", "fay")._make_action_payload(card, {})
        context = AsyncBoltRequest(body=click, mode="socket_mode").context
        context["client"] = rig.workspaces.make_client(None)
        result = await authorize(context=context, enterprise_id=None, team_id=context.team_id, user_id=context.user_id)
        assert bool(result) is not is_refused
