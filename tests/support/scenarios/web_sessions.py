"""Sign in, change an email address and revert the change."""

from __future__ import annotations

import re
from collections.abc import Mapping

from tests.support.scenarios.invitations import letters
from tests.support.site import Page, Site, Visitor, link_in

THIEF = "thief@example.net"


async def execute(browser: Visitor, path: str, page: Page | None = None, /, **values: str) -> Page:
    """Submit any command, whether or not a page offers it."""
    page = page or await browser.reads("/inbox")
    once = re.search(r'name="once" value="([^"]+)"', page.text)
    assert once, page.said
    fields = {f"f-{name}": value for name, value in values.items()}
    return await browser.sends("/do", {"once": once[1], "path": path, **fields})


async def sign_in(site: Site, link: str) -> Visitor:
    """Start a session without changing anything."""
    client = site.visitor()
    assert (await execute(client, "me", await client.reads(link))).status == 200
    return client


async def change_address(site: Site, browser: Visitor, address: str) -> Mapping[str, str]:
    """Change the email address and return the links that are emailed afterwards, by recipient."""
    await letters(site)
    await browser.presses("Use this address", await browser.reads("/inbox"), mail=address)
    (confirmation,) = site.letters.take()
    changed = await browser.presses("Use this address", await browser.reads(link_in(confirmation)))
    assert f"Your email address is now {address}." in changed.said
    return {recipient: link_in(email) for recipient, email in (await letters(site)).items()}


async def revert(site: Site, link: str) -> Page:
    """Open a reversal link in a new client and confirm it."""
    client = site.visitor()
    return await client.presses("Reverse the change", await client.reads(link))
