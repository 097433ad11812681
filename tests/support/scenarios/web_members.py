"""A public group with members who take part through personal links."""

from __future__ import annotations

import re

from tests.support.site import Page, Site, Visitor, link_in
from tests.support.site_snapshot import played_once

MAIL = "amina@example.org"


@played_once
async def founded(site: Site, before: str = "") -> None:
    """A public group, begun on a chat. `before`: what Ana says while it is not public yet."""
    ana = site.world.person("ana")
    assert (await ana.says('/group create "Harmattan"')).ok
    assert (await ana.says("/member join government")).ok
    assert not before or (await ana.says(before)).ok
    assert (await ana.says("/group set public:yes")).ok
    await site.world.passes(hours=49)


async def asks_to_join(site: Site, browser: Visitor, mail: str = MAIL) -> Page:
    form = await browser.reads("/harmattan/ask/member.join")
    given = {"f-own_name": "Amina Diallo", "f-own_mail": mail, "f-stakeholder": "civil society"}
    return await browser.presses("Join", form, **given)


async def joins(site: Site, browser: Visitor, mail: str = MAIL) -> Page:
    """A member who has no app. Returns what they read, before Ana lets them in."""
    await asks_to_join(site, browser, mail)
    (letter,) = site.letters.take()
    form = await browser.reads(link_in(letter))
    page = await browser.presses("Join", form)
    if "is asked to let you in" in page.said:
        await lets_in(site, mail)
    return page


async def lets_in(site: Site, mail: str = MAIL) -> None:
    """Ana sees from which address somebody comes."""
    ana = site.world.person("ana")
    asked = (await ana.says("/member confirm")).text
    # Who is called like somebody else has a number behind the name.
    assert re.search(
        rf"Amina Diallo( \d+)? wants to join\. Civil society\. E-mail: {re.escape(mail)}\.", asked
    )
    assert (await ana.presses("Let in")).ok
    await site.world.passes(minutes=1)
    (letter,) = site.letters.take()
    assert (letter["Subject"], letter["To"]) == ("In Harmattan you represent: civil society.", mail)


@played_once
async def with_amina(site: Site) -> Visitor:
    """That group, with a member who has no app. Returns the browser in which she joined."""
    await founded(site)
    await joins(site, browser := site.visitor())
    return browser


async def asked(site: Site, question: str = "Shall we meet on Monday?", rest: str = "") -> str:
    """A poll opens. Returns the link in the e-mail that tells of it."""
    opened = await site.world.person("ana").says(f'/poll open "{question}" closes:"in 5 days" {rest}')
    assert opened.ok, opened.text
    await site.world.passes(days=1)
    (letter,) = site.letters.take()
    return link_in(letter)


async def result(site: Site) -> str:
    """How the votes on the first poll stand, to somebody who asked."""
    await site.world.passes(days=6)
    return (await site.world.person("ana").says("/poll show P-1")).text


async def sends(
    site: Site, address: str, label: str, mail: str, *, name: str = "Zoe Adler", **given: str
) -> Page:
    """Somebody fills in a form, and follows the link in the e-mail."""
    visitor = site.visitor()
    filled = {f"f-{field}": value for field, value in given.items()}
    form = await visitor.reads(address)
    await visitor.presses(label, form, **filled, **{"f-own_name": name, "f-own_mail": mail})
    (letter,) = site.letters.take()
    return await visitor.reads(link_in(letter))
