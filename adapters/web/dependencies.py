"""The dependencies with which routes authenticate and limit their callers.

Those that every page has call `get_site` themselves, because FastAPI analyses each dependency again for each route.
"""

from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import nullcontext, suppress
from dataclasses import replace
from typing import Annotated, Final

import fastapi
from fastapi import Depends

from adapters.common.http import get_address_key, get_query
from adapters.common.links.claims import (
    CalendarClaims,
    GroupCreationGrant,
    PageClaims,
    SessionClaims,
    UserClaims,
)
from adapters.common.links.signing import BadSignatureError, LinkExpiredError
from adapters.common.links.submitted_forms import FormSubmission
from adapters.web.routing import PageError
from adapters.web.services.page_requests import CALENDAR_TOKEN_PARAM, PageSession
from adapters.web.services.requests import make_page_claims
from adapters.web.services.site import WebSite
from adapters.web.services.submissions import load_toast
from bot.i18n import Text

RefusalRenderer = Callable[[WebSite, fastapi.Request, SessionClaims | None, Exception], Awaitable[fastapi.Response]]
"""A function that explains why a form was refused."""


async def get_site(http_request: fastapi.Request) -> WebSite:
    """Return the site that serves a request."""
    site: WebSite = http_request.state.site
    return site


SiteDep = Annotated[WebSite, Depends(get_site)]


async def find_session(http_request: fastapi.Request) -> SessionClaims | None:
    """Return the browser's session, or None if it is not signed in."""
    site = await get_site(http_request)
    return await site.sessions.find_session(http_request.headers)


SessionDep = Annotated[SessionClaims | None, Depends(find_session)]


async def require_member(site: SiteDep, http_request: fastapi.Request, session: SessionDep) -> SessionClaims:
    """Return the browser's session. The engine checks the member's role in a group.

    Raises:
        PageError: The visitor is not signed in. The page offers a sign-in link.
    """
    if session is None:
        raise PageError(site.sign_in.render_page(http_request, Text("Request a sign-in link"), status=403))
    return session


MemberDep = Annotated[SessionClaims, Depends(require_member)]


async def find_reader(http_request: fastapi.Request, session: SessionDep) -> PageSession | None:
    """Return who reads a page or a file, or None for the public.

    A calendar client or a feed reader cannot sign in, so the token in its URL counts instead.
    """
    site = await get_site(http_request)
    group_slug = http_request.path_params.get("group", "")
    if (token := _find_subscription_token(http_request)) is not None:
        subscription = await site.sessions.find_subscription(token)
        return PageSession(subscription.account) if subscription and subscription.group_slug == group_slug else None
    if session is None:
        return None
    page = make_page_claims(session, group_slug)
    form_token = site.links.make_form_token(page)
    toast = await load_toast(site, http_request, session)
    calendar_token = site.links.sign(CalendarClaims(session.user_key, group_slug))
    return PageSession(session.account, form_token, session.auth_level, calendar_token, toast)


ReaderDep = Annotated[PageSession | None, Depends(find_reader)]


def _find_subscription_token(http_request: fastapi.Request) -> str | None:
    is_subscription = http_request.path_params.get("extension") in ("ics", "atom")
    return get_query(http_request).get(CALENDAR_TOKEN_PARAM) if is_subscription else None


def make_csrf_check(render_refusal: RefusalRenderer) -> Callable[..., Awaitable[FormSubmission]]:
    """Make a dependency that returns the submitted form, if it comes from a page that was served to its sender."""

    async def require_submission(site: SiteDep, http_request: fastapi.Request, session: SessionDep) -> FormSubmission:
        try:
            submission = await site.sessions.verify_submission(http_request, session)
        except (BadSignatureError, LinkExpiredError) as error:
            raise PageError(await render_refusal(site, http_request, session, error)) from error
        return replace(submission, page_claims=await expire_first_group_grant(site, submission.page_claims))

    return require_submission


async def expire_first_group_grant(site: WebSite, page: PageClaims) -> PageClaims:
    """Withdraw what the operator's link has granted once a group exists, even from a form that is still open."""
    is_used = page.group_creation is GroupCreationGrant.FIRST and await site.has_groups()
    return replace(page, group_creation=None) if is_used else page


async def limit_requests(http_request: fastapi.Request, session: SessionDep) -> AsyncIterator[UserClaims | None]:
    """Count a request for the person whom it authenticates, or else for its address, and refuse it beyond the limit."""
    site = await get_site(http_request)
    user = session or await _find_token_owner(site, http_request)
    # With the purpose in the key, the holder of a forwarded email cannot use up the limit of its owner's session.
    key = f"{user.purpose} {user.user_key}" if user else get_address_key(http_request)
    async with site.client_limiter.admit(key):
        yield user


async def limit_guide_requests(site: SiteDep, http_request: fastapi.Request) -> AsyncIterator[None]:
    """Limit requests without reading the database, because the guides must work during an outage."""
    client = site.sessions.find_cookie_owner(http_request.headers) or get_address_key(http_request)
    async with site.client_limiter.admit(f"guides {client}"):
        yield


LIMIT_REQUESTS: Final = Depends(limit_requests, scope="function")
"""Gives the person, or None for an anonymous request. It ends before the response is sent to a slow reader."""


async def _queue_visitors(
    site: SiteDep, http_request: fastapi.Request, user: Annotated[UserClaims | None, LIMIT_REQUESTS]
) -> AsyncIterator[None]:
    async with nullcontext() if user else site.visitor_queue.acquire(get_address_key(http_request)):
        yield


QUEUE_VISITORS: Final = Depends(_queue_visitors, scope="function")
"""For routes that open a command's form. All visitors share one queue in the engine, which no address may fill."""


async def _find_token_owner(site: WebSite, http_request: fastapi.Request) -> UserClaims | None:
    """Return the known user whom a request authenticates without a session. Anybody can obtain a visitor's link."""
    if token := _find_subscription_token(http_request):
        return await site.sessions.find_subscription(token)
    with suppress(BadSignatureError, LinkExpiredError):
        if token := http_request.path_params.get("token"):
            link, _ = await site.sessions.verify_link(token)
            return None if link.visitor_name else link
        if http_request.method == "POST":
            page = await site.sessions.verify_form_token(http_request)
            return page if page.link and not page.visitor_name else None
    return None
