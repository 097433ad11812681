"""What concerns one person: the inbox, the daily message, help and settings."""

from __future__ import annotations

from bot.framework.feature import (
    ButtonPressed,
    CommandContext,
    Feature,
    FeatureSummaries,
    GroupZoneChanged,
    Handler,
    Lookup,
    MembersChanged,
    MessageType,
)
from bot.framework.member_events import MemberDeactivated, ProfileSeen
from bot.framework.summaries import SummarySection
from bot.i18n import Text
from commands.general.account import commands, notifications
from commands.general.account.handlers import inbox_and_help, settings
from storage.account import change_notices
from storage.account import notifications as news
from storage.account.delivery_log import WakeBatch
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
        Handler(commands.Plan, notifications.plan),
        Handler(commands.PlanUrgently, notifications.plan),
        Handler(commands.WakeMany, notifications.wake_many),
        Handler(commands.Refused, notifications.mark_refused),
        Handler(commands.CheckNamed, notifications.check_named),
    ),
    entities=(
        Lookup(commands.MAILBOX, notifications.get_mailbox, _nothing, lambda box: str(box.person_id)),
        Lookup(commands.BATCH, lambda ctx, typed, is_key: WakeBatch.parse(typed), _nothing, str),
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
    overview=FeatureSummaries(
        waits=(inbox_and_help.unreached, inbox_and_help.changes),
        sought=(news.REFUSES, change_notices.WAITING),
        lines={SummarySection.UNREACHED: notifications.list_named},
    ),
)
