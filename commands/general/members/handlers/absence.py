"""`/away`: members say when they are away, and take it back."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from datetime import datetime, timedelta
from itertools import islice

from bot.blocks import Block, Button, ButtonRow, make_button
from bot.dates.timezones import start_of_day
from bot.errors import CommandError, ErrorCode, invalid_argument, permission_denied
from bot.framework.buttons import make_inverse_buttons
from bot.framework.context import CommandContext
from bot.framework.error_replies import no_group_error
from bot.framework.events import MembersChanged
from bot.framework.signature import GROUP, UNDO
from bot.i18n import ShortDay, Text
from bot.models.interactions import Reply, RequestSource
from bot.models.members import GroupStatus
from commands.general.members.commands import Away, Back
from commands.general.members.handlers.changes import log_member_event
from commands.general.members.lookup import get_member
from commands.general.members.rules import Span, taken_back, united, without
from commands.general.members.views import members as views
from storage.groups import groups
from storage.members import memberships, offices
from storage.members.memberships import Member
from storage.session import UnitOfWork

LONGEST = timedelta(days=366)
MOST = 20
"""Absences that one seat can have ahead."""
OTHERS = 3
"""Buttons that say the same to other groups."""


def away(ctx: CommandContext[UnitOfWork], command: Away) -> Reply:
    if ctx.group_or_none is None:
        return _in_all_groups(ctx, lambda there: away(there, command))
    seat = get_member(ctx, command.who)
    own = seat.id == ctx.membership.id
    if not own and not ctx.is_coordinator:
        raise permission_denied(Text("Only a coordinator can say this for others."))
    if not own:  # Ending an absence voids the alternate's secret vote, and starting one stops reminders.
        offices.require_not_involved(ctx, seat)
    zone = ctx.locale.zone
    since = command.since or start_of_day(ctx.now, zone)
    span = since, command.until
    if span[1] <= ctx.now:
        raise invalid_argument(
            "until", Text("{until} has passed. Choose a later day.", until=ShortDay(span[1]))
        )
    if span[1] <= span[0]:
        raise invalid_argument(
            "until", Text("{until} is before {since}.", until=ShortDay(span[1]), since=ShortDay(span[0]))
        )
    if span[1] - span[0] > LONGEST:
        raise invalid_argument("until", Text("That is longer than a year. Become an observer meanwhile."))
    before = memberships.away(ctx.tx, seat.id, ctx.now)
    after = _changed(before, command, span, ctx.now, zone)
    if after == before:
        if command.back:
            raise CommandError(Text("You are here in that time."))
        return replace(views.away(before, "" if own else seat.name, ctx.now, ()), why=ErrorCode.CONFLICT)
    if len(after) > MOST:
        raise CommandError(Text("I can keep {most} absences at most.", most=MOST))
    memberships.set_away(ctx.tx, seat.id, ctx.now, after)
    personal = {"since": span[0].isoformat(), "until": span[1].isoformat()}
    log_member_event(ctx, "member.away", seat.number, {"state": "here" if command.back else "away"}, personal)
    besides = ctx.emit(MembersChanged((seat.number,)))
    name, buttons = "" if own else seat.name, _undo(ctx, seat, before, after, own)
    if own:
        buttons += tuple(islice(_for_other_groups(ctx, span, back=command.back), OTHERS))
    return views.away(after, name, ctx.now, besides, *buttons)


def back(ctx: CommandContext[UnitOfWork], command: Back) -> Reply:
    """Ends the present absence, or else takes back the next one."""
    if ctx.group_or_none is None:
        return _in_all_groups(ctx, lambda there: back(there, command))
    spans = memberships.away(ctx.tx, ctx.membership.id, ctx.now)
    if not spans:
        raise CommandError(Text("You are here already."))
    since, until = spans[0]
    return away(ctx, Away(since=since, until=until, back=True))


def _in_all_groups(
    ctx: CommandContext[UnitOfWork], say: Callable[[CommandContext[UnitOfWork]], Reply]
) -> Reply:
    """In a private message it holds everywhere. **Undo** is there where one button can take it back everywhere."""
    refused = no_group_error(ctx, "")
    blocks: dict[Block, None] = {}
    steps: set[Button | None] = set()
    for there in groups.contexts_of(ctx.tx, ctx.account, ctx.person.id):
        try:
            reply = say(replace(ctx.within(there), locale=ctx.locale))  # By one clock.
        except CommandError as refusal:
            refused = refusal
            continue
        blocks |= dict.fromkeys(block for block in reply.blocks if not isinstance(block, ButtonRow))
        steps.add(_everywhere(reply.blocks))
    if not blocks:
        raise refused
    step = steps.pop() if len(steps) == 1 else None
    return Reply((*blocks, ButtonRow((step,))) if step else tuple(blocks))


def _everywhere(blocks: Sequence[Block]) -> Button | None:
    """**Undo** without its group."""
    buttons = (button for block in blocks if isinstance(block, ButtonRow) for button in block.buttons)
    step = next((each for each in buttons if (UNDO, "yes") in each.values), None)
    return step and replace(step, values=tuple(value for value in step.values if value[0] != GROUP))


def present_absence(ctx: CommandContext[UnitOfWork]) -> Reply | None:
    """`/away` shows how long one is away, with the way back. The button **Change** opens the window."""
    if (
        ctx.request.source is not RequestSource.PRESS
        and ctx.group_or_none is None
        and ctx.request.channel.is_private
    ):
        mine = groups.contexts_of(ctx.tx, ctx.account, ctx.person.id)
        replies = [reply for there in mine if (reply := present_absence(ctx.within(there)))]
        said = dict.fromkeys(block for reply in replies for block in reply.blocks[:-1])
        ways = Button(Text("I am back"), Back.path), Button(Text("Change"), Away.path)
        return Reply((*said, ButtonRow(ways))) if said else None
    if (
        ctx.request.source is RequestSource.PRESS
        or ctx.group_or_none is None
        or ctx.membership_or_none is None
    ):
        return None
    spans = memberships.away(ctx.tx, ctx.membership.id, ctx.now)
    group_id = ctx.group.id
    buttons = (
        make_button(Text("I am back"), Back.path, group_id),
        make_button(Text("Change"), Away.path, group_id),
    )
    return views.away(spans, "", ctx.now, (), *buttons) if spans else None


def _changed(before: list[Span], command: Away, span: Span, at: datetime, zone: str) -> list[Span]:
    """The absences after the command. An end within a longer absence, also within one ahead, is the new end of it."""
    if command.back:
        return without(before, taken_back(span, zone))
    since, until = span
    longer = next((one for one in before if one[0] <= until < one[1]), None)
    if longer is not None and (command.since is None or max(since, at) == max(longer[0], at)):
        return without(before, (until, longer[1]))
    return united(before, span)


def _for_other_groups(ctx: CommandContext[UnitOfWork], span: Span, *, back: bool) -> Iterator[Button]:
    """People are seldom away from one group alone, or back in one alone."""
    assert ctx.person.id is not None, "who has a seat"
    values = {"since": _typed(span[0]), "until": _typed(span[1])} | ({"back": "yes"} if back else {})
    for mine in groups.list_for_person(ctx.tx, ctx.person.id):
        seat = memberships.find_latest(ctx.tx, mine.id, ctx.person.id)
        known = memberships.away(ctx.tx, seat.id, ctx.now) if seat else []
        after = without(known, taken_back(span, ctx.locale.zone)) if back else united(known, span)
        is_other = mine.id != ctx.group.id and mine.stage is not GroupStatus.CLOSED and mine.is_present
        if is_other and after != known:
            yield make_button(Text("Also in {group}", group=mine.name), Away.path, mine.id, **values)


def _typed(moment: datetime) -> str:
    return f"{moment:%Y-%m-%dT%H:%MZ}"


def _undo(
    ctx: CommandContext[UnitOfWork], seat: Member, before: list[Span], after: list[Span], own: bool
) -> tuple[Button, ...]:
    """Takes out the time that was added, or adds what was taken out. One button can do that for one span."""
    added, taken = _only_in(after, before), _only_in(before, after)
    if len(added) + len(taken) != 1:
        return ()
    since, until = map(_typed, (*added, *taken)[0])
    mark = ctx.group.mark if own else seat.mark
    return make_inverse_buttons(
        Away.path, *mark, ("since", since), ("until", until), *((("back", "yes"),) if added else ())
    )


def _only_in(spans: list[Span], others: list[Span]) -> list[Span]:
    for other in others:
        spans = without(spans, other)
    return spans
