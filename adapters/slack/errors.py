"""Classification of Slack's error codes."""

from aiohttp import ClientConnectorError, ClientError
from slack_sdk.errors import SlackApiError, SlackClientError

from adapters.common.errors import format_platform_explanation
from bot.delivery_failures import DeliveryFailure
from bot.errors import DeliveryOutcome, GatewayError

API_EXCEPTION_TYPES = (SlackClientError, ClientError, TimeoutError)
"""The exceptions that a failed Web API call can raise."""
NOT_IN_CHANNEL_ERROR_CODES = frozenset(("not_in_channel", "channel_not_found"))
"""Errors that mean the bot must be invited first. Slack reports private channels as not found."""
PERMANENT_ERROR_CODES = frozenset(
    (
        "is_archived",
        "message_not_found",
        "cant_update_message",
        "edit_window_closed",
        "user_not_found",
        "user_disabled",
        "cannot_dm_bot",
        "messages_tab_disabled",
        "restricted_action",
        "thread_not_found",
        "msg_too_long",
        "msg_blocks_too_long",
        "invalid_blocks",
        "invalid_blocks_format",
        "no_text",
        "invalid_arguments",
        "too_many_attachments",
        "restricted_action_read_only_channel",
        "restricted_action_thread_only_channel",
        "restricted_action_non_threadable_channel",
        "restricted_action_thread_locked",
        "cannot_reply_to_message",
        "missing_scope",
        "no_permission",
        "access_denied",
        "permission_denied",
    )
)
"""Errors for which retrying does not help."""
AUTH_ERROR_CODES = frozenset(
    (
        "invalid_auth",
        "not_authed",
        "account_inactive",
        "token_revoked",
        "token_expired",
        "org_login_required",
        "team_access_not_granted",
        "no_permission",
        "missing_scope",
        "not_allowed_token_type",
        "access_denied",
    )
)
"""Errors caused by the token, which an operator can fix."""
SERVER_ERROR_CODES = frozenset(("internal_error", "fatal_error", "service_unavailable", "request_timeout"))
"""Errors after which the call may still have taken effect, fully or in part."""
EXPIRED_TRIGGER_ERROR_CODES = frozenset(
    ("expired_trigger_id", "trigger_expired", "exchanged_trigger_id", "trigger_exchanged")
)
"""Errors for a trigger id that is used twice, or more than three seconds after the interaction."""
EXPECTED_ERROR_CODES = EXPIRED_TRIGGER_ERROR_CODES | frozenset(
    (
        "not_found",
        "hash_conflict",
        "not_in_channel",
        "channel_not_found",
        "user_not_in_channel",
        "is_archived",
        "ratelimited",
        "cannot_dm_bot",
        "messages_tab_disabled",
        "user_not_found",
        "user_disabled",
        "not_enabled",
    )
)
"""Errors that occur in normal use. Any other code indicates a bug or a broken installation."""
_DELIVERY_FAILURES = {
    "is_archived": DeliveryFailure.ARCHIVED,
    "restricted_action": DeliveryFailure.LOCKED,
    "restricted_action_read_only_channel": DeliveryFailure.LOCKED,
    "restricted_action_thread_only_channel": DeliveryFailure.LOCKED,
    "permission_denied": DeliveryFailure.LOCKED,
    "msg_too_long": DeliveryFailure.INVALID_MESSAGE,
    "msg_blocks_too_long": DeliveryFailure.INVALID_MESSAGE,
    "invalid_blocks_format": DeliveryFailure.INVALID_MESSAGE,
    "no_text": DeliveryFailure.INVALID_MESSAGE,
    "message_not_found": DeliveryFailure.DELETED,
    "cannot_dm_bot": DeliveryFailure.RECIPIENT_REFUSED,
    "messages_tab_disabled": DeliveryFailure.RECIPIENT_REFUSED,
    "user_disabled": DeliveryFailure.RECIPIENT_REFUSED,
}
_RATE_LIMIT_CODES = frozenset(("ratelimited", "rate_limited"))
"""Slack uses both spellings."""
INVALID_BLOCKS_ERROR_CODE = "invalid_blocks"
DEFAULT_RETRY_AFTER_SECONDS = 30.0
"""The delay after a rate limit response that has no Retry-After header."""


def get_error_code(error: BaseException) -> str:
    """Return the error code in the Slack response attached to an exception, or "" if there is none."""
    data = getattr(getattr(error, "response", None), "data", None)
    return str(data.get("error") or "") if isinstance(data, dict) else ""


def describe_error(error: BaseException) -> str:
    """Return Slack's error code with its explanation, such as the invalid field, but without users' text."""
    if not isinstance(error, SlackApiError):
        return type(error).__name__
    if not (code := get_error_code(error)):
        return f"HTTP {getattr(error.response, 'status_code', 'error')}"
    data = error.response.data
    details = data.get("errors") or (data.get("response_metadata") or {}).get("messages") or ()
    lines = [
        f"{item.get('pointer')}: {item.get('message')}" if isinstance(item, dict) else str(item) for item in details
    ]
    if data.get("needed"):
        lines.append(f"needs {data['needed']}")
    return format_platform_explanation([code, *lines])


def find_retry_after(error: BaseException) -> float | None:
    """Return the seconds to wait after a rate limit error, or None for any other error."""
    response = getattr(error, "response", None)
    if get_error_code(error) not in _RATE_LIMIT_CODES and getattr(response, "status_code", 0) != 429:
        return None
    headers = getattr(response, "headers", None) or {}
    seconds = {str(name).lower(): value for name, value in headers.items()}.get("retry-after", "")
    return float(seconds) if str(seconds).isdecimal() else DEFAULT_RETRY_AFTER_SECONDS


def to_gateway_error(error: BaseException) -> GatewayError:
    """Convert a failed API call to a `GatewayError` that tells the outbox whether and when to retry."""
    if not isinstance(error, SlackApiError):
        outcome = DeliveryOutcome.NOT_SENT if isinstance(error, ClientConnectorError) else DeliveryOutcome.UNKNOWN
        return GatewayError(f"Slack could not be reached ({type(error).__name__})", outcome=outcome, is_outage=True)
    delay = find_retry_after(error)
    if delay is not None:
        return GatewayError("rate limited by Slack", retry_after=delay)
    code = get_error_code(error)
    if code in NOT_IN_CHANNEL_ERROR_CODES:
        message = "Convenor is not in this channel: enter /invite @Convenor there"
        return GatewayError(message, permanent=True, failure=DeliveryFailure.NO_ACCESS)
    if code in AUTH_ERROR_CODES - PERMANENT_ERROR_CODES:
        return GatewayError(f"Slack does not accept our token here ({code}); see: convenor check", is_outage=True)
    status = getattr(error.response, "status_code", 0)
    if code in SERVER_ERROR_CODES or not code or status >= 500:
        return GatewayError(f"Slack server error ({code or status})", outcome=DeliveryOutcome.UNKNOWN, is_outage=True)
    if code == INVALID_BLOCKS_ERROR_CODE:
        return GatewayError(
            f"Slack refused it ({describe_error(error)})", permanent=True, failure=DeliveryFailure.INVALID_MESSAGE
        )
    failure = _DELIVERY_FAILURES.get(code)
    return GatewayError(
        f"Slack refused it ({describe_error(error)})", permanent=code in PERMANENT_ERROR_CODES, failure=failure
    )
