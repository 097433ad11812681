"""Rendering of rotations and turns."""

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
"""The number of turns that the overview of a rotation names."""
PreviewTurn = tuple[datetime, tuple[str, ...]]
"""The start of a turn in a preview, and the names of its holders."""
_NOBODY = Text("nobody yet")


# Phrases


def _names(holders: Sequence[Assignee]) -> LazyText:
    if not holders:
        return Text("nobody")
    return Text("{names}", names=join_and(*(holder.name or Text("somebody") for holder in holders)))


def _then(first: Turn, rest: Sequence[Turn]) -> TextArg | None:
    """Format the holders of the turns after the first, without repetitions."""
    names = dict.fromkeys(_names(turn.holders) for turn in rest)
    names.pop(_names(first.holders), None)
    return join_and(*names) if names else None


def role_label(role: str) -> LazyText:
    """Format a role's name as a label. Only "facilitator" is translated."""
    return Text("Facilitator") if role == FACILITATOR else verbatim(role.capitalize())


def yours(turn: Turn) -> LazyText:
    """Format the sentence that tells the viewer on which day their turn starts."""
    day = ShortDay(turn.starts_at)
    if turn.role == FACILITATOR:
        return Text("You facilitate from {day}.", day=day)
    return Text("Your role from {day}: {role}.", role=turn.role, day=day)


def _can_you(turn: Turn) -> LazyText:
    """Format the question whether the viewer can take the turn, or the rest of a running one."""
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
    """Format a turn's holders and its last day, without the role."""
    return Text("{who}, until {day}.", who=_names(turn.holders), day=ShortDay(last_day(turn)))


def serves(turn: Turn) -> LazyText:
    """Format a turn's role, last day and holders as a sentence."""
    role, day = role_label(turn.role), ShortDay(last_day(turn))
    return Text("{role} until {day}: {who}.", role=role, day=day, who=_names(turn.holders))


def begins(turn: Turn) -> LazyText:
    """Format a turn's role, first day and holders as a sentence."""
    role, day = role_label(turn.role), ShortDay(turn.starts_at)
    return Text("{role} from {day}: {who}.", role=role, day=day, who=_names(turn.holders))


def suggested(turn: Turn) -> LazyText:
    """Format a turn's short id, holders and first day for autocomplete."""
    return Text(
        "{turn} {who}, {day}", turn=turn.short, who=_names(turn.holders), day=ShortDay(turn.starts_at)
    )


def in_calendar(turn: Turn) -> LazyText:
    """Format a turn's group, role and holders as the title of a calendar event."""
    role, names = role_label(turn.role), _names(turn.holders)
    return Text("{group}: {need}", group=turn.group, need=Text("{role}: {who}", role=role, who=names))


# Buttons


def _button(turn: Turn, label: Text, path: str) -> Button:
    return make_button(label, path, turn.group_id, turn=turn.key)


def _answers(turn: Turn, no: Text) -> tuple[Button, Button]:
    return _button(turn, Text("Yes, I can"), "rota confirm"), _button(turn, no, "rota decline")


def _why(group_id: int, label: Text, key: str) -> Button:
    return make_button(label, "rota show", group_id, rota=key)


def ends(group_id: int, key: str) -> Button:
    """Build the button that ends the rotation with this key."""
    return make_button(Text("End rotation"), "rota end", group_id, rota=key)


def set_up(group_id: int) -> Button:
    """Build the button that opens the form for a new rotation."""
    return make_button(Text("Set up rotation"), "rota create", group_id)


# Inbox items


def _need(turn: Turn, text: LazyText, *buttons: Button) -> InboxItem:
    return InboxItem(text, buttons, due=turn.starts_at, expires=turn.ends_at, names=True, page=turn.short)


def need_answer(turn: Turn) -> InboxItem:
    """Build the inbox item that asks a holder to confirm their turn."""
    return _need(turn, Text("{text}", text=Bold(_can_you(turn))), *_answers(turn, Text("No, ask the next")))


def need_backup(turn: Turn, silent: Sequence[Assignee]) -> InboxItem:
    """Build the inbox item that asks the backup to replace holders who have not answered or are away."""
    names = _names(silent)
    reason: LazyText = Text("{who} has not answered.", who=names)
    if turn.state == TurnStatus.RUNNING:
        reason = Plural("{who} is away.", "{who} are away.", n=len(silent), who=names)
    return _need(
        turn, Text("{why} {asks}", why=Bold(reason), asks=_can_you(turn)), *_answers(turn, Text("No"))
    )


def need_somebody(turn: Turn) -> InboxItem:
    """Build the inbox item that asks a coordinator to choose a holder for a turn."""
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
    """Build the inbox item that tells a holder that their turn has started."""
    day = ShortDay(last_day(turn))
    if turn.role != FACILITATOR:
        explain = _why(turn.group_id, Text("Why is it me?"), turn.key)
        return _need(turn, Text("Your role until {day}: {role}.", day=day, role=Bold(turn.role)), explain)
    headline = Bold(Text("You facilitate now, until {day}.", day=day))
    new_poll = make_button(Text("New poll"), "poll open", turn.group_id)
    return _need(
        turn, Text("{now} You can post polls.", now=headline), new_poll, Button(Text("What to do"), "help")
    )


def need_ready(turn: Turn) -> InboxItem:
    """Build the inbox item that reminds a holder of a confirmed turn, the day before or after a swap."""
    day, end = ShortDay(turn.starts_at), ShortDay(last_day(turn))
    text = Text("You facilitate from {day} to {until}.", day=day, until=end)
    if turn.role != FACILITATOR:
        text = Text("Your role from {day} to {until}: {role}.", day=day, until=end, role=turn.role)
    return _need(turn, Text("{text}", text=Bold(text)), _button(turn, Text("Swap"), "rota swap"))


def need_nothing(turn: Turn) -> InboxItem:
    """Build the inbox item that tells a former holder who has their turn now."""
    text = Text("{turn} It is not your turn.", turn=Bold(begins(turn)))
    return _need(turn, text, _why(turn.group_id, Text("Why?"), turn.key))


def need_swap(turn: Turn, other: Turn | None) -> InboxItem:
    """Build the inbox item that asks a member to take `turn`, in exchange for `other` if given."""
    requester = turn.place(turn.swap_by)
    name = requester.name if requester else ""
    headline = Bold(Text("{who} wants to swap.", who=name))
    text = Text("{why} {asks}", why=headline, asks=_can_you(turn))
    if other is not None:
        text = Text("{wants} {turns}", wants=headline, turns=_both(turn, other, name))
    return _need(turn, text, *_answers(turn, Text("No")))


def _both(turn: Turn, other: Turn, who: str) -> LazyText:
    """Format who would have which turn after a swap."""
    day, other_day = ShortDay(turn.starts_at), ShortDay(other.starts_at)
    return Text("Your turn: from {day}. For {who}: from {other}.", day=day, who=who, other=other_day)


# Confirmations


def confirmed(turn: Turn, at: datetime) -> tuple[Block, ...]:
    """Render the reply to a confirmation, promising a reminder if the turn is more than a day away."""
    is_soon = turn.starts_at - at <= DAY
    text = Text("Thank you.") if is_soon else Text("Thank you. You get a reminder the day before.")
    swap = _button(turn, Text("Swap"), "rota swap")
    return Paragraph(text), ButtonRow((swap, _why(turn.group_id, Text("Why is it me?"), turn.key)))


def taken_over(turn: Turn, *, own: bool) -> LazyText | None:
    """Format who takes over from an unavailable holder, or return None if an upcoming turn has no holder.

    Args:
        turn: The turn after replanning.
        is_own: Whether the viewer is the holder who became unavailable.
    """
    if turn.state == TurnStatus.RUNNING:
        return Text("{who} is asked to take over.", who=turn.backup) if turn.backup else _is_asked("")
    if not turn.holders:
        return None
    names = _names(turn.holders)
    return Text("{who} takes your turn.", who=names) if own else Text("{who} takes the turn.", who=names)


def _is_asked(name: str) -> LazyText:
    return Text("{who} is asked now.", who=name) if name else Text("A coordinator is asked now.")


def took_over(turn: Turn) -> tuple[Block, ...]:
    """Render the reply to a member who has taken over a running turn."""
    notice = need_begun(turn)
    return Paragraph(notice.text), ButtonRow(notice.buttons)


def declined(turn: Turn, reason: str) -> tuple[Block, ...]:
    """Render the reply to a holder who has declined, saying who is asked next and offering Undo."""
    name = turn.holders[-1].name if turn.holders else ""
    text = Text("No problem. {asked}", asked=_is_asked(name))
    description = Text("{role} from {day}.", role=role_label(turn.role), day=ShortDay(turn.starts_at))
    undo = make_inverse_buttons("rota confirm", ("group", str(turn.group_id)), ("turn", turn.key))
    return Paragraph(text), *render_ended(Text("Not you:"), description, reason, undo)


def stays(turn: Turn) -> LazyText:
    """Format the reply to a declined swap or backup request: who keeps the turn, or who is asked next."""
    if turn.state == TurnStatus.RUNNING:
        return Text("No problem. {asked}", asked=_is_asked(turn.backup))
    return Text("No problem. {who} keeps the turn.", who=_names(turn.holders))


def swapped(turn: Turn, other: Turn | None, asker: str) -> LazyText:
    """Format the confirmation of a swap in which the viewer has taken `turn` and given up `other`."""
    turns = yours(turn) if other is None else _both(turn, other, asker)
    return Text("{done} {turns}", done=Bold(Text("Swapped:")), turns=turns)


def overridden(turn: Turn, name: str) -> LazyText:
    """Format the confirmation of an override. An empty `name` means that the turn is skipped."""
    changed, day = Bold(Text("Changed:")), ShortDay(turn.starts_at)
    if name:
        role = role_label(turn.role)
        return Text("{changed} {role} from {day}: {who}.", changed=changed, role=role, day=day, who=name)
    return Text(
        "{changed} no turn from {day} to {until}.", changed=changed, day=day, until=ShortDay(last_day(turn))
    )


def takes_part(name: str, *, back: bool) -> LazyText:
    """Format the sentence that a member takes turns (if `is_returning`) or takes none."""
    return Text("{name} takes turns.", name=name) if back else Text("{name} takes no turns.", name=name)


def left(rota: Rotation, other: PoolMember | None, *, back: bool) -> tuple[Block, ...]:
    """Render the confirmation of an opt-out or a return, for the viewer or for the member `other`."""
    text = Text("You take part again.") if back else Text("You no longer take turns.")
    values = ("group", str(rota.group_id)), ("rota", rota.key), ("back", "no" if back else "yes")
    if other is not None:
        member_value = ("who", f"#{other.number}")
        return Paragraph(takes_part(other.name, back=back)), ButtonRow(
            make_inverse_buttons("rota leave", *values, member_value)
        )
    return Paragraph(text), ButtonRow(make_inverse_buttons("rota leave", *values))


# Rotations


def preview(role: str, turns: Sequence[PreviewTurn], draft: str) -> tuple[Block, ...]:
    """Render the first turns of a rotation that is not saved yet, with buttons to start or change it."""
    key = ("draft", draft)
    start = Button(Text("Start rotation"), YES, (key,), ButtonStyle.PRIMARY)
    return (
        Heading(_title(role)),
        FieldList(
            tuple(
                (
                    Text("{day}", day=ShortDay(starts_at)),
                    Text("{names}", names=join_and(*names)) if names else _NOBODY,
                )
                for starts_at, names in turns
            )
        ),
        ButtonRow((start, Button(Text("Change"), EDIT, (key,)))),
    )


def _title(role: str) -> LazyText:
    return Text("Who facilitates") if role == FACILITATOR else role_label(role)


def started(rota: Rotation, turns: Sequence[Turn], *, speaks: bool) -> tuple[Block, ...]:
    """Render the confirmation of a new rotation, naming its first holders.

    If nobody can serve yet and `has_stakeholders` is true, it explains that members must first choose a
    stakeholder group.
    """
    label, (first, *rest) = Bold(Text("Started:")), turns
    text = Text("{started} {turn}", started=label, turn=begins(first))
    if successors := _then(first, rest):
        text = Text("{text} Then: {then}.", text=text, then=successors)
    if not first.holders:
        text = Text("{started} nobody can take a turn yet.", started=label)
        if speaks:
            text = Text("{started} Members choose a stakeholder group first.", started=text)
    return Paragraph(text), ButtonRow(
        make_inverse_buttons("rota end", ("group", str(rota.group_id)), ("rota", rota.key))
    )


def no_rotation(group_id: int, *, coordinates: bool) -> tuple[Block, ...]:
    """Render the notice that the group has no rotation, with a set-up button for coordinators."""
    notice = Paragraph(Text("There is no rotation yet."))
    return (notice, ButtonRow((set_up(group_id),))) if coordinates else (notice,)


def rotation(
    rota: Rotation,
    turns: Sequence[Turn],
    out: bool | None,
    own: Turn | None,
    *,
    is_asked: bool,
    coordinates: bool,
) -> tuple[Block, ...]:
    """Render the current and next holders of a rotation, with the viewer's buttons.

    Args:
        rotation: The rotation.
        turns: The running turn, if any, and the next ones. Empty if the rotation has ended.
        is_opted_out: Whether the viewer has opted out. None if they could not take part anyway.
        own_turn: The viewer's next turn, if any.
        is_asked: Whether the viewer has yet to confirm that turn.
        is_coordinator: Whether to add the menu for managing the rotation.
    """
    text, group_id, key = Text("This rotation has ended."), rota.group_id, rota.key
    if turns:
        first, *rest = turns
        names = Bold(_names(first.holders))
        text = Text("{who} from {day}.", who=names, day=ShortDay(first.starts_at))
        if first.state == TurnStatus.RUNNING:
            text = Text("{who} until {day}.", who=names, day=ShortDay(last_day(first)))
        if first.backup:
            text = Text("{text} Backup: {backup}.", text=text, backup=first.backup)
        if successors := _then(first, rest):
            text = Text("{text}\nThen: {then}.", text=text, then=successors)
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
    """Render running and upcoming turns for the group's web page, with a link to the full order."""
    if not turns:
        return
    rows: list[tuple[LazyText, LazyText]] = []
    next_by_rotation = {turn.rota_key: turn for turn in reversed(turns) if turn.state != TurnStatus.RUNNING}
    for turn in turns:
        day = Text("from {day}", day=ShortDay(turn.starts_at))
        label = Text("Next", context="turn") if next_by_rotation.get(turn.rota_key) is turn else Text("Then")
        if turn.state == TurnStatus.RUNNING:
            day, label = Text("until {day}", day=ShortDay(last_day(turn))), Text("Now")
        if turn.role == FACILITATOR and turn.state == TurnStatus.RUNNING:
            label = Text("Facilitates now")
        else:
            label = Text("{role}: {when}", role=role_label(turn.role), when=label)
        rows.append((label, Text("{who}, {day}", who=_listed(turn), day=day)))
    rows.append((Text("Turns"), Text("{link}", link=Link(Text("How turns are shared"), order))))
    yield FieldList(tuple(rows))


def turn_entry(turn: Turn) -> ListItem:
    """Build the entry that summarises a turn on a web page."""
    day = Text("until {day}", day=ShortDay(last_day(turn)))
    if turn.is_ahead:
        day = Text("from {day}", day=ShortDay(turn.starts_at))
    text = Text("{who}, {day}", who=_listed(turn), day=day)
    return ListItem(turn.short, _title(turn.role), text, turn.starts_at, kind=Text("Turn"))


def rota_entry(rota: Rotation) -> ListItem:
    """Build the entry that summarises a rotation on a web page."""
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
    """Render the rule behind a rotation's order, the turns served so far and the upcoming turns.

    Args:
        rotation: The rotation.
        upcoming: The upcoming turns to list.
        served_counts: Each stakeholder group's name and number of turns. Empty if there are no groups.
        explanation: How the holders of one turn were chosen, if the viewer asked about a turn.
        own_turn: The viewer's next turn, which gets a Swap button.
        is_page: Whether this is for a web page.
    """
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
            FieldList(tuple((Text("{day}", day=ShortDay(turn.starts_at)), _listed(turn)) for turn in ahead))
        )
    if own is not None:
        blocks.append(ButtonRow((_button(own, Text("Swap"), "rota swap"),)))
    return *blocks, Footnote(_rhythm(rota), rota.short)


def _listed(turn: Turn) -> LazyText:
    """Format a turn's holders with their stakeholder groups, and whether all have confirmed."""
    if not turn.holders:
        return _NOBODY
    names = join_and(
        *(
            Text("{name} ({stakeholder})", name=holder.name, stakeholder=StakeholderName(holder.stakeholder))
            if holder.stakeholder
            else verbatim(holder.name)
            for holder in turn.holders
        )
    )
    if all(holder.state == AssigneeStatus.CONFIRMED for holder in turn.holders):
        return Text("{who}, confirmed", who=names)
    return Text("{who}", who=names)


def why_these_holders(turn: Turn, reason: str) -> LazyText:
    """Explain how a turn's holders were chosen. `reason` is a coordinator's reason for an override, or ""."""
    if not turn.holders:
        nobody = Text("Nobody has this turn.")
        return Text("Nobody has this turn: {reason}", reason=reason) if reason else nobody
    former_holder, names = turn.former, _names(turn.holders)
    former_name = former_holder.name if former_holder else ""
    match former_holder and former_holder.state:
        case AssigneeStatus.OVERRIDDEN:
            chosen = Text("A coordinator chose {who}.", who=names)
            return Text("A coordinator chose {who}: {reason}", who=names, reason=reason) if reason else chosen
        case AssigneeStatus.SWAPPED:
            return Text("{who} swapped with {former}.", who=names, former=former_name)
        case AssigneeStatus.TAKEN:
            return Text("{former} did not answer, and {who} was the backup.", who=names, former=former_name)
        case AssigneeStatus.DECLINED | AssigneeStatus.GONE:
            return Text("{former} cannot, and {who} was next.", who=names, former=former_name)
        case _:
            return Text("{who} was next in the order.", who=names)


def draw_limit(most: int, together: Sequence[Sequence[str]]) -> Paragraph:
    """Render a draw's affiliation limit, with the names from each organisation that exceeds it."""
    rule = Plural(
        "One organisation has {n} place at most. Who is one too many comes after all others.",
        "One organisation has {n} places at most. Who is one too many comes after all others.",
        n=most,
    )
    return Paragraph(
        join_lines(
            rule, *(Text("Of one organisation: {names}.", names=join_and(*names)) for names in together)
        )
    )


def draw(
    rota: str, pool: Sequence[str], sources: Sequence[str], values: Sequence[str], order: Sequence[str]
) -> tuple[Block, ...]:
    """Render a draw with everything that is needed to verify it.

    `values` and `order` are empty while the draw has only been announced.
    """
    numbered = join_and(*(Text("{n} {name}", n=n, name=name) for n, name in enumerate(pool, 1)))
    rows = [
        (Text("Who takes part"), Text("{pool}", pool=numbered)),
        (Text("Public sources"), Text("{sources}", sources=join_and(*sources))),
    ]
    if not values:
        example = Code(f'/rota draw {rota} "{" | ".join(["…"] * len(sources))}"')
        instructions = Text("When the numbers are out, a coordinator types {draw}.", draw=example)
        return Heading(Text("The order will be drawn")), FieldList(tuple(rows)), Paragraph(instructions)
    source_options = " ".join(f'--source "{value}"' for value in values)
    rows.insert(0, (Text("Order"), Text("{order}", order=join_and(*order))))
    rows.append((Text("Numbers"), Text("{values}", values=join_and(*values))))
    command = Text("convenor draw --pool FILE {numbers} --pick {n}", numbers=source_options, n=len(pool))
    instructions = Text(
        "It decides where turns are equal. Anybody can repeat it: {command}", command=Code(command)
    )
    return Heading(Text("The order is drawn")), FieldList(tuple(rows)), Paragraph(instructions)
