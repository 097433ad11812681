"""Console users and channels, and the requests that they send.

Any name is an account as soon as it is used.
"""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from adapters.console.gateway import PLATFORM, SPACE
from bot.addresses import AccountRef, ChannelRef, MessageRef
from bot.blocks import Button
from bot.models.interactions import (
    Form,
    PlatformInfo,
    Request,
    RequestSource,
    SystemActor,
    UserGroup,
    UserGroupFailure,
)
from bot.models.member_sync import MemberStatus
from bot.system import generate_key

MAIN = "#main"
DM = "dm"
"""The name of the private conversation with the bot."""

# A negated class, because `\w` omits the combining marks of many scripts.
NAME = r"[^\s@#:;,!?/\\|<>=(){}\[\]\"'“”„«»،؛؟、。]+"
_MENTION = rf"(?<!\w)@({NAME})"
_NOTHING = PlatformInfo()
_AT_THE_END = ".-’"
"""Characters that end a sentence, and are not part of a mentioned name."""


def account(name: str) -> AccountRef:
    """Return the console account for a name, ignoring letter case."""
    return AccountRef(PLATFORM, SPACE, unicodedata.normalize("NFC", name).casefold())


def where(name: str, channel: str) -> ChannelRef:
    """Return the channel for `#name`, or the user's private conversation with the bot for `dm`."""
    if channel == DM:
        return ChannelRef.private(account(name))
    return ChannelRef(PLATFORM, SPACE, unicodedata.normalize("NFC", channel.removeprefix("#")).casefold())


def named(text: str) -> list[str]:
    """List the names that a text mentions with `@`."""
    return [name for match in re.findall(_MENTION, text) if (name := match.rstrip(_AT_THE_END))]


def mentions(text: str) -> Mapping[str, AccountRef]:
    """Map each `@name` in a text to its console account."""
    return {f"@{name}": account(name) for name in named(text)}


@dataclass(slots=True)
class ConsoleUsers:
    """The simulated workspace, which tracks users and roles and builds their requests."""

    locale: str = ""
    zone: str = ""
    gone: set[AccountRef] = field(default_factory=set)
    """The accounts that have left the workspace."""
    roles: dict[str, set[AccountRef]] = field(default_factory=dict)
    """The holders of each role, by a name such as "@ngo"."""
    _run: str = field(default_factory=generate_key)
    _count: int = 0

    def says(self, name: str, line: str, place: ChannelRef) -> Request:
        """Build the request for a typed command."""
        return self._asks(name, place, RequestSource.LINE, line, line=line)

    def presses(self, name: str, button: Button, place: ChannelRef, card: MessageRef | None) -> Request:
        """Build the request for a button click."""
        return self._asks(
            name, place, RequestSource.PRESS, path=button.path, arguments=dict(button.values), card=card
        )

    def fills(self, name: str, form: Form, given: Mapping[str, str], place: ChannelRef) -> Request:
        """Build the request for a form submission."""
        text = " ".join(given.values())
        return self._asks(
            name, place, RequestSource.FORM, text, path=form.path, arguments=given, draft=form.draft
        )

    def wonders(self, name: str, path: str, given: Mapping[str, str], place: ChannelRef) -> Request:
        """Build a request for suggestions while a command is being typed."""
        return self._asks(name, place, RequestSource.LINE, path=path, arguments=given)

    def _asks(
        self, name: str, place: ChannelRef, door: RequestSource, text: str = "", **more: Any
    ) -> Request:
        info = self.known(name, place, text)
        return Request(id=self.next_id(), actor=account(name), channel=place, source=door, known=info, **more)

    def next_id(self) -> str:
        """Return a new request id, which is unique across runs."""
        self._count += 1
        return f"{PLATFORM} {self._run} {self._count}"

    def known(self, name: str, place: ChannelRef, text: str = "") -> PlatformInfo:
        """Describe a user, their channel and the mentions in a text, as a chat platform would."""
        channel_name = "" if place.is_private else place.channel
        return PlatformInfo(
            name=name,
            sighting=self.sighting(name),
            locale=self.locale,
            zone=self.zone,
            channel=channel_name,
            mentions=mentions(text),
        )

    def sighting(self, name: str) -> MemberStatus:
        """Return whether a user is in the workspace, and which roles they have."""
        user_account = account(name)
        roles = frozenset(role for role, holders in self.roles.items() if user_account in holders)
        return MemberStatus(user_account, here=user_account not in self.gone, marks=roles, lost=None)

    def with_roles(self, request: Request, typed: Sequence[str]) -> Request:
        """Return the request with those of the words that name roles resolved as user groups.

        A word names a role if that role exists, or if the request defines stakeholder groups.
        """
        sets_stakeholders = "stakeholders" in request.line or "stakeholders" in request.given
        roles = {
            word: UserGroup(
                name=word, unread=UserGroupFailure.NEVER, mark=word, people=len(self.roles.get(word, ()))
            )
            for word in typed
            if word in self.roles or sets_stakeholders
        }
        user_mentions = {
            word: user_account for word, user_account in request.known.mentions.items() if word not in roles
        }
        info = replace(request.known, user_groups=roles, mentions=user_mentions)
        return replace(request, known=info) if roles else request

    def counts(self) -> Request:
        """Build the workspace event that reports how many users have each role."""
        role_counts = "|".join(f"{role}|{len(holders)}" for role, holders in self.roles.items())
        return self._by_itself("place counted", {"people": role_counts})

    def deletes(self, role: str) -> Request:
        """Delete a role, and return the workspace event that reports this."""
        self.roles.pop(role, None)
        return self._by_itself("place deleted", {"roles": role})

    def tells(self, name: str) -> Request:
        """Build the workspace event that reports a user's current status."""
        return self._by_itself("place seen", {}, PlatformInfo(name=name, sighting=self.sighting(name)))

    def _by_itself(self, path: str, given: Mapping[str, str], known: PlatformInfo = _NOTHING) -> Request:
        channel = ChannelRef(PLATFORM, SPACE, "")
        return Request(
            self.next_id(),
            SystemActor.PLACE,
            channel,
            RequestSource.PLACE,
            path=path,
            given=given,
            known=known,
        )
