"""Tests for modal validation, shortcuts, the Home tab and fallbacks when Slack rejects a reply."""

import logging
import re

import pytest

from tests.adapters.slack.fake_server import FakeMessage, FakeSlack, InjectedFault
from tests.adapters.slack.harness import SlackRig
from tests.adapters.slack.test_end_to_end import list_posts, set_up_channel
from tests.adapters.slack.users import SlackUser, add_slack_user, make_picker_value


@pytest.fixture
async def ben(slack: FakeSlack, rig: SlackRig) -> SlackUser:
    """Ben, who shares a group with Ana."""
    ben = add_slack_user(slack, rig.deliver, "ben")
    await set_up_channel(add_slack_user(slack, rig.deliver, "ana"), ben)
    return ben


@pytest.fixture
def ana(slack: FakeSlack, ben: SlackUser) -> SlackUser:
    return add_slack_user(slack, ben.deliver, "ana")


async def test_validation_errors_keep_the_modal_open(ana: SlackUser) -> None:
    view = await ana.open_modal("poll open closes:yesterday")
    missing = await ana.submit_for_ack(view, {"question": "  ", "closes": make_picker_value(2)})
    assert missing["response_action"] == "errors"
    assert set(missing["errors"]) == {"question"}
    invalid = await ana.submit_for_ack(view, {"question": "Tea?"})
    assert "is in the past" in invalid["errors"]["closes"]
    assert "poll posted" in (await ana.submit_modal(view, {"question": "Tea?", "closes": make_picker_value(2)})).text


async def test_expired_trigger_offers_a_button_to_reopen(ana: SlackUser, caplog: pytest.LogCaptureFixture) -> None:
    reply = await ana.send_for_reply("slash_commands", ana.make_command_payload("poll open") | {"trigger_id": "stale"})
    assert reply.text == "The form took too long to open. Please try again."
    assert list_logged_errors(caplog) == [], "an expired trigger is not logged as an error"
    view = await ana.click_for_modal("Open form", reply)
    assert "poll posted" in (await ana.submit_modal(view, {"question": "Late?"})).text


@pytest.mark.logs_errors("slack_refused")
async def test_unexpected_rejection_has_the_same_reference_in_log_and_reply(
    slack: FakeSlack, ana: SlackUser, caplog: pytest.LogCaptureFixture
) -> None:
    slack.faults["views.update"].append(InjectedFault(error="view_too_large"))
    reply = await ana.run_command("poll open")
    (reference,) = re.findall(r"^Something went wrong\. .* Reference: (\w+)$", reply.text)
    assert list_logged_errors(caplog) == [f"Slack refuses views_update: view_too_large, reference {reference}"]
    view = await ana.click_for_modal("Open form", reply)
    assert "poll posted" in (await ana.submit_modal(view, {"question": "Again?"})).text


@pytest.mark.logs_errors("slack_refused")
async def test_rejected_reply_is_replaced_by_an_error_notice(
    slack: FakeSlack, ana: SlackUser, caplog: pytest.LogCaptureFixture
) -> None:
    for method in ("chat.postEphemeral", "chat.postMessage"):
        slack.faults[method].append(InjectedFault(error="invalid_blocks"))
    await ana.send_payload(
        "events_api", ana.make_event_payload(type="app_mention", text="help", channel="C0TEA", ts="1")
    )
    (reply,) = await slack.wait_until(
        lambda: [message for message in ana.list_private_messages() if "went wrong" in message.text]
    )
    assert (
        "Something went wrong and the reply cannot be shown. Your request may still have been completed. Reference: "
    ) in reply.text
    assert (
        list_logged_errors(caplog)[-1] == f"Slack refuses chat_postMessage: invalid_blocks, reference {reply.text[-6:]}"
    )


def list_logged_errors(caplog: pytest.LogCaptureFixture) -> list[str]:
    return [record.getMessage() for record in caplog.records if record.levelno >= logging.ERROR]


async def test_user_select_adds_a_member_and_is_required(slack: FakeSlack, ana: SlackUser) -> None:
    gita = add_slack_user(slack, ana.deliver, "gita")
    view = await ana.open_modal("member add")
    added = await ana.submit_modal(view, {"who": gita.id, "stakeholder": "government"})
    assert "Added: Gita (government)" in added.text
    ack = await ana.submit_for_ack(await ana.open_modal("member add"), {"stakeholder": "government"})
    assert set(ack["errors"]) == {"who"}


async def test_shortcut_opens_a_form(slack: FakeSlack, rig: SlackRig, ana: SlackUser) -> None:
    view = await ana.use_shortcut("poll open")
    assert "poll posted" in (await ana.submit_modal(view, {"question": "From the menu?"})).text
    # A user with several groups is first asked to choose one.
    await ana.run_command('group create "Coffee"', "C0COFFEE")
    view = await ana.use_shortcut("poll open")
    (group_menu,) = [block["element"] for block in view["blocks"] if block["type"] == "input"]
    assert [option["value"] for option in group_menu["options"]] == ["Coffee", "Tea"]
    ack = await ana.submit_for_ack(view, {"group": "Coffee"})
    assert ack["response_action"] == "update"
    await ana.submit_modal({**ack["view"], "id": view["id"], "hash": "h"}, {"question": "Black?"})
    await rig.run_pending()
    assert list_posts(slack, "Black?", "C0COFFEE"), "a card in the other channel"
    # A user without a group is told what to do.
    zoe = add_slack_user(slack, ana.deliver, "zoe")
    reply = await zoe.send_for_reply("interactive", zoe.make_shortcut_payload("poll open"))
    assert "You are not a member of any group yet." in reply.text


async def test_group_can_be_created_from_the_home_tab(slack: FakeSlack, rig: SlackRig, ana: SlackUser) -> None:
    zoe = add_slack_user(slack, ana.deliver, "zoe")
    slack.granted_scopes.add("channels:read")
    view = await zoe.click_for_modal("Create a group", await zoe.open_home_as_message())
    taken = await zoe.submit_for_ack(view, {"channel": "C0TEA", "name": "Coffee"})
    assert "This channel is already used by Tea." in str(taken)
    ready = await zoe.submit_for_ack(view, {"channel": "C0COFFEE", "name": "Coffee"})
    assert "*Coffee* is ready" in str(ready["view"])
    await rig.run_pending()
    assert any(
        message.channel == "C0COFFEE" and "Coffee uses this channel to make decisions" in message.block_text
        for message in slack.messages
    )


async def test_home_tab_buttons_work(slack: FakeSlack, ana: SlackUser, ben: SlackUser) -> None:
    await ana.run_command('poll open "Tea?"')
    ballot = await ben.click_button("Read and vote", await ben.open_home_as_message())
    assert "You voted *Yes*." in (await ben.click_button("Yes", ballot)).block_text
    await slack.wait_until(lambda: slack.home_tabs.get(ben.id), "the refreshed Home tab")


async def test_overflow_menu_of_a_card_runs_its_entries(slack: FakeSlack, rig: SlackRig, ana: SlackUser) -> None:
    await ana.run_command('poll open "Tea?"')
    await rig.run_pending()
    (card,) = list_posts(slack, "P-1")
    assert "Passes with" in str(await ana.click_for_modal("Details", card))
    assert [entry["text"]["text"] for entry in card.buttons if entry["type"] == "overflow"] == [
        "Details",
        "View voters",
    ]


async def test_home_tab_introduces_the_app_to_new_users(slack: FakeSlack, ana: SlackUser) -> None:
    page = await add_slack_user(slack, ana.deliver, "zoe").open_home_as_message()
    assert page.block_text.startswith("Convenor helps working groups run polls, reach consensus and keep")
    assert page.buttons[0]["text"]["text"] == "Create a group"


async def test_table_requested_from_a_modal_is_sent_as_a_message(
    slack: FakeSlack, ana: SlackUser, ben: SlackUser
) -> None:
    def get_table_cells(message: FakeMessage) -> list[list[str]]:
        (rows,) = (block["rows"] for block in message.blocks if block["type"] == "table")
        assert message.visible_to == ana.id
        return [[cell["text"] for cell in row] for row in rows]

    await ana.run_command('poll open "Tea?"')
    for voter in (ana, ben):
        await voter.run_command("vote P-1 yes")
    await ana.run_command("poll close P-1")
    assert get_table_cells(await ana.run_command("poll show P-1 votes")) == [
        ["Member", "Vote"],
        ["Ben", "yes"],
        ["Ana", "yes"],
    ]
    assert get_table_cells(await ana.run_command("report show"))[0][0] == "Stakeholder group"
    modal = await ana.open_modal("poll show P-1")
    before = len(ana.list_private_messages())
    reply = await ana.click_button("View votes", FakeMessage(modal["id"], "", "", modal["blocks"]))
    assert reply.block_text.startswith("The table is shown in the channel as a message that only you can see.")
    (sent,) = await slack.wait_until(
        lambda: [message for message in ana.list_private_messages()[before:] if message.channel == "C0TEA"]
    )
    assert get_table_cells(sent)


async def test_rejected_table_is_sent_as_lines(slack: FakeSlack, ana: SlackUser, ben: SlackUser) -> None:
    await ana.run_command('poll "Tea?"')
    for voter in (ana, ben):
        await voter.run_command("vote P-1 yes")
    await ana.run_command("poll close P-1")
    slack.rejected_block_types = {"table"}
    for reply in (await ana.run_command("poll show P-1 votes"), await ana.mention_bot("poll show P-1 votes")):
        assert (reply.channel, reply.visible_to) == ("C0TEA", ana.id)
        assert re.search(r"Ben.*yes", reply.block_text)
