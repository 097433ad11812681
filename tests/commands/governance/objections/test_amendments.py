"""Amendments to an item, accepted by a facilitator or chosen by a vote."""

from __future__ import annotations

import asyncio

from bot.errors import ErrorCode
from bot.models.interactions import Form
from commands.polls.tally.ballot_files import read
from commands.polls.tally.elections import Ranked
from storage.polls import polls
from tests.support.harness import Actor, World
from tests.support.poll_cases import PUBLISHED
from tests.support.scenarios.elections import group, two_weeks_later
from tests.support.scenarios.poll_group import facts, four
from tests.support.snapshot import played_once

PARTS = "1. Purpose\n\n2. Fees\nFees are 5 dollars."


async def text_of_part(world: World, part: str) -> tuple[str, str]:
    poll = await world.reads(lambda tx: polls.find_by_number(tx, 1, 1, None, part))
    assert poll is not None
    return poll.question, poll.text


@played_once
async def proposed(world: World, asks: str = "/call") -> list[Actor]:
    """Open a poll in which Cleo and Dan each propose an amendment to item 2, and Ben agrees to everything."""
    ana, ben, cleo, dan = actors = await four(world)
    for actor, line in (
        (ana, f'{asks} "Adopt the report" parts:"{PARTS}"'),
        (ben, f"/vote P-1 {'agree' if asks == '/call' else 'yes'}"),
        (cleo, '/object P-1.2 "Too high" resolve:"Transfers are free."'),
        (dan, '/object P-1.2 "Too low" resolve:"Transfers cost > 9 dollars | or = more."'),
    ):
        response = await actor.says(line)
        assert response.ok, response.text
    return actors


async def test_a_facilitator_uses_the_wording_that_they_have_read(world: World) -> None:
    ana, ben, cleo, dan = await proposed(world)
    assert "What should it say?" in (await ben.says("/object P-1")).text
    assert "says this already" in (await ben.says('/object P-1.2 "No" resolve:"Fees are  5 dollars."')).text
    assert "[1] Support" in (await ben.says('/object P-1.2 "No" resolve:"Transfers are free."')).text
    assert (await dan.says("/objection use O-1")).why is ErrorCode.NOT_ALLOWED
    assert "It should say: Transfers are free." in (await ana.says("/objection show O-1")).text
    await cleo.says('/object P-1.2 "Too high" resolve:"Cleo gets all fees."')
    assert "has changed since you read it" in (await ana.presses("Use this wording")).text
    await cleo.says('/object P-1.2 "Too high" resolve:"Transfers are free."')
    await ana.says("/objection show O-1")
    assert (await ana.presses("Use this wording")).ok
    assert await text_of_part(world, "2") == ("Fees", "Transfers are free.")
    assert (await facts(world, "poll.amended"))[0]["objection"] == "O-1"
    assert "Adopt the report" in (await ben.says("/me")).text, "his vote was for other words"
    assert "The part has this wording now." in (await cleo.says("/me")).text
    assert (await cleo.presses("Yes, resolved")).ok
    assert "Please edit" not in (await ana.says("/me")).text
    await ben.says('/object P-1.1 "Vague" resolve:"Aims"')
    assert (await ana.says("/objection use O-3")).ok
    assert await text_of_part(world, "1") == ("Aims", ""), "a part without a text below its heading"


async def test_the_winner_is_what_voters_read_and_the_whole_waits_for_it(world: World) -> None:
    ana, ben, cleo, dan = await proposed(world)
    await ana.says("/objection show O-1")
    assert "P-1 now closes Tue 15 Dec" in (await ana.presses("Let members choose")).text
    for line in ("/objection use O-1", "/objection choose P-1.2"):
        assert "Members are choosing" in (await ana.says(line)).text
    for actor in (ana, ben, cleo):
        assert (await actor.says('/vote P-2 "1 > 3 > 2"')).ok
    await cleo.says('/object P-1.2 "Too high" resolve:"Cleo gets all fees."')
    await world.passes(days=7, minutes=1)
    assert await text_of_part(world, "2") == ("Fees", "Transfers are free.")
    assert "Members chose another wording: P-2" in (await dan.says("/me")).text
    await dan.presses("No, keep it")
    await dan.presses("Ask a mediator")
    assert isinstance(form := world.answer, Form)
    assert form.fields[0].value == "Mediate on O-2: Fees"


async def test_the_text_as_it_is_can_win(world: World) -> None:
    ana, ben, cleo, _ = await proposed(world, "/poll")
    assert (await ana.says("/objection choose P-1.2")).ok
    for actor in (ana, ben, cleo):
        assert (await actor.says('/vote P-2 "3 > 1"')).ok
    await world.passes(days=7, minutes=1)
    assert await facts(world, "poll.amended") == []
    assert "Members chose to keep the text: P-2" in (await cleo.says("/me")).text


async def test_a_part_that_was_edited_meanwhile_stays_and_who_asked_reads_why(world: World) -> None:
    ana, ben, cleo, _ = await proposed(world)
    await ana.says("/objection choose P-1.2")
    assert (await ana.says('/poll amend P-1.2 text:"Transfers cost 6 dollars."')).ok
    for actor in (ana, ben, cleo):
        await actor.says('/vote P-2 "1"')
    await world.passes(days=7, minutes=1)
    assert await text_of_part(world, "2") == ("Fees", "Transfers cost 6 dollars.")
    assert "The part was edited meanwhile." in (await ana.says("/me")).text


async def test_a_ranking_never_shows_a_text_from_before_the_group_was_public(world: World) -> None:
    ana, *_ = await proposed(world)
    await ana.says("/group set public:yes")
    await world.passes(hours=49)
    assert "This text is not public" in (await ana.says("/objection choose P-1.2")).text


async def test_long_wordings_cannot_hold_up_a_ranking(world: World) -> None:
    ana, ben, _, dan = await proposed(world)
    for actor in (ben, dan):
        assert (await actor.says(f'/object P-1.2 "No" resolve:"{actor.name * 660}"')).ok
    assert 'only:"O-1, O-2"' in (await ana.says("/objection choose P-1.2")).text
    assert (await ana.says('/objection choose P-1.2 only:"O-1, O-2"')).ok
    assert "dan" * 660 in "".join((await ben.says("/poll P-2")).text.split()), "voters can read all of it"


async def test_nobody_makes_voters_read_other_words_than_those_that_win(world: World) -> None:
    ana, ben, _, dan = await proposed(world)
    assert (await ben.says('/object P-1.2 "No" resolve:"Fees are low.\n\nAs it is: Ben gets them."')).ok
    await ana.says("/objection choose P-1.2")
    assert "\nC: As it is: Ben gets them." in (await dan.says("/poll P-2")).text
    swapped = await ana.says(
        '/poll translate P-2 fr "Quel texte ?" options:"Cher | Gratuit | Bas | Tel quel"'
    )
    assert "The question says what will be done." in swapped.text


async def test_the_vote_of_debian_on_init_systems(world: World) -> None:
    """In 2019 there were eight options, the last being "Further Discussion". The second won on 425 ballots."""
    world.stage.looks = False
    published = read((PUBLISHED / "debian-2019.txt").read_text())
    *wordings, further = published.options
    names = [f"m{number}" for number in range(1, 425)]
    ana, *others = await group(world, *names[:7])
    assert (await ana.says(f'/call "Our policy" parts:"Scope | {further}"')).ok
    for actor, wording in zip(others, wordings, strict=True):
        await world.sends(actor.request(f'/object P-1.2 "We need an answer" resolve:"{wording}"'))
    for batch in (names[7:200], names[200:]):
        await world.sends(ana.request(f"/member import {' | '.join(f'@{name}' for name in batch)}"))
    await world.sends(ana.request("/objection choose P-1.2"))
    ballots = [ballot for ballot, number in published.ballots.items() for _ in range(number)]
    votes = []
    for voter, ballot in zip(world.people("ana", *names), ballots, strict=True):
        assert isinstance(ballot, Ranked)
        ranking = " > ".join(" = ".join(str(option + 1) for option in level) for level in ballot.tiers)
        votes.append(voter.request(f'/vote P-2 "{ranking}"'))
    await asyncio.gather(*map(world.sends, votes))
    assert "425 of 425 voted." in "".join((await two_weeks_later(world)).posts)
    assert await text_of_part(world, "2") == ("Systemd but we support exploring alternatives", "")
    assert len(await facts(world, "objection.answered")) == 7
