"""The command that shows a report in a chat, or as text to copy."""

from collections.abc import Iterable
from typing import Final

from bot.blocks import Block, Footnote, Heading
from bot.contracts.interactions import Reply
from bot.dates.timezones import to_local_date
from bot.framework.router import CommandRouter
from bot.framework.summaries import ReportSlot
from bot.i18n import Text
from commands.common.context import Context
from commands.optional.reports import selectors, views
from commands.optional.reports.commands import ShowReport
from commands.optional.reports.selectors import ReportContext
from storage import audit_queries
from storage.groups import groups

router = CommandRouter()

MAX_COPYABLE_RESULT_LINES_IN_CHAT: Final = 40
"""Maximum number of decisions and consultations in the text to copy, in a chat."""


@router.command()
def show_report(ctx: Context, command: ShowReport) -> Reply:
    """Show the report for a period, by default the current year.

    With `plain`, the reply is text to copy that contains only what outsiders may see.
    """
    group = ctx.group
    period = selectors.get_reporting_period(ctx, command.period or str(to_local_date(ctx.now, group.timezone).year))
    if command.plain:
        lines = selectors.format_report_for_copying(ctx, period, MAX_COPYABLE_RESULT_LINES_IN_CHAT)
        return Reply(views.render_copyable_lines(lines))
    context = selectors.make_report_context(ctx, period, is_outside=ctx.is_outsider)
    figures = selectors.list_key_figure_lines(context)
    sections: list[Block] = [
        *views.render_action_item_progress_by_label(selectors.group_action_items_by_label(context), context.until)
    ]
    if ctx.membership_or_none is not None:
        sections += _render_sections_for_members(ctx, context)

    others = [] if command.period else [other for other in selectors.list_periods(ctx) if other != period]
    later = selectors.list_later_notes(context, ReportSlot.DECISIONS, ReportSlot.LIAISON_REQUESTS)
    notes = [*later, *selectors.list_footnotes(ctx, period)]
    return views.render_report(group, period, context.until, figures, sections, others, notes)


def _render_sections_for_members(ctx: Context, context: ReportContext) -> Iterable[Block]:
    """Yield the stakeholder balance and the privileged acts, where there are any."""
    if shares := selectors.list_activity_counts_by_stakeholder(context):
        yield Heading(Text("Stakeholder balance"))
        names = [stakeholder.name for stakeholder in groups.list_open_stakeholder_groups(ctx.tx, ctx.group.id)]
        yield views.render_stakeholder_balance_table(names, shares)
        yield Footnote(Text("Members without a stakeholder group are left out of these shares."))
    if acts := selectors.list_privileged_acts(context):
        participants = audit_queries.get_participant_names(ctx.tx, ctx.group.id)
        yield from views.render_privileged_acts(acts, participants, ctx.registry.audit.descriptions)
