"""Texts and buttons for webhooks."""

from functools import partial
from typing import Final

from bot.blocks import Button, ButtonRow, Paragraph, Quote
from bot.contracts.interactions import Reply
from bot.framework.calls import button_for
from bot.i18n import Code, LazyText, Plural, Text
from commands.integrations.recipients.commands import ListRecipients
from commands.integrations.webhooks.commands import ListWebhooks, RemoveWebhook, ResendEvents, SendTestEvent
from storage.integrations.webhooks import Webhook, WebhookBacklog

PAUSED_TEXT: Final = Text("This webhook is paused until a coordinator resumes it.")


def render_new_webhook(webhook: Webhook, secret: str) -> Reply:
    """Show a webhook's signing secret, which a repeated request does not get."""
    added = Paragraph(format_added_notice(webhook))
    warning = Paragraph(
        Text(
            "Your application needs this secret to verify that events come from Convenor. Copy it now, as"
            " it will not be shown again."
        )
    )
    secret_block = Quote(Text("{line}", line=Code(secret)), is_copyable=True)
    return Reply(
        (added, warning, secret_block, ButtonRow(make_webhook_buttons(webhook, SendTestEvent))),
        blocks_for_repeated_request=(added,),
    )


def format_added_notice(webhook: Webhook) -> Text:
    """Return the sentence that says where decisions are now sent."""
    return Text("Decisions will now be sent to {host}. Individual votes are never included.", host=Code(webhook.host))


def render_delivery_queued_reply(webhook: Webhook) -> Reply:
    """Render the reply that a delivery is queued, with a button to check whether it arrived."""
    list_button = button_for(Text("Check delivery"), ListWebhooks, webhook.group_id)
    return Reply.from_text(
        Text("Message queued. It is being sent to {channel}.", channel=Code(webhook.host)), list_button
    )


def make_recipient_list_button(webhook: Webhook) -> Button:
    """Make the button that lists the outside recipients, where a paused webhook can be resumed."""
    return button_for(Text("Details"), ListRecipients, webhook.group_id)


def format_webhook_name(webhook: Webhook) -> LazyText:
    """Return a webhook's number and host."""
    return Text("{number}. {label}", number=webhook.number, label=webhook.host)


def format_delivery_backlog(backlog: WebhookBacklog) -> LazyText:
    """Describe how many events are undelivered, and whether delivery is still being retried."""
    if not backlog.undelivered_count:
        return Text("This webhook has no undelivered events.")
    waiting = Plural(
        "{n} event has not been delivered.",
        "{n} events have not been delivered.",
        n=backlog.undelivered_count,
    )
    if backlog.failure:
        return Text("{notice} Convenor has stopped retrying: {reason}.", notice=waiting, reason=Code(backlog.failure))
    return Text("{notice} Convenor will keep retrying.", notice=waiting)


def make_webhook_buttons(
    webhook: Webhook, *commands: type[SendTestEvent | ResendEvents | RemoveWebhook]
) -> tuple[Button, ...]:
    """Make one button for each of the given commands, acting on this webhook."""
    return tuple(button_for(command.title, partial(command, webhook=webhook), webhook.group_id) for command in commands)
