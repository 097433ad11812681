"""Who may send a confidential report, and how often.

The daily limit is counted in memory, because a stored count would show who has sent a report. Each instance therefore
counts by itself, and a restart resets the count.
"""

from __future__ import annotations

from typing import Final

from bot.errors import CommandError
from bot.framework.drafts import make_sender_key
from bot.framework.quotas import get_quota_day_start
from bot.i18n import Text
from bot.models.auth import AuthLevel
from bot.models.notifications import DAY
from commands.context import Context
from commands.optional.confidential.lookup import list_visible_ombudspersons
from storage import audit, confidential

MAX_REPORTS_PER_DAY: Final = 3


def require_can_report(ctx: Context) -> None:
    """Check that the group has an ombudsperson, and that the caller has not reached the daily limit."""
    if confidential.has_request(ctx.tx, ctx.request.id, ctx.registry.get_secret_key()):
        return  # The platform has repeated a request that was accepted.
    if not list_visible_ombudspersons(ctx):
        raise CommandError(
            Text(
                "This group has no ombudsperson, so it cannot receive confidential reports. Nothing was"
                " sent, and no one has been told."
            )
        )
    sender = make_sender_key(ctx, ctx.group.id)
    today = get_quota_day_start(ctx)
    # It is copied, because other writer threads may change it.
    recent = ctx.registry.recent_confidential_requests.copy().values()
    if sum(other == sender and sent_at >= today for other, sent_at in recent) >= MAX_REPORTS_PER_DAY:
        raise CommandError(
            Text(
                "You can send at most {maximum} confidential reports a day. Please try again tomorrow, or"
                " contact an ombudsperson directly.",
                maximum=MAX_REPORTS_PER_DAY,
            )
        )


def record_report(ctx: Context) -> None:
    """Count the request towards the caller's daily limit once it has been committed, and forget old requests.

    A report through a coordinator's link is not counted, because the coordinator could find out how many remain.
    """
    if ctx.tx.is_account_delegated(ctx.account):
        return
    recent = ctx.registry.recent_confidential_requests
    sender = make_sender_key(ctx, ctx.group.id)

    def record() -> None:
        recent[ctx.request.id] = sender, ctx.now
        for request_id, (_, sent_at) in recent.copy().items():
            if sent_at < ctx.now - 2 * DAY:
                recent.pop(request_id, None)

    ctx.tx.after_commit_callbacks.append(record)


def find_verified_name(ctx: Context) -> str:
    """Return the name under which the caller may report, or "" if someone else could be using their account."""
    if ctx.auth_level is AuthLevel.DELEGATED:
        return ""
    if ctx.membership_or_none is None:
        return ctx.person.name
    return audit.find_participant_name(ctx.tx, ctx.group.id, ctx.membership.participant_number) or ""


def find_module_obligation(ctx: Context) -> Text | None:
    """Say that an ombudsperson is named, if one is. A lock that depended on reports would reveal them."""
    if confidential.has_named_ombudsperson(ctx.tx, ctx.group.id):
        return Text("The group has named an ombudsperson.")
    return None
