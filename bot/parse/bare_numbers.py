"""Numbers that stand for short ids: `poll close 1`, `action done 2, 3`."""

import re
from collections.abc import Sequence
from typing import Final

from bot.framework.params import EntityParam, ValueSyntax
from bot.framework.signature import CommandSignature
from bot.parse.matchers import MAX_WORDS_PER_VALUE, is_short_id, match_value
from bot.parse.named_days import split_leading_day
from bot.parse.tokenizer import Token, join_tokens_as_typed

NUMBER_PATTERN: Final = re.compile(r"#?([0-9]{1,9}):?")
_NUMBERS: Final = re.compile(r"#?[0-9]{1,9}(?:(?:, ?| |,? and )#?[0-9]{1,9})+")
_FINAL_NUMBER: Final = re.compile(r".+ (?:on|in) #?([0-9]{1,3})")
"""The end of `vote yes on 1`. A longer number is more likely a year."""


def may_have_bare_id(tokens: Sequence[Token]) -> bool:
    """Return whether the arguments begin or end with a number that may be an id."""
    return bool(NUMBER_PATTERN.match(tokens[0].raw) or _FINAL_NUMBER.fullmatch(join_tokens_as_typed(tokens[-3:])))


def convert_numbers_to_ids(
    signature: CommandSignature, tokens: Sequence[Token], letter: str, *, needs_id: bool
) -> tuple[Sequence[Token], bool]:
    """Turn the numbers with which a command's arguments begin or end into ids, unless they mean something else.

    Args:
        signature: A command that acts on an entity.
        tokens: Its arguments.
        letter: The letter of the entity's short ids.
        needs_id: Whether its noun is the entity and it implies no target. Otherwise other readings come first.

    Returns:
        The tokens, and whether their reading is certain.
    """
    if any(_is_id_of(signature, token, letter) for token in tokens):
        return tokens, True
    if signature.accepts_day and _is_first_word_part_of_day(signature, tokens):
        return tokens, True
    takes_number = _takes_number(signature, tokens)
    unnamed = join_tokens_as_typed([token for token in tokens if not token.name])
    if signature.command.confirm.ends_entity and not takes_number and _NUMBERS.fullmatch(unnamed):
        ids = [make_id_token(letter, number) for number in NUMBER_PATTERN.findall(unnamed)]
        return [*ids, *(token for token in tokens if token.name)], True
    final = _FINAL_NUMBER.fullmatch(join_tokens_as_typed(tokens[-3:]))
    if final and takes_number and not needs_id and not any(token.name for token in tokens):
        return [*tokens[:-1], make_id_token(letter, final[1])], False
    return _convert_first_number(signature, tokens, letter, needs_id=needs_id)


def _is_first_word_part_of_day(signature: CommandSignature, tokens: Sequence[Token]) -> bool:
    """Return whether a day needs the first word: in `apologies 9 feb`, but not in `meeting edit 2 feb 9`."""
    day, _ = split_leading_day(tokens)
    new_date, following = split_leading_day(tokens[1:])
    may_be_id = signature.has_date_param or signature.command.confirm.ends_entity
    return bool(day) and not (may_be_id and new_date and not following)


def _convert_first_number(
    signature: CommandSignature, tokens: Sequence[Token], letter: str, *, needs_id: bool
) -> tuple[Sequence[Token], bool]:
    first, *rest = tokens
    number = NUMBER_PATTERN.fullmatch(first.raw)
    if number is None:
        return tokens, True
    converted = [make_id_token(letter, number[1]), *rest]
    if not needs_id and _takes_number(signature, tokens):
        # `vote 2` is for an option, but `vote 2 yes` is probably in P-2.
        return (converted, False) if len(rest) == 1 and rest[0].raw.isalpha() else (tokens, True)
    if not needs_id and first.raw.startswith("#"):  # `nominate #7` names a participant.
        return tokens, True
    if length := _measure_date(signature, tokens):  # `snooze 2 days` has no id, but `snooze 2 friday` may.
        return (converted, False) if _measure_date(signature, rest) >= max(length - 1, 1) else (tokens, True)
    return converted, True


def make_id_token(letter: str, number: str) -> Token:
    """Make the token of a short id."""
    short_id = f"{letter.upper()}-{number}"
    return Token(short_id, short_id)


def _takes_number(signature: CommandSignature, tokens: Sequence[Token]) -> bool:
    """Return whether a number may be another argument, such as an option. A page number needs its name."""
    named = {token.name for token in tokens}
    return any(
        param.syntax in (ValueSyntax.NUMBER, ValueSyntax.WORDS) and not isinstance(param.type, EntityParam)
        for param in signature.positional_params
        if param.name not in named and (param.required or not signature.command.read_only)
    )


def _is_id_of(signature: CommandSignature, token: Token, letter: str) -> bool:
    is_named = signature.find_param(token.name) is signature.entity_param
    return is_named or (is_short_id(token) and token.value[0].upper() == letter)


def _measure_date(signature: CommandSignature, tokens: Sequence[Token]) -> int:
    """Return the number of tokens in the date with which they begin, or 0 if the command takes no such date."""
    params = [param for param in signature.positional_params if param.is_date]
    lengths = range(min(len(tokens), MAX_WORDS_PER_VALUE), 0, -1)
    return next((length for length in lengths if any(match_value(param, tokens[:length]) for param in params)), 0)
