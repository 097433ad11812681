"""Translation of input into the terms of the date grammar: "Vendredi à 15h30" becomes "fri at 15 h 30"."""

import re
import unicodedata
from collections.abc import Iterable, Mapping, Sequence
from functools import cache
from typing import Final

from bot.dates.keywords import WEEKDAYS, KeywordTable, get_date_keyword_table
from bot.dates.results import MAX_PHRASE_LENGTH
from bot.i18n.input_words import get_input_languages

MONTHS: Final = ("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec")
WEEKDAY_PATTERN: Final = "(?:" + "|".join(WEEKDAYS) + ")"
MONTH_PATTERN: Final = "(?:" + "|".join(MONTHS) + ")"

_ANY_WEEKDAY: Final = rf"\b{WEEKDAY_PATTERN}\b"
_LETTER: Final = r"[^\W\d_]"
_ASCII_EQUIVALENTS: Final = str.maketrans("’‘ʼ′`´‐‑‒–—−ᵉʳºª：，（）？！。؟،؛～", "''''''------eroa:,()?!.?,;~")
_WHITESPACE: Final = "\t\n\r"
_CLEANUP_RULES: Final = (
    (r"(?<=\b\d),5(?= ?[hdjwsmayчднм])", ".5"),  # 1,5 heure
    (r"[,()!]", " "),
    (r"[@~]", " at "),
    (r"\b(\d\d?(?::\d\d)?(?: ?[ap]m)?|noon)[- ]?ish\b", r"at \1"),  # 10ish
    (r"\b(\d\d?)\. (?=[jfmasond][a-z]{2})", r"\1 "),  # 12. december
    (r"(?<=\d);(?=\d)", ":"),
    (r"\b1 er\b", "1er"),
    (r"(?<=\b\d)\.(?=[oa]\b)", ""),  # 1.º
    (rf"(?<={_LETTER}) - (?={_LETTER})", "-"),
    (r"\b([ap])\. ?m\b\.?", r"\1m"),  # p.m.
    (rf"(?<={_LETTER})\.|(?<!\.\d)(?<!\.\d\d)\.$", " "),  # Dec., not 1.12.
    (r"(:\d\d(?:\.\d+)?)((?:z|utc|gmt|\+\d\d)\S*)", r"\1 \2"),  # 15:00Z, 15:00+02:00
    # A minus sign is a UTC offset only in an ISO timestamp: "09:00-10:00" is a time range.
    (r"^(\d{4}-\d\d-\d\d(?:t\d\d:\d\d| \d\d:\d\d:\d\d)[\d:.]*)(-\d\d\S*)$", r"\1 \2"),
    (r"(?<=\d)t(?=\d)", " "),  # 2026-12-01T15:00
)
_PLAIN_WORDS: Final = r"(?!(?i:.*ish))[A-Za-z]+(?: [A-Za-z]+)*"
_TOKEN: Final = re.compile(
    r"""(?P<figures> \d{4}([-/.])\d\d?\2\d\d? | \d\d?([-/.])\d\d?\3(?:\d{4}|\d\d)
          | \d\d?/\d\d? | \d\d?\.\d\d?\.
          | \d\d?:\d\d(?::\d\d(?:\.\d{1,6})?)? | \d{1,9}(?:\.\d{1,2})? )(?![\d:./]|-\d)
      | (?P<word> q[1-4]\b | [^\W\d_]+ )
      | (?P<sign> [+&] )
      | (?P<between> (?<=[^\W\d_])[-/](?=[^\W\d_]) | (?<=\d)[-/](?=[^\W\d_]{3}) | (?<=[^\W\d_]{3})[-/](?=\d) ) """,
    re.VERBOSE,
)
_ORDINAL: Final = re.compile(r"(\d\d?)-?([^\W\d]+)")
UNIT_PATTERN: Final = "(?:h|hour|min|sec|day|workday|week|month|quarter|semester|year)"


_REWRITE_RULES: Final = (
    (rf"\bmonth (?:of )?(?={MONTH_PATTERN}\b)", ""),  # "fin du mois de mai"
    (rf"\bsep (?={UNIT_PATTERN}\b|{MONTH_PATTERN}\b)", "7 "),  # "sept jours", "le sept mai"
    (r"^(?:the )?(day|week|month|year) (?=(?:from|before|hence)\b)", r"1 \1 "),  # "the day after friday"
    (rf"\b(\d+) 1/2 (?={UNIT_PATTERN}\b)", r"\1 half "),
    (rf"\b(?:(\d+)|(every|next|this|coming|last)) 1 (?={UNIT_PATTERN}\b)", r"\1\2 "),  # «через 1 час»
    (rf"^in (?=\d\d? (?:of )?{MONTH_PATTERN}\b)", ""),  # "em 15 de junho"
    (r"#?(\d\d?) nth\b", r"#\1"),  # «28 числа»
    (rf"\b({MONTH_PATTERN}) of (?=20\d\d\b)", r"\1 "),  # "marzo del 2027"
    (r"#?\b(\d\d?) (?:of (?=month\b)|(?:of )?(?=(?:this|next) month\b))", r"#\1 "),  # "28 de este mes"
    (r"\bday (?=\d\d? and \d)", "the "),  # "dias 1 e 15"
    (rf"^in (?=\d+ {UNIT_PATTERN} before\b)", ""),  # «за 3 дня до 25 декабря»
    (rf"^(20\d\d) ({MONTH_PATTERN})$", r"\2 \1"),  # 2027年1月
    (r"\b12 noon\b", "noon"),
    (r"\b([123]) noon\b", r"\1 pm"),
    (r"\bevery the(?= at\b|$)", "every day"),  # "todo dia"
    (r"\b(20\d\d) year\b", r"\1"),  # «2027 года»
    (rf"^in (?={UNIT_PATTERN}$)", "in 1 "),  # «в течение недели»
    (r"\bless #(?=\d)", "less "),  # «в половине шестого»
    (rf"\b(\d\d?)(?: oclock)? half\b(?! {UNIT_PATTERN})", r"30 past \1"),  # "las 5 y media"
    (r"\b(\d\d?)(?: oclock)? plus (\d\d?)\b", r"\2 past \1"),
    (r"\b(\d\d?)(?: oclock)? minus (\d\d?)\b", r"\2 less \1"),
    (r"\b(\d\d?) oclock (\d\d)(?: min)?\b", r"\1:\2"),  # 3点30分
    (r"(\b[1-4](?::[0-5]\d)?|less [1-5]) evening\b", r"\1 pm"),
    (rf"\b(20\d\d) ({MONTH_PATTERN} #?\d\d?)\b", r"\2 \1"),  # 2027年12月15日
    (r"^(?:by|before) (.+) inclusive$", r"by \1"),
    (r" inclusive\b", ""),
    (r"\b1 (?=(?:15|30) min\b)", ""),  # "a half hour"
    (r"\bh half\b", "h 30"),
    (r"\bh plus (?=\d)", "h "),  # "deux heures et quart"
    (r"\b(?<!\bin )([01]\d|2[0-3])([0-5]\d) (?:h|hour)\b", r"\1:\2"),  # "1630 hrs"
    (r"(?<=[\dhm]) at$", ""),  # "15h environ"
    (
        rf"(\b{MONTH_PATTERN}|\b{WEEKDAY_PATTERN}|\btomorrow) from (?=\d\d?:\d\d$)",
        r"\1 at ",
    ),  # «10 декабря с 14:00»
    (r"\bin at (?=\d)", "in "),  # "in about 2 hours"
    (rf"\binside (\d+) next (?={UNIT_PATTERN}\b)", r"in \1 "),  # "dans les 3 prochains jours"
    (r"\bthis (?=(?:begin|mid|end) )", ""),  # "cette fin de semaine"
    (r"#([1-4]) quarter\b", r"q\1"),
    (r"\b1 times (?:every )?", "every "),
)
"""Rewrites for terms whose meaning depends on their neighbours."""
_TRAILING_ADJECTIVE_RULES: Final = (
    (rf"\b({MONTH_PATTERN}|easter -?\d+) next\b", r"\1"),  # "le 15 avril prochain"
    (
        rf"\b({WEEKDAY_PATTERN}|workday|week|month|quarter|semester|year|weekend) (this(?! week)|next|last)\b",
        r"\2 \1",
    ),
    (
        rf"\b({WEEKDAY_PATTERN}|today|tomorrow) in 8\b(?! (?:{UNIT_PATTERN}|{MONTH_PATTERN})\b)",
        r"1 week \1",
    ),  # "lundi en huit"
    (rf"\b({WEEKDAY_PATTERN}|today|tomorrow) in 15\b(?! (?:{UNIT_PATTERN}|{MONTH_PATTERN})\b)", r"2 week \1"),
)
_WEEKDAY_RULES: Final = ((r"\b7/8 day\b", "1 week"), (r"\b14/15 day\b", "2 week"))
"""Rewrites that read "tous les 15 jours" and "dans 15 jours" as whole weeks next to a weekday."""
_LENIENT_RULES: Final = (
    # "2030" is a time only after a day, as in "tomorrow 2030".
    (
        rf"(?:(?<=\b(?:{'|'.join(WEEKDAYS)}|day|row) )|\b(?!20[234]))([01]\d|2[0-3])([0-5][05])(?= |$)",
        r"\1:\2",
    ),
    (r"\b(by|before|from) (?=\d\d?$)", r"\1 at "),
    (r"^(?:by )?(?=\d\d? (?:15|[2-5][05])$)", "at "),  # "five thirty"
    (rf"^from (?=\d+ {UNIT_PATTERN}$)", "in "),  # "after 2 days"
)
"""Rewrites that read bare numbers as times. They apply only where a date is expected, because free text may
end in "by 3".
"""
_IGNORED_PUNCTUATION: Final = r"""(?x)(?<=[a-z]) (?: :(?=\ ) | \ ?[-/;|>]+\ (?=\d) )
      | ["«»“”] | [\u2190-\u2bff\U0001f000-\U0001faff]
      | (?: \ [:;]-? | \ \.+ | \.\.+ | \?+ )$ """
"""Punctuation and emoji around a date, as in "due: friday?" and "friday :)"."""


def normalize_phrase(text: str) -> str:
    """Normalise case, accents, quotes, dashes, digits and whitespace in a date phrase.

    Invisible formatting characters, which are common in pasted text, are dropped.

    Returns:
        The normalised phrase, or "" if the text is too long or contains control characters.
    """
    if len(text) > MAX_PHRASE_LENGTH:
        return ""
    if re.fullmatch(_PLAIN_WORDS, text):
        return text.lower()  # Plain ASCII words need no further normalisation.
    chars = []
    for char in unicodedata.normalize("NFD", text.casefold()).translate(_ASCII_EQUIVALENTS):
        category = unicodedata.category(char)
        if category == "Zs" or char in _WHITESPACE:
            chars.append(" ")
        elif category in ("Cc", "Cs", "Co", "Cn"):
            return ""
        elif category == "Nd":
            chars.append(str(unicodedata.decimal(char)))  # ٥ and ５
        elif category not in ("Mn", "Cf"):
            chars.append(char)
    normalized = "".join(chars)
    if not normalized.isascii():
        for language in get_input_languages():
            normalized = _segment_words(normalized, language)
    for pattern, replacement in _compile_rules(_CLEANUP_RULES):
        normalized = pattern.sub(replacement, normalized)
    return " ".join(normalized.split())


def _segment_words(normalized: str, language: str) -> str:
    """Insert spaces between words if the language has none, preferring the longest known word."""
    keywords = get_date_keyword_table(language)
    if not keywords.has_no_word_spaces:
        return normalized
    for pattern, replacement in keywords.word_split_rewrites.items():
        normalized = re.sub(pattern, replacement, normalized)
    return _compile_segmenter(language).sub(lambda match: f" {_convert_numeral(match)} ", normalized)


@cache
def _compile_segmenter(language: str) -> re.Pattern[str]:
    keywords = get_date_keyword_table(language)
    words = {
        word
        for table in (
            keywords.lenient_terms_by_spelling,
            keywords.start_date_prefixes,
            keywords.timezone_prefixes,
        )
        for word in table
    }
    known = sorted((word for word in words if not word.isascii()), key=lambda word: (-len(word), word))
    alternatives = "|".join(map(re.escape, known))
    endings = "|".join(keywords.ordinal_suffixes)
    return re.compile(rf"{alternatives}|(?P<number>[{_CHINESE_NUMERALS}]+|\d+(?={endings}))(?P<ending>{endings})?")


_CHINESE_NUMERALS: Final = "〇零一二三四五六七八九十两"


def _convert_numeral(match: re.Match[str]) -> str:
    """Convert a Chinese numeral to digits (`二十五号` to `25号`). Other matches are returned unchanged."""
    number = match["number"]
    if not number or number.isascii():
        return match[0]
    numerals = number.replace("〇", "零").replace("两", "二")
    if "十" in numerals:
        tens, _, ones = numerals.partition("十")
        if len(tens) > 1 or len(ones) > 1:
            return match[0]
        value = (_CHINESE_NUMERALS.index(tens) - 1 if tens else 1) * 10 + (
            _CHINESE_NUMERALS.index(ones) - 1 if ones else 0
        )
        return f"{value}{match['ending'] or ''}"
    return "".join(str(_CHINESE_NUMERALS.index(numeral) - 1) for numeral in numerals) + (match["ending"] or "")


def to_grammar_terms(normalized: str, language: str, *, is_expected: bool = False) -> str:
    """Translate a normalised phrase into grammar terms, or return "" if it has an unknown word.

    Args:
        normalized: The result of `normalize_phrase`.
        language: The language to read it in.
        is_expected: Whether a date was asked for, in which case more words and numbers are accepted.
    """
    keywords = get_date_keyword_table(language)
    spellings = keywords.lenient_terms_by_spelling if is_expected else keywords.terms_by_spelling
    if is_expected and not keywords.is_month_order_ambiguous:
        normalized = re.sub(r"^(\d\d?)-(\d\d?)$", r"\1/\2", normalized)
    if keywords.dash_separates_minutes:
        normalized = re.sub(rf"(?<={_LETTER} )([01]?\d|2[0-3])-([0-5]\d)$", r"\1:\2", normalized)
    if is_expected and keywords.is_month_always_first:  # In Chinese, 12.15 is a date but 15.30 is a time.
        normalized = re.sub(r"^(1[0-2]|0?[1-9])\.([12]\d|3[01]|0?[1-9])$", r"\1/\2", normalized)
    words = _tokenize_phrase(
        (re.sub(_IGNORED_PUNCTUATION, " ", normalized) if is_expected else normalized).replace("'", " "),
        spellings,
        keywords,
    )
    text = _translate_words(words, spellings, keywords) if words else ""
    return _apply_rewrites(text, keywords, is_expected=is_expected) if text else ""


def _translate_words(words: Sequence[str], spellings: Mapping[str, str], keywords: KeywordTable) -> str:
    translated: list[str] = []
    i = 0
    while i < len(words):
        for length in range(min(keywords.max_words_per_keyword, len(words) - i), 0, -1):
            term = spellings.get(" ".join(words[i : i + length]))
            if term is not None:
                break
        else:
            length = 1
            term = _to_number_term(words[i], keywords)
        if term is None:
            return ""
        translated.append(term)
        i += length
    if len(words) == 1 and words[0].isalpha() and translated[0].startswith("#"):
        return ""  # "Second" on its own is not a day of the month.
    return " ".join(term for term in translated if term)


def _to_number_term(word: str, keywords: KeywordTable) -> str | None:
    if _is_ordinal(word, keywords):
        return f"#{int(re.sub(r'[^0-9]', '', word))}"
    return word if word[0].isdigit() or word == "+" or (word[0] == "q" and word[1:].isdigit()) else None


def _is_ordinal(word: str, keywords: KeywordTable) -> bool:
    ordinal = _ORDINAL.fullmatch(word)
    return ordinal is not None and ordinal[2] in keywords.ordinal_suffixes


def _apply_rewrites(text: str, keywords: KeywordTable, *, is_expected: bool) -> str:
    if text.isalpha():
        return text  # The rewrite rules only apply to combinations of terms.
    if keywords.has_before_after_date and text.endswith(" before"):
        text = f"before {text.removesuffix(' before')}"
    if keywords.next_weekday_means_next_week:
        text = re.sub(rf"\b((?:after)?next) (?={WEEKDAY_PATTERN}\b)", r"\1 week ", text)
    if keywords.dot_separates_day_and_month:
        text = re.sub(r"^((?:by |before |from )?\d\d?\.(?:0\d|1[0-2]))(?= |$)", r"\1.", text)
        text = re.sub(rf"(\b{WEEKDAY_PATTERN} \d\d?\.(?:0\d|1[0-2]|[1-9]))(?= (?:at )?\d\d?(?::|$))", r"\1.", text)
    following = _TRAILING_ADJECTIVE_RULES if keywords.has_adjective_after_noun else ()
    weeks = _WEEKDAY_RULES if re.search(_ANY_WEEKDAY, text) else ()
    for pattern, replacement in _compile_rules(_REWRITE_RULES, following, weeks, _LENIENT_RULES if is_expected else ()):
        text = pattern.sub(replacement, text)
    return text


def _tokenize_phrase(normalized: str, spellings: Mapping[str, str], keywords: KeywordTable) -> list[str] | None:
    """Split a phrase into words and numbers, or return None if it has a character that no date has."""
    tokens: list[str] = []
    for word in normalized.split():
        if word in spellings or _is_ordinal(word, keywords):
            tokens.append(word)
            continue
        if word[0] in keywords.attached_prefix_letters and word[1:] in spellings:
            tokens += word[0], word[1:]
            continue
        position = 0
        while position < len(word):
            match = _TOKEN.match(word, position)
            if not match:
                return None
            if match["between"] == "-" and _is_weekday_range(tokens, word[match.end() :], spellings):
                tokens.append("to")
            elif not match["between"]:
                tokens.append(match[0])
            position = match.end()
    return tokens


def _is_weekday_range(before: list[str], after: str, spellings: Mapping[str, str]) -> bool:
    """Return whether a hyphen joins two weekdays, as in "mon-fri"."""
    return bool(before) and spellings.get(before[-1]) in WEEKDAYS and spellings.get(after) in WEEKDAYS


def collect_regex_group_names(patterns: Iterable[str]) -> frozenset[str]:
    """Return the names of all named groups in some regular expressions."""
    return frozenset(name for pattern in patterns for name in re.findall(r"\(\?P<(\w+)>", pattern))


@cache  # Compiled on first use to keep start-up fast.
def _compile_rules(*rule_sets: tuple[tuple[str, str], ...]) -> tuple[tuple[re.Pattern[str], str], ...]:
    return tuple((re.compile(pattern), replacement) for rules in rule_sets for pattern, replacement in rules)


@cache
def _compile_patterns(patterns: tuple[str, ...]) -> tuple[re.Pattern[str], ...]:
    return tuple(re.compile(rf"(?:{pattern})(?: |$)") for pattern in patterns)


def split_phrase_by_patterns(phrase: str, patterns: tuple[str, ...]) -> list[dict[str, str]] | None:
    """Split a phrase into consecutive parts, using the first pattern that matches at each position.

    Returns:
        The named groups that matched in each part, or None if some of the phrase matches no pattern.
    """
    parts = []
    position = 0
    while position < len(phrase):
        match = next(
            (match for pattern in _compile_patterns(patterns) if (match := pattern.match(phrase, position))),
            None,
        )
        if match is None:
            return None
        parts.append({name: text for name, text in match.groupdict().items() if text is not None})
        position = match.end()
    return parts
