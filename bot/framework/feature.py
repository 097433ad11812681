"""What a feature declares: its commands, jobs, entities, messages, listeners and hooks.

Features do not import each other, except for `commands/polls/api/`. They communicate through events and hooks, and
refer to entities by kind.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import KW_ONLY, field
from datetime import datetime, timedelta
from enum import StrEnum
from typing import Any, Final, Generic

from bot.blocks import Block, Button
from bot.errors import CommandError
from bot.framework.commands import Command
from bot.framework.context import CommandContext, MessageContext
from bot.framework.events import Event
from bot.framework.hooks import Hook
from bot.framework.summaries import PrivilegedAct
from bot.frozen import frozen
from bot.i18n import LazyText, Text
from bot.models.interactions import Form, MessageContent, Reply, Suggestion
from bot.ports import T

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
class JoinPrompt:
    """What a non-member is told who uses a command for members."""

    refusal: Text
    """Why they are asked to join."""
    deferral: Text
    """That the command will be executed once a coordinator has admitted them."""


_JOIN_PROMPT: Final = JoinPrompt(
    Text("Only members can do this."), Text("What you asked for waits for that.")
)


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
    """(ctx, before): takes the step back, by what it gave to `make_undo_buttons`."""

    is_nameless: Callable[[CommandContext[T], Any], bool] | None = None
    """(ctx, command): whether it is done without the caller's name. Then who was invited stays so: others would see
    them come in the same second."""
    join_prompt: JoinPrompt = _JOIN_PROMPT

    def takes(self, ctx: CommandContext[T], param: str, thing: Any) -> bool:
        """Whether the command can be used on the thing now, and is worth suggesting for it."""
        guard, suits = self.guards.get(param), self.suits.get(param)
        return (guard is None or passes_guard(guard, ctx, thing)) and (suits is None or suits(ctx, thing))


@frozen
class Job(Generic[T]):
    """Scheduled work: the function that runs when a timer of this kind is due.

    A handler sets the timer with `outbox.schedule_job(tx, kind, subject, due_at)`. The timer is deleted in the
    transaction in which the function runs, so its work is done exactly once. If the function raises, it is retried.

    The context has no caller and no group. The entity may have changed since the timer was set, and after downtime
    the function runs late, so it must check that there is still something to do.
    """

    kind: str
    """Stored with each timer, such as "poll expire"."""
    entity: str | None
    """The `Lookup.kind` of the entity whose key is the timer's subject. The job is skipped if that entity no longer
    exists. With None, `run` receives the subject itself."""
    run: Callable[[CommandContext[T], Any], None]
    """`(ctx, entity)`."""
    _: KW_ONLY
    long_running: bool = False
    """Run it in a transaction of its own instead of in a batch with other work."""
    misfire_grace_time: timedelta | None = None
    """Skip it if it is later than this, as in APScheduler. With None it runs however late it is."""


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


@frozen
class AnonymousAuditText:
    """The words of an entry that the record shows without the name of who did it."""

    text: Text


@frozen
class PublicAuditText:
    """The words of an entry that the public may read whole: it has nothing about members and single votes."""

    text: Text


# Features


@frozen(kw_only=True)
class Feature(Generic[T]):
    """The table of contents of a feature. `T` is the type of the transaction that its functions receive."""

    name: str
    """The first word of its commands."""
    description: Text
    commands: tuple[Handler[T], ...] = ()
    jobs: tuple[Job[T], ...] = ()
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
    hooks: tuple[Hook, ...] = ()
    """Its contributions to the inbox, digests, calendars and other extension points (`bot.framework.hooks`)."""
