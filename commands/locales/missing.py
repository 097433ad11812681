"""Lists the texts that people read in English because a translation is missing. It never fails: who writes a text
need not know six languages. `make check` runs it."""

from __future__ import annotations

from collections.abc import Iterable

from bot.i18n.catalog import list_languages
from commands.locales.update import Found, all_texts, read, texts_of, translations_of

SHOWN = 40


def untranslated(into: Iterable[str]) -> dict[Found, list[str]]:
    """Each text of the code that one of these languages lacks, with those that do."""
    template = [message for message in all_texts() if message.id]
    missing: dict[Found, list[str]] = {}
    for language in into:
        done = {(each.context, texts_of(each)) for each in read(language) if all(translations_of(each))}
        for message in template:
            if (message.context, texts_of(message)) not in done:
                missing.setdefault(texts_of(message), []).append(language)
    return missing


def main() -> None:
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
