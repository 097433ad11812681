"""Assignment of a guild role to whoever has the current turn in a rotation."""

from collections.abc import Awaitable, Callable, Iterable
from typing import Any, Final

from adapters.common.role_grants import RoleGrants
from adapters.discord.errors import UNKNOWN_MEMBER_ERROR_CODE, DiscordApiError
from adapters.discord.internals import Route
from bot.addresses import ROLE_CHANNEL_PREFIX, AccountRef, ChannelRef, MessageRef
from bot.delivery_failures import DeliveryFailure

_MEMBER_ROUTE: Final = "/guilds/{guild_id}/members/{user_id}"
_MEMBER_ROLE_ROUTE: Final = f"{_MEMBER_ROUTE}/roles/{{role_id}}"

ApiCall = Callable[[Route], Awaitable[Any]]


async def replace_role_holders(
    call_api: ApiCall, grants: RoleGrants, role: ChannelRef, accounts: Iterable[AccountRef], previous: MessageRef | None
) -> MessageRef:
    """Add a role to the given accounts, and remove it from the others to whom the bot gave it.

    Users who have left the guild are skipped.

    The returned reference is `previous` for the next call.

    Raises:
        GatewayError: A request failed.
    """
    wanted = {account.user for account in accounts}
    for user_id in sorted(grants.get_user_ids(role, previous) - wanted):
        await _update_member_role(call_api, "DELETE", role, user_id)
    for user_id in sorted(wanted):
        if await _is_member_without_role(call_api, role, user_id):
            with grants.track_attempt(role, [user_id]):
                await _update_member_role(call_api, "PUT", role, user_id)
    return grants.finish_assignment(role, grants.get_user_ids(role, previous) & wanted)


async def _is_member_without_role(call_api: ApiCall, role: ChannelRef, user_id: str) -> bool:
    try:
        member = await call_api(Route("GET", _MEMBER_ROUTE, guild_id=role.workspace, user_id=user_id))
    except DiscordApiError as error:
        if error.code == UNKNOWN_MEMBER_ERROR_CODE:
            return False
        raise
    return role.channel.removeprefix(ROLE_CHANNEL_PREFIX) not in member["roles"]


async def _update_member_role(call_api: ApiCall, method: str, role: ChannelRef, user_id: str) -> None:
    role_id = role.channel.removeprefix(ROLE_CHANNEL_PREFIX)
    try:
        await call_api(Route(method, _MEMBER_ROLE_ROUTE, guild_id=role.workspace, user_id=user_id, role_id=role_id))
    except DiscordApiError as error:
        if error.code == UNKNOWN_MEMBER_ERROR_CODE:
            return  # The user has left the guild.
        if error.permanent and error.failure is None:
            error.failure = DeliveryFailure.NO_CHANNEL  # The role has been deleted.
        raise
