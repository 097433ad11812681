"""`convenor check --live`: a trial of a chat platform with real messages, which are deleted afterwards.

The trial uses the same gateway as the outbox, so a step that passes here also works for a group.
"""

import asyncio
from collections.abc import Awaitable, Callable, Mapping, Sequence
from contextlib import AsyncExitStack
from enum import StrEnum
from typing import Final, Protocol

from adapters.common.errors import find_certificate_remedy
from bot.addresses import AccountRef, ChannelRef, MessageRef
from bot.blocks import Block, ButtonRow, Heading, Paragraph
from bot.contracts.interactions import MessageContent, UserLocale
from bot.delivery_failures import DeliveryFailure
from bot.engine.platform import RoundTrip
from bot.errors import GatewayError
from bot.i18n import verbatim_text
from bot.ports.gateways import CheckResult, Gateway
from bot.system import generate_key

STEP_TIMEOUT_SECONDS: Final = 20.0
_ROUND_TRIP_TIMEOUT_SECONDS: Final = 160.0
"""The time to connect, and two minutes for the operator."""
_HEADING: Final = Heading(verbatim_text("Convenor test"))
# The link tests that a preview does not prevent the message from becoming a card.
_INTRODUCTION: Final = Paragraph(verbatim_text("This test message will be deleted. https://example.org/"))
_EDITED: Final = Paragraph(verbatim_text("This test message has been edited."))
BUG_REMEDY: Final = "This is a fault in Convenor. Please paste this report into a bug report."
_GENERAL_REMEDY: Final = "Run the check again. If it still fails, paste this report into a bug report."
_OUTAGE_REMEDY: Final = "Check this machine's connection, HTTPS_PROXY if it is set, and the platform's status page."
_ROUND_TRIP_REMEDY: Final = (
    "Fix any other errors in this report, and stop any other installation with the same tokens."
    " In Slack, switch on Interactivity. Then run the check again, and submit the form."
)
_REMEDIES_BY_FAILURE: Final[Mapping[DeliveryFailure | None, str]] = {
    DeliveryFailure.INVALID_MESSAGE: BUG_REMEDY,
    DeliveryFailure.NO_CHANNEL: "Copy the channel's link again. No channel has this ID.",
    DeliveryFailure.ARCHIVED: "Choose a channel that is not archived.",
    DeliveryFailure.LOCKED: "Allow Convenor to post in this channel, or choose another one.",
    DeliveryFailure.BLOCKED: "A content filter has blocked the message. Exempt Convenor from that filter.",
}


def choose_remedy(error: GatewayError) -> str:
    """Return what to do about an error that means the same on every platform."""
    if error.retry_after is not None:
        return f"Convenor has reached a rate limit. Run the check again in {error.retry_after:.0f} s."
    if error.is_outage:
        return find_certificate_remedy(error) or _OUTAGE_REMEDY
    return _REMEDIES_BY_FAILURE.get(error.failure, _GENERAL_REMEDY)


class LiveStep(StrEnum):
    """A step of the trial. The value is its name in the report."""

    POST = "post a card"
    EDIT = "edit the card"
    PIN = "pin the card"
    ROUND_TRIP = "receive a click, open a form and receive its answer"
    SAMPLES = "post and delete sample cards"
    DIRECT_MESSAGE = "send a direct message"
    DELETE = "delete the card"
    DELETE_DIRECT_MESSAGE = "delete the direct message"


class PinningGateway(Gateway, Protocol):
    """A gateway that can pin messages."""

    async def pin(self, message: MessageRef) -> None:
        """Pin a message, or raise `GatewayError`."""


class LiveCheck:
    """One trial of a platform.

    Args:
        platform_name: The platform's display name.
        find_remedy: Returns the platform's own remedy for a step's error, if it has one.
    """

    def __init__(
        self, platform_name: str, gateway: PinningGateway, find_remedy: Callable[[LiveStep, GatewayError], str | None]
    ) -> None:
        self._platform_name = platform_name
        self._gateway = gateway
        self._find_remedy = find_remedy
        self._results: list[CheckResult] = []

    async def run(
        self,
        channel: ChannelRef,
        recipient: AccountRef | None,
        round_trip: RoundTrip | None,
        samples: Sequence[MessageContent] = (),
    ) -> list[CheckResult]:
        """Run all steps and return their results. Without a recipient, no direct message is sent."""
        async with AsyncExitStack() as cleanup:
            post = self._gateway.post(channel, _make_content(_INTRODUCTION))
            if card := await self._run_step(LiveStep.POST, post):
                cleanup.push_async_callback(self._run_deletion_step, LiveStep.DELETE, card)
                await self._run_step(LiveStep.EDIT, self._gateway.edit(card, _make_content(_EDITED)))
                await self._run_step(LiveStep.PIN, self._gateway.pin(card))
                if round_trip:
                    trip = round_trip(lambda button: self._gateway.edit(card, _make_content(ButtonRow((button,)))))
                    await self._run_step(LiveStep.ROUND_TRIP, trip, _ROUND_TRIP_TIMEOUT_SECONDS, _ROUND_TRIP_REMEDY)
                if samples:
                    timeout_seconds = STEP_TIMEOUT_SECONDS * len(samples)
                    await self._run_step(LiveStep.SAMPLES, self._post_samples(channel, samples), timeout_seconds)
            else:
                for step in (LiveStep.EDIT, LiveStep.PIN):
                    self._skip_step(step, "No card was posted.")
            if recipient is None:
                self._skip_step(LiveStep.DIRECT_MESSAGE, "Add --user with your own user ID.")
            else:
                conversation = ChannelRef.for_private_conversation(recipient)
                post = self._gateway.post(conversation, _make_content(_INTRODUCTION))
                if message := await self._run_step(LiveStep.DIRECT_MESSAGE, post):
                    cleanup.push_async_callback(self._run_deletion_step, LiveStep.DELETE_DIRECT_MESSAGE, message)
        return self._results

    async def _post_samples(self, channel: ChannelRef, samples: Sequence[MessageContent]) -> None:
        for sample in samples:
            content = MessageContent(sample.blocks, sample.locale, generate_key(), is_card=True, is_silent=True)
            await self._gateway.delete(await self._gateway.post(channel, content))

    async def _run_step[R](
        self,
        step: LiveStep,
        call: Awaitable[R],
        timeout_seconds: float = STEP_TIMEOUT_SECONDS,
        remedy: str | None = None,
    ) -> R | None:
        """Record the outcome of a call, and return its value or None if it failed."""
        try:
            async with asyncio.timeout(timeout_seconds):
                value = await call
        except GatewayError as error:
            remedy = remedy or self._find_remedy(step, error) or choose_remedy(error)
            self._results.append(CheckResult(self._subject, f"cannot {step}: {error}", remedy))
        except TimeoutError:
            self._results.append(CheckResult(self._subject, f"cannot {step}: no response", remedy or _OUTAGE_REMEDY))
        else:
            self._results.append(CheckResult(self._subject, f"can {step}"))
            return value
        return None

    async def _run_deletion_step(self, step: LiveStep, message: MessageRef) -> None:
        await self._run_step(step, self._delete_and_verify(message))

    async def _delete_and_verify(self, message: MessageRef) -> None:
        """Delete a message. Gateways ignore a refused deletion, so an edit confirms that the message is gone."""
        await self._gateway.delete(message)
        try:
            await self._gateway.edit(message, _make_content(_EDITED))
        except GatewayError as error:
            if error.failure not in (DeliveryFailure.DELETED, DeliveryFailure.NO_CHANNEL):
                raise
        else:
            raise GatewayError("the message still exists, so delete it by hand")

    def _skip_step(self, step: LiveStep, reason: str) -> None:
        self._results.append(CheckResult(self._subject, f"did not try to {step}. {reason}", is_warning=True))

    @property
    def _subject(self) -> str:
        return f"{self._platform_name} live test"


def _make_content(block: Block) -> MessageContent:
    return MessageContent((_HEADING, block), UserLocale(), generate_key(), is_card=True, is_silent=True)
