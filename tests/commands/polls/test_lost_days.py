"""Days that members could not use do not count: a holiday that is entered late, and email that is refused."""

from datetime import datetime, timedelta

import pytest

from bot.addresses import WEB_ADDRESS_PREFIX
from storage.db.base import EPOCH
from storage.polls import interruptions, polls
from storage.services import outages
from tests.support.database.verification import assert_verified
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.invitations import collect_emails
from tests.support.scenarios.web_members import AMINA_EMAIL, add_web_member, create_web_group
from tests.support.scenarios.web_sessions import sign_in
from tests.support.web.site import Site, get_email_link, get_email_text

QUOTA = "550 5.4.5 Daily sending quota exceeded"


async def read_deadline(world: World, number: int = 1) -> datetime:
    poll = await world.read_db(lambda tx: polls.find_by_number(tx, 1, number))
    assert poll is not None
    return poll.closes_at


@pytest.mark.parametrize("zone", ["UTC", "Auckland"])
async def test_late_holiday_gives_its_working_days_back_and_undo_leaves_them(world: World, zone: str) -> None:
    ana, *_ = await create_group(world, timezone=zone)
    await ana.send('/consensus "Sell the archive" closes:"8 dec 12:00"')
    await ana.send('/poll "Counted?" closes:"8 dec 12:00"')
    before = await read_deadline(world)

    paused = await ana.send("/group pause 3 dec to 23 dec")
    assert "P-1 “Sell the archive” closes Tue 29 Dec" in paused.text
    posts = [*paused.posts, *(await world.advance(minutes=1)).posts]
    assert sum("The days of a holiday do not count" in post for post in posts) == 1
    assert "keeps the deadline that was announced" in (await ana.click("Undo")).text
    await ana.send("/group pause 3 dec to 23 dec")
    await world.advance(minutes=1)

    assert await read_deadline(world) == before + timedelta(days=21)
    assert await read_deadline(world, 2) == before
    await assert_verified(world)


async def test_holidays_cannot_stall_a_poll_for_ever(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/consensus "Sell the archive" closes:"8 dec 12:00"')
    before = await read_deadline(world)
    for days in ("2 dec to 25 dec", "26 dec to 20 jan", "21 jan to 15 feb"):
        await ana.send(f"/group pause {days}")
        await world.advance(minutes=1)
    assert timedelta(days=28) < await read_deadline(world) - before <= timedelta(days=33)


async def open_poll_while_email_is_refused(site: Site, names: tuple[str, ...]) -> Actor:
    """Open a vote of four hours, in which the three chat members vote Yes and the others use only email."""
    ana = await create_web_group(site, is_public=False)
    await ana.send("/member add @ben @cleo")
    await ana.send(f'/member import "{" | ".join(f"{name} <{name}@example.org>" for name in names)}" send:yes')
    for email in (await collect_emails(site)).values():
        await sign_in(site, get_email_link(email))
    await collect_emails(site, days=1)
    site.mail_server.refusals["MAIL"] = QUOTA
    await ana.send('/poll "Adopt the plan?" "in 4 hours"')
    for voter in site.world.get_actors("ana", "ben", "cleo"):
        await voter.send("/vote P-1 yes")
    return ana


@pytest.mark.postgres
async def test_voters_get_back_the_time_for_which_their_emails_waited(site: Site) -> None:
    await open_poll_while_email_is_refused(site, ("luz", "kim", "mo"))
    before = await read_deadline(site.world)
    await site.world.advance(hours=2)
    site.mail_server.refusals.clear()
    posts = (await site.world.advance(hours=1.5)).posts
    assert sum("Emails to its voters were held up" in post for post in posts) == 1
    assert timedelta(hours=1.5) < await read_deadline(site.world) - before < timedelta(hours=3.5)
    await assert_verified(site.world)


async def test_count_comes_after_two_extensions_if_email_never_recovers(site: Site) -> None:
    ana = await open_poll_while_email_is_refused(site, ("luz", "kim"))
    posts = (await site.world.advance(hours=5)).posts
    assert "Passed" not in (await ana.send("/poll P-1")).text
    posts = [*posts, *(await site.world.advance(hours=8)).posts]
    assert sum("Emails to its voters were held up" in post for post in posts) == 2
    text = (await ana.send("/poll P-1")).text
    assert "Passed" in text
    assert "2 not reached" in text


async def test_one_waiting_voter_delays_nothing(site: Site) -> None:
    ana = await open_poll_while_email_is_refused(site, ("luz",))
    await site.world.advance(hours=5)
    assert "Passed" in (await ana.send("/poll P-1")).text


@pytest.mark.postgres
@pytest.mark.parametrize("has_email_member", [False, True])
async def test_mail_outage_holds_up_only_a_group_with_email_members(site: Site, *, has_email_member: bool) -> None:
    ana = await create_web_group(site)
    if has_email_member:
        await add_web_member(site)
    await ana.send('/poll "Adopt the plan?" "in 4 hours"')
    await ana.send("/vote P-1 yes")
    world = site.world
    before = await read_deadline(world)
    await world.advance(hours=1)
    start = world.now
    await world.advance(hours=2)
    await world.app.store.write(lambda tx: outages.record_outage(tx, WEB_ADDRESS_PREFIX, "down", start, start))
    assert await world.read_db(lambda tx: outages.affects_group(tx, 1, EPOCH, before)) is has_email_member
    await world.app.store.write(lambda tx: interruptions.resume_after_outage(tx, WEB_ADDRESS_PREFIX, start, world.now))
    await world.advance(minutes=1)
    assert (await read_deadline(world) > before) is has_email_member


async def test_email_members_hear_of_every_short_ballot(site: Site) -> None:
    ana = await create_web_group(site)
    await add_web_member(site)
    await collect_emails(site, days=4)
    for number in range(1, 6):
        await ana.send(f'/poll "Adopt change {number}?" "in 1 hour"')
        emails = await collect_emails(site, minutes=30)
        assert f"Adopt change {number}?" in get_email_text(emails[AMINA_EMAIL])
        await collect_emails(site, minutes=35)
