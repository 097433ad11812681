"""What concerns one person: the inbox, the daily message, help and settings."""

from __future__ import annotations

from bot.framework import hooks
from bot.framework.context import CommandContext
from bot.framework.events import ButtonPressed, GroupZoneChanged, MembersChanged
from bot.framework.feature import Feature, Handler, Job, Lookup, MessageType
from bot.framework.member_events import MemberDeactivated, ProfileSeen
from bot.framework.summaries import SummarySection
from bot.i18n import Text
from commands.general.account import commands, jobs, notifications
from commands.general.account.handlers import inbox_and_help, settings
from storage.account import change_notices, delivery_log
from storage.account import notifications as news
from storage.session import UnitOfWork


def _nothing(ctx: CommandContext[UnitOfWork], typed: str, suits: object) -> tuple[()]:
    """Only timers name such things."""
    return ()


feature = Feature[UnitOfWork](
    name="me",
    description=Text("what waits for you, and your settings"),
    commands=(
        Handler(commands.Me, inbox_and_help.me),
        Handler(commands.Help, inbox_and_help.show_help),
        Handler(commands.Undo, inbox_and_help.undo),
        Handler(commands.Settings, settings.settings, customize_form=settings.window),
    ),
    jobs=(
        Job(delivery_log.PLAN, commands.MAILBOX, jobs.run_planner),
        Job(delivery_log.PLAN_URGENTLY, commands.MAILBOX, jobs.run_planner_urgently),
        Job(delivery_log.WAKE_BATCH, None, jobs.wake_batch),
        Job(news.REFUSED, commands.MAILBOX, jobs.mark_refused),
        Job(commands.CHECK_NAMED_JOB, commands.CHANNELS, jobs.check_named),
    ),
    entities=(
        Lookup(commands.MAILBOX, notifications.get_mailbox, _nothing, lambda box: str(box.person_id)),
        Lookup(commands.CHANNELS, notifications.get_group, _nothing, lambda group: str(group.id)),
    ),
    messages=(MessageType(news.DAILY, notifications.render_message),),
    listeners={
        ButtonPressed: notifications.on_button_pressed,
        GroupZoneChanged: notifications.on_group_zone_changed,
        MembersChanged: notifications.on_members_changed,
        MemberDeactivated: notifications.on_member_gone,
        ProfileSeen: settings.profile_seen,
    },
    hooks=(
        hooks.inbox(
            inbox_and_help.unreached, inbox_and_help.changes, precheck=(news.REFUSES, change_notices.WAITING)
        ),
        hooks.summary_items({SummarySection.UNREACHED: notifications.list_named}),
    ),
)
