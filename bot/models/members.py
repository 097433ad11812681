"""Who asks, and where: the values that every command is given, read once per command."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from datetime import datetime, timedelta
from enum import StrEnum
from types import MappingProxyType
from typing import Final

from bot.addresses import AccountRef
from bot.frozen import frozen
from bot.i18n import Text
from bot.i18n.catalog import find_language
from bot.models.interactions import PlatformInfo, UserLocale


class Role(StrEnum):
    """What a seat may do, each including the ones before."""

    OBSERVER = "observer"
    MEMBER = "member"
    FACILITATOR = "facilitator"
    COORDINATOR = "coordinator"

    @property
    def rank(self) -> int:
        return _RANKS[self]


_RANKS = {role: rank for rank, role in enumerate(Role)}


def higher(role: Role, lent: Role | None) -> Role:
    return lent if lent is not None and lent.rank > role.rank else role


ROLE_WORDS: Final[Mapping[str, Role]] = MappingProxyType(
    dict.fromkeys(
        "chair chairs facilitators".split(),
        Role.FACILITATOR,
    )
    | dict.fromkeys(
        "admin administrator organiser organizer secretary".split(),
        Role.COORDINATOR,
    )
)
"""What people call a role besides its own name, in small letters."""


class GroupStatus(StrEnum):
    """Where a group is in its life: `forming` until its first poll has closed."""

    FORMING = "forming"
    ACTIVE = "active"
    CLOSED = "closed"


class JoinPolicy(StrEnum):
    """How one gets a seat without being added."""

    OPEN = "open"
    """In a channel of the group one joins at once. On the web, a coordinator lets people in."""
    APPROVED = "approved"
    """A coordinator lets people in everywhere."""
    EVERYBODY = "everybody"
    """One joins at once everywhere."""
    ROLES = "roles"
    """Who has one of the group's roles is a member. Others are added by a coordinator."""


class JoinMethod(StrEnum):
    """How somebody got their seat."""

    FOUNDER = "founder"
    """They were there before the group's first poll had closed."""
    ADDED = "added"
    """A coordinator added their account."""
    INVITED = "invited"
    """A coordinator put them on the list before they came."""
    JOINED = "joined"
    """They let themselves in."""
    LET_IN = "let in"
    """They asked, and a coordinator agreed."""
    ROLE = "role"
    """They have a role or user group that the group follows."""
    GUEST = "guest"
    """They never came in: they commented from outside. The seat ended when it began, so it gives no right."""


class InvitationStatus(StrEnum):
    """How far somebody was invited by e-mail who has not come yet."""

    NONE = ""
    """They have come, or nobody sends them anything."""
    WAITING = "waiting"
    """Others are invited first."""
    SENT = "sent"
    REMINDED = "reminded"
    """They get no more."""


class RoleSyncMode(StrEnum):
    """Which roles and user groups of a platform matter to a group."""

    NOTHING = ""
    VOTERS = "voters"
    """Some give a vote."""
    PARTS = "parts"
    """Some also make people observer, facilitator or coordinator."""


NEW_MEMBER_PERIOD = timedelta(days=7)
"""How long somebody who let themselves in is a new member."""


class SpeakerOrder(StrEnum):
    """Who speaks next in a meeting."""

    FAIR = "fair"
    """Who has not spoken, and whose stakeholder group has spoken least often."""
    ASKED = "asked"
    """Who asked first."""


DEFAULT_STAKEHOLDERS = (
    Text("government"),
    Text("private sector"),
    Text("civil society"),
    Text("technical community"),
)
"""The constituencies of multistakeholder processes since the Tunis Agenda; stored in the language that
the group has when it begins."""
OFFERED_STAKEHOLDERS = (
    Text("Government"),
    Text("Private sector"),
    Text("Civil society"),
    Text("Technical community"),
    Text("Academia"),
    Text("Media"),
    Text("Youth"),
)
"""What a new group can tick. Their names are understood in all our languages."""


@frozen
class Person:
    """A human. `id` is None while an account has never done anything that is kept."""

    id: int | None
    name: str
    language: str = ""
    zone: str = ""
    """What they chose, or empty. Only `bot.models.members.resolve_locale` says how they read."""
    heard_locale: str = ""
    heard_zone: str = ""
    """What a platform told last, or empty."""
    waits: bool = False
    """They asked to join this group, and no coordinator has let them in yet. Until then they have no seat."""
    gone: bool = False
    """They left the place where this group meets, or `lost_role`. Until they are back they have no seat."""
    lost_role: bool = False
    usual: UserLocale = UserLocale()
    """How their first group reads. It is only looked up where no group is meant."""


def is_active_member(waits: bool, gone: bool) -> bool:
    """Whether somebody who has a seat is in the group now. In SQL it is `PRESENT`."""
    return not (waits or gone)


@frozen
class Group:
    id: int
    key: str
    name: str
    zone: str
    language: str
    stage: GroupStatus
    joining: JoinPolicy
    last_at: datetime
    """The moment of the last entry: no later one is stamped before it."""
    public_from: datetime | None = None
    """The web shows what begins from then on. None: the group is private."""
    address: str = ""
    """Of its page on the web: "harmattan"."""
    follows: RoleSyncMode = RoleSyncMode.NOTHING
    terms: str = ""
    """Its terms for contributions: a sentence or a link. Who takes part reads them."""

    @property
    def reader(self) -> UserLocale:
        return UserLocale(self.language, self.zone)

    def was_public(self, at: datetime) -> bool:
        return self.public_from is not None and self.public_from <= at

    @property
    def mark(self) -> tuple[tuple[str, str], ...]:
        """What a button needs to mean this group."""
        return (("group", str(self.id)),)


@frozen
class Membership:
    """A person's place in a group. `number` is the pseudonym in the record ("participant 7")."""

    id: int
    number: int
    stakeholder: str
    role: Role
    lent: Role | None
    """A role that is lent until `lent_until`: who has the turn facilitates."""
    lent_until: datetime | None
    """None: until it is taken back."""
    votes: bool
    """Staff of the group do not."""
    added_by: int
    """Who added them, until they do something themselves."""
    held_by: str
    """The role or user group by which they have it, as the platform calls it. Empty: they have it by themselves."""

    @property
    def acts_as(self) -> Role:
        """The higher one of its own role and the lent one."""
        return higher(self.role, self.lent)

    @property
    def coordinates(self) -> bool:
        return self.acts_as is Role.COORDINATOR

    def at(self, at: datetime) -> Membership:
        """The seat as it acts at a moment: what was lent until then is lent no more."""
        if self.lent is None or self.lent_until is None or at < self.lent_until:
            return self
        return replace(self, lent=None, lent_until=None)


@frozen
class CallerInfo:
    """What one query says about a request."""

    person: Person | None
    group: Group | None
    seat: Membership | None


# How somebody reads: what they chose comes first, then what their platform says, then what their group has.

_UNTOLD: Final = PlatformInfo()


def resolve_locale(
    person: Person, group: Group | None = None, at: datetime | None = None, known: PlatformInfo = _UNTOLD
) -> UserLocale:
    """`group`: the one that it is about. Without one, the person's first group counts. `known`: what the platform says
    just now, of somebody who asks."""
    locale = known.locale or person.heard_locale
    language = person.language or (locale and find_language(locale))
    usual = group or person.usual
    zone = own_zone(person, known) or usual.zone
    return UserLocale(language or usual.language, zone, at, "" if language else locale)


def own_zone(person: Person, known: PlatformInfo) -> str:
    """Empty where nobody knows it."""
    return person.zone or known.zone or person.heard_zone


def has_changed(account: AccountRef, person: Person, known: PlatformInfo) -> bool:
    """Whether the platform says something new of their name, language or zone."""
    is_new = heard(account, person, known) != (person.heard_locale, person.heard_zone)
    return is_new or is_renamed(account, person, known)


def is_renamed(account: AccountRef, person: Person, known: PlatformInfo) -> bool:
    """Whether the platform is sure of a new name, or we only had an id."""
    return known.name not in ("", person.name) and (known.current or person.name == account.user)


def heard(account: AccountRef, person: Person, known: PlatformInfo) -> tuple[str, str]:
    """The locale and zone to keep, for messages that come by themselves. A browser speaks only for its own pages."""
    told = _UNTOLD if account.is_email else known
    return told.locale or person.heard_locale, told.zone or person.heard_zone
