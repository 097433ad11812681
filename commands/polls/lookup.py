"""How a poll is named, and which polls need somebody now."""

from __future__ import annotations

import re
from collections.abc import Sequence
from itertools import islice

from bot.blocks import Button
from bot.errors import not_found
from bot.framework.context import CommandContext
from bot.framework.feature import SuggestionFilter
from bot.i18n import Text
from bot.i18n.translated import in_all_languages
from bot.models.arguments import PART
from bot.models.interactions import Suggestion, SystemActor
from commands.polls.views import lists
from storage.db.normalize import normalize_name
from storage.groups import groups
from storage.polls import participation, polls
from storage.polls.polls import Poll
from storage.polls.states import PollStatus
from storage.session import UnitOfWork

SUGGESTED = 25
_SHORT = rf"(?i)(?:p[-\s]?)?([0-9]{{1,9}})((?:{PART})?)"


def find(ctx: CommandContext[UnitOfWork], typed: str, is_key: bool) -> Poll:
    """A poll of this group, with the caller's place on its roll and their vote, in one query. A timer finds those of
    all groups."""
    found = None
    if ctx.request.actor is SystemActor.CLOCK:
        found = polls.find_and_lock(ctx.tx, typed)
    elif is_key:
        found = polls.find_by_key(ctx.tx, ctx.group.id, typed, ctx.person.id)
    elif match := re.fullmatch(_SHORT, typed.strip()):
        found = polls.find_by_number(ctx.tx, ctx.group.id, int(match[1]), ctx.person.id, match[2][1:])
    if found is None:
        text = Text("There is no poll “{typed}” in this group.", typed=typed)
        show = Button(Text("Show polls"), "poll list")
        raise not_found(Text("That poll is not in this group.") if is_key else text, show)
    return found


def suggest(ctx: CommandContext[UnitOfWork], typed: str, suits: SuggestionFilter) -> Sequence[Suggestion]:
    """Open polls first, of these the ones that the reader has not voted on, then the newest."""
    if ctx.group_or_none is None:
        return ()
    wanted = normalize_name(typed)
    match = re.fullmatch(_SHORT, wanted.rstrip("."))
    if match and "." in wanted:  # The parts of this one.
        whole = polls.find_by_number(ctx.tx, ctx.group.id, int(match[1]), None)
        parts = polls.list_items(ctx.tx, whole.id, ctx.person.id) if whole else ()
        named = (part for part in parts if f"{part.part}.".startswith(f"{match[2]}."[1:]) and suits(part))
        return [Suggestion(part.short, lists.label(part)) for part in islice(named, SUGGESTED)]
    # An open one may be older than the newest.
    by_id = {
        poll.id: poll
        for state in (PollStatus.OPEN, None)
        for poll in polls.list_polls(ctx.tx, ctx.group.id, state, ctx.person.id, 4 * SUGGESTED)
    }
    fitting = [
        poll
        for poll in by_id.values()
        if not wanted
        or (match and str(poll.number).startswith(match[1]))
        or poll.short.casefold().startswith(wanted)
        or any(wanted in normalize_name(question) for question in in_all_languages(poll.question))
    ]
    fitting = [poll for poll in fitting if suits(poll)]
    fitting.sort(
        key=lambda poll: (poll.state != PollStatus.OPEN, poll.voted or poll.place is None, -poll.number)
    )
    return [Suggestion(poll.short, lists.label(poll)) for poll in fitting[:SUGGESTED]]


def list_polls_awaiting_vote(
    ctx: CommandContext[UnitOfWork], *, also_edited: bool = False
) -> tuple[list[tuple[Poll, str]], list[Poll]]:
    """Polls on which the person has not voted, or somebody entered their vote: then they can look if it is right. Each
    with the name of its group, if that is another one than here. And the polls that they asked for.
    `also_edited`: also those where their vote counts, though a text has changed."""
    if ctx.person.id is None:
        return [], []
    on_roll, asked = polls.open_for(ctx.tx, ctx.person.id)
    objected = participation.objected_to(ctx.tx, ctx.person.id) if on_roll else ()
    waiting = [
        (poll, groups.get_other_group_name(ctx.tx, ctx.group_or_none, poll.group_id))
        for poll in on_roll
        if (not poll.voted or (poll.place and poll.place.entered_by) or (also_edited and _is_edited(poll)))
        and ctx.now < poll.closes_at
        and poll.id not in objected
    ]
    return waiting, asked


def _is_edited(poll: Poll) -> bool:
    return poll.corrected_at is not None or (poll.place is not None and poll.place.changed_seq > 0)
