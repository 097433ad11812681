"""Adding, removing and testing webhooks, and retrying their deliveries."""

from base64 import b64encode
from contextlib import suppress
from datetime import timedelta
from hashlib import sha256
from typing import Final
from urllib.parse import urlsplit

from bot.contracts.webhooks import SIGNING_SECRET_PREFIX, IpNetworks, is_allowed_destination
from bot.domain.audit_chain import format_timestamp
from bot.errors import CommandError, ErrorCode
from bot.framework.quotas import get_quota_day_start
from bot.i18n import Code, Text
from bot.parse.urls import is_http_url
from commands.common.audit_log import log_group_event
from commands.common.context import Context
from commands.integrations.webhooks import notifications, views
from storage.audit_kinds import WebhookAudit
from storage.db import short_ids
from storage.engine import outbox, vault
from storage.engine.scheduled_jobs import JobType
from storage.groups import groups
from storage.integrations import recipients, webhooks
from storage.integrations.webhooks import Webhook

# The kinds of jobs. They are stored in the database, so changing one needs a migration.
CHECK_DELIVERY_JOB: Final = JobType[str]("webhook check", None, format_subject=str)
DELIVERY_CHECK_DELAY: Final = timedelta(hours=1)
MAX_WEBHOOKS_PER_GROUP: Final = 5
"""The number of webhooks that one group can have."""
MAX_MANUAL_SENDS_PER_DAY: Final = 30


def add_webhook(ctx: Context, url: str) -> tuple[Webhook, str]:
    """Add a webhook, announce it in the group's channels, and return it with its signing secret.

    Raises:
        CommandError: The server has no public URL, the URL is invalid, not allowed or already used, or
            the group has too many webhooks.
    """
    tx = ctx.tx
    group = ctx.group
    web = ctx.web_links
    if web is None:
        raise CommandError(
            Text("Webhooks require this Convenor server to have a public URL. Contact its administrator.")
        )
    host = _parse_host(url, web.webhook_networks)
    others = webhooks.list_webhooks(tx, group.id)
    if len(others) >= MAX_WEBHOOKS_PER_GROUP:
        raise CommandError(Text("This group has reached the limit of {n} webhooks. Remove one first.", n=len(others)))
    if any(web.stored.read_secret(tx, other.key).partition(" ")[0] == url for other in others):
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
    web.stored.save_secret(tx, webhook.key, f"{url} {secret}")
    _log_change(ctx, WebhookAudit.ADDED, webhook)
    groups.broadcast_message(tx, group.id, notifications.WEBHOOK_ADDED_MESSAGE, webhook.key, ctx.now)
    return webhook, secret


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


def delete_webhook(ctx: Context, webhook: Webhook) -> None:
    """Delete a webhook with its secret and its undelivered events."""
    webhooks.delete_webhook(ctx.tx, webhook)
    vault.delete_in_all_namespaces(ctx.tx, webhook.key)
    _log_change(ctx, WebhookAudit.REMOVED, webhook)


def send_test_event(ctx: Context, webhook: Webhook) -> None:
    """Queue a test event for a webhook, replacing earlier tests that failed.

    Raises:
        CommandError: The webhook is paused, or the caller has reached the daily limit.
    """
    tx = ctx.tx
    _log_manual_send(ctx, webhook)
    webhooks.delete_dead_letters(tx, webhook.outbox_address, notifications.TEST_EVENT_MESSAGE)
    outbox.enqueue_message(
        tx, notifications.TEST_EVENT_MESSAGE, format_timestamp(ctx.now), webhook.outbox_address, ctx.now
    )
    # Suppress the delivery note, which is worded for channels. The list shows the outcome.
    tx.queued_messages.pop()


def resend_undelivered_events(ctx: Context, webhook: Webhook) -> None:
    """Retry a webhook's undelivered events now.

    Raises:
        CommandError: Nothing is undelivered, the webhook is paused, or the caller has reached the daily limit.
    """
    if not webhooks.get_backlog(ctx.tx, webhook.outbox_address).undelivered_count:
        raise CommandError(Text("This webhook has no undelivered events."))
    _log_manual_send(ctx, webhook)
    webhooks.retry_messages(ctx.tx, webhook.outbox_address, ctx.now)
    schedule_delivery_check(ctx, webhook)


def schedule_delivery_check(ctx: Context, webhook: Webhook) -> None:
    """Schedule the job that notifies the coordinators if the webhook keeps failing."""
    CHECK_DELIVERY_JOB.schedule(ctx.tx, webhook.key, ctx.now + DELIVERY_CHECK_DELAY)


def _log_manual_send(ctx: Context, webhook: Webhook) -> None:
    """Log a manual delivery. The daily limit stops even coordinators from flooding a stranger's server.

    Raises:
        CommandError: The webhook is paused, or the caller has reached the limit.
    """
    tx = ctx.tx
    if recipients.is_paused(tx, ctx.group, webhook.key, ctx.now):
        raise CommandError(views.PAUSED_TEXT, buttons=(views.make_recipient_list_button(webhook),))
    since = get_quota_day_start(ctx)
    count = tx.count_recent_audit_entries(ctx.group.id, ctx.membership, (WebhookAudit.TESTED,), since, ctx.now)[0]
    if count >= MAX_MANUAL_SENDS_PER_DAY:
        raise CommandError(
            Text(
                "You have reached the daily limit of {n} webhook tests and retries. Try again tomorrow.",
                n=MAX_MANUAL_SENDS_PER_DAY,
            )
        )
    _log_change(ctx, WebhookAudit.TESTED, webhook)


def _log_change(ctx: Context, kind: WebhookAudit, webhook: Webhook) -> None:
    log_group_event(ctx, kind, {"host": webhook.host})
