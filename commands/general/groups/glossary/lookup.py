"""Finding and suggesting glossary entries."""

from __future__ import annotations

from collections.abc import Sequence

from bot.blocks import make_button
from bot.errors import not_found
from bot.framework.context import CommandContext
from bot.framework.feature import SuggestionFilter
from bot.i18n import Text, verbatim
from bot.models.interactions import Suggestion
from commands.general.groups.glossary.commands import List
from storage.db.normalize import filter_matches
from storage.groups import glossary
from storage.groups.glossary import Word
from storage.session import UnitOfWork

SUGGESTED = 25


def find(ctx: CommandContext[UnitOfWork], typed: str, is_key: bool) -> Word:
    """Return the group's glossary entry for a term or a button's key.

    Raises:
        CommandError: There is no such entry.
    """
    entry = (glossary.by_key if is_key else glossary.find)(ctx.tx, ctx.group.id, typed)
    if entry is None:
        raise not_found(
            Text("I cannot find this word."), make_button(Text("Glossary"), List.path, ctx.group.id)
        )
    return entry


def suggest(ctx: CommandContext[UnitOfWork], typed: str, suits: SuggestionFilter) -> Sequence[Suggestion]:
    """Suggest the group's glossary terms that match the text."""
    matches = filter_matches(
        glossary.of_group(ctx.tx, ctx.group.id, ctx.begins), typed, suits, lambda entry: entry.word
    )
    return [Suggestion(entry.word, verbatim(entry.word)) for entry in matches[:SUGGESTED]]
