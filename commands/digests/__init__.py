"""The pinned card for chats, *This week* for e-mail, and the digest for coordinators."""

from __future__ import annotations

from bot.framework.feature import Feature, GroupBegan, GroupZoneChanged, Handler, Lookup, Message, Overview
from bot.i18n import Text
from commands.digests import commands, notifications
from commands.digests.handlers import pinned_card, schedule
from storage.digests import pinned_card as group_page
from storage.engine import outbox
from storage.session import Session

feature = Feature[Session](
    name="digest",
    about=Text("the week of the group, and the digest for coordinators"),
    commands=(
        Handler(commands.Schedule, schedule.schedule),
        Handler(commands.Now, schedule.show),
        Handler(commands.Send, schedule.send),
    ),
    records=(Lookup("digest", schedule.find, lambda call, typed, suits: (), lambda digest: str(digest.key)),),
    messages=(
        Message(schedule.THIS_WEEK, schedule.render_issue, on_lists=True),
        Message(schedule.DIGEST, schedule.render_issue),
        Message(group_page.PAGE, pinned_card.card, begins=True, moves=True),
        Message(outbox.REMOVED, lambda context: None),
    ),
    on={GroupBegan: schedule.on_group_began, GroupZoneChanged: schedule.on_group_zone_changed},
    overview=Overview(news=notifications.this_week),
    entries={"digest.scheduled": Text("Rhythm of the digest changed")},
)
