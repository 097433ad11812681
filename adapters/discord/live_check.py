"""Discord's part of `convenor check --live`: its channel ids, default recipient and remedies."""

import asyncio
import re
from collections.abc import Sequence
from typing import Final

import discord

from adapters.common.live_check import BUG_REMEDY, STEP_TIMEOUT_SECONDS, LiveCheck, LiveStep, choose_remedy
from adapters.discord.command_sync import CommandSync, describe_sync_error
from adapters.discord.command_tree import ManifestCommandTree
from adapters.discord.errors import convert_to_gateway_errors
from adapters.discord.gateway import DiscordGateway
from adapters.discord.markup import PLATFORM
from bot.addresses import AccountRef, ChannelRef
from bot.contracts.interactions import MessageContent
from bot.delivery_failures import DeliveryFailure
from bot.engine.platform import RoundTrip, Sample, SampleFactory
from bot.errors import GatewayError
from bot.ports.clock import Clock
from bot.ports.gateways import CheckResult

_CHANNEL_PATTERN: Final = re.compile(r"(?:https://(?:\w+\.)?discord\.com/channels/[0-9]+/)?([0-9]{17,20})/?")
_SAMPLE_CARD_COUNT: Final = 6
_SUBJECT: Final = "Discord live test"
_OTHER_RECIPIENT: Final = "Or use --user to choose another recipient."


def parse_channel_id(text: str) -> str | None:
    """Return the id in a Discord channel id or link, or None if the text is neither."""
    match = _CHANNEL_PATTERN.fullmatch(text)
    return match[1] if match else None


async def run_live_check(
    client: discord.Client,
    clock: Clock,
    channel_id: str,
    user_id: str,
    make_samples: SampleFactory,
    round_trip: RoundTrip | None,
) -> list[CheckResult]:
    """Run the trial with a client that has logged in. An empty `user_id` means the application's owner."""
    application = client.application
    assert application is not None
    owner_id = application.team.owner_id if application.team else application.owner.id
    gateway = DiscordGateway(clock)
    gateway.client = client
    # Requests about messages do not name the guild, so its id is not needed.
    channel = ChannelRef(PLATFORM, "", channel_id)
    recipient = AccountRef(PLATFORM, "", user_id or str(owner_id))
    return await LiveCheck("Discord", gateway, _find_remedy).run(
        channel, recipient, round_trip, _choose_cards(await make_samples())
    )


def _choose_cards(samples: Sequence[Sample]) -> list[MessageContent]:
    """Choose the cards with the most varied layouts. Discord has no validator, so they have to be posted."""
    cards = (content for _, content in samples if isinstance(content, MessageContent) and content.is_card)
    by_layout = {frozenset(map(type, card.blocks)): card for card in cards}
    return [by_layout[layout] for layout in sorted(by_layout, key=len)[-_SAMPLE_CARD_COUNT:]]


async def check_command_registration(command_sync: CommandSync, tree: ManifestCommandTree) -> CheckResult:
    """Register the commands as a starting server would, and report Discord's answer."""
    try:
        with convert_to_gateway_errors():
            async with asyncio.timeout(STEP_TIMEOUT_SECONDS):
                refusal = await command_sync.register(tree)
    except GatewayError as error:
        reason = describe_sync_error(error.__cause__ or error)
        return CheckResult(_SUBJECT, f"cannot register the commands: {reason}", choose_remedy(error))
    if refusal:
        return CheckResult(_SUBJECT, f"can register the commands only in English: {refusal}", BUG_REMEDY)
    return CheckResult(_SUBJECT, "can register the commands")


def _find_remedy(step: LiveStep, error: GatewayError) -> str | None:
    match error.failure:
        case DeliveryFailure.NO_ACCESS if step is LiveStep.PIN:
            return "Allow Convenor the Pin Messages permission in this channel, or Manage Threads in a forum."
        case DeliveryFailure.NO_ACCESS:
            return (
                "In the permissions of this channel, allow Convenor: View Channel, Send Messages."
                " If it is not in the server yet, invite it with the link below."
            )
        case DeliveryFailure.RECIPIENT_REFUSED:
            return f"The recipient must allow direct messages in the server's Privacy Settings. {_OTHER_RECIPIENT}"
        case DeliveryFailure.NO_SHARED_SERVER:
            return f"The recipient must join the server. {_OTHER_RECIPIENT}"
        case _:
            return None
