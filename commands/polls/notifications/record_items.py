"""The notices about a record that a correction of its attendance has left short of its quorum."""

from collections.abc import Iterator
from dataclasses import replace
from typing import Final

from bot.framework.inbox import InboxItem, make_version
from bot.i18n import Text
from bot.rendering.phrases import join_sentences
from commands.common.context import Context
from commands.common.delivery import policies
from commands.polls.domain.details import RecordState
from commands.polls.selectors.standing import get_standing
from commands.polls.views.requests import make_poll_item
from commands.polls.views.standing import describe_standing
from storage import audit_queries, audit_tables
from storage.audit_kinds import PollAudit
from storage.polls.polls import Poll

_CORRECTED: Final = Text("The attendance list has been corrected.")


def _find_removal(ctx: Context, record: Poll) -> audit_tables.AuditEntry | None:
    """Return the latest removal from a record's list. An edit since then has told everybody by itself."""
    entry = audit_queries.find_latest_of_kind(ctx.tx, record.group_id, record.short_id, PollAudit.ATTENDEES_REMOVED)
    return entry if entry and not (record.edited_at and record.edited_at > entry.created_at) else None


def list_repeated_requests(ctx: Context, record: Poll, request: InboxItem) -> Iterator[InboxItem]:
    """Yield a voter's `request` to agree once more, if a correction has made their agreement necessary.

    It has a key of its own. A new version of the request would be announced again when the quorum is met.
    """
    if not ctx.is_planning_notifications or request.is_informational:
        return
    standing = get_standing(ctx.tx, record, ctx.now, public=False, is_for_each_member=True)
    if standing.state is RecordState.SHORT_OF_QUORUM and (removal := _find_removal(ctx, record)):
        yield replace(
            request,
            news=join_sentences(_CORRECTED, request.news),
            key=f"{record.key} short",
            version=make_version(removal.seq),
            policy=replace(request.policy, needs_deadline_reminder=False),
            sender_number=removal.actor_number,
        )


def list_recorder_notices(ctx: Context, record: Poll) -> Iterator[InboxItem]:
    """Tell the recorder what their record lacks after a correction, even if they made that themselves."""
    if removal := _find_removal(ctx, record):
        standing = get_standing(ctx.tx, record, ctx.now, public=False)
        if standing.state is RecordState.SHORT_OF_QUORUM:
            words = describe_standing(standing)
            yield make_poll_item(
                record,
                words.badge,
                news=join_sentences(_CORRECTED, words.prospect),
                key=f"{record.key} corrected",
                version=make_version(removal.seq),
                policy=policies.PUBLIC_NOTICE,
            )
