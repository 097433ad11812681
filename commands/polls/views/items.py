"""A poll in parts: its buttons, what is told to the person who votes, and its parts in a list."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence

from bot.blocks import Block, Button, ButtonRow, Paragraph, make_select
from bot.framework.form_limits import MAX_FIELDS
from bot.i18n import Bold, Code, LazyText, Plural, ShortDateTime, Text, join_and
from bot.rendering.phrases import join_lines
from bot.rendering.truncation import truncate
from commands.polls.rules.ballots import list_choices
from commands.polls.rules.item_lists import write_numbers
from commands.polls.rules.methods import AGREE, LIVE, OBJECT, YES, VotingMethod
from commands.polls.rules.poll_rules import PollRules, load_rules
from commands.polls.rules.scores import NONE, parse_scores
from commands.polls.views import labels
from commands.polls.views.labels import make_poll_button
from storage.polls.polls import Poll, PollBase

ON_PAGE = 20
"""Parts in one answer."""
NAMED = 8
"""Parts that are named on the card; more are counted."""
LONGEST = 80
"""Characters of a title there."""
_TO_ALL: Mapping[str, Text] = {
    YES: Text("Yes to all"),
    AGREE: Text("Agree to all"),
    LIVE: Text("I can live with all"),
}


def how_many(poll: PollBase) -> LazyText:
    return Plural("{n} part.", "{n} parts.", n=poll.parts)


def buttons(poll: PollBase) -> tuple[Button, ...]:
    """One press for all parts, and a window for some."""
    if poll.method == VotingMethod.SCORE:
        return (labels.vote_button(poll, Text("Give points")),)
    answers = list_choices(load_rules(poll.rules))
    to_all = tuple(
        labels.vote_button(poll, _TO_ALL[answer], choice=answer)
        for answer in answers[:1]
        if answer in _TO_ALL
    )
    return *to_all, object_button(poll) if OBJECT in answers else choose(poll)


def choose(poll: PollBase) -> Button:
    return labels.vote_button(poll, Text("Choose"))


def object_button(poll: PollBase) -> Button:
    return make_poll_button(poll, Text("Object to one"), "objection raise")


def objected(against: Collection[str]) -> LazyText:
    """To which parts somebody objects."""
    first = sorted(against, key=lambda number: [*map(int, number.split("."))])
    named = join_and(*first) if len(first) <= NAMED else Text("{n} parts", n=len(first))
    return Plural("Objection to {parts}.", "Objections to {parts}.", n=len(against), parts=named)


# To the one who votes


def answer(choice: str, *, first: bool = False) -> LazyText:
    """What somebody said of a part: "yes", "4 points". `first`: "Yes", where it begins a line."""
    if choice != NONE and not choice.startswith("#"):
        return labels.format_button_label((), choice) if first else labels.format_choice((), choice)
    points = parse_scores(VotingMethod.SCORE, choice).get("#1", 0)
    return Plural("{n} point", "{n} points", n=points)


def how_to_vote(rules: PollRules) -> LazyText:
    if rules.method is VotingMethod.SCORE:
        return Text("Write the points of each part: {example}.", example=Code("1=4, 2=5, 3=0"))
    first, second, *_ = (labels.format_choice((), answer) for answer in list_choices(rules))
    example = Text("{first} 1 to 4, {second} 5", first=first, second=second)
    return Text("Write an answer for all parts, or say which: {example}.", example=Code(example))


def voted_on_all(whole: Poll, choice: str, given: int, of: int) -> tuple[Block, ...]:
    """`given`: on so many parts. On the others they have said something else."""
    until = Text("You can change it until {closes}.", closes=ShortDateTime(whole.closes_at))
    others = Plural("What you said of {n} other stays.", "What you said of {n} others stays.", n=of - given)
    if choice == AGREE and given == of:
        said = Text("You agree to all {n} parts.", n=of)
    elif choice == AGREE:
        said = Text("You agree to {n} parts. {others}", n=given, others=others)
    elif given == of:
        said = Text("You voted {choice} on all {n} parts.", choice=Bold(answer(choice)), n=of)
    else:
        given_answer = Bold(answer(choice))
        said = Text("You voted {choice} on {n} parts. {others}", choice=given_answer, n=given, others=others)
    return Paragraph(labels.join_sentences(said, until, *labels.names_follow(whole, whole.voted))), ButtonRow(
        buttons(whole)[1:]
    )


def voted_by_part(
    whole: Poll, said: Mapping[str, str], waiting: Sequence[str], numbers: Sequence[str], apart: Sequence[str]
) -> tuple[Block, ...]:
    """`apart`: in these they have an interest."""
    by_answer: dict[str, list[str]] = {}
    for number in numbers:
        if number in said:
            by_answer.setdefault(said[number], []).append(number)
    told: list[LazyText] = [
        Text(
            "{choice}: {parts}",
            choice=Bold(answer(choice, first=True)),
            parts=join_and(*write_numbers(of, numbers)),
        )
        for choice, of in by_answer.items()
    ]
    if apart:
        told.append(Text("You do not grade {parts}.", parts=join_and(*apart)))
    names = labels.names_follow(whole, whole.voted)
    if not waiting or load_rules(whole.rules).assents:
        told.append(Text("You can change it until {closes}.", closes=ShortDateTime(whole.closes_at)))
        return Paragraph(join_lines(*told, *names)), *_pages(whole, numbers)
    left = join_and(*write_numbers(waiting, numbers))
    told.append(
        Plural(
            "{n} part waits for your vote: {parts}.",
            "{n} parts wait for your vote: {parts}.",
            n=len(waiting),
            parts=left,
        )
    )
    if not whole.is_graded:
        return Paragraph(join_lines(*told, *names)), ButtonRow(buttons(whole))
    last = max((place for place, number in enumerate(numbers) if number in said), default=0)
    following = next(number for number in (*numbers[last:], *numbers) if number in waiting)
    go_on = labels.vote_button(whole, Text("Next", context="page"), place=str(numbers.index(following) + 1))
    return Paragraph(join_lines(*told, *names)), ButtonRow((go_on,)), *_pages(whole, numbers)


def _pages(whole: Poll, numbers: Sequence[str]) -> tuple[Block, ...]:
    """A window of a chat has room for a few grades. This menu leads to the others."""
    if not whole.is_graded or len(numbers) <= MAX_FIELDS:
        return ()
    options = (
        (
            Text("{parts}", parts=join_and(*write_numbers(numbers[start : start + MAX_FIELDS], numbers))),
            str(start + 1),
        )
        for start in range(0, len(numbers), MAX_FIELDS)
    )
    label = Text("Change points")
    return (
        make_select(label, "poll vote", whole.group_id, "place", options, poll=whole.key, read=whole.digest),
    )


def brief(whole: Poll) -> LazyText:
    return Text("You voted: {question}", question=whole.question)


def take_back(whole: PollBase) -> Button:
    return make_poll_button(whole, Text("Take my votes back"), "poll vote", choice="-")


# In a list


def listed(
    whole: Poll, parts: Sequence[tuple[Poll, LazyText | None]], page: int, more: bool
) -> tuple[Block, ...]:
    """Each part with how it stands, if that can be told."""
    shown = join_lines(*(_line(part, state) for part, state in parts))
    options = ((part_label(part), part.key) for part, _ in parts)
    following = make_poll_button(whole, Text("More parts"), "poll show", part="parts", page=str(page + 1))
    return (
        Paragraph(shown),
        make_select(Text("Show a part"), "poll show", whole.group_id, "poll", options),
        *((ButtonRow((following,)),) if more else ()),
    )


def part_label(part: Poll) -> LazyText:
    return Text("{part} {title}", part=part.part, title=truncate(part.question, LONGEST))


def _line(part: Poll, state: LazyText | None) -> LazyText:
    number = Bold(part.part)
    if state is None:
        return Text("{part} {title}", part=number, title=truncate(part.question, LONGEST))
    return Text("{part} {title}: {state}", part=number, title=truncate(part.question, LONGEST), state=state)
