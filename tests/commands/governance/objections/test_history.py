"""An objection keeps every wording, response and ending, and visitors see those to which somebody reacted."""

import pytest

from adapters.web.services.pages import PublicPages
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import create_group, publish_group
from tests.support.scenarios.read_models import run_query
from tests.support.snapshot import cached_setup
from tests.support.web.site import fetch_public_page, fetch_response_as

pytestmark = pytest.mark.all_modules

ADDRESSES = ("/tea/O-1", "/tea/O-1.json", "/tea/P-1", "/tea/P-1/comments.csv")
SEEN_BY_ALL = ("Too costly", "We have a discount", "A sponsor pays half", "Far too costly")
REPLACED_UNSEEN = ("Too cotsly", "A sponsor pays all")


async def read_history(actor: Actor, short_id: str = "O-1") -> list[tuple[str, str | None]]:
    model = await run_query(actor, "objections/{objection}", objection=short_id)
    return [(event["kind"], event["text"]) for event in model["history"]]


async def list_views(actor: Actor) -> list[str]:
    pages = [(await fetch_response_as(actor, address)).text for address in ADDRESSES]
    return [*pages, (await actor.send("/objection show O-1")).text]


@cached_setup
async def argue(world: World) -> list[Actor]:
    """Have Ben object during a meeting of a public group. He and Ana each replace one text before it is answered."""
    ana, ben, *others = await create_group(world)
    await publish_group(ana)
    await ana.send('/consensus "Rent the hall"')
    await ana.send('/meet "in 1 hour"')
    await world.advance(minutes=61)
    await ben.send('/object P-1 "Too cotsly"')
    await ben.send('/object P-1 "Too costly"')
    await ana.send('/objection respond O-1 "We have a discount" unchanged')
    await ben.send("/objection maintain O-1")
    await ana.send('/objection respond O-1 "A sponsor pays all" unchanged')
    await ana.send('/objection respond O-1 "A sponsor pays half" unchanged')
    await ben.send('/object P-1 "Far too costly"')
    await ana.send("/meeting adjourn")
    return [ana, ben, *others]


@pytest.mark.postgres
async def test_members_see_every_step_in_order(world: World) -> None:
    ana, *_ = await argue(world)
    assert await read_history(ana) == [
        ("raised", "Too cotsly"),
        ("reworded", "Too costly"),
        ("responded", "We have a discount"),
        ("maintained", None),
        ("responded", "A sponsor pays all"),
        ("responded", "A sponsor pays half"),
        ("reworded", "Far too costly"),
    ]
    for view in await list_views(ana):
        assert all(text in view for text in (*SEEN_BY_ALL, *REPLACED_UNSEEN)), view


async def test_visitors_see_no_text_that_was_replaced_before_a_reaction(world: World) -> None:
    ana, *_ = await argue(world)
    pages = PublicPages(world.app.engine, "")
    views = [(await fetch_public_page(pages, address)).text for address in ADDRESSES]
    views += [(await world.get_actor("zoe").send(line)).text for line in ("/objection show O-1", "/poll P-1")]
    views.append((await ana.send("/minutes M-1")).text)  # In a public group, members get the public's minutes.
    for view in views:
        assert all(text in view for text in SEEN_BY_ALL), view
        assert not any(text in view for text in REPLACED_UNSEEN), view


async def test_long_history_is_cut_in_a_polls_details(world: World) -> None:
    ana, *_ = await argue(world)
    details = (await ana.send("/poll P-1")).text
    assert "Far too costly" in details
    assert "We have a discount" not in details
    assert "We have a discount" in (await ana.click("Full history")).text


async def test_erasure_takes_every_wording_and_leaves_the_responses(world: World) -> None:
    ana, ben, *_ = await argue(world)
    await ana.send("/minutes approve M-1 confirmed:yes")
    await ben.send_dm("/privacy erase confirmed:yes")
    for view in (*await list_views(ana), (await ana.send("/minutes M-1")).text):
        assert "We have a discount" in view
        assert "costly" not in view
        assert "cotsly" not in view
        assert "by ben" not in view


@pytest.mark.parametrize("line", ["/objection withdraw O-1", "/objection resolve O-1"])
async def test_undone_ending_leaves_no_step(world: World, line: str) -> None:
    ana, ben, *_ = await argue(world)
    before = await read_history(ana)
    await ben.send(line)
    assert len(await read_history(ana)) == len(before) + 1
    await ben.click("Undo")
    assert await read_history(ana) == before


async def test_undone_ruling_leaves_no_step(world: World) -> None:
    ana, ben, cleo, _ = await create_group(world, charter="ietf-rough-consensus")
    await ana.send("/member role @ben facilitator")
    await ben.send('/poll "Rent the hall"')
    await cleo.send('/object P-1 "Too costly"')
    await ana.send('/objection overrule O-1 "Out of scope"')
    assert (await read_history(ana))[-1] == ("overruled", "Out of scope")
    await ana.click("Undo")
    assert await read_history(ana) == [("raised", "Too costly")]


@pytest.mark.parametrize("ending", ["withdraw", "resolve"])
@pytest.mark.parametrize("line", ['/object P-1 "Dan is incompetent"', '/vote P-1 object "Dan is incompetent"'])
async def test_new_objection_inherits_neither_supporters_nor_solution(world: World, ending: str, line: str) -> None:
    ana, ben, cleo, _ = await create_group(world)
    await ana.send('/consensus "Rent the hall"')
    await ben.send('/object P-1 "Too costly" resolve:"Use the library"')
    await cleo.send("/objection support O-1 confirmed:yes")
    await ben.send(f"/objection {ending} O-1")
    assert "Use the library" not in [field.value for field in (await ben.open_form("/object P-1")).fields]

    await ben.send(line)

    objection = await run_query(ana, "objections/{objection}", objection="O-1")
    assert (objection["supporter_names"], objection["remedy"]) == ([], None)
    first, _, second = objection["history"]
    assert (first["supporter_names"], first["remedy"]) == (["cleo"], "Use the library")
    assert (second["kind"], second["supporter_names"]) == ("raised", [])
    refusal = await cleo.send("/objection support O-1 confirmed:yes", expect="refusal")
    assert "Dan is incompetent" in refusal.text
    await cleo.click("I also object", expect="prompt")
    assert "You also object." in (await cleo.click("I also object")).text


async def test_rewording_an_open_objection_keeps_its_supporters(world: World) -> None:
    ana, ben, cleo, _ = await create_group(world)
    await ana.send('/consensus "Rent the hall"')
    await ben.send('/object P-1 "Too cotsly"')
    await cleo.send("/objection support O-1 confirmed:yes")
    await ben.send('/object P-1 "Too costly"')
    assert (await run_query(ana, "objections/{objection}", objection="O-1"))["supporter_names"] == ["cleo"]


@pytest.mark.parametrize(
    ("proposal", "claim"),
    [
        ('/consensus "Rent the hall"', "without objection"),
        ('/poll "Rent the hall" method:consent binding:no', "No objections"),
        ('/agreed "Rent the hall" present:all', "Nobody disputed"),
    ],
)
@pytest.mark.parametrize("was_objected", [True, False])
async def test_result_does_not_deny_a_withdrawn_objection(
    world: World, proposal: str, claim: str, *, was_objected: bool
) -> None:
    ana, ben, *others = await create_group(world)
    await ana.send(proposal)
    if was_objected:
        await ben.send('/object P-1 "Too costly"')
        await ben.send("/objection withdraw O-1")
    for member in (ben, *others):
        await member.send("/vote P-1 agree")
    await world.advance(days=8)
    outcome = (await run_query(ana, "polls/{poll}", poll="P-1"))["outcome"]
    wording = f"{outcome['label']} {outcome['explanation']}"
    assert (claim in wording, "withdrawn" in wording) == (not was_objected, was_objected)


@cached_setup
async def receive_comments(world: World) -> list[Actor]:
    """Collect the public comments O-1 to O-3, of which the first two are identical."""
    ana, *others = await create_group(world)
    await publish_group(ana)
    await ana.send('/poll open "The draft" method:comments')
    for member, text in zip(others, ("Too long", "Too long", "Too short"), strict=True):
        await member.send(f'/comment P-1 "{text}"')
    return [ana, *others]


@pytest.mark.postgres
@pytest.mark.parametrize("short_id", ["O-1", "O-2", "O-3"])
async def test_shared_response_stays_in_the_history_of_each_comment(world: World, short_id: str) -> None:
    ana, *_ = await receive_comments(world)
    await ana.send('/objection respond O-1 "Noted" unchanged others:O-3')
    await ana.send(f'/objection respond {short_id} "We will change it" changes')
    assert (await read_history(ana, short_id))[1:] == [("responded", "Noted"), ("responded", "We will change it")]


@pytest.mark.parametrize(("name", "short_id"), [("ben", "O-1"), ("cleo", "O-2")])
async def test_hidden_wording_does_not_return_with_a_new_one(world: World, name: str, short_id: str) -> None:
    ana, *_ = await receive_comments(world)
    await ana.send('/comment hide O-1 "Rude"')
    assert await read_history(ana, short_id) == []
    await world.get_actor(name).send('/comment P-1 "Please shorten it"')
    assert await read_history(ana, short_id) == [("raised", "Please shorten it")]


async def test_comment_whose_hiding_was_undone_has_its_history(world: World) -> None:
    ana, *_ = await receive_comments(world)
    await ana.send('/comment hide O-1 "Rude"')
    await ana.click("Undo")
    assert await read_history(ana) == await read_history(ana, "O-2") == [("raised", "Too long")]
