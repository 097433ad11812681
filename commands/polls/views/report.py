"""The report on a poll in parts: a table of all, then each part."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Sequence

from bot.blocks import Block, Heading, Paragraph, Quote, Table
from bot.frozen import frozen
from bot.i18n import Bold, Code, LazyText, StakeholderName, Text, join_and, verbatim
from bot.rendering.role_labels import capitalize_first
from commands.polls.models import PollOutcome
from commands.polls.rules.methods import NO
from commands.polls.views.labels import STATES
from storage.objections.objections import PollObjections
from storage.polls.polls import Poll
from storage.polls.states import PollStatus as Stage


@frozen
class PartReport:
    """`outcome`: None while it is open. `said`: objections with their answers, comments and minority views."""

    part: Poll
    outcome: PollOutcome | None
    raised: PollObjections
    said: tuple[Block, ...]

    @property
    def state(self) -> LazyText:
        return self.outcome.word if self.outcome else STATES[Stage(self.part.state)]


def table(reports: Sequence[PartReport]) -> tuple[Block, ...]:
    head = Text("Part"), Text("Title"), Text("Outcome"), Text("Against")
    rows = tuple(
        (Text("{part}", part=Code(each.part.short)), verbatim(each.part.question), each.state, _against(each))
        for each in reports
    )
    return Heading(Text("All parts")), Table(head, rows)


def each_part(reports: Sequence[PartReport], whole: PollOutcome | None) -> tuple[Block, ...]:
    """The parts one below the other. What was written of the `whole` stands once, above them."""
    return tuple(block for report in reports for block in _part(report, whole.why if whole else None))


def _against(report: PartReport) -> LazyText:
    """By stakeholder group: how many voted no, with those who object. Until that is counted, who objects."""
    if report.part.state == Stage.WITHDRAWN:
        return Text("–")
    against = Counter(each.stakeholder or each.name for each in report.raised.objections if each.is_open)
    if report.outcome and (counted := report.outcome.result) and NO in counted.method.traits.answers:
        lines = [*counted.lines, *((counted.merged,) if counted.merged else ())]
        against = Counter({line.stakeholder or "": line.count(NO) for line in lines if line.count(NO)})
    named = (
        Text("{group} {n}", group=StakeholderName(capitalize_first(name)), n=number)
        if name
        else Text("{n}", n=number)
        for name, number in against.items()
    )
    return Text("{groups}", groups=join_and(*named)) if against else Text("–")


def _part(report: PartReport, of_whole: Quote | None) -> Iterable[Block]:
    part = report.part
    yield Heading(Text("{n}. {topic}", n=part.part, topic=part.question))
    if part.text:
        yield Paragraph(verbatim(part.text))
    if report.outcome is not None:
        yield from (block for block in report.outcome.blocks if block != of_whole)
    for block in report.said:  # The headings of a page would be as large as that of the part.
        yield Paragraph(Text("{title}", title=Bold(block.text))) if isinstance(block, Heading) else block
