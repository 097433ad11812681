"""Votes of others while one stranger, or one member, does their worst: `python -m tests.bench.abuse [ATTACK…]`.

The whole program runs as a process of its own, as if a proxy stood before it. Members vote in Slack, one after the
other, twenty in a second. Meanwhile an attacker, a process too, sends what tests/bench/attacks.py describes. All of it
stays on this machine, and ends by itself."""

from __future__ import annotations

import asyncio
import json
import sys
import time
from collections.abc import AsyncIterator, Mapping
from contextlib import asynccontextmanager, suppress
from datetime import UTC, datetime, timedelta
from itertools import count
from pathlib import Path
from statistics import median
from urllib.parse import urlencode

from aiohttp import ClientError, ClientSession, web

from adapters.common.links.signing import LinkClaims, LinkPurpose, LinkSigner
from adapters.console.gateway import RecordingGateway
from adapters.console.simulation import pass_time
from adapters.email.inbound.imap import opened
from bot.addresses import AccountRef, ChannelRef
from bot.app.bootstrap import App, build
from bot.frozen import frozen
from bot.models.interactions import PlatformInfo, Reply, Request, RequestSource
from bot.ports import ADDRESSES, SentEmail
from bot.system import SystemClock, VirtualClock
from storage.engine.vault import StoredVault
from storage.groups import groups
from storage.polls import polls
from storage.session import UnitOfWork
from tests.adapters.slack.users import signed
from tests.bench.attacks import ATTACKS, LIST, POST
from tests.bench.group_builder import folder
from tests.bench.measure import worked
from tests.support.program import environment, free_port, started

MEMBERS, POLLS, ACTIONS, MAILS = 300, 60, 100, 300
RATE, SECONDS = 20, 6.0
"""Votes in a second, and how long each attack lasts."""
ALLOWED = 0.1
"""Seconds that the slowest vote may take."""
LOST = 3.0
"""Seconds after which Slack tells people that it did not work."""
_SECRET, _KEY = "slack-secret", "a-secret-of-more-than-thirty-two-letters"
_TEAM, _CHANNEL = "T1", "C1"
_SLACK_ADDRESS = "198.51.100.20"
_FORM = "application/x-www-form-urlencoded"
_MEMBER = AccountRef("web", "", "a-member-without-an-app")


@frozen
class Vote:
    """Seconds until it was counted, and how long the program worked meanwhile, for anybody. The second number is the
    same on a machine that is busy with other things."""

    took: float
    worked: float


@frozen
class Votes:
    """And what the attacker was answered: how often, by status."""

    votes: list[Vote]
    answered: Mapping[str, int]

    def __str__(self) -> str:
        took, worked = [vote.took for vote in self.votes], [vote.worked for vote in self.votes]
        numbers = median(took), max(took), median(worked), max(worked)
        times = " ".join(f"{each * 1000:8.0f}" for each in numbers)
        return f"{times}  {json.dumps(self.answered)}"


# The group


async def prepared(place: Path) -> None:
    """A public group in Slack, with polls, actions, and members who have only e-mail."""
    now = datetime.now(UTC)  # noqa: TID251 - the program has the real clock
    clock = VirtualClock(now - timedelta(days=4))
    app = build(
        f"sqlite:///{place / 'convenor.db'}",
        {"slack": RecordingGateway(), "web": RecordingGateway()},
        clock=clock,
    )
    await _says(app, 0, '/group create "Harmattan"')
    for number in range(MEMBERS):
        await _says(app, number, "/member join government")
    await _says(app, 0, "/group set public:yes address:harmattan")
    await pass_time(clock, app.scheduler, timedelta(days=3))
    for number in range(POLLS):
        await _says(app, 0, f'/poll open "Adopt draft {number}?" closes:"in 9 days"')
    for number in range(ACTIONS):
        await _says(app, number, f'/action add "Write part {number}" due:"in 9 days"')
    await _says(app, 1, "/member join government", _MEMBER, ChannelRef("web", "", "harmattan"))
    await _says(app, 0, "/member confirm Amina")
    vault = StoredVault(app.store, _KEY)
    for number in range(MAILS):
        await vault.put(ADDRESSES, f"web:/someone{number}", f"someone{number}@example.org")
    await app.store.write(lambda tx: _post_on_list(tx, now))
    await app.close()


def _post_on_list(tx: UnitOfWork, now: datetime) -> None:
    """The last question stands on a mailing list, where everybody can answer it."""
    poll = polls.find_by_number(tx, 1, POLLS, None)
    assert poll is not None
    groups.add_channel(tx, poll.group_id, str(ChannelRef("web", "", LIST)), now)
    tx.keep_letter(SentEmail(POST, AccountRef("web", "", LIST), (poll.key,), "", now, poll.closes_at))


async def _says(
    app: App, number: int, line: str, who: AccountRef | None = None, where: ChannelRef | None = None
) -> None:
    request = Request(
        f"{who} {number} {line}",
        who or AccountRef("slack", _TEAM, f"U{number}"),
        where or ChannelRef("slack", _TEAM, _CHANNEL),
        RequestSource.LINE,
        line=line,
        known=PlatformInfo(name="Amina" if who else f"voter{number}"),
    )
    answer = await app.engine.handle(request)
    assert isinstance(answer, Reply), (line, answer)
    assert answer.accepted, (line, answer)


# The program


@frozen
class Program:
    """`slack`: where it reaches Slack. `mailbox`: the port where it reads e-mails."""

    port: int
    process: int
    slack: str
    mailbox: int

    @property
    def worked(self) -> float:
        """Seconds of the processor that it has taken, in all its threads."""
        return worked(self.process)


@asynccontextmanager
async def running(place: Path) -> AsyncIterator[Program]:
    port, mailbox = free_port(), free_port()
    platforms = web.Application()
    platforms.router.add_route("*", "/{path:.*}", _answer)
    runner = web.AppRunner(platforms, access_log=None)
    await runner.setup()
    await web.TCPSite(runner, "127.0.0.1", 0).start()
    url = f"http://127.0.0.1:{runner.addresses[0][1]}"
    given = environment(
        place,
        SLACK_BOT_TOKEN="xoxb-1",
        SLACK_SIGNING_SECRET=_SECRET,
        CONVENOR_SLACK_API_URL=f"{url}/api",
        DISCORD_TOKEN="a",
        DISCORD_PUBLIC_KEY="ab" * 32,
        CONVENOR_DISCORD_API_URL=url,
        CONVENOR_WEB_PORT=str(port),
        CONVENOR_WEB_URL=f"http://127.0.0.1:{port}",
        CONVENOR_SECRET_KEY=_KEY,
        CONVENOR_SMTP_URL="smtp://127.0.0.1:9",
        CONVENOR_MAIL_FROM="bot@example.org",
        CONVENOR_TRUSTED_PROXY="127.0.0.1",
        CONVENOR_IMAP_URL=f"imap://bot:secret@127.0.0.1:{mailbox}",
    )
    with (place / "log").open("wb") as log:
        words = f"--host 127.0.0.1 --port {mailbox} --no-tls --no-service managesieve dict --demo-user bot"
        program = Path(sys.executable).with_name("pymap")
        office = await asyncio.create_subprocess_exec(
            "nice", program, *words.split(), "--demo-password", "secret", stderr=log
        )
        await _listens(mailbox)
        process = started(["run"], place, given, out=log, err=log)
        try:
            yield Program(port, process.pid, url, mailbox)
        finally:
            for each in (process, office):
                each.terminate()
                await each.wait()
            await runner.cleanup()


async def _listens(port: int) -> None:
    async with asyncio.timeout(60):
        while True:
            with suppress(OSError):
                (await asyncio.open_connection("127.0.0.1", port))[1].close()
                return
            await asyncio.sleep(0.1)


async def _answer(request: web.Request) -> web.Response:
    """As Slack answers to all that we ask here."""
    await request.read()
    user = {"id": "U1", "name": "ana", "profile": {"display_name": "Ana"}}
    return web.json_response(
        {
            "ok": True,
            "team_id": _TEAM,
            "user_id": "UBOT",
            "bot_id": "B1",
            "user": user,
            "ts": "1.1",
            "channel": "C1",
        }
    )


class Voters:
    """Members who vote in Slack, each on the next poll. The coordinator is the attacker."""

    def __init__(self, program: Program, session: ClientSession) -> None:
        self._program, self._session, self._numbers = program, session, count()
        self._url = f"http://127.0.0.1:{program.port}/slack/events"

    async def ready(self) -> None:
        async with asyncio.timeout(60):
            while True:
                with suppress(ClientError):
                    async with self._session.post(self._url) as answer:
                        if answer.status == 401:
                            return
                await asyncio.sleep(0.1)

    async def vote(self) -> Vote:
        """It ends when Slack knows that it was counted, or after `LOST` seconds."""
        number = next(self._numbers)
        choice = "yes" if number // MEMBERS % 2 else "no"
        body = urlencode(
            {
                "command": "/wg",
                "text": f"vote P-{number // MEMBERS % POLLS + 1} {choice}",
                "team_id": _TEAM,
                "user_id": f"U{number % (MEMBERS - 1) + 1}",
                "user_name": "ana",
                "channel_id": _CHANNEL,
                "response_url": self._program.slack,
                "trigger_id": f"{number}",
            }
        ).encode()
        headers = {"Content-Type": _FORM, "X-Forwarded-For": _SLACK_ADDRESS, **signed(body, secret=_SECRET)}
        start, worked = time.perf_counter(), self._program.worked
        with suppress(ClientError, TimeoutError):
            async with (
                asyncio.timeout(LOST),
                self._session.post(self._url, data=body, headers=headers) as answer,
            ):
                said = await answer.text()
                assert answer.status == 200, (answer.status, said)
                return Vote(time.perf_counter() - start, self._program.worked - worked)
        return Vote(LOST, self._program.worked - worked)

    async def calm(self) -> None:
        """Waits until the last attack is over for the program, too."""
        async with asyncio.timeout(300):
            while (await self.vote()).worked > ALLOWED:
                pass

    async def vote_for(self, seconds: float) -> list[Vote]:
        """Each at its time, whether the ones before were counted or not."""
        votes, start = [], time.perf_counter()
        for number in range(int(seconds * RATE)):
            await asyncio.sleep(max(start + number / RATE - time.perf_counter(), 0))
            votes.append(asyncio.create_task(self.vote()))
        return await asyncio.gather(*votes)


async def measured(place: Path, names: list[str]) -> AsyncIterator[tuple[str, Votes]]:
    """The votes while nobody attacks, and during each attack."""
    session = LinkSigner(_KEY, "", SystemClock()).sign(LinkPurpose.SESSION, LinkClaims(_MEMBER.user))
    async with running(place) as program, ClientSession() as http:
        voters = Voters(program, http)
        await voters.ready()
        await voters.vote_for(MEMBERS / RATE)  # Everybody is known from then on.
        yield "nobody", Votes(await voters.vote_for(SECONDS), {})
        for name in names:
            known = (
                str(SECONDS + 1),
                str(program.port),
                session,
                _SECRET,
                program.slack,
                str(program.mailbox),
            )
            attacker = await asyncio.create_subprocess_exec(
                "nice",
                sys.executable,
                "-m",
                "tests.bench.attacks",
                name,
                *known,
                stdout=asyncio.subprocess.PIPE,
            )
            assert attacker.stdout is not None
            assert await attacker.stdout.readline() == b"ready\n"
            await asyncio.sleep(0.5)
            votes = await voters.vote_for(SECONDS)
            yield name, Votes(votes, json.loads(await attacker.stdout.readline()))
            await attacker.wait()
            await voters.calm()
            await asyncio.to_thread(_empty, program.mailbox)


def _empty(port: int) -> None:
    """What an attacker has left in the mailbox is no part of the next attack."""
    with opened(f"imap://bot:secret@127.0.0.1:{port}") as box:
        box.delete(box.uids())


async def _main(names: list[str]) -> None:
    with folder() as place:
        await prepared(place)
        print("ms for a vote:     median  slowest  ...and of the processor", flush=True)
        async for name, votes in measured(place, names):
            print(f"{name:16} {votes}", flush=True)


def main(names: list[str]) -> None:
    asyncio.run(_main(names or list(ATTACKS)))


if __name__ == "__main__":
    main(sys.argv[1:])
