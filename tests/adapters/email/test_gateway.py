"""Outgoing email: configuration checks, SMTP outages and calendar attachments."""

from __future__ import annotations

import re
from datetime import UTC, datetime
from pathlib import Path

import pytest
from icalendar import Calendar

from adapters.email.platform import EmailPlatform
from bot.addresses import ChannelRef
from bot.app import check
from bot.app.bootstrap import make_web_and_email
from bot.errors import GatewayError
from bot.settings import Settings
from bot.system import VirtualClock
from storage.session import UnitOfWork
from tests.support.harness import START
from tests.support.program import free_port, piped
from tests.support.scenarios.web_members import with_amina
from tests.support.site import Site


def platform(**given: str) -> EmailPlatform[UnitOfWork]:
    _, email = make_web_and_email(Settings.model_validate(given), VirtualClock(START))
    return email


async def test_check_says_what_is_missing_and_what_the_dns_needs(site: Site) -> None:
    findings = {result.about: result for result in await site.email.check(())}
    assert not findings["e-mail"].mend, "nobody can read along on this machine"
    assert list(check.report([findings["spam filters"]])) == [
        ("look   spam filters: ask your e-mail provider whether SPF and DKIM are set for example.org", True)
    ]
    remote_url = f"smtp://127.1:{site.letters.port}"  # A loopback address that is not recognised as local.
    remote = platform(CONVENOR_SMTP_URL=remote_url, CONVENOR_MAIL_FROM="bot@example.org")
    assert "smtps://" in (await remote.check(()))[0].mend, "nobody should read along"
    with pytest.raises(ValueError, match="%23 for #"):
        platform(CONVENOR_SMTP_URL="smtps://bot:pass#word@mail.example.org")

    (unconfigured,) = await platform().check(())
    assert not unconfigured.mend, "nobody needs e-mail"
    unreachable = platform(
        CONVENOR_SMTP_URL=f"smtp://127.0.0.1:{free_port()}", CONVENOR_MAIL_FROM="bot@example.org"
    )
    (finding,) = await unreachable.check(())
    assert "CONVENOR_SMTP_URL" in finding.mend


async def test_a_server_that_is_away_loses_nothing(site: Site) -> None:
    await with_amina(site)
    ana = site.world.person("ana")
    site.letters.away = True
    assert (await ana.says('/poll open "Shall we meet on Monday?" closes:"in 5 days"')).ok
    await site.world.passes(days=1)
    with pytest.raises(GatewayError) as error:
        await site.email.gateway.reach(site.email.gateway.place(ChannelRef("web", "", "@x")))
    assert error.value.away
    assert not site.letters.take()
    site.letters.away = False
    await site.world.passes(hours=1)
    (email,) = site.letters.take()
    assert "Shall we meet on Monday?" in email["Subject"]


async def test_the_day_before_a_meeting_an_e_mail_has_the_link_and_a_file_for_calendars(site: Site) -> None:
    await with_amina(site)
    ana = site.world.person("ana")
    await ana.says('/meet "Budget call" "8 december 14:00" link:https://call.example.org/tea')
    assert not site.letters.take()
    await site.world.passes_until(datetime(2026, 12, 8, 13, 0, tzinfo=UTC))
    (email,) = site.letters.take()
    assert email["Subject"] == "Budget call, Tue 8 Dec."
    file = next(part for part in email.walk() if part.get_content_type() == "text/calendar")
    calendar = Calendar.from_ical(file.get_content())
    (event,) = calendar.walk("VEVENT")
    assert event["LOCATION"] == "https://call.example.org/tea"
    assert event.decoded("DTSTART") == datetime(2026, 12, 8, 14, tzinfo=UTC)


async def test_the_calendar_of_members_has_the_link_and_that_of_the_public_has_not(site: Site) -> None:
    browser = await with_amina(site)
    await site.world.person("ana").says('/meet "8 december 14:00" link:https://call.example.org/tea')
    page = (await browser.reads("/harmattan")).text
    member_url = re.search(r"/harmattan\.ics\?for=[^\"]+", page)
    assert member_url is not None
    calendar_client = site.visitor()  # Calendar clients have no session.
    assert "call.example.org" in (await calendar_client.reads(member_url[0])).text
    for other in ("/harmattan.ics", member_url[0][:-1], f"{member_url[0].replace('.ics', '')}"):
        assert "call.example.org" not in (await calendar_client.reads(other)).text, other
    assert "DTSTART:20261208T140000Z" in (await calendar_client.reads("/harmattan.ics")).text


def test_the_start_says_why_there_is_no_e_mail(tmp_path: Path) -> None:
    variables = {"CONVENOR_SMTP_URL": "smtp://127.0.0.1:25", "CONVENOR_MAIL_FROM": "bot@example.org"}
    with piped(
        "run", folder=tmp_path, terminal=None, CONVENOR_WEB_PORT=str(free_port()), **variables
    ) as running:
        assert running.stdout.readline() == "Convenor serves the web. Ctrl-C ends it.\n"
        assert "nobody can join or vote by e-mail. Set CONVENOR_SECRET_KEY." in running.stderr.readline()
