"""A group whose members are invited by email."""

from email.message import EmailMessage

from tests.support.harness import Actor, InteractionResult
from tests.support.web.site import Site
from tests.support.web.site_snapshot import cached_site_setup

KAJA, HLA = "kaja@pano.example", "hla@gov.example"
MEMBER_LIST = f"Kaja Petersen <{KAJA}>, civil society | {HLA}, government, facilitator"


@cached_site_setup
async def open_draft_poll(site: Site) -> None:
    """Have Ana ask "Shall we publish the draft?" in a poll that runs for a week."""
    ana = site.world.get_actor("ana")
    await ana.send('/poll open "Shall we publish the draft?" closes:"in 7 days"')


async def send_invitations(
    site: Site, ana: Actor, member_list: str = MEMBER_LIST
) -> tuple[InteractionResult, dict[str, EmailMessage]]:
    """Import a member list and send its invitations. Return Ana's reply and the emails by recipient."""
    await ana.send(f"/member import {member_list}")
    result = await ana.click("Send invitations")
    return result, await collect_emails(site)


async def send_poll_to_invitees(site: Site, ana: Actor) -> dict[str, EmailMessage]:
    """Invite members and then open a poll. Return the next day's emails, which take votes by reply."""
    await send_invitations(site, ana)
    await open_draft_poll(site)
    return await collect_emails(site, days=1)


async def collect_emails(site: Site, **duration: float) -> dict[str, EmailMessage]:
    """Advance the clock, by one minute unless specified, and return the new emails by recipient."""
    await site.world.advance(**duration or {"minutes": 1})
    return {str(email["To"]): email for email in site.mail_server.take_emails()}
