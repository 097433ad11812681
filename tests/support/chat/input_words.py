"""The English words that `typed.toml` may translate, because a declaration or the code looks for them."""

import ast
import re
from collections.abc import Iterator

from babel import Locale

from bot.domain.members import SELECTABLE_STAKEHOLDER_NAMES
from bot.framework.params import ChoiceParam
from bot.framework.signature import get_signature
from bot.i18n.catalog import list_languages
from bot.i18n.input_words import ENGLISH_SYNONYMS
from bot.parse.command_finder import map_names_to_implied_arguments
from commands import FEATURES
from commands.reminders.commands import AUDIENCE_KEYWORDS
from tests.support.source_tree import list_sources_under

LOOKUPS = re.compile(
    r"\b(?:make_keyword_set|KeywordSet|to_english_keywords|list_keyword_spellings|compile_localized_pattern)\("
)


def list_command_names() -> set[str]:
    """List all paths, short names and aliases."""
    commands = (handler.command for feature in FEATURES for handler in feature.commands)
    return {
        name
        for command in commands
        if command.permission.is_requestable_by_users
        for name in map_names_to_implied_arguments(get_signature(command))
    }


def list_known_words() -> set[str]:
    """List the declared names, their words, and the words in modules that look up translations."""
    names = list_command_names()
    words = {*names, *(word for name in names for word in name.split()), *ENGLISH_SYNONYMS}
    words |= {text.source for text in SELECTABLE_STAKEHOLDER_NAMES}
    words |= {str(Locale.parse(code).english_name).lower() for code in list_languages()}
    handlers = [handler for feature in FEATURES for handler in feature.commands]
    params = [param for handler in handlers for param in get_signature(handler.command).params]
    words |= {param.name for param in params}
    words |= {word for param in params for word, _ in param.type.flags}
    for choice in (AUDIENCE_KEYWORDS, *(param.type for param in params if isinstance(param.type, ChoiceParam))):
        words |= {re.sub("[-_]", " ", member.value) for member in choice.choices}
        words |= {word for _, listed in choice.aliases for word in listed.split(", ")}
    for source in list_sources_under("bot/", "commands/"):
        if LOOKUPS.search(source.text):
            for literal in _list_literals(source.tree):
                words |= {
                    *re.findall(r"\{([a-z ]+)\}", literal),
                    *re.split(r", |\|", literal),
                    *literal.split(),
                }
                words.add(literal)
    return words


def _list_literals(node: ast.AST) -> Iterator[str]:
    """Yield the strings in code, except for docstrings and messages."""
    is_message = isinstance(node, ast.Call) and ast.unparse(node.func) in ("Text", "Plural")
    is_docstring = isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant)
    if isinstance(node, ast.Constant) and isinstance(node.value, str):
        yield node.value
    elif not (is_message or is_docstring):
        for child in ast.iter_child_nodes(node):
            yield from _list_literals(child)
