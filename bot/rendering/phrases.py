"""Phrases that several features share."""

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
    """Open: 2 polls and 5 actions."""
    of_polls = Plural("{n} poll", "{n} polls", n=polls)
    of_actions = Plural("{n} action", "{n} actions", n=actions)
    of_requests = Plural("{n} request", "{n} requests", n=requests)
    counted = (of_polls, polls), (of_actions, actions), (of_requests, requests)
    each = [words for words, number in counted if number]
    if not each:
        return Text("Nothing is open.")
    return Text("Open: {what}.", what=join_and(*each))


def and_who_facilitates(before: LazyText, names: Sequence[str]) -> LazyText:
    """Adds "Ben facilitates." to a sentence, if anybody does."""
    if not names:
        return before
    who = Plural("{names} facilitates.", "{names} facilitate.", n=len(names), names=join_and(*names))
    return Text("{how} {who}", how=before, who=who)


def rules_name(charter: Charter) -> Text:
    """The name of the rules of a group, in each language."""
    return our_text(charter.title)


def appeal_body(name: str) -> LazyText:
    """Who decides an appeal, at the beginning of a sentence. Rules that name nobody leave it to the group."""
    return verbatim(capitalize_first(name)) if name else Text("A neutral facilitator")


def supporters(count: int, needs: int) -> LazyText:
    """How far an appeal has come that needs support."""
    return Text("{count} of {needs} supporters.", count=count, needs=needs)


def with_group_name(elsewhere: str, need: LazyText) -> LazyText:
    """What waits for somebody. `elsewhere` names its group, if that is another one than here."""
    if not elsewhere:
        return need
    first, *rest = split_lines(need)
    return join_lines(Text("{group}: {need}", group=elsewhere, need=first), *rest)


def name_or_erased(name: str) -> LazyText:
    """A name, unless it was erased."""
    return verbatim(name) if name else Text("Somebody")


def text_or_erased(typed: str, *, alone: bool = False) -> LazyText:
    """What somebody wrote, unless it was erased. `alone`: it has a block to itself, such as a `Quote`."""
    if not typed:
        return Text("(the text was erased)")
    return Text("{typed}", typed=Quoted(typed)) if "\n" in typed and not alone else verbatim(typed)


def with_badge(text: TextArg, mark: LazyText) -> Text:
    """Something that people typed, and what we know of it: "Harbour Co-op ⟦not confirmed⟧". Nobody can type these
    brackets."""
    return Text("{text} ⟦{mark}⟧", text=text, mark=mark)


def disable_links(typed: str) -> str:
    """With a sign that nobody sees in each web address. So it is no link, in a browser, a chat or an e-mail."""
    return re.sub(r"(?i):(?=//)|\bwww(?=\.)", "\\g<0>\u2060", typed)


def end_sentence(typed: str) -> str:
    """What somebody wrote, with a full stop where it has no end of its own and another sentence follows."""
    return (
        _ended(typed) if type(typed) is str else combine_translations(lambda texts: _ended(*texts), (typed,))
    )


def _ended(typed: str) -> str:
    if not typed[-1:].isalnum():
        return typed
    return f"{typed}。" if typed[-1] > FIRST_WIDE else f"{typed}."


def saved(typed: str) -> Text:
    """Repeats what somebody typed."""
    return Text("Saved: “{reason}”", reason=typed)


def on_the_clock(hint: LazyText | None, zone: str) -> LazyText:
    """The hint of a field for a time, on a page."""
    clock = Text("On the clock of {place}.", place=TimezoneCity(zone))
    return Text("{first} {second}", first=hint, second=clock) if hint else clock


def join_lines(first: LazyText, *more: LazyText) -> LazyText:
    """One under the other, in one paragraph."""
    for line in more:
        first = Text("{lines}\n{line}", lines=first, line=line)
    return first


def list_with_overflow(items: Sequence[TextArg], most: int) -> TextArg:
    """A list that names `most`, and counts the others: "Ana, Ben and 3 more"."""
    more = [Plural("{n} more", "{n} more", n=len(items) - most)] if len(items) > most else []
    return join_and(*items[:most], *more)


def and_more(number: int) -> LazyText:
    """Below a list that leaves so many out."""
    return Plural("And {n} more.", "And {n} more.", n=number)


def split_lines(text: LazyText) -> list[LazyText]:
    """What `lines` has put together."""
    last: list[LazyText] = []
    while isinstance(text, Text) and text.args.keys() == {"lines", "line"}:
        above, line = text.args["lines"], text.args["line"]
        assert isinstance(above, Text | Plural)
        assert isinstance(line, Text | Plural)
        text, last = above, [line, *last]
    return [text, *last]


def what_waits(number: int) -> LazyText:
    """The title of what waits for the reader."""
    if not number:
        return Text("Nothing waits for you")
    return Plural("{n} thing waits for you", "{n} things wait for you", n=number)


def with_label(word: LazyText, text: TextArg) -> Text:
    """What a line is about, in bold, and then the line: "**Review this decision:** Send the draft?"."""
    return Text("{word} {text}", word=Bold(word), text=text)


def format_participation_policy(typed: str) -> Text:
    """A group's terms for contributions, wherever somebody is about to take part."""
    return Text("Terms for contributions: {terms}", terms=typed)


def comments_received(n: int) -> LazyText:
    """What the public said to a text."""
    return Plural("{n} comment.", "{n} comments.", n=n) if n else Text("Nobody has commented.")


def answers_given(answered: int, changing: int, waiting: int) -> LazyText:
    """What a group did with the comments of the public. `changing`: so many answers change the text."""
    text = Text("Answered: {n}.", n=answered)
    if changing:
        text = Text("{word} {text}", word=text, text=Text("Led to a change: {n}.", n=changing))
    return Text("{word} {text}", word=text, text=Text("Still waiting: {n}.", n=waiting)) if waiting else text


def join_commas(items: Iterable[TextArg]) -> LazyText:
    """Numbers or notes in a row, without an "and". There is at least one."""
    first, *more = items
    start = first if isinstance(first, Text | Plural) else Text("{text}", text=first)
    return reduce(lambda before, item: Text("{before}, {item}", before=before, item=item), more, start)


def with_late(counted: LazyText, late: int) -> Text:
    """Ends a sentence of numbers. `late`: so many of these things are late."""
    text = Text("{text}.", text=counted)
    return (
        Text("{word} {text}", word=text, text=Plural("{n} is late.", "{n} are late.", n=late))
        if late
        else text
    )
