"""`/away`: members say when they are away, and take it back."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from datetime import datetime, timedelta
from itertools import islice

from bot.blocks import Block, Button, Buttons, button
from bot.dates.timezones import midnight
from bot.errors import Refusal, Why, malformed, not_allowed
from bot.framework.buttons import undo
from bot.framework.error_replies import no_group
from bot.framework.feature import Call, MembersChanged
from bot.framework.signature import GROUP, UNDO
from bot.i18n import Day, Text
from bot.models.interactions import Door, Reply
from bot.models.members import Stage
from commands.general.members.commands import Away, Back
from commands.general.members.handlers.changes import add_entry
from commands.general.members.lookup import seat_of
from commands.general.members.rules import Span, taken_back, united, without
from commands.general.members.views import members as views
from storage.groups import groups
from storage.members import memberships, offices
from storage.members.memberships import MemberSeat
from storage.session import Session

LONGEST = timedelta(days=366)
MOST = 20
"""Absences that one seat can have ahead."""
OTHERS = 3
"""Buttons that say the same to other groups."""


def away(call: Call[Session], command: Away) -> Reply:
    if call.group_or_none is None:
        return _in_all_groups(call, lambda there: away(there, command))
    seat = seat_of(call, command.who)
    own = seat.id == call.seat.id
    if not own and not call.coordinates:
        raise not_allowed(Text("Only a coordinator can say this for others."))
    if not own:  # Ending an absence voids the alternate's secret vote, and starting one stops reminders.
        offices.require_not_involved(call, seat)
    zone = call.reader.zone
    since = command.since or midnight(call.at, zone)
    span = since, command.until
    if span[1] <= call.at:
        raise malformed("until", Text("{until} has passed. Choose a later day.", until=Day(span[1])))
    if span[1] <= span[0]:
        raise malformed("until", Text("{until} is before {since}.", until=Day(span[1]), since=Day(span[0])))
    if span[1] - span[0] > LONGEST:
        raise malformed("until", Text("That is longer than a year. Become an observer meanwhile."))
    before = memberships.away(call.tx, seat.id, call.at)
    after = _changed(before, command, span, call.at, zone)
    if after == before:
        if command.back:
            raise Refusal(Text("You are here in that time."))
        return replace(views.away(before, "" if own else seat.name, call.at, ()), why=Why.CONFLICT)
    if len(after) > MOST:
        raise Refusal(Text("I can keep {most} absences at most.", most=MOST))
    memberships.set_away(call.tx, seat.id, call.at, after)
    personal = {"since": span[0].isoformat(), "until": span[1].isoformat()}
    add_entry(call, "member.away", seat.number, {"state": "here" if command.back else "away"}, personal)
    besides = call.emit(MembersChanged((seat.number,)))
    name, buttons = "" if own else seat.name, _undo(call, seat, before, after, own)
    if own:
        buttons += tuple(islice(_for_other_groups(call, span, back=command.back), OTHERS))
    return views.away(after, name, call.at, besides, *buttons)


def back(call: Call[Session], command: Back) -> Reply:
    """Ends the present absence, or else takes back the next one."""
    if call.group_or_none is None:
        return _in_all_groups(call, lambda there: back(there, command))
    spans = memberships.away(call.tx, call.seat.id, call.at)
    if not spans:
        raise Refusal(Text("You are here already."))
    since, until = spans[0]
    return away(call, Away(since=since, until=until, back=True))


def _in_all_groups(call: Call[Session], say: Callable[[Call[Session]], Reply]) -> Reply:
    """In a private message it holds everywhere. **Undo** is there where one button can take it back everywhere."""
    refused = no_group(call, "")
    blocks: dict[Block, None] = {}
    steps: set[Button | None] = set()
    for there in groups.contexts_of(call.tx, call.account, call.person.id):
        try:
            reply = say(replace(call.within(there), reader=call.reader))  # By one clock.
        except Refusal as refusal:
            refused = refusal
            continue
        blocks |= dict.fromkeys(block for block in reply.blocks if not isinstance(block, Buttons))
        steps.add(_everywhere(reply.blocks))
    if not blocks:
        raise refused
    step = steps.pop() if len(steps) == 1 else None
    return Reply((*blocks, Buttons((step,))) if step else tuple(blocks))


def _everywhere(blocks: Sequence[Block]) -> Button | None:
    """**Undo** without its group."""
    buttons = (button for block in blocks if isinstance(block, Buttons) for button in block.buttons)
    step = next((each for each in buttons if (UNDO, "yes") in each.values), None)
    return step and replace(step, values=tuple(value for value in step.values if value[0] != GROUP))


def present_absence(call: Call[Session]) -> Reply | None:
    """`/away` shows how long one is away, with the way back. The button **Change** opens the window."""
    if call.request.door is not Door.PRESS and call.group_or_none is None and call.request.where.is_private:
        mine = groups.contexts_of(call.tx, call.account, call.person.id)
        replies = [reply for there in mine if (reply := present_absence(call.within(there)))]
        said = dict.fromkeys(block for reply in replies for block in reply.blocks[:-1])
        ways = Button(Text("I am back"), Back.path), Button(Text("Change"), Away.path)
        return Reply((*said, Buttons(ways))) if said else None
    if call.request.door is Door.PRESS or call.group_or_none is None or call.seat_or_none is None:
        return None
    spans = memberships.away(call.tx, call.seat.id, call.at)
    group_id = call.group.id
    buttons = button(Text("I am back"), Back.path, group_id), button(Text("Change"), Away.path, group_id)
    return views.away(spans, "", call.at, (), *buttons) if spans else None


def _changed(before: list[Span], command: Away, span: Span, at: datetime, zone: str) -> list[Span]:
    """The absences after the command. An end within a longer absence, also within one ahead, is the new end of it."""
    if command.back:
        return without(before, taken_back(span, zone))
    since, until = span
    longer = next((one for one in before if one[0] <= until < one[1]), None)
    if longer is not None and (command.since is None or max(since, at) == max(longer[0], at)):
        return without(before, (until, longer[1]))
    return united(before, span)


def _for_other_groups(call: Call[Session], span: Span, *, back: bool) -> Iterator[Button]:
    """People are seldom away from one group alone, or back in one alone."""
    assert call.person.id is not None, "who has a seat"
    values = {"since": _typed(span[0]), "until": _typed(span[1])} | ({"back": "yes"} if back else {})
    for mine in groups.groups_of(call.tx, call.person.id):
        seat = memberships.latest(call.tx, mine.id, call.person.id)
        known = memberships.away(call.tx, seat.id, call.at) if seat else []
        after = without(known, taken_back(span, call.reader.zone)) if back else united(known, span)
        is_other = mine.id != call.group.id and mine.stage is not Stage.CLOSED and mine.is_present
        if is_other and after != known:
            yield button(Text("Also in {group}", group=mine.name), Away.path, mine.id, **values)


def _typed(moment: datetime) -> str:
    return f"{moment:%Y-%m-%dT%H:%MZ}"


def _undo(
    call: Call[Session], seat: MemberSeat, before: list[Span], after: list[Span], own: bool
) -> tuple[Button, ...]:
    """Takes out the time that was added, or adds what was taken out. One button can do that for one span."""
    added, taken = _only_in(after, before), _only_in(before, after)
    if len(added) + len(taken) != 1:
        return ()
    since, until = map(_typed, (*added, *taken)[0])
    mark = call.group.mark if own else seat.mark
    return undo(Away.path, *mark, ("since", since), ("until", until), *((("back", "yes"),) if added else ()))


def _only_in(spans: list[Span], others: list[Span]) -> list[Span]:
    for other in others:
        spans = without(spans, other)
    return spans
