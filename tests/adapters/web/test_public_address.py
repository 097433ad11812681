"""Invitations are sent only once the server's URL is known to be publicly reachable."""

from __future__ import annotations

from pathlib import Path

import pytest

from adapters.common.links.start import first_link
from adapters.email.platform import EmailPlatform
from adapters.web.platform import WebPlatform
from bot.app.bootstrap import make_web_and_email
from bot.settings import Settings
from bot.system import VirtualClock
from storage.session import UnitOfWork
from tests.support.harness import START
from tests.support.program import convenor, free_port
from tests.support.scenarios.invitations import begun
from tests.support.site import SECRET, Site, link_in, opened

OUTSIDE = "https://decisions.invalid"
MAIL = {"CONVENOR_MAIL_FROM": "bot@example.org", "CONVENOR_SECRET_KEY": SECRET}


def make_platforms(
    url: str, server: str = "smtp://127.0.0.1:25"
) -> tuple[WebPlatform[UnitOfWork], EmailPlatform[UnitOfWork]]:
    variables = {**MAIL, "CONVENOR_SMTP_URL": server} | ({"CONVENOR_WEB_URL": url} if url else {})
    return make_web_and_email(Settings.model_validate(variables), VirtualClock(START))


@pytest.mark.parametrize(
    "url",
    [
        "",
        "http://127.0.0.1:8321",
        "http://localhost",
        "http://[::1]",
        "http://0.0.0.0",
        "http://192.168.1.7",
        "https://laptop",
        "https://ana.local",
        "https://Tea.localhost.",
    ],
)
async def test_a_local_address_invites_nobody(url: str) -> None:
    web, email = make_platforms(url)
    assert web.links.unreachable is not None
    assert "was not sent" in (await email.send_test("ana@example.org")).found
    assert make_platforms(url, "smtps://mail.example.org:1025")[0].links.unreachable is not None
    is_trial = make_platforms(url, "smtp://127.0.0.1:1025")[0].links.unreachable is None
    assert is_trial == bool(url), "with a program that catches e-mail, where somebody chose the address"


async def test_the_pages_say_what_is_missing_before_anything_is_typed(story_url: str) -> None:
    async with opened(story_url, CONVENOR_WEB_URL="") as site:
        visitor = site.visitor()
        for address in ("/start", "/in/" + first_link(site.platform.links).partition("/in/")[2]):
            page = await visitor.reads(address)
            assert "This server has no public address yet" in page.said
            assert "<input" not in page.text
        assert (
            "Write four settings"
            in (await visitor.presses("Set up a server", await visitor.reads("/start"))).said
        )
        ana = await begun(site)
        (field, *_) = (await ana.opens("/member import")).fields
        assert field.hint is not None
        assert "E-mail addresses do not work yet" in repr(field.hint)
        assert "no public address" in (await ana.says("/member import Kaja <kaja@example.org>")).text
        assert (await ana.says("/member import @ben, government")).ok
        findings = {finding.about: finding for finding in await site.email.check(())}
        assert "Set CONVENOR_WEB_URL" in findings["address"].mend


async def test_a_visitor_from_outside_proves_the_address(story_url: str) -> None:
    async with opened(story_url, CONVENOR_WEB_URL=OUTSIDE, CONVENOR_TRUSTED_PROXY="127.0.0.1") as site:
        visitor, ana = site.visitor(), await begun(site)
        public_host, external_client = {"Host": "decisions.invalid"}, {"X-Forwarded-For": "93.184.216.34"}
        for headers in ({}, public_host, external_client, {**public_host, "X-Forwarded-For": "192.168.1.20"}):
            page = await visitor.reads("/start", "GET", **headers)
            assert f"Invitations wait until {OUTSIDE} was opened from outside." in page.said
        assert not (await ana.says("/member import Kaja <kaja@example.org>")).ok
        await visitor.reads("/", "GET", **public_host, **external_client)
        await ana.says("/member import Kaja <kaja@example.org>")
        await ana.presses("Send invitations")
        await site.world.passes(minutes=1)
        assert link_in(site.letters.take()[0]).startswith(f"{OUTSIDE}/in/")


async def test_check_does_not_call_a_silent_proxy_well(story_url: str) -> None:
    url = f"https://127.1:{free_port()}"  # A loopback address that looks like a host name.
    async with opened(story_url, CONVENOR_WEB_URL=url) as site:
        site.platform.links.unreachable = None
        (finding,) = (result for result in await site.email.check(()) if result.about == "address")
        assert finding.unsure
        assert "does not answer this machine" in finding.found


async def test_invitations_on_their_way_wait_while_the_address_is_in_doubt(site: Site) -> None:
    ana = await begun(site)
    await ana.says("/member import Kaja <kaja@example.org>")
    site.letters.away = True
    await ana.presses("Send invitations")
    site.letters.away, site.platform.links.unreachable = False, make_platforms("")[0].links.unreachable
    await site.world.passes(minutes=20)
    assert not site.letters.take()
    site.platform.links.unreachable = None
    await site.world.passes(minutes=2)
    assert len(site.letters.take()) == 1


async def test_the_button_of_the_test_e_mail_starts_the_first_group(site: Site) -> None:
    assert "is no e-mail address" in (await site.email.send_test("ana")).found
    assert not (await site.email.send_test("ana@example.org")).mend
    (email,) = site.letters.take()
    assert "First question" in (await site.visitor().reads(link_in(email))).said


async def test_check_tells_a_secret_key_that_was_replaced(tmp_path: Path) -> None:
    async with opened(f"sqlite:///{tmp_path / 'convenor.db'}") as site:
        ana = await begun(site)
        await ana.says("/member import Kaja <kaja@example.org>")
        await ana.presses("Send invitations")
    for key, state in ((SECRET, "ok   "), ("n" * 32, "wrong"), ("", "wrong")):
        assert f"{state}  secret key: " in convenor("check", folder=tmp_path, CONVENOR_SECRET_KEY=key).stdout


def test_check_fills_in_the_page_for_the_next_operator(tmp_path: Path) -> None:
    (tmp_path / "tea.play").write_text('ana: /group create "Tea <b>"\n')
    convenor("play", "tea.play", "--database", "sqlite:///convenor.db", folder=tmp_path)
    server = f"smtp://bot%40example.org:hush@127.0.0.1:{free_port()}"
    page = convenor("check", "--handover", folder=tmp_path, CONVENOR_SMTP_URL=server, **MAIL).stdout
    generated = page.partition("What only people know")[0]
    assert "<td></td>" not in generated
    assert "127.0.0.1, as bot@example.org" in generated
    assert "second coordinator</td>\n<td>Tea &lt;b&gt;</td>" in generated
    assert "so no invitation leaves" in generated
    assert "hush" not in page
    assert SECRET not in page
    assert "stylesheet" not in page
