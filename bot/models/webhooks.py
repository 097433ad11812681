"""What the feature that plans webhooks and the gateway that sends them both know."""

from __future__ import annotations

from dataclasses import field
from datetime import datetime
from ipaddress import IPv4Network, IPv6Address, IPv6Network, ip_address
from typing import Final

from bot.frozen import frozen

SECRET_PREFIX: Final = "whsec_"  # noqa: S105 - Standard Webhooks begins each secret so
Networks = tuple[IPv4Network | IPv6Network, ...]
_GLOBAL_IPV6: Final = IPv6Network("2000::/3")
"""What is outside of it, such as NAT64, may stand for any IPv4 address."""


@frozen
class WebhookRequest:
    """`since`: when it happened. None for a test, which is not tried again. The URL may hold a secret, too."""

    url: str = field(repr=False)
    secret: str = field(repr=False)
    body: str
    since: datetime | None
    is_paused: bool = False
    """It becomes a dead letter, which is sent when a coordinator resumes the webhook."""


def may_reach(address: str, allowed: Networks, *, is_encrypted: bool) -> bool:
    """Whether a webhook may go to this IP address: to the networks that the operator has `allowed`, and with HTTPS to
    the public internet. Raises ValueError for what is no IP address."""
    ip = ip_address(address)
    if isinstance(ip, IPv6Address):
        ip = ip.ipv4_mapped or ip
    if any(ip in network for network in allowed):
        return True
    if isinstance(ip, IPv6Address) and (ip not in _GLOBAL_IPV6 or ip.sixtofour or ip.teredo):
        return False
    return is_encrypted and ip.is_global and not ip.is_multicast
