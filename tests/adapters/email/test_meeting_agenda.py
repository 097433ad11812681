"""A call's agenda in emails. The scenarios begin on Thursday 3 December 2026."""

import pytest

from tests.support.scenarios.invitations import KAJA, send_invitations
from tests.support.scenarios.web_members import AMINA_EMAIL, add_web_member, create_web_group
from tests.support.web.site import Site, get_email_html, get_email_text, parse_email_html


@pytest.mark.parametrize(
    ("days", "subject"),
    [
        pytest.param(["4 dec"], "Meeting on", id="alone"),
        pytest.param(["4 dec", "18 dec"], "1 more", id="daily message"),
        pytest.param(["8 dec"], "Your week", id="digest"),
    ],
)
async def test_member_gets_the_agenda_and_officers(site: Site, days: list[str], subject: str) -> None:
    ana = await create_web_group(site)
    await add_web_member(site)
    for day in days:
        await ana.send(f'/meet "Call" "{day} 14:00"')
    await ana.send("/agenda add M-1 Budget | <marquee>Venue")
    await ana.send('/meeting edit M-1 chair:@ana notes:"Amina Diallo"')
    await site.world.advance(days=4)
    (email,) = (email for email in site.mail_server.take_emails() if subject in email["Subject"])
    assert "\n1. Budget\n2. <marquee>Venue\n" in get_email_text(email).replace("\r", "")
    for words in ("chair is ana", "note-taker is Amina Diallo", "1. Budget"):
        assert words in parse_email_html(email).text
    assert "<marquee>" not in get_email_html(email)


async def test_invitee_gets_no_agenda(site: Site) -> None:
    ana = await create_web_group(site)
    await add_web_member(site)
    await ana.send('/meet "Plenary" "9 dec 14:00"')
    await ana.send("/agenda add M-1 Budget | Venue")
    _, invitations = await send_invitations(site, ana)
    await site.world.advance(days=5)
    await ana.send('/meeting edit M-1 "10 dec 14:00"')
    await site.world.advance(days=2)
    emails = *invitations.values(), *site.mail_server.take_emails()

    def read_emails(address: str) -> str:
        return "".join(get_email_text(email) + get_email_html(email) for email in emails if email["To"] == address)

    assert "Budget" in read_emails(AMINA_EMAIL)
    assert "Plenary" in read_emails(KAJA)
    assert "Budget" not in read_emails(KAJA)


async def test_reminder_has_the_standing_items_and_the_readers_tasks(site: Site) -> None:
    ana = await create_web_group(site)
    await add_web_member(site)
    await ana.send('/meet "Call" "every wednesday 14:00"')
    await ana.send('/agenda add M-1 "Apologies" standing:yes')
    await ana.send('/action "Draft the <b>licence" who:"Amina Diallo"')
    await ana.send('/action "Order tea" @ana')
    await site.world.advance(days=7)
    site.mail_server.take_emails()

    await site.world.advance(days=6)

    (email,) = (email for email in site.mail_server.take_emails() if "Your open tasks" in get_email_text(email))
    assert "1. Apologies\n2. Open tasks\nYour open tasks\n• Draft the <b>licence" in get_email_text(email).replace(
        "\r", ""
    )
    assert "<b>licence" not in get_email_html(email)
