"""Phrases and text helpers that several features share."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from functools import reduce

from bot.i18n import Bold, LazyText, Plural, Quoted, Text, TextArg, TimezoneCity, join_and, our_text, verbatim
from bot.i18n.translated import combine_translations
from bot.models.charters import Charter
from bot.rendering.role_labels import capitalize_first
from bot.rendering.text_width import FIRST_WIDE


def activity(polls: int, actions: int, requests: int) -> LazyText:
    """Summarise a group's open polls, action items and liaison requests, omitting counts of zero."""
    poll_text = Plural("{n} poll", "{n} polls", n=polls)
    action_item_text = Plural("{n} action", "{n} actions", n=actions)
    request_text = Plural("{n} request", "{n} requests", n=requests)
    counted = (poll_text, polls), (action_item_text, actions), (request_text, requests)
    parts = [part for part, number in counted if number]
    if not parts:
        return Text("Nothing is open.")
    return Text("Open: {what}.", what=join_and(*parts))


def and_who_facilitates(before: LazyText, names: Sequence[str]) -> LazyText:
    """Append "Ben facilitates." to a sentence, unless there are no facilitators."""
    if not names:
        return before
    facilitators = Plural("{names} facilitates.", "{names} facilitate.", n=len(names), names=join_and(*names))
    return Text("{how} {who}", how=before, who=facilitators)


def rules_name(charter: Charter) -> Text:
    """Return the title of a charter as a translatable message."""
    return our_text(charter.title)


def appeal_body(name: str) -> LazyText:
    """Name the body that decides an appeal, capitalised. The default is "A neutral facilitator"."""
    return verbatim(capitalize_first(name)) if name else Text("A neutral facilitator")


def supporters(count: int, needs: int) -> LazyText:
    """Say how many of the required supporters an appeal has."""
    return Text("{count} of {needs} supporters.", count=count, needs=needs)


def with_group_name(elsewhere: str, need: LazyText) -> LazyText:
    """Prefix an inbox item with the name of its group. An empty name leaves the item unchanged."""
    if not elsewhere:
        return need
    first, *rest = split_lines(need)
    return join_lines(Text("{group}: {need}", group=elsewhere, need=first), *rest)


def name_or_erased(name: str) -> LazyText:
    """Return a name as a message, or a placeholder if it has been erased."""
    return verbatim(name) if name else Text("Somebody")


def text_or_erased(typed: str, *, alone: bool = False) -> LazyText:
    """Return user text as a message, or a placeholder if it has been erased.

    Text with several lines is marked as quoted, unless it is `standalone` in a block such as `Quote`.
    """
    if not typed:
        return Text("(the text was erased)")
    return Text("{typed}", typed=Quoted(typed)) if "\n" in typed and not alone else verbatim(typed)


def with_badge(text: TextArg, mark: LazyText) -> Text:
    """Append a badge to user text: "Harbour Co-op ⟦not confirmed⟧". Users cannot type these brackets."""
    return Text("{text} ⟦{mark}⟧", text=text, mark=mark)


def disable_links(typed: str) -> str:
    """Insert an invisible character into each URL, so that browsers, chats and email do not link it."""
    return re.sub(r"(?i):(?=//)|\bwww(?=\.)", "\\g<0>\u2060", typed)


def end_sentence(typed: str) -> str:
    """Add a full stop to user text and its translations if they end in a letter or digit."""
    return (
        _ended(typed) if type(typed) is str else combine_translations(lambda texts: _ended(*texts), (typed,))
    )


def _ended(typed: str) -> str:
    if not typed[-1:].isalnum():
        return typed
    return f"{typed}。" if typed[-1] > FIRST_WIDE else f"{typed}."


def saved(typed: str) -> Text:
    """Confirm that a text was saved, quoting it."""
    return Text("Saved: “{reason}”", reason=typed)


def on_the_clock(hint: LazyText | None, zone: str) -> LazyText:
    """Extend the hint of a date field on a web page with the time zone that applies."""
    note = Text("On the clock of {place}.", place=TimezoneCity(zone))
    return Text("{first} {second}", first=hint, second=note) if hint else note


def join_lines(first: LazyText, *more: LazyText) -> LazyText:
    """Join messages with line breaks into one paragraph."""
    for line in more:
        first = Text("{lines}\n{line}", lines=first, line=line)
    return first


def list_with_overflow(items: Sequence[TextArg], most: int) -> TextArg:
    """Join the first `limit` items and count the rest: "Ana, Ben and 3 more"."""
    more = [Plural("{n} more", "{n} more", n=len(items) - most)] if len(items) > most else []
    return join_and(*items[:most], *more)


def and_more(number: int) -> LazyText:
    """Return the line "And 3 more." that follows a truncated list."""
    return Plural("And {n} more.", "And {n} more.", n=number)


def split_lines(text: LazyText) -> list[LazyText]:
    """Split a message that `join_lines` built back into its lines."""
    last: list[LazyText] = []
    while isinstance(text, Text) and text.args.keys() == {"lines", "line"}:
        above, line = text.args["lines"], text.args["line"]
        assert isinstance(above, Text | Plural)
        assert isinstance(line, Text | Plural)
        text, last = above, [line, *last]
    return [text, *last]


def what_waits(number: int) -> LazyText:
    """Return the title of an inbox with `count` pending items."""
    if not number:
        return Text("Nothing waits for you")
    return Plural("{n} thing waits for you", "{n} things wait for you", n=number)


def with_label(word: LazyText, text: TextArg) -> Text:
    """Prefix text with a bold label: "**Review this decision:** Send the draft?"."""
    return Text("{word} {text}", word=Bold(word), text=text)


def format_participation_policy(typed: str) -> Text:
    """Format a group's participation policy, for display wherever someone is about to contribute."""
    return Text("Terms for contributions: {terms}", terms=typed)


def comments_received(n: int) -> LazyText:
    """Say how many public comments were received."""
    return Plural("{n} comment.", "{n} comments.", n=n) if n else Text("Nobody has commented.")


def answers_given(answered: int, changing: int, waiting: int) -> LazyText:
    """Say how many public comments have a response, led to a change, and are still pending."""
    text = Text("Answered: {n}.", n=answered)
    if changing:
        text = Text("{word} {text}", word=text, text=Text("Led to a change: {n}.", n=changing))
    return Text("{word} {text}", word=text, text=Text("Still waiting: {n}.", n=waiting)) if waiting else text


def join_commas(items: Iterable[TextArg]) -> LazyText:
    """Join one or more items with commas, without a final "and"."""
    first, *more = items
    start = first if isinstance(first, Text | Plural) else Text("{text}", text=first)
    return reduce(lambda before, item: Text("{before}, {item}", before=before, item=item), more, start)


def with_late(counted: LazyText, late: int) -> Text:
    """End a summary of counts with a full stop, and add how many items are overdue, if any."""
    text = Text("{text}.", text=counted)
    return (
        Text("{word} {text}", word=text, text=Plural("{n} is late.", "{n} are late.", n=late))
        if late
        else text
    )
