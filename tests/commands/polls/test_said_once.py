"""Receipts and details repeat nothing, and leave out nothing that their reader needs."""

import re

import pytest

from tests.support.harness import Actor, World
from tests.support.scenarios.groups import create_group
from tests.support.web.site import fetch_page_as

MEMBERS = {
    "ana": "government",
    "ben": "private sector",
    "finn": "private sector",
    "cleo": "civil society",
    "dan": "civil society",
    "eli": "technical community",
}
OPTIONS = 'options:"Lima | Oslo | Rome"'
BUTTON = re.compile(r"\[\d+\] (.+?)(?=  |$)", re.MULTILINE)


async def read(actor: Actor, line: str = "/poll show P-1") -> str:
    return (await actor.send(line)).text


@pytest.mark.parametrize(
    "line", ['/poll "{}"', '/consensus "{}"', '/poll "{}" method:answers', '/agreed "{}" present:"@ana @ben"']
)
async def test_receipt_has_the_deadline_only_away_from_the_card(world: World, line: str) -> None:
    ana, *_ = await create_group(world)
    assert " Dec" not in await read(ana, line.format("Tea?"))
    assert " Dec" in (await ana.send_dm(line.format("Coffee?"))).text


@pytest.mark.all_modules
@pytest.mark.parametrize("sees_card", [True, False])
@pytest.mark.parametrize(
    ("line", "fact"),
    [
        ('/poll "Sign?" method:consensus binding:no', "non-binding"),
        ("/poll close P-1 confirmed:yes", "Lima"),
        ('/meet "thursday 14:00"', "3 Dec, 14:00"),
    ],
)
async def test_receipt_leaves_a_fact_to_the_card_beside_it(world: World, line: str, fact: str, sees_card: bool) -> None:
    ana, *_ = await create_group(world)
    await ana.send(f'/poll "Where?" {OPTIONS}')
    await ana.send("/vote P-1 Lima")

    receipt = await (ana.send if sees_card else ana.send_dm)(line)

    assert (fact in receipt.text) != sees_card
    assert any(fact in post for post in receipt.posts)


async def test_outsider_reads_a_small_groups_turnout_once(world: World) -> None:
    ana, *_ = await create_group(world, members=MEMBERS)
    await ana.send('/poll "Rent the hall?"')
    await ana.send("/vote P-1 yes")
    assert re.findall(r"\d of \d", await read(world.get_actor("zed"))) == ["1 of 6"]


async def test_task_for_the_whole_group_gets_no_delivery_estimate(world: World) -> None:
    ana, *_ = await create_group(world)
    assert "notified" in await read(ana, '/action add "Read" who:"@ben, @cleo"')
    assert "notified" not in await read(ana, '/action add "Write" who:"@ana, @ben, @cleo, @dan"')


@pytest.mark.parametrize("settings", ["", "closes:tomorrow", "binding:no"])
async def test_objector_is_not_told_what_silence_does(world: World, settings: str) -> None:
    ana, ben, cleo, _ = await create_group(world)
    await ana.send(f'/poll "Sign?" method:consensus {settings}')
    silence = re.compile(r"Silence|do not respond")
    assert len(silence.findall(await read(cleo))) == 1
    views = [(await ben.send('/object P-1 "Too soon"')).get_post(), await fetch_page_as(ben, "/~1/P-1")]
    views += [await read(ben, f"/poll show P-1 {section}") for section in ("", "ballot", "voters")]
    assert not [view for view in views if silence.search(view)]
    assert views[1].count("Too soon") == 1


async def test_details_of_a_plain_vote_have_at_most_60_words(world: World) -> None:
    ana, ben, _, cleo, dan, _ = await create_group(world, members=MEMBERS)
    await ana.send('/poll "Rent the hall?"')
    for actor, vote in ((ben, "yes"), (dan, "yes"), (cleo, 'no reason:"Too dear"')):
        await actor.send(f"/vote P-1 {vote}")
    while_open = await read(ana)
    await world.advance(days=8)
    for details in (while_open, await read(ana)):
        words = re.findall(r"\w\S*", BUTTON.sub("", details))
        assert len([word for word in words if word.rstrip(".") not in MEMBERS]) <= 60


@pytest.mark.parametrize(
    ("settings", "vote"),
    [
        ("", "yes"),
        ("votes:secret", "yes"),
        ("votes:open binding:no", "no"),
        ("method:consensus", "agree"),
        ("method:consent", "agree"),
        ("method:rough-consensus", "agree"),
        (f"{OPTIONS} add_options:yes", "1"),
        (f"{OPTIONS} method:approval", "1,2"),
        (f"{OPTIONS} method:ranked", "1>2"),
        (f"{OPTIONS} method:score", "1=3"),
        ('options:"14 december 10:00 | 15 december 10:00" method:availability', "1"),
    ],
)
async def test_details_have_each_stakeholder_group_and_button_once(world: World, settings: str, vote: str) -> None:
    ana, *others = await create_group(world, members=MEMBERS)
    await ana.send(f'/poll "Which?" {settings}')
    for actor in others[:3]:
        await actor.send(f"/vote P-1 {vote}")
    while_open = await read(ana)
    await world.advance(days=8)
    for details in (while_open, await read(ana)):
        assert {details.lower().count(name) for name in MEMBERS.values()} == {1}
        assert details.count("3 of 6") + details.count("notified and silent") == 1
        buttons = BUTTON.findall(details)
        assert len(buttons) == len(set(buttons))


async def test_details_keep_what_the_figures_do_not_show(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send("/member import Amina Diallo", expect="any")
    await ana.click("Save")
    await ana.send('/poll "Adopt?"')
    await ana.send('/poll "Amend?" threshold:"2/3 each"')
    assert (await read(ana, "/poll show P-2")).count("counts as a vote against") == 1
    for actor, vote in ((ana, "yes"), (ben, "no"), (ana, "yes for:Amina")):
        await actor.send(f"/vote P-1 {vote}")
    await world.advance(days=8)
    assert "Passed, 2 to 1. It needed a majority. 1 vote was entered by a facilitator." in await read(ana)


async def test_whole_rule_is_one_button_away(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/poll "Adopt?" threshold:2/3')
    for actor in (ana, ben):
        await actor.send("/vote P-1 yes")
    rule = "2/3 of the votes (excluding abstentions). At least 2 people must vote."
    assert "version 1" not in await read(ben)
    assert rule in (await ben.click("View voters")).text
    assert "version 1 of the decision rules" in await fetch_page_as(ben, "/~1/P-1")
    await world.advance(days=8)
    await read(ben)
    minutes = (await ben.click("Summary for minutes")).text
    assert rule in minutes
    assert "Votes in favour required: 2. The poll follows version 1" in minutes
