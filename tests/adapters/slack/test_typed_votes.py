"""Tests of typed votes that have to wait for a question, although no draft may hold their choice."""

import pytest

from tests.adapters.slack.fake_server import FakeSlack, Json
from tests.adapters.slack.harness import SlackRig
from tests.adapters.slack.users import SlackUser, add_slack_user

COFFEE = "C0COFFEE"


@pytest.fixture
async def ana(slack: FakeSlack, rig: SlackRig) -> SlackUser:
    """A member of Tea and of Coffee, each of which has an open poll."""
    ana = add_slack_user(slack, rig.deliver, "ana")
    await ana.run_command('group create "Tea" zone:UTC stakeholders:none rules:majority')
    await ana.run_command('group create "Coffee" zone:UTC stakeholders:none rules:majority', COFFEE)
    await ana.run_command('poll open "Lunch?" options:"Rome|Oslo"')
    await ana.run_command('poll open "Dinner?" options:"Rome|Oslo"', COFFEE)
    return ana


def get_initial_texts(form: Json) -> dict[str, str | None]:
    return {each["block_id"]: each["element"].get("initial_value") for each in form["blocks"] if "element" in each}


async def test_title_survives_the_question_for_the_group(ana: SlackUser) -> None:
    which_group = await ana.run_command('vote "Lunch?" Rome', f"D{ana.id}")

    assert "does not belong to this group" in (await ana.click_button("Coffee", which_group)).text
    assert "You voted *Rome*" in (await ana.click_button("Tea", which_group)).block_text


async def test_title_of_two_groups_is_asked_for_again(ana: SlackUser) -> None:
    await ana.run_command('poll open "Lunch?" options:"Rome|Oslo"', COFFEE)

    form = await ana.click_for_modal("Tea", await ana.run_command('vote "Lunch?" Rome', f"D{ana.id}"))

    assert get_initial_texts(form).items() >= {("poll", None), ("choice", "Rome")}


async def test_unknown_title_does_not_mean_the_open_poll(ana: SlackUser) -> None:
    form = await ana.click_for_modal("Tea", await ana.run_command('vote "Breakfast?" Rome', f"D{ana.id}"))

    assert get_initial_texts(form).items() >= {("poll", None), ("choice", "Rome")}


@pytest.mark.parametrize("choice", ["Rome", '"Rome"'])
async def test_reason_is_not_taken_for_a_title(ana: SlackUser, choice: str) -> None:
    review = await ana.click_button("Tea", await ana.run_command(f'vote {choice} "It is near"', f"D{ana.id}"))

    receipt = (await ana.click_button("Confirm", review)).block_text

    assert "You voted *Rome*" in receipt
    assert "It is near" in receipt


async def test_reason_after_a_mistyped_choice_is_kept(ana: SlackUser) -> None:
    reply = await ana.click_button("Tea", await ana.run_command('vote Roem "It is near"', f"D{ana.id}"))

    assert "It is near" in str(reply.blocks)


async def test_blank_title_in_a_channel_without_a_group_asks_for_the_group(ana: SlackUser) -> None:
    assert (await ana.run_command('vote " " Rome', "C0RANDOM")).block_text == "Which group do you mean?"


async def test_newcomer_ranks_in_secret_with_quotes(slack: FakeSlack, rig: SlackRig, ana: SlackUser) -> None:
    for name in ("ben", "cleo"):
        await add_slack_user(slack, rig.deliver, name).run_command("join")
    await ana.run_command('poll open "Where?" options:"Accra|Lima|Oslo" method:ranked votes:secret')
    dora = add_slack_user(slack, rig.deliver, "dora")

    receipt = await dora.click_button("Join", await dora.run_command('vote P-2 "Lima" "Oslo"'))

    assert "1. Lima 2. Oslo" in " ".join(receipt.block_text.split())


@pytest.mark.parametrize("poll", ["P-2", '"Where?"'])
async def test_second_choice_survives_the_question_for_the_group(ana: SlackUser, poll: str) -> None:
    await ana.run_command('poll open "Where?" options:"Accra|Lima|Oslo" method:ranked')

    receipt = await ana.click_button("Tea", await ana.run_command(f'vote {poll} "Lima" "Oslo"', "C0RANDOM"))

    assert "1. Lima 2. Oslo" in " ".join(receipt.block_text.split())


async def test_ranking_loses_no_choice_to_the_question_for_the_group(ana: SlackUser) -> None:
    await ana.run_command('poll open "Where?" options:"Accra|Lima|Oslo" method:ranked')
    which_group = await ana.run_command('vote "Where?" "Lima" "Oslo" "Accra"', "C0RANDOM")

    assert "1. Lima 2. Oslo 3. Accra" in " ".join((await ana.click_button("Tea", which_group)).block_text.split())
