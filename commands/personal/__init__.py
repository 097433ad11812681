"""What concerns one person: the inbox, the daily message, help and settings."""

from __future__ import annotations

from bot.feature import ButtonPressed, Call, Feature, Handler, Lookup, Message, Overview
from bot.place_events import MemberGone, ProfileSeen
from bot.reports import Section
from bot.text import Text
from commands.personal import commands, daily, handlers, settings
from storage import news, notices
from storage.news import Notice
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
        Handler(commands.Tell, daily.tell),
        Handler(commands.TellPlanned, daily.tell_planned),
        Handler(commands.TellSeveral, daily.tell_several),
        Handler(commands.Refused, daily.refused),
        Handler(commands.CheckNamed, daily.check_named),
    ),
    records=(
        Lookup(commands.MAILBOX, daily.find_mailbox, _nothing, lambda box: str(box.person_id)),
        Lookup(commands.NOTICE, lambda call, typed, is_key: Notice.parse(typed), _nothing, str),
        Lookup(commands.CHANNELS, daily.find_channels, _nothing, lambda group: str(group.id)),
    ),
    messages=(Message(news.DAILY, daily.daily),),
    on={
        ButtonPressed: daily.button_pressed,
        MemberGone: daily.member_gone,
        ProfileSeen: settings.profile_seen,
    },
    overview=Overview(
        waits=(handlers.unreached, handlers.changes),
        sought=(news.REFUSES, notices.WAITING),
        lines={Section.UNREACHED: daily.named},
    ),
)
