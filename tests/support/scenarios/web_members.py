"""A public group with members who take part through personal links."""

import re

from tests.support.harness import Actor
from tests.support.scenarios.groups import GOVERNMENT, create_group, publish_group
from tests.support.web.site import Site, WebClient, WebPage, get_email_link
from tests.support.web.site_snapshot import cached_site_setup

AMINA_EMAIL = "amina@example.org"


@cached_site_setup
async def create_web_group(site: Site, *, is_public: bool = True) -> Actor:
    """Create the group "Harmattan", whose pages are at `/harmattan`, and return its only member Ana.

    Making the group public takes 49 hours.
    """
    (ana,) = await create_group(site.world, name="Harmattan", members={"ana": GOVERNMENT})
    if is_public:
        await publish_group(ana)
    return ana


async def submit_join_form(client: WebClient, email_address: str = AMINA_EMAIL, *, expect: str = "success") -> WebPage:
    """Submit the group's join form as Amina."""
    form = await client.get("/harmattan/ask/member.join")
    fields = {"f-own_name": "Amina Diallo", "f-own_mail": email_address, "f-stakeholder": "civil society"}
    return await client.click("Join", form, expect=expect, **fields)


async def join_by_email(site: Site, client: WebClient, email_address: str = AMINA_EMAIL) -> WebPage:
    """Join as Amina through the emailed link, and have Ana approve it if necessary.

    Returns:
        The page that Amina sees before the approval.
    """
    await submit_join_form(client, email_address)
    (email,) = site.mail_server.take_emails()
    form = await client.get(get_email_link(email))
    page = await client.click("Join", form)
    if "has been asked to approve your request to join" in page.visible_text:
        await approve_applicant(site, email_address)
    return page


async def approve_applicant(site: Site, email_address: str = AMINA_EMAIL) -> None:
    """Have Ana approve Amina, and assert that Ana sees her address and that Amina is notified."""
    ana = site.world.get_actor("ana")
    prompt = (await ana.send("/member approve")).text
    # A duplicate name gets a number appended.
    assert re.search(
        rf"Amina Diallo( \d+)? has asked to join\sCivil society\. Email: {re.escape(email_address)}\.",
        prompt,
    )
    await ana.click("Approve")
    await site.world.advance(minutes=2)
    (email,) = site.mail_server.take_emails()
    assert (email["Subject"], email["To"]) == (
        "Your stakeholder group in Harmattan is civil society",
        email_address,
    )


@cached_site_setup
async def add_web_member(site: Site) -> WebClient:
    """Have Amina join the public group by email, and return her web client."""
    client = site.make_client()
    await join_by_email(site, client)
    return client


async def open_emailed_poll(site: Site, question: str = "Shall we meet on Monday?", options: str = "") -> str:
    """Open a poll and return the link in the email that announces it."""
    await site.world.get_actor("ana").send(f'/poll open "{question}" closes:"in 5 days" {options}')
    await site.world.advance(days=1)
    (email,) = site.mail_server.take_emails()
    return get_email_link(email)


async def read_poll_result(site: Site) -> str:
    """Advance past the close of P-1 and return its figures as Ana sees them."""
    await site.world.advance(days=6)
    return (await site.world.get_actor("ana").send("/poll show P-1 minutes")).text


async def submit_as_guest(
    site: Site, url: str, label: str, email_address: str, *, name: str = "Zoe Adler", **values: str
) -> WebPage:
    """Submit a form without being signed in, and return the page that the emailed link opens."""
    client = site.make_client()
    fields = {f"f-{field}": value for field, value in values.items()}
    form = await client.get(url)
    await client.click(label, form, **fields, **{"f-own_name": name, "f-own_mail": email_address})
    (email,) = site.mail_server.take_emails()
    return await client.get(get_email_link(email))
