"""Where a request comes from, also where a proxy passes it on."""

from __future__ import annotations

import logging
from dataclasses import dataclass
from ipaddress import IPv4Address, IPv4Network, IPv6Address, IPv6Network, ip_address, ip_network
from typing import TYPE_CHECKING, Final

from bot.frozen import frozen

if TYPE_CHECKING:
    from aiohttp import web
    from multidict import CIMultiDictProxy

log = logging.getLogger(__name__)

FORWARDED: Final = "X-Forwarded-For"
_BY_PROXIES: Final = (FORWARDED, "Forwarded", "X-Real-IP")
"""Headers that proxies add."""
SETTING: Final = "CONVENOR_TRUSTED_PROXY"
UNNAMED: Final = "proxy"
"""Where `/healthz` tells `convenor check` of a proxy that nobody named."""


@frozen
class Origin:
    """`address` is the IP address of the one who asks. Empty: a proxy that nobody named hides it."""

    address: str
    crowd: str
    """Those who share an address, as far as we can tell: they wait for each other, and nobody else for them. Slack has
    neighbours in its network, so only IPv6 counts by networks."""


@dataclass(slots=True)
class Origins:
    """`proxy` is its address or its network, if one stands before us. We believe nobody else."""

    proxy: IPv4Network | IPv6Network | None = None
    unnamed: str = ""
    """The address of a proxy that stands before us, though the settings do not say so."""

    def of(self, remote: str, headers: CIMultiDictProxy[str]) -> Origin:
        """`remote`: who is connected with us."""
        peer = _address(remote)
        if peer is None:
            return Origin("", "")
        # What stands last was added by the proxy that is connected with us. Anybody can write the rest.
        behind = _address(headers.getall(FORWARDED, [""])[-1].rpartition(",")[2])
        if self.proxy is not None and peer in self.proxy:
            # Without the header somebody on that machine asks. Some proxies write "unknown" into it.
            return _origin(behind or peer) if behind or not _passed_on(headers) else Origin("", _crowd(peer))
        # A stranger can write these headers, too, but does not sit in our own network.
        if not peer.is_global and _passed_on(headers):
            self._note(str(peer))
        if str(peer) != self.unnamed:
            return _origin(peer)
        return Origin("", _crowd(behind or peer))

    def is_direct(self, request: web.BaseRequest) -> bool:
        """Whether a program of the operator's asks, and no proxy passed it on."""
        peer = _address(request.remote or "")
        return peer is not None and not peer.is_global and not _passed_on(request.headers)

    def _note(self, proxy: str) -> None:
        if self.unnamed != proxy:
            self.unnamed = proxy
            log.warning(
                "A proxy at %s stands before this server. Set %s=%s.",
                proxy,
                SETTING,
                proxy,
                extra={"action": "unnamed_proxy"},
            )


def network(address: str) -> str:
    """Those who share a connection count as one."""
    if not address:
        return ""
    size = 24 if ip_address(address).version == 4 else 48
    return str(ip_network(f"{address}/{size}", strict=False))


def _passed_on(headers: CIMultiDictProxy[str]) -> bool:
    return any(name in headers for name in _BY_PROXIES)


def _origin(address: IPv4Address | IPv6Address) -> Origin:
    return Origin(str(address), _crowd(address))


def _crowd(address: IPv4Address | IPv6Address) -> str:
    return str(address) if address.version == 4 else network(str(address))


def _address(written: str) -> IPv4Address | IPv6Address | None:
    """As proxies write it: some add a port, and brackets. None for anything else."""
    written = written.strip().strip('"')
    if written.startswith("["):
        written = written[1:].partition("]")[0]
    elif written.count(":") == 1:
        written = written.partition(":")[0]
    try:
        found = ip_address(written.partition("%")[0])
    except ValueError:
        return None
    return (found.ipv4_mapped if isinstance(found, IPv6Address) else None) or found
