"""Whoever opens an election sets its dates, sees what it will do, and hears in time when the next one is due."""

from datetime import UTC, datetime

import pytest

from storage.offices.elections import Election
from storage.polls.polls import Poll
from storage.session import UnitOfWork
from tests.support.harness import Actor, World
from tests.support.scenarios.elections import advance_elections
from tests.support.scenarios.offices import elect_gus, read_refusal, read_reply
from tests.support.web.page_crawl import sign_in_as
from tests.support.web.site import Site

pytestmark = pytest.mark.all_modules

CALL = '/election open "Who?" office:Treasurer until:2030-12-31'


async def read_vote(world: World) -> tuple[int, bool]:
    """Return the whole days for which the vote P-3 is open, and whether it needs half of the voters."""

    def query(tx: UnitOfWork) -> tuple[int, bool]:
        vote = tx.get_one(Poll, 3)
        return (vote.closes_at - vote.opens_at).days, vote.get_motion().requires_half_turnout

    return await world.read_db(query)


@pytest.mark.parametrize(
    ("options", "days", "needs_half"),
    [
        ('closes:"in 20 days"', 7, False),
        ('closes:"in 3 days"', 3, False),
        ('closes:"in 20 days" lasts:"60 days"', 60, False),
        ('closes:"in 20 days" lasts:"6 days"', 6, False),
        ('closes:"in 2 days" opens:"in 20 days" lasts:"5 days"', 5, True),
    ],
)
async def test_length_of_the_vote(
    world: World, steering_group: list[Actor], options: str, days: int, needs_half: bool
) -> None:
    ana, ben, *_ = steering_group
    await ana.send(f"{CALL} {options}")
    await ben.send("/election nominate P-2")
    await advance_elections(world, days=21)
    assert await read_vote(world) == (days, needs_half)


async def test_nominations_of_an_earlier_release_keep_their_length(world: World, steering_group: list[Actor]) -> None:
    ana, ben, *_ = steering_group
    await ana.send(f'{CALL} closes:"in 20 days"')
    await ben.send("/election nominate P-2")
    await world.app.store.write(lambda tx: setattr(tx.get_one(Election, 1), "mirrors_nominations", True))
    await advance_elections(world, days=21)
    assert await read_vote(world) == (20, False)


async def test_impossible_timetables_are_refused(steering_group: list[Actor]) -> None:
    ana, *_ = steering_group
    for options, reason in (
        ('lasts:"61 days"', "between 15 minutes and 60 days"),
        ('opens:"in 3 days"', "the vote cannot open before that"),
        ('closes:"in 2 days" opens:"in 70 days"', "within 60 days after nominations close"),
        ('closes:"in 2 days" opens:"in 4 days" lasts:"5 days"', "at least one week ahead"),
    ):
        assert reason in await read_refusal(ana, f"{CALL} {options}")


async def test_between_nominations_and_the_vote_only_new_candidates_are_refused(
    world: World, steering_group: list[Actor]
) -> None:
    ana, ben, chi, dan, *_ = steering_group
    card = (await ana.send(f'{CALL} closes:"in 3 days" opens:2027-01-20T09:00 lasts:"10 days"')).get_post()
    assert "20 Jan" in card
    for candidate in (ben, chi):
        await candidate.send("/election nominate P-2")
    await advance_elections(world, days=5)

    details = await read_reply(dan, "/poll show P-2")
    assert "Nominations have closed. Voting opens" in details
    assert "Nominate" not in details
    assert "Who?" not in await read_reply(dan, "/inbox")
    for actor, line in ((dan, "/election nominate P-2"), (ben, "/election nominate P-2 @dan")):
        assert "Nominations have closed." in await read_refusal(actor, line)
    assert "Please wait until the vote has concluded." in await read_refusal(ana, '/member remove @ben "Rival"')
    assert "already in progress" in await read_refusal(ana, CALL)
    await ben.send('/election nominate P-2 "A better statement."')
    await chi.send("/election withdraw P-2")
    await advance_elections(world, days=30)
    assert await world.read_db(lambda tx: tx.get_one(Poll, 3).opens_at) == datetime(2027, 1, 20, 9, tzinfo=UTC)


async def test_call_without_candidates_does_not_wait_for_its_vote(world: World, steering_group: list[Actor]) -> None:
    ana, *_ = steering_group
    await ana.send(f'{CALL} closes:"in 3 days" opens:"in 30 days"')
    await advance_elections(world, days=4)
    await ana.send(CALL)


async def test_preview_follows_the_title_and_names_who_goes_and_who_stays(site: Site) -> None:
    ana = site.world.get_actor("ana")
    await ana.send('/group create "Steering" stakeholders:none')
    await ana.send("/member add @ben @chi")
    await ana.send('/member role @ben member office:Treasurer until:"in 30 days"')
    await ana.send('/member role @chi member office:Treasurer until:"in 300 days"')
    client = await sign_in_as(site, "ana")
    form = await client.get("/ask/election.open?group=1")
    assert "These coordinators stay: ana." in form.visible_text

    values = {"f-question": "Who?", "f-office": "treasurer", "f-until": "2030-12-31", "f-seats": "2"}
    preview = await client.click("Preview", form, **values)
    for sentence in (
        "Whoever is elected gets the role of member.",
        "Terms of office that end with this election: ben",
        "because their terms do not end with this election: chi",
        "3 members can vote today.",
        "A majority of the voters can fill every place.",
    ):
        assert sentence in preview.visible_text
    await client.click("Call for nominations", preview, **values)
    assert await site.world.read_db(lambda tx: tx.get_one(Election, 1).role) == "member"


@pytest.mark.slow
async def test_coordinators_hear_six_weeks_before_an_elected_term_ends(
    world: World, steering_group: list[Actor]
) -> None:
    ana, ben, *_ = steering_group
    await elect_gus(world, "facilitator")
    await world.advance_to(datetime(2028, 11, 19, tzinfo=UTC))
    assert "are ending" not in await read_reply(ana, "/inbox")

    told = await world.advance(days=3)
    assert any("The term of gus as facilitator ends on" in dm and "New election" in dm for dm in told.list_dms("ana"))
    assert "are ending" not in await read_reply(ben, "/inbox")
    await ana.send('/election open "Who?" facilitator until:2030-12-31')
    assert "are ending" not in await read_reply(ana, "/inbox")


async def test_a_group_can_choose_a_proportional_count(world: World) -> None:
    ana, ben, chi, dan = world.get_actors("ana", "ben", "chi", "dan")
    await ana.send('/group create "Steering" stakeholders:none')
    await ana.send("/member add @ben @chi @dan")
    await ana.send('/charter propose majority overrides:"election.tally_method=scottish-stv"')
    await ana.send('/election open "Who?" coordinator seats:2 until:2030-12-31 closes:"in 1 hour"')
    for candidate in (ben, chi, dan):
        await candidate.send("/election nominate P-1")
    await advance_elections(world, hours=1)
    assert await world.read_db(lambda tx: tx.get_one(Poll, 2).rules.tally_method) == "scottish-stv"
