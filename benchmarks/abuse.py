"""Vote latency during an attack by one stranger or member: `python -m benchmarks.abuse [--direct] [ATTACK…]`.

Convenor runs in a subprocess, behind Caddy with deploy/Caddyfile unless `--direct` is given. Members vote in Slack,
twenty times a second, while another process sends an attack from benchmarks/attacks.py. Everything uses loopback
and stops by itself.
"""

import asyncio
import json
import os
import re
import sys
import time
from collections.abc import AsyncIterator, Mapping
from contextlib import asynccontextmanager, nullcontext, suppress
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from itertools import count
from pathlib import Path
from statistics import median
from typing import override
from urllib.parse import urlencode

from aiohttp import ClientError, ClientSession, web

from adapters.common.links.claims import SessionClaims
from adapters.common.links.signing import LinkSigner
from adapters.console.gateway import RecordingGateway
from adapters.console.simulation import advance_clock
from adapters.email.inbound.imap import open_mailbox
from benchmarks.attacks import ATTACKS, LEAKED_MESSAGE_ID
from benchmarks.group_builder import temporary_folder
from benchmarks.measure import get_cpu_seconds
from benchmarks.slack_load import VOTE_RECEIPT
from bot.addresses import AccountRef, ChannelRef
from bot.app.bootstrap import App, build_app
from bot.contracts.interactions import Reply, Request, RequestSource
from bot.contracts.platform_info import PlatformInfo
from bot.frozen import frozen
from bot.ports.store import TrackedEmail
from bot.ports.vault import EMAIL_ADDRESS_NAMESPACE
from bot.system import SystemClock, VirtualClock
from storage.polls import polls
from storage.services.database_vault import DatabaseVault
from storage.session import UnitOfWork
from tests.adapters.slack.users import make_signature_headers
from tests.support.processes.program import ROOT, get_free_port, make_environment, start_program

MEMBERS, POLLS, ACTIONS, MAILS = 300, 60, 100, 300
VOTES_PER_SECOND, SECONDS = 20, 6.0
"""The voting rate, and the duration of each attack."""
AIM_SECONDS = 0.1
"""The aim for the slowest vote."""
IDLE_CPU_SECONDS = 0.1
"""The server is idle again once it spends less than this during a vote."""
SLACK_TIMEOUT_SECONDS = 3.0
"""The time after which Slack tells the user that the command failed."""
_SECRET, _KEY = "slack-secret", "a-secret-of-more-than-thirty-two-letters"
_TEAM, _CHANNEL = "T1", "C1"
_SLACK_ADDRESS = "198.51.100.20"
_FORM = "application/x-www-form-urlencoded"
_MEMBER = AccountRef("web", "", "a-member-without-an-app")


@frozen
class VoteTiming:
    """The latency of a vote, and the server's total CPU time meanwhile, which other load does not affect."""

    wall_seconds: float
    cpu_seconds: float


@frozen
class AttackResult:
    """The vote timings during an attack, the attacker's responses by status, and the server's peak memory so far."""

    votes: list[VoteTiming]
    status_counts: Mapping[str, int]
    peak_megabytes: int

    @override
    def __str__(self) -> str:
        wall, cpu = [vote.wall_seconds for vote in self.votes], [vote.cpu_seconds for vote in self.votes]
        numbers = median(wall), max(wall), median(cpu), max(cpu)
        times = " ".join(f"{value * 1000:8.0f}" for value in numbers)
        return f"{times} {self.peak_megabytes:8}  {json.dumps(self.status_counts)}"


# Test data


async def prepare_database(directory: Path) -> None:
    """Create a public Slack group with polls, action items and stored email addresses."""
    now = datetime.now(UTC)  # noqa: TID251 - the program has the real clock
    clock = VirtualClock(now - timedelta(days=4))
    app = build_app(
        f"sqlite:///{directory / 'convenor.db'}",
        {"slack": RecordingGateway(), "web": RecordingGateway()},
        clock=clock,
        all_modules=True,
    )
    await _run_command(app, 0, '/group create "Harmattan"')
    for number in range(MEMBERS):
        await _run_command(app, number, "/member join government")
    await _run_command(app, 0, "/group settings public:yes address:harmattan")
    await advance_clock(clock, app.scheduler, timedelta(days=3))
    for number in range(POLLS):
        await _run_command(app, 0, f'/poll open "Adopt draft {number}?" closes:"in 9 days"')
    for number in range(ACTIONS):
        await _run_command(app, number, f'/action add "Write part {number}" due:"in 9 days"')
    await _run_command(app, 1, "/member join government", _MEMBER, ChannelRef("web", "", "harmattan"))
    await _run_command(app, 0, "/member approve Amina")
    vault = DatabaseVault(app.store, _KEY)
    for number in range(MAILS):
        await vault.put(EMAIL_ADDRESS_NAMESPACE, f"web:/someone{number}", f"someone{number}@example.org")
    await app.store.write(lambda tx: _record_leaked_email(tx, now))
    # Otherwise the server would announce all these polls during the first attacks.
    await advance_clock(clock, app.scheduler, now - clock.now())
    await app.close()


def _record_leaked_email(tx: UnitOfWork, now: datetime) -> None:
    """Record a personal email about the last poll, to which the attacker can reply."""
    poll = polls.find_by_number(tx, 1, POLLS)
    assert poll is not None
    recipient = AccountRef("web", "", "someone0")
    tx.save_sent_email(TrackedEmail(LEAKED_MESSAGE_ID, recipient, (poll.key,), "", now, poll.closes_at))


async def _run_command(
    app: App, number: int, line: str, actor: AccountRef | None = None, channel: ChannelRef | None = None
) -> None:
    request = Request(
        f"{actor} {number} {line}",
        actor or AccountRef("slack", _TEAM, f"U{number}"),
        channel or ChannelRef("slack", _TEAM, _CHANNEL),
        RequestSource.LINE,
        line=line,
        platform_info=PlatformInfo(name="Amina" if actor else f"voter{number}"),
    )
    reply = await app.engine.handle(request)
    assert isinstance(reply, Reply), (line, reply)
    assert reply.is_successful, (line, reply)


# Server and voters


@frozen
class ServerProcess:
    """A running Convenor process, with the URL of its fake Slack API and the port of its IMAP server."""

    port: int
    pid: int
    slack_url: str
    imap_port: int

    @property
    def cpu_seconds(self) -> float:
        """The CPU time that the process has used in all threads."""
        return get_cpu_seconds(self.pid)

    @property
    def peak_megabytes(self) -> int:
        """The most memory that the process has had resident."""
        return int(re.findall(r"VmHWM:\s*(\d+)", Path(f"/proc/{self.pid}/status").read_text("ascii"))[0]) // 1024


@asynccontextmanager
async def run_server(directory: Path) -> AsyncIterator[ServerProcess]:
    port, imap_port = get_free_port(), get_free_port()
    late_receipts: list[str] = []

    async def receive_late_receipt(request: web.Request) -> web.Response:
        late_receipts.append(await request.text())
        return web.Response(text="ok")

    platforms = web.Application()
    platforms.router.add_post("/receipt", receive_late_receipt)
    platforms.router.add_route("*", "/{path:.*}", _handle_slack_api)
    runner = web.AppRunner(platforms, access_log=None)
    await runner.setup()
    await web.TCPSite(runner, "127.0.0.1", 0).start()
    url = f"http://127.0.0.1:{runner.addresses[0][1]}"
    env = make_environment(
        directory,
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
        CONVENOR_IMAP_URL=f"imap://bot:secret@127.0.0.1:{imap_port}",
    )
    with (directory / "log").open("wb") as log:
        args = f"--host 127.0.0.1 --port {imap_port} --no-tls --no-service managesieve dict --demo-user bot"
        program = Path(sys.executable).with_name("pymap")
        imap_server = await asyncio.create_subprocess_exec(
            "nice", program, *args.split(), "--demo-password", "secret", stderr=log
        )
        await _wait_for_port(imap_port)
        process = start_program(["run"], directory, env, out=log, err=log)
        try:
            yield ServerProcess(port, process.pid, url, imap_port)
        finally:
            for child in (process, imap_server):
                child.terminate()
                await child.wait()
            await runner.cleanup()
    for receipt in late_receipts:
        assert re.search(VOTE_RECEIPT, receipt), receipt


@asynccontextmanager
async def run_caddy(directory: Path, server: ServerProcess) -> AsyncIterator[ServerProcess]:
    """Run Caddy with the shipped configuration, without TLS, and yield the server with Caddy's port."""
    port = get_free_port()
    shipped = (ROOT / "deploy" / "Caddyfile").read_text("utf-8")
    (directory / "Caddyfile").write_text(shipped.replace("\n{\n", "\n{\nadmin off\ndefault_bind 127.0.0.1\n"))
    env = {
        "PATH": os.environ["PATH"],
        "HOME": str(directory),
        "CONVENOR_WEB_URL": f"http://127.0.0.1:{port}",
        "UPSTREAMS": f"127.0.0.1:{server.port}",
    }
    await _wait_for_port(server.port)
    caddy = await asyncio.create_subprocess_exec(
        "caddy", "run", cwd=directory, env=env, stderr=asyncio.subprocess.DEVNULL
    )
    try:
        yield replace(server, port=port)
    finally:
        caddy.kill()
        await caddy.wait()


async def _wait_for_port(port: int) -> None:
    async with asyncio.timeout(60):
        while True:
            with suppress(OSError):
                (await asyncio.open_connection("127.0.0.1", port))[1].close()
                return
            await asyncio.sleep(0.1)


async def _handle_slack_api(request: web.Request) -> web.Response:
    """Return one response that satisfies every Slack API method used here."""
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
            "view": {"id": "V1"},
        }
    )


class Voters:
    """Members who take turns to vote in Slack. The coordinator is excluded, being the attacker."""

    def __init__(self, program: ServerProcess, session: ClientSession) -> None:
        self._program, self._session, self._numbers = program, session, count()
        self._url = f"http://127.0.0.1:{program.port}/slack/events"

    async def wait_until_ready(self) -> None:
        async with asyncio.timeout(60):
            while True:
                with suppress(ClientError):
                    async with self._session.post(self._url) as response:
                        if response.status == 401:
                            return
                await asyncio.sleep(0.1)

    async def vote(self) -> VoteTiming:
        """Cast one vote, and time it until it is acknowledged or Slack's timeout expires."""
        number = next(self._numbers)
        turn, voter = divmod(number, MEMBERS - 1)
        choice = "yes" if turn // POLLS % 2 else "no"  # A repeated vote would write nothing.
        body = urlencode(
            {
                "command": "/wg",
                "text": f"vote P-{turn % POLLS + 1} {choice}",
                "team_id": _TEAM,
                "user_id": f"U{voter + 1}",
                "user_name": "ana",
                "channel_id": _CHANNEL,
                "response_url": f"{self._program.slack_url}/receipt",
                "trigger_id": f"{number}",
            }
        ).encode()
        headers = {
            "Content-Type": _FORM,
            "X-Forwarded-For": _SLACK_ADDRESS,
            **make_signature_headers(body, secret=_SECRET),
        }
        start, cpu_before = time.perf_counter(), self._program.cpu_seconds
        with suppress(ClientError, TimeoutError):
            async with (
                asyncio.timeout(SLACK_TIMEOUT_SECONDS),
                self._session.post(self._url, data=body, headers=headers) as response,
            ):
                text = await response.text()
                assert response.status == 200, (response.status, text)
                assert not text or re.search(VOTE_RECEIPT, text), text
                return VoteTiming(time.perf_counter() - start, self._program.cpu_seconds - cpu_before)
        return VoteTiming(SLACK_TIMEOUT_SECONDS, self._program.cpu_seconds - cpu_before)

    async def wait_until_idle(self) -> None:
        """Wait until the server has worked off the last attack."""
        async with asyncio.timeout(300):
            while (await self.vote()).cpu_seconds > IDLE_CPU_SECONDS:
                pass

    async def vote_for(self, seconds: float) -> list[VoteTiming]:
        """Vote at a fixed rate for the given time, without waiting for earlier votes to finish."""
        votes, start = [], time.perf_counter()
        for number in range(int(seconds * VOTES_PER_SECOND)):
            await asyncio.sleep(max(start + number / VOTES_PER_SECOND - time.perf_counter(), 0))
            votes.append(asyncio.create_task(self.vote()))
        return await asyncio.gather(*votes)


async def measure_attacks(
    directory: Path, names: list[str], *, is_direct: bool
) -> AsyncIterator[tuple[str, AttackResult]]:
    """Yield the vote timings without an attack, then during each named attack."""
    session = LinkSigner(_KEY, "", SystemClock()).sign(SessionClaims(_MEMBER.user))
    async with (
        run_server(directory) as server,
        nullcontext(server) if is_direct else run_caddy(directory, server) as program,
        ClientSession() as http,
    ):
        voters = Voters(program, http)
        await voters.wait_until_ready()
        await voters.vote_for(MEMBERS / VOTES_PER_SECOND)  # Warm-up: every member votes once.
        yield "nobody", AttackResult(await voters.vote_for(SECONDS), {}, program.peak_megabytes)
        for name in names:
            args = (
                str(SECONDS + 1),
                str(program.port),
                session,
                _SECRET,
                program.slack_url,
                str(program.imap_port),
            )
            attacker = await asyncio.create_subprocess_exec(
                "nice",
                sys.executable,
                "-m",
                "benchmarks.attacks",
                name,
                *args,
                stdout=asyncio.subprocess.PIPE,
            )
            assert attacker.stdout is not None
            assert await attacker.stdout.readline() == b"ready\n"
            await asyncio.sleep(0.5)
            votes = await voters.vote_for(SECONDS)
            yield name, AttackResult(votes, json.loads(await attacker.stdout.readline()), program.peak_megabytes)
            await attacker.wait()
            await voters.wait_until_idle()
            await asyncio.to_thread(_empty_mailbox, program.imap_port)


def _empty_mailbox(port: int) -> None:
    """Delete all emails, so that one attack does not affect the next."""
    with open_mailbox(f"imap://bot:secret@127.0.0.1:{port}") as mailbox:
        mailbox.delete(mailbox.uids())


async def _list_missed_aims(names: list[str], *, is_direct: bool) -> list[str]:
    """Print the timings under each attack, and list those under which a vote was slower than the aim."""
    missed = []
    with temporary_folder() as directory:
        await prepare_database(directory)
        print("ms for a vote:     median  slowest  CPU med  CPU max  peak MB", flush=True)
        async for name, result in measure_attacks(directory, names, is_direct=is_direct):
            print(f"{name:16} {result}", flush=True)
            if max(vote.wall_seconds for vote in result.votes) > AIM_SECONDS:
                missed.append(name)
    return missed


def main(arguments: list[str]) -> int:
    """Print the results table, and return 1 if any vote missed its aim."""
    names = [name for name in arguments if name != "--direct"]
    missed = asyncio.run(_list_missed_aims(names or list(ATTACKS), is_direct="--direct" in arguments))
    if missed:
        print(f"A vote took more than {AIM_SECONDS * 1000:.0f} ms under: {', '.join(missed)}.", file=sys.stderr)
    return 1 if missed else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
