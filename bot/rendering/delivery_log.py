"""The wording of the delivery log, and of confirmations that say who will not be notified."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Final

from bot.blocks import Block, Footnote
from bot.i18n import Text
from bot.models.delivery_log import Reason
from bot.rendering.phrases import list_with_overflow

MAX_NAMES: Final = 5

REASONS: Final[Mapping[Reason, Text]] = {
    Reason.SCHEDULED: Text("at the scheduled time"),
    Reason.NEXT_MESSAGE: Text("with the next regular message"),
    Reason.BEFORE_DEADLINE: Text("the last message before the day of the deadline"),
    Reason.DEADLINE_NEAR: Text("no regular message left time to act"),
    Reason.URGENT: Text("somebody was waiting for it"),
    Reason.SHARED_MESSAGE: Text("early, to share a message"),
    Reason.AWAY: Text("marked as away"),
    Reason.DOWNTIME: Text("Convenor was not running at the planned time"),
    Reason.OUTAGE: Text("delayed by an outage or a long queue"),
    Reason.NOT_NEEDED: Text("no longer needed"),
    Reason.NOTHING_TO_REPORT: Text("there was nothing to report"),
    Reason.NOT_A_MEMBER: Text("the membership ended or the group closed"),
    Reason.NO_ADDRESS: Text("no accepted invitation, chat account or e-mail address"),
    Reason.NOT_OPTED_IN: Text("private messages have not been turned on yet"),
    Reason.OPTED_OUT: Text("private messages are turned off"),
    Reason.BLOCKED: Text("the account does not accept messages from Convenor"),
    Reason.BOUNCED: Text("the e-mail address bounced"),
    Reason.NO_SHARED_SERVER: Text("the account shares no server with Convenor"),
    Reason.REJECTED: Text("the platform rejected the message"),
}


def render_no_email(names: Sequence[str]) -> tuple[Block, ...]:
    """Render a footnote that names the members who will not be emailed, without individual reasons."""
    if not names:
        return ()
    text = Text(
        "No e-mail about this goes to {names}. They have not accepted their invitation, or cannot be reached.",
        names=list_with_overflow(names, MAX_NAMES),
    )
    return (Footnote(text),)
