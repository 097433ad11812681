"""A group whose members are invited by email."""

from __future__ import annotations

from email.message import EmailMessage

from tests.support.harness import Actor, Heard
from tests.support.site import Site
from tests.support.site_snapshot import played_once

KAJA, HLA = "kaja@pano.example", "hla@gov.example"
LIST = f"Kaja Petersen <{KAJA}>, civil society | {HLA}, government, facilitator"


@played_once
async def begun(site: Site, question: str = "Shall we publish the draft?") -> Actor:
    """Create a group, with an open poll unless `question` is empty, and return its coordinator Ana."""
    ana = site.world.person("ana")
    assert (await ana.says('/group create "Harmattan"')).ok
    assert (await ana.says("/join government")).ok
    assert not question or (await ana.says(f'/poll open "{question}" closes:"in 7 days"')).ok
    return ana


async def invites(site: Site, ana: Actor, listed: str = LIST) -> tuple[Heard, dict[str, EmailMessage]]:
    """Import a member list and send its invitations. Return Ana's reply and the emails by recipient."""
    assert (await ana.says(f"/member import {listed}")).ok
    result = await ana.presses("Send invitations")
    assert result.ok, result.text
    return result, await letters(site)


async def letters(site: Site, **after: float) -> dict[str, EmailMessage]:
    """Advance the clock, by one minute unless specified, and return the new emails by recipient."""
    await site.world.passes(**after or {"minutes": 1})
    return {str(email["To"]): email for email in site.letters.take()}
