"""What rotations look like, from values to blocks."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import datetime
from typing import Final

from bot.addresses import MessageRef
from bot.blocks import (
    Block,
    Breakdown,
    Button,
    ButtonRow,
    ButtonStyle,
    FieldList,
    Footnote,
    Heading,
    ListItem,
    Paragraph,
    make_button,
)
from bot.dates.recurrence import Recurrence
from bot.framework.buttons import EDIT, YES, make_command_menu, make_inverse_buttons
from bot.framework.inbox import InboxItem
from bot.framework.undo import render_ended
from bot.i18n import (
    Bold,
    Code,
    LazyText,
    Link,
    Plural,
    ShortDay,
    StakeholderName,
    Text,
    TextArg,
    join_and,
    verbatim,
)
from bot.rendering.phrases import join_lines
from commands.rotation.rules.confirmation import DAY, last_day
from commands.rotation.rules.role_input import FACILITATOR
from storage.rotation.pools import PoolMember
from storage.rotation.rotations import Rotation
from storage.rotation.turns import Assignee, AssigneeStatus, Turn, TurnStatus

NEXT: Final = 4
"""Turns that **Who facilitates** names."""
First = tuple[datetime, tuple[str, ...]]
"""When a turn would begin, and who would have it."""
_NOBODY = Text("nobody yet")


# Words


def _names(holders: Sequence[Assignee]) -> LazyText:
    if not holders:
        return Text("nobody")
    return Text("{names}", names=join_and(*(holder.name or Text("somebody") for holder in holders)))


def _then(first: Turn, rest: Sequence[Turn]) -> TextArg | None:
    """Who comes after the first one, each person once."""
    names = dict.fromkeys(_names(turn.holders) for turn in rest)
    names.pop(_names(first.holders), None)
    return join_and(*names) if names else None


def role_label(role: str) -> LazyText:
    return Text("Facilitator") if role == FACILITATOR else verbatim(role.capitalize())


def yours(turn: Turn) -> LazyText:
    """What the reader does from the day on which the turn begins."""
    day = ShortDay(turn.starts_at)
    if turn.role == FACILITATOR:
        return Text("You facilitate from {day}.", day=day)
    return Text("Your role from {day}: {role}.", role=turn.role, day=day)


def _can_you(turn: Turn) -> LazyText:
    """Asked of somebody who could take the turn, or what is left of it."""
    if turn.state == TurnStatus.RUNNING:
        day = ShortDay(last_day(turn))
        if turn.role == FACILITATOR:
            return Text("Can you facilitate until {day}?", day=day)
        return Text("Can you take this role until {day}: {role}?", role=turn.role, day=day)
    day = ShortDay(turn.starts_at)
    if turn.role == FACILITATOR:
        return Text("Can you facilitate from {day}?", day=day)
    return Text("Can you take this role from {day}: {role}?", role=turn.role, day=day)


def until(turn: Turn) -> LazyText:
    return Text("{who}, until {day}.", who=_names(turn.holders), day=ShortDay(last_day(turn)))


def serves(turn: Turn) -> LazyText:
    role, day = role_label(turn.role), ShortDay(last_day(turn))
    return Text("{role} until {day}: {who}.", role=role, day=day, who=_names(turn.holders))


def begins(turn: Turn) -> LazyText:
    role, day = role_label(turn.role), ShortDay(turn.starts_at)
    return Text("{role} from {day}: {who}.", role=role, day=day, who=_names(turn.holders))


def suggested(turn: Turn) -> LazyText:
    return Text(
        "{turn} {who}, {day}", turn=turn.short, who=_names(turn.holders), day=ShortDay(turn.starts_at)
    )


def in_calendar(turn: Turn) -> LazyText:
    """For a calendar."""
    role, who = role_label(turn.role), _names(turn.holders)
    return Text("{group}: {need}", group=turn.group, need=Text("{role}: {who}", role=role, who=who))


# Buttons


def _button(turn: Turn, label: Text, path: str) -> Button:
    return make_button(label, path, turn.group_id, turn=turn.key)


def _answers(turn: Turn, no: Text) -> tuple[Button, Button]:
    return _button(turn, Text("Yes, I can"), "rota confirm"), _button(turn, no, "rota decline")


def _why(group_id: int, label: Text, key: str) -> Button:
    return make_button(label, "rota show", group_id, rota=key)


def ends(group_id: int, key: str) -> Button:
    return make_button(Text("End rotation"), "rota end", group_id, rota=key)


def set_up(group_id: int) -> Button:
    return make_button(Text("Set up rotation"), "rota create", group_id)


# What waits


def _need(turn: Turn, text: LazyText, *buttons: Button) -> InboxItem:
    return InboxItem(text, buttons, due=turn.starts_at, expires=turn.ends_at, names=True, page=turn.short)


def need_answer(turn: Turn) -> InboxItem:
    return _need(turn, Text("{text}", text=Bold(_can_you(turn))), *_answers(turn, Text("No, ask the next")))


def need_backup(turn: Turn, silent: Sequence[Assignee]) -> InboxItem:
    who = _names(silent)
    why: LazyText = Text("{who} has not answered.", who=who)
    if turn.state == TurnStatus.RUNNING:
        why = Plural("{who} is away.", "{who} are away.", n=len(silent), who=who)
    return _need(turn, Text("{why} {asks}", why=Bold(why), asks=_can_you(turn)), *_answers(turn, Text("No")))


def need_somebody(turn: Turn) -> InboxItem:
    text = Text("Nobody can facilitate from {day}.", day=ShortDay(turn.starts_at))
    if turn.role != FACILITATOR:
        text = Text(
            "Nobody can take this role from {day}: {role}.", role=turn.role, day=ShortDay(turn.starts_at)
        )
    if turn.state == TurnStatus.RUNNING:
        text = Text("Nobody facilitates now.")
        if turn.role != FACILITATOR:
            text = Text("Nobody has this role now: {role}.", role=turn.role)
    choose = _button(turn, Text("Choose somebody"), "rota override")
    return _need(turn, Text("{text}", text=Bold(text)), choose)


def need_begun(turn: Turn) -> InboxItem:
    day = ShortDay(last_day(turn))
    if turn.role != FACILITATOR:
        why = _why(turn.group_id, Text("Why is it me?"), turn.key)
        return _need(turn, Text("Your role until {day}: {role}.", day=day, role=Bold(turn.role)), why)
    now = Bold(Text("You facilitate now, until {day}.", day=day))
    new = make_button(Text("New poll"), "poll open", turn.group_id)
    return _need(turn, Text("{now} You can post polls.", now=now), new, Button(Text("What to do"), "help"))


def need_ready(turn: Turn) -> InboxItem:
    """They said yes: a reminder the day before, and after a swap."""
    day, end = ShortDay(turn.starts_at), ShortDay(last_day(turn))
    text = Text("You facilitate from {day} to {until}.", day=day, until=end)
    if turn.role != FACILITATOR:
        text = Text("Your role from {day} to {until}: {role}.", day=day, until=end, role=turn.role)
    return _need(turn, Text("{text}", text=Bold(text)), _button(turn, Text("Swap"), "rota swap"))


def need_nothing(turn: Turn) -> InboxItem:
    """Somebody else has the turn that was theirs."""
    text = Text("{turn} It is not your turn.", turn=Bold(begins(turn)))
    return _need(turn, text, _why(turn.group_id, Text("Why?"), turn.key))


def need_swap(turn: Turn, other: Turn | None) -> InboxItem:
    asker = turn.place(turn.swap_by)
    who = asker.name if asker else ""
    wants = Bold(Text("{who} wants to swap.", who=who))
    text = Text("{why} {asks}", why=wants, asks=_can_you(turn))
    if other is not None:
        text = Text("{wants} {turns}", wants=wants, turns=_both(turn, other, who))
    return _need(turn, text, *_answers(turn, Text("No")))


def _both(turn: Turn, other: Turn, who: str) -> LazyText:
    """Who has which turn after a swap."""
    day, their = ShortDay(turn.starts_at), ShortDay(other.starts_at)
    return Text("Your turn: from {day}. For {who}: from {other}.", day=day, who=who, other=their)


# Answers


def confirmed(turn: Turn, at: datetime) -> tuple[Block, ...]:
    soon = turn.starts_at - at <= DAY
    text = Text("Thank you.") if soon else Text("Thank you. You get a reminder the day before.")
    swap = _button(turn, Text("Swap"), "rota swap")
    return Paragraph(text), ButtonRow((swap, _why(turn.group_id, Text("Why is it me?"), turn.key)))


def taken_over(turn: Turn, *, own: bool) -> LazyText | None:
    """Where somebody cannot come. `own`: they read it."""
    if turn.state == TurnStatus.RUNNING:
        return Text("{who} is asked to take over.", who=turn.backup) if turn.backup else _is_asked("")
    if not turn.holders:
        return None
    who = _names(turn.holders)
    return Text("{who} takes your turn.", who=who) if own else Text("{who} takes the turn.", who=who)


def _is_asked(name: str) -> LazyText:
    return Text("{who} is asked now.", who=name) if name else Text("A coordinator is asked now.")


def took_over(turn: Turn) -> tuple[Block, ...]:
    """The reader has a turn that runs."""
    need = need_begun(turn)
    return Paragraph(need.text), ButtonRow(need.buttons)


def declined(turn: Turn, reason: str) -> tuple[Block, ...]:
    name = turn.holders[-1].name if turn.holders else ""
    text = Text("No problem. {asked}", asked=_is_asked(name))
    which = Text("{role} from {day}.", role=role_label(turn.role), day=ShortDay(turn.starts_at))
    back = make_inverse_buttons("rota confirm", ("group", str(turn.group_id)), ("turn", turn.key))
    return Paragraph(text), *render_ended(Text("Not you:"), which, reason, back)


def stays(turn: Turn) -> LazyText:
    if turn.state == TurnStatus.RUNNING:
        return Text("No problem. {asked}", asked=_is_asked(turn.backup))
    return Text("No problem. {who} keeps the turn.", who=_names(turn.holders))


def swapped(turn: Turn, other: Turn | None, asker: str) -> LazyText:
    """`turn` is the reader's now."""
    turns = yours(turn) if other is None else _both(turn, other, asker)
    return Text("{done} {turns}", done=Bold(Text("Swapped:")), turns=turns)


def overridden(turn: Turn, name: str) -> LazyText:
    changed, day = Bold(Text("Changed:")), ShortDay(turn.starts_at)
    if name:
        role = role_label(turn.role)
        return Text("{changed} {role} from {day}: {who}.", changed=changed, role=role, day=day, who=name)
    return Text(
        "{changed} no turn from {day} to {until}.", changed=changed, day=day, until=ShortDay(last_day(turn))
    )


def takes_part(name: str, *, back: bool) -> LazyText:
    return Text("{name} takes turns.", name=name) if back else Text("{name} takes no turns.", name=name)


def left(rota: Rotation, other: PoolMember | None, *, back: bool) -> tuple[Block, ...]:
    """`other`: whom it is about, if that is not the reader."""
    text = Text("You take part again.") if back else Text("You no longer take turns.")
    values = ("group", str(rota.group_id)), ("rota", rota.key), ("back", "no" if back else "yes")
    if other is not None:
        whose = ("who", f"#{other.number}")
        return Paragraph(takes_part(other.name, back=back)), ButtonRow(
            make_inverse_buttons("rota leave", *values, whose)
        )
    return Paragraph(text), ButtonRow(make_inverse_buttons("rota leave", *values))


# A rotation


def preview(role: str, turns: Sequence[First], draft: str) -> tuple[Block, ...]:
    """Before anybody is told."""
    key = ("draft", draft)
    start = Button(Text("Start rotation"), YES, (key,), ButtonStyle.PRIMARY)
    return (
        Heading(_title(role)),
        FieldList(
            tuple(
                (
                    Text("{day}", day=ShortDay(starts)),
                    Text("{names}", names=join_and(*names)) if names else _NOBODY,
                )
                for starts, names in turns
            )
        ),
        ButtonRow((start, Button(Text("Change"), EDIT, (key,)))),
    )


def _title(role: str) -> LazyText:
    return Text("Who facilitates") if role == FACILITATOR else role_label(role)


def started(rota: Rotation, turns: Sequence[Turn], *, speaks: bool) -> tuple[Block, ...]:
    """`speaks`: each member speaks for a stakeholder group."""
    word, (first, *rest) = Bold(Text("Started:")), turns
    text = Text("{started} {turn}", started=word, turn=begins(first))
    if then := _then(first, rest):
        text = Text("{text} Then: {then}.", text=text, then=then)
    if not first.holders:
        text = Text("{started} nobody can take a turn yet.", started=word)
        if speaks:
            text = Text("{started} Members choose a stakeholder group first.", started=text)
    return Paragraph(text), ButtonRow(
        make_inverse_buttons("rota end", ("group", str(rota.group_id)), ("rota", rota.key))
    )


def no_rotation(group_id: int, *, coordinates: bool) -> tuple[Block, ...]:
    none = Paragraph(Text("There is no rotation yet."))
    return (none, ButtonRow((set_up(group_id),))) if coordinates else (none,)


def rotation(
    rota: Rotation,
    turns: Sequence[Turn],
    out: bool | None,
    own: Turn | None,
    *,
    is_asked: bool,
    coordinates: bool,
) -> tuple[Block, ...]:
    """`turns`: the one that runs, if one does, and the next ones. `out`: whether the reader stays out of it. `own`:
    their next turn. `is_asked`: it waits for their yes."""
    text, group_id, key = Text("This rotation has ended."), rota.group_id, rota.key
    if turns:
        first, *rest = turns
        who = Bold(_names(first.holders))
        text = Text("{who} from {day}.", who=who, day=ShortDay(first.starts_at))
        if first.state == TurnStatus.RUNNING:
            text = Text("{who} until {day}.", who=who, day=ShortDay(last_day(first)))
        if first.backup:
            text = Text("{text} Backup: {backup}.", text=text, backup=first.backup)
        if then := _then(first, rest):
            text = Text("{text}\nThen: {then}.", text=text, then=then)
    buttons = [_why(group_id, Text("Why this order?"), key)]
    if own is not None and is_asked:
        buttons.append(_button(own, Text("Yes, I can"), "rota confirm"))
    if own is not None:
        buttons.append(_button(own, Text("I cannot on {day}", day=ShortDay(own.starts_at)), "rota decline"))
        buttons.append(_button(own, Text("Swap"), "rota swap"))
    if out:
        buttons.append(make_button(Text("Take part again"), "rota leave", group_id, rota=key, back="yes"))
    elif out is not None:
        buttons.append(make_button(Text("Leave me out"), "rota leave", group_id, rota=key))
    blocks = Heading(_title(rota.role)), Paragraph(text), ButtonRow(tuple(buttons))
    if not coordinates or not turns:
        return blocks
    choose = _button(turns[0], Text("Choose somebody"), "rota override")
    draw = make_button(Text("Draw the order"), "rota draw", group_id, rota=key)
    return *blocks, make_command_menu(Text("Manage this rotation"), (choose, draw, ends(group_id, key)))


def now_and_next(turns: Sequence[Turn], order: MessageRef) -> Iterable[Block]:
    """On the page of the group. `order` is where all turns stand."""
    if not turns:
        return
    rows: list[tuple[LazyText, LazyText]] = []
    next_ = {turn.rota_key: turn for turn in reversed(turns) if turn.state != TurnStatus.RUNNING}
    for turn in turns:
        day = Text("from {day}", day=ShortDay(turn.starts_at))
        when = Text("Next", context="turn") if next_.get(turn.rota_key) is turn else Text("Then")
        if turn.state == TurnStatus.RUNNING:
            day, when = Text("until {day}", day=ShortDay(last_day(turn))), Text("Now")
        if turn.role == FACILITATOR and turn.state == TurnStatus.RUNNING:
            when = Text("Facilitates now")
        else:
            when = Text("{role}: {when}", role=role_label(turn.role), when=when)
        rows.append((when, Text("{who}, {day}", who=_listed(turn), day=day)))
    rows.append((Text("Turns"), Text("{link}", link=Link(Text("How turns are shared"), order))))
    yield FieldList(tuple(rows))


def turn_entry(turn: Turn) -> ListItem:
    """On a page, above the order."""
    day = Text("until {day}", day=ShortDay(last_day(turn)))
    if turn.is_ahead:
        day = Text("from {day}", day=ShortDay(turn.starts_at))
    text = Text("{who}, {day}", who=_listed(turn), day=day)
    return ListItem(turn.short, _title(turn.role), text, turn.starts_at, kind=Text("Turn"))


def rota_entry(rota: Rotation) -> ListItem:
    return ListItem(rota.short, _title(rota.role), _rhythm(rota), rota.created_at, kind=Text("Rotation"))


def _rhythm(rota: Rotation) -> LazyText:
    return Text("A turn begins {rhythm}.", rhythm=Recurrence(rota.rule).words())


def order(
    rota: Rotation,
    ahead: Sequence[Turn],
    had: Sequence[tuple[str, int]],
    came_to: LazyText | None,
    own: Turn | None,
    *,
    is_page: bool = False,
) -> tuple[Block, ...]:
    """`had`: the turns of each stakeholder group so far. `came_to`: about the turn that was asked about. `own`: the
    reader's next turn."""
    blocks: list[Block] = [Heading(Text("Why this order?"))]
    if came_to is not None:
        blocks.append(Paragraph(came_to))
    if had:
        rule = Text(
            "Next is the stakeholder group with the fewest turns, and in it the person with the fewest."
            " No group has two turns in a row while another can."
        )
        counts = tuple((Text("{name}", name=StakeholderName(name)), (count,)) for name, count in had)
        blocks += [Paragraph(rule), Breakdown((Text("turns"),), counts)]
    else:
        blocks.append(Paragraph(Text("Next is the person with the fewest turns.")))
    if ahead:
        blocks += [Heading(Text("Next turns"))] if is_page else []
        blocks.append(
            FieldList(tuple((Text("{day}", day=ShortDay(each.starts_at)), _listed(each)) for each in ahead))
        )
    if own is not None:
        blocks.append(ButtonRow((_button(own, Text("Swap"), "rota swap"),)))
    return *blocks, Footnote(_rhythm(rota), rota.short)


def _listed(turn: Turn) -> LazyText:
    """Who has it, for whom they speak, and whether they said yes."""
    if not turn.holders:
        return _NOBODY
    who = join_and(
        *(
            Text("{name} ({stakeholder})", name=each.name, stakeholder=StakeholderName(each.stakeholder))
            if each.stakeholder
            else verbatim(each.name)
            for each in turn.holders
        )
    )
    if all(each.state == AssigneeStatus.CONFIRMED for each in turn.holders):
        return Text("{who}, confirmed", who=who)
    return Text("{who}", who=who)


def why_these_holders(turn: Turn, reason: str) -> LazyText:
    """How those who have a turn came to it. `reason` is why a coordinator chose somebody."""
    if not turn.holders:
        nobody = Text("Nobody has this turn.")
        return Text("Nobody has this turn: {reason}", reason=reason) if reason else nobody
    last, who = turn.former, _names(turn.holders)
    former = last.name if last else ""
    match last and last.state:
        case AssigneeStatus.OVERRIDDEN:
            chosen = Text("A coordinator chose {who}.", who=who)
            return Text("A coordinator chose {who}: {reason}", who=who, reason=reason) if reason else chosen
        case AssigneeStatus.SWAPPED:
            return Text("{who} swapped with {former}.", who=who, former=former)
        case AssigneeStatus.TAKEN:
            return Text("{former} did not answer, and {who} was the backup.", who=who, former=former)
        case AssigneeStatus.DECLINED | AssigneeStatus.GONE:
            return Text("{former} cannot, and {who} was next.", who=who, former=former)
        case _:
            return Text("{who} was next in the order.", who=who)


def draw_limit(most: int, together: Sequence[Sequence[str]]) -> Paragraph:
    """`together`: the people of each organisation that has more."""
    rule = Plural(
        "One organisation has {n} place at most. Who is one too many comes after all others.",
        "One organisation has {n} places at most. Who is one too many comes after all others.",
        n=most,
    )
    return Paragraph(
        join_lines(rule, *(Text("Of one organisation: {names}.", names=join_and(*each)) for each in together))
    )


def draw(
    rota: str, pool: Sequence[str], sources: Sequence[str], values: Sequence[str], order: Sequence[str]
) -> tuple[Block, ...]:
    """A draw that was announced, or is done (`values` and `order`): all that is needed to repeat it."""
    numbered = join_and(*(Text("{n} {name}", n=n, name=name) for n, name in enumerate(pool, 1)))
    rows = [
        (Text("Who takes part"), Text("{pool}", pool=numbered)),
        (Text("Public sources"), Text("{sources}", sources=join_and(*sources))),
    ]
    if not values:
        example = Code(f'/rota draw {rota} "{" | ".join(["…"] * len(sources))}"')
        then = Text("When the numbers are out, a coordinator types {draw}.", draw=example)
        return Heading(Text("The order will be drawn")), FieldList(tuple(rows)), Paragraph(then)
    repeat = " ".join(f'--source "{value}"' for value in values)
    rows.insert(0, (Text("Order"), Text("{order}", order=join_and(*order))))
    rows.append((Text("Numbers"), Text("{values}", values=join_and(*values))))
    command = Text("convenor draw --pool FILE {numbers} --pick {n}", numbers=repeat, n=len(pool))
    then = Text("It decides where turns are equal. Anybody can repeat it: {command}", command=Code(command))
    return Heading(Text("The order is drawn")), FieldList(tuple(rows)), Paragraph(then)
