"""Participation policies in invitations and on web pages."""

from __future__ import annotations

import re

from tests.support.scenarios.invitations import KAJA, send_invitations
from tests.support.scenarios.web_members import create_web_group
from tests.support.scenarios.web_sessions import request_link, sign_in
from tests.support.web.api_client import ApiClient
from tests.support.web.site import Site, get_email_link, get_email_text

TERMS, QUESTION = "https://example.org/terms", "Who is <b>affected</b>?"


async def test_terms_questions_glossary_and_tokens_work_on_the_web(site: Site) -> None:
    ana = await create_web_group(site, is_public=False)
    await ana.send("/group settings public:yes")
    await site.world.advance(days=3)
    for line in (
        f'/policy set terms:{TERMS} proposal:"{QUESTION}" member:"For whom do you speak?"',
        '/poll "Adopt the draft?"',
        '/disclose P-1 proposal "Small providers"',
        '/call "Second draft" asks:comments',
        '/glossary add PDP "Policy development process"',
    ):
        await ana.send(line)
    public = site.make_client()
    for address in ("", "/P-1", "/decisions", "/ask/member.join"):
        assert f'href="{TERMS}"' in (await public.get(f"/harmattan{address}")).text, address
    assert f"{QUESTION} Small providers" in (await public.get("/harmattan/P-1")).visible_text
    assert f"{QUESTION} Not stated" in (await public.get("/harmattan/P-2")).visible_text

    _, emails = await send_invitations(site, ana, f"Kaja Petersen <{KAJA}>, government")
    assert "Participation policy:" in get_email_text(emails[KAJA])
    assert TERMS not in get_email_text(emails[KAJA]), "no link of a group that nobody knows yet"
    kaja = site.make_client()
    await kaja.click("Yes", await kaja.get(get_email_link(emails[KAJA])))
    assert "For whom do you speak?" in (await kaja.get("/inbox")).visible_text
    assert "Policy development" in (await kaja.click("Glossary", await kaja.get("/harmattan"))).visible_text
    kaja = await sign_in(site, await request_link(site, KAJA))
    page = await kaja.click("New API token", await kaja.get("/account"))
    (token,) = re.findall(
        r"convenor_\S+",
        (await kaja.click("Create token", page, **{"f-name": "Script", "f-scope": "write"})).visible_text,
    )
    created = await ApiClient(kaja, token).post("/groups", {"name": "Coffee"})
    assert (created.status, created.headers["Location"], created["name"]) == (
        201,
        "/api/v1/groups/~2",
        "Coffee",
    )
