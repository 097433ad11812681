"""Normalization of names for comparison, ignoring case, accents, extra spaces and invisible characters."""

import re
import unicodedata
from functools import lru_cache
from typing import Final

lazy from disarm import normalize_confusables

_ASCII_FALLBACKS: Final = str.maketrans(
    {
        "ł": "l",
        "ø": "o",
        "đ": "d",
        "ð": "d",
        "ħ": "h",
        "ŧ": "t",
        "ı": "i",
        "ŋ": "n",
        "ɓ": "b",
        "ɗ": "d",
        "ƙ": "k",
        "ƴ": "y",
        "ə": "e",
        "ɛ": "e",
        "ɔ": "o",
        "æ": "ae",
        "œ": "oe",
        "þ": "th",
    }
)
"""Lower-case letters that Unicode does not decompose, as typed on keyboards that lack them. Normalized names
are stored, so a change here needs a migration.
"""


def normalize_name(name: str) -> str:
    """Return a name in lower case, without accents, invisible characters or extra spaces."""
    return " ".join(fold_text(name).split())


def fold_text(text: str) -> str:
    """Return a text in lower case, without accents or invisible characters."""
    if text.isascii():  # The common case.
        return text.lower()
    return "".join(map(_fold_character, text))


@lru_cache(maxsize=8192)
def _fold_character(character: str) -> str:
    parts = unicodedata.normalize("NFKD", character.casefold())
    visible = (part for part in parts if not unicodedata.combining(part) and unicodedata.category(part) != "Cf")
    return "".join(visible).translate(_ASCII_FALLBACKS)


def contains_words(text: str, words: str) -> bool:
    """Return whether a text contains each of the words, in any order. `words` must be normalized."""
    normalized = normalize_name(text)
    return all(word in normalized for word in words.split())


_DIGITS_AS_LETTERS: Final = str.maketrans("01|", "oll")
_BRACKETS: Final = re.compile(r"[(\[{<].*?[)\]}>]|[(\[{<].*")


def list_bracketed_parts(name: str) -> list[str]:
    """List the parts of a name that are in brackets, including the brackets."""
    return re.findall(_BRACKETS, unicodedata.normalize("NFKC", name))


def make_confusable_skeleton(name: str) -> str:
    """Return a key that is equal for names that a reader could confuse.

    The key ignores case, accents, punctuation, spaces and anything in brackets, so "Ana (coordinator)"
    matches "ana". It is stored in `Participant.name_skeleton`, so a change here needs a migration.
    """
    letters = unicodedata.normalize("NFD", name)
    latin = "".join(letter if letter.isascii() else _replace_confusable(letter) for letter in letters)
    # A capital I inside a word looks like an l: `AIi` and `Ali`.
    latin = re.sub(r"(?<=[a-z])I|(?<=[A-Z])I(?=[a-z])", "l", _BRACKETS.sub("", latin))
    skeleton = "".join(filter(str.isalnum, normalize_name(latin).translate(_DIGITS_AS_LETTERS)))
    return skeleton or normalize_name(name)


_MAX_WORDS_MOVED: Final = 4


def list_reordered_skeletons(name: str) -> list[str]:
    """List the skeletons of a name with its first words moved to its end. Either part may have several words."""
    words = _BRACKETS.sub("", name).replace(",", " ").split()
    counts = range(1, len(words))[:_MAX_WORDS_MOVED]
    return [make_confusable_skeleton(" ".join(words[count:] + words[:count])) for count in counts]


_LEGAL_FORMS: Final = (
    "ab ag as asa bhd bv co company corp corporation ev gmbh inc incorporated kg kk limited llc llp ltd ltda nv oy"
    " oyj plc pte pty pvt sa sarl sas sdn se sl spa srl ао ооо пао"
)
_LEGAL_FORM: Final = "|".join(r"\.?".join(form) for form in _LEGAL_FORMS.split())
_LEGAL_SUFFIX: Final = re.compile(rf"(?i)(?<=[^\s,&])(?:[\s,&]+(?:{_LEGAL_FORM})\.?|(?:股份)?有限公司)$")


def normalize_affiliation(name: str) -> str:
    """Return the form in which organisations are compared: without case, accents or legal suffixes."""
    return normalize_name(strip_legal_suffixes(name))


def strip_legal_suffixes(name: str) -> str:
    """Return an organisation's name without endings such as ", Inc.", "S.A." or "GmbH & Co. KG"."""
    name = name.strip()
    while suffix := _LEGAL_SUFFIX.search(name):
        name = name[: suffix.start()]
    return name


@lru_cache(maxsize=4096)
def _replace_confusable(character: str) -> str:
    """Return the Latin text that a character resembles (Unicode Technical Standard 39), if there is any."""
    if unicodedata.category(character) in ("Cf", "Mn"):
        return ""
    if character == "\N{CHEROKEE LETTER V}":
        return "i"  # It resembles a dotted i, but disarm keeps its upper case, and an I inside a word counts as l.
    plain = unicodedata.normalize("NFKD", character)
    # The character's own shape comes first: Greek Η resembles H, but η resembles n. The other case is the fallback,
    # so that Cyrillic Л and л get the same key although only one of them resembles a Latin letter.
    for variant in (character, plain, plain.swapcase()):
        latin = normalize_confusables(variant, digit_policy="tr39")
        if re.fullmatch("[A-Za-z]", latin):
            return latin
    return normalize_confusables(plain.lower(), digit_policy="tr39")


def normalize_term(term: str) -> str:
    """Normalize a term for comparison, so that "EPDP?" finds "epdp"."""
    return normalize_name(term).strip("?!.,:;¿¡？！。\"'“”«» ")
