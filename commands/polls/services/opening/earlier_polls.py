"""Earlier polls that hold up a new one: the same question, or a comment period in which comments lack a response."""

from __future__ import annotations

import re
from functools import partial

from bot.errors import CommandError, FieldError
from bot.framework.calls import button_for
from bot.i18n import Plural, ShortDateTime, Text
from commands.common.context import Context
from commands.polls.commands.opening import NewPollCommand
from commands.polls.commands.viewing import ShowPoll
from commands.polls.domain.changes import UnansweredComments
from commands.polls.selectors.public_calls import list_periods_with_unanswered_comments, make_respond_buttons
from commands.polls.views.opening import format_unanswered
from storage.db.normalize import normalize_name
from storage.polls import polls
from storage.polls.polls import Poll
from storage.polls.states import PollStatus
from storage.session import UnitOfWork

_MIN_SHARED_TRIGRAMS = 8
"""Without this minimum, short questions would too easily count as similar."""


def require_not_duplicate(tx: UnitOfWork, new_poll: Poll, *, can_override: bool) -> None:
    """Check that no open poll has the same question and options.

    With `can_override`, the error offers to post the poll anyway.
    """
    question = normalize_for_comparison(new_poll.question)
    options = [*map(normalize_for_comparison, new_poll.options)]
    for poll in polls.list_unfinished(tx, new_poll.group_id):
        if (
            poll.state == PollStatus.OPEN
            and normalize_for_comparison(poll.question) == question
            and [*map(normalize_for_comparison, poll.options)] == options
        ):
            text = Text("A poll on this question is already open.")
            show = button_for(Text("View poll"), partial(ShowPoll, poll=poll), poll.group_id)
            if not can_override:
                raise CommandError(text, buttons=(show,))
            override = FieldError("allow_duplicate", text, ((Text("Post anyway"), "yes"),))
            raise CommandError(text, field_errors=(override,), buttons=(show,))


def normalize_for_comparison(text: str) -> str:
    """Reduce a text to its normalised letters and digits, so that "Again?" equals "again"."""
    return "".join(char for char in normalize_name(text) if char.isalnum())


def validate_preceding_comment_period(ctx: Context, command: NewPollCommand) -> Poll | None:
    """Check that no public comments hold up a new poll, and return the comment period that it follows, if any.

    Raises:
        CommandError: That period is still open, or a comment on the same text has no response. If the
            question is only similar, the error offers to post it anyway.
    """
    like = command.like
    question = normalize_for_comparison(command.question)
    comment_period = like if like is not None and like.is_open_call else None
    if comment_period is not None and comment_period.state == PollStatus.OPEN:
        raise CommandError(
            Text(
                "The public comment period is open until {closes}. Wait until it closes before taking the next step.",
                closes=ShortDateTime(comment_period.closes_at),
            )
        )
    periods = list_periods_with_unanswered_comments(ctx.tx, ctx.group.id)
    for period in periods:
        if (
            period.poll_id == (comment_period and comment_period.id)
            or normalize_for_comparison(period.question) == question
        ):
            message = Plural(
                "{n} comment is still awaiting a response.",
                "{n} comments are still awaiting a response.",
                n=period.unanswered_count,
            )
            raise CommandError(message, buttons=make_respond_buttons(ctx.tx, period.group_id, period.poll_id))
    if not command.allow_duplicate:
        for period in periods:
            if _is_similar(command, polls.find_in_any_group(ctx.tx, period.poll_key)):
                override = FieldError("allow_duplicate", format_unanswered(period), ((Text("Post anyway"), "yes"),))
                buttons = make_respond_buttons(ctx.tx, period.group_id, period.poll_id)
                raise CommandError(override.text, field_errors=(override,), buttons=buttons)
    return comment_period


def find_unanswered_comments(ctx: Context) -> UnansweredComments | None:
    """Return the group's first closed comment period in which a comment has no response."""
    for period in list_periods_with_unanswered_comments(ctx.tx, ctx.group.id):
        if period.closes_at <= ctx.now:
            return UnansweredComments(period, make_respond_buttons(ctx.tx, period.group_id, period.poll_id))
    return None


def _is_similar(command: NewPollCommand, earlier: Poll | None) -> bool:
    """Return whether a new poll may concern the same text, by its link, background, short id or question.

    Questions are similar if they share half of their trigrams. Trigrams are used because not all languages
    separate words.
    """
    assert earlier is not None, "a poll is never deleted"
    if command.link == earlier.link != "" or command.text == earlier.text != "":
        return True
    if re.search(rf"(?i)\b{earlier.short_id}\b", f"{command.question} {command.text}"):
        return True
    new, old = (
        {letters[index : index + 3] for index in range(len(letters) - 2)}
        for letters in map(normalize_for_comparison, (command.question, earlier.question))
    )
    return 2 * len(new & old) >= max(min(len(new), len(old)), _MIN_SHARED_TRIGRAMS)
