"""The glossary and API tokens on the web."""

import re

from tests.support.scenarios.invitations import KAJA, send_invitations
from tests.support.scenarios.web_members import create_web_group
from tests.support.scenarios.web_sessions import request_link, sign_in
from tests.support.web.api_client import ApiClient
from tests.support.web.site import Site, get_email_link


async def test_glossary_and_tokens_work_on_the_web(site: Site) -> None:
    ana = await create_web_group(site, is_public=False)
    await ana.send("/group settings public:yes")
    await site.world.advance(days=3)
    for line in (
        '/poll "Adopt the draft?"',
        '/glossary add PDP "Policy development process"',
    ):
        await ana.send(line)
    _, emails = await send_invitations(site, ana, f"Kaja Petersen <{KAJA}>, government")
    kaja = site.make_client()
    await kaja.click("Accept invitation", await kaja.get(get_email_link(emails[KAJA])))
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
