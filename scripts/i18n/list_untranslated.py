"""A report of the messages that are shown in English because a translation is missing or fuzzy.

`make check` runs it. It never fails, because the author of a message need not know six languages.
"""

from __future__ import annotations

from collections.abc import Iterable

from bot.i18n.catalog import list_languages
from scripts.i18n.update_catalogs import (
    EnglishMessageForms,
    build_message_template,
    get_message_id,
    list_translated,
    read_catalog,
)

MAX_MESSAGES_LISTED = 40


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


def main() -> None:
    """Print the first untranslated messages and their total number."""
    missing = list_untranslated(list_languages()[1:])
    for texts, lacking in list(missing.items())[:MAX_MESSAGES_LISTED]:
        print(f"not translated ({' '.join(lacking)}): {texts[0]}")
    if missing:
        print(f"Untranslated messages: {len(missing)}. This is not an error. See docs/development/translating.md.")
    else:
        print("All texts are translated.")


if __name__ == "__main__":
    main()
