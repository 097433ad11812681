"""A tied election seats those who won outright, and leaves the other seats to new nominations."""

from bot.domain.members import Role
from tests.support.database.verification import assert_verified
from tests.support.harness import Actor, World
from tests.support.scenarios.elections import cast_election_votes, get_term_ends, import_electorate, nominate_selves
from tests.support.scenarios.poll_group import list_audit_facts

HOLDERS = {"chi": "2026", "eve": "2026"}


async def open_vote(world: World, seats: int, until: str = "2028-12-31") -> list[Actor]:
    """Open a vote on Ben, Dan and the facilitators Chi and Eve, whose terms are at stake."""
    ana, *candidates = people = await import_electorate(world, "ben", "chi", "dan", "eve")
    for name in HOLDERS:
        await ana.send(f"/member role @{name} facilitator until:2026-12-31")
    await ana.send(f'/election open "Who facilitates?" facilitator seats:{seats} until:{until} closes:"in 1 hour"')
    await nominate_selves(*candidates)
    await world.advance(hours=1)
    return people


async def tie_for_the_second_seat(world: World, until: str = "2028-12-31") -> tuple[Actor, str]:
    """Have Ben win, Chi tie with Dan, and Eve lose. Return the coordinator and the outcome."""
    ana, ben, chi, dan, _ = await open_vote(world, 2, until)
    await cast_election_votes("ben > chi > dan > eve", ana, chi)
    await cast_election_votes("ben > dan > chi > eve", ben, dan)
    return ana, (await world.advance(hours=1)).get_poll_outcome()


async def test_outright_winner_is_seated_and_a_tied_holder_stays(world: World) -> None:
    ana, outcome = await tie_for_the_second_seat(world)
    assert outcome.startswith("Elected: ben.")
    assert "chi and dan are tied." in outcome
    assert await get_term_ends(world, Role.FACILITATOR) == {"ben": "2028", "chi": "2026"}

    await ana.send("/member role @chi facilitator until:2027-06-30")
    await ana.send("/member role @eve facilitator", expect="refusal")
    await assert_verified(world)


async def test_nominations_are_reopened_for_the_undecided_seat(world: World) -> None:
    """The term is so short that it would otherwise be at stake again."""
    ana, _ = await tie_for_the_second_seat(world, until="2027-01-31")
    assert "Reopen nominations" in (await ana.send("/inbox")).text
    await ana.send("/poll P-2")
    await ana.click("Reopen nominations", expect="prompt")
    await ana.send('/election open "Who else?" like:P-2 until:2027-01-31 closes:"in 1 hour"')
    assert [facts["seats"] for facts in await list_audit_facts(world, "election.nominations_opened")] == [2, 1]

    ben, dan = world.get_actors("ben", "dan")
    await nominate_selves(dan)
    await world.advance(hours=1)
    await cast_election_votes("yes", ana, ben, dan, on="P-4")
    await world.advance(hours=1)
    assert await get_term_ends(world, Role.FACILITATOR) == {"ben": "2027", "dan": "2027"}


async def test_tie_for_the_only_seat_ends_no_term_and_disqualifies_only_who_lost(world: World) -> None:
    ana, ben, chi, dan, _ = await open_vote(world, 1)
    await cast_election_votes("chi > dan > ben > eve", ana, chi)
    await cast_election_votes("dan > chi > ben > eve", ben, dan)
    assert (await world.advance(hours=1)).get_poll_outcome().startswith("Tie.")
    assert await get_term_ends(world, Role.FACILITATOR) == HOLDERS

    await ana.send("/member role @chi facilitator until:2027-06-30")
    await ana.send("/member role @eve facilitator until:2027-06-30", expect="refusal")


async def test_tie_without_a_quorum_seats_nobody(world: World) -> None:
    ana, ben, *_ = await open_vote(world, 2)
    await cast_election_votes("ben > chi > dan > eve", ana)
    await cast_election_votes("ben > dan > chi > eve", ben)
    await world.advance(hours=1)
    assert await get_term_ends(world, Role.FACILITATOR) == HOLDERS
