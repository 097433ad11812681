"""The catalogues: one folder for each language, read by bot.i18n.catalog straight from the `.po` files."""
