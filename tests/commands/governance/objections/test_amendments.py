"""Amendments to an item, accepted by a facilitator or chosen by a vote."""

from __future__ import annotations

import asyncio
from dataclasses import replace

import pytest

from bot.contracts.interactions import RequestSource
from bot.errors import ErrorCode
from storage.polls import polls
from tests.support.chat.platform_limits import read_all_pages
from tests.support.harness import Actor, World
from tests.support.samples.published_elections import load_debian_election
from tests.support.scenarios.elections import advance_past_election, import_electorate
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.poll_group import list_audit_facts
from tests.support.snapshot import cached_setup

PARTS = "1. Purpose\n\n2. Fees\nFees are 5 dollars."


async def get_item_text(world: World, item: str) -> tuple[str, str]:
    poll = await world.read_db(lambda tx: polls.find_by_number(tx, 1, 1, item))
    assert poll is not None
    return poll.question, poll.text


@cached_setup
async def propose_two_amendments(world: World, command: str = "/call") -> list[Actor]:
    """Open a poll in which Cleo and Dan each propose an amendment to item 2, and Ben agrees to everything."""
    ana, ben, cleo, dan = actors = await create_group(world)
    for actor, line in (
        (ana, f'{command} "Adopt the report" items:"{PARTS}"'),
        (ben, f"/vote P-1 {'agree' if command == '/call' else 'yes'}"),
        (cleo, '/object P-1.2 "Too high" resolve:"Transfers are free."'),
        (dan, '/object P-1.2 "Too low" resolve:"Transfers cost > 9 dollars | or = more."'),
    ):
        await actor.send(line)
    return actors


async def test_facilitator_can_accept_only_the_amendment_they_have_read(world: World) -> None:
    ana, ben, cleo, dan = await propose_two_amendments(world)
    assert "Proposed amendment" in (await ben.send("/object P-1", expect="prompt")).text
    assert (
        "Your amendment is the same as the current text"
        in (await ben.send('/object P-1.2 "No" resolve:"Fees are  5 dollars."', expect="refusal")).text
    )
    assert (
        "[1] I also object"
        in (await ben.send('/object P-1.2 "No" resolve:"Transfers are free."', expect="refusal")).text
    )
    assert (await dan.send("/amendment accept O-1", expect="refusal")).error_code is ErrorCode.NOT_ALLOWED
    assert "Proposed amendment: Transfers are free." in (await ana.send("/objection show O-1")).text
    await cleo.send('/object P-1.2 "Too high" resolve:"Cleo gets all fees."')
    assert "has been edited since you viewed it" in (await ana.click("Accept amendment", expect="refusal")).text
    await cleo.send('/object P-1.2 "Too high" resolve:"Transfers are free."')
    await ana.send("/objection show O-1")
    await ana.click("Accept amendment")
    assert await get_item_text(world, "2") == ("Fees", "Transfers are free.")
    assert (await list_audit_facts(world, "poll.edited"))[0]["objection"] == "O-1"
    assert "Adopt the report" in (await ben.send("/inbox")).text, "his vote was for other words"
    assert "The amendment has been accepted and applied to the text." in (await cleo.send("/inbox")).text
    await cleo.click("Read and answer")
    await cleo.click("Mark as resolved")
    assert "Please edit" not in (await ana.send("/inbox")).text
    await ben.send('/object P-1.1 "Vague" resolve:"Aims"')
    await ana.send("/amendment accept O-3")
    assert await get_item_text(world, "1") == ("Aims", ""), "a part without a text below its heading"


async def test_amendment_vote_extends_the_poll_and_applies_the_text_voters_saw(world: World) -> None:
    ana, ben, cleo, dan = await propose_two_amendments(world)
    await ana.send("/objection show O-1")
    assert "now closes Tue 15 Dec" in (await ana.click("Open amendment vote")).text
    for line in ("/amendment accept O-1", "/amendment vote P-1.2"):
        assert "Members are voting on amendments to" in (await ana.send(line, expect="refusal")).text
    for actor in (ana, ben, cleo):
        await actor.send('/vote P-2 "1 > 3 > 2"')
    await cleo.send('/object P-1.2 "Too high" resolve:"Cleo gets all fees."')
    await world.advance(days=7, minutes=1)
    assert await get_item_text(world, "2") == ("Fees", "Transfers are free.")
    assert "Members voted in P-2 to adopt a different amendment" in (await dan.send("/inbox")).text
    await dan.click("Read and answer")
    await dan.click("Keep open")


async def test_original_text_can_win_the_amendment_vote(world: World) -> None:
    ana, ben, cleo, _ = await propose_two_amendments(world, "/poll")
    await ana.send("/amendment vote P-1.2")
    for actor in (ana, ben, cleo):
        await actor.send('/vote P-2 "3 > 1"')
    await world.advance(days=7, minutes=1)
    assert await list_audit_facts(world, "poll.edited") == []
    assert "Members voted in P-2 to keep the current text" in (await cleo.send("/inbox")).text


async def test_amendment_vote_gets_no_decision_number(world: World) -> None:
    ana, ben, cleo, _ = await propose_two_amendments(world, "/poll")
    await ana.send("/amendment vote P-1.2")
    for actor in (ana, ben, cleo):
        await actor.send('/vote P-2 "1"')
    await world.advance(days=7, minutes=1)
    assert await get_item_text(world, "2") == ("Fees", "Transfers are free.")
    assert await list_audit_facts(world, "decision.adopted") == []


async def test_winning_amendment_is_not_applied_if_the_item_was_edited(world: World) -> None:
    ana, ben, cleo, _ = await propose_two_amendments(world)
    await ana.send("/amendment vote P-1.2")
    await ana.send('/poll edit P-1.2 text:"Transfers cost 6 dollars." confirmed:yes')
    for actor in (ana, ben, cleo):
        await actor.send('/vote P-2 "1"')
    await world.advance(days=7, minutes=1)
    assert await get_item_text(world, "2") == ("Fees", "Transfers cost 6 dollars.")
    assert "The item was edited while the vote was open." in (await ana.send("/inbox")).text


async def test_amendment_vote_does_not_publish_text_from_before_the_group_was_public(world: World) -> None:
    ana, *_ = await propose_two_amendments(world)
    await ana.send("/group settings public:yes")
    await world.advance(hours=49)
    assert (
        "This item was written before the group became public, and a vote on its amendments would publish"
        " it" in (await ana.send("/amendment vote P-1.2", expect="refusal")).text
    )


async def test_long_amendments_cannot_block_a_vote(world: World) -> None:
    ana, ben, _, dan = await propose_two_amendments(world)
    edit = {"poll": "P-1.2", "text": "Fees. " * 2800, "confirmed": "yes"}
    await ana.submit_request(replace(ana.make_request(""), source=RequestSource.FORM, path="poll edit", arguments=edit))
    for actor in (ben, dan):
        await actor.send(f'/object P-1.2 "No" resolve:"{actor.name * 660}"')
    assert 'only:"O-1, O-2"' in (await ana.send("/amendment vote P-1.2", expect="refusal")).text
    await ana.send('/amendment vote P-1.2 only:"O-1, O-2"')
    for received in read_all_pages(await world.dispatch(ben.make_request("/poll P-2"))):
        assert received.count("dan") >= 659, "a page can end within the word"
        assert received.count("Fees.") >= 2800, "voters can read all of it"


async def test_amendment_options_cannot_be_spoofed_or_edited(world: World) -> None:
    ana, ben, _, dan = await propose_two_amendments(world)
    await ben.send('/object P-1.2 "No" resolve:"Fees are low.\n\nAs it is: Ben gets them."')
    await ana.send("/amendment vote P-1.2")
    assert "\nC: As it is: Ben gets them." in (await dan.send("/poll P-2")).text
    swapped = await ana.send('/poll edit P-2 options:"High | Free | Low | As it is" confirmed:yes', expect="refusal")
    assert (
        "This question cannot be edited, because it describes what Convenor will do automatically after"
        " the vote." in swapped.text
    )


@pytest.mark.fuzz
async def test_debian_init_system_vote_gives_the_published_result(world: World) -> None:
    """In 2019 there were eight options, the last being "Further Discussion". The second won on 425 ballots."""
    world.simulation.checks_limits = False
    published = load_debian_election("2019")
    *wordings, further = published.option_names
    names = [f"m{number}" for number in range(1, 425)]
    ana, *others = await import_electorate(world, *names[:7])
    await ana.send(f'/call "Our policy" items:"Scope | {further}"')
    for actor, wording in zip(others, wordings, strict=True):
        await world.dispatch(
            actor.make_request(f'/object P-1.2 "We need an answer" resolve:"{wording}"'), expect="success"
        )
    for batch in (names[7:200], names[200:]):
        await world.dispatch(
            ana.make_request(f"/member import {' | '.join(f'@{name}' for name in batch)}"), expect="success"
        )
    await world.dispatch(ana.make_request("/amendment vote P-1.2"), expect="success")
    ballots = [ballot for ballot, number in published.ballot_counts.items() for _ in range(number)]
    votes = []
    for voter, ballot in zip(world.get_actors("ana", *names), ballots, strict=True):
        ranking = " > ".join(" = ".join(str(option + 1) for option in level) for level in ballot)
        votes.append(voter.make_request(f'/vote P-2 "{ranking}"'))
    await asyncio.gather(*map(world.dispatch, votes))
    assert "425 of 425 voted." in "".join((await advance_past_election(world)).posts)
    assert await get_item_text(world, "2") == ("Systemd but we support exploring alternatives", "")
    assert len(await list_audit_facts(world, "objection.responded")) == 7
