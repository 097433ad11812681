"""Guards for calls to the public."""

from __future__ import annotations

from functools import partial

from bot.errors import CommandError
from bot.framework.calls import button_for
from bot.i18n import ShortDay, Text
from commands.common.context import Context
from commands.community.groups.commands import UpdateGroupSettings


def require_public_group(ctx: Context) -> None:
    """Check that the group is already public, because a call to the public needs a page that anyone can read."""
    public_from = ctx.group.public_from
    if public_from is None:
        button = button_for(Text("Make group public"), partial(UpdateGroupSettings, public=True), ctx.group.id)
        text = Text(
            "This group is not public. It needs a public page before you can invite public comments or signatures."
        )
        raise CommandError(text, buttons=(button,))
    if public_from > ctx.now:
        raise CommandError(
            Text(
                "This group becomes public on {day}. You can invite public input from that date.",
                day=ShortDay(public_from),
            )
        )
