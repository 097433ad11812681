"""Who may change the glossary, and how often."""

from functools import partial
from typing import Final

from bot.blocks import Button
from bot.errors import permission_denied_error
from bot.framework.calls import button_for
from bot.framework.feature import passes_guard
from bot.framework.permissions import can_use_command
from bot.framework.quotas import DailyQuota
from bot.framework.signature import get_signature
from bot.i18n import Text
from commands.common.context import Context
from commands.optional.glossary.commands import EditGlossaryEntry, ListResources, RemoveGlossaryEntry
from storage.optional import glossary
from storage.optional.audit_kinds import GlossaryAudit
from storage.optional.glossary import GlossaryEntry

DAILY_EDIT_QUOTA: Final = DailyQuota(
    member_limit=30,
    new_member_limit=5,
    facilitator_limit=200,
    format_limit_reached=lambda n: Text(
        "You have reached the daily limit of {n} glossary edits. Try again tomorrow.", n=n
    ),
    audit_kinds=(GlossaryAudit.ADDED, GlossaryAudit.CHANGED),
)


def require_can_edit_entry(ctx: Context, entry: GlossaryEntry) -> None:
    """Check that the caller can change a glossary entry.

    Raises:
        CommandError: It belongs to another group, or the caller is neither its author nor at least a facilitator.
    """
    if entry.group_id != ctx.group.id:
        raise permission_denied_error(Text("Only the group that shared this resource can change it."))
    if not ctx.is_author_or_facilitator(entry.author_number):
        raise permission_denied_error(
            Text("Only {name} or a facilitator can change this glossary term.", name=entry.author.name)
        )


def make_entry_buttons(ctx: Context, entry: GlossaryEntry) -> tuple[Button, ...]:
    """Make the buttons that edit and remove an entry, if the caller may use them."""
    if not passes_guard(require_can_edit_entry, ctx, entry):
        return ()
    edit_label = Text("Edit") if entry.link else EditGlossaryEntry.title
    remove_label = Text("Remove") if entry.link else RemoveGlossaryEntry.title
    return (
        button_for(edit_label, partial(EditGlossaryEntry, term=entry), entry.group_id),
        button_for(remove_label, partial(RemoveGlossaryEntry, term=entry), entry.group_id),
    )


def can_open_library(ctx: Context) -> bool:
    """Return whether the caller may open the library, and it has resources."""
    return (
        can_use_command(ctx, get_signature(ListResources))
        and glossary.get_contents(ctx.tx, ctx.group.id, ctx.visible_since).has_resources
    )
