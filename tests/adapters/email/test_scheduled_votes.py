"""Members without a channel hear of a scheduled vote, with the dates that hold."""

from tests.support.scenarios.web_members import add_web_member, create_web_group
from tests.support.web.site import Site, get_email_text


async def read_next_emails(site: Site) -> str:
    await site.world.advance(days=3)  # Daily messages skip the weekend.
    return " ".join(get_email_text(email) for email in site.mail_server.take_emails())


async def test_scheduling_moving_and_cancelling_are_told_once(site: Site) -> None:
    ana = await create_web_group(site)
    await add_web_member(site)
    await read_next_emails(site)
    await ana.send('/poll "Oops?" opens:"in 20 days"')
    await ana.click("Undo")
    await ana.send('/poll "Adopt?" opens:"in 20 days"')
    await ana.send('/poll reschedule P-2 opens:"25 January 10:00"')

    text = await read_next_emails(site)

    assert (text.count("Voting opens"), "25 Jan" in text, "Oops?" in text) == (1, True, False)
    await ana.send('/poll cancel P-2 "Withdrawn"')
    assert "Withdrawn" in await read_next_emails(site)
