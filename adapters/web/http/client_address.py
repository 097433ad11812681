"""Resolution of a request's client address, including behind a reverse proxy."""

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
SETTING: Final = "CONVENOR_TRUSTED_PROXY"
UNNAMED: Final = "proxy"
"""The key under which `/healthz` reports an unconfigured proxy to `convenor check`."""


@frozen
class Origin:
    """The origin of a request."""

    address: str
    """The client's IP address. Empty if a proxy hides it."""
    crowd: str
    """The key by which clients share a request queue, so that they delay only each other.

    It is the address for IPv4, because Slack shares its network with others, and the /48 network for IPv6.
    """


@dataclass(slots=True)
class Origins:
    """A resolver of client addresses, which believes forwarding headers only from the trusted proxy."""

    proxy: IPv4Network | IPv6Network | None = None
    """The address or network of the configured reverse proxy, if any."""
    unnamed: str = ""
    """The address of a proxy that has been detected but is not configured."""

    def of(self, remote: str, headers: CIMultiDictProxy[str]) -> Origin:
        """Return a request's client address, given the connected peer's address and the headers."""
        peer = _address(remote)
        if peer is None:
            return Origin("", "")
        # Only the last entry was added by the connected proxy. The others can be forged.
        forwarded = _address(headers.getall(FORWARDED, [""])[-1].rpartition(",")[2])
        if self.proxy is not None and peer in self.proxy:
            # A request without proxy headers comes from the proxy's own machine. Some proxies send "unknown".
            return (
                _origin(forwarded or peer)
                if forwarded or not _passed_on(headers)
                else Origin("", _crowd(peer))
            )
        # Anyone can send these headers, so only a peer on a private network counts as a proxy.
        if not peer.is_global and _passed_on(headers):
            self._note(str(peer))
        if str(peer) != self.unnamed:
            return _origin(peer)
        return Origin("", _crowd(forwarded or peer))

    def is_direct(self, request: web.BaseRequest) -> bool:
        """Return whether a request comes from a private address without passing through a proxy."""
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
    """Return the address's /24 (IPv4) or /48 (IPv6) network, or "" if the address is unknown."""
    if not address:
        return ""
    prefix_length = 24 if ip_address(address).version == 4 else 48
    return str(ip_network(f"{address}/{prefix_length}", strict=False))


def _passed_on(headers: CIMultiDictProxy[str]) -> bool:
    return any(name in headers for name in _BY_PROXIES)


def _origin(address: IPv4Address | IPv6Address) -> Origin:
    return Origin(str(address), _crowd(address))


def _crowd(address: IPv4Address | IPv6Address) -> str:
    return str(address) if address.version == 4 else network(str(address))


def _address(written: str) -> IPv4Address | IPv6Address | None:
    """Parse an IP address, to which a proxy may have added a port or brackets. Return None if invalid."""
    written = written.strip().strip('"')
    if written.startswith("["):
        written = written[1:].partition("]")[0]
    elif written.count(":") == 1:
        written = written.partition(":")[0]
    try:
        address = ip_address(written.partition("%")[0])
    except ValueError:
        return None
    return (address.ipv4_mapped if isinstance(address, IPv6Address) else None) or address
