"""The card of a poll in its channels: the question, the buttons, and one grey line. Rules stand in Details."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from datetime import datetime

from bot.blocks import (
    Block,
    Breakdown,
    Button,
    Buttons,
    Heading,
    Paragraph,
    Select,
    Small,
    State,
    Tone,
    select,
)
from bot.framework.buttons import undo
from bot.i18n import At, Bold, Code, Day, Plural, Text, Usual, When, Words, listing, verbatim
from bot.i18n.input_words import means, pattern
from bot.i18n.translated import composed, in_all_languages
from bot.rendering import phrases
from bot.rendering.phrases import and_more, lines, sentence
from bot.rendering.role_labels import capital
from bot.rendering.truncation import cut
from commands.polls.models import Details
from commands.polls.rules.ballots import choices
from commands.polls.rules.methods import OBJECT, Form, Method
from commands.polls.rules.poll_rules import read_rules
from commands.polls.rules.results import Line
from commands.polls.rules.time_slots import STAMP
from commands.polls.views import edits, elections, items, result
from commands.polls.views import labels as words
from commands.polls.views.labels import button
from storage.polls.polls import Poll, PollBase
from storage.polls.states import ChangeKind, Visibility
from storage.polls.states import State as Stage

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
    Method.APPROVAL: (Text("You can choose more than one."), Text("Choose answers")),
    Method.RANKED: (Text("Put the answers in your order."), Text("Rank answers")),
    Method.SCORE: (Text("Give each answer 0 to 5 points."), Text("Give points")),
    Method.AVAILABILITY: (Text("Choose all times that suit you."), Text("Choose times")),
    Method.HUM: (Text("Hum for each answer. Nobody sees who hummed."), Text("Hum")),
}
"""What to do, and the button that opens the window for it."""
SEEN = {
    Visibility.OPEN: Text("Names are shown at once."),
    Visibility.AFTER: Text("Names are shown after it closes."),
    Visibility.SECRET: Text("Secret ballot: nobody in the group can see your vote."),
}


def card(details: Details) -> tuple[Block, ...]:
    poll = details.poll
    heading = Heading(verbatim(poll.question))
    show = button(poll, _DETAILS, "poll show")
    if details.outcome is not None:  # What people wrote stands behind Details, but for why it was cancelled.
        said = details.outcome.blocks if poll.state == Stage.WITHDRAWN else (details.outcome.line,)
        bars = by_stakeholder(details) if details.rules.group_threshold and _groups_disagree(details) else ()
        return heading, *said, *bars, Buttons((show,)), _closed(details)
    if poll.state == Stage.SCHEDULED:
        opens = Text("Voting opens {opens}.", opens=When(poll.opens_at))
        return heading, Paragraph(opens), Buttons((show,)), _grey_line(details)
    return (
        heading,
        *_lines(details),
        *_objections(details),
        *_listed(poll),
        *vote_buttons(poll, more=(show,)),
        _grey_line(details, _time(details), *_missing_groups(details)),
    )


def on_list(details: Details, parts: Iterable[Poll]) -> tuple[Block, ...]:
    """A question on a mailing list, where nothing is edited: only what stays true."""
    poll = details.poll
    told = [Paragraph(verbatim(poll.text))] if poll.text else []
    if names := [Text("{number} {title}", number=part.part, title=part.question) for part in parts]:
        told.append(Paragraph(phrases.lines(*names)))
    lines: list[Words] = [Text("Closes {closes}.", closes=poll.closes_at)]
    if details.rules.assents:
        lines.append(SILENCE)
    if poll.method == Method.NAMES:
        lines.append(elections.THEN)
    show = Buttons((button(poll, _DETAILS, "poll show"),))
    return Heading(verbatim(poll.question)), *told, *map(Paragraph, lines), show, _grey_line(details)


def subject_on_list(poll: Poll) -> Words:
    if poll.method == Method.NAMES:
        return elections.notification(poll)
    return Text("Vote by {day}: {question}", day=Day(poll.closes_at), question=poll.question)


def notification(poll: Poll) -> Words:
    """The line for phones."""
    until = When(poll.closes_at)
    if read_rules(poll.rules).assents:
        return Text(
            "{question} If you do not reply, you count as agreeing. Until {closes}.",
            question=sentence(poll.question),
            closes=until,
        )
    return Text("{question} Vote by {closes}.", question=sentence(poll.question), closes=until)


def _lines(details: Details) -> Iterable[Block]:
    """Only what changes your answer."""
    poll = details.poll
    sentences: list[Words] = [items.how_many(poll)] if poll.parts else []
    if poll.parts and details.raised.standing:
        sentences.append(items.objected(details.raised.parts))
    if details.rules.assents:
        sentences.append(Text("{silence}", silence=Bold(SILENCE)))
    elif poll.method == Method.HUM:
        sentences.append(ASKS[Method.HUM][0])
    elif details.rules.confirms:
        sentences.append(elections.APPROVE_EACH)
    elif _is_blocked_by_one(details) and not (poll.parts or details.raised.standing):
        sentences.append(Text("Passes if nobody objects."))
    sentences += elections.withdrawn(details.candidates)
    if sentences:
        yield Paragraph(words.sentences(*sentences))
    if details.last_time is not None:
        yield Paragraph(Text("Last time: {answers}", answers=details.last_time.text))
    yield from edits.on_card(details.changes)
    if lost := [change.at for change in details.changes if change.kind == ChangeKind.RENEWED]:
        yield State(Text("Votes were lost on {day}.", day=Day(lost[-1])), Text("Please vote again."))


def _missing_groups(details: Details) -> Iterator[Words]:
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
        yield Text("No votes yet from {groups}.", groups=listing(*map(Usual, missing)))


def _time(details: Details) -> Words:
    closes, rules = When(details.poll.closes_at), details.rules
    voted, seats, objects = details.turnout, details.seats, details.raised.standing
    if objects and any(change.kind == ChangeKind.PUT_OFF for change in details.changes):
        return Text("Closes {closes}, later than planned: there is a new objection.", closes=closes)
    until = Text("Closes {closes}.", closes=closes)
    if rules.assents and voted >= details.needed:
        return until if objects else words.sentences(until, Text("Nobody objects so far."))
    if rules.assents and not voted and details.needed == 1:
        return words.sentences(until, Text("Nobody has agreed yet."))
    if voted >= details.needed:
        return words.sentences(until, Text("{voted} of {seats} voted.", voted=voted, seats=seats))
    return words.sentences(
        until,
        Plural(
            "{voted} of {seats} voted, {n} needed.",
            "{voted} of {seats} voted, {n} needed.",
            n=details.needed,
            voted=voted,
            seats=seats,
        ),
    )


def _objections(details: Details) -> Iterable[Block]:
    latest, count = details.raised.latest, len(details.raised.standing)
    if latest is None or details.poll.parts:
        return
    reason, who = _short(latest.text), words.author(latest)
    others = sum(each.objection_id == latest.id for each in details.raised.supporters)
    if count > 1:
        word: Words = Plural("{n} objection is open.", "{n} objections are open.", n=count)
        reason = Text("The latest, from {who}: {reason}", who=who, reason=reason)
    elif others:
        word = Plural("{who} and {n} other object.", "{who} and {n} others object.", n=others, who=who)
    else:
        word = Text("{who} still objects.", who=who) if latest.kept else Text("{who} objects.", who=who)
    stops = _is_blocked_by_one(details)
    yield State(Text("Blocked: {why}", why=word) if stops else word, reason, Tone.CARE)
    if latest.answer and not latest.kept:  # Else it has the last word.
        yield State(Text("{name} answers:", name=phrases.who(latest.answerer)), _short(latest.answer))


def _is_blocked_by_one(details: Details) -> bool:
    """Whether it cannot pass while a single objection is open."""
    return OBJECT in details.rules.method.traits.stops and not details.rules.declared


def _short(reason: str) -> Words:
    return phrases.said(" ".join(cut(reason, LONGEST_REASON).split()))


def vote_buttons(poll: PollBase, *, more: tuple[Button, ...] = ()) -> tuple[Block, ...]:
    """A button for each answer, or one that opens the window, or a menu; `more` stand behind them."""
    if poll.parts:
        return (Buttons((*items.buttons(poll), *more)),)
    method = Method(poll.method)
    if method in ASKS:
        return (Buttons((words.vote_button(poll, ASKS[method][1]), *more)),)
    offered = choices(read_rules(poll.rules), poll.options)
    labels = [words.label(poll.options, pick) for pick in offered]
    if method.traits.form is Form.ANSWER and len(offered) > MOST_BUTTONS:
        return (_menu(poll, Text("Choose your position"), offered), *_row(more))
    if method.has_options:
        offered = offered[: len(poll.options)]
        if not _fit_on_buttons(poll):
            return (_menu(poll, Text("Choose one answer"), offered), *_row(more))
    pressed = [
        button(poll, label, "objection raise")
        if pick == OBJECT
        else words.vote_button(poll, label, choice=pick)
        for pick, label in zip(offered, labels, strict=False)
    ]
    return (Buttons((*pressed, *more)),)


def _row(buttons: tuple[Button, ...]) -> tuple[Block, ...]:
    return (Buttons(buttons),) if buttons else ()


def _menu(poll: PollBase, label: Words, offered: Sequence[str]) -> Select:
    options = ((words.label(poll.options, pick), pick) for pick in offered)
    return select(label, "poll vote", poll.group_id, "choice", options, poll=poll.key, read=poll.digest)


def _listed(poll: Poll) -> tuple[Block, ...]:
    """The answers, where they are no buttons."""
    method = Method(poll.method)
    if poll.parts or not method.has_options or (method is Method.CHOICE and _fit_on_buttons(poll)):
        return ()
    together = composed(", ".join, poll.options)
    is_short = all(len(each) <= ONE_LINE for each in in_all_languages(together))
    if is_short and method is not Method.AVAILABILITY and not _reads_like_several(poll):
        return (Paragraph(verbatim(together)),)
    listed = [words.option(option) for option in poll.options[:MOST_LISTED]]
    if (more := len(poll.options) - MOST_LISTED) > 0:
        listed.append(and_more(more))
    return (Paragraph(lines(*listed)),)


def _reads_like_several(poll: Poll) -> bool:
    return any(map(pattern(_MANIFOLD).search, poll.options))


def _fit_on_buttons(poll: PollBase) -> bool:
    """Few and short answers do, unless one is called like the button beside them."""
    return len(poll.options) <= MOST_BUTTONS and not any(
        len(label) > LONGEST_BUTTON or means(label, _DETAILS.source)
        for option in poll.options
        for label in in_all_languages(option)
    )


def _grey_line(details: Details, *first: Words) -> Small:
    """`first`, then what is unusual, and who asked."""
    poll = details.poll
    sentences = [*first, *_weight(details)]
    if poll.visibility != Visibility.AFTER:  # That is usual, and the answer to a vote says it.
        sentences.append(SEEN[Visibility(poll.visibility)])
    sentences.append(Text("Agreed in the meeting.") if poll.agreed_in else words.asked_by(details.opener))
    if details.is_translated:
        sentences.append(Text("Translated from: “{question}”", question=str(poll.question)))
    return Small(words.sentences(*sentences), poll.short, Tone.CARE if details.raised.standing else Tone.OPEN)


def _weight(details: Details) -> tuple[Words, ...]:
    """Only the exception: what passes binds the group, unless its rules say otherwise."""
    poll = details.poll
    if poll.purpose == "request":
        return (Text("The result goes back by itself, as your answer."),)
    if poll.purpose and not (poll.options or poll.asks_everybody):
        return (Text("If it passes, it is done at once."),)
    if (
        poll.method in (Method.HUM, Method.AVAILABILITY, Method.NAMES)
        or poll.binding == details.usually_binds
        or poll.is_check_in
    ):
        return ()
    return (Text("Binding."),) if poll.binding else (Text("Advisory."),)


# Over


def _groups_disagree(details: Details) -> bool:
    """Whether enough agreed in one stakeholder group, and not in another. Bars that are all alike say nothing."""
    counted = details.result
    if counted is None or details.poll.state != Stage.CLOSED:
        return False
    shown = (line for line in (*counted.lines, counted.merged) if line and not line.withheld)
    return {True, False} <= {line.enough for line in shown}


def by_stakeholder(details: Details) -> tuple[Block, ...]:
    """How each stakeholder group voted. In a secret poll, the small groups share one line. Empty where nobody spoke for
    one, or the votes cannot be counted so."""
    counted, options = details.result, details.poll.options
    if counted is None or counted.method is Method.ROUGH or details.poll.parts:
        return ()
    if counted.method.traits.form in (Form.MARKS, Form.RANKING):
        return ()
    voted = [line for line in counted.lines if line.voted]
    if not any(line.stakeholder for line in voted):
        return ()
    named: list[tuple[Words, Line]] = [
        (words.stakeholder(capital(line.stakeholder or "")), line) for line in voted if not line.withheld
    ]
    if counted.merged and named:
        first, *others = (line.stakeholder or "" for line in voted if line.withheld)
        small = listing(*map(words.stakeholder, (capital(first), *others)))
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


def _closed(details: Details) -> Small:
    """How many voted, unless the reason says it."""
    poll, counted = details.poll, details.result
    if poll.state == Stage.WITHDRAWN or counted is None or result.tells_turnout(counted):
        return Small(Text("{day}.", day=Day(poll.ended_at or poll.closes_at)), poll.short)
    return Small(Text("{voted} of {seats} voted.", voted=details.turnout, seats=details.seats), poll.short)


def _target(poll: Poll) -> tuple[tuple[str, str], ...]:
    return ("group", str(poll.group_id)), ("poll", poll.key)


# To the one who asked


def posted(
    poll: Poll, seats: int, enough_from: datetime | None = None, reason: str = "", again: Words | None = None
) -> tuple[Block, ...]:
    """The confirmation, which repeats what was saved. If it closed `enough_from` then on, fewer votes would decide;
    `reason` is what the record says if the reader takes that date. `again`: how often it comes."""
    edit = button(poll, Text("Edit"), "poll amend", window="yes")
    if poll.state == Stage.SCHEDULED:
        when: Words = Text("Voting opens {opens}.", opens=When(poll.opens_at))
    else:
        when = Plural(
            "{n} person can vote until {closes}.",
            "{n} people can vote until {closes}.",
            n=seats,
            closes=At(poll.closes_at),
        )
    sentences, buttons = [when], [*undo("poll withdraw", *_target(poll)), *(() if poll.purpose else (edit,))]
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
        sentences.insert(0, Text("Answers: {answers}.", answers=listing(*answers)))
    sentences += times_before_close(poll, poll.closes_at)
    if enough_from is not None:
        rules, day = read_rules(poll.rules), Day(enough_from)
        short = Text("{n} must vote, because it is short.", n=rules.turnout)
        few = Text("From {day} on, {n} are enough.", n=rules.few, day=day)
        if rules.few == 1:
            few = Text("From {day} on, one besides you is enough.", day=day)
        sentences += words.sentences(sentences.pop(), short), few
        until = f"{enough_from:%Y-%m-%dT%H:%MZ}"
        buttons.append(button(poll, Text("More days"), "poll extend", until=until, reason=reason))
    posted = State(Text("Posted:"), verbatim(poll.question))
    return posted, Paragraph(lines(*sentences)), Buttons(tuple(buttons))


def times_before_close(poll: Poll, closes_at: datetime) -> tuple[Words, ...]:
    """A warning where a search for a meeting time closes after the first of its times."""
    if poll.method != Method.AVAILABILITY or poll.options[0] >= f"{closes_at:{STAMP}}":
        return ()
    return (Text("Some of these times come before the poll closes."),)
