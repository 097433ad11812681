"""What concerns one person: the inbox, the daily message, help and settings."""

from __future__ import annotations

from bot.feature import (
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
from bot.place_events import MemberGone, ProfileSeen
from bot.reports import Section
from bot.text import Text
from commands.personal import commands, daily, handlers, settings
from storage import news, notices
from storage.notifications import WakeBatch
from storage.session import Session


def _nothing(call: Call[Session], typed: str, suits: object) -> tuple[()]:
    """Only timers name such things."""
    return ()


feature = Feature[Session](
    name="me",
    about=Text("what waits for you, and your settings"),
    commands=(
        Handler(commands.Me, handlers.me),
        Handler(commands.Help, handlers.show_help),
        Handler(commands.Undo, handlers.undo),
        Handler(commands.Settings, settings.settings, window=settings.window),
        Handler(commands.Plan, daily.plan),
        Handler(commands.PlanUrgently, daily.plan),
        Handler(commands.WakeMany, daily.wake_many),
        Handler(commands.Refused, daily.mark_refused),
        Handler(commands.CheckNamed, daily.check_named),
    ),
    records=(
        Lookup(commands.MAILBOX, daily.get_mailbox, _nothing, lambda box: str(box.person_id)),
        Lookup(commands.BATCH, lambda call, typed, is_key: WakeBatch.parse(typed), _nothing, str),
        Lookup(commands.CHANNELS, daily.get_group, _nothing, lambda group: str(group.id)),
    ),
    messages=(Message(news.DAILY, daily.render_message),),
    on={
        ButtonPressed: daily.on_button_pressed,
        GroupZoneChanged: daily.on_group_zone_changed,
        MembersChanged: daily.on_members_changed,
        MemberGone: daily.on_member_gone,
        ProfileSeen: settings.profile_seen,
    },
    overview=Overview(
        waits=(handlers.unreached, handlers.changes),
        sought=(news.REFUSES, notices.WAITING),
        lines={Section.UNREACHED: daily.list_named},
    ),
)
