"""The reader of a page, and the request that the engine gets for them."""

from typing import Final
from urllib.parse import urlencode

import fastapi

from adapters.common.http import get_path, get_query
from adapters.web.routing import (
    PageError,
    make_redirect,
    parse_accept_language,
    parse_timezone_cookie,
)
from adapters.web.views.toasts import Toast
from bot.addresses import WEB_PLATFORM, AccountRef, ChannelRef
from bot.contracts.auth import AuthLevel
from bot.contracts.interactions import Request, RequestSource, SystemActor
from bot.contracts.platform_info import PlatformInfo
from bot.domain.schemas import Viewer
from bot.frozen import frozen

CALENDAR_TOKEN_PARAM: Final = "for"  # noqa: S105
"""The query parameter that authenticates a member's calendar client or feed reader."""


@frozen
class PageSession:
    """The identified user who requests a page."""

    account: AccountRef
    form_token: str = ""
    auth_level: AuthLevel = AuthLevel.LINK
    calendar_token: str = ""
    """The token for the user's calendar subscription."""
    toast: Toast | None = None
    """The reply to the submission that led to this page."""


def make_page_request(http_request: fastapi.Request, session: PageSession | None) -> Request:
    """Return the request of a page's reader, or of the public, in the group that the address names."""
    group = http_request.path_params.get("group", "")
    actor = session.account if session else SystemActor.PUBLIC
    auth = session.auth_level if session else AuthLevel.LINK
    info = PlatformInfo(
        locale=parse_accept_language(http_request.headers),
        timezone=parse_timezone_cookie(http_request.headers),
        auth_level=auth,
    )
    channel = (
        ChannelRef.for_private_conversation(session.account)
        if session and not group
        else ChannelRef(WEB_PLATFORM, "", group)
    )
    return Request("", actor, channel, RequestSource.PAGE, platform_info=info)


def require_current_address(http_request: fastapi.Request, viewer: Viewer) -> None:
    """Redirect from a group's former address, or from its id, to the same page at its current address.

    Raises:
        PageError: With the redirect.
    """
    address = http_request.path_params.get("group")
    if address and viewer.group and viewer.group.address != address:
        path = get_path(http_request).replace(address, viewer.group.address, 1)
        query = urlencode(get_query(http_request))
        raise PageError(make_redirect(f"{path}?{query}" if query else path, 301, {"Cache-Control": "no-store"}))
