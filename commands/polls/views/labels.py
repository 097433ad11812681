"""Labels for choices, methods and people, and the buttons that poll views share."""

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
"""The choices that can be typed in every supported language."""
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
    """Join one or more complete sentences into running text."""
    text, *rest = sentences
    for sentence in rest:
        text = Text("{said} {sentence}", said=text, sentence=sentence)
    return text


def format_choice(options: Sequence[str], stored: str) -> LazyText:
    """Format a stored choice: a fixed choice, or one or more options with any ranks or ratings."""
    chosen = [_single(options, choice) for choice in picks(stored)]
    return chosen[0] if len(chosen) == 1 else Text("{choices}", choices=join_and(*chosen))


def format_button_label(options: Sequence[str], stored: str) -> LazyText:
    """Format a stored choice as a button label, such as "Abstain" instead of "abstain"."""
    return _ACTS.get(stored) or format_choice(options, stored)


def _single(options: Sequence[str], pick: str) -> LazyText:
    if pick.startswith("step-") and options:
        step = int(pick.removeprefix("step-"))
        return Text("{step}, {label}", step=Code(str(step)), label=option(options[step - 1]))
    if not pick.startswith("#"):
        return _CHOICES[pick]
    if ">" in pick or "=#" in pick:
        return verbatim(combine_translations(lambda labels: _order(labels, pick), options))
    number, separator, rating = pick[1:].partition("=")
    option_text = option(options[int(number) - 1])
    if not separator or rating == YES:  # A suitable meeting time needs no rating after it.
        return option_text
    return Text("{option} {mark}", option=option_text, mark=_MARKS.get(rating) or verbatim(rating))


def mark(level: str) -> LazyText:
    """Return the label of a hum or availability rating, such as "loud" or "maybe"."""
    return _MARKS[level]


def by_side(picks: Iterable[str], method: VotingMethod) -> list[str]:
    """Sort choices in the order of a chart's bars and colours: in favour, against, neutral."""
    return sorted(picks, key=lambda choice: (choice in NEUTRAL, choice not in method.traits.favour))


def neutral(picks: Iterable[str]) -> int:
    """Count the choices that are neither in favour nor against."""
    return sum(choice in NEUTRAL for choice in picks)


def names_follow(poll: PollBase, has_voted: bool) -> tuple[LazyText, ...]:
    """Return the notice that names are shown after closing, for a member's first vote in such a poll.

    Cards do not mention this default, so voters are told while they can still withdraw the vote.
    """
    is_needed = poll.visibility == Visibility.AFTER and not has_voted
    return (Text("Names are shown after it closes."),) if is_needed else ()


def asked_by(name: str) -> LazyText:
    """Format the sentence that names a poll's proposer."""
    return Text("From {name}.", context="question", name=name)


def counted_words(options: Sequence[str], pick: str) -> LazyText:
    """Format the label that follows a number of votes: "yes", "abstained", "with 3 fingers"."""
    if pick == ABSTAIN:
        return Text("abstained", context="member")
    scale, _, step = pick.rpartition("-")
    if scale == "step":
        return Text("at position {n}", n=int(step))
    if scale == "fist":
        return Plural("with {n} finger", "with {n} fingers", n=int(step))
    return format_choice(options, pick)


def _order(options: Sequence[str], pick: str) -> str:
    return " > ".join(" = ".join(options[number] for number in tier) for tier in tiers_of(pick))


def option(label: str) -> LazyText:
    """Format an option's label. A time slot is shown as a date, or as a time in the viewer's time zone."""
    if not re.fullmatch(_STAMP, label):
        return verbatim(label)
    return Text("{at}", at=ShortDay(moment(label), "UTC") if is_day(label) else ShortDateTime(moment(label)))


def stakeholder(name: str) -> LazyText:
    """Format the name of a stakeholder group, or "no stakeholder group" if the name is empty."""
    return Text("{name}", name=StakeholderName(name)) if name else Text("no stakeholder group")


def answers(options: Sequence[str], stored: Sequence[str]) -> TextList:
    """List what a voter can type for each of the given stored choices."""
    return join_and(*(_format_valid_input(options, choice) for choice in stored))


def _format_valid_input(options: Sequence[str], pick: str) -> LazyText | Code:
    if pick.startswith("#"):
        return Text("{number} ({option})", number=Code(pick[1:]), option=_single(options, pick))
    if pick in _SPOKEN:
        return _CHOICES[pick]
    if pick in _MARKS:
        return _MARKS[pick]
    return Code(pick.removeprefix("step-").removeprefix("fist-"))


def make_poll_button(poll: PollBase, label: LazyText, path: str, **values: str) -> Button:
    """Build a button that runs the command at `path` on a poll, with `values` as further arguments."""
    return Button(label, path, (("group", str(poll.group_id)), ("poll", poll.key), *values.items()))


def vote_button(poll: PollBase, label: LazyText, **values: str) -> Button:
    """Build a vote button that is valid only for the poll's current texts."""
    return make_poll_button(poll, label, "poll vote", **values, read=poll.digest)


def ask_members(poll: PollBase) -> Button:
    """Build a button that opens a consensus call form, prefilled from a public comment period."""
    return blocks.make_button(Text("Ask members"), "call", poll.group_id, like=poll.key)


def make_repeat_button(poll: PollBase) -> Button:
    """Build a button that opens the new-poll form, prefilled from this poll.

    A copy of a poll with a `purpose` would have no effect. For such a poll the button shows the details
    instead, where the owning feature offers its own way to ask again.
    """
    if poll.purpose:
        return blocks.make_button(Text("Details"), "poll show", poll.group_id, poll=poll.key)
    return blocks.make_button(Text("Ask again"), "poll open", poll.group_id, like=poll.key)


def author(objection: Objection) -> LazyText:
    """Format the name of an objection's author, with a badge for a guest or an unconfirmed email.

    Guests choose their own names and could otherwise impersonate someone.
    """
    name = phrases.name_or_erased(objection.name)
    if objection.unconfirmed:
        return phrases.with_badge(name, Text("by e-mail, not confirmed"))
    return phrases.with_badge(name, Text("guest")) if objection.is_guest and not objection.nameless else name
