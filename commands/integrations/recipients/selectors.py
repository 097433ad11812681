"""Finding, naming and suggesting outside recipients."""

from collections.abc import Sequence
from hashlib import sha256

from bot.contracts.form_fields import Suggestion
from bot.errors import not_found_error
from bot.framework.calls import button_for
from bot.framework.feature import SuggestionFilter
from bot.i18n import LazyText, Text
from commands.common.context import Context
from commands.integrations.recipients.commands import ListRecipients
from storage.integrations import recipients
from storage.integrations.recipients import ExternalRecipient, RecipientKind


def make_recipient_button_id(recipient: ExternalRecipient) -> str:
    """Return an id that fits on a button, however long the address is."""
    return sha256(f"{recipient.kind} {recipient.key}".encode()).hexdigest()[:16]


def format_recipient_label(recipient: ExternalRecipient) -> LazyText:
    """Return a label with the recipient's kind and name."""
    match RecipientKind(recipient.kind):
        case RecipientKind.WEBHOOK:
            return Text("Webhook to {name}", name=recipient.name)
        case RecipientKind.MAILING_LIST:
            return Text("Mailing list {name}", name=recipient.name)


def get_recipient(ctx: Context, text: str, *, is_key: bool) -> ExternalRecipient:
    """Return the recipient with this id or name, preferring a paused one among equal names.

    Raises:
        CommandError: No recipient matches, or several do.
    """
    named = [
        recipient
        for recipient in recipients.list_recipients(ctx.tx, ctx.group.id)
        if text.casefold() in (make_recipient_button_id(recipient), recipient.name.casefold())
    ]
    matches = [recipient for recipient in named if recipient.is_paused(ctx.group, ctx.now)] or named
    if len(matches) != 1:
        raise not_found_error(
            Text("Which external recipient do you mean? Choose one from the list."),
            button_for(ListRecipients.title, ListRecipients, ctx.group.id),
        )
    return matches[0]


def suggest_recipients(ctx: Context, text: str, is_eligible: SuggestionFilter) -> Sequence[Suggestion]:
    """Suggest the paused recipients whose name contains what was typed."""
    return [
        Suggestion(make_recipient_button_id(recipient), format_recipient_label(recipient))
        for recipient in recipients.list_paused(ctx.tx, ctx.group, ctx.now)
        if text.casefold() in recipient.name.casefold()
    ]
