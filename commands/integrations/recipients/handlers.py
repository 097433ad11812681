"""Listing outside recipients and resuming them. `storage.integrations.recipients` decides which are paused."""

from bot.blocks import Block, ButtonRow, Heading, Paragraph
from bot.contracts.interactions import Reply
from bot.errors import NothingChanged
from bot.framework.router import CommandRouter
from bot.i18n import Text
from commands.common.context import Context
from commands.integrations.recipients.commands import ListRecipients, ResumeRecipient
from commands.integrations.recipients.notifications import (
    explain_why_recipient_is_paused,
    make_resume_and_remove_buttons,
)
from commands.integrations.recipients.selectors import format_recipient_label
from storage import audit, audit_queries
from storage.audit_kinds import RecipientAudit
from storage.integrations import recipients, webhooks
from storage.integrations.recipients import RecipientKind

router = CommandRouter()


@router.command()
def show_external_recipients(ctx: Context, command: ListRecipients) -> Reply:
    """Show each webhook and mailing list with its owner, or with why it is paused."""
    tx = ctx.tx
    group = ctx.group
    blocks: list[Block] = []
    for recipient in recipients.list_recipients(tx, group.id):
        if recipient.is_paused(group, ctx.now):
            blocks += (
                Paragraph(explain_why_recipient_is_paused(tx, group.id, recipient)),
                ButtonRow(make_resume_and_remove_buttons(group.id, recipient)),
            )
        else:
            assert recipient.owner_number is not None, "a recipient without an owner is paused"
            owner = audit_queries.get_participant_name(tx, group.id, recipient.owner_number)
            text = Text(
                "{recipient}: active, set up by {name}.",
                recipient=format_recipient_label(recipient),
                name=owner,
            )
            blocks.append(Paragraph(text))
    empty = Paragraph(Text("This group has no webhooks or mailing lists."))
    return Reply((Heading(ListRecipients.title), *(blocks or (empty,))))


@router.command()
def resume_paused_recipient(ctx: Context, command: ResumeRecipient) -> Reply:
    """Make the caller the owner of a paused recipient. A webhook then gets the events that it missed.

    Raises:
        NothingChanged: The recipient is not paused.
    """
    tx = ctx.tx
    recipient = command.recipient
    label = format_recipient_label(command.recipient)
    if not recipient.is_paused(ctx.group, ctx.now):
        raise NothingChanged(Text("{recipient}: not paused, so there is nothing to resume.", recipient=label))
    recipients.set_owner(tx, RecipientKind(recipient.kind), recipient.key, ctx.membership.participant_number)
    if webhook := webhooks.find_by_key(tx, recipient.key):
        webhooks.retry_messages(tx, webhook.outbox_address, ctx.now)
    audit.append_entry(
        tx,
        ctx.group.id,
        RecipientAudit.RESUMED,
        ctx.now,
        actor=ctx.membership.participant_number,
        facts={"kind": recipient.kind},
        personal={"recipient": (ctx.generate_key(), recipient.name)},
    )
    return Reply.from_text(
        Text(
            "{recipient}: delivery has resumed. You are now responsible for it.",
            recipient=label,
        )
    )
