"""The card of a poll can notify everybody who can vote by a role: once a day, and only by facilitators."""

from __future__ import annotations

from dataclasses import replace

from bot.addresses import ChannelRef
from bot.errors import Refusal, malformed
from bot.framework.feature import Call
from bot.i18n import Text
from bot.models.interactions import Form, Input
from bot.models.members import Role
from bot.models.notifications import DAY
from storage.members import role_mappings
from storage.polls import polls
from storage.polls.polls import PollBase
from storage.session import Session

MENTION = "mention"


def must_be_allowed(call: Call[Session]) -> None:
    """Raises Refusal."""
    if call.seat.acts_as.rank < Role.FACILITATOR.rank:
        raise malformed(MENTION, Text("Only facilitators can mention everyone."))
    if not role_mappings.voting(call.tx, call.group.id):
        raise malformed(MENTION, Text("Nobody votes by a role here. So there is nobody to mention."))
    if polls.mentioned(call.tx, call.group.id, call.at - DAY) is not None:
        raise malformed(MENTION, Text("You can mention everyone once a day. Post it without that."))


def offered(call: Call[Session], form: Form) -> Form:
    """The tick is left out where it is not possible, or nobody would hear it."""
    try:
        must_be_allowed(call)
        if call.request.known.rings_roles:
            return form
    except Refusal:
        pass
    return form.map_fields(
        lambda field: (
            replace(field, choices=tuple(each for each in field.choices if each.value != MENTION))
            if field.input is Input.TICKS
            else field
        )
    )


def roles(tx: Session, poll: PollBase, address: str) -> tuple[str, ...]:
    """Whom its card notifies in a channel."""
    if not poll.mentions:
        return ()
    where = ChannelRef.parse(address)
    space = str(ChannelRef(where.platform, where.space, ""))
    return tuple(
        mark.mark for mark in role_mappings.of_group(tx, poll.group_id) if mark.votes and mark.space == space
    )
