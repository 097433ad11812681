"""Forwarding Slack events about membership and changed ids to the engine."""

import logging
from collections.abc import Mapping
from itertools import islice
from typing import Final, Protocol

from adapters.slack.directory import UserDirectory, parse_profile
from adapters.slack.errors import API_EXCEPTION_TYPES, get_error_code
from adapters.slack.interaction import Payload, SlackInteraction, get_nested_object, parse_event
from adapters.slack.markup import PLATFORM
from adapters.slack.workspaces import Installation, NotInstalledError, WorkspaceRegistry
from bot.addresses import AccountRef, ChannelRef
from bot.contracts.interactions import Request, RequestSource, Response, SystemActor
from bot.contracts.member_sync import MemberStatus
from bot.contracts.platform_info import PlatformInfo
from bot.ports.store import ChatOperations, Store

log = logging.getLogger(__name__)

WORKSPACE_EVENTS: Final = ("channel_id_changed", "grid_migration_finished", "user_change")
"""Events that need no additional scope."""
CHANNEL_MEMBER_EVENTS: Final = ("member_joined_channel", "member_left_channel")
"""Events that need `channels:read`, or `groups:read` for private channels."""
USER_GROUP_EVENTS: Final = ("subteam_members_changed", "subteam_updated")
"""Events that need `usergroups:read`."""
_PUBLIC_CHANNEL_TYPE: Final = "C"
_MIGRATION_BATCH_SIZE: Final = 400
"""The number of user ids that one `migration.exchange` call converts."""


class MemberEventEngine(Protocol):
    """The part of the engine that the member event handler uses."""

    async def handle(self, request: Request) -> Response:
        """Execute a request and return its response."""

    @property
    def store(self) -> Store[ChatOperations]:
        """The engine's data store."""


class SlackMemberEvents:
    """The handler that turns events about users, channels and user groups into system requests."""

    def __init__(self, engine: MemberEventEngine, directory: UserDirectory, workspaces: WorkspaceRegistry) -> None:
        self._engine = engine
        self._directory = directory
        self._workspaces = workspaces

    async def handle_event(self, installation: Installation, body: Payload) -> None:
        """Report the change that a Slack event describes to the engine, or ignore it if it is irrelevant."""
        event = get_nested_object(body, "event")
        interaction = parse_event(installation.team_id, body)
        workspace = ChannelRef(PLATFORM, installation.team_id, "")
        match event.get("type"):
            case "member_joined_channel" if interaction.user_id == installation.bot_user_id:
                await self._send_request(interaction, "workspace open", interaction.channel_ref)
                await self._send_request(interaction, "group greet", interaction.channel_ref)
            case "member_joined_channel":
                await self._report_presence(interaction, is_present=True)
            # A user who leaves a public channel can still read it.
            case "member_left_channel" if await self._is_private_channel(interaction, event):
                await self._report_presence(interaction, is_present=False)
            case "user_change":
                user = get_nested_object(event, "user")
                account = await self._directory.resolve_account(installation.team_id, str(user.get("id") or ""))
                self._directory.invalidate_profile(installation.team_id, account.user)
                info = parse_profile(user, installation.team_id).to_platform_info(
                    MemberStatus(account, not user.get("deleted"))
                )
                await self._send_request(interaction, "workspace seen", workspace, platform_info=info)
            case "subteam_members_changed":
                await self._report_user_group_change(interaction, installation, event)
            case "subteam_updated" if (group := get_nested_object(event, "subteam")).get("date_delete"):
                await self._send_request(
                    interaction, "workspace deleted", workspace, {"roles": str(group.get("id") or "")}
                )
            case "channel_id_changed":
                old, new = (
                    ChannelRef(PLATFORM, installation.team_id, str(event.get(name) or ""))
                    for name in ("old_channel_id", "new_channel_id")
                )
                await self._send_request(interaction, "workspace moved", old, {"to": str(new)})
            case "grid_migration_finished":
                await self._migrate_user_ids(interaction, installation)
            case _:  # A user left a public channel, or a user group was renamed.
                pass

    async def _is_private_channel(self, interaction: SlackInteraction, event: Payload) -> bool:
        """Return whether the event's channel is private.

        Slack documents type "C" only as "typically" public, so that type is looked up. If the lookup fails,
        the channel counts as public until the next member sync.
        """
        if event.get("channel_type") != _PUBLIC_CHANNEL_TYPE:
            return True
        try:
            client = await self._workspaces.get_client(interaction.team_id)
            response = await client.conversations_info(channel=interaction.channel_id)
        except (NotInstalledError, *API_EXCEPTION_TYPES):
            return False
        return bool(response["channel"].get("is_private"))

    async def _report_user_group_change(
        self, interaction: SlackInteraction, installation: Installation, event: Payload
    ) -> None:
        """Report each user who was added to or removed from a user group."""
        workspace = ChannelRef(PLATFORM, installation.team_id, "")
        role = str(event.get("subteam_id") or "")
        for name, was_added in (("added_users", True), ("removed_users", False)):
            for user in event.get(name) or ():
                account = await self._directory.resolve_account(installation.team_id, str(user))
                roles = frozenset((role,))
                profile = await self._directory.fetch_profile(installation.team_id, account.user)
                status = (
                    MemberStatus(account, role_ids=roles) if was_added else MemberStatus(account, absent_role_ids=roles)
                )
                if not profile.is_bot:
                    await self._send_request(
                        interaction,
                        f"workspace seen {user}",
                        workspace,
                        platform_info=profile.to_platform_info(status),
                    )

    async def _report_presence(self, interaction: SlackInteraction, *, is_present: bool) -> None:
        account = await self._directory.resolve_account(interaction.team_id, interaction.user_id)
        await self._send_request(
            interaction,
            "workspace seen",
            interaction.channel_ref,
            platform_info=PlatformInfo(member_status=MemberStatus(account, is_present, has_just_changed=True)),
        )

    async def _send_request(
        self,
        interaction: SlackInteraction,
        path: str,
        channel: ChannelRef,
        arguments: Mapping[str, str] | None = None,
        platform_info: PlatformInfo | None = None,
    ) -> None:
        """Send a system request. Any words in `path` after the second only make the request id unique."""
        request = Request(
            f"{interaction.idempotency_key} {path}",
            SystemActor.PLATFORM,
            channel,
            RequestSource.PLATFORM_EVENT,
            path=" ".join(path.split()[:2]),
            arguments=arguments or {},
            platform_info=platform_info or PlatformInfo(),
        )
        await self._engine.handle(request)

    async def _migrate_user_ids(self, interaction: SlackInteraction, installation: Installation) -> None:
        """Report the new user ids after a workspace has migrated to an Enterprise Grid organisation."""
        workspace = ChannelRef(PLATFORM, installation.team_id, "")
        accounts = iter(await self._engine.store.read(lambda tx: tx.list_workspace_accounts(str(workspace)), long=True))
        batch_number = 0
        while batch := [account.user for account in islice(accounts, _MIGRATION_BATCH_SIZE)]:
            batch_number += 1
            try:
                client = await self._workspaces.get_client(installation.team_id, retry=True)
                response = await client.migration_exchange(users=batch)
            except (NotInstalledError, *API_EXCEPTION_TYPES) as error:
                log.warning(
                    "user id migration failed: %s",
                    get_error_code(error),
                    extra={"action": "id_migration_failed"},
                )
                return
            id_map = {old: new_id for old, new_id in (response.get("user_id_map") or {}).items() if old != new_id}
            refs = (str(AccountRef(PLATFORM, installation.team_id, user)) for pair in id_map.items() for user in pair)
            if id_map:
                batch_interaction = SlackInteraction(
                    idempotency_key=f"{interaction.idempotency_key} {batch_number}",
                    team_id=interaction.team_id,
                    user_id=interaction.user_id,
                )
                await self._send_request(batch_interaction, "workspace renamed", workspace, {"people": "|".join(refs)})
