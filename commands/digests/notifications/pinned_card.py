"""The pinned card looks ahead: who facilitates, what to vote on, who does what. No other message repeats it.

Each feature gives its own part, through `hooks.summary_items`.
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
    tx, group = context.tx, people.get_group(context.tx, int(context.subject))
    if group.stage is GroupStatus.CLOSED:
        return None
    here = ChannelRef.parse(context.address)
    channels = near(groups.list_channel_addresses(tx, group.id), here)
    asked = SummaryContext(
        registry=context.registry,
        tx=tx,
        now=context.now,
        group=group,
        since=context.now - WEEK,
        until=context.now + WEEK,
        coordinates=False,
        platform=here.platform,
    )

    def told(section: SummarySection) -> list[SummaryItem]:
        return items_of(context.registry, asked, section)

    def part(title: Text, items: Sequence[SummaryItem], most: int) -> list[Paragraph]:
        texts: list[LazyText] = [line_of(tx, item, channels).text for item in items[:most]]
        if len(items) > most:
            texts.append(Text("and {k} more", k=len(items) - most))
        return [Paragraph(join_lines(Text("{title}", title=Bold(title)), *texts))] if texts else []

    polls, work = told(SummarySection.OPEN), told(SummarySection.WORK)
    late, to_do = [item for item in work if item.urgent], [item for item in work if not item.urgent]
    late_shown = min(len(late), ACTIONS - bool(to_do))
    serving = [item.text for item in told(SummarySection.SERVING)]
    blocks: list[Block] = [
        *([Paragraph(join_lines(*serving))] if serving else []),
        *part(Text("Vote now"), polls, POLLS),
        *part(Text("Late"), late, late_shown),
        *part(Text("To do"), to_do, ACTIONS - late_shown),
        *(Paragraph(item.text) for item in told(SummarySection.UNREACHED)),
    ]
    push = Text(
        "This week in {group}: {open} to vote on, {to_do} to do, {late} late.",
        group=group.name,
        open=len(polls),
        to_do=len(to_do),
        late=len(late),
    )
    reports = [each for item in told(SummarySection.REPORTS) for each in item.buttons]
    if not blocks and not reports and group.stage is GroupStatus.FORMING:
        blocks, push = [*_welcome(tx, group)], Text("{group} decides here.", group=group.name)
    else:
        blocks = [*(blocks or [Paragraph(Text("Nothing is open."))]), ButtonRow((*_buttons(group), *reports))]
    if url := record_url(context.registry, tx, group):
        count, _ = audit.get_head(tx, group.id)
        blocks.append(Footnote(Text("{record}", record=Link(Text("Record {n}", n=count), url))))
    heading = Heading(verbatim(group.name))
    return MessageContent((heading, *blocks), group.reader, push=push, is_silent=True, is_pinned=True)


def _welcome(tx: UnitOfWork, group: Group) -> Iterator[Block]:
    """A new group has nothing to show but its way in."""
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
