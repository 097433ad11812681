"""The web platform as people meet it: pages on a port of this machine, and a mail server that keeps what comes."""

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
"""Ports of closed sites. The next site reuses an address, so that it can restore a snapshot (site_snapshot.py)."""
_FIELD = re.compile(r'<input type="hidden" name="([^"]+)" value="([^"]*)">')
_BUTTON = re.compile(r'<button[^>]*name="([^"]+)" value="([^"]*)"[^>]*>([^<]*)')
_IN_SENTENCE = re.compile(r'<button[^>]*form="opens".*?</button>')
_FORM = re.compile(r'<form[^>]*action="([^"]+)"[^>]*>(.*?)</form>', re.DOTALL)


@dataclass(slots=True)
class Letters:
    """A mail server. It refuses the addresses in `refused`, and everything while it is `away`."""

    interaction: list[EmailMessage] = field(default_factory=list)
    refused: set[str] = field(default_factory=set)
    away: bool = False
    port: int = 0
    mailboxes: dict[str, Callable[[bytes], Awaitable[None]]] = field(default_factory=dict)
    """Of programs that read their e-mail themselves, by address."""
    came: asyncio.Event = field(default_factory=asyncio.Event)

    async def handle_EHLO(  # noqa: N802
        self, server: Any, session: Any, envelope: Envelope, name: str, answers: list[str]
    ) -> list[str]:
        session.host_name = name
        return ["421 come back later"] if self.away else answers

    async def handle_RCPT(  # noqa: N802 - the library's name
        self, server: Any, session: Any, envelope: Envelope, address: str, options: Any
    ) -> str:
        if address in self.refused:
            return "550 nobody here"
        envelope.rcpt_tos.append(address)
        return "250 OK"

    async def handle_DATA(self, server: Any, session: Any, envelope: Envelope) -> str:  # noqa: N802
        assert b"=?utf-8?q?=3C" not in (envelope.original_content or b""), (
            "an address in a header that nobody reads"
        )
        if takes := self.mailboxes.get(envelope.rcpt_tos[0]):
            await takes(envelope.original_content or b"")
            return "250 OK"
        mail = message_from_bytes(envelope.original_content or b"", policy=default)
        assert isinstance(mail, EmailMessage)
        self.interaction.append(mail)
        self.came.set()
        return "250 OK"

    async def next(self) -> EmailMessage:
        """The next one, which a program on the clock of this machine sends."""
        while not self.interaction:
            self.came.clear()
            await asyncio.wait_for(self.came.wait(), PATIENCE)
        return self.interaction.pop(0)

    def take(self) -> list[EmailMessage]:
        """What came since the last time."""
        interaction, self.interaction = self.interaction, []
        return interaction


def text_of(mail: EmailMessage) -> str:
    body = mail.get_body(("plain",))
    assert body is not None
    return str(body.get_content()).replace("\r\n", "\n")


def link_in(mail: EmailMessage) -> str:
    """Where its button leads."""
    match = re.search(r"https?://\S+/in/\S+", text_of(mail))
    assert match, text_of(mail)
    return match[0]


@dataclass(slots=True)
class Page:
    status: int
    text: str
    headers: Mapping[str, str]
    address: str = ""

    @property
    def said(self) -> str:
        """What people read."""
        body = self.text.partition("</head>")[2]
        body = re.sub(r"</?(?:strong|bdi|time|a|span|code)\b[^>]*>", "", body)
        return " ".join(unescape(re.sub(r"<[^>]+>", " ", body)).split())

    def sends(self, label: str, **more: str) -> tuple[str, dict[str, str]]:
        """Where the form with this button goes, and what it sends."""
        own = "".join(_IN_SENTENCE.findall(self.text))  # They belong to the first form of the page.
        for action, form in _FORM.findall(self.text.replace("</form>", f"{own}</form>", 1)):
            hidden = {name: unescape(value) for name, value in _FIELD.findall(form)}
            for name, value, shown in _BUTTON.findall(form):
                if unescape(shown) == label:
                    other = re.search(rf'formaction="([^"]+)"[^>]*>{re.escape(shown)}<', form)
                    action = other[1] if other else action
                    return action, {**hidden, name: unescape(value), **more}
            if f">{label}</button>" in form:
                return action, {**hidden, **more}
        raise AssertionError(f"no button {label!r} in: {self.said}")


class Served(Protocol):
    @property
    def url(self) -> str: ...

    async def settles(self) -> None:
        """What is sent behind an answer has been sent."""


@dataclass(slots=True)
class Visitor:
    """A browser without scripts, as HTTP sees it."""

    site: Served
    http: ClientSession

    async def reads(self, address: str, method: str = "GET", **headers: str) -> Page:
        async with self.http.request(method, self._at(address), headers=headers) as answer:
            return Page(answer.status, await answer.text(), answer.headers, str(answer.url))

    async def presses(self, label: str, on: Page, /, **more: str) -> Page:
        """A button, or a link."""
        if link := re.search(
            rf'<a (?:class="(?:go|me)" )?href="([^"]+)"[^>]*>{re.escape(label)}</a>', on.text
        ):
            return await self.reads(unescape(link[1]))
        action, sent = on.sends(label, **more)
        return await self.sends(action, sent)

    async def sends(self, address: str, sent: Mapping[str, str], **headers: str) -> Page:
        async with self.http.post(self._at(address), data=sent, headers=headers) as answer:
            page = Page(answer.status, await answer.text(), answer.headers, str(answer.url))
        await self.site.settles()
        return page

    def _at(self, address: str) -> str:
        return address if address.startswith("http") else f"{self.site.url}{address}"


@dataclass(slots=True)
class Site:
    """A world with pages and e-mail."""

    url: str
    world: World
    letters: Letters
    platform: WebPlatform[UnitOfWork]
    email: EmailPlatform[UnitOfWork]
    settings: Mapping[str, str]
    _open: list[ClientSession] = field(default_factory=list)

    def visitor(self, *, cookies: bool = True) -> Visitor:
        jar = CookieJar(unsafe=True) if cookies else DummyCookieJar()
        self._open.append(ClientSession(cookie_jar=jar))
        return Visitor(self, self._open[-1])

    async def settles(self) -> None:
        """What is sent behind an answer has been sent."""
        await self.platform.settle()
        await self.world.app.scheduler.run_pending()

    async def close(self) -> None:
        for each in self._open:
            await each.close()


async def mail_server(letters: Letters, port: int, *, all_letters: bool = True) -> asyncio.Server:
    loop = asyncio.get_running_loop()
    return await loop.create_server(
        lambda: SMTP(letters, hostname="localhost", loop=loop, enable_SMTPUTF8=all_letters), "127.0.0.1", port
    )


@asynccontextmanager
async def opened(url: str, all_letters: bool = True, /, **settings: str) -> AsyncIterator[Site]:
    """Serves a fresh database at `url`. `all_letters`: the mail server knows addresses in any."""
    port, mail_port = ports = _FREE.pop() if _FREE else (free_port(), free_port())
    letters = Letters(port=mail_port)
    mails = await mail_server(letters, mail_port, all_letters=all_letters)
    given = {
        "CONVENOR_WEB_URL": f"http://127.0.0.1:{port}",
        "CONVENOR_SECRET_KEY": SECRET,
        "CONVENOR_SMTP_URL": f"smtp://127.0.0.1:{mail_port}",
        "CONVENOR_MAIL_FROM": "Convenor <bot@example.org>",
        "CONVENOR_WEB_PORT": str(port),
        **settings,
    }
    given = {name: value for name, value in given.items() if value}
    made: list[tuple[WebPlatform[UnitOfWork], EmailPlatform[UnitOfWork]]] = []

    def make(url: str, gateways: Mapping[str, Gateway], clock: Clock) -> App:
        read = Settings.model_validate(given)
        web, email = make_web_and_email(read, clock)
        made.append((web, email))
        gateways = {**gateways, "web": email.gateway, "webhook": Webhooks(web.links.webhook_networks, clock)}
        return build(url, gateways, clock=clock, web=web.links, forgets_after=read.forget)

    world = World(url, make)
    await world.stage.open()
    server = Server("127.0.0.1", port, given.get("CONVENOR_TRUSTED_PROXY"))
    assert await server.start()
    vault = StoredVault(world.app.store, SECRET)
    services = Services(engine=world.app.engine, vault=vault, clock=world.stage.clock, serve=server.serve)
    web, email = made[-1]
    web.links.vault = vault
    running = [asyncio.create_task(platform.run(services)) for platform in (web, email)]
    await asyncio.sleep(0)
    site = Site(f"http://127.0.0.1:{port}", world, letters, web, email, given)
    try:
        yield site
    finally:
        await site.close()
        for task in running:
            task.cancel()
        await asyncio.gather(*running, return_exceptions=True)
        await server.stop()
        mails.close()
        _FREE.append(ports)
        await world.stage.close()
