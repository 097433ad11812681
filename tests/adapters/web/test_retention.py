"""Retention (CONVENOR_FORGET): people who have long been in no group are warned and then erased."""

from collections.abc import AsyncIterator
from datetime import timedelta

import pytest
from pydantic import ValidationError

from bot.addresses import AccountRef
from bot.settings import Settings
from bot.system import VirtualClock
from storage.account import notifications
from storage.members import people
from storage.session import UnitOfWork
from tests.support.harness import START, Actor, World
from tests.support.scenarios.invitations import KAJA, open_draft_poll, send_invitations
from tests.support.scenarios.web_members import create_web_group, submit_as_guest
from tests.support.web.site import Site, get_email_link, get_email_text, open_site

WARNING = "Your name and linked accounts will be erased in 30 days"


@pytest.fixture
async def retention_site(pooled_database_url: str) -> AsyncIterator[Site]:
    async with open_site(pooled_database_url, CONVENOR_FORGET="30 days") as site:
        yield site


async def set_up_former_member(site: Site) -> tuple[Actor, Actor]:
    """Create a group that Ben joins and leaves, and return Ana and Ben."""
    ana = await create_web_group(site, is_public=False)
    ben = site.world.get_actor("ben")
    for line in ("/join government", '/action add "Buy tea"', "/action done A-1", "/member leave confirmed:yes"):
        await ben.send(line)
    return ana, ben


async def is_in_audit_log(world: World, name: str) -> bool:
    return name in (await world.get_actor("ana").send("/audit show")).text


async def test_former_member_is_warned_once_then_erased(retention_site: Site) -> None:
    ana, _ = await set_up_former_member(retention_site)
    world = retention_site.world
    assert not (await world.advance(days=29)).list_dms("ben")
    reply = await world.advance(days=30)
    assert [WARNING in text for text in reply.list_dms("ben")] == [True]
    assert not any(WARNING in text for text in reply.list_dms("ana"))
    assert await is_in_audit_log(world, "ben")
    await world.advance(days=2)
    assert not await is_in_audit_log(world, "ben")
    assert await is_in_audit_log(world, "ana")
    await ana.send("/audit verify")
    await ana.send("/member add @ben government")  # He did not ask to be kept off lists.


@pytest.mark.slow
@pytest.mark.parametrize("line", ["/privacy keep", "/join government"])
async def test_responding_or_rejoining_cancels_erasure(retention_site: Site, line: str) -> None:
    _, ben = await set_up_former_member(retention_site)
    await retention_site.world.advance(days=59)
    assert "Your name and linked accounts will be erased in 1 day" in (await ben.send_dm("/inbox")).text
    await ben.send(line)
    assert "Your name and linked accounts will be erased" not in (await ben.send_dm("/inbox")).text
    await retention_site.world.advance(days=10)
    assert "Convenor stores your name" in (await ben.send_dm("/privacy")).text


async def test_clock_jump_erases_nobody(retention_site: Site) -> None:
    await set_up_former_member(retention_site)
    world = retention_site.world
    for _ in range(3):
        world.simulation.clock.advance(timedelta(days=3650))
        await world.restart()
    for _ in range(31):
        await world.app.recover_unfinished_work()
        await world.advance(minutes=1)
    assert await is_in_audit_log(world, "ben")
    world.simulation.clock = VirtualClock(START + timedelta(days=1))
    await world.restart()
    assert "Your name and linked accounts will be erased" not in (await world.get_actor("ben").send_dm("/inbox")).text
    assert any(WARNING in text for text in (await world.advance(days=31)).list_dms("ben")), "it goes on"
    assert await is_in_audit_log(world, "ben")


async def set_up_removed_email_member(retention_site: Site) -> None:
    ana = await create_web_group(retention_site, is_public=False)
    await open_draft_poll(retention_site)
    kaja = retention_site.make_client()
    _, emails = await send_invitations(retention_site, ana, f"Kaja Petersen <{KAJA}>, government")
    await kaja.click("Yes", await kaja.get(get_email_link(emails[KAJA])))
    await ana.send('/member remove "Kaja Petersen" reason:"Moved on"')


@pytest.mark.slow
async def test_erasure_waits_until_warning_is_delivered(retention_site: Site) -> None:
    await set_up_removed_email_member(retention_site)
    world = retention_site.world
    await world.advance(days=20)
    retention_site.mail_server.rejected_addresses.add(KAJA)
    await world.advance(days=60)
    assert await is_in_audit_log(world, "Kaja")
    retention_site.mail_server.rejected_addresses.clear()
    retention_site.mail_server.take_emails()
    await world.advance(days=15)
    (email,) = retention_site.mail_server.take_emails()
    assert (email["Subject"], WARNING in get_email_text(email)) == ("Your data will be erased", True)
    browser = retention_site.make_client()
    kept = await browser.click("Keep my data", await browser.get(get_email_link(email)))
    assert "Your data will be kept" in kept.visible_text
    await world.advance(days=40)
    assert await is_in_audit_log(world, "Kaja")
    await world.advance(days=25)
    assert not await is_in_audit_log(world, "Kaja")


@pytest.mark.slow
async def test_erasure_waits_during_smtp_outage(retention_site: Site) -> None:
    await set_up_removed_email_member(retention_site)
    retention_site.mail_server.is_down = True
    for _ in range(70):  # Jump a day at a time, to skip hundreds of retries.
        retention_site.world.simulation.clock.advance(timedelta(days=1))
        await retention_site.world.app.scheduler.run_until_idle()
    assert await is_in_audit_log(retention_site.world, "Kaja")


async def test_warning_is_not_delivered_when_email_is_disabled(retention_site: Site) -> None:
    """The operator disables email while the warning is queued."""
    await set_up_removed_email_member(retention_site)
    retention_site.mail_server.is_down = True
    for day in range(70):
        if day == 33:
            retention_site.email.gateway.is_enabled = retention_site.platform.links.can_send_email = False
            retention_site.mail_server.is_down = False
        retention_site.world.simulation.clock.advance(timedelta(days=1))
        await retention_site.world.app.scheduler.run_until_idle()
    assert await is_in_audit_log(retention_site.world, "Kaja")


async def test_guest_is_warned_before_erasure(retention_site: Site) -> None:
    await create_web_group(retention_site)
    await retention_site.world.get_actor("ana").send(
        '/call "Keep it open" asks:comments text:"We ask." closes:"in 5 days"'
    )
    await submit_as_guest(
        retention_site, "/harmattan/ask/objection.raise?poll=P-1", "Submit comment", KAJA, name="Kaja", text="Too long."
    )
    await retention_site.world.advance(days=58)
    assert [
        "with a number replacing your name" in get_email_text(email)
        for email in retention_site.mail_server.take_emails()
    ] == [True]
    assert await is_in_audit_log(retention_site.world, "Kaja")
    await retention_site.world.advance(days=5)
    assert "Kaja" not in (await retention_site.make_client().get("/harmattan/P-1")).visible_text


async def test_coordinators_are_told_about_unreachable_people(retention_site: Site) -> None:
    ana, _ = await set_up_former_member(retention_site)
    await send_invitations(retention_site, ana, f"Kaja Petersen <{KAJA}>, government")
    await ana.send("/member import Noor Haddad, government")
    for name in ("Kaja Petersen", "Noor Haddad"):
        await ana.send(f'/member remove "{name}" reason:"Never came"')
    (notice,) = (
        text
        for text in (await retention_site.world.advance(days=59)).list_dms("ana")
        if "days, their names will be erased and replaced with numbers in the audit log" in text
    )
    assert "Kaja Petersen and Noor Haddad." in notice
    assert "ben" not in notice, "he was warned himself"
    assert not retention_site.mail_server.take_emails()
    assert await is_in_audit_log(retention_site.world, "Noor")
    await retention_site.world.advance(days=3)
    assert "Noor" not in (await ana.send("/audit show")).text


async def test_coordinator_without_private_messages_is_mentioned(retention_site: Site) -> None:
    ana = await create_web_group(retention_site, is_public=False)
    await ana.send("/settings messages:channel")
    await ana.send("/member import Noor Haddad, government")
    await ana.send('/member remove "Noor Haddad" reason:"Never came"')
    result = await retention_site.world.advance(days=36)
    assert not result.list_dms("ana")
    assert sum("You have a new item in your inbox\n@ana" in post for post in result.posts) == 1
    assert "Noor Haddad." in (await ana.send("/inbox")).text


@pytest.mark.slow
async def test_late_bounce_postpones_erasure_despite_another_account(retention_site: Site) -> None:
    await set_up_removed_email_member(retention_site)
    world = retention_site.world
    await world.advance(days=32)

    def bounce(tx: UnitOfWork) -> None:
        (account,) = retention_site.platform.links.stored.list_accounts_by_email(tx, KAJA)
        person_id = people.find_person_id(tx, account)
        assert person_id is not None
        people.add_account(tx, person_id, AccountRef("console", "local", "kaja"))
        notifications.record_refusal(tx, account, world.now)

    await world.app.store.write(bounce)
    await world.advance(days=32)
    assert await is_in_audit_log(world, "Kaja")


def test_retention_setting_is_parsed_and_validated() -> None:
    assert Settings.model_validate({"CONVENOR_FORGET": "2 years"}).forget == timedelta(days=732)
    for wrong in ("2", "2 days", "soon", "0 years"):
        with pytest.raises(ValidationError, match="such as 2 years"):
            Settings.model_validate({"CONVENOR_FORGET": wrong})
