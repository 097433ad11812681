"""Finding liaison requests and their recipients, and deciding what a viewer may see of a request."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import UTC, datetime

from bot.errors import not_found
from bot.framework.context import CommandContext
from bot.framework.feature import SuggestionFilter, accept_all
from bot.i18n import Code, LazyText, Text, verbatim
from bot.i18n.input_words import keyword_set
from bot.models.interactions import Suggestion, SystemActor
from bot.parse.tokenizer import parse_id_number
from bot.rendering.phrases import disable_links, with_badge
from commands.governance.liaisons import views
from commands.governance.liaisons.views import Reading, StepReading
from commands.polls.api.results import get_outcome
from storage import liaisons
from storage.db.normalize import filter_matches, normalize_name
from storage.groups import subgroups
from storage.liaisons import LiaisonRequest, Recipient, RequestEvent, Side
from storage.members import people
from storage.polls import polls
from storage.session import UnitOfWork

SUGGESTED = 25
ANYBODY = "anybody"
_ANYBODY = keyword_set("anybody anyone")
MOST_COUNTED = 1000
"""The maximum number of open requests that the totals above a list take into account."""


def find(ctx: CommandContext[UnitOfWork], typed: str, is_key: bool) -> LiaisonRequest:
    """Return the request that a short id or key refers to, as the caller's group sees it.

    A job gets the sender's view, and locks the sending group.

    Raises:
        CommandError: The group is not a party to such a request.
    """
    tx = ctx.tx
    if ctx.request.actor is SystemActor.CLOCK:
        if request := liaisons.of_asker(tx, typed):
            people.lock_group(tx, request.asker_id)
            request = liaisons.of_asker(tx, typed)
    elif is_key:
        request = liaisons.by_key(tx, ctx.group.id, typed)
    else:
        request = liaisons.by_number(tx, ctx.group.id, parse_id_number(typed, "q"))
    if request is None:
        raise not_found(Text("There is no such request here. To see all: {list}", list=Code("/request list")))
    return request


def suggest(ctx: CommandContext[UnitOfWork], typed: str, suits: SuggestionFilter) -> Sequence[Suggestion]:
    """Suggest the group's requests that match the text, open ones first."""
    if ctx.group_or_none is None:
        return ()
    requests = (
        request
        for is_open in (True, False)
        for request in liaisons.list_requests(ctx.tx, ctx.group.id, is_open, 4 * SUGGESTED)
    )
    matches = filter_matches(requests, typed, suits, lambda request: f"{request.short} {request.text}")
    return [Suggestion(request.short, views.label(request)) for request in matches[:SUGGESTED]]


def public_since(request: LiaisonRequest) -> datetime:
    """Return the time that decides whether the public may see a request.

    Requests from private groups and unsolicited requests get the earliest possible time, which keeps them
    off public pages.
    """
    return request.since if request.is_public and not request.is_unknown else datetime.min.replace(tzinfo=UTC)


def find_receiver(ctx: CommandContext[UnitOfWork], typed: str, is_key: bool) -> Recipient:
    """Return the group that the text names, or the recipient that stands for any related group."""
    if normalize_name(typed) in _ANYBODY:
        return Recipient(None)
    return Recipient(ctx.registry.entities["other group"].find(ctx, typed, is_key))


def suggest_receivers(
    ctx: CommandContext[UnitOfWork], typed: str, suits: SuggestionFilter
) -> Sequence[Suggestion]:
    """Suggest other groups, and "anybody" for an open offer."""
    others = ctx.registry.entities["other group"].suggest(ctx, typed, accept_all)[: SUGGESTED - 1]
    return [*others, Suggestion(ANYBODY, Text("anybody"))] if normalize_name(typed) in ANYBODY else others


# Visibility


def read(ctx: CommandContext[UnitOfWork], request: LiaisonRequest, *, with_steps: bool = False) -> Reading:
    """Return what the caller may see of a request."""
    return reading(ctx.tx, request, ctx.now, public=ctx.is_outside, with_steps=with_steps)


def reading(
    tx: UnitOfWork, request: LiaisonRequest, at: datetime, *, public: bool = False, with_steps: bool = False
) -> Reading:
    """Return what a member of the request's group, or the public, may see of it.

    All rendering is based on this view alone. A private group is named only to its related groups and to
    those that it deals with directly. The public sees neither its name nor its words.
    """
    sides = {side.group_id: side for side in liaisons.sides(tx, request.id)}
    known = {request.group_id}
    if not public:
        known |= {
            request.from_id,
            *(side.group_id for side in sides.values() if side.from_id == request.group_id),
        }
        if sides.keys() - known:
            known |= {group.id for group in subgroups.list_related_groups(tx, request.group_id)}
    names = {
        side.group_id: verbatim(side.name)
        for side in sides.values()
        if side.group_id in known or side.was_public(at)
    }
    text = request.text
    if request.is_unknown:  # Any group can call itself "Board of ICANN".
        names[request.asker_id] = with_badge(sides[request.asker_id].name, Text("name chosen by the group"))
        text = disable_links(text)
    events = liaisons.steps(tx, request.id) if with_steps else ()
    event_views = (
        _step(tx, event, sides.get(event.group_id), request, public=public)
        for event in events
        if not request.left_at or event.id <= request.left_at
    )
    assignee = sides.get(request.holder_id)
    return Reading(
        request, text, names, tuple(event_views), at, is_stuck=assignee is not None and assignee.is_closed
    )


def _step(
    tx: UnitOfWork, step: RequestEvent, by: Side | None, request: LiaisonRequest, *, public: bool
) -> StepReading:
    poll = polls.find_in_any_group(tx, step.poll_key) if step.poll_key else None
    if public and (by is None or not by.was_public(poll.opens_at if poll else step.at)):
        return StepReading(step, None)
    if poll is None or poll.ended_at is None:
        return StepReading(
            step,
            verbatim(disable_links(step.text) if request.is_unknown else step.text) if step.text else None,
        )
    outcome = get_outcome(tx, poll, public=True)  # All groups see the same outcome, without individual votes.
    text: LazyText = outcome.full
    if poll.question != request.text:
        text = Text("“{question}” {outcome}", question=poll.question, outcome=text)
    return StepReading(step, text)


def list_visible_requests(
    ctx: CommandContext[UnitOfWork], *, is_open: bool, most: int, skip: int = 0
) -> list[LiaisonRequest]:
    """List the group's open or finished requests that the caller may see."""
    return liaisons.list_requests(ctx.tx, ctx.group.id, is_open, most, skip, ctx.begins, ctx.is_outside)
