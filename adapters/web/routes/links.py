"""`/in/…`, the personal links in emails."""

from __future__ import annotations

import fastapi

from adapters.common.links.claims import PageClaims
from adapters.common.links.sessions import FormSubmission, add_opened_link
from adapters.common.links.signing import BadSignatureError, LinkExpiredError
from adapters.web.dependencies import LinkDep, SessionDep, SiteDep
from adapters.web.routes.create_group import render_first_group_form
from adapters.web.routing import create_page_router, make_conditional
from adapters.web.services.links import render_link_page
from adapters.web.services.requests import make_request
from adapters.web.services.submissions import execute_as_newcomer
from adapters.web.views.forms import convert_arguments_to_form_fields
from bot.framework.signature import GROUP_PARAM
from bot.models.interactions import RequestSource
from bot.system import generate_key

router = create_page_router()


@router.get("/in/{token:path}")
async def open_personal_link(
    site: SiteDep, http_request: fastapi.Request, link: LinkDep, session: SessionDep
) -> fastapi.Response:
    """Show the page or form that a personal link leads to.

    Nothing is submitted, except that a contribution is posted at once in the browser that wrote it.
    """
    claims = link.claims
    if claims.group_creation and not claims.user_key:
        return await render_first_group_form(site, http_request, link.page)
    is_author = claims.visitor_name and site.sessions.has_contributor_cookie(claims, http_request.headers)
    if is_author and link.page.link and not await site.scope.is_link_used(link.page):
        request_id = f"web link {link.page.link.token_hash}"
        request = make_request(
            link.page, http_request, claims.command_path, claims.command_arguments, RequestSource.FORM, id=request_id
        )
        submission = FormSubmission(link.page, session, convert_arguments_to_form_fields(claims.command_arguments))
        return await execute_as_newcomer(site, request, submission, http_request)
    own_session = session if session and session.user_key == claims.user_key else None
    page = await render_link_page(site, http_request, link, own_session)
    if own_session and (updated := add_opened_link(own_session, link.page.link)) != own_session:
        page.headers.update(site.sessions.make_sign_in_headers(updated))
    return make_conditional(http_request, page)


@router.post("/in/{token:path}")
async def unsubscribe(site: SiteDep, http_request: fastapi.Request, token: str) -> fastapi.Response:
    """Execute a restricted link's command without showing a page, for one-click unsubscribe (RFC 8058)."""
    try:
        link, _ = await site.sessions.verify_link(token)
    except (BadSignatureError, LinkExpiredError):
        return fastapi.Response(status_code=404)
    if link.is_restricted_to_scope:
        source = RequestSource.CLICK if GROUP_PARAM in link.command_arguments else RequestSource.FORM
        page = PageClaims(link.user_key, link.group_slug)
        await site.engine.handle(
            make_request(page, http_request, link.command_path, link.command_arguments, source, id=generate_key())
        )
    return fastapi.Response()
