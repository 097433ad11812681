"""Verification that the public URL is reachable from the internet.

No invitation is sent until it is verified. That happens when the server fetches its own probe page through
a global IP address, or when a browser on the internet requests the public URL. Some networks permit only
one of the two.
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
"""The page that returns this installation's identifier, followed by `_VERIFIED` once the URL is verified."""
PATIENCE: Final = 5.0
PAUSE: Final = 15.0
_KNOWN: Final = "known"
_SPACE, _KEY = "public address", "works"
_LOCAL_ENDINGS: Final = (".localhost", ".local", ".lan", ".internal", ".home.arpa")
_MAIL_PORTS: Final = (None, 25, 465, 587, 2525)
_SET: Final = (
    "Set CONVENOR_WEB_URL to an address that everybody can open, such as https://decisions.example.org."
)


def is_local(url: str) -> bool:
    """Return whether the URL's host is valid only on one machine or private network."""
    host = (urlsplit(url).hostname or "").rstrip(".")
    try:
        return not ip_address(host).is_global
    except ValueError:
        return "." not in host or host.endswith(_LOCAL_ENDINGS)


def is_loopback(url: str) -> bool:
    """Return whether the URL's host is this machine's loopback interface."""
    return urlsplit(url).hostname in ("127.0.0.1", "localhost", "::1")


def get_listening_url(settings: Settings) -> str:
    """Return the URL at which the HTTP server listens on this machine."""
    host = f"[{settings.web_host}]" if ":" in settings.web_host else settings.web_host
    return f"http://{host}:{settings.web_port}"


def is_trial(settings: Settings) -> bool:
    """Return whether the settings describe a local trial.

    A trial has a local web URL, and an email catcher on this machine. Real SMTP servers are recognised by
    their standard ports.
    """
    if settings.web_url is None or settings.smtp_url is None:
        return False
    smtp_url = settings.smtp_url.get_secret_value()
    return is_loopback(smtp_url) and urlsplit(smtp_url).port not in _MAIL_PORTS and is_local(settings.web_url)


class PublicAddress:
    """A monitor that verifies the public URL, and tells the link signer whether it is reachable."""

    def __init__(self, settings: Settings, links: LinkSigner) -> None:
        self._settings, self._links = settings, links
        self._mark = links.mark("public address")
        self._visited = asyncio.Event()
        self.can_work = settings.web_url is not None and not is_local(settings.web_url)
        """Whether a URL is configured and is not a local one."""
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
        """Respond with this installation's identifier, and whether the URL is verified."""
        verified = _KNOWN if self._links.unreachable is None else ""
        return HttpResponse(200, f"{self._mark} {verified}".encode(), headers={"Cache-Control": "no-store"})

    def noting(self, answer: HttpHandler) -> HttpHandler:
        """Wrap a request handler so that a request from the internet verifies the public URL."""

        async def wrapper(http_request: HttpRequest) -> HttpResponse:
            if self._links.unreachable is not None and self.can_work and self._is_from_outside(http_request):
                self._links.unreachable = None
                self._visited.set()
            return await answer(http_request)

        return wrapper

    def _is_from_outside(self, arrived: HttpRequest) -> bool:
        """Check the client address as well as the host name, which may resolve only on the local network."""
        is_public_host = arrived.headers.get("host", "").lower() == urlsplit(self._links.url).netloc.lower()
        return is_public_host and bool(arrived.address) and ip_address(arrived.address).is_global

    async def watch(self, vault: Vault) -> None:
        """Probe the public URL until it is verified, and store the result in the vault.

        A later outage does not delay invitations, because their links work again once it ends.
        """
        if self._links.unreachable is None or not self.can_work:
            return
        with suppress(UnavailableError):
            if await vault.get(_SPACE, _KEY) == self._links.url:
                self._links.unreachable = None
                return
        last_logged = None
        while not self._visited.is_set() and (problem := await self._fetch()) is not None:
            if problem.found != last_logged:
                log.warning(
                    "No invitation leaves: %s. %s",
                    problem.found,
                    problem.mend,
                    extra={"action": "unreachable"},
                )
            last_logged = problem.found
            with suppress(TimeoutError):
                await asyncio.wait_for(self._visited.wait(), PAUSE)
        self._links.unreachable = None
        with suppress(UnavailableError):
            await vault.put(_SPACE, _KEY, self._links.url)

    async def check(self) -> CheckResult:
        """Probe the public URL once, and report the result for `convenor check`."""
        url = self._settings.web_url
        if is_trial(self._settings):
            return CheckResult("address", f"{url} is for a trial: e-mails stay on this machine")
        if not self.can_work:
            message = f"people elsewhere cannot open {url}" if url else "is not set"
            return CheckResult("address", f"{message}, so no invitation leaves", _SET)
        problem = await self._fetch()
        if problem is not None and problem.about == "network":
            with suppress(ClientError, TimeoutError, OSError):
                if await _read(get_listening_url(self._settings)) == f"{self._mark} {_KNOWN}":
                    message = f"it has worked from outside, but {problem.found}. Try it on a phone"
                    return CheckResult("address", message, unsure=True)
        if problem is not None:
            return CheckResult("address", problem.found, problem.mend)
        if self._links.url.startswith("http:"):
            return CheckResult(
                "address", f"{url} is not encrypted", "Put a proxy with a certificate before it: https://."
            )
        return CheckResult("address", f"{url} leads here, with a good certificate")

    async def _fetch(self) -> CheckResult | None:
        """Return the problem with the public URL, or None if it works.

        Problems that may affect only this machine have the subject "network".
        """
        url, host = self._links.url, urlsplit(self._links.url).hostname or ""
        try:
            body = await _read(url)
            addresses = await asyncio.get_running_loop().getaddrinfo(host, None)
        except ClientConnectorDNSError:
            return CheckResult(
                "name", f"nobody knows the name {host}", "Give it an A record with this machine's address."
            )
        except ClientSSLError:
            remedy = "Look into the log of the proxy. It needs ports 80 and 443 to get one."
            return CheckResult("certificate", f"{url} has no certificate that browsers trust", remedy)
        except (ClientError, TimeoutError, OSError):
            remedy = (
                "Start Convenor and the proxy, and open ports 80 and 443. Then open the address on a phone."
            )
            return CheckResult("network", f"{url} does not answer this machine", remedy)
        if body.partition(" ")[0] != self._mark:
            remedy = "Start Convenor. Let the name lead to this machine, and the proxy to Convenor."
            return CheckResult("proxy", f"something else than this Convenor answers at {url}", remedy)
        if not any(ip_address(str(address[4][0]).partition("%")[0]).is_global for address in addresses):
            remedy = "Open the address once on a phone, without Wi-Fi."
            return CheckResult("network", f"this machine knows {host} only by an inner address", remedy)
        return None


async def _read(url: str) -> str:
    async with (
        ClientSession(timeout=ClientTimeout(total=PATIENCE)) as session,
        session.get(f"{url}{PROOF}", allow_redirects=False) as response,
    ):
        return (await response.content.read(100)).decode(errors="replace")
