"""The card of a poll in its channels: the question, the buttons, and one grey line. Rules stand in Details."""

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
from commands.polls.views import edits, elections, items, result
from commands.polls.views import labels as words
from commands.polls.views.labels import make_poll_button
from storage.polls.polls import Poll, PollBase
from storage.polls.states import ChangeKind, Visibility
from storage.polls.states import PollStatus as Stage

MOST_BUTTONS = 4
"""Answers that have a button each; more are a menu."""
LONGEST_BUTTON = 20
"""Characters of an answer on a button."""
MOST_LISTED = 5
"""Answers that are listed above a menu, which has them all."""
ONE_LINE = 80
"""Answers stand in one line if they have at most so many characters together."""
LONGEST_REASON = 100
"""Characters of an objection, or of its answer, on the card."""
NAMED = 2
"""Stakeholder groups that are named; more are counted."""

_DETAILS = Text("Details")
_MANIFOLD = r",\s|\s(?:{and}|&)\s"
"""In an answer that reads like several: `Paris, France`."""
SILENCE = Text("If you do not reply, you count as agreeing.")
ASKS = {
    VotingMethod.APPROVAL: (Text("You can choose more than one."), Text("Choose answers")),
    VotingMethod.RANKED: (Text("Put the answers in your order."), Text("Rank answers")),
    VotingMethod.SCORE: (Text("Give each answer 0 to 5 points."), Text("Give points")),
    VotingMethod.AVAILABILITY: (Text("Choose all times that suit you."), Text("Choose times")),
    VotingMethod.HUM: (Text("Hum for each answer. Nobody sees who hummed."), Text("Hum")),
}
"""What to do, and the button that opens the window for it."""
SEEN = {
    Visibility.OPEN: Text("Names are shown at once."),
    Visibility.AFTER: Text("Names are shown after it closes."),
    Visibility.SECRET: Text("Secret ballot: nobody in the group can see your vote."),
}


def card(details: PollDetails) -> tuple[Block, ...]:
    poll = details.poll
    heading = Heading(verbatim(poll.question))
    show = make_poll_button(poll, _DETAILS, "poll show")
    if details.outcome is not None:  # What people wrote stands behind Details, but for why it was cancelled.
        said = details.outcome.blocks if poll.state == Stage.WITHDRAWN else (details.outcome.line,)
        bars = by_stakeholder(details) if details.rules.group_threshold and _groups_disagree(details) else ()
        return heading, *said, *bars, ButtonRow((show,)), _closed(details)
    if poll.state == Stage.SCHEDULED:
        opens = Text("Voting opens {opens}.", opens=RelativeTime(poll.opens_at))
        return heading, Paragraph(opens), ButtonRow((show,)), _grey_line(details)
    return (
        heading,
        *_lines(details),
        *_objections(details),
        *_listed(poll),
        *vote_buttons(poll, more=(show,)),
        _grey_line(details, _time(details), *_missing_groups(details)),
    )


def on_list(details: PollDetails, parts: Iterable[Poll]) -> tuple[Block, ...]:
    """A question on a mailing list, where nothing is edited: only what stays true."""
    poll = details.poll
    told = [Paragraph(verbatim(poll.text))] if poll.text else []
    if names := [Text("{number} {title}", number=part.part, title=part.question) for part in parts]:
        told.append(Paragraph(phrases.join_lines(*names)))
    lines: list[LazyText] = [Text("Closes {closes}.", closes=poll.closes_at)]
    if details.rules.assents:
        lines.append(SILENCE)
    if poll.method == VotingMethod.NAMES:
        lines.append(elections.THEN)
    show = ButtonRow((make_poll_button(poll, _DETAILS, "poll show"),))
    return Heading(verbatim(poll.question)), *told, *map(Paragraph, lines), show, _grey_line(details)


def subject_on_list(poll: Poll) -> LazyText:
    if poll.method == VotingMethod.NAMES:
        return elections.notification(poll)
    return Text("Vote by {day}: {question}", day=ShortDay(poll.closes_at), question=poll.question)


def notification(poll: Poll) -> LazyText:
    """The line for phones."""
    until = RelativeTime(poll.closes_at)
    if load_rules(poll.rules).assents:
        return Text(
            "{question} If you do not reply, you count as agreeing. Until {closes}.",
            question=end_sentence(poll.question),
            closes=until,
        )
    return Text("{question} Vote by {closes}.", question=end_sentence(poll.question), closes=until)


def _lines(details: PollDetails) -> Iterable[Block]:
    """Only what changes your answer."""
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
        yield Paragraph(words.join_sentences(*sentences))
    if details.last_time is not None:
        yield Paragraph(Text("Last time: {answers}", answers=details.last_time.text))
    yield from edits.on_card(details.changes)
    if lost := [change.at for change in details.changes if change.kind == ChangeKind.RENEWED]:
        yield StatusLine(
            Text("Votes were lost on {day}.", day=ShortDay(lost[-1])), Text("Please vote again.")
        )


def _missing_groups(details: PollDetails) -> Iterator[LazyText]:
    """Where each stakeholder group has a say: those that have not voted, once somebody has."""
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
    voted, seats, objects = details.turnout, details.seats, details.raised.standing
    if objects and any(change.kind == ChangeKind.PUT_OFF for change in details.changes):
        return Text("Closes {closes}, later than planned: there is a new objection.", closes=closes)
    until = Text("Closes {closes}.", closes=closes)
    if rules.assents and voted >= details.needed:
        return until if objects else words.join_sentences(until, Text("Nobody objects so far."))
    if rules.assents and not voted and details.needed == 1:
        return words.join_sentences(until, Text("Nobody has agreed yet."))
    if voted >= details.needed:
        return words.join_sentences(until, Text("{voted} of {seats} voted.", voted=voted, seats=seats))
    return words.join_sentences(
        until,
        Plural(
            "{voted} of {seats} voted, {n} needed.",
            "{voted} of {seats} voted, {n} needed.",
            n=details.needed,
            voted=voted,
            seats=seats,
        ),
    )


def _objections(details: PollDetails) -> Iterable[Block]:
    latest, count = details.raised.latest, len(details.raised.standing)
    if latest is None or details.poll.parts:
        return
    reason, who = _short(latest.text), words.author(latest)
    others = sum(each.objection_id == latest.id for each in details.raised.supporters)
    if count > 1:
        word: LazyText = Plural("{n} objection is open.", "{n} objections are open.", n=count)
        reason = Text("The latest, from {who}: {reason}", who=who, reason=reason)
    elif others:
        word = Plural("{who} and {n} other object.", "{who} and {n} others object.", n=others, who=who)
    else:
        word = Text("{who} still objects.", who=who) if latest.kept else Text("{who} objects.", who=who)
    stops = _is_blocked_by_one(details)
    yield StatusLine(Text("Blocked: {why}", why=word) if stops else word, reason, Tone.CARE)
    if latest.answer and not latest.kept:  # Else it has the last word.
        yield StatusLine(
            Text("{name} answers:", name=phrases.name_or_erased(latest.answerer)), _short(latest.answer)
        )


def _is_blocked_by_one(details: PollDetails) -> bool:
    """Whether it cannot pass while a single objection is open."""
    return OBJECT in details.rules.method.traits.stops and not details.rules.declared


def _short(reason: str) -> LazyText:
    return phrases.text_or_erased(" ".join(truncate(reason, LONGEST_REASON).split()))


def vote_buttons(poll: PollBase, *, more: tuple[Button, ...] = ()) -> tuple[Block, ...]:
    """A button for each answer, or one that opens the window, or a menu; `more` stand behind them."""
    if poll.parts:
        return (ButtonRow((*items.buttons(poll), *more)),)
    method = VotingMethod(poll.method)
    if method in ASKS:
        return (ButtonRow((words.vote_button(poll, ASKS[method][1]), *more)),)
    offered = list_choices(load_rules(poll.rules), poll.options)
    labels = [words.format_button_label(poll.options, pick) for pick in offered]
    if method.traits.form is BallotType.ANSWER and len(offered) > MOST_BUTTONS:
        return (_menu(poll, Text("Choose your position"), offered), *_row(more))
    if method.has_options:
        offered = offered[: len(poll.options)]
        if not _fit_on_buttons(poll):
            return (_menu(poll, Text("Choose one answer"), offered), *_row(more))
    pressed = [
        make_poll_button(poll, label, "objection raise")
        if pick == OBJECT
        else words.vote_button(poll, label, choice=pick)
        for pick, label in zip(offered, labels, strict=False)
    ]
    return (ButtonRow((*pressed, *more)),)


def _row(buttons: tuple[Button, ...]) -> tuple[Block, ...]:
    return (ButtonRow(buttons),) if buttons else ()


def _menu(poll: PollBase, label: LazyText, offered: Sequence[str]) -> Select:
    options = ((words.format_button_label(poll.options, pick), pick) for pick in offered)
    return make_select(label, "poll vote", poll.group_id, "choice", options, poll=poll.key, read=poll.digest)


def _listed(poll: Poll) -> tuple[Block, ...]:
    """The answers, where they are no buttons."""
    method = VotingMethod(poll.method)
    if poll.parts or not method.has_options or (method is VotingMethod.CHOICE and _fit_on_buttons(poll)):
        return ()
    together = combine_translations(", ".join, poll.options)
    is_short = all(len(each) <= ONE_LINE for each in in_all_languages(together))
    if is_short and method is not VotingMethod.AVAILABILITY and not _reads_like_several(poll):
        return (Paragraph(verbatim(together)),)
    listed = [words.option(option) for option in poll.options[:MOST_LISTED]]
    if (more := len(poll.options) - MOST_LISTED) > 0:
        listed.append(and_more(more))
    return (Paragraph(join_lines(*listed)),)


def _reads_like_several(poll: Poll) -> bool:
    return any(map(compile_localized(_MANIFOLD).search, poll.options))


def _fit_on_buttons(poll: PollBase) -> bool:
    """Few and short answers do, unless one is called like the button beside them."""
    return len(poll.options) <= MOST_BUTTONS and not any(
        len(label) > LONGEST_BUTTON or matches_text(label, _DETAILS.source)
        for option in poll.options
        for label in in_all_languages(option)
    )


def _grey_line(details: PollDetails, *first: LazyText) -> Footnote:
    """`first`, then what is unusual, and who asked."""
    poll = details.poll
    sentences = [*first, *_weight(details)]
    if poll.visibility != Visibility.AFTER:  # That is usual, and the answer to a vote says it.
        sentences.append(SEEN[Visibility(poll.visibility)])
    sentences.append(Text("Agreed in the meeting.") if poll.agreed_in else words.asked_by(details.opener))
    if details.is_translated:
        sentences.append(Text("Translated from: “{question}”", question=str(poll.question)))
    return Footnote(
        words.join_sentences(*sentences), poll.short, Tone.CARE if details.raised.standing else Tone.OPEN
    )


def _weight(details: PollDetails) -> tuple[LazyText, ...]:
    """Only the exception: what passes binds the group, unless its rules say otherwise."""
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


# Over


def _groups_disagree(details: PollDetails) -> bool:
    """Whether enough agreed in one stakeholder group, and not in another. Bars that are all alike say nothing."""
    counted = details.result
    if counted is None or details.poll.state != Stage.CLOSED:
        return False
    shown = (line for line in (*counted.lines, counted.merged) if line and not line.withheld)
    return {True, False} <= {line.enough for line in shown}


def by_stakeholder(details: PollDetails) -> tuple[Block, ...]:
    """How each stakeholder group voted. In a secret poll, the small groups share one line. Empty where nobody spoke for
    one, or the votes cannot be counted so."""
    counted, options = details.result, details.poll.options
    if counted is None or counted.method is VotingMethod.ROUGH or details.poll.parts:
        return ()
    if counted.method.traits.form in (BallotType.MARKS, BallotType.RANKING):
        return ()
    voted = [line for line in counted.lines if line.voted]
    if not any(line.stakeholder for line in voted):
        return ()
    named: list[tuple[LazyText, ResultRow]] = [
        (words.stakeholder(capitalize_first(line.stakeholder or "")), line)
        for line in voted
        if not line.withheld
    ]
    if counted.merged and named:
        first, *others = (line.stakeholder or "" for line in voted if line.withheld)
        small = join_and(*map(words.stakeholder, (capitalize_first(first), *others)))
        named.append((Text("{groups}", groups=small), counted.merged))
    if not named:
        return ()
    picks = words.by_side((pick for pick, _ in named[0][1].counts), counted.method)
    parts = tuple(words.counted_words(options, pick) for pick in picks)
    return (
        Breakdown(
            parts,
            tuple((name, tuple(map(line.count, picks))) for name, line in named),
            tuple(line.seats for _, line in named),
            words.neutral(picks),
        ),
    )


def _closed(details: PollDetails) -> Footnote:
    """How many voted, unless the reason says it."""
    poll, counted = details.poll, details.result
    if poll.state == Stage.WITHDRAWN or counted is None or result.tells_turnout(counted):
        return Footnote(Text("{day}.", day=ShortDay(poll.ended_at or poll.closes_at)), poll.short)
    return Footnote(Text("{voted} of {seats} voted.", voted=details.turnout, seats=details.seats), poll.short)


def _target(poll: Poll) -> tuple[tuple[str, str], ...]:
    return ("group", str(poll.group_id)), ("poll", poll.key)


# To the one who asked


def posted(
    poll: Poll,
    seats: int,
    enough_from: datetime | None = None,
    reason: str = "",
    again: LazyText | None = None,
) -> tuple[Block, ...]:
    """The confirmation, which repeats what was saved. If it closed `enough_from` then on, fewer votes would decide;
    `reason` is what the record says if the reader takes that date. `again`: how often it comes."""
    edit = make_poll_button(poll, Text("Edit"), "poll amend", window="yes")
    if poll.state == Stage.SCHEDULED:
        when: LazyText = Text("Voting opens {opens}.", opens=RelativeTime(poll.opens_at))
    else:
        when = Plural(
            "{n} person can vote until {closes}.",
            "{n} people can vote until {closes}.",
            n=seats,
            closes=ShortDateTime(poll.closes_at),
        )
    sentences, buttons = (
        [when],
        [*make_inverse_buttons("poll withdraw", *_target(poll)), *(() if poll.purpose else (edit,))],
    )
    if again is not None:
        sentences.append(Text("It comes again {rhythm}.", rhythm=again))
    if poll.is_check_in:
        sentences.append(
            Text("It decides nothing. For a proposal, add {binding}.", binding=Code("binding:yes"))
        )
    if poll.options:
        answers = [words.option(option) for option in poll.options]
        if _reads_like_several(poll):
            answers = [Text("“{answer}”", answer=answer) for answer in answers]
        sentences.insert(0, Text("Answers: {answers}.", answers=join_and(*answers)))
    sentences += times_before_close(poll, poll.closes_at)
    if enough_from is not None:
        rules, day = load_rules(poll.rules), ShortDay(enough_from)
        short = Text("{n} must vote, because it is short.", n=rules.turnout)
        few = Text("From {day} on, {n} are enough.", n=rules.few, day=day)
        if rules.few == 1:
            few = Text("From {day} on, one besides you is enough.", day=day)
        sentences += words.join_sentences(sentences.pop(), short), few
        until = f"{enough_from:%Y-%m-%dT%H:%MZ}"
        buttons.append(make_poll_button(poll, Text("More days"), "poll extend", until=until, reason=reason))
    posted = StatusLine(Text("Posted:"), verbatim(poll.question))
    return posted, Paragraph(join_lines(*sentences)), ButtonRow(tuple(buttons))


def times_before_close(poll: Poll, closes_at: datetime) -> tuple[LazyText, ...]:
    """A warning where a search for a meeting time closes after the first of its times."""
    if poll.method != VotingMethod.AVAILABILITY or poll.options[0] >= f"{closes_at:{STAMP}}":
        return ()
    return (Text("Some of these times come before the poll closes."),)
