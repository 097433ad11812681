"""Each voting method end to end: what passes, and what a single vote changes."""

import pytest

from tests.support.database.database_dump import dump_database
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, PRIVATE, create_group
from tests.support.scenarios.poll_group import list_audit_facts, list_audit_kinds, send_batch

HOUSES = 'threshold:"2/3 each"'


async def add_five_members(world: World) -> list[Actor]:
    return await create_group(
        world, members={"ana": GOVERNMENT, "ben": GOVERNMENT, "cleo": PRIVATE, "dan": CIVIL, "eve": CIVIL}
    )


async def open_poll_and_vote(actors: list[Actor], number: int, arguments: str, votes: str) -> None:
    """Let the first actor open a poll, and cast one vote per actor in order."""
    await actors[0].send(f'/poll open "Adopt draft {number}?" {arguments}')
    lines = (f"/poll vote P-{number} {choice}" for choice in votes.split())
    await send_batch(actors[0].world, zip(actors, lines, strict=False))


RANKED = 'method:ranked binding:yes options:"Geneva | Nairobi | Montevideo"'
SCORED = 'method:score binding:yes options:"Geneva | Nairobi"'
CALL = "method:call-for-consensus threshold:>1/2"
STV = f"{RANKED} rule:scottish-stv seats:2"


# Each row has the poll's arguments, the votes of Ana, Ben, Cleo, Dan and Eve, and the expected result.
OUTCOME_CASES = [
    (
        "method:lazy-consensus",
        "",
        "Passed without objection. 0 agreed; 1 otherwise took part; 4 were notified and silent.",
    ),
    ("method:lazy-consensus", "agree", "Passed without objection. 1 agreed; 4 were notified and silent."),
    (CALL, "agree agree", "Passed. 2 agreed. There are no open objections."),
    (CALL, "abstain abstain", "No consensus."),
    (RANKED, "1>2 2>1 3>2 2 1", "Nairobi. Counted from ranked ballots."),
    (f"{RANKED} rule:schulze", "2>3 2>3 1", "Nairobi. Next in the ranking: Montevideo, Geneva."),
    (RANKED, "1>2 2>1 abstain 2 1", "Tie. Geneva, Nairobi."),
    (f"{RANKED} rule:schulze", "1>2 2>1", "Tie. Geneva, Nairobi."),
    (STV, "1 1>2 2 1>2 3", "Geneva and Nairobi. Counted from ranked ballots."),
    (SCORED, "2=3 1=2 abstain", "Nairobi. 3 points. Geneva 2."),
    (SCORED, "2=3 1=3 abstain", "Tie. Geneva 3, Nairobi 3."),
    (HOUSES, "yes yes yes yes yes", "Passed. Yes: 5. No: 0."),
    (HOUSES, "yes yes yes yes abstain", "Rejected. Yes: 4. No: 0. Abstained: 1."),
]


async def test_one_vote_changes_the_outcome_under_each_method(world: World) -> None:
    actors = await add_five_members(world)
    for number, (arguments, votes, _) in enumerate(OUTCOME_CASES, 1):
        await open_poll_and_vote(actors, number, arguments, votes)
    await world.advance(days=7)
    for number, (arguments, votes, expected) in enumerate(OUTCOME_CASES, 1):
        shown = (await actors[0].send(f"/poll show P-{number} minutes")).text
        assert expected in " ".join(shown.split()), (arguments, votes)


async def test_silence_of_absent_members_is_not_agreement(world: World) -> None:
    ana, ben, cleo, dan = await create_group(world)
    for actor in (ana, ben, cleo, dan):
        await actor.send("/member away since:2026-11-30 until:2026-12-31")
    await ana.send('/poll open "Give Ana the budget?" method:lazy-consensus')
    await world.advance(days=7)
    assert "No decision." in " ".join((await ana.send("/poll show P-1")).text.split())


@pytest.mark.parametrize("publish", ["", " publish:yes"])
async def test_secret_rankings_are_published_only_if_announced(world: World, publish: str) -> None:
    actors = await add_five_members(world)
    await actors[0].send(f'/poll open "Board?" {RANKED} votes:secret{publish}')
    for actor, choice in zip(actors, ("1>2", "1>3", "1>2", "2>3>1", "2"), strict=True):
        await actor.send(f"/poll vote P-1 {choice}")
    await world.advance(days=7)
    table_names = {cell.table for cell in await dump_database(world) if "#2>#3>#1" in str(cell)}
    assert table_names == ({"poll"} if publish else set())
    assert ("Export ballots" in (await actors[0].send("/poll P-1")).text) is bool(publish)
    shown = (await actors[0].send("/poll P-1 file", expect="success" if publish else "refusal")).text
    assert ("1 2 3 1 0" in shown) is bool(publish)
    assert "ana" not in shown


async def test_ranked_ballots_can_be_exported_for_a_recount(world: World) -> None:
    actors = await add_five_members(world)
    await open_poll_and_vote(actors, 1, RANKED, "1>2 2>1 3>2 2 1")
    await world.advance(days=7)
    shown = " ".join((await actors[0].send("/poll P-1 file")).text.split())
    assert "Round 2: Montevideo eliminated" in shown
    assert "P-1.blt" in shown
    assert "(ana) 1 1 2 0" in shown


async def test_availability_poll_closes_before_its_earliest_slot(world: World) -> None:
    ana, *_ = await add_five_members(world)
    command = '/poll "When?" method:availability options:"4 december 14:00 | 5 december 14:00"'
    assert "Closes Thu 3 Dec, 14:00." in (await ana.send(command)).get_post()


async def test_availability_poll_takes_night_hours_into_account(world: World) -> None:
    """Evening in Paris is night in Tokyo."""
    ana, ben, cleo = world.get_actors("ana", "ben", "cleo")
    await ana.send('/group create "Tea" zone:Paris')
    for actor, region, city in (
        (ana, "WEOG", "Paris"),
        (ben, "Asia-Pacific", "Tokyo"),
        (cleo, "WEOG", "Lisbon"),
    ):
        await actor.send(f"/member join government region:{region}")
        await actor.send(f"/settings zone:{city}")
    slots = "3 march 2027 22:00 | 3 march 2027 10:00"
    await ana.send(f'/poll open "When do we meet?" method:availability options:"{slots}"')
    for actor, choice in ((ana, "yes yes"), (ben, "1=yes, 2=yes"), (cleo, "1=maybe, 2=yes")):
        await actor.send(f"/poll vote P-1 {choice}")
    await world.advance(days=7)
    (closed,) = await list_audit_facts(world, "poll.closed")
    assert closed["result"]["suggested"] == "#1"  # type: ignore[index]


async def test_arguments_unsupported_by_the_method_are_rejected(world: World) -> None:
    ana, *_ = await add_five_members(world)
    for arguments, expected in [
        ("method:consent votes:secret", "method does not allow a secret ballot"),
        (f"method:consent {HOUSES}", "Only a yes/no vote can have houses"),
        (f"{HOUSES} votes:secret", "could reveal how its members voted"),
        ('method:score options:"A | B" threshold:1/2', "voting method does not support a threshold"),
        (f"{RANKED} seats:2", "rule:scottish-stv"),
        (
            f"{RANKED} rule:scottish-stv seats:3",
            "The number of options must be greater than the number of seats (3)",
        ),
        ("rule:schulze", "setting applies only to polls that use method:ranked"),
        ('method:availability options:"soon | later"', "not a valid time"),
        (
            'method:availability options:"1 march 2020 10:00 | 2 march 2027 10:00"',
            "1 March 2020, 10:00 UTC is before the poll opens",
        ),
        (
            'method:ranked options:"A > B | C"',
            "options look like option numbers (such as #2) or contain a separator (such as |)",
        ),
        ("method:ranked", "Enter at least two options, for example Geneva, Nairobi"),
    ]:
        response = await ana.send(f'/poll open "Adopt?" {arguments}', expect="refusal")
        assert expected in " ".join(response.text.split())
        assert "poll.opened" not in await list_audit_kinds(world)


async def test_details_show_availability(world: World) -> None:
    actors = await add_five_members(world)
    await actors[0].send('/poll "When" method:availability options:"4 december 14:00 | 4 december 23:00"')
    for number, actor in enumerate(actors):
        await actor.send(f"/vote P-1 {number % 2 + 1}")
    await world.advance(days=7)
    times = (await actors[0].send("/poll P-1")).text
    assert "Fri 4 Dec, 14:00  3          0" in times
    assert "Fri 4 Dec, 23:00  2          5" in times
    minutes = " ".join((await actors[0].send("/poll P-1 minutes")).text.split())
    assert "“When.” Fri 4 Dec 2026, 14:00. 3 of 5 members are available at this time." in minutes
