"""The words with which a roster says who votes, and who holds an office."""

import re
from difflib import get_close_matches
from typing import Final

from bot.domain.members import MAX_OFFICE_TITLE_LENGTH, ROLE_ALIASES, Role
from bot.i18n.input_words import cache_per_language, matches_any_translation, to_english_keywords
from bot.i18n.languages import fold_case_and_accents
from bot.rendering.role_labels import capitalize_first, format_role

_MAX_ROLE_LENGTH: Final = 100
_DELEGATE_WORDS: Final = (
    "delegate|representative|rep|primary|principal|alternate|alt|substitute|voter|voting"
    "|deleguee?|representante?|titulaire|suppleante?|votante?|delegad[oa]|efetiv[oa]|titular(?:e(?=s))?|suplente|altern[oa]"
    "|делегаты?|представител[ьи]|代表|正式代表|候补代表|副代表|首席代表|候补|(?:مندوب|ممثل|مناوب)ة?"
)
_DELEGATE: Final = re.compile(
    r"(?:(?:head|lead|chief|deputy|official|permanent|national|company|main|secondary|designated|first|second|1st|2nd"
    r"|member|membre|miembro|membro|عضو)[ /(-]+)?"
    rf"(?:{_DELEGATE_WORDS})s?[.)]?(?:[ /(-]+(?:{_DELEGATE_WORDS}|member|participant|contact|\d)s?[.)]?){{0,3}}"
    "|head of delegation"
)
"""What rosters call those who vote for an organisation, in folded case: "Delegate", "Alternate voting rep"."""
_VOTE_ANSWERS: Final = {
    fold_case_and_accents(word): has_vote
    for has_vote, words in (
        (True, "yes|y|true|1|x|✓|✔|✔️|✅|☑|voting|voting member|oui|sí|sim|да|是|نعم|vrai|verdadero|verdadeiro|истина"),
        (False, "no|n|false|0|-|–|—|✗|✘|❌|☐|none|n/a|non-voting|non voting|nonvoting|no vote|non|não|нет|否|لا"),
        (False, "faux|falso|ложь"),
    )
    for word in words.split("|")
}
_OFFICER: Final = re.compile(
    r"(?:(?:co|vice|deputy|acting|interim|assistant|general|secretary|treasurer)[- /]*)*"
    r"(?:president[ae]?|secretary|treasurer|rapporteur|conven[eo]r|secretaire|tresori(?:er|ere)|secretari[ao]"
    r"|teso[u]?rei?r[ao]|relatora?|секретарь|казначеи|казначей|秘书|司库)(?:[- ]general)?"
)
"""The titles of officers who are members, in folded case. Chairs are facilitators instead."""
NON_VOTERS: Final = re.compile(
    r"(?i)\b(?:observ(?:er|ateur|atrice|ador[ae]?)|non.?voting|emerit(?:us|a|i)|alumni|former|past|guest|liaison"
    r"|staff|inactive|advis[eo]r|invited expert|ex.officio|(?:associate|honorary|non).member"
    r"|(?:no|without(?: a)?) vot(?:e|ing))s?\b"
)
"""Words for people who may have no vote. A heading or remark with one counts as a role, even an unknown one."""


def read_vote(cell: str) -> bool | None:
    """Read a cell of the column "Voting", such as "No (liaison)". Return None if it is empty or unclear."""
    words = cell.partition(" (")[0].rstrip(".*")
    if is_delegate(words):
        return is_delegate(cell.rstrip(".*"))
    return False if find_role(words) is Role.OBSERVER else _VOTE_ANSWERS.get(fold_case_and_accents(words))


def is_delegate(text: str) -> bool:
    """Return whether a text is a usual word for a voter, perhaps with a remark: "Delegate (France)"."""
    whole = fold_case_and_accents(text[:_MAX_ROLE_LENGTH])
    words = re.sub(r" \([^()]*\)$", "", whole)
    return any(map(_DELEGATE.fullmatch, (words, whole))) and not NON_VOTERS.search(text)


def is_only_role(text: str) -> bool:
    """Tell a role, such as "non-voting member" or "IETF liaison", from a name such as "Alumni Association"."""
    words = re.split(r" (?:\(|to |from |for )", text)[0]
    if not (match := NON_VOTERS.search(text)):
        return bool(text and find_role(text))
    rest = NON_VOTERS.sub("", words).strip(" ()")
    return match[0].islower() or not rest or bool(find_role(rest))


def read_role(text: str) -> str:
    """Return the role that a heading or remark gives, which may be an unknown one, or ""."""
    if text and (
        NON_VOTERS.search(text) or find_role(text) or get_close_matches(text.casefold(), ["observer"], cutoff=0.85)
    ):
        return text
    return Role.MEMBER if text.casefold().endswith(" members") else ""


@cache_per_language(1024)
def find_role(text: str) -> Role | None:
    """Return the role with this name in any supported language, or with this alias, in the singular or plural."""
    name = normalize_role(text)
    aliased = (ROLE_ALIASES[word] for word in (name, *to_english_keywords(name)) if word in ROLE_ALIASES)
    role = find_role_by_name(name) or next(aliased, None)
    return Role.MEMBER if role is not Role.FACILITATOR and (is_officer(text) or is_delegate(text)) else role


def read_title(text: str) -> str:
    """Return the title of a chair or another officer, in the singular: "Vice-chairs" gives "Vice-chair". Else ""."""
    if not 0 < len(text) <= MAX_OFFICE_TITLE_LENGTH:
        return ""
    is_chair = find_role(text) is Role.FACILITATOR and not find_role_by_name(normalize_role(text))
    return capitalize_first(re.sub(r"(?i)s$", "", text)) if is_chair or is_officer(text) else ""


def is_officer(text: str) -> bool:
    """Return whether a text is the title of an officer who is an ordinary member, such as "Treasurer"."""
    return len(text) <= _MAX_ROLE_LENGTH and bool(_OFFICER.fullmatch(fold_case_and_accents(text)))


def find_role_by_name(name: str) -> Role | None:
    """Return the role that has a normalised name as its own, and not as an alias."""
    words = (name, *to_english_keywords(name))
    return next(
        (role for role in Role if role in words or matches_any_translation(name, format_role(role).source)), None
    )


def normalize_role(text: str) -> str:
    """Return a role in lower case and in the singular, without words such as "vice" and "board"."""
    qualifiers = "voting|full|ordinary|regular|board|committee|council"
    chair = r"^(?:co|vice|deputy|acting|interim)[- ]?(?=chair)|(?<=chair)(?:persons?|(?:wo)?m[ae]n)$"
    return re.sub(rf"{chair}|^(?:{qualifiers}) |(?<=dor)es$|s$", "", text.casefold())
