"""What crosses between the engine and a platform, and nothing else."""

from __future__ import annotations

import re
from collections.abc import Callable, Container, Mapping
from dataclasses import field, replace
from datetime import datetime, timedelta
from enum import StrEnum

from bot.addresses import AccountRef, ChannelRef, MessageRef
from bot.blocks import Block, Button, ButtonRow, ListItem, Paragraph, Tone
from bot.errors import ErrorCode, FieldError
from bot.frozen import frozen
from bot.i18n import LazyText, Text
from bot.models.arguments import join_list, split_list
from bot.models.auth import AuthLevel
from bot.models.calendar_event import CalendarEvent
from bot.models.member_sync import MemberStatus
from bot.models.webhooks import WebhookRequest


class RequestSource(StrEnum):
    """How a request came to us."""

    SLASH = "slash"
    LINE = "line"
    PRESS = "press"
    FORM = "form"
    SHORTCUT = "shortcut"
    PAGE = "page"
    """They opened an address on the web."""
    CLOCK = "clock"
    PLACE = "place"


class SystemActor(StrEnum):
    """Who asks when it is no account."""

    PUBLIC = "public"
    CLOCK = "clock"
    PLACE = "place"
    """A platform tells what happened there."""


class UserGroupFailure(StrEnum):
    """Why it is not known who is in a user group."""

    NEVER = "never"
    """This platform does not tell us."""
    DENIED = "denied"
    """We lack a permission there, which an operator can give us."""
    GONE = "gone"
    DISABLED = "disabled"
    LARGE = "large"
    """More people than `MOST_IN_USER_GROUP`."""
    FAILED = "failed"
    """The platform could not be asked now."""


MOST_IN_USER_GROUP = 2000
"""As many as the lines of a pasted list."""


@frozen(kw_only=True)
class UserGroup:
    """A user group of a platform, as it was read for one request."""

    name: str
    """As people mention it: "@civil"."""
    accounts: Mapping[AccountRef, str] = field(default_factory=dict)
    """Who is in it and can take part, and how the platform shows them."""
    left_out: tuple[str, ...] = ()
    """Names of bots and of deactivated users in it."""
    unsure: int = 0
    """How many more are in it: the platform did not say who or what they are."""
    unread: UserGroupFailure | None = None
    """Why we do not know who is in it. None: we know."""
    lacks: str = ""
    """The permission that we would need, as the platform calls it."""
    mark: str = ""
    """Its id, where a group can follow it."""
    people: int = 0
    """How many people have it, also where nobody tells who they are."""


@frozen(kw_only=True)
class PlatformCapabilities:
    """What a platform can do, whatever the request. The defaults describe a plain chat.

    The engine and the features ask for a capability, never for a platform's name. What differs from one request to
    the next is in `PlatformInfo`.
    """

    has_channels: bool = True
    """Requests come from shared channels, in which people see the group's cards."""
    has_commands: bool = True
    """People can type commands."""
    has_mentions: bool = True
    """People can pick somebody with an @-mention."""
    has_pages: bool = False
    """Replies and forms are whole pages, with room for tables and for any number of fields."""
    has_message_links: bool = False
    """A button can link to a posted message."""
    has_scheduled_events: bool = False
    """A server lists upcoming events. The gateway accepts posts to `ChannelRef.events`."""
    has_locked_threads: bool = True
    """A thread can be locked while its channel stays open."""
    requires_opt_in: bool = False
    """Nobody gets private messages before agreeing to them."""
    invite_command: str = ""
    """What to type in a channel to let the bot post there. Empty where channel permissions decide."""
    role_scope: str = ""
    """The OAuth scope that the bot needs to assign roles. Empty where the order of roles decides."""
    private_message_help: LazyText | None = None
    """How to allow private messages that the platform has refused. None gives general advice."""


_PLAIN_CHAT = PlatformCapabilities()


@frozen
class CapabilityRegistry:
    """The capabilities of all installed platforms, including those that this process does not serve."""

    by_platform: Mapping[str, PlatformCapabilities] = field(default_factory=dict)
    """By the platform's name in addresses."""

    def get(self, address: AccountRef | ChannelRef) -> PlatformCapabilities:
        """Return the capabilities of the platform of an address, or the defaults if it has declared none."""
        return self.by_platform.get(address.platform, _PLAIN_CHAT)

    def list_opt_in_platforms(self) -> tuple[str, ...]:
        """Return the names of the platforms that require an opt-in to private messages."""
        return tuple(name for name, platform in self.by_platform.items() if platform.requires_opt_in)


@frozen
class PlatformInfo:
    """What the platform tells about a request, its author, and the people mentioned in it."""

    name: str = ""
    """How the platform shows the person."""
    mail: str = ""
    """Their e-mail address, where they have proved it in the browser."""
    current: bool = False
    """`name` is their present name everywhere on the platform. If we know another one, it is replaced."""
    sighting: MemberStatus | None = None
    """Whether the author is there now; or of whom a platform tells something. None: it does not say."""
    locale: str = ""
    zone: str = ""
    """The person's time zone, where the platform tells it."""
    administrator: bool = False
    """Administers the space."""
    auth: AuthLevel = AuthLevel.VERIFIED
    """What the adapter knows of the credential. Handlers read `Call.auth`, which also knows the account."""
    has_forms: bool = True
    """Whether a form can be shown. If not, an inexact line is confirmed with a button."""
    may_start: bool = True
    """May start a group in the channel."""
    channel: str = ""
    """What the platform calls the channel."""
    needs_to_see: str = ""
    """The permission that we lack to see who is in the channel, where not everybody can read it."""
    takes_no_messages: bool = False
    """Nothing can be posted in the channel itself: it is a forum, which holds threads. Platforms do not always say."""
    picks_roles: bool = False
    """A window can offer the roles or user groups of the place."""
    picks_from: str = ""
    """The space whose channels a window can offer, also in a private conversation. Empty: it cannot."""
    lacks: str = ""
    """What we would have to be allowed to post in the channel, as the platform calls it. Platforms do not
    always say."""
    rings_roles: bool = True
    """A mention of a role or user group notifies those who have it."""
    may_pin: bool = True
    """We may pin messages to the channel."""
    permalink: str = ""
    mentions: Mapping[str, AccountRef] = field(default_factory=dict)
    """Each mention as it was typed, and whom it means."""
    names: Mapping[AccountRef, str] = field(default_factory=dict)
    """The names of those who were mentioned, if the platform tells them."""
    bots: frozenset[AccountRef] = frozenset()
    """Bots among them, if the platform tells."""
    deactivated: frozenset[AccountRef] = frozenset()
    """Accounts among them that were deactivated."""
    user_groups: Mapping[str, UserGroup] = field(default_factory=dict)
    """Each user group as it was typed, and who is in it. Only where a command takes one."""

    @property
    def is_here(self) -> bool:
        """Whether the platform says that the author is there."""
        return self.sighting is not None and self.sighting.here is True

    def called(self, account: AccountRef) -> str:
        """The name of somebody who was mentioned; at worst the id that the platform gives them."""
        return self.names.get(account) or account.user


def handle(name: str) -> str:
    """A name as people write it behind an @, in one word: "@Ana-Diaz"."""
    return "@" + _NO_HANDLE.sub("-", name).strip("-.")


def mention(account: AccountRef, name: str, known: dict[str, AccountRef], taken: Container[str] = ()) -> str:
    """The word for somebody who is mentioned in a text, noted in `known`. Each person has their own, and none is
    `taken`."""
    first = handle(name)
    if first == "@":
        first = f"@{account.user}"
    word, number = first, 1
    while word in taken or known.get(word, account) != account:
        number += 1
        word = f"{first}-{number}"
    known[word] = account
    return word


_NO_HANDLE = re.compile(r"[\s<>@&;:|,\"'“”„«»]+")


@frozen
class Request:
    """Somebody asks for a command: as a text line, or as a path with given values.

    `id` comes from the platform. A request that comes twice is done once, and answered alike.
    """

    id: str
    actor: AccountRef | SystemActor
    channel: ChannelRef
    source: RequestSource
    line: str = ""
    path: str = ""
    given: Mapping[str, str] = field(default_factory=dict)
    known: PlatformInfo = PlatformInfo()
    card: MessageRef | None = None
    draft: str = ""
    on_answer: bool = False
    """A press on an answer that only this person sees. Unlike a card, it can be about a group that meets elsewhere."""


@frozen
class UserLocale:
    """For whom words are written: an IANA zone and the code of a language that we speak."""

    language: str = "en"
    zone: str = "UTC"
    now: datetime | None = field(default=None, compare=False)
    """When they are written, where that is known: short dates leave out the present year."""
    reads: str = ""
    """The locale of somebody whose language we do not speak. Members may have translated a question into it."""


UNKNOWN_READER = UserLocale()
"""In a reply, until the engine fills in for whom it is."""


@frozen
class Attachment:
    name: str
    text: str
    beside: tuple[Block, ...] = ()
    """What a chat says beside it. Where chats take no files, they show the blocks of the answer."""


@frozen
class Reply:
    """An answer for this person. `why` is None when the request was accepted. The engine fills in `reader`. A handler
    does it only if it has just changed the language or the time zone."""

    blocks: tuple[Block, ...]
    why: ErrorCode | None = None
    faults: tuple[FieldError, ...] = ()
    reader: UserLocale = UNKNOWN_READER
    instead: tuple[Block, ...] = ()
    """What is stored in place of an answer that is shown only once. A request that comes again gets this."""
    window: LazyText | None = None
    """The title of the window in which it opens on Slack, at most 24 characters. None: it is a message."""
    group: str = ""
    """The name of the group in which it was asked. The engine says it, `address` and `zone`."""
    address: str = ""
    """Of that group's page on the web; empty where it has none."""
    terms: str = ""
    """That group's terms for contributions."""
    zone: str = "UTC"
    entry: ListItem | None = None
    """The thing that a page shows, or that was begun, as it stands in lists. Its citation is made of it."""
    file: Attachment | None = None
    """What it is as a file, where the web or the chat takes one."""
    brief: LazyText | None = None
    """The line that takes the place of a thing in the daily message when one of its buttons was pressed there: "You
    voted yes: Send the draft?". None: the first paragraph of the answer."""
    otherwise: Button | None = None
    """What typed `undo` offers afterwards, where the answer has no **Undo** button: "Take my vote back"."""
    opens: str = ""
    """The key of a draft whose window opens in place of this answer."""
    is_farewell: bool = False
    """The person was erased. Nothing more is stored about them."""
    posts: tuple[tuple[ChannelRef, MessageContent, bool], ...] = ()
    """For a program: the new messages that its owner may read. Each with its channel, and whether it is an edit."""

    @classmethod
    def of(cls, text: LazyText, *buttons: Button) -> Reply:
        """One paragraph, and what can be done next."""
        return cls((Paragraph(text), ButtonRow(buttons)) if buttons else (Paragraph(text),))

    @property
    def accepted(self) -> bool:
        return self.why is None


@frozen
class Suggestion:
    """One choice: the `value` that is sent, and the `label` that is shown. `about` is shown below it in a window, where
    there is room."""

    value: str
    label: LazyText
    about: LazyText | None = None


class FieldType(StrEnum):
    """The sort of a field."""

    TEXT = "text"
    LONG = "long"
    """Text of several lines."""
    MENU = "menu"
    SEVERAL = "several"
    """A menu from which several are picked."""
    RADIO = "radio"
    TICKS = "ticks"
    DATE = "date"
    """A day and an hour."""
    DAY = "day"
    PERSON = "person"
    PEOPLE = "people"
    CHANNEL = "channel"
    """Only where the platform offers its channels (`PlatformInfo.picks_from`)."""
    ROLES = "roles"
    """Only where the platform offers its roles or user groups (`PlatformInfo.picks_roles`)."""


@frozen
class FormField:
    """One question of a window, filled in with `value`, which is always as one would type it."""

    name: str
    """The parameter that it fills. Some do more: "choice 1" is a part of `choice`. "choice no=" says so before
    what is in it: "no=2, 5". "+secret+advisory" has a tick for each of two parameters that are yes or no. An empty
    field says nothing: it is as if the parameter was not typed."""
    label: LazyText
    input: FieldType = FieldType.TEXT
    required: bool = False
    hint: LazyText | None = None
    value: str = ""
    choices: tuple[Suggestion, ...] = ()
    at: datetime | None = None
    """The moment that `value` means, for a date."""
    accounts: tuple[AccountRef, ...] = ()
    """Whom `value` mentions, for people."""
    fault: LazyText | None = None
    most: int = 300
    """Characters at most."""


def list_field_params(field: str) -> tuple[str, ...]:
    """The parameters that a field of this name fills."""
    return tuple(field[1:].split("+")) if field.startswith("+") else (field.partition(" ")[0],)


def fields_to_arguments(fields: Mapping[str, str]) -> dict[str, str]:
    """What is in the fields of a window, as one would type it for each parameter."""
    given: dict[str, str] = {}
    for name, value in fields.items():
        filled = list_field_params(name)
        if name.startswith("+"):
            ticked = split_list(value)
            given |= {param: "yes" if param in ticked else "no" for param in filled}
        else:
            said = name.partition(" ")[2] if name.endswith("=") and value else ""
            given[filled[0]] = join_list(filter(None, (given.get(filled[0], ""), said + value)))
    return given


SEND = Text("Send")


@frozen
class Form:
    """A window that asks for values. It comes back as a Request with door `form` and `draft`."""

    path: str
    title: LazyText
    """At most 24 characters (Slack)."""
    fields: tuple[FormField, ...]
    """At most five (Discord)."""
    draft: str
    question: LazyText | None = None
    """What it is about, where the title alone does not say it: the question of a poll."""
    submit: LazyText = SEND
    """On its button."""
    submits: tuple[str, tuple[Suggestion, ...]] = ("", ())
    """More buttons that send it, on a page: the parameter to which each gives another value."""
    faults: tuple[FieldError, ...] = ()
    reader: UserLocale = UserLocale()
    kept: tuple[tuple[str, str], ...] = ()
    """What the draft keeps, as it would be typed: parameter and value. A button chose it, or it has no field."""
    carries: tuple[tuple[str, str], ...] = ()
    """Values of hidden parameters that come back with it: which text it showed."""

    def map_fields(self, change: Callable[[FormField], FormField]) -> Form:
        """The same window with every field changed."""
        return replace(self, fields=tuple(map(change, self.fields)))

    def filled(self, values: Mapping[str, str]) -> Form:
        """The same window with these values, by the names of the fields. What was typed stays."""
        return self.map_fields(lambda field: replace(field, value=field.value or values.get(field.name, "")))


@frozen
class Suggestions:
    """Suggestions for autocomplete, the most useful first."""

    items: tuple[Suggestion, ...]


Response = Reply | Form


@frozen
class DirectEmail:
    """The recipient of an email, and the label and target of its only link."""

    to: str = field(repr=False)
    label: LazyText
    url: str = field(repr=False)


@frozen
class MessageContent:
    """A post, or the edit of an earlier one, that nobody asked for right now. The dispatcher fills in `nonce`, `card`
    and `doubted`."""

    blocks: tuple[Block, ...]
    reader: UserLocale
    nonce: str = ""
    """Our own mark on the message: the same for every try to send it."""
    card: bool = False
    """It shows one thing, and all its buttons belong to that. Otherwise they belong to the blocks above
    them."""
    doubted: bool = False
    """An earlier try may have done some of it: nothing is added before it was looked for."""
    push: LazyText | None = None
    """The line that phones show, and screen readers read first. None: the first block."""
    answers: MessageRef | None = None
    """The card in the same channel that this post is a reply to (`outbox.find_posted_card`). Or the e-mail of
    somebody that it answers: then its first button leads to the page, and its second one ends our e-mails."""
    sender: str = ""
    """Who invites somebody by it. Its first button leads in, its second one is the way out."""
    groups: tuple[int, ...] = ()
    """The ids of the groups that it is about. If there is only one, that group is the sender of the e-mail. Empty: the
    groups of its buttons count, unless it is an invitation."""
    public_page: str = ""
    """The path of a page for everybody. An e-mail leads there, and can be forwarded."""
    asks_several: bool = False
    """It asks more than one thing, so nobody can tell what a "yes" to it means."""
    is_silent: bool = False
    """It makes no sound, where the platform can do that."""
    deleted_after: timedelta | None = None
    """So long after it was posted, it is deleted. Not for cards: they go when they have nothing to say."""
    is_pinned: bool = False
    """It is pinned to its channel, where we may do that."""
    thread: str = ""
    """The thread of the channel in which a new post stands. In a forum it begins one, if there is none."""
    standing: Tone | None = None
    """Of a question: in a forum, its post says how it stands."""
    bearers: tuple[AccountRef, ...] = ()
    """For the address of a role: who has it now, and nobody else."""
    rings: tuple[str, ...] = ()
    """The ids of roles or user groups that a new post notifies."""
    is_sign_in: bool = False
    """The link of this email starts a session at `AuthLevel.VERIFIED`."""
    direct_email: DirectEmail | None = None
    """Set for an email to an address that belongs to no account."""
    webhook: WebhookRequest | None = None
    """For a program: what is sent in place of the blocks."""
    once_posted: str = ""
    """A command of the clock about the same subject, for when it is there for the first time."""
    dates: tuple[CalendarEvent, ...] = ()
    """What it invites to. E-mails have them as a file for calendars."""
    mentioned: frozenset[str] | None = None
    """For the delivery log: the keys of the notifications that it still mentions. None means all that it carries."""
