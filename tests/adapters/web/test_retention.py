"""Retention (CONVENOR_FORGET): people who have long been in no group are warned and then erased."""

from __future__ import annotations

from collections.abc import AsyncIterator
from datetime import timedelta

import pytest
from pydantic import ValidationError

from bot.settings import Settings
from bot.system import VirtualClock
from tests.support.harness import START, Actor, World
from tests.support.scenarios.invitations import KAJA, begun, invites
from tests.support.scenarios.web_members import founded, sends
from tests.support.site import Site, link_in, opened, text_of

WARNING = "In 30 days I erase your name"


@pytest.fixture
async def host(story_url: str) -> AsyncIterator[Site]:
    async with opened(story_url, CONVENOR_FORGET="30 days") as site:
        yield site


async def left(site: Site) -> tuple[Actor, Actor]:
    """Create a group that Ben joins and leaves, and return Ana and Ben."""
    ana, ben = await begun(site, ""), site.world.person("ben")
    for line in ("/join government", '/action add "Buy tea"', "/action done A-1", "/member leave sure:yes"):
        assert (await ben.says(line)).ok, line
    return ana, ben


async def is_known(world: World, name: str) -> bool:
    return name in (await world.person("ana").says("/record show")).text


async def test_who_has_left_is_warned_once_and_then_erased(host: Site) -> None:
    ana, _ = await left(host)
    world = host.world
    assert not (await world.passes(days=29)).told("ben")
    reply = await world.passes(days=30)
    assert [WARNING in text for text in reply.told("ben")] == [True]
    assert not any(WARNING in text for text in reply.told("ana"))
    assert await is_known(world, "ben")
    await world.passes(days=2)
    assert not await is_known(world, "ben")
    assert await is_known(world, "ana")
    assert (await ana.says("/record verify")).ok
    assert (await ana.says("/member add @ben government")).ok, "he did not ask to be kept off lists"


@pytest.mark.parametrize("line", ["/privacy keep", "/join government"])
async def test_who_answers_or_comes_back_stays(host: Site, line: str) -> None:
    _, ben = await left(host)
    await host.world.passes(days=59)
    assert "I erase your name" in (await ben.whispers("/inbox")).text
    assert (await ben.says(line)).ok
    assert "I erase your name" not in (await ben.whispers("/inbox")).text
    await host.world.passes(days=10)
    assert "Convenor keeps your name" in (await ben.whispers("/privacy")).text


async def test_a_clock_that_leaps_erases_nobody(host: Site) -> None:
    await left(host)
    world = host.world
    for _ in range(3):
        world.stage.clock.move(timedelta(days=3650))
        await world.restarts()
    for _ in range(31):
        await world.app.start()
        await world.passes(minutes=1)
    assert await is_known(world, "ben")
    world.stage.clock = VirtualClock(START + timedelta(days=1))
    await world.restarts()
    assert "I erase your name" not in (await world.person("ben").whispers("/inbox")).text
    assert any(WARNING in text for text in (await world.passes(days=31)).told("ben")), "it goes on"
    assert await is_known(world, "ben")


async def removed_by_mail(host: Site) -> None:
    ana, kaja = await begun(host), host.visitor()
    _, emails = await invites(host, ana, f"Kaja Petersen <{KAJA}>, government")
    await kaja.presses("Yes", await kaja.reads(link_in(emails[KAJA])))
    assert (await ana.says('/member remove "Kaja Petersen" reason:"Moved on"')).ok


async def test_nobody_is_erased_before_the_e_mail_has_gone(host: Site) -> None:
    await removed_by_mail(host)
    world = host.world
    await world.passes(days=20)
    host.letters.refused.add(KAJA)
    await world.passes(days=60)
    assert await is_known(world, "Kaja")
    host.letters.refused.clear()
    host.letters.take()
    await world.passes(days=15)
    (email,) = host.letters.take()
    assert (email["Subject"], WARNING in text_of(email)) == ("Your data will be erased", True)
    browser = host.visitor()
    assert (
        "I keep your data"
        in (await browser.presses("Keep my data", await browser.reads(link_in(email)))).said
    )
    await world.passes(days=40)
    assert await is_known(world, "Kaja")
    await world.passes(days=25)
    assert not await is_known(world, "Kaja")


async def test_nobody_is_erased_while_no_e_mail_leaves(host: Site) -> None:
    await removed_by_mail(host)
    host.letters.away = True
    for _ in range(70):  # Jump a day at a time, to skip hundreds of retries.
        host.world.stage.clock.move(timedelta(days=1))
        await host.world.app.scheduler.run_pending()
    assert await is_known(host.world, "Kaja")


async def test_a_warning_that_cannot_be_addressed_has_not_arrived(host: Site) -> None:
    """The operator disables email while the warning is queued."""
    await removed_by_mail(host)
    host.letters.away = True
    for day in range(70):
        if day == 33:
            host.email.gateway.works = host.platform.links.mails = False
            host.letters.away = False
        host.world.stage.clock.move(timedelta(days=1))
        await host.world.app.scheduler.run_pending()
    assert await is_known(host.world, "Kaja")


async def test_a_guest_who_signed_a_letter_is_warned_too(host: Site) -> None:
    await founded(host)
    await host.world.person("ana").says(
        '/call "Keep it open" asks:signatures text:"We ask." closes:"in 5 days"'
    )
    await sends(host, "/harmattan/ask/poll.sign?poll=P-1", "Sign", KAJA, name="Kaja", whom="myself")
    await host.world.passes(days=58)
    assert ["your signature goes" in text_of(email) for email in host.letters.take()] == [True]
    assert await is_known(host.world, "Kaja")
    await host.world.passes(days=5)
    assert "Kaja" not in (await host.visitor().reads("/harmattan/P-1")).said


async def test_coordinators_are_told_of_those_who_cannot_be_warned(host: Site) -> None:
    ana, _ = await left(host)
    await invites(host, ana, f"Kaja Petersen <{KAJA}>, government")
    assert (await ana.says("/member import Noor Haddad, government")).ok
    for name in ("Kaja Petersen", "Noor Haddad"):
        assert (await ana.says(f'/member remove "{name}" reason:"Never came"')).ok
    (notice,) = (text for text in (await host.world.passes(days=59)).told("ana") if "I erase" in text)
    assert "Kaja Petersen and Noor Haddad." in notice
    assert "ben" not in notice, "he was warned himself"
    assert not host.letters.take()
    assert await is_known(host.world, "Noor")
    await host.world.passes(days=3)
    assert "Noor" not in (await ana.says("/record show")).text


def test_the_setting() -> None:
    assert Settings.model_validate({"CONVENOR_FORGET": "2 years"}).forget == timedelta(days=732)
    for wrong in ("2", "2 days", "soon", "0 years"):
        with pytest.raises(ValidationError, match="as in 2 years"):
            Settings.model_validate({"CONVENOR_FORGET": wrong})
