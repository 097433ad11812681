"""What the follow-up of a decision looks like: in its details, in lists, on its page, and in the inbox."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from datetime import datetime
from typing import Final

from bot import blocks
from bot.blocks import Block, Button, Heading, Paragraph, StatusLine, Table
from bot.dates.timezones import get_timezone, local_to_utc
from bot.framework.inbox import InboxItem
from bot.framework.payloads import PayloadTooLongError, encode_payload
from bot.i18n import Bold, DueDate, LazyText, Plural, ShortDay, Text, join_and, verbatim
from bot.rendering.phrases import (
    join_commas,
    join_lines,
    text_or_erased,
    with_group_name,
    with_label,
    with_late,
)
from commands.governance.decisions.models import (
    LABELS,
    NOTHING_NEW,
    WHOLE,
    History,
    ImplementationStatus,
    PartProgress,
    Progress,
)
from commands.governance.decisions.views.cards import button
from commands.polls.api.results import item_lists
from storage.action_items import ActionView
from storage.decisions.decisions import Decision

MOST_LATE: Final = 5
"""Late actions that are named in a chat."""
LONGEST_HINT: Final = 45
_NOTHING: Final = verbatim("")


def follow_up(decision: Decision) -> Button:
    return button(decision, Text("Follow-up"), "decision status")


def add_action(decision: Decision) -> Button:
    return blocks.make_button(Text("Add action"), "action add", decision.group_id, poll=decision.poll_key)


def _how_many(state: ImplementationStatus, n: int) -> LazyText:
    match state:
        case ImplementationStatus.DONE:
            return Plural("{n} done", "{n} done", n=n)
        case ImplementationStatus.UNDER_WAY:
            return Text("{n} under way", n=n)
        case ImplementationStatus.PASSED_ON:
            return Plural("{n} passed on", "{n} passed on", n=n)
        case ImplementationStatus.STOPPED:
            return Plural("{n} stopped", "{n} stopped", n=n)
        case ImplementationStatus.NOT_STARTED:
            return Text("{n} not started", n=n)
        case ImplementationStatus.PARTLY_IMPLEMENTED:
            return Text("{n} partly implemented", n=n)


def counted(states: Mapping[ImplementationStatus, int], late: int) -> Text:
    """ "5 done, 12 under way. 1 is late." What is late is among the others, too."""
    return with_late(
        join_commas(_how_many(state, states[state]) for state in ImplementationStatus if states.get(state)),
        late,
    )


def brief(now: Progress) -> Text | None:
    """For the end of a line in a list. None where nobody has followed it up."""
    if not now.is_followed:
        return None
    if len(now.parts) > 1:
        counts = counted(
            Counter(part.state for part in now.parts.values()), len({each for each, _ in now.late})
        )
        is_partial = now.state is ImplementationStatus.PARTLY_IMPLEMENTED
        return Text("Partly implemented: {counts}", counts=counts) if is_partial else counts
    state = LABELS[now.state]
    return Text("{state}, late.", state=state) if now.late else Text("{state}.", state=state)


def of_several(decisions: Sequence[Progress]) -> Text:
    """How many of these decisions are how far."""
    return counted(Counter(each.state for each in decisions), sum(bool(each.late) for each in decisions))


def decided(n: int, in_force: Sequence[Progress], declined: int, replaced: int) -> LazyText:
    """The first line of a report. Of a decision that nobody has followed up it says nothing: it may need no work."""
    if not n:
        return Text("{title}", title=Bold(Text("No decisions.")))
    words: LazyText = Text("{title}", title=Bold(Plural("{n} decision.", "{n} decisions.", n=n)))
    followed = [each for each in in_force if each.is_followed]
    more = (
        (followed and of_several(followed)),
        (declined and Text("Not adopted: {n}.", n=declined)),
        (replaced and Text("Replaced: {n}.", n=replaced)),
    )
    for text in more:
        if isinstance(text, Text):
            words = Text("{word} {text}", word=words, text=text)
    return words


def _numbers(history: History, numbers: Sequence[str]) -> LazyText:
    return join_commas(map(verbatim, item_lists.write_numbers(numbers, [*history.titles])))


def _by_state(history: History, now: Progress) -> LazyText:
    """A line for each state: "5 done: 16–18, 30, 31"."""
    return join_lines(
        *(
            with_label(Text("{label}:", label=_how_many(state, len(numbers))), _numbers(history, numbers))
            for state in ImplementationStatus
            if (numbers := now.numbers(state))
        )
    )


def summary(history: History, now: Progress) -> Paragraph:
    """How far it is, what is late, and the last note."""
    if len(now.parts) > 1:
        texts, note = [_by_state(history, now)], now.note
        if now.state is ImplementationStatus.PARTLY_IMPLEMENTED:
            texts.insert(0, with_label(Text("Follow-up:"), LABELS[now.state]))
    else:
        texts, note = [with_label(Text("Follow-up:"), LABELS[now.state])], now.note
        if WHOLE not in now.parts:  # One part of several.
            note = next(iter(now.parts.values())).note
    texts += (with_label(Text("Late:"), _late(*each)) for each in now.late[:MOST_LATE])
    if len(now.late) > MOST_LATE:
        texts.append(Text("and {k} more", k=len(now.late) - MOST_LATE))
    return Paragraph(join_lines(*texts, *((text_or_erased(note),) if note else ())))


def _late(number: str, action: ActionView) -> LazyText:
    assert action.due_at is not None, "it is late"
    who = Text("{owners}, due {due}.", owners=action.owners, due=DueDate(action.due_at, action.zone))
    return Text("{part}. {who}", part=number, who=who) if number else who


def hint(history: History, now: Progress, state: ImplementationStatus) -> LazyText | None:
    """Below a field of the window, which has room for 100 characters: the parts that are so already."""
    numbers = now.numbers(state)
    if numbers and len(", ".join(item_lists.write_numbers(numbers, [*history.titles]))) <= LONGEST_HINT:
        return Text("So far: {parts}. Write only what has changed.", parts=_numbers(history, numbers))
    return Text("Numbers, such as 2, 5, 12 to 15.") if state is ImplementationStatus.DONE else None


def saved(whole: Decision, history: History, now: Progress, note: str, *, is_new: bool) -> tuple[Block, ...]:
    word = Text("Saved:") if is_new or note else Text("Nothing new:")
    return StatusLine(word, verbatim(whole.question)), summary(history, now)


# On the web


def page(history: History, now: Progress, zone: str) -> tuple[Block, ...]:
    """A row for each part, and how many were how far at the end of each quarter."""
    blocks: list[Block] = [Heading(Text("What follows")), summary(history, now)]
    if len(now.parts) < 2:
        return tuple(blocks)
    head = Text("Part"), Text("State"), Text("Owner"), Text("Date"), Text("Note")
    rows = (_row(history.titles[number], number, part, now) for number, part in now.parts.items())
    blocks.append(Table(head, tuple(rows), folds=True))
    first, last = history.steps[0].at, now.at if now.is_open else history.steps[-1].at
    quarters = [(name, history.progress(min(end, now.at))) for name, end in _quarters(first, last, zone)]
    states = [state for state in ImplementationStatus if any(then.numbers(state) for _, then in quarters)]
    counts = tuple(
        (name, *(Text("{n}", n=len(then.numbers(state))) for state in states)) for name, then in quarters
    )
    return (
        *blocks,
        Heading(Text("By quarter")),
        Table((Text("Quarter"), *map(LABELS.__getitem__, states)), counts),
    )


def _row(title: str, number: str, part: PartProgress, now: Progress) -> tuple[LazyText, ...]:
    state: LazyText = LABELS[part.state]
    if any(late == number for late, _ in now.late):
        state = Text("{state}, late.", state=state)
    actions = part.actions if part.state.is_open else ()
    owners = Text("{names}", names=join_and(*dict.fromkeys(action.owners for action in actions)))
    day = Text("{day}", day=ShortDay(part.since)) if part.since else _NOTHING
    if actions and actions[0].due_at:
        day = Text("due {due}", due=ShortDay(actions[0].due_at, actions[0].zone))
    return Text("{number} {title}", number=number, title=title), state, owners, day, verbatim(part.note)


def _quarters(first: datetime, last: datetime, zone: str) -> Iterable[tuple[LazyText, datetime]]:
    """Each with its last moment."""
    begins, ends = (
        (at.year * 12 + at.month - 1) // 3
        for at in (each.astimezone(get_timezone(zone)) for each in (first, last))
    )
    for quarter in range(begins, ends + 1):
        year, month = divmod(3 * (quarter + 1), 12)
        name = Text("{year} Q{quarter}", year=str(quarter // 4), quarter=quarter % 4 + 1)
        yield name, local_to_utc(datetime(year, month + 1, 1), zone) - datetime.resolution  # noqa: DTZ001


# In the inbox


def question(whole: Decision, history: History, now: Progress, elsewhere: str) -> InboxItem:
    """Whether parts are done whose actions are, or what has changed in a quarter."""
    finished = [number for number, part in now.parts.items() if part.may_be_done]
    offered = [follow_up(whole), button(whole, Text("Nothing new"), "decision status", state=NOTHING_NEW)]
    asks: LazyText
    if finished:
        asks = Text("Its actions are done. Is it carried out?")
        if history.titles:
            asks = Plural(
                "The actions for part {parts} are done. Is this part done?",
                "The actions for parts {parts} are done. Are these parts done?",
                n=len(finished),
                parts=_numbers(history, finished),
            )
        not_yet = button(whole, Text("Not yet"), "decision status", state=NOTHING_NEW)
        offered = [*_yes(whole, finished), not_yet, follow_up(whole)]
    elif history.titles and (n := len(now.numbers(ImplementationStatus.UNDER_WAY))):
        asks = Plural("{n} part is under way. What changed?", "{n} parts are under way. What changed?", n=n)
    elif history.titles:
        n = len(now.numbers(ImplementationStatus.NOT_STARTED))
        asks = Plural(
            "{n} part has not started. What changed?", "{n} parts have not started. What changed?", n=n
        )
    else:
        asks = Text("{state}. What changed?", state=LABELS[now.state])
    return InboxItem(
        with_group_name(elsewhere, join_lines(Text("{title}", title=Bold(whole.question)), asks)),
        tuple(offered),
        page=whole.short,
    )


def _yes(whole: Decision, finished: Sequence[str]) -> tuple[Button, ...]:
    """None where a button has no room for the numbers."""
    yes = button(whole, Text("Mark as done"), "decision status", state=f"done {','.join(finished)}".strip())
    try:
        encode_payload(yes.path, yes.values)
    except PayloadTooLongError:
        return ()
    return (yes,)
