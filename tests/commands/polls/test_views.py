"""Poll cards and results, compared with the expected views."""

from __future__ import annotations

from typing import Any

import pytest

from bot.addresses import ChannelRef
from bot.contracts.interactions import Reply
from bot.delivery_failures import DeliveryFailure
from bot.framework.delivery_status import add_undelivered_notes
from bot.ports.queues import PendingDelivery
from tests.support.chat.expected_views import assert_matches_view, render_notation
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.poll_group import send_batch
from tests.support.scenarios.twelve_members import DRAFT, VENUES, click_vote_buttons

OPEN_PLACEHOLDERS: dict[str, Any] = {"closes": "Tue 8 Dec, 09:00", "m": 12, "name": "ana", "id": "P-1"}
PROPOSAL = "Adopt the draft on rural access?"
QUORUM_NOTICE = {"members voted.": "voted. The quorum is 3."}
"""The change to a card that has not yet reached the quorum of three for a week-long poll."""


async def test_yes_no_card_matches_expected_view(world: World, twelve_members: list[Actor]) -> None:
    people = twelve_members
    await people[0].send(f'/poll "{DRAFT}"')
    await click_vote_buttons(people, *["Yes"] * 7)
    assert_matches_view("poll-yesno", world.get_message("P-1"), question=DRAFT, n=7, **OPEN_PLACEHOLDERS)


async def test_reply_says_when_the_card_is_not_yet_delivered(world: World, twelve_members: list[Actor]) -> None:
    people = twelve_members
    await people[0].send(f'/poll "{DRAFT}"')
    assert isinstance(world.last_response, Reply)
    pending = PendingDelivery(ChannelRef("slack", "T1", "wsis"), world.now, DeliveryFailure.NO_ACCESS)
    shown = add_undelivered_notes(
        world.last_response, [pending], (), world.now, world.app.store.capabilities, none_posted=True
    )
    assert_matches_view("waits", shown, question=DRAFT)


async def test_balanced_card_names_the_missing_stakeholder_groups(world: World, twelve_members: list[Actor]) -> None:
    people = twelve_members
    await people[0].send("/charter propose balanced")
    await people[0].send(f'/poll "{DRAFT}"')
    await click_vote_buttons(people, *["Yes"] * 6)
    assert_matches_view(
        "poll-balanced",
        world.get_message("P-1"),
        question=DRAFT,
        n=6,
        **OPEN_PLACEHOLDERS,
    )


async def test_single_choice_card_matches_expected_view(world: World, twelve_members: list[Actor]) -> None:
    people = twelve_members
    await people[0].send(f'/poll "Where do we meet?" options:"{VENUES}" binding:yes')
    await click_vote_buttons(people, "Nairobi", "Nairobi", "Lima")
    assert_matches_view("poll-one", world.get_message("P-1"), n=3, **OPEN_PLACEHOLDERS)


@pytest.mark.parametrize(
    ("surface", "question", "options", "method"),
    [
        ("poll-several", "Which days suit you?", "Monday, Tuesday, Thursday", "approval"),
        ("poll-ranked", "Where do we meet?", VENUES, "ranked"),
        ("poll-score", "Which topic comes first?", "Rural access, Prices, Spectrum", "score"),
    ],
)
async def test_cards_of_methods_with_a_ballot_form_match_expected_views(
    world: World, twelve_members: list[Actor], surface: str, question: str, options: str, method: str
) -> None:
    people = twelve_members
    await people[0].send(f'/poll "{question}" options:"{options}" method:{method} binding:yes')
    for voter in people[:3]:
        await voter.send("/vote P-1 abstain")
    assert_matches_view(surface, world.get_message("P-1"), n=3, **OPEN_PLACEHOLDERS)


async def test_availability_card_matches_expected_view(world: World, twelve_members: list[Actor]) -> None:
    people = twelve_members
    times = "9 dec 13:00 | 10 dec 7:00 | 10 dec 19:00"
    await people[0].send(f'/poll "When do we talk about the budget?" options:"{times}" method:availability')
    assert_matches_view("poll-times", world.get_message("P-1"), n=0, **OPEN_PLACEHOLDERS)


async def test_secret_card_matches_expected_view(world: World, twelve_members: list[Actor]) -> None:
    people = twelve_members
    await people[0].send('/poll "Who facilitates until summer?" options:"Ben, Fay" votes:secret binding:yes')
    assert_matches_view("poll-secret", world.get_message("P-1"), n=0, replacements=QUORUM_NOTICE, **OPEN_PLACEHOLDERS)


async def test_consent_card_shows_an_objection(world: World, twelve_members: list[Actor]) -> None:
    people = twelve_members
    await people[0].send("/charter propose consent")
    await people[0].send(f'/poll "{PROPOSAL}"')
    await people[6].send('/objection raise P-1 "The chapter on prices is missing."')
    reason = "The chapter on prices is missing."
    assert_matches_view(
        "poll-consent",
        world.get_message("P-1"),
        proposal=PROPOSAL,
        who="chloé",
        reason=reason,
        n=1,
        **OPEN_PLACEHOLDERS,
    )


async def test_consensus_call_card_matches_expected_view(world: World, twelve_members: list[Actor]) -> None:
    people = twelve_members
    await people[0].send("/charter propose consent")
    await people[0].send(f'/call "{PROPOSAL}"')
    assert "No one has agreed yet." in " ".join(render_notation(world.get_message("P-1")))
    await click_vote_buttons(people[1:], "Agree")
    assert_matches_view("poll-call", world.get_message("P-1"), proposal=PROPOSAL, **OPEN_PLACEHOLDERS)


async def test_scheduled_poll_has_no_card_until_it_opens(world: World, twelve_members: list[Actor]) -> None:
    people = twelve_members
    response = await people[0].send(f'/poll "{DRAFT}" opens:thursday')
    assert not response.posts
    later = await world.advance(days=3)
    assert DRAFT in later.get_post()


CLOSED_PLACEHOLDERS: dict[str, Any] = {"question": DRAFT, "closed": "Tue 8 Dec", "id": "P-1"}


async def test_passed_card_matches_expected_view(world: World, twelve_members: list[Actor]) -> None:
    people = twelve_members
    await people[0].send(f'/poll "{DRAFT}"')
    await click_vote_buttons(people, *["Yes"] * 7, "No", "No", "Abstain")
    response = await world.advance(days=7)
    assert_matches_view("poll-passed", world.get_message("10 of 12"), **CLOSED_PLACEHOLDERS)
    assert response.get_post() == f"{DRAFT}\n✓ Passed, 7 to 2. Youth did not vote. Its 2 members were notified."


async def test_failed_result_post_matches_expected_view(world: World, twelve_members: list[Actor]) -> None:
    people = twelve_members
    await people[0].send("/charter propose balanced")
    await people[0].send(f'/poll "{DRAFT}"')
    await click_vote_buttons(people, *["Yes"] * 4, "Yes", "Abstain", "No", "No")
    await world.advance(days=10)
    assert_matches_view("result-reply-failed", world.get_message("Rejected:"), question=DRAFT)


async def test_tie_offers_a_tiebreak_or_a_new_poll(world: World, twelve_members: list[Actor]) -> None:
    people = twelve_members
    await people[0].send('/poll "Where do we meet?" Nairobi, Geneva binding:yes')
    await click_vote_buttons(people, *["Nairobi"] * 5, *["Geneva"] * 5)
    await world.advance(days=7)
    assert_matches_view("result-reply-tie", world.get_message("Tie."), question="Where do we meet?")
    assert "Repeat poll" in (await people[1].send("/poll P-1")).text, "every member can post polls here"
    await people[0].send("/poll P-1")
    assert "such as a future lottery" in " ".join((await people[0].click("Break tie", expect="prompt")).text.split())


async def test_failed_card_names_the_stakeholder_group_without_a_majority(
    world: World, twelve_members: list[Actor]
) -> None:
    people = twelve_members
    await people[0].send("/charter propose balanced")
    await people[0].send(f'/poll "{DRAFT}"')
    await click_vote_buttons(people, *["Yes"] * 5, "Abstain", "No", "No")
    await world.advance(days=10)
    assert_matches_view("poll-failed", world.get_message("8 of 12"), **CLOSED_PLACEHOLDERS)


async def test_blocked_card_matches_expected_view(world: World, twelve_members: list[Actor]) -> None:
    people = twelve_members
    await people[0].send("/charter propose consent")
    await people[0].send(f'/poll "{PROPOSAL}"')
    await click_vote_buttons(people, *["Agree"] * 6)
    reason = "The chapter on prices is missing."
    await people[6].send(f'/objection raise P-1 "{reason}"')
    await click_vote_buttons(people[7:], *["Agree"] * 3)
    await world.advance(days=7)
    values: dict[str, Any] = {
        "proposal": PROPOSAL,
        "who": "chloé",
        "reason": reason,
        "closed": "Tue 8 Dec",
        "id": "P-1",
    }
    assert_matches_view("poll-blocked", world.get_message("10 of 12"), **values)


async def test_card_without_a_quorum_matches_expected_view(world: World, twelve_members: list[Actor]) -> None:
    people = twelve_members
    await people[0].send(f'/poll "{DRAFT}" quorum:1/2')
    await click_vote_buttons(people, "Yes", "Yes")
    await world.advance(days=7)
    assert_matches_view("poll-noquorum", world.get_message("P-1"), **CLOSED_PLACEHOLDERS)


async def test_short_poll_with_few_votes_is_shown_as_non_binding(world: World, twelve_members: list[Actor]) -> None:
    people = twelve_members
    await people[0].send(f'/poll "{DRAFT}" closes:"in 2 days"')
    assert_matches_view(
        "posted-soon", world.last_response, question=DRAFT, closes="Thu 3 Dec, 09:00", until="Fri 4 Dec"
    )
    await click_vote_buttons(people, "Yes", "Yes", "No")
    await world.advance(days=2)
    assert_matches_view("poll-advice", world.get_message("3 of 12"), **{**CLOSED_PLACEHOLDERS, "closed": "Thu 3 Dec"})


async def test_canceled_card_matches_expected_view(world: World, twelve_members: list[Actor]) -> None:
    people = twelve_members
    await people[0].send(f'/poll "{DRAFT}"')
    reason = "The board meets later. We ask again in January."
    await people[0].send(f'/poll cancel P-1 "{reason}"')
    values: dict[str, Any] = {
        "question": DRAFT,
        "name": "ana",
        "closed": "Tue 1 Dec",
        "id": "P-1",
    }
    assert_matches_view("poll-cancelled", world.get_message("P-1"), reason=reason, **values)
    assert reason in (await people[1].send("/poll P-1")).text


async def test_new_poll_form_and_reply_match_expected_views(world: World, twelve_members: list[Actor]) -> None:
    people = twelve_members
    assert_matches_view("new-poll", await people[0].open_form("/poll"))
    await people[0].send(f'/poll "{DRAFT}" quorum:1/2')
    assert_matches_view("posted", world.last_response, question=DRAFT, m=12, closes="Tue 8 Dec, 09:00")


async def test_polls_that_close_together_share_a_result_post(world: World, twelve_members: list[Actor]) -> None:
    people = twelve_members
    for number, question in enumerate(("Tea?", "Coffee?"), 1):
        await people[0].send(f'/poll "{question}" closes:friday')
        await click_vote_buttons(people, "Yes", "Yes", "Yes", on=f"P-{number}")
    await people[0].send('/poll "Cake?" closes:saturday')
    posts = (await world.advance(days=4)).posts
    result = "✓ Passed, 3 to 0. Private sector, civil society and youth did not vote. Their 9 members were notified."
    assert [post for post in posts if post.startswith("Tea?")] == [f"Tea?\n{result}\nCoffee?\n{result}"]


async def test_undo_deletes_the_card(world: World, twelve_members: list[Actor]) -> None:
    people = twelve_members
    await people[0].send(f'/poll "{DRAFT}"')
    await people[0].click("Undo")
    with pytest.raises(AssertionError):
        world.get_message("P-1")


async def test_results_of_many_polls_are_batched_into_few_posts(world: World) -> None:
    ana, *_ = await create_group(world)
    await send_batch(world, ((ana, f'/poll "Tea {number}?" friday') for number in range(32)))
    *_, full, rest = (await world.advance(days=4)).posts
    assert [post.count("\nNo result.") for post in (full, rest)] == [30, 2]
