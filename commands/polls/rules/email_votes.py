"""Answers that people write in an e-mail. Nobody can ask back at once there, so only what is certain is a vote."""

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
"""Fewer than people can type in a chat: "ok" may also mean that the e-mail has arrived."""
_BECAUSE: Final = r"[\s,;:.–—-](?={because}\b)"
_SALUTATION: Final = r"(?:{dear}|{hello}|good (?:morning|afternoon|evening))\b.{0,40}?[,.!:\n，！：،]\s*"
_STOP: Final = r"[,.!，。！،]"
"""Behind it, a line may go on with the answer once more, or with a greeting."""
_RESERVED: Final = (
    r"\?|\b(?:{but}|{if}|unless|{except}|{provided}|providing|{however}|although|though|{only}|condition|conditions"
    r"|subject to|{as long as}|once|{until}|{rather}|instead|maybe|perhaps|probably|later)\b"
)
"""Words that take back a part of what was said."""
_DENIED: Final = r"\b(?:{no}|{not}|{never}|object|objection|{yes}|{abstain})\b|n't\b"
_GREETING: Final = (
    r"\b(?:(?:with )?(?:kind |best |warm |many )?(?:{regards}|wishes|greetings|{thanks})|best"
    r"|sincerely|{sent from}|get outlook)\b"
)
_SHORT: Final = 7
"""Words in a greeting, or letters in a script where words have no blanks between them."""
_NAME: Final = 3
"""Words in a name."""


def written_choices(rules: PollRules, options: Sequence[str] = ()) -> tuple[str, ...]:
    """What can be answered by e-mail. Empty where that takes the page: for elections, and where several are chosen."""
    if rules.method not in _ASKED:
        return ()
    return tuple(choice for choice in list_choices(rules, options) if choice != OBJECT)


def read_written(rules: PollRules, options: Sequence[str], text: str) -> tuple[str, str] | None:
    """The choice in the first line, and the reason behind it. Greetings may stand before and after it. None: it is not
    certain that this is a vote."""
    text = text.strip()
    if (salutation := compile_localized(_SALUTATION).match(text)) and not _takes_back(salutation[0]):
        text = text[salutation.end() :]
    line, _, more = text.partition("\n")
    answer, reason = line, ""
    if because := compile_localized(_BECAUSE).search(line):
        answer, reason = line[: because.start()], line[because.end() :]
    said = [
        part
        for each in compile_localized(_STOP).split(answer)
        if (part := each.strip(" *_;:").rstrip(" –—-"))
    ]
    closing = next(
        (place for place, part in enumerate(said) if compile_localized(_GREETING).match(fold(part))),
        len(said),
    )
    found = [
        choice
        for choice in written_choices(rules, options)
        if closing and all(_says(choice, fold(part)) for part in said[:closing])
    ]
    if (
        len(found) != 1
        or compile_localized(_RESERVED).search(fold(reason))
        or not all(map(_only_signs, said[closing:]))
        or not all(map(_only_greets, more.splitlines()))
    ):
        return None
    return found[0], reason.strip()


def _takes_back(words: str) -> bool:
    return any(compile_localized(each).search(fold(words)) for each in (_RESERVED, _DENIED))


def _only_signs(words: str) -> bool:
    """Whether these words, in the line of the answer, are a greeting or a name. There, people also go on: "Yes, thanks,
    will read it"."""
    others = compile_localized(rf"{_GREETING}|\b(?:and|all)\b").sub("", words).split()
    return _only_greets(words) and len(others) <= _NAME and not any(word[0].islower() for word in others)


def _says(choice: str, said: str) -> bool:
    if choice.startswith("#"):
        return said.strip("#)") == choice[1:]
    return said in _WORDS.get(choice, ())


def _only_greets(line: str) -> bool:
    """Whether a line below the answer leaves it as it is: a greeting, a name, an address. Names begin with large
    letters, and sentences go on in small ones. Where a script has neither, a line has to be short."""
    plain, words = fold(line), line.split()
    if _takes_back(line):
        return False
    if len(words) <= 1 or (len(words) <= _SHORT and compile_localized(_GREETING).search(plain)):
        return sum(letter.isalpha() and letter.lower() == letter.upper() for letter in line) <= _SHORT
    in_small = sum(word[:1].isalpha() and not word[:1].isupper() for word in words)
    return in_small * 2 < len(words)
