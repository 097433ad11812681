"""Finding the public page of a call, and the comments that await a response."""

from __future__ import annotations

from functools import partial

from bot.blocks import Button
from bot.domain.members import GroupProfile
from bot.framework.calls import button_for
from bot.i18n import Text
from bot.ports.web import WebServices
from commands.governance.objections.commands import RespondToObjection
from storage.objections import comments
from storage.objections.comments import PollWithUnansweredComments
from storage.polls.polls import Poll
from storage.session import UnitOfWork


def list_periods_with_unanswered_comments(tx: UnitOfWork, group_id: int) -> list[PollWithUnansweredComments]:
    """List the comment periods whose unanswered comments hold up the next stage.

    Comments that anyone could have forged are not counted.
    """
    periods = comments.list_polls_with_unanswered_comments(tx, group_id)
    return [
        period._replace(unanswered_count=count)
        for period in periods
        if (count := comments.count_unanswered(tx, period.poll_id))
    ]


def make_respond_buttons(tx: UnitOfWork, group_id: int, poll_id: int) -> tuple[Button, ...]:
    """Build the button for responding to a poll's first unanswered comment.

    Args:
        tx: The unit of work.
        group_id: The poll's group.
        poll_id: The poll.

    Returns:
        One button, or none if every comment has a response.
    """
    pending = comments.list_unanswered(tx, poll_id, 1)
    return tuple(
        button_for(Text("Respond"), partial(RespondToObjection, objection=comment), group_id) for comment in pending
    )


def format_public_url(web: WebServices | None, poll: Poll, group: GroupProfile) -> str:
    """Format the URL of a poll's public page without its scheme, or return "" if there is no such page."""
    if web is None or group.public_from is None:
        return ""
    return f"{web.url.partition('://')[2]}/{group.slug}/{poll.short_id}"
