"""Sentences: the only lines whose text needs no quotes, because keywords and a date mark its ends.

A command declares them as `SentenceSyntax` entry points, such as `{who} to {text} by {due}`.
"""

import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Final

from bot.dates.durations import parse_calendar_offset
from bot.dates.predicates import (
    DATE_BOUNDARY_PREPOSITIONS,
    is_date,
    is_date_or_recurrence,
    is_number,
    resembles_date_word,
)
from bot.framework.commands import SentenceSyntax
from bot.framework.params import ValueSyntax
from bot.framework.signature import CommandSignature, Param
from bot.i18n.input_words import list_sentence_keyword_spellings, make_keyword_set
from bot.i18n.languages import fold_case_and_accents
from bot.parse.matchers import MAX_WORDS_PER_VALUE, get_max_words, match_value
from bot.parse.tokenizer import (
    Token,
    is_quoted_text,
    join_tokens_as_typed,
    join_tokens_unquoted,
    tokenize_line,
)

_MAX_TEXT_WORDS: Final = 40
_CONJUNCTIONS: Final = make_keyword_set("and or &")
_PREPOSITIONS: Final = DATE_BOUNDARY_PREPOSITIONS | {"of", "about", "for"}
"""A date that follows one of these may belong to the text: `prepare for thursday`."""
_DATE_MODIFIERS: Final = _PREPOSITIONS | _CONJUNCTIONS | {"not", "no"}
"""A text that ends with one of these may have taken it from the date: `call not friday`."""
_ELISION: Final = re.compile(r"(\w['’])(\w.*)")

TemplateElement = Param | str
"""A part of a template: a parameter or a keyword."""


def match_sentence(
    signature: CommandSignature, tokens: Sequence[Token], named: Mapping[str, str]
) -> tuple[dict[str, str], bool] | None:
    """Match the unnamed tokens of a line against the command's sentences.

    Args:
        tokens: The tokens that belong to no `name:value`.
        named: The arguments that were given by name. A template may demand one: `to:me`.

    Returns:
        The arguments and whether they are exact, or None if no template matches. They are not exact if the text
        contains a mention or another date, or if a word at its ends may belong to a neighbour.
    """
    for template in (sentence.template for sentence in signature.command.list_entry_points(SentenceSyntax)):
        conditions = {token.name: token.value for token in tokenize_line(template) if token.name}
        words = [word for word in template.split() if ":" not in word]
        elements = [signature.params_by_name[word[1:-1]] if word.startswith("{") else word for word in words]
        if not conditions.items() <= named.items() or any(f"{{{name}}}" in words for name in named):
            continue
        for spans in _match_elements(elements, tokens):
            arguments = {
                param.name: match_value(param, span) or join_tokens_unquoted(span) for param, span in spans.items()
            }
            return arguments, _is_exact(spans, elements)
    return None


def _is_text(element: TemplateElement) -> bool:
    return isinstance(element, Param) and element.syntax is ValueSyntax.TEXT


def _match_elements(
    elements: Sequence[TemplateElement], tokens: Sequence[Token]
) -> Iterator[dict[Param, Sequence[Token]]]:
    """Yield each way to divide the tokens, working from both ends towards the text, longest values first."""
    first = elements[0]
    last = elements[-1]
    if len(elements) == 1:
        assert isinstance(first, Param)
        if is_quoted_text(tokens) or (tokens and not any(token.is_quoted for token in tokens)):
            yield {first: tokens}
        return
    at_start = not _is_text(first)
    if at_start:
        element = first
        others = elements[1:]
    else:
        element = last
        others = elements[:-1]
    if at_start and isinstance(element, str):
        tokens = _split_elision(tokens)
    longest = get_max_words(element) if isinstance(element, Param) else MAX_WORDS_PER_VALUE
    for length in range(min(len(tokens) - 1, longest), 0, -1):
        if at_start:
            span = tokens[:length]
            rest = tokens[length:]
        else:
            span = tokens[-length:]
            rest = tokens[:-length]
        if isinstance(element, Param):
            if match_value(element, span, is_set_off=at_start):
                yield from ({element: span, **spans} for spans in _match_elements(others, rest))
        elif fold_case_and_accents(join_tokens_as_typed(span)).replace("’", "'") in list_sentence_keyword_spellings(
            element
        ):
            yield from _match_elements(others, rest)


def _split_elision(tokens: Sequence[Token]) -> Sequence[Token]:
    """Separate a keyword from the word that it is joined to: the French `d'appeler`."""
    match = _ELISION.fullmatch(tokens[0].raw) if tokens else None
    if match is None:
        return tokens
    return [Token(match[1], match[1]), Token(match[2], match[2], leading_whitespace=""), *tokens[1:]]


def _is_exact(spans: Mapping[Param, Sequence[Token]], elements: Sequence[TemplateElement]) -> bool:
    """Return whether the text is certain: nothing in it or at its ends could belong to another parameter."""
    param = next(filter(_is_text, spans))
    text = spans[param]
    if is_quoted_text(text):
        return True
    following = elements[elements.index(param) + 1 :][:1]
    dates = [spans[element] for element in following if isinstance(element, Param)]
    return (
        len(text) <= _MAX_TEXT_WORDS
        and not any("@" in token.raw or token.name for token in text)
        and text[0].raw.casefold() not in _CONJUNCTIONS  # `@ben and Cleo draft it`
        and text[-1].raw.casefold() not in _DATE_MODIFIERS
        # `shorten it by 10 minutes`
        and not any(parse_calendar_offset(join_tokens_as_typed(span)) for span in spans.values())
        and all(_has_clear_start(date, text[-1]) for date in dates)
        and not _contains_date(text)
    )


def _has_clear_start(date: Sequence[Token], previous: Token) -> bool:
    """Return whether a date that follows a text without a keyword can begin neither a word earlier nor later."""
    first = date[0].raw.casefold()
    return not (
        resembles_date_word(previous.raw)  # `call Ben tomorow 3pm`, `call between 3 and 5pm`
        or first in _PREPOSITIONS
        or (is_number(first) and is_date(join_tokens_as_typed(date[1:])))  # `read chapter 3 friday`
    )


def _contains_date(tokens: Sequence[Token]) -> bool:
    return any(
        is_date_or_recurrence(join_tokens_as_typed(tokens[start:end]).rstrip(",;:"))
        for start in range(len(tokens))
        for end in range(start + 1, min(start + MAX_WORDS_PER_VALUE, len(tokens)) + 1)
    )
