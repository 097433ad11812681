"""Limits on public comments."""

from bot.framework.quotas import DailyQuota, get_quota_day_start, require_remaining_quota
from bot.i18n import Plural, Text
from bot.ids import ParticipantNumber
from commands.common.context import Context
from storage.audit_kinds import ObjectionAudit
from storage.members import memberships
from storage.objections import comments, objections
from storage.objections.objections import Objection
from storage.polls.polls import Poll

DAILY_COMMENT_QUOTA = DailyQuota(
    member_limit=10,
    new_member_limit=3,
    facilitator_limit=50,
    format_limit_reached=lambda n: Plural(
        "You have reached the daily limit of {n} comment. Try again tomorrow.",
        "You have reached the daily limit of {n} comments. Try again tomorrow.",
        n=n,
    ),
)
UNANSWERED_COMMENT_QUOTA = DailyQuota(
    member_limit=2000,
    new_member_limit=500,
    facilitator_limit=10_000,
    format_limit_reached=lambda n: Text(
        "This poll cannot accept more comments for now, because {n} are still awaiting a response. Please"
        " try again later.",
        n=n,
    ),
)
"""Limit per poll, so that a flood from many networks cannot bury the group."""


def require_comment_quota(
    ctx: Context, poll: Poll, author: ParticipantNumber | None, earlier: Objection | None
) -> None:
    """Check that somebody may add a comment, or reword their `earlier` one. A new visitor's number is None.

    Raises:
        CommandError: They have reached their daily limit, or the poll has too many unanswered comments for a new one.
    """
    since = get_quota_day_start(ctx)
    if earlier is None:
        written = 0 if author is None else objections.count_comments_since(ctx.tx, poll.group_id, author, since)
        require_remaining_quota(ctx, DAILY_COMMENT_QUOTA, used=written)
        require_remaining_quota(
            ctx,
            UNANSWERED_COMMENT_QUOTA,
            used=comments.count_comments(ctx.tx, poll.id).unanswered_count,
        )
        return
    # Rewording is limited too, because every version stays in the audit log.
    member = memberships.find_latest_by_number(ctx.tx, poll.group_id, earlier.author_number)
    assert member is not None, "even a guest has a membership"
    edited, *_ = ctx.tx.count_recent_audit_entries(poll.group_id, member, (ObjectionAudit.EDITED,), since, ctx.now)
    require_remaining_quota(ctx, DAILY_COMMENT_QUOTA, used=edited)
