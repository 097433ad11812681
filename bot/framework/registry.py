"""The registry: everything that the installed features declare, indexed by name."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from datetime import datetime, timedelta
from typing import Any, Generic, TypeVar

from bot.addresses import AccountRef, ChannelRef
from bot.blocks import Block, ButtonRow
from bot.framework import hooks
from bot.framework.buttons import without_refused_buttons
from bot.framework.commands import Command
from bot.framework.context import CommandContext
from bot.framework.events import Event
from bot.framework.feature import AnonymousAuditText, Feature, PublicAuditText, RelatedDetails
from bot.framework.inbox import InboxItem
from bot.framework.summaries import SummaryContext, SummaryItem, SummarySection
from bot.i18n import LazyText, Text
from bot.models.interactions import Request, RequestSource, UserLocale
from bot.models.members import Group, GroupStatus, Person
from bot.ports import T, WebLinks
from bot.system import generate_key

V = TypeVar("V")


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
        self.jobs = _by_name((job.kind, job) for feature in features for job in feature.jobs)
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
        self._hooks: dict[hooks.ExtensionPoint[Any], list[Any]] = {}
        for hook in (hook for feature in features for hook in feature.hooks):
            self._hooks.setdefault(hook.point, []).append(hook.contribution)
        self.inbox_prechecks = tuple(
            source.precheck for source in self.get_hooks(hooks.inbox_source) if source.precheck
        )
        """The statements of each inbox source that has a precheck."""

    def get_hooks(self, point: hooks.ExtensionPoint[V]) -> Sequence[V]:
        """Return all contributions to an extension point, in the order of the features."""
        return self._hooks.get(point, ())

    def list_summary_items(self, section: SummarySection, context: SummaryContext[T]) -> list[SummaryItem]:
        """Return the lines that all features contribute to a section, in the order of the features."""
        sources = (by_section.get(section) for by_section in self.get_hooks(hooks.summary_items))
        return [item for source in sources if source for item in source(context)]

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
        return any(grants(ctx, path) for grants in self.get_hooks(hooks.permission_grant))

    def waiting(self, ctx: CommandContext[T]) -> list[InboxItem]:
        """What needs this person now, the most urgent first. Nothing that a closed group would refuse, and nothing of a
        group that has not let them in."""
        if ctx.person.id is None:
            return []
        needs = [
            need
            for source in self._list_inbox_sources(ctx.tx, ctx.person.id)
            for list_items in source.functions
            for need in list_items(ctx)
            if not need.buttons or self.offered(ctx.tx, (ButtonRow(need.buttons),), ctx.group_or_none)
        ]
        if needs and (outside := ctx.tx.waits_at(ctx.person.id)):
            needs = [need for need in needs if need.group not in outside]
        return sorted(needs, key=lambda need: need.urgency)

    def _list_inbox_sources(self, tx: T, person_id: int) -> list[hooks.InboxSource]:
        """Return the sources that may have items for a person. One query runs all their prechecks."""
        found = iter(tx.any_found(self.inbox_prechecks, person_id) if self.inbox_prechecks else ())
        return [source for source in self.get_hooks(hooks.inbox_source) if not source.precheck or next(found)]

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
            (each.command for each in self.commands.values() if short[:2] in each.command.list_pages()), None
        )

    def _command(self, path: str) -> type[Command] | None:
        handler = self.commands.get(path)
        return handler.command if handler else None
