"""The page of a group on the web. It is one address for everybody: members find on top what waits for them."""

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
"""The parts of these features stand first."""
WAITING = 10
"""Things that are shown with their buttons. The inbox has the others."""
Row = tuple[LazyText, LazyText]


def show(ctx: CommandContext[UnitOfWork]) -> Reply:
    group, about = ctx.group, groups.get_row(ctx.tx, ctx.group.id).about
    is_home = not ctx.is_public and group.stage is not GroupStatus.CLOSED
    needs = [need for need in ctx.registry.waiting(ctx) if need.group in (group.id, None)] if is_home else []
    waiting = [need.on_page(ctx.now) for need in needs[:WAITING]]
    # A decision keeps its line among the results.
    blocks, rows, links = _parts(ctx, {each.id for each in waiting if not each.id.startswith("D-")})
    facts = FieldList(tuple({**dict(_facts(ctx)), **dict(rows)}.items()))
    beside = Heading(Text("Who we are"), PageArea.BESIDE)
    purpose = (Paragraph(verbatim(about)),) if about else ()
    if not is_home:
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
                beside,
                facts,
                _ways_on(ctx, links),
            )
        )
    more = (ButtonRow((Button(Text("Open inbox"), "me"),)),) if len(needs) > WAITING else ()
    return Reply(
        (
            Heading(what_waits(len(needs))),
            *waiting,
            *more,
            *blocks,
            beside,
            *purpose,
            facts,
            _ways_on(ctx, links),
        )
    )


def _parts(
    ctx: CommandContext[UnitOfWork], waiting: Collection[str]
) -> tuple[list[Block], list[Row], list[Button]]:
    """What the features tell, and the facts or links with which their parts begin."""
    features = sorted(
        ctx.registry.features,
        key=lambda each: _FIRST.index(each.name) if each.name in _FIRST else len(_FIRST),
    )
    blocks: list[Block] = []
    rows: list[Row] = []
    links: list[Button] = []
    for render in hooks.group_page.select(hook for feature in features for hook in feature.hooks):
        part = [*render(ctx)]
        if part and isinstance(facts := part[0], FieldList):
            rows += facts.rows
            del part[0]
        if part and isinstance(row := part[0], ButtonRow):
            links += row.buttons
            del part[0]
        blocks += _without(part, waiting)
    return blocks, rows, links


def _facts(ctx: CommandContext[UnitOfWork]) -> Iterator[Row]:
    tx, group = ctx.tx, ctx.group
    voters = voter_rolls.count_eligible_voters(tx, group.id)
    who: LazyText = Plural("{n} person", "{n} people", n=voters.total())
    if named := sum(1 for stakeholder in voters if stakeholder):
        who = Plural(
            "{people}, from {n} stakeholder group",
            "{people}, from {n} stakeholder groups",
            n=named,
            people=who,
        )
    yield Text("Can vote"), who
    rules = load_charter(charters.get_current(tx, group.id).rules)
    yield Text("How we decide"), page_link(rules_name(rules), group.address, "rules")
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
    """What waits is not listed again. A heading goes with the last thing below it."""
    left = [block for block in blocks if not (isinstance(block, ListItem) and block.id in waiting)]
    for block, following in zip(left, (*left[1:], None), strict=False):
        if not isinstance(block, Heading) or not isinstance(following, Heading | None):
            yield block
