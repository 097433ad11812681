"""Tests of commands that are typed in the app's Messages tab."""

import pytest

from tests.adapters.slack.fake_server import FakeSlack, Json
from tests.adapters.slack.harness import SlackRig
from tests.adapters.slack.users import SlackUser, add_slack_user


@pytest.fixture
async def ana(slack: FakeSlack, rig: SlackRig) -> SlackUser:
    ana = add_slack_user(slack, rig.deliver, "ana")
    await ana.run_command('group create "Tea"')
    await ana.run_command("join government")
    await ana.run_command('poll "Adopt the draft?"')
    return ana


def make_message_event(user: SlackUser, text: str, **fields: str) -> Json:
    defaults = {"channel": f"D{user.id}", "channel_type": "im", "ts": "1796115600.9"}
    return user.make_event_payload(type="message", text=text, **defaults | fields)


async def test_message_runs_as_a_command(ana: SlackUser) -> None:
    reply = await ana.send_for_reply("events_api", make_message_event(ana, "vote P-1 yes"))
    assert "You voted" in reply.text
    assert reply.channel == f"D{ana.id}"


async def test_slash_command_works_in_the_tab(ana: SlackUser) -> None:
    assert "You voted" in (await ana.run_command("vote P-1 yes", f"D{ana.id}")).text


@pytest.mark.parametrize(
    "fields", [{"bot_id": "B0CONVENOR"}, {"subtype": "message_changed"}, {"channel_type": "channel"}]
)
async def test_other_messages_are_ignored(rig: SlackRig, ana: SlackUser, fields: dict[str, str]) -> None:
    before = len(ana.list_private_messages())
    await ana.send_payload("events_api", make_message_event(ana, "vote P-1 yes", **fields))
    await rig.listeners.close()
    assert len(ana.list_private_messages()) == before
