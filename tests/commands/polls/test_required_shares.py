"""A result names the shares that it needed, wherever it is shown."""

import pytest

from tests.support.chat.notation import render_notation
from tests.support.harness import World
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, create_group
from tests.support.web.site import fetch_response_as

MEMBERS = {
    **dict.fromkeys(("ana", "ben", "cleo", "dan", "eve"), GOVERNMENT),
    **dict.fromkeys(("finn", "gus", "hana", "ivo", "jo"), CIVIL),
}
CHOICES = {"y": "yes", "n": "no", "L": "Lima", "R": "Rome"}


async def hold_vote(world: World, settings: str, votes: str, *, charter: str = "") -> list[str]:
    """Return a result as its card, announcement, details and page give it. A space divides the two groups' votes."""
    actors = await create_group(world, members=MEMBERS)
    ana = actors[0]
    if charter:
        await ana.send(f"/charter propose {charter}")
    await ana.send(f'/poll "Adopt?" closes:"in 3 days" {settings}')
    for actor, vote in zip(actors, votes.replace(" ", ""), strict=False):
        await actor.send(f"/vote P-1 {CHOICES[vote]}")
    await world.advance(hours=71)
    closing = await world.advance(hours=2)
    page = await fetch_response_as(ana, "/~1/P-1")
    return [
        " ".join(render_notation(world.get_message("P-1"))),
        next(post for post in closing.posts if post.lstrip("✓✗ ").startswith("Adopt?")),
        (await ana.send("/poll show P-1")).text,
        page.dom.list_texts(".banner")[0],
    ]


@pytest.mark.parametrize(
    ("settings", "votes", "share"),
    [
        ("threshold:2/3", "yyyyy yyyyy", "two thirds"),
        ("threshold:2/3", "yyyyy yynnn", "two thirds"),
        ("threshold:2/3", "yyyyn", "two thirds"),
        ("threshold:2/3", "yyyyy ynnnn", "two thirds"),
        ("threshold:2/3", "ynnnn ynnnn", "two thirds"),
        ("threshold:unanimous", "yyyyy yyyyn", "unanimous"),
        ('threshold:2/3 options:"Lima | Rome"', "LLLLL LLRRR", "two thirds"),
        ('threshold:2/3 options:"Lima | Rome"', "LLLLL RRRRR", "two thirds"),
        ("group_threshold:2/3", "yyyyn yyyyn", "two thirds in each"),
        ("group_threshold:2/3", "yyynn yyyyn", "two thirds in each"),
        ('group_threshold:"2/3 of cast"', "yyynn yyyyn", "cast in each stakeholder group that voted"),
        ('group_threshold:"2/3 of roll"', "yyyyy", "voters in every"),
        ("threshold:9/10 group_threshold:2/3", "yyyyn yyyyn", "90%"),
        ('threshold:"2/3 each"', "yyyyn yyyyn", "2/3 of each house"),
        ('threshold:"2/3 of cast one"', "yyynn yyynn", "2/3 of all votes cast in any one house"),
        ('threshold:"2/3 and 1/2 of voting"', "yyyyn yyn", "a majority in every remaining house"),
    ],
)
async def test_share_is_named_once_in_every_place(world: World, settings: str, votes: str, share: str) -> None:
    for text in await hold_vote(world, settings, votes):
        assert text.count(share) == 1, text
        assert "It needed a majority" not in text


@pytest.mark.parametrize("votes", ["yyyyy yyynn", "yyyyn yyyyn"], ids=["a group fails", "only the total fails"])
async def test_secret_ballot_does_not_show_which_share_it_missed(world: World, votes: str) -> None:
    for text in await hold_vote(world, "threshold:9/10 group_threshold:2/3 votes:secret", votes):
        assert "two thirds in each" in text
        assert "90%" in text


@pytest.mark.parametrize(("votes", "is_pooled"), [("yyyyy yyyyn", False), ("yyyyy nn", True)])
async def test_pooling_is_mentioned_only_if_a_group_has_few_votes(world: World, votes: str, is_pooled: bool) -> None:
    for text in await hold_vote(world, "group_threshold:2/3 votes:secret", votes):
        assert ("counted together" in text) == is_pooled


async def test_secret_ballot_does_not_show_which_share_it_met(world: World) -> None:
    for text in await hold_vote(world, "threshold:3/4 group_threshold:2/3 votes:secret", "yyyyy yyynn"):
        assert "three quarters" in text


async def test_share_that_was_met_is_not_blamed(world: World) -> None:
    for text in await hold_vote(world, "threshold:2/3", "yy", charter="apache-release"):
        assert "required: 3" in text
        assert "two thirds" not in text


async def test_required_votes_include_the_majority(world: World) -> None:
    card, *_ = await hold_vote(world, "", "yynnn nnnnn", charter="apache-release")
    assert "required: 6" in card


async def test_page_does_not_excuse_a_silent_group_that_counts(world: World) -> None:
    await hold_vote(world, "", "yyyyy", charter="gnso-council")
    page = await fetch_response_as(world.get_actor("ana"), "/~1/P-1")
    assert "that votes" not in page.dom.list_texts(".checks")[0]


async def test_group_without_stakeholder_groups_hears_only_of_the_total(world: World) -> None:
    ana = world.get_actor("ana")
    await ana.send("/group create Tea stakeholders:none")
    await ana.send('/charter propose balanced overrides:"threshold=2/3"')
    await ana.send('/poll "Adopt?"')
    await ana.send("/vote P-1 yes")
    await world.advance(days=8)
    assert "It needed two thirds." in (await ana.send("/poll show P-1")).text


@pytest.mark.parametrize("visibility", ["", "votes:secret"])
async def test_majority_in_each_group_is_named_only_if_it_may_have_failed(world: World, visibility: str) -> None:
    for text in await hold_vote(world, f"threshold:2/3 {visibility}", "yyynn yyynn", charter="balanced"):
        assert "two thirds" in text
        assert ("a majority" in text) == bool(visibility)


@pytest.mark.parametrize(
    ("settings", "votes"),
    [
        ("threshold:2/3", "yy"),
        ("group_threshold:2/3 votes:secret", "yyyyy nn"),
        ('threshold:2/3 options:"Lima | Rome"', "LLLLL RRRRR"),
    ],
)
async def test_minutes_state_a_share_once(world: World, settings: str, votes: str) -> None:
    await hold_vote(world, settings, votes)
    minutes = (await world.get_actor("ana").send("/poll show P-1 minutes")).text
    assert minutes.count("2/3") + minutes.count("two thirds") == 1
    assert minutes.count("counted together") <= 1


async def test_details_say_once_that_totals_are_withheld(world: World) -> None:
    _, _, details, _ = await hold_vote(world, "group_threshold:2/3 votes:secret", "yyyyy yyyyn")
    assert details.count("withheld") == 1


@pytest.mark.parametrize(
    ("kind", "votes", "blamed"),
    [
        ("start-pdp", "ynnnn ynnnn", {GOVERNMENT, CIVIL}),
        ("start-pdp", "yynnn ynnnn", {CIVIL}),
        ("supermajority", "yyynn yyynn", {GOVERNMENT, CIVIL}),
        ("supermajority", "yyyyy yynnn", {CIVIL}),
    ],
)
async def test_houses_that_fell_short_alike_are_named_alike(
    world: World, kind: str, votes: str, blamed: set[str]
) -> None:
    _, announcement, *_ = await hold_vote(world, f"kind:{kind}", votes, charter="gnso-council")
    assert {name for name in (GOVERNMENT, CIVIL) if name.lower() in announcement.lower()} == blamed
