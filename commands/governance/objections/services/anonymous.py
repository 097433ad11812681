"""Anonymous objections.

Each is raised under a separate participant number, whose name reveals only what the author chose. The real
author is stored encrypted in the vault, and nobody in the group can see it, not even coordinators.
"""

from __future__ import annotations

from collections.abc import Iterable

from bot.contracts.auth import AuthLevel
from bot.contracts.interactions import Suggestion
from bot.errors import CommandError, ErrorCode
from bot.i18n import LazyText, Text
from bot.ids import ParticipantNumber
from bot.rendering.formatter import format_plain_text
from commands.common.context import Context
from commands.governance.objections.commands import (
    UNRESOLVED_STATUSES,
    AuthorAttributionChoice,
    MaintainObjection,
    ObjectionKindChoice,
    RaiseObjection,
    ResolveObjection,
    WithdrawObjection,
)
from commands.governance.objections.selectors.objections import find_author_participant_number
from commands.polls.selectors import determination
from commands.polls.selectors.own_vote import find_own_voter
from storage.account import notifications
from storage.members import memberships, people
from storage.objections import objections
from storage.objections.objections import Objection, ObjectionKind
from storage.polls import voter_rolls
from storage.polls.polls import Poll

MIN_VOTERS_TO_NAME_REGION = 5
"""Fewest voters that a region needs before it can be named, since a smaller one could identify the author."""


def list_author_attribution_choices(ctx: Context, poll: Poll) -> tuple[Suggestion, ...]:
    """List the ways in which the caller can be identified on an objection.

    The list is empty if the poll's procedure needs names or the author cannot be kept secret.
    It is also empty if the caller is not on the poll's voter roll.
    """
    if (
        ctx.web_links is None
        or not ctx.web_links.can_store_secrets
        or not _allows_anonymity(poll)
        or find_own_voter(ctx, poll) is None
    ):
        return ()
    if ctx.auth_level is AuthLevel.DELEGATED:  # The coordinator could open the link and see who objected.
        return ()
    choices = [Suggestion(AuthorAttributionChoice.NAME, Text("My name"))]
    if region := _get_shared_region(ctx, poll):
        choices.append(Suggestion(AuthorAttributionChoice.REGION, _format_regional_name(region)))
    choices.append(Suggestion(AuthorAttributionChoice.MEMBER, Text("An anonymous member")))
    return tuple(choices)


def _get_shared_region(ctx: Context, poll: Poll) -> str:
    """Return the caller's region if enough voters share it, and "" otherwise."""
    membership = ctx.membership_or_none
    return (
        voter_rolls.find_region_if_enough_voters(
            ctx.tx, poll.id, membership.participant_number, MIN_VOTERS_TO_NAME_REGION
        )
        if membership
        else None
    ) or ""


def _format_regional_name(region: str) -> LazyText:
    return Text("A member from {region}", region=region)


def require_attribution_allowed(ctx: Context, poll: Poll, attribution: AuthorAttributionChoice) -> None:
    """Check that the caller can object to a poll with the given attribution."""
    if attribution not in {choice.value for choice in list_author_attribution_choices(ctx, poll)}:
        raise CommandError(Text("You cannot object anonymously in this poll."))


def add_pseudonymous_participant(ctx: Context, poll: Poll, attribution: AuthorAttributionChoice) -> ParticipantNumber:
    """Add a guest participant that cannot be traced to the caller, and return its number."""
    label = (
        _format_regional_name(_get_shared_region(ctx, poll))
        if attribution is AuthorAttributionChoice.REGION
        else Text("An anonymous member")
    )
    name = format_plain_text(label, ctx.group.locale)
    return memberships.add_guest(
        ctx.tx, ctx.group.id, people.add_placeholder_person(ctx.tx, name, ctx.now), name, ctx.now
    )


def store_anonymous_author_in_vault(ctx: Context, key: str, participant: ParticipantNumber) -> None:
    """Store the real author of the anonymous objection `key` in the vault.

    If the author is an invitee, their notifications are enabled so that they can receive the response.
    """
    assert ctx.web_links is not None, "anonymity is offered only if the web application is configured"
    # A coordinator can reassign an unaccepted invitation to another address. The objection must not
    # move with it.
    membership = memberships.find_by_number(ctx.tx, ctx.group.id, participant)
    account = ctx.account if membership and membership.is_yet_to_join else ""
    ctx.web_links.save_secret(ctx.tx, key, f"{participant} {account}")
    # The author must be able to receive the response.
    if ctx.person.id is not None:
        notifications.enable_for_invitee(ctx.tx, ctx.person.id)


def find_anonymous_objection(ctx: Context, poll: Poll, participant: ParticipantNumber) -> Objection | None:
    """Return the objection that a participant raised anonymously against a poll, or None."""
    raised: Iterable[Objection] = (
        objection for objection in objections.list_for_poll(ctx.tx, poll.id) if objection.is_anonymous
    )
    return next(
        (objection for objection in raised if find_author_participant_number(ctx, objection) == participant),
        None,
    )


def is_anonymous_submission(ctx: Context, command: RaiseObjection) -> bool:
    """Return whether the command raises an anonymous objection or rewords the caller's existing one."""
    poll = command.poll
    if command.kind is not ObjectionKindChoice.OBJECTION or ctx.membership_or_none is None:
        return False
    if command.attribution is not AuthorAttributionChoice.NAME:
        return True
    return find_anonymous_objection(ctx, poll, ctx.membership.participant_number) is not None


def is_callers_anonymous_objection(
    ctx: Context, command: ResolveObjection | MaintainObjection | WithdrawObjection
) -> bool:
    """Return whether the command acts on the caller's own anonymous objection."""
    return (
        command.objection.is_anonymous
        and find_author_participant_number(ctx, command.objection) == ctx.membership.participant_number
    )


def require_not_used_link(ctx: Context) -> None:
    """Check that an objector has more than a used link, which may have been forwarded.

    Each member objects only once, so the attempt would show whether the link's owner has objected anonymously.
    """
    if ctx.auth_level is AuthLevel.LINK:
        raise CommandError(Text("You need a new link to object"), ErrorCode.NEW_LINK_REQUIRED)


def require_no_anonymous_objection(ctx: Context, poll: Poll, participant: ParticipantNumber) -> None:
    """Check that a participant has no unresolved anonymous objection, since each may object only once."""
    earlier = find_anonymous_objection(ctx, poll, participant)
    if earlier is not None and earlier.state in UNRESOLVED_STATUSES:
        raise CommandError(Text("You have already objected anonymously. Withdraw that objection first."))


def require_no_named_objection(ctx: Context, poll: Poll, participant: ParticipantNumber) -> None:
    """Check that a participant has no unresolved objection to the poll under their own name."""
    earlier = objections.find_by_author(ctx.tx, poll.id, participant, ObjectionKind.OBJECTION)
    if earlier is not None and earlier.state in UNRESOLVED_STATUSES:
        raise CommandError(Text("You have already objected under your own name."))


def _allows_anonymity(poll: Poll) -> bool:
    """Return whether a poll allows anonymous objections.

    A person who determines the outcome has to be able to talk to the objectors.
    """
    return poll.visibility != "secret" and not determination.is_determined_by_person(poll)
