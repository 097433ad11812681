"""What people type in other languages than English.

The program knows English words only. `typed.toml` beside each catalogue says what people type in place of them, and is
read when somebody first types in that language. A line is read in the languages of who typed it and of the group, in
English, and in those that its own words tell: `vendredi` is French in every group.
"""

from __future__ import annotations

import re
import tomllib
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import contextmanager
from contextvars import ContextVar
from functools import cache, lru_cache, wraps
from typing import Any, Final, ParamSpec, TypeVar

from bot.frozen import frozen
from bot.i18n import catalog

P = ParamSpec("P")
R = TypeVar("R")

FILE: Final = "typed.toml"
_SHORTEST: Final = 3
"""Letters of a word that is known without its accents, too. The French "à" is no English "a"."""
_TELLING: Final = (
    r'(?m)^"?(mon|tue|wed|thu|fri|sat|sun|jan|feb|mar|apr|jun|jul|aug|sep|oct|nov|dec|today|tomorrow|yesterday|morning'
    r"""|afternoon|evening|h|hour|min|day|week|month|every|telling|letters)"? = "([^"]*)\""""
)
"""What tells a language: its words for these, and what it lists itself."""
_ENGLISH_TOO: Final = frozenset(
    ("ate", "dias", "julio", "marco", "mars", "minute", "minutes", "sept", "todo")
)
"""English words, and names."""
_FIRST: Final = 3
"""Words of a text that may be a command, or an answer."""
_WORD: Final = r"[^\W\d_]+"
_ACCENTS: Final = {letter: catalog.fold_text(chr(letter)) for letter in range(0xE0, 0x180)}
_MARKED: Final = re.compile(r"\{([a-z][a-z ]*)\}")
_CONTRACTIONS: Final = (
    (r"\bcan(?:'?t| not)\b", "cannot"),
    (r"\bwon'?t\b", "will not"),
    (r"\bdon'?t\b", "do not"),
    (r"\bi'?m ", "i am "),
    (r"\bi(?:'ll\b|ll(?= (?:be|do|take|come)\b))", "i will"),
    (r"\b(?:(who|what|when|where|that)'?s|(it)'s)\b", r"\1\2 is"),
)
SAME: Final = {
    "please": ("pls", "plz", "kindly"),
    "thanks": ("thank you", "thx", "cheers"),
    "sorry": ("oops",),
    "hello": ("hi", "hey"),
    "i mean": ("i meant",),
}
"""Polite words, and what people type for them in English. `pattern` and `one_of` know each by its first."""
_READ: ContextVar[tuple[str, ...] | None] = ContextVar("languages of what is typed", default=None)


@frozen
class Vocabulary:
    """One `typed.toml`."""

    english: Mapping[str, tuple[str, ...]]
    """The English words and phrases for each that people type."""
    typed: Mapping[str, tuple[str, ...]]
    """The reverse."""
    answers: Mapping[str, frozenset[str]]
    """The translations of each fixed answer of a poll."""
    table: Mapping[str, Any]
    """All of it. `bot.dates.keywords` takes what is about dates."""


@cache
def vocabulary(language: str) -> Vocabulary:
    file = catalog.FOLDER / language / FILE
    table = tomllib.loads(file.read_text("utf-8")) if file.exists() else {}
    typed = {english: _listed(words) for english, words in table.get("words", {}).items()}
    english: dict[str, list[str]] = {}
    for ours, words in typed.items():
        for word in words:
            english.setdefault(word, []).append(ours)
    return Vocabulary(
        {word: tuple(ours) for word, ours in english.items()},
        typed,
        {kind: frozenset(_listed(words)) for kind, words in table.get("answers", {}).items()},
        table,
    )


def _listed(words: str) -> tuple[str, ...]:
    """Each with its accents and hyphens, and without them."""
    spelt: dict[str, None] = {}
    for word in words.split(", "):
        plain = catalog.fold_text(word)
        also = (plain, plain.replace("-", " ")) if len(plain) >= _SHORTEST else ()
        spelt |= dict.fromkeys((word, *also))
    return tuple(spelt)


@cache
def known() -> tuple[str, ...]:
    """The languages that people can type in, English first."""
    tables = sorted(file.parent.name for file in catalog.FOLDER.glob(f"*/{FILE}"))
    return tuple(dict.fromkeys((*catalog.list_languages(), *tables)))


def read_in(*languages: str) -> None:
    """From now on, what this task or thread reads was typed in these languages, the likeliest first, or in English."""
    _READ.set(_known_of((*languages, catalog.SOURCE_LANGUAGE)))


@contextmanager
def reading_in(*languages: str) -> Iterator[None]:
    """Within this, what we read was typed in these languages."""
    before = _READ.set(_known_of((*languages, catalog.SOURCE_LANGUAGE)))
    try:
        yield
    finally:
        _READ.reset(before)


def get_input_languages() -> tuple[str, ...]:
    """The languages in which we read now, the likeliest first. All of them, where nobody knows better."""
    return _READ.get() or known()


def told_by(*texts: str) -> tuple[str, ...]:
    """The languages of these texts, by words such as their weekdays, or by their letters."""
    words, letters = _telling()
    text = " ".join({*" ".join(texts).casefold().split()})  # A long report has few different words.
    told = {each for word in re.findall(_WORD, text) for each in words.get(word, ())}
    if not text.isascii():
        told |= {language for language, ours in letters.items() if ours.search(text)}
    return tuple(sorted(told))


def read_also(text: str) -> bool:
    """Reads from now on also in the languages that know a text, or one of its first words. Returns whether there are
    any."""
    plain = catalog.fold_text(text)
    words = (plain, *re.findall(_WORD, plain)[:_FIRST])
    others = [each for word in words for each in _knowing(word) if each not in get_input_languages()]
    if others:
        read_in(*get_input_languages(), *others)
    return bool(others)


@lru_cache(1000)
def _knowing(word: str) -> tuple[str, ...]:
    """The languages that know a word."""
    if len(word) <= _SHORTEST:
        return ()
    word = word.removesuffix("s")
    sought = rf'(?m)^"[a-z ]+" = "(?:[^"]*, )?{re.escape(word)}s?(?:, [^"]*)?"'
    texts = ((each, _plain_table(each)) for each in known())
    return tuple(each for each, text in texts if word in text and re.search(sought, text))


@cache
def _plain_table(language: str) -> str:
    return _table_text(language).translate(_ACCENTS)


def _table_text(language: str) -> str:
    file = catalog.FOLDER / language / FILE
    return file.read_text("utf-8") if file.exists() else ""


@cache
def _telling() -> tuple[Mapping[str, list[str]], Mapping[str, re.Pattern[str]]]:
    """The languages that a word tells, and the letters that only one language of ours has. The tables are looked
    through, and not kept: nobody may ever use them."""
    words: dict[str, list[str]] = {}
    letters: dict[str, re.Pattern[str]] = {}
    for language in known():
        for term, listed in re.findall(_TELLING, _table_text(language)):
            if term == "letters":
                letters[language] = re.compile(f"[{listed}]")
                continue
            for word in listed.split(", "):
                if not re.fullmatch(_WORD, word) or (len(word) <= _SHORTEST and term != "telling"):
                    continue
                for spelt in {*_listed(word)} - _ENGLISH_TOO:
                    words.setdefault(spelt, []).append(language)
    return words, letters


@lru_cache
def _known_of(languages: tuple[str, ...]) -> tuple[str, ...]:
    return tuple(dict.fromkeys(each for each in languages if each in known()))


@lru_cache
def _without_english(languages: tuple[str, ...]) -> tuple[str, ...]:
    return tuple(each for each in languages if each != catalog.SOURCE_LANGUAGE)


def cache_per_language(most: int) -> Callable[[Callable[P, R]], Callable[P, R]]:
    """Like `lru_cache`, for functions whose answer depends on the languages in which we read."""

    def decorated(function: Callable[P, R]) -> Callable[P, R]:
        @lru_cache(most)
        def answered(_: tuple[str, ...], *args: Any, **kwargs: Any) -> R:
            return function(*args, **kwargs)

        @wraps(function)
        def answer(*args: P.args, **kwargs: P.kwargs) -> R:
            return answered(get_input_languages(), *args, **kwargs)  # type: ignore[arg-type]  # Values can be hashed.

        return answer

    return decorated


@lru_cache(4096)
def normalize_input(typed: str) -> str:
    """Without capitals, accents, and the short forms of English: `i cannot` for `I can’t`."""
    plain = catalog.fold_text(typed).replace("’", "'")
    for short, whole in _CONTRACTIONS:
        plain = re.sub(short, whole, plain)
    return plain


def to_english_keywords(typed: str) -> tuple[str, ...]:
    """The English words for a word or phrase in small letters; none where it is English, or unknown."""
    return tuple(
        ours
        for each in _without_english(get_input_languages())
        for ours in vocabulary(each).english.get(typed, ())
    )


def spellings(*english: str) -> tuple[str, ...]:
    """English words, and all that people type in place of them."""
    others = (
        vocabulary(each).typed.get(word, ())
        for each in _without_english(get_input_languages())
        for word in english
    )
    return (*with_same(*english), *(word for words in others for word in words))


def list_sentence_words(keyword: str) -> tuple[str, ...]:
    """List the spellings of a keyword of a `Sentence` template in the active languages."""
    tables = (vocabulary(each).table.get("sentence", {}) for each in _without_english(get_input_languages()))
    return (
        keyword,
        *(catalog.fold_text(word) for table in tables for word in table.get(keyword, "").split(", ")),
    )


def with_same(*english: str) -> tuple[str, ...]:
    """These words, and the English ones that say the `SAME`."""
    return (*english, *(other for word in english for other in SAME.get(word, ())))


def matches_text(typed: str, source: str, context: str = "") -> bool:
    """Whether somebody typed an English text of ours, or its translation. Accents do not matter."""
    return catalog.fold_text(typed) in meanings(source, context)


@cache_per_language(4096)
def meanings(source: str, context: str = "") -> frozenset[str]:
    """An English text and its translations, without capitals and accents."""
    return frozenset(
        catalog.fold_text(catalog.translate(source, each, context))
        for each in (catalog.SOURCE_LANGUAGE, *get_input_languages())
    )


class EnglishWords(frozenset[str]):
    """English words and phrases. `in` also finds what people type in place of them."""

    __slots__ = ()

    def __contains__(self, typed: object) -> bool:
        has = super().__contains__
        return has(typed) or (isinstance(typed, str) and any(map(has, to_english_keywords(typed))))

    def __or__(self, others: Iterable[object]) -> EnglishWords:
        return EnglishWords((*self, *map(str, others)))

    def has_any(self, typed: Iterable[str]) -> bool:
        return any(word in self for word in typed)


def keyword_set(listed: str) -> EnglishWords:
    """Words with blanks between them, or phrases with commas."""
    return EnglishWords(with_same(*(listed.split(", ") if ", " in listed else listed.split())))


def list_answer_words(answer: str) -> set[str]:
    """List a fixed answer of a poll, such as "stand aside", and its translations in the active languages."""
    translations = (
        vocabulary(each).answers.get(answer, ()) for each in _without_english(get_input_languages())
    )
    return {answer}.union(*translations)


def compile_localized(template: str) -> re.Pattern[str]:
    """A regular expression in which `{for}` is that word, and all that people type in place of it. Capitals do not
    matter."""
    return _compiled(frozenset(get_input_languages()), template)


@lru_cache(512)
def _compiled(_: frozenset[str], template: str) -> re.Pattern[str]:
    def alternatives(marked: re.Match[str]) -> str:
        longest_first = sorted(spellings(marked[1]), key=len, reverse=True)
        return f"(?:{'|'.join(re.escape(word).replace(chr(39), '[’' + chr(39) + ']') for word in longest_first)})"

    return re.compile(_MARKED.sub(alternatives, template), re.IGNORECASE)
