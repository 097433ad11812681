"""The pinned card for chats, *This week* for e-mail, and the digest for coordinators."""

from __future__ import annotations

from bot.framework import hooks
from bot.framework.events import GroupCreated, GroupZoneChanged
from bot.framework.feature import Feature, Handler, Job, Lookup, MessageType
from bot.i18n import Text
from commands.digests import commands, jobs, notifications
from commands.digests.handlers import pinned_card, schedule
from storage.digests import pinned_card as group_page
from storage.engine import outbox
from storage.session import UnitOfWork

feature = Feature[UnitOfWork](
    name="digest",
    description=Text("the week of the group, and the digest for coordinators"),
    commands=(
        Handler(commands.Schedule, schedule.schedule),
        Handler(commands.Now, schedule.show),
    ),
    jobs=(Job(commands.SEND_JOB, "digest", jobs.send_digest),),
    entities=(Lookup("digest", schedule.find, lambda ctx, typed, suits: (), lambda digest: str(digest.key)),),
    messages=(
        MessageType(schedule.THIS_WEEK, schedule.render_issue, on_lists=True),
        MessageType(schedule.DIGEST, schedule.render_issue),
        MessageType(group_page.PAGE, pinned_card.card, begins=True, moves=True),
        MessageType(outbox.REMOVED, lambda context: None),
    ),
    listeners={GroupCreated: schedule.on_group_began, GroupZoneChanged: schedule.on_group_zone_changed},
    hooks=(hooks.email_updates(notifications.this_week),),
    audit={"digest.scheduled": Text("Rhythm of the digest changed")},
)
