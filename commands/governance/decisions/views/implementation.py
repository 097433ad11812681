"""Rendering of a decision's implementation status in details, lists, web pages and the inbox."""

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
"""Maximum number of overdue action items that a summary lists."""
LONGEST_HINT: Final = 45
_NOTHING: Final = verbatim("")


def follow_up(decision: Decision) -> Button:
    """Return the button that opens the form for a status update."""
    return button(decision, Text("Follow-up"), "decision status")


def add_action(decision: Decision) -> Button:
    """Return the button that adds an action item to a decision."""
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
    """Format counts by status, as in "5 done, 12 under way", and the number overdue.

    The overdue ones are also included in `counts`.
    """
    return with_late(
        join_commas(
            _how_many(status, states[status]) for status in ImplementationStatus if states.get(status)
        ),
        late,
    )


def brief(now: Progress) -> Text | None:
    """Format a decision's progress for the end of a list line, or return None if it is not tracked."""
    if not now.is_followed:
        return None
    if len(now.parts) > 1:
        counts = counted(
            Counter(item.state for item in now.parts.values()), len({number for number, _ in now.late})
        )
        is_partial = now.state is ImplementationStatus.PARTLY_IMPLEMENTED
        return Text("Partly implemented: {counts}", counts=counts) if is_partial else counts
    status = LABELS[now.state]
    return Text("{state}, late.", state=status) if now.late else Text("{state}.", state=status)


def of_several(decisions: Sequence[Progress]) -> Text:
    """Format how many of several decisions have each overall status, and how many are overdue."""
    return counted(
        Counter(progress.state for progress in decisions), sum(bool(progress.late) for progress in decisions)
    )


def decided(n: int, in_force: Sequence[Progress], declined: int, replaced: int) -> LazyText:
    """Format a report's first line: the number of decisions and what became of them.

    Decisions that are not tracked get no status, because they may need no work.
    """
    if not n:
        return Text("{title}", title=Bold(Text("No decisions.")))
    line: LazyText = Text("{title}", title=Bold(Plural("{n} decision.", "{n} decisions.", n=n)))
    tracked = [progress for progress in in_force if progress.is_followed]
    sentences = (
        (tracked and of_several(tracked)),
        (declined and Text("Not adopted: {n}.", n=declined)),
        (replaced and Text("Replaced: {n}.", n=replaced)),
    )
    for text in sentences:
        if isinstance(text, Text):
            line = Text("{word} {text}", word=line, text=text)
    return line


def _numbers(history: History, numbers: Sequence[str]) -> LazyText:
    return join_commas(map(verbatim, item_lists.write_numbers(numbers, [*history.titles])))


def _by_state(history: History, now: Progress) -> LazyText:
    """Format one line for each status, such as "5 done: 16–18, 30, 31"."""
    return join_lines(
        *(
            with_label(Text("{label}:", label=_how_many(status, len(numbers))), _numbers(history, numbers))
            for status in ImplementationStatus
            if (numbers := now.numbers(status))
        )
    )


def summary(history: History, now: Progress) -> Paragraph:
    """Render a decision's status, its overdue action items and the latest note."""
    if len(now.parts) > 1:
        texts, note = [_by_state(history, now)], now.note
        if now.state is ImplementationStatus.PARTLY_IMPLEMENTED:
            texts.insert(0, with_label(Text("Follow-up:"), LABELS[now.state]))
    else:
        texts, note = [with_label(Text("Follow-up:"), LABELS[now.state])], now.note
        if WHOLE not in now.parts:  # The summary is about one item of a multipart decision.
            note = next(iter(now.parts.values())).note
    texts += (with_label(Text("Late:"), _late(*overdue)) for overdue in now.late[:MOST_LATE])
    if len(now.late) > MOST_LATE:
        texts.append(Text("and {k} more", k=len(now.late) - MOST_LATE))
    return Paragraph(join_lines(*texts, *((text_or_erased(note),) if note else ())))


def _late(number: str, action: ActionView) -> LazyText:
    assert action.due_at is not None, "it is late"
    who = Text("{owners}, due {due}.", owners=action.owners, due=DueDate(action.due_at, action.zone))
    return Text("{part}. {who}", part=number, who=who) if number else who


def hint(history: History, now: Progress, state: ImplementationStatus) -> LazyText | None:
    """Format the hint for a status field, listing the items that already have the status if they fit.

    A hint has room for 100 characters. Without a list, only the first field gets one: an example of the syntax.
    """
    numbers = now.numbers(state)
    if numbers and len(", ".join(item_lists.write_numbers(numbers, [*history.titles]))) <= LONGEST_HINT:
        return Text("So far: {parts}. Write only what has changed.", parts=_numbers(history, numbers))
    return Text("Numbers, such as 2, 5, 12 to 15.") if state is ImplementationStatus.DONE else None


def saved(whole: Decision, history: History, now: Progress, note: str, *, is_new: bool) -> tuple[Block, ...]:
    """Render the confirmation of a status update, followed by the resulting progress."""
    label = Text("Saved:") if is_new or note else Text("Nothing new:")
    return StatusLine(label, verbatim(whole.question)), summary(history, now)


# Web page


def page(history: History, now: Progress, zone: str) -> tuple[Block, ...]:
    """Render the implementation section of a decision's web page.

    With several items, it has a row for each item and the counts by status at the end of each quarter.
    """
    blocks: list[Block] = [Heading(Text("What follows")), summary(history, now)]
    if len(now.parts) < 2:
        return tuple(blocks)
    head = Text("Part"), Text("State"), Text("Owner"), Text("Date"), Text("Note")
    rows = (_row(history.titles[number], number, item, now) for number, item in now.parts.items())
    blocks.append(Table(head, tuple(rows), folds=True))
    first, last = history.steps[0].at, now.at if now.is_open else history.steps[-1].at
    quarters = [(name, history.progress(min(end, now.at))) for name, end in _quarters(first, last, zone)]
    statuses = [
        status for status in ImplementationStatus if any(snapshot.numbers(status) for _, snapshot in quarters)
    ]
    counts = tuple(
        (name, *(Text("{n}", n=len(snapshot.numbers(status))) for status in statuses))
        for name, snapshot in quarters
    )
    return (
        *blocks,
        Heading(Text("By quarter")),
        Table((Text("Quarter"), *map(LABELS.__getitem__, statuses)), counts),
    )


def _row(title: str, number: str, part: PartProgress, now: Progress) -> tuple[LazyText, ...]:
    status: LazyText = LABELS[part.state]
    if any(overdue_number == number for overdue_number, _ in now.late):
        status = Text("{state}, late.", state=status)
    action_items = part.actions if part.state.is_open else ()
    owners = Text(
        "{names}", names=join_and(*dict.fromkeys(action_item.owners for action_item in action_items))
    )
    day = Text("{day}", day=ShortDay(part.since)) if part.since else _NOTHING
    if action_items and action_items[0].due_at:
        day = Text("due {due}", due=ShortDay(action_items[0].due_at, action_items[0].zone))
    return Text("{number} {title}", number=number, title=title), status, owners, day, verbatim(part.note)


def _quarters(first: datetime, last: datetime, zone: str) -> Iterable[tuple[LazyText, datetime]]:
    """Yield the name and the last instant of each calendar quarter from `first` to `last`."""
    begins, ends = (
        (local.year * 12 + local.month - 1) // 3
        for local in (moment.astimezone(get_timezone(zone)) for moment in (first, last))
    )
    for quarter in range(begins, ends + 1):
        year, month = divmod(3 * (quarter + 1), 12)
        name = Text("{year} Q{quarter}", year=str(quarter // 4), quarter=quarter % 4 + 1)
        yield name, local_to_utc(datetime(year, month + 1, 1), zone) - datetime.resolution  # noqa: DTZ001


# Inbox items


def question(whole: Decision, history: History, now: Progress, elsewhere: str) -> InboxItem:
    """Render the inbox item that asks a facilitator for a status update.

    If an item's action items are complete, it asks whether the item is implemented. Otherwise it asks what
    has changed. `group_name` is shown if it is not empty.
    """
    finished = [number for number, item in now.parts.items() if item.may_be_done]
    buttons = [follow_up(whole), button(whole, Text("Nothing new"), "decision status", state=NOTHING_NEW)]
    prompt: LazyText
    if finished:
        prompt = Text("Its actions are done. Is it carried out?")
        if history.titles:
            prompt = Plural(
                "The actions for part {parts} are done. Is this part done?",
                "The actions for parts {parts} are done. Are these parts done?",
                n=len(finished),
                parts=_numbers(history, finished),
            )
        not_yet = button(whole, Text("Not yet"), "decision status", state=NOTHING_NEW)
        buttons = [*_yes(whole, finished), not_yet, follow_up(whole)]
    elif history.titles and (count := len(now.numbers(ImplementationStatus.UNDER_WAY))):
        prompt = Plural(
            "{n} part is under way. What changed?", "{n} parts are under way. What changed?", n=count
        )
    elif history.titles:
        count = len(now.numbers(ImplementationStatus.NOT_STARTED))
        prompt = Plural(
            "{n} part has not started. What changed?", "{n} parts have not started. What changed?", n=count
        )
    else:
        prompt = Text("{state}. What changed?", state=LABELS[now.state])
    return InboxItem(
        with_group_name(elsewhere, join_lines(Text("{title}", title=Bold(whole.question)), prompt)),
        tuple(buttons),
        page=whole.short,
    )


def _yes(whole: Decision, finished: Sequence[str]) -> tuple[Button, ...]:
    """Return the "Mark as done" button, or no button if the item numbers do not fit in its payload."""
    done = button(whole, Text("Mark as done"), "decision status", state=f"done {','.join(finished)}".strip())
    try:
        encode_payload(done.path, done.values)
    except PayloadTooLongError:
        return ()
    return (done,)
