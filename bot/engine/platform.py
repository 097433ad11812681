"""What the program needs of a chat platform."""

from __future__ import annotations

from collections.abc import AsyncIterator, Awaitable, Callable, Mapping, Sequence
from typing import Generic, Protocol

from bot.addresses import ChannelRef
from bot.engine.dispatcher import Engine
from bot.frozen import frozen
from bot.ports import CheckResult, Clock, Gateway, T, Vault


class SettingsError(Exception):
    """An operator has to change the settings. `str()` says how."""


@frozen
class HttpRequest:
    """An HTTP request. `headers` are looked up by names in small letters."""

    method: str
    path: str
    query: Mapping[str, str]
    headers: Mapping[str, str]
    body: bytes
    address: str = ""
    """The IP address of the sender. Empty: nobody can tell."""
    next_begins: Callable[[], None] = lambda: None
    """Requests from one network are answered one after the other. This lets the next one begin before this one is
    answered: it is certain who sent it, or it has to wait."""


@frozen
class HttpResponse:
    """The answer to an HTTP request."""

    status: int
    body: bytes = b""
    kind: str = "text/plain; charset=utf-8"
    headers: Mapping[str, str] | None = None
    parts: AsyncIterator[bytes] | None = None
    """Sent one by one in place of the body."""


HttpHandler = Callable[[HttpRequest], Awaitable[HttpResponse]]


@frozen(kw_only=True)
class Services(Generic[T]):
    """What a platform may use while it runs."""

    engine: Engine[T]
    vault: Vault
    clock: Clock
    serve: Callable[[str, str, HttpHandler], None]
    """(method, path, function): the HTTP server calls the function for this path. Raises SettingsError if the
    server could not start."""
    report: Callable[[str, Callable[[], Awaitable[str]]], None] = lambda name, trouble: None
    """(name, function): `/readyz` calls the function, which returns what is wrong, or nothing."""


class Platform(Protocol[T]):
    """A chat platform.

    The class of a third-party platform may also have the attribute `capabilities`, a `PlatformCapabilities`.
    """

    @property
    def name(self) -> str:
        """As in addresses: "slack"."""
        ...

    @property
    def gateway(self) -> Gateway: ...

    async def check(self, homes: Sequence[ChannelRef]) -> Sequence[CheckResult]:
        """For `convenor check`: are the settings right, and can we post in these channels of groups? Never
        raises."""
        ...

    async def run(self, services: Services[T]) -> None:
        """Serves until it is cancelled, and connects again by itself. Raises SettingsError if a setting is
        missing."""
        ...
