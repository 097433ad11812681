"""The wait for an inbox on Discord's gateway, for one member and with 50 requests at once."""

import asyncio
import time
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import Any

from benchmarks.errors import check_log
from benchmarks.group_builder import temporary_folder
from benchmarks.measure import Measurement, repeat_calls, summarize_latencies
from tests.adapters.discord import payloads
from tests.adapters.discord.fake_server import FakeDiscord
from tests.support.processes.instance import START_TIMEOUT_SECONDS
from tests.support.processes.program import get_free_port, make_environment, start_program

CALLS, CONCURRENCY = 500, 50
MEMBER = payloads.make_user("700000000000000001", "ana")


def run_benchmark() -> Iterator[Measurement]:
    with temporary_folder() as folder:
        yield from asyncio.run(_measure_inboxes(folder))


async def _measure_inboxes(folder: Path) -> list[Measurement]:
    discord = FakeDiscord(validates=False)
    discord.response_timeout = None
    await discord.start()
    env = make_environment(
        folder,
        DISCORD_TOKEN=discord.token,
        CONVENOR_DISCORD_API_URL=discord.base_url,
        CONVENOR_DISCORD_GATEWAY_URL=f"ws://127.0.0.1:{discord.port}/gateway",
        CONVENOR_WEB_PORT=str(get_free_port()),
    )
    with (folder / "log").open("wb") as log:
        process = start_program(["run"], folder, env, out=log, err=log)
    try:
        await discord.wait_until(lambda: discord.identify_count > 0, START_TIMEOUT_SECONDS)
        await _time_command(discord, "convenor", expect="is ready", command="group create Small")
        await _time_command(discord, "join", expect="Welcome", stakeholder="government")
        one = await repeat_calls(lambda _: _time_command(discord, "inbox", expect="Small"), CALLS, 1)
        fifty = await repeat_calls(lambda _: _time_command(discord, "inbox", expect="Small"), CALLS, CONCURRENCY)
        check_log(folder)
    finally:
        with suppress(ProcessLookupError):
            process.terminate()
        await process.wait()
        await discord.stop()
    return [*summarize_latencies("discord.ack.one", one), *summarize_latencies("discord.ack.fifty", fifty)]


async def _time_command(discord: FakeDiscord, name: str, *, expect: str, **arguments: str) -> float:
    """Send a slash command, and return the seconds until it is answered. The reply must contain `expect`."""
    options: list[dict[str, Any]] = [{"type": 3, "name": key, "value": value} for key, value in arguments.items()]
    data = {"id": payloads.make_snowflake(), "name": name, "type": 1, "options": options}
    payload = payloads.make_interaction(2, data, MEMBER, administrator=True)
    start = time.perf_counter()
    response = await discord.send_interaction(payload, "")
    if response["type"] == 5:  # On a busy machine the bot defers its response.
        await discord.wait_until(lambda: bool(discord.followups.get(payload["token"])), None)
        response = discord.followups[payload["token"]][0]
    seconds = time.perf_counter() - start
    assert expect in str(response), (name, response)
    return seconds
