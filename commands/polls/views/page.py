"""A poll's web page, which is complete enough for someone who reads it years later."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import replace

from bot import blocks
from bot.addresses import ChannelRef, MessageRef
from bot.blocks import (
    Block,
    Breakdown,
    Button,
    ButtonRow,
    ButtonStyle,
    Divider,
    Expandable,
    FieldList,
    Footnote,
    Heading,
    ListItem,
    PageArea,
    Paragraph,
    Quote,
    StatusLine,
    Table,
    Tone,
)
from bot.framework.buttons import way_in
from bot.framework.feature import RelatedDetails
from bot.frozen import frozen
from bot.i18n import (
    Bold,
    Code,
    LazyText,
    Link,
    RelativeTime,
    ShortDateTime,
    StakeholderName,
    Text,
    join_and,
    verbatim,
)
from bot.rendering import phrases
from bot.rendering.phrases import join_lines, name_or_erased
from bot.rendering.role_labels import capitalize_first
from commands.polls.models import OwnVote, PollDetails, PollOutcome
from commands.polls.rules.methods import ABSTAIN, NO, YES, BallotType, VotingMethod
from commands.polls.rules.results import PollResult, ResultRow
from commands.polls.views import conflicts, draws, edits, elections, labels, minutes
from commands.polls.views.card import ASKS, vote_buttons
from commands.polls.views.decision_rule import counted_together
from commands.polls.views.details import labelled, what_is_asked, your_vote
from commands.polls.views.labels import NOT_ON_ROLL, make_poll_button
from commands.polls.views.translations import in_each_language
from storage.polls.polls import Poll
from storage.polls.states import PollStatus, Visibility

Row = tuple[LazyText, LazyText]
_KINDS = {
    VotingMethod.COMMENTS: Text("Call for comments"),
    VotingMethod.SIGNATURES: Text("Open letter"),
    VotingMethod.NAMES: Text("Election"),
}
_SEEN = {
    Visibility.OPEN: Text("Names are shown at once."),
    Visibility.AFTER: Text("Names are shown to members after it closes. The public sees only numbers."),
    Visibility.SECRET: Text(
        "Secret ballot: nobody in the group can see your vote. Until it closes, the people who run the server could."
    ),
}


_AT_HAND = ("poll extend", "poll amend", "poll nudge", "poll withdraw")
"""The commands that proposers use most. The others are in a collapsed section."""


@frozen(kw_only=True)
class PollPage:
    """Everything that a poll's web page shows to one viewer."""

    details: PollDetails
    own: OwnVote
    within: RelatedDetails
    is_member: bool
    mails: bool
    """Whether members can request a sign-in link by email."""
    facts: Sequence[Row]
    """The fields that come first on the page of the poll's decision."""
    day: str
    """The date on which the poll ended, formatted for citation."""
    parts: Sequence[Block]
    heard: ListItem | None
    """The public comment period that preceded the poll, if any."""
    reminders: Sequence[Block]
    """The delivery status of reminders, for coordinators."""
    manage: Sequence[Button]

    def blocks(self) -> tuple[Block, ...]:
        """Render the page.

        While the poll is open, the full text precedes the vote controls. Once it has ended, the follow-up
        precedes the count.
        """
        details, poll, outcome, related = self.details, self.details.poll, self.details.outcome, self.within
        blocks: list[Block] = [Heading(verbatim(poll.question)), _state(details, self.day)]
        decision = outcome.decision if outcome and not self.facts else ""
        blocks.append(FieldList((*self.facts, *_facts(details, decision))))
        if poll.text:
            blocks.append(Quote(verbatim(poll.text)))
        blocks += (
            Paragraph(phrases.with_label(Text("{label}:", label=label), value))
            for label, value in labelled(poll)
        )
        if poll.translations:
            languages = make_poll_button(poll, Text("In all languages"), "poll show")
            blocks.append(Expandable(languages, (in_each_language(poll, whole=True),)))
        blocks += edits.corrections(details.changes)
        if outcome and outcome.why:
            blocks += Heading(Text("Why")), outcome.why
        if not details.is_over:
            blocks += (*self.parts, *_voting(details, self.own, member=self.is_member, mails=self.mails))
        blocks += related.first
        if self.heard is not None:
            blocks += Heading(Text("What we asked, and what we heard")), self.heard
        count_blocks = [_turnout(details)] if details.roll else []
        if details.result is not None and not poll.parts:  # Each item has its own count.
            count_blocks = [*_votes(details, details.result, member=self.is_member)]
        discussion = (
            *related.blocks,
            *conflicts.summary(details),
            *([ButtonRow(related.buttons)] if related.buttons else []),
        )
        if details.is_over:
            blocks += self.parts
        blocks += (
            (*discussion, *count_blocks) if self.heard and details.is_over else (*count_blocks, *discussion)
        )
        if outcome is not None:
            text = Paragraph(minutes.paragraph(details, outcome))
            blocks.append(
                Expandable(
                    make_poll_button(poll, Text("Text for minutes"), "poll show", part="minutes"), (text,)
                )
            )
        return (*blocks, *self.reminders, *managed(Text("Manage this poll"), self.manage))


def managed(title: LazyText, buttons: Sequence[Button]) -> tuple[Block, ...]:
    """Render a page's section of management buttons, with the less common ones collapsed."""
    primary = tuple(button for path in _AT_HAND for button in buttons if button.path == path)
    others = tuple(button for button in buttons if button not in primary)
    if not primary:
        return (Heading(title), ButtonRow(others)) if others else ()
    collapsed = (
        (Expandable(Button(Text("More choices"), "poll show"), (ButtonRow(others),)),) if others else ()
    )
    return Heading(title), ButtonRow(primary), *collapsed


def _turnout(details: PollDetails) -> Block:
    """Render the turnout of each stakeholder group, which is never secret."""
    rows = tuple(
        (labels.stakeholder(size.stakeholder), _of(details.voted.get(size.stakeholder, 0), size.seats))
        for size in details.roll
        if size.stakeholder and size.seats
    )
    label = make_poll_button(details.poll, Text("Who has voted, by stakeholder group"), "poll show")
    return Expandable(label, (Table((Text("Stakeholder group"), Text("Voted")), rows),))


def _of(voted: int, seats: int) -> LazyText:
    return Text("{voted} of {seats}", voted=voted, seats=seats)


def _state(details: PollDetails, day: str) -> StatusLine:
    poll, outcome = details.poll, details.outcome
    if outcome is not None:
        return StatusLine(
            outcome.word,
            Text("{day}. {text}", day=day, text=outcome.text) if day else outcome.text,
            outcome.tone,
        )
    if poll.state == PollStatus.SCHEDULED:
        opens = Text("Voting opens {opens}.", opens=RelativeTime(poll.opens_at))
        return StatusLine(Text("Not open yet"), opens, Tone.OPEN)
    return StatusLine(Text("Open"), Text("Closes {closes}.", closes=RelativeTime(poll.closes_at)), Tone.OPEN)


def _facts(details: PollDetails, decision: str) -> Iterable[Row]:
    poll = details.poll
    if decision:
        yield Text("Decision"), Text("{decision}", decision=Code(decision))
    if details.roll:
        label = Text("Voted") if details.is_over else Text("Voted so far")
        yield label, _of(details.turnout, details.seats)
    rule, quorum = what_is_asked(details)
    yield Text("What decides"), labels.join_sentences(*rule, *quorum)
    yield Text("Asked by"), name_or_erased(details.opener)
    if poll.agreed_in:
        yield Text("Agreed in"), Text("{meeting}", meeting=Code(poll.agreed_in))
    if details.is_over:
        yield Text("Closed"), Text("{moment}", moment=ShortDateTime(poll.ended_at or poll.closes_at))


def _voting(details: PollDetails, own: OwnVote, *, member: bool, mails: bool) -> Iterable[Block]:
    poll = details.poll
    can_vote = (member or bool(poll.people)) and poll.state == PollStatus.OPEN and poll.place is not None
    if poll.options and (poll.method in ASKS or not can_vote):
        yield Heading(Text("Answers"))
        yield Paragraph(join_lines(*map(labels.option, poll.options)))
    if can_vote:
        yield Heading(Text("Your vote"), PageArea.VOTE)
        yield from your_vote(details, own)
        yield from vote_buttons(poll)
        yield Footnote(_SEEN[Visibility(poll.visibility)])
        yield Divider()
        return
    if member and poll.state == PollStatus.SCHEDULED:
        when = f"{poll.opens_at:%Y-%m-%d %H:%M} UTC"
        remind = blocks.make_button(
            Text("Remind me"), "reminder add", poll.group_id, text=poll.short, when=when
        )
        yield ButtonRow((remind,))
    elif voting_status := conflicts.own_place(own):
        yield Paragraph(voting_status)
    elif member and poll.state == PollStatus.OPEN and poll.people:
        yield Paragraph(NOT_ON_ROLL)
    elif member and poll.state == PollStatus.OPEN:
        yield Paragraph(Text("This poll opened before you joined, so you cannot vote on it."))
    elif poll.state == PollStatus.OPEN:
        link = Link(way_in(mails=mails), MessageRef(ChannelRef.for_page("in"), ""))
        yield Paragraph(
            Text("Members vote until {moment}. {link}", moment=ShortDateTime(poll.closes_at), link=link)
        )


# Vote counts


def _votes(details: PollDetails, result: PollResult, *, member: bool) -> Iterable[Block]:
    options, ballot_type = details.poll.options, result.method.traits.form
    if details.poll.people:
        yield from elections.render_count(options, details.rules, result)
    elif ballot_type in (BallotType.OPTION, BallotType.OPTIONS) and result.overall.counts:
        yield Heading(Text("Votes for each answer"))
        cast = (count for count in result.overall.counts if count != (ABSTAIN, 0))
        counts = sorted(cast, key=lambda count: -count[1])
        bars = tuple((labels.format_choice(options, choice), (number,)) for choice, number in counts)
        yield Breakdown((Text("votes", context="number"),), bars)
    yield from draws.notes(details)
    groups = [row for row in result.lines if row.stakeholder and row.seats]
    if groups:
        yield from _votes_by_stakeholder(details, result, groups, member=member)


def _votes_by_stakeholder(
    details: PollDetails, result: PollResult, groups: Sequence[ResultRow], *, member: bool
) -> Iterable[Block]:
    """Render how each stakeholder group voted.

    Only the turnout is shown if too few voted, or if a group's ballots cannot be added up by option.
    """
    small = [row for row in groups if row.withheld]
    labeled_rows = [(_named(row), row) for row in groups if not row.withheld and row.voted]
    is_additive = result.method is not VotingMethod.ROUGH and result.method.traits.form not in (
        BallotType.RANKING,
        BallotType.MARKS,
    )
    if not labeled_rows or not is_additive:
        yield _turnout(details)
        return
    if result.merged:
        labeled_rows.append((Text("{groups}", groups=join_and(*map(_named, small))), result.merged))
    yield Heading(Text("What each stakeholder group said"))
    if small:
        yield Paragraph(counted_together(row.stakeholder or "" for row in small))
    if silent := [row for row in groups if not row.voted]:
        yield Paragraph(
            Text(
                "Nobody voted in {groups}.",
                groups=join_and(*(StakeholderName(silent_row.stakeholder or "") for silent_row in silent)),
            )
        )
    unanimous: list[ResultRow] = []
    if not member and details.poll.visibility != Visibility.OPEN:
        # A unanimous group's numbers would tell the public how each member voted.
        unanimous = [row for _, row in labeled_rows if _is_of_one_mind(row)]
        labeled_rows = [(name, row) for name, row in labeled_rows if row not in unanimous]
    if labeled_rows:
        yield from _by_group(details.poll.options, result, labeled_rows)
    for row in unanimous:
        yield _of_one_mind(details.poll.options, row)


def _is_of_one_mind(line: ResultRow) -> bool:
    return (
        bool(line.stakeholder)
        and line.voted == line.seats
        and sum(1 for _, votes in line.counts if votes) == 1
    )


def _of_one_mind(options: Sequence[str], line: ResultRow) -> Paragraph:
    """Render a unanimous stakeholder group's choice without a number."""
    choice = next(choice for choice, votes in line.counts if votes)
    position = {YES: Text("in favour", context="vote"), NO: Text("against")}.get(
        choice, labels.format_choice(options, choice)
    )
    group = labels.stakeholder(capitalize_first(line.stakeholder or ""))
    return Paragraph(Text("{label} {said}", label=Bold(Text("{label}:", label=group)), said=position))


def _named(line: ResultRow) -> LazyText:
    return Text(
        "{group}: {voted} of {seats} voted",
        group=StakeholderName(line.stakeholder or ""),
        voted=line.voted,
        seats=line.seats,
    )


def _by_group(
    options: Sequence[str], result: PollResult, named: Sequence[tuple[LazyText, ResultRow]]
) -> Iterable[Block]:
    """Render bars for a method with fixed choices, or a table for a poll with its own options."""
    traits = result.method.traits
    choices = [choice for choice, _ in result.overall.counts or named[0][1].counts]
    if traits.form is BallotType.ANSWER:
        choices = labels.by_side(choices, result.method)
        legend = tuple(labels.counted_words(options, choice) for choice in choices)
        rows = tuple((name, tuple(map(row.count, choices))) for name, row in named)
        yield Breakdown(legend, rows, tuple(row.seats for _, row in named), labels.neutral(choices))
        return
    header = Text("Answer", context="poll"), *(name for name, _ in named)
    yield Table(
        header,
        tuple(
            (labels.format_choice(options, choice), *(Text("{n}", n=row.count(choice)) for _, row in named))
            for choice in choices
        ),
    )


# List entries


def entry(poll: Poll, outcome: PollOutcome | None = None, voted: int = 0, seats: int = 0) -> ListItem:
    """Build a poll's entry in a list on a web page.

    It shows the outcome if one is given, and an open poll's turnout if `eligible_count` is not 0.
    """
    closes = RelativeTime(poll.closes_at)
    if outcome is not None:
        status = outcome.line.line
    elif poll.state == PollStatus.SCHEDULED:
        status = Text("Opens {opens}.", opens=RelativeTime(poll.opens_at))
    elif poll.method == VotingMethod.NAMES:
        status = Text("Stand by {closes}.", closes=ShortDateTime(poll.closes_at))
    elif poll.asks_everybody:
        status = Text("Everybody can comment until {closes}.", closes=ShortDateTime(poll.closes_at))
        if poll.method == VotingMethod.SIGNATURES:
            status = Text("Everybody can sign until {closes}.", closes=ShortDateTime(poll.closes_at))
    elif seats:
        status = Text(
            "Closes {closes}. {voted} of {seats} have voted.", closes=closes, voted=voted, seats=seats
        )
    else:
        status = Text("Closes {closes}.", closes=closes)
    kind = _KINDS.get(VotingMethod(poll.method), Text("Question"))
    return ListItem(poll.short, verbatim(poll.question), status, poll.opens_at, poll.ended_at, kind=kind)


def invitation(poll: Poll) -> ListItem:
    """Build a list entry that invites the public to comment or sign."""
    label = Text("Read and sign") if poll.method == VotingMethod.SIGNATURES else Text("Read and comment")
    list_item, read_button = (
        entry(poll),
        replace(make_poll_button(poll, label, "poll show"), style=ButtonStyle.PRIMARY),
    )
    text = labels.join_sentences(list_item.text, Text("You need no account."))
    return replace(list_item, text=text, buttons=(replace(read_button, about=list_item.title),))
