"""The part of `convenor check --live` that proves that a click and a form reach Convenor."""

import asyncio
import sys
from collections.abc import Awaitable, Callable
from contextlib import AsyncExitStack
from tempfile import TemporaryDirectory
from typing import Final, NoReturn, override

from adapters.web.http.server import HttpServer
from bot.app.bootstrap import build_app
from bot.app.http import HttpPlatform, create_http_app
from bot.blocks import Button
from bot.contracts.interactions import Request
from bot.engine.dispatcher import Engine
from bot.engine.live_check import LIVE_CHECK_DRAFT_PREFIX
from bot.engine.platform import Platform, PlatformServices, PlatformSettingsError
from bot.errors import CommandError, ErrorCode, GatewayError
from bot.framework.buttons import make_edit_draft_button
from bot.i18n import Text, verbatim_text
from bot.settings import Settings
from bot.system import SystemClock, generate_key
from storage.db.database import Database
from storage.services import health
from storage.services.database_vault import DatabaseVault
from storage.session import UnitOfWork

_CONNECT_TIMEOUT_SECONDS: Final = 40
_POLL_INTERVAL_SECONDS: Final = 0.5
_INSTRUCTIONS: Final = (
    "In the channel, select “Open the test form”, and submit it within two minutes.\n"
    "The button should begin with a picture of a slice of pizza. If it shows “:pizza:” or no picture, emoji in"
    " polls' options will look wrong too, so please say so in a bug report."
)


class _CheckOnlyEngine(Engine[UnitOfWork]):
    """An engine that answers only the test button, because it does not have the groups' data."""

    @override
    async def _parse_request(self, request: Request) -> NoReturn:
        """Refuse every command."""
        text = Text("Convenor is being tested. Nothing was changed. Please try again in a few minutes.")
        raise CommandError(text, ErrorCode.BUSY)


async def wait_for_round_trip(
    settings: Settings,
    database: Database,
    platform: Platform[UnitOfWork],
    show_button: Callable[[Button], Awaitable[object]],
) -> None:
    """Show the test button, and wait until its form has been submitted.

    A running server answers it, because a second connection would take some of the members' requests.

    Raises:
        GatewayError: The button cannot be shown, or no server runs and this process cannot connect.
    """
    key = LIVE_CHECK_DRAFT_PREFIX + generate_key()
    async with AsyncExitStack() as stack:
        if not health.is_in_use(database, SystemClock().now()):
            try:
                database = await _connect(settings, platform, stack)
            except (PlatformSettingsError, TimeoutError) as error:
                raise GatewayError(str(error) or "no connection was opened") from error
        await show_button(make_edit_draft_button(verbatim_text("🍕 Open the test form"), key))
        print(_INSTRUCTIONS, file=sys.stderr)
        while not health.has_draft(database, key):  # noqa: ASYNC110 - another process writes it
            await asyncio.sleep(_POLL_INTERVAL_SECONDS)


async def _connect(settings: Settings, platform: Platform[UnitOfWork], stack: AsyncExitStack) -> Database:
    """Serve a platform until `stack` closes, and return the temporary database that it uses."""
    folder = stack.enter_context(TemporaryDirectory(prefix="convenor-"))
    app = build_app(f"sqlite:///{folder}/check.db", {}, is_durable=False)
    stack.push_async_callback(app.close)
    ready = asyncio.Event()
    services = PlatformServices(
        engine=_CheckOnlyEngine(app.engine.registry, app.store, app.clock, generate_key),
        vault=DatabaseVault(app.store, None),  # Without a key, no workspace can be installed here and then lost.
        clock=app.clock,
        report_ready=lambda name: ready.set(),
    )
    if isinstance(platform, HttpPlatform) and (router := platform.create_router(services)).routes:
        server = HttpServer(create_http_app([router]), settings.web_host, settings.web_port)
        server.start()
        stack.push_async_callback(server.stop)
    task = asyncio.create_task(platform.run(services))
    stack.push_async_callback(lambda: asyncio.gather(task, return_exceptions=True))
    stack.callback(task.cancel)
    await asyncio.wait_for(ready.wait(), _CONNECT_TIMEOUT_SECONDS)
    return app.database
