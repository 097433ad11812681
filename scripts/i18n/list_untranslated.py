"""A report of the messages and command words that are shown in English because a translation is missing or fuzzy.

`make check` runs it. It never fails, because the author of a message need not know six languages.
"""

from collections.abc import Iterable

from adapters.discord.manifest import CommandManifest, map_locales_to_languages
from bot.framework.registry import Registry
from bot.i18n.catalog import list_languages
from bot.i18n.input_words import VOCABULARY_FILE, load_vocabulary
from bot.parse.parser import CommandParser
from commands import FEATURES
from scripts.i18n.update_catalogs import (
    EnglishMessageForms,
    build_message_template,
    get_message_id,
    list_translated,
    read_catalog,
)

MAX_TEXTS_LISTED = 40


def list_untranslated(languages: Iterable[str]) -> dict[EnglishMessageForms, list[str]]:
    """Map each message that is missing from one of the languages to the languages that lack it."""
    template = [message for message in build_message_template() if message.id]
    missing: dict[EnglishMessageForms, list[str]] = {}
    for language in languages:
        translated = {(entry.context, get_message_id(entry)) for entry in list_translated(read_catalog(language))}
        for message in template:
            if (message.context, get_message_id(message)) not in translated:
                missing.setdefault(get_message_id(message), []).append(language)
    return missing


def list_command_words() -> set[str]:
    """List the English nouns and verbs of the built-in commands, as Discord lists or suggests them."""
    signatures = CommandParser(Registry(FEATURES)).signatures
    manifest = CommandManifest(signatures)
    typed_paths = [
        path
        for path, signature in signatures.items()
        if signature.command.permission.is_requestable_by_users and not signature.command.hidden
    ]
    names = [*typed_paths, *manifest.specs_by_name, manifest.line_command.option_name.default]
    return {word for name in names for word in name.split()}


def list_untranslated_command_words(languages: Iterable[str]) -> dict[str, list[str]]:
    """Map each word that is missing from `[commands]` in a `typed.toml` to the languages that lack it."""
    words = list_command_words()
    missing: dict[str, list[str]] = {}
    for language in languages:
        translated = load_vocabulary(language).parsed_toml.get("commands", {})
        for word in sorted(words.difference(translated)):
            missing.setdefault(word, []).append(language)
    return missing


def main() -> None:
    """Print the first untranslated texts and their total number."""
    languages = list_languages()[1:]
    discord_languages = [language for language in languages if language in map_locales_to_languages().values()]
    missing = [(texts[0], lacking) for texts, lacking in list_untranslated(languages).items()]
    for word, lacking in list_untranslated_command_words(discord_languages).items():
        missing.append((f"{word}, under [commands] in {VOCABULARY_FILE}", lacking))
    for text, lacking in missing[:MAX_TEXTS_LISTED]:
        print(f"not translated ({' '.join(lacking)}): {text}")
    if missing:
        print(f"Untranslated texts: {len(missing)}. This is not an error. See docs/development/translating.md.")
    else:
        print("All texts are translated.")


if __name__ == "__main__":
    main()
