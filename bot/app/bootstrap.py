"""Assembly of the engine, the features, the store and the platforms."""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from datetime import timedelta
from functools import partial
from itertools import count
from pathlib import Path
from typing import TYPE_CHECKING

from bot.addresses import WEBHOOK_PLATFORM
from bot.app.monitoring import Monitor
from bot.app.plugins import all_features, load_capabilities, outside_platforms
from bot.engine.dispatcher import Engine
from bot.engine.platform import Platform, Services, SettingsError
from bot.framework import delivery_status
from bot.framework.messages import CARD_EDIT_INTERVAL
from bot.framework.registry import Registry
from bot.framework.signature import CommandSignature, get_signature
from bot.jobs.outbox_dispatcher import OutboxDispatcher
from bot.jobs.scheduler import Scheduler
from bot.ports import Clock, Gateway, UnavailableError, WebLinks
from bot.settings import Settings
from bot.system import SystemClock, generate_key
from commands import FEATURES
from storage.account import retention
from storage.db import restore_check
from storage.db.database import Database
from storage.db.store import Store
from storage.engine.job_queue import StoredJobs
from storage.engine.vault import StoredVault
from storage.session import UnitOfWork

if TYPE_CHECKING:
    from adapters.email.platform import EmailPlatform
    from adapters.web.platform import WebPlatform


@dataclass(slots=True)
class App:
    """The assembled application, without its platforms."""

    database: Database
    store: Store
    engine: Engine[UnitOfWork]
    scheduler: Scheduler[UnitOfWork]
    jobs: StoredJobs
    clock: Clock

    async def start(self) -> None:
        """Recover the work that a previous process left unfinished, and schedule the retention sweep."""
        await self.jobs.recover_at_startup(self.clock.now())
        if self.engine.registry.forgets_after is not None:
            await self.store.write(lambda tx: retention.plan_sweep(tx, self.clock.now()))

    async def serve(self) -> None:
        """Start the application and its scheduler."""
        await self.start()
        self.store.on_promise = self.scheduler.wake
        self.store.listen()
        self.engine.patience = delivery_status.PATIENCE
        await self.scheduler.start()

    async def ready(self) -> str:
        """Return why the database is unavailable, or "" if it can be read."""
        try:
            await self.store.read(lambda tx: None)
        except UnavailableError as error:
            return str(error)
        return ""

    async def right_time(self) -> str:
        """Return a warning if the system clock has jumped, or "" if it has not."""
        return f"The clock leapt by {leap}. Set it right." if (leap := self.clock.leap) else ""

    async def delivers(self) -> str:
        """Describe the platforms that are not accepting messages, or return "" if all are."""
        outages = await self.store.read(lambda tx: tx.outages())
        return " ".join(
            f"{outage.platform} takes no messages since {outage.since:%H:%M} UTC: {outage.why}."
            for outage in outages
        )

    async def close(self) -> None:
        """Finish the work in progress and close the database."""
        await self.scheduler.stop()
        self.store.close()
        self.database.release()


def build(
    url: str,
    gateways: Mapping[str, Gateway],
    *,
    clock: Clock | None = None,
    key: Callable[[], str] = generate_key,
    card_rest: timedelta = CARD_EDIT_INTERVAL,
    web: WebLinks | None = None,
    restores: bool = False,
    has_budgets: bool = True,
    forgets_after: timedelta | None = None,
) -> App:
    """Open the database, create its tables if it is empty, and assemble the application.

    Args:
        url: The database URL.
        gateways: The gateway for each platform name.
        clock: The time source. None uses the system clock.
        key: The generator of entity keys.
        card_edit_interval: The minimum time between two edits of a card.
        web: The builder of links to web pages, or None if there are no pages.
        allow_backup: Whether the database may be a backup that has not been restored yet.
        has_quotas: Whether the limits on how often people can act are enforced.
        retention_period: How long personal data is kept, or None for no limit.

    Raises:
        StorageError: The database is unavailable, in use, or a backup.
    """
    clock, features = clock or SystemClock(), all_features()
    database = Database(url)
    database.take()
    try:
        database.prepare()
        if features != FEATURES:
            database.add_outside_tables()
        if not restores:
            restore_check.refuse(database)
        store = Store(database, load_capabilities())
    except BaseException:
        database.release()
        raise
    registry = Registry(features, web, has_budgets=has_budgets, forgets_after=forgets_after)
    engine = Engine(registry, store, clock, key)
    jobs = StoredJobs(store)
    dispatcher = OutboxDispatcher(registry, store, jobs, gateways, clock, card_rest)
    scheduler = Scheduler(engine, dispatcher, jobs, clock)
    return App(database, store, engine, scheduler, jobs, clock)


# Platforms


def platforms(settings: Settings, clock: Clock) -> tuple[Platform[UnitOfWork], ...]:
    """Build the configured chat platforms and those of plugins. Other adapters are not imported.

    Raises:
        SettingsError: A platform is misconfigured, or a plugin cannot be loaded.
    """
    built_in: list[Platform[UnitOfWork]] = []
    if "Slack" in settings.platforms:
        from adapters.slack.platform import SlackPlatform

        built_in.append(SlackPlatform(settings, commands(), clock))
    if "Discord" in settings.platforms:
        from adapters.discord.platform import DiscordPlatform

        built_in.append(DiscordPlatform(settings, commands(), clock))
    return (*built_in, *outside_platforms(settings, commands(), clock))


def make_web_and_email(
    settings: Settings, clock: Clock
) -> tuple[WebPlatform[UnitOfWork], EmailPlatform[UnitOfWork]]:
    """Build the web and email platforms, which share their signed links.

    Without a secret key in the settings, links are valid only until the process ends.
    """
    from adapters.common.links.public_url import PublicAddress
    from adapters.common.links.signing import LinkSigner
    from adapters.common.links.start import WhoStarts
    from adapters.email.platform import EmailPlatform
    from adapters.web.platform import WebPlatform

    links = LinkSigner(
        settings.secret_key.get_secret_value() if settings.secret_key else generate_key(),
        settings.web_url or f"http://{settings.web_host}:{settings.web_port}",
        clock,
        mails=settings.mails,
        keeps_secrets=settings.secret_key is not None,
        everybody_starts=settings.start == WhoStarts.EVERYBODY,
        webhook_networks=settings.webhook_networks or (),
    )
    address = PublicAddress(settings, links)
    email = EmailPlatform[UnitOfWork](settings, links, address, clock)
    return WebPlatform(settings, links, address, email.gateway), email


def manifest(name: str, settings: Settings, mode: str | None) -> str:
    """Render the manifest that registers the commands with Slack or Discord.

    Raises:
        SettingsError: The platform has no manifest, or a setting that it needs is missing.
    """
    if name == "slack":
        from adapters.slack.manifest import Mode
        from adapters.slack.manifest import manifest as slack_manifest

        return slack_manifest(commands(), settings, Mode(mode) if mode else None)
    if name == "discord":
        from adapters.discord.manifest import manifest as discord_manifest

        return discord_manifest(commands())
    raise SettingsError(f"There is no manifest for {name}. There are those for: slack, discord")


def commands() -> Mapping[str, CommandSignature]:
    """Return the signatures of all commands, including those of plugins, by path."""
    return {
        path: get_signature(handler.command) for path, handler in Registry(all_features()).commands.items()
    }


async def run(settings: Settings, url: str, say: Callable[[str], None], greet: Callable[[str], None]) -> None:
    """Serve all configured platforms until cancelled. If one is misconfigured, the others continue.

    Args:
        settings: The configuration.
        url: The database URL.
        warn: Reports a problem to the operator.
        greet: Tells the operator the address of the web pages.

    Raises:
        StorageError: The database cannot be opened.
        SettingsError: No platform is left running.
    """
    from adapters.web.http.server import Server, for_operators
    from adapters.webhooks.alerts import alert
    from adapters.webhooks.gateway import Webhooks

    for problem in settings.halves:
        say(problem)
    clock = SystemClock()
    chat_platforms = platforms(settings, clock)
    web, email = make_web_and_email(settings, clock)
    gateways = {platform.name: platform.gateway for platform in (*chat_platforms, email)}
    has_pages = bool(settings.web_url or settings.mails)
    app = build(
        url,
        {**gateways, WEBHOOK_PLATFORM: Webhooks(settings.webhook_networks or (), clock)},
        clock=clock,
        web=web.links if has_pages else None,
        forgets_after=settings.forget,
    )
    is_https = web.links.url.startswith("https://")
    server = Server(
        settings.web_host, settings.web_port, settings.trusted_proxy, is_https=is_https, is_starting=True
    )
    secret = settings.secret_key.get_secret_value() if settings.secret_key else None
    services = Services(
        engine=app.engine,
        vault=StoredVault(app.store, secret),
        clock=clock,
        serve=server.serve,
        report=server.ready.__setitem__,
    )
    web.links.vault = services.vault
    server.ready["database"] = app.ready
    server.ready["clock"] = app.right_time
    server.ready["messages"] = app.delivers
    address = settings.alert_url.get_secret_value() if settings.alert_url else ""
    monitor = Monitor(
        app.engine, clock, frozenset(gateways), partial(alert, address) if address else None, email.set_aside
    )
    token = settings.metrics_token.get_secret_value() if settings.metrics_token else ""
    server.serve("GET", "/metrics", for_operators(monitor.metrics, token))
    tasks: set[asyncio.Task[None]] = set()
    monitor_task: asyncio.Task[None] | None = None
    try:
        is_listening = await server.start()
        await app.serve()
        monitor_task = asyncio.create_task(monitor.run())
        chat_tasks = {
            asyncio.create_task(platform.run(services), name=platform.name) for platform in chat_platforms
        }
        web_task = asyncio.create_task(web.run(services), name=web.name)
        tasks = {*chat_tasks, web_task}
        # Every email links to a page, so emails stay in the outbox while the server is not listening.
        if is_listening:
            tasks.add(asyncio.create_task(email.run(services), name="email"))
        # The web platform adds its routes before it first waits, and callbacks run in the order of scheduling.
        asyncio.get_running_loop().call_soon(server.finish_starting)
        if greeting := await web.greeting(services):
            greet(greeting)
        # The web platform alone keeps the process running only if email is configured.
        essential = {*chat_tasks, web_task} if settings.smtp_url else chat_tasks
        await _until_none_is_left(essential, tasks, say)
    finally:
        if monitor_task is not None:
            monitor_task.cancel()
        # Finish outgoing messages first, then requests. Both need the database.
        await app.scheduler.stop()
        for task in tasks:
            task.cancel()
        await asyncio.gather(*tasks, return_exceptions=True)
        await server.stop()
        await app.close()


async def _until_none_is_left(
    needed: set[asyncio.Task[None]], running: set[asyncio.Task[None]], say: Callable[[str], None]
) -> None:
    remaining = needed
    while remaining:
        done, running = await asyncio.wait(running, return_when=asyncio.FIRST_COMPLETED)
        remaining = remaining & running
        for task in done:
            error = task.exception()
            if not isinstance(error, SettingsError) or not remaining:
                task.result()
            say(f"{task.get_name()}: {error}")


# The playground


def fresh(folder: Path) -> Callable[[Mapping[str, Gateway], Clock], App]:
    """Return a function that empties the folder and builds an application on a new database in it.

    Keys and draws are the same each time, so that the guided tour can name people.
    """

    def rebuild(gateways: Mapping[str, Gateway], clock: Clock) -> App:
        for file in folder.iterdir():
            file.unlink()
        keys, url = count(), f"sqlite:///{folder / 'play.db'}"
        return build(url, gateways, clock=clock, key=lambda: f"play{next(keys):018}", card_rest=timedelta(0))

    return rebuild


async def play_in_browser(folder: Path, port: int, opened: Callable[[str], None]) -> None:
    """Serve the playground on localhost until cancelled, and call `on_ready` with its URL.

    Raises:
        SettingsError: The server cannot listen on the port.
    """
    from adapters.web.http.server import Server
    from adapters.web.playground.routes import Playground

    now = SystemClock().now()
    monday = (now - timedelta(days=now.weekday())).replace(hour=10, minute=0, second=0, microsecond=0)
    address = f"http://127.0.0.1:{port}"
    server, playground = Server("127.0.0.1", port), Playground(fresh(folder), monday, address)
    await playground.open()
    try:
        await server.start()
        playground.serve(server.serve)
        opened(address)
        await asyncio.Event().wait()
    finally:
        await playground.close()
        await server.stop()
