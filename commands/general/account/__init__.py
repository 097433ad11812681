"""What concerns one person: the inbox, the daily message, help and settings."""

from __future__ import annotations

from bot.framework.feature import (
    ButtonPressed,
    Call,
    Feature,
    GroupZoneChanged,
    Handler,
    Lookup,
    MembersChanged,
    Message,
    Overview,
)
from bot.framework.member_events import MemberGone, ProfileSeen
from bot.framework.summaries import Section
from bot.i18n import Text
from commands.general.account import commands, notifications
from commands.general.account.handlers import inbox_and_help, settings
from storage.account import change_notices
from storage.account import notifications as news
from storage.account.delivery_log import WakeBatch
from storage.session import Session


def _nothing(call: Call[Session], typed: str, suits: object) -> tuple[()]:
    """Only timers name such things."""
    return ()


feature = Feature[Session](
    name="me",
    about=Text("what waits for you, and your settings"),
    commands=(
        Handler(commands.Me, inbox_and_help.me),
        Handler(commands.Help, inbox_and_help.show_help),
        Handler(commands.Undo, inbox_and_help.undo),
        Handler(commands.Settings, settings.settings, window=settings.window),
        Handler(commands.Plan, notifications.plan),
        Handler(commands.PlanUrgently, notifications.plan),
        Handler(commands.WakeMany, notifications.wake_many),
        Handler(commands.Refused, notifications.mark_refused),
        Handler(commands.CheckNamed, notifications.check_named),
    ),
    records=(
        Lookup(commands.MAILBOX, notifications.get_mailbox, _nothing, lambda box: str(box.person_id)),
        Lookup(commands.BATCH, lambda call, typed, is_key: WakeBatch.parse(typed), _nothing, str),
        Lookup(commands.CHANNELS, notifications.get_group, _nothing, lambda group: str(group.id)),
    ),
    messages=(Message(news.DAILY, notifications.render_message),),
    on={
        ButtonPressed: notifications.on_button_pressed,
        GroupZoneChanged: notifications.on_group_zone_changed,
        MembersChanged: notifications.on_members_changed,
        MemberGone: notifications.on_member_gone,
        ProfileSeen: settings.profile_seen,
    },
    overview=Overview(
        waits=(inbox_and_help.unreached, inbox_and_help.changes),
        sought=(news.REFUSES, change_notices.WAITING),
        lines={Section.UNREACHED: notifications.list_named},
    ),
)
