"""From what was typed to the terms of the grammar: "Vendredi à 15h30" becomes "fri at 15 h 30"."""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Iterable, Mapping, Sequence
from functools import cache
from typing import Final

from bot.dates.keywords import WEEKDAYS, KeywordTable, get_keywords
from bot.dates.results import LONGEST
from bot.i18n.input_words import get_input_languages

MONTHS: Final = ("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec")
WEEKDAY: Final = "(?:" + "|".join(WEEKDAYS) + ")"
MONTH: Final = "(?:" + "|".join(MONTHS) + ")"

_ANY_WEEKDAY: Final = rf"\b{WEEKDAY}\b"
_LETTER: Final = r"[^\W\d_]"
_PLAIN: Final = str.maketrans("’‘ʼ′`´‐‑‒–—−ᵉʳºª：，（）？！。؟،؛～", "''''''------eroa:,()?!.?,;~")
_BLANKS: Final = "\t\n\r"
_TIDY: Final = (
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
    # A minus is an offset in an ISO moment only: "09:00-10:00" is from nine to ten.
    (r"^(\d{4}-\d\d-\d\d(?:t\d\d:\d\d| \d\d:\d\d:\d\d)[\d:.]*)(-\d\d\S*)$", r"\1 \2"),
    (r"(?<=\d)t(?=\d)", " "),  # 2026-12-01T15:00
)
_WORDS_ALONE: Final = r"(?!(?i:.*ish))[A-Za-z]+(?: [A-Za-z]+)*"
_PIECE: Final = re.compile(
    r"""(?P<figures> \d{4}([-/.])\d\d?\2\d\d? | \d\d?([-/.])\d\d?\3(?:\d{4}|\d\d)
          | \d\d?/\d\d? | \d\d?\.\d\d?\.
          | \d\d?:\d\d(?::\d\d(?:\.\d{1,6})?)? | \d{1,9}(?:\.\d{1,2})? )(?![\d:./]|-\d)
      | (?P<word> q[1-4]\b | [^\W\d_]+ )
      | (?P<sign> [+&] )
      | (?P<between> (?<=[^\W\d_])[-/](?=[^\W\d_]) | (?<=\d)[-/](?=[^\W\d_]{3}) | (?<=[^\W\d_]{3})[-/](?=\d) ) """,
    re.VERBOSE,
)
_ORDINAL: Final = re.compile(r"(\d\d?)-?([^\W\d]+)")
UNIT: Final = "(?:h|hour|min|sec|day|workday|week|month|quarter|semester|year)"


_REWRITTEN: Final = (
    (rf"\bmonth (?:of )?(?={MONTH}\b)", ""),  # "fin du mois de mai"
    (rf"\bsep (?={UNIT}\b|{MONTH}\b)", "7 "),  # "sept jours", "le sept mai"
    (r"^(?:the )?(day|week|month|year) (?=(?:from|before|hence)\b)", r"1 \1 "),  # "the day after friday"
    (rf"\b(\d+) 1/2 (?={UNIT}\b)", r"\1 half "),
    (rf"\b(?:(\d+)|(every|next|this|coming|last)) 1 (?={UNIT}\b)", r"\1\2 "),  # «через 1 час»
    (rf"^in (?=\d\d? (?:of )?{MONTH}\b)", ""),  # "em 15 de junho"
    (r"#?(\d\d?) nth\b", r"#\1"),  # «28 числа»
    (rf"\b({MONTH}) of (?=20\d\d\b)", r"\1 "),  # "marzo del 2027"
    (r"#?\b(\d\d?) (?:of (?=month\b)|(?:of )?(?=(?:this|next) month\b))", r"#\1 "),  # "28 de este mes"
    (r"\bday (?=\d\d? and \d)", "the "),  # "dias 1 e 15"
    (rf"^in (?=\d+ {UNIT} before\b)", ""),  # «за 3 дня до 25 декабря»
    (rf"^(20\d\d) ({MONTH})$", r"\2 \1"),  # 2027年1月
    (r"\b12 noon\b", "noon"),
    (r"\b([123]) noon\b", r"\1 pm"),
    (r"\bevery the(?= at\b|$)", "every day"),  # "todo dia"
    (r"\b(20\d\d) year\b", r"\1"),  # «2027 года»
    (rf"^in (?={UNIT}$)", "in 1 "),  # «в течение недели»
    (r"\bless #(?=\d)", "less "),  # «в половине шестого»
    (rf"\b(\d\d?)(?: oclock)? half\b(?! {UNIT})", r"30 past \1"),  # "las 5 y media"
    (r"\b(\d\d?)(?: oclock)? plus (\d\d?)\b", r"\2 past \1"),
    (r"\b(\d\d?)(?: oclock)? minus (\d\d?)\b", r"\2 less \1"),
    (r"\b(\d\d?) oclock (\d\d)(?: min)?\b", r"\1:\2"),  # 3点30分
    (r"(\b[1-4](?::[0-5]\d)?|less [1-5]) evening\b", r"\1 pm"),
    (rf"\b(20\d\d) ({MONTH} #?\d\d?)\b", r"\2 \1"),  # 2027年12月15日
    (r"^(?:by|before) (.+) inclusive$", r"by \1"),
    (r" inclusive\b", ""),
    (r"\b1 (?=(?:15|30) min\b)", ""),  # "a half hour"
    (r"\bh half\b", "h 30"),
    (r"\bh plus (?=\d)", "h "),  # "deux heures et quart"
    (r"\b(?<!\bin )([01]\d|2[0-3])([0-5]\d) (?:h|hour)\b", r"\1:\2"),  # "1630 hrs"
    (r"(?<=[\dhm]) at$", ""),  # "15h environ"
    (rf"(\b{MONTH}|\b{WEEKDAY}|\btomorrow) from (?=\d\d?:\d\d$)", r"\1 at "),  # «10 декабря с 14:00»
    (r"\bin at (?=\d)", "in "),  # "in about 2 hours"
    (rf"\binside (\d+) next (?={UNIT}\b)", r"in \1 "),  # "dans les 3 prochains jours"
    (r"\bthis (?=(?:begin|mid|end) )", ""),  # "cette fin de semaine"
    (r"#([1-4]) quarter\b", r"q\1"),
    (r"\b1 times (?:every )?", "every "),
)
"""Terms that mean something else beside others."""
_FOLLOWING: Final = (
    (rf"\b({MONTH}|easter -?\d+) next\b", r"\1"),  # "le 15 avril prochain"
    (
        rf"\b({WEEKDAY}|workday|week|month|quarter|semester|year|weekend) (this(?! week)|next|last)\b",
        r"\2 \1",
    ),
    (rf"\b({WEEKDAY}|today|tomorrow) in 8\b(?! (?:{UNIT}|{MONTH})\b)", r"1 week \1"),  # "lundi en huit"
    (rf"\b({WEEKDAY}|today|tomorrow) in 15\b(?! (?:{UNIT}|{MONTH})\b)", r"2 week \1"),
)
_BESIDE_WEEKDAY: Final = ((r"\b7/8 day\b", "1 week"), (r"\b14/15 day\b", "2 week"))
"""What "tous les 15 jours" and "dans 15 jours" mean beside a weekday."""
_FIGURES: Final = (
    # "2030" is an hour only behind a day, as in "tomorrow 2030".
    (
        rf"(?:(?<=\b(?:{'|'.join(WEEKDAYS)}|day|row) )|\b(?!20[234]))([01]\d|2[0-3])([0-5][05])(?= |$)",
        r"\1:\2",
    ),
    (r"\b(by|before|from) (?=\d\d?$)", r"\1 at "),
    (r"^(?:by )?(?=\d\d? (?:15|[2-5][05])$)", "at "),  # "five thirty"
    (rf"^from (?=\d+ {UNIT}$)", "in "),  # "after 2 days"
)
"""Figures that mean an hour where a moment was asked for. A text may end in "by 3"."""
_ASIDE: Final = r"""(?x)(?<=[a-z]) (?: :(?=\ ) | \ ?[-/;|>]+\ (?=\d) )
      | ["«»“”] | [\u2190-\u2bff\U0001f000-\U0001faff]
      | (?: \ [:;]-? | \ \.+ | \.\.+ | \?+ )$ """
"""Signs around a moment: "due: friday?", "friday :)"."""


def fold(text: str) -> str:
    """The text in small letters, without accents, curly quotes, long dashes and needless blanks.

    Empty when it is too long, or has control characters. Marks that nobody sees, which come along when people paste,
    are dropped.
    """
    if len(text) > LONGEST:
        return ""
    if re.fullmatch(_WORDS_ALONE, text):
        return text.lower()  # "next friday" is tidy already.
    plain = []
    for char in unicodedata.normalize("NFD", text.casefold()).translate(_PLAIN):
        kind = unicodedata.category(char)
        if kind == "Zs" or char in _BLANKS:
            plain.append(" ")
        elif kind in ("Cc", "Cs", "Co", "Cn"):
            return ""
        elif kind == "Nd":
            plain.append(str(unicodedata.decimal(char)))  # ٥ and ５
        elif kind not in ("Mn", "Cf"):
            plain.append(char)
    folded = "".join(plain)
    if not folded.isascii():
        for language in get_input_languages():
            folded = _with_blanks(folded, language)
    for pattern, tidy in _rules(_TIDY):
        folded = pattern.sub(tidy, folded)
    return " ".join(folded.split())


def _with_blanks(folded: str, language: str) -> str:
    """A text with blanks between its words, for languages that have none: the longest known word comes first."""
    ways = get_keywords(language)
    if not ways.no_blanks:
        return folded
    for place, instead in ways.apart.items():
        folded = re.sub(place, instead, folded)
    return _known_in_row(language).sub(lambda found: f" {_in_figures(found)} ", folded)


@cache
def _known_in_row(language: str) -> re.Pattern[str]:
    ways = get_keywords(language)
    words = {word for table in (ways.answers, ways.since, ways.before_zone) for word in table}
    known = sorted((word for word in words if not word.isascii()), key=lambda word: (-len(word), word))
    either, endings = "|".join(map(re.escape, known)), "|".join(ways.ordinals)
    return re.compile(rf"{either}|(?P<number>[{_FIGURES_IN_WORDS}]+|\d+(?={endings}))(?P<ending>{endings})?")


_FIGURES_IN_WORDS: Final = "〇零一二三四五六七八九十两"


def _in_figures(found: re.Match[str]) -> str:
    """`二十五号` as `25号`, and other words as they are."""
    number = found["number"]
    if not number or number.isascii():
        return found[0]
    figures = number.replace("〇", "零").replace("两", "二")
    if "十" in figures:
        tens, _, ones = figures.partition("十")
        value = (_FIGURES_IN_WORDS.index(tens) - 1 if tens else 1) * 10 + (
            _FIGURES_IN_WORDS.index(ones) - 1 if ones else 0
        )
        return f"{value}{found['ending'] or ''}"
    return "".join(str(_FIGURES_IN_WORDS.index(each) - 1) for each in figures) + (found["ending"] or "")


def terms(folded: str, language: str, *, is_expected: bool = False) -> str:
    """Translate a folded text into the terms of the grammar, or return "" if the language does not know a word.

    Args:
        folded: The result of `fold`.
        language: The language to read it in.
        is_expected: Whether a date was asked for. Then more words and figures are accepted.
    """
    ways = get_keywords(language)
    spellings = ways.answers if is_expected else ways.spellings
    if is_expected and not ways.month_first:
        folded = re.sub(r"^(\d\d?)-(\d\d?)$", r"\1/\2", folded)
    if ways.dashes_are_hours:
        folded = re.sub(rf"(?<={_LETTER} )([01]?\d|2[0-3])-([0-5]\d)$", r"\1:\2", folded)
    if is_expected and ways.month_leads:  # 12.15 is a day in Chinese, and 15.30 an hour.
        folded = re.sub(r"^(1[0-2]|0?[1-9])\.([12]\d|3[01]|0?[1-9])$", r"\1/\2", folded)
    words = _pieces(
        (re.sub(_ASIDE, " ", folded) if is_expected else folded).replace("'", " "), spellings, ways
    )
    text = _translated(words, spellings, ways) if words else ""
    return _rewritten(text, ways, is_expected=is_expected) if text else ""


def _translated(words: Sequence[str], spellings: Mapping[str, str], ways: KeywordTable) -> str:
    translated: list[str] = []
    i = 0
    while i < len(words):
        for length in range(min(ways.longest, len(words) - i), 0, -1):
            term = spellings.get(" ".join(words[i : i + length]))
            if term is not None:
                break
        else:
            length, term = 1, _number(words[i], ways)
        if term is None:
            return ""
        translated.append(term)
        i += length
    if len(words) == 1 and words[0].isalpha() and translated[0].startswith("#"):
        return ""  # "Second" alone is no day of the month.
    return " ".join(term for term in translated if term)


def _number(word: str, ways: KeywordTable) -> str | None:
    if _is_ordinal(word, ways):
        return f"#{int(re.sub(r'[^0-9]', '', word))}"
    return word if word[0].isdigit() or word == "+" or (word[0] == "q" and word[1:].isdigit()) else None


def _is_ordinal(word: str, ways: KeywordTable) -> bool:
    ordinal = _ORDINAL.fullmatch(word)
    return ordinal is not None and ordinal[2] in ways.ordinals


def _rewritten(text: str, ways: KeywordTable, *, is_expected: bool) -> str:
    if text.isalpha():
        return text  # One term has nothing beside it.
    if ways.before_follows and text.endswith(" before"):
        text = f"before {text.removesuffix(' before')}"
    if ways.next_is_of_next_week:
        text = re.sub(rf"\b((?:after)?next) (?={WEEKDAY}\b)", r"\1 week ", text)
    if ways.dots_are_dates:
        text = re.sub(r"^((?:by |before |from )?\d\d?\.(?:0\d|1[0-2]))(?= |$)", r"\1.", text)
        text = re.sub(rf"(\b{WEEKDAY} \d\d?\.(?:0\d|1[0-2]|[1-9]))(?= (?:at )?\d\d?(?::|$))", r"\1.", text)
    following = _FOLLOWING if ways.adjectives_follow else ()
    weeks = _BESIDE_WEEKDAY if re.search(_ANY_WEEKDAY, text) else ()
    for pattern, instead in _rules(_REWRITTEN, following, weeks, _FIGURES if is_expected else ()):
        text = pattern.sub(instead, text)
    return text


def _pieces(folded: str, spellings: Mapping[str, str], ways: KeywordTable) -> list[str] | None:
    """The words and figures, also where no blank is between them; None with a sign that no moment has."""
    pieces: list[str] = []
    for word in folded.split():
        if word in spellings or _is_ordinal(word, ways):
            pieces.append(word)
            continue
        if word[0] in ways.prefixes and word[1:] in spellings:
            pieces += word[0], word[1:]
            continue
        at = 0
        while at < len(word):
            piece = _PIECE.match(word, at)
            if not piece:
                return None
            if piece["between"] == "-" and _is_range(pieces, word[piece.end() :], spellings):
                pieces.append("to")
            elif not piece["between"]:
                pieces.append(piece[0])
            at = piece.end()
    return pieces


def _is_range(before: list[str], after: str, spellings: Mapping[str, str]) -> bool:
    """Whether a dash joins two weekdays: "mon-fri"."""
    return bool(before) and spellings.get(before[-1]) in WEEKDAYS and spellings.get(after) in WEEKDAYS


def groups(patterns: Iterable[str]) -> frozenset[str]:
    """The names of all groups in the patterns."""
    return frozenset(name for pattern in patterns for name in re.findall(r"\(\?P<(\w+)>", pattern))


@cache  # When they are first needed: nobody waits for it at the start.
def _rules(*given: tuple[tuple[str, str], ...]) -> tuple[tuple[re.Pattern[str], str], ...]:
    return tuple((re.compile(pattern), instead) for rules in given for pattern, instead in rules)


@cache
def _compiled(patterns: tuple[str, ...]) -> tuple[re.Pattern[str], ...]:
    return tuple(re.compile(rf"(?:{pattern})(?: |$)") for pattern in patterns)


def split(phrase: str, patterns: tuple[str, ...]) -> list[dict[str, str]] | None:
    """The parts of a phrase, each by the named groups of the first pattern that fits; None when something is left."""
    parts, at = [], 0
    while at < len(phrase):
        match = next((match for pattern in _compiled(patterns) if (match := pattern.match(phrase, at))), None)
        if match is None:
            return None
        parts.append({name: text for name, text in match.groupdict().items() if text is not None})
        at = match.end()
    return parts
