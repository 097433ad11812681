"""Slack's error codes, and what they mean for us."""

from __future__ import annotations

from aiohttp import ClientConnectorError, ClientError
from slack_sdk.errors import SlackApiError, SlackClientError

from bot.errors import DeliveryFailure, DeliveryOutcome, GatewayError

API_ERRORS = (SlackClientError, ClientError, TimeoutError)
"""What a failed call of the Web API raises."""
SHUT_OUT = frozenset(("not_in_channel", "channel_not_found"))
"""Somebody has to invite us first. Slack does not even find private channels that we are not in."""
GONE = frozenset(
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
    )
)
"""Trying again does not help."""
DENIED = frozenset(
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
"""Something is wrong with our token. An operator can mend it."""
UNSURE = frozenset(("internal_error", "fatal_error", "service_unavailable", "request_timeout"))
"""Slack may have done it, or some of it."""
TOO_LATE = frozenset(("expired_trigger_id", "trigger_expired", "exchanged_trigger_id", "trigger_exchanged"))
"""A window opens only once, within three seconds of a press."""
CAUSED_BY_PEOPLE = TOO_LATE | frozenset(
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
"""Why an answer is refused on ordinary days. All other codes are faults of ours, or of the installation."""
_HINDRANCES = {
    "is_archived": DeliveryFailure.ARCHIVED,
    "restricted_action": DeliveryFailure.LOCKED,
    "restricted_action_read_only_channel": DeliveryFailure.LOCKED,
    "restricted_action_thread_only_channel": DeliveryFailure.LOCKED,
    "msg_too_long": DeliveryFailure.UNFIT,
    "msg_blocks_too_long": DeliveryFailure.UNFIT,
    "invalid_blocks_format": DeliveryFailure.UNFIT,
    "no_text": DeliveryFailure.UNFIT,
    "message_not_found": DeliveryFailure.DELETED,
    "cannot_dm_bot": DeliveryFailure.CLOSED,
    "messages_tab_disabled": DeliveryFailure.CLOSED,
    "user_disabled": DeliveryFailure.CLOSED,
}
_LIMITED = frozenset(("ratelimited", "rate_limited"))
"""Slack spells it both ways."""
UNFIT = "invalid_blocks"
RETRY_AFTER = 30.0
"""Seconds to wait if Slack gives no number."""


class Unfit(GatewayError):
    """Slack does not take one of the blocks there."""


def get_error_code(fault: BaseException) -> str:
    """The error code in Slack's answer. Empty if there is none."""
    data = getattr(getattr(fault, "response", None), "data", None)
    return str(data.get("error") or "") if isinstance(data, dict) else ""


def retry_after(fault: BaseException) -> float | None:
    """The seconds to wait, if it was a rate limit."""
    response = getattr(fault, "response", None)
    if get_error_code(fault) not in _LIMITED and getattr(response, "status_code", 0) != 429:
        return None
    headers = getattr(response, "headers", None) or {}
    seconds = {str(name).lower(): value for name, value in headers.items()}.get("retry-after", "")
    return float(seconds) if str(seconds).isdecimal() else RETRY_AFTER


def gateway_error(fault: BaseException) -> GatewayError:
    """What a failed call means for the message that it should have sent."""
    if not isinstance(fault, SlackApiError):
        fate = (
            DeliveryOutcome.NOT_SENT if isinstance(fault, ClientConnectorError) else DeliveryOutcome.UNKNOWN
        )
        return GatewayError(f"Slack could not be reached ({type(fault).__name__})", fate=fate, away=True)
    wait = retry_after(fault)
    if wait is not None:
        return GatewayError("Slack asks to wait", retry_after=wait)
    code = get_error_code(fault)
    if code in SHUT_OUT:
        message = "Convenor is not in this channel: somebody there types /invite @Convenor"
        return GatewayError(message, permanent=True, hindrance=DeliveryFailure.SHUT_OUT)
    if code in DENIED - GONE:
        return GatewayError(f"Slack does not accept our token here ({code}); see: convenor check", away=True)
    status = getattr(fault.response, "status_code", 0)
    if code in UNSURE or not code or status >= 500:
        return GatewayError(f"Slack had a fault ({code or status})", fate=DeliveryOutcome.UNKNOWN, away=True)
    if code == UNFIT:
        return Unfit(f"Slack refused it ({code})", permanent=True, hindrance=DeliveryFailure.UNFIT)
    hindrance = _HINDRANCES.get(code)
    return GatewayError(f"Slack refused it ({code})", permanent=code in GONE, hindrance=hindrance)
