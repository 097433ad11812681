"""A typed line acts at once only if nothing in it was guessed. Else people read what we understood, and press.

Dates, people, ids and choices are known by their kind, and words that fit nowhere are refused. So a line can do what
nobody meant in two ways only: a text without quotes takes words that are no part of it, or no verb says what to do.

Such a text is taken only if it has the form of its `Wording`. No list knows what people say. So this asks for what
grammar has few of: pronouns, question words, prepositions, and words that take something back. The other signs need
no language: a capital, a date, an id, a word of something that is there already.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from typing import Final

from bot import likely
from bot.blocks import Block, Button, Buttons, Paragraph, Style
from bot.boundary import Reply, Suggestion
from bot.commands import Choice, Wording
from bot.feature import Call
from bot.moments import Purpose
from bot.moments.lengths import is_duration
from bot.moments.moves import Move
from bot.offers import EDIT, ask_about_all, confirmation
from bot.parse import drafts
from bot.parse.resolver import check_typed, date_in
from bot.parse.schedule import moment_in
from bot.parse.spec import SURE, WINDOW, Param, Spec, spec_of
from bot.parse.synonyms import VERBS, first_words_meant, verbs_meant
from bot.parse.values import KEY_MARK, BadValue
from bot.parse.word_kinds import MARKS, takes_date
from bot.ports import T
from bot.ready import PreparedCommand, command_of, press_button
from bot.refusals import Refusal, Why, WindowNeeded
from bot.rights import check_rights
from bot.text import At, Bold, Text, Words, verbatim
from bot.text.phrases import labelled, lines
from bot.text.vocabulary import pattern, spelt_out


def _any_of(words: str) -> str:
    """A pattern for whole words, also in a script without blanks."""
    return rf"(?<![^\W\u3400-\u9fff])(?<![-'’])(?:{words})(?![^\W\u3400-\u9fff]|-)"


_CORRECTS: Final = _any_of(
    "(?:(?:{no}|{or}|oh)[, ]+)?(?:{sorry}|{actually}|{i mean}|{never mind}|instead(?! of)|nvm|hm+|make that)"
    r"|(?:no|oh)[, ]+wait|wait[, ]+no|(?:^|(?<=, ))(?:wait|{no}|{not})(?=,|$| \d)|(?<=, ){not}"
)
_POLITE: Final = _any_of("{please}|{thanks}|{regards}")
_ME: Final = _any_of("{i}|{me}|{my}|mine|myself")
_PERSON: Final = _ME + "|" + _any_of("you|your|(?-i:[Uu]s)|(?-i:[Ii]t)")
_WE: Final = _any_of("{we}|{our}")
_DENIES: Final = _any_of("{no}|{not}|{none}|{nothing}|{never}|cannot|{but}|{if}|{maybe}|{except}|unless")
ASKS: Final = (
    r"[?？؟]|^(?:{who}|whos|what|when|where|which|how|{why}|is|are|can|could|do|does|did|should|shall"
    r"|(?-i:any))\b"
)
_TORN_END: Final = r"\s(?-i:to|of|from|for|with|and|or|is|are|was|will|the|a|not|until|about|this|that)$"
_TORN: Final = rf"^(?-i:of|from|before|after|with|and|or|is|are|should|was|the$|that$|this$)\b|{_TORN_END}"
"""No text begins or ends so: its other half was taken for a date, or for a verb."""
_JOINS: Final = r"^(?:to|that|about) "
_POINTS: Final = r" <?(?:@|https?://)|^<?@|^\d+$|\.\.\.$|…$"
_CHANGES: Final = tuple(f"thing {verb}" for verb in ("withdraw", "edit", "extend", "decline", "undo"))
"""What is done to something that is there."""
_FEW: Final = 3
"""Words of an order to us, also with a capital: `Strike that note`."""
_TELLING: Final = r"\w{4,}"
_MOST_THINGS, _LONGEST = 3, 300
"""Things that a line may be about, the next ones first. And characters of a value that are shown."""

Reading = tuple[Words, Spec, Mapping[str, str]]
"""What a line may mean: the words on its button, the command, and its values."""


def is_talk(text: str) -> bool:
    """Whether words are said to somebody, and so are no name and no title."""
    signs = (_CORRECTS, _POLITE, _PERSON, ASKS, _TORN, _POINTS)
    return _denies(text) or any(pattern(sign).search(text) for sign in signs)


def _denies(text: str) -> bool:
    """Whether it has a negation or a condition."""
    return pattern(_DENIES).search(spelt_out(text)) is not None


def _asks_group(text: str) -> bool:
    is_about_state = re.match(r"(?i)(?:where|how) (?:are|do) we (?:on|with|at|stand|doing)\b", text)
    return bool(pattern(_WE).search(text) and pattern(ASKS).search(text)) and not is_about_state


def begins_with_change(text: str) -> bool:
    """`remove the logo`, `move it`"""
    first = text.partition(" ")[0].strip(MARKS)
    return bool(verbs_meant("thing", first, _CHANGES)) and not _denies(first)


def is_plain(text: str, wording: Wording, *, is_first: bool) -> bool:
    """Whether a text without quotes has the form of its kind. `is_first`: it stands where a verb could."""
    if "\n" in text:
        return True  # It was pasted.
    if not any(map(str.isalnum, text)):
        return text == "-" and not is_first  # It empties a field.
    is_small, count = text[:1].islower(), len(text.split())
    is_order = begins_with_change(text) or (count == 1 and text.casefold() in VERBS)
    if is_first and is_order and (is_small or count <= _FEW):
        return False
    if wording is Wording.NAME:
        return not is_talk(text)
    if pattern(_CORRECTS).search(text) or pattern(_TORN).search(text):
        return False
    if wording is Wording.PROPOSAL:
        is_word = text.isascii() and text.isalnum()
        return not (
            is_small
            or is_word
            or _denies(text.split(maxsplit=1)[0])
            or pattern(f"{_POLITE}|{_ME}|{_POINTS}").search(text)
        )
    return not (is_first and is_small and pattern(f"{ASKS}|{_PERSON}|{_POLITE}").search(text))


def ask_first(call: Call[T], ready: PreparedCommand[T]) -> Reply | None:
    """What we understood, with a button for each reading. None: nothing was guessed, or its window shows all."""
    spec, given = ready.spec, ready.given
    doubted = [
        each for each in ready.loose_texts if not _is_plain(ready, each) or _names_member(call, ready, each)
    ]
    things = _things_meant(call, ready, is_doubted=bool(doubted))
    others = [
        reading
        for each in (doubted or ready.loose_texts)[:1]
        for reading in _other_readings(call, ready, each)
    ]
    if not (things or others) and (not doubted or ready.missing or ready.unsure):
        return None
    if not (things or others) and pattern(_TORN_END).search(given[doubted[0].name]):
        raise WindowNeeded(spec.path)  # Only who typed it can mend it.
    check_rights(call, spec, given)
    values = check_typed(call, spec, ready.values, given, ready.words)
    for name, guard in ready.handler.guards.items():
        if values.get(name) is not None:
            guard(call, values[name])
    if not ready.missing and (own := ready.handler.understands) and own(call, spec.command(**values)):
        return None
    command, typed = spec.command, {**given, WINDOW: "yes"} if ready.unsure else given
    title = command.title or command.about
    buttons = [likely.offer(call, command.submit or title, spec, typed, style=Style.PRIMARY)]
    buttons += [likely.offer(call, *each) for each in others]
    if command.opposite and not others:
        opposite, thing = spec_of(call.registry.commands[command.opposite].command), spec.positional[0].name
        named = {thing: given[thing]} if thing in given else {}
        buttons.append(likely.offer(call, opposite.command.title or opposite.command.about, opposite, named))
    buttons.append(likely.offer(call, Text("Edit"), spec, given, EDIT))
    said = (
        labelled(each.kind.label or each.kind.about, Text("“{text}”", text=given[each.name][:_LONGEST]))
        for each in spec.params
        if given.get(each.name) and not each.is_key
    )
    new = Paragraph(lines(Text("{title}", title=Bold(title)), *said)), Buttons(tuple(buttons))
    there = with_buttons(call, command.makes, things)
    blocks = (*new, *there)
    if there and doubted and _is_first(ready, text := given[doubted[0].name]) and not _asks_group(text):
        blocks = (*there[1:], Paragraph(Text("Or is it something new?")), *new)
        if likely.asks(text) and text[0].islower() and "?" not in text:
            return Reply(blocks, Why.INCOMPLETE, reader=call.reader)  # What is shown is the answer.
    return Reply((Paragraph(likely.DO_YOU_MEAN), *blocks), Why.INCOMPLETE, reader=call.reader)


def confirm(call: Call[T], ready: PreparedCommand[T]) -> Reply | None:
    """The question before something ends. None: its command has understood all words."""
    question = None
    if ready.is_doubtful and ready.handler.question is not None:
        question = ready.handler.question(call, command_of(call, ready))
        if question is None and not ready.others:
            return None
    given = {**ready.given, SURE: f"{KEY_MARK}yes"}
    if ready.others:
        question = ask_about_all(ready.spec.command, ready.things)
        given[ready.spec.positional[0].name] = ", ".join(ready.things)
    key = drafts.keep(call, ready.spec, given)
    return replace(confirmation(ready.spec.command, key, question), reader=call.reader)


def _is_first(ready: PreparedCommand[T], text: str) -> bool:
    """Whether nothing but an id stands between the command and a text: not "me", no date, no name of a value."""
    first = text.partition(" ")[0].strip(MARKS)
    return any(word.text.strip(MARKS) == first for word in ready.words[: 1 + ready.spec.is_about_thing])


def _is_plain(ready: PreparedCommand[T], param: Param) -> bool:
    text, wording = ready.given[param.name], param.kind.wording
    assert wording is not None
    first, line = text.partition(" ")[0], ready.request.line
    for date in filter(None, (ready.given.get(each.name) for each in ready.spec.params_that(takes_date))):
        is_length = date[0].isdecimal() and is_duration(date)
        if f"{date} {first}" in line and (is_length or first[0].isdecimal()):
            return False  # The date may go on: `15 min ahead of the call`, `thursday 1700Z`.
        if wording is Wording.PROPOSAL and re.search(r"[,.;] [^\W\d]+(?: [^\W\d]+)?$", text):
            return False  # Its last words may lead to the date: `Adopt the plan, objections by friday`.
    if "to" in ready.spec.by_name and _is_first(ready, text) and "to" in text.split()[1:_FEW]:
        return False  # `remind Cleo to vote`
    if f" until {first} " in line:
        return False  # `every monday until march to vote`
    if first in ready.spec.path.split()[1:] or _choice_before(ready, text):
        return False
    if wording is Wording.PROPOSAL and ready.spec.command.makes and _names_verb(ready):
        wording = Wording.SENTENCE
    return is_plain(text, wording, is_first=_is_first(ready, text))


def _names_member(call: Call[T], ready: PreparedCommand[T], param: Param) -> bool:
    """Whether its first word may say for whom it is: `remind dan about the slides`."""
    first, group = ready.given[param.name].partition(" ")[0], call.group_or_none
    if group is None or "to" not in ready.spec.by_name or not _is_first(ready, first):
        return False
    return bool(call.tx.find_named(group.id, first, None, member=True))


def _names_verb(ready: PreparedCommand[T]) -> bool:
    """`poll open …` says that it is a new one. `poll …` does not."""
    return " " in ready.spec.path and f"{ready.spec.path} " in ready.request.line.casefold()


def _choice_before(ready: PreparedCommand[T], text: str) -> Param | None:
    """The choice whose value may be the first word: `remind everyone comments are due`."""
    first, _, rest = text.partition(" ")
    free = (each for each in ready.spec.params if each.name not in ready.given and rest and first.islower())
    return next((each for each in free if isinstance(each.kind, Choice) and each.kind.meant(first)), None)


def _things_meant(call: Call[T], ready: PreparedCommand[T], *, is_doubted: bool) -> Sequence[Suggestion]:
    """What is there already, where a line that makes a new one may be about it: `call close`, `meeting 15:00`."""
    kind = ready.spec.command.makes
    if not kind or call.group_or_none is None or _names_verb(ready):
        return ()
    text = next((ready.given[each.name] for each in ready.loose_texts), "")
    is_any = (
        ready.lacks_verb
        or (bool(ready.missing) and likely.asks(text))
        or (_is_first(ready, text) and _is_for_us(call, ready, text, is_doubted=is_doubted))
    )
    is_small = text[:1].islower() and (is_doubted or _is_first(ready, text))
    if not (is_any or is_small or (is_doubted and re.search(r"\d", text))):
        return ()
    things = next_things(call, kind)
    return likely.named(call, things, text) or (things if is_any else ())


def _is_for_us(call: Call[T], ready: PreparedCommand[T], text: str, *, is_doubted: bool) -> bool:
    """Whether a text may tell us what to do: by a verb of ours, or since it is talk."""
    kind, first = ready.spec.command.makes, text.partition(" ")[0]
    if begins_with_change(text) or (is_doubted and (first.casefold() in VERBS or first_words_meant(first))):
        return True
    if not (first.islower() or ready.missing or ready.unsure):
        # While members are asked something, one more proposal may be an answer to that.
        return [each.kind.wording for each in ready.loose_texts] == [
            Wording.PROPOSAL
        ] and "parts" not in ready.given
    if _asks_group(text):
        return False
    if ready.unsure and "?" not in text and likely.wishes(call, kind):
        return True
    paths, words = call.registry.commands, re.findall(_TELLING, text.casefold())
    has_verb = any(f"{kind} {word}" in paths or verbs_meant(kind, word, paths) for word in words)
    if first.islower():
        return is_talk(text) or first == text or bool(ready.missing) or (is_doubted and has_verb)
    return bool(
        pattern(_ME).search(text) or (has_verb and "?" not in text) or (ready.missing and is_talk(text))
    )


def next_things(call: Call[T], kind: str) -> Sequence[Suggestion]:
    """The few that a line is most likely about. None of them has ended."""
    things = call.registry.records[kind].suggest(call, "", lambda thing: not getattr(thing, "ended_at", None))
    return things[:_MOST_THINGS]


def _other_readings(call: Call[T], ready: PreparedCommand[T], param: Param) -> Iterator[Reading]:
    """Without what was taken back, with the other date, or with its first word as a choice."""
    spec, given, text = ready.spec, ready.given, ready.given[param.name]
    if (choice := _choice_before(ready, text)) and isinstance(choice.kind, Choice):
        first, _, rest = text.partition(" ")
        label = {each.value: words for each, words in choice.kind.labels}.get(choice.kind.meant(first) or "")
        yield label or verbatim(first), spec, {**given, choice.name: first, param.name: rest}
    pieces = [each.strip(f"{MARKS}.!") for each in pattern(f"{_CORRECTS}|{_POLITE}").split(text)]
    when = next((each.name for each in spec.params_that(takes_date) if given.get(each.name)), "")
    for each in spec.params_that(takes_date):
        if each.name in ready.missing and (date := date_in(call, text)[0]):  # `ben tomorrow to vote`
            rest = pattern(_JOINS).sub("", text.partition(date)[2].strip(MARKS)) or text.partition(date)[0]
            label = Text("{date}: “{text}”", date=date, text=rest[:_LONGEST])
            yield label, spec, {**given, each.name: date, param.name: rest}
    if len(pieces) < 2 or _is_plain(ready, param):
        return
    other, _ = date_in(call, rest := " ".join(filter(None, pieces))) if when else ("", None)
    if not other:
        yield from ((verbatim(each), spec, {**given, param.name: each}) for each in pieces[:3] if each)
        return
    rest = pattern(_JOINS).sub("", " ".join(rest.replace(other, "").split()).strip(MARKS))
    first, second = sorted((given[when], other), key=ready.request.line.find)
    for date in (*_corrected(call, first, second), first):
        with suppress(BadValue):
            label = Text("{at}", at=At(moment_in(date, call.reader, call.at, Purpose.START)))
            yield label, spec, {**given, when: date, param.name: rest}


def _corrected(call: Call[T], first: str, second: str) -> Sequence[str]:
    """The second date, with what it leaves out taken from the first: `friday 2pm, no wait, monday`."""
    with suppress(BadValue):
        at = moment_in(first, call.reader, call.at, Purpose.START)
        return Move(present=at, now=call.at, zone=call.reader.zone, purpose=Purpose.START).meanings(second)
    return (second,)


def with_buttons(call: Call[T], kind: str, things: Sequence[Suggestion]) -> Sequence[Block]:
    """These things as they are shown: they have a button for all that can be done with them."""
    for path in (f"{kind} next", f"{kind} show", f"{kind} list") if things else ():
        handler = call.registry.commands.get(path)
        if handler is None or not handler.command.reads or (path.endswith("show") and things[1:]):
            continue
        key = call.registry.records[kind].find(call, things[0].value, False).key
        thing = ((kind, key),) if path.endswith("show") else ()
        with suppress(Refusal):
            shown = press_button(call, Button(handler.command.about, path, thing))
            return Paragraph(likely.OR_THIS), *likely.blocks(call, kind, things, shown.blocks)
    return ()
