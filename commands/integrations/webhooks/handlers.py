"""Adding, listing, testing and removing webhooks. Only the host of a webhook's URL is ever shown."""

from __future__ import annotations

from base64 import b64encode
from contextlib import suppress
from hashlib import sha256
from typing import Final, Literal, NamedTuple
from urllib.parse import urlsplit

from bot.blocks import Block, Button, ButtonRow, Heading, Paragraph, Quote
from bot.contracts.interactions import Reply
from bot.contracts.webhooks import SIGNING_SECRET_PREFIX, IpNetworks, is_allowed_destination
from bot.domain.audit_chain import format_timestamp
from bot.errors import CommandError, ErrorCode
from bot.framework.calls import button_for
from bot.framework.quotas import get_quota_day_start
from bot.framework.router import CommandRouter
from bot.framework.undo import render_undoable_change
from bot.i18n import Code, LazyText, Text, verbatim_text
from bot.parse.urls import is_http_url
from bot.rendering.phrases import with_label
from commands.common.context import Context
from commands.integrations.webhooks import notifications
from commands.integrations.webhooks.commands import (
    AddWebhook,
    ListWebhooks,
    RemoveWebhook,
    ResendEvents,
    SendTestEvent,
)
from commands.integrations.webhooks.notifications import WEBHOOK_ADDED_MESSAGE
from commands.integrations.webhooks.views import (
    format_added_notice,
    format_delivery_backlog,
    format_webhook_name,
    make_recipient_list_button,
    make_webhook_buttons,
    render_delivery_queued_reply,
)
from storage import audit
from storage.audit_kinds import WebhookAudit
from storage.db import short_ids
from storage.engine import outbox, vault
from storage.groups import groups
from storage.integrations import recipients, webhooks
from storage.integrations.webhooks import Webhook

router = CommandRouter()


MAX_WEBHOOKS_PER_GROUP: Final = 5
"""The number of webhooks that one group can have."""
MAX_MANUAL_SENDS_PER_DAY: Final = 30
_PAUSED: Final = Text("This webhook is paused until a coordinator resumes it.")


class WebhookStatus(NamedTuple):
    """The state of a webhook's deliveries, with its description and a coordinator's buttons."""

    state: Literal["active", "failing", "paused"]
    undelivered_count: int
    text: LazyText
    buttons: tuple[Button, ...]


@router.command()
def add_webhook(ctx: Context, command: AddWebhook) -> Reply:
    """Add a webhook, announce it in the group's channels, and show its signing secret once.

    Raises:
        CommandError: The server cannot store secrets, the URL is invalid, not allowed or already used, or
            the group has too many webhooks.
    """
    tx = ctx.tx
    group = ctx.group
    web = ctx.web_links
    if web is None or not web.can_store_secrets:
        text = Text(
            "Webhooks require this Convenor server to have a public URL and a secret key. Contact its administrator."
        )
        raise CommandError(text)
    host = _parse_host(command.url, web.webhook_networks)
    others = webhooks.list_webhooks(tx, group.id)
    if len(others) >= MAX_WEBHOOKS_PER_GROUP:
        raise CommandError(Text("This group has reached the limit of {n} webhooks. Remove one first.", n=len(others)))
    if any(web.read_secret(tx, other.key).partition(" ")[0] == command.url for other in others):
        raise CommandError(Text("A webhook with this URL already exists."))
    number = short_ids.allocate_number(tx, group.id, "webhook")
    webhook = Webhook(
        key=ctx.generate_key(),
        group_id=group.id,
        number=number,
        host=host,
        created_at=ctx.now,
        owner_number=ctx.membership.participant_number,
    )
    secret = (
        SIGNING_SECRET_PREFIX + b64encode(sha256((ctx.generate_key() + ctx.generate_key()).encode()).digest()).decode()
    )
    tx.add(webhook)
    web.save_secret(tx, webhook.key, f"{command.url} {secret}")
    audit.append_entry(
        tx, group.id, WebhookAudit.ADDED, ctx.now, actor=ctx.membership.participant_number, facts={"host": host}
    )
    for channel in groups.list_channel_addresses(tx, group.id):
        outbox.enqueue_message(tx, WEBHOOK_ADDED_MESSAGE, webhook.key, channel, ctx.now)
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


def _parse_host(url: str, allowed: IpNetworks) -> str:
    """Return the host of a webhook URL. Host names are resolved and checked later, on each delivery.

    Raises:
        CommandError: The URL is malformed, or its scheme or IP address is not allowed.
    """
    scheme = ""
    host = ""
    with suppress(ValueError):
        parts = urlsplit(url)
        if is_http_url(url) and parts.port != 0:
            scheme = parts.scheme
            host = (parts.hostname or "").encode("idna").decode()
    if not host or (scheme != "https" and not allowed):
        raise CommandError(Text("Enter a URL that starts with {secure}.", secure=Code("https://")), ErrorCode.MALFORMED)
    with suppress(ValueError):  # The host is a name, not an IP address.
        address = "127.0.0.1" if host.rstrip(".") == "localhost" else host
        if not is_allowed_destination(address, allowed, is_encrypted=scheme == "https"):
            text = Text(
                "Webhooks to this address are blocked. The administrator of this Convenor server can allow them."
            )
            raise CommandError(text, ErrorCode.NOT_ALLOWED)
    return host


@router.command()
def remove_webhook(ctx: Context, command: RemoveWebhook) -> Reply:
    """Delete a webhook with its secret and its undelivered events."""
    host = command.webhook.host
    webhooks.delete_webhook(ctx.tx, command.webhook)
    vault.delete_in_all_namespaces(ctx.tx, command.webhook.key)
    audit.append_entry(
        ctx.tx,
        ctx.group.id,
        WebhookAudit.REMOVED,
        ctx.now,
        actor=ctx.membership.participant_number,
        facts={"host": host},
    )
    return Reply(render_undoable_change(Text("Removed:"), verbatim_text(host)))


@router.command()
def send_test_event(ctx: Context, command: SendTestEvent) -> Reply:
    """Queue a test event for a webhook, replacing earlier tests that failed.

    Raises:
        CommandError: The webhook is paused, or the caller has reached the daily limit.
    """
    webhook = command.webhook
    tx = ctx.tx
    _log_manual_send(ctx, webhook)
    webhooks.delete_dead_letters(tx, webhook.outbox_address, notifications.TEST_EVENT_MESSAGE)
    outbox.enqueue_message(
        tx, notifications.TEST_EVENT_MESSAGE, format_timestamp(ctx.now), webhook.outbox_address, ctx.now
    )
    # Suppress the delivery note, which is worded for channels. The list shows the outcome.
    tx.queued_messages.pop()
    return render_delivery_queued_reply(webhook)


@router.command()
def resend_undelivered_events(ctx: Context, command: ResendEvents) -> Reply:
    """Retry a webhook's undelivered events now.

    Raises:
        CommandError: Nothing is undelivered, the webhook is paused, or the caller has reached the daily limit.
    """
    webhook = command.webhook
    if not webhooks.get_backlog(ctx.tx, webhook.outbox_address).undelivered_count:
        raise CommandError(Text("This webhook has no undelivered events."))
    _log_manual_send(ctx, webhook)
    webhooks.retry_messages(ctx.tx, webhook.outbox_address, ctx.now)
    notifications.schedule_delivery_check(ctx, webhook)
    return render_delivery_queued_reply(webhook)


def _log_manual_send(ctx: Context, webhook: Webhook) -> None:
    """Log a manual delivery. The daily limit stops even coordinators from flooding a stranger's server.

    Raises:
        CommandError: The webhook is paused, or the caller has reached the limit.
    """
    tx = ctx.tx
    membership = ctx.membership
    if recipients.is_paused(tx, ctx.group, webhook.key, ctx.now):
        raise CommandError(_PAUSED, buttons=(make_recipient_list_button(webhook),))
    if (
        tx.count_recent_audit_entries(
            ctx.group.id, membership, (WebhookAudit.TESTED,), get_quota_day_start(ctx), ctx.now
        )[0]
        >= MAX_MANUAL_SENDS_PER_DAY
    ):
        raise CommandError(
            Text(
                "You have reached the daily limit of {n} webhook tests and retries. Try again tomorrow.",
                n=MAX_MANUAL_SENDS_PER_DAY,
            )
        )
    audit.append_entry(
        tx,
        ctx.group.id,
        WebhookAudit.TESTED,
        ctx.now,
        actor=membership.participant_number,
        facts={"host": webhook.host},
    )


def get_webhook_status(ctx: Context, webhook: Webhook) -> WebhookStatus:
    """Return how a webhook's deliveries are going, and what a coordinator can do about it."""
    backlog = webhooks.get_backlog(ctx.tx, webhook.outbox_address)
    if recipients.is_paused(ctx.tx, ctx.group, webhook.key, ctx.now):
        buttons = make_recipient_list_button(webhook), *make_webhook_buttons(webhook, RemoveWebhook)
        return WebhookStatus("paused", backlog.undelivered_count, _PAUSED, buttons)
    return WebhookStatus(
        "failing" if backlog.is_failing else "active",
        backlog.undelivered_count,
        format_delivery_backlog(backlog),
        make_webhook_buttons(webhook, ResendEvents if backlog.undelivered_count else SendTestEvent, RemoveWebhook),
    )


@router.command()
def show_webhook_list(ctx: Context, command: ListWebhooks) -> Reply:
    """List the group's webhooks with their delivery status, and with buttons for coordinators."""
    blocks: list[Block] = [Heading(Text("Webhooks"))]
    group_webhooks = webhooks.list_webhooks(ctx.tx, ctx.group.id)
    for webhook in group_webhooks:
        status = get_webhook_status(ctx, webhook)
        blocks.append(Paragraph(with_label(Text("{label}:", label=format_webhook_name(webhook)), status.text)))
        if ctx.is_coordinator:
            blocks.append(ButtonRow(status.buttons))
    if not group_webhooks:
        blocks.append(Paragraph(Text("This group has no webhooks.")))
    if ctx.is_coordinator:
        blocks.append(ButtonRow((button_for(Text("Add webhook"), AddWebhook, ctx.group.id),)))
    return Reply(tuple(blocks))
