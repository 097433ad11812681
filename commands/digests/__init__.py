"""Scheduled digests and the pinned card.

Members in chat see the pinned card, email members and mailing lists get the weekly digest, and coordinators
get a digest of their own. Other features supply the content through hooks.
"""

from __future__ import annotations

from bot.framework import hooks
from bot.framework.events import GroupCreated, GroupZoneChanged
from bot.framework.feature import Feature, Handler, Job, Lookup, MessageType
from bot.i18n import Text
from commands.digests import commands, handlers, jobs, lookup
from commands.digests.notifications import issues, pinned_card, weekly_email
from storage.digests.pinned_card import PAGE
from storage.engine import outbox
from storage.session import UnitOfWork

feature = Feature[UnitOfWork](
    name="digest",
    description=Text("the week of the group, and the digest for coordinators"),
    commands=(
        Handler(commands.Schedule, handlers.schedule),
        Handler(commands.Now, handlers.show),
    ),
    jobs=(Job(jobs.SEND_JOB, "digest", jobs.send_digest),),
    entities=(
        Lookup("digest", lookup.find, lambda ctx, text, is_suitable: (), lambda schedule: str(schedule.key)),
    ),
    messages=(
        MessageType(issues.THIS_WEEK, issues.render_issue, on_lists=True),
        MessageType(issues.DIGEST, issues.render_issue),
        MessageType(PAGE, pinned_card.card, begins=True, moves=True),
        MessageType(outbox.REMOVED, lambda context: None),
    ),
    listeners={GroupCreated: handlers.on_group_began, GroupZoneChanged: handlers.on_group_zone_changed},
    hooks=(hooks.email_updates(weekly_email.this_week),),
    audit={"digest.scheduled": Text("Rhythm of the digest changed")},
)
