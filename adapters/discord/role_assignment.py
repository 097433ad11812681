"""Who has a role of a server: it moves with each turn of a rotation. The id of such a "message" is who had it last."""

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
    """Gives the role to these people, and takes it from those who had it. Raises GatewayError."""
    bearers = [each.user for each in now]
    had = before.message.split(_BETWEEN) if before is not None and before.message else []
    for user in had:
        if user not in bearers:
            await _change(call, "DELETE", role, user)
    for user in bearers:
        await _change(call, "PUT", role, user)
    return MessageRef(role, _BETWEEN.join(bearers))


async def _change(call: Call, method: str, role: ChannelRef, user: str) -> None:
    number = role.channel.removeprefix(ROLE)
    try:
        await call(Route(method, _ROUTE, guild_id=role.space, user_id=user, role_id=number))
    except DiscordApiError as refused:
        if refused.code == _NO_MEMBER:
            return  # They have left the server.
        if refused.permanent and refused.hindrance is None:
            refused.hindrance = DeliveryFailure.NO_CHANNEL  # There is no such role any more.
        raise
