"""Command parsing speed, against discord.py's dispatch of the same line with as many commands registered."""

from __future__ import annotations

import asyncio
from collections.abc import Iterator
from types import SimpleNamespace
from typing import Any

from adapters.console.simulation import make_console_account, make_console_channel
from benchmarks.measure import ROUNDS, Measurement, Throughput, compare_throughput
from bot.contracts.interactions import Request, RequestSource
from bot.engine.dispatcher import Engine
from bot.framework.registry import Registry
from bot.system import SystemClock, generate_key
from commands import FEATURES

LINE = '/poll vote P-12 yes reason:"because it is a good idea"'
CALLS = 3000


def run_benchmark() -> Iterator[Measurement]:
    engine: Engine[Any] = Engine(Registry(FEATURES), None, SystemClock(), generate_key)  # type: ignore[arg-type]
    request = Request(
        id="1",
        actor=make_console_account("ana"),
        channel=make_console_channel("ana", "#main"),
        source=RequestSource.LINE,
        line=LINE,
    )
    actual, baseline = Throughput(), Throughput()
    for _ in range(ROUNDS):
        with actual.measure(CALLS):
            for _ in range(CALLS):
                engine.parser.parse(request)
        asyncio.run(_measure_discord_py(len(engine.signatures), baseline))
    yield from compare_throughput("dispatch.prepare", "lines/s", actual, baseline)


async def _measure_discord_py(count: int, throughput: Throughput) -> None:
    """Measure discord.py's prefix matching, command lookup, argument conversion and an empty callback."""
    import discord
    from discord.ext import commands

    bot = commands.Bot("/", intents=discord.Intents.none())

    async def vote(ctx: Any, poll: str, choice: str, *, reason: str) -> None: ...

    bot._connection.user = SimpleNamespace(id=2)  # type: ignore[assignment]
    poll: Any = commands.Group(_do_nothing, name="poll")
    poll.add_command(commands.Command(vote, name="vote"))
    bot.add_command(poll)
    for number in range(count - 1):
        bot.add_command(commands.Command(_do_nothing, name=f"other{number}"))
    message: Any = SimpleNamespace(
        content=LINE,
        author=SimpleNamespace(bot=False, id=1),
        guild=None,
        channel=SimpleNamespace(id=1),
        attachments=[],
        _state=bot._connection,
    )
    with throughput.measure(CALLS):
        for _ in range(CALLS):
            context = await bot.get_context(message)
            await bot.invoke(context)
    await bot.close()


async def _do_nothing(ctx: Any) -> None: ...
