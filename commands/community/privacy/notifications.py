"""Warnings that personal data will be erased at the end of the retention period."""

from collections.abc import Iterable
from itertools import groupby
from typing import Final

from bot.blocks import ButtonRow, ButtonStyle, Paragraph
from bot.contracts.interactions import MessageContent
from bot.framework.calls import button_for
from bot.framework.context import MessageContext
from bot.framework.inbox import ONLY_VERSION, InboxItem
from bot.i18n import LazyText, Plural, Text
from bot.ids import PersonId
from bot.rendering.phrases import join_lines, join_with_overflow_count
from commands.common.context import Context
from commands.common.delivery import policies
from commands.community.privacy import domain
from commands.community.privacy.commands import PostponeAutomaticErasure, ShowPrivacySummary
from storage.account import notifications
from storage.members import people
from storage.services import retention
from storage.session import UnitOfWork

ERASURE_WARNING_MESSAGE: Final = "privacy warning"
"""The warning to a person. Its subject is their id."""
MAX_NAMES_IN_NOTICE: Final = 20
ERASURE_NOTICE_DAYS: Final = 30
"""Days from the warning to the erasure. An undelivered warning is sent again after the same time."""
_KEEP_BUTTON: Final = button_for(Text("Keep my data"), PostponeAutomaticErasure, style=ButtonStyle.PRIMARY)


def list_ids_without_account(tx: UnitOfWork, person_ids: Iterable[PersonId]) -> list[PersonId]:
    """List those of some people who have no account to which a warning could be sent."""
    return [settings.person_id for settings in notifications.list_settings(tx, person_ids) if settings.account is None]


def list_unwarned_erasure_notices(ctx: Context) -> Iterable[InboxItem]:
    """Yield a coordinator's notices of people who will be erased and cannot be warned: one for each group and day."""
    members = retention.list_warned_former_members(ctx.tx, ctx.person_id)
    unwarned_ids = set(list_ids_without_account(ctx.tx, {member.person_id for member in members}))
    unwarned = (member for member in members if member.person_id in unwarned_ids)
    for (group_id, started_at), batch in groupby(unwarned, lambda member: (member.group_id, member.started_at)):
        listed = list(batch)
        text = Text(
            "These former members of {group} have not belonged to any group for a long time and cannot be contacted:",
            group=people.get_group(ctx.tx, group_id).name,
        )
        names = join_with_overflow_count(sorted(member.name for member in listed), MAX_NAMES_IN_NOTICE)
        consequence = Plural(
            "In {n} day, their names will be erased and replaced with numbers in the audit log.",
            "In {n} days, their names will be erased and replaced with numbers in the audit log.",
            n=max(ERASURE_NOTICE_DAYS - listed[0].elapsed_days, 1),
        )
        key = f"erasure {group_id} {started_at.isoformat()}"
        yield InboxItem(
            Text("Former members’ names will be erased"),
            news=join_lines(text, Text("{options}.", options=names), consequence),
            key=key,
            group_id=group_id,
            version=key,
            policy=policies.NOTICE,
        )


def _format_warning(days: int) -> LazyText:
    return Plural(
        "You have not belonged to any group for a long time. Your name and linked accounts will be erased in {n} day.",
        "You have not belonged to any group for a long time. Your name and linked accounts will be erased in {n} days.",
        n=days,
    )


def render_erasure_warning(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render the warning that a person's data will be erased, or return None if it is obsolete or undeliverable."""
    person_id = PersonId(int(context.subject))
    countdown = retention.find_countdown(context.tx, person_id)
    settings = notifications.find_settings(context.tx, person_id)
    if countdown is None or countdown.is_keep_requested or settings is None:
        return None
    account = context.address.recipient_account
    web = context.registry.web
    if account.is_email_account and not (
        web and web.can_send_email and web.stored.read_email_address(context.tx, account)
    ):
        return None  # No email would be sent, yet the warning would count as delivered.
    what_stays = Paragraph(Text("Your votes, polls and action items will remain, with a number replacing your name."))
    blocks = (
        Paragraph(_format_warning(ERASURE_NOTICE_DAYS)),
        what_stays,
        ButtonRow((_KEEP_BUTTON,)),
    )
    return MessageContent(
        blocks,
        settings.locale,
        notification_text=Text("Your data will be erased"),
        on_posted_job=domain.ERASURE_WARNING_DELIVERED_JOB.kind,
    )


def list_erasure_warnings(ctx: Context) -> Iterable[InboxItem]:
    """Yield an inbox item if the caller's data is about to be erased."""
    countdown = retention.find_countdown(ctx.tx, ctx.person_id)
    retention_period = ctx.registry.retention_period
    if (
        countdown is not None
        and not countdown.is_keep_requested
        and retention_period
        and retention.is_person_inactive_since(ctx.tx, countdown.person_id, ctx.now - retention_period)
    ):
        yield InboxItem(
            Text("Your data will be erased"),
            (_KEEP_BUTTON,),
            news=_format_warning(max(ERASURE_NOTICE_DAYS - countdown.elapsed_days, 1)),
            key="privacy keep",
            group_id=None,
            version=ONLY_VERSION,
            policy=policies.INBOX_ONLY,  # The warning has a message of its own, whose delivery starts the countdown.
            open_button=button_for(Text("Details"), ShowPrivacySummary),
        )
