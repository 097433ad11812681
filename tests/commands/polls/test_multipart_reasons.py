"""A multipart poll treats reasons as any other poll does, whoever enters the vote."""

from __future__ import annotations

import pytest

from tests.support.harness import Actor
from tests.support.scenarios.web_members import add_web_member, create_web_group
from tests.support.web.site import Site, fetch_page_as


@pytest.fixture
async def ana(site: Site) -> Actor:
    """The coordinator of a group that requires reasons, and to which Amina belongs by email."""
    ana = await create_web_group(site)
    await ana.send('/charter propose majority overrides:"reasons=required | visibility=open"')
    await add_web_member(site)
    await ana.send('/poll open "Adopt the report?" items:"Scope | Fees"')
    return ana


@pytest.mark.parametrize("choice", ["yes", "no 2"])
async def test_entered_vote_needs_a_reason(ana: Actor, choice: str) -> None:
    line = f'/vote P-1 "{choice}" for:"Amina Diallo"'
    assert "require a reason" in (await ana.send(line, expect="refusal")).text
    await ana.send(f'{line} reason:"Said by phone"')


async def test_vote_on_single_items_keeps_its_reason(ana: Actor) -> None:
    await ana.send('/vote P-1 "no 2" reason:"Too dear"')
    await ana.send('/vote P-1 "yes 1" reason:"Wide enough"')
    assert "Too dear" in await fetch_page_as(ana, "/harmattan/P-1.2")
    assert "differs" not in (await ana.send("/audit verify")).text


@pytest.mark.parametrize("line", ["/vote P-1", '/vote P-1 for:"Amina Diallo"'])
async def test_ballot_form_asks_for_the_reason(ana: Actor, line: str) -> None:
    form = await ana.open_form(line)
    reason = form.find_field("reason")
    assert reason is not None
    assert reason.required
    await ana.submit_form(form, **{"choice yes=": "1", "reason": "Wide enough"})
    assert "Wide enough" in await fetch_page_as(ana, "/harmattan/P-1.1")


async def test_ballot_form_offers_every_step_of_a_scale(ana: Actor) -> None:
    await ana.send('/poll open "Adopt the annex?" items:"Scope | Fees" method:gradients')
    form = await ana.open_form("/vote P-2")
    menu = form.find_field("choice 2")
    assert menu is not None
    veto = next(choice.value for choice in menu.choices if choice.value.endswith("step-8"))
    await ana.submit_form(form, **{"choice 2": veto, "reason": "Too dear"})
    assert "Too dear" in await fetch_page_as(ana, "/harmattan/P-2.2")


@pytest.mark.parametrize(("first", "again", "poll"), [("no", "no", "P-1"), ("no 2", "yes 1, no 2", "P-1.2")])
async def test_repeated_vote_keeps_its_reason(site: Site, first: str, again: str, poll: str) -> None:
    ana = await create_web_group(site)
    await ana.send('/poll open "Adopt the report?" items:"Scope | Fees" binding:no votes:live')
    await ana.send(f'/vote P-1 "{first}" reason:"Too dear"')
    await ana.send(f'/vote P-1 "{again}"')
    assert "Too dear" in (await ana.send(f"/poll show {poll} section:votes")).text


async def test_entered_vote_does_not_replace_the_members_own_vote_on_an_item(site: Site) -> None:
    ana = await create_web_group(site)
    amina = await add_web_member(site)
    await ana.send('/poll open "Adopt the report?" items:"Scope | Fees"')
    await ana.send('/vote P-1 yes for:"Amina Diallo"')
    await amina.click("No", await amina.get("/harmattan/P-1.2"))
    assert "already voted on item 2" in (await ana.send('/vote P-1 "yes 2" for:"Amina Diallo"', expect="refusal")).text
