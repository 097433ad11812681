"""Creating a group in the browser."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import dataclass, field
from pathlib import Path

import pytest
from aiohttp import ClientSession, CookieJar

from bot.addresses import AccountRef, ChannelRef
from bot.framework.buttons import START
from bot.models.interactions import Form, PlatformInfo, Request, RequestSource
from tests.support.browser import Browser, faults, overflow
from tests.support.expected_views import as_in_book
from tests.support.harness import PATIENCE
from tests.support.program import free_port, piped
from tests.support.scenarios.web_group_creation import ANA, KAJA, starts
from tests.support.site import SECRET, Letters, Site, Visitor, link_in, mail_server, opened, text_of

LIST = f"""Zawadi Omar, zawadi@gov.example, government, facilitator
Kaja Petersen, {KAJA}, civil society
Noor Aziz, noor@youth.example
Diego, technical community"""
FORM = {
    "f-name": "Harmattan Committee",
    "f-rules": "majority",
    "f-ask": "Shall we publish the draft?",
    "f-people": LIST,
    "f-own_name": "Ana Sow",
    "f-own_mail": ANA,
    "f-zone": "Accra",
}


@dataclass
class Program:
    """`convenor run` in a subprocess."""

    folder: Path
    mail_port: int
    port: int = field(default_factory=free_port)

    @property
    def url(self) -> str:
        return f"http://127.0.0.1:{self.port}"

    async def settles(self) -> None:
        """Do nothing, since the subprocess runs its own jobs."""

    @asynccontextmanager
    async def runs(self, until: str) -> AsyncIterator[str]:
        """Start the server, and yield the first output line that begins with the prefix."""
        with piped(
            "run",
            folder=self.folder,
            CONVENOR_WEB_PORT=str(self.port),
            CONVENOR_SECRET_KEY=SECRET,
            CONVENOR_WEB_URL=self.url,
            CONVENOR_SMTP_URL=f"smtp://127.0.0.1:{self.mail_port}",
            CONVENOR_MAIL_FROM="bot@example.org",
        ) as running:
            line = ""
            while not line.startswith(until):
                line = await asyncio.wait_for(asyncio.to_thread(running.stdout.readline), PATIENCE)
                assert line, "it ended"
            yield line
            running.process.terminate()
            await running.process.wait()


@pytest.fixture
async def smtp() -> AsyncIterator[tuple[Letters, int]]:
    """A loopback SMTP server's mailbox and port."""
    mailbox, port = Letters(), free_port()
    server = await mail_server(mailbox, port)
    yield mailbox, port
    server.close()


async def test_from_make_run_to_the_vote_of_a_second_person(
    smtp: tuple[Letters, int], tmp_path: Path
) -> None:
    mailbox, port = smtp
    program = Program(tmp_path, port)
    async with (
        ClientSession(cookie_jar=CookieJar(unsafe=True)) as ana_session,
        ClientSession(cookie_jar=CookieJar(unsafe=True)) as kaja_session,
    ):
        ana, kaja = Visitor(program, ana_session), Visitor(program, kaja_session)
        async with program.runs("Start the first group: ") as greeting:
            link = greeting.split()[-1]
            preview = await ana.presses("Continue", await ana.reads(link), **FORM)
            assert "Invite 3 people to Harmattan Committee?" in preview.said
            await ana.presses("Send me the link", preview)
            created = await ana.presses("Start and invite", await ana.reads(link_in(await mailbox.next())))
            assert "Harmattan Committee is ready." in created.said
            stakeholder_form = await ana.presses("Choose my stakeholder group", created)
            assert (
                "You represent: government."
                in (await ana.presses("Save", stakeholder_form, **{"f-stakeholder": "government"})).said
            )
            emails = {str(email["To"]): email for email in [await mailbox.next() for _ in range(3)]}
            assert "Your role: facilitator. You represent: government." in text_of(
                emails["zawadi@gov.example"]
            )
            voted = await kaja.presses("Yes", await kaja.reads(link_in(emails[KAJA])))
            assert "You voted yes." in voted.said
            assert "Voted so far 1 of 4" in (await ana.reads("/harmattan-committee/P-1")).said

        async with program.runs("Its pages: "):
            again = await kaja.reads(voted.address)
            assert "You voted yes." in again.said, "going back works after a restart, too"
            assert "You voted" not in (await ana.reads(voted.address)).said, "only the session that sent it"


async def test_members_start_groups_and_strangers_read_why_not(site: Site) -> None:
    filled = await site.visitor().reads("/start?rules=consent&stakeholders=youth | media")
    assert 'value="youth | media"' in filled.text, (
        "there is no group yet, and the operator sits at this machine"
    )
    ana = site.world.person("ana")
    assert (await ana.says('/group create "Harmattan"')).ok
    stranger = await site.visitor().reads("/start")
    assert "Groups here are started by people who belong to one." in stranger.said
    assert (await ana.says(f"/member import Kaja Petersen <{KAJA}>")).ok
    assert (await ana.presses("Send invitations")).ok
    await site.world.passes(minutes=1)
    (email,) = site.letters.take()
    kaja = site.visitor()
    await kaja.presses("That is wrong", await kaja.reads(link_in(email)))
    info = PlatformInfo(may_start=True)
    request = Request(
        "", AccountRef("web", "", "x"), ChannelRef("web", "", "@x"), RequestSource.FORM, START, known=info
    )
    reference_form = await site.world.app.engine.form(request, keep=False)
    assert isinstance(reference_form, Form)
    as_in_book("start-window", reference_form)
    form = await kaja.reads("/start")
    assert "Your e-mail address" not in form.said, "she is known"
    preview = await kaja.presses(
        "Continue", form, **{**FORM, "f-name": "Harmattan", "f-zone": "Nowhere at all"}
    )
    assert preview.status == 409
    assert "zawadi@gov.example" in preview.text, "nothing has to be typed again"
    preview = await kaja.presses("Continue", form, **{"f-name": "Sahara", "f-rules": "majority"})
    assert "City For example Nairobi." in preview.said
    wrong = await kaja.presses("Start group", preview, **{"f-zone": "Nowhere at all"})
    assert all(text in wrong.text for text in ("I do not know the time zone", 'value="Nowhere at all"'))
    text = await starts(site, kaja, **{"f-name": "Sahel", "f-rules": "balanced", "f-zone": "Accra"})
    assert "Sahel is ready." in text
    listed = await kaja.reads("/sahel")
    assert listed.status == 200
    assert (await site.visitor().reads("/sahel")).status == 404, "it is private"
    for name in ("Cowries", "Dunes"):
        assert f"{name} is ready." in await starts(site, kaja, **{"f-name": name, "f-rules": "majority"})
    assert "Nobody has joined 3 of your groups yet." in (await kaja.reads("/start")).said


async def test_everybody_can_use_its_pages(story_url: str, browser: Browser) -> None:
    """Axe reports no violations, and nothing overflows a small phone screen."""
    async with (
        opened(story_url, CONVENOR_START="everybody") as site,
        browser.page(width=320, dark=True) as page,
    ):

        async def click(label: str, *, is_new: bool = True) -> None:
            async with page.expect_navigation():
                await page.get_by_role("button", name=label).first.click()
            if is_new:
                assert not await faults(page), label
                assert await overflow(page) <= 0, label

        await page.goto(site.url)
        await click("Start a group")
        for name, value in FORM.items():
            if name not in ("f-rules", "f-zone"):
                await page.locator(f"[name={name}]").fill(value)
        await click("Continue")
        assert "Invite 3 people" in await page.locator("h1").inner_text()
        await click("Change", is_new=False)
        assert await page.locator("[name=f-people]").input_value() == LIST
        await click("Continue", is_new=False)
        await page.get_by_label("City").fill("Accra")
        await click("Send me the link")
        await site.settles()
        (email,) = site.letters.take()
        assert email["Subject"] == "Start your group: 3 invitations wait"
        assert "Did not ask" not in text_of(email)
        await page.goto(link_in(email))
        await click("Start and invite")
        await page.goto(f"{site.url}/harmattan-committee")
        assert not await faults(page)
        await page.goto(f"{site.url}/inbox")
        await page.get_by_role("link", name="New poll").click()
        await page.goto(page.url)  # The form's URL can be bookmarked or shared.
        assert await page.locator("[name=f-closes]").input_value() == "2026-12-08T18:00"
        await page.locator("[name=f-question]").fill("Who takes notes?")
        await click("Ask 4 people")
        assert "Posted: Who takes notes?" in await page.locator("main").inner_text()
