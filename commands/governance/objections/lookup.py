"""Finds objections, shows them in the details of their poll, and tells who has to answer."""

from __future__ import annotations

from collections.abc import Sequence

from bot.addresses import AccountRef
from bot.errors import invalid_argument, not_found
from bot.framework.context import CommandContext
from bot.framework.feature import SuggestionFilter
from bot.i18n import Text
from bot.models.interactions import Suggestion
from bot.parse.tokenizer import parse_id_number, parse_item_id
from commands.governance.objections.commands import UNRESOLVED, ObjectionKind
from commands.governance.objections.rules import is_new_wording
from commands.governance.objections.views import cards
from commands.polls.api.voting import guests
from storage.db.normalize import filter_matches
from storage.members import memberships, people
from storage.objections import comments, objections
from storage.objections.objections import Objection, ObjectionStatus
from storage.polls import polls
from storage.polls.polls import Poll
from storage.session import UnitOfWork

SUGGESTED = 25
MOST_COMMENTS = 50
"""Among the objections to a poll."""


def find(ctx: CommandContext[UnitOfWork], typed: str, is_key: bool) -> Objection:
    """An objection of this group, by its own id or by that of its poll."""
    tx, group_id = ctx.tx, ctx.group.id
    if is_key:
        found = objections.by_key(tx, group_id, typed)
    elif typed.strip()[:1] in "pP":
        found = _against(ctx, typed)
    else:
        found = objections.by_number(tx, group_id, parse_id_number(typed, "o"))
    if found is None:
        raise not_found(Text("There is no such objection here."))
    return found


def _against(ctx: CommandContext[UnitOfWork], typed: str) -> Objection | None:
    """One's own against this poll, or the only one that is open: comments come after objections. Raises CommandError
    where it may be any of several."""
    number, part = parse_item_id(typed, "p")
    me, poll = guests.own_number(ctx), polls.find_by_number(ctx.tx, ctx.group.id, number, None, part)
    raised = list_objections_and_comments(ctx.tx, poll) if poll else []
    matches = [each for each in raised if each.state in UNRESOLVED]
    matches = [each for each in matches if each.raised_by == me] or matches
    matches = [each for each in matches if each.kind == ObjectionKind.OBJECTION] or matches
    if len(matches) > 1:
        answers = ((cards.label(each), each.short) for each in matches)
        raise invalid_argument("objection", Text("Which one do you mean?"), *answers)
    return matches[0] if matches else None


def list_objections_and_comments(tx: UnitOfWork, poll: Poll) -> list[Objection]:
    """All objections, and the newest comments."""
    return [*objections.list_for_poll(tx, poll.id), *comments.newest(tx, poll.id, MOST_COMMENTS)]


def suggest(ctx: CommandContext[UnitOfWork], typed: str, suits: SuggestionFilter) -> Sequence[Suggestion]:
    """Open ones first, then the newest."""
    if ctx.group_or_none is None:
        return ()
    newest = objections.newest(ctx.tx, ctx.group.id, 4 * SUGGESTED)
    newest = [each for each in newest if each.state != ObjectionStatus.HIDDEN]
    matches = filter_matches(newest, typed, suits, lambda each: f"{each.short} {each.text}")
    matches.sort(key=lambda each: each.state not in UNRESOLVED)
    return [Suggestion(each.short, cards.label(each)) for each in matches[:SUGGESTED]]


def resolve_author(ctx: CommandContext[UnitOfWork], objection: Objection) -> int:
    """The number of the person who raised it, under their own name. 0: it cannot be read now, or their
    invitation went to someone else."""
    if not objection.nameless:
        return objection.raised_by
    stored = ctx.web.secret(ctx.tx, objection.key) if ctx.web else ""
    participant, _, account = stored.partition(" ")
    if account:
        seat = memberships.find_latest_by_number(ctx.tx, objection.group_id, int(participant))
        if seat is None or seat.person_id != people.find_person_id(ctx.tx, AccountRef.parse(account)):
            return 0
    return int(participant or 0)


def list_amendments(tx: UnitOfWork, part: Poll) -> list[Objection]:
    """The live objections to it that have another wording, the oldest first."""
    raised = objections.list_for_poll(tx, part.id)
    return [each for each in raised if each.state in UNRESOLVED and is_new_wording(part, each.resolve)]


def get_contested_item(ctx: CommandContext[UnitOfWork], objection: Objection) -> Poll:
    part = polls.find_in_any_group(ctx.tx, objection.poll_key, ctx.person.id)
    assert part is not None, "a poll is never deleted"
    return part
