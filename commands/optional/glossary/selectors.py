"""Finding and suggesting glossary entries."""

from collections.abc import Sequence

from bot.contracts.form_fields import Suggestion
from bot.errors import not_found_error
from bot.framework.calls import button_for
from bot.framework.feature import SuggestionFilter
from bot.framework.form_limits import MAX_MENU_OPTIONS
from bot.i18n import Text, verbatim_text
from bot.normalize import contains_words, normalize_name
from commands.common.context import Context
from commands.optional.glossary.commands import ListGlossaryEntries
from storage.db.normalize import filter_matches
from storage.optional import glossary
from storage.optional.glossary import GlossaryEntry


def get_glossary_entry(ctx: Context, text: str, *, is_key: bool) -> GlossaryEntry:
    """Return the group's glossary entry for a term or a button's key.

    Raises:
        CommandError: There is no such entry.
    """
    entry = (glossary.find_by_key if is_key else glossary.find_by_term)(ctx.tx, ctx.group.id, text)
    if entry is None:
        raise not_found_error(
            Text("That term was not found in the glossary."),
            button_for(Text("Glossary"), ListGlossaryEntries, ctx.group.id),
        )
    return entry


def suggest_glossary_entries(ctx: Context, text: str, is_suitable: SuggestionFilter) -> Sequence[Suggestion]:
    """Suggest the group's glossary terms that match the text."""
    matches = filter_matches(
        glossary.list_entries(ctx.tx, ctx.group.id, ctx.visible_since),
        text,
        is_suitable,
        lambda entry: entry.term,
    )
    return [Suggestion(entry.term, verbatim_text(entry.term)) for entry in matches[:MAX_MENU_OPTIONS]]


def search_resources(ctx: Context, text: str) -> list[GlossaryEntry]:
    """List the resources in the group's library whose title, description or organisation matches the text."""
    return [
        resource
        for resource in glossary.list_resources(ctx.tx, ctx.group.id)
        if contains_words(f"{resource.term} {resource.definition} {resource.author_affiliation}", normalize_name(text))
    ]
