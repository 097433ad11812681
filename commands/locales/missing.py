"""A report of the messages that are shown in English because a translation is missing.

`make check` runs it. It never fails, because the author of a message need not know six languages.
"""

from __future__ import annotations

from collections.abc import Iterable

from bot.i18n.catalog import list_languages
from commands.locales.update import Found, all_texts, read, texts_of, translations_of

SHOWN = 40


def untranslated(into: Iterable[str]) -> dict[Found, list[str]]:
    """Map each message that is missing from one of the languages to the languages that lack it."""
    template = [message for message in all_texts() if message.id]
    missing: dict[Found, list[str]] = {}
    for language in into:
        translated = {
            (entry.context, texts_of(entry)) for entry in read(language) if all(translations_of(entry))
        }
        for message in template:
            if (message.context, texts_of(message)) not in translated:
                missing.setdefault(texts_of(message), []).append(language)
    return missing


def main() -> None:
    """Print the first untranslated messages and their total number."""
    missing = untranslated(list_languages()[1:])
    for texts, lacking in list(missing.items())[:SHOWN]:
        print(f"not translated ({' '.join(lacking)}): {texts[0]}")
    if missing:
        print(
            f"Texts that are not translated: {len(missing)}. That is no fault. See docs/guides/translating.md."
        )
    else:
        print("All texts are translated.")


if __name__ == "__main__":
    main()
