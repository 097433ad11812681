"""The web platform on a loopback port, with an HTTP client and an SMTP server that records emails."""

from __future__ import annotations

import asyncio
import re
from collections.abc import AsyncIterator, Awaitable, Callable, Mapping
from contextlib import asynccontextmanager
from dataclasses import dataclass, field
from email import message_from_bytes
from email.message import EmailMessage
from email.policy import default
from html import unescape
from typing import Any, Protocol

from aiohttp import ClientSession, CookieJar, DummyCookieJar
from aiosmtpd.smtp import SMTP, Envelope

from adapters.email.platform import EmailPlatform
from adapters.web.http.server import Server
from adapters.web.platform import WebPlatform
from adapters.webhooks.gateway import Webhooks
from bot.app.bootstrap import build, make_web_and_email
from bot.engine.platform import Services
from bot.ports import Clock, Gateway
from bot.settings import Settings
from storage.engine.vault import StoredVault
from storage.session import UnitOfWork
from tests.support.harness import PATIENCE, App, World
from tests.support.program import free_port

SECRET = "a-secret-of-more-than-thirty-two-letters"
_FREE: list[tuple[int, int]] = []
"""The ports of closed sites. Reusing an address lets the next site restore a snapshot (see site_snapshot.py)."""
_FIELD = re.compile(r'<input type="hidden" name="([^"]+)" value="([^"]*)">')
_BUTTON = re.compile(r'<button[^>]*name="([^"]+)" value="([^"]*)"[^>]*>([^<]*)')
_IN_SENTENCE = re.compile(r'<button[^>]*form="opens".*?</button>')
_FORM = re.compile(r'<form[^>]*action="([^"]+)"[^>]*>(.*?)</form>', re.DOTALL)


@dataclass(slots=True)
class Letters:
    """An aiosmtpd handler that records the emails it receives."""

    interaction: list[EmailMessage] = field(default_factory=list)
    refused: set[str] = field(default_factory=set)
    away: bool = False
    port: int = 0
    mailboxes: dict[str, Callable[[bytes], Awaitable[None]]] = field(default_factory=dict)
    """Callbacks that take the emails for an address instead of `received`."""
    came: asyncio.Event = field(default_factory=asyncio.Event)

    async def handle_EHLO(  # noqa: N802
        self, server: Any, session: Any, envelope: Envelope, name: str, answers: list[str]
    ) -> list[str]:
        """Greet the client, or report a temporary failure while the server is down."""
        session.host_name = name
        return ["421 come back later"] if self.away else answers

    async def handle_RCPT(  # noqa: N802 - the library's name
        self, server: Any, session: Any, envelope: Envelope, address: str, options: Any
    ) -> str:
        """Accept a recipient unless the address is in `rejected_addresses`."""
        if address in self.refused:
            return "550 nobody here"
        envelope.rcpt_tos.append(address)
        return "250 OK"

    async def handle_DATA(self, server: Any, session: Any, envelope: Envelope) -> str:  # noqa: N802
        """Record an email, or pass it to its recipient's callback."""
        assert b"=?utf-8?q?=3C" not in (envelope.original_content or b""), (
            "an address in a header is MIME-encoded"
        )
        if deliver := self.mailboxes.get(envelope.rcpt_tos[0]):
            await deliver(envelope.original_content or b"")
            return "250 OK"
        email = message_from_bytes(envelope.original_content or b"", policy=default)
        assert isinstance(email, EmailMessage)
        self.interaction.append(email)
        self.came.set()
        return "250 OK"

    async def next(self) -> EmailMessage:
        """Wait for the next email and remove it. Use this with a program that runs on the real clock."""
        while not self.interaction:
            self.came.clear()
            await asyncio.wait_for(self.came.wait(), PATIENCE)
        return self.interaction.pop(0)

    def take(self) -> list[EmailMessage]:
        """Return and clear the emails received so far."""
        emails, self.interaction = self.interaction, []
        return emails


def text_of(mail: EmailMessage) -> str:
    """Return the plain-text body of an email."""
    body = mail.get_body(("plain",))
    assert body is not None
    return str(body.get_content()).replace("\r\n", "\n")


def link_in(mail: EmailMessage) -> str:
    """Return the first personal link in an email."""
    match = re.search(r"https?://\S+/in/\S+", text_of(mail))
    assert match, text_of(mail)
    return match[0]


@dataclass(slots=True)
class Page:
    """An HTTP response with helpers for reading its HTML."""

    status: int
    text: str
    headers: Mapping[str, str]
    address: str = ""

    @property
    def said(self) -> str:
        """The text of the page's body, without tags and with whitespace collapsed."""
        body = self.text.partition("</head>")[2]
        body = re.sub(r"</?(?:strong|bdi|time|a|span|code)\b[^>]*>", "", body)
        return " ".join(unescape(re.sub(r"<[^>]+>", " ", body)).split())

    def sends(self, label: str, **more: str) -> tuple[str, dict[str, str]]:
        """Return the URL and form data that clicking a button would submit, with `fields` added."""
        inline_buttons = "".join(
            _IN_SENTENCE.findall(self.text)
        )  # Inline buttons belong to the page's first form.
        for action, form in _FORM.findall(self.text.replace("</form>", f"{inline_buttons}</form>", 1)):
            hidden = {name: unescape(value) for name, value in _FIELD.findall(form)}
            for name, value, button_label in _BUTTON.findall(form):
                if unescape(button_label) == label:
                    formaction = re.search(rf'formaction="([^"]+)"[^>]*>{re.escape(button_label)}<', form)
                    action = formaction[1] if formaction else action
                    return action, {**hidden, name: unescape(value), **more}
            if f">{label}</button>" in form:
                return action, {**hidden, **more}
        raise AssertionError(f"no button {label!r} in: {self.said}")


class Served(Protocol):
    """A running web application that a `WebClient` can visit."""

    @property
    def url(self) -> str:
        """The base URL."""

    async def settles(self) -> None:
        """Wait until the background work that follows a response has finished."""


@dataclass(slots=True)
class Visitor:
    """An HTTP client that behaves like a browser without JavaScript."""

    site: Served
    http: ClientSession

    async def reads(self, address: str, method: str = "GET", **headers: str) -> Page:
        """Fetch a page by path or absolute URL, following redirects."""
        async with self.http.request(method, self._at(address), headers=headers) as response:
            return Page(response.status, await response.text(), response.headers, str(response.url))

    async def presses(self, label: str, on: Page, /, **more: str) -> Page:
        """Follow the link with a label on a page, or else submit that button's form with `fields` added."""
        if link := re.search(
            rf'<a (?:class="(?:go|me)" )?href="([^"]+)"[^>]*>{re.escape(label)}</a>', on.text
        ):
            return await self.reads(unescape(link[1]))
        action, data = on.sends(label, **more)
        return await self.sends(action, data)

    async def sends(self, address: str, sent: Mapping[str, str], **headers: str) -> Page:
        """Post form data, and wait for the background work that it causes."""
        async with self.http.post(self._at(address), data=sent, headers=headers) as response:
            page = Page(response.status, await response.text(), response.headers, str(response.url))
        await self.site.settles()
        return page

    def _at(self, address: str) -> str:
        return address if address.startswith("http") else f"{self.site.url}{address}"


@dataclass(slots=True)
class Site:
    """A `World` with the web platform and email."""

    url: str
    world: World
    letters: Letters
    platform: WebPlatform[UnitOfWork]
    email: EmailPlatform[UnitOfWork]
    settings: Mapping[str, str]
    _open: list[ClientSession] = field(default_factory=list)

    def visitor(self, *, cookies: bool = True) -> Visitor:
        """Create a web client with its own cookie jar, or one that ignores cookies."""
        jar = CookieJar(unsafe=True) if cookies else DummyCookieJar()
        self._open.append(ClientSession(cookie_jar=jar))
        return Visitor(self, self._open[-1])

    async def settles(self) -> None:
        """Wait for the web platform's background work, and run the jobs that are due."""
        await self.platform.settle()
        await self.world.app.scheduler.run_pending()

    async def close(self) -> None:
        """Close the sessions of all clients."""
        for session in self._open:
            await session.close()


async def mail_server(letters: Letters, port: int, *, all_letters: bool = True) -> asyncio.Server:
    """Start an SMTP server on a loopback port. `smtputf8` enables non-ASCII addresses."""
    loop = asyncio.get_running_loop()
    return await loop.create_server(
        lambda: SMTP(letters, hostname="localhost", loop=loop, enable_SMTPUTF8=all_letters), "127.0.0.1", port
    )


@asynccontextmanager
async def opened(url: str, all_letters: bool = True, /, **settings: str) -> AsyncIterator[Site]:
    """Run a site on the database at `url`.

    Args:
        url: The database URL.
        smtputf8: Whether the mail server accepts non-ASCII addresses.
        **settings: Environment variables that override the defaults. An empty value removes one.
    """
    port, mail_port = ports = _FREE.pop() if _FREE else (free_port(), free_port())
    mail_handler = Letters(port=mail_port)
    smtp_server = await mail_server(mail_handler, mail_port, all_letters=all_letters)
    variables = {
        "CONVENOR_WEB_URL": f"http://127.0.0.1:{port}",
        "CONVENOR_SECRET_KEY": SECRET,
        "CONVENOR_SMTP_URL": f"smtp://127.0.0.1:{mail_port}",
        "CONVENOR_MAIL_FROM": "Convenor <bot@example.org>",
        "CONVENOR_WEB_PORT": str(port),
        **settings,
    }
    variables = {name: value for name, value in variables.items() if value}
    platforms: list[tuple[WebPlatform[UnitOfWork], EmailPlatform[UnitOfWork]]] = []

    def make_site_app(url: str, gateways: Mapping[str, Gateway], clock: Clock) -> App:
        parsed_settings = Settings.model_validate(variables)
        web, email = make_web_and_email(parsed_settings, clock)
        platforms.append((web, email))
        gateways = {**gateways, "web": email.gateway, "webhook": Webhooks(web.links.webhook_networks, clock)}
        return build(url, gateways, clock=clock, web=web.links, forgets_after=parsed_settings.forget)

    world = World(url, make_site_app)
    await world.stage.open()
    server = Server("127.0.0.1", port, variables.get("CONVENOR_TRUSTED_PROXY"))
    assert await server.start()
    vault = StoredVault(world.app.store, SECRET)
    services = Services(engine=world.app.engine, vault=vault, clock=world.stage.clock, serve=server.serve)
    web, email = platforms[-1]
    web.links.vault = vault
    tasks = [asyncio.create_task(platform.run(services)) for platform in (web, email)]
    await asyncio.sleep(0)
    site = Site(f"http://127.0.0.1:{port}", world, mail_handler, web, email, variables)
    try:
        yield site
    finally:
        await site.close()
        for task in tasks:
            task.cancel()
        await asyncio.gather(*tasks, return_exceptions=True)
        await server.stop()
        smtp_server.close()
        _FREE.append(ports)
        await world.stage.close()
