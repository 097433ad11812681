"""Rendering of reports: their figures, written answers and tables."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import datetime
from fractions import Fraction
from typing import Final, NamedTuple

from bot.addresses import ChannelRef, MessageRef
from bot.blocks import Block, Button, Heading, ListItem, Paragraph, StatusLine, Table, make_button
from bot.framework.summaries import StakeholderShare, SummaryItem
from bot.frozen import frozen
from bot.i18n import Bold, LazyText, Link, Plural, ShortDay, StakeholderName, Text, verbatim
from bot.models.members import Group
from bot.rendering.phrases import (
    answers_given,
    comments_received,
    join_commas,
    join_lines,
    name_or_erased,
    text_or_erased,
    with_label,
    with_late,
)
from bot.rendering.role_labels import format_stakeholder, term_day
from commands.governance.reports.commands import Every
from commands.governance.reports.rules import ReportingPeriod
from storage.action_items import ActionView
from storage.objections.comments import Heard as Comments

MOST_LABELS: Final = 12
"""This leaves room for the 11 WSIS action lines."""


class Turnout(NamedTuple):
    """Votes cast and votes possible for a stakeholder group. An empty name stands for all remaining groups."""

    stakeholder: str
    voted: int
    could: int


class Heard(NamedTuple):
    """The comment counts of one public comment poll. `accepted` comments are those that led to a change."""

    short: str
    question: str
    comments: Comments
    changing: int


@frozen
class Written:
    """A report that a facilitator has submitted."""

    period: ReportingPeriod
    at: datetime
    name: str
    answers: Sequence[tuple[str, str]]
    """Pairs of question and answer. The question is empty if the recipient asked none."""


def title(group: Group, period: ReportingPeriod) -> LazyText:
    """Format a report's title from the group's name and the period."""
    return Text("{group}, {period}", group=group.name, period=period.words(group.zone))


def read(group: Group, period: ReportingPeriod, label: LazyText | None = None) -> Button:
    """Return a button that opens the report for a period. Its default label is the period."""
    return make_button(label or period.words(group.zone), "report show", group.id, period=str(period))


def _listed(items: Iterable[LazyText]) -> LazyText:
    return Text("{text}.", text=join_commas(items))


def _percent(part: int, whole: int) -> LazyText:
    """Format a rounded percentage that is 0 or 100 only if it is exactly so."""
    rounded = int(Fraction(100 * part, whole) + Fraction(1, 2))
    return Text("{percent} %", percent=min(max(rounded, 1), 99) if 0 < part < whole else rounded)


# Summary lines


def voted(turnout: Sequence[Turnout]) -> LazyText | None:
    """Format the turnout of each stakeholder group, or return None if there are no figures."""

    def format_group(row: Turnout) -> LazyText:
        percent = _percent(row.voted, row.could)
        if not row.stakeholder:
            return Text("others {percent}", percent=percent) if turnout[1:] else percent
        return Text("{word} {text}", word=StakeholderName(row.stakeholder), text=percent)

    return with_label(Text("Voted:"), _listed(map(format_group, turnout))) if turnout else None


def objections(raised: Sequence[tuple[str, bool]]) -> LazyText | None:
    """Format how many objections were answered, withdrawn or unanswered, or return None if there were none.

    `raised` holds each objection's status and whether it has a response.
    """
    if not raised:
        return None
    total, answered = len(raised), sum(has_answer for _, has_answer in raised)
    withdrawn = sum(status in ("withdrawn", "resolved") and not has_answer for status, has_answer in raised)
    unanswered = total - answered - withdrawn
    kinds = (
        (Text("{n} answered", n=answered), answered),
        (Plural("{n} withdrawn", "{n} withdrawn", n=withdrawn), withdrawn),
        (Text("{n} without an answer", n=unanswered), unanswered),
    )
    text = _listed(label for label, count in kinds if count)
    if answered == total:
        text = Text("{n}, all answered.", n=total) if total > 1 else Text("1, answered.")
    return with_label(Text("Objections:"), text)


def comments(consultations: Sequence[Heard]) -> LazyText | None:
    """Format the combined comment counts of all consultations, or return None if there were none."""
    if not consultations:
        return None
    totals = Comments(*map(sum, zip(*(consultation.comments for consultation in consultations), strict=True)))
    text = said_and_done(Heard("", "", totals, sum(consultation.changing for consultation in consultations)))
    return with_label(Plural("{n} consultation:", "{n} consultations:", n=len(consultations)), text)


def said_and_done(heard: Heard) -> LazyText:
    """Format how many comments a consultation received and how they were answered."""
    count, responses = (
        heard.comments.comments,
        answers_given(heard.comments.answered, heard.changing, heard.comments.waiting),
    )
    return (
        Text("{word} {text}", word=comments_received(count), text=responses)
        if count
        else comments_received(count)
    )


def meetings(n: int) -> LazyText | None:
    """Format the number of meetings, or return None if there were none."""
    return with_label(Text("Meetings:"), Text("{text}.", text=n)) if n else None


def members(n: int, terms: Sequence[datetime]) -> LazyText:
    """Format the number of members and, if given, the number and date of the terms of office that end next."""
    text = Text("{text}.", text=n)
    if terms:
        end = Plural("{n} term ends {day}.", "{n} terms end {day}.", n=len(terms), day=term_day(terms[0]))
        text = Text("{word} {text}", word=text, text=end)
    return with_label(Text("Members:"), text)


def powers(used: Sequence[LazyText]) -> LazyText | None:
    """Format the counts of privileged acts as one line, or return None if there were none."""
    return with_label(Text("Use of powers:"), _listed(used)) if used else None


def _of_label(actions: Sequence[ActionView], until: datetime) -> LazyText:
    open_items = [action_item for action_item in actions if action_item.ended_at is None]
    overdue = sum(action_item.is_late(until) for action_item in open_items)
    numbers = (
        (Plural("{n} done", "{n} done", n=len(actions) - len(open_items)), len(actions) - len(open_items)),
        (Text("{n} under way", n=len(open_items)), len(open_items)),
    )
    return with_label(
        Text("{label}:", label=actions[0].line),
        with_late(join_commas(text for text, count in numbers if count), overdue),
    )


def labels(
    by_label: Sequence[Sequence[ActionView]], until: datetime, most: int = MOST_LABELS
) -> tuple[Block, ...]:
    """Render how many action items of each label were done, open and overdue at the time `until`."""
    texts = [_of_label(action_items, until) for action_items in by_label[:most]]
    if len(by_label) > most:
        texts.append(Text("and {k} more", k=len(by_label) - most))
    return (
        (Paragraph(join_lines(Text("{title}", title=Bold(Text("Actions by label"))), *texts)),)
        if texts
        else ()
    )


def answers(written: Written) -> Iterable[Block]:
    """Yield a paragraph for each answer in a submitted report, headed by its question."""
    for question, answer in written.answers:
        heading = (Text("{title}", title=Bold(question)),) if question else ()
        yield Paragraph(join_lines(*heading, text_or_erased(answer)))


def sent_by(written: Written, zone: str) -> LazyText:
    """Format the note that says who submitted a report and when."""
    return Text("Sent by {name} on {day}.", name=name_or_erased(written.name), day=ShortDay(written.at, zone))


def not_over(at: datetime, zone: str) -> LazyText:
    """Format the note that the period has not ended and that the figures are those of a given day."""
    return Text("This time is not over. The numbers are those of {day}.", day=ShortDay(at, zone))


# Scheduling and submitting


def goes_to(receiver: str, *, is_public: bool) -> LazyText:
    """Format the note in the submission form that says who will read the report."""
    text = Text("The numbers are added. Members read it.")
    if receiver:
        text = Text("Numbers and labels are added. Members and {receiver} read it.", receiver=receiver)
    return (
        Text("{word} {text}", word=text, text=Text("It is on your public page, too.")) if is_public else text
    )


def scheduled(
    every: Every, due_at: datetime | None, zone: str, receiver: str, questions: Sequence[str]
) -> tuple[Block, ...]:
    """Render the confirmation of a report schedule, with its next due date, recipient and questions."""
    if due_at is None:
        text = Text("Nobody is asked for a report.")
    elif every is Every.YEAR:
        text = Text("A report each year. The next one is due on {day}.", day=ShortDay(due_at, zone))
    else:
        text = Text("A report every 3 months. The next one is due on {day}.", day=ShortDay(due_at, zone))
    details = [*((with_label(Text("Receiver:"), receiver),) if receiver else ()), *map(verbatim, questions)]
    return StatusLine(Text("Saved:"), text), *((Paragraph(join_lines(*details)),) if details else ())


# Sections of the web page


def decisions(listed: Sequence[SummaryItem], since: datetime) -> Iterable[Block]:
    """Yield the period's decisions, and then the earlier ones, as lists with headings."""
    for heading, is_new in ((Text("Decisions"), True), (Text("Earlier decisions"), False)):
        if section := [item for item in listed if (item.at > since) is is_new]:
            yield Heading(heading)
            yield from (ListItem(item.about, verbatim(item.title), item.text, item.at) for item in section)


def responses(group: Group, consultations: Sequence[Heard]) -> tuple[Block, ...]:
    """Render a table of consultations, in which each question links to its disposition of comments."""

    def make_row(consultation: Heard) -> tuple[LazyText, ...]:
        target, counts = (
            MessageRef(ChannelRef.for_page(group.address), f"answers?poll={consultation.short}"),
            consultation.comments,
        )
        asked = Text(
            "{link}", link=Link(consultation.question, target) if group.address else consultation.question
        )
        done = (
            answers_given(counts.answered, consultation.changing, counts.waiting)
            if counts.comments
            else verbatim("–")
        )
        return asked, comments_received(counts.comments), done

    table = Table(
        (Text("We asked"), Text("You said"), Text("We did")), tuple(map(make_row, consultations)), folds=True
    )
    return (Heading(Text("We asked, you said, we did")), table) if consultations else ()


def actions(by_label: Sequence[Sequence[ActionView]], until: datetime) -> Iterable[Block]:
    """Yield each label as a heading, followed by its action items and their status at the time `until`."""
    for action_items in by_label:
        yield Heading(verbatim(action_items[0].line))
        for action_item in action_items:
            text: LazyText = Text("{state}.", state=Text("Under way"))
            if action_item.ended_at is not None:
                text = Text("{state}.", state=Text("Done", context="decision"))
            elif action_item.is_late(until):
                text = Text("{state}, late.", state=Text("Under way"))
            yield ListItem(action_item.short, verbatim(action_item.text), text, action_item.opened_at)


def balance(stakeholders: Sequence[str], shares: Sequence[StakeholderShare]) -> Block:
    """Render each stakeholder group's share of each activity, with columns that add up to 100 %."""
    if not shares:
        no_groups = Text("This compares stakeholder groups. Your group has none.")
        return Paragraph(Text("Nobody has taken part in anything yet.") if stakeholders else no_groups)
    names = dict.fromkeys(
        (*stakeholders, *(name for share in shares for name, count in share.counts.items() if count))
    )
    rows = tuple(
        (
            format_stakeholder(name),
            *(_percent(share.counts.get(name, 0), sum(share.counts.values())) for share in shares),
        )
        for name in names
    )
    return Table((Text("Stakeholder group"), *(share.what for share in shares)), rows)
