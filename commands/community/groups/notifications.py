"""Announcements in a group's channels, and inbox items about failed deliveries."""

from collections.abc import Iterable
from datetime import timedelta
from functools import partial
from typing import Final

from bot.addresses import ChannelRef
from bot.blocks import Button, Paragraph, Tone
from bot.contracts.interactions import MessageContent, UserLocale
from bot.contracts.platform_info import OptionalPermission
from bot.dates.series import Breaks, DayRange
from bot.domain.members import GroupProfile
from bot.framework.calls import button_for, unparsed
from bot.framework.context import MessageContext
from bot.framework.delivery_status import can_be_posted_again, explain_delivery_failure
from bot.framework.inbox import ONLY_VERSION, InboxItem, make_version
from bot.i18n import Bold, Code, Text, verbatim_text
from bot.rendering.phrases import join_lines
from commands.common.context import Context
from commands.common.delivery import policies
from commands.community.groups import selectors
from commands.community.groups.commands import ChannelChangeChoice, ManageChannels, ResendFailedMessages, ShowManageMenu
from commands.community.groups.views import configuration, overview
from storage import audit_queries
from storage.audit_queries import find_personal_value
from storage.groups import dead_letters, groups, mailing_lists
from storage.members import memberships, people
from storage.services import outages
from storage.session import UnitOfWork

CHANNEL_REMOVED_BY_ADMIN_MESSAGE_KIND = "channel released"
"""The notice that an administrator freed a channel. Its subject is "group id/audit entry number"."""

CONSENT_CODE_LIFETIME: Final = timedelta(days=7)
"""How long a mailing list has to confirm that it wants a group's emails."""
MAILING_LIST_CONSENT_MESSAGE: Final = "mailing list requested"
"""The email that asks a mailing list for consent. Its subject is the list's address."""

VISIBILITY_CHANGED_MESSAGE = "group public"
"""The notice that a group becomes public or private. Its subject is the group's key."""

GROUP_CLOSED_MESSAGE = "group closed"
"""The notice that a group was closed. Its subject is "group id/audit entry number"."""
GREETING_CARD: Final = "greeting"
"""The card that greets a channel. Its subject is the channel's address, so a channel gets only one."""
HOLIDAYS_CHANGED_MESSAGE: Final = "holidays changed"
"""The announcement of a change of holidays. Its subject is "group id/audit entry number"."""
HOLIDAY_REMINDER_MESSAGE: Final = "holiday reminder"
"""The reminder on the last working day before a holiday. Its subject is "group id/first day/last day"."""


def render_channel_removed_by_admin(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render the notice that an administrator removed this channel from its group."""
    group_id, _, entry_number = context.subject.partition("/")
    group = people.get_group(context.tx, int(group_id))
    name = audit_queries.find_personal_value(context.tx, group.id, int(entry_number), "name") or ""
    text = Text(
        "{group} no longer uses this channel. It was removed from the group by {name}, an administrator.",
        group=group.name,
        name=Bold(name),
    )
    return MessageContent((Paragraph(text),), group.locale)


def render_mailing_list_consent_request(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render the email that asks a mailing list whether a group may post there.

    Returns:
        None if the request no longer exists or the web adapter is not running.
    """
    request = mailing_lists.find_by_address(context.tx, context.subject)
    web = context.registry.web
    if request is None or web is None:
        return None
    group = people.get_group(context.tx, request.group_id)
    requester = memberships.find_by_number(context.tx, request.group_id, request.requester_number)
    # The subject is fixed. Untrusted text appears only in the body, in quotes.
    subject = Text("Request to post to this mailing list")
    purpose = Text(
        "The group “{group}” would like to send its polls, their results and a weekly digest to this address.",
        group=group.name,
    )
    requested_by = Text("This request was made by {name}.", name=requester.name if requester else "")
    web_instruction = Text(
        "A coordinator of the group can confirm the request here: {link}",
        link=f"{web.url}/ask/group.allow?code={request.confirmation_code}",
    )
    chat_instruction = Text(
        "Alternatively, a coordinator can enter this command in the group channel: {line}",
        line=Code(f"/group allow {request.confirmation_code}"),
    )
    expiry = Text(
        "If the request is not confirmed within {days} days, no further emails will be sent.",
        days=CONSENT_CODE_LIFETIME.days,
    )
    return MessageContent(
        (
            Paragraph(join_lines(purpose, requested_by)),
            Paragraph(web_instruction),
            Paragraph(chat_instruction),
            Paragraph(expiry),
        ),
        group.locale,
        notification_text=subject,
    )


def render_public_page_change_notice(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render the notice that the group will have a public page, or no longer has one."""
    group = groups.find_by_key(context.tx, context.subject)
    if group is None:
        return None
    since = group.public_from
    text = (
        Text("This group no longer has a public page.")
        if since is None
        else configuration.format_public_page_notice(since)
    )
    return MessageContent((Paragraph(text),), group.locale)


def render_modules_changed(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render the notice that modules were switched, unless none of them is installed."""
    group_id, entry_number = map(int, context.subject.split("/"))
    facts = audit_queries.get_facts(context.tx, group_id, entry_number)
    if context.registry.modules.keys().isdisjoint([*facts["on"], *facts["off"]]):
        return None
    text = configuration.format_module_changes(context.registry.modules, facts["on"], facts["off"])
    return MessageContent((Paragraph(text),), people.get_group(context.tx, group_id).locale)


def render_group_closed(context: MessageContext[UnitOfWork]) -> MessageContent:
    """Render the last message in the channels of a closed group, with the reason if one was given."""
    group_id, entry_number = map(int, context.subject.split("/"))
    group = people.get_group(context.tx, group_id)
    reason = find_personal_value(context.tx, group_id, entry_number, "reason")
    reason_blocks = (Paragraph(verbatim_text(reason)),) if reason else ()
    return MessageContent((Paragraph(overview.format_closed_notice(group)), *reason_blocks), group.locale)


def list_delivery_failure_inbox_items(ctx: Context) -> Iterable[InboxItem]:
    """Yield inbox items for delayed emails and failing channels, in the groups that the caller coordinates."""
    for group in groups.list_joined_groups(ctx.tx, ctx.person_id):
        if not group.is_coordinator:
            continue
        if since := outages.find_email_delay_start(ctx.tx, group.group_id):
            yield InboxItem(
                Text("Emails are delayed"),
                news=Text(
                    "The mail server is not accepting some emails to members. Convenor keeps trying."
                    " Please tell the server’s operator."
                ),
                tone=Tone.WARNING,
                key=f"delayed emails {group.group_id}",
                group_id=group.group_id,
                version=make_version(since.date().isoformat()),
                policy=policies.PROBLEM,
                open_button=button_for(Text("Manage group"), ShowManageMenu, group.group_id),
            )
        resend_button = button_for(Text("Resend messages"), ResendFailedMessages, group.group_id)
        for channel, is_dead_letter, failure in dead_letters.list_channel_failures(ctx.tx, group.group_id):
            can_resend = can_be_posted_again(failure, is_dead_letter=is_dead_letter)
            is_removable = (
                failure in dead_letters.CHANNEL_LOST_FAILURES
                and len(groups.list_channel_addresses(ctx.tx, group.group_id)) > 1
            )
            buttons = (
                *((_make_remove_button(group.group_id, channel),) if is_removable else ()),
                *((resend_button,) if can_resend else ()),
            )
            key = f"group resend {group.group_id}" if can_resend else "delivery failure"
            yield InboxItem(
                Text("Messages have not been delivered"),
                buttons,
                news=explain_delivery_failure(failure, channel, ctx.tx.capabilities, is_dead_letter=is_dead_letter),
                key="remove" if is_removable else key,
                group_id=group.group_id,
                version=make_version(str(channel), failure, is_dead_letter),
                policy=policies.PROBLEM,
                open_button=button_for(Text("Manage group"), ShowManageMenu, group.group_id),
            )


def list_missing_permission_inbox_items(ctx: Context) -> Iterable[InboxItem]:
    """Yield an inbox item for the permissions that the bot lacks in the coordinator's current group channel.

    The platform reports them with each request, so the item disappears as soon as they are granted.
    """
    info = ctx.request.platform_info
    group = ctx.group_or_none
    missing = [
        permission for permission in info.channel.missing_optional_permissions if not permission.is_used_on_request
    ]
    if info.channel.missing_post_permission:
        missing = [OptionalPermission(info.channel.missing_post_permission, Text("Convenor cannot post messages."))]
    if (
        missing
        and group is not None
        and ctx.is_coordinator
        and ctx.tx.is_group_channel(group.id, ctx.request.channel.without_thread)
    ):
        yield InboxItem(
            Text("Missing permissions"),
            news=configuration.format_missing_permissions(missing),
            key="missing permissions",
            group_id=None,
            version=ONLY_VERSION,
            policy=policies.INBOX_ONLY,
        )


def list_platform_outage_inbox_items(ctx: Context) -> Iterable[InboxItem]:
    """Yield an inbox item for each platform that is down and is used by a group that the caller coordinates."""
    for outage in outages.list_for_coordinator(ctx.tx, ctx.person_id):
        yield InboxItem(
            Text("{platform} is not responding", platform=outage.platform_display_name),
            news=Text("Messages to that platform will be delayed."),
            key=f"outage {outage.platform_display_name}",
            group_id=None,
            version=ONLY_VERSION,
            policy=policies.INBOX_ONLY_PROBLEM,
            is_optional=True,
        )


def _make_remove_button(group_id: int, channel: ChannelRef) -> Button:
    return button_for(
        Text("Remove this channel"),
        partial(
            ManageChannels,
            change=ChannelChangeChoice.REMOVE,
            channel=unparsed(selectors.make_channel_button_key(channel)),
        ),
        group_id,
    )


def render_greeting_card(context: MessageContext[UnitOfWork]) -> MessageContent:
    """Render the greeting, in the language of the channel's group if it has one."""
    group = groups.find_by_channel(context.tx, context.address)
    return MessageContent(
        overview.render_greeting(group, is_private=False).blocks, group.locale if group else UserLocale()
    )


def render_holidays_changed(context: MessageContext[UnitOfWork]) -> MessageContent:
    """Render a change of holidays, or its Undo, for the group's channels."""
    group_id, seq = map(int, context.subject.split("/"))
    group = people.get_group(context.tx, group_id)
    facts = audit_queries.get_facts(context.tx, group_id, seq)
    days = tuple(map(DayRange.deserialize, facts["days"]))
    is_undone = seq in audit_queries.get_undone_numbers(context.tx, group_id)
    return _render_holiday_message(group, days, is_added=(facts["value"] == "added") != is_undone)


def render_holiday_reminder(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render the reminder of a holiday, unless it has changed since."""
    group_id, _, period = context.subject.partition("/")
    group = people.get_group(context.tx, int(group_id))
    days = DayRange.deserialize(period)
    return _render_holiday_message(group, (days,), is_added=True) if days in group.holidays else None


def _render_holiday_message(group: GroupProfile, days: Breaks, *, is_added: bool) -> MessageContent:
    text = configuration.format_holiday_change(days, is_added=is_added)
    return MessageContent((Paragraph(text),), group.locale, notification_text=text)
