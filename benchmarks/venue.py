"""A meeting room behind one address, against as many addresses: `python -m benchmarks.venue [MEMBERS]`.

The members arrive one after the other, 200 of them within a minute. Each signs in by email, keeps the page of the
running meeting open until the last one has finished, and votes. Convenor runs in a subprocess, as if behind a proxy.
"""

import asyncio
import shutil
import sys
import time
from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import timedelta
from email import message_from_bytes
from email.policy import default
from pathlib import Path
from statistics import mean

from aiohttp import ClientError, ClientSession, CookieJar

from adapters.console.gateway import RecordingGateway
from adapters.console.simulation import advance_clock
from benchmarks.errors import run_checked_instance
from benchmarks.group_builder import temporary_folder
from bot.addresses import AccountRef, ChannelRef
from bot.app.bootstrap import build_app
from bot.contracts.interactions import Reply, Request, RequestSource
from bot.contracts.platform_info import PlatformInfo
from bot.ports.vault import EMAIL_ADDRESS_NAMESPACE
from bot.system import SystemClock, VirtualClock
from storage.services.database_vault import DatabaseVault
from tests.support.web.remote_site import open_remote_site
from tests.support.web.site import SECRET, FakeMailServer, WebPage, get_email_link

MEMBERS = 200
ARRIVAL_INTERVAL_SECONDS = 0.3
CARD_INTERVAL_SECONDS = 5.0
"""How often app.js fetches a meeting's card."""
MAX_RATIO = 1.2
_PUBLIC_URL = "http://127.0.0.1"
_MEETING_PATH = "/harmattan/M-1"


async def prepare_database(directory: Path, members: int) -> None:
    """Create a group of email members, with an open poll and a meeting in session."""
    clock = VirtualClock(SystemClock().now() - timedelta(days=4))
    gateways = {"web": RecordingGateway(), "console": RecordingGateway()}
    app = build_app(f"sqlite:///{directory / 'convenor.db'}", gateways, clock=clock, all_modules=True)

    async def run(line: str, name: str = "chair") -> None:
        channel = ChannelRef("console", "", "main") if name == "chair" else ChannelRef.for_page("harmattan")
        account = AccountRef(channel.platform, "", name)
        reply = await app.engine.handle(
            Request(
                f"{name} {line}", account, channel, RequestSource.LINE, line=line, platform_info=PlatformInfo(name=name)
            )
        )
        assert isinstance(reply, Reply), (line, reply)
        assert reply.is_successful, (line, reply)

    await run('/group create "Harmattan"')
    await run("/member join government")
    await run("/group settings public:yes address:harmattan")
    await advance_clock(clock, app.scheduler, timedelta(days=3))
    vault = DatabaseVault(app.store, SECRET)
    for number in range(members):
        await run("/member join government", f"member{number:03}")
        await run(f"/member approve member{number:03}")
        await vault.put(EMAIL_ADDRESS_NAMESPACE, f"web:/member{number:03}", f"member{number}@example.org")
    await run('/poll open "Adopt the draft?" closes:"in 9 days"')
    await run('/meet "in 24 hours"')
    await advance_clock(clock, app.scheduler, timedelta(days=1))
    await app.close()


@dataclass
class Room:
    """The members' browsers, and what they have measured."""

    url: str
    mail_server: FakeMailServer
    remaining: int
    """The members who have not finished voting."""
    page_seconds: list[float] = field(default_factory=list)
    card_seconds: list[float] = field(default_factory=list)
    outcomes: Counter[str] = field(default_factory=Counter)

    async def attend(self, number: int, address: str) -> None:
        await asyncio.sleep(number * ARRIVAL_INTERVAL_SECONDS)
        headers = {"X-Forwarded-For": address}
        async with (
            ClientSession(self.url, cookie_jar=CookieJar(unsafe=True), headers=headers, raise_for_status=True) as http,
            asyncio.TaskGroup() as tasks,
        ):
            try:
                await self._sign_in(http, f"member{number}@example.org")
                tasks.create_task(self._watch_meeting(http))
                await asyncio.sleep(CARD_INTERVAL_SECONDS)
                poll = await self._open(http, "/harmattan/P-1")
                voted = await self._open(http, *poll.get_submission("Yes"))
                assert "Your vote: Yes" in voted.visible_text, voted.visible_text
                self.outcomes["voted"] += 1
            except ClientError, TimeoutError:
                self.outcomes["refused"] += 1
            finally:
                self.remaining -= 1

    async def _sign_in(self, http: ClientSession, recipient: str) -> None:
        links = asyncio.Queue[str]()

        async def receive(content: bytes) -> None:
            email = message_from_bytes(content, policy=default)
            if "sign-in link" in email["Subject"]:
                links.put_nowait(get_email_link(email).removeprefix(_PUBLIC_URL))

        self.mail_server.mailboxes[recipient] = receive
        form = await self._open(http, f"/in?next={_MEETING_PATH}")
        assets = (
            *form.dom.list_attributes("link[href^='/static/']", "href"),
            *form.dom.list_attributes("script", "src"),
        )
        for path in assets:
            await self._open(http, path)
        await self._open(http, *form.get_submission("Email me a link", mail=recipient))
        opened = await self._open(http, await asyncio.wait_for(links.get(), 300))
        meeting = await self._open(http, *opened.get_submission("Continue"))
        assert meeting.dom.select("[data-live]"), meeting.visible_text

    async def _open(self, http: ClientSession, path: str, form: Mapping[str, str] | None = None) -> WebPage:
        started_at = time.perf_counter()
        async with http.request("POST" if form else "GET", path, data=form) as response:
            page = WebPage(response.status, await response.text(), response.headers)
        self.page_seconds.append(time.perf_counter() - started_at)
        return page

    async def _watch_meeting(self, http: ClientSession) -> None:
        etag = ""
        while self.remaining:
            await asyncio.sleep(CARD_INTERVAL_SECONDS)
            started_at = time.perf_counter()
            try:
                async with http.get(f"{_MEETING_PATH}?card=meeting", headers={"If-None-Match": etag}) as response:
                    await response.read()
                    etag = response.headers.get("ETag", "")
                    self.outcomes[f"card {response.status}"] += 1
            except ClientError, TimeoutError:
                self.outcomes["refused"] += 1
            self.card_seconds.append(time.perf_counter() - started_at)


async def _measure_room(directory: Path, addresses: list[str]) -> Room:
    async with (
        open_remote_site(_PUBLIC_URL) as site,
        run_checked_instance(directory, site.settings | {"CONVENOR_TRUSTED_PROXY": "127.0.0.1"}) as instance,
    ):
        room = Room(instance.url, site.mailbox, len(addresses))
        await asyncio.gather(*(room.attend(number, address) for number, address in enumerate(addresses)))
    print(
        f"{len(set(addresses)):9} {1000 * mean(room.page_seconds):9.0f} {1000 * max(room.page_seconds):9.0f}"
        f" {1000 * mean(room.card_seconds):9.0f}  {dict(room.outcomes)}",
        flush=True,
    )
    assert not room.outcomes["refused"], "A refusal is quick, so these times say nothing."
    return room


async def _compare_rooms(members: int) -> None:
    with temporary_folder() as first, temporary_folder() as second:
        await prepare_database(first, members)
        shutil.copytree(first, second, dirs_exist_ok=True)
        print("addresses   page ms   slowest   card ms", flush=True)
        apart = await _measure_room(first, [f"2001:db8:{number:x}::1" for number in range(members)])
        together = await _measure_room(second, ["203.0.113.7"] * members)
    ratio = mean(together.page_seconds) / mean(apart.page_seconds)
    print(f"Behind one address, members wait {ratio:.2f} times as long. The aim is at most {MAX_RATIO}.")


def main(arguments: list[str]) -> None:
    asyncio.run(_compare_rooms(int(arguments[0]) if arguments else MEMBERS))


if __name__ == "__main__":
    main(sys.argv[1:])
