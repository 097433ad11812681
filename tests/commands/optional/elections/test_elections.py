"""Elections: nominations, the vote, ties and terms of office."""

import asyncio

import pytest
from syrupy.assertion import SnapshotAssertion

from bot.contracts.interactions import Form, Reply
from bot.domain.members import Role
from tests.support.chat.notation import format_view
from tests.support.database.database_dump import dump_cells, list_columns_containing
from tests.support.harness import Actor, World
from tests.support.samples.published_elections import KUBERNETES, parse_ballots
from tests.support.scenarios.elections import (
    OPEN_ELECTION_LINE,
    advance_past_election,
    cast_election_votes,
    get_term_ends,
    import_electorate,
    nominate_selves,
)
from tests.support.scenarios.poll_group import list_audit_facts


async def test_election_runs_from_nominations_to_filling_a_vacancy(world: World, snapshot: SnapshotAssertion) -> None:
    ana, ben, chi, dan, eve, fay = await import_electorate(world, "ben", "chi", "dan", "eve", "fay")
    await ana.send('/member role @ben coordinator until:"31 january 2027"')
    await ana.send('/member role @eve coordinator until:"31 january 2027"')
    await ana.send('/member role @fay coordinator until:"30 june 2027"')
    assert format_view(await ana.open_form("/election open")) == snapshot(name="election-form")
    assert "Terms of office that end with this election: ben and eve." in (await ana.send(OPEN_ELECTION_LINE)).text
    await nominate_selves(ben, chi, dan)
    assert format_view(world.get_message("candidates:")) == snapshot(name="names")
    assert "already in progress" in (await ana.send(OPEN_ELECTION_LINE, expect="refusal")).text

    assert "Secret ballot" in "\n".join((await world.advance(hours=1)).posts)
    assert "ben: second term.\nI am ben." in (await fay.send("/poll P-2")).text
    first, *_ = (await fay.open_form("/vote P-2")).fields
    assert all(choice.description for choice in first.choices), "what they said stands beside the ranking"
    assert "Nominations have closed" in (await fay.send('/election nominate P-2 "Late"', expect="refusal")).text
    await cast_election_votes("chi > ben > dan", ana, ben, chi)
    await cast_election_votes("dan > chi", dan)
    response = await world.advance(hours=1)

    announcement = "Elected: chi and ben. Role: coordinator until Sun 31 Dec 2028. Thank you, eve. Your term has ended."
    assert response.get_poll_outcome() == announcement
    assert announcement in " ".join(response.get_post().split())
    assert await get_term_ends(world, Role.COORDINATOR) == {
        "ana": "",
        "ben": "2028",
        "chi": "2028",
        "fay": "2027",
    }
    assert "Your role in Steering is member" in (await eve.send("/inbox")).text
    assert "coordinator until Sun 31 Dec 2028" in (await chi.send("/inbox")).text
    assert "ben: second term." in (await dan.send("/member show @ben")).text
    assert [entry["participant"] for entry in await list_audit_facts(world, "election.term_ended")] == [5]

    await chi.send("/member leave")
    await dan.send("/election nominate P-2", expect="refusal")
    await ben.send('/member role @dan coordinator until:"31 december 2028"')
    assert (await get_term_ends(world, Role.COORDINATOR))["dan"] == "2028"


@pytest.mark.parametrize(("change", "expected"), [("", ("member", 2)), ("coordinator seats:1", ("coordinator", 1))])
async def test_typed_repeat_keeps_the_role_and_the_seats(world: World, change: str, expected: tuple[str, int]) -> None:
    (ana,) = await import_electorate(world)
    await ana.send(OPEN_ELECTION_LINE.replace("coordinator seats", "member seats"))
    await world.advance(hours=1)
    await ana.send(f'/election open "Again" {change} until:2028-12-31 like:P-1')
    _, repeated = await list_audit_facts(world, "election.nominations_opened")
    assert (repeated["role"], repeated["seats"]) == expected


async def reopen_nominations(facilitator: Actor) -> None:
    await facilitator.click("Reopen nominations", expect="prompt")
    form = facilitator.world.last_response
    assert isinstance(form, Form)
    values = {field.name: field.value for field in form.fields} | {"closes": "8 december"}
    await facilitator.submit_form(form, **values)


async def test_reopened_nominations_keep_the_terms_of_the_failed_election(world: World) -> None:
    (ana,) = await import_electorate(world)
    await ana.send(OPEN_ELECTION_LINE.replace("coordinator seats", "facilitator seats"))
    await world.advance(hours=1)
    await ana.send("/poll P-1")
    await reopen_nominations(ana)
    first, second = await list_audit_facts(world, "election.nominations_opened")
    assert first == second
    assert "Who coordinates in 2028?" in (await ana.send("/poll P-2")).text


@pytest.mark.parametrize("command", ["election nominate", "election withdraw"])
async def test_refusal_names_the_poll_that_was_inferred(world: World, command: str) -> None:
    ana, _ = await import_electorate(world, "ben")
    await ana.send('/poll "Tea?"')
    named, inferred = (
        await ana.send(f"/{command} P-1", expect="refusal"),
        await ana.send(f"/{command}", expect="refusal"),
    )
    for result in (named, inferred):
        assert "P-1 (“Tea?”) is not an election. A facilitator can call for nominations" in result.text
    assert "You did not enter an ID, so Convenor tried P-1." in inferred.text
    assert "You did not enter an ID" not in named.text


async def test_uncontested_candidates_need_approval(world: World) -> None:
    ana, ben, chi = people = await import_electorate(world, "ben", "chi")
    await ana.send(OPEN_ELECTION_LINE)
    await nominate_selves(ben, chi)
    assert "Select every candidate you support." in "\n".join((await world.advance(hours=1)).channel_posts)
    await cast_election_votes("no", *people)
    await world.advance(hours=1)
    assert await get_term_ends(world, Role.COORDINATOR) == {"ana": ""}

    assert "No one was elected." in (await ana.send("/inbox")).text
    await reopen_nominations(ana)
    assert "No one was elected." not in (await ana.send("/inbox")).text
    await nominate_selves(ben, chi)
    await world.advance(days=8)
    await cast_election_votes("yes", *people, on="P-4")
    assert "No longer in the election: chi." in (await chi.send("/election withdraw P-4")).get_post()
    line = (await world.advance(days=7)).get_post()
    assert "Elected: ben. Role: coordinator until Sun 31 Dec 2028." in line
    assert await get_term_ends(world, Role.COORDINATOR) == {"ana": "", "ben": "2028"}


async def test_proposer_is_told_why_no_vote_followed(world: World) -> None:
    ana = world.get_actor("ana")
    await ana.send('/group create "Steering" stakeholders:none')
    assert (
        "That date is in the past." in (await ana.send('/election open "Who?" until:2020-12-31', expect="refusal")).text
    )
    await ana.send(OPEN_ELECTION_LINE)
    assert "There are no candidates." in (await world.advance(hours=1, minutes=2)).list_dms("ana")[-1]
    await reopen_nominations(ana)
    await nominate_selves(ana)
    response = await world.advance(days=8)
    assert "A secret ballot is not possible because only one person is eligible to vote" in " ".join(
        response.list_dms("ana")[-1].split()
    )
    assert response.get_poll_outcome().startswith("Closed. No election was held.")


@pytest.mark.parametrize(
    ("closes", "nominations_close", "vote_closes"),
    [("", "Tue 15", "Tue 22"), ("closes:friday", "Fri 4", "Mon 7")],
)
async def test_nominations_and_vote_close_at_the_end_of_a_day(
    world: World, closes: str, nominations_close: str, vote_closes: str
) -> None:
    ana, ben = await import_electorate(world, "ben")
    await ana.send("/group settings zone:UTC+9")
    assert (
        f"{nominations_close} Dec, 23:59"
        in (await ana.send_dm(f'/election open "Who?" until:2028-12-31 {closes}')).text
    )
    await nominate_selves(ben)
    response = await world.advance(days=4 if closes else 15)
    assert f"Vote by {vote_closes} Dec, 23:59" in next(post for post in response.posts if "Abstain" in post)


async def test_a_new_time_zone_does_not_move_the_vote(world: World) -> None:
    ana, ben = await import_electorate(world, "ben")
    await ana.send('/election open "Who?" until:2028-12-31 closes:friday')
    await nominate_selves(ben)
    await ana.send("/group settings zone:UTC+9")
    response = await world.advance(days=4)
    assert "Tue 8 Dec, 08:59" in next(post for post in response.posts if "Abstain" in post)


@pytest.mark.slow
async def test_ranking_accepts_numeric_names_and_up_to_25_candidates(world: World) -> None:
    ana, *others = await import_electorate(world, "1", *(f"p{number}" for number in range(25)))
    await ana.send(OPEN_ELECTION_LINE)
    for person in others[:25]:
        await world.dispatch(person.make_request('/election nominate P-1 "Me"'), expect="success")
    assert (
        "A ranked ballot can have at most 25 options."
        in (await others[25].send('/election nominate "Me"', expect="refusal")).text
    )
    assert "Rank options" in "\n".join((await world.advance(hours=1)).channel_posts)
    await ana.send("/poll P-2")


async def test_erased_candidates_name_is_removed_everywhere(world: World) -> None:
    ana, ben, chi, zork = people = await import_electorate(world, "ben", "chi", "zork")
    await ana.send(OPEN_ELECTION_LINE)
    for person in (ben, chi, zork):
        await person.send('/election nominate "Me"')
    await world.advance(hours=1)
    await cast_election_votes("zork > chi > ben", ana, ben)
    await cast_election_votes("zork > ben > chi", chi, zork)
    await world.advance(hours=1)
    assert "Should ana replace zork as coordinator?" in (await ana.send("/member recall @zork")).text
    await cast_election_votes("no", *people, on="P-3")
    await zork.send_dm("/privacy erase confirmed:yes")
    assert not list_columns_containing(await world.read_db(dump_cells), "zork")
    assert "Elected: participant 4." in (await ben.send("/poll P-2")).text
    assert "replace participant 4 as coordinator?" in (await ben.send("/poll P-3")).text


# Large elections


async def open_large_election(world: World, voters: int, seats: int) -> list[Actor]:
    """Open the vote of an election whose candidates are the first eleven members after the founder."""
    people = await import_electorate(world, *(f"m{number}" for number in range(1, voters)))
    line = f'/election open "Who steers?" facilitator seats:{seats} until:"31 december 2028"'
    await people[0].send(line)
    for person in people[1:12]:
        await world.dispatch(person.make_request('/election nominate P-1 "Me"'), expect="success")
    assert f"Turnout: 0 of {voters}" in (await advance_past_election(world)).get_post()
    return people


async def cast_rankings(world: World, people: list[Actor], ballots: str) -> None:
    rankings = [ranking for ranking, number in parse_ballots(ballots) for _ in range(number)]
    requests = (voter.make_request(f'/vote P-2 "{ranking}"') for voter, ranking in zip(people, rankings, strict=True))
    for response in await asyncio.gather(*map(world.dispatch, requests)):
        assert isinstance(response, Reply)
        assert response.error_code is None, response


@pytest.mark.slow
async def test_kubernetes_2023_election_gives_the_published_result(world: World) -> None:
    """There were 712 eligible voters, 11 candidates and 209 ballots. D, F, J and K were elected."""
    people = await open_large_election(world, 712, 4)
    await cast_rankings(world, people[:209], KUBERNETES[1]["ballots"])
    assert "209 of 712 voted." in "".join((await advance_past_election(world)).posts)
    assert await get_term_ends(world, Role.FACILITATOR) == dict.fromkeys(("m4", "m6", "m10", "m11"), "2028")
