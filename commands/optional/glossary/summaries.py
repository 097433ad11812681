"""The glossary in the help, on the group's page and in the welcome message."""

from collections.abc import Iterable

from bot.blocks import Button, Footnote, Paragraph
from bot.domain.schemas import OverviewEntry, OverviewSection
from bot.framework.calls import button_for
from bot.framework.hooks import Definition
from bot.framework.permissions import can_use_command
from bot.framework.resources import make_action
from bot.framework.signature import get_signature
from bot.i18n import Text
from bot.rendering.phrases import format_name_or_placeholder, format_text_or_erased_placeholder, with_label
from commands.common.context import Context
from commands.optional.glossary import permissions
from commands.optional.glossary.commands import ListGlossaryEntries, ListResources
from storage.groups import groups
from storage.optional import glossary
from storage.session import UnitOfWork


def list_definitions(ctx: Context) -> Iterable[Definition]:
    """Yield the definitions in the group's glossary or, outside a group, in those of all the caller's groups."""
    group_names: dict[int, str] = {}
    if ctx.group_or_none is not None:
        if can_use_command(ctx, get_signature(ListGlossaryEntries)):
            group_names = {ctx.group.id: ctx.group.name}
    elif ctx.person.id is not None:
        joined = groups.list_joined_groups(ctx.tx, ctx.person.id)
        group_names = {group.group_id: group.group_name for group in joined if group.is_active}
    for group_id, group_name in group_names.items():
        label = Text("In {group}:", group=group_name)
        for entry in glossary.list_entries(ctx.tx, group_id, ctx.visible_since):
            text = with_label(label, format_text_or_erased_placeholder(entry.definition_with_link))
            author = Text("Term added by {name}.", name=format_name_or_placeholder(entry.author.name))
            yield Definition(entry.term, (Paragraph(text), Footnote(author)))


def list_overview_sections(ctx: Context) -> Iterable[OverviewSection]:
    """Yield links to the glossary and the library for a member, unless they are empty."""
    if ctx.membership_or_none is None or not glossary.get_contents(ctx.tx, ctx.group.id, ctx.visible_since).has_entries:
        return
    library = OverviewEntry(text=ctx.localize(Text("Library")), page="library")
    yield OverviewSection(
        title=ctx.localize(Text("Read first")),
        entries=[library] if permissions.can_open_library(ctx) else [],
        is_fact=True,
        actions=[make_action(button_for(Text("Glossary"), ListGlossaryEntries, ctx.group.id), ctx.localize)],
    )


def list_welcome_buttons(tx: UnitOfWork, group_id: int) -> list[Button]:
    """Offer the library to a new member, unless it is empty."""
    if not glossary.get_contents(tx, group_id).has_resources:
        return []
    return [button_for(Text("Read first"), ListResources, group_id)]
