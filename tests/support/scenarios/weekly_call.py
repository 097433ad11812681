"""The weekly call that the guide to meetings follows."""

from tests.support.scenarios.groups import create_group
from tests.support.web.journey import Journey
from tests.support.web.page_crawl import sign_in_as
from tests.support.web.site import Site, WebClient

OVERVIEW_PATH = "/~1"
ATTENDEES = ("Amina", "Ada", "Farid", "Ivo", "Luz")


async def hold_weekly_call(site: Site) -> WebClient:
    """Let a call of six members end without minutes, and return the client of Ada, its note-taker."""
    members = dict.fromkeys((*ATTENDEES, "Tomas"), "")
    amina, *_ = await create_group(site.world, name="Rural Access WG", members=members, stakeholders="none")
    await amina.send("/group modules on:meetings")
    await amina.send('/meet "Weekly call" "every thursday 14:00"')
    await amina.send("/agenda add M-1 Budget | Venue")
    await amina.send("/meeting edit M-1 chair:@Amina notes:@Ada")
    await site.world.advance(days=2, hours=7)
    return await sign_in_as(site, "Ada")


async def fill_write_up(journey: Journey) -> None:
    """Enter five attendees, two decisions, three action items and a note in the open form."""
    for name in ATTENDEES:
        await journey.choose(name)
    await journey.fill("Decisions", "Adopt the budget\nRent the town hall")
    await journey.fill(
        "Action items", "Ivo to book the hall by Monday\nLuz to send the budget by Tuesday\nFarid to find a caterer"
    )
    await journey.fill("Notes", "The library is too small for the forum.")
