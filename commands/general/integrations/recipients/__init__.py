"""Recipients outside the group: listing them, and resuming those that are paused."""

from __future__ import annotations

from bot.framework import hooks
from bot.framework.events import MemberLeft, MembersRemoved
from bot.framework.feature import Feature, Handler, Lookup
from bot.framework.member_events import MemberDeactivated
from bot.i18n import Text
from commands.general.integrations.recipients import commands, handlers, lookup, notifications
from storage.integrations import recipients
from storage.session import UnitOfWork

feature = Feature[UnitOfWork](
    name="recipient",
    description=Text("webhooks, mailing lists and report receivers outside the group"),
    commands=(
        Handler(commands.List, handlers.list_recipients),
        Handler(commands.Resume, handlers.resume),
    ),
    entities=(Lookup(commands.KIND, lookup.find, lookup.suggest, lookup.make_id),),
    hooks=(hooks.inbox(notifications.list_inbox_items, precheck=recipients.OF_COORDINATORS),),
    listeners=dict.fromkeys(
        (MemberDeactivated, MemberLeft, MembersRemoved), notifications.notify_coordinators
    ),
    audit={handlers.RESUMED: Text("Sending to an outside recipient resumed")},
)
