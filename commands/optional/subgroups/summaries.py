"""Lines about related groups for the pinned card and for reports."""

from collections.abc import Iterable, Sequence
from datetime import UTC, datetime

from bot.domain.members import GroupStatus
from bot.framework.summaries import SummaryContext, SummaryItem
from bot.i18n import Text, join_and, verbatim_text
from bot.rendering.phrases import with_label
from commands.optional.subgroups import views
from storage import history
from storage.audit_kinds import GroupAudit
from storage.history import LoggedEvent
from storage.optional import subgroups
from storage.optional.audit_kinds import SubgroupAudit
from storage.optional.subgroups import ParentLink
from storage.session import UnitOfWork

_NO_END = datetime.max.replace(tzinfo=UTC)


def list_parent_group_lines(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield the line about the parent group for the top of a subgroup's pinned card."""
    if link := subgroups.find_agreed_parent_link(context.tx, context.group.id):
        yield SummaryItem(link.changed_at, views.format_link_status(link, context.now, with_reason=False))


def list_report_lines(context: SummaryContext[UnitOfWork]) -> list[SummaryItem]:
    """List the groups that were subgroups at some time in a report's period. Outsiders learn only of public ones."""

    def read() -> list[SummaryItem]:
        links = subgroups.list_all_subgroup_links(context.tx, context.group.id)
        if context.is_for_outsider:
            links = [link for link in links if link.subgroup.public_from and link.subgroup.public_from <= context.now]
        events = history.list_events(context.tx, context.group.id, list(SubgroupAudit)) if links else []
        items = []
        for link in sorted(links, key=lambda link: link.subgroup.name.casefold()):
            end = _find_end(context, link, events)
            if end is not None and end > max(context.since, context.visible_since):
                name = link.subgroup.name
                has_ended = end <= min(context.until, context.now)
                text = Text("{name} (ended)", name=name) if has_ended else verbatim_text(name)
                items.append(SummaryItem(context.since, text, title=name, changed_at=end if has_ended else None))
        return items

    return context.tx.read_once((list_report_lines, context), read)


def _find_end(context: SummaryContext[UnitOfWork], link: ParentLink, events: Sequence[LoggedEvent]) -> datetime | None:
    """Return when a group ceases to be a subgroup, as things stood at the period's end, or None if it had not been one.

    The row has only its latest state, and the log knows a subgroup only by its name at the time. Both groups log each
    change, so the subgroup's own log shows which of the parent's `events` are about it.
    """
    logged = {(event.occurred_at, event.facts["subgroup"], event.facts["parent"]) for event in events}
    changes: list[LoggedEvent] = []
    closed_at = _NO_END
    for event in history.list_events(context.tx, link.group_id, [*SubgroupAudit, GroupAudit.CLOSED]):
        if event.kind == GroupAudit.CLOSED:
            closed_at = event.occurred_at if link.subgroup.status is GroupStatus.CLOSED else _NO_END
        elif event.occurred_at > context.until:
            continue
        elif (event.occurred_at, event.facts["subgroup"], event.facts["parent"]) in logged:
            changes = changes[:-1] if event.kind == SubgroupAudit.UNDONE else [*changes, event]
    end = None
    for event in changes:
        if event.kind in (SubgroupAudit.APPROVED, SubgroupAudit.EXTENDED):
            end = datetime.fromisoformat(event.facts["until"]) if "until" in event.facts else _NO_END
        elif end is not None and event.kind == SubgroupAudit.REMOVED:
            end = min(end, event.occurred_at)
    return end and min(end, closed_at)


def list_report_figures(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield the report line that names the period's subgroups, if there were any."""
    if names := [item.text for item in list_report_lines(context)]:
        yield SummaryItem(context.since, with_label(Text("Subgroups:"), Text("{text}.", text=join_and(*names))))
