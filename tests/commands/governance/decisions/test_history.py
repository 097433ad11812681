"""A decision keeps every determination, challenge, response, appeal and ruling."""

import re

import pytest

from adapters.web.services.pages import PublicPages
from tests.support.harness import Actor, World
from tests.support.scenarios.consensus_group import IETF, create_closed_poll, create_determined_decision
from tests.support.scenarios.groups import GOVERNMENT, create_group, publish_group
from tests.support.scenarios.read_models import run_query
from tests.support.snapshot import cached_setup
from tests.support.web.site import fetch_public_page, fetch_response_as

STEPS = (
    ("ana", '/decision determine P-1 "rough consensus"', "All was weighed", "determined"),
    ("dan", "/decision challenge D-1", "Cost was ignored", "challenged"),
    ("ana", "/decision respond D-1", "It was not", "maintained"),
    ("dan", "/decision appeal D-1", "See the thread", "appealed"),
    ("ben", "/appeal decide D-1 set-aside", "The thread shows it", "set-aside"),
    ("ana", '/decision determine P-1 "no rough consensus"', "On second thoughts", "determined"),
)
TEXTS = [text for _, _, text, _ in STEPS]


@cached_setup
async def dispute(world: World, step_count: int = len(STEPS)) -> list[Actor]:
    """Take some of `STEPS` during a meeting."""
    actors = await create_closed_poll(world, IETF, ana="live", ben="live", cleo="live", dan='object reason:"No budget"')
    await actors[0].send('/objection respond O-1 "Page 4" unchanged')
    await actors[0].send('/meet "in 1 hour"')
    await world.advance(minutes=61)
    for name, line, text, _ in STEPS[:step_count]:
        await world.get_actor(name).send(f'{line} "{text}"')
    await actors[0].send("/meeting adjourn")
    return actors


async def read_decision(actor: Actor) -> dict:
    return await run_query(actor, "decisions/{decision}", decision="D-1")


async def list_views(actor: Actor) -> list[str]:
    addresses = ("/~1/D-1", "/~1/P-1", "/~1/D-1.json", "/~1/decisions.csv")
    lines = ("/decision show D-1", "/poll P-1", "/poll show P-1 minutes", "/minutes M-1")
    pages = [(await fetch_response_as(actor, address)).text for address in addresses]
    return [*pages, *[(await actor.send(line)).text for line in lines]]


@pytest.mark.slow
@pytest.mark.postgres
async def test_every_view_has_every_step(world: World) -> None:
    ana, *_ = await dispute(world)
    history = (await read_decision(ana))["history"]
    assert [(event["author_name"], event["text"], event["kind"]) for event in history] == [
        (name, text, kind) for name, _, text, kind in STEPS
    ]
    for view in await list_views(ana):
        assert all(text in view for text in TEXTS), view
    assert "No budget" in (await ana.send("/decision show D-1")).text


async def test_minutes_list_only_the_outcome_that_stands_as_a_decision(world: World) -> None:
    ana, *_ = await dispute(world)
    minutes = (await ana.send("/minutes M-1")).text
    assert "Rough consensus, as determined by ana. All was weighed\nSet aside on" in minutes
    assert "No rough consensus. Determined by ana." in minutes


async def test_ruling_is_not_given_as_the_rationale(world: World) -> None:
    ana, *_ = await dispute(world, len(STEPS) - 1)
    outcome = (await read_decision(ana))["outcome"]
    assert (outcome["rationale"], outcome["ruling"]["text"]) == (None, "The thread shows it")
    headings = [heading.text for heading in (await fetch_response_as(ana, "/~1/D-1")).dom.select("h2")]
    assert "Ruling on the appeal" in headings
    assert "Rationale" not in headings


async def test_erasure_takes_a_challengers_reasons_and_leaves_the_steps(world: World) -> None:
    ana, _, _, dan, _ = await dispute(world)
    await ana.send("/minutes approve M-1 confirmed:yes")
    await dan.send_dm("/privacy erase confirmed:yes")
    assert len((await read_decision(ana))["history"]) == len(STEPS)
    for view in await list_views(ana):
        assert [text for text in TEXTS if text not in view] == ["Cost was ignored", "See the thread"], view
        assert "from dan" not in view


async def test_history_of_a_proposal_from_before_publication_stays_private(world: World) -> None:
    ana, dan = (await dispute(world, 1))[::3]
    await publish_group(ana)
    await ana.send('/meet "in 1 hour"')
    await world.advance(minutes=61)
    await dan.send('/decision challenge D-1 "Cost was ignored"')
    await ana.send("/meeting adjourn")
    pages = PublicPages(world.app.engine, "")
    for address in ("/tea/D-1", "/tea/O-1", "/tea/decisions.csv", "/tea/decisions.json", "/tea/M-2", "/tea/reports"):
        page = (await fetch_public_page(pages, address)).text
        assert not any(text in page for text in (*TEXTS, "No budget")), address
    assert "Cost was ignored" in (await fetch_response_as(ana, "/tea/M-2")).text


async def test_changed_outcome_keeps_the_first_determination(world: World) -> None:
    ana, _, _, dan, _ = await create_determined_decision(world, IETF, "rough consensus")
    await dan.send('/decision challenge D-1 "Cost was ignored"')
    await ana.send('/decision respond D-1 "You are right" designation:"no rough consensus"')
    first, _, changed = (await read_decision(ana))["history"]
    assert (first["label"], first["text"]) == ("Rough consensus, as determined by ana", "All was weighed")
    assert (changed["kind"], changed["text"]) == ("changed", "You are right")


@cached_setup
async def appeal_beside_a_challenge(world: World) -> list[Actor]:
    """Have Dan appeal while Eve's challenge awaits a response."""
    actors = ana, _, _, dan, eve = await create_determined_decision(world, IETF, "rough consensus")
    await dan.send('/decision challenge D-1 "Cost was ignored"')
    await ana.send('/decision respond D-1 "It was not"')
    await eve.send('/decision challenge D-1 "Time was ignored"')
    await dan.send('/decision appeal D-1 "See the thread"')
    return actors


async def list_case_states(actor: Actor) -> list[str]:
    return [case["state"] for case in (await read_decision(actor))["appeals"]]


async def test_challenge_is_answered_while_another_members_appeal_stays_open(world: World) -> None:
    ana, ben, _, _, eve = await appeal_beside_a_challenge(world)
    await ana.send('/decision respond D-1 "Nor was time"')
    assert await list_case_states(ana) == ["maintained", "maintained", "open"]
    decision = await read_decision(ana)
    assert decision["state"] == "appealed"
    assert [event["kind"] for event in decision["history"] if event["due_at"]] == ["appealed"]
    assert "Accept" in (await eve.send("/inbox")).text
    await ana.send('/decision respond D-1 "Once more"', expect="refusal")
    await ben.send('/appeal decide D-1 confirmed "It was weighed"')


async def test_ruling_answers_no_challenge(world: World) -> None:
    ana, ben, *_ = await appeal_beside_a_challenge(world)
    await ben.send('/appeal decide D-1 confirmed "It was weighed"')
    assert await list_case_states(ana) == ["maintained", "open", "confirmed"]
    await ben.send('/appeal decide D-1 confirmed "Once more"', expect="refusal")
    await ana.send('/decision respond D-1 "Nor was time"')


async def test_determination_that_is_due_has_a_button_outside_the_menu(world: World) -> None:
    ana, *_ = await create_closed_poll(world, IETF, ana="live", ben="live")
    page = await fetch_response_as(ana, "/~1/P-1")
    assert page.dom.select(".button.primary", text="Determine outcome")
    assert not page.dom.select("#manage *", text="Determine outcome")


async def test_steps_of_objections_and_of_the_decision_are_dated_and_in_one_order(world: World) -> None:
    votes = {"cleo": 'object reason:"Too soon"', "dan": 'object reason:"No budget"'}
    ana, *_ = await create_closed_poll(world, IETF, ana="live", ben="live", **votes)
    for line in (
        '/objection respond O-2 "Page 4" unchanged',
        '/objection respond O-1 "Page 5" unchanged',
        '/decision determine P-1 "rough consensus" "All was weighed"',
    ):
        await ana.send(line)
    lines = (await ana.send("/decision show D-1")).text.splitlines()
    steps = [line.partition(" · ")[2] for line in lines if " Dec · " in line]
    assert [step.rpartition(": ")[2] for step in steps] == [
        "Too soon",
        "No budget",
        "Page 4",
        "Page 5",
        "All was weighed",
    ]
    assert steps[2] == "Objection O-2 · Response from ana: Page 4"


@pytest.mark.postgres
async def test_later_decision_says_which_one_it_supersedes(world: World) -> None:
    ana, ben = await create_group(world, members={"ana": GOVERNMENT, "ben": GOVERNMENT})
    for number in (1, 2):
        await ana.send(f'/poll "Plan {number}?" closes:"in 3 days"')
        for voter in (ana, ben):
            await voter.send(f"/vote P-{number} yes")
        await world.advance(days=4)
    await ana.send("/decision supersede D-1 by:D-2")
    later = await run_query(ana, "decisions/{decision}", decision="D-2")
    assert later["supersedes_ids"] == ["D-1"]
    assert [event["kind"] for event in later["history"]] == ["adopted", "supersedes"]
    assert [event["kind"] for event in (await read_decision(ana))["history"]] == ["adopted", "superseded"]
    views = [(await ana.send(line)).text for line in ("/decision show D-2", "/poll P-2", "/poll show P-2 minutes")]
    views += [(await fetch_response_as(ana, address)).text for address in ("/~1/D-2", "/~1/decisions.csv")]
    for view in views:
        assert "Supersedes D-1" in re.sub(r"<[^>]*>|[\u2066-\u2069]", "", view)
