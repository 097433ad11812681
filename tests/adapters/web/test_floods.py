"""Request limits: one client cannot block others, and nobody is rejected because of their network."""

from __future__ import annotations

import asyncio
import json
from collections.abc import AsyncIterator
from contextlib import closing
from datetime import timedelta
from gzip import compress

import httpx
import pytest
from fastapi import APIRouter, Request, Response

from adapters.common.http import get_client_ip
from adapters.common.rate_limits import MAX_QUEUED_EMAILS, EmailThrottle
from adapters.web.http.client_address import get_client_network
from adapters.web.http.health import create_metrics_router
from adapters.web.http.middleware import LARGE_BODY_THRESHOLD_BYTES, MAX_BODY_BYTES
from adapters.web.http.server import HttpServer
from adapters.web.platform import check_untrusted_proxy
from bot.app.http import create_http_app
from bot.settings import Settings
from bot.system import VirtualClock
from tests.support.harness import START, TIMEOUT_SECONDS
from tests.support.scenarios.web_members import create_web_group
from tests.support.web.site import Site, get_email_link, open_site

MAX_PENDING_REQUESTS = 50


class EchoServer:
    """A server that echoes the client address and body length. It holds 198.51.100.7 until `release` is set."""

    def __init__(self, proxy: str | None) -> None:
        router = APIRouter()
        router.add_api_route("/x", self.handle, methods=["GET", "POST"])
        app = create_http_app([router], trusted_proxy=proxy, max_pending_requests=MAX_PENDING_REQUESTS)
        self.server = HttpServer(app)
        self.client_addresses: list[str] = []
        self.first_request = asyncio.Event()
        self.release = asyncio.Event()

    async def handle(self, request: Request) -> Response:
        client_ip = get_client_ip(request)
        self.client_addresses.append(client_ip)
        self.first_request.set()
        if client_ip == "198.51.100.7":
            await self.release.wait()
        return Response(f"{client_ip} {len(await request.body())}")

    async def send(self, head: str, body: bytes = b"", method: str = "POST") -> tuple[int, str]:
        reader, writer = await asyncio.open_connection("127.0.0.1", self.server.port)
        writer.write(f"{method} /x HTTP/1.1\r\nHost: x\r\nConnection: close\r\n{head}\r\n".encode("latin-1") + body)
        response = (await asyncio.wait_for(reader.read(), TIMEOUT_SECONDS)).decode()
        writer.close()
        return int(response[9:12]), response.partition("\r\n\r\n")[2]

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


async def test_body_with_too_many_chunks_is_rejected(echo: EchoServer) -> None:
    """A tiny chunk costs as much time as a full one, and would delay members who are voting."""
    reader, writer = await asyncio.open_connection("127.0.0.1", echo.server.port)
    writer.write(b"POST /x HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n" + b"1\r\na\r\n" * 2000)
    assert (await asyncio.wait_for(reader.read(), TIMEOUT_SECONDS / 2)).startswith(b"HTTP/1.1 413")
    assert not echo.client_addresses
    writer.close()


@pytest.mark.parametrize(
    ("client_count", "length", "accepted_count"),
    [
        (1, MAX_BODY_BYTES, 4),
        (1, LARGE_BODY_THRESHOLD_BYTES + 1, 4),
        (1, LARGE_BODY_THRESHOLD_BYTES, 128),
        (40, MAX_BODY_BYTES, 32),
    ],
)
async def test_memory_for_pending_bodies_is_limited(client_count: int, length: int, accepted_count: int) -> None:
    """The clients announce their bodies and never send them, so that every accepted request stays pending."""
    async with HttpServer(create_http_app([], trusted_proxy="127.0.0.1")) as server:

        async def start_upload(client: int, length: int, body: bytes = b"") -> int:
            reader, writer = await asyncio.open_connection(server.host, server.port)
            head = f"X-Forwarded-For: 198.51.100.{client}\r\nContent-Length: {length}"
            writer.write(f"POST /healthz HTTP/1.1\r\nHost: x\r\n{head}\r\n\r\n".encode() + body)
            with closing(writer):
                return int((await reader.readline()).split()[1])

        uploads = [asyncio.create_task(start_upload(n % client_count, length)) for n in range(accepted_count + 8)]
        responses = asyncio.as_completed(uploads)
        assert [await next(responses) for _ in range(8)] == [429] * 8
        assert await start_upload(99, 4, b"vote") == 405, "a small request from another client is served"
        if client_count == 1:
            assert await start_upload(99, length, b"a" * length) == 405, "one client cannot block others"
        assert sum(not upload.done() for upload in uploads) == accepted_count
        for upload in uploads:
            upload.cancel()
        await asyncio.gather(*uploads, return_exceptions=True)


async def test_finished_uploads_do_not_count_towards_the_limit(echo: EchoServer) -> None:
    for _ in range(40):
        assert (await echo.send("Transfer-Encoding: chunked\r\n", b"1\r\na\r\n0\r\n\r\n"))[0] == 200


async def test_pipelined_requests_with_bodies_are_all_served(echo: EchoServer) -> None:
    reader, writer = await asyncio.open_connection("127.0.0.1", echo.server.port)
    writer.write(b"POST /x HTTP/1.1\r\nHost: x\r\nContent-Length: 8\r\n\r\na\r\n\r\nb\r\n" * 3)
    for _ in range(3):
        assert (await reader.readuntil(b"127.0.0.1 8")).startswith(b"HTTP/1.1 200")
    writer.close()


async def test_flood_from_one_network_does_not_delay_others(echo: EchoServer) -> None:
    """Forty requests from one network are served one at a time, and those from others immediately."""
    flood = [asyncio.create_task(echo.send("X-Forwarded-For: 198.51.100.7\r\n")) for _ in range(40)]
    await echo.first_request.wait()
    for number in range(3):
        assert await echo.get_client_address(f"203.0.{number}.1") == f"203.0.{number}.1"
    assert echo.client_addresses.count("198.51.100.7") == 1
    echo.release.set()
    assert {status for status, _ in await asyncio.gather(*flood)} == {200}


async def test_client_with_too_many_pending_requests_gets_429(echo: EchoServer) -> None:
    flooder = "X-Forwarded-For: 198.51.100.7\r\n"
    flood = [asyncio.create_task(echo.send(flooder)) for _ in range(MAX_PENDING_REQUESTS + 1)]
    assert (await next(asyncio.as_completed(flood)))[0] == 429
    assert await echo.get_client_address("203.0.113.7") == "203.0.113.7"
    echo.release.set()
    assert sorted(status for status, _ in await asyncio.gather(*flood)) == [200] * MAX_PENDING_REQUESTS + [429]
    assert (await echo.send(flooder))[0] == 200


async def test_request_abandoned_in_the_queue_is_not_handled(echo: EchoServer) -> None:
    flooder = "X-Forwarded-For: 198.51.100.7\r\n"
    first = asyncio.create_task(echo.send(flooder))
    await echo.first_request.wait()
    _, writer = await asyncio.open_connection("127.0.0.1", echo.server.port)
    writer.write(f"GET /x HTTP/1.1\r\nHost: x\r\n{flooder}\r\n".encode())
    writer.close()
    await echo.get_client_address("203.0.113.7")  # Meanwhile, the server notices the disconnect.
    echo.release.set()
    await first
    await echo.send(flooder)
    assert echo.client_addresses.count("198.51.100.7") == 2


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
        ('"[2001:db8::1]"', "2001:db8::1"),
        ("2001:db8::1", "2001:db8::1"),
        ("::ffff:203.0.113.7", "203.0.113.7"),
        ("fe80::1%eth0", "fe80::1"),
        ("unknown", ""),  # Must not count as localhost, which may read /metrics.
        ("", ""),
        ("é[:::%%", ""),
    ],
)
async def test_client_address_is_parsed_from_x_forwarded_for(forwarded: str, address: str, echo: EchoServer) -> None:
    assert await echo.get_client_address(forwarded) == address


async def test_undecodable_header_is_ignored(site: Site) -> None:
    await create_web_group(site)
    visitor = site.make_client()
    malformed = b"convenor=\xff\xfe\xe9".decode("utf-8", "surrogateescape")
    for name in ("Cookie", "Accept-Language", "If-None-Match", "Authorization", "X-Anything"):
        for address, status in (("/inbox", 403), ("/in", 200), ("/harmattan", 200), ("/healthz", 200)):
            assert (await visitor.get(address, **{name: malformed})).status == status, (name, address)


async def test_untrusted_proxy_is_reported_and_not_rate_limited(
    pooled_database_url: str, caplog: pytest.LogCaptureFixture
) -> None:
    """All clients behind it share one address, so a limit on it would let one of them block everyone."""
    async with open_site(pooled_database_url) as site:
        await create_web_group(site)
        settings = Settings.model_validate({"CONVENOR_WEB_PORT": site.url.rpartition(":")[2]})
        assert not await check_untrusted_proxy(settings)
        stranger = site.make_client()
        _, form_data = (await stranger.get("/in", **{"X-Forwarded-For": "203.0.113.7"})).get_submission(
            "Email me a link"
        )
        assert "A proxy at 127.0.0.1 is not trusted. Set CONVENOR_TRUSTED_PROXY=127.0.0.1." in caplog.text
        (finding,) = await check_untrusted_proxy(settings)
        assert finding.remedy == "Set CONVENOR_TRUSTED_PROXY=127.0.0.1."
        for number in range(40):
            fields = {**form_data, "mail": f"a{number}@example.org"}
            assert (await stranger.post("/in", fields)).status == 200
        public = await stranger.get("/healthz", **{"X-Forwarded-For": "203.0.113.7"})
        assert json.loads(public.text) == {"ok": True}, "nobody else is told"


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


@pytest.mark.fuzz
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
    assert "It may take a few minutes to arrive." in html
    await site.run_pending()
    letters = {str(email["To"]): email for email in site.mail_server.take_emails()}
    assert len(letters) == 200
    form = await visitor.get(get_email_link(letters["a199@example.org"]))
    assert "Welcome" in (await visitor.click("Join", form, **{"f-stakeholder": "government"})).visible_text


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


async def test_metrics_require_localhost_or_token() -> None:
    async def render_metrics() -> bytes:
        return b""

    async def get_status(token: str, address: str, **headers: str) -> int:
        app = create_http_app([create_metrics_router(render_metrics, token)])
        async with httpx.AsyncClient(transport=httpx.ASGITransport(app, client=(address, 1))) as client:
            return (await client.get("http://convenor.test/metrics", headers=headers)).status_code

    assert await get_status("", "127.0.0.1") == 200
    assert await get_status("", "::1") == 200
    assert await get_status("", "203.0.113.7") == 403
    assert await get_status("", "203.0.113.7", authorization="Bearer ") == 403
    assert await get_status("", "127.0.0.1", forwarded="for=203.0.113.7") == 403, "behind a proxy that nobody named"
    assert await get_status("secret", "203.0.113.7", authorization="Bearer secret") == 200
    assert await get_status("secret", "203.0.113.7", authorization="Bearer secre") == 403


@pytest.mark.parametrize(("trusted_proxy", "is_https"), [("127.0.0.1", False), ("0.0.0.0/0", False), (None, True)])
async def test_metrics_require_the_token_behind_a_proxy(trusted_proxy: str | None, is_https: bool) -> None:
    """By default, nginx adds no forwarding header, and passes on a forged one."""

    async def render_metrics() -> bytes:
        return b""

    app = create_http_app([create_metrics_router(render_metrics, "")], trusted_proxy=trusted_proxy, is_https=is_https)
    async with httpx.AsyncClient(transport=httpx.ASGITransport(app, client=("127.0.0.1", 1))) as client:
        for headers in ({}, {"X-Forwarded-For": "127.0.0.1"}):
            assert (await client.get("http://127.0.0.1/metrics", headers=headers)).status_code == 403


async def test_form_field_count_and_size_are_limited(site: Site) -> None:
    await create_web_group(site)
    visitor = site.make_client()
    _, form_data = (await visitor.get("/in")).get_submission("Email me a link", mail="a@example.org")
    assert (await visitor.post("/in", {**form_data, **{f"a{number}": "é &=+%" for number in range(150)}})).status == 200
    assert (
        await visitor.post("/in", {**form_data, **{f"a{number}": "" for number in range(200)}}, expect="refusal")
    ).status == 403
    assert (
        await visitor.post("/in", {**form_data, "a": "a" * (3 * LARGE_BODY_THRESHOLD_BYTES + 1)}, expect="refusal")
    ).status == 403
    for malformed in (b"%", b"%zz", b"once=%ff", b"a\n=b", b"\x00", b""):
        async with visitor.http.post(f"{site.url}/in", data=malformed) as response:
            assert response.status == 403, malformed
