"""Elections: nominations, the vote, seat limits, ties and terms of office."""

from __future__ import annotations

import asyncio

import pytest

from bot.models.interactions import Reply
from bot.models.members import Role
from bot.models.random_draw import draw_order
from tests.support.database_dump import dump, holding
from tests.support.expected_views import as_in_book
from tests.support.harness import Actor, World
from tests.support.published_elections import KUBERNETES, stored
from tests.support.scenarios.elections import ELECT, group, roles, stand, two_weeks_later, vote
from tests.support.scenarios.new_groups import tea
from tests.support.scenarios.poll_group import facts

NUMBERS = "3 7 21 31"


async def test_from_the_call_for_names_to_the_next_in_the_vote(world: World) -> None:
    ana, ben, chi, dan, eve, fay = await group(world, "ben", "chi", "dan", "eve", "fay")
    await ana.says('/member role @ben coordinator until:"31 january 2027"')
    await ana.says('/member role @eve coordinator until:"31 january 2027"')
    await ana.says('/member role @fay coordinator until:"30 june 2027"')
    as_in_book("election-window", await ana.opens("/member elect"))
    assert "These terms end with the result: ben and eve." in (await ana.says(ELECT)).text
    await stand(ben, chi, dan)
    as_in_book(
        "names",
        world.card("stand:"),
        who="ben",
        who2="chi",
        who3="dan",
        name="ana",
        closes="Tue 1 Dec, 10:00",
        k=3,
        id="P-1",
    )
    assert "not over yet" in (await ana.says(ELECT)).text

    assert "Secret ballot" in (await world.passes(hours=1)).post()
    assert "ben: second term.\nI am ben." in (await fay.says("/poll P-2")).text
    first, *_ = (await fay.opens("/vote P-2")).fields
    assert all(choice.about for choice in first.choices), "what they said stands beside the ranking"
    assert "time for names is over" in (await fay.says('/member stand P-2 "Late"')).text
    assert "Only the members" in (await ana.says("/member role @fay coordinator until:2027-01-01")).text
    await vote("chi > ben > dan", ana, ben, chi)
    await vote("dan > chi", dan)
    response = await world.passes(hours=1)

    announcement = (
        "Elected: chi and ben. Role: coordinator until Sun 31 Dec 2028. Thank you, eve. Your term has ended."
    )
    assert response.outcome() == announcement
    assert announcement in " ".join(response.post().split())
    assert await roles(world, Role.COORDINATOR) == {"ana": "", "ben": "2028", "chi": "2028", "fay": "2027"}
    assert "Term ended" in (await eve.says("/inbox")).text
    assert "coordinator until Sun 31 Dec 2028" in (await chi.says("/inbox")).text
    assert "ben: second term." in (await dan.says("/member show @ben")).text
    assert [entry["participant"] for entry in await facts(world, "election.term-ended")] == [5]

    assert (await chi.says("/member leave")).ok
    assert "offered to dan" in (await ana.says("/inbox")).text
    assert not (await eve.says("/election stand P-2")).ok, "nobody has asked her"
    await dan.says("/inbox")
    assert (await dan.presses("Accept")).ok
    assert (await roles(world, Role.COORDINATOR))["dan"] == "2028"
    assert "offered" not in (await ana.says("/inbox")).text


async def test_few_candidates_are_approved_and_only_approval_changes_anything(world: World) -> None:
    ana, ben, chi = people = await group(world, "ben", "chi")
    await ana.says(ELECT)
    await stand(ben, chi)
    assert "Choose every candidate whom you approve." in (await world.passes(hours=1)).post()
    await vote("no", *people)
    await world.passes(hours=1)
    assert await roles(world, Role.COORDINATOR) == {"ana": ""}

    assert "Nobody was elected." in (await ana.says("/inbox")).text
    assert (await ana.presses("Ask again")).ok
    assert "Nobody was elected." not in (await ana.says("/inbox")).text
    await stand(ben, chi)
    await world.passes(days=8)
    await vote("yes", *people, on="P-4")
    assert "No longer standing: chi." in (await chi.says("/member withdraw")).post()
    line = (await world.passes(days=7)).post()
    assert "Elected: ben. Role: coordinator until Sun 31 Dec 2028." in line
    assert await roles(world, Role.COORDINATOR) == {"ana": "", "ben": "2028"}


async def test_where_no_vote_can_follow_who_asked_reads_why(world: World) -> None:
    ana = world.person("ana")
    await ana.says('/group create "Steering" stakeholders:none')
    assert "This day has passed." in (await ana.says('/member elect "Who?" until:2020-12-31')).text
    await ana.says(ELECT)
    assert "Nobody stood." in (await world.passes(hours=1)).told("ana")[-1]
    assert (await ana.presses("More time")).ok
    await stand(ana)
    response = await world.passes(days=8)
    assert "only one person can vote" in " ".join(response.told("ana")[-1].split())
    assert response.outcome().startswith("Closed. No vote followed.")


async def test_one_organisation_has_two_places_with_those_who_stay(world: World) -> None:
    ana, ben, chi, dan, eve = people = await group(world, "ben Acme", "chi ACME", "dan Acme", "eve Bolt")
    await ana.says("/member role @ben coordinator")
    await ana.says(f"{ELECT} per_organisation:2")
    await stand(chi, dan, eve)
    await world.passes(hours=1)
    await dan.says("/join affiliation:Other")  # Too late to affect this election.
    await vote("chi > dan > eve", *people)
    assert (await world.passes(hours=1)).outcome().startswith("Elected: chi and eve.")
    assert "2 places at most" in (await ben.says("/poll P-2")).text


async def test_no_organisation_gets_a_place_too_many_where_few_stand(world: World) -> None:
    names = "ben Acme", "chi Acme", "dan Bolt", "eve Core", "fay Core"
    ana, ben, chi, dan, _, fay = await group(world, *names)
    await ana.says("/member role @eve coordinator")
    await ana.says(f"{ELECT.replace('seats:2', 'seats:3')} per_organisation:1")
    assert "Core has all its places already" in (await fay.says('/member stand "Me"')).text
    await stand(ben, chi, dan)
    assert "Rank answers" in (await world.passes(hours=1)).post(), "a yes would elect two of Acme"
    await vote("chi > ben > dan", ana, ben, chi)
    assert (await world.passes(hours=1)).outcome().startswith("Elected: chi and dan.")
    await dan.says("/member leave")
    assert "offered" not in (await ana.says("/inbox")).text
    await chi.says("/member leave")
    assert "offered to ben" in (await ana.says("/inbox")).text


async def test_a_withdrawal_gives_no_place_to_a_full_organisation(world: World) -> None:
    ana, ben, chi, dan = await group(world, "ben Other", "chi Acme", "dan Bolt")
    await ana.says("/member role @ben coordinator")
    await ana.says(f"{ELECT.replace('seats:2', 'seats:1')} per_organisation:1")
    await stand(chi, dan)
    assert (await ben.says("/join affiliation:Acme")).ok
    await world.passes(hours=1)
    await vote("chi > dan", ana, ben, chi)
    await dan.says("/member withdraw")
    assert "No place is left for those who still stand." in (await world.passes(hours=1)).outcome()
    assert await roles(world, Role.COORDINATOR) == {"ana": "", "ben": ""}


@pytest.mark.parametrize(
    ("closes", "nominations_close", "vote_closes"),
    [("", "Tue 15", "Tue 29"), ("closes:friday", "Fri 4", "Mon 7")],
)
async def test_both_polls_close_at_the_end_of_a_day(
    world: World, closes: str, nominations_close: str, vote_closes: str
) -> None:
    ana, ben = await group(world, "ben")
    assert (await ana.says("/group set zone:UTC+9")).ok
    assert (
        f"{nominations_close} Dec, 23:59"
        in (await ana.says(f'/member elect "Who?" until:2028-12-31 {closes}')).text
    )
    await stand(ben)
    response = await world.passes(days=4 if closes else 15)
    assert f"Closes {vote_closes} Dec, 23:59" in next(post for post in response.posts if "Abstain" in post)


async def test_no_name_breaks_the_ranking_and_it_has_room_for_25(world: World) -> None:
    ana, *others = await group(world, "1", *(f"p{number}" for number in range(25)))
    await ana.says(ELECT)
    for person in others[:25]:
        await world.sends(person.request('/member stand P-1 "Me"'))
    assert "A ranking has room for 25." in (await others[25].says('/member stand "Me"')).text
    assert "Rank answers" in (await world.passes(hours=1)).post()
    assert (await ana.says("/poll P-2")).ok


async def test_places_of_stakeholder_groups_hold_in_elections(world: World) -> None:
    ana, ben, chi, dan, eve = await tea(world), *world.people("ben", "chi", "dan", "eve")
    observers = "@ben, government, observer | @chi, government, observer | @dan, civil society, observer"
    await ana.says(f"/member import {observers} | @eve, private sector")
    await ana.says('/group set places:"government 1"')
    await ana.says(ELECT.replace("coordinator", "member"))
    await stand(ben, chi, dan)
    await world.passes(hours=1)
    await vote("ben > chi > dan", ana, eve)
    outcome = (await world.passes(hours=1)).outcome()
    assert outcome.startswith("Elected: ben and dan.")
    assert "chi was passed over: their stakeholder group has no seat left." in outcome


async def test_two_candidates_for_the_one_seat_of_their_stakeholder_group_are_ranked(world: World) -> None:
    ana, ben, chi, eve = await tea(world), *world.people("ben", "chi", "eve")
    await ana.says(
        "/member import @ben, government, observer | @chi, government, observer | @eve, private sector"
    )
    await ana.says('/group set places:"government 1"')
    await ana.says(ELECT.replace("coordinator", "member"))
    await stand(ben, chi)
    await world.passes(hours=1)
    await vote("chi > ben", ana, eve)
    assert (await world.passes(hours=1)).outcome().startswith("Elected: chi.")


@pytest.mark.parametrize("seats", [1, 2])
async def test_of_equal_runners_up_who_stood_first_is_asked(world: World, seats: int) -> None:
    ana, ben, chi, dan, eve = await group(world, "ben", "chi", "dan", "eve")
    await ana.says(ELECT.replace("seats:2", f"seats:{seats}"))
    await stand(ben, *[chi][: seats - 1], eve)
    await world.passes(minutes=1)
    await stand(dan)
    await world.passes(hours=1)
    first = " > ".join(("ben", "chi")[:seats])
    await vote(f"{first} > dan > eve", ana, ben)
    await vote(f"{first} > eve > dan", chi, dan)
    await world.passes(hours=1)
    await ben.says("/member leave")
    assert "eve was tied with dan, and stood first." in " ".join((await ana.says("/inbox")).text.split())


async def test_an_erased_name_stands_nowhere(world: World) -> None:
    ana, ben, chi, zork = people = await group(world, "ben", "chi", "zork")
    await ana.says(ELECT)
    for person in (ben, chi, zork):
        await person.says('/member stand "Me"')
    await world.passes(hours=1)
    await vote("zork > chi > ben", ana, ben)
    await vote("zork > ben > chi", chi, zork)
    await world.passes(hours=1)
    await ana.says('/poll P-2 draw "EuroMillions of friday"')
    assert "Elected: zork and" in (await ana.says(f'/poll P-2 draw "{NUMBERS}"')).text
    assert "Shall ana coordinate instead of zork?" in (await ana.says("/member replace @zork")).text
    await vote("no", *people, on="P-3")
    assert (await zork.whispers("/privacy erase sure:yes")).ok
    assert not holding(await world.reads(dump), "zork")
    assert "Elected: participant 4 and" in (await ben.says("/poll P-2")).text
    assert "instead of participant 4?" in (await ben.says("/poll P-3")).text


# Large elections


async def large(world: World, voters: int, places: int) -> list[Actor]:
    """Open the vote of an election whose candidates are the first eleven members after the founder."""
    people = await group(world, *(f"m{number}" for number in range(1, voters)))
    line = f'/member elect "Who steers?" facilitator seats:{places} until:"31 december 2028"'
    assert (await people[0].says(line)).ok
    for person in people[1:12]:
        await world.sends(person.request('/member stand P-1 "Me"'))
    assert f"0 of {voters} voted" in (await two_weeks_later(world)).post()
    return people


async def cast(world: World, people: list[Actor], ballots: str) -> None:
    rankings = [ranking for ranking, number in stored(ballots) for _ in range(number)]
    requests = (
        voter.request(f'/vote P-2 "{ranking}"') for voter, ranking in zip(people, rankings, strict=True)
    )
    for response in await asyncio.gather(*map(world.sends, requests)):
        assert isinstance(response, Reply)
        assert response.why is None, response


@pytest.mark.slow
async def test_kubernetes_2023(world: World) -> None:
    """There were 712 eligible voters, 11 candidates and 209 ballots. D, F, J and K were elected."""
    people = await large(world, 712, 4)
    await cast(world, people[:209], KUBERNETES[1]["ballots"])
    assert "209 of 712 voted." in "".join((await two_weeks_later(world)).posts)
    assert await roles(world, Role.FACILITATOR) == dict.fromkeys(("m4", "m6", "m10", "m11"), "2028")


@pytest.mark.slow
async def test_700_voters_a_tie_one_who_withdraws_and_one_who_leaves(world: World) -> None:
    ana, *others = people = await large(world, 700, 3)
    await cast(world, people[:350], "350*A>B>C>D>E>F>G>H>I>J>K")
    assert (await others[0].says("/member withdraw")).ok
    assert "No longer standing: m1 and m3." in (await others[2].says("/member leave")).post()
    await cast(world, people[350:], "350*A>C>B>D>F>E>G>H>I>J>K")

    tied = (await two_weeks_later(world)).outcome()
    assert tied == "Tie. m5, m6. Elected already: m2 and m4. A draw decides."
    assert await roles(world, Role.FACILITATOR) == {}
    await ana.says('/poll P-2 draw "EuroMillions of friday"')
    drawn = await ana.says(f'/poll P-2 draw "{NUMBERS}"')

    lucky, unlucky = (f"m{number}" for number in draw_order([NUMBERS], 11) if number in (5, 6))
    assert f"Elected: m2, m4 and {lucky}." in drawn.text
    assert await roles(world, Role.FACILITATOR) == dict.fromkeys(("m2", "m4", lucky), "2028")
    await others[1].says("/member leave")
    assert f"offered to {unlucky}," in (await ana.says("/inbox")).text


async def test_a_draw_takes_two_of_one_organisation_at_most(world: World) -> None:
    """RFC 8713, section 4.17."""
    names = ("ben Acme", "chi Acme", "dan Acme", "eve Acme", "fay Bolt")
    ana, *_ = await group(world, *names)
    assert (await ana.says('/rota create "facilitator" every:monday')).ok
    announced = await ana.says('/rota draw R-1 "EuroMillions of friday" per_organisation:2')
    assert "Of one organisation: ben, chi, dan and eve." in announced.post()
    assert not (await ana.says(f'/rota draw R-1 "{NUMBERS}" per_organisation:1')).ok
    await ana.says(f'/rota draw R-1 "{NUMBERS}"')
    plain = [*draw_order([NUMBERS], 6)]
    late = [number for number in plain if 2 <= number <= 5][2:]
    assert plain[-2:] != late, "else this would prove nothing"
    assert (await facts(world, "rota.drawn"))[0]["order"] == [
        participant for participant in plain if participant not in late
    ] + late
