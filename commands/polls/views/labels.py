"""The words for choices, rules and people in polls, and the buttons of a poll."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence

from bot import blocks
from bot.blocks import Button
from bot.i18n import (
    Code,
    LazyText,
    Plural,
    ShortDateTime,
    ShortDay,
    StakeholderName,
    Text,
    TextList,
    join_and,
    verbatim,
)
from bot.i18n.translated import combine_translations
from bot.rendering import phrases
from commands.polls.rules.ballots import picks
from commands.polls.rules.methods import ABSTAIN, AGREE, ASIDE, LIVE, NEUTRAL, NO, OBJECT, YES, VotingMethod
from commands.polls.rules.rankings import tiers_of
from commands.polls.rules.scores import NONE
from commands.polls.rules.time_slots import is_day, moment
from storage.objections.objections import Objection
from storage.polls.polls import PollBase
from storage.polls.states import PollStatus, Visibility

STATES = {
    PollStatus.SCHEDULED: Text("not open yet"),
    PollStatus.OPEN: Text("open"),
    PollStatus.CLOSED: Text("closed"),
    PollStatus.WITHDRAWN: Text("withdrawn"),
}
METHODS = {
    VotingMethod.VOTE: Text("yes or no"),
    VotingMethod.CHOICE: Text("one answer"),
    VotingMethod.APPROVAL: Text("several answers"),
    VotingMethod.CONSENT: Text("consent"),
    VotingMethod.GRADIENTS: Text("gradients of agreement"),
    VotingMethod.FIST: Text("fist to five"),
    VotingMethod.LAZY: Text("lazy consensus"),
    VotingMethod.CALL: Text("call for consensus"),
    VotingMethod.ROUGH: Text("rough consensus"),
    VotingMethod.HUM: Text("hum"),
    VotingMethod.RANKED: Text("ranked vote"),
    VotingMethod.SCORE: Text("points"),
    VotingMethod.HOUSES: Text("vote by houses"),
    VotingMethod.AVAILABILITY: Text("meeting time"),
}
_CHOICES = {
    YES: Text("yes"),
    NO: Text("no"),
    ABSTAIN: Text("abstain"),
    AGREE: Text("agree"),
    ASIDE: Text("stand aside", context="vote"),
    OBJECT: Text("object", context="vote"),
    LIVE: Text("I can live with it"),
    NONE: Text("none of them"),
    "parts": Text("part by part"),
    "step-1": Text("1, whole-hearted endorsement"),
    "step-2": Text("2, agreement with a minor point of contention"),
    "step-3": Text("3, support with reservations"),
    "step-4": Text("4, abstain"),
    "step-5": Text("5, more discussion needed"),
    "step-6": Text("6, don't like it but will support it"),
    "step-7": Text("7, serious disagreement"),
    "step-8": Text("8, veto"),
    "fist-0": Text("no finger, a hard no"),
    "fist-1": Text("1 finger"),
    "fist-2": Text("2 fingers"),
    "fist-3": Text("3 fingers"),
    "fist-4": Text("4 fingers"),
    "fist-5": Text("5 fingers, full support"),
}
_SPOKEN = frozenset((YES, NO, ABSTAIN, AGREE, ASIDE, OBJECT, LIVE))
"""Choices whose words can be typed in each language."""
_MARKS = {
    "none": Text("none", context="hum"),
    "soft": Text("soft"),
    "loud": Text("loud"),
    "no": Text("no"),
    "maybe": Text("maybe"),
    "yes": Text("yes"),
}
_STAMP = r"\d{4}-\d\d-\d\d(T\d\d:\d\dZ)?"
_ACTS = {
    YES: Text("Yes"),
    NO: Text("No"),
    ABSTAIN: Text("Abstain"),
    AGREE: Text("Agree"),
    ASIDE: Text("Stand aside"),
    OBJECT: Text("Object"),
    LIVE: Text("I can live with it"),
}

NOT_ON_ROLL = Text(
    "You are not on the roll. A vote about an office is for those who could vote 14 days before it began,"
    " with their own email address or chat account."
)


def join_sentences(*sentences: LazyText) -> LazyText:
    """Whole sentences, one after the other."""
    text, *more = sentences
    for sentence in more:
        text = Text("{said} {sentence}", said=text, sentence=sentence)
    return text


def format_choice(options: Sequence[str], stored: str) -> LazyText:
    """What a stored choice means, in words: one option, a list of them, or one of the fixed answers."""
    chosen = [_single(options, pick) for pick in picks(stored)]
    return chosen[0] if len(chosen) == 1 else Text("{choices}", choices=join_and(*chosen))


def format_button_label(options: Sequence[str], stored: str) -> LazyText:
    """The same on a button, which says what pressing it does."""
    return _ACTS.get(stored) or format_choice(options, stored)


def _single(options: Sequence[str], pick: str) -> LazyText:
    if pick.startswith("step-") and options:
        step = int(pick.removeprefix("step-"))
        return Text("{step}, {label}", step=Code(str(step)), label=option(options[step - 1]))
    if not pick.startswith("#"):
        return _CHOICES[pick]
    if ">" in pick or "=#" in pick:
        return verbatim(combine_translations(lambda labels: _order(labels, pick), options))
    number, marked, mark = pick[1:].partition("=")
    named = option(options[int(number) - 1])
    if not marked:
        return named
    if mark == YES:  # A time that suits.
        return named
    return Text("{option} {mark}", option=named, mark=_MARKS.get(mark) or verbatim(mark))


def mark(level: str) -> LazyText:
    """ "loud", "maybe"."""
    return _MARKS[level]


def by_side(picks: Iterable[str], method: VotingMethod) -> list[str]:
    """Answers in the order of a bar and of its colours: for it, against it, neither."""
    return sorted(picks, key=lambda pick: (pick in NEUTRAL, pick not in method.traits.favour))


def neutral(picks: Iterable[str]) -> int:
    """How many of these answers count neither for nor against."""
    return sum(pick in NEUTRAL for pick in picks)


def names_follow(poll: PollBase, has_voted: bool) -> tuple[LazyText, ...]:
    """For the answer to a first vote, while it can be taken back. The card says it only where it is otherwise."""
    is_news = poll.visibility == Visibility.AFTER and not has_voted
    return (Text("Names are shown after it closes."),) if is_news else ()


def asked_by(name: str) -> LazyText:
    return Text("From {name}.", context="question", name=name)


def counted_words(options: Sequence[str], pick: str) -> LazyText:
    """What a number counts: "yes", "abstained", "at position 2", "with 3 fingers"."""
    if pick == ABSTAIN:
        return Text("abstained", context="member")
    scale, _, place = pick.rpartition("-")
    if scale == "step":
        return Text("at position {n}", n=int(place))
    if scale == "fist":
        return Plural("with {n} finger", "with {n} fingers", n=int(place))
    return format_choice(options, pick)


def _order(options: Sequence[str], pick: str) -> str:
    return " > ".join(" = ".join(options[number] for number in tier) for tier in tiers_of(pick))


def option(label: str) -> LazyText:
    """An option by its label. One that is written as an instant is that moment in the reader's zone."""
    if not re.fullmatch(_STAMP, label):
        return verbatim(label)
    return Text("{at}", at=ShortDay(moment(label), "UTC") if is_day(label) else ShortDateTime(moment(label)))


def stakeholder(name: str) -> LazyText:
    """The name of a stakeholder group; some people sit for none."""
    return Text("{name}", name=StakeholderName(name)) if name else Text("no stakeholder group")


def answers(options: Sequence[str], stored: Sequence[str]) -> TextList:
    """What one may type, for these choices."""
    return join_and(
        *(
            Text("{number} ({option})", number=Code(pick[1:]), option=_single(options, pick))
            if pick.startswith("#")
            else _CHOICES[pick]
            if pick in _SPOKEN
            else _MARKS[pick]
            if pick in _MARKS
            else Code(pick.removeprefix("step-").removeprefix("fist-"))
            for pick in stored
        )
    )


def make_poll_button(poll: PollBase, label: LazyText, path: str, **values: str) -> Button:
    """A button about this poll."""
    return Button(label, path, (("group", str(poll.group_id)), ("poll", poll.key), *values.items()))


def vote_button(poll: PollBase, label: LazyText, **values: str) -> Button:
    """It votes on the texts as they are now, and on no later ones."""
    return make_poll_button(poll, label, "poll vote", **values, read=poll.digest)


def ask_members(poll: PollBase) -> Button:
    """Opens the window of the next call, filled with the text on which everybody commented."""
    return blocks.make_button(Text("Ask members"), "call", poll.group_id, like=poll.key)


def make_repeat_button(poll: PollBase) -> Button:
    """Opens the window of a new poll, filled with what this one asked. That one would have no consequence: so a
    poll that has one leads to its details, where its feature offers the way."""
    if poll.purpose:
        return blocks.make_button(Text("Details"), "poll show", poll.group_id, poll=poll.key)
    return blocks.make_button(Text("Ask again"), "poll open", poll.group_id, like=poll.key)


def author(objection: Objection) -> LazyText:
    """Who raised it. People from outside choose their own names, and could take that of somebody well known."""
    name = phrases.name_or_erased(objection.name)
    if objection.unconfirmed:
        return phrases.with_badge(name, Text("by e-mail, not confirmed"))
    return phrases.with_badge(name, Text("guest")) if objection.is_guest and not objection.nameless else name
