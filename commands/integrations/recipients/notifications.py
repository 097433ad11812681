"""Asking coordinators whether paused recipients should be resumed."""

from collections.abc import Iterator
from functools import partial

from bot.blocks import Button
from bot.framework.calls import button_for, unparsed
from bot.framework.inbox import InboxItem, make_version
from bot.i18n import LazyText, Text
from commands.common.context import Context
from commands.common.delivery import policies
from commands.community.groups.commands import ManageChannels
from commands.integrations.recipients import selectors
from commands.integrations.recipients.commands import ListRecipients, ResumeRecipient
from commands.integrations.webhooks.commands import RemoveWebhook
from storage import audit_queries
from storage.groups import groups
from storage.integrations import recipients
from storage.integrations.recipients import ExternalRecipient, RecipientKind
from storage.members import memberships, people
from storage.session import UnitOfWork


def explain_why_recipient_is_paused(tx: UnitOfWork, group_id: int, recipient: ExternalRecipient) -> LazyText:
    """Return why a recipient is paused: a backup was restored, or its owner has left the group."""
    label = selectors.format_recipient_label(recipient)
    if recipient.owner_number is None:
        return Text(
            "{recipient}: paused as a precaution because Convenor was restored from a backup. Resume delivery?",
            recipient=label,
        )
    name = audit_queries.get_participant_name(tx, group_id, recipient.owner_number)
    if (owner := memberships.find_by_number(tx, group_id, recipient.owner_number)) and owner.is_active:
        return Text(
            "{recipient}: paused while {name}, who set it up, was out of the group. Resume delivery?",
            recipient=label,
            name=name,
        )
    return Text(
        "{recipient}: paused because {name}, who set it up, has left the group. Resume delivery?",
        recipient=label,
        name=name,
    )


def make_resume_and_remove_buttons(group_id: int, recipient: ExternalRecipient) -> tuple[Button, ...]:
    """Return Resume, and a button that leads to the command which removes such a recipient."""
    resume = button_for(
        ResumeRecipient.title,
        partial(ResumeRecipient, recipient=unparsed(selectors.make_recipient_button_id(recipient))),
        group_id,
    )
    match RecipientKind(recipient.kind):
        case RecipientKind.WEBHOOK:
            return resume, button_for(
                Text("Remove webhook"), partial(RemoveWebhook, webhook=unparsed(recipient.key)), group_id
            )
        case RecipientKind.MAILING_LIST:
            return resume, button_for(Text("Channels"), ManageChannels, group_id)


def list_inbox_items(ctx: Context) -> Iterator[InboxItem]:
    """Yield an item for each paused recipient in the groups that the caller coordinates."""
    tx = ctx.tx
    for membership in groups.list_joined_groups(tx, ctx.person_id):
        if not membership.is_coordinator:
            continue
        group = people.get_group(tx, membership.group_id)
        for recipient in recipients.list_paused(tx, group, ctx.now):
            details = button_for(Text("Details"), ListRecipients, group.id)
            yield InboxItem(
                Text("Delivery is paused"),
                make_resume_and_remove_buttons(group.id, recipient),
                news=explain_why_recipient_is_paused(tx, group.id, recipient),
                key=selectors.make_recipient_button_id(recipient),
                group_id=group.id,
                version=make_version(group.id, recipient.owner_number),
                policy=policies.URGENT_PROBLEM,
                open_button=details,
            )
