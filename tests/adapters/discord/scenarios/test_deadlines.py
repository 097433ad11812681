"""Tests of the deadlines for responding to an interaction, while another program holds the database."""

import asyncio
import sqlite3
from collections.abc import AsyncIterator, Iterator
from contextlib import asynccontextmanager, contextmanager
from dataclasses import dataclass
from typing import Any, override

import discord
import pytest
import simcord

from adapters.discord.dispatch import DEFER_RESPONSE_AFTER_SECONDS, InteractionDispatcher, RequestHandler
from bot.contracts.interactions import Request, Response
from tests.adapters.discord.fake_server import TIMEOUT_SECONDS
from tests.adapters.discord.simulation import open_simulation
from tests.adapters.discord.users import get_text

pytestmark = [pytest.mark.threads, pytest.mark.sqlite]


class WaitAwareDispatcher(InteractionDispatcher[Any]):
    """A dispatcher that declares execution to SimCord as an external wait while the database is locked."""

    env: simcord.Env
    is_database_locked = False

    def __init__(self, *args: Any) -> None:
        super().__init__(*args)
        self.done = asyncio.Event()

    @override
    async def _execute(
        self, interaction: discord.Interaction | None, request: Request, handler: RequestHandler
    ) -> tuple[Response, discord.ui.LayoutView]:
        work = super()._execute(interaction, request, handler)
        if not self.is_database_locked:
            return await work
        result: tuple[Response, discord.ui.LayoutView] = await self.env.external_wait(
            work, reason="another program holds the database"
        )
        self.done.set()
        return result


@dataclass(slots=True)
class SlowBot:
    env: simcord.Env
    dispatcher: WaitAwareDispatcher
    database_url: str

    @contextmanager
    def lock_database(self) -> Iterator[None]:
        """Hold the database's write lock from another connection."""
        other = sqlite3.connect(self.database_url.removeprefix("sqlite:///"), isolation_level=None)
        other.execute("BEGIN IMMEDIATE")
        self.dispatcher.is_database_locked = True
        # Timers longer than this many real seconds are left to the simulated clock.
        self.env.settle_timeout, before = 1.0, self.env.settle_timeout
        try:
            yield
        finally:
            self.env.settle_timeout = before
            self.dispatcher.is_database_locked = False
            other.execute("ROLLBACK")
            other.close()

    async def set_up_channel(self) -> tuple[Any, Any]:
        """Create a group, and return its channel and its founder."""
        guild = self.env.guild
        channel = guild.channels["tea"]
        permissions = discord.Permissions(manage_channels=True, pin_messages=True)
        founder_role = guild.create_role("starts", permissions=permissions)
        ana = guild.add_member(self.env.create_user("ana"), roles=[founder_role])
        assert "is ready" in get_ephemeral_text(await ana.slash(channel, "setup", name="Tea"))
        return channel, ana

    def list_error_types(self) -> list[type]:
        """List the types of the exceptions that commands raised, without discord.py's wrapper."""
        return [type(error.__cause__) for error in self.env.errors]

    async def wait_for_response(self) -> None:
        """Wait until the delayed request has finished and its response has been sent."""
        async with asyncio.timeout(TIMEOUT_SECONDS):
            await self.dispatcher.done.wait()
        await self.env.settle()


@asynccontextmanager
async def open_slow_bot(url: str, defer_after_seconds: float = DEFER_RESPONSE_AFTER_SECONDS) -> AsyncIterator[SlowBot]:
    async with open_simulation(url, WaitAwareDispatcher, defer_after_seconds) as simulation:
        assert isinstance(simulation.dispatcher, WaitAwareDispatcher)
        simulation.dispatcher.env = simulation.env
        yield SlowBot(simulation.env, simulation.dispatcher, url)


def get_ephemeral_text(result: Any) -> str:
    assert result.response is not None
    assert result.response.ephemeral
    return get_text({"components": result.response.components})


async def test_response_is_deferred_before_deadline(database_url: str) -> None:
    async with open_slow_bot(database_url) as simulation:
        channel, ana = await simulation.set_up_channel()
        with simulation.lock_database():
            joined = await ana.slash(channel, "join", stakeholder="government")
            await simulation.env.advance_time(DEFER_RESPONSE_AFTER_SECONDS - 0.1)
            assert not joined.acknowledged
            await simulation.env.advance_time(0.2)
            assert joined.deferred
            assert joined.ephemeral
            await simulation.env.advance_time(60)
        await simulation.wait_for_response()
        assert "Welcome to Tea." in get_ephemeral_text(joined)
        assert not joined.followups, "the deferred response is edited, without a follow-up"


@pytest.mark.parametrize(("defer_after_seconds", "in_time"), [(2.9, True), (3.0, False), (4.0, False)])
async def test_deferral_after_three_seconds_is_lost(
    database_url: str, defer_after_seconds: float, in_time: bool, caplog: pytest.LogCaptureFixture
) -> None:
    """The command is executed even if its response is lost."""
    async with open_slow_bot(database_url, defer_after_seconds) as simulation:
        channel, ana = await simulation.set_up_channel()
        with simulation.lock_database():
            joined = await ana.slash(channel, "join", stakeholder="government")
            await simulation.env.advance_time(5)
        await simulation.wait_for_response()
        assert joined.acknowledged is in_time
        assert ("answer lost" in caplog.text) is not in_time
        assert simulation.list_error_types() == ([] if in_time else [discord.NotFound])
        assert "**Government:** ana" in get_ephemeral_text(await ana.slash(channel, "member list"))


async def test_deferred_form_is_offered_as_button(database_url: str) -> None:
    async with open_slow_bot(database_url) as simulation:
        channel, ana = await simulation.set_up_channel()
        await ana.slash(channel, "join", stakeholder="government")
        with simulation.lock_database():
            asked = await ana.slash(channel, "convenor", command="poll open")
            await simulation.env.advance_time(10)
            assert asked.deferred
        await simulation.wait_for_response()
        assert "Please complete the form to continue" in get_ephemeral_text(asked)
        assert asked.response is not None
        form = await ana.click(asked.response, label="Open form")
        assert form.modal is not None
        values = {"question": "Shall we meet?", "closes": "in 1 week", "votes": ["usual"]}
        assert "This is a preview." in get_ephemeral_text(await ana.submit_modal(form, values))


async def test_response_is_lost_after_fifteen_minutes(database_url: str, caplog: pytest.LogCaptureFixture) -> None:
    async with open_slow_bot(database_url) as simulation:
        channel, ana = await simulation.set_up_channel()
        with simulation.lock_database():
            await ana.slash(channel, "join", stakeholder="government")
            await simulation.env.advance_time(15 * 60)
        await simulation.wait_for_response()
        assert "answer lost" in caplog.text
        assert simulation.list_error_types() == [discord.NotFound]
        assert "Traceback" not in caplog.text
        assert "**Government:** ana" in get_ephemeral_text(await ana.slash(channel, "member list"))
