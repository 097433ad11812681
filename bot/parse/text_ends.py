"""Where does a text without quotes begin and end? People, dates and choices may be around it."""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from typing import Final

from bot.commands import Choice, Flag, Length, Line, Lines, Moment
from bot.moments.checks import ABOUT, BOUNDS, OF, UNTIL, is_clear, is_date, is_rhythm, is_time
from bot.moments.lengths import minutes_in
from bot.parse.free_words import KNOWN, LONGEST_CHOICE, WordPlacer
from bot.parse.spec import Param
from bot.parse.synonyms import LITTLE_WORDS
from bot.parse.tokenizer import Word
from bot.parse.word_kinds import (
    CONTENT,
    LONGEST_DATE,
    MARKS,
    is_mention,
    is_text,
    joined,
    joins_people,
    longest_time,
    meant,
    people,
    phrase_of,
    takes_date,
    takes_list,
    takes_people,
    takes_rhythm,
    takes_time,
)
from bot.text.vocabulary import one_of, pattern

_SEPARATOR: Final = r"[,;|\n]"
_JOINS: Final = one_of("with to for from about and or of via by at & + on against")
"""A mention behind them belongs to the text: "lunch with @ben"."""
_NOUNS: Final = frozenset("date time day when end close user member person people".split())
"""Names of parameters that are also common words: `call the new member @ben`."""
_ABOUT: Final = one_of("to about that of")
"""Words between the person and the text: `remind everyone about lunch`."""
_OF: Final = one_of("to of")
"""What joins a text to whom it is told: `remind me to call`."""
_OR: Final = one_of("or")
_AROUND: Final = one_of("before after")
_ARTICLES: Final = one_of("a an the my our")
_LONGEST_SETTING: Final = 4
"""Words of a setting with its name: `zone New York City`."""
_SIGNS: Final = f"{MARKS}|/>=→⇒"
"""Signs that may be alone between a text and the rest: `Book the room -> @ben`."""


def _is_mark(word: Word) -> bool:
    return not word.text.strip(_SIGNS)


def _without_joint(words: Sequence[Word]) -> Sequence[Word]:
    """Without what joins the text to whom it is told: `to call`, `de payer`, `d'appeler`."""
    first = words[0].text
    if first.casefold() in _OF:
        return words[1:]
    short = pattern("{of}").match(first)
    return [Word(first[short.end() :]), *words[1:]] if short and short[0][-1] in "'’" else words


def _everyone(kind: Choice, words: Sequence[Word]) -> tuple[str, int]:
    """The value that means all members before a text, and how many words it has: `everyone friday …`, `tout le monde
    :`."""
    start = int(words[0].text.casefold() in _ARTICLES)  # `the group`
    ends = range(min(len(words) - 1, start + 3), start, -1)
    end = next((end for end in ends if meant(kind, phrase_of(words[start:end])) is not None), 0)
    if not end or longest_time(words):  # `tous les matins`
        return "", 0
    is_apart = (
        words[end].quoted
        or words[end].text.casefold() in _ABOUT
        or words[end - 1].text[-1:] == ":"
        or longest_time(words[end:]) > 0
    )
    return (phrase_of(words[start:end]), end) if is_apart else ("", 0)


class TextTrimmer(WordPlacer):
    """Takes other values off the ends of a text. Where they may belong to the text after all, it is `unsure`."""

    def find(self, param: Param, words: Sequence[Word]) -> tuple[int, int] | None:
        """The start and the end of its value, if its kind tells: first, behind a little word, or last. Only what says
        how often is also found between others: `host every monday from 4 january`."""
        is_often = takes_rhythm(param) and not takes_date(param)
        quoted = (
            place for place, word in enumerate(words) if is_often and is_text(word) and is_rhythm(word.text)
        )
        if (place := next(quoted, None)) is not None:
            return place, place + 1  # `host "every 2 weeks" monday`
        if isinstance(param.kind, Moment) and param.kind.several:  # Its title may be on both sides.
            found = ((start, start + self.length(param, words[start:])) for start in range(len(words)))
            start, end = max(found, key=lambda span: span[1] - span[0])
            return (start, end) if end > start else None
        for start in (0, 1):
            if (start == 0 or self.is_little(words[0])) and (taken := self.length(param, words[start:])):
                return start, start + taken
        starts = range(max(1, len(words) - LONGEST_DATE), len(words))
        spans = ((start, start + self.length(param, words[start:])) for start in starts)
        return next(
            ((start, end) for start, end in spans if end == len(words) or (is_often and end > start)), None
        )

    def without(self, words: Sequence[Word], start: int, end: int) -> Sequence[Word]:
        """The words without those of a value and the little word before it."""
        before = words[:start]
        if before and self.is_little(before[-1]):
            before = before[:-1]
        return [*before, *words[end:]]

    def is_no_text(self, words: Sequence[Word], text: Param) -> bool:
        """Whether all words may be other values: `action @ben friday`, `object P-1 concern`."""
        typed = joined(words)
        if (self.free(takes_people) and people(words)[1]) or (self.free(takes_time) and is_time(typed)):
            return text.name != "list"  # `import Eve`
        return isinstance(text.kind, Lines) and self._for_choice(typed) is not None

    def trim(self, words: Sequence[Word]) -> Sequence[Word]:
        """Takes people, dates and choices off both ends of a text without quotes. Returns the text."""
        led = self._first_people(words)
        words = words[led:]
        before = self.unsure
        first = self._first_time(words, sure=led > 0)
        words = words[first:]
        then = self._first_people(words) if first else 0
        self.unsure = before if then else self.unsure  # `friday @chloe: review the draft`
        words = words[then:]
        chosen = self._first_choice(words)
        words = words[chosen:]
        if (led or first) and len(words) > 1:  # `remind me to call`, `rappelle-moi de payer`
            words = _without_joint(words)
        words = self.trim_end(words, least=1 if led or then else 2)
        return [word for place, word in enumerate(words) if place or not _is_mark(word)]

    def _first_people(self, words: Sequence[Word]) -> int:
        """How many words before a text say who: `@ben …`, `me …`, `everyone friday …`, but not `everyone votes`."""
        param = self.only(takes_people)
        if param is None or len(words) < 2 or words[0].quoted:
            return 0
        names, taken = people(words)
        if isinstance(param.kind, Choice):
            if not taken:
                name, taken = _everyone(param.kind, words)
                names = [name]
        elif not any(map(is_mention, words[:taken])):
            return 0  # `action me and Ben write`
        if not 0 < taken < len(words):
            return 0
        self.given[param.name] = ", ".join(names)
        return taken

    def _first_time(self, words: Sequence[Word], *, sure: bool) -> int:
        """How many words before a text are its date. `friday lunch with Ben` may be all text."""
        before = set(self.given)
        taken = self._take_time(words[:-1])
        if taken and words[taken].text.casefold() in _AROUND and words[0].text.isdecimal():
            for name in self.given.keys() - before:
                del self.given[name]
            return 0  # `10 minutes before the meeting`
        for name in self.given.keys() - before:
            first_word = self.given[name].partition(" ")[0].casefold()
            parted = words[taken - 1].text[-1:] in ":," or words[taken].text in MARKS
            sure = sure or self._spec.by_name[name].required or first_word in BOUNDS or parted
            self.unsure |= not sure
        return taken

    def _first_choice(self, words: Sequence[Word]) -> int:
        """How many words before a text are a choice: `concern: too late`. Without the colon they may be its words."""
        for taken in range(min(len(words) - 1, LONGEST_CHOICE), 0, -1):
            param = self._for_choice_or_flag(phrase_of(words[:taken]))
            if param is None or takes_people(param):
                continue
            if words[taken - 1].text.endswith(":") or words[taken].text in MARKS:
                self.given[param.name] = "yes" if isinstance(param.kind, Flag) else phrase_of(words[:taken])
                return taken
            self.unsure = True
        return 0

    def trim_end(self, words: Sequence[Word], least: int = 1) -> Sequence[Word]:
        """The same for the end only. If fewer than `least` words remain before a person, the name may be part of the
        text."""
        whole = len(words)
        while len(words) > 1:
            if _is_mark(words[-1]):
                words = words[:-1]
            elif start := self._last_people(words):
                words = self._without_label(words[:start], takes_people)
                self.unsure |= len(words) < least
            elif start := self._last_time(words):
                words, before = self._without_label(words[:start], takes_time), words[:start]
                # `Announce the new deadline friday`
                self.unsure |= len(words) < len(before) and words[-1].text[-1:] not in "?.!,"
            elif start := self._last_setting(words) or self._last_choice(words):
                words = words[:start]
            else:
                break
        if words and not words[-1].quoted:
            signs = ",;:" if len(words) < whole else ",;"
            signs = signs.replace(":", "") if words[-1].text[:1] == ":" else signs  # `:parrot:`
            words = [*words[:-1], words[-1]._replace(text=words[-1].text.rstrip(signs))]
        return words

    def _without_label(self, words: Sequence[Word], suits: Callable[[Param], bool]) -> Sequence[Word]:
        """A text without the name of the value behind it: `Clean it owner @ben`, `Clean it, assigned to @ben`. Behind
        an article, such a name is a word of the text."""
        end = len(words) - (words[-1].text.casefold() in _JOINS)
        if end < 2 or words[end - 2].text.casefold() in LITTLE_WORDS | _JOINS:
            return words
        label = words[end - 1].text.strip(MARKS).casefold()
        names = () if label in _JOINS | _NOUNS else (label, *self._spec.also_called(label))
        return (
            words[: end - 1] if any(param.name in names for param in self._spec.params_that(suits)) else words
        )

    def _last_people(self, words: Sequence[Word]) -> int:
        """Where the mentions at the end of a text begin; 0 where there are none, or they belong to the text."""
        start = len(words)
        while start > 1 and (is_mention(words[start - 1]) or joins_people(words, start - 1)):
            start -= 1
        if start == len(words):
            return 0
        before = words[:start]
        if before[-1].text.casefold() in _JOINS and self._without_label(before, takes_people) is before:
            return 0
        return start if self.take_people(words[start:]) else 0

    def _last_time(self, words: Sequence[Word]) -> int:
        """Where the date at the end of a text begins; 0 for none. For a task it is the day when it is due. A question
        may be about that day, as in `call We meet friday`."""
        if len(words) == 2 and words[0].text.casefold() in ABOUT:
            return 0  # `remind everyone about lunch`
        is_task = any(isinstance(param.kind, Moment) and param.kind.day for param in self.free(takes_time))
        for start in range(max(1, len(words) - LONGEST_DATE), len(words)):
            if any(word.quoted for word in words[start:]):
                continue
            phrase = phrase_of(words[start:]).rstrip("?" if is_task else "")  # `Can you call by friday?`
            param = self.for_time_behind(phrase)
            if param is None:
                continue
            joint = words[start - 1].text
            if is_rhythm(phrase_of(words[start - 1 :])) or (joint.islower() and joint in _OR):
                return 0  # Nobody does an action `every friday`, and no text ends with "or".
            if OF.has_any((words[start].text.casefold(), joint.casefold())):
                if is_clear(phrase):
                    return 0
                continue  # `the meeting of monday tomorrow`
            plain = param.required or is_task or phrase.partition(" ")[0].casefold() in BOUNDS
            self.unsure |= not plain and joint[-1:] not in "?.!,"
            before = words[start - 2].text if joint.casefold() in UNTIL else joint
            is_range = before[:1].isdecimal() and is_date(before)
            self.unsure |= is_range  # `friday from 9:00 to 10:00`
            self.given[param.name] = phrase
            return start
        start = next((at + 1 for at in range(len(words) - 2, 0, -1) if is_mention(words[at])), 0)
        phrase = phrase_of(words[start:]) if start and len(words) - start < LONGEST_CHOICE else ""
        if phrase and (slip := self.for_misspelt_date(phrase)):  # `Send it @ben frday`
            self.given[slip.name] = phrase
            return start
        param = None if words[-1].quoted else self.for_misspelt_date(words[-1].text)
        is_asked = not is_task and words[-1].text.endswith("?")  # `Shall we meet tomorrow?`
        if param is not None and (param.required or not is_asked):
            self.given[param.name] = words[-1].text
            return len(words) - 1
        return 0

    def _last_setting(self, words: Sequence[Word]) -> int:
        """Takes a language or time zone with its name off the end of a text: `Tea zone Paris`. Returns where it begins,
        or 0."""
        if not any(name in self._spec.by_name for name in KNOWN):
            return 0
        for start in range(max(1, len(words) - _LONGEST_SETTING), len(words) - 1):
            param, phrase = self._for_name(words[start]), phrase_of(words[start + 1 :])
            if param is not None and param.name in KNOWN and KNOWN[param.name](phrase):
                self.given[param.name] = phrase
                return start
        return 0

    def _for_choice_or_flag(self, phrase: str) -> Param | None:
        return self._for_choice(phrase) or self._for_flag(phrase)

    def _last_choice(self, words: Sequence[Word]) -> int:
        """Where the choice at the end of a text begins; 0 for none. It follows a whole sentence: `We pay.
        changes`. Else it may be a word of the text."""
        for start in range(max(1, len(words) - LONGEST_CHOICE), len(words)):
            phrase = phrase_of(words[start:])
            param = None if any(word.quoted for word in words[start:]) else self._for_choice_or_flag(phrase)
            parted = words[start - 1].text[-1:] in ".!?,"
            if param is None or (takes_people(param) and not parted):
                continue
            is_length = isinstance(param.kind, Length) and words[start - 1].text.casefold() not in _JOINS | OF
            if isinstance(param.kind, Length) and (minutes_in(phrase) or 0) > param.kind.most:
                return 0  # `Plan for 2 days`
            if parted or is_length:
                self.given[param.name] = "yes" if isinstance(param.kind, Flag) else phrase
                return start
            self.unsure = True
        return 0

    def may_end_otherwise(self, words: Sequence[Word], text: Param) -> bool:
        """Whether a text without quotes may be a list, or end in a person or a date that the command does not take. In
        texts of several lines these are words like others."""
        typed = joined(words)
        answers = self.only(takes_list)
        if answers is not None and answers.name in self._spec.command.form and re.search(_SEPARATOR, typed):
            return True
        if text.name not in CONTENT or not isinstance(text.kind, Line):
            return False
        end = len(words) - 1 if is_mention(words[-1]) else 0
        is_numbered = re.fullmatch(r"\S+ (?:the )?\d+(?:st|nd|rd|th)", typed)  # `topic remove 2nd`
        if not end and self._spec.is_about_thing and not is_numbered:
            starts = range(max(1, len(words) - LONGEST_DATE), len(words))
            end = next((start for start in starts if is_date(phrase_of(words[start:]))), 0)
        return is_mention(words[0]) or (end > 0 and words[end - 1].text.casefold() not in _JOINS)
