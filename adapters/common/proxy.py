"""The choice of a forward proxy for outgoing connections."""

from urllib.parse import urlsplit
from urllib.request import getproxies, proxy_bypass


def find_proxy(url: str) -> str | None:
    """Return the URL of the proxy through which to reach `url`, or None to connect directly.

    HTTPS_PROXY applies to encrypted connections, including WebSockets, and HTTP_PROXY to others. This machine
    and the hosts in NO_PROXY are reached directly.
    """
    parts = urlsplit(url)
    proxy = getproxies().get("https" if parts.scheme in ("https", "wss") else "http")
    host = parts.hostname or ""
    if not proxy or host in ("localhost", "127.0.0.1", "::1") or proxy_bypass(host):
        return None
    return proxy if "://" in proxy else f"http://{proxy}"
