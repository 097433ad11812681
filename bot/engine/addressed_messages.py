"""Reading a chat message that is addressed to the bot: a mention or a direct message."""

import re
from functools import cache
from typing import Any, Final

from bot.errors import CommandError
from bot.frozen import frozen
from bot.i18n.input_words import ENGLISH_SYNONYMS, list_all_input_languages, load_vocabulary
from bot.parse.matchers import is_short_id
from bot.parse.parser import CommandParser
from bot.parse.tokenizer import MAX_LINE_LENGTH

GREETING_PATH: Final = "hello"
"""The command that answers a message which asks for nothing."""
_PUNCTUATION: Final = " \t\n\u00a0,.:;!?¡¿–—-，。：！？،؟👋🙏"
_ENGLISH_OPENINGS: Final = "(?:can|could|would) you|good (?:morning|afternoon|evening)|there|ok|okay"
_CLOSING: Final = re.compile(r"(?:,? please|, thanks|, thank you)[.!?]?$", re.IGNORECASE)


@frozen
class AddressedLine:
    """The command line in a message."""

    line: str
    needs_review: bool = False
    """Whether it may only be talk about the bot, as in "You can type @Convenor poll close P-1"."""


def read_addressed_message(parser: CommandParser[Any], text: str, mention_pattern: str) -> AddressedLine:
    """Return the command that follows the bot's mention, or else precedes it, without polite words.

    Args:
        text: The message. Without a mention, all of it is addressed to the bot.
        mention_pattern: A regular expression without groups for the platform's mention of the bot.
    """
    # A mention that is copied from a hint arrives as plain text.
    *before, after = re.split(rf"{mention_pattern}|^@[Cc]onvenor\b", text, maxsplit=1)
    if len(text) > MAX_LINE_LENGTH:
        return AddressedLine(text)  # The engine explains the limit.
    opening = _strip_polite_words(parser, "".join(before))
    line = _strip_polite_words(parser, after)
    if not opening:
        return AddressedLine(line or GREETING_PATH)
    for candidate in (line, opening.rstrip(", ")):
        if candidate and _is_command(parser, candidate):
            return AddressedLine(candidate, needs_review=True)
    return AddressedLine(GREETING_PATH)


def _strip_polite_words(parser: CommandParser[Any], text: str) -> str:
    line = _compile_opening_pattern().sub("", text).strip()
    bare = _CLOSING.sub("", line).rstrip(_PUNCTUATION)
    if bare == line:
        return line
    try:
        match = parser.find_command(bare)
    except CommandError:
        return line
    # The ending may belong to a text that is saved, as a poll's question mark does.
    has_no_text = match.signature.command.read_only or all(map(is_short_id, match.argument_tokens[-1:]))
    is_choice = match.signature.entity_param is not None and len(match.argument_tokens) <= 2  # `vote P-1 yes`
    return bare if has_no_text or is_choice else line


@cache
def _compile_opening_pattern() -> re.Pattern[str]:
    """Match the greetings and polite words with which a message begins, in any language."""
    words: list[str] = []
    for keyword in ("hello", "please", "thanks"):
        words += [keyword, *ENGLISH_SYNONYMS[keyword]]
        for language in list_all_input_languages():
            words += load_vocabulary(language).words_by_english.get(keyword, ())
    choices = "|".join(re.escape(word) for word in sorted(words, key=len, reverse=True))
    return re.compile(rf"^(?:[{re.escape(_PUNCTUATION)}]|(?:{choices}|{_ENGLISH_OPENINGS})\b)+", re.IGNORECASE)


def _is_command(parser: CommandParser[Any], line: str) -> bool:
    try:
        parser.find_command(line)
    except CommandError:
        return False
    return True
