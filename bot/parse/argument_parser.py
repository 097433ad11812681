"""Gives each word of a typed line to its parameter. Words find their places in this order:

- a first and a last day in one phrase (`date_ranges`)
- names that do not exist, but resemble one that does (`corrections`)
- values with a name
- the short id of the thing that the line is about
- what the command requires, by position; a text without quotes ends where another value begins (`text_ends`)
- the other words, by their kind (`free_words`)

People are told about words that are left over. These are never added to a text.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Sequence
from dataclasses import replace
from itertools import groupby, pairwise, takewhile
from typing import Final

from bot.commands import Choice, Flag, Lines, Many, Person, Record
from bot.frozen import frozen
from bot.moments.checks import are_answers, is_misspelt_date, is_time
from bot.parse.corrections import (
    belongs_nowhere,
    misnamed,
    name_or_value,
    needs_a_name,
    without_commas,
)
from bot.parse.date_ranges import with_range
from bot.parse.doubtful_dates import dated_text, with_end
from bot.parse.free_words import WordPlacer
from bot.parse.lists import read_list
from bot.parse.spec import GROUP, Param, Spec, is_name
from bot.parse.text_ends import TextTrimmer
from bot.parse.tokenizer import LETTERED, SHORT_ID, Word, join_list
from bot.parse.word_kinds import (
    BETWEEN,
    CONTENT,
    MARKS,
    bare,
    is_mention,
    is_text,
    is_value,
    joined,
    longest_time,
    people,
    quoted_items,
    sentence,
    takes_date,
    takes_items,
    takes_people,
    takes_rhythm,
    takes_some_words,
    takes_text,
    takes_time,
    with_dates_apart,
    with_named_ids,
)
from bot.refusals import Fault
from bot.text import Code, Text
from bot.text.vocabulary import pattern

_PROSE: Final = re.compile(r"[\w'’ ]+[.!]?")
_STATES: Final = r"\((?:{open}|{closed}|{due}|no due)"
"""How the end of a label begins that somebody pasted from a suggestion: `P-1 Shall we meet? (open)`."""


_MOST_WORDS: Final = 60
"""Words and texts in quotes of one line that are told apart. What follows is one."""
_AT_ENDS: Final = 20
"""Of a longer text only so many first and last words may be something else."""


@frozen
class PlacedWords:
    """What was typed for each parameter, and what found no place."""

    given: dict[str, str]
    faults: list[Fault]
    unsure: bool = False
    """Some of it may be meant otherwise, so the window opens, filled in."""


def place_words(spec: Spec, words: Sequence[Word], numbered: Collection[str] = ()) -> PlacedWords:
    """Finds the parameter that each word belongs to. `numbered`: the kinds of things that have only a short id."""
    if not all(word.text.isascii() for word in words):
        words = with_dates_apart(words)
    if "lasts" in spec.by_name and bare(words[-1:]) and re.fullmatch(r"\d\S*\?", words[-1].text):
        words = [*words[:-1], Word(words[-1].text[:-1])]  # `meet thursday 10am?`
    words = with_named_ids(spec, _with_long_texts(words))
    placed = _place_plain(spec, words, numbered) or _search(spec, words, numbered)
    # `"Who leads?" Ada, Bob closes:friday by noon`: a value with words from both sides may not be meant.
    joints = _joints(words)
    unsure = placed.unsure or any(joint in value for joint in joints for value in placed.given.values())
    placed = replace(placed, given=with_end(spec, placed.given), unsure=unsure)
    if (dated := dated_text(spec, words, placed.given)) is None:
        return placed
    given = {**placed.given, "text": dated.text}
    if dated.question is None:
        return replace(placed, given=given)
    given.pop(dated.question.field, None)
    return replace(placed, given=given, faults=[*placed.faults, dated.question])


def _with_long_texts(words: Sequence[Word]) -> Sequence[Word]:
    """The words, but the middle of a long text is one. So the longest line takes no longer than one of 60 words."""
    if len(words) <= _MOST_WORDS:
        return words
    found: list[Word] = []
    for is_loose, group in groupby(words, lambda word: not (word.quoted or word.name or is_mention(word))):
        run = [*group]
        if is_loose and len(run) > _MOST_WORDS:
            run[_AT_ENDS:-_AT_ENDS] = [_as_one(run[_AT_ENDS:-_AT_ENDS])]
        found += run
    return found if len(found) <= _MOST_WORDS else [*found[:_MOST_WORDS], _as_one(found[_MOST_WORDS:])]


def _as_one(words: Sequence[Word]) -> Word:
    return Word(sentence(words), newline=words[0].newline)


def _place_plain(spec: Spec, words: Sequence[Word], numbered: Collection[str]) -> PlacedWords | None:
    """The short way for most lines: `P-1 yes reason:"Too late"`, `"Send the report" @ben due:friday`. None where a word
    may be meant otherwise."""
    given: dict[str, str] = {}
    loose: list[Word] = []
    may_go_on = False
    for word in words:
        if not word.name:
            if may_go_on:
                return None  # `due:friday 15:00`
            loose.append(word)
            continue
        param = spec.by_name.get(word.name)
        if param is None or param.name in given:
            return None
        is_list = isinstance(param.kind, Many)
        if not word.quoted and (is_list or word.value.strip(MARKS) != word.value or not word.value):
            return None  # `name:Tea, zone:Paris`
        may_go_on = is_list or not word.quoted
        given[param.name] = word.value
    waiting = [param for param in spec.positional if param.name not in given]
    if loose and waiting and _is_numbered(waiting[0], numbered):
        if loose[0].quoted or not LETTERED.fullmatch(loose[0].text):
            return None
        given[waiting.pop(0).name] = loose.pop(0).text
    if not loose:
        return PlacedWords(given, [])
    if len(waiting) != 1 or not (waiting[0].required and takes_text(waiting[0])):
        return None
    return _place_text(spec, waiting[0], loose, given)


def _place_text(spec: Spec, text: Param, loose: Sequence[Word], given: dict[str, str]) -> PlacedWords | None:
    """The same for the words that are left, where only a text is missing."""
    first, *rest = loose
    if not first.quoted:
        given[text.name] = sentence(loose)
        is_text = text.name not in CONTENT and not spec.params_that(takes_some_words)
        return PlacedWords(given, []) if is_text and _PROSE.fullmatch(given[text.name]) else None
    if rest and (text.name not in CONTENT or is_time(first.text)):
        return None
    given[text.name], placer = first.text, WordPlacer(spec, given)
    return None if placer.place(rest) else PlacedWords(given, [], placer.unsure)


def _search(spec: Spec, words: Sequence[Word], numbered: Collection[str]) -> PlacedWords:
    """The way for all other lines."""
    words = with_range(spec, _with_voter(_with_names(words, spec), spec))
    meant = misnamed(spec, words)
    if meant is None:
        return _Line(spec, numbered).place(words)
    placed = _Line(spec, numbered).place(meant.words)
    if meant.whole and not placed.faults:
        return replace(placed, unsure=placed.unsure or meant.in_text)
    return replace(placed, faults=[*meant.faults, *placed.faults])


def _with_names(words: Sequence[Word], spec: Spec) -> list[Word]:
    """The words, with our names for the parameters in place of those that people typed."""
    renamed: list[Word] = []
    for word in words:
        before = renamed[-1] if renamed and not renamed[-1].quoted else None
        if (word.name or word.text in (":", "=")) and before and (name := _long_name(before, word, spec)):
            renamed[-1] = word._replace(name=name, value=word.value if word.name else "")
            continue
        if word.name:
            word = _renamed(word, spec)
            if before and word.name in spec.by_name and before.text[-1:] in ",;":  # `name:Tea, zone:Paris`
                renamed[-1] = before._replace(text=before.text[:-1], value=before.value[:-1])
        renamed.append(word)
    return renamed


def _long_name(before: Word, word: Word, spec: Spec) -> str:
    """The parameter whose name has two words: `time zone:`, `parts :`. Empty where it has one."""
    whole = f"{before.text}_{word.name}".casefold().removesuffix("_")
    if word.name and (names := spec.also_called(whole)):
        return names[0]
    param = None if word.name in spec.by_name else spec.called(whole)
    return param.name if param and param.name != GROUP else ""


def _renamed(word: Word, spec: Spec) -> Word:
    """With our name for the parameter. Where several may be meant, a word of a choice tells which: `type:ranked`."""
    if word.name in spec.by_name:
        return word
    also = [spec.by_name[name] for name in spec.also_called(word.name)]
    chosen = (param for param in also if isinstance(param.kind, Choice) and is_value(param, word.value))
    param = next(chosen, None) or spec.called(word.name)
    return word if param is None else word._replace(name=param.name)


def _with_voter(words: list[Word], spec: Spec) -> Sequence[Word]:
    """`vote P-1 yes for @amina`: this `for` needs no colon where a mention ends the line."""
    voter, end = spec.by_name.get("for"), sum(not word.name for word in words)
    if voter is None or not isinstance(voter.kind, Person) or end < 3 or not is_mention(words[end - 1]):
        return words
    if spec.called(words[end - 2].text.casefold()) is not voter:
        return words
    return [*words[: end - 2], words[end - 1]._replace(name="for"), *words[end:]]


class _Line:
    """One line of one command, while its words find their places. Words without a name are `loose`."""

    def __init__(self, spec: Spec, numbered: Collection[str]) -> None:
        self._spec, self._numbered = spec, numbered
        self._given: dict[str, str] = {}
        self._placer = TextTrimmer(spec, self._given)
        self._faults: list[Fault] = []
        self._left: list[Word] = []
        """Words that found no place."""

    def place(self, words: Sequence[Word]) -> PlacedWords:
        spec = self._spec
        loose = self._take_id(self._take_named([*map(self._as_heading, words)]))
        self._left += [word for word in loose if word.name and word.quoted]
        loose = [word for word in loose if not (word.name and word.quoted)]
        waiting = [param for param in spec.positional if param.name not in self._given]
        needed = any(param.required for param in spec.positional)
        by_position = needed or any(map(takes_text, waiting))
        if loose and (by_position or not self._placer.try_place(loose)):
            if not needed and self._take_only_name(loose):
                return PlacedWords(self._given, self._faults)
            if not needed and (unsure := name_or_value([word.text for word in loose], spec, self._given)):
                return PlacedWords(self._given, [*self._faults, Fault("", unsure)])
            self._take_by_position(waiting, loose)
        return PlacedWords(self._given, [*self._faults, *self._left_over()], self._placer.unsure)

    def _take_only_name(self, loose: Sequence[Word]) -> bool:
        """`group set name The tea group`: where every value needs its name, the first word is one. Returns whether it
        was."""
        if self._spec.positional or len(loose) < 2 or loose[0].quoted:
            return False
        param = self._spec.called(loose[0].text.casefold())
        if param is None or param.name in self._given:
            return False
        rest = loose[1:] if takes_text(param) else self._placer.without(loose[1:], 1, 1)
        others = {each.name for each in self._spec.params} - {param.name, GROUP}
        called = (self._spec.called(word.text.casefold()) for word in rest)
        if any(other and other.name in others for other in called):
            return False  # `name Tea zone Paris`, but not `name The new tea group`
        self._given[param.name] = joined(rest)
        return True

    def _as_heading(self, word: Word) -> Word:
        """A word that only ends in a colon is no name, unless a parameter has it: `concern: it is late`."""
        is_name = word.value or word.quoted or word.text[-1:] != ":" or word.name in self._spec.by_name
        return word if is_name else word._replace(name="", value=word.text)

    # `name:value`

    def _take_named(self, words: Sequence[Word]) -> list[Word]:
        """Takes the values with a name. Returns the other words."""
        loose: list[Word] = []
        place = 0
        while place < len(words):
            word, behind = words[place], words[place + 1 :]
            param = self._spec.by_name.get(word.name)
            if param is None:
                loose.append(word)
                place += 1
                continue
            before = self._given.get(param.name, "")
            if before and not isinstance(param.kind, Many):
                self._faults.append(Fault(param.name, Text("{name} is given twice.", name=Code(param.name))))
            has_value = bool(word.value or word.quoted)
            if has_value:
                behind = [word._replace(text=word.value, name=""), *behind]
            own = self._own(param, behind)
            self._given[param.name] = ""  # It is no place for other words.
            if isinstance(param.kind, Flag) and not has_value and not (own and is_value(param, own[0].text)):
                self._given[param.name], own = "yes", ()  # `--secret`
            self._placer.unsure |= not own and param.name == "parts"  # They were to be pasted.
            if own:
                is_clear = own[0].quoted and not isinstance(param.kind, Many)
                lacks_text = not is_clear and self._lacks_text(words, [*loose, *behind[len(own) :]])
                place += self._take_value(param, own, lacks_text)
            place += not has_value  # The name stood alone.
            if before and isinstance(param.kind, Many):  # `options:Tea options:Cake`
                self._given[param.name] = join_list((before, self._given[param.name]))
        return loose

    def _own(self, param: Param, words: Sequence[Word]) -> Sequence[Word]:
        """The words behind a name that may be its value: a text in quotes, or all up to the next name or text."""
        if words and words[0].quoted:
            return words[: quoted_items(words)[1] if takes_items(param) else 1]
        prose = [word for word in words if takes_text(param) and word.name not in self._spec.by_name]
        return [*takewhile(lambda word: not word.quoted and (not word.name or word in prose), words)]

    def _lacks_text(self, words: Sequence[Word], others: Sequence[Word]) -> bool:
        """Whether a text is needed, and is neither given by its name nor among `others`."""
        named = {word.name for word in words}
        texts = (param for param in self._spec.positional if param.required and takes_text(param))
        if all(param.name in named for param in texts) or any(map(is_text, others)):
            return False
        loose = [*takewhile(lambda word: not word.name, others)]
        left = self._placer.copy().place(loose, names=False)
        return all(map(_is_id, left))

    def _take_value(self, param: Param, words: Sequence[Word], lacks_text: bool) -> int:
        """Gives a named parameter the first of these words. Returns how many. `lacks_text`: the others have to leave a
        text that is needed."""
        kind, given = param.kind, self._given
        if words[0].quoted:
            items, taken = quoted_items(words) if takes_items(param) else ([words[0].text], 1)
            if lacks_text and taken > 1 and words[taken - 2].quoted:  # `options:"A, B" "Which?"`
                items, taken = items[:-1], taken - 1
            given[param.name] = join_list(items) if len(items) > 1 else items[0]
            return taken
        if isinstance(kind, Many):
            return self._take_list(param, words, lacks_text)
        taken = self._placer.length(param, words)
        if taken:
            names, _ = people(words) if takes_people(param) else ((), 0)
            given[param.name] = ", ".join(names) or joined(words[:taken])
            return taken
        ends = (place for place, word in enumerate(words[1:], 1) if self._lacks_id() and _is_id(word))
        words = words[: next(ends, len(words))]
        if not takes_text(param) or param.name == GROUP or (lacks_text and param.name == "part"):
            taken = 1 if lacks_text or param.name == GROUP else self._placer.length_of_name(words)
            self._placer.unsure |= lacks_text and takes_text(param) and len(words) > 1
            given[param.name] = joined(words[:taken])
            return taken
        last = read_list(joined(words)).items[1:][-1:] if takes_items(param) else ()
        is_last_item = any(is_time(item) or is_misspelt_date(item) for item in last)
        self._placer.unsure |= is_last_item  # `parts: Week 1, Week 2`
        given[param.name] = sentence(words)
        if not (lacks_text or is_last_item):
            self._take_sentence(param, words, first=False)
        return len(words)

    def _take_list(self, param: Param, words: Sequence[Word], lacks_text: bool) -> int:
        """`options:Red, Green, Blue friday`"""
        takes_roles = isinstance(param.kind, Many) and param.kind.roles
        mentions = (place for place, word in enumerate(words[1:], 1) if is_mention(word) and not takes_roles)
        end = next(mentions, len(words))
        if lacks_text:
            parted = [word.text[-1:] in ",|;" or after.text in BETWEEN for word, after in pairwise(words)]
            end = min(end, next((place for place, goes_on in enumerate(parted, 1) if not goes_on), end))
            self._placer.unsure |= 1 < end < len(words)
        taken = self._placer.take_list(param, words[:end])
        if not taken:
            self._given[param.name], taken = joined(words[:end]), end
        return taken

    # By position

    def _lacks_id(self) -> bool:
        first = self._spec.positional[0] if self._spec.positional else None
        return first is not None and first.name not in self._given and _is_numbered(first, self._numbered)

    def _take_id(self, loose: list[Word]) -> list[Word]:
        """Takes the short id of the thing that the command is about: it is first, last (`vote yes P-1`), or beside
        a text in quotes. Returns the other words."""
        if not loose or not self._lacks_id():
            return loose
        param = self._spec.positional[0]
        # `extend 2 january`, but not `extend 2 friday`
        is_day = loose[0].text.isdecimal() and not longest_time(loose[1:])
        is_day = is_day and (longest_time(loose) > 1 or self._placer.begins_value(loose))
        short_id = LETTERED if isinstance(param.kind, Record) and param.kind.lettered else SHORT_ID
        is_id = short_id.fullmatch(loose[0].text.rstrip(":,")) is not None and not is_day
        if is_id and (not loose[0].quoted or len(loose) > 1):
            is_all = self._spec.command.reads and len(self._spec.positional) == 1
            taken = _label(loose, r"\(" if is_all else _STATES)
            self._given[param.name] = joined(loose[:taken]).rstrip(":,")
            return loose[taken:]
        parted = any(word.quoted for word in loose)
        places = range(len(loose)) if parted else (len(loose) - 1,)
        if place := next((place for place in places if _is_id(loose[place])), 0):
            self._given[param.name] = loose[place].text
            return [*loose[:place], *loose[place + 1 :]]
        return loose

    def _take_by_position(self, waiting: Sequence[Param], loose: Sequence[Word]) -> None:
        """What is needed takes the words that fit its kind, wherever they are, else the next word. The text takes
        what is in quotes, or what remains."""
        counts = loose[0].text.isdecimal() and self._placer.begins_value(loose)  # `edit 90 minutes`
        if loose[-1].text.isdecimal() and not loose[-1].quoted:  # `edit friday 4`, `edit length 45`
            is_length = len(loose) == 2 and "lasts" in (loose[0].text, *self._spec.also_called(loose[0].text))
            counts = counts or is_length or bool(self._placer.for_time(joined(loose)))
        lacks_only_id = len(waiting) == 1 and waiting[0].required and _is_numbered(waiting[0], self._numbered)
        if lacks_only_id and not counts:
            start, end = self._placer.find(waiting[0], loose) or (0, 1)  # `by D-2`, `close "Shall we meet?"`
            self._given[waiting[0].name] = joined(loose[start:end])
            loose = self._placer.without(loose, start, end)
        waiting = [param for param in waiting if not _is_numbered(param, self._numbered)]
        text = next((param for param in waiting if takes_text(param)), None)
        before = waiting[: waiting.index(text)] if text else waiting
        rhythms = (each for each in waiting[len(before) + 1 :] if takes_rhythm(each) and not takes_date(each))
        before = [*before, *(param for param in rhythms if self._placer.find(param, loose))]
        typed = sentence(loose)
        for number, param in enumerate(before):
            if loose:
                loose = self._take_one(param, before[number + 1 :], loose, text)
        if text is not None and loose:
            loose = self._take_text(text, loose)
            if self._spec.params_that(takes_rhythm) and text.name not in CONTENT:  # `host weekly from may`
                self._placer.unsure |= self._given.get(text.name, "") not in typed
        left = self._placer.place(loose)
        if left and (needed := self._needed(with_ids=text is None)) is not None and needed is not text:
            self._given[needed.name], left = joined(left), []  # It does not fit, and is told so.
        self._left += left

    def _needed(self, *, with_ids: bool = False) -> Param | None:
        """The first parameter that is required and has no value yet."""
        lacks = (param for param in self._spec.positional if param.required and param.name not in self._given)
        return next((param for param in lacks if with_ids or not _is_numbered(param, self._numbered)), None)

    def _take_one(
        self, param: Param, following: Sequence[Param], loose: Sequence[Word], text: Param | None
    ) -> Sequence[Word]:
        """Gives a parameter its value. Returns the other words."""
        placer = self._placer
        if span := placer.find(param, loose):
            start, end = span
            later = any(longest_time(loose[end + skipped :]) for skipped in (0, 1))
            if not param.required and following and takes_time(following[0]) and not later:
                return loose  # One date alone is the end.
            if start and text and isinstance(param.kind, Choice) and not any(word.quoted for word in loose):
                placer.unsure |= loose[start - 1].text[-1:] not in ".!?,"
            value, loose = loose[start:end], placer.without(loose, start, end)
        elif (
            param.required
            and takes_time(param)
            and any(times := [word.quoted and is_value(param, word.text) for word in loose])
        ):
            place = times.index(True)  # `meet "Monthly call" "in 2 days"`
            value, loose = loose[place : place + 1], [*loose[:place], *loose[place + 1 :]]
        else:
            loose = loose[len(loose) > 1 and placer.is_little(loose[0]) :]  # `join as government`
            quoted = [place for place, word in enumerate(loose) if word.quoted]
            is_searched = isinstance(param.kind, Choice) and "search" in self._spec.by_name
            is_other = takes_time(param) or is_searched  # `poll list budget`
            if (not param.required and is_other) or (text is not None and quoted == [0]):
                return loose  # `"All agree" consensus`
            taken = 1 if text or following or loose[0].quoted else placer.length_of_name(loose)
            if text and quoted:
                taken = quoted[0] or 1  # `rough consensus "All agree"`
            value, loose = loose[:taken], loose[taken:]
        names, _ = people(value) if takes_people(param) else ((), 0)
        self._given[param.name] = ", ".join(names) or joined(value)
        return loose

    # A text

    def _take_text(self, param: Param, loose: Sequence[Word]) -> Sequence[Word]:
        """Takes the text in quotes, or all words but those at the ends that are something else. Returns the other
        words."""
        placer, given = self._placer, self._given
        given[param.name] = ""  # It is no place for other words.
        quoted = [place for place, word in enumerate(loose) if is_text(word)]
        texts = [place for place in quoted if not placer.for_time(loose[place].text)]
        is_alone = len(quoted) > 1 or len(loose) == 1
        if quoted and not texts and (is_alone or are_answers(loose[quoted[0]].text)):
            texts = quoted  # `"friday" "monday"`, `friday "Monday or Tuesday"`
        if not quoted and placer.is_no_text(loose, param) and placer.try_place(loose):
            del given[param.name]  # `action @ben`: what to do is asked for.
            return ()
        if not texts:
            for place in quoted:
                placer.place(loose[place : place + 1])
            self._take_sentence(param, [word for word in loose if not word.quoted])
            return ()
        place = texts[0]
        before, after = loose[:place], loose[place + 1 :]
        if before and self._spec.called(before[-1].text.casefold()) is param:
            before = before[:-1]  # `question "Tea?"`
        goes_on = param.name == "list" and len(loose) > 1  # `"Ana Diaz", government`
        needed = self._needed()
        attempt = placer.copy()
        strangers = attempt.place(before, names=False)
        if not goes_on and (not strangers or (needed is not None and needed.name in attempt.given)):
            placer.accept(attempt)
            self._left += strangers  # `remind ben tomorrow "call"`
            given[param.name] = loose[place].text
            return after
        other = needed or (placer.text_asked_for() if self._spec.is_about_thing else None)
        if other is not None and not after and not goes_on:
            # `remind Tea "30 february"`, `vote yes "because"`
            given[param.name], given[other.name] = joined(before), loose[place].text
            placer.unsure |= needed is None and isinstance(param.kind, Lines)
            return ()
        self._take_sentence(param, loose)
        return ()

    def _take_sentence(self, param: Param, loose: Sequence[Word], *, first: bool = True) -> None:
        """Gives a text its words, where they are not in quotes. Other values behind them are taken off, and (`first`)
        before them. Where a part is in quotes or has a colon, the window opens."""
        placer = self._placer
        questions = (place for place, word in enumerate(loose[:-1], 1) if word.text.endswith("?"))
        end = next(questions, len(loose))
        rest, loose = loose[end:], loose[:end]
        if rest and not placer.try_place(rest):
            loose = [*loose, *rest]
        if len(loose) > 1 and param.name != "list":  # A date at its end belongs to its last line.
            loose = placer.trim(loose) if first else placer.trim_end(loose)
        while len(loose) > first and loose[-1].name and is_name(loose[-1].name):
            self._left, loose = [loose[-1], *self._left], loose[:-1]
        named = any(word.name and not word.text[0].isupper() for word in loose)
        parted = len(loose) > 1 and any(word.quoted for word in loose)
        parted |= param.name == "question" and any(word.text in ("|", "parts") for word in loose)
        if named or parted or (len(loose) > 1 and placer.may_end_otherwise(loose, param)):
            placer.unsure = True
        self._given[param.name] = sentence(loose)

    # What found no place

    def _left_over(self) -> list[Fault]:
        """What is told about these words, if no place is found for them after all."""
        left = self._left
        if not left or self._placer.add_time(left):
            return []
        # With other faults or unknown names, nobody can say how the line should read.
        if self._faults or any(word.name for word in left):
            return [Fault("", belongs_nowhere(left[0], self._spec))]
        if date := self._placer.for_misspelt_date(joined(left)):
            self._given[date.name] = joined(left)
            return []
        if param := self._placer.for_items(left):
            items = read_list(joined(left)).items
            if len(items) > 1 and len(left) == 1 and left[0].quoted:  # `"Where?" "Nairobi, Geneva" friday`
                self._given[param.name] = left[0].text
                return []
            return [without_commas(param, items if len(items) > 1 else [word.text for word in left])]
        if "about" in self._spec.command.form and "about" not in self._given:
            # `meet "Monthly call" thursday 14:00`, `meet thursday Budget 14:00`
            if len(left) > 1 and self._placer.add_time(left[-1:]):
                left = left[:-1]
            elif len(left) > 1 and self._placer.add_time(left[:1]):
                left = left[1:]
            self._given["about"] = joined(left) if left[-1].quoted else joined(left).rstrip(",;:-– ")
            self._placer.unsure |= not left[0].quoted or len(left) > 1
            return []
        # What ends something for others acts only on a line that was understood.
        rest = ((Text("Leave it out"), ""),) if self._given and not self._spec.command.ends else ()
        return [Fault("", needs_a_name(joined(left), self._spec, self._given), rest, edits=True)]


def _joints(words: Sequence[Word]) -> list[str]:
    """The last word before each named value, and the first one behind it."""
    if not any(word.name for word in words):
        return []
    runs = groupby(words, lambda word: not (word.name or word.quoted))
    parts = [[*group] for is_loose, group in runs if is_loose]
    return [f"{before[-1].text} {after[0].text}" for before, after in pairwise(parts)]


def _is_numbered(param: Param, numbered: Collection[str]) -> bool:
    return isinstance(param.kind, Record) and param.kind.kind in numbered


def _is_id(word: Word) -> bool:
    return not word.quoted and LETTERED.fullmatch(word.text.rstrip(":,")) is not None


def _label(words: Sequence[Word], states: str) -> int:
    """How many words name a thing: its short id, or a whole label that was pasted, up to its state in brackets."""
    for place, word in enumerate(words[1:], 1):
        if word.quoted or word.name:
            break
        if pattern(states).match(word.text):
            ends = (end for end in range(place, len(words)) if words[end].text.endswith(")"))
            return next(ends, 0) + 1
    return 1
