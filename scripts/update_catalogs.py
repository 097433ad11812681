"""A translators' tool that updates the catalogues from the messages in the source code.

Usage:

    python -m scripts.update_catalogs               update all catalogues
    python -m scripts.update_catalogs de            also create a new one
    python -m scripts.update_catalogs de de.po      also merge translations from a file

The bot does not need this module at run time. Messages are extracted from the syntax tree, because Babel's
Python extractor misses those that are nested in the arguments of others.
"""

from __future__ import annotations

import ast
import io
import re
import sys
from collections.abc import Iterator
from functools import cache
from pathlib import Path

from babel.messages.catalog import Catalog, Message
from babel.messages.pofile import read_po, write_po
from jinja2 import Environment, nodes

from bot.framework.signature import get_signature
from bot.i18n.catalog import LOCALES_DIR, PO_FILE, find_base_message_key, list_languages, make_message_key
from bot.rendering.formatter import has_same_placeholders
from commands import FEATURES
from commands.governance.charters.selectors import load_presets

PROJECT_ROOT = LOCALES_DIR.parent.parent
SCANNED_PACKAGES = ("bot", "adapters", "commands", "storage")
_SKIPPED_FILES = frozenset(("bot/i18n/__init__.py", "bot/rendering/reply_json.py"))
"""Modules that rebuild existing messages from variables."""
_LITERAL_COUNTS = {"Text": 1, "Plural": 2}
"""The number of leading string literals that each message class takes."""
_TEMPLATE_LITERAL_COUNTS = {"_": 1, "ngettext": 2}
"""The same for the functions of templates."""
_PLACEHOLDERS_ONLY = re.compile(r"(\{\w+\}|\s)*")

_PLURAL_FORMS = {
    "ar": "nplurals=6; plural=(n==0 ? 0 : n==1 ? 1 : n==2 ? 2 : n%100>=3 && n%100<=10 ? 3 : n%100>=11 ? 4 : 5);"
}
"""Overrides for languages whose plural forms Babel orders differently from translators' tools."""

EnglishMessageForms = tuple[str, ...]
"""An English text, or its singular and plural."""


class ExtractionError(Exception):
    """A message that cannot be extracted for translation, with its location and the reason."""


def extract_messages(root: Path = PROJECT_ROOT) -> Catalog:
    """Extract all messages in the source code into a catalogue without translations.

    Raises:
        ExtractionError: A message is not a literal, or one singular has two plurals, which a catalogue
            cannot tell apart.
    """
    template = Catalog(fuzzy=False)
    plurals: dict[str, str] = {}
    for file in list_source_files(root):
        name = file.relative_to(root).as_posix()
        if name in _SKIPPED_FILES:
            continue
        for line, message_id, context in _extract_from_file(file.read_bytes(), name):
            singular, *plural = message_id
            if plural and plurals.setdefault(singular, plural[0]) != plural[0]:
                raise ExtractionError(
                    f"{name}:{line}: {singular!r} has another plural elsewhere: {plurals[singular]!r}"
                )
            if context or not _PLACEHOLDERS_ONLY.fullmatch(singular):
                template.add(message_id if plural else singular, context=context)
    return template


def list_source_files(root: Path = PROJECT_ROOT) -> list[Path]:
    """List the Python modules and Jinja templates that can contain messages."""
    patterns = ("**/*.py", "**/templates/**/*.html", "**/templates/**/*.txt")
    return sorted(
        file for package in SCANNED_PACKAGES for pattern in patterns for file in (root / package).glob(pattern)
    )


def build_message_template() -> Catalog:
    """Build the catalogue of all messages that need a translation.

    These are the messages in the code, except those derived from others, together with the titles of
    charter presets and the parameter names that users type, such as `closes:`.
    """
    template = extract_messages()
    for charter in load_presets().values():
        template.add(charter.title)
    entries = [
        (message.id, message.context or "") for message in template if message.id and isinstance(message.id, str)
    ]
    keys = {make_message_key(*entry) for entry in entries}
    for text, context in entries:
        if find_base_message_key(text, context, keys):
            template.delete(text, context or None)
    for handler in (handler for feature in FEATURES for handler in feature.commands):
        command = handler.command
        if not command.permission.is_requestable_by_users:
            continue
        for param in get_signature(command).params:
            if not param.type.hidden:
                template.add(f"{param.name}:")
    return template


@cache  # Parsing all files takes seconds.
def _extract_from_file(code: bytes, name: str) -> tuple[tuple[int, EnglishMessageForms, str | None], ...]:
    if not name.endswith(".py"):
        return tuple(_extract_from_template(code.decode(), name))
    may_have_texts = any(class_name.encode() in code for class_name in _LITERAL_COUNTS)
    return tuple(_extract_from_tree(ast.parse(code, name), name)) if may_have_texts else ()


def _extract_from_tree(tree: ast.AST, name: str) -> Iterator[tuple[int, EnglishMessageForms, str | None]]:
    calls = (node for node in ast.walk(tree) if isinstance(node, ast.Call))
    for node in sorted(calls, key=lambda call: (call.lineno, call.col_offset)):
        if count := _LITERAL_COUNTS.get(_get_callee_name(node.func)):
            message_id = tuple(arg.value for arg in node.args if isinstance(arg, ast.Constant))
            if (
                len(message_id) != count
                or len(node.args) != count
                or not all(isinstance(text, str) for text in message_id)
            ):
                raise ExtractionError(
                    f"{name}:{node.lineno}: {ast.unparse(node)[:80]} does not begin with a string literal"
                )
            contexts = [keyword.value for keyword in node.keywords if keyword.arg == "context"]
            context = next((str(value.value) for value in contexts if isinstance(value, ast.Constant)), None)
            yield node.lineno, tuple(map(str, message_id)), context


def _extract_from_template(source: str, name: str) -> Iterator[tuple[int, EnglishMessageForms, str | None]]:
    for call in Environment(autoescape=True).parse(source, name).find_all(nodes.Call):
        if isinstance(call.node, nodes.Name) and (count := _TEMPLATE_LITERAL_COUNTS.get(call.node.name)):
            message_id = tuple(str(arg.value) for arg in call.args[:count] if isinstance(arg, nodes.Const))
            if len(message_id) != count:
                raise ExtractionError(f"{name}:{call.lineno}: {call.node.name}() needs string literals")
            contexts = (keyword.value for keyword in call.kwargs if keyword.key == "context")
            context = next((str(value.value) for value in contexts if isinstance(value, nodes.Const)), None)
            yield call.lineno, message_id, context


def _get_callee_name(function: ast.expr) -> str:
    match function:
        case ast.Attribute(value=ast.Name(id="sa")):
            return ""  # SQLAlchemy's column type, not a message.
        case ast.Name(id=name) | ast.Attribute(attr=name):
            return name
        case _:
            return ""


def get_message_id(message: Message) -> EnglishMessageForms:
    """Return the English text of a catalogue entry, or its singular and plural, as a tuple."""
    return (message.id,) if isinstance(message.id, str) else tuple(message.id)


def list_translated_forms(message: Message) -> EnglishMessageForms:
    """List the translation of a catalogue entry, or all its plural forms."""
    return (message.string,) if isinstance(message.string, str) else tuple(message.string or ())


def read_catalog(language: str) -> Catalog:
    """Read the `.po` file of a language."""
    with (LOCALES_DIR / language / PO_FILE).open("rb") as opened:
        return read_po(opened, locale=language)


def update_catalog(catalog: Catalog, template: Catalog) -> bytes:
    """Update a catalogue to have exactly the template's messages, and return it as a `.po` file.

    A message whose English text has changed loses its translation.
    """
    catalog.update(template, no_fuzzy_matching=True, update_header_comment=False)
    for message in catalog:
        # Earlier wordings would only add noise to the file.
        message.previous_id = []
    body = io.BytesIO()
    write_po(body, catalog, width=100, omit_header=True, sort_output=True, ignore_obsolete=True)
    return _format_header(catalog).encode() + body.getvalue()


def _format_header(catalog: Catalog) -> str:
    """Format a header without dates, versions or names, so that the file only changes with its messages."""
    language = str(catalog.locale_identifier)
    lines = (
        f"Language: {language}",
        f"Plural-Forms: {_PLURAL_FORMS.get(language, catalog.plural_forms)}",
        "MIME-Version: 1.0",
        "Content-Type: text/plain; charset=utf-8",
        "Content-Transfer-Encoding: 8bit",
    )
    return 'msgid ""\nmsgstr ""\n' + "".join(f'"{line}\\n"\n' for line in lines) + "\n"


def merge_translations(catalog: Catalog, path: Path) -> None:
    """Copy the complete translations of a `.po` file into a catalogue, replacing existing ones."""
    with path.open("rb") as opened:
        for message in read_po(opened):
            if message.id and all(list_translated_forms(message)):
                catalog.delete(message.id, message.context)
                catalog.add(message.id, message.string, context=message.context)


def iter_placeholder_errors(catalog: Catalog) -> Iterator[str]:
    """Yield a warning for each translation that is ignored because its placeholders are wrong."""
    for message in catalog:
        if not message.id:
            continue
        for translation in list_translated_forms(message):
            if translation and not has_same_placeholders(translation, *get_message_id(message)):
                yield f"{translation!r} is ignored: it needs the placeholders of {get_message_id(message)[0]!r}"


def main(language: str = "", *po_files: str) -> None:
    """Update every catalogue, creating that of `language` if needed and merging `po_files` into it."""
    template = build_message_template()
    for code in dict.fromkeys((*list_languages()[1:], *filter(None, (language,)))):
        file = LOCALES_DIR / code / PO_FILE
        file.parent.mkdir(parents=True, exist_ok=True)
        catalog = read_catalog(code) if file.exists() else Catalog(locale=code, fuzzy=False)
        if code == language:
            for po_file in po_files:
                merge_translations(catalog, Path(po_file))
        file.write_bytes(update_catalog(catalog, template))
        remaining = sum(message.fuzzy or not all(list_translated_forms(message)) for message in read_catalog(code))
        print(f"{code}: {len(template)} texts, {remaining} to translate")
        print(*(f"  {error}\n" for error in iter_placeholder_errors(read_catalog(code))), sep="", end="")


if __name__ == "__main__":
    main(*sys.argv[1:])
