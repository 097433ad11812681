"""Views of a multipart poll: its vote buttons, its vote confirmations and its list of items."""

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
"""The number of items in one reply."""
NAMED = 8
"""The most items that the card names. More are only counted."""
LONGEST = 80
"""The most characters of an item's title that a list or menu shows."""
_TO_ALL: Mapping[str, Text] = {
    YES: Text("Yes to all"),
    AGREE: Text("Agree to all"),
    LIVE: Text("I can live with all"),
}


def how_many(poll: PollBase) -> LazyText:
    """Format the number of items in a poll as a sentence."""
    return Plural("{n} part.", "{n} parts.", n=poll.parts)


def buttons(poll: PollBase) -> tuple[Button, ...]:
    """Build a button that accepts all items, where the method has one, and a button that opens a form."""
    if poll.method == VotingMethod.SCORE:
        return (labels.vote_button(poll, Text("Give points")),)
    choices = list_choices(load_rules(poll.rules))
    all_items_buttons = tuple(
        labels.vote_button(poll, _TO_ALL[choice], choice=choice)
        for choice in choices[:1]
        if choice in _TO_ALL
    )
    return *all_items_buttons, object_button(poll) if OBJECT in choices else choose(poll)


def choose(poll: PollBase) -> Button:
    """Build the button that opens the form for voting item by item."""
    return labels.vote_button(poll, Text("Choose"))


def object_button(poll: PollBase) -> Button:
    """Build the button that opens the form for objecting to one item."""
    return make_poll_button(poll, Text("Object to one"), "objection raise")


def objected(against: Collection[str]) -> LazyText:
    """Name the items that have an objection, or count them if there are many."""
    ordered = sorted(against, key=lambda number: [*map(int, number.split("."))])
    named = join_and(*ordered) if len(ordered) <= NAMED else Text("{n} parts", n=len(ordered))
    return Plural("Objection to {parts}.", "Objections to {parts}.", n=len(against), parts=named)


# Replies to voters


def answer(choice: str, *, first: bool = False) -> LazyText:
    """Format a choice on one item, such as "yes" or "4 points". Use `capitalize` at the start of a line."""
    if choice != NONE and not choice.startswith("#"):
        return labels.format_button_label((), choice) if first else labels.format_choice((), choice)
    points = parse_scores(VotingMethod.SCORE, choice).get("#1", 0)
    return Plural("{n} point", "{n} points", n=points)


def how_to_vote(rules: PollRules) -> LazyText:
    """Explain, with an example, how to type a vote on several items."""
    if rules.method is VotingMethod.SCORE:
        return Text("Write the points of each part: {example}.", example=Code("1=4, 2=5, 3=0"))
    first, second, *_ = (labels.format_choice((), choice) for choice in list_choices(rules))
    example = Text("{first} 1 to 4, {second} 5", first=first, second=second)
    return Text("Write an answer for all parts, or say which: {example}.", example=Code(example))


def voted_on_all(whole: Poll, choice: str, given: int, of: int) -> tuple[Block, ...]:
    """Render the confirmation of one choice for all items.

    `voted_count` is the number of items that it applied to. The others keep the voter's earlier choice.
    """
    until = Text("You can change it until {closes}.", closes=ShortDateTime(whole.closes_at))
    others = Plural("What you said of {n} other stays.", "What you said of {n} others stays.", n=of - given)
    if choice == AGREE and given == of:
        confirmation = Text("You agree to all {n} parts.", n=of)
    elif choice == AGREE:
        confirmation = Text("You agree to {n} parts. {others}", n=given, others=others)
    elif given == of:
        confirmation = Text("You voted {choice} on all {n} parts.", choice=Bold(answer(choice)), n=of)
    else:
        vote = Bold(answer(choice))
        confirmation = Text("You voted {choice} on {n} parts. {others}", choice=vote, n=given, others=others)
    return Paragraph(
        labels.join_sentences(confirmation, until, *labels.names_follow(whole, whole.voted))
    ), ButtonRow(buttons(whole)[1:])


def voted_by_part(
    whole: Poll, said: Mapping[str, str], waiting: Sequence[str], numbers: Sequence[str], apart: Sequence[str]
) -> tuple[Block, ...]:
    """Render the confirmation of votes on individual items, and name the items that are still pending.

    Args:
        parent: The multipart poll.
        choices: The voter's stored choices by item number.
        pending: The numbers of the items that they have not voted on.
        numbers: All item numbers, in order.
        recused: The items that they do not score because of a conflict of interest.
    """
    by_choice: dict[str, list[str]] = {}
    for number in numbers:
        if number in said:
            by_choice.setdefault(said[number], []).append(number)
    lines: list[LazyText] = [
        Text(
            "{choice}: {parts}",
            choice=Bold(answer(choice, first=True)),
            parts=join_and(*write_numbers(chosen, numbers)),
        )
        for choice, chosen in by_choice.items()
    ]
    if apart:
        lines.append(Text("You do not grade {parts}.", parts=join_and(*apart)))
    visibility_notice = labels.names_follow(whole, whole.voted)
    if not waiting or load_rules(whole.rules).assents:
        lines.append(Text("You can change it until {closes}.", closes=ShortDateTime(whole.closes_at)))
        return Paragraph(join_lines(*lines, *visibility_notice)), *_pages(whole, numbers)
    pending_ranges = join_and(*write_numbers(waiting, numbers))
    lines.append(
        Plural(
            "{n} part waits for your vote: {parts}.",
            "{n} parts wait for your vote: {parts}.",
            n=len(waiting),
            parts=pending_ranges,
        )
    )
    if not whole.is_graded:
        return Paragraph(join_lines(*lines, *visibility_notice)), ButtonRow(buttons(whole))
    last = max((index for index, number in enumerate(numbers) if number in said), default=0)
    next_number = next(number for number in (*numbers[last:], *numbers) if number in waiting)
    next_button = labels.vote_button(
        whole, Text("Next", context="page"), place=str(numbers.index(next_number) + 1)
    )
    return (
        Paragraph(join_lines(*lines, *visibility_notice)),
        ButtonRow((next_button,)),
        *_pages(whole, numbers),
    )


def _pages(whole: Poll, numbers: Sequence[str]) -> tuple[Block, ...]:
    """Render a menu of item ranges, because a chat form has room for only a few scores."""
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
    """Format the line that replaces a multipart poll in the daily message once the member has voted."""
    return Text("You voted: {question}", question=whole.question)


def take_back(whole: PollBase) -> Button:
    """Build a button that withdraws the caller's votes on all items."""
    return make_poll_button(whole, Text("Take my votes back"), "poll vote", choice="-")


# Item lists


def listed(
    whole: Poll, parts: Sequence[tuple[Poll, LazyText | None]], page: int, more: bool
) -> tuple[Block, ...]:
    """Render one page of items, each with its status if given, and a menu to show one of them."""
    lines = join_lines(*(_line(item, state) for item, state in parts))
    options = ((part_label(item), item.key) for item, _ in parts)
    next_button = make_poll_button(whole, Text("More parts"), "poll show", part="parts", page=str(page + 1))
    return (
        Paragraph(lines),
        make_select(Text("Show a part"), "poll show", whole.group_id, "poll", options),
        *((ButtonRow((next_button,)),) if more else ()),
    )


def part_label(part: Poll) -> LazyText:
    """Format an item's number and truncated title."""
    return Text("{part} {title}", part=part.part, title=truncate(part.question, LONGEST))


def _line(part: Poll, state: LazyText | None) -> LazyText:
    number = Bold(part.part)
    if state is None:
        return Text("{part} {title}", part=number, title=truncate(part.question, LONGEST))
    return Text("{part} {title}: {state}", part=number, title=truncate(part.question, LONGEST), state=state)
