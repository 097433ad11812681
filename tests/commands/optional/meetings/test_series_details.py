"""An edit changes one meeting. Its series has its own title, link and duration."""

from datetime import timedelta
from random import Random  # noqa: TID251 - a seed reproduces a history

import pytest

from commands.optional.meetings.domain.templates import Details, get_details
from storage.optional.meetings import meetings
from storage.optional.meetings.meetings import Meeting
from tests.support.database.verification import assert_verified
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import create_group

USUAL: Details = {"title": "Call", "link": "Office", "duration_minutes": 60}


@pytest.fixture
async def ana(world: World) -> Actor:
    ana, *_ = await create_group(world, members={"ana": "government", "ben": "government"})
    await ana.send('/meet "Call" "every thursday 14:00" link:Office')
    return ana


async def list_upcoming(world: World) -> list[Meeting]:
    return await world.read_db(lambda tx: meetings.list_upcoming(tx, 1, 10))


async def get_following_details(ana: Actor) -> Details:
    await ana.send("/meeting cancel M-1 confirmed:yes")
    (following,) = await list_upcoming(ana.world)
    return get_details(following)


@pytest.mark.parametrize(
    ("line", "changed"),
    [
        ("/meeting edit M-1 friday 10:00-12:00 about:Plenary series:no", {}),
        ("/meeting edit M-1 about:Plenary series:yes", {"title": "Plenary"}),
        ("/meeting edit M-1 friday series:yes", {}),
        ("/meeting edit M-1 series:yes", {"link": "Hotel"}),
        ('/meeting edit M-1 "every friday 10:00-12:00"', {"duration_minutes": 120}),
        ("/meeting series M-1 link:none duration:30", {"link": "", "duration_minutes": 30}),
    ],
)
async def test_series_takes_only_what_it_is_given(ana: Actor, line: str, changed: Details) -> None:
    await ana.send("/meeting edit M-1 link:Hotel series:no")
    await ana.send(line)
    assert await get_following_details(ana) == {**USUAL, **changed}


async def test_form_for_all_later_ones_does_not_spread_a_prefilled_exception(ana: Actor) -> None:
    await ana.send("/meeting edit M-1 link:Hotel series:no")
    form = await ana.open_form("/meeting edit M-1")
    await ana.submit_form(form, about="Plenary", link="Hotel", expect="prompt")
    await ana.click("This and all later ones")
    assert await get_following_details(ana) == {**USUAL, "title": "Plenary"}


async def test_button_applies_only_its_own_edit(ana: Actor) -> None:
    await ana.send("/meeting edit M-1 about:Plenary series:no")
    await ana.send("/meeting edit M-1 link:none series:no")
    await ana.click("Apply to series")
    assert await get_following_details(ana) == {**USUAL, "link": ""}


async def test_undo_does_not_overwrite_a_newer_link_of_the_series(world: World, ana: Actor) -> None:
    await ana.send("/member role @ben facilitator")
    await ana.send("/meeting edit M-1 link:Hotel series:no")
    await ana.send("/meeting series M-1 link:Library")
    await world.get_actor("ben").send("/meeting series M-1 link:Hall")
    await ana.click("Undo", expect="refusal")


async def test_next_meeting_does_not_skip_a_retitled_call(world: World, ana: Actor) -> None:
    await ana.send('/meet "Call" "20 december 10:00"')
    await world.advance(days=2, hours=5, minutes=5)
    await ana.send("/meeting edit M-3 about:Plenary series:no")
    assert "10 Dec" in (await ana.send("/apologies next meeting")).text


@pytest.mark.slow
@pytest.mark.seeds(3, fuzz=30)
async def test_new_meeting_has_the_details_of_its_series(world: World, ana: Actor, seed: int) -> None:
    random = Random(seed)
    usual = "Office"
    links = {"M-1": usual}
    for step in range(25):
        upcoming = await list_upcoming(world)
        planned = upcoming[-1]
        target = random.choice(upcoming).short_id
        link = f"Room{step}"
        act = random.choice(("one", "one", "both", "series", "cancel", "wait"))
        if act == "wait":
            await world.advance_to(planned.starts_at + timedelta(minutes=random.choice((5, 200))))
        elif act == "cancel":
            await ana.send(f"/meeting cancel {planned.short_id} confirmed:yes")
        else:
            verb = {"one": "edit series:no", "both": "edit series:yes", "series": "series"}[act]
            await ana.send(f"/meeting {verb} meeting:{target} link:{link}")
            if random.random() < 0.25:
                await ana.click("Undo")
                continue
            if act != "one":
                if links[planned.short_id] == usual:
                    links[planned.short_id] = link
                usual = link
            if act != "series":
                links[target] = link
        for meeting in await list_upcoming(world):
            assert meeting.link == links.setdefault(meeting.short_id, usual)
    await assert_verified(world)
