"""The query that serves the library to pages and to the API."""

from __future__ import annotations

from bot.domain.schemas import PAGE_SIZE
from bot.framework.permissions import list_allowed_actions
from bot.framework.resources import Mutation, Query, list_after_cursor, make_action
from bot.i18n import verbatim_text
from commands.common.context import Context
from commands.optional.glossary import handlers, schemas
from commands.optional.glossary.commands import AddGlossaryEntry, EditGlossaryEntry, ListResources, RemoveGlossaryEntry
from commands.optional.glossary.selectors import search_resources


def list_library_resources(
    ctx: Context, command: ListResources, filters: schemas.LibraryFilters
) -> schemas.LibraryPage:
    """List the resources of the group, its parent and its subgroups."""
    rows = list_after_cursor(search_resources(ctx, filters.q), filters.cursor, lambda resource: resource.key)
    items = [
        schemas.LibraryResource(
            title=ctx.localize(verbatim_text(row.term)),
            description=ctx.localize(verbatim_text(row.definition)),
            link=row.link,
            group_name=row.group.name,
            organisation=row.author_affiliation or None,
            attribution=ctx.localize(handlers.format_contributor(row, ctx.group.id)),
            updated_at=row.updated_at,
            actions=[make_action(button, ctx.localize) for button in handlers.make_entry_buttons(ctx, row)],
        )
        for row in rows[:PAGE_SIZE]
    ]
    return schemas.LibraryPage(
        items=items,
        next_cursor=rows[PAGE_SIZE - 1].key if rows[PAGE_SIZE:] else None,
        actions=list_allowed_actions(ctx, [handlers.make_add_resource_button(ctx.group.id)]),
    )


RESOURCES = (
    Query("library", ListResources, list_library_resources, schemas.LibraryFilters),
    Mutation("glossary", AddGlossaryEntry),
    Mutation("glossary/edit", EditGlossaryEntry),
    Mutation("glossary/remove", RemoveGlossaryEntry),
)
