"""Forwarding Slack events about membership and changed ids to the engine."""

from __future__ import annotations
import logging
from collections.abc import Mapping
from itertools import islice
from typing import Any
from typing import Final
from typing import Protocol
from adapters.slack.directory import Directory
from adapters.slack.directory import profile_of
from adapters.slack.errors import API_ERRORS
from adapters.slack.errors import get_error_code
from adapters.slack.interaction import Interaction
from adapters.slack.interaction import Payload
from adapters.slack.interaction import get_section
from adapters.slack.interaction import of_event
from adapters.slack.markup import PLATFORM
from adapters.slack.workspaces import Installation
from adapters.slack.workspaces import NotInstalledError
from adapters.slack.workspaces import Workspaces
from bot.addresses import AccountRef
from bot.addresses import ChannelRef
from bot.models.interactions import PlatformInfo
from bot.models.interactions import Request
from bot.models.interactions import RequestSource
from bot.models.interactions import Response
from bot.models.interactions import SystemActor
from bot.models.member_sync import MemberStatus
from bot.ports import Store

log = logging.getLogger(__name__)

WORKSPACE_EVENTS: Final = ("channel_id_changed", "grid_migration_finished", "user_change")
"""Events that need no additional scope."""
MEMBERS: Final = ("member_joined_channel", "member_left_channel")
"""Events that need `channels:read`, or `groups:read` for private channels."""
USER_GROUPS: Final = ("subteam_members_changed", "subteam_updated")
"""Events that need `usergroups:read`."""
_PUBLIC: Final = "C"
_AT_ONCE: Final = 400
"""The number of user ids that one `migration.exchange` call converts."""


class Engine(Protocol):
    """The part of the engine that the member event handler uses."""

    async def handle(self, request: Request) -> Response:
        """Execute a request and return its response."""

    @property
    def store(self) -> Store[Any]:
        """The engine's data store."""


class SlackMemberEvents:
    """The handler that turns events about users, channels and user groups into system requests."""

    def __init__(self, engine: Engine, names: Directory, workspaces: Workspaces) -> None:
        self._engine = engine
        self._names = names
        self._workspaces = workspaces

    async def hears(self, installed: Installation, body: Payload) -> None:
        """Report the change that a Slack event describes to the engine, or ignore it if it is irrelevant."""
        event, interaction = get_section(body, "event"), of_event(installed.team, body)
        match event.get("type"):
            case "member_joined_channel" if interaction.user == installed.user:
                await self._tells(interaction, "place open", interaction.where)
            case "member_joined_channel":
                await self._sees(interaction, interaction.account, interaction.where, here=True)
            # A user who leaves a public channel can still read it.
            case "member_left_channel" if await self._is_private(interaction, event):
                await self._sees(interaction, interaction.account, interaction.where, here=False)
            case "user_change":
                user = get_section(event, "user")
                account = AccountRef(PLATFORM, installed.team, str(user.get("id") or ""))
                workspace = ChannelRef(PLATFORM, installed.team, "")
                self._names.forget(installed.team, account.user)
                info = profile_of(user, installed.team).facts(MemberStatus(account, not user.get("deleted")))
                await self._tells(interaction, "place seen", workspace, platform_info=info)
            case "subteam_members_changed":
                await self._follows(interaction, installed, event)
            case "subteam_updated" if (group := get_section(event, "subteam")).get("date_delete"):
                workspace = ChannelRef(PLATFORM, installed.team, "")
                await self._tells(
                    interaction, "place deleted", workspace, {"roles": str(group.get("id") or "")}
                )
            case "channel_id_changed":
                old, new = (
                    ChannelRef(PLATFORM, installed.team, str(event.get(name) or ""))
                    for name in ("old_channel_id", "new_channel_id")
                )
                await self._tells(interaction, "place moved", old, {"to": str(new)})
            case "grid_migration_finished":
                await self._renames(interaction, installed)
            case _:  # A user left a public channel, or a user group was renamed.
                pass

    async def _is_private(self, about: Interaction, event: Payload) -> bool:
        """Return whether the event's channel is private.

        Slack documents type "C" only as "typically" public, so that type is looked up. If the lookup fails,
        the channel counts as public until the next member sync.
        """
        if event.get("channel_type") != _PUBLIC:
            return True
        try:
            client = await self._workspaces.client(about.team)
            response = await client.conversations_info(channel=about.channel)
        except (NotInstalledError, *API_ERRORS):
            return False
        return bool(response["channel"].get("is_private"))

    async def _follows(self, about: Interaction, installed: Installation, event: Payload) -> None:
        """Report each user who was added to or removed from a user group."""
        workspace, role = ChannelRef(PLATFORM, installed.team, ""), str(event.get("subteam_id") or "")
        for name, was_added in (("added_users", True), ("removed_users", False)):
            for user in event.get(name) or ():
                account, roles = AccountRef(PLATFORM, installed.team, str(user)), frozenset((role,))
                profile = await self._names.of(installed.team, account.user)
                status = (
                    MemberStatus(account, marks=roles) if was_added else MemberStatus(account, lost=roles)
                )
                if not profile.bot:
                    await self._tells(about, f"place seen {user}", workspace, platform_info=profile.facts(status))

    async def _sees(self, about: Interaction, account: AccountRef, where: ChannelRef, *, here: bool) -> None:
        await self._tells(
            about, "place seen", where, platform_info=PlatformInfo(sighting=MemberStatus(account, here))
        )

    async def _tells(
        self,
        about: Interaction,
        path: str,
        where: ChannelRef,
        given: Mapping[str, str] | None = None,
        known: PlatformInfo | None = None,
    ) -> None:
        """Send a system request. Any words in `path` after the second only make the request id unique."""
        request = Request(
            f"{about.id} {path}",
            SystemActor.PLACE,
            where,
            RequestSource.PLACE,
            path=" ".join(path.split()[:2]),
            given=given or {},
            known=known or PlatformInfo(),
        )
        await self._engine.handle(request)

    async def _renames(self, about: Interaction, installed: Installation) -> None:
        """Report the new user ids after a workspace has migrated to an Enterprise Grid organisation."""
        workspace = ChannelRef(PLATFORM, installed.team, "")
        accounts = iter(
            await self._engine.store.read(lambda tx: tx.list_workspace_accounts(str(workspace)), long=True)
        )
        batch_number = 0
        while batch := [account.user for account in islice(accounts, _AT_ONCE)]:
            batch_number += 1
            try:
                client = await self._workspaces.client(installed.team, retry=True)
                response = await client.migration_exchange(users=batch)
            except (NotInstalledError, *API_ERRORS) as error:
                log.warning("no new ids: %s", get_error_code(error), extra={"action": "ids_unknown"})
                return
            id_map = {
                old: new_id for old, new_id in (response.get("user_id_map") or {}).items() if old != new_id
            }
            refs = (
                str(AccountRef(PLATFORM, installed.team, user)) for pair in id_map.items() for user in pair
            )
            if id_map:
                batch_interaction = Interaction(
                    id=f"{about.id} {batch_number}", team=about.team, user=about.user
                )
                await self._tells(batch_interaction, "place renamed", workspace, {"people": "|".join(refs)})
