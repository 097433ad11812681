"""Winners who take office on a later day, and incumbents who would like to prevent that."""

from datetime import UTC, datetime

import pytest

from storage.db.database import Database
from storage.services.migrate import migrate_database
from tests.storage.migration_fixtures import DATA_DIR, load_saved_database
from tests.support.database.verification import assert_verified
from tests.support.harness import Actor, InteractionResult, World
from tests.support.scenarios.elections import advance_elections, import_electorate
from tests.support.scenarios.invitations import send_invitations
from tests.support.scenarios.offices import (
    STEERING_NAMES,
    cast_ballots,
    list_holders,
    list_titles,
    read_refusal,
    read_reply,
)
from tests.support.snapshot import cached_setup
from tests.support.web.site import Site, get_email_link, open_site

FIRST_DAY = datetime(2027, 3, 1, tzinfo=UTC)


@cached_setup
async def elect_chair(world: World, ballot: str, *candidates: str) -> None:
    """Have `steering_group` elect the successor of its chair Ana, from `FIRST_DAY`, in P-3."""
    ana, *_ = actors = world.get_actors(*STEERING_NAMES)
    await ana.send("/member role @ana coordinator office:Chair until:2027-02-28")
    await ana.send("/settings zone:Pacific/Auckland")
    called = await ana.send(
        '/election open "Next chair" office:Chair closes:"in 7 days" starts:"1 March" until:2029-02-28'
    )
    assert "Chair (coordinator), from Mon 1 Mar 2027 until Wed 28 Feb 2029." in called.get_post()
    for name in candidates:
        await world.get_actor(name).send("/election nominate P-2")
    ballot_card = "\n".join((await advance_elections(world, days=8)).channel_posts)
    assert "Chair (coordinator), from" in ballot_card
    assert "immediately" not in ballot_card
    await cast_ballots("P-3", ballot, *actors)
    await advance_elections(world, days=8)


async def advance_to_first_day(world: World) -> InteractionResult:
    return await advance_elections(world, seconds=(FIRST_DAY - world.now).total_seconds())


async def test_ca_browser_forum_confirms_a_chair_months_ahead(world: World, steering_group: list[Actor]) -> None:
    """2024: a sole candidate is confirmed, and the incumbent serves out her term."""
    ana, *_ = steering_group
    await elect_chair(world, "yes", "dan")

    assert "dan takes office on Mon 1 Mar. ana serves until then." in await read_reply(ana, "/poll P-3")
    await advance_elections(world, seconds=(FIRST_DAY - world.now).total_seconds() - 1)
    assert await list_titles(world) == {"ana": "Chair"}

    assert "dan is now Chair (coordinator).\nana’s term has ended." in (await advance_to_first_day(world)).posts
    assert await list_titles(world) == {"dan": "Chair"}
    assert await list_holders(world) == {"dan"}
    await assert_verified(world)


async def test_loser_cannot_use_the_interval(world: World, steering_group: list[Actor]) -> None:
    ana, ben, *_ = steering_group
    await elect_chair(world, "dan > ana", "ana", "dan")
    await ana.send("/member role @ben coordinator office:Chair")

    for line in ('/member remove @dan "Bye"', "/member role @dan observer", "/member role @dan facilitator vote:no"):
        assert "has yet to take office" in await read_refusal(ana, line)
    for line in ("/group close confirmed:yes", "/group modules off:elections"):
        assert "has yet to take office" in await read_refusal(ana, line)
    for office in ("coordinator until:2035-01-01", "coordinator office:none", "member office:Chair", "facilitator"):
        for coordinator in (ana, ben):
            assert "elected a successor" in await read_refusal(coordinator, f"/member role @ana {office}")
    await ana.send("/member resign")
    assert "elected a successor" in await read_refusal(ben, "/member role @ana coordinator")
    await ben.send('/member remove @gus "Nobody else is frozen."')

    await advance_to_first_day(world)
    assert await list_titles(world) == {"dan": "Chair"}
    dan = world.get_actor("dan")
    assert "only become a coordinator through a vote" in await read_refusal(dan, "/member role @ana coordinator")
    await dan.send("/member role @ben coordinator")


async def test_winner_who_withdraws_leaves_the_seat_unfilled(world: World, steering_group: list[Actor]) -> None:
    ana, _, _, dan, *_ = steering_group
    await elect_chair(world, "yes", "dan")

    await dan.send("/election withdraw P-3")
    assert "after all" in "\n".join((await dan.click("Undo")).posts)
    withdrawn = await dan.send("/election withdraw P-3")
    assert "dan will not take office as Chair (coordinator). The seat is unfilled." in "\n".join(withdrawn.posts)
    assert "Reopen nominations" in "\n".join(withdrawn.posts)
    reopened = await ana.send('/election open "Again" like:P-3 until:2029-02-28')
    assert "Chair (coordinator), from Mon 1 Mar until" in reopened.get_post()
    await dan.click("Undo", expect="refusal")

    await advance_to_first_day(world)
    assert await list_titles(world) == {"ana": "Chair"}
    await assert_verified(world)


async def test_no_term_ends_if_the_winner_has_left(world: World, steering_group: list[Actor]) -> None:
    await elect_chair(world, "yes", "dan")
    await world.get_actor("dan").send("/member leave")

    assert "The seat is unfilled." in "\n".join((await advance_to_first_day(world)).posts)
    assert await list_titles(world) == {"ana": "Chair"}


async def test_winner_who_is_put_out_of_the_channel_keeps_the_seat(world: World, steering_group: list[Actor]) -> None:
    await elect_chair(world, "yes", "dan")
    dan = world.get_actor("dan")
    await dan.leave_workspace()
    await world.advance(days=31)
    await dan.rejoin_workspace()

    await advance_to_first_day(world)
    assert await list_titles(world) == {"dan": "Chair"}


async def test_winner_does_not_depend_on_a_platform_role(world: World, steering_group: list[Actor]) -> None:
    ana, hal = world.get_actors("ana", "hal")
    await hal.add_platform_role("@guests")
    await ana.send("/member add @guests")
    await elect_chair(world, "yes", "hal")
    await hal.remove_platform_role("@guests")

    await advance_to_first_day(world)
    await hal.send("/member role @ben member office:Editor")
    assert await list_titles(world) == {"hal": "Chair", "ben": "Editor"}


async def test_promotion_does_not_cost_a_winner_the_mandate(world: World, steering_group: list[Actor]) -> None:
    ana, ben, *_ = steering_group
    await ana.send('/election open "Who?" facilitator closes:"in 1 hour" starts:2027-03-01 until:2028-12-31')
    await ben.send("/election nominate P-2")
    await advance_elections(world, hours=1)
    await cast_ballots("P-3", "yes", *steering_group)
    await advance_elections(world, hours=1)
    await ana.send("/member role @ben coordinator")

    await advance_to_first_day(world)
    assert "was elected" in await read_refusal(ana, "/member role @ben member")


@pytest.mark.parametrize(("winner", "chair"), [("ana", "ben"), ("dan", "dan")])
async def test_recalled_incumbent_does_not_return(
    world: World, steering_group: list[Actor], winner: str, chair: str
) -> None:
    _, ben, *_ = steering_group
    await elect_chair(world, "yes", winner)

    assert "Should ben replace ana as Chair (coordinator)?" in await read_reply(ben, "/member recall @ana")
    await cast_ballots("P-4", "yes", *steering_group)
    await advance_elections(world, days=8)
    assert await list_titles(world) == {"ben": "Chair"}

    await advance_to_first_day(world)
    assert await list_titles(world) == {chair: "Chair"}
    assert await list_holders(world) == {chair}


async def test_stand_in_cannot_hide_from_the_handover(world: World, steering_group: list[Actor]) -> None:
    _, ben, *_ = steering_group
    await elect_chair(world, "yes", "dan")
    await ben.send("/member recall @ana")
    await cast_ballots("P-4", "yes", *steering_group)
    await advance_elections(world, days=8)
    await ben.send("/member role @chi coordinator")
    await advance_elections(world, seconds=(FIRST_DAY - world.now).total_seconds() - 60)

    await ben.send("/member leave confirmed:yes")
    await advance_elections(world, minutes=2)

    await ben.click("Undo", expect="refusal")
    assert await list_titles(world) == {"dan": "Chair"}


async def test_incumbent_cannot_slip_into_another_membership(site: Site) -> None:
    world = site.world
    ana, ben, _ = voters = await import_electorate(world, "ben", "chi")
    await send_invitations(site, ana, "Hla, hla@example.org")
    hla = world.get_actor("Hla")
    await hla.send("/join")
    await ana.send("/member role @Hla coordinator office:Chair")
    await ana.send('/election open "Next" office:Chair closes:"in 1 hour" starts:2027-03-01 until:2029-02-28')
    await ben.send("/election nominate")
    await advance_elections(world, hours=1)
    await cast_ballots("P-2", "yes", *voters)
    await advance_elections(world, hours=1)
    site.mail_server.take_emails()

    await hla.send('/member claim "hla@example.org"')
    await world.advance(minutes=1)
    (email,) = (email for email in site.mail_server.take_emails() if "Are you" in email["Subject"])
    client = site.make_client()
    page = await client.click("Yes, that is me", await client.get(get_email_link(email)), expect="any")

    assert "elected a successor" in page.visible_text


async def test_first_day_lies_between_the_result_and_half_a_year(world: World, steering_group: list[Actor]) -> None:
    ana, *_ = steering_group
    line = '/election open "Who?" office:Editor'

    assert "within 180 days" in await read_refusal(ana, f"{line} starts:2027-12-01 until:2028-12-31")
    assert "before it begins" in await read_refusal(ana, f"{line} starts:2027-04-01 until:2027-03-01")
    assert "when the vote closes" in await read_reply(ana, f"{line} starts:tomorrow until:2028-12-31")


async def test_election_and_failed_recall_of_0_7_2_continue(empty_database_url: str) -> None:
    """Ben's recall of Ana failed two days ago, and Dan is a candidate in the call for nominations P-3."""
    now = datetime(2026, 12, 10, 12, tzinfo=UTC)
    database = Database(empty_database_url)
    load_saved_database(database, DATA_DIR / "0.7.2" / "election")
    migrate_database(database, now)

    key = "a-secret-of-more-than-thirty-two-letters"
    async with open_site(empty_database_url, start=now, CONVENOR_SECRET_KEY=key) as site:
        world = site.world
        ana, ben, *_ = voters = world.get_actors("ana", "ben", "chi", "dan", "eve")
        await ana.send("/member role @ana coordinator office:Secretary")
        assert "put to a vote recently" in await read_refusal(ben, "/member recall @ana")
        await advance_elections(world, days=8)
        await cast_ballots("P-4", "yes", *voters)
        await advance_elections(world, days=8)
        await ana.send("/member role @dan coordinator office:Chair")

        assert await list_titles(world) == {"ana": "Secretary", "dan": "Chair"}
        assert "was elected" in await read_refusal(ana, "/member role @dan member")
        await assert_verified(world)
