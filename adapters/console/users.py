"""People and channels on the console, and their requests. A name is an account, as soon as somebody uses
it."""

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

# Says what is no part of a name. `\w` would lack signs of many scripts.
NAME = r"[^\s@#:;,!?/\\|<>=(){}\[\]\"'“”„«»،؛؟、。]+"
_MENTION = rf"(?<!\w)@({NAME})"
_NOTHING = PlatformInfo()
_AT_THE_END = ".-’"
"""Signs that end a sentence, and not a name."""


def account(name: str) -> AccountRef:
    """The account of a name. Capitals make no difference."""
    return AccountRef(PLATFORM, SPACE, unicodedata.normalize("NFC", name).casefold())


def where(name: str, channel: str) -> ChannelRef:
    """`channel` is `#name`, or `dm` for the private conversation with the bot."""
    if channel == DM:
        return ChannelRef.private(account(name))
    return ChannelRef(PLATFORM, SPACE, unicodedata.normalize("NFC", channel.removeprefix("#")).casefold())


def named(text: str) -> list[str]:
    """The names that are mentioned in a text."""
    return [name for match in re.findall(_MENTION, text) if (name := match.rstrip(_AT_THE_END))]


def mentions(text: str) -> Mapping[str, AccountRef]:
    """The accounts that are mentioned in a text."""
    return {f"@{name}": account(name) for name in named(text)}


@dataclass(slots=True)
class ConsoleUsers:
    """Makes requests, each with an id of its own. `gone`: who left; `roles`: what else the place says of people."""

    locale: str = ""
    zone: str = ""
    gone: set[AccountRef] = field(default_factory=set)
    roles: dict[str, set[AccountRef]] = field(default_factory=dict)
    """Who has each role: "@ngo"."""
    _run: str = field(default_factory=generate_key)
    _count: int = 0

    def says(self, name: str, line: str, place: ChannelRef) -> Request:
        return self._asks(name, place, RequestSource.LINE, line, line=line)

    def presses(self, name: str, button: Button, place: ChannelRef, card: MessageRef | None) -> Request:
        return self._asks(
            name, place, RequestSource.PRESS, path=button.path, given=dict(button.values), card=card
        )

    def fills(self, name: str, form: Form, given: Mapping[str, str], place: ChannelRef) -> Request:
        """Sends a form back."""
        text = " ".join(given.values())
        return self._asks(
            name, place, RequestSource.FORM, text, path=form.path, given=given, draft=form.draft
        )

    def wonders(self, name: str, path: str, given: Mapping[str, str], place: ChannelRef) -> Request:
        """Asks for suggestions while typing."""
        return self._asks(name, place, RequestSource.LINE, path=path, given=given)

    def _asks(
        self, name: str, place: ChannelRef, door: RequestSource, text: str = "", **more: Any
    ) -> Request:
        known = self.known(name, place, text)
        return Request(
            id=self.next_id(), actor=account(name), channel=place, source=door, known=known, **more
        )

    def next_id(self) -> str:
        self._count += 1
        return f"{PLATFORM} {self._run} {self._count}"

    def known(self, name: str, place: ChannelRef, text: str = "") -> PlatformInfo:
        channel = "" if place.is_private else place.channel
        return PlatformInfo(
            name=name,
            sighting=self.sighting(name),
            locale=self.locale,
            zone=self.zone,
            channel=channel,
            mentions=mentions(text),
        )

    def sighting(self, name: str) -> MemberStatus:
        who = account(name)
        roles = frozenset(role for role, people in self.roles.items() if who in people)
        return MemberStatus(who, here=who not in self.gone, marks=roles, lost=None)

    def with_roles(self, request: Request, typed: Sequence[str]) -> Request:
        """Says which of the words are roles: those that somebody has, and all that shall be stakeholder groups."""
        founds = "stakeholders" in request.line or "stakeholders" in request.given
        roles = {
            word: UserGroup(
                name=word, unread=UserGroupFailure.NEVER, mark=word, people=len(self.roles.get(word, ()))
            )
            for word in typed
            if word in self.roles or founds
        }
        mentions = {word: who for word, who in request.known.mentions.items() if word not in roles}
        known = replace(request.known, user_groups=roles, mentions=mentions)
        return replace(request, known=known) if roles else request

    def counts(self) -> Request:
        """The platform says how many people have each role."""
        people = "|".join(f"{role}|{len(people)}" for role, people in self.roles.items())
        return self._by_itself("place counted", {"people": people})

    def deletes(self, role: str) -> Request:
        """Somebody deletes a role of the place."""
        self.roles.pop(role, None)
        return self._by_itself("place deleted", {"roles": role})

    def tells(self, name: str) -> Request:
        """The platform says of somebody what it sees now."""
        return self._by_itself("place seen", {}, PlatformInfo(name=name, sighting=self.sighting(name)))

    def _by_itself(self, path: str, given: Mapping[str, str], known: PlatformInfo = _NOTHING) -> Request:
        where = ChannelRef(PLATFORM, SPACE, "")
        return Request(
            self.next_id(), SystemActor.PLACE, where, RequestSource.PLACE, path=path, given=given, known=known
        )
