"""Request limits: one client cannot block others, and nobody is rejected because of their network."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator
from contextlib import suppress
from datetime import timedelta
from gzip import compress

import pytest

from adapters.common.rate_limits import MOST_WAITING, SlowMail
from adapters.web.http.client_address import network
from adapters.web.http.server import LARGE, MOST, Server, for_operators
from adapters.web.platform import unnamed_proxy
from bot.engine.platform import HttpRequest, HttpResponse
from bot.settings import Settings
from bot.system import VirtualClock
from tests.support.harness import PATIENCE, START
from tests.support.program import free_port
from tests.support.scenarios.web_members import founded
from tests.support.site import Site, link_in, opened

Headers = dict[str, str]


class Asked:
    """A server that echoes the client address and body length. It holds 198.51.100.7 until `release` is set."""

    def __init__(self, proxy: str | None) -> None:
        self.server = Server("127.0.0.1", free_port(), proxy)
        self.began: list[str] = []
        self.first = asyncio.Event()
        self.may = asyncio.Event()

    async def answer(self, arrived: HttpRequest) -> HttpResponse:
        self.began.append(arrived.address)
        self.first.set()
        if arrived.address == "198.51.100.7":
            await self.may.wait()
        return HttpResponse(200, f"{arrived.address} {len(arrived.body)}".encode())

    async def sends(self, head: str, body: bytes = b"", method: str = "POST") -> tuple[int, str]:
        reader, writer = await asyncio.open_connection("127.0.0.1", self.server.port)
        writer.write(
            f"{method} /x HTTP/1.1\r\nHost: x\r\nConnection: close\r\n{head}\r\n".encode("latin-1") + body
        )
        response = (await asyncio.wait_for(reader.read(), PATIENCE)).decode()
        writer.close()
        return int(response[9:12]), response.partition("\r\n\r\n")[2]

    async def address(self, forwarded: str) -> str:
        return (await self.sends(f"X-Forwarded-For: {forwarded}\r\n", method="GET"))[1].partition(" ")[0]


@pytest.fixture
async def echo() -> AsyncIterator[Asked]:
    echo = Asked("127.0.0.1")
    assert await echo.server.start()
    for method in ("GET", "POST"):
        echo.server.serve(method, "/x", echo.answer)
    yield echo
    await echo.server.stop()


@pytest.mark.slow
async def test_a_packed_or_too_long_body_is_refused_before_it_is_read(echo: Asked) -> None:
    """Only the headers are sent."""
    for encoding in ("gzip", "deflate", "br", "zstd", "GZIP, gzip"):
        assert (await echo.sends(f"Content-Encoding: {encoding}\r\nContent-Length: 100\r\n"))[0] == 415
    assert (await echo.sends(f"Content-Length: {MOST + 1}\r\n"))[0] == 413
    assert (await echo.sends("Transfer-Encoding: chunked\r\nContent-Encoding: gzip\r\n"))[0] == 415
    assert not echo.began


async def test_what_is_no_http_fills_no_log(echo: Asked, caplog: pytest.LogCaptureFixture) -> None:
    for malformed in (
        "GET * HTTP/1.1\r\nHost: x",
        "GET / HTTP/1.1",
        "GET / HTTP/1.1\r\nHost: x\r\nContent-Length: -1",
    ):
        reader, writer = await asyncio.open_connection("127.0.0.1", echo.server.port)
        writer.write(f"{malformed}\r\nCookie: convenor=secret\r\n\r\n".encode())
        assert (await asyncio.wait_for(reader.read(), PATIENCE)).startswith(b"HTTP/1.0 400")
        writer.close()
    assert not caplog.records


async def test_bodies_arrive_whole(echo: Asked) -> None:
    for length in (0, 1, LARGE, LARGE + 1, MOST):
        body = b"a" * length
        assert (await echo.sends(f"Content-Length: {length}\r\n", body))[1] == f"127.0.0.1 {length}"
    chunks = b"".join(b"%x\r\n%s\r\n" % (length, b"a" * length) for length in (1, 70_000, 3)) + b"0\r\n\r\n"
    assert (await echo.sends("Transfer-Encoding: chunked\r\n", chunks))[1] == "127.0.0.1 70004"
    chunks = (b"10000\r\n" + b"a" * 65536 + b"\r\n") * 17 + b"0\r\n\r\n"
    assert (await echo.sends("Transfer-Encoding: chunked\r\n", chunks))[0] == 413
    compressed = compress(b"a" * 1000)
    assert (await echo.sends(f"Content-Length: {len(compressed)}\r\n", compressed))[
        1
    ] == f"127.0.0.1 {len(compressed)}"


async def test_a_body_in_a_million_pieces_is_cut_off(echo: Asked) -> None:
    """A tiny chunk costs as much time as a full one, and would delay members who are voting."""
    reader, writer = await asyncio.open_connection("127.0.0.1", echo.server.port)
    writer.write(b"POST /x HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n" + b"1\r\na\r\n" * 2000)
    with suppress(ConnectionError):
        assert not await asyncio.wait_for(reader.read(), PATIENCE / 2)
    assert not echo.began
    writer.close()


async def test_two_requests_on_one_connection(echo: Asked) -> None:
    reader, writer = await asyncio.open_connection("127.0.0.1", echo.server.port)
    writer.write(b"POST /x HTTP/1.1\r\nHost: x\r\nContent-Length: 8\r\n\r\na\r\n\r\nb\r\n" * 3)
    for _ in range(3):
        assert (await reader.readuntil(b"127.0.0.1 8")).startswith(b"HTTP/1.1 200")
    writer.close()


async def test_nobody_waits_for_another_network(echo: Asked) -> None:
    """Forty requests from one network are served one at a time, and those from others immediately."""
    flood = [asyncio.create_task(echo.sends("X-Forwarded-For: 198.51.100.7\r\n")) for _ in range(40)]
    await echo.first.wait()
    for number in range(3):
        assert await echo.address(f"203.0.{number}.1") == f"203.0.{number}.1"
    assert echo.began.count("198.51.100.7") == 1
    echo.may.set()
    assert {status for status, _ in await asyncio.gather(*flood)} == {200}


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
async def test_a_proxy_says_who_asks_in_its_own_way(forwarded: str, address: str, echo: Asked) -> None:
    assert await echo.address(forwarded) == address


async def test_a_header_that_nobody_can_read_is_none(site: Site) -> None:
    await founded(site)
    visitor = site.visitor()
    malformed = b"convenor=\xff\xfe\xe9".decode("utf-8", "surrogateescape")
    for name in ("Cookie", "Accept-Language", "If-None-Match", "Authorization", "X-Anything"):
        for address, status in (("/inbox", 403), ("/in", 200), ("/harmattan", 200), ("/healthz", 200)):
            assert (await visitor.reads(address, **{name: malformed})).status == status, (name, address)


async def test_a_proxy_that_nobody_named_is_told(story_url: str, caplog: pytest.LogCaptureFixture) -> None:
    """All clients behind it share one address, so a limit on it would let one of them block everyone."""
    async with opened(story_url) as site:
        await founded(site)
        settings = Settings.model_validate({"CONVENOR_WEB_PORT": site.url.rpartition(":")[2]})
        assert not await unnamed_proxy(settings)
        stranger = site.visitor()
        _, form_data = (await stranger.reads("/in", **{"X-Forwarded-For": "203.0.113.7"})).sends(
            "Send me my link"
        )
        assert (
            "A proxy at 127.0.0.1 stands before this server. Set CONVENOR_TRUSTED_PROXY=127.0.0.1."
            in caplog.text
        )
        (finding,) = await unnamed_proxy(settings)
        assert finding.mend == "Set CONVENOR_TRUSTED_PROXY=127.0.0.1."
        for number in range(40):
            fields = {**form_data, "mail": f"a{number}@example.org"}
            assert (await stranger.sends("/in", fields)).status == 200
        public = await stranger.reads("/healthz", **{"X-Forwarded-For": "203.0.113.7"})
        assert public.text == '{"ok": true}', "nobody else is told"


def test_a_workshop_shares_one_address() -> None:
    """If 200 people request a link within a minute, the last gets it after six minutes."""
    clock = VirtualClock(START)
    throttle = SlowMail(clock)
    wifi = network("203.0.113.7")
    delays = [throttle.waits(wifi) for _ in range(1000)]
    assert delays[:30] == [timedelta(0)] * 29 + [timedelta(seconds=2)]
    assert delays[199] == timedelta(seconds=2 * 171)
    assert delays[299] - delays[298] == timedelta(minutes=1)
    assert delays[-1] < timedelta(hours=4), "after an hour it is faster again"
    assert throttle.waits(network("203.0.114.7")) == timedelta(0), "nobody else waits"
    assert throttle.waits("") == timedelta(0)
    clock.move(timedelta(hours=5))
    assert throttle.waits(wifi) == timedelta(0)


@pytest.mark.slow
async def test_200_people_on_one_network_get_in(site: Site) -> None:
    """Everyone gets an email, and later applicants are told about the delay."""
    await founded(site)
    ana, visitor = site.world.person("ana"), site.visitor()
    await ana.says("/group set joining:everybody")
    assert (await ana.presses("Let everybody join")).ok
    action, form_data = (await visitor.reads("/harmattan/ask/member.join")).sends("Join")
    html = ""
    for number in range(200):
        fields = {"f-own_name": f"Amina {number}", "f-own_mail": f"a{number}@example.org"}
        async with visitor.http.post(f"{site.url}{action}", data={**form_data, **fields}) as response:
            assert response.status == 200
            html = await response.text()
    assert "It can take some minutes." in html
    await site.settles()
    letters = {str(email["To"]): email for email in site.letters.take()}
    assert len(letters) == 200
    form = await visitor.reads(link_in(letters["a199@example.org"]))
    assert "Welcome" in (await visitor.presses("Join", form, **{"f-stakeholder": "government"})).said


async def test_a_flood_takes_only_so_much_memory_and_holds_up_only_its_own_network() -> None:
    throttle, delivered = SlowMail(VirtualClock(START)), list[str]()

    def enqueue(network: str) -> asyncio.Task[None]:
        async def send_email() -> None:
            delivered.append(network)

        return asyncio.create_task(throttle.send(network, timedelta(hours=1), send_email))

    tasks = [enqueue("flood") for _ in range(MOST_WAITING + 1000)] + [enqueue("workshop") for _ in range(100)]
    await asyncio.sleep(0)
    throttle.hurry.set()
    await asyncio.gather(*tasks)
    assert delivered.count("workshop") == 100
    assert len(delivered) <= MOST_WAITING + 2, "besides those whose turn is next"


async def test_numbers_are_for_this_machine_or_with_a_token() -> None:
    async def metrics(request: HttpRequest) -> HttpResponse:
        return HttpResponse(200)

    async def get_status(token: str, address: str, **headers: str) -> int:
        request = HttpRequest("GET", "/metrics", {}, headers, b"", address)
        return (await for_operators(metrics, token)(request)).status

    assert await get_status("", "127.0.0.1") == 200
    assert await get_status("", "::1") == 200
    assert await get_status("", "203.0.113.7") == 403
    assert await get_status("", "203.0.113.7", authorization="Bearer ") == 403
    assert await get_status("", "") == 403, "behind a proxy that nobody named"
    assert await get_status("secret", "203.0.113.7", authorization="Bearer secret") == 200
    assert await get_status("secret", "203.0.113.7", authorization="Bearer secre") == 403


async def test_a_form_has_so_many_fields_and_each_so_many_letters(site: Site) -> None:
    await founded(site)
    visitor = site.visitor()
    _, form_data = (await visitor.reads("/in")).sends("Send me my link", mail="a@example.org")
    assert (
        await visitor.sends("/in", {**form_data, **{f"a{number}": "é &=+%" for number in range(150)}})
    ).status == 200
    assert (
        await visitor.sends("/in", {**form_data, **{f"a{number}": "" for number in range(200)}})
    ).status == 403
    assert (await visitor.sends("/in", {**form_data, "a": "a" * (3 * LARGE + 1)})).status == 403
    for malformed in (b"%", b"%zz", b"once=%ff", b"a\n=b", b"\x00", b""):
        async with visitor.http.post(f"{site.url}/in", data=malformed) as response:
            assert response.status == 403, malformed
