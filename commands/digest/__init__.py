"""The pinned card for chats, *This week* for e-mail, and the digest for coordinators."""

from __future__ import annotations

from bot.feature import Feature, GroupBegan, GroupZoneChanged, Handler, Lookup, Message, Overview
from bot.text import Text
from commands.digest import commands, handlers, letter, page
from storage import outbox
from storage.groups import page as group_page
from storage.session import Session

feature = Feature[Session](
    name="digest",
    about=Text("the week of the group, and the digest for coordinators"),
    commands=(
        Handler(commands.Schedule, handlers.schedule),
        Handler(commands.Now, handlers.show),
        Handler(commands.Send, handlers.send),
    ),
    records=(Lookup("digest", handlers.find, lambda call, typed, suits: (), lambda digest: str(digest.key)),),
    messages=(
        Message(handlers.THIS_WEEK, handlers.render_issue, on_lists=True),
        Message(handlers.DIGEST, handlers.render_issue),
        Message(group_page.PAGE, page.card, begins=True, moves=True),
        Message(outbox.REMOVED, lambda context: None),
    ),
    on={GroupBegan: handlers.on_group_began, GroupZoneChanged: handlers.on_group_zone_changed},
    overview=Overview(news=letter.this_week),
    entries={"digest.scheduled": Text("Rhythm of the digest changed")},
)
