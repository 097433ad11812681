"""Recognition of keywords typed in languages other than English.

The code only refers to English keywords. The `typed.toml` next to each catalogue lists their equivalents,
and is loaded when someone first types in that language. The input languages for a line are those of the
user and the group, English, and any that its words reveal: "vendredi" is French in every group.
"""

import re
import tomllib
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import contextmanager
from contextvars import ContextVar
from functools import cache, lru_cache, wraps
from typing import Any, Final, override

from bot.frozen import frozen
from bot.i18n import catalog, languages

VOCABULARY_FILE: Final = "typed.toml"
_MIN_UNACCENTED_LENGTH: Final = 3
"""The shortest word that is also recognised without its accents. The French "à" must not match the English "a"."""
_MARKER_ENTRY: Final = (
    r'(?m)^"?(mon|tue|wed|thu|fri|sat|sun|jan|feb|mar|apr|jun|jul|aug|sep|oct|nov|dec|today|tomorrow|yesterday|morning'
    r"""|ereyesterday|afternoon|evening|h|hour|min|day|week|month|every|telling|letters)"? = "([^"]*)\""""
)
"""The entries of `typed.toml` that identify a language: common date words, and the `telling` and `letters` lists."""
_FALSE_MARKERS: Final = frozenset(("ate", "dias", "julio", "marco", "mars", "minute", "minutes", "sept", "todo"))
"""Words that do not identify a language, because they are also English words or names."""
_MAX_LEADING_WORDS: Final = 3
"""How many words at the start of a text may be a command or a poll option."""
_WORD: Final = r"[^\W\d_]+"
_ACCENTS: Final = {letter: languages.fold_case_and_accents(chr(letter)) for letter in range(0xE0, 0x180)}
_KEYWORD_PLACEHOLDER: Final = re.compile(r"\{([a-z][a-z ]*)\}")
_CONTRACTIONS: Final = (
    (r"\bcan(?:'?t| not)\b", "cannot"),
    (r"\bwon'?t\b", "will not"),
    (r"\bdon'?t\b", "do not"),
    (r"\bi'?m ", "i am "),
    (r"\bi(?:'ll\b|ll(?= (?:be|do|take|come)\b))", "i will"),
    (r"\b(?:(who|what|when|where|that)'?s|(it)'s)\b", r"\1\2 is"),
)
ENGLISH_SYNONYMS: Final = {
    "please": ("pls", "plz", "kindly"),
    "thanks": ("thank you", "thx", "cheers"),
    "sorry": ("oops",),
    "hello": ("hi", "hey"),
    "i mean": ("i meant",),
}
"""Polite words and their English variants.

`compile_localized_pattern` and `make_keyword_set` expand each key to its variants.
"""
_INPUT_LANGUAGES: ContextVar[tuple[str, ...] | None] = ContextVar("languages of what is typed", default=None)


@frozen
class InputVocabulary:
    """The contents of one language's `typed.toml`."""

    english_by_word: Mapping[str, tuple[str, ...]]
    """The English keywords for each word or phrase of the language."""
    words_by_english: Mapping[str, tuple[str, ...]]
    """The language's words and phrases for each English keyword."""
    poll_option_translations: Mapping[str, frozenset[str]]
    """The translations of each fixed poll option."""
    parsed_toml: Mapping[str, Any]
    """The whole parsed file. `bot.dates.keywords` reads the date sections from it."""


@cache
def load_vocabulary(language: str) -> InputVocabulary:
    """Load a language's `typed.toml`. The vocabulary is empty if there is no such file."""
    file = catalog.LOCALES_DIR / language / VOCABULARY_FILE
    table = tomllib.loads(file.read_text("utf-8")) if file.exists() else {}
    localized = {english: _split_variants(words) for english, words in table.get("words", {}).items()}
    english: dict[str, list[str]] = {}
    for keyword, words in localized.items():
        for word in words:
            english.setdefault(word, []).append(keyword)
    return InputVocabulary(
        {word: tuple(keyword) for word, keyword in english.items()},
        localized,
        {kind: frozenset(_split_variants(words)) for kind, words in table.get("answers", {}).items()},
        table,
    )


def _split_variants(words: str) -> tuple[str, ...]:
    """Split a comma-separated list, adding each word's variants without accents and hyphens."""
    variants: dict[str, None] = {}
    for word in words.split(", "):
        normalized = languages.fold_case_and_accents(word)
        unaccented = (normalized, normalized.replace("-", " ")) if len(normalized) >= _MIN_UNACCENTED_LENGTH else ()
        variants |= dict.fromkeys((word, *unaccented))
    return tuple(variants)


@cache
def list_all_input_languages() -> tuple[str, ...]:
    """List all languages that users can type in, with English first."""
    tables = sorted(file.parent.name for file in catalog.LOCALES_DIR.glob(f"*/{VOCABULARY_FILE}"))
    return tuple(dict.fromkeys((*catalog.list_languages(), *tables)))


def set_input_languages(*languages: str) -> None:
    """Set the input languages of the current task or thread, most likely first. English is always added."""
    _INPUT_LANGUAGES.set(_filter_supported((*languages, catalog.SOURCE_LANGUAGE)))


@contextmanager
def use_input_languages(*languages: str) -> Iterator[None]:
    """Set the input languages for the duration of a `with` block. English is always added."""
    reset_token = _INPUT_LANGUAGES.set(_filter_supported((*languages, catalog.SOURCE_LANGUAGE)))
    try:
        yield
    finally:
        _INPUT_LANGUAGES.reset(reset_token)


def get_input_languages() -> tuple[str, ...]:
    """Return the current input languages, most likely first, or all languages if none were set."""
    return _INPUT_LANGUAGES.get() or list_all_input_languages()


def detect_languages(*texts: str) -> tuple[str, ...]:
    """Detect the languages of some texts from marker words, such as weekdays, and distinctive letters."""
    words, letters = _index_language_markers()
    text = " ".join({*" ".join(texts).casefold().split()})  # Long texts repeat most of their words.
    detected = {language for word in re.findall(_WORD, text) for language in words.get(word, ())}
    if not text.isascii():
        detected |= {language for language, pattern in letters.items() if pattern.search(text)}
    return tuple(sorted(detected))


def extend_input_languages(text: str) -> bool:
    """Add the languages that know a text, or one of its first words, to the input languages.

    Returns:
        Whether any language was added.
    """
    normalized = languages.fold_case_and_accents(text)
    words = (normalized, *re.findall(_WORD, normalized)[:_MAX_LEADING_WORDS])
    additional = [
        language
        for word in words
        for language in _list_languages_with_word(word)
        if language not in get_input_languages()
    ]
    if additional:
        set_input_languages(*get_input_languages(), *additional)
    return bool(additional)


@lru_cache(1000)
def _list_languages_with_word(word: str) -> tuple[str, ...]:
    if len(word) <= _MIN_UNACCENTED_LENGTH:
        return ()
    word = word.removesuffix("s")
    pattern = rf'(?m)^"[a-z ]+" = "(?:[^"]*, )?{re.escape(word)}s?(?:, [^"]*)?"'
    texts = ((language, _read_unaccented_file(language)) for language in list_all_input_languages())
    return tuple(language for language, text in texts if word in text and re.search(pattern, text))


@cache
def _read_unaccented_file(language: str) -> str:
    return _read_vocabulary_file(language).translate(_ACCENTS)


def _read_vocabulary_file(language: str) -> str:
    file = catalog.LOCALES_DIR / language / VOCABULARY_FILE
    return file.read_text("utf-8") if file.exists() else ""


@cache
def _index_language_markers() -> tuple[Mapping[str, list[str]], Mapping[str, re.Pattern[str]]]:
    """Return the languages for each marker word, and a pattern for each language's distinctive letters.

    The files are scanned as text instead of being parsed and cached, because most are never needed.
    """
    words: dict[str, list[str]] = {}
    letters: dict[str, re.Pattern[str]] = {}
    for language in list_all_input_languages():
        for term, listed in re.findall(_MARKER_ENTRY, _read_vocabulary_file(language)):
            if term == "letters":
                letters[language] = re.compile(f"[{listed}]")
                continue
            for word in listed.split(", "):
                if not re.fullmatch(_WORD, word) or (len(word) <= _MIN_UNACCENTED_LENGTH and term != "telling"):
                    continue
                for spelling in {*_split_variants(word)} - _FALSE_MARKERS:
                    words.setdefault(spelling, []).append(language)
    return words, letters


@lru_cache
def _filter_supported(languages: tuple[str, ...]) -> tuple[str, ...]:
    return tuple(dict.fromkeys(language for language in languages if language in list_all_input_languages()))


@lru_cache
def _without_english(languages: tuple[str, ...]) -> tuple[str, ...]:
    return tuple(language for language in languages if language != catalog.SOURCE_LANGUAGE)


def cache_per_language[**P, R](max_size: int) -> Callable[[Callable[P, R]], Callable[P, R]]:
    """Return an `lru_cache` decorator that also keys on the current input languages."""

    def decorator(function: Callable[P, R]) -> Callable[P, R]:
        @lru_cache(max_size)
        def cached(_: tuple[str, ...], *args: Any, **kwargs: Any) -> R:
            return function(*args, **kwargs)

        @wraps(function)
        def wrapper(*args: P.args, **kwargs: P.kwargs) -> R:
            return cached(get_input_languages(), *args, **kwargs)  # type: ignore[arg-type]  # Arguments are hashable.

        return wrapper

    return decorator


@lru_cache(4096)
def fold_and_expand_contractions(text: str) -> str:
    """Remove case and accents, and expand English contractions: "I can’t" becomes "i cannot"."""
    normalized = languages.fold_case_and_accents(text).replace("’", "'")
    for contraction, expansion in _CONTRACTIONS:
        normalized = re.sub(contraction, expansion, normalized)
    return normalized


def to_english_keywords(text: str) -> tuple[str, ...]:
    """Return the English keywords that a lower-case word or phrase translates to, if any."""
    return tuple(
        keyword
        for language in _without_english(get_input_languages())
        for keyword in load_vocabulary(language).english_by_word.get(text, ())
    )


def list_keyword_spellings(*english: str) -> tuple[str, ...]:
    """List English keywords with their synonyms and their equivalents in the input languages."""
    translations = (
        load_vocabulary(language).words_by_english.get(word, ())
        for language in _without_english(get_input_languages())
        for word in english
    )
    return (*with_synonyms(*english), *(word for words in translations for word in words))


def translate_command_word(word: str, language: str) -> str:
    """Return the name under which platforms list a noun or verb of a command, or the word itself."""
    names: Mapping[str, str] = load_vocabulary(language).parsed_toml.get("commands", {})
    return names.get(word, word)


def list_sentence_keyword_spellings(keyword: str) -> tuple[str, ...]:
    """List the spellings of a keyword of a `SentenceSyntax` template in the active languages."""
    tables = (
        load_vocabulary(language).parsed_toml.get("sentence", {})
        for language in _without_english(get_input_languages())
    )
    return (
        keyword,
        *(languages.fold_case_and_accents(word) for table in tables for word in table.get(keyword, "").split(", ")),
    )


def with_synonyms(*english: str) -> tuple[str, ...]:
    """Return English words followed by their `ENGLISH_SYNONYMS`."""
    return (*english, *(synonym for word in english for synonym in ENGLISH_SYNONYMS.get(word, ())))


def matches_any_translation(text: str, source: str) -> bool:
    """Return whether input equals an English message or a translation of it, ignoring case and accents."""
    return languages.fold_case_and_accents(text) in get_folded_translations(source)


@cache_per_language(4096)
def get_folded_translations(source: str, context: str = "") -> frozenset[str]:
    """Return an English message and its translations in the input languages, without case or accents."""
    return frozenset(
        languages.fold_case_and_accents(catalog.translate_text(source, language, context))
        for language in (catalog.SOURCE_LANGUAGE, *get_input_languages())
    )


class KeywordSet(frozenset[str]):
    """A set of English keywords whose `in` test also matches their equivalents in the input languages."""

    __slots__ = ()

    @override
    def __contains__(self, word: object) -> bool:
        has = super().__contains__
        return has(word) or (isinstance(word, str) and any(map(has, to_english_keywords(word))))

    @override
    def __or__(self, others: Iterable[object]) -> KeywordSet:
        return KeywordSet((*self, *map(str, others)))

    def has_any(self, words: Iterable[str]) -> bool:
        """Return whether any of the words is in the set."""
        return any(word in self for word in words)


def make_keyword_set(listed: str) -> KeywordSet:
    """Make a `KeywordSet`, with synonyms, from space-separated words or comma-separated phrases."""
    return KeywordSet(with_synonyms(*(listed.split(", ") if ", " in listed else listed.split())))


def list_poll_option_spellings(option: str) -> set[str]:
    """List a fixed poll option, such as "stand aside", and its translations in the input languages."""
    translations = (
        load_vocabulary(language).poll_option_translations.get(option, ())
        for language in _without_english(get_input_languages())
    )
    return {option}.union(*translations)


def compile_localized_pattern(template: str) -> re.Pattern[str]:
    """Compile a case-insensitive pattern in which `{for}` matches "for" in any input language."""
    return _compile_template(frozenset(get_input_languages()), template)


@lru_cache(512)
def _compile_template(_: frozenset[str], template: str) -> re.Pattern[str]:
    def expand(placeholder: re.Match[str]) -> str:
        longest_first = sorted(list_keyword_spellings(placeholder[1]), key=len, reverse=True)
        patterns = (re.escape(word).replace("'", "[’']") for word in longest_first)
        return f"(?:{'|'.join(patterns)})"

    return re.compile(_KEYWORD_PLACEHOLDER.sub(expand, template), re.IGNORECASE)
