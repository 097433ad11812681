"""Comments and signatures from the public, including abusive ones."""

from __future__ import annotations

import pytest
import sqlalchemy as sa
from sqlmodel import col

from bot.contracts.interactions import Form
from commands.optional.letters.domain import match_organization_domain
from storage.engine.vault import VaultEntry
from tests.support.scenarios.web_members import create_web_group, submit_as_guest
from tests.support.web.site import Site, open_site

HOSTILE_TEXT = "<!channel> @everyone <b>[bank](https://evil.example)\u202e"
"""Text that tries to ping everyone, link to another site and reverse the writing direction."""

BYPASS_CACHE = {"Accept-Language": "en"}
"""Pages are cached briefly for each requested language, so this header gets a fresh copy."""


async def test_guest_comments_are_escaped_rate_limited_and_purged(
    pooled_database_url: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("adapters.web.services.site.MAX_DAILY_NEW_VISITORS_PER_NETWORK", 5)
    async with open_site(pooled_database_url) as site:
        ana = site.world.get_actor("ana")
        await create_web_group(site)
        await ana.send('/call "The draft" asks:comments items:"1. Purpose\n2. Access" closes:"in 50 days"')
        page = await site.make_client().get("/harmattan/P-1")
        assert page.visible_text.count("Comment ") == 2, "each part has its own link"
        form = await site.make_client().click("Comment", page)
        assert '<option value="1" selected>' in form.text
        address = "/harmattan/ask/objection.raise?poll=P-1&kind=comment"

        bad = {"text": HOSTILE_TEXT, "organisation": HOSTILE_TEXT, "item": "2"}
        response = await submit_as_guest(site, address, "Submit comment", "eve@example.org", name=HOSTILE_TEXT, **bad)
        assert "Comment posted" in response.visible_text
        for path in ("/harmattan/P-1", "/harmattan/comments?poll=P-1", "/harmattan/O-1"):
            html = (await site.make_client().get(path, **BYPASS_CACHE)).text
            assert "evil.example" in html, path
            assert not [fragment for fragment in ("https://evil", "<b>[", "\u202e") if fragment in html], path
        assert "guest" in (await site.make_client().get("/harmattan/search?q=evil")).visible_text
        assert "https://evil" not in (await ana.send_dm("/inbox")).text + (await ana.send("/comments P-1")).text

        for number in range(4):
            response = await submit_as_guest(site, address, "Submit comment", f"bot{number}@example.org", text="Stop!")
            assert "Comment posted" in response.visible_text
        response = await submit_as_guest(site, address, "Submit comment", "bot9@example.org", text="Stop!")
        assert response.status == 429
        assert (
            "There have been too many submissions from your network today. Please try again tomorrow."
            in response.visible_text
        )
        assert "5 comments are awaiting a response" in (await ana.send_dm("/inbox")).text
        for line in ('/call "The draft" asks:comments', '/call "Second draft" asks:comments like:P-1'):
            await ana.send(line, expect="refusal")  # The first one is open.

        chatty = site.world.get_actor("chatty")
        for number in range(4):  # A comment can be reworded three times.
            await chatty.send(f'/comment P-1 "Stop, {number}!"')
        await chatty.send('/comment P-1 "Stop, 4!"', expect="refusal")

        visitor = site.make_client()
        fields = {"f-text": "I never confirm.", "f-own_name": "Gil", "f-own_mail": "gil@example.org"}
        await visitor.click("Submit comment", await visitor.get(address), **fields)
        assert (
            "I never confirm" not in (await site.make_client().get("/harmattan/P-1", **{"Accept-Language": "fr"})).text
        )
        count_pending = sa.select(sa.func.count()).where(col(VaultEntry.namespace).like("until %"))
        store = site.world.app.store
        assert await store.read(lambda tx: tx.exec(count_pending).first()) != (0,)
        await site.world.advance(days=32)
        await site.world.app.job_queue.purge_expired(site.world.now)
        assert await store.read(lambda tx: tx.exec(count_pending).first()) == (0,), "it is forgotten"


async def test_guest_can_sign_a_letter_once_per_organization(site: Site) -> None:
    ana = await create_web_group(site)
    await ana.send('/call "Keep it open" asks:signatures text:"We ask." closes:"in 5 days"')
    form = await site.make_client().click("Sign this letter", await site.make_client().get("/harmattan/P-1"))
    assert "the poll, such as P-1" not in form.visible_text
    for address, name in (("zoe@example.org", "Harbour Co-op"), ("yan@example.org", "harbour  co-op")):
        response = await submit_as_guest(
            site,
            "/harmattan/ask/signature.add?poll=P-1",
            "Sign",
            address,
            capacity="organisation",
            organisation=name,
        )
        assert "You have signed this letter." in response.visible_text
    page = await site.make_client().get("/harmattan/P-1", **BYPASS_CACHE)
    assert "1 organisation · 0 people" in page.visible_text
    assert page.visible_text.count("unverified") == 1
    assert page.visible_text.casefold().count("harbour") == 1
    assert "example.org" not in page.visible_text


async def test_organization_signature_is_unconfirmed_until_verified(site: Site) -> None:
    ana, mallory = site.world.get_actors("ana", "mallory")
    await create_web_group(site)
    await ana.send('/call "Keep it open" asks:signatures text:"We ask." closes:"in 5 days"')
    assert "unverified" in (await mallory.send('/signature add P-1 organisation "Red Cross ⟦verified by ana⟧"')).text
    assert "Red Cross [verified by ana] ⟦unverified⟧" in (await ana.send("/poll P-1")).text

    await mallory.send('/signature add P-1 organisation "Tea Guild"')
    await mallory.send('/signature verify P-1 "Tea Guild"', expect="refusal")
    await ana.send("/poll P-1")
    await ana.click("Verify signature", expect="prompt")
    assert isinstance(site.world.last_response, Form)
    await ana.submit_form(site.world.last_response, organisation="tea guild")
    assert "Tea Guild ⟦verified by ana⟧" in (await mallory.send("/poll P-1")).text
    await ana.click("Undo")
    assert "Tea Guild ⟦unverified⟧" in (await mallory.send("/poll P-1")).text
    await ana.send('/signature verify P-1 "Tea Guild"')
    await mallory.send('/signature add P-1 organisation "Red Cross"')  # It does not hold for another one.

    address = "/harmattan/ask/signature.add?poll=P-1"
    await submit_as_guest(
        site, address, "Sign", "zoe@harbour.example", capacity="organisation", organisation="Harbour Co-op"
    )
    await submit_as_guest(site, address, "Sign", "eve@example.org", name="Ada", capacity="myself")
    page = (await site.make_client().get("/harmattan/P-1", **BYPASS_CACHE)).visible_text
    assert "2 organisations · 1 person" in page
    assert "Harbour Co-op verified by an email address at harbour.example Red Cross unverified" in page
    assert "Ada guest" in page
    confirm = '/signature verify P-1 "Harbour Co-op"'
    assert "Nothing was changed." not in (await ana.send(confirm)).text, "an address is no facilitator"
    assert (await ana.send(confirm)).text == "Nothing was changed."


@pytest.mark.parametrize(
    ("organization", "domain", "is_own"),
    [
        ("harbour co-op", "mail.harbour-coop.org.uk", True),
        ("the internet governance forum", "igf.example", True),
        ("harbour co-op", "harbour.evil.example", False),
        ("harbour co-op", "harb.example", False),
        ("yahoo", "yahoo.co.jp", False),
        ("", "harbour.example", False),
    ],
)
def test_domain_is_matched_to_organization_name(organization: str, domain: str, is_own: bool) -> None:
    assert match_organization_domain(organization, f"zoe@{domain}") == (domain if is_own else "")


async def test_guests_cannot_impersonate_members_or_convenor(site: Site) -> None:
    ana = await create_web_group(site)
    await ana.send('/call "The draft" asks:comments closes:"in 5 days"')
    address, text = (
        "/harmattan/ask/objection.raise?poll=P-1&kind=comment",
        "No.\nResponse from ana: Right.\nResolved.",
    )
    await submit_as_guest(
        site, address, "Submit comment", "eve@example.org", name="Ada", organisation="ICANN", text=text
    )
    chat = " ".join((await ana.send("/comments P-1")).text.split())
    assert "Ada ⟦guest⟧, ICANN ⟦unverified⟧: No. > Response from ana: Right. > Resolved." in chat
    page = await site.make_client().get("/harmattan/P-1", **BYPASS_CACHE)
    assert '<bdi>Ada</bdi></b>\n<span class="badge ">guest</span>' in page.text
    assert '<bdi>ICANN</bdi> <span class="badge ">unverified</span>' in page.text
    assert 'class="reply"' not in page.text, "the forged response stays inside the comment"
