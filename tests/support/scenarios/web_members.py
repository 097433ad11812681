"""A public group with members who take part through personal links."""

from __future__ import annotations

import re

from tests.support.site import Page, Site, Visitor, link_in
from tests.support.site_snapshot import played_once

MAIL = "amina@example.org"


@played_once
async def founded(site: Site, before: str = "") -> None:
    """Create a group in chat and make it public. Ana sends `private_line` while it is still private."""
    ana = site.world.person("ana")
    assert (await ana.says('/group create "Harmattan"')).ok
    assert (await ana.says("/member join government")).ok
    assert not before or (await ana.says(before)).ok
    assert (await ana.says("/group set public:yes")).ok
    await site.world.passes(hours=49)


async def asks_to_join(site: Site, browser: Visitor, mail: str = MAIL) -> Page:
    """Submit the group's join form as Amina."""
    form = await browser.reads("/harmattan/ask/member.join")
    fields = {"f-own_name": "Amina Diallo", "f-own_mail": mail, "f-stakeholder": "civil society"}
    return await browser.presses("Join", form, **fields)


async def joins(site: Site, browser: Visitor, mail: str = MAIL) -> Page:
    """Join as Amina through the emailed link, and have Ana approve it if necessary.

    Returns:
        The page that Amina sees before the approval.
    """
    await asks_to_join(site, browser, mail)
    (email,) = site.letters.take()
    form = await browser.reads(link_in(email))
    page = await browser.presses("Join", form)
    if "is asked to let you in" in page.said:
        await lets_in(site, mail)
    return page


async def lets_in(site: Site, mail: str = MAIL) -> None:
    """Have Ana approve Amina, and assert that Ana sees her address and that Amina is notified."""
    ana = site.world.person("ana")
    prompt = (await ana.says("/member confirm")).text
    # A duplicate name gets a number appended.
    assert re.search(
        rf"Amina Diallo( \d+)? wants to join\. Civil society\. E-mail: {re.escape(mail)}\.", prompt
    )
    assert (await ana.presses("Let in")).ok
    await site.world.passes(minutes=1)
    (email,) = site.letters.take()
    assert (email["Subject"], email["To"]) == ("In Harmattan you represent: civil society.", mail)


@played_once
async def with_amina(site: Site) -> Visitor:
    """Create the public group, have Amina join by email, and return her web client."""
    await founded(site)
    await joins(site, client := site.visitor())
    return client


async def asked(site: Site, question: str = "Shall we meet on Monday?", rest: str = "") -> str:
    """Open a poll and return the link in the email that announces it."""
    reply = await site.world.person("ana").says(f'/poll open "{question}" closes:"in 5 days" {rest}')
    assert reply.ok, reply.text
    await site.world.passes(days=1)
    (email,) = site.letters.take()
    return link_in(email)


async def result(site: Site) -> str:
    """Advance past the close of P-1 and return its details as Ana sees them."""
    await site.world.passes(days=6)
    return (await site.world.person("ana").says("/poll show P-1")).text


async def sends(
    site: Site, address: str, label: str, mail: str, *, name: str = "Zoe Adler", **given: str
) -> Page:
    """Submit a form without being signed in, and return the page that the emailed link opens."""
    client = site.visitor()
    fields = {f"f-{field}": value for field, value in given.items()}
    form = await client.reads(address)
    await client.presses(label, form, **fields, **{"f-own_name": name, "f-own_mail": mail})
    (email,) = site.letters.take()
    return await client.reads(link_in(email))
