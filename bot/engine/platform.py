"""The interface between the application and a platform adapter."""

from collections.abc import Awaitable, Callable, Sequence
from typing import Protocol, runtime_checkable

from bot.addresses import ChannelRef
from bot.blocks import Button
from bot.contracts.interactions import MessageContent, Response
from bot.engine.dispatcher import Engine
from bot.frozen import frozen
from bot.ports.clock import Clock
from bot.ports.gateways import CheckResult, Gateway
from bot.ports.store import Transaction
from bot.ports.vault import Vault


class PlatformSettingsError(Exception):
    """The error for settings with which a platform cannot run. Its message tells the operator what to change."""


@frozen(kw_only=True)
class PlatformServices[T: Transaction]:
    """The application's services that a platform may use while it runs."""

    engine: Engine[T]
    vault: Vault
    clock: Clock
    add_readiness_check: Callable[[str, Callable[[], Awaitable[str]]], None] = lambda name, check: None
    """`(name, check)`: registers a check for `/readyz`. The check returns a description of the problem, or ""."""
    report_ready: Callable[[str], None] = lambda name: None
    """Tells the operator that the platform with this display name is now receiving requests."""


class Platform[T: Transaction](Protocol):
    """An adapter for a chat platform.

    The class of a third-party platform may also have the attribute `capabilities`, a `PlatformCapabilities`.
    A platform that receives requests by HTTP also implements `bot.app.http.HttpPlatform`.
    """

    @property
    def name(self) -> str:
        """The platform's name in addresses, such as "slack"."""

    @property
    def gateway(self) -> Gateway:
        """The gateway that sends the platform's outbox messages."""

    async def check(self, channels: Sequence[ChannelRef]) -> Sequence[CheckResult]:
        """Check the settings, and that the bot can post in the groups' channels, for `convenor check`.

        It never raises: problems are returned as results.
        """

    async def run(self, services: PlatformServices[T]) -> None:
        """Serve requests until cancelled, reconnecting when necessary.

        Raises:
            PlatformSettingsError: A setting is missing or invalid.
        """


Sample = tuple[str, MessageContent | Response]
"""A message, reply or form, with its name for a report: its first line, or the command's path."""
SampleFactory = Callable[[], Awaitable[Sequence[Sample]]]
RoundTrip = Callable[[Callable[[Button], Awaitable[object]]], Awaitable[None]]
"""Shows a test button with the given function, and returns when its form has been submitted."""


@runtime_checkable
class LiveCheckPlatform(Protocol):
    """A platform that supports `convenor check --live`."""

    async def check_live(
        self, channel: str, user_id: str, make_samples: SampleFactory, round_trip: RoundTrip | None
    ) -> Sequence[CheckResult]:
        """Send test messages to a channel and a user, delete them, and report each step. It never raises.

        Args:
            channel: A channel's id or link, as the operator entered it.
            user_id: The recipient of the direct message, or "" for the platform's default.
            make_samples: Builds every kind of card and form, for a platform that can validate them. It takes seconds.
            round_trip: Tests the way in. None if nobody is at the terminal.

        Returns:
            The results, which are empty if the channel is not on this platform.
        """
