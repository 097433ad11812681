"""Reminders to @here or @channel. They alert a channel only for somebody who could do so without the bot."""

from __future__ import annotations

from bot.blocks import Footnote
from bot.contracts.interactions import ChannelAlert
from bot.i18n import Text
from commands.common.context import Context
from storage.groups import groups
from storage.reminders import Reminder


def authorize_alert(ctx: Context, reminder: Reminder) -> None:
    """Let a reminder alert the caller's channel if they may, and otherwise none.

    Call this whenever somebody chooses its text, time or audience, so that nobody borrows its author's permission.
    """
    address = ctx.request.channel.without_thread
    is_allowed = (
        reminder.alert is not None
        and ctx.request.platform_info.can_alert_channel
        and address in groups.list_channel_addresses(ctx.tx, reminder.group_id)
    )
    reminder.alert_address = address if is_allowed else None


def render_alert_note(reminder: Reminder) -> Footnote:
    """Say whom a reminder to @here or @channel will alert."""
    if reminder.alert_address is None:
        return Footnote(
            Text(
                "It will be posted, but will not alert anyone. An alert must be set in the group’s channel."
                " On Slack, you must be an administrator. On Discord, you and Convenor must be allowed to mention"
                " everyone."
            )
        )
    channel = reminder.alert_address
    if reminder.alert is ChannelAlert.HERE:
        return Footnote(Text("It will alert everyone who is online in {channel}.", channel=channel))
    return Footnote(Text("It will alert everyone in {channel}.", channel=channel))
