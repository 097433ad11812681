"""Comments and signatures from the public, including abusive ones."""

import pytest
import sqlalchemy as sa
from sqlmodel import col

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
        await ana.send('/call "The draft" asks:comments closes:"in 50 days"')
        address = "/harmattan/ask/objection.raise?poll=P-1&kind=comment"

        bad = {"text": HOSTILE_TEXT, "organisation": HOSTILE_TEXT}
        response = await submit_as_guest(site, address, "Submit comment", "eve@example.org", name=HOSTILE_TEXT, **bad)
        assert "Comment posted" in response.visible_text
        for path in ("/harmattan/P-1", "/harmattan/P-1/comments", "/harmattan/O-1"):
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
        await ana.send('/call "The draft" asks:comments', expect="refusal")  # The first one is open.

        chatty = site.world.get_actor("chatty")
        for number in range(4):  # A comment can be reworded three times.
            await chatty.send(f'/comment P-1 "Stop, {number}!"')
        await chatty.send('/comment P-1 "Stop, 4!"', expect="refusal")

        visitor = site.make_client()
        fields = {"f-text": "I never confirm.", "f-own_name": "Gil", "f-own_mail": "gil@example.org"}
        await visitor.click("Submit comment", await visitor.get(address), **fields)
        assert (
            "I never confirm"
            not in (await site.make_client().get("/harmattan/P-1", **{"Accept-Language": "fr"})).all_text
        )
        count_pending = sa.select(sa.func.count()).where(col(VaultEntry.namespace).like("until %"))
        store = site.world.app.store
        assert await store.read(lambda tx: tx.exec(count_pending).first()) != (0,)
        await site.world.advance(days=32)
        await site.world.app.job_queue.purge_expired(site.world.now)
        assert await store.read(lambda tx: tx.exec(count_pending).first()) == (0,), "it is forgotten"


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
    assert {"guest", "unverified"} <= set(page.dom.list_texts(".badge"))
    assert "Ada guest" in page.visible_text
    assert "ICANN unverified" in page.visible_text
    assert not page.dom.select(".reply"), "the forged response stays inside the comment"
