"""The card of a poll can notify everybody who can vote by a role: once a day, and only by facilitators."""

from __future__ import annotations

from dataclasses import replace

from bot.addresses import ChannelRef
from bot.errors import CommandError, invalid_argument
from bot.framework.context import CommandContext
from bot.i18n import Text
from bot.models.interactions import FieldType, Form
from bot.models.members import Role
from bot.models.notifications import DAY
from storage.members import role_mappings
from storage.polls import polls
from storage.polls.polls import PollBase
from storage.session import UnitOfWork

MENTION = "mention"


def must_be_allowed(ctx: CommandContext[UnitOfWork]) -> None:
    """Raises CommandError."""
    if ctx.membership.acts_as.rank < Role.FACILITATOR.rank:
        raise invalid_argument(MENTION, Text("Only facilitators can mention everyone."))
    if not role_mappings.voting(ctx.tx, ctx.group.id):
        raise invalid_argument(MENTION, Text("Nobody votes by a role here. So there is nobody to mention."))
    if polls.mentioned(ctx.tx, ctx.group.id, ctx.now - DAY) is not None:
        raise invalid_argument(MENTION, Text("You can mention everyone once a day. Post it without that."))


def offered(ctx: CommandContext[UnitOfWork], form: Form) -> Form:
    """The tick is left out where it is not possible, or nobody would hear it."""
    try:
        must_be_allowed(ctx)
        if ctx.request.known.rings_roles:
            return form
    except CommandError:
        pass
    return form.map_fields(
        lambda field: (
            replace(field, choices=tuple(each for each in field.choices if each.value != MENTION))
            if field.input is FieldType.TICKS
            else field
        )
    )


def roles(tx: UnitOfWork, poll: PollBase, address: str) -> tuple[str, ...]:
    """Whom its card notifies in a channel."""
    if not poll.mentions:
        return ()
    where = ChannelRef.parse(address)
    space = str(ChannelRef(where.platform, where.space, ""))
    return tuple(
        mark.mark
        for mark in role_mappings.list_for_group(tx, poll.group_id)
        if mark.votes and mark.space == space
    )
