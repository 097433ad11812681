"""A group's home page in the browser. Everybody uses one URL, and members see their pending items on top."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence

from bot.blocks import (
    Block,
    Button,
    ButtonRow,
    FieldList,
    Footnote,
    Heading,
    ListItem,
    PageArea,
    Paragraph,
    StatusLine,
    make_button,
)
from bot.framework import hooks
from bot.framework.buttons import make_members_button, page_link
from bot.framework.context import CommandContext
from bot.i18n import LazyText, Plural, ShortDay, Text, join_and, verbatim
from bot.models.charters import load_charter
from bot.models.interactions import Reply
from bot.models.members import GroupStatus
from bot.rendering.phrases import rules_name, what_waits
from commands.general.groups import views
from storage.charters import charters
from storage.groups import activity, groups
from storage.polls import voter_rolls
from storage.session import UnitOfWork

_FIRST = ("poll", "decision", "meeting", "action")
"""The features whose sections come first."""
WAITING = 10
"""Pending items that the page shows. The others are in the inbox."""
Row = tuple[LazyText, LazyText]


def show(ctx: CommandContext[UnitOfWork]) -> Reply:
    """Show a group's home page. Visitors, and everybody in a closed group, see it without pending items."""
    group, description = ctx.group, groups.get_row(ctx.tx, ctx.group.id).about
    is_member_view = not ctx.is_public and group.stage is not GroupStatus.CLOSED
    pending = (
        [item for item in ctx.registry.waiting(ctx) if item.group in (group.id, None)]
        if is_member_view
        else []
    )
    shown = [item.on_page(ctx.now) for item in pending[:WAITING]]
    # A decision is listed among the results even if it is also pending.
    blocks, rows, links = _parts(ctx, {item.id for item in shown if not item.id.startswith("D-")})
    facts = FieldList(tuple({**dict(_facts(ctx)), **dict(rows)}.items()))
    sidebar_heading = Heading(Text("Who we are"), PageArea.BESIDE)
    purpose = (Paragraph(verbatim(description)),) if description else ()
    if not is_member_view:
        top: list[Block] = [Heading(verbatim(group.name))]
        if group.stage is GroupStatus.CLOSED:
            ended = Text("This group ended on {day}. Its record stays here.", day=ShortDay(group.last_at))
            top.append(StatusLine(Text("Closed", context="group"), ended))
        return Reply(
            (
                *top,
                *purpose,
                Footnote(views.unchecked(group.name)),
                *blocks,
                sidebar_heading,
                facts,
                _ways_on(ctx, links),
            )
        )
    inbox_link = (ButtonRow((Button(Text("Open inbox"), "me"),)),) if len(pending) > WAITING else ()
    return Reply(
        (
            Heading(what_waits(len(pending))),
            *shown,
            *inbox_link,
            *blocks,
            sidebar_heading,
            *purpose,
            facts,
            _ways_on(ctx, links),
        )
    )


def _parts(
    ctx: CommandContext[UnitOfWork], waiting: Collection[str]
) -> tuple[list[Block], list[Row], list[Button]]:
    """Return the blocks, fact rows and links that features contribute to the page.

    A section's leading field list and button row are moved to the sidebar.
    """
    features = sorted(
        ctx.registry.features,
        key=lambda feature: _FIRST.index(feature.name) if feature.name in _FIRST else len(_FIRST),
    )
    blocks: list[Block] = []
    rows: list[Row] = []
    links: list[Button] = []
    for render in hooks.group_page.select(hook for feature in features for hook in feature.hooks):
        section = [*render(ctx)]
        if section and isinstance(facts := section[0], FieldList):
            rows += facts.rows
            del section[0]
        if section and isinstance(row := section[0], ButtonRow):
            links += row.buttons
            del section[0]
        blocks += _without(section, waiting)
    return blocks, rows, links


def _facts(ctx: CommandContext[UnitOfWork]) -> Iterator[Row]:
    tx, group = ctx.tx, ctx.group
    voters = voter_rolls.count_eligible_voters(tx, group.id)
    voter_summary: LazyText = Plural("{n} person", "{n} people", n=voters.total())
    if stakeholder_count := sum(1 for stakeholder in voters if stakeholder):
        voter_summary = Plural(
            "{people}, from {n} stakeholder group",
            "{people}, from {n} stakeholder groups",
            n=stakeholder_count,
            people=voter_summary,
        )
    yield Text("Can vote"), voter_summary
    charter = load_charter(charters.get_current(tx, group.id).rules)
    yield Text("How we decide"), page_link(rules_name(charter), group.address, "rules")
    if names := activity.facilitators(tx, group.id):
        yield Text("Facilitates now"), Text("{names}", names=join_and(*names))


def _ways_on(ctx: CommandContext[UnitOfWork], links: Sequence[Button]) -> ButtonRow:
    group_id, buttons = ctx.group.id, []
    if not ctx.is_public:
        buttons.append(make_members_button(group_id))
    if ctx.is_coordinator and ctx.group.stage is not GroupStatus.CLOSED:
        buttons.append(make_button(Text("Manage group"), "manage", group_id))
    return ButtonRow((*buttons, *links, make_button(Text("Record"), "record verify", group_id)))


def _without(blocks: Sequence[Block], waiting: Collection[str]) -> Iterator[Block]:
    """Omit the items that are already shown as pending, and any heading that is left without content."""
    remaining = [block for block in blocks if not (isinstance(block, ListItem) and block.id in waiting)]
    for block, following in zip(remaining, (*remaining[1:], None), strict=False):
        if not isinstance(block, Heading) or not isinstance(following, Heading | None):
            yield block
