"""The module that the fork server imports, so that its children start with the program loaded."""

import asyncio
import tempfile
from importlib import import_module

from bot.app.process import tune_garbage_collector

_PRELOADED_MODULES = (
    "bot.app.cli",
    "bot.app.check",
    "bot.app.export",
    "storage.services.health",
    "storage.services.migrate",
    "adapters.discord.platform",
    "adapters.slack.platform",
    "adapters.web.platform",
    "adapters.email.platform",
    "adapters.webhooks.gateway",
    "bot.app.demo",
    "bot.app.http",
    "uvicorn.protocols.http.h11_impl",
    "apscheduler.schedulers.asyncio",
    "alembic.command",
    "psycopg",
    "adapters.webhooks.alerts",
    "bot.rendering.icalendar",
    "apscheduler.executors.asyncio",
    "apscheduler.triggers.date",
    "apscheduler.triggers.interval",
    "getpass",
    "tests.support.processes.child",
    "tests.support.plugins.statement_cache",
)


def _preload_program() -> None:
    """Import the modules, and run the demo to fill the lazy caches of statements, patterns and texts."""
    for module in _PRELOADED_MODULES:
        import_module(module)
    from adapters.console import demo
    from bot.app.bootstrap import build_app
    from bot.app.check import check_translation_catalogs
    from bot.system import VirtualClock

    with tempfile.TemporaryDirectory() as folder:
        url = f"sqlite:///{folder}/demo.db"
        asyncio.run(
            demo.run_demo(
                lambda gateways, clock: build_app(url, gateways, clock=clock, all_modules=True),
                VirtualClock(demo.DEMO_START_TIME),
                lambda text: None,
                pauses=False,
                bold=False,
            )
        )
    check_translation_catalogs()


tune_garbage_collector()
_preload_program()
