"""The page of a poll on the web: all that there is to know of it, also for somebody who comes years later."""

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
from storage.polls.states import PollStatus as Stage
from storage.polls.states import Visibility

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
"""What people who asked need most. Their other commands fold."""


@frozen(kw_only=True)
class PollPage:
    details: PollDetails
    own: OwnVote
    within: RelatedDetails
    is_member: bool
    mails: bool
    """Members can ask for a link by e-mail."""
    facts: Sequence[Row]
    """What the page of its decision tells first."""
    day: str
    """On which it ended, as people cite it."""
    parts: Sequence[Block]
    heard: ListItem | None
    """The call in which everybody commented on it before."""
    reminders: Sequence[Block]
    """What became of them, for coordinators."""
    manage: Sequence[Button]

    def blocks(self) -> tuple[Block, ...]:
        """All that is asked comes before the vote. Once it is over, what follows comes before the numbers."""
        details, poll, outcome, within = self.details, self.details.poll, self.details.outcome, self.within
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
        blocks += within.first
        if self.heard is not None:
            blocks += Heading(Text("What we asked, and what we heard")), self.heard
        numbers = [_turnout(details)] if details.roll else []
        if details.result is not None and not poll.parts:  # Each part has its own.
            numbers = [*_votes(details, details.result, member=self.is_member)]
        said = (
            *within.blocks,
            *conflicts.summary(details),
            *([ButtonRow(within.buttons)] if within.buttons else []),
        )
        if details.is_over:
            blocks += self.parts
        blocks += (*said, *numbers) if self.heard and details.is_over else (*numbers, *said)
        if outcome is not None:
            text = Paragraph(minutes.paragraph(details, outcome))
            blocks.append(
                Expandable(
                    make_poll_button(poll, Text("Text for minutes"), "poll show", part="minutes"), (text,)
                )
            )
        return (*blocks, *self.reminders, *managed(Text("Manage this poll"), self.manage))


def managed(title: LazyText, buttons: Sequence[Button]) -> tuple[Block, ...]:
    """For people who look after a poll, on its page."""
    at_hand = tuple(each for path in _AT_HAND for each in buttons if each.path == path)
    others = tuple(each for each in buttons if each not in at_hand)
    if not at_hand:
        return (Heading(title), ButtonRow(others)) if others else ()
    more = (Expandable(Button(Text("More choices"), "poll show"), (ButtonRow(others),)),) if others else ()
    return Heading(title), ButtonRow(at_hand), *more


def _turnout(details: PollDetails) -> Block:
    """How many of each stakeholder group voted is always shown."""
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
    if poll.state == Stage.SCHEDULED:
        opens = Text("Voting opens {opens}.", opens=RelativeTime(poll.opens_at))
        return StatusLine(Text("Not open yet"), opens, Tone.OPEN)
    return StatusLine(Text("Open"), Text("Closes {closes}.", closes=RelativeTime(poll.closes_at)), Tone.OPEN)


def _facts(details: PollDetails, decision: str) -> Iterable[Row]:
    poll = details.poll
    if decision:
        yield Text("Decision"), Text("{decision}", decision=Code(decision))
    if details.roll:
        voted = Text("Voted") if details.is_over else Text("Voted so far")
        yield voted, _of(details.turnout, details.seats)
    decides, how_many = what_is_asked(details)
    yield Text("What decides"), labels.join_sentences(*decides, *how_many)
    yield Text("Asked by"), name_or_erased(details.opener)
    if poll.agreed_in:
        yield Text("Agreed in"), Text("{meeting}", meeting=Code(poll.agreed_in))
    if details.is_over:
        yield Text("Closed"), Text("{moment}", moment=ShortDateTime(poll.ended_at or poll.closes_at))


def _voting(details: PollDetails, own: OwnVote, *, member: bool, mails: bool) -> Iterable[Block]:
    poll = details.poll
    votes = (member or bool(poll.people)) and poll.state == Stage.OPEN and poll.place is not None
    if poll.options and (poll.method in ASKS or not votes):
        yield Heading(Text("Answers"))
        yield Paragraph(join_lines(*map(labels.option, poll.options)))
    if votes:
        yield Heading(Text("Your vote"), PageArea.VOTE)
        yield from your_vote(details, own)
        yield from vote_buttons(poll)
        yield Footnote(_SEEN[Visibility(poll.visibility)])
        yield Divider()
        return
    if member and poll.state == Stage.SCHEDULED:
        when = f"{poll.opens_at:%Y-%m-%d %H:%M} UTC"
        remind = blocks.make_button(
            Text("Remind me"), "reminder add", poll.group_id, text=poll.short, when=when
        )
        yield ButtonRow((remind,))
    elif place := conflicts.own_place(own):
        yield Paragraph(place)
    elif member and poll.state == Stage.OPEN and poll.people:
        yield Paragraph(NOT_ON_ROLL)
    elif member and poll.state == Stage.OPEN:
        yield Paragraph(Text("This poll opened before you joined, so you cannot vote on it."))
    elif poll.state == Stage.OPEN:
        link = Link(way_in(mails=mails), MessageRef(ChannelRef.for_page("in"), ""))
        yield Paragraph(
            Text("Members vote until {moment}. {link}", moment=ShortDateTime(poll.closes_at), link=link)
        )


# Numbers


def _votes(details: PollDetails, result: PollResult, *, member: bool) -> Iterable[Block]:
    options, form = details.poll.options, result.method.traits.form
    if details.poll.people:
        yield from elections.render_count(options, details.rules, result)
    elif form in (BallotType.OPTION, BallotType.OPTIONS) and result.overall.counts:
        yield Heading(Text("Votes for each answer"))
        cast = (count for count in result.overall.counts if count != (ABSTAIN, 0))
        counts = sorted(cast, key=lambda count: -count[1])
        rows = tuple((labels.format_choice(options, pick), (number,)) for pick, number in counts)
        yield Breakdown((Text("votes", context="number"),), rows)
    yield from draws.notes(details)
    groups = [line for line in result.lines if line.stakeholder and line.seats]
    if groups:
        yield from _votes_by_stakeholder(details, result, groups, member=member)


def _votes_by_stakeholder(
    details: PollDetails, result: PollResult, groups: Sequence[ResultRow], *, member: bool
) -> Iterable[Block]:
    """How each stakeholder group voted. There is only the total where very few voted, and where the votes of a group
    cannot be added up for each answer."""
    small = [line for line in groups if line.withheld]
    named = [(_named(line), line) for line in groups if not line.withheld and line.voted]
    added_up = result.method is not VotingMethod.ROUGH and result.method.traits.form not in (
        BallotType.RANKING,
        BallotType.MARKS,
    )
    if not named or not added_up:
        yield _turnout(details)
        return
    if result.merged:
        named.append((Text("{groups}", groups=join_and(*map(_named, small))), result.merged))
    yield Heading(Text("What each stakeholder group said"))
    if small:
        yield Paragraph(counted_together(line.stakeholder or "" for line in small))
    if silent := [line for line in groups if not line.voted]:
        yield Paragraph(
            Text(
                "Nobody voted in {groups}.",
                groups=join_and(*(StakeholderName(each.stakeholder or "") for each in silent)),
            )
        )
    agreed: list[ResultRow] = []
    if not member and details.poll.visibility != Visibility.OPEN:
        # The numbers would tell the public how each of them voted.
        agreed = [line for _, line in named if _is_of_one_mind(line)]
        named = [(name, line) for name, line in named if line not in agreed]
    if named:
        yield from _by_group(details.poll.options, result, named)
    for line in agreed:
        yield _of_one_mind(details.poll.options, line)


def _is_of_one_mind(line: ResultRow) -> bool:
    return (
        bool(line.stakeholder)
        and line.voted == line.seats
        and sum(1 for _, votes in line.counts if votes) == 1
    )


def _of_one_mind(options: Sequence[str], line: ResultRow) -> Paragraph:
    """What such a stakeholder group said, without a number."""
    pick = next(pick for pick, votes in line.counts if votes)
    said = {YES: Text("in favour", context="vote"), NO: Text("against")}.get(
        pick, labels.format_choice(options, pick)
    )
    group = labels.stakeholder(capitalize_first(line.stakeholder or ""))
    return Paragraph(Text("{label} {said}", label=Bold(Text("{label}:", label=group)), said=said))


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
    """Bars where the answers are the method's own; where the poll brings its answers, a table of them."""
    traits = result.method.traits
    picks = [pick for pick, _ in result.overall.counts or named[0][1].counts]
    if traits.form is BallotType.ANSWER:
        picks = labels.by_side(picks, result.method)
        parts = tuple(labels.counted_words(options, pick) for pick in picks)
        rows = tuple((name, tuple(map(line.count, picks))) for name, line in named)
        yield Breakdown(parts, rows, tuple(line.seats for _, line in named), labels.neutral(picks))
        return
    head = Text("Answer", context="poll"), *(name for name, _ in named)
    yield Table(
        head,
        tuple(
            (labels.format_choice(options, pick), *(Text("{n}", n=line.count(pick)) for _, line in named))
            for pick in picks
        ),
    )


# Among others


def entry(poll: Poll, outcome: PollOutcome | None = None, voted: int = 0, seats: int = 0) -> ListItem:
    """`outcome`: once it is over. `voted` of `seats`, where that is told while it is open."""
    closes = RelativeTime(poll.closes_at)
    if outcome is not None:
        status = outcome.line.line
    elif poll.state == Stage.SCHEDULED:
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
    """For the public, of what is open to everybody."""
    label = Text("Read and sign") if poll.method == VotingMethod.SIGNATURES else Text("Read and comment")
    listed, read = entry(poll), replace(make_poll_button(poll, label, "poll show"), style=ButtonStyle.PRIMARY)
    text = labels.join_sentences(listed.text, Text("You need no account."))
    return replace(listed, text=text, buttons=(replace(read, about=listed.title),))
