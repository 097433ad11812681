"""Objections without a name. The person has another number in the group for each of them, with a name that says no more
than they want. Who it is lies encrypted in the vault: nobody in the group can see it, coordinators included."""

from __future__ import annotations

from collections.abc import Iterable

from bot.errors import CommandError
from bot.framework.context import CommandContext
from bot.i18n import LazyText, Text
from bot.models.auth import AuthLevel
from bot.models.interactions import Suggestion
from bot.rendering.formatter import PlainMarkup, format_text
from commands.governance.objections.commands import (
    UNRESOLVED,
    Accept,
    Keep,
    ObjectionKind,
    Raise,
    Shown,
    Withdraw,
)
from commands.governance.objections.handlers.items import part_named
from commands.governance.objections.lookup import resolve_author
from commands.polls.api.results import determination
from storage.account import notifications
from storage.members import memberships, people
from storage.objections import objections
from storage.objections.objections import Objection
from storage.polls import voter_rolls
from storage.polls.polls import Poll
from storage.session import UnitOfWork

FEW = 5
"""In a region with fewer voters, its name would tell who it is."""


def ways(ctx: CommandContext[UnitOfWork], poll: Poll) -> tuple[Suggestion, ...]:
    """As whom the caller can be shown. Empty where names belong to the process, or nothing can be kept in secret."""
    if ctx.web is None or not ctx.web.keeps_secrets or not _can_be_nameless(poll) or poll.place is None:
        return ()
    if ctx.auth is AuthLevel.DELEGATED:  # The coordinator could open the link and see who objected.
        return ()
    region = _region(ctx, poll)
    somebody = (Suggestion(Shown.REGION, _from(region)),) if region else ()
    return Suggestion(Shown.NAME, Text("My name")), *somebody, Suggestion(Shown.MEMBER, Text("A member"))


def _region(ctx: CommandContext[UnitOfWork], poll: Poll) -> str:
    """Of the caller, where enough others from there could have objected."""
    seat = ctx.membership_or_none
    return (voter_rolls.shared_region(ctx.tx, poll.id, seat.number, FEW) if seat else None) or ""


def _from(region: str) -> LazyText:
    return Text("A member from {region}", region=region)


def must_be_possible(ctx: CommandContext[UnitOfWork], poll: Poll, shown: Shown) -> None:
    if shown not in {each.value for each in ways(ctx, poll)}:
        raise CommandError(Text("Here an objection needs your name."))


def add(ctx: CommandContext[UnitOfWork], poll: Poll, shown: Shown) -> int:
    """Another number for the caller. Nothing leads from it to them."""
    words = _from(_region(ctx, poll)) if shown is Shown.REGION else Text("A member")
    name = format_text(words, ctx.group.reader, PlainMarkup())
    return memberships.add_guest(
        ctx.tx, ctx.group.id, people.add_expected(ctx.tx, name, ctx.now), name, ctx.now
    )


def keep_author(ctx: CommandContext[UnitOfWork], key: str, participant: int) -> None:
    assert ctx.web is not None, "it was offered"
    # A coordinator can give an unaccepted invitation to another address. The objection must not go with it.
    seat = memberships.find_by_number(ctx.tx, ctx.group.id, participant)
    account = ctx.account if seat and seat.expected else ""
    ctx.web.keep_secret(ctx.tx, key, f"{participant} {account}")
    notifications.write_though_invited(ctx.tx, ctx.person.id or 0)  # They have to hear the answer.


def own(ctx: CommandContext[UnitOfWork], poll: Poll, participant: int) -> Objection | None:
    """The one that this participant has raised without a name."""
    raised: Iterable[Objection] = (
        each for each in objections.list_for_poll(ctx.tx, poll.id) if each.nameless
    )
    return next((each for each in raised if resolve_author(ctx, each) == participant), None)


def is_wanted(ctx: CommandContext[UnitOfWork], command: Raise) -> bool:
    """Whether the caller objects without their name, or gives such an objection another text."""
    poll = command.poll
    if command.kind is not ObjectionKind.OBJECTION or ctx.membership_or_none is None:
        return False
    if command.shown is not Shown.NAME or (poll.parts and not command.part):
        return command.shown is not Shown.NAME
    return (
        own(ctx, part_named(ctx, poll, command.part) if poll.parts else poll, ctx.membership.number)
        is not None
    )


def is_meant(ctx: CommandContext[UnitOfWork], command: Accept | Keep | Withdraw) -> bool:
    """Whether the caller acts on their own objection without a name."""
    return command.objection.nameless and resolve_author(ctx, command.objection) == ctx.membership.number


def must_not_double(ctx: CommandContext[UnitOfWork], poll: Poll, participant: int) -> None:
    """Everybody can object once."""
    earlier = own(ctx, poll, participant)
    if earlier is not None and earlier.state in UNRESOLVED:
        raise CommandError(Text("You object already, without your name. Withdraw that first."))


def must_not_be_named(ctx: CommandContext[UnitOfWork], poll: Poll, participant: int) -> None:
    """The same the other way round."""
    earlier = objections.of_person(ctx.tx, poll.id, participant, ObjectionKind.OBJECTION)
    if earlier is not None and earlier.state in UNRESOLVED:
        raise CommandError(Text("You object already, with your name."))


def _can_be_nameless(poll: Poll) -> bool:
    """Whether people may object without their name. Where somebody declares the outcome, they have to talk to them."""
    return poll.visibility != "secret" and not determination.leaves_outcome(poll)
