"""Finds requests and whom they are for, and works out what one reader may know of a request."""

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


def find(ctx: CommandContext[UnitOfWork], typed: str, is_key: bool) -> LiaisonRequest:
    """A request that this group is on. A timer finds it as the group that asks has it."""
    tx = ctx.tx
    if ctx.request.actor is SystemActor.CLOCK:
        if found := liaisons.of_asker(tx, typed):
            people.lock_group(tx, found.asker_id)
            found = liaisons.of_asker(tx, typed)
    elif is_key:
        found = liaisons.by_key(tx, ctx.group.id, typed)
    else:
        found = liaisons.by_number(tx, ctx.group.id, parse_id_number(typed, "q"))
    if found is None:
        raise not_found(Text("There is no such request here. To see all: {list}", list=Code("/request list")))
    return found


def suggest(ctx: CommandContext[UnitOfWork], typed: str, suits: SuggestionFilter) -> Sequence[Suggestion]:
    if ctx.group_or_none is None:
        return ()
    every = (
        each
        for is_open in (True, False)
        for each in liaisons.list_requests(ctx.tx, ctx.group.id, is_open, 4 * SUGGESTED)
    )
    matches = filter_matches(every, typed, suits, lambda each: f"{each.short} {each.text}")
    return [Suggestion(each.short, views.label(each)) for each in matches[:SUGGESTED]]


def public_since(request: LiaisonRequest) -> datetime:
    """For the gate. What a private group asks is on no public page, and neither is what strangers ask."""
    return request.since if request.is_public and not request.is_unknown else datetime.min.replace(tzinfo=UTC)


def find_receiver(ctx: CommandContext[UnitOfWork], typed: str, is_key: bool) -> Recipient:
    if normalize_name(typed) in _ANYBODY:
        return Recipient(None)
    return Recipient(ctx.registry.entities["other group"].find(ctx, typed, is_key))


def suggest_receivers(
    ctx: CommandContext[UnitOfWork], typed: str, suits: SuggestionFilter
) -> Sequence[Suggestion]:
    others = ctx.registry.entities["other group"].suggest(ctx, typed, accept_all)[: SUGGESTED - 1]
    return [*others, Suggestion(ANYBODY, Text("anybody"))] if normalize_name(typed) in ANYBODY else others


# What one reader may know


def read(ctx: CommandContext[UnitOfWork], request: LiaisonRequest, *, with_steps: bool = False) -> Reading:
    return reading(ctx.tx, request, ctx.now, public=ctx.is_outside, with_steps=with_steps)


def reading(
    tx: UnitOfWork, request: LiaisonRequest, at: datetime, *, public: bool = False, with_steps: bool = False
) -> Reading:
    """For a member of the group that has `request`, or for the `public`. All views are made of this alone.

    A private group is named only to its family, and to the groups that it deals with itself. The public reads neither
    its name nor its words.
    """
    sides = {side.group_id: side for side in liaisons.sides(tx, request.id)}
    known = {request.group_id}
    if not public:
        known |= {
            request.from_id,
            *(each.group_id for each in sides.values() if each.from_id == request.group_id),
        }
        if sides.keys() - known:
            known |= {group.id for group in subgroups.list_related_groups(tx, request.group_id)}
    names = {
        each.group_id: verbatim(each.name)
        for each in sides.values()
        if each.group_id in known or each.was_public(at)
    }
    text = request.text
    if request.is_unknown:  # Any group can call itself "Board of ICANN".
        names[request.asker_id] = with_badge(sides[request.asker_id].name, Text("name chosen by the group"))
        text = disable_links(text)
    steps = liaisons.steps(tx, request.id) if with_steps else ()
    told = (
        _step(tx, each, sides.get(each.group_id), request, public=public)
        for each in steps
        if not request.left_at or each.id <= request.left_at
    )
    holder = sides.get(request.holder_id)
    return Reading(request, text, names, tuple(told), at, is_stuck=holder is not None and holder.is_closed)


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
    outcome = get_outcome(tx, poll, public=True)  # Each group reads the same, and none a single vote.
    said: LazyText = outcome.full
    if poll.question != request.text:
        said = Text("“{question}” {outcome}", question=poll.question, outcome=said)
    return StepReading(step, said)


def list_visible_requests(
    ctx: CommandContext[UnitOfWork], *, is_open: bool, most: int, skip: int = 0
) -> list[LiaisonRequest]:
    return liaisons.list_requests(ctx.tx, ctx.group.id, is_open, most, skip, ctx.begins, ctx.is_outside)
