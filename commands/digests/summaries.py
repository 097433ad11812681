"""A group at a glance, for one of its members. Slack's Home tab and `/group show` display it."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial

from bot.blocks import Block, ButtonRow, FieldList, Paragraph
from bot.domain.members import GroupProfile
from bot.framework.calls import button_for
from bot.framework.summaries import SummarySection
from bot.i18n import Bold, Text
from bot.rendering.phrases import join_lines
from commands.action_items.commands import ListActionItems
from commands.common.context import Context
from commands.digests.commands import ShowDigest
from commands.governance.decisions.commands import ListDecisions
from commands.polls.commands.viewing import ListPolls
from commands.rotation.commands import ShowRotation


def render_overview(ctx: Context, group: GroupProfile) -> Iterator[Block]:
    """Render who serves, what is open and what was decided. The caller must be an active member of the group."""
    context = ctx.make_summary_context(group)
    list_items = partial(ctx.registry.list_summary_items, context=context)
    if facts := tuple((item.label, item.text) for item in list_items(SummarySection.OVERVIEW_FACTS) if item.label):
        yield FieldList(facts)
    if polls := list_items(SummarySection.OVERVIEW_POLLS):
        yield Paragraph(Bold(Text("Open polls")))
    for poll in polls:
        yield Paragraph(poll.text)
        if poll.buttons:
            yield ButtonRow(poll.buttons)
        if poll.turnout:
            yield poll.turnout
    if decisions := [item.text for item in list_items(SummarySection.RECENT_DECISIONS)]:
        yield Paragraph(join_lines(Bold(Text("Recent decisions")), *decisions))
    yield ButtonRow(
        (
            button_for(Text("Polls"), ListPolls, group.id),
            button_for(Text("Decisions"), ListDecisions, group.id),
            button_for(Text("Action items"), ListActionItems, group.id),
            button_for(Text("Rotation"), ShowRotation, group.id),
            button_for(Text("Digest"), ShowDigest, group.id),
        )
    )
