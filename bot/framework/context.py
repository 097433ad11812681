"""The contexts that handlers, jobs and message views receive."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from datetime import datetime
from typing import TYPE_CHECKING, Generic, Protocol

from bot.addresses import AccountRef
from bot.blocks import Button
from bot.errors import permission_denied
from bot.framework.events import Event
from bot.framework.payloads import is_undo
from bot.framework.summaries import ALWAYS
from bot.frozen import frozen
from bot.i18n import LazyText, Text
from bot.models.auth import AuthLevel
from bot.models.interactions import Reply, Request, RequestSource, SystemActor, UserLocale
from bot.models.members import CallerInfo, Group, Membership, Person, resolve_locale
from bot.ports import Draft, T, WebLinks
from bot.system import generate_key

if TYPE_CHECKING:
    from bot.framework.registry import Registry


class Executor(Protocol):
    """The part of the engine that lets one command execute another, in the same transaction."""

    def invoke_button(self, ctx: CommandContext[T], button: Button) -> Reply:
        """Execute a button's command, as `CommandContext.invoke_button` describes."""
        ...

    def resume_draft(self, ctx: CommandContext[T], request: Request, draft: Draft, key: str) -> Reply:
        """Execute the command in a draft for the caller, who has just become a member.

        Returns:
            The command's reply, its error as a reply, or a reply that opens its form if arguments are missing.
        """
        ...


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
    executor: Executor | None = None
    """None in a context that was made only to read, such as that of the notification planner."""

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

    def invoke_button(self, button: Button) -> Reply:
        """Execute a button's command in this transaction, as if the caller had clicked it.

        Raises:
            CommandError: The caller lacks the permission, an argument is invalid, or the handler refuses.
        """
        assert self.executor is not None
        return self.executor.invoke_button(self, button)


@frozen(kw_only=True)
class MessageContext(Generic[T]):
    """For which thing (`subject` is its key) and which address a message is written, in a reading transaction."""

    tx: T
    now: datetime
    subject: str
    address: str
    registry: Registry[T]
