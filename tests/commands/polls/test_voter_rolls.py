"""Who can vote and for whom: founding, late joiners, first choices of a stakeholder group, and who is missing."""

import pytest

from bot.domain.members import GroupStatus
from storage.groups.tables import Group
from storage.polls.polls import Poll
from tests.support.database.verification import assert_verified
from tests.support.harness import Actor, Expectation, World
from tests.support.scenarios.groups import CIVIL, FOUNDER_ONLY, create_group
from tests.support.scenarios.new_groups import activate_group

QUESTION = "Whom do you represent?"


@pytest.mark.parametrize(
    ("charter", "age_days", "settings", "votes", "expected"),
    [
        ("", 0, "", "yes no", GroupStatus.ACTIVE),
        ("", 14, "", "yes", GroupStatus.FORMING),
        ("", 14, "binding:no", "yes yes yes", GroupStatus.FORMING),
        ("apache-lazy-consensus", 0, "", "", GroupStatus.FORMING),
        ("apache-lazy-consensus", 7, "", "", GroupStatus.ACTIVE),
    ],
)
async def test_only_a_real_decision_ends_the_founding(
    world: World, charter: str, age_days: int, settings: str, votes: str, expected: GroupStatus
) -> None:
    actors = await create_group(world, charter=charter)
    await world.advance(days=age_days)
    await actors[0].send(f'/poll "Adopt?" closes:"in 7 days" {settings}')
    for actor, choice in zip(actors, votes.split(), strict=False):
        await actor.send(f"/vote P-1 {choice}")
    await world.advance(days=8)
    assert await world.read_db(lambda tx: tx.get_one(Group, 1).status) is expected


async def test_founder_alone_never_ends_the_founding(world: World) -> None:
    (ana,) = await create_group(world, members=FOUNDER_ONLY)
    await ana.send('/poll "Adopt?" closes:"in 15 days"')
    await ana.send("/vote P-1 yes")
    await world.advance(days=16)
    assert await world.read_db(lambda tx: tx.get_one(Group, 1).status) is GroupStatus.FORMING


@pytest.mark.parametrize(
    ("charter", "settings", "choice", "expect"),
    [
        ("", "Accra, Lima", "Lima", "success"),
        ("", 'method:availability options:"20 dec 10:00 | 21 dec 10:00"', "1", "success"),
        ("w3c-consensus", "", "agree", "success"),
        ("", "Accra, Lima votes:secret", "Lima", "refusal"),
        ("", "", "yes", "refusal"),
    ],
)
async def test_late_joiner_takes_part_unless_the_count_decides_or_is_secret(
    world: World, charter: str, settings: str, choice: str, expect: Expectation
) -> None:
    ana, *_ = await create_group(world, charter=charter)
    await activate_group(world)
    await ana.send(f'/poll "Meet?" {settings}')
    await ana.send("/member add @eve government")
    await world.get_actor("eve").send(f"/vote P-1 {choice}", expect=expect)


async def add_blank_member(world: World) -> list[Actor]:
    """Return Ana and Eve, who has no stakeholder group, in a group that has made its first decision."""
    ana, *_ = await create_group(world)
    await ana.send("/member add @eve")
    await activate_group(world)
    return world.get_actors("ana", "eve")


async def count_civil_voters(world: World) -> int:
    sizes = await world.read_db(lambda tx: tx.get_one(Poll, 1).roll_sizes)
    return sum(size.eligible_count for size in sizes if size.stakeholder_name == CIVIL)


@pytest.mark.postgres
async def test_receipt_asks_for_a_stakeholder_group_and_the_vote_follows_the_answer(world: World) -> None:
    ana, eve = await add_blank_member(world)
    assert "no stakeholder group" not in (await ana.send('/poll "Adopt?"')).text
    assert QUESTION not in (await ana.send("/vote P-1 yes")).text
    assert QUESTION in (await eve.send("/vote P-1 no")).text
    await eve.click("Civil society")
    assert await count_civil_voters(world) == 2
    await world.advance(days=8)
    await assert_verified(world)


async def test_nobody_is_asked_until_somebody_has_a_stakeholder_group(world: World) -> None:
    (ana,) = await create_group(world, members=FOUNDER_ONLY)
    await ana.send('/poll "Adopt?"')
    assert QUESTION not in (await ana.send("/vote P-1 yes")).text


@pytest.mark.parametrize(
    ("line", "is_asked"), [('/poll "Adopt?" votes:secret', False), ("/charter propose consent", True)]
)
async def test_first_choice_changes_no_secret_ballot_or_vote_on_the_rules(
    world: World, line: str, is_asked: bool
) -> None:
    ana, eve = await add_blank_member(world)
    await ana.send(line)
    assert (await eve.click("No", on="P-1")).text.count(QUESTION) == is_asked
    await eve.send(f"/join {CIVIL}")
    assert await count_civil_voters(world) == 1


@pytest.mark.parametrize(
    ("settings", "rejoins"),
    [("group_threshold:1/2", True), ('threshold:"2/3 each"', False), ("group_quorum:1/2", False)],
)
async def test_first_choice_needs_approval_if_it_would_change_an_open_vote(
    world: World, settings: str, rejoins: bool
) -> None:
    ana, eve = await add_blank_member(world)
    assert "1 voter has no stakeholder group" in (await ana.send(f'/poll "Adopt?" {settings}')).text
    if rejoins:
        await eve.send("/member leave")
    await eve.send(f"/join {CIVIL}")
    assert QUESTION not in (await eve.send("/vote P-1 no")).text
    assert await count_civil_voters(world) == 1
    await ana.send("/member approve @eve")
    assert await count_civil_voters(world) == 2


async def test_managers_see_who_has_not_voted_before_and_after_reminding(world: World) -> None:
    ana, ben, cleo, _ = await create_group(world)
    await ben.send('/poll "Adopt?"')
    await ben.send("/vote P-1 yes")
    missing = "waiting for ana\nPrivate sector: 0 of 1, waiting for cleo\nCivil society: 0 of 1, waiting for dan"
    assert missing in (await ben.send("/poll P-1")).text
    await ben.send("/poll remind P-1")
    assert missing in (await ana.send("/poll P-1")).text
    assert "No response yet" not in (await cleo.send("/poll show P-1 section:voters")).text
    await ben.send('/poll "In secret?" votes:secret')
    await ben.click("Yes", on="P-2")
    assert "waiting for" not in (await cleo.send("/poll P-1")).text
    assert "waiting for" not in (await ben.send("/poll P-2")).text
