"""Whether people outside can open our links. No invitation leaves before that is known.

It is known once this server has fetched a page of its own by an address of the internet, or a browser on the
internet has asked at our public address. Some networks allow only the one, some only the other.
"""

from __future__ import annotations

import asyncio
import logging
from contextlib import suppress
from ipaddress import ip_address
from typing import Final
from urllib.parse import urlsplit

from aiohttp import ClientConnectorDNSError, ClientError, ClientSession, ClientSSLError, ClientTimeout

from adapters.common.links.signing import LinkSigner
from bot.engine.platform import HttpHandler, HttpRequest, HttpResponse
from bot.i18n import LazyText, Text
from bot.ports import CheckResult, UnavailableError, Vault
from bot.settings import Settings

log = logging.getLogger(__name__)

PROOF: Final = "/.well-known/convenor"
"""Answers with a mark that only this installation has, and with `_KNOWN` once its address is known to work."""
PATIENCE: Final = 5.0
"""Seconds for an answer."""
PAUSE: Final = 15.0
"""Seconds between two tries."""
_KNOWN: Final = "known"
_SPACE, _KEY = "public address", "works"
_LOCAL_ENDINGS: Final = (".localhost", ".local", ".lan", ".internal", ".home.arpa")
_MAIL_PORTS: Final = (None, 25, 465, 587, 2525)
_SET: Final = (
    "Set CONVENOR_WEB_URL to an address that everybody can open, such as https://decisions.example.org."
)


def is_local(url: str) -> bool:
    """Whether this address can only mean one machine, or one network."""
    host = (urlsplit(url).hostname or "").rstrip(".")
    try:
        return not ip_address(host).is_global
    except ValueError:
        return "." not in host or host.endswith(_LOCAL_ENDINGS)


def is_loopback(url: str) -> bool:
    """Whether what is sent there stays on this machine."""
    return urlsplit(url).hostname in ("127.0.0.1", "localhost", "::1")


def get_listening_url(settings: Settings) -> str:
    """Return the URL at which the HTTP server listens on this machine."""
    host = f"[{settings.web_host}]" if ":" in settings.web_host else settings.web_host
    return f"http://{host}:{settings.web_port}"


def is_trial(settings: Settings) -> bool:
    """Whether somebody tries Convenor out: they chose a local address, and a program here catches all e-mail. Real mail
    servers listen on the usual ports."""
    if settings.web_url is None or settings.smtp_url is None:
        return False
    server = settings.smtp_url.get_secret_value()
    return is_loopback(server) and urlsplit(server).port not in _MAIL_PORTS and is_local(settings.web_url)


class PublicAddress:
    """Keeps `LinkSigner.unreachable` true."""

    def __init__(self, settings: Settings, links: LinkSigner) -> None:
        self._settings, self._links = settings, links
        self._mark = links.mark("public address")
        self._visited = asyncio.Event()
        self.can_work = settings.web_url is not None and not is_local(settings.web_url)
        links.unreachable = None if is_trial(settings) or not settings.mails else self._why_not()

    def _why_not(self) -> LazyText:
        if self._settings.web_url is None:
            return Text("This server has no public address yet, so nobody could open an invitation.")
        if not self.can_work:
            return Text(
                "People elsewhere cannot open {url}, so nobody could open an invitation.", url=self._links.url
            )
        return Text(
            "Invitations wait until {url} was opened from outside. Try it on your phone.", url=self._links.url
        )

    async def proof(self, arrived: HttpRequest) -> HttpResponse:
        known = _KNOWN if self._links.unreachable is None else ""
        return HttpResponse(200, f"{self._mark} {known}".encode(), headers={"Cache-Control": "no-store"})

    def noting(self, answer: HttpHandler) -> HttpHandler:
        """The same page, which notes a visitor from the internet first."""

        async def noted(arrived: HttpRequest) -> HttpResponse:
            if self._links.unreachable is not None and self.can_work and self._is_from_outside(arrived):
                self._links.unreachable = None
                self._visited.set()
            return await answer(arrived)

        return noted

    def _is_from_outside(self, arrived: HttpRequest) -> bool:
        """This machine may know the name alone, or the network of its office."""
        is_our_name = arrived.headers.get("host", "").lower() == urlsplit(self._links.url).netloc.lower()
        return is_our_name and bool(arrived.address) and ip_address(arrived.address).is_global

    async def watch(self, vault: Vault) -> None:
        """Tries until it is known, and remembers that. An outage later holds up no invitation: its link opens again."""
        if self._links.unreachable is None or not self.can_work:
            return
        with suppress(UnavailableError):
            if await vault.get(_SPACE, _KEY) == self._links.url:
                self._links.unreachable = None
                return
        told = None
        while not self._visited.is_set() and (wrong := await self._fetch()) is not None:
            if wrong.found != told:
                log.warning(
                    "No invitation leaves: %s. %s", wrong.found, wrong.mend, extra={"action": "unreachable"}
                )
            told = wrong.found
            with suppress(TimeoutError):
                await asyncio.wait_for(self._visited.wait(), PAUSE)
        self._links.unreachable = None
        with suppress(UnavailableError):
            await vault.put(_SPACE, _KEY, self._links.url)

    async def check(self) -> CheckResult:
        """For `convenor check`."""
        url = self._settings.web_url
        if is_trial(self._settings):
            return CheckResult("address", f"{url} is for a trial: e-mails stay on this machine")
        if not self.can_work:
            found = f"people elsewhere cannot open {url}" if url else "is not set"
            return CheckResult("address", f"{found}, so no invitation leaves", _SET)
        wrong = await self._fetch()
        if wrong is not None and wrong.about == "network":
            with suppress(ClientError, TimeoutError, OSError):
                if await _read(get_listening_url(self._settings)) == f"{self._mark} {_KNOWN}":
                    found = f"it has worked from outside, but {wrong.found}. Try it on a phone"
                    return CheckResult("address", found, unsure=True)
        if wrong is not None:
            return CheckResult("address", wrong.found, wrong.mend)
        if self._links.url.startswith("http:"):
            return CheckResult(
                "address", f"{url} is not encrypted", "Put a proxy with a certificate before it: https://."
            )
        return CheckResult("address", f"{url} leads here, with a good certificate")

    async def _fetch(self) -> CheckResult | None:
        """What is wrong. It is about the "network" where the fault may exist for this machine alone."""
        url, host = self._links.url, urlsplit(self._links.url).hostname or ""
        try:
            answer = await _read(url)
            numbers = await asyncio.get_running_loop().getaddrinfo(host, None)
        except ClientConnectorDNSError:
            return CheckResult(
                "name", f"nobody knows the name {host}", "Give it an A record with this machine's address."
            )
        except ClientSSLError:
            mend = "Look into the log of the proxy. It needs ports 80 and 443 to get one."
            return CheckResult("certificate", f"{url} has no certificate that browsers trust", mend)
        except (ClientError, TimeoutError, OSError):
            mend = (
                "Start Convenor and the proxy, and open ports 80 and 443. Then open the address on a phone."
            )
            return CheckResult("network", f"{url} does not answer this machine", mend)
        if answer.partition(" ")[0] != self._mark:
            mend = "Start Convenor. Let the name lead to this machine, and the proxy to Convenor."
            return CheckResult("proxy", f"something else than this Convenor answers at {url}", mend)
        if not any(ip_address(str(each[4][0]).partition("%")[0]).is_global for each in numbers):
            mend = "Open the address once on a phone, without Wi-Fi."
            return CheckResult("network", f"this machine knows {host} only by an inner address", mend)
        return None


async def _read(url: str) -> str:
    async with (
        ClientSession(timeout=ClientTimeout(total=PATIENCE)) as session,
        session.get(f"{url}{PROOF}", allow_redirects=False) as answer,
    ):
        return (await answer.content.read(100)).decode(errors="replace")
