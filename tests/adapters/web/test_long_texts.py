"""Long texts are stored whole, or come back whole with an error."""

from __future__ import annotations

from bot.contracts.interactions import Form
from storage.polls.polls import Poll
from tests.support.scenarios.web_members import create_web_group
from tests.support.web.page_crawl import sign_in_as
from tests.support.web.site import Site

LONGEST = ("𠮷" * 99 + "\n") * 199 + "𠮷" * 100
"""20,000 characters, nearly all of four bytes."""


async def test_longest_proposal_is_edited_through_the_link_in_the_chat_form(site: Site) -> None:
    ana = await create_web_group(site, is_public=False)
    await ana.send('/poll "Adopt?"')
    await ana.send("/poll P-1")
    await ana.click("Edit question", expect="prompt")
    form = site.world.last_response
    assert isinstance(form, Form)
    field = form.find_field("text")
    assert field is not None
    assert field.browser_url is not None
    browser = await sign_in_as(site, "ana")
    page = await browser.get(field.browser_url)
    assert 'maxlength="20000"' not in page.text
    for text in ("я" * 20_001, "я" * 70_000):
        page = await browser.click("Save", page, expect="refusal", **{"f-text": text})
        assert f"{text}</textarea>" in page.text
        assert "the limit is 20,000" in page.visible_text
    await browser.click("Save", page, **{"f-text": LONGEST.replace("\n", "\r\n")})
    assert await site.world.read_db(lambda tx: tx.get_one(Poll, 1).text) == LONGEST
    site.world.simulation.checks_limits = False  # They allow five pages, which limits posts but not replies.
    assert (await ana.send("/poll P-1")).text.count("𠮷") == LONGEST.count("𠮷")


async def test_long_name_of_a_visitor_is_refused(site: Site) -> None:
    await create_web_group(site)
    browser = site.make_client()
    form = await browser.get("/harmattan/ask/member.join")
    fields = {"f-own_name": "A" * 81, "f-own_mail": "a@example.org", "f-stakeholder": "civil society"}
    assert "A" * 81 in (await browser.click("Join", form, expect="refusal", **fields)).text
