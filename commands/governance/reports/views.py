"""What a report looks like: its numbers, what somebody wrote for it, and its tables."""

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
"""In a message. WSIS has 11 action lines."""


class Turnout(NamedTuple):
    """The votes that a stakeholder group gave, and those that it could have given. No name: all others."""

    stakeholder: str
    voted: int
    could: int


class Heard(NamedTuple):
    """A consultation. `changing`: so many of its comments led to a change."""

    short: str
    question: str
    comments: Comments
    changing: int


@frozen
class Written:
    """A report that somebody sent."""

    period: ReportingPeriod
    at: datetime
    name: str
    answers: Sequence[tuple[str, str]]
    """Each with its question, which is empty where the receiver has none."""


def title(group: Group, period: ReportingPeriod) -> LazyText:
    return Text("{group}, {period}", group=group.name, period=period.words(group.zone))


def read(group: Group, period: ReportingPeriod, label: LazyText | None = None) -> Button:
    """Opens the report."""
    return make_button(label or period.words(group.zone), "report show", group.id, period=str(period))


def _listed(items: Iterable[LazyText]) -> LazyText:
    return Text("{text}.", text=join_commas(items))


def _percent(part: int, whole: int) -> LazyText:
    """Only all is 100 %, and only nothing is 0 %."""
    rounded = int(Fraction(100 * part, whole) + Fraction(1, 2))
    return Text("{percent} %", percent=min(max(rounded, 1), 99) if 0 < part < whole else rounded)


# The numbers. None: there is nothing to say


def voted(turnout: Sequence[Turnout]) -> LazyText | None:
    def one(each: Turnout) -> LazyText:
        percent = _percent(each.voted, each.could)
        if not each.stakeholder:
            return Text("others {percent}", percent=percent) if turnout[1:] else percent
        return Text("{word} {text}", word=StakeholderName(each.stakeholder), text=percent)

    return with_label(Text("Voted:"), _listed(map(one, turnout))) if turnout else None


def objections(raised: Sequence[tuple[str, bool]]) -> LazyText | None:
    """`raised`: the state of each, and whether it has an answer."""
    if not raised:
        return None
    n, answered = len(raised), sum(has_answer for _, has_answer in raised)
    withdrawn = sum(state in ("withdrawn", "resolved") and not has_answer for state, has_answer in raised)
    waiting = n - answered - withdrawn
    kinds = (
        (Text("{n} answered", n=answered), answered),
        (Plural("{n} withdrawn", "{n} withdrawn", n=withdrawn), withdrawn),
        (Text("{n} without an answer", n=waiting), waiting),
    )
    text = _listed(words for words, many in kinds if many)
    if answered == n:
        text = Text("{n}, all answered.", n=n) if n > 1 else Text("1, answered.")
    return with_label(Text("Objections:"), text)


def comments(consultations: Sequence[Heard]) -> LazyText | None:
    if not consultations:
        return None
    together = Comments(*map(sum, zip(*(each.comments for each in consultations), strict=True)))
    text = said_and_done(Heard("", "", together, sum(each.changing for each in consultations)))
    return with_label(Plural("{n} consultation:", "{n} consultations:", n=len(consultations)), text)


def said_and_done(heard: Heard) -> LazyText:
    n, done = (
        heard.comments.comments,
        answers_given(heard.comments.answered, heard.changing, heard.comments.waiting),
    )
    return Text("{word} {text}", word=comments_received(n), text=done) if n else comments_received(n)


def meetings(n: int) -> LazyText | None:
    return with_label(Text("Meetings:"), Text("{text}.", text=n)) if n else None


def members(n: int, terms: Sequence[datetime]) -> LazyText:
    """`terms`: the end of each that ends next."""
    text = Text("{text}.", text=n)
    if terms:
        end = Plural("{n} term ends {day}.", "{n} terms end {day}.", n=len(terms), day=term_day(terms[0]))
        text = Text("{word} {text}", word=text, text=end)
    return with_label(Text("Members:"), text)


def powers(used: Sequence[LazyText]) -> LazyText | None:
    return with_label(Text("Use of powers:"), _listed(used)) if used else None


def _of_label(actions: Sequence[ActionView], until: datetime) -> LazyText:
    still = [each for each in actions if each.ended_at is None]
    late = sum(each.is_late(until) for each in still)
    numbers = (
        (Plural("{n} done", "{n} done", n=len(actions) - len(still)), len(actions) - len(still)),
        (Text("{n} under way", n=len(still)), len(still)),
    )
    return with_label(
        Text("{label}:", label=actions[0].line),
        with_late(join_commas(text for text, n in numbers if n), late),
    )


def labels(
    by_label: Sequence[Sequence[ActionView]], until: datetime, most: int = MOST_LABELS
) -> tuple[Block, ...]:
    """How far the actions of each label were at the moment `until`."""
    texts = [_of_label(actions, until) for actions in by_label[:most]]
    if len(by_label) > most:
        texts.append(Text("and {k} more", k=len(by_label) - most))
    return (
        (Paragraph(join_lines(Text("{title}", title=Bold(Text("Actions by label"))), *texts)),)
        if texts
        else ()
    )


def answers(written: Written) -> Iterable[Block]:
    for question, answer in written.answers:
        asked = (Text("{title}", title=Bold(question)),) if question else ()
        yield Paragraph(join_lines(*asked, text_or_erased(answer)))


def sent_by(written: Written, zone: str) -> LazyText:
    return Text("Sent by {name} on {day}.", name=name_or_erased(written.name), day=ShortDay(written.at, zone))


def not_over(at: datetime, zone: str) -> LazyText:
    return Text("This time is not over. The numbers are those of {day}.", day=ShortDay(at, zone))


# To who sets it up, or writes it


def goes_to(receiver: str, *, is_public: bool) -> LazyText:
    text = Text("The numbers are added. Members read it.")
    if receiver:
        text = Text("Numbers and labels are added. Members and {receiver} read it.", receiver=receiver)
    return (
        Text("{word} {text}", word=text, text=Text("It is on your public page, too.")) if is_public else text
    )


def scheduled(
    every: Every, due_at: datetime | None, zone: str, receiver: str, questions: Sequence[str]
) -> tuple[Block, ...]:
    if due_at is None:
        text = Text("Nobody is asked for a report.")
    elif every is Every.YEAR:
        text = Text("A report each year. The next one is due on {day}.", day=ShortDay(due_at, zone))
    else:
        text = Text("A report every 3 months. The next one is due on {day}.", day=ShortDay(due_at, zone))
    more = [*((with_label(Text("Receiver:"), receiver),) if receiver else ()), *map(verbatim, questions)]
    return StatusLine(Text("Saved:"), text), *((Paragraph(join_lines(*more)),) if more else ())


# Only on its page


def decisions(listed: Sequence[SummaryItem], since: datetime) -> Iterable[Block]:
    for heading, is_new in ((Text("Decisions"), True), (Text("Earlier decisions"), False)):
        if some := [each for each in listed if (each.at > since) is is_new]:
            yield Heading(heading)
            yield from (ListItem(each.about, verbatim(each.title), each.text, each.at) for each in some)


def responses(group: Group, consultations: Sequence[Heard]) -> tuple[Block, ...]:
    """Each question leads to its own table."""

    def row(each: Heard) -> tuple[LazyText, ...]:
        there, heard = (
            MessageRef(ChannelRef.for_page(group.address), f"answers?poll={each.short}"),
            each.comments,
        )
        asked = Text("{link}", link=Link(each.question, there) if group.address else each.question)
        done = (
            answers_given(heard.answered, each.changing, heard.waiting) if heard.comments else verbatim("–")
        )
        return asked, comments_received(heard.comments), done

    table = Table(
        (Text("We asked"), Text("You said"), Text("We did")), tuple(map(row, consultations)), folds=True
    )
    return (Heading(Text("We asked, you said, we did")), table) if consultations else ()


def actions(by_label: Sequence[Sequence[ActionView]], until: datetime) -> Iterable[Block]:
    for some in by_label:
        yield Heading(verbatim(some[0].line))
        for each in some:
            text: LazyText = Text("{state}.", state=Text("Under way"))
            if each.ended_at is not None:
                text = Text("{state}.", state=Text("Done", context="decision"))
            elif each.is_late(until):
                text = Text("{state}, late.", state=Text("Under way"))
            yield ListItem(each.short, verbatim(each.text), text, each.opened_at)


def balance(stakeholders: Sequence[str], shares: Sequence[StakeholderShare]) -> Block:
    """Who took part, by stakeholder group. Each column adds up to 100 %."""
    if not shares:
        none = Text("This compares stakeholder groups. Your group has none.")
        return Paragraph(Text("Nobody has taken part in anything yet.") if stakeholders else none)
    names = dict.fromkeys(
        (*stakeholders, *(name for share in shares for name, n in share.counts.items() if n))
    )
    rows = tuple(
        (
            format_stakeholder(name),
            *(_percent(each.counts.get(name, 0), sum(each.counts.values())) for each in shares),
        )
        for name in names
    )
    return Table((Text("Stakeholder group"), *(share.what for share in shares)), rows)
