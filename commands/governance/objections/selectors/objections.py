"""Finding and suggesting objections."""

from collections.abc import Sequence

from bot.contracts.form_fields import Suggestion
from bot.errors import invalid_argument_error, not_found_error
from bot.framework.feature import SuggestionFilter
from bot.framework.form_limits import MAX_MENU_OPTIONS
from bot.i18n import Text
from bot.parse.tokenizer import parse_short_id_number
from commands.common.context import Context
from commands.governance.objections.views import cards
from commands.polls.selectors.public_wording import redact_for_caller
from commands.polls.services import guests
from storage.db.base import copy_row_with_related
from storage.db.normalize import filter_matches
from storage.objections import comments, objections
from storage.objections.objections import UNRESOLVED_STATUSES, Objection
from storage.polls import polls
from storage.polls.polls import Poll
from storage.session import UnitOfWork

MAX_COMMENTS_LISTED_WITH_OBJECTIONS = 50
"""Maximum number of comments that are listed with a poll's objections."""


def get_objection(ctx: Context, raw: str, *, is_key: bool) -> Objection:
    """Return the group's objection that a key, its short id or its poll's short id refers to.

    Raises:
        CommandError: There is no such objection, or the poll has several that could be meant.
    """
    tx = ctx.tx
    group_id = ctx.group.id
    if is_key:
        objection = objections.find_by_key(tx, group_id, raw)
    elif raw.strip()[:1] in "pP":
        objection = _find_by_poll(ctx, raw)
    else:
        objection = objections.find_by_number(tx, group_id, parse_short_id_number(raw, "o"))
    if objection is None:
        raise not_found_error(
            Text("That objection was not found in this group.")
            if is_key
            else Text("No objection matches “{input}”.", input=raw)
        )
    return _redact_poll(ctx, objection)


def _redact_poll(ctx: Context, objection: Objection) -> Objection:
    """Return the objection or, if its poll's wording is hidden from the caller, an unsaved copy without it."""
    poll = redact_for_caller(ctx, objection.poll)
    return objection if poll is objection.poll else copy_row_with_related(objection, poll=poll)


def _find_by_poll(ctx: Context, raw: str) -> Objection | None:
    """Return the poll's only unresolved objection, preferring the caller's own and then non-comments.

    Raises:
        CommandError: Several remain. The error offers them as choices.
    """
    caller = guests.find_caller_participant_number(ctx)
    poll = polls.find_by_number(ctx.tx, ctx.group.id, parse_short_id_number(raw, "p"))
    raised = list_objections_and_comments(ctx.tx, poll) if poll else []
    matches = [objection for objection in raised if objection.state in UNRESOLVED_STATUSES]
    matches = [objection for objection in matches if objection.author_number == caller] or matches
    matches = [objection for objection in matches if not objection.is_comment] or matches
    if len(matches) > 1:
        choices = ((cards.format_objection_label(objection), objection.short_id) for objection in matches)
        raise invalid_argument_error("objection", Text("Which one do you mean?"), *choices)
    return matches[0] if matches else None


def list_objections_and_comments(tx: UnitOfWork, poll: Poll) -> list[Objection]:
    """List all objections to a poll, followed by its most recent comments."""
    return [
        *objections.list_for_poll(tx, poll.id),
        *comments.list_newest(tx, poll.id, MAX_COMMENTS_LISTED_WITH_OBJECTIONS),
    ]


def list_thread(tx: UnitOfWork, comment: Objection) -> list[Objection]:
    """List the comment that began a comment's thread, even if it was removed, and then the visible replies."""
    first = comment.parent or comment
    return [first, *comments.list_replies(tx, [first])]


def suggest_objections(ctx: Context, raw: str, accepts: SuggestionFilter) -> Sequence[Suggestion]:
    """Suggest the group's recent objections that match the input, unresolved ones first.

    Comments are suggested too, unless they are hidden or deleted.
    """
    if ctx.group_or_none is None:
        return ()
    newest = objections.list_newest(ctx.tx, ctx.group.id, 4 * MAX_MENU_OPTIONS)
    newest = [_redact_poll(ctx, objection) for objection in newest if not objection.is_removed]
    matches = filter_matches(
        newest, raw, accepts, lambda objection: f"{objection.short_id} {objection.text} {objection.poll.question}"
    )
    matches.sort(key=lambda objection: objection.state not in UNRESOLVED_STATUSES)
    return [
        Suggestion(objection.short_id, cards.format_objection_label(objection))
        for objection in matches[:MAX_MENU_OPTIONS]
    ]
