"""A poll's details for one viewer: their vote, the background, the rule, the turnout and buttons."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

from bot.addresses import MessageRef
from bot.blocks import Block, Breakdown, Button, ButtonRow, FieldList, Footnote, Heading, Paragraph, link
from bot.framework.buttons import make_command_menu
from bot.framework.feature import RelatedDetails
from bot.framework.signature import get_signature
from bot.i18n import Bold, LazyText, Plural, RelativeTime, StakeholderName, Text, verbatim
from bot.rendering.phrases import join_lines
from bot.rendering.role_labels import capitalize_first
from commands.polls import commands
from commands.polls.models import OwnVote, PollDetails
from commands.polls.rules.methods import ABSTAIN, OBJECT, YES, BallotType, VotingMethod
from commands.polls.rules.poll_rules import PollRules, roll_total
from commands.polls.rules.results import PollResult
from commands.polls.rules.secrecy import FEW
from commands.polls.views import conflicts, draws, edits, elections, labels
from commands.polls.views.card import SEEN, by_stakeholder
from commands.polls.views.confirmations import add_reason, take_back, vote_in_words
from commands.polls.views.decision_rule import abstaining, counted_as_one, participation, what_decides
from commands.polls.views.labels import make_poll_button
from commands.polls.views.translations import in_each_language
from storage.polls.ballots import NamedVote
from storage.polls.polls import Poll, PollBase
from storage.polls.states import PollStatus, Visibility
from storage.polls.text_versions import Asked

MOST_GROUPS = 7
"""The most lines of turnout by stakeholder group. Any further groups share the last line."""
CHECK_IN = Text("This is a check-in. It decides nothing.")


def shown(
    details: PollDetails,
    own: OwnVote,
    within: RelatedDetails,
    *,
    reasons: Sequence[NamedVote] = (),
    offered: Iterable[Button] = (),
    manage: Sequence[Button] = (),
    card: MessageRef | None = None,
    again: PollBase | None = None,
    parts: Sequence[Block] = (),
    reminders: Sequence[Block] = (),
) -> tuple[Block, ...]:
    """Render the details of a poll for one viewer.

    Args:
        details: The poll and its current state.
        caller_vote: The viewer's own vote.
        related: The blocks and buttons that other features add.
        reasons: The votes whose reasons are quoted once the poll has ended.
        viewer_buttons: The commands that this viewer may use.
        manage_buttons: The commands that the viewer may use as a manager.
        card: The message under which the poll is discussed.
        next_round: The next poll of a recurring series.
        item_blocks: The items of a multipart poll, or the buttons of one item.
        reminders: The delivery status of reminders, for coordinators.
    """
    blocks: list[Block] = [Heading(verbatim(details.poll.question))]
    if details.outcome is not None:
        blocks += *details.outcome.blocks, *parts, *_over(details, own, within, reasons)
    else:
        blocks += *parts, *_open(details, own, within)
    if again is not None:
        blocks.append(
            Paragraph(Text("This question comes again {opens}.", opens=RelativeTime(again.opens_at)))
        )
    blocks += _small_print(details), *reminders
    discuss = (link(Text("Discuss"), card),) if card else ()
    buttons = (*offered, *discuss, *within.buttons)
    if buttons:
        blocks.append(ButtonRow(buttons))
    if menu_buttons := (*manage, *within.manage):
        blocks.append(make_command_menu(Text("Manage this poll"), menu_buttons))
    return tuple(blocks)


def _titled(title: LazyText, *texts: LazyText) -> Paragraph:
    return Paragraph(join_lines(Text("{title}", title=Bold(title)), *texts))


# Open polls


def _open(details: PollDetails, own: OwnVote, within: RelatedDetails) -> Iterable[Block]:
    poll = details.poll
    yield from your_vote(details, own)
    yield from background(poll)
    yield from edits.corrections(details.changes)
    yield from within.blocks
    rule = labels.join_sentences(*how_it_passes(details))
    yield Paragraph(CHECK_IN) if poll.is_check_in else _titled(Text("How it passes"), rule)
    if poll.state == PollStatus.SCHEDULED:
        yield Paragraph(Text("Voting opens {opens}.", opens=RelativeTime(poll.opens_at)))
        return
    turnout_title = Text("Votes so far: {voted} of {seats}", voted=details.turnout, seats=details.seats)
    yield _titled(turnout_title, *_turnout(details))
    if details.result is not None:  # With open visibility, the interim count is shown too.
        yield from _counted(details)
    yield from conflicts.summary(details)


def background(poll: Poll) -> Iterable[Block]:
    """Render a poll's background text, its other descriptive fields and its translations."""
    if poll.text:
        yield Paragraph(verbatim(poll.text))
    if rows := labelled(poll):
        yield FieldList(rows)
    if poll.translations:
        yield in_each_language(poll)


def labelled(poll: Poll) -> tuple[tuple[LazyText, LazyText], ...]:
    """List a poll's filled-in descriptive fields, other than the background text, with their form labels."""
    field_labels = {param.attribute: param.kind.label for param in get_signature(commands.Asked).params}
    values = (
        (field_labels[name], value) for name, value in Asked.of(poll).items() if value and name != "text"
    )
    return tuple((label, verbatim(value)) for label, value in values if label)


def your_vote(details: PollDetails, own: OwnVote) -> Iterable[Block]:
    """Render the caller's voting status and, where it may be shown, their vote."""
    poll = details.poll
    if voting_status := conflicts.own_place(own):
        yield Paragraph(voting_status)
    if poll.place is None or poll.state == PollStatus.SCHEDULED:
        return
    is_objector = poll.place.number in details.raised.holders
    if is_objector and (own.choice in (None, OBJECT) or poll.unconfirmed):
        return  # The objection is shown further down, with its own buttons.
    if own.choice is None:
        yield Paragraph(Text("You have not voted yet."))
    elif poll.unconfirmed:
        yield Paragraph(
            join_lines(Text("The question changed after you voted. Please vote again."), *own.changed)
        )
    elif not poll.voted:
        yield Paragraph(Text("Some parts wait for your vote."))
    elif poll.place.voted_secretly and not own.choice:
        yield Paragraph(Text("Your secret vote is counted."))
    elif not own.choice:
        text = Text(
            "A vote is counted for you. It is shown only after the poll closes,"
            " because a coordinator set up your access. You can vote again to replace it."
        )
        yield Paragraph(text)
    elif own.choice != OBJECT:
        vote, reason = Bold(vote_in_words(poll, own.choice)), poll.place.reason
        with_reason = Text("You voted {choice}: “{reason}”", choice=vote, reason=reason)
        yield Paragraph(with_reason if reason else Text("You voted {choice}.", choice=vote))


def _turnout(details: PollDetails) -> list[LazyText]:
    groups = [size for size in details.roll if size.stakeholder and size.seats]
    listed_groups = groups if len(groups) <= MOST_GROUPS else groups[: MOST_GROUPS - 1]
    voted = [details.voted.get(size.stakeholder, 0) for size in groups]
    rows: list[LazyText] = [
        Text(
            "{group} {voted} of {seats}",
            group=StakeholderName(capitalize_first(size.stakeholder)),
            voted=number,
            seats=size.seats,
        )
        for size, number in zip(listed_groups, voted, strict=False)
    ]
    if rest := groups[len(listed_groups) :]:
        numbers = {"n": len(rest), "voted": sum(voted[len(listed_groups) :]), "seats": roll_total(rest).seats}
        rows.append(Text("{n} more groups: {voted} of {seats}", **numbers))
    return rows


def how_it_passes(details: PollDetails) -> list[LazyText]:
    """Describe a poll's decision rule, quorum and treatment of abstentions, with the numbers for its roll."""
    rules = details.rules
    rule, quorum = what_is_asked(details)
    return [*rule, *counted_as_one(rules, details.roll), *quorum, *abstaining(rules)]


def what_is_asked(details: PollDetails) -> tuple[list[LazyText], list[LazyText]]:
    """Return the sentences on the decision rule and those on the quorum. The quorum matches the card's."""
    if details.poll.is_check_in:
        return [CHECK_IN], []
    rules, result = details.rules, details.result
    effective_quorum = result.overall.turnout if details.is_over and result else details.needed
    rule: list[LazyText] = [Text("The averages count.")] if details.poll.is_graded else what_decides(rules)
    if (
        details.poll.agreed_in
        and not details.is_over
        and (rules.declared or rules.method is VotingMethod.ROUGH)
    ):
        rule = [*rule, Text("If nobody objects, it may be declared by itself.")]
    return rule, participation(rules, details.roll, effective_quorum)


# Ended polls


def _over(
    details: PollDetails, own: OwnVote, within: RelatedDetails, reasons: Sequence[NamedVote]
) -> Iterable[Block]:
    poll = details.poll
    if voting_status := conflicts.own_place(own):
        yield Paragraph(voting_status)
    yield from background(poll)
    yield from edits.corrections(details.changes)
    if details.result is not None:
        yield from _counted(details)
        # In a multipart poll, each item shows its own requirements.
        if not (poll.parts or poll.is_check_in) and (
            requirements := [*what_was_needed(details.rules, details.result)]
        ):
            yield _titled(Text("What was needed"), labels.join_sentences(*requirements))
        if poll.visibility == Visibility.SECRET and (turnout := _turnout(details)):
            yield _titled(Text("Who voted"), *turnout)
        yield from draws.notes(details)
    if reasons:
        quotes = (
            Text(
                "{name}, {choice}: {reason}",
                name=vote.name,
                choice=labels.format_choice(poll.options, vote.choice),
                reason=vote.reason,
            )
            for vote in reasons
        )
        yield _titled(Text("Reasons"), *quotes)
    yield from within.blocks
    yield from conflicts.summary(details)


def what_was_needed(rules: PollRules, counted: PollResult) -> Iterator[LazyText]:
    """Yield a sentence for each quorum and threshold, with the actual and the required number."""
    overall, threshold = counted.overall, rules.threshold
    if needed := max(overall.quorum, overall.turnout):
        yield Plural(
            "{voted} voted, {n} was needed.", "{voted} voted, {n} were needed.", n=needed, voted=overall.voted
        )
    groups = [row for row in counted.lines if row.stakeholder and (row.available or row.voted)]
    if needed := min(rules.groups, len(groups)):
        yield Plural(
            "{voted} groups voted, {n} was needed.",
            "{voted} groups voted, {n} were needed.",
            n=needed,
            voted=sum(row.voted > 0 for row in groups),
        )
    if threshold and rules.method is VotingMethod.VOTE and not overall.withheld:
        needed = max(rules.least, threshold.needed(overall.base(threshold.of)))
        yield Text("Yes: {yes}. Needed: {n}.", yes=overall.count(YES), n=needed)
    if thresholds_met := [row.enough for row in groups if row.enough is not None]:
        yield Plural(
            "{yes} of {n} group agreed, and it had to.",
            "{yes} of {n} groups agreed, and all had to.",
            n=len(thresholds_met),
            yes=sum(thresholds_met),
        )


def _counted(details: PollDetails) -> Iterable[Block]:
    """Render the votes by stakeholder group, or the total of each option."""
    result, options = details.result, details.poll.options
    assert result is not None, "votes that may be shown"
    if result.method.traits.form is BallotType.MARKS:
        yield from _marked(options, result)
        return
    if details.poll.people:
        yield from elections.render_count(options, details.rules, result, elections.MAX_PAIRS_IN_CHAT)
    if breakdown := by_stakeholder(details):
        yield _titled(Text("By stakeholder group"))
        yield from breakdown


_LOUD = {1: Text("quiet"), 2: Text("medium"), 3: Text("loud")}


def _marked(options: Sequence[str], counted: PollResult) -> Iterable[Block]:
    """Render the availability for each time, the volume of each hum, or the points of each option."""
    counts = [(choice, n) for choice, n in counted.overall.counts if choice != ABSTAIN]
    if counted.slots:
        yield _titled(Text("Who can come"))
        rows = [
            (labels.format_choice(options, slot.option), (slot.yes, slot.maybe, slot.unsocial))
            for slot in counted.slots
        ]
        yield Breakdown((Text("can come", context="number"), Text("perhaps"), Text("at night")), tuple(rows))
    elif counted.method is VotingMethod.HUM and counts:
        yield _titled(Text("The hum"))
        yield FieldList(
            tuple((labels.format_choice(options, choice), _LOUD[volume]) for choice, volume in counts)
        )
    elif counted.method is VotingMethod.HUM:
        yield Paragraph(Text("A hum is shown from {n} votes on, else it could tell who hummed.", n=FEW))
    elif counted.method is VotingMethod.SCORE and counts:
        yield _titled(Text("Points"))
        yield Breakdown(
            (Text("points"),), tuple((labels.format_choice(options, choice), (n,)) for choice, n in counts)
        )


# Footer and buttons


def _small_print(details: PollDetails) -> Footnote:
    poll, sentences = details.poll, list[LazyText]()
    if poll.state == PollStatus.WITHDRAWN:
        sentences.append(Text("Cancelled {at}.", at=poll.ended_at or poll.closes_at))
    elif details.is_over:
        if details.result is not None:
            sentences.append(Text("{voted} of {seats} voted.", voted=details.turnout, seats=details.seats))
        sentences.append(Text("Closed {closed}.", closed=poll.ended_at or poll.closes_at))
    else:
        sentences.append(Text("Opened by {name}.", name=details.opener))
        sentences += Text("Closes {closes}.", closes=poll.closes_at), SEEN[Visibility(poll.visibility)]
    if details.charter:
        sentences.append(Text("Rules: version {n}.", n=details.charter))
    if not details.is_over and poll.people:
        sentences.append(Text("The roll was fixed up to 14 days before voting began."))
    elif not details.is_over and not details.is_forming:
        sentences.append(Text("Only people who were members at the start can vote."))
    return Footnote(labels.join_sentences(*sentences))


def buttons(details: PollDetails, *, named: bool, keeps_interests: bool, is_member: bool) -> Iterable[Button]:
    """Yield the buttons for what a viewer can do with a poll, apart from voting and managing it."""
    poll, roll_entry = details.poll, details.poll.place
    is_open, is_closed = poll.state == PollStatus.OPEN, poll.state == PollStatus.CLOSED
    if is_open and roll_entry is not None and (poll.voted or roll_entry.choice is not None):
        if poll.visibility != Visibility.SECRET and poll.voted and not roll_entry.reason:
            yield add_reason(poll)
        yield take_back(poll)
    if is_closed and is_member:
        yield make_poll_button(poll, Text("Add action"), "action add")
    if is_closed and not poll.is_check_in:
        yield make_poll_button(poll, Text("Text for minutes"), "poll show", part="minutes")
    if is_member and is_open:
        yield make_poll_button(poll, Text("See voters"), "poll show", part="voters")
    if is_member and named:
        yield make_poll_button(poll, Text("See votes"), "poll show", part="votes")
    if is_member and is_closed and _has_file(details, named=named):
        yield make_poll_button(poll, Text("Votes as a file"), "poll show", part="file")
    if (keeps_interests or poll.is_graded) and is_open and roll_entry is not None:
        yield make_poll_button(poll, Text("Declare interest"), "member declare")


def _has_file(details: PollDetails, *, named: bool) -> bool:
    """Return whether the ballots can be exported for an independent recount."""
    if details.result is None or details.rules.cap or not details.result.overall.voted:
        return False
    is_exportable = (
        details.rules.method in (VotingMethod.RANKED, VotingMethod.SCORE) and not details.poll.parts
    )
    return is_exportable and (named or bool(details.result.published))
