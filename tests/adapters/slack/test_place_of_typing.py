"""Commands that are typed to a colleague, or in a channel without a group."""

import pytest

from tests.adapters.slack.harness import SlackRig
from tests.adapters.slack.test_end_to_end import list_posts
from tests.adapters.slack.users import SlackUser, add_slack_user

COLLEAGUE = "D0COLLEAGUE"
NO_GROUP = "C0RANDOM"
DESTINATION = "This goes to Tea in #tea"


@pytest.fixture
async def ana(rig: SlackRig) -> SlackUser:
    ana = add_slack_user(rig.slack, rig.deliver, "ana")
    await ana.run_command("group create Tea")
    await ana.run_command('action add "Wash the cups" who:me')
    return ana


@pytest.mark.parametrize("group_count", [1, 2])
async def test_poll_typed_to_a_colleague_opens_its_form(rig: SlackRig, ana: SlackUser, group_count: int) -> None:
    line = 'poll "Should we replace Ben?"'
    if group_count == 1:
        view = await ana.open_modal(line, COLLEAGUE)
    else:
        await ana.run_command("group create Coffee", "C0COFFEE")
        view = await ana.click_for_modal("Tea", await ana.run_command(line, COLLEAGUE))
    await rig.run_pending()
    assert DESTINATION in str(view)
    assert not list_posts(rig.slack, "replace Ben")
    await ana.submit_modal(view, {})
    await rig.run_pending()
    assert list_posts(rig.slack, "replace Ben")


@pytest.mark.parametrize(
    ("line", "listing"),
    [('action add "Replace Ben" who:me', "tasks"), ('remind "Replace Ben" tomorrow to:group', "reminders")],
)
async def test_other_commands_for_the_group_ask_first(ana: SlackUser, line: str, listing: str) -> None:
    question = await ana.run_command(line, COLLEAGUE)
    assert DESTINATION in question.block_text
    assert "Replace Ben" not in (await ana.run_command(listing)).block_text
    await ana.click_button("Confirm", question)
    assert "Replace Ben" in (await ana.run_command(listing)).block_text


@pytest.mark.parametrize("channel", [COLLEAGUE, NO_GROUP])
async def test_personal_commands_run_at_once(ana: SlackUser, channel: str) -> None:
    added = await ana.run_command("remind me tomorrow to buy milk", channel)
    assert "buy milk" in (await ana.run_command("reminders", channel)).block_text
    await ana.click_button("Undo", added)
    assert "buy milk" not in (await ana.run_command("reminders", channel)).block_text
    assert "Wash the cups" in (await ana.run_command("tasks", channel)).block_text


async def test_objection_asks_first_and_a_plain_vote_does_not(rig: SlackRig, ana: SlackUser) -> None:
    await ana.run_command('poll open "Adopt?" method:consent')
    for line, channel, receipt in (
        ("vote P-1 agree", COLLEAGUE, "You voted"),
        ('vote P-1 agree "Good work"', NO_GROUP, "Good work"),
    ):
        assert receipt in (await ana.run_command(line, channel)).block_text
    question = await ana.run_command('vote P-1 object "Ben is useless"', COLLEAGUE)
    await rig.advance(minutes=5)
    assert not list_posts(rig.slack, "Ben is useless")
    assert DESTINATION in question.block_text
    await ana.click_button("Confirm", question)
    await rig.advance(minutes=5)
    assert list_posts(rig.slack, "Ben is useless")


async def test_reason_for_a_secret_vote_is_refused_instead_of_drafted(rig: SlackRig, ana: SlackUser) -> None:
    for name in ("ben", "cleo"):
        await add_slack_user(rig.slack, rig.deliver, name).run_command("join government")
    await ana.run_command('poll open "Adopt?" votes:secret')
    assert "could identify you" in (await ana.run_command('vote P-1 no "Too dear"', COLLEAGUE)).block_text


async def test_form_for_an_objections_reason_names_the_channel(ana: SlackUser) -> None:
    await ana.run_command('poll open "Adopt?" method:consent')
    refusal = await ana.run_command("vote P-1 object", COLLEAGUE)
    assert DESTINATION in str(await ana.click_for_modal("Edit", refusal))


@pytest.mark.parametrize(
    ("setup", "line"),
    [('remind "Agenda" tomorrow to:group', "reminder edit N-1"), ('poll "Adopt?"', "poll edit P-1")],
)
async def test_edit_without_values_opens_its_form_after_confirm(ana: SlackUser, setup: str, line: str) -> None:
    await ana.run_command(setup)
    view = await ana.click_for_modal("Confirm", await ana.run_command(line, COLLEAGUE))
    assert view["callback_id"] == "form"


async def test_confirmed_line_still_gets_the_questions_of_a_typed_one(ana: SlackUser) -> None:
    await ana.run_command('poll "Where?" options:"Lima | Oslo"')
    review = await ana.run_command('poll edit P-1 "10 dec 9:00"', COLLEAGUE)
    assert "looks like a date" in (await ana.click_button("Confirm", review)).block_text
