"""The pinned card, which shows who facilitates, the open polls and the open action items.

It is edited in place, and no other message repeats it. Features contribute their lines through
`hooks.summary_items_hook`.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from bot.addresses import ChannelRef
from bot.blocks import Block, Button, ButtonRow, Footnote, Heading, Paragraph
from bot.framework.calls import button_for
from bot.framework.context import MessageContext
from bot.framework.joining import render_join_control, render_participation_policy
from bot.framework.summaries import SummaryContext, SummaryItem, SummarySection
from bot.i18n import Bold, Link, Text, join_and, verbatim_text
from bot.models.interactions import MessageContent
from bot.models.members import GroupProfile, GroupStatus, JoinPolicy
from bot.rendering.phrases import join_lines
from commands.digests.rules import WEEK
from commands.digests.summaries import (
    list_same_platform_channels,
    list_section_items,
    make_audit_log_url,
    make_lines_with_card_links,
)
from commands.general.account.commands import ShowInbox, ShowNewMenu
from commands.general.members.commands import JoinGroup
from storage import audit
from storage.groups import groups
from storage.members import people, role_mappings
from storage.session import UnitOfWork

MAX_POLLS_SHOWN = 3
MAX_ASSIGNMENTS_SHOWN = 3


def render_pinned_card(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render a group's pinned card, or return None if the group is closed.

    A new group with nothing to show gets a welcome that explains how to join.
    """
    tx = context.tx
    group = people.get_group(tx, int(context.subject))
    if group.status is GroupStatus.CLOSED:
        return None
    channel = ChannelRef.parse(context.address)
    channels = list_same_platform_channels(groups.list_channel_addresses(tx, group.id), channel)
    summary_context = SummaryContext(
        registry=context.registry,
        tx=tx,
        now=context.now,
        group=group,
        since=context.now - WEEK,
        until=context.now + WEEK,
        is_for_coordinator=False,
        platform=channel.platform,
    )

    def list_items(section: SummarySection) -> list[SummaryItem]:
        return list_section_items(context.registry, summary_context, section)

    def render_section(title: Text, items: Sequence[SummaryItem], limit: int) -> list[Paragraph]:
        texts = make_lines_with_card_links(tx, items[:limit], channels)
        if len(items) > limit:
            texts.append(Text("and {count} more", count=len(items) - limit))
        return [Paragraph(join_lines(Text("{title}", title=Bold(title)), *texts))] if texts else []

    open_items = list_items(SummarySection.OPEN)
    polls = [item for item in open_items if not item.is_call_for_nominations]
    nominations = [item for item in open_items if item.is_call_for_nominations]
    assignments = list_items(SummarySection.ASSIGNMENTS)
    overdue = [item for item in assignments if item.is_urgent]
    to_do = [item for item in assignments if not item.is_urgent]
    overdue_shown = min(len(overdue), MAX_ASSIGNMENTS_SHOWN - bool(to_do))
    serving = [item.text for item in list_items(SummarySection.CURRENT_TURNS)]
    blocks: list[Block] = [
        *([Paragraph(join_lines(*serving))] if serving else []),
        *(Footnote(item.text) for item in list_items(SummarySection.NEXT_TURNS)),
        *render_section(Text("Vote now"), polls, MAX_POLLS_SHOWN),
        *render_section(Text("Nominations"), nominations, MAX_POLLS_SHOWN),
        *(Paragraph(item.text) for item in list_items(SummarySection.ACTION_ITEMS)),
        *render_section(Text("Overdue"), overdue, overdue_shown),
        *render_section(Text("To do"), to_do, MAX_ASSIGNMENTS_SHOWN - overdue_shown),
    ]
    push_text = Text("This week in {group}", group=group.name)
    report_buttons = [button for item in list_items(SummarySection.REPORTS) for button in item.buttons]
    if not blocks and not report_buttons and group.status is GroupStatus.FORMING:
        blocks = [*_render_welcome(tx, group)]
        push_text = Text("{group} uses this channel to make decisions.", group=group.name)
    else:
        blocks = [
            *(blocks or [Paragraph(Text("There are no open items."))]),
            ButtonRow((*_make_buttons(group), *report_buttons)),
        ]
    if url := make_audit_log_url(context.registry, tx, group):
        count, _ = audit.get_chain_head(tx, group.id)
        blocks.append(Footnote(Text("{command}", command=Link(Text("Audit log entry {n}", n=count), url))))
    heading = Heading(verbatim_text(group.name))
    return MessageContent((heading, *blocks), group.locale, notification_text=push_text, is_silent=True, is_pinned=True)


def _render_welcome(tx: UnitOfWork, group: GroupProfile) -> Iterator[Block]:
    if group.join_policy is JoinPolicy.ROLES:
        yield Paragraph(
            Text(
                "{roles} can vote directly in this channel.",
                roles=join_and(*role_mappings.list_voting_role_names(tx, group.id)),
            )
        )
        yield ButtonRow(tuple(_make_buttons(group)))
    else:
        yield Paragraph(Text("{group} uses this channel to make decisions. Join the group to vote.", group=group.name))
        yield render_join_control(tx, group.id, Text("Join as"))
    yield from render_participation_policy(group)


def _make_buttons(group: GroupProfile) -> Iterator[Button]:
    yield button_for(Text("My inbox"), ShowInbox, group.id)
    yield button_for(Text("New"), ShowNewMenu, group.id)
    if group.join_policy is not JoinPolicy.ROLES:
        yield button_for(Text("Join"), JoinGroup, group.id)
