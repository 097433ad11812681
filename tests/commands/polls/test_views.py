"""Poll cards and results, compared with the approved views."""

import pytest
from syrupy.assertion import SnapshotAssertion

from bot.addresses import ChannelRef
from bot.contracts.interactions import Reply
from bot.delivery_failures import DeliveryFailure
from bot.framework.delivery_status import add_undelivered_notes
from bot.ports.queues import PendingDelivery
from tests.support.chat.notation import format_view, render_notation
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.poll_group import send_batch
from tests.support.scenarios.twelve_members import DRAFT, VENUES, click_vote_buttons

PROPOSAL = "Adopt the draft on rural access?"


async def test_yes_no_card_matches_approved_view(
    world: World, twelve_members: list[Actor], snapshot: SnapshotAssertion
) -> None:
    people = twelve_members
    await people[0].send(f'/poll "{DRAFT}"')
    await click_vote_buttons(people, *["Yes"] * 7)
    assert format_view(world.get_message("P-1")) == snapshot


async def test_reply_says_when_the_card_is_not_yet_delivered(
    world: World, twelve_members: list[Actor], snapshot: SnapshotAssertion
) -> None:
    people = twelve_members
    await people[0].send(f'/poll "{DRAFT}"')
    assert isinstance(world.last_response, Reply)
    pending = PendingDelivery(ChannelRef("slack", "T1", "wsis"), world.now, DeliveryFailure.NO_ACCESS)
    shown = add_undelivered_notes(
        world.last_response, [pending], (), world.now, world.app.store.capabilities, none_posted=True
    )
    assert format_view(shown) == snapshot


async def test_balanced_card_names_the_missing_stakeholder_groups(
    world: World, twelve_members: list[Actor], snapshot: SnapshotAssertion
) -> None:
    people = twelve_members
    await people[0].send("/charter propose balanced")
    await people[0].send(f'/poll "{DRAFT}"')
    await click_vote_buttons(people, *["Yes"] * 6)
    assert format_view(world.get_message("P-1")) == snapshot


async def test_single_choice_card_matches_approved_view(
    world: World, twelve_members: list[Actor], snapshot: SnapshotAssertion
) -> None:
    people = twelve_members
    await people[0].send(f'/poll "Where do we meet?" options:"{VENUES}" binding:yes')
    await click_vote_buttons(people, "Nairobi", "Nairobi", "Lima")
    assert format_view(world.get_message("P-1")) == snapshot


@pytest.mark.parametrize(
    ("question", "options", "method"),
    [
        ("Which days suit you?", "Monday, Tuesday, Thursday", "approval"),
        ("Where do we meet?", VENUES, "ranked"),
        ("Which topic comes first?", "Rural access, Prices, Spectrum", "score"),
    ],
    ids=["approval", "ranked", "score"],
)
async def test_cards_of_methods_with_a_ballot_form_match_approved_views(
    world: World,
    twelve_members: list[Actor],
    question: str,
    options: str,
    method: str,
    snapshot: SnapshotAssertion,
) -> None:
    people = twelve_members
    await people[0].send(f'/poll "{question}" options:"{options}" method:{method} binding:yes')
    for voter in people[:3]:
        await voter.send("/vote P-1 abstain")
    assert format_view(world.get_message("P-1")) == snapshot


async def test_availability_card_matches_approved_view(
    world: World, twelve_members: list[Actor], snapshot: SnapshotAssertion
) -> None:
    people = twelve_members
    times = "9 dec 13:00 | 10 dec 7:00 | 10 dec 19:00"
    await people[0].send(f'/poll "When do we talk about the budget?" options:"{times}" method:availability')
    assert format_view(world.get_message("P-1")) == snapshot


async def test_secret_card_matches_approved_view(
    world: World, twelve_members: list[Actor], snapshot: SnapshotAssertion
) -> None:
    people = twelve_members
    await people[0].send('/poll "Who facilitates until summer?" options:"Ben, Fay" votes:secret binding:yes')
    assert format_view(world.get_message("P-1")) == snapshot


async def test_consent_card_shows_an_objection(
    world: World, twelve_members: list[Actor], snapshot: SnapshotAssertion
) -> None:
    people = twelve_members
    await people[0].send("/charter propose consent")
    await people[0].send(f'/poll "{PROPOSAL}"')
    await people[6].send('/objection raise P-1 "The chapter on prices is missing."')
    assert format_view(world.get_message("P-1")) == snapshot


async def test_consensus_call_card_matches_approved_view(
    world: World, twelve_members: list[Actor], snapshot: SnapshotAssertion
) -> None:
    people = twelve_members
    await people[0].send("/charter propose consent")
    await people[0].send(f'/call "{PROPOSAL}"')
    assert "Who has responded" not in " ".join(render_notation(world.get_message("P-1")))
    await click_vote_buttons(people[1:], "Agree")
    assert format_view(world.get_message("P-1")) == snapshot


async def test_scheduled_quick_poll_has_no_card_until_it_opens(world: World, twelve_members: list[Actor]) -> None:
    people = twelve_members
    response = await people[0].send(f'/poll "{DRAFT}" options:"Now | Later" opens:thursday')
    assert not response.posts
    later = await world.advance(days=3)
    assert DRAFT in later.get_post()


async def test_passed_card_matches_approved_view(
    world: World, twelve_members: list[Actor], snapshot: SnapshotAssertion
) -> None:
    people = twelve_members
    await people[0].send(f'/poll "{DRAFT}"')
    await click_vote_buttons(people, *["Yes"] * 7, "No", "No", "Abstain")
    response = await world.advance(days=7)
    assert format_view(world.get_message("10 of 12")) == snapshot
    assert response.get_post() == f"✓ {DRAFT}\nPassed, 7 to 2. Youth did not vote."


async def test_failed_result_post_matches_approved_view(
    world: World, twelve_members: list[Actor], snapshot: SnapshotAssertion
) -> None:
    people = twelve_members
    await people[0].send("/charter propose balanced")
    await people[0].send(f'/poll "{DRAFT}"')
    await click_vote_buttons(people, *["Yes"] * 4, "Yes", "Abstain", "No", "No")
    await world.advance(days=10)
    assert format_view(world.get_message("Rejected:")) == snapshot


async def test_tie_offers_to_repeat_the_poll(
    world: World, twelve_members: list[Actor], snapshot: SnapshotAssertion
) -> None:
    people = twelve_members
    await people[0].send('/poll "Where do we meet?" Nairobi, Geneva binding:yes')
    await click_vote_buttons(people, *["Nairobi"] * 5, *["Geneva"] * 5)
    await world.advance(days=7)
    assert format_view(world.get_message("Tie.")) == snapshot
    assert "Repeat poll" in (await people[1].send("/poll P-1")).text, "every member can post polls here"


async def test_failed_card_names_the_stakeholder_group_without_a_majority(
    world: World, twelve_members: list[Actor], snapshot: SnapshotAssertion
) -> None:
    people = twelve_members
    await people[0].send("/charter propose balanced")
    await people[0].send(f'/poll "{DRAFT}"')
    await click_vote_buttons(people, *["Yes"] * 5, "Abstain", "No", "No")
    await world.advance(days=10)
    assert format_view(world.get_message("8 of 12")) == snapshot


async def test_blocked_card_matches_approved_view(
    world: World, twelve_members: list[Actor], snapshot: SnapshotAssertion
) -> None:
    people = twelve_members
    await people[0].send("/charter propose consent")
    await people[0].send(f'/poll "{PROPOSAL}"')
    await click_vote_buttons(people, *["Agree"] * 6)
    reason = "The chapter on prices is missing."
    await people[6].send(f'/objection raise P-1 "{reason}"')
    await click_vote_buttons(people[7:], *["Agree"] * 3)
    await world.advance(days=7)
    assert format_view(world.get_message("10 of 12")) == snapshot


async def test_card_without_a_quorum_matches_approved_view(
    world: World, twelve_members: list[Actor], snapshot: SnapshotAssertion
) -> None:
    people = twelve_members
    await people[0].send(f'/poll "{DRAFT}" quorum:1/2')
    await click_vote_buttons(people, "Yes", "Yes")
    await world.advance(days=7)
    assert format_view(world.get_message("P-1")) == snapshot


async def test_short_poll_with_few_votes_is_shown_as_non_binding(
    world: World, twelve_members: list[Actor], snapshot: SnapshotAssertion
) -> None:
    people = twelve_members
    await people[0].send(f'/poll "{DRAFT}" closes:"in 2 days"')
    assert format_view(world.last_response) == snapshot(name="posted-soon")
    await click_vote_buttons(people, "Yes", "Yes", "No")
    await world.advance(days=2)
    assert format_view(world.get_message("3 of 12")) == snapshot(name="poll-advice")


async def test_canceled_card_matches_approved_view(
    world: World, twelve_members: list[Actor], snapshot: SnapshotAssertion
) -> None:
    people = twelve_members
    await people[0].send(f'/poll "{DRAFT}"')
    reason = "The board meets later. We ask again in January."
    await people[0].send(f'/poll cancel P-1 "{reason}"')
    assert format_view(world.get_message("P-1")) == snapshot
    assert reason in (await people[1].send("/poll P-1")).text


async def test_new_poll_form_and_reply_match_approved_views(
    world: World, twelve_members: list[Actor], snapshot: SnapshotAssertion
) -> None:
    people = twelve_members
    assert format_view(await people[0].open_form("/poll")) == snapshot(name="new-poll")
    await people[0].send(f'/poll "{DRAFT}" quorum:1/2')
    assert format_view(world.last_response) == snapshot(name="posted")


async def test_polls_that_close_together_share_a_result_post(world: World, twelve_members: list[Actor]) -> None:
    people = twelve_members
    for number, question in enumerate(("Tea?", "Coffee?"), 1):
        await people[0].send(f'/poll "{question}" closes:friday')
        await click_vote_buttons(people, "Yes", "Yes", "Yes", on=f"P-{number}")
    await people[0].send('/poll "Cake?" closes:saturday')
    posts = (await world.advance(days=4)).channel_posts
    result = "Passed, 3 to 0. Private sector, civil society and youth did not vote."
    assert [post for post in posts if post.startswith("✓ Tea?")] == [f"✓ Tea?\n{result}\n✓ Coffee?\n{result}"]


async def test_undo_deletes_the_card(world: World, twelve_members: list[Actor]) -> None:
    people = twelve_members
    await people[0].send(f'/poll "{DRAFT}"')
    await people[0].click("Undo")
    with pytest.raises(AssertionError):
        world.get_message("P-1")


@pytest.mark.slow
async def test_results_of_many_polls_are_batched_into_few_posts(world: World) -> None:
    ana, *_ = await create_group(world)
    await send_batch(world, ((ana, f'/poll "Tea {number}?" friday') for number in range(32)))
    *_, full, rest = (await world.advance(days=4)).posts
    assert [post.count("\nNo result.") for post in (full, rest)] == [30, 2]
