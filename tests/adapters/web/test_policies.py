"""Participation policies in invitations and on web pages."""

from __future__ import annotations

import re

from tests.support.api_client import Tool
from tests.support.scenarios.invitations import KAJA, begun, invites
from tests.support.site import Site, link_in, text_of

TERMS, QUESTION = "https://example.org/terms", "Who is <b>affected</b>?"


async def test_terms_questions_and_the_glossary_on_the_web(site: Site) -> None:
    ana = await begun(site, "")
    await ana.says("/group set public:yes")
    await site.world.passes(days=3)
    for line in (
        f'/words set terms:{TERMS} proposal:"{QUESTION}" member:"For whom do you speak?"',
        '/poll "Adopt the draft?"',
        '/words answer P-1 "Small providers"',
        '/call "Second draft" asks:comments',
        '/glossary add PDP "Policy development process"',
    ):
        assert (await ana.says(line)).ok, line
    public = site.visitor()
    for address in ("", "/P-1", "/decisions", "/ask/member.join"):
        assert f'href="{TERMS}"' in (await public.reads(f"/harmattan{address}")).text, address
    assert f"{QUESTION} Small providers" in (await public.reads("/harmattan/P-1")).said
    assert f"{QUESTION} No answer." in (await public.reads("/harmattan/P-2")).said

    _, emails = await invites(site, ana, f"Kaja Petersen <{KAJA}>, government")
    assert "Terms for contributions:" in text_of(emails[KAJA])
    assert TERMS not in text_of(emails[KAJA]), "no link of a group that nobody knows yet"
    kaja = site.visitor()
    await kaja.presses("Yes", await kaja.reads(link_in(emails[KAJA])))
    assert "For whom do you speak?" in (await kaja.reads("/inbox")).said
    assert "Policy development" in (await kaja.presses("Glossary", await kaja.reads("/harmattan"))).said
    page = await kaja.reads("/inbox")
    for label in ("My data", "Tokens for other tools", "New token"):
        page = await kaja.presses(label, page)
    (token,) = re.findall(
        r"convenor_\S+",
        (await kaja.presses("Make token", page, **{"f-name": "Script", "f-scope": "write"})).said,
    )
    assert "Coffee is ready" in (await Tool(kaja, token).says('/group create "Coffee"'))["text"]
