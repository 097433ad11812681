"""The status that each kind of caller gets from each kind of route, as pinned in access_matrix.txt."""

from pathlib import Path

from yarl import URL

from tests.support.scenarios.web_members import add_web_member, create_web_group, open_emailed_poll
from tests.support.web.page_crawl import sign_in_as
from tests.support.web.site import Site, WebClient

MATRIX_FILE = Path(__file__).with_name("access_matrix.txt")


async def read_form_token(client: WebClient, url: str) -> str:
    return (await client.get(url)).form_token


def get_session_token(client: WebClient) -> str:
    return next(cookie.value for cookie in client.http.cookie_jar if cookie.key == "convenor")


async def test_each_caller_gets_the_pinned_status_from_each_route(site: Site) -> None:
    await create_web_group(site)
    member = await add_web_member(site)
    link = await open_emailed_poll(site)
    await site.world.get_actor("zed").send('/group create "Hidden"', channel="hidden")
    visitor = site.make_client(cookies=False)
    signed_out = await sign_in_as(site, "eve")
    tokens = {
        "link": link.rpartition("/")[2],
        "session": get_session_token(member),
        "public_form": await read_form_token(visitor, "/in"),
        "member_form": await read_form_token(member, "/account"),
        "link_form": await read_form_token(visitor, link),
    }
    cookies = {
        "visitor": "",
        "forger": tokens["link"],
        "revoked": get_session_token(signed_out),
        "outsider": get_session_token(await sign_in_as(site, "zed")),
        "member": tokens["session"],
        "coordinator": get_session_token(await sign_in_as(site, "ana")),
    }
    await signed_out.click("Sign out on this device", await signed_out.get("/account"))

    async def fetch_status(caller: str, method: str, path: str, body: str = "", origin: str = site.url) -> str:
        headers = {"Cookie": f"convenor={cookies[caller]}", "Origin": origin}
        url = URL(site.url + path, encoded=True)
        async with visitor.http.request(method, url, data=body, headers=headers, allow_redirects=False) as response:
            return str(response.status) + ("+" if "convenor" in response.cookies else "")

    lines = [line for line in MATRIX_FILE.read_text("utf-8").splitlines() if line and not line.startswith("#")]
    expected = {request: statuses.split() for statuses, request in (line.split(" | ") for line in lines)}
    actual = {
        request: [await fetch_status(caller, *request.format_map(tokens).split()) for caller in cookies]
        for request in expected
    }
    assert actual == expected
