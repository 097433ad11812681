"""Alerts for operators, by an incoming webhook as Slack has them."""

from __future__ import annotations

from aiohttp import ClientError, ClientSession, ClientTimeout

_PATIENCE = 20.0
"""Seconds for one alert."""


async def alert(url: str, text: str) -> None:
    """Raises OSError where nobody took it."""
    try:
        async with (
            ClientSession(timeout=ClientTimeout(total=_PATIENCE)) as session,
            session.post(url, json={"text": text}) as answered,
        ):
            answered.raise_for_status()
    except (ClientError, TimeoutError) as fault:
        # The address is a secret, and stands in what the library says.
        raise OSError(f"CONVENOR_ALERT_URL does not take it ({type(fault).__name__})") from None
