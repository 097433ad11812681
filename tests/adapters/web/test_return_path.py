"""Signing in returns to the page that was asked for, and never to another site."""

from __future__ import annotations

from urllib.parse import urlencode

from adapters.web.routes.public import PublicPages
from tests.support.scenarios.invitations import KAJA, send_invitations
from tests.support.scenarios.linked_accounts import request_link_code
from tests.support.scenarios.web_members import create_web_group
from tests.support.web.site import Site, fetch_public_page, get_email_link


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
        assert f'href="/in?next=/private/P-1%3Fword%3D{word}"' in page.text


async def test_only_ordinary_pages_of_this_site_are_returned_to(site: Site) -> None:
    client = site.make_client()
    assert 'action="/in?next=/ask/away"' in (await client.get("/ask/away")).text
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
        assert 'action="/in"' in page.text, target
