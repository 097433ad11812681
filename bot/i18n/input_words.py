"""Recognition of keywords typed in languages other than English.

The code only refers to English keywords. The `typed.toml` next to each catalogue lists their equivalents,
and is loaded when someone first types in that language. The input languages for a line are those of the
user and the group, English, and any that its words reveal: "vendredi" is French in every group.
"""

from __future__ import annotations
import re
import tomllib
from collections.abc import Callable
from collections.abc import Iterable
from collections.abc import Iterator
from collections.abc import Mapping
from contextlib import contextmanager
from contextvars import ContextVar
from functools import cache
from functools import lru_cache
from functools import wraps
from typing import Any
from typing import Final
from typing import ParamSpec
from typing import TypeVar
from bot.frozen import frozen
from bot.i18n import catalog

P = ParamSpec("P")
R = TypeVar("R")

FILE: Final = "typed.toml"
_SHORTEST: Final = 3
"""The shortest word that is also recognised without its accents. The French "à" must not match the English "a"."""
_TELLING: Final = (
    r'(?m)^"?(mon|tue|wed|thu|fri|sat|sun|jan|feb|mar|apr|jun|jul|aug|sep|oct|nov|dec|today|tomorrow|yesterday|morning'
    r"""|afternoon|evening|h|hour|min|day|week|month|every|telling|letters)"? = "([^"]*)\""""
)
"""The entries of `typed.toml` that identify a language: common date words, and the `telling` and `letters` lists."""
_ENGLISH_TOO: Final = frozenset(
    ("ate", "dias", "julio", "marco", "mars", "minute", "minutes", "sept", "todo")
)
"""Words that do not identify a language, because they are also English words or names."""
_FIRST: Final = 3
"""How many words at the start of a text may be a command or a poll option."""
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
"""Polite words and their English variants. `compile_localized` and `keyword_set` expand each key to its variants."""
_READ: ContextVar[tuple[str, ...] | None] = ContextVar("languages of what is typed", default=None)


@frozen
class Vocabulary:
    """The contents of one language's `typed.toml`."""

    english: Mapping[str, tuple[str, ...]]
    """The English keywords for each word or phrase of the language."""
    typed: Mapping[str, tuple[str, ...]]
    """The language's words and phrases for each English keyword."""
    answers: Mapping[str, frozenset[str]]
    """The translations of each fixed poll option."""
    table: Mapping[str, Any]
    """The whole parsed file. `bot.dates.keywords` reads the date sections from it."""


@cache
def vocabulary(language: str) -> Vocabulary:
    """Load a language's `typed.toml`. The vocabulary is empty if there is no such file."""
    file = catalog.FOLDER / language / FILE
    table = tomllib.loads(file.read_text("utf-8")) if file.exists() else {}
    localized = {english: _listed(words) for english, words in table.get("words", {}).items()}
    english: dict[str, list[str]] = {}
    for keyword, words in localized.items():
        for word in words:
            english.setdefault(word, []).append(keyword)
    return Vocabulary(
        {word: tuple(keyword) for word, keyword in english.items()},
        localized,
        {kind: frozenset(_listed(words)) for kind, words in table.get("answers", {}).items()},
        table,
    )


def _listed(words: str) -> tuple[str, ...]:
    """Split a comma-separated list, adding each word's variants without accents and hyphens."""
    variants: dict[str, None] = {}
    for word in words.split(", "):
        normalized = catalog.fold_text(word)
        unaccented = (normalized, normalized.replace("-", " ")) if len(normalized) >= _SHORTEST else ()
        variants |= dict.fromkeys((word, *unaccented))
    return tuple(variants)


@cache
def known() -> tuple[str, ...]:
    """List all languages that users can type in, with English first."""
    tables = sorted(file.parent.name for file in catalog.FOLDER.glob(f"*/{FILE}"))
    return tuple(dict.fromkeys((*catalog.list_languages(), *tables)))


def read_in(*languages: str) -> None:
    """Set the input languages of the current task or thread, most likely first. English is always added."""
    _READ.set(_known_of((*languages, catalog.SOURCE_LANGUAGE)))


@contextmanager
def reading_in(*languages: str) -> Iterator[None]:
    """Set the input languages for the duration of a `with` block. English is always added."""
    reset_token = _READ.set(_known_of((*languages, catalog.SOURCE_LANGUAGE)))
    try:
        yield
    finally:
        _READ.reset(reset_token)


def get_input_languages() -> tuple[str, ...]:
    """Return the current input languages, most likely first, or all languages if none were set."""
    return _READ.get() or known()


def told_by(*texts: str) -> tuple[str, ...]:
    """Detect the languages of some texts from marker words, such as weekdays, and distinctive letters."""
    words, letters = _telling()
    text = " ".join({*" ".join(texts).casefold().split()})  # Long texts repeat most of their words.
    detected = {language for word in re.findall(_WORD, text) for language in words.get(word, ())}
    if not text.isascii():
        detected |= {language for language, pattern in letters.items() if pattern.search(text)}
    return tuple(sorted(detected))


def read_also(text: str) -> bool:
    """Add the languages that know a text, or one of its first words, to the input languages.

    Returns:
        Whether any language was added.
    """
    normalized = catalog.fold_text(text)
    words = (normalized, *re.findall(_WORD, normalized)[:_FIRST])
    additional = [
        language for word in words for language in _knowing(word) if language not in get_input_languages()
    ]
    if additional:
        read_in(*get_input_languages(), *additional)
    return bool(additional)


@lru_cache(1000)
def _knowing(word: str) -> tuple[str, ...]:
    if len(word) <= _SHORTEST:
        return ()
    word = word.removesuffix("s")
    pattern = rf'(?m)^"[a-z ]+" = "(?:[^"]*, )?{re.escape(word)}s?(?:, [^"]*)?"'
    texts = ((language, _plain_table(language)) for language in known())
    return tuple(language for language, text in texts if word in text and re.search(pattern, text))


@cache
def _plain_table(language: str) -> str:
    return _table_text(language).translate(_ACCENTS)


def _table_text(language: str) -> str:
    file = catalog.FOLDER / language / FILE
    return file.read_text("utf-8") if file.exists() else ""


@cache
def _telling() -> tuple[Mapping[str, list[str]], Mapping[str, re.Pattern[str]]]:
    """Return the languages for each marker word, and a pattern for each language's distinctive letters.

    The files are scanned as text instead of being parsed and cached, because most are never needed.
    """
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
                for spelling in {*_listed(word)} - _ENGLISH_TOO:
                    words.setdefault(spelling, []).append(language)
    return words, letters


@lru_cache
def _known_of(languages: tuple[str, ...]) -> tuple[str, ...]:
    return tuple(dict.fromkeys(language for language in languages if language in known()))


@lru_cache
def _without_english(languages: tuple[str, ...]) -> tuple[str, ...]:
    return tuple(language for language in languages if language != catalog.SOURCE_LANGUAGE)


def cache_per_language(most: int) -> Callable[[Callable[P, R]], Callable[P, R]]:
    """Return an `lru_cache` decorator that also keys on the current input languages."""

    def decorator(function: Callable[P, R]) -> Callable[P, R]:
        @lru_cache(most)
        def cached(_: tuple[str, ...], *args: Any, **kwargs: Any) -> R:
            return function(*args, **kwargs)

        @wraps(function)
        def wrapper(*args: P.args, **kwargs: P.kwargs) -> R:
            return cached(get_input_languages(), *args, **kwargs)  # type: ignore[arg-type]  # Arguments are hashable.

        return wrapper

    return decorator


@lru_cache(4096)
def normalize_input(typed: str) -> str:
    """Remove case and accents, and expand English contractions: "I can’t" becomes "i cannot"."""
    normalized = catalog.fold_text(typed).replace("’", "'")
    for contraction, expansion in _CONTRACTIONS:
        normalized = re.sub(contraction, expansion, normalized)
    return normalized


def to_english_keywords(typed: str) -> tuple[str, ...]:
    """Return the English keywords that a lower-case word or phrase translates to, if any."""
    return tuple(
        keyword
        for language in _without_english(get_input_languages())
        for keyword in vocabulary(language).english.get(typed, ())
    )


def spellings(*english: str) -> tuple[str, ...]:
    """List English keywords with their synonyms and their equivalents in the input languages."""
    translations = (
        vocabulary(language).typed.get(word, ())
        for language in _without_english(get_input_languages())
        for word in english
    )
    return (*with_same(*english), *(word for words in translations for word in words))


def list_sentence_words(keyword: str) -> tuple[str, ...]:
    """List the spellings of a keyword of a `Sentence` template in the active languages."""
    tables = (
        vocabulary(language).table.get("sentence", {}) for language in _without_english(get_input_languages())
    )
    return (
        keyword,
        *(catalog.fold_text(word) for table in tables for word in table.get(keyword, "").split(", ")),
    )


def with_same(*english: str) -> tuple[str, ...]:
    """Return English words followed by their `ENGLISH_SYNONYMS`."""
    return (*english, *(synonym for word in english for synonym in SAME.get(word, ())))


def matches_text(typed: str, source: str, context: str = "") -> bool:
    """Return whether input equals an English message or a translation of it, ignoring case and accents."""
    return catalog.fold_text(typed) in meanings(source, context)


@cache_per_language(4096)
def meanings(source: str, context: str = "") -> frozenset[str]:
    """Return an English message and its translations in the input languages, without case or accents."""
    return frozenset(
        catalog.fold_text(catalog.translate(source, language, context))
        for language in (catalog.SOURCE_LANGUAGE, *get_input_languages())
    )


class EnglishWords(frozenset[str]):
    """A set of English keywords whose `in` test also matches their equivalents in the input languages."""

    __slots__ = ()

    def __contains__(self, typed: object) -> bool:
        has = super().__contains__
        return has(typed) or (isinstance(typed, str) and any(map(has, to_english_keywords(typed))))

    def __or__(self, others: Iterable[object]) -> EnglishWords:
        return EnglishWords((*self, *map(str, others)))

    def has_any(self, typed: Iterable[str]) -> bool:
        """Return whether any of the words is in the set."""
        return any(word in self for word in typed)


def keyword_set(listed: str) -> EnglishWords:
    """Make a `KeywordSet`, with synonyms, from space-separated words or comma-separated phrases."""
    return EnglishWords(with_same(*(listed.split(", ") if ", " in listed else listed.split())))


def list_answer_words(answer: str) -> set[str]:
    """List a fixed poll option, such as "stand aside", and its translations in the input languages."""
    translations = (
        vocabulary(language).answers.get(answer, ()) for language in _without_english(get_input_languages())
    )
    return {answer}.union(*translations)


def compile_localized(template: str) -> re.Pattern[str]:
    """Compile a case-insensitive pattern in which `{for}` matches "for" in any input language."""
    return _compiled(frozenset(get_input_languages()), template)


@lru_cache(512)
def _compiled(_: frozenset[str], template: str) -> re.Pattern[str]:
    def expand(placeholder: re.Match[str]) -> str:
        longest_first = sorted(spellings(placeholder[1]), key=len, reverse=True)
        patterns = (re.escape(word).replace("'", "[’']") for word in longest_first)
        return f"(?:{'|'.join(patterns)})"

    return re.compile(_MARKED.sub(expand, template), re.IGNORECASE)
