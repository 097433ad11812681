"""Parsing of votes in email replies.

The sender cannot be asked to clarify at once, so only an unambiguous reply counts as a vote.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Final

from bot.i18n.input_words import EnglishWords, compile_localized, keyword_set
from commands.polls.rules.ballots import list_choices
from commands.polls.rules.methods import ABSTAIN, AGREE, ASIDE, NO, OBJECT, YES, VotingMethod
from commands.polls.rules.options import fold
from commands.polls.rules.poll_rules import PollRules

_ASKED: Final = (
    VotingMethod.VOTE,
    VotingMethod.HOUSES,
    VotingMethod.CONSENT,
    VotingMethod.LAZY,
    VotingMethod.CALL,
    VotingMethod.CHOICE,
)
_WORDS: Final[Mapping[str, EnglishWords]] = {
    YES: keyword_set("yes, i vote yes, +1, agree, i agree, agreed, i approve, in favour, in favor"),
    NO: keyword_set("no, i vote no, -1, i disagree, i do not agree"),
    ABSTAIN: keyword_set("abstain, i abstain, abstention"),
    AGREE: keyword_set("agree, i agree, agreed, yes, +1"),
    ASIDE: keyword_set("stand aside, i stand aside, stand-aside, abstain, i abstain, abstention"),
}
"""Deliberately narrow, because "ok" may only acknowledge the email."""
_BECAUSE: Final = r"[\s,;:.–—-](?={because}\b)"
_SALUTATION: Final = r"(?:{dear}|{hello}|good (?:morning|afternoon|evening))\b.{0,40}?[,.!:\n，！：،]\s*"
_STOP: Final = r"[,.!，。！،]"
"""Punctuation after which the line may repeat the choice or add a sign-off."""
_RESERVED: Final = (
    r"\?|\b(?:{but}|{if}|unless|{except}|{provided}|providing|{however}|although|though|{only}|condition|conditions"
    r"|subject to|{as long as}|once|{until}|{rather}|instead|maybe|perhaps|probably|later)\b"
)
"""Words that qualify a vote or make it conditional."""
_DENIED: Final = r"\b(?:{no}|{not}|{never}|object|objection|{yes}|{abstain})\b|n't\b"
_GREETING: Final = (
    r"\b(?:(?:with )?(?:kind |best |warm |many )?(?:{regards}|wishes|greetings|{thanks})|best"
    r"|sincerely|{sent from}|get outlook)\b"
)
_SHORT: Final = 7
"""The limit in words, or in characters for scripts that do not separate words with spaces."""
_NAME: Final = 3


def written_choices(rules: PollRules, options: Sequence[str] = ()) -> tuple[str, ...]:
    """List the choices that can be cast in an email reply.

    The list is empty for methods that need the voting page, such as elections and multiple selections.
    """
    if rules.method not in _ASKED:
        return ()
    return tuple(choice for choice in list_choices(rules, options) if choice != OBJECT)


def read_written(rules: PollRules, options: Sequence[str], text: str) -> tuple[str, str] | None:
    """Parse an email reply into a stored choice and the reason that follows it on the first line.

    A salutation, sign-off and signature are allowed. Return None unless the reply is unambiguously a vote.
    """
    text = text.strip()
    if (salutation := compile_localized(_SALUTATION).match(text)) and not _takes_back(salutation[0]):
        text = text[salutation.end() :]
    line, _, remainder = text.partition("\n")
    answer, reason = line, ""
    if because := compile_localized(_BECAUSE).search(line):
        answer, reason = line[: because.start()], line[because.end() :]
    clauses = [
        part
        for clause in compile_localized(_STOP).split(answer)
        if (part := clause.strip(" *_;:").rstrip(" –—-"))
    ]
    sign_off_index = next(
        (index for index, part in enumerate(clauses) if compile_localized(_GREETING).match(fold(part))),
        len(clauses),
    )
    matches = [
        choice
        for choice in written_choices(rules, options)
        if sign_off_index and all(_says(choice, fold(part)) for part in clauses[:sign_off_index])
    ]
    if (
        len(matches) != 1
        or compile_localized(_RESERVED).search(fold(reason))
        or not all(map(_only_signs, clauses[sign_off_index:]))
        or not all(map(_only_greets, remainder.splitlines()))
    ):
        return None
    return matches[0], reason.strip()


def _takes_back(words: str) -> bool:
    return any(compile_localized(pattern).search(fold(words)) for pattern in (_RESERVED, _DENIED))


def _only_signs(words: str) -> bool:
    """Return whether a clause after the choice is only a sign-off or a name, unlike "will read it"."""
    others = compile_localized(rf"{_GREETING}|\b(?:and|all)\b").sub("", words).split()
    return _only_greets(words) and len(others) <= _NAME and not any(word[0].islower() for word in others)


def _says(choice: str, said: str) -> bool:
    if choice.startswith("#"):
        return said.strip("#)") == choice[1:]
    return said in _WORDS.get(choice, ())


def _only_greets(line: str) -> bool:
    """Return whether a line below the vote is only a sign-off, a name or an address.

    Names are capitalised, whereas most words of a sentence are not. In a script without case, the line must
    be short.
    """
    normalized, words = fold(line), line.split()
    if _takes_back(line):
        return False
    if len(words) <= 1 or (len(words) <= _SHORT and compile_localized(_GREETING).search(normalized)):
        return sum(letter.isalpha() and letter.lower() == letter.upper() for letter in line) <= _SHORT
    lowercase_words = sum(word[:1].isalpha() and not word[:1].isupper() for word in words)
    return lowercase_words * 2 < len(words)
