"""Recording, changing and ending absences."""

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
"""The number of current and future absences that one member can have."""
OTHERS = 3
"""The number of buttons that repeat a change in the caller's other groups."""


def away(ctx: CommandContext[UnitOfWork], command: Away) -> Reply:
    """Add an absence, shorten one, or with `back` remove a time span from a member's absences.

    Outside a group it applies to all of the caller's groups. Only a coordinator can do it for somebody else.
    """
    if ctx.group_or_none is None:
        return _in_all_groups(ctx, lambda group_ctx: away(group_ctx, command))
    member = get_member(ctx, command.who)
    is_own = member.id == ctx.membership.id
    if not is_own and not ctx.is_coordinator:
        raise permission_denied(Text("Only a coordinator can say this for others."))
    # Ending an absence voids the alternate's secret vote, and starting one stops reminders.
    if not is_own:
        offices.require_not_involved(ctx, member)
    timezone = ctx.locale.zone
    since = command.since or start_of_day(ctx.now, timezone)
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
    before = memberships.away(ctx.tx, member.id, ctx.now)
    after = _changed(before, command, span, ctx.now, timezone)
    if after == before:
        if command.back:
            raise CommandError(Text("You are here in that time."))
        return replace(views.away(before, "" if is_own else member.name, ctx.now, ()), why=ErrorCode.CONFLICT)
    if len(after) > MOST:
        raise CommandError(Text("I can keep {most} absences at most.", most=MOST))
    memberships.set_away(ctx.tx, member.id, ctx.now, after)
    personal = {"since": span[0].isoformat(), "until": span[1].isoformat()}
    log_member_event(
        ctx, "member.away", member.number, {"state": "here" if command.back else "away"}, personal
    )
    consequences = ctx.emit(MembersChanged((member.number,)))
    name, buttons = "" if is_own else member.name, _undo(ctx, member, before, after, is_own)
    if is_own:
        buttons += tuple(islice(_for_other_groups(ctx, span, back=command.back), OTHERS))
    return views.away(after, name, ctx.now, consequences, *buttons)


def back(ctx: CommandContext[UnitOfWork], command: Back) -> Reply:
    """End the caller's current absence, or else cancel their next one."""
    if ctx.group_or_none is None:
        return _in_all_groups(ctx, lambda group_ctx: back(group_ctx, command))
    spans = memberships.away(ctx.tx, ctx.membership.id, ctx.now)
    if not spans:
        raise CommandError(Text("You are here already."))
    since, until = spans[0]
    return away(ctx, Away(since=since, until=until, back=True))


def _in_all_groups(
    ctx: CommandContext[UnitOfWork], say: Callable[[CommandContext[UnitOfWork]], Reply]
) -> Reply:
    """Run a handler in each of the caller's groups and merge the replies.

    Undo is offered if the same button reverses the change in all of them.
    """
    last_error = no_group_error(ctx, "")
    blocks: dict[Block, None] = {}
    undo_buttons: set[Button | None] = set()
    for group_context in groups.contexts_of(ctx.tx, ctx.account, ctx.person.id):
        try:
            # Use the same time zone in every group.
            reply = say(replace(ctx.within(group_context), locale=ctx.locale))
        except CommandError as error:
            last_error = error
            continue
        blocks |= dict.fromkeys(block for block in reply.blocks if not isinstance(block, ButtonRow))
        undo_buttons.add(_everywhere(reply.blocks))
    if not blocks:
        raise last_error
    undo = undo_buttons.pop() if len(undo_buttons) == 1 else None
    return Reply((*blocks, ButtonRow((undo,))) if undo else tuple(blocks))


def _everywhere(blocks: Sequence[Block]) -> Button | None:
    """Return the Undo button among the blocks, without its group parameter."""
    buttons = (button for block in blocks if isinstance(block, ButtonRow) for button in block.buttons)
    undo = next((candidate for candidate in buttons if (UNDO, "yes") in candidate.values), None)
    return undo and replace(undo, values=tuple(value for value in undo.values if value[0] != GROUP))


def present_absence(ctx: CommandContext[UnitOfWork]) -> Reply | None:
    """Show the caller's absences when the command has no arguments.

    Returns:
        None, so that the form opens, if there are no absences or a button was clicked.
    """
    if (
        ctx.request.source is not RequestSource.PRESS
        and ctx.group_or_none is None
        and ctx.request.channel.is_private
    ):
        group_contexts = groups.contexts_of(ctx.tx, ctx.account, ctx.person.id)
        replies = [
            reply for group_context in group_contexts if (reply := present_absence(ctx.within(group_context)))
        ]
        blocks = dict.fromkeys(block for reply in replies for block in reply.blocks[:-1])
        private_buttons = Button(Text("I am back"), Back.path), Button(Text("Change"), Away.path)
        return Reply((*blocks, ButtonRow(private_buttons))) if blocks else None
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
    """Return the absences after the command. An end date within a current or future absence shortens that absence."""
    if command.back:
        return without(before, taken_back(span, zone))
    since, until = span
    longer = next((absence for absence in before if absence[0] <= until < absence[1]), None)
    if longer is not None and (command.since is None or max(since, at) == max(longer[0], at)):
        return without(before, (until, longer[1]))
    return united(before, span)


def _for_other_groups(ctx: CommandContext[UnitOfWork], span: Span, *, back: bool) -> Iterator[Button]:
    """Yield buttons that repeat a change in the caller's other groups, since an absence seldom concerns just one."""
    assert ctx.person.id is not None, "who has a seat"
    values = {"since": _typed(span[0]), "until": _typed(span[1])} | ({"back": "yes"} if back else {})
    for group in groups.list_for_person(ctx.tx, ctx.person.id):
        member = memberships.find_latest(ctx.tx, group.id, ctx.person.id)
        before = memberships.away(ctx.tx, member.id, ctx.now) if member else []
        after = without(before, taken_back(span, ctx.locale.zone)) if back else united(before, span)
        is_other = group.id != ctx.group.id and group.stage is not GroupStatus.CLOSED and group.is_present
        if is_other and after != before:
            yield make_button(Text("Also in {group}", group=group.name), Away.path, group.id, **values)


def _typed(moment: datetime) -> str:
    return f"{moment:%Y-%m-%dT%H:%MZ}"


def _undo(
    ctx: CommandContext[UnitOfWork], seat: Member, before: list[Span], after: list[Span], own: bool
) -> tuple[Button, ...]:
    """Return the button that reverses the change, or nothing if more than one span was added or removed."""
    added, removed = _only_in(after, before), _only_in(before, after)
    if len(added) + len(removed) != 1:
        return ()
    since, until = map(_typed, (*added, *removed)[0])
    payload = ctx.group.mark if own else seat.mark
    return make_inverse_buttons(
        Away.path, *payload, ("since", since), ("until", until), *((("back", "yes"),) if added else ())
    )


def _only_in(spans: list[Span], others: list[Span]) -> list[Span]:
    for other in others:
        spans = without(spans, other)
    return spans
