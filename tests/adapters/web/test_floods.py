"""Request limits: one client cannot block others, and no member is refused because of their network."""

import asyncio
import re
from collections.abc import AsyncIterator
from contextlib import AsyncExitStack, closing
from datetime import timedelta
from gzip import compress

import httpx
import pytest
from fastapi import APIRouter, Request, Response

from adapters.common.http import MAX_BODY_BYTES, MAX_FORM_INPUTS, get_client_ip, get_client_network
from adapters.common.rate_limits import MAX_QUEUED_EMAILS, EmailThrottle
from adapters.web.http.client_limits import MAX_CONCURRENT_REQUESTS_PER_CLIENT, ClientLimiter, ClientLimitError
from adapters.web.http.health import create_metrics_router
from adapters.web.http.middleware import LARGE_BODY_THRESHOLD_BYTES
from adapters.web.http.server import HttpServer
from bot.app.http import create_http_app
from bot.settings import Settings
from bot.system import VirtualClock
from tests.support.harness import START, TIMEOUT_SECONDS
from tests.support.scenarios.web_members import add_web_member, create_web_group, open_emailed_poll
from tests.support.web.dom import parse_html
from tests.support.web.page_crawl import sign_in_as
from tests.support.web.site import Site, get_email_link, open_site


class EchoServer:
    """A server that echoes the client address and body length. It holds 198.51.100.7 until `release` is set."""

    def __init__(self, proxy: str | None) -> None:
        router = APIRouter()
        router.add_api_route("/x", self.handle, methods=["GET", "POST"])
        settings = Settings.model_validate({"CONVENOR_TRUSTED_PROXY": proxy} if proxy else {})
        self.server = HttpServer(create_http_app([router]), trusted_proxy=settings.trusted_proxy)
        self.client_addresses: list[str] = []
        self.release = asyncio.Event()

    async def handle(self, request: Request) -> Response:
        client_ip = get_client_ip(request)
        self.client_addresses.append(client_ip)
        if client_ip == "198.51.100.7":
            await self.release.wait()
        return Response(f"{client_ip} {len(await request.body())}")

    async def send(self, head: str, body: bytes = b"", method: str = "POST") -> tuple[int, str]:
        reader, writer = await asyncio.open_connection("127.0.0.1", self.server.port)
        writer.write(f"{method} /x HTTP/1.1\r\nHost: x\r\n{head}\r\n".encode("latin-1") + body)
        with closing(writer):
            response = await asyncio.wait_for(reader.readuntil(b"\r\n\r\n"), TIMEOUT_SECONDS)
            text = await reader.readexactly(int(re.findall(rb"content-length: (\d+)", response)[0]))
        status = int(response[9:12])
        assert status != 429 or b"retry-after: " in response
        return status, text.decode()

    async def get_client_address(self, forwarded: str) -> str:
        return (await self.send(f"X-Forwarded-For: {forwarded}\r\n", method="GET"))[1].partition(" ")[0]


@pytest.fixture
async def echo() -> AsyncIterator[EchoServer]:
    echo = EchoServer("127.0.0.1")
    async with echo.server:
        yield echo


async def test_compressed_or_oversized_body_is_rejected_unread(echo: EchoServer) -> None:
    """Only the headers are sent."""
    for encoding in ("gzip", "deflate", "br", "zstd", "GZIP, gzip"):
        assert (await echo.send(f"Content-Encoding: {encoding}\r\nContent-Length: 100\r\n"))[0] == 415
    assert (await echo.send(f"Content-Length: {MAX_BODY_BYTES + 1}\r\n"))[0] == 413
    assert (await echo.send("Transfer-Encoding: chunked\r\nContent-Encoding: gzip\r\n"))[0] == 415
    assert not echo.client_addresses


async def test_malformed_http_is_not_logged(echo: EchoServer, caplog: pytest.LogCaptureFixture) -> None:
    for malformed in (
        "GET /in/secret link HTTP/1.1\r\nHost: x",
        "GET / HTTP/1.1",
        "GET / HTTP/1.1\r\nHost: x\r\nContent-Length: -1",
    ):
        reader, writer = await asyncio.open_connection("127.0.0.1", echo.server.port)
        writer.write(f"{malformed}\r\nCookie: convenor=secret\r\n\r\n".encode())
        assert (await asyncio.wait_for(reader.read(), TIMEOUT_SECONDS)).startswith(b"HTTP/1.1 400")
        writer.close()
    assert not caplog.records


async def test_bodies_within_the_limit_are_read_completely(echo: EchoServer) -> None:
    for length in (0, 1, LARGE_BODY_THRESHOLD_BYTES, LARGE_BODY_THRESHOLD_BYTES + 1, MAX_BODY_BYTES):
        body = b"a" * length
        assert (await echo.send(f"Content-Length: {length}\r\n", body))[1] == f"127.0.0.1 {length}"
    chunks = b"".join(b"%x\r\n%s\r\n" % (length, b"a" * length) for length in (1, 70_000, 3)) + b"0\r\n\r\n"
    assert (await echo.send("Transfer-Encoding: chunked\r\n", chunks))[1] == "127.0.0.1 70004"
    chunks = (b"10000\r\n" + b"a" * 65536 + b"\r\n") * 17 + b"0\r\n\r\n"
    assert (await echo.send("Transfer-Encoding: chunked\r\n", chunks))[0] == 413
    compressed = compress(b"a" * 1000)
    assert (await echo.send(f"Content-Length: {len(compressed)}\r\n", compressed))[1] == f"127.0.0.1 {len(compressed)}"


@pytest.mark.parametrize(
    ("limit", "slots", "length", "other_client_status"),
    [("MAX_CONCURRENT_REQUESTS", 3, 0, 429), ("MAX_CONCURRENT_LARGE_BODIES", 6, LARGE_BODY_THRESHOLD_BYTES + 1, 200)],
)
async def test_requests_in_memory_are_limited(
    limit: str, slots: int, length: int, other_client_status: int, echo: EchoServer, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(f"adapters.web.http.middleware.{limit}", slots)
    head = f"X-Forwarded-For: 198.51.100.7\r\nContent-Length: {length}\r\n"
    flood = [asyncio.create_task(echo.send(head, bytes(length))) for _ in range(4)]
    assert (await next(asyncio.as_completed(flood)))[0] == 429
    assert (await echo.send("Content-Length: 4\r\n", b"vote"))[0] == other_client_status
    assert (await echo.send(f"Content-Length: {length}\r\n", bytes(length)))[0] == other_client_status
    echo.release.set()
    assert sorted(status for status, _ in await asyncio.gather(*flood)) == [200, 200, 200, 429]
    assert (await echo.send(head, bytes(length)))[0] == 200


async def test_one_client_gets_only_its_share_of_the_concurrent_requests() -> None:
    limiter = ClientLimiter()
    async with AsyncExitStack() as running:
        for _ in range(MAX_CONCURRENT_REQUESTS_PER_CLIENT):
            await running.enter_async_context(limiter.admit("flooder"))
        with pytest.raises(ClientLimitError):
            await running.enter_async_context(limiter.admit("flooder"))
        await running.enter_async_context(limiter.admit("other"))
    async with limiter.admit("flooder"):
        pass


async def test_members_are_limited_as_persons_and_visitors_by_address(
    site: Site, monkeypatch: pytest.MonkeyPatch
) -> None:
    await create_web_group(site)
    await add_web_member(site)
    link = await open_emailed_poll(site)
    ana = await sign_in_as(site, "ana")
    monkeypatch.setattr("adapters.web.http.client_limits.MAX_PAGE_REQUESTS_PER_MINUTE", 3)
    visitor = site.make_client()
    assert [(await visitor.get("/in")).status for _ in range(3)] == [200] * 3
    for path in ("/in", "/harmattan", f"{link}x", "/harmattan.ics?for=x", "/openapi.json"):
        refused = await visitor.get(path, Cookie="convenor=forged")
        assert (refused.status, refused.headers["Retry-After"]) == (429, "60")

    for path in ("/readyz", "/help/how-to/server"):
        responses = [await visitor.get(path) for _ in range(4)]
        assert [response.headers.get("Retry-After") for response in responses] == [None, None, None, "60"]

    reversal = site.platform.links.make_revert_email_change_url("key")
    assert [(await visitor.get(reversal)).status for _ in range(4)] == [200, 200, 200, 429]
    assert (await ana.get("/help/how-to/server")).status == 200
    assert [(await ana.get("/inbox")).status for _ in range(4)] == [200, 200, 200, 429]
    amina = site.make_client()
    assert (await amina.get("/static/app.css")).status == 200
    assert "Your vote: Yes" in (await amina.click("Yes", await amina.get(link))).visible_text


async def test_sign_in_is_limited_by_recipient_and_by_address(
    pooled_database_url: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("adapters.web.services.sign_in.MAX_HOURLY_SIGN_INS_PER_ADDRESS", 11)
    async with open_site(pooled_database_url, CONVENOR_TRUSTED_PROXY="127.0.0.1") as site:
        client = site.make_client()

        async def request_link(name: str, address: str) -> int:
            action, fields = (await client.get("/in")).get_submission("Email me a link", mail=f"{name}@example.org")
            page = await client.post(action, fields, expect="any", **{"X-Forwarded-For": address})
            assert page.status == 200 or page.headers["Retry-After"] == "3600"
            return page.status

        assert [await request_link(name, "203.0.113.7") for name in "a" * 11 + "bc"] == [200] * 10 + [429, 200, 429]
        assert [await request_link(name, "203.0.113.8") for name in "ac"] == [429, 200]


async def test_finished_uploads_do_not_count_towards_the_limit(echo: EchoServer) -> None:
    for _ in range(40):
        assert (await echo.send("Transfer-Encoding: chunked\r\n", b"10001\r\n%s\r\n0\r\n\r\n" % bytes(0x10001)))[
            0
        ] == 200


async def test_pipelined_requests_with_bodies_are_all_served(echo: EchoServer) -> None:
    reader, writer = await asyncio.open_connection("127.0.0.1", echo.server.port)
    writer.write(b"POST /x HTTP/1.1\r\nHost: x\r\nContent-Length: 8\r\n\r\na\r\n\r\nb\r\n" * 3)
    for _ in range(3):
        assert (await reader.readuntil(b"127.0.0.1 8")).startswith(b"HTTP/1.1 200")
    writer.close()


async def test_oversized_body_is_rejected_while_it_is_being_sent(echo: EchoServer) -> None:
    length = 4 * MAX_BODY_BYTES
    assert (await echo.send(f"Content-Length: {length}\r\n", b"a" * length))[0] == 413


@pytest.mark.parametrize(
    ("forwarded", "address"),
    [
        ("203.0.113.7", "203.0.113.7"),
        ("192.0.2.1, 203.0.113.7", "203.0.113.7"),  # The client can forge the first entry.
        ("192.0.2.1\r\nX-Forwarded-For: 203.0.113.7", "203.0.113.7"),  # Some proxies add a second header.
        ("203.0.113.7:4711", "203.0.113.7"),
        ("[2001:db8::1]:4711", "2001:db8::1"),
        ("2001:db8::1", "2001:db8::1"),
        ("::ffff:203.0.113.7", "203.0.113.7"),
        ("fe80::1%eth0", "fe80::1"),
        ("unknown", ""),
        ("", "127.0.0.1"),
        ("é[:::%%", ""),
    ],
)
async def test_client_address_is_parsed_from_x_forwarded_for(forwarded: str, address: str, echo: EchoServer) -> None:
    assert await echo.get_client_address(forwarded) == address


@pytest.mark.parametrize("proxy", [None, "10.0.0.0/8"])
async def test_x_forwarded_for_is_ignored_unless_the_trusted_proxy_sends_it(proxy: str | None) -> None:
    echo = EchoServer(proxy)
    async with echo.server:
        assert await echo.get_client_address("203.0.113.7") == "127.0.0.1"


def test_trusted_proxy_can_be_an_ipv6_network() -> None:
    assert str(Settings.model_validate({"CONVENOR_TRUSTED_PROXY": "2001:db8::/32"}).trusted_proxy) == "2001:db8::/32"


async def test_undecodable_header_is_ignored(site: Site) -> None:
    await create_web_group(site)
    visitor = site.make_client()
    malformed = b"convenor=\xff\xfe\xe9".decode("utf-8", "surrogateescape")
    for name in ("Cookie", "Accept-Language", "If-None-Match", "Authorization", "X-Anything"):
        for address, status in (("/inbox", 403), ("/in", 200), ("/harmattan", 200), ("/healthz", 200)):
            assert (await visitor.get(address, **{name: malformed})).status == status, (name, address)


def test_emails_from_one_network_are_delayed_but_never_rejected() -> None:
    """If 200 people request a link within a minute, the last gets it after six minutes."""
    clock = VirtualClock(START)
    throttle = EmailThrottle(clock)
    wifi = get_client_network("203.0.113.7")
    delays = [throttle.reserve_next_send_time(wifi) for _ in range(1000)]
    assert delays[:30] == [timedelta(0)] * 29 + [timedelta(seconds=2)]
    assert delays[199] == timedelta(seconds=2 * 171)
    assert delays[299] - delays[298] == timedelta(minutes=1)
    assert delays[-1] < timedelta(hours=4), "after an hour it is faster again"
    assert throttle.reserve_next_send_time(get_client_network("203.0.114.7")) == timedelta(0), "nobody else waits"
    assert throttle.reserve_next_send_time("") == timedelta(0)
    clock.advance(timedelta(hours=5))
    assert throttle.reserve_next_send_time(wifi) == timedelta(0)


@pytest.mark.slow
async def test_200_people_on_one_network_can_join(site: Site) -> None:
    """Everyone gets an email, and later applicants are told about the delay."""
    await create_web_group(site)
    ana, visitor = site.world.get_actor("ana"), site.make_client()
    await ana.send("/group settings joining:everybody", expect="refusal")
    await ana.click("Allow anyone to join")
    action, form_data = (await visitor.get("/harmattan/ask/member.join")).get_submission("Join")
    html = ""
    for number in range(200):
        fields = {"f-own_name": f"Amina {number}", "f-own_mail": f"a{number}@example.org"}
        async with visitor.http.post(f"{site.url}{action}", data={**form_data, **fields}) as response:
            assert response.status == 200
            html = await response.text()
    assert "It may take a few minutes to arrive." in parse_html(html).text
    await site.run_pending()
    letters = {str(email["To"]): email for email in site.mail_server.take_emails()}
    assert len(letters) == 200
    form = await visitor.get(get_email_link(letters["a199@example.org"]))
    assert "Member joined" in (await visitor.click("Join", form, **{"f-stakeholder": "government"})).visible_text


async def test_email_backlog_is_bounded_and_drops_only_the_flooding_network() -> None:
    throttle, delivered = EmailThrottle(VirtualClock(START)), list[str]()

    def enqueue(network: str) -> asyncio.Task[None]:
        async def send_email() -> None:
            delivered.append(network)

        return asyncio.create_task(throttle.send_after_delay(network, timedelta(hours=1), send_email))

    tasks = [enqueue("flood") for _ in range(MAX_QUEUED_EMAILS + 1000)] + [enqueue("workshop") for _ in range(100)]
    await asyncio.sleep(0)
    throttle.flush_event.set()
    await asyncio.gather(*tasks)
    assert delivered.count("workshop") == 100
    assert len(delivered) <= MAX_QUEUED_EMAILS + 2, "besides those whose turn is next"


async def test_metrics_require_the_token_from_any_address() -> None:
    async def render_metrics() -> bytes:
        return b""

    async def get_status(token: str, address: str, **headers: str) -> int:
        app = create_http_app([create_metrics_router(render_metrics, token)])
        async with httpx.AsyncClient(transport=httpx.ASGITransport(app, client=(address, 1))) as client:
            return (await client.get("http://convenor.test/metrics", headers=headers)).status_code

    assert await get_status("", "127.0.0.1") == 403
    assert await get_status("secret", "::1") == 403
    assert await get_status("", "203.0.113.7") == 403
    assert await get_status("", "203.0.113.7", authorization="Bearer ") == 403
    assert await get_status("", "127.0.0.1", forwarded="for=203.0.113.7") == 403, "behind a proxy that nobody named"
    assert await get_status("secret", "203.0.113.7", authorization="Bearer secret") == 200
    assert await get_status("secret", "203.0.113.7", authorization="Bearer secre") == 403


async def test_form_with_too_many_or_malformed_fields_is_refused(site: Site) -> None:
    await create_web_group(site)
    visitor = site.make_client()
    _, form_data = (await visitor.get("/in")).get_submission("Email me a link", mail="a@example.org")
    assert (await visitor.post("/in", {**form_data, **{f"a{number}": "é &=+%" for number in range(150)}})).status == 200
    surplus = {f"a{number}": "" for number in range(MAX_FORM_INPUTS - len(form_data))}
    assert (await visitor.post("/in", form_data | surplus)).status == 200
    page = await visitor.post("/in", form_data | surplus | {"b": ""}, expect="refusal")
    assert page.status == 413
    assert "5,000 entries" in page.visible_text
    for malformed in (b"%", b"%zz", b"once=%ff", b"a\n=b", b"\x00", b""):
        async with visitor.http.post(f"{site.url}/in", data=malformed) as response:
            assert response.status == 403, malformed
