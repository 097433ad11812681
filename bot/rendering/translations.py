"""Translated templates, whose placeholders are checked, and translated names of stakeholder groups and parameters."""

import logging
import re
from functools import cache, lru_cache
from typing import assert_never

from bot.domain.members import SELECTABLE_STAKEHOLDER_NAMES
from bot.i18n import LazyText, Plural, Text, catalog, languages

log = logging.getLogger(__name__)

_PLACEHOLDER = re.compile(r"\{([A-Za-z_]\w*)\}")
_QUOTED_OR_PARAMETER = re.compile(r'"(?:[^"\\]|\\.)*"|[“„«][^”“»]*[”“»]|(?P<name>(?<![^\s\[])[a-z_]+:(?!/))', re.DOTALL)
"""A quoted text with its escapes, as the tokenizer reads it, or a parameter name at the start of a word."""


def translate_stakeholder(name: str, language: str) -> str:
    """Translate the name of a standard stakeholder group, and return any other name unchanged."""
    source = _index_stakeholder_names().get(languages.fold_case_and_accents(name))
    if source is None:
        return name
    translated = catalog.translate_text(source, language)
    if languages.fold_case_and_accents(name) == languages.fold_case_and_accents(translated):
        return name
    return translated if name[:1].isupper() else translated[:1].lower() + translated[1:]


@cache
def _index_stakeholder_names() -> dict[str, str]:
    """Map the standard stakeholder group names of all languages to their English source text."""
    pairs = catalog.list_translations([stakeholder.source for stakeholder in SELECTABLE_STAKEHOLDER_NAMES])
    return {languages.fold_case_and_accents(translation): source for source, translation in pairs}


def translate_parameter_names(line: str, language: str) -> str:
    """Translate the parameter names in a command line, and leave their values alone: `clôture:"due:friday"`.

    The line must be plain text, because markup escapes the quotes.
    """
    if language == catalog.SOURCE_LANGUAGE or ":" not in line:
        return line
    return _QUOTED_OR_PARAMETER.sub(
        lambda match: catalog.translate_text(match[0], language) if match["name"] else match[0], line
    )


def extract_placeholders(source: str) -> frozenset[str]:
    """Return the names of the placeholders in a template."""
    return frozenset(_PLACEHOLDER.findall(source))


def has_same_placeholders(translation: str, *sources: str) -> bool:
    """Return whether a translation uses exactly the placeholders of its source.

    A plural form may omit the number ("one ballot"), and any placeholder that only one of the two sources has.
    """
    named = [extract_placeholders(source) for source in sources]
    free = {"n"} if len(sources) > 1 else set()
    return frozenset.intersection(*named) - free <= extract_placeholders(translation) <= frozenset.union(*named) | free


def get_template(message: LazyText, language: str) -> str:
    """Return the template of a message in a language, or in English if the translation has wrong placeholders."""
    match message:
        case Text():
            return _check_translation(
                catalog.translate_text(message.source, language, message.context), language, message.source
            )
        case Plural():
            translation = catalog.translate_plural(message.singular, message.plural, message.n, language)
            return _check_translation(
                translation,
                language,
                message.singular if message.n == 1 else message.plural,
                message.singular,
                message.plural,
            )
        case _:
            assert_never(message)


@lru_cache(maxsize=4096)
def _check_translation(translation: str, language: str, source: str, *sources: str) -> str:
    """Return the translation, or log an error and return the source if their placeholders differ."""
    if has_same_placeholders(translation, *(sources or (source,))):
        return translation
    log.error("wrong placeholders in %s: %r", language, translation, extra={"action": "bad_translation"})
    return source


@lru_cache(maxsize=4096)
def split_template(template: str) -> tuple[str, tuple[tuple[str, str], ...]]:
    """Split a template into its leading text and pairs of a placeholder name and the text after it."""
    before, *rest = _PLACEHOLDER.split(template)
    return before, tuple(zip(rest[::2], rest[1::2], strict=True))
