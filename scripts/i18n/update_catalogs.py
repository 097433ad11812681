"""Extract the messages into `convenor.pot`, and merge that into the catalogues with GNU gettext.

Usage:

    python -m scripts.i18n.update_catalogs               update all catalogues
    python -m scripts.i18n.update_catalogs de            also create a new one
    python -m scripts.i18n.update_catalogs de de.po      also merge translations from a file

The bot does not need this module at run time. Messages are extracted from the syntax tree, because Babel's
Python extractor misses those that are nested in the arguments of others.
"""

import ast
import re
import shutil
import subprocess
import sys
from collections.abc import Iterator
from functools import cache
from pathlib import Path

from babel.messages.catalog import Catalog, Message
from babel.messages.pofile import generate_po, read_po
from jinja2 import Environment, nodes

from bot import __version__
from bot.framework.signature import get_signature
from bot.i18n.catalog import LOCALES_DIR, PO_FILE, find_base_message_key, list_languages, make_message_key
from bot.rendering.translations import has_same_placeholders
from commands import FEATURES
from commands.governance.charters.selectors import load_presets

PROJECT_ROOT = LOCALES_DIR.parent.parent
POT_PATH = LOCALES_DIR / "convenor.pot"
SCANNED_PACKAGES = ("bot", "adapters", "commands", "storage")
_SKIPPED_FILES = frozenset(("bot/i18n/__init__.py", "bot/rendering/reply_json.py"))
"""Modules that rebuild existing messages from variables."""
_LITERAL_COUNTS = {"Text": 1, "Plural": 2}
"""The number of leading string literals that each message class takes."""
_TEMPLATE_LITERAL_COUNTS = {"_": 1, "ngettext": 2}
"""The same for the functions of templates."""
_PLACEHOLDERS_ONLY = re.compile(r"(\{\w+\}|\s)*")

EnglishMessageForms = tuple[str, ...]
"""An English text, or its singular and plural."""


class ExtractionError(Exception):
    """A message that cannot be extracted for translation, with its location and the reason."""


def make_catalog(language: str | None = None) -> Catalog:
    """Make an empty catalogue with the standard headers. Without a language, it is a template."""
    return Catalog(
        locale=language,
        project="Convenor",
        version=__version__,
        header_comment="# The messages of Convenor, under the same licence. See docs/development/translating.md.",
        fuzzy=False,
    )


def extract_messages(root: Path = PROJECT_ROOT) -> Catalog:
    """Extract all messages in the source code into a catalogue without translations.

    Raises:
        ExtractionError: A message is not a literal, or one singular has two plurals, which a catalogue
            cannot tell apart.
    """
    template = make_catalog()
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
                template.add(message_id if plural else singular, context=context, locations=[(name, line)])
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
        template.add(charter.title, auto_comments=["The title of a charter preset."])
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
                template.add(f"{param.name}:", auto_comments=["A parameter that people type: one word and a colon."])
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


def list_translated(catalog: Catalog) -> list[Message]:
    """List the entries that users see, which are complete and not fuzzy."""
    return [message for message in catalog if message.id and not message.fuzzy and all(list_translated_forms(message))]


def format_catalog(catalog: Catalog, *, is_sorted: bool = True) -> str:
    """Format a catalogue as a `.po` file. References have no line numbers, which would change with every edit."""
    for message in catalog:
        message.flags.discard("python-format")  # Babel takes the "% i" of "50% in May" for a directive.
    return "".join(generate_po(catalog, width=0, include_lineno=False, sort_by="message" if is_sorted else None))


def write_template(template: Catalog, path: Path) -> None:
    """Write a `.pot` file, unless only its header would change, which has the date."""
    text = format_catalog(template)
    previous = path.read_text("utf-8") if path.exists() else ""
    if text.partition("\n\n")[2] != previous.partition("\n\n")[2]:
        path.write_text(text, "utf-8")


def update_catalog(path: Path, template_path: Path, *imported: str) -> None:
    """Give a `.po` file the template's messages, and any translations in the `imported` files, which take precedence.

    A reworded message keeps its translation as fuzzy, with the previous English. A removed one becomes obsolete.
    Babel's own merge is not used, because it cannot read the previous English back.
    """
    combined = subprocess.check_output(["msgcat", "--use-first", "--force-po", *imported, path])
    options = ["--quiet", "--previous", "--no-location", "--no-wrap"]
    merged = subprocess.check_output(["msgmerge", *options, "-", template_path], input=combined)
    # Babel, which reads the file at run time, warns about the previous English of an obsolete entry.
    path.write_bytes(re.sub(rb"(?m)^#~\|.*\n", b"", merged))


def iter_placeholder_errors(catalog: Catalog) -> Iterator[str]:
    """Yield a warning for each translation that is ignored because its placeholders are wrong."""
    for message in list_translated(catalog):
        for translation in list_translated_forms(message):
            if not has_same_placeholders(translation, *get_message_id(message)):
                yield f"{translation!r} is ignored: it needs the placeholders of {get_message_id(message)[0]!r}"


def main(language: str = "", *po_files: str) -> None:
    """Update every catalogue, creating that of `language` if needed and merging `po_files` into it."""
    if not shutil.which("msgmerge"):
        sys.exit("Updating the catalogues needs GNU gettext. Run `apt install gettext` or `brew install gettext`.")
    template = build_message_template()
    write_template(template, POT_PATH)
    for code in dict.fromkeys((*list_languages()[1:], *filter(None, (language,)))):
        path = LOCALES_DIR / code / PO_FILE
        if not path.exists():
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(format_catalog(make_catalog(code)), "utf-8")
        imported = po_files if code == language else ()
        update_catalog(path, POT_PATH, *imported)
        catalog = read_catalog(code)
        print(f"{code}: {len(template)} texts, {len(template) - len(list_translated(catalog))} to translate or review")
        for error in iter_placeholder_errors(catalog):
            print(f"  {error}")


if __name__ == "__main__":
    main(*sys.argv[1:])
