"""Conversion of browser requests to engine requests, and their execution."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace

import fastapi

from adapters.common.links.claims import PageClaims, SessionClaims
from adapters.web.routing import parse_accept_language, parse_timezone_cookie
from adapters.web.services.site import WebSite
from adapters.web.views.forms import add_form_errors
from bot.addresses import WEB_PLATFORM, ChannelRef
from bot.framework.buttons import CONTINUE_DRAFT_PATH, EDIT_DRAFT_PATH
from bot.i18n import Text
from bot.models.auth import AuthLevel
from bot.models.interactions import Form, FormField, PlatformInfo, Reply, Request, RequestSource, Response
from bot.rendering.plain_text import list_numbered_buttons
from bot.system import generate_key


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
        can_refresh_forms=True,
    )
    return Request(id, claims.account, channel, source, path=path, arguments=arguments or {}, platform_info=info)


def make_page_claims(session: SessionClaims | None, group_slug: str = "") -> PageClaims:
    """Make the claims of a page for a signed-in user, or for an unknown visitor."""
    return PageClaims(session.user_key if session else "", group_slug)


def is_read_only(site: WebSite, path: str) -> bool:
    """Return whether a command, or a button of the engine itself, changes nothing."""
    signature = site.engine.signatures.get(path)
    return path != CONTINUE_DRAFT_PATH if signature is None else signature.command.read_only


async def call_engine(site: WebSite, request: Request, claims: PageClaims) -> Response:
    """Pass a request to the engine. An invalid or incomplete form is returned with its errors."""
    is_query = is_read_only(site, request.path)
    if is_query:
        request = replace(
            request,
            platform_info=replace(request.platform_info, email=await site.sign_in.get_email_address(claims)),
        )
        if request.source is RequestSource.CLICK and _has_entity_page(site, request.path):
            request = replace(
                request,
                source=RequestSource.PAGE,
                channel=ChannelRef.for_private_conversation(claims.account),
            )
    opens_form = request.source is RequestSource.SHORTCUT and not is_query
    response = await (site.engine.open_form(request) if opens_form else site.engine.handle(request))
    if isinstance(response, Reply) and response.field_errors:
        return await _reopen_form(site, response, request)
    if isinstance(response, Form) and request.source is RequestSource.FORM and response.path == request.path:
        return response.map_fields(_flag_if_missing)
    return response


def _has_entity_page(site: WebSite, path: str) -> bool:
    signature = site.engine.signatures.get(path)
    return signature is not None and any(page.endswith("-") for page in signature.command.list_page_paths())


async def _reopen_form(site: WebSite, reply: Reply, request: Request) -> Response:
    """Turn a reply with field errors into the form, with its values and errors."""
    edit = next((button for button in list_numbered_buttons(reply.blocks) if button.path == EDIT_DRAFT_PATH), None)
    if edit is None:
        return reply
    edit_request = replace(
        request,
        id=generate_key(),
        source=RequestSource.CLICK,
        path=EDIT_DRAFT_PATH,
        arguments=dict(edit.values),
        draft_key="",
    )
    form = await site.engine.handle(edit_request)
    if not isinstance(form, Form):
        return reply
    return add_form_errors(form, reply.field_errors)


def _flag_if_missing(field: FormField) -> FormField:
    """Add an error to a required field that was left empty."""
    is_missing = field.required and not field.value and field.error is None
    return replace(field, error=Text("Please complete this field.")) if is_missing else field
