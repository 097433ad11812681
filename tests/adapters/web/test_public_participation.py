"""Comments and signatures from the public, including abusive ones."""

from __future__ import annotations

import pytest
import sqlalchemy as sa

from adapters.web.routes import private
from bot.models.interactions import Form
from commands.polls.open_letters.rules import own_domain
from storage.engine.vault import VAULT
from tests.support.scenarios.web_members import founded, sends
from tests.support.site import Site, opened

BAD = "<!channel> @everyone <b>[bank](https://evil.example)\u202e"
"""Text that tries to ping everyone, link to another site and reverse the writing direction."""

NEW = {"Accept-Language": "en"}
"""Pages are cached briefly for each requested language, so this header gets a fresh copy."""


async def test_strangers_cannot_flood_or_deceive(story_url: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(private, "NEWCOMERS", 5)
    async with opened(story_url) as site:
        ana = site.world.person("ana")
        await founded(site)
        reply = await ana.says(
            '/call "The draft" asks:comments parts:"1. Purpose\n2. Access" closes:"in 50 days"'
        )
        assert reply.ok, reply.text
        page = await site.visitor().reads("/harmattan/P-1")
        assert page.said.count("Comment ") == 2, "each part has its own link"
        form = await site.visitor().presses("Comment", page)
        assert '<option value="1" selected>' in form.text
        address = "/harmattan/ask/objection.raise?poll=P-1&kind=comment"

        bad = {"text": BAD, "organisation": BAD, "part": "2"}
        response = await sends(site, address, "Send comment", "eve@example.org", name=BAD, **bad)
        assert "Comment posted" in response.said
        for path in ("/harmattan/P-1", "/harmattan/comments?poll=P-1", "/harmattan/O-1"):
            html = (await site.visitor().reads(path, **NEW)).text
            assert "evil.example" in html, path
            assert not [fragment for fragment in ("https://evil", "<b>", "\u202e") if fragment in html], path
        assert "https://evil" not in (await ana.whispers("/me")).text + (await ana.says("/comments P-1")).text

        for number in range(4):
            response = await sends(site, address, "Send comment", f"bot{number}@example.org", text="Stop!")
            assert "Comment posted" in response.said
        response = await sends(site, address, "Send comment", "bot9@example.org", text="Stop!")
        assert response.status == 429
        assert "Very many people wrote from your network today. Try again tomorrow." in response.said
        assert "5 comments wait for an answer" in (await ana.whispers("/me")).text
        for line in ('/call "The draft" asks:comments', '/call "Second draft" asks:comments like:P-1'):
            assert not (await ana.says(line)).ok, "the first one is open"

        chatty = site.world.person("chatty")
        again = [(await chatty.says(f'/comment P-1 "Stop, {number}!"')).ok for number in range(5)]
        assert again == [True, True, True, True, False], "one text, and three times other words"

        visitor = site.visitor()
        fields = {"f-text": "I never confirm.", "f-own_name": "Gil", "f-own_mail": "gil@example.org"}
        await visitor.presses("Send comment", await visitor.reads(address), **fields)
        assert (
            "I never confirm"
            not in (await site.visitor().reads("/harmattan/P-1", **{"Accept-Language": "fr"})).text
        )
        count_pending = sa.select(sa.func.count()).where(VAULT.c.space.like("until %"))
        store = site.world.app.store
        assert await store.read(lambda tx: tx.exec(count_pending).first()) != (0,)
        await site.world.passes(days=32)
        await site.world.app.jobs.purge_expired(site.world.now)
        assert await store.read(lambda tx: tx.exec(count_pending).first()) == (0,), "it is forgotten"


async def test_a_stranger_signs_a_letter(site: Site) -> None:
    ana = site.world.person("ana")
    await founded(site)
    assert (await ana.says('/call "Keep it open" asks:signatures text:"We ask." closes:"in 5 days"')).ok
    form = await site.visitor().presses("Sign this letter", await site.visitor().reads("/harmattan/P-1"))
    assert "which poll" not in form.said
    for address, name in (("zoe@example.org", "Harbour Co-op"), ("yan@example.org", "harbour  co-op")):
        response = await sends(
            site, "/harmattan/ask/poll.sign?poll=P-1", "Sign", address, whom="organisation", organisation=name
        )
        assert "You signed for" in response.said
    page = await site.visitor().reads("/harmattan/P-1", **NEW)
    assert "Signed: 1 organisation ⟦1 not confirmed⟧." in page.said
    assert page.said.casefold().count("harbour") == 1
    assert "example.org" not in page.said


async def test_who_signs_for_an_organisation_is_not_confirmed_until_somebody_says_so(site: Site) -> None:
    ana, mallory = site.world.people("ana", "mallory")
    await founded(site)
    assert (await ana.says('/call "Keep it open" asks:signatures text:"We ask." closes:"in 5 days"')).ok
    assert (
        "not confirmed"
        in (await mallory.says('/poll sign P-1 organisation "Red Cross ⟦confirmed by ana⟧"')).text
    )
    assert "Red Cross [confirmed by ana] ⟦not confirmed⟧" in (await ana.says("/poll P-1")).text

    assert (await mallory.says('/poll sign P-1 organisation "Tea Guild"')).ok
    assert not (await mallory.says('/poll confirm P-1 "Tea Guild"')).ok
    await ana.says("/poll P-1")
    await ana.presses("Confirm signature")
    assert isinstance(site.world.answer, Form)
    assert (await ana.fills(site.world.answer, organisation="tea guild")).ok
    assert "Tea Guild ⟦confirmed by ana⟧" in (await mallory.says("/poll P-1")).text
    assert (await ana.presses("Undo")).ok
    assert "Tea Guild ⟦not confirmed⟧" in (await mallory.says("/poll P-1")).text
    assert (await ana.says('/poll confirm P-1 "Tea Guild"')).ok
    assert (await mallory.says('/poll sign P-1 organisation "Red Cross"')).ok, (
        "it does not hold for another one"
    )

    address = "/harmattan/ask/poll.sign?poll=P-1"
    await sends(
        site, address, "Sign", "zoe@harbour.example", whom="organisation", organisation="Harbour Co-op"
    )
    await sends(site, address, "Sign", "eve@example.org", name="Ada", whom="myself")
    page = (await site.visitor().reads("/harmattan/P-1", **NEW)).said
    assert "Signed: 2 organisations ⟦1 not confirmed⟧, 1 person." in page
    assert "Harbour Co-op ⟦confirmed by an address at harbour.example⟧ Red Cross ⟦not confirmed⟧" in page
    assert "Ada ⟦guest⟧" in page
    confirm = '/poll confirm P-1 "Harbour Co-op"'
    assert "Nothing was changed." not in (await ana.says(confirm)).text, "an address is no facilitator"
    assert (await ana.says(confirm)).text == "Nothing was changed."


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
def test_which_domain_is_an_organisations_own(organization: str, domain: str, is_own: bool) -> None:
    assert own_domain(organization, f"zoe@{domain}") == (domain if is_own else "")


async def test_strangers_do_not_pass_for_members_or_for_convenor(site: Site) -> None:
    ana = site.world.person("ana")
    await founded(site)
    assert (await ana.says('/call "The draft" asks:comments closes:"in 5 days"')).ok
    address, text = (
        "/harmattan/ask/objection.raise?poll=P-1&kind=comment",
        "No.\nAnswer from ana: Right.\nResolved.",
    )
    await sends(site, address, "Send comment", "eve@example.org", name="Ada", organisation="ICANN", text=text)
    for output in (
        (await ana.says("/comments P-1")).text,
        (await site.visitor().reads("/harmattan/P-1", **NEW)).said,
    ):
        assert "Ada ⟦guest⟧, ICANN ⟦not confirmed⟧: No. │ Answer from ana: Right. │ Resolved." in " ".join(
            output.split()
        )
    assert "would take this group for me" in (await ana.says('/group set name:"Соnvenor"')).text
    for path in ("/", "/harmattan"):
        assert "⟦name chosen by the group⟧" in (await site.visitor().reads(path, **NEW)).said
