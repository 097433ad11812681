"""Tests that the bot uses its permissions in Slack only for people who have them too."""

from datetime import timedelta

import pytest

from bot.system import VirtualClock
from commands.common.delivery import mentions
from tests.adapters.slack.fake_server import FakeSlack, InjectedFault
from tests.adapters.slack.harness import SlackRig
from tests.adapters.slack.users import SlackUser, add_slack_user, set_user_group

CHAIRS = "<!subteam^S0CHAIRS|@chairs>"
ROTATE = f'rotation create role:host every:"every monday" starts:today platform_role:{CHAIRS}'
OTHER_CHANNEL = "C0OTHER"


@pytest.fixture
async def ana(slack: FakeSlack, rig: SlackRig) -> SlackUser:
    """An administrator who coordinates the Board. Cho alone is in @chairs."""
    slack.granted_scopes |= {"usergroups:write", "channels:read"}
    set_user_group(slack, "chairs", add_slack_user(slack, rig.deliver, "cho"))
    ana = add_slack_user(slack, rig.deliver, "ana", is_admin=True)
    await ana.run_command("group create Board rules:majority stakeholders:none")
    return ana


async def advance(rig: SlackRig, **duration: float) -> None:
    assert isinstance(rig.app.clock, VirtualClock)
    rig.app.clock.advance(timedelta(**duration))
    await rig.run_pending()


async def list_chairs(rig: SlackRig) -> list[str]:
    await advance(rig, minutes=10)
    return sorted(rig.slack.user_groups["S0CHAIRS"]["users"])


@pytest.mark.parametrize("profile", [{}, {"is_admin": True, "team_id": "T0PARTNER"}], ids=["member", "partner's admin"])
async def test_only_an_administrator_rotates_a_user_group(
    rig: SlackRig, ana: SlackUser, profile: dict[str, object]
) -> None:
    mal = add_slack_user(rig.slack, rig.deliver, "mal", **profile)
    await mal.run_command("group create Other rules:majority stakeholders:none", OTHER_CHANNEL)
    assert "that you may assign @chairs" in (await mal.run_command(ROTATE, OTHER_CHANNEL)).block_text
    assert await list_chairs(rig) == ["U0CHO"]


async def test_rotation_waits_until_the_workspace_lets_apps_edit_user_groups(rig: SlackRig, ana: SlackUser) -> None:
    rig.slack.everyone_may_edit_user_groups = False
    await ana.run_command(ROTATE)
    assert await list_chairs(rig) == ["U0CHO"]
    inbox = (await ana.run_command("inbox")).block_text
    assert "let everyone edit user groups" in inbox
    assert "usergroups:write" not in inbox

    for _ in range(14):
        await advance(rig, minutes=10)
    rig.slack.everyone_may_edit_user_groups = True
    await advance(rig, hours=1)
    assert "U0ANA" in await list_chairs(rig)


async def test_user_group_that_gives_an_office_cannot_rotate(rig: SlackRig, ana: SlackUser) -> None:
    await ana.run_command(f"member role {CHAIRS} coordinator")
    await ana.run_command("group create Other rules:majority stakeholders:none", OTHER_CHANNEL)
    assert "a rotation cannot assign it" in (await ana.run_command(ROTATE, OTHER_CHANNEL)).block_text
    assert await list_chairs(rig) == ["U0CHO"]


async def test_rotated_user_group_is_never_mapped(rig: SlackRig, ana: SlackUser) -> None:
    await ana.run_command("group create Other rules:majority stakeholders:none", OTHER_CHANNEL)
    for change in (ROTATE, "rotation edit R-1 platform_role:none"):
        await ana.run_command(change, OTHER_CHANNEL)
        for line in (f"member role {CHAIRS} coordinator", f"member add {CHAIRS}"):
            assert "handed out by a rotation" in (await ana.run_command(line)).block_text
    refusal = await ana.run_command(f"group create Third stakeholders:{CHAIRS}", "C0THIRD")
    assert "handed out by a rotation" in refusal.block_text
    assert "Cho" not in (await ana.run_command("member list")).block_text


@pytest.mark.parametrize("is_response_lost", [False, True])
async def test_rotation_removes_only_those_whom_it_added(rig: SlackRig, ana: SlackUser, is_response_lost: bool) -> None:
    if is_response_lost:
        rig.slack.faults["usergroups.users.update"].append(InjectedFault(500, takes_effect=True))
    add_slack_user(rig.slack, rig.deliver, "fay", team_id="T0PARTNER")
    await ana.run_command("member add <@U0CHO> <@U0FAY>")
    await ana.run_command(f"{ROTATE} holders:3")
    await rig.run_pending()
    assert await list_chairs(rig) == ["U0ANA", "U0CHO"]
    await ana.run_command("rotation edit R-1 platform_role:none")
    assert await list_chairs(rig) == ["U0CHO"]


async def test_other_coordinator_cannot_choose_who_gets_the_user_group(rig: SlackRig, ana: SlackUser) -> None:
    mal = add_slack_user(rig.slack, rig.deliver, "mal")
    await ana.run_command("member add <@U0MAL> role:coordinator")
    await ana.run_command(f"{ROTATE} pool:me")
    edit = "rotation edit R-1 pool:<@U0MAL>"
    assert "you must be allowed to assign it" in (await mal.run_command(edit)).block_text
    assert "that you may assign" in (await mal.run_command(f"{edit} platform_role:{CHAIRS}")).block_text
    assert (
        "Only the rotation’s participants"
        in (await mal.run_command("rotation assign T-1 <@U0MAL> reason:Mine")).block_text
    )
    assert await list_chairs(rig) == ["U0ANA", "U0CHO"]
    assert "Mal" in (await ana.run_command(f"{edit} platform_role:{CHAIRS}")).block_text


@pytest.mark.parametrize("channel", ["C0SECRET", "&S0CHAIRS"])
async def test_group_is_not_created_where_its_founder_cannot_post(rig: SlackRig, ana: SlackUser, channel: str) -> None:
    mal = add_slack_user(rig.slack, rig.deliver, "mal")
    rig.slack.private_channels.add("C0SECRET")
    rig.slack.non_members.add(("C0SECRET", mal.id))
    view = await mal.click_for_modal("Create a group", await mal.open_home_as_message())
    assert "that you can post" in str(await mal.submit_for_ack(view, {"channel": channel, "name": "Spam"}))
    await mal.run_command(f"group create Spam rules:majority stakeholders:none channel:{channel}", f"D{mal.id}")
    await rig.run_pending()
    assert "Spam" not in str(rig.slack.list_calls("chat.postMessage"))


@pytest.mark.parametrize("mention", ["<!here>", "<!channel>"])
async def test_reminder_alerts_the_channel_only_for_an_administrator(
    rig: SlackRig, ana: SlackUser, mention: str
) -> None:
    mal = add_slack_user(rig.slack, rig.deliver, "mal")
    await ana.run_command("member add <@U0MAL> role:coordinator")
    await ana.run_command("group channel add group:Board", OTHER_CHANNEL)
    for text in ("freeze", "edited", "snoozed"):
        assert "It will alert everyone" in (await ana.run_command(f"remind {mention} in 1 hour to {text}")).block_text
    for line in (
        f"remind {mention} in 1 hour to spam",
        "reminder edit N-2 text:spam",
        'reminder snooze N-3 "in 2 hours"',
    ):
        assert "will not alert anyone" in (await mal.run_command(line)).block_text
    await advance(rig, hours=4)
    (alert,) = (message for message in rig.slack.messages if mention in message.block_text)
    assert (alert.channel, "freeze" in alert.block_text, "spam" in alert.block_text) == ("C0TEA", True, False)


@pytest.mark.parametrize("is_guest", [False, True])
async def test_user_group_is_mentioned_only_if_whoever_linked_it_could(
    rig: SlackRig, monkeypatch: pytest.MonkeyPatch, is_guest: bool
) -> None:
    monkeypatch.setattr(mentions, "MAX_MENTIONS", 1)
    chairs = [add_slack_user(rig.slack, rig.deliver, name) for name in ("ben", "cho")]
    set_user_group(rig.slack, "chairs", *chairs)
    mal = add_slack_user(rig.slack, rig.deliver, "mal", is_restricted=is_guest)
    await mal.run_command(f"group create Board stakeholders:{CHAIRS}")
    for chair in chairs:
        await chair.run_command("settings messages:channel")
    await mal.run_command('poll open "Adopt?"')
    for _ in range(3):
        await advance(rig, hours=12)
    is_mentioned = "<!subteam^S0CHAIRS>" in str(rig.slack.list_calls("chat.postMessage"))
    assert is_mentioned is not is_guest


@pytest.mark.parametrize("meanwhile", ["show", "edit R-1 pool:<@U0MAL>", "assign T-1 <@U0MAL> reason:Mine"])
async def test_undo_returns_the_user_group_only_to_the_same_people(
    rig: SlackRig, ana: SlackUser, meanwhile: str
) -> None:
    mal = add_slack_user(rig.slack, rig.deliver, "mal")
    await ana.run_command("member add <@U0MAL> role:coordinator")
    await ana.run_command(f"{ROTATE} pool:me")
    await mal.run_command("rotation edit R-1 platform_role:none")
    await ana.run_command(f"rotation {meanwhile}")
    reply = await mal.run_command("undo confirmed:yes")
    assert ("Undone" in reply.block_text) == (meanwhile == "show")
