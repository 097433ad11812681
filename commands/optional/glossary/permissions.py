"""Permission checks for the glossary."""

from __future__ import annotations

from bot.errors import permission_denied_error
from bot.i18n import Text
from commands.common.context import Context
from storage.optional.glossary import GlossaryEntry


def require_can_edit_entry(ctx: Context, entry: GlossaryEntry) -> None:
    """Check that the entry is the group's own, and that the caller wrote it or is at least a facilitator."""
    if entry.group_id != ctx.group.id:
        raise permission_denied_error(Text("Only the group that shared this resource can change it."))
    membership = ctx.membership_or_none
    if membership is None or (membership.participant_number != entry.author_number and not membership.can_facilitate):
        raise permission_denied_error(
            Text("Only {name} or a facilitator can change this glossary term.", name=entry.author.name)
        )
