"""A person's own account: inbox, help, undo, notifications and settings. Subfeatures: `privacy`, `security`.

To find out why a reminder or another notification was sent, held or dropped, read:

- `handlers/planner.py`, which decides when each notification is sent and records the reason;
- `bot/models/delivery_log.py`, which has the timing rules and the list of reasons;
- `handlers/delivery_log.py`, which shows people their latest log entries in `/settings`.

`jobs.py` runs the planner, and `notifications.py` renders the message that it queues.
"""

from __future__ import annotations

from bot.framework import hooks
from bot.framework.events import ButtonPressed, GroupZoneChanged, MembersChanged
from bot.framework.feature import Feature, Handler, Job, Lookup, MessageType
from bot.framework.member_events import MemberDeactivated, ProfileSeen
from bot.framework.summaries import SummarySection
from bot.i18n import Text
from commands.general.account import commands, jobs, lookup, notifications, summaries
from commands.general.account.handlers import help_pages, inbox, settings, undo
from storage.account import change_notices, delivery_log
from storage.account.notifications import DAILY, REFUSED, REFUSES
from storage.session import UnitOfWork

feature = Feature[UnitOfWork](
    name="me",
    description=Text("what waits for you, and your settings"),
    commands=(
        Handler(commands.Me, inbox.me),
        Handler(commands.Help, help_pages.show_help),
        Handler(commands.Undo, undo.undo),
        Handler(commands.Settings, settings.settings, customize_form=settings.window),
    ),
    jobs=(
        Job(delivery_log.PLAN, commands.MAILBOX, jobs.run_planner),
        Job(delivery_log.PLAN_URGENTLY, commands.MAILBOX, jobs.run_planner_urgently),
        Job(delivery_log.WAKE_BATCH, None, jobs.wake_batch),
        Job(REFUSED, commands.MAILBOX, jobs.mark_refused),
        Job(commands.CHECK_NAMED_JOB, commands.CHANNELS, jobs.check_named),
    ),
    entities=(
        Lookup(
            commands.MAILBOX,
            lookup.get_mailbox,
            lookup.suggest_nothing,
            lambda owner: str(owner.person_id),
        ),
        Lookup(commands.CHANNELS, lookup.get_group, lookup.suggest_nothing, lambda group: str(group.id)),
    ),
    messages=(MessageType(DAILY, notifications.render_message),),
    listeners={
        ButtonPressed: notifications.on_button_pressed,
        GroupZoneChanged: notifications.on_group_zone_changed,
        MembersChanged: notifications.on_members_changed,
        MemberDeactivated: notifications.on_member_gone,
        ProfileSeen: settings.profile_seen,
    },
    hooks=(
        hooks.inbox(
            notifications.unreached, notifications.changes, precheck=(REFUSES, change_notices.WAITING)
        ),
        hooks.summary_items({SummarySection.UNREACHED: summaries.list_named}),
    ),
)
