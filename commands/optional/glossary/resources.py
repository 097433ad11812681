"""The query that serves the library to pages and to the API."""

from bot.domain.schemas import PAGE_SIZE
from bot.framework.permissions import list_allowed_actions
from bot.framework.resources import Mutation, Query, list_after_cursor, make_action
from bot.i18n import verbatim_text
from commands.common.context import Context
from commands.optional.glossary import commands, permissions, schemas, selectors, views


def list_library_resources(
    ctx: Context, command: commands.ListResources, filters: schemas.LibraryFilters
) -> schemas.LibraryPage:
    """List the resources of the group, its parent and its subgroups."""
    rows = list_after_cursor(selectors.search_resources(ctx, filters.q), filters.cursor, lambda resource: resource.key)
    items = [
        schemas.LibraryResource(
            title=ctx.localize(verbatim_text(row.term)),
            description=ctx.localize(verbatim_text(row.definition)),
            link=row.link,
            group_name=row.group.name,
            organisation=row.author_affiliation or None,
            attribution=ctx.localize(views.format_contributor(row, ctx.group.id)),
            updated_at=row.updated_at,
            actions=[make_action(button, ctx.localize) for button in permissions.make_entry_buttons(ctx, row)],
        )
        for row in rows[:PAGE_SIZE]
    ]
    return schemas.LibraryPage(
        items=items,
        next_cursor=rows[PAGE_SIZE - 1].key if rows[PAGE_SIZE:] else None,
        actions=list_allowed_actions(ctx, [views.make_add_resource_button(ctx.group.id)]),
    )


RESOURCES = (
    Query("library", commands.ListResources, list_library_resources, schemas.LibraryFilters),
    Mutation("glossary", commands.AddGlossaryEntry),
    Mutation("glossary/edit", commands.EditGlossaryEntry),
    Mutation("glossary/remove", commands.RemoveGlossaryEntry),
)
