"""TODO."""

from __future__ import annotations

from bot.blocks import make_button
from bot.errors import CommandError
from bot.framework.context import CommandContext
from bot.i18n import ShortDay, Text
from storage.session import UnitOfWork


def must_reach_them(ctx: CommandContext[UnitOfWork]) -> None:
    """Raises CommandError unless everybody can read the question."""
    since = ctx.group.public_from
    if since is None:
        public = make_button(Text("Make it public"), "group set", ctx.group.id, public="yes")
        text = Text("This group is not public. To ask everybody, it needs a public page.")
        raise CommandError(text, buttons=(public,))
    if since > ctx.now:
        raise CommandError(
            Text("Everybody can read this group from {day}. Ask them then.", day=ShortDay(since))
        )
