"""What Slack tells of channels and people by itself: who left, who is back, and what has a new id."""

from __future__ import annotations

import logging
from collections.abc import Mapping
from itertools import islice
from typing import Any, Final, Protocol

from adapters.slack.directory import Directory, profile_of
from adapters.slack.errors import API_ERRORS, get_error_code
from adapters.slack.interaction import Interaction, Payload, get_section, of_event
from adapters.slack.markup import PLATFORM
from adapters.slack.workspaces import Installation, NotInstalledError, Workspaces
from bot.addresses import AccountRef, ChannelRef
from bot.models.interactions import PlatformInfo, Request, RequestSource, Response, SystemActor
from bot.models.member_sync import MemberStatus
from bot.ports import Store

log = logging.getLogger(__name__)

EVENTS: Final = ("channel_id_changed", "grid_migration_finished", "user_change")
"""Those that need no further scope."""
MEMBERS: Final = ("member_joined_channel", "member_left_channel")
"""They need `channels:read`, and `groups:read` for private channels."""
USER_GROUPS: Final = ("subteam_members_changed", "subteam_updated")
"""They need `usergroups:read`."""
_PUBLIC: Final = "C"
_AT_ONCE: Final = 400
"""People whose new ids Slack tells in one answer."""


class Engine(Protocol):
    async def handle(self, request: Request) -> Response: ...

    @property
    def store(self) -> Store[Any]: ...


class SlackMemberEvents:
    def __init__(self, engine: Engine, names: Directory, workspaces: Workspaces) -> None:
        self._engine = engine
        self._names = names
        self._workspaces = workspaces

    async def hears(self, installed: Installation, body: Payload) -> None:
        """One of these events."""
        event, about = get_section(body, "event"), of_event(installed.team, body)
        match event.get("type"):
            case "member_joined_channel" if about.user == installed.user:
                await self._tells(about, "place open", about.where)
            case "member_joined_channel":
                await self._sees(about, about.account, about.where, here=True)
            case "member_left_channel" if await self._is_private(
                about, event
            ):  # Else they can still read there.
                await self._sees(about, about.account, about.where, here=False)
            case "user_change":
                user = get_section(event, "user")
                account = AccountRef(PLATFORM, installed.team, str(user.get("id") or ""))
                everywhere = ChannelRef(PLATFORM, installed.team, "")
                self._names.forget(installed.team, account.user)
                known = profile_of(user, installed.team).facts(MemberStatus(account, not user.get("deleted")))
                await self._tells(about, "place seen", everywhere, known=known)
            case "subteam_members_changed":
                await self._follows(about, installed, event)
            case "subteam_updated" if (group := get_section(event, "subteam")).get("date_delete"):
                everywhere = ChannelRef(PLATFORM, installed.team, "")
                await self._tells(about, "place deleted", everywhere, {"roles": str(group.get("id") or "")})
            case "channel_id_changed":
                old, new = (
                    ChannelRef(PLATFORM, installed.team, str(event.get(name) or ""))
                    for name in ("old_channel_id", "new_channel_id")
                )
                await self._tells(about, "place moved", old, {"to": str(new)})
            case "grid_migration_finished":
                await self._renames(about, installed)
            case _:  # Somebody left a public channel, or gave a user group another name.
                pass

    async def _is_private(self, about: Interaction, event: Payload) -> bool:
        """Slack promises only that the type "C" is "typically" public. Without an answer, the next look finds out."""
        if event.get("channel_type") != _PUBLIC:
            return True
        try:
            client = await self._workspaces.client(about.team)
            answer = await client.conversations_info(channel=about.channel)
        except (NotInstalledError, *API_ERRORS):
            return False
        return bool(answer["channel"].get("is_private"))

    async def _follows(self, about: Interaction, installed: Installation, event: Payload) -> None:
        """People came into a user group, or left it."""
        everywhere, role = ChannelRef(PLATFORM, installed.team, ""), str(event.get("subteam_id") or "")
        for name, has in (("added_users", True), ("removed_users", False)):
            for user in event.get(name) or ():
                account, its = AccountRef(PLATFORM, installed.team, str(user)), frozenset((role,))
                profile = await self._names.of(installed.team, account.user)
                sighting = MemberStatus(account, marks=its) if has else MemberStatus(account, lost=its)
                if not profile.bot:
                    await self._tells(about, f"place seen {user}", everywhere, known=profile.facts(sighting))

    async def _sees(self, about: Interaction, account: AccountRef, where: ChannelRef, *, here: bool) -> None:
        await self._tells(
            about, "place seen", where, known=PlatformInfo(sighting=MemberStatus(account, here))
        )

    async def _tells(
        self,
        about: Interaction,
        path: str,
        where: ChannelRef,
        given: Mapping[str, str] | None = None,
        **more: Any,
    ) -> None:
        id_, path, given = f"{about.id} {path}", " ".join(path.split()[:2]), given or {}
        await self._engine.handle(
            Request(id_, SystemActor.PLACE, where, RequestSource.PLACE, path=path, given=given, **more)
        )

    async def _renames(self, about: Interaction, installed: Installation) -> None:
        """The workspace became part of an organisation, and people may have new ids."""
        everywhere = ChannelRef(PLATFORM, installed.team, "")
        known = iter(await self._engine.store.read(lambda tx: tx.accounts_in(str(everywhere)), long=True))
        number = 0
        while some := [account.user for account in islice(known, _AT_ONCE)]:
            number += 1
            try:
                client = await self._workspaces.client(installed.team, retry=True)
                answer = await client.migration_exchange(users=some)
            except (NotInstalledError, *API_ERRORS) as fault:
                log.warning("no new ids: %s", get_error_code(fault), extra={"action": "ids_unknown"})
                return
            new = {old: now for old, now in (answer.get("user_id_map") or {}).items() if old != now}
            refs = (str(AccountRef(PLATFORM, installed.team, each)) for pair in new.items() for each in pair)
            if new:
                about_some = Interaction(id=f"{about.id} {number}", team=about.team, user=about.user)
                await self._tells(about_some, "place renamed", everywhere, {"people": "|".join(refs)})
