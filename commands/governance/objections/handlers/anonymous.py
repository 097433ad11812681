"""Anonymous objections.

Each is raised under a separate participant number, whose name reveals only what the author chose. The real
author is stored encrypted in the vault, and nobody in the group can see it, not even coordinators.
"""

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
"""Naming a region with fewer voters could identify the author."""


def ways(ctx: CommandContext[UnitOfWork], poll: Poll) -> tuple[Suggestion, ...]:
    """List the ways in which the caller can be identified on an objection.

    The list is empty if the poll's procedure needs names or the author cannot be kept secret.
    """
    if ctx.web is None or not ctx.web.keeps_secrets or not _can_be_nameless(poll) or poll.place is None:
        return ()
    if ctx.auth is AuthLevel.DELEGATED:  # The coordinator could open the link and see who objected.
        return ()
    region = _region(ctx, poll)
    regional = (Suggestion(Shown.REGION, _from(region)),) if region else ()
    return Suggestion(Shown.NAME, Text("My name")), *regional, Suggestion(Shown.MEMBER, Text("A member"))


def _region(ctx: CommandContext[UnitOfWork], poll: Poll) -> str:
    """Return the caller's region if enough voters share it, and "" otherwise."""
    membership = ctx.membership_or_none
    return (voter_rolls.shared_region(ctx.tx, poll.id, membership.number, FEW) if membership else None) or ""


def _from(region: str) -> LazyText:
    return Text("A member from {region}", region=region)


def must_be_possible(ctx: CommandContext[UnitOfWork], poll: Poll, shown: Shown) -> None:
    """Check that the caller can object to a poll with the given attribution."""
    if shown not in {choice.value for choice in ways(ctx, poll)}:
        raise CommandError(Text("Here an objection needs your name."))


def add(ctx: CommandContext[UnitOfWork], poll: Poll, shown: Shown) -> int:
    """Add a guest participant that cannot be traced to the caller, and return its number."""
    label = _from(_region(ctx, poll)) if shown is Shown.REGION else Text("A member")
    name = format_text(label, ctx.group.reader, PlainMarkup())
    return memberships.add_guest(
        ctx.tx, ctx.group.id, people.add_expected(ctx.tx, name, ctx.now), name, ctx.now
    )


def keep_author(ctx: CommandContext[UnitOfWork], key: str, participant: int) -> None:
    """Store the real author of the anonymous objection `key` in the vault."""
    assert ctx.web is not None, "it was offered"
    # A coordinator can reassign an unaccepted invitation to another address. The objection must not
    # move with it.
    membership = memberships.find_by_number(ctx.tx, ctx.group.id, participant)
    account = ctx.account if membership and membership.expected else ""
    ctx.web.keep_secret(ctx.tx, key, f"{participant} {account}")
    # The author must be able to receive the response.
    notifications.write_though_invited(ctx.tx, ctx.person.id or 0)


def own(ctx: CommandContext[UnitOfWork], poll: Poll, participant: int) -> Objection | None:
    """Return the objection that a participant raised anonymously against a poll, or None."""
    raised: Iterable[Objection] = (
        objection for objection in objections.list_for_poll(ctx.tx, poll.id) if objection.nameless
    )
    return next((objection for objection in raised if resolve_author(ctx, objection) == participant), None)


def is_wanted(ctx: CommandContext[UnitOfWork], command: Raise) -> bool:
    """Return whether the command raises an anonymous objection or rewords the caller's existing one."""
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
    """Return whether the command acts on the caller's own anonymous objection."""
    return command.objection.nameless and resolve_author(ctx, command.objection) == ctx.membership.number


def must_not_double(ctx: CommandContext[UnitOfWork], poll: Poll, participant: int) -> None:
    """Check that a participant has no unresolved anonymous objection, since each may object only once."""
    earlier = own(ctx, poll, participant)
    if earlier is not None and earlier.state in UNRESOLVED:
        raise CommandError(Text("You object already, without your name. Withdraw that first."))


def must_not_be_named(ctx: CommandContext[UnitOfWork], poll: Poll, participant: int) -> None:
    """Check that a participant has no unresolved objection to the poll under their own name."""
    earlier = objections.of_person(ctx.tx, poll.id, participant, ObjectionKind.OBJECTION)
    if earlier is not None and earlier.state in UNRESOLVED:
        raise CommandError(Text("You object already, with your name."))


def _can_be_nameless(poll: Poll) -> bool:
    """Return whether a poll allows anonymous objections.

    A person who determines the outcome has to be able to talk to the objectors.
    """
    return poll.visibility != "secret" and not determination.leaves_outcome(poll)
