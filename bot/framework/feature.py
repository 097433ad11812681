"""What a feature contributes, in ten fields (`Feature`), and how the engine finds it (`Registry`).

Features do not import each other, except `commands/poll/api/`. They hear of events, and name things by kind.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import field, replace
from datetime import datetime, timedelta
from enum import StrEnum
from typing import Any, Final, Generic, TypeVar

from bot.addresses import AccountRef, ChannelRef
from bot.blocks import Block, Button, ButtonRow
from bot.errors import CommandError, permission_denied
from bot.framework.buttons import without_refused_buttons
from bot.framework.commands import Command, InboxItem
from bot.framework.email_updates import EmailUpdate
from bot.framework.summaries import (
    ALWAYS,
    DecisionSummary,
    MinutesLine,
    PrivilegedAct,
    StakeholderShare,
    SummaryContext,
    SummaryItem,
    SummarySection,
)
from bot.frozen import frozen
from bot.i18n import LazyText, Text
from bot.models.auth import AuthLevel
from bot.models.calendar_event import CalendarEvent
from bot.models.interactions import (
    Form,
    MessageContent,
    Reply,
    Request,
    RequestSource,
    Suggestion,
    SystemActor,
    UserLocale,
)
from bot.models.members import CallerInfo, Group, GroupStatus, Membership, Person, resolve_locale
from bot.parse.values import is_undo
from bot.ports import T, WebLinks
from bot.system import generate_key

V = TypeVar("V")


@frozen(kw_only=True)
class CommandContext(Generic[T]):
    """What a handler is given: the transaction, the request, who asks, and in which group."""

    tx: T
    now: datetime
    """When all of it happens, aware UTC. Never before the last entry of the group's record."""
    request: Request
    person: Person
    locale: UserLocale
    generate_key: Callable[[], str]
    """Gives a new key of 128 bits that nobody can guess."""
    registry: Registry[T]
    generate_seed: Callable[[], str] = generate_key
    """Gives a seed of 128 bits for a public draw. The record shows it, and so anybody can repeat the draw. Keys are
    never shown."""
    group_or_none: Group | None = None
    membership_or_none: Membership | None = None

    @property
    def web(self) -> WebLinks | None:
        """Our pages. None where nobody else can open them."""
        return self.registry.web

    @property
    def account(self) -> AccountRef:
        """Who asks. Raises CommandError for somebody who only reads public pages."""
        if isinstance(self.request.actor, AccountRef):
            return self.request.actor
        raise permission_denied(Text("I cannot see who you are here. Please sign in first."))

    @property
    def group(self) -> Group:
        """The group; a command of scope GROUP always has one."""
        assert self.group_or_none is not None
        return self.group_or_none

    @property
    def membership(self) -> Membership:
        """The caller's seat; a command with a right from SEATED up always has one."""
        assert self.membership_or_none is not None
        return self.membership_or_none

    @property
    def auth(self) -> AuthLevel:
        """How the caller was authenticated. An account that a coordinator issued never exceeds `DELEGATED`."""
        level, account = self.request.known.auth, self.request.actor
        if isinstance(account, AccountRef) and account.is_email and self.tx.is_delegated(account):
            return min(level, AuthLevel.DELEGATED)
        return level

    @property
    def is_coordinator(self) -> bool:
        """Whether the caller acts as a coordinator. Tokens and delegated sessions never do."""
        return (
            self.membership_or_none is not None
            and self.membership_or_none.coordinates
            and self.auth >= AuthLevel.LINK
        )

    def within(self, there: CallerInfo) -> CommandContext[T]:
        """The same call in another group of the person."""
        assert there.group is not None
        at = max(self.now, self.tx.last_at(there.group))
        reader = resolve_locale(self.person, there.group, at, self.request.known)
        return replace(self, group_or_none=there.group, membership_or_none=there.seat, now=at, locale=reader)

    @property
    def is_typed(self) -> bool:
        """Whether the command was typed, rather than sent by a button or a form."""
        return self.request.source in (RequestSource.LINE, RequestSource.SLASH)

    @property
    def is_page(self) -> bool:
        """Whether the answer is a page on the web, which has room for everything."""
        return self.request.source is RequestSource.PAGE

    @property
    def is_planning(self) -> bool:
        """Whether needs are listed for the notification planner, which looks further ahead and back than the inbox."""
        return self.request.source is RequestSource.CLOCK

    @property
    def is_public(self) -> bool:
        """Whether the public asks: everybody on the web who is not a member."""
        return self.request.actor is SystemActor.PUBLIC or (self.is_page and self.membership_or_none is None)

    @property
    def is_outside(self) -> bool:
        """Whether the caller knows the group by its public pages alone, also where they do something there. In a chat
        that is who is no member, and asks from elsewhere than its channel."""
        group, where = self.group_or_none, self.request.channel
        if (
            group is None
            or self.membership_or_none is not None
            or not isinstance(self.request.actor, AccountRef)
        ):
            return self.is_public
        if self.is_page or self.tx.capabilities.get(where).has_pages:
            return True
        return group.public_from is not None and not self.tx.is_home(group.id, where)

    @property
    def is_undo(self) -> bool:
        """Whether **Undo** was pressed."""
        return is_undo(self.request)

    @property
    def begins(self) -> datetime:
        """What began earlier is hidden from the caller: the public reads nothing from before the group was public."""
        since = self.group.public_from if self.is_outside else None
        return since or ALWAYS

    def emit(self, event: Event) -> list[LazyText]:
        """Tells all features, in this transaction. Returns what they have to say to the person who asked."""
        return self.registry.emit(self, event)


# Commands and things


SuggestionFilter = Callable[[Any], bool]
"""Whether something is worth suggesting where it is asked for."""


def accept_all(record: Any) -> bool:
    """Everything suits a command that only looks."""
    return True


Guard = Callable[[CommandContext[Any], Any], object]
"""(ctx, thing): raises CommandError if a command cannot be used on the thing now. Its handler calls it, too."""


def passes_guard(guard: Guard, ctx: CommandContext[Any], thing: Any) -> bool:
    try:
        guard(ctx, thing)
    except CommandError:
        return False
    return True


@frozen
class Handler(Generic[T]):
    """A command and the function that performs it. It decides first and writes last, and changes nothing but through
    `tx`: it runs twice if another command in its batch fails."""

    command: type[Command]
    execute: Callable[[CommandContext[T], Any], Reply]
    guards: Mapping[str, Guard] = field(default_factory=dict)
    """By parameter. What a guard refuses is not suggested, and people are refused before they fill in a window."""
    suits: Mapping[str, Callable[[CommandContext[T], Any], bool]] = field(default_factory=dict)
    """By parameter: whether a thing is worth suggesting, where nothing forbids it."""
    customize_form: Callable[[CommandContext[T], Mapping[str, Any], Form], Form] | None = None
    """(ctx, known, window): changes the window that the declaration makes. It may show the question of a poll, a menu
    for each place of a ranking, or the present settings. `known` has the values that are given already."""
    alone: Callable[[CommandContext[T]], Reply | None] | None = None
    """The answer to the command without any values, such as what waits for this person. None: its window opens."""
    possible: Callable[[CommandContext[T]], object] | None = None
    """Raises CommandError where the command is not possible at all now. Then nobody is asked "Are you sure?"."""
    undo: Callable[[CommandContext[T], Mapping[str, Any]], Reply] | None = None
    """(ctx, before): takes the step back, by what it gave to `undo.make_undo_buttons`."""

    is_nameless: Callable[[CommandContext[T], Any], bool] | None = None
    """(ctx, command): whether it is done without the caller's name. Then who was invited stays so: others would see
    them come in the same second."""

    def takes(self, ctx: CommandContext[T], param: str, thing: Any) -> bool:
        """Whether the command can be used on the thing now, and is worth suggesting for it."""
        guard, suits = self.guards.get(param), self.suits.get(param)
        return (guard is None or passes_guard(guard, ctx, thing)) and (suits is None or suits(ctx, thing))


@frozen
class RelatedDetails:
    """What a feature adds to the details of another thing. All buttons can be used by the reader."""

    blocks: tuple[Block, ...] = ()
    """Each thing with its own buttons: the objections to a poll."""
    buttons: tuple[Button, ...] = ()
    """For the row below all: "Add minority view"."""
    manage: tuple[Button, ...] = ()
    """For the menu of people who may change that thing: "Set review date"."""
    first: tuple[Block, ...] = ()
    """On a page, right below the text: what follows from a decision."""


_WHICH: Final = Text("Which one do you mean?")


@frozen
class Lookup(Generic[T]):
    """How things of one kind are found, and what they add to others."""

    kind: str
    find: Callable[[CommandContext[T], str, bool], Any]
    """(ctx, what was typed or a button's key, whether it is a key). Raises CommandError, also for others' things."""
    suggest: Callable[[CommandContext[T], str, SuggestionFilter], Sequence[Suggestion]]
    """(ctx, typed so far, whether a thing suits the command). What needs the reader comes first."""
    typed: Callable[[Any], str] = lambda found: str(found.short)
    """What people type for the thing that `find` gave."""
    letter: str = ""
    """Of its short ids: "P" of P-1."""
    card: str = ""
    """The kind of message that shows such a thing, and is edited when that changes."""
    which: Text = _WHICH
    """The question where a line names none of several."""
    within: Mapping[str, Callable[[CommandContext[T], Any], RelatedDetails]] = field(default_factory=dict)
    """What such things add to the details of another thing, by its kind, for the one who reads them."""
    began: Callable[[Any], datetime | None] = lambda found: None
    """When such a thing began. The public may read it if its group was public then. None: never."""


# Messages


class UncertainDeliveryPolicy(StrEnum):
    """What to do with a message when nobody can know whether it arrived."""

    REPEAT = "repeat"
    """Send it again, saying that it may be a repeat."""
    PARK = "park"
    """Do not send it again; tell the coordinator."""


@frozen
class MessageType(Generic[T]):
    """A kind of message that the outbox can send."""

    kind: str
    view: Callable[[MessageContext[T]], MessageContent | None]
    """What the message says now. None: it is not needed any more."""
    unknown: UncertainDeliveryPolicy = UncertainDeliveryPolicy.REPEAT
    begins: bool = False
    """In a forum it begins a post. All else stands in the post of the pinned card."""
    moves: bool = False
    """Where it cannot be edited any more, it is posted anew."""
    on_lists: bool = False
    """Mailing lists get it, too. There nothing can be edited or deleted."""


@frozen(kw_only=True)
class MessageContext(Generic[T]):
    """For which thing (`subject` is its key) and which address a message is written, in a reading transaction."""

    tx: T
    now: datetime
    subject: str
    address: str
    registry: Registry[T]


@frozen
class AnonymousAuditText:
    """The words of an entry that the record shows without the name of who did it."""

    text: Text


@frozen
class PublicAuditText:
    """The words of an entry that the public may read whole: it has nothing about members and single votes."""

    text: Text


# Events


@frozen
class Event:
    """Something that concerns other features. A feature may declare its own."""


@frozen
class GroupCreated(Event):
    """There is a new group in this time zone."""

    group_id: int
    zone: str


@frozen
class GroupZoneChanged(Event):
    """The caller's group has a new time zone."""

    zone: str


@frozen
class GroupClosing(Event):
    """The caller's group is about to close for good. Its record still takes entries."""


@frozen
class ChannelAdded(Event):
    """A channel became a home of the group: what is going on is shown there, too."""

    channel: str


@frozen
class MemberLeft(Event):
    """Others have to take over what this participant did."""

    participant: int


@frozen(kw_only=True)
class MembersRemoved(Event):
    """A coordinator removed these participants. `MemberLeft` was told of each of them before."""

    participants: tuple[int, ...]
    never: bool
    """They never belonged here: what they did in open polls does not count."""
    cancels: bool
    """What they posted is cancelled, too."""


@frozen
class MembershipClaimed(Event):
    """Somebody who had let themselves in has the seat that waited for them: participant `old` is `new` now."""

    old: int
    new: int


@frozen
class FirstCommandUsed(Event):
    """Somebody without a seat uses a command in a group, or somebody whom others added uses their first one. Features
    may return a greeting."""

    path: str
    """Of the command that they use."""


@frozen
class MembersChanged(Event):
    """These participants joined, or their role, stakeholder group or absences changed."""

    participants: tuple[int, ...]
    by_role: bool = False
    """They have a role of the group, so they can also vote in polls that are open."""
    since: datetime | None = None
    """On the server since then: they cannot vote in polls that opened before."""


@frozen
class ActionItemChanged(Event):
    """An action that follows up a poll, such as P-1.7, was added, done, cancelled or opened again."""

    group_id: int
    poll: str


@frozen
class SuspensionEnded(Event):
    """The action items that were suspended with this decision are followed up again, or cancelled."""

    decision_key: str
    cancel: bool = False


@frozen
class ButtonPressed(Event):
    """Somebody changed something by a button in their private conversation. `reply` is the answer."""

    reply: Reply


@frozen
class DatabaseRestored(Event):
    """The database is a copy. What people did `since` then is lost."""

    since: datetime


@frozen
class EntityMissing(Event):
    """Somebody pressed a button of a thing that is not there. A feature may say why."""


@frozen
class ProposalPosted(Event):
    """Somebody has posted a proposal. A feature may return a question, which they answer by `words answer`."""

    poll_id: int


class PollEnding(StrEnum):
    """How a poll ended."""

    PASSED = "passed"
    FAILED = "failed"
    WITHDRAWN = "withdrawn"
    HEARD = "heard"
    """People commented, and nobody voted."""


@frozen(kw_only=True)
class PollEnded(Event):
    """A poll is over. Called after it was written down."""

    key: str
    short: str
    """As people type it: P-12."""
    group_id: int
    ending: PollEnding


# What waits, what happened, what comes


@frozen(kw_only=True)
class FeatureSummaries(Generic[T]):
    """What a feature tells in the inbox, in digests and in calendars."""

    waits: tuple[Callable[[CommandContext[T]], Iterable[InboxItem]], ...] = ()
    """What waits for the caller, in all their groups."""
    sought: tuple[object, ...] = ()
    """Selects by `person` (`in_own_groups`). If none of them finds a row, `waits` is not called. Those of all
    features run as one query, which makes the inbox fast. Empty: `waits` is always called."""
    lines: Mapping[SummarySection, Callable[[SummaryContext[T]], Iterable[SummaryItem]]] = field(
        default_factory=dict
    )
    """Lines for the pinned card, *This week* and digests: what was decided, what comes, and who takes part."""
    dates: Callable[[T, int, datetime], Iterable[CalendarEvent]] | None = None
    """(tx, group id, since): what ends after `since`."""
    minutes: Mapping[str, Callable[[T, int, str, str], MinutesLine | None]] = field(default_factory=dict)
    """What the minutes of a meeting say of an entry, by its kind: (tx, group id, short id, who did it). No votes."""
    decision: Callable[[CommandContext[T], str], DecisionSummary | None] | None = None
    """(ctx, short id): how a decision stands, for webhooks."""
    shares: Callable[[SummaryContext[T]], Iterable[StakeholderShare]] | None = None
    """How its things are shared between the stakeholder groups from `since` until `until`."""
    page: Callable[[CommandContext[T]], Iterable[Block]] | None = None
    """Its part of the group's page on the web. `FieldList` or `ButtonRow` with which it begins stand beside the text."""
    news: Callable[[SummaryContext[T]], Iterable[EmailUpdate]] | None = None
    """What a channel was told after `since`, for members without a chat. See `delivery_log.wake_email_members`."""


@frozen(kw_only=True)
class Feature(Generic[T]):
    name: str
    """The first word of its commands."""
    description: Text
    commands: tuple[Handler[T], ...] = ()
    entities: tuple[Lookup[T], ...] = ()
    messages: tuple[MessageType[T], ...] = ()
    audit: Mapping[str, Text | AnonymousAuditText | PublicAuditText] = field(default_factory=dict)
    """Each kind of its entries in the record, in words: {"poll.opened": Text("opened a poll")}."""
    powers: Mapping[str, PrivilegedAct] = field(default_factory=dict)
    """Those kinds of entries in which somebody uses power over others."""
    listeners: Mapping[type[Event], Callable[[CommandContext[T], Any], LazyText | None]] = field(
        default_factory=dict
    )
    """What it does at an event. It may return words for the person who asked."""
    overview: FeatureSummaries[T] = field(default_factory=FeatureSummaries)
    permissions: tuple[Callable[[CommandContext[T], str], bool], ...] = ()
    """(ctx, path): whether the group's own rules let the caller do what needs a higher role."""


def _by_name(pairs: Iterable[tuple[str, V]]) -> Mapping[str, V]:
    named: dict[str, V] = {}
    for name, what in pairs:
        if name in named:
            raise ValueError(f"two features claim {name!r}")
        named[name] = what
    return named


class Registry(Generic[T]):
    """What all features contribute, by name. `web`: our pages, where there are any. Without budgets people can do
    everything as often as they like. Raises ValueError when two features claim the same name."""

    def __init__(
        self,
        features: tuple[Feature[T], ...],
        web: WebLinks | None = None,
        *,
        has_budgets: bool = True,
        forgets_after: timedelta | None = None,
    ) -> None:
        self.features, self.web, self.has_budgets = features, web, has_budgets
        self.forgets_after = forgets_after
        """Who has been in no group for so long is erased. None: nobody is."""
        self.commands = _by_name((each.command.path, each) for one in features for each in one.commands)
        self.entities = _by_name((each.kind, each) for one in features for each in one.entities)
        self.messages = _by_name((each.kind, each) for one in features for each in one.messages)
        self.letters = _by_name(
            (each.letter.casefold(), (each.kind, one.name))
            for one in features
            for each in one.entities
            if each.letter
        )
        """The kind of thing that each letter of short ids stands for, and its feature."""
        entries = _by_name(entry for one in features for entry in one.audit.items())
        self.entries = {kind: each if isinstance(each, Text) else each.text for kind, each in entries.items()}
        """Each kind of entry in words."""
        self.unnamed = frozenset(
            kind for kind, each in entries.items() if isinstance(each, AnonymousAuditText)
        )
        """Kinds of entries that are shown without the name of who did it."""
        self.published = frozenset(
            kind for kind, each in entries.items() if isinstance(each, PublicAuditText)
        )
        """Kinds of entries that the public may read whole."""
        self._sought = {one.name: one.overview.sought for one in features if one.overview.sought}

    def emit(self, ctx: CommandContext[T], event: Event) -> list[LazyText]:
        """Tells every feature that wants to know. Returns what they say to the person who asked."""
        answers = (
            feature.listeners[type(event)](ctx, event)
            for feature in self.features
            if type(event) in feature.listeners
        )
        return [words for words in answers if words is not None]

    def within(self, ctx: CommandContext[T], kind: str, record: Any) -> RelatedDetails:
        """What other things add to the details of this one."""
        details = [
            lookup.within[kind](ctx, record) for lookup in self.entities.values() if kind in lookup.within
        ]
        return RelatedDetails(
            tuple(block for each in details for block in each.blocks),
            tuple(button for each in details for button in each.buttons),
            tuple(button for each in details for button in each.manage),
            tuple(block for each in details for block in each.first),
        )

    def permits(self, ctx: CommandContext[T], path: str) -> bool:
        """Whether the rules of the group let the caller's seat do what its role alone does not."""
        return any(permits(ctx, path) for feature in self.features for permits in feature.permissions)

    def waiting(self, ctx: CommandContext[T]) -> list[InboxItem]:
        """What needs this person now, the most urgent first. Nothing that a closed group would refuse, and nothing of a
        group that has not let them in."""
        if ctx.person.id is None:
            return []
        answers = ctx.tx.any_found(tuple(self._sought.values()), ctx.person.id) if self._sought else ()
        nothing = {name for name, any_ in zip(self._sought, answers, strict=True) if not any_}
        needs = [
            need
            for feature in self.features
            if feature.name not in nothing
            for waits in feature.overview.waits
            for need in waits(ctx)
            if not need.buttons or self.offered(ctx.tx, (ButtonRow(need.buttons),), ctx.group_or_none)
        ]
        if needs and (outside := ctx.tx.waits_at(ctx.person.id)):
            needs = [need for need in needs if need.group not in outside]
        return sorted(needs, key=lambda need: need.urgency)

    def waiting_for(
        self,
        tx: T,
        at: datetime,
        person: Person,
        account: AccountRef,
        reader: UserLocale,
        group: Group | None,
    ) -> list[InboxItem]:
        """The same for somebody who did not ask, for a message to them. Needs of `group` do not name it."""
        request = Request(
            id="", actor=account, channel=ChannelRef.private(account), source=RequestSource.CLOCK
        )
        ctx = CommandContext(
            tx=tx,
            now=at,
            request=request,
            person=person,
            locale=reader,
            generate_key=generate_key,
            registry=self,
            group_or_none=group,
        )
        return self.waiting(ctx)

    def offered(self, tx: T, blocks: tuple[Block, ...], here: Group | None = None) -> tuple[Block, ...]:
        """`blocks` without the buttons of closed groups, which would be refused. `here`: a group that this transaction
        has read already."""

        def is_closed(group: int) -> bool:
            return here.stage is GroupStatus.CLOSED if here and here.id == group else tx.is_closed(group)

        return without_refused_buttons(blocks, self._command, is_closed)

    def shown_by(self, short: str) -> type[Command] | None:
        """The command that shows the thing with this short id on its page. None: such things have none."""
        return next(
            (each.command for each in self.commands.values() if short[:2] in each.command.pages), None
        )

    def _command(self, path: str) -> type[Command] | None:
        handler = self.commands.get(path)
        return handler.command if handler else None
