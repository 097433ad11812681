"""A group grows out of SQLite, and continues on two instances that are killed in turn.

The group has played a year on SQLite. It is copied to PostgreSQL, where two instances behind PgBouncer serve it
on the fake Slack and Discord. As a load balancer would, the test sends a request that got no reply again, to the
other instance. Each request must take effect exactly once.
"""

import asyncio
import json
import re
from collections import Counter
from collections.abc import Callable, Coroutine, Sequence
from contextlib import AsyncExitStack, closing, suppress
from datetime import timedelta
from http import HTTPStatus
from itertools import count, cycle
from pathlib import Path
from typing import Any

from aiohttp import ClientError, ClientSession
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from sqlmodel import Session, col, select

from adapters.console.simulation import MAIN_CHANNEL, make_console_account, make_console_channel
from benchmarks.measure import FaultCounts
from bot.addresses import AccountRef, ChannelRef
from bot.system import SystemClock
from storage.account import linking
from storage.action_items.tables import ActionItem
from storage.audit_tables import AuditEntry
from storage.db.database import Database
from storage.engine.outbox import OutboxEntry, OutboxState
from storage.groups import groups
from storage.groups.tables import GroupChannel
from storage.members import people
from storage.polls.polls import Poll
from storage.services.store import Store
from storage.session import UnitOfWork
from tests.adapters.discord import payloads
from tests.adapters.discord.fake_server import FakeDiscord
from tests.adapters.discord.users import DiscordUser, get_text
from tests.adapters.slack.fake_server import BOT_TOKEN, TEAM, FakeSlack
from tests.adapters.slack.users import (
    CHANNEL,
    SIGNING_SECRET,
    SlackUser,
    add_slack_user,
    encode_body,
    make_http_transport,
    make_signature_headers,
)
from tests.support.database.pgbouncer import start_pgbouncer
from tests.support.processes.instance import Instance, run_instance
from tests.support.processes.program import ROOT, run_convenor_process

YEAR_SCRIPT = ROOT / "tests" / "data" / "published-rules" / "working-group-year.play"
SLACK_MEMBERS, DISCORD_MEMBERS = ("ana", "ben", "chloe"), ("ana", "diego", "esra")
"""Ana, the coordinator, opens polls in Slack and adds action items on Discord. The others keep changing their votes."""
CHANNELS = ChannelRef("slack", TEAM, CHANNEL), ChannelRef("discord", payloads.GUILD_ID, payloads.CHANNEL_ID)
POLL = "P-4"
"""The first poll after the three of the script."""
_POLL_CARD = re.compile(r"\A[^\n]*(Question \d+ of the test)")
REPLIES_BETWEEN_KILLS = 30
REPLY_TIMEOUT_SECONDS = 120
DELIVERY_TIMEOUT_SECONDS = 240
"""The time for the cards to catch up. A killed instance's messages wait for their lease to expire."""


async def simulate_failover(postgres_url: str, folder: Path, kills: int) -> FaultCounts:
    """Kill the two instances `kills` times in all. `postgres_url` names an empty database."""
    async with AsyncExitStack() as stack:
        pooled_url = stack.enter_context(start_pgbouncer(postgres_url)).url
        slack, discord = FakeSlack(), FakeDiscord(validates=False)
        for server in (slack, discord):
            await server.start()
            stack.push_async_callback(server.stop)
        balancer = LoadBalancer(slack, discord, await stack.enter_async_context(ClientSession()))
        await _play_year_and_copy(folder, pooled_url, balancer.accounts)
        for name in ("first", "second"):
            settings = {**balancer.settings, "CONVENOR_DATABASE_URL": pooled_url}
            balancer.instances.append(await stack.enter_async_context(run_instance(folder / name, settings)))

        ana = balancer.users[0]
        assert "RDAP" in await balancer.send(ana, "glossary list"), "the group's history is there"
        reply = await balancer.send(ana, 'poll open "Continue the work?" method:vote')
        assert "posted in" in reply.lower(), reply
        expected = await _kill_under_load(balancer, kills)
        await balancer.send(ana, f"poll cancel {POLL} confirmed:yes")
        await _wait_for_deliveries(postgres_url)
        for instance in balancer.instances:
            assert "Traceback" not in instance.read_log(), instance.read_log()
    assert slack.violations == []
    checked = await run_convenor_process("check", folder=folder, CONVENOR_DATABASE_URL=postgres_url)
    assert "in 2 groups verified" in checked.stdout, checked

    actual = _count_stored_effects(postgres_url)
    posts = {
        "Slack": [message.block_text for message in slack.messages if message.is_channel_post],
        "Discord": [get_text(message) for message in discord.messages.values()],
    }
    for platform, texts in posts.items():
        for text in texts:
            if (card := _POLL_CARD.search(text)) and "may be a duplicate" not in text:
                actual[f"{platform}: {card[1]}"] += 1
    return FaultCounts(expected.total(), (expected - actual).total(), (actual - expected).total())


async def _play_year_and_copy(folder: Path, target_url: str, accounts: Sequence[tuple[str, AccountRef]]) -> None:
    """Play the year so that it ends in the past, move the group to the platforms, and copy the database."""
    url, now = f"sqlite:///{folder}/year.db", SystemClock().now()
    start = f"{now - timedelta(days=400):%Y-%m-%dT09:00Z}"
    options = ("--start", start, "--database", url, "--all-modules")
    played = await run_convenor_process("play", YEAR_SCRIPT, *options, folder=folder)
    assert (played.returncode, played.stderr) == (0, "")

    def add_platforms(tx: UnitOfWork) -> None:
        for name, account in accounts:
            person_id = tx.get_or_create_person(make_console_account(name), name, now)
            people.add_account(tx, person_id, account)
            linking.set_preferred_account(tx, person_id, account)
        console = tx.get_one(GroupChannel, str(make_console_channel("ana", MAIN_CHANNEL)))
        for channel in CHANNELS:
            groups.add_channel(tx, console.group_id, channel, now)
        # No instance serves the console, so replies would wait in vain for its cards.
        groups.remove_channel(tx, console.group_id, console.address)

    with closing(Store(Database(url))) as store:
        await store.write(add_platforms)
    copied = await run_convenor_process("copy-database", url, target_url, folder=folder)
    assert copied.returncode == 0, copied.stderr


async def _kill_under_load(balancer: LoadBalancer, kills: int) -> Counter[str]:
    """Return how often each effect must have occurred: votes, action items, polls and their cards."""
    expected: Counter[str] = Counter()
    is_finished, replies, numbers = False, asyncio.Semaphore(0), count(1)

    async def keep_working(user: SlackUser | DiscordUser) -> None:
        choices = cycle(("yes", "no"))
        while not is_finished:
            if user.name == "ana":
                effect = f"Task {next(numbers)} of the test"
                reply = await balancer.send(user, f'action add "{effect}"')
                assert effect in reply, reply
            else:
                effect = "ballot.cast"
                reply = await balancer.send(user, f"vote {POLL} {next(choices)}")
                assert "You voted" in reply or "has been changed" in reply, reply
            expected[effect] += 1
            replies.release()

    async def open_poll(number: int) -> None:
        question = f"Question {number} of the test"
        reply = await balancer.send(balancer.users[0], f'poll open "{question}" allow_duplicate:yes')
        # The cards are late if the instance that was sending them has been killed.
        assert "posted in" in reply.lower() or "Not yet posted:" in reply, reply
        expected.update((question, f"Slack: {question}", f"Discord: {question}"))

    async with asyncio.TaskGroup() as workers:
        # An account's concurrent commands are throttled, so the one that opens polls sends nothing else.
        for user in balancer.users[1:]:
            workers.create_task(keep_working(user))
        for number, instance in zip(range(kills), cycle(balancer.instances), strict=False):
            replies = asyncio.Semaphore(0)
            lead = number % 10  # The kills fall at different moments in the delivery of the poll's cards.
            for _ in range(REPLIES_BETWEEN_KILLS - lead):
                await replies.acquire()
            opening = workers.create_task(open_poll(number))
            for _ in range(lead):
                await replies.acquire()
            await instance.kill()
            instance.start()
            await instance.wait_until_ready()
            await opening  # Otherwise its repetition could be killed too, again and again.
        is_finished = True
    return expected


class LoadBalancer:
    """The sender of both platforms' requests, over HTTP, to the instances in turn."""

    def __init__(self, slack: FakeSlack, discord: FakeDiscord, http: ClientSession) -> None:
        self._slack, self._discord, self._http = slack, discord, http
        self._key = Ed25519PrivateKey.generate()
        self._turns = count()
        self.instances: list[Instance] = []
        self.users: list[SlackUser | DiscordUser] = []
        self.accounts: list[tuple[str, AccountRef]] = []
        for name in SLACK_MEMBERS:
            self.users.append(slack_user := add_slack_user(slack, make_http_transport(""), name))
            self.accounts.append((name, AccountRef("slack", TEAM, slack_user.id)))
        for number, name in enumerate(DISCORD_MEMBERS):
            self.users.append(user := DiscordUser(discord, name, f"70000000000000000{number}"))
            discord.users[user.user_id] = user.user_payload
            self.accounts.append((name, AccountRef("discord", "", user.user_id)))
        self.settings = {
            "SLACK_BOT_TOKEN": BOT_TOKEN,
            "SLACK_SIGNING_SECRET": SIGNING_SECRET,
            "CONVENOR_SLACK_API_URL": f"{slack.address}/api",
            "DISCORD_TOKEN": discord.token,
            "DISCORD_PUBLIC_KEY": self._key.public_key().public_bytes_raw().hex(),
            "CONVENOR_DISCORD_API_URL": discord.base_url,
        }

    async def send(self, user: SlackUser | DiscordUser, line: str) -> str:
        """Send a command, again whenever its instance dies before it replies, and return the reply."""
        ask = self._prepare_slack(user, line) if isinstance(user, SlackUser) else self._prepare_discord(user, line)
        async with asyncio.timeout(REPLY_TIMEOUT_SECONDS):
            while True:
                instance = self.instances[next(self._turns) % len(self.instances)]
                process, reply = instance.process, asyncio.create_task(ask(instance.url))
                try:
                    while not reply.done() and process.returncode is None:
                        await asyncio.wait({reply}, timeout=0.05)
                finally:
                    reply.cancel()
                    await asyncio.gather(reply, return_exceptions=True)
                if not reply.cancelled():
                    with suppress(ClientError):  # The instance has died, or is still starting.
                        return reply.result()

    async def _post(self, url: str, body: bytes, headers: dict[str, str]) -> str:
        """Return the response's text. Status 503 raises a `ClientError`, and other errors fail the test."""
        async with self._http.post(url, data=body, headers=headers) as response:
            assert response.ok or response.status == HTTPStatus.SERVICE_UNAVAILABLE, response
            response.raise_for_status()
            return await response.text()

    def _prepare_slack(self, user: SlackUser, line: str) -> Callable[[str], Coroutine[Any, Any, str]]:
        payload = user.make_command_payload(line)
        request_id = self._slack.get_request_id(payload)

        def list_replies() -> list[str]:
            return [message.block_text for message in self._slack.messages if message.request_id == request_id]

        async def ask(url: str) -> str:
            body, content_type = encode_body("slash_commands", payload)
            headers = {"Content-Type": content_type, **make_signature_headers(body)}
            if acknowledgement := await self._post(f"{url}/slack/events", body, headers):
                await self._slack.record_ack_reply(payload, json.loads(acknowledgement))
            return str((await self._slack.wait_until(list_replies, line))[0])

        return ask

    def _prepare_discord(self, user: DiscordUser, line: str) -> Callable[[str], Coroutine[Any, Any, str]]:
        payload = payloads.make_interaction(
            2, payloads.make_command_data("convenor", {"command": line}), user.user_payload
        )
        body = json.dumps(payload).encode()

        async def ask(url: str) -> str:
            callback = asyncio.get_running_loop().create_future()
            self._discord.interaction_responses[payload["id"]] = callback
            timestamp = str(int(SystemClock().now().timestamp()))
            signature = self._key.sign(timestamp.encode() + body).hex()
            headers = {"X-Signature-Ed25519": signature, "X-Signature-Timestamp": timestamp}
            await self._post(f"{url}/discord/interactions", body, headers)
            return (await user.wait_for_response(payload, await asyncio.shield(callback))).text

        return ask


async def _wait_for_deliveries(url: str) -> None:
    """Wait until no message for Slack or Discord is due or being sent."""
    engine = Database(url).engine
    unsent = select(OutboxEntry).where(
        col(OutboxEntry.platform).in_(("slack", "discord")),
        col(OutboxEntry.state).in_((OutboxState.PENDING, OutboxState.SENDING)),
        OutboxEntry.not_before < SystemClock().now() + timedelta(seconds=DELIVERY_TIMEOUT_SECONDS),
    )
    async with asyncio.timeout(DELIVERY_TIMEOUT_SECONDS):
        while True:
            with Session(engine) as session:
                if session.exec(unsent).first() is None:
                    break
            await asyncio.sleep(0.5)
    engine.dispose()


def _count_stored_effects(url: str) -> Counter[str]:
    engine = Database(url).engine
    with Session(engine) as session:
        texts = [*session.exec(select(Poll.question)), *session.exec(select(ActionItem.text))]
        votes = session.exec(
            select(AuditEntry.kind).where(AuditEntry.kind == "ballot.cast", AuditEntry.subject == POLL)
        ).all()
    engine.dispose()
    return Counter([*(text for text in texts if text.endswith(" of the test")), *votes])
