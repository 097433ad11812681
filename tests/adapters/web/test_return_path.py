"""Signing in returns to the page that was asked for, and never to another site."""

import re
from urllib.parse import urlencode

import pytest

from adapters.common.links.buttons import make_button_url
from adapters.common.links.claims import LinkClaims
from adapters.web.services.pages import PublicPages
from bot.blocks import Button
from bot.contracts.interactions import UserLocale
from bot.i18n import Text
from tests.support.scenarios.invitations import KAJA, send_invitations
from tests.support.scenarios.linked_accounts import request_link_code
from tests.support.scenarios.web_members import AMINA_EMAIL, add_web_member, create_web_group, open_emailed_poll
from tests.support.web.site import Site, WebClient, WebPage, fetch_public_page, get_email_link


async def test_emailed_link_returns_to_a_private_page_in_another_browser(site: Site) -> None:
    ana = await create_web_group(site, is_public=False)
    await send_invitations(site, ana, f'"Kaja <{KAJA}>, civil society"')
    target = "/~1/decisions?q=tea"
    laptop = site.make_client()
    form = await laptop.get(target)
    form = await laptop.click("Email me a link", form, mail="mistyped", expect="refusal")
    await laptop.click("Email me a link", form, mail=KAJA)
    (email,) = site.mail_server.take_emails()

    phone = site.make_client()
    opened = await phone.get(get_email_link(email))
    assert not phone.http.cookie_jar, "an email scanner gets no session"
    page = await phone.click("Continue", opened)
    assert page.url == site.url + target
    assert "This link has already been used" in (await laptop.get(get_email_link(email))).visible_text


async def sign_in_and_continue(site: Site, client: WebClient, form: WebPage) -> WebPage:
    site.mail_server.take_emails()
    await client.click("Email me a link", form, mail=AMINA_EMAIL)
    (email,) = site.mail_server.take_emails()
    return await client.click("Continue", await client.get(get_email_link(email)))


@pytest.mark.parametrize("is_button", [False, True])
async def test_expired_link_leads_to_its_page_and_reveals_nothing(site: Site, is_button: bool) -> None:
    ana = await create_web_group(site)
    await add_web_member(site)
    link = await open_emailed_poll(site)
    if is_button:
        claims, _ = site.platform.links.verify(LinkClaims, link.rpartition("/")[2])
        button = Button(Text("Yes"), "poll vote", (*claims.command_arguments.items(), ("choice", "yes")))
        link = make_button_url(site.platform.links, link, button, UserLocale())
    await ana.send("/group settings public:no")
    await site.world.advance(days=40)
    client = site.make_client()
    expired = await client.get(link)
    assert "This link has expired" in expired.visible_text
    assert not re.search("harmattan|Monday", expired.text, re.IGNORECASE)
    page = await sign_in_and_continue(site, client, expired)
    assert page.url.endswith("/P-1")
    assert (await client.get(link)).url == page.url, "a member who is signed in continues at once"


async def test_bookmark_of_a_private_page_offers_to_sign_in_and_continues(site: Site) -> None:
    ana = await create_web_group(site)
    await add_web_member(site)
    await ana.send("/group settings public:no")
    client = site.make_client()
    bookmark = await client.get("/harmattan/polls")
    assert "Sign in to continue" in bookmark.visible_text
    assert bookmark.text.replace("harmattan", "absent") == (await client.get("/absent/polls")).text
    form = await client.get(bookmark.dom.get("a.button.primary")["href"])
    assert (await sign_in_and_continue(site, client, form)).url.endswith("/polls")
    assert "Page not found" in (await client.get("/absent/polls")).visible_text


async def test_code_returns_to_a_public_page(site: Site) -> None:
    ana = await create_web_group(site)
    client = site.make_client()
    form = await client.click("Sign in", await client.get("/harmattan/polls"))
    page = await client.click("Continue", form, code=await request_link_code(ana))
    assert page.url == f"{site.url}/harmattan/polls"


async def test_page_not_found_returns_to_each_visitors_own_query(site: Site) -> None:
    pages = PublicPages(site.world.app.engine, "")
    for word in ("tea", "coffee"):
        page = await fetch_public_page(pages, f"/private/P-1?word={word}")
        assert f"/in?next=/private/P-1%3Fword%3D{word}" in page.dom.hrefs


async def test_only_ordinary_pages_of_this_site_are_returned_to(site: Site) -> None:
    client = site.make_client()
    assert (await client.get("/ask/away")).dom.select("[action='/in?next=/ask/away']")
    for target in (
        "https://example.org",
        "//example.org",
        "/\\example.org",
        "/\t/example.org",
        "/a\r\nSet-Cookie: a=b",
        "/in/token",
        "/a/%2e%2e/in/oidc",
        "/" + "a" * 1000,
    ):
        page = await client.get(f"/in?{urlencode({'next': target})}")
        assert page.dom.select("[action='/in']"), target
