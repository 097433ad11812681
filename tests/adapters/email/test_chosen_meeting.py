"""What members and invitees are emailed when a poll's time becomes a meeting. It begins on Thursday 3 December."""

import re
from email.message import EmailMessage

import pytest

from tests.support.database.verification import assert_verified
from tests.support.harness import Actor
from tests.support.scenarios.invitations import KAJA, send_invitations
from tests.support.scenarios.web_members import AMINA_EMAIL, add_web_member, create_web_group
from tests.support.web.site import Site, get_email_text
from tests.support.web.site_snapshot import cached_site_setup

CHOOSE = "/poll choose P-1 1"


@pytest.fixture
@cached_site_setup
async def ana(site: Site) -> Actor:
    """Ask Amina, and Kaja who has not accepted her invitation, about 22 and 23 December. Only Ana answers."""
    ana = await create_web_group(site)
    await add_web_member(site)
    await send_invitations(site, ana, f"Kaja <{KAJA}>, civil society")
    await ana.send(
        '/poll "Call" method:availability options:"22 dec 13:00 | 23 dec 13:00" closes:"9 dec 12:00" with_agenda:yes'
    )
    await ana.send("/vote P-1 1")
    await site.world.advance(days=4, hours=3)
    site.mail_server.take_emails()
    return ana


async def receive(site: Site, days: int) -> dict[str, list[EmailMessage]]:
    await site.world.advance(days=days)
    emails = site.mail_server.take_emails()
    return {address: [email for email in emails if address in email["To"]] for address in (AMINA_EMAIL, KAJA)}


def list_uids(emails: list[EmailMessage]) -> list[str]:
    files = (str(part.get_content()) for email in emails for part in email.iter_attachments())
    return [uid for file in files for uid in re.findall(r"UID:(\S+)", file)]


@pytest.mark.slow
@pytest.mark.parametrize("days", [pytest.param(0, id="open"), pytest.param(10, id="closed for over a week")])
async def test_member_and_invitee_hear_of_the_chosen_time(site: Site, ana: Actor, days: int) -> None:
    await receive(site, days)
    await ana.send(CHOOSE)
    for emails in (await receive(site, days=2)).values():
        (email,) = emails
        assert "Meeting on Tue 22 Dec 2026, 13:00" in get_email_text(email)
    assert not (await receive(site, days=13 - days))[KAJA], "a reminder would use up another of her emails"
    await assert_verified(site.world)


@pytest.mark.slow
async def test_calendars_get_one_entry_from_a_late_choice_to_the_cancellation(site: Site, ana: Actor) -> None:
    await receive(site, days=3)
    emails = []
    for line, days in ((CHOOSE, 4), ('/meeting edit M-1 "22 dec 15:00"', 7), ("/meeting cancel M-1 confirmed:yes", 1)):
        await ana.send(line)
        emails += (await receive(site, days))[AMINA_EMAIL]
    uids = list_uids(emails)
    assert len(uids) >= 3
    assert len(set(uids)) == 1


async def test_meeting_that_moves_before_the_first_email_is_announced_at_its_new_time(site: Site, ana: Actor) -> None:
    await ana.send('/digest schedule "every tuesday 10:00"')
    await ana.send(CHOOSE)
    await ana.send('/meeting edit M-1 "23 dec 13:00"')
    for emails in (await receive(site, days=2)).values():
        text = "".join(map(get_email_text, emails))
        assert "23 Dec" in text
        assert "22 Dec" not in text


async def test_time_of_a_meeting_that_is_cancelled_at_once_is_not_announced(site: Site, ana: Actor) -> None:
    await ana.send('/digest schedule "every tuesday 10:00"')
    await ana.send(CHOOSE)
    await ana.send("/meeting cancel M-1 confirmed:yes")
    for emails in (await receive(site, days=2)).values():
        assert not any("22 Dec" in get_email_text(email) for email in emails)


async def test_another_meeting_at_the_chosen_time_does_not_withhold_the_result(site: Site, ana: Actor) -> None:
    await ana.send('/meet "Board" "22 dec 13:00"')
    await ana.send(CHOOSE)
    await ana.send("/meeting cancel M-1 confirmed:yes")
    (email,) = (await receive(site, days=2))[AMINA_EMAIL]
    assert "22 Dec" in get_email_text(email)
