"""The pinned card, which shows who facilitates, the open polls and the open action items.

It is edited in place, and no other message repeats it. Features contribute their lines through
`hooks.summary_items`.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from bot.addresses import ChannelRef
from bot.blocks import Block, Button, ButtonRow, Footnote, Heading, Paragraph, make_button
from bot.framework.context import MessageContext
from bot.framework.joining import JOIN, render_participation_policy, way_in
from bot.framework.summaries import SummaryContext, SummaryItem, SummarySection
from bot.i18n import Bold, LazyText, Link, Text, join_and, verbatim
from bot.models.interactions import MessageContent
from bot.models.members import Group, GroupStatus, JoinPolicy
from bot.rendering.phrases import join_lines
from commands.digests.rules import WEEK
from commands.digests.summaries import items_of, line_of, near, record_url
from storage import audit
from storage.groups import groups
from storage.members import people, role_mappings
from storage.session import UnitOfWork

POLLS = 3
ACTIONS = 3


def card(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render a group's pinned card, or return None if the group is closed.

    A new group with nothing to show gets a welcome that explains how to join.
    """
    tx, group = context.tx, people.get_group(context.tx, int(context.subject))
    if group.stage is GroupStatus.CLOSED:
        return None
    channel = ChannelRef.parse(context.address)
    channels = near(groups.list_channel_addresses(tx, group.id), channel)
    summary_context = SummaryContext(
        registry=context.registry,
        tx=tx,
        now=context.now,
        group=group,
        since=context.now - WEEK,
        until=context.now + WEEK,
        coordinates=False,
        platform=channel.platform,
    )

    def list_items(section: SummarySection) -> list[SummaryItem]:
        return items_of(context.registry, summary_context, section)

    def render_section(title: Text, items: Sequence[SummaryItem], limit: int) -> list[Paragraph]:
        texts: list[LazyText] = [line_of(tx, item, channels).text for item in items[:limit]]
        if len(items) > limit:
            texts.append(Text("and {k} more", k=len(items) - limit))
        return [Paragraph(join_lines(Text("{title}", title=Bold(title)), *texts))] if texts else []

    polls, action_items = list_items(SummarySection.OPEN), list_items(SummarySection.WORK)
    overdue, to_do = (
        [item for item in action_items if item.urgent],
        [item for item in action_items if not item.urgent],
    )
    overdue_shown = min(len(overdue), ACTIONS - bool(to_do))
    serving = [item.text for item in list_items(SummarySection.SERVING)]
    blocks: list[Block] = [
        *([Paragraph(join_lines(*serving))] if serving else []),
        *render_section(Text("Vote now"), polls, POLLS),
        *render_section(Text("Late"), overdue, overdue_shown),
        *render_section(Text("To do"), to_do, ACTIONS - overdue_shown),
        *(Paragraph(item.text) for item in list_items(SummarySection.UNREACHED)),
    ]
    push_text = Text(
        "This week in {group}: {open} to vote on, {to_do} to do, {late} late.",
        group=group.name,
        open=len(polls),
        to_do=len(to_do),
        late=len(overdue),
    )
    report_buttons = [button for item in list_items(SummarySection.REPORTS) for button in item.buttons]
    if not blocks and not report_buttons and group.stage is GroupStatus.FORMING:
        blocks, push_text = [*_welcome(tx, group)], Text("{group} decides here.", group=group.name)
    else:
        blocks = [
            *(blocks or [Paragraph(Text("Nothing is open."))]),
            ButtonRow((*_buttons(group), *report_buttons)),
        ]
    if url := record_url(context.registry, tx, group):
        count, _ = audit.get_head(tx, group.id)
        blocks.append(Footnote(Text("{record}", record=Link(Text("Record {n}", n=count), url))))
    heading = Heading(verbatim(group.name))
    return MessageContent((heading, *blocks), group.reader, push=push_text, is_silent=True, is_pinned=True)


def _welcome(tx: UnitOfWork, group: Group) -> Iterator[Block]:
    if group.joining is JoinPolicy.ROLES:
        yield Paragraph(
            Text("{roles} vote here with one tap.", roles=join_and(*role_mappings.voting(tx, group.id)))
        )
        yield ButtonRow(tuple(_buttons(group)))
    else:
        yield Paragraph(Text("{group} decides here. Join to vote with one tap.", group=group.name))
        yield way_in(tx, group.id, Text("Join as"))
    yield from render_participation_policy(group)


def _buttons(group: Group) -> Iterator[Button]:
    yield make_button(Text("My inbox"), "me", group.id)
    if group.joining is not JoinPolicy.ROLES:
        yield make_button(Text("Join"), JOIN, group.id)
    if group.stage is not GroupStatus.FORMING:
        yield make_button(Text("Decisions"), "decision list", group.id)
