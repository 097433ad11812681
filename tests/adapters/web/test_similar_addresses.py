"""An address that only resembles a member's belongs to someone else."""

import pytest

from bot.addresses import normalize_email
from tests.support.scenarios.web_members import create_web_group, join_by_email, submit_join_form
from tests.support.web.site import Site, get_email_link

MEMBER_ADDRESS = "strasse@example.org"
SIMILAR_ADDRESS = "straße@example.org"
"""`str.casefold` turns it into the member's address."""


async def test_sign_in_link_is_not_sent_to_a_similar_address(site: Site) -> None:
    await create_web_group(site)
    await join_by_email(site, site.make_client(), MEMBER_ADDRESS)
    client = site.make_client()

    for address in (SIMILAR_ADDRESS, MEMBER_ADDRESS.title()):
        await client.click("Email me a link", await client.get("/in"), mail=address)

    assert [email["To"] for email in site.mail_server.take_emails()] == ["Strasse@example.org"]


async def test_confirming_a_similar_address_does_not_open_the_members_account(site: Site) -> None:
    await create_web_group(site)
    await join_by_email(site, site.make_client(), MEMBER_ADDRESS)
    client = site.make_client()
    await submit_join_form(client, SIMILAR_ADDRESS)
    (email,) = site.mail_server.take_emails()

    await client.click("Join", await client.get(get_email_link(email)))

    account = (await client.get("/account")).text
    assert SIMILAR_ADDRESS in account
    assert MEMBER_ADDRESS not in account


async def test_invitation_does_not_go_to_the_owner_of_a_similar_address(site: Site) -> None:
    await create_web_group(site)
    await join_by_email(site, site.make_client(), SIMILAR_ADDRESS)
    ana = site.world.get_actor("ana")

    await ana.send(f'/member import "Sam Strasse, {MEMBER_ADDRESS}, government"')
    await ana.click("Send invitations")

    assert [email["To"] for email in site.mail_server.take_emails()] == [MEMBER_ADDRESS]


@pytest.mark.parametrize("address", ["\N{KELVIN SIGN}aja@example.org", "kaja@\N{KELVIN SIGN}ontor.example.org"])
def test_sender_is_not_normalized_into_another_address(address: str) -> None:
    with pytest.raises(ValueError, match="normal form"):
        normalize_email(address)


@pytest.mark.parametrize("domain", ["bücher.Example.org", "XN--bcher-kva.example.org"])
def test_both_spellings_of_an_international_domain_are_accepted(domain: str) -> None:
    assert normalize_email(f"Kaja@{domain}") == "Kaja@xn--bcher-kva.example.org"
