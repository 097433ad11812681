"""The page behind the link that reverses a change of email address.

It needs no session and ignores revocations, because a thief can end all other links.
"""

from collections.abc import AsyncIterator
from typing import Annotated, Final

from fastapi import Depends, Request, Response

from adapters.common.command_paths import REVERT_EMAIL_CHANGE_COMMAND_PATH
from adapters.common.html.renderer import HtmlRenderer, get_title_from_blocks
from adapters.common.http import get_address_key, get_path
from adapters.common.links.claims import RevertEmailClaims
from adapters.common.links.signing import (
    REVERT_EMAIL_URL_PREFIX,
)
from adapters.web.dependencies import SiteDep
from adapters.web.routing import PageError, create_page_router, negotiate_locale, parse_accept_language
from adapters.web.views.layout import PageContext
from bot.addresses import WEB_PLATFORM, ChannelRef
from bot.contracts import interactions
from bot.contracts.interactions import Reply, RequestSource, SystemActor
from bot.contracts.platform_info import PlatformInfo
from bot.errors import ErrorCode
from bot.i18n import Text

_HTTP_STATUS: Final = {None: 200, ErrorCode.BUSY: 503, ErrorCode.INTERNAL_ERROR: 500}


router = create_page_router()


async def require_change_key(site: SiteDep, request: Request, token: str) -> AsyncIterator[str]:
    """Give the key of the change that a link reverses.

    Each link has its own request limit, because a thief can use up those of the account and of a shared network.

    Raises:
        PageError: The link is invalid or has expired. The page has status 403.
        ClientLimitError: The request limit is exceeded.
    """
    claims = site.links.find_claims(RevertEmailClaims, token)
    async with site.client_limiter.admit(token if claims else get_address_key(request)):
        if claims is None:
            advice = Text(
                "Check that you copied the whole link. It is valid for {days} days. If it has expired, contact a"
                " coordinator of your group.",
                days=RevertEmailClaims.lifetime.days,
            )
            locale = negotiate_locale(request.headers)
            raise PageError(site.layout.render_message(locale, Text("This link is not valid"), advice, status=403))
        yield claims.change_key


@router.get(REVERT_EMAIL_URL_PREFIX + "{token:path}", dependencies=[Depends(require_change_key, scope="function")])
async def show_confirmation(site: SiteDep, request: Request) -> Response:
    """Ask for confirmation. The change is not reversed yet, because email scanners open every link."""
    page = PageContext(negotiate_locale(request.headers))
    return site.layout.render("account/revert_email.html", page, {"action": get_path(request)})


@router.post(REVERT_EMAIL_URL_PREFIX + "{token:path}")
async def revert_change(
    site: SiteDep, request: Request, key: Annotated[str, Depends(require_change_key, scope="function")]
) -> Response:
    """Reverse the change of address. A second submission repeats the first reply."""
    command = interactions.Request(
        f"revert {key}",
        SystemActor.PLATFORM,
        ChannelRef(WEB_PLATFORM, "", ""),
        RequestSource.PLATFORM_EVENT,
        path=REVERT_EMAIL_CHANGE_COMMAND_PATH,
        arguments={"change": key},
        platform_info=PlatformInfo(locale=parse_accept_language(request.headers)),
    )
    reply = await site.engine.handle(command)
    assert isinstance(reply, Reply), "the only parameter is given"
    locale = negotiate_locale(request.headers)
    context = {
        "title": get_title_from_blocks(reply.blocks),
        "body": HtmlRenderer(locale=locale).render_page(reply.blocks),
    }
    return site.layout.render(
        "reply.html", PageContext(locale), context, status=_HTTP_STATUS.get(reply.error_code, 403)
    )
