"""Where do words without a name belong?

A mention is a person. A phrase that is a date belongs to a moment, and the word of a choice to that choice.
Items between separators are a list. What fits two parameters, or none, is left over: it is asked about.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from itertools import takewhile
from typing import Final

from bot.commands import Flag, Length, Lines, Many, Record
from bot.feature import anything
from bot.moments.checks import (
    BOUNDS,
    OF,
    REPEATS,
    SINCE,
    are_answers,
    either,
    is_date,
    is_hour,
    is_misspelt_date,
    is_rhythm,
    is_time,
    lacks_day,
)
from bot.moments.chosen_zones import chosen_zone
from bot.moments.lengths import minutes_in
from bot.moments.moves import number_in
from bot.moments.periods import Period, read_period
from bot.parse.lists import read_list
from bot.parse.spec import GROUP, SURE, Param, Spec
from bot.parse.synonyms import LITTLE_WORDS, POLITE
from bot.parse.tokenizer import SHORT_ID, Word, join_list
from bot.parse.word_kinds import (
    BETWEEN,
    LONGEST_DATE,
    MARKS,
    bare,
    begins,
    goes_on_after,
    is_mention,
    is_text,
    is_value,
    joined,
    longest_time,
    moves,
    people,
    phrase_of,
    quoted_items,
    sentence,
    takes_choice,
    takes_date,
    takes_list,
    takes_name,
    takes_people,
    takes_rhythm,
    takes_text,
    takes_time,
)
from bot.text.catalog import known_language
from bot.text.vocabulary import one_of

_ONLY_BY_NAME: Final = frozenset((GROUP, SURE, "for"))
"""Parameters that no free word is taken for: `vote P-1 no @ben is right` is no vote for Ben."""
_WITHOUT: Final = one_of("no not without")
_TITLE, _BECAUSE = one_of("title"), one_of("because reason")
_BALLOT: Final = one_of("ballot vote votes voting poll")
"""Says nothing more beside `secret`."""
KNOWN: Final[dict[str, Callable[[str], object]]] = {
    "language": known_language,
    "zone": chosen_zone,
    "link": re.compile(r"(?i)https?://\S+").fullmatch,
}
"""Parameters whose values are known by themselves: `/settings français`."""
_VEILS: Final = {ord(sign): 0xE010 + place for place, sign in enumerate(" ,;|/.)")}
_UNVEILED: Final = {veil: sign for sign, veil in _VEILS.items()}
"""Signs that nobody types. They hide those that separate answers."""
_VAGUE: Final = one_of("asap soon sometime later eod cob")
"""Words for a time that is none: the date is asked about."""
MOST_LEFT: Final = 10
"""When so many words have found no place, the others are not looked at: the line is refused anyway."""
_LONGEST_NAME: Final = 30
"""Words of the name of a thing, behind which something else may begin."""
LONGEST_CHOICE: Final = 3
_LONG_ITEM: Final = 5
"""Words of a part of a sentence, and not of an item in a list."""
_LITTLE: Final = one_of("to at for by as in and the stays remains")
"""They may be between two values, and say nothing by themselves: `"Send it" for @chloe`."""
_WITH: Final = one_of("with")
"""Says nothing only before a person who is needed: `swap T-1 with @ben`, but not `"Lunch" with @ben`."""


class WordPlacer:
    """Gives words without a name to the parameters of a command that have no value yet. The values are added to
    `given`."""

    def __init__(self, spec: Spec, given: dict[str, str]) -> None:
        self._spec, self.given = spec, given
        self.unsure = False
        """Whether some words may be meant otherwise."""

    # Which parameter takes a phrase?

    def free(self, suits: Callable[[Param], bool]) -> list[Param]:
        """The parameters without a value that suit. `suits` is a function of a module, since its answers are kept."""
        return [
            param
            for param in self._spec.params_that(suits)
            if param.name not in self.given and param.name not in _ONLY_BY_NAME and not param.kind.hidden
        ]

    def only(
        self, suits: Callable[[Param], bool], fits: Callable[[Param], bool] | None = None
    ) -> Param | None:
        """The only free parameter that suits and `fits`. Of several it is the one that is required, or else the one
        that the window asks for."""
        free = self.free(suits)
        if fits is not None:
            free = [param for param in free if fits(param)]
        if len(free) < 2:
            return free[0] if free else None
        needed = [param for param in free if param.required]
        best = needed or [param for param in free if param.name in self._spec.command.form]
        return best[0] if len(best) == 1 else None

    def for_time(self, phrase: str) -> Param | None:
        """The parameter for a date, or for what says how often."""
        if phrase.casefold() in _VAGUE:
            return self.only(takes_date)  # It is told there that `asap` is no date.
        if self._are_answers(phrase):
            return None
        once, often = self._for_date(phrase.partition(" ")[0].casefold()), self.only(takes_rhythm)
        if often is not None and is_rhythm(phrase):
            return often
        if once is None or not is_value(once, phrase):
            return None
        return once if once.required or not self._for_choice(phrase) else None  # `90 minutes` is a length.

    def _are_answers(self, phrase: str) -> bool:
        return bool(self.free(takes_list)) and are_answers(phrase)

    def _is_one_time(self, phrase: str) -> bool:
        return is_time(phrase) and not self._are_answers(phrase)

    def for_time_behind(self, phrase: str) -> Param | None:
        """The same behind other words: `Hall 2 friday` is no hour of Friday. `2 days before christmas` is one date."""
        param, (number, _, day) = self.for_time(phrase), phrase.partition(" ")
        if param is not None and number.isdecimal() and is_date(day):
            first = day.partition(" ")[0]
            if is_date(first) or not is_date(f"+{number} {first}"):
                return None
        return param

    def for_misspelt_date(self, phrase: str) -> Param | None:
        """The parameter for a date with a slip: `fryday`."""
        param = self._for_date("")
        return param if param is not None and is_misspelt_date(phrase) else None

    def add_time(self, words: Sequence[Word]) -> bool:
        """Adds an hour to the day that is given already, or a day to the hour: `tomorrow "call" at 9:00`. Or more times
        to choose from: `"monday 9:00" "friday 10:00"`. Returns whether it could."""
        phrase = joined(words)
        is_word = phrase.isdecimal() or phrase == "about"
        is_hour_only = not is_word and lacks_day((read_period(phrase) or Period(phrase)).start)
        for param in (param for param in filter(takes_time, self._spec.params) if param.name in self.given):
            given = self.given[param.name]
            whole = f"{given} {phrase}" if is_hour_only else ""
            if not whole and all(is_text(word) and re.search(r"\d", word.text) for word in words):
                whole = join_list((given, *(word.text for word in words)))
            elif not whole and not words[0].quoted and lacks_day(given) and is_misspelt_date(phrase):
                whole = f"{phrase} {given}"
            if whole and (is_value(param, whole) or is_misspelt_date(whole)):
                self.given[param.name] = whole
                return True
        return False

    def _for_date(self, first: str) -> Param | None:
        """The parameter for a date. Its first word may say whether something begins or ends then: `from`, `until`. A
        second date without such a word has no parameter, unless that is required or in the window."""
        if first in BOUNDS:
            sides = [
                param for param in self._spec.params_that(takes_date) if begins(param) == (first in SINCE)
            ]
            # `closes:friday by monday` says nothing of when a poll opens. `from monday` is no end of a term.
            return self.only(takes_date, lambda each: each in sides if sides else each.name != "until")
        param = self.only(takes_date)
        if param is None or param.required or param.name in self._spec.command.form:
            return param
        dates = [each.name for each in self._spec.params if takes_date(each)]
        return None if any(name in self.given for name in dates) else param

    def _for_name(self, word: Word) -> Param | None:
        """The parameter whose name a word is, without its colon: `deadline friday`."""
        name = word.text.strip(MARKS).casefold()
        if word.quoted or word.name or not name.isalpha():
            return None
        if name in REPEATS or (name == GROUP and self._for_choice(name)):
            return None  # `chaque lundi`, `remind group "in 1 hour"`
        if (param := self._spec.called(name)) is not None:
            return param if param.name not in self.given else None
        names = self._spec.also_called(name)
        names = ("lasts",) if "lasts" in names else names  # `length` is also a name for an end.
        return self.only(anything, lambda param: param.name in names) if names else None

    def _is_named(self, phrase: str) -> bool:
        """Whether a phrase is such a name and a value for it: `closes friday`, `quorum 3`."""
        name, _, value = phrase.partition(" ")
        if not value or (param := self._for_name(Word(name))) is None:
            return False
        return not isinstance(param.kind, Record) and is_value(param, value.strip(MARKS))

    def length(self, param: Param, words: Sequence[Word]) -> int:
        """How many of the first words are a value of this parameter. 0 where they are none, or any words would be."""
        if takes_people(param) and (taken := people(words)[1]):
            return taken
        run = bare(words)[:LONGEST_DATE]
        if takes_rhythm(param) and not takes_date(param):  # `every 2 weeks from 4 january`
            run = [*takewhile(lambda word: word.text.casefold() not in SINCE, run)]
        return next((end for end in range(len(run), 0, -1) if is_value(param, phrase_of(run[:end]))), 0)

    def is_little(self, word: Word) -> bool:
        """Whether a word says nothing by itself, such as `for` before a person."""
        if word.text.casefold() in _WITH:
            param = self.only(takes_people)
            return param is not None and param.required
        return not word.quoted and word.text.casefold() in _LITTLE

    def length_of_name(self, words: Sequence[Word]) -> int:
        """How many of the first words may be the name of one thing, up to where something else begins."""
        run = bare(words)
        ends = (end for end in range(1, min(len(run), _LONGEST_NAME)) if self.begins_value(run[end:]))
        return next(ends, len(run)) or 1

    # Placing words. `_take_…` gives the first of them to a parameter, and returns how many it took.

    def place(self, words: Sequence[Word], *, names: bool = True) -> list[Word]:
        """Gives each word to the parameter that it fits. Returns those that fit none, or several. `names`: any words
        may be the name of a thing, or the only text of a command."""
        if number_in(joined(words)) and bare(words) == words and (new := self.only(moves, takes_rhythm)):
            self.given[new.name] = joined(words)  # `meeting edit 3`: it is asked what the number is.
            return []
        left: list[Word] = []
        place = 0
        while place < len(words):
            if len(left) == MOST_LEFT:
                return [*left, *words[place:]]
            rest = words[place:]
            goes_on = bool(left) and left[-1] is words[place - 1]
            if not goes_on and not words[place].quoted and not words[place].text.strip(MARKS):
                signs = sum(
                    1 for _ in takewhile(lambda word: not (word.quoted or word.text.strip(MARKS)), rest)
                )
                place += self._take_any_list(rest) or signs  # `- Tea - Coffee`, but `"Send it" - @chloe`
                continue
            if self._spec.params_that(moves) and joined(bare(rest)).casefold() in POLITE and not rest[1:]:
                break  # `meeting edit 16:00 sorry`
            taken = self._take_known(rest, goes_on=goes_on)
            taken = taken or self._take_behind_little_word(rest, names=names, goes_on=goes_on)
            if not taken and names and not self.for_misspelt_date(words[place].text):
                taken = self._take_name(rest) or self._take_text(rest)
            if not taken:
                left.append(words[place])
            place += taken or 1
        return left

    def _take_known(self, words: Sequence[Word], *, goes_on: bool = False) -> int:
        """What is known by its kind. `goes_on`: the word before has found no place."""
        return (
            self.take_people(words)
            or (self._take_time(words) if len(words) == 1 else 0)
            or self._take_mixed_list(words)
            or self._take_quoted(words)
            or self._take_behind_name(words)
            or self._take_flag(words)
            or (0 if goes_on else self._take_any_list(words))
            or self._take_time(words)
            or self._take_choice(words)
        )

    def _take_behind_little_word(self, words: Sequence[Word], *, names: bool, goes_on: bool) -> int:
        """`for @chloe`, `to facilitator`, `as a concern`."""
        if len(words) < 2 or not self.is_little(words[0]):
            return 0
        start = 2 if len(words) > 2 and words[1].text.casefold() in LITTLE_WORDS else 1
        taken = self._take_known(words[start:], goes_on=goes_on) or (
            self._take_name(words[start:]) if names else 0
        )
        return taken + start if taken else 0

    def try_place(self, words: Sequence[Word]) -> bool:
        """Places all words, or none. Returns whether it could."""
        attempt = self.copy()
        if attempt.place(words, names=False):
            return False
        self.accept(attempt)
        return True

    def copy(self) -> WordPlacer:
        """For an attempt."""
        return WordPlacer(self._spec, dict(self.given))

    def accept(self, attempt: WordPlacer) -> None:
        self.given.update(attempt.given)
        self.unsure |= attempt.unsure

    def take_people(self, words: Sequence[Word]) -> int:
        """`@ben, @cleo and me`"""
        names, taken = people(words)
        param = self.only(takes_people) if names else None
        if param is None:
            return 0
        self.given[param.name] = ", ".join(names)
        return taken

    def _take_quoted(self, words: Sequence[Word]) -> int:
        """One value in quotes, or several: then they are a list."""
        if not is_text(words[0]):
            return 0
        items, taken = quoted_items(words)
        answers = self.only(takes_list)
        if len(items) > 1 and answers is not None and "|" not in "".join(items):
            self.given[answers.name] = join_list(items)
            return taken
        if len(items) == 1 and answers is not None and ("|" in items[0] or {",", ";"} <= {*items[0]}):
            self.given[answers.name] = items[0]  # Of commas and semicolons, it is asked which separates them.
            return 1
        param = self.for_time(items[0]) or self._for_choice(items[0])
        if param is None:
            guest = self.only(takes_name, takes_people) if self._spec.is_about_thing else None
            param = guest or self.text_asked_for() or self.only(takes_name)
        if param is None:
            return 0
        self.given[param.name] = items[0]
        return 1

    def _take_mixed_list(self, words: Sequence[Word]) -> int:
        """Some answers in quotes, others without: `"Rural access", Prices friday`. What parts answers is hidden within
        quotes while the list is read."""
        run: list[Word] = []
        for word in words:
            if word.name or is_mention(word) or (run and not goes_on_after(run[-1], word)):
                break
            run.append(word)
        if not any(word.quoted for word in run) or all(word.quoted or word.text in BETWEEN for word in run):
            return 0
        before = set(self.given)
        taken = self._take_any_list(
            [Word(word.text.translate(_VEILS)) if word.quoted else word for word in run]
        )
        for param in self.given.keys() - before:
            self.given[param] = self.given[param].translate(_UNVEILED)
        return taken

    def text_asked_for(self) -> Param | None:
        """The parameter for a text that is not required: `poll edit P-1 "…"`. Where the command is about a thing, it is
        the first text in its window. Else the only parameter for several lines."""
        if self._spec.is_about_thing:
            by_name = {param.name: param for param in self.free(takes_text)}
            if first := next((by_name[name] for name in self._spec.command.form if name in by_name), None):
                return first
        texts = [param for param in self.free(anything) if isinstance(param.kind, Lines | Many)]
        return texts[0] if len(texts) == 1 and isinstance(texts[0].kind, Lines) else None

    def _take_any_list(self, words: Sequence[Word]) -> int:
        """`Monday, Tuesday or Friday`. Where every value needs its name, as in settings, so does a list."""
        run = bare(words, mentions=self.only(takes_people) is not None) if self._spec.positional else ()
        param = self.only(takes_list) if run else None
        text = joined(run)
        if param is None or self._is_one_time(text) or self._for_setting(run[0].text):  # `Africa/Dakar`
            return 0
        choice = self._for_choice(run[0].text) if run[0].text.islower() and run[1:] else None
        if choice is not None and (run[1].text[:1].isupper() or longest_time(run[1:])):
            self.given[choice.name] = run[0].text
            return 1  # `score Access, Prices`, but not `approval process, budget`
        return self.take_list(param, run)

    def take_list(self, param: Param, run: Sequence[Word]) -> int:
        """Gives this parameter the list with which the words begin. 0 where they are no list."""
        items = read_list(joined(run)).items
        if len(items) < 2:
            return self._take_times_in_a_row(param, run)
        taken = len(run) - self._length_behind(items)  # `Pizza, Sushi friday`
        if taken < len(run):
            # `Tea monday, Cake friday` and `Public, Top secret`: not for sure.
            is_flag = any(self._for_flag(word.text) for word in run[taken:])
            self.unsure |= is_flag or any(self._length_behind([item]) for item in items[:-1])
        text = joined(run[:taken])
        read = read_list(text)
        if len(read.items) < 2 or read.parts == text:
            return 0  # `red and green` may be anything.
        each = [[*map(Word, item.split())] for item in read.items]
        *others, last = times = [*map(is_time, read.items)]
        if any(times) and not all(times) and not any(self.copy().place(words, names=False) for words in each):
            return 0  # `friday, secret`
        # `friday Pizza, Sushi` and `Pizza, Sushi, friday`
        is_begun = self.begins_value(each[0]) and not all(map(self.begins_value, each))
        self.unsure |= is_begun or (last and not any(others))
        are_days = read.items[0].isdecimal() and either(text)  # `16 or 17 January`
        self.given[param.name] = text if read.also else join_list(are_days or read.items)
        return taken

    def _take_times_in_a_row(self, param: Param, run: Sequence[Word]) -> int:
        """`mon tue wed` are answers, too, though not for sure."""
        items: list[str] = []
        taken = 0
        while (length := longest_time(run[taken:])) and run[taken].text.casefold() not in BOUNDS:
            items.append(phrase_of(run[taken : taken + length]))
            taken += length
        if len(items) < 2:
            return 0
        self.given[param.name], self.unsure = join_list(items), True
        return taken

    def for_items(self, words: Sequence[Word]) -> Param | None:
        """The parameter that takes a list, for words that may be one: two or three, or `red and green`."""
        items = read_list(joined(words)).items
        is_list = len(items) > 1 and all(len(item.split()) < _LONG_ITEM for item in items)
        if len(bare(words)) < len(words):  # `"Pizza, Sushi"` and `Pizza "Green salad"`
            is_list = all(map(is_text, words)) if len(words) == 1 and is_list else len(words) > 1
            is_list = is_list and not any(word.name or is_mention(word) for word in words)
        elif 1 < len(words) < 4:
            is_list = True
        if not is_list or not self._spec.positional or self._is_one_time(joined(words)):
            return None
        return self.only(takes_list)

    def _length_behind(self, items: Sequence[str]) -> int:
        """How many words behind a list may be something else: `Pizza, Sushi friday`, `Tea, Cake, closes friday`."""
        if behind := self._length_behind_times(items):
            return behind
        if all(map(is_time, items)):
            return 0
        last = items[-1].split()
        for end in range(len(last), 0, -1):
            tail, rest = " ".join(last[-end:]), " ".join(last[:-end])
            fits = self.for_time_behind(tail) or self._for_choice(tail) if rest else None
            is_alike = not rest and items[:-1] and items[-2].split()[0] == last[0]  # `Seats 3, Seats 5`
            if fits and last[-end].casefold() in OF:
                return 0  # `Budget, Réunion de lundi`
            if fits or self._for_flag(tail) or (self._is_named(tail) and not is_alike):
                return end + self._length_behind([*items[:-1], *([rest] if rest else [])])
        return int(len(last) > 1 and self.for_misspelt_date(last[-1]) is not None)  # `Pizza, Sushi frday`

    def _length_behind_times(self, items: Sequence[str]) -> int:
        """The same for a list of times. The last one is as long as the one before it: `Mon 10:00, Tue 14:00 friday`. In
        `9:00, 14:00 friday` the day may belong to the last hour. An hour belongs to its day: `friday, saturday
        10:00`."""
        *others, last = (item.split() for item in items)
        length = len(others[-1]) if others else 0
        time, behind = " ".join(last[:length]), " ".join(last[length:])
        is_list = bool(time and behind) and all(map(is_time, (*items[:-1], time)))
        if not is_list or is_hour(behind) or not self.for_time(behind):
            return 0
        self.unsure |= is_time(items[-1])
        return len(last) - length

    def _take_behind_name(self, words: Sequence[Word]) -> int:
        """A name without its colon, and a value for it: `closes in 3 days`, `zone Dakar`, `reason "It is late"`."""
        param = self._for_name(words[0]) if len(words) > 1 else None
        if param is None or words[0].text in [word.text for word in words[1:]]:
            return 0  # `Option A, Option B`
        items = read_list(joined(bare(words))).items if takes_time(param) else ()
        if len(items) > 1 and all(map(is_time, items)):
            return 0  # `début mars, fin mars`
        rest = words[1:]
        if isinstance(param.kind, Many) and not rest[0].quoted:
            taken = self.take_list(param, bare(rest))
            return taken + 1 if taken else 0
        skipped = len(rest) > 1 and takes_people(param) and self.is_little(rest[0])  # `assigned to @ben`
        rest = rest[skipped:]
        is_whole = is_text(rest[0]) and not isinstance(param.kind, Many)
        taken = 1 if is_whole else self.length(param, rest)
        name = words[0].text.casefold()
        if param.name == "about" and (self._spec.called(name) or name in _TITLE):
            taken = taken or self.length_of_name(rest)  # `speak about the budget`
        elif name in _BECAUSE and self._spec.params_that(moves):
            skipped = len(rest) > 1 and rest[0].text.casefold() in OF  # `move friday because of the holiday`
            rest = rest[skipped:]
            taken = taken or len(bare(rest, mentions=False))
        elif not taken and (param.name == "link" or isinstance(param.kind, Length)):
            taken = int(self._for_setting(rest[0].text) is param or minutes_in(rest[0].text) is not None)
        if not taken:
            return 0
        whole = phrase_of(words[: taken + 1])  # `by 2 days` is more than `2 days`.
        phrase = whole if moves(param) and is_value(param, whole) else phrase_of(rest[:taken])
        if takes_time(param) and rest[0].text.casefold() in OF and is_date(whole):
            phrase = whole  # `fin de mes`
        self.given[param.name] = ", ".join(people(rest)[0]) or phrase
        return taken + 1 + skipped

    def _take_time(self, words: Sequence[Word]) -> int:
        return self._take_longest(words, LONGEST_DATE, self.for_time)

    def _take_longest(self, words: Sequence[Word], most: int, taker: Callable[[str], Param | None]) -> int:
        """As many words as a parameter takes together, at `most` so many."""
        run = bare(words)[:most]
        for taken in range(len(run), 0, -1):
            phrase = phrase_of(run[:taken])
            if (param := taker(phrase)) is not None:
                self.given[param.name] = phrase
                return taken
        return 0

    def _take_choice(self, words: Sequence[Word]) -> int:
        return self._take_longest(
            words, LONGEST_CHOICE, lambda phrase: self._for_choice(phrase) or self._for_setting(phrase)
        )

    def _take_flag(self, words: Sequence[Word]) -> int:
        """The name alone says yes: `secret`. `no vote` says no."""
        if words[0].quoted or (words[1:] and words[1].text in BETWEEN):
            return 0
        if words[0].text.casefold() in _BALLOT and words[1:] and not words[1].quoted:
            taken = self._take_flag(words[1:])  # `voto secreto`
            return taken and taken + 1
        if words[0].text.casefold() in _WITHOUT and len(words) > 1:
            flag = self._for_flag(words[1].text.strip(MARKS))
            answer, taken = "no", 2
        else:
            name = words[0].text.strip(MARKS)
            flag, answer, taken = self._for_flag(name), "yes", 1
            if flag is None and (flag := self._for_flag(name.removesuffix("ly"))) is not None:
                self.unsure = True  # `secretly`
        if flag is None:
            return 0
        self.given[flag.name] = answer
        following = (word.text.strip(MARKS).casefold() for word in bare(words)[taken : taken + 1])
        return taken + any(word in _BALLOT for word in following)  # `secret ballot`

    def _for_flag(self, name: str) -> Param | None:
        """The parameter that is yes or no, by its name: `secret`, `secret ballot`."""
        first, _, second = name.partition(" ")
        if first.casefold() in _BALLOT:
            first, second = second, first  # `voto secreto`
        param = self._for_name(Word(first)) if not second or second.casefold() in _BALLOT else None
        return param if param is not None and isinstance(param.kind, Flag) else None

    def _for_setting(self, phrase: str) -> Param | None:
        """The parameter for a language, a time zone or a link: `/settings français`."""
        free = (name for name in KNOWN if name in self._spec.by_name and name not in self.given)
        return next((self._spec.by_name[name] for name in free if KNOWN[name](phrase) is not None), None)

    def _for_choice(self, phrase: str) -> Param | None:
        return self.only(takes_choice, lambda param: is_value(param, phrase))

    def _take_name(self, words: Sequence[Word]) -> int:
        """The name of a thing: `civil society`. Whether there is such a thing is seen later."""
        param = self.only(takes_name) if bare(words) else None
        if param is None:
            return 0
        taken = self.length_of_name(words)
        self.given[param.name] = phrase_of(words[:taken])
        return taken

    def _take_text(self, words: Sequence[Word]) -> int:
        """A text about a thing, if only one parameter takes it: `/action done A-1 sent it to @ben`."""
        run = bare(words, mentions=False)
        if not run or any(map(takes_text, self._spec.positional)) or self._names_another(run):
            return 0  # Where the command has a text already, a second one needs its name.
        texts = self.free(takes_text) + self.free(takes_list)
        param = texts[0] if len(texts) == 1 else self.text_asked_for() if texts else None
        if param is None or isinstance(param.kind, Many):
            return 0
        self.unsure |= len(texts) > 1  # `poll edit P-1 Third thing?`
        rest = words[len(run) :]
        if rest and is_text(rest[0]) and not (texts[1:] or self.begins_value(rest[:1])):
            run = [*takewhile(lambda word: not word.name, words)]  # `on behalf of "Harbour Co-op"`
        self.given[param.name] = sentence(run)
        return len(run)

    def _names_another(self, words: Sequence[Word]) -> bool:
        """Whether a text begins with a second thing of the same kind: `action done A-1, A-2`."""
        first = self._spec.positional[0].name if self._spec.is_about_thing else ""
        second = next((word.text.strip(MARKS) for word in words if word.text.casefold() not in BETWEEN), "")
        letter = self.given.get(first, "")[:1].casefold()
        return letter.isalpha() and second[:1].casefold() == letter and SHORT_ID.fullmatch(second) is not None

    def begins_value(self, words: Sequence[Word]) -> bool:
        """Whether the first words are a time or a choice."""
        starts = (phrase_of(words[:end]) for end in range(1, min(len(words), LONGEST_DATE) + 1))
        return any(self.for_time(start) or self._for_choice(start) for start in starts)
