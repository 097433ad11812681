"""The values and rules that the webhooks feature and the webhook gateway share."""

from dataclasses import field
from datetime import datetime
from ipaddress import IPv4Network, IPv6Address, IPv6Network, ip_address
from typing import Final

from bot.frozen import frozen

SIGNING_SECRET_PREFIX: Final = "whsec_"  # noqa: S105 - Standard Webhooks begins each secret so
IpNetworks = tuple[IPv4Network | IPv6Network, ...]
_GLOBAL_IPV6: Final = IPv6Network("2000::/3")
"""Addresses outside this range, such as NAT64, may map to any IPv4 address."""


@frozen
class WebhookRequest:
    """One webhook delivery. The URL is hidden from `repr` because it may contain a secret too."""

    url: str = field(repr=False)
    secret: str = field(repr=False)
    body: str
    occurred_at: datetime | None
    """The time of the event. None for a test delivery, which is not retried."""
    is_paused: bool = False
    """Whether it becomes a dead letter, to be sent when a coordinator resumes the webhook."""


def is_allowed_destination(address: str, allowed: IpNetworks, *, is_encrypted: bool) -> bool:
    """Return whether a webhook may be sent to an IP address.

    Args:
        address: The resolved IP address.
        allowed: The networks that the operator has allowed, with or without HTTPS.
        is_encrypted: Whether the URL uses HTTPS, which any other public address requires.

    Raises:
        ValueError: `address` is not an IP address.
    """
    ip = ip_address(address)
    if isinstance(ip, IPv6Address):
        ip = ip.ipv4_mapped or ip
    if any(ip in network for network in allowed):
        return True
    if isinstance(ip, IPv6Address) and (ip not in _GLOBAL_IPV6 or ip.sixtofour or ip.teredo):
        return False
    return is_encrypted and ip.is_global and not ip.is_multicast
