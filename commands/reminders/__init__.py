"""Personal and group reminders.

This small but complete feature is a good one to copy. A reminder passes through its modules in this
order: `commands` declares what members can type, `handlers` stores the reminder, `jobs` fires it when it is
due, and `notifications` builds the message from the blocks in `views`.
"""

from __future__ import annotations

from bot.framework import hooks
from bot.framework.events import MembersRemoved
from bot.framework.feature import Feature, Handler, Job, Lookup, MessageType
from bot.i18n import Text
from commands.reminders import commands, handlers, jobs, lookup, notifications, permissions
from storage import reminders
from storage.session import UnitOfWork

feature = Feature[UnitOfWork](
    name="reminder",
    description=Text("reminders: for you or the group"),
    commands=(
        Handler(
            commands.Add, handlers.add, {"instead": permissions.may_cancel}, customize_form=handlers.window
        ),
        Handler(commands.List, handlers.list_reminders),
        Handler(commands.Snooze, handlers.snooze, undo=handlers.restore),
        Handler(commands.Done, handlers.done),
        Handler(
            commands.Cancel, handlers.cancel, {"reminder": permissions.may_cancel}, undo=handlers.restore
        ),
    ),
    jobs=(Job(jobs.FIRE_JOB, "reminder", jobs.fire_reminder),),
    entities=(
        Lookup(
            "reminder",
            lookup.find,
            lookup.suggest,
            letter="N",
            which=Text("Which reminder do you mean?"),
        ),
    ),
    messages=(MessageType(notifications.MESSAGE, notifications.render_message),),
    listeners={MembersRemoved: handlers.members_removed},
    hooks=(hooks.inbox(notifications.list_needs, precheck=(reminders.own(),)),),
    audit={"reminder.added": Text("Reminder set"), "reminder.cancelled": Text("Reminder stopped")},
)
