"""Module."""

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
    word = (glossary.by_key if is_key else glossary.find)(ctx.tx, ctx.group.id, typed)
    if word is None:
        raise not_found(
            Text("I cannot find this word."), make_button(Text("Glossary"), List.path, ctx.group.id)
        )
    return word


def suggest(ctx: CommandContext[UnitOfWork], typed: str, suits: SuggestionFilter) -> Sequence[Suggestion]:
    found = filter_matches(
        glossary.of_group(ctx.tx, ctx.group.id, ctx.begins), typed, suits, lambda each: each.word
    )
    return [Suggestion(each.word, verbatim(each.word)) for each in found[:SUGGESTED]]
