"""Conversion of browser requests to engine requests."""

from collections.abc import Mapping

import fastapi

from adapters.common.links.claims import PageClaims, SessionClaims
from adapters.web.routing import parse_accept_language, parse_timezone_cookie
from bot.addresses import WEB_PLATFORM, ChannelRef
from bot.contracts.auth import AuthLevel
from bot.contracts.interactions import Request, RequestSource
from bot.contracts.platform_info import DisplayInfo, PlatformInfo


def make_request(
    claims: PageClaims,
    http_request: fastapi.Request,
    path: str = "",
    arguments: Mapping[str, str] | None = None,
    source: RequestSource = RequestSource.CLICK,
    *,
    id: str = "",
    session: SessionClaims | None = None,
) -> Request:
    """Make an engine request for a page's user. It has the authentication level of `session`, or else of a link."""
    channel = (
        ChannelRef(WEB_PLATFORM, "", claims.group_slug)
        if claims.group_slug
        else ChannelRef.for_private_conversation(claims.account)
    )
    info = PlatformInfo(
        name=claims.visitor_name,
        email=claims.unconfirmed_email,
        locale=parse_accept_language(http_request.headers),
        timezone=parse_timezone_cookie(http_request.headers),
        can_create_group=claims.group_creation is not None,
        auth_level=session.auth_level if session else AuthLevel.LINK,
        display=DisplayInfo(can_refresh_forms=True),
    )
    return Request(id, claims.account, channel, source, path=path, arguments=arguments or {}, platform_info=info)


def make_page_claims(session: SessionClaims | None, group_slug: str = "") -> PageClaims:
    """Make the claims of a page for a signed-in user, or for an unknown visitor."""
    return PageClaims(session.user_key if session else "", group_slug)
