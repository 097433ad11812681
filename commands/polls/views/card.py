"""A poll's card: the question, the vote buttons and a footer. The rules are shown in the details."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from datetime import datetime

from bot.blocks import (
    Block,
    Breakdown,
    Button,
    ButtonRow,
    Footnote,
    Heading,
    Paragraph,
    Select,
    StatusLine,
    Tone,
    make_select,
)
from bot.framework.buttons import make_inverse_buttons
from bot.i18n import (
    Bold,
    Code,
    LazyText,
    Plural,
    RelativeTime,
    ShortDateTime,
    ShortDay,
    StakeholderName,
    Text,
    join_and,
    verbatim,
)
from bot.i18n.input_words import compile_localized, matches_text
from bot.i18n.translated import combine_translations, in_all_languages
from bot.rendering import phrases
from bot.rendering.phrases import and_more, end_sentence, join_lines
from bot.rendering.role_labels import capitalize_first
from bot.rendering.truncation import truncate
from commands.polls.models import PollDetails
from commands.polls.rules.ballots import list_choices
from commands.polls.rules.methods import OBJECT, BallotType, VotingMethod
from commands.polls.rules.poll_rules import load_rules
from commands.polls.rules.results import ResultRow
from commands.polls.rules.time_slots import STAMP
from commands.polls.views import edits, elections, items, labels, result
from commands.polls.views.labels import make_poll_button
from storage.polls.polls import Poll, PollBase
from storage.polls.states import ChangeKind, PollStatus, Visibility

MOST_BUTTONS = 4
"""The most options that get a button each. More are shown in a select menu."""
LONGEST_BUTTON = 20
"""The longest option, in characters, that is shown on a button."""
MOST_LISTED = 5
"""The most options that are listed above the select menu, which has all of them."""
ONE_LINE = 80
"""The longest list of options, in characters, that is shown on one line."""
LONGEST_REASON = 100
"""The most characters of an objection, or of the response to it, that the card shows."""
NAMED = 2
"""The most stakeholder groups that are named. More are only counted."""

_DETAILS = Text("Details")
_MANIFOLD = r",\s|\s(?:{and}|&)\s"
"""A separator that makes one option look like several, as in "Paris, France"."""
SILENCE = Text("If you do not reply, you count as agreeing.")
ASKS = {
    VotingMethod.APPROVAL: (Text("You can choose more than one."), Text("Choose answers")),
    VotingMethod.RANKED: (Text("Put the answers in your order."), Text("Rank answers")),
    VotingMethod.SCORE: (Text("Give each answer 0 to 5 points."), Text("Give points")),
    VotingMethod.AVAILABILITY: (Text("Choose all times that suit you."), Text("Choose times")),
    VotingMethod.HUM: (Text("Hum for each answer. Nobody sees who hummed."), Text("Hum")),
}
"""For each method that needs a ballot form, the instruction and the label of the button that opens it."""
SEEN = {
    Visibility.OPEN: Text("Names are shown at once."),
    Visibility.AFTER: Text("Names are shown after it closes."),
    Visibility.SECRET: Text("Secret ballot: nobody in the group can see your vote."),
}


def card(details: PollDetails) -> tuple[Block, ...]:
    """Render the card of a scheduled, open or ended poll."""
    poll = details.poll
    heading = Heading(verbatim(poll.question))
    details_button = make_poll_button(poll, _DETAILS, "poll show")
    if details.outcome is not None:  # Free text is left to the details, except for a cancellation reason.
        outcome_blocks = (
            details.outcome.blocks if poll.state == PollStatus.WITHDRAWN else (details.outcome.line,)
        )
        breakdown = (
            by_stakeholder(details) if details.rules.group_threshold and _groups_disagree(details) else ()
        )
        return heading, *outcome_blocks, *breakdown, ButtonRow((details_button,)), _closed(details)
    if poll.state == PollStatus.SCHEDULED:
        opens = Text("Voting opens {opens}.", opens=RelativeTime(poll.opens_at))
        return heading, Paragraph(opens), ButtonRow((details_button,)), _grey_line(details)
    return (
        heading,
        *_lines(details),
        *_objections(details),
        *_listed(poll),
        *vote_buttons(poll, more=(details_button,)),
        _grey_line(details, _time(details), *_missing_groups(details)),
    )


def on_list(details: PollDetails, parts: Iterable[Poll]) -> tuple[Block, ...]:
    """Render a poll for a mailing list. Emails cannot be edited, so it has only facts that stay true."""
    poll = details.poll
    background = [Paragraph(verbatim(poll.text))] if poll.text else []
    if item_titles := [Text("{number} {title}", number=item.part, title=item.question) for item in parts]:
        background.append(Paragraph(phrases.join_lines(*item_titles)))
    lines: list[LazyText] = [Text("Closes {closes}.", closes=poll.closes_at)]
    if details.rules.assents:
        lines.append(SILENCE)
    if poll.method == VotingMethod.NAMES:
        lines.append(elections.THEN)
    details_row = ButtonRow((make_poll_button(poll, _DETAILS, "poll show"),))
    return (
        Heading(verbatim(poll.question)),
        *background,
        *map(Paragraph, lines),
        details_row,
        _grey_line(details),
    )


def subject_on_list(poll: Poll) -> LazyText:
    """Format the subject of the email that announces a poll on a mailing list."""
    if poll.method == VotingMethod.NAMES:
        return elections.notification(poll)
    return Text("Vote by {day}: {question}", day=ShortDay(poll.closes_at), question=poll.question)


def notification(poll: Poll) -> LazyText:
    """Format the push notification for a card: the question and its deadline."""
    until = RelativeTime(poll.closes_at)
    if load_rules(poll.rules).assents:
        return Text(
            "{question} If you do not reply, you count as agreeing. Until {closes}.",
            question=end_sentence(poll.question),
            closes=until,
        )
    return Text("{question} Vote by {closes}.", question=end_sentence(poll.question), closes=until)


def _lines(details: PollDetails) -> Iterable[Block]:
    """Render the notices that could affect how someone votes."""
    poll = details.poll
    sentences: list[LazyText] = [items.how_many(poll)] if poll.parts else []
    if poll.parts and details.raised.standing:
        sentences.append(items.objected(details.raised.parts))
    if details.rules.assents:
        sentences.append(Text("{silence}", silence=Bold(SILENCE)))
    elif poll.method == VotingMethod.HUM:
        sentences.append(ASKS[VotingMethod.HUM][0])
    elif details.rules.confirms:
        sentences.append(elections.APPROVE_EACH)
    elif _is_blocked_by_one(details) and not (poll.parts or details.raised.standing):
        sentences.append(Text("Passes if nobody objects."))
    sentences += elections.withdrawn(details.candidates)
    if sentences:
        yield Paragraph(labels.join_sentences(*sentences))
    if details.last_time is not None:
        yield Paragraph(Text("Last time: {answers}", answers=details.last_time.text))
    yield from edits.on_card(details.changes)
    if restart_times := [change.at for change in details.changes if change.kind == ChangeKind.RENEWED]:
        yield StatusLine(
            Text("Votes were lost on {day}.", day=ShortDay(restart_times[-1])), Text("Please vote again.")
        )


def _missing_groups(details: PollDetails) -> Iterator[LazyText]:
    """Name the stakeholder groups without a vote, if each group must agree and voting has begun."""
    if not (details.rules.group_threshold and details.turnout):
        return
    groups = [size.stakeholder for size in details.roll if size.stakeholder and size.seats]
    missing = [name for name in groups if not details.voted.get(name)]
    if len(missing) > NAMED:
        yield Text(
            "No votes yet from {missing} of {groups} groups.", missing=len(missing), groups=len(groups)
        )
    elif missing:
        yield Text("No votes yet from {groups}.", groups=join_and(*map(StakeholderName, missing)))


def _time(details: PollDetails) -> LazyText:
    closes, rules = RelativeTime(details.poll.closes_at), details.rules
    voted, eligible, open_objections = details.turnout, details.seats, details.raised.standing
    if open_objections and any(change.kind == ChangeKind.PUT_OFF for change in details.changes):
        return Text("Closes {closes}, later than planned: there is a new objection.", closes=closes)
    until = Text("Closes {closes}.", closes=closes)
    if rules.assents and voted >= details.needed:
        return until if open_objections else labels.join_sentences(until, Text("Nobody objects so far."))
    if rules.assents and not voted and details.needed == 1:
        return labels.join_sentences(until, Text("Nobody has agreed yet."))
    if voted >= details.needed:
        return labels.join_sentences(until, Text("{voted} of {seats} voted.", voted=voted, seats=eligible))
    return labels.join_sentences(
        until,
        Plural(
            "{voted} of {seats} voted, {n} needed.",
            "{voted} of {seats} voted, {n} needed.",
            n=details.needed,
            voted=voted,
            seats=eligible,
        ),
    )


def _objections(details: PollDetails) -> Iterable[Block]:
    latest, count = details.raised.latest, len(details.raised.standing)
    if latest is None or details.poll.parts:
        return
    reason, author = _short(latest.text), labels.author(latest)
    supporter_count = sum(supporter.objection_id == latest.id for supporter in details.raised.supporters)
    if count > 1:
        label: LazyText = Plural("{n} objection is open.", "{n} objections are open.", n=count)
        reason = Text("The latest, from {who}: {reason}", who=author, reason=reason)
    elif supporter_count:
        label = Plural(
            "{who} and {n} other object.", "{who} and {n} others object.", n=supporter_count, who=author
        )
    else:
        label = (
            Text("{who} still objects.", who=author) if latest.kept else Text("{who} objects.", who=author)
        )
    is_blocking = _is_blocked_by_one(details)
    yield StatusLine(Text("Blocked: {why}", why=label) if is_blocking else label, reason, Tone.CARE)
    if latest.answer and not latest.kept:  # A maintained objection has the last word.
        yield StatusLine(
            Text("{name} answers:", name=phrases.name_or_erased(latest.answerer)), _short(latest.answer)
        )


def _is_blocked_by_one(details: PollDetails) -> bool:
    """Return whether a single open objection prevents the poll from passing."""
    return OBJECT in details.rules.method.traits.stops and not details.rules.declared


def _short(reason: str) -> LazyText:
    return phrases.text_or_erased(" ".join(truncate(reason, LONGEST_REASON).split()))


def vote_buttons(poll: PollBase, *, more: tuple[Button, ...] = ()) -> tuple[Block, ...]:
    """Render a button for each choice, a select menu, or a button that opens the ballot form.

    `extra_buttons` are placed after these controls.
    """
    if poll.parts:
        return (ButtonRow((*items.buttons(poll), *more)),)
    method = VotingMethod(poll.method)
    if method in ASKS:
        return (ButtonRow((labels.vote_button(poll, ASKS[method][1]), *more)),)
    choices = list_choices(load_rules(poll.rules), poll.options)
    captions = [labels.format_button_label(poll.options, choice) for choice in choices]
    if method.traits.form is BallotType.ANSWER and len(choices) > MOST_BUTTONS:
        return (_menu(poll, Text("Choose your position"), choices), *_row(more))
    if method.has_options:
        choices = choices[: len(poll.options)]
        if not _fit_on_buttons(poll):
            return (_menu(poll, Text("Choose one answer"), choices), *_row(more))
    buttons = [
        make_poll_button(poll, label, "objection raise")
        if choice == OBJECT
        else labels.vote_button(poll, label, choice=choice)
        for choice, label in zip(choices, captions, strict=False)
    ]
    return (ButtonRow((*buttons, *more)),)


def _row(buttons: tuple[Button, ...]) -> tuple[Block, ...]:
    return (ButtonRow(buttons),) if buttons else ()


def _menu(poll: PollBase, label: LazyText, offered: Sequence[str]) -> Select:
    options = ((labels.format_button_label(poll.options, choice), choice) for choice in offered)
    return make_select(label, "poll vote", poll.group_id, "choice", options, poll=poll.key, read=poll.digest)


def _listed(poll: Poll) -> tuple[Block, ...]:
    """List the options, unless each has its own button."""
    method = VotingMethod(poll.method)
    if poll.parts or not method.has_options or (method is VotingMethod.CHOICE and _fit_on_buttons(poll)):
        return ()
    joined = combine_translations(", ".join, poll.options)
    is_short = all(len(translation) <= ONE_LINE for translation in in_all_languages(joined))
    if is_short and method is not VotingMethod.AVAILABILITY and not _reads_like_several(poll):
        return (Paragraph(verbatim(joined)),)
    lines = [labels.option(option) for option in poll.options[:MOST_LISTED]]
    if (remaining := len(poll.options) - MOST_LISTED) > 0:
        lines.append(and_more(remaining))
    return (Paragraph(join_lines(*lines)),)


def _reads_like_several(poll: Poll) -> bool:
    return any(map(compile_localized(_MANIFOLD).search, poll.options))


def _fit_on_buttons(poll: PollBase) -> bool:
    """Return whether the options are few and short, and none is labelled like the Details button."""
    return len(poll.options) <= MOST_BUTTONS and not any(
        len(label) > LONGEST_BUTTON or matches_text(label, _DETAILS.source)
        for option in poll.options
        for label in in_all_languages(option)
    )


def _grey_line(details: PollDetails, *first: LazyText) -> Footnote:
    """Render the `leading` sentences, any unusual settings, and the proposer's name."""
    poll = details.poll
    sentences = [*first, *_weight(details)]
    if poll.visibility != Visibility.AFTER:  # The default needs no notice: the vote confirmation mentions it.
        sentences.append(SEEN[Visibility(poll.visibility)])
    sentences.append(Text("Agreed in the meeting.") if poll.agreed_in else labels.asked_by(details.opener))
    if details.is_translated:
        sentences.append(Text("Translated from: “{question}”", question=str(poll.question)))
    return Footnote(
        labels.join_sentences(*sentences), poll.short, Tone.CARE if details.raised.standing else Tone.OPEN
    )


def _weight(details: PollDetails) -> tuple[LazyText, ...]:
    """Say what effect the result has, if that differs from the group's default."""
    poll = details.poll
    if poll.purpose == "request":
        return (Text("The result goes back by itself, as your answer."),)
    if poll.purpose and not (poll.options or poll.asks_everybody):
        return (Text("If it passes, it is done at once."),)
    if (
        poll.method in (VotingMethod.HUM, VotingMethod.AVAILABILITY, VotingMethod.NAMES)
        or poll.binding == details.usually_binds
        or poll.is_check_in
    ):
        return ()
    return (Text("Binding."),) if poll.binding else (Text("Advisory."),)


# Ended polls


def _groups_disagree(details: PollDetails) -> bool:
    """Return whether one stakeholder group met the threshold and another missed it.

    Otherwise a breakdown would add nothing to the card.
    """
    poll_result = details.result
    if poll_result is None or details.poll.state != PollStatus.CLOSED:
        return False
    rows = (row for row in (*poll_result.lines, poll_result.merged) if row and not row.withheld)
    return {True, False} <= {row.enough for row in rows}


def by_stakeholder(details: PollDetails) -> tuple[Block, ...]:
    """Render a bar chart of how each stakeholder group voted.

    In a secret ballot, small groups share one bar. The result is empty if no voter represents a stakeholder
    group, or if the method's ballots cannot be added up by group.
    """
    poll_result, options = details.result, details.poll.options
    if poll_result is None or poll_result.method is VotingMethod.ROUGH or details.poll.parts:
        return ()
    if poll_result.method.traits.form in (BallotType.MARKS, BallotType.RANKING):
        return ()
    voted_rows = [row for row in poll_result.lines if row.voted]
    if not any(row.stakeholder for row in voted_rows):
        return ()
    labeled_rows: list[tuple[LazyText, ResultRow]] = [
        (labels.stakeholder(capitalize_first(row.stakeholder or "")), row)
        for row in voted_rows
        if not row.withheld
    ]
    if poll_result.merged and labeled_rows:
        first, *others = (row.stakeholder or "" for row in voted_rows if row.withheld)
        small_groups = join_and(*map(labels.stakeholder, (capitalize_first(first), *others)))
        labeled_rows.append((Text("{groups}", groups=small_groups), poll_result.merged))
    if not labeled_rows:
        return ()
    choices = labels.by_side((choice for choice, _ in labeled_rows[0][1].counts), poll_result.method)
    legend = tuple(labels.counted_words(options, choice) for choice in choices)
    return (
        Breakdown(
            legend,
            tuple((name, tuple(map(row.count, choices))) for name, row in labeled_rows),
            tuple(row.seats for _, row in labeled_rows),
            labels.neutral(choices),
        ),
    )


def _closed(details: PollDetails) -> Footnote:
    """Render the turnout, or the date if there is no count or the outcome already gives the turnout."""
    poll, poll_result = details.poll, details.result
    if poll.state == PollStatus.WITHDRAWN or poll_result is None or result.tells_turnout(poll_result):
        return Footnote(Text("{day}.", day=ShortDay(poll.ended_at or poll.closes_at)), poll.short)
    return Footnote(Text("{voted} of {seats} voted.", voted=details.turnout, seats=details.seats), poll.short)


# Replies to the proposer


def posted(
    poll: Poll,
    seats: int,
    enough_from: datetime | None = None,
    reason: str = "",
    again: LazyText | None = None,
) -> tuple[Block, ...]:
    """Render the confirmation that tells the proposer what was saved.

    Args:
        poll: The new poll.
        eligible_count: The number of people who can vote.
        reduced_quorum_at: The earliest deadline with a lower quorum, if the poll closes before it. A button
            offers to extend the poll to that time.
        extension_reason: The reason for the audit log if the proposer accepts that extension.
        recurrence: How often the poll recurs, if it does.
    """
    edit = make_poll_button(poll, Text("Edit"), "poll amend", window="yes")
    if poll.state == PollStatus.SCHEDULED:
        schedule: LazyText = Text("Voting opens {opens}.", opens=RelativeTime(poll.opens_at))
    else:
        schedule = Plural(
            "{n} person can vote until {closes}.",
            "{n} people can vote until {closes}.",
            n=seats,
            closes=ShortDateTime(poll.closes_at),
        )
    sentences = [schedule]
    undo = make_inverse_buttons("poll withdraw", ("group", str(poll.group_id)), ("poll", poll.key))
    buttons = [*undo] if poll.purpose else [*undo, edit]
    if again is not None:
        sentences.append(Text("It comes again {rhythm}.", rhythm=again))
    if poll.is_check_in:
        sentences.append(
            Text("It decides nothing. For a proposal, add {binding}.", binding=Code("binding:yes"))
        )
    if poll.options:
        options = [labels.option(option) for option in poll.options]
        if _reads_like_several(poll):
            options = [Text("“{answer}”", answer=option_text) for option_text in options]
        sentences.insert(0, Text("Answers: {answers}.", answers=join_and(*options)))
    sentences += times_before_close(poll, poll.closes_at)
    if enough_from is not None:
        rules, day = load_rules(poll.rules), ShortDay(enough_from)
        full_quorum = Text("{n} must vote, because it is short.", n=rules.turnout)
        reduced_quorum = Text("From {day} on, {n} are enough.", n=rules.few, day=day)
        if rules.few == 1:
            reduced_quorum = Text("From {day} on, one besides you is enough.", day=day)
        sentences += labels.join_sentences(sentences.pop(), full_quorum), reduced_quorum
        until = f"{enough_from:%Y-%m-%dT%H:%MZ}"
        buttons.append(make_poll_button(poll, Text("More days"), "poll extend", until=until, reason=reason))
    status_line = StatusLine(Text("Posted:"), verbatim(poll.question))
    return status_line, Paragraph(join_lines(*sentences)), ButtonRow(tuple(buttons))


def times_before_close(poll: Poll, closes_at: datetime) -> tuple[LazyText, ...]:
    """Return a warning if an availability poll would close after its first proposed time."""
    if poll.method != VotingMethod.AVAILABILITY or poll.options[0] >= f"{closes_at:{STAMP}}":
        return ()
    return (Text("Some of these times come before the poll closes."),)
