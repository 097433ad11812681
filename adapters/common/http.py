"""Helpers for the routes of all adapters."""

from __future__ import annotations

from starlette.requests import Request


async def read_body(request: Request) -> None:
    """Read the request's body for `get_body`. Use this as a dependency."""
    request.state.body = await request.body()


def get_body(request: Request) -> bytes:
    """Return the body that `read_body` has read."""
    body: bytes = request.state.body
    return body


def get_path(request: Request) -> str:
    """Return the decoded path. `request.url.path` would be cut at an encoded "?" or "#"."""
    return str(request.scope["path"])


def get_query(request: Request) -> dict[str, str]:
    """Return the query parameters. The first value of a name counts."""
    return {name: request.query_params.getlist(name)[0] for name in request.query_params}


def get_client_ip(request: Request) -> str:
    """Return the client's IP address, also behind the trusted proxy, or "" if it is unknown."""
    return request.client.host if request.client else ""


def release_queue_slot(request: Request) -> None:
    """Let the next request from the same client start before this one is answered.

    A client's requests are otherwise handled one at a time. Call this only once the sender is authenticated,
    because the request no longer counts towards the client's share of the time.
    """
    request.state.queue_slot.release()
