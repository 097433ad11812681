"""Operator alerts, which are sent to a Slack-compatible incoming webhook."""

from aiohttp import ClientError, ClientSession, ClientTimeout

from adapters.common.proxy import find_proxy

_TIMEOUT_SECONDS = 20.0


async def send_alert(url: str, text: str) -> None:
    """Post an alert to a webhook URL.

    Raises:
        OSError: The request failed or was rejected.
    """
    try:
        async with (
            ClientSession(timeout=ClientTimeout(total=_TIMEOUT_SECONDS)) as session,
            session.post(url, json={"text": text}, proxy=find_proxy(url)) as response,
        ):
            response.raise_for_status()
    except (ClientError, TimeoutError) as error:
        # The URL is a secret, and aiohttp's error message contains it.
        raise OSError(f"CONVENOR_ALERT_URL does not take it ({type(error).__name__})") from None
