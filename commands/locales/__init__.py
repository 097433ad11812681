"""Catalogues and the translators' tools. `bot.i18n.catalog` reads each language's `.po` file directly."""
