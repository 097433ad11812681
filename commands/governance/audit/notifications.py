"""The notice that channels receive after a backup was restored."""

from datetime import datetime

from bot.contracts.interactions import MessageContent
from bot.domain.audit_chain import parse_facts
from bot.framework.context import MessageContext
from commands.governance.audit import views
from storage import audit_queries
from storage.integrations import recipients
from storage.members import people
from storage.polls import polls
from storage.session import UnitOfWork


def render_restore_notice(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render the notice of what was lost in a restore, and of what members have to do again.

    The subject is the group's id and the number of the audit entry, separated by a slash.
    """
    group_id, _, seq = context.subject.partition("/")
    group = people.get_group(context.tx, int(group_id))
    (entry,) = audit_queries.list_latest_entries(context.tx, group.id, before=int(seq) + 1, limit=1)
    since = datetime.fromisoformat(parse_facts(entry.body)["since"])
    has_paused = bool(recipients.list_paused(context.tx, group, context.now))
    return MessageContent(
        views.render_restore_notice(
            since, polls.count_open_restored_polls(context.tx, group.id), has_paused=has_paused
        ),
        group.locale,
    )
