"""Assignment of a guild role to whoever has the current turn in a rotation.

The outbox treats an assignment as a message, whose id lists the users who last received the role.
"""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Iterable
from typing import Any, Final

from adapters.discord.errors import DiscordApiError
from adapters.discord.internals import Route
from bot.addresses import ROLE, AccountRef, ChannelRef, MessageRef
from bot.errors import DeliveryFailure

_ROUTE: Final = "/guilds/{guild_id}/members/{user_id}/roles/{role_id}"
_BETWEEN: Final = "+"
_NO_MEMBER: Final = 10007

Call = Callable[[Route], Awaitable[Any]]


async def give(
    call: Call, role: ChannelRef, now: Iterable[AccountRef], before: MessageRef | None
) -> MessageRef:
    """Add a role to the given accounts, and remove it from the others in the previous assignment.

    Users who have left the guild are skipped.

    Raises:
        GatewayError: A request failed.
    """
    user_ids = [account.user for account in now]
    previous_ids = before.message.split(_BETWEEN) if before is not None and before.message else []
    for user_id in previous_ids:
        if user_id not in user_ids:
            await _change(call, "DELETE", role, user_id)
    for user_id in user_ids:
        await _change(call, "PUT", role, user_id)
    return MessageRef(role, _BETWEEN.join(user_ids))


async def _change(call: Call, method: str, role: ChannelRef, user: str) -> None:
    role_id = role.channel.removeprefix(ROLE)
    try:
        await call(Route(method, _ROUTE, guild_id=role.space, user_id=user, role_id=role_id))
    except DiscordApiError as error:
        if error.code == _NO_MEMBER:
            return  # The user has left the guild.
        if error.permanent and error.hindrance is None:
            error.hindrance = DeliveryFailure.NO_CHANNEL  # The role has been deleted.
        raise
