"""Fixtures for the tests of web pages."""

import pytest

from adapters.common.links.group_creation import make_create_first_group_url
from tests.support.scenarios.email_group import GROUP_PATH, PEOPLE, PURPOSE, EmailGroup, submit_web_form
from tests.support.scenarios.web_members import add_web_member, create_web_group
from tests.support.web.page_crawl import sign_in_as
from tests.support.web.site import Site, WebClient, get_email_link
from tests.support.web.site_snapshot import cached_site_setup


@pytest.fixture
@cached_site_setup
async def email_group(site: Site) -> EmailGroup:
    """A group that Hana founded in the browser, with invitations and a first poll. It is public in two days."""
    hana = site.make_client()
    people = "\n".join(
        f"{name}, {name.split()[0].lower()}@example.org, {stakeholder}" for name, stakeholder in PEOPLE.items()
    )
    preview = await submit_web_form(
        hana,
        "Continue",
        await hana.get(make_create_first_group_url(site.platform.links)),
        name="Coastal Data WG",
        about=PURPOSE,
        rules="consent",
        ask="Meet every month?",
        people=people,
        own_name="Hana Ito",
        own_mail="hana@example.org",
        zone="Nairobi",
    )
    await hana.click("Send me the link", preview)
    (email,) = site.mail_server.take_emails()
    await hana.click("Create and invite", await hana.get(get_email_link(email)))
    await site.world.advance(minutes=1)
    links = {
        str(invitation["To"]).partition("@")[0]: get_email_link(invitation)
        for invitation in site.mail_server.take_emails()
    }
    form = await hana.get(f"{GROUP_PATH}/ask/group.settings?public=yes")
    agreement = form.dom.get("input[type=checkbox]")  # The group's purpose was written in private.
    await hana.click("Make group public", form, **{agreement["name"]: agreement.value})
    return EmailGroup(site, hana, links, {})


@pytest.fixture
@cached_site_setup
async def chair(site: Site) -> WebClient:
    """Ana, who coordinates Harmattan. Ben is in Los Angeles, and Amina takes part by email."""
    await create_web_group(site)
    await add_web_member(site)
    for name, stakeholder in (("ben", "government"), ("cleo", "private sector"), ("dan", "technical community")):
        await site.world.get_actor(name).send(f"/join {stakeholder}")
    await site.world.get_actor("ben").send("/settings zone:America/Los_Angeles")
    return await sign_in_as(site, "ana")
