"""Changing an informal poll's options keeps what people have said, in every voting method."""

import pytest

from bot.domain.polls.methods import BallotType, VotingMethod
from tests.commands.polls.test_unseen_edits import create_group, read_votes
from tests.support.database.verification import assert_verified
from tests.support.harness import Actor, World

METHODS = [method for method in VotingMethod if method.has_custom_options]
PLACES = ("Graz", "Hue", "Izmir", "Jena")
TIMES = tuple(f"{day} june 2027 10:00" for day in (20, 21, 22, 23))


def list_labels(method: VotingMethod) -> tuple[str, ...]:
    return TIMES if method is VotingMethod.AVAILABILITY else PLACES


def make_choice(method: VotingMethod, *numbers: int) -> str:
    """Return the stored vote for some options, or for the last of them if only one can be chosen."""
    keys = [f"#{number}" for number in numbers]
    rating = "yes" if method is VotingMethod.AVAILABILITY else "4"
    return {
        BallotType.SINGLE_OPTION: keys[-1],
        BallotType.MULTIPLE_OPTIONS: "|".join(keys),
        BallotType.RANKING: ">".join(keys),
        BallotType.RATINGS: "|".join(f"{key}={rating}" for key in keys),
    }[method.traits.ballot_type]


async def post_poll(world: World, method: VotingMethod, more: str = "") -> tuple[Actor, Actor]:
    options = " | ".join(list_labels(method)[:3])
    return await create_group(world, f'/poll "Where?" options:"{options}" method:{method} closes:"in 3 days" {more}')


async def is_asked(actor: Actor) -> bool:
    return "Where?" in (await actor.send_dm("/inbox")).text


@pytest.mark.parametrize("method", METHODS)
async def test_removal_leaves_the_rest_of_each_ballot(world: World, method: VotingMethod) -> None:
    ana, ben = await post_poll(world, method)
    cleo = world.get_actor("cleo")
    await ben.send(f"/vote P-1 {make_choice(method, 1, 3)}")
    await cleo.send(f"/vote P-1 {make_choice(method, 1)}")
    await ana.send("/poll remove P-1 #1")
    is_rated = method.traits.ballot_type is BallotType.RATINGS
    rest = {"cleo": ("none", "")} if is_rated else {}
    assert await read_votes(world) == {"ben": (make_choice(method, 2), ""), **rest}
    assert (await is_asked(ben), await is_asked(cleo)) == (False, not is_rated)
    await world.advance(days=9)
    assert ("1 earlier vote was not confirmed" in (await ana.send("/poll P-1")).text) == (not is_rated)


@pytest.mark.postgres
@pytest.mark.parametrize("method", METHODS)
async def test_added_option_is_asked_about_and_named_in_the_result(world: World, method: VotingMethod) -> None:
    ana, ben = await post_poll(world, method)
    cleo, dan = world.get_actor("cleo"), world.get_actor("dan")
    for voter in (ben, cleo, dan):
        await voter.send(f"/vote P-1 {make_choice(method, 1)}")
    await ana.send(f'/poll add P-1 "{list_labels(method)[3]}"')
    assert await is_asked(ben)
    await ben.send(f"/vote P-1 {make_choice(method, 1)}")
    assert not await is_asked(ben)
    assert len(await read_votes(world)) == 3
    await world.advance(days=4)
    label = "23 Jun" if method is VotingMethod.AVAILABILITY else "Jena"
    assert (
        label in (await ana.send("/poll P-1")).text.partition("2 votes were cast before")[2].partition("was added")[0]
    )
    await assert_verified(world)


async def test_voters_hear_once_of_added_options(world: World) -> None:
    ana, ben = await post_poll(world, VotingMethod.CHOICE)
    await ben.send("/vote P-1 Graz")
    await ana.send("/poll add P-1 Jena")
    assert "The option “Jena” was added." in (await ben.send_dm("/poll P-1")).text
    (message,) = (await world.advance(days=1)).list_dms("ben")
    assert "Jena" in message
    await ana.send("/poll add P-1 Kiel")
    assert not [text for text in (await world.advance(days=1, hours=12)).list_dms("ben") if "Where?" in text]


async def test_nobody_is_asked_about_an_option_that_came_and_went(world: World) -> None:
    ana, ben = await post_poll(world, VotingMethod.CHOICE)
    await ben.send("/vote P-1 Graz")
    await ana.send("/poll add P-1 Insult")
    await ana.send("/poll remove P-1 Insult")
    assert not await is_asked(ben)
    assert "Insult" not in (await world.get_actor("cleo").send("/vote P-1 4", expect="any")).text


@pytest.mark.parametrize(
    ("options", "choice"), [("Izmir | Graz | Hue", "#2>#1"), ("Jena | Izmir | Hue", "#2"), ("Jena | Kiel", None)]
)
async def test_options_are_matched_by_label_in_any_edit(world: World, options: str, choice: str | None) -> None:
    ana, ben = await post_poll(world, VotingMethod.RANKED)
    await ben.send("/vote P-1 Graz > Izmir")
    await ana.send(f'/poll edit P-1 options:"{options}" confirmed:yes', expect="any")
    await ana.click("Change options")
    assert await read_votes(world) == ({"ben": (choice, "")} if choice else {})
    await assert_verified(world)


@pytest.mark.parametrize(
    ("settings", "vote", "notice"),
    [("method:dots", "Graz=3, Hue=2", "can be placed again"), ("max:2", "Graz, Hue", "choose another instead")],
)
async def test_voters_are_told_of_freed_dots_and_choices(world: World, settings: str, vote: str, notice: str) -> None:
    ana, ben = await create_group(world, f'/poll "Where?" options:"{" | ".join(PLACES)}" {settings}')
    await ben.send(f"/vote P-1 {vote}")
    await ana.send("/poll remove P-1 Jena")
    assert not await is_asked(ben)
    await ana.send("/poll remove P-1 Graz")
    assert notice in (await ben.send_dm("/inbox")).text
    assert "ben" in await read_votes(world)


async def test_secret_result_names_a_late_option_without_a_number(world: World) -> None:
    ana, _ = await post_poll(world, VotingMethod.CHOICE, "votes:secret")
    for name in ("ana", "ben", "cleo", "dan", "eve"):
        await world.get_actor(name).send_dm("/vote P-1 Graz")
    await ana.send("/poll add P-1 Jena")
    await world.advance(days=4)
    assert "Added while voting was open: “Jena”." in (await ana.send("/poll P-1")).text


async def test_call_link_can_change_together_with_the_times(world: World) -> None:
    ana, ben = await post_poll(world, VotingMethod.AVAILABILITY)
    await ben.send("/vote P-1 #2=yes")
    await ana.send(f'/poll edit P-1 link:https://call.example.org options:"{TIMES[1]} | {TIMES[2]}"', expect="any")
    await ana.click("Change options")
    assert await read_votes(world) == {"ben": ("#1=yes", "")}
    assert not await is_asked(ben)
    details = (await ben.send("/poll P-1")).text
    assert "call.example.org" in details
    assert "vote again" not in details


async def test_time_poll_counts_the_answers_that_were_not_confirmed(world: World) -> None:
    ana, ben = await post_poll(world, VotingMethod.AVAILABILITY)
    await ben.send("/vote P-1 #2=yes")
    await ana.send('/poll edit P-1 question:"When do we meet in Graz?" confirmed:yes')
    await ana.send("/vote P-1 #1=yes")
    await world.advance(days=12)
    assert "1 earlier vote was not confirmed." in (await ana.send("/poll P-1")).text


@pytest.mark.parametrize("method", METHODS)
async def test_receipt_of_a_first_typed_vote_names_an_added_option(world: World, method: VotingMethod) -> None:
    ana, ben = await post_poll(world, method)
    await ana.send(f'/poll add P-1 "{list_labels(method)[3]}"')

    async def is_told(voter: Actor, number: int) -> bool:
        return "was added" in (await voter.send(f"/vote P-1 {make_choice(method, number)}")).text

    assert await is_told(ben, 1)
    assert not await is_told(ben, 2), "he has been told"
    assert not await is_told(ana, 1), "she added it"
    assert not await is_told(world.get_actor("cleo"), 4), "she has seen it"
    await world.advance(days=4)
    assert "cast before" not in (await ana.send("/poll P-1")).text
