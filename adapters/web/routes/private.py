"""Personal pages: the inbox, the pages that links open, and all button clicks and form submissions.

GET requests are meant to change nothing, because email scanners open every link.
"""

from __future__ import annotations

from collections import OrderedDict
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import replace
from datetime import timedelta
from functools import partial
from hashlib import sha256
from typing import Final, Generic

import fastapi

from adapters.common.command_paths import (
    ACCEPT_INVITATION_PATH,
    CHANGE_EMAIL_PATH,
    CHOICE_PARAM,
    CREATE_GROUP_PATH,
    SHOW_INVITATION_COMMAND_PATH,
)
from adapters.common.html.renderer import EMPTY_HTML, Html, HtmlRenderer, get_title_from_blocks
from adapters.common.http import get_client_ip, get_path, get_query
from adapters.common.links.buttons import find_linked_button
from adapters.common.links.group_creation import GroupCreationPolicy
from adapters.common.links.scope import LinkScopeGuard
from adapters.common.links.sessions import (
    FieldTooLongError,
    FormSubmission,
    SessionCookies,
    hash_link_token,
    parse_form_fields,
)
from adapters.common.links.signing import (
    BadSignatureError,
    LinkClaims,
    LinkExpiredError,
    LinkSigner,
    TokenPurpose,
)
from adapters.common.rate_limits import SlidingWindowRateLimiter
from adapters.email.gateway import EmailGateway
from adapters.web.http.client_address import get_client_network
from adapters.web.pages import Page
from adapters.web.pages.account import ACCOUNT_PAGE, INBOX_PAGE
from adapters.web.routes import revert_email
from adapters.web.routes.base import (
    LOCAL_PATH,
    create_page_router,
    make_redirect,
    negotiate_locale,
    parse_accept_language,
    parse_timezone_cookie,
    with_status,
)
from adapters.web.routes.create_group import GroupCreationPages
from adapters.web.routes.public import CALENDAR_TOKEN_PARAM, PageSession, PublicPages
from adapters.web.routes.responses import SIGN_IN_REDIRECT_FIELD_NAME, EntityPageRenderer, ResponseRenderer
from adapters.web.routes.sign_in import SignInPages
from adapters.web.views.command_labels import is_command_open_to_visitors, is_join_command
from adapters.web.views.endings import find_created_destination, get_subject_destination, needs_sheet
from adapters.web.views.form_controls import REFRESH_INPUT, SubmittedInputs
from adapters.web.views.forms import (
    add_form_errors,
    convert_arguments_to_form_fields,
    parse_submission,
    prefill_form,
    render_submitted_text_for_copying,
)
from adapters.web.views.layout import PageContext, PageLayout
from adapters.web.views.link_buttons import ButtonUrlResolver
from bot.addresses import WEB_PLATFORM, AccountRef, ChannelRef, is_same_email_address, to_canonical_mailbox
from bot.blocks import Button, ButtonRow, ButtonStyle, Heading, Paragraph
from bot.engine.platform import PlatformServices
from bot.engine.queries import load_subject
from bot.engine.user_queue import PerUserQueue
from bot.errors import ErrorCode, FieldError
from bot.framework.buttons import CANCEL_CONFIRMATION_PATH, CONTINUE_DRAFT_PATH, EDIT_DRAFT_PATH, INBOX_PATH
from bot.framework.signature import GROUP_PARAM, OPEN_FORM_FLAG, SKIP_CONFIRMATION_PARAM, CommandSignature
from bot.i18n import Bold, LazyText, Text, join_and, verbatim_text
from bot.models.auth import AuthLevel
from bot.models.interactions import (
    Form,
    FormField,
    PlatformInfo,
    Reply,
    Request,
    RequestSource,
    Response,
    SystemActor,
    fields_to_arguments,
)
from bot.models.members import Role
from bot.models.notifications import OPT_OUT_COMMAND, render_unsubscribe_prompt
from bot.ports import EMAIL_ADDRESS_NAMESPACE, T
from bot.rendering.plain_text import list_numbered_buttons
from bot.rendering.reply_json import deserialize_reply
from bot.settings import OidcProvider
from bot.system import generate_key

_IDENTITY_FIELDS: Final = (
    FormField(
        "own_name",
        Text("Your name"),
        required=True,
        hint=Text("Your name and stakeholder group will appear on the public member list."),
        max_length=80,
    ),
    FormField("own_mail", Text("Your email address"), required=True, max_length=254),
)
"""The fields in which an unknown visitor identifies themselves."""
MAX_DAILY_NEW_VISITORS_PER_NETWORK: Final = 300
"""Unknown visitors per network and command, such as commenting. This admits a conference, but not a bot."""
_MAX_SESSION_LINKS: Final = 100
"""The number of opened links that a session tracks, and revokes on signing out."""
_MAX_LINK_ARGUMENTS_LENGTH: Final = 4000
"""The characters of text that a link can carry. Longer links would not open."""
_MAX_TRACKED_PAGES: Final = 10_000
"""The number of pages whose latest submission is remembered."""
_FLASH_PARAM: Final = "flash"
"""The query parameter that identifies the reply that a page shows as a toast."""
_NEXT_FIELD_NAME: Final = "next"
"""The form field with the page to return to after a change."""


class PrivatePages(Generic[T]):
    """The personal pages, and the `router` that serves them."""

    def __init__(
        self,
        services: PlatformServices[T],
        links: LinkSigner,
        email: EmailGateway[T],
        layout: PageLayout,
        creation_policy: GroupCreationPolicy,
        oidc_provider: OidcProvider | None = None,
    ) -> None:
        self._engine = services.engine
        self._vault = services.vault
        self._links = links
        self._layout = layout
        self._sessions = SessionCookies(links, services.engine.store, services.vault, services.clock)
        self._sign_in = SignInPages(services, links, self._sessions, email, layout, oidc_provider)
        self._newcomer_queue = PerUserQueue()
        """A queue per mailbox, so that two links that are followed at once create only one account."""
        self._newcomer_limiter = SlidingWindowRateLimiter(
            services.clock, MAX_DAILY_NEW_VISITORS_PER_NETWORK, timedelta(days=1)
        )
        self._last_submissions: OrderedDict[str, tuple[str, int]] = OrderedDict()
        self._scope = LinkScopeGuard(services)
        self._link_buttons = ButtonUrlResolver(services.engine)
        self._responses = ResponseRenderer(services.engine, links, layout)
        self.group_creation_pages = GroupCreationPages(
            services, links, self._sessions, self._sign_in, layout, creation_policy
        )
        router = create_page_router(layout)
        self.router = router
        router.get("/start")(self.group_creation_pages.show_form)
        router.post("/start")(self.group_creation_pages.handle_submission)
        router.get("/in")(self._sign_in.show_form)
        router.post("/in")(self._sign_in.handle_submission)
        if oidc_provider:
            from adapters.web.routes.oidc import OidcSignIn

            router.include_router(
                OidcSignIn(oidc_provider, services, links, self._sessions, self._sign_in, layout).router
            )
        router.include_router(revert_email.create_router(services.engine, links, layout))
        router.get("/in/{token:path}")(self.open_personal_link)
        router.post("/in/{token:path}")(self.handle_unsubscribe)
        router.get("/inbox")(self.show_inbox)
        router.get("/account")(self.show_account)
        router.post("/do")(self.handle_submission)
        router.get("/do")(self.show_inbox)  # A browser may restore its last page by GET.
        router.get("/ask/{command:path}")(self.show_command_reply_or_form)
        router.get("/{group:group}/ask/{command}")(self.show_command_form)
        self.public_pages = PublicPages(
            services.engine,
            links.url,
            self.find_session,
            sends_email=links.can_send_email,
            layout=layout,
            render_form=self.render_embedded_form,
        )
        """The pages of groups, which know this site's sessions. Their router matches every path."""

    async def flush_deferred_emails(self) -> None:
        """Send all emails that were deferred until after a response, and wait for them."""
        await self._sign_in.flush_deferred_emails()

    # GET handlers

    async def find_session(self, http_request: fastapi.Request, group_slug: str) -> PageSession | None:
        """Return the session for a group's page or calendar, or None for an anonymous request."""
        is_subscription = get_path(http_request) in (f"/{group_slug}.ics", f"/{group_slug}.atom")
        if is_subscription and CALENDAR_TOKEN_PARAM in get_query(http_request):
            return await self._find_calendar_session(get_query(http_request)[CALENDAR_TOKEN_PARAM], group_slug)
        claims = await self._sessions.find_session(http_request.headers)
        if claims is None:
            return None
        claims = replace(claims, group_slug=group_slug)
        form_token = self._links.make_form_token(claims)
        toast = await self._render_stored_toast(http_request, claims, form_token)
        calendar_token = self._links.sign(TokenPurpose.CALENDAR, LinkClaims(claims.user_key, group_slug=group_slug))
        return PageSession(claims.account, form_token, claims.auth_level, calendar_token, toast)

    async def _find_calendar_session(self, token: str, group_slug: str) -> PageSession | None:
        """Authenticate a calendar client or a feed reader by the token in its URL, because it cannot sign in."""
        with suppress(BadSignatureError, LinkExpiredError):
            claims, _ = await self._sessions.verify_token(TokenPurpose.CALENDAR, token)
            return PageSession(claims.account) if claims.group_slug == group_slug else None
        return None

    async def show_inbox(self, http_request: fastapi.Request) -> fastapi.Response:
        """Show the user's inbox, or the sign-in page if there is no session."""
        return await self._show_personal_page(INBOX_PAGE, http_request)

    async def show_account(self, http_request: fastapi.Request) -> fastapi.Response:
        """Show the user's account, or the sign-in page if there is no session."""
        return await self._show_personal_page(ACCOUNT_PAGE, http_request)

    async def _show_personal_page(self, page: Page, http_request: fastapi.Request) -> fastapi.Response:
        if await self._sessions.find_session(http_request.headers) is None:
            return self._sign_in.render_page(http_request, Text("Request a sign-in link"), status=403)
        return await self.public_pages.make_endpoint(page)(http_request)

    async def open_personal_link(self, http_request: fastapi.Request) -> fastapi.Response:
        """Verify a personal link, and show the page or form that it leads to.

        Nothing is submitted, except that a contribution is posted at once if the link is opened in the
        browser that wrote it.

        An expired, incomplete or used-up link shows the sign-in page with an explanation.
        """
        try:
            claims, issued_at = await self._sessions.verify_token(
                TokenPurpose.LINK, get_path(http_request).removeprefix("/in/")
            )
        except LinkExpiredError as error:
            subject = await self._describe_expired_link(error.claims)
            entered_text = _render_link_text(error.claims, http_request)
            return self._sign_in.render_page(
                http_request,
                Text("This link has expired"),
                subject,
                status=403,
                footer=entered_text,
                return_path=error.claims.return_path,
            )
        except BadSignatureError:
            advice = Text("Email programs sometimes split long links. Copy the whole link, or request a new one.")
            return self._sign_in.render_page(http_request, Text("This link is incomplete"), advice, status=404)
        if claims.command_path == CREATE_GROUP_PATH and not claims.user_key:
            return await self.group_creation_pages.show_first_group_form(http_request)
        token = get_path(http_request).removeprefix("/in/")
        link_id = hash_link_token(token)
        claims = self._scope.make_page_claims(claims, link_id, issued_at)
        session = await self._sessions.find_session(http_request.headers)
        is_restricted = await self._scope.is_page_restricted_to_scope(claims, session)
        if button := find_linked_button(self._links, token, get_query(http_request)):
            if is_restricted and not self._scope.is_command_in_scope(claims, button.path, dict(button.values)):
                return self._sign_in.render_link_used_page(http_request)
            claims = replace(claims, command_path=button.path, command_arguments=dict(button.values))
        path = claims.command_path or INBOX_PATH
        request = self._make_request(
            claims,
            http_request,
            path,
            claims.command_arguments,
            RequestSource.CLICK if not claims.group_slug else RequestSource.FORM,
        )
        if (
            claims.visitor_name
            and self._sessions.has_contributor_cookie(claims, http_request.headers)
            and not await self._scope.is_link_used(claims)
        ):
            return await self._post_contribution(claims, session, http_request)
        render_entity: EntityPageRenderer | None = None
        if (claims.command_path, claims.command_arguments) == OPT_OUT_COMMAND:
            ctx = await self._responses.load_context(self._make_request(claims, http_request))
            response: Response = Reply(render_unsubscribe_prompt(), locale=ctx.locale)
        elif self._is_read_only(path):
            auth = session.auth_level if session and session.user_key == claims.user_key else claims.auth_level
            page_request = self._make_request(claims, http_request, path, claims.command_arguments, RequestSource.PAGE)
            page_request = _with_auth(page_request, auth)
            response = await self._engine.handle(page_request)
            choice = get_query(http_request).get(CHOICE_PARAM)
            render_entity = partial(self.public_pages.render_entity_page, page_request, preselected_choice=choice)
        elif OPEN_FORM_FLAG in claims.command_arguments or (button and self._link_buttons.needs_form(button)):
            # A draft holds values that the form cannot carry.
            response = await self._engine.open_form(
                self._make_request(claims, http_request, path, claims.command_arguments)
            )
            claims = replace(claims, command_arguments={})
        elif button or GROUP_PARAM in claims.command_arguments or path == CHANGE_EMAIL_PATH:
            response = await self._make_confirmation(claims, http_request, button)
        else:
            response = await self._engine.open_form(
                self._make_request(claims, http_request, path, claims.command_arguments, RequestSource.FORM),
                save_draft=False,
            )
            # The visitor filled in the form before requesting the link.
            if claims.visitor_name and isinstance(response, Form):
                response = prefill_form(
                    response,
                    claims.command_arguments,
                    only_missing=is_join_command(self._engine.signatures[claims.command_path]),
                )
        if is_restricted:
            if path == INBOX_PATH and isinstance(response, Reply):
                items = self._scope.filter_inbox_to_scope(claims, response.blocks)
                response = replace(response, blocks=(Heading(Text("Inbox")), *items) if items else ())
            if not claims.scope_hashes or (isinstance(response, Reply) and not response.blocks):
                return self._sign_in.render_link_used_page(http_request)
        is_new_in_session = (
            session is not None and session.user_key == claims.user_key and link_id not in session.opened_link_hashes
        )
        headers = (
            self._sessions.make_sign_in_headers(_add_link_ids(session, link_id))
            if session and is_new_in_session
            else None
        )
        if claims.return_path and not is_restricted:
            return await self._responses.render_continue_page(claims, request, headers)
        invitation = await self._find_invitation(claims, http_request) if self._is_read_only(path) else None
        if path == INBOX_PATH and not is_restricted and invitation is None:

            async def render_inbox(reply: Reply, page: PageContext, **extra: object) -> fastapi.Response | None:
                return await self.public_pages.render_page_elsewhere(INBOX_PAGE, page_request, page)

            render_entity = render_inbox
        return await self._responses.render_page(
            claims,
            response,
            request,
            arguments=claims.command_arguments,
            headers=headers,
            invitation=invitation,
            render_entity=render_entity,
            is_restricted=is_restricted,
            footer=_render_link_text(claims, http_request) if isinstance(response, Reply) else EMPTY_HTML,
        )

    async def _post_contribution(
        self, claims: LinkClaims, session: LinkClaims | None, http_request: fastapi.Request
    ) -> fastapi.Response:
        """Post the contribution that an unknown visitor submitted, now that their address is confirmed."""
        request = self._make_request(
            claims,
            http_request,
            claims.command_path,
            claims.command_arguments,
            RequestSource.FORM,
            id=f"web link {claims.opened_link_hashes}",
        )
        async with self._newcomer_queue.acquire(to_canonical_mailbox(claims.unconfirmed_email)):
            return await self._execute_as_newcomer(
                request,
                FormSubmission(claims, session, convert_arguments_to_form_fields(claims.command_arguments)),
                claims,
                http_request,
            )

    async def _render_stored_toast(self, http_request: fastapi.Request, session: LinkClaims, form_token: str) -> Html:
        """Render the reply that the request's flash token identifies, if it is this session's."""
        try:
            claims, _ = self._links.verify(TokenPurpose.FLASH, get_query(http_request)[_FLASH_PARAM])
        except (KeyError, BadSignatureError, LinkExpiredError):
            return EMPTY_HTML
        stored = await self._engine.store.read(lambda tx: tx.find_stored_reply(claims.command_path))
        if not stored or claims.token_id != session.token_id:
            return EMPTY_HTML
        ctx = await self._responses.load_context(self._make_request(session, http_request))
        reply = replace(deserialize_reply(stored), locale=ctx.locale)
        return self._responses.render_toast(reply, form_token, claims.group_slug, claims.command_arguments["row"])

    async def show_command_reply_or_form(self, http_request: fastapi.Request) -> fastapi.Response:
        """Show the reply or form of the command at `/ask/…` to a signed-in user.

        Only read-only commands are run. Anyone without a session is asked to sign in. An unknown command redirects to
        the inbox. A reply that has a page of its own redirects there.
        """
        path = get_path(http_request).removeprefix("/ask/").replace(".", " ")
        signature = self._engine.signatures.get(path)
        claims = await self._sessions.find_session(http_request.headers)
        if claims is None:
            return self._sign_in.render_page(http_request, Text("Request a sign-in link"), status=403)
        request = self._make_request(claims, http_request, path, get_query(http_request))
        if signature is None:
            return make_redirect("/inbox")
        if not self._link_buttons.get_command_url(
            Button(signature.command.description, path, (*get_query(http_request).items(),))
        ):
            response = await self._engine.open_form(replace(request, source=RequestSource.FORM), save_draft=False)
        elif signature.command.read_only:
            response = await self._call_engine(request, claims)
        else:
            response = await self._engine.open_form(request, save_draft=False)
        if canonical_path := self._link_buttons.get_canonical_url(path, request.arguments, response):
            return make_redirect(canonical_path)
        hidden_values = dict(response.draft_values) if isinstance(response, Form) else None
        return await self._responses.render_page(claims, response, request, arguments=hidden_values)

    async def _get_claims_in_group(self, http_request: fastapi.Request, group: str) -> LinkClaims:
        return replace(await self._sessions.find_session(http_request.headers) or LinkClaims(""), group_slug=group)

    async def show_command_form(self, http_request: fastapi.Request, group: str, command: str) -> fastapi.Response:
        """Show a command's form, prefilled from the query string.

        If the command is open to anyone, a visitor who is not signed in is also asked to identify themselves.
        """
        path = command.replace(".", " ")
        signature = self._engine.signatures.get(path)
        claims = await self._get_claims_in_group(http_request, group)
        if signature is None or signature.command.read_only:
            return await self.public_pages.render_not_found(http_request, group)
        request = self._make_request(claims, http_request, path, get_query(http_request), RequestSource.FORM)
        ctx = await self._responses.load_context(request)
        public_from = ctx.group_or_none.public_from if ctx.group_or_none else None
        if ctx.membership_or_none is None and (public_from is None or public_from > ctx.now):
            return await self.public_pages.render_not_found(http_request, group)
        if not claims.user_key and not is_command_open_to_visitors(signature):
            return self._sign_in.render_page(
                http_request,
                Text("This page is only available to members of {group}", group=ctx.group.name),
                status=403,
            )
        if not (claims.user_key or self._sign_in.can_email_sign_in_links):
            names = await self._engine.store.read(lambda tx: tx.list_officer_names(ctx.group.id, Role.COORDINATOR))
            advice = Text("To join this group, contact {names}.", names=join_and(*names))
            return self._sign_in.render_page(http_request, Text("Join {group}", group=ctx.group.name), advice)
        return await self._responses.render_page(
            claims, await self._load_form(claims, request), request, arguments=get_query(http_request)
        )

    async def render_embedded_form(self, request: Request, page: PageContext) -> Html:
        """Render a command's form without its title, or empty HTML if the visitor may not use it."""
        user_key = request.actor.user if isinstance(request.actor, AccountRef) else ""
        claims = LinkClaims(user_key, group_slug=request.channel.channel)
        request = replace(request, actor=claims.account)
        form = await self._load_form(claims, request)
        if not isinstance(form, Form):
            return EMPTY_HTML
        if param := self._engine.signatures[form.path].entity_param:  # The page is about that entity.
            form = form.remove_fields(param.name)
        return self._responses.render_form(
            form, self._links.make_form_token(claims), request.arguments, has_title=False, next_path=page.url_with()
        )

    async def _load_form(self, claims: LinkClaims, request: Request) -> Response:
        response = await self._engine.open_form(request, save_draft=False)
        if not claims.user_key and isinstance(response, Form):
            return _add_identity_fields(response, self._engine.signatures[request.path])
        return response

    # POST handlers

    async def handle_submission(self, http_request: fastapi.Request) -> fastapi.Response:
        """Authenticate and execute a button click or form submission from any page.

        An unknown visitor is first emailed a confirmation link. A navigation button signs the user in and
        redirects. Expired, forged and oversized submissions get an error page, and nothing is executed.
        """
        try:
            submission = await self._sessions.verify_submission(http_request)
            claims = submission.page_claims
            if submission.get_field_value(SIGN_IN_REDIRECT_FIELD_NAME):
                return await self._sign_in_and_redirect(submission, http_request)
            request = parse_submission(submission.fields, self._make_request(claims, http_request))
            if submission.get_field_value(REFRESH_INPUT):
                return await self._refresh_form(request, submission, http_request)
            request = replace(request, id=self._make_request_id(submission))
        except LinkExpiredError as error:
            return await self._handle_expired_page(error.claims, http_request)
        except FieldTooLongError:
            return self._render_too_long(http_request, Text("Your text is too long."))
        except (BadSignatureError, ValueError):
            return self._sign_in.render_page(
                http_request,
                Text("Request a sign-in link"),
                status=403,
                footer=_render_submitted_text(http_request),
            )
        if not claims.user_key:
            return await self._send_confirmation_link(request, claims, http_request)
        if not claims.visitor_name:
            return await self._execute(request, submission, claims, http_request)
        async with self._newcomer_queue.acquire(to_canonical_mailbox(claims.unconfirmed_email)):
            return await self._execute_as_newcomer(request, submission, claims, http_request)

    async def _refresh_form(
        self, request: Request, submission: FormSubmission, http_request: fastapi.Request
    ) -> fastapi.Response:
        """Show a form again for its current values, within its link's scope. Nothing is executed or stored.

        Raises:
            BadSignatureError: It is not the form of a known user.
        """
        claims = submission.page_claims
        if not claims.user_key or request.source is not RequestSource.FORM:
            raise BadSignatureError
        is_restricted = await self._scope.is_page_restricted_to_scope(claims, submission.session_claims)
        if is_restricted and not await self._scope.is_request_in_scope(claims, request):
            return self._sign_in.render_link_used_page(http_request)
        session = await self._get_session(submission, claims, is_restricted=is_restricted)
        request = _with_auth(request, AuthLevel.LINK if is_restricted else session.auth_level)
        resolved = await self._scope.resolve_menu_choice_or_draft(request) or request
        response = await self._engine.refresh_form(request)
        return await self._render_sheet(response, resolved, claims, submission, is_restricted=is_restricted)

    async def _sign_in_and_redirect(
        self, submission: FormSubmission, http_request: fastapi.Request
    ) -> fastapi.Response:
        """Start a session for a user who arrived by link, and redirect to the page that they chose.

        Raises:
            BadSignatureError: The target is not a local path, or the user is unknown.
        """
        claims = submission.page_claims
        target = submission.get_field_value(SIGN_IN_REDIRECT_FIELD_NAME)
        if not claims.user_key or claims.visitor_name or not LOCAL_PATH.fullmatch(target):
            raise BadSignatureError
        if await self._scope.is_page_restricted_to_scope(claims, submission.session_claims):
            return self._sign_in.render_link_used_page(http_request)
        session = await self._get_session(submission, claims, is_restricted=False)
        await self._scope.record_link_use(claims)
        return make_redirect(target, headers=self._sessions.make_sign_in_headers(session))

    async def _handle_expired_page(self, page: LinkClaims, http_request: fastapi.Request) -> fastapi.Response:
        """Respond to a submission from an expired page, executing nothing and keeping the entered text."""
        title = Text("This page has expired")
        session = await self._sessions.find_session(http_request.headers)
        claims = replace(session or LinkClaims(""), group_slug=page.group_slug)
        with suppress(BadSignatureError, ValueError):
            request = parse_submission(parse_form_fields(http_request), self._make_request(claims, http_request))
            if request.source is RequestSource.FORM and not request.draft_key and claims.user_key == page.user_key:
                expiry_error = FieldError(
                    "", Text("This page expired while it was open. Please submit the form again.")
                )
                return await self._render_form_error(request, claims, expiry_error)
        if session is None or session.user_key != page.user_key:
            return self._sign_in.render_page(
                http_request, title, status=403, footer=_render_submitted_text(http_request)
            )
        request = self._make_request(claims, http_request)
        advice = Paragraph(Text("Nothing was changed. Go back, reload the page and try again."))
        reply = Reply(
            (Heading(title), advice),
            ErrorCode.NOT_ALLOWED,
            locale=(await self._responses.load_context(request)).locale,
        )
        return await self._responses.render_page(claims, reply, request, footer=_render_submitted_text(http_request))

    async def _execute_as_newcomer(
        self, request: Request, submission: FormSubmission, claims: LinkClaims, http_request: fastapi.Request
    ) -> fastapi.Response:
        """Execute the request of a visitor who has just confirmed their email address.

        One mailbox is one person, with one vote. At some providers a variant of an address belongs to
        someone else, so only the exact known address opens an existing account. For a variant, a new link
        is sent to the known address.
        """
        accounts = await self._sign_in.get_accounts_sharing_mailbox(claims.unconfirmed_email)
        client_network = get_client_network(get_client_ip(http_request))
        signature = self._engine.signatures.get(request.path)
        if client_network and signature is not None and not is_join_command(signature):
            if self._newcomer_limiter.is_exhausted(f"{client_network} {request.path}"):
                title = Text("There have been too many submissions from your network today. Please try again tomorrow.")
                return self._sign_in.render_page(http_request, title, status=429)
            self._newcomer_limiter.record_hit(f"{client_network} {request.path}")
        same_account = next(
            (
                account
                for account, address in accounts.items()
                if is_same_email_address(address, claims.unconfirmed_email)
            ),
            None,
        )
        if accounts and same_account is None:
            link_claims = LinkClaims(
                generate_key(),
                request.path,
                request.arguments,
                claims.group_slug,
                visitor_name=claims.visitor_name,
            )
            return await self._sign_in.send_link_email(next(iter(accounts.values())), link_claims, http_request)
        if same_account is not None:
            claims = replace(claims, user_key=same_account.user)
        return await self._execute(replace(request, actor=claims.account), submission, claims, http_request)

    async def _execute(
        self, request: Request, submission: FormSubmission, claims: LinkClaims, http_request: fastapi.Request
    ) -> fastapi.Response:
        """Execute a submission within its link's scope, update the session, and show the result."""
        is_restricted = await self._scope.is_page_restricted_to_scope(claims, submission.session_claims)
        if is_restricted and not await self._scope.is_request_in_scope(claims, request):
            return self._sign_in.render_link_used_page(http_request)
        session = await self._get_session(submission, claims, is_restricted=is_restricted)
        request = _with_auth(request, AuthLevel.LINK if is_restricted else session.auth_level)
        if not claims.visitor_name:
            await self._scope.record_link_use(claims)
        resolved = await self._scope.resolve_menu_choice_or_draft(request) or request
        response = await self._call_engine(request, claims)
        has_changed = isinstance(response, Reply) and response.is_successful and not self._is_read_only(resolved.path)
        if claims.visitor_name and not has_changed:
            # A newcomer gets no session until their email address is stored.
            return await self._render_sheet(response, resolved, claims, submission, is_restricted=is_restricted)
        if claims.visitor_name:
            await self._scope.record_link_use(claims)
        if isinstance(response, Reply) and has_changed:
            if claims.visitor_name and claims.unconfirmed_email and not is_restricted:
                if not await self._sign_in.get_email_address(claims):
                    await self._vault.put(EMAIL_ADDRESS_NAMESPACE, str(claims.account), claims.unconfirmed_email)
                self._links.join_request_tracker.record_request(
                    str(claims.account), get_client_network(get_client_ip(http_request))
                )
            if (
                session.needs_email_after_first_change
                and not response.is_user_erased
                and request.path != ACCEPT_INVITATION_PATH
            ):
                summary = response.summary_line or get_title_from_blocks(
                    response.blocks_for_repeated_request or response.blocks
                )
                if request.path != CHANGE_EMAIL_PATH:  # That command notifies the previous address.
                    self._sign_in.run_in_background(
                        self._sign_in.notify_link_owner_of_action(claims, summary, response.locale, request)
                    )
                session = replace(session, needs_email_after_first_change=False)
        headers = (
            {}
            if is_restricted or session == submission.session_claims
            else self._sessions.make_sign_in_headers(session)
        )
        claims = claims if is_restricted else LinkClaims(claims.user_key, group_slug=claims.group_slug)
        is_done = (
            isinstance(response, Reply)
            and has_changed
            and not needs_sheet(response)
            and bool(await self._engine.store.read(lambda tx: tx.find_stored_reply(request.id)))
        )
        # A browser that sent no session may not accept one either, so it could not follow a redirect.
        has_session = submission.session_claims is not None and not is_restricted
        if isinstance(response, Reply) and is_done and has_session:
            page = await self._redirect_with_toast(response, resolved, session, _get_next_path(submission))
        elif isinstance(response, Reply) and is_done:
            page = await self._render_page_with_toast(response, resolved, claims, is_restricted=is_restricted)
        elif has_session and (path := self._find_page_for_response(response, resolved, submission)):
            page = make_redirect(path)
        else:
            page = await self._render_sheet(response, resolved, claims, submission, is_restricted=is_restricted)
        page.headers.update(headers)
        return page

    async def _redirect_with_toast(
        self, reply: Reply, request: Request, session: LinkClaims, next_path: str
    ) -> fastapi.Response:
        """Redirect to what a command created, or else to where it was started, or else to its subject.

        A `next_path` with a fragment names an exact place, which comes first.
        """
        subject = await load_subject(self._engine, request)
        created = find_created_destination(reply, subject)
        path = (created or get_subject_destination(subject)).path
        origin, _, place = next_path.partition("#")
        if origin and (place or created is None) and not subject.is_outsider:
            path = origin
        row_id = reply.list_item.short_id if reply.list_item else subject.short_id
        flash = LinkClaims("", request.id, {"row": row_id}, subject.group_address, token_id=session.token_id)
        separator = "&" if "?" in path else "?"
        fragment = "" if path.endswith(row_id) else f"#{place or row_id}"
        return make_redirect(f"{path}{separator}{_FLASH_PARAM}={self._links.sign(TokenPurpose.FLASH, flash)}{fragment}")

    async def _render_page_with_toast(
        self, reply: Reply, request: Request, claims: LinkClaims, *, is_restricted: bool
    ) -> fastapi.Response:
        """Render a command's destination at once. A restricted link shows only its own entity, or else a sheet."""
        subject = await load_subject(self._engine, request)
        created = None if is_restricted else find_created_destination(reply, subject)
        destination = created or get_subject_destination(subject)
        address = destination.group_address
        channel = (
            ChannelRef(WEB_PLATFORM, "", address) if address else ChannelRef.for_private_conversation(claims.account)
        )
        page_request = replace(request, channel=channel, arguments=destination.arguments, draft_key="")

        async def render_destination(reply: Reply, page: PageContext, **extra: object) -> fastapi.Response | None:
            if is_restricted and not destination.arguments:
                return None
            row_id = reply.list_item.short_id if reply.list_item else subject.short_id
            toast = self._responses.render_toast(reply, page.form_token, "" if is_restricted else address, row_id)
            page = replace(page, toast=toast, path="" if is_restricted else destination.path)
            return await self.public_pages.render_page_elsewhere(destination.page, page_request, page)

        claims = claims if is_restricted else replace(claims, group_slug=address)
        return await self._responses.render_page(
            claims, reply, request, is_restricted=is_restricted, render_entity=render_destination
        )

    def _find_page_for_response(self, response: Response, request: Request, submission: FormSubmission) -> str:
        """Return the path of the page that takes the place of a response which changed nothing, or ""."""
        if request.path == CANCEL_CONFIRMATION_PATH:
            return _get_next_path(submission)
        return self._link_buttons.get_canonical_url(request.path, request.arguments, response)

    async def _render_sheet(
        self,
        response: Response,
        request: Request,
        claims: LinkClaims,
        submission: FormSubmission,
        *,
        is_restricted: bool,
    ) -> fastapi.Response:
        """Render a response as a sheet. A refused form comes back with its values, if it can still be opened."""
        refused_form = None
        is_refused = isinstance(response, Reply) and response.error_code not in (None, ErrorCode.INCOMPLETE)
        if isinstance(response, Reply) and is_refused and submission.get_field_value("path"):
            errors = tuple(error for error in response.field_errors if error.field != SKIP_CONFIRMATION_PARAM)
            reopened = await self._engine.refresh_form(parse_submission(submission.fields, request), errors)
            if isinstance(reopened, Form) and reopened.fields:
                refused_form = replace(reopened, field_errors=())  # The reply above it states them.
        form = response if isinstance(response, Form) else refused_form
        is_same_form = form is not None and form.path == submission.get_field_value("path")
        inputs = SubmittedInputs(submission.fields if is_same_form else ())
        # Otherwise the draft has the values that no field shows.
        keeps_values = refused_form is not None or REFRESH_INPUT in inputs
        is_read_only = self._is_read_only(request.path)
        return await self._responses.render_page(
            claims,
            response,
            request,
            arguments=fields_to_arguments(inputs.make_field_values()) if keeps_values else None,
            inputs=inputs,
            next_path=_get_next_path(submission),
            refused_form=refused_form,
            has_changed=isinstance(response, Reply) and not is_read_only,
            footer=EMPTY_HTML if refused_form else _render_rejected_text(response, submission),
            is_restricted=is_restricted,
            render_entity=partial(self.public_pages.render_entity_page, request) if is_read_only else None,
        )

    async def _get_session(self, submission: FormSubmission, claims: LinkClaims, *, is_restricted: bool) -> LinkClaims:
        """Return the browser's session, or a new one. A sign-in link verifies it, unless another page has used it."""
        session = submission.session_claims
        if session is None or session.user_key != claims.user_key:
            session = LinkClaims(
                claims.user_key,
                needs_email_after_first_change=is_restricted or not claims.visitor_name,
                session_start_timestamp=submission.received_timestamp,
            )
        if (
            claims.is_page_opened_by_link
            and claims.is_verified_sign_in
            and not await self._scope.is_page_restricted_to_scope(claims, None)
        ):
            session = replace(session, is_verified_sign_in=True)
        return replace(_add_link_ids(session, claims.opened_link_hashes), token_id=session.token_id or generate_key())

    async def handle_unsubscribe(self, http_request: fastapi.Request) -> fastapi.Response:
        """Execute a restricted link's command without showing a page, for one-click unsubscribe (RFC 8058)."""
        try:
            claims, _ = await self._sessions.verify_token(
                TokenPurpose.LINK, get_path(http_request).removeprefix("/in/")
            )
        except (BadSignatureError, LinkExpiredError):
            return fastapi.Response(status_code=404)
        if claims.is_restricted_to_scope:
            source = RequestSource.CLICK if GROUP_PARAM in claims.command_arguments else RequestSource.FORM
            await self._engine.handle(
                self._make_request(
                    claims,
                    http_request,
                    claims.command_path,
                    claims.command_arguments,
                    source,
                    id=generate_key(),
                )
            )
        return fastapi.Response()

    # Helpers

    async def _make_confirmation(
        self, claims: LinkClaims, http_request: fastapi.Request, selected: Button | None
    ) -> Reply:
        """Build a reply with the button that runs a link's command. `selected` is the email's button, if any."""
        ctx = await self._responses.load_context(self._make_request(claims, http_request))
        if selected is not None:
            label = Text("Confirm: {answer}", answer=selected.label)
            confirm = replace(selected, label=label, style=ButtonStyle.PRIMARY)
            return Reply((Heading(selected.label), ButtonRow((confirm,))), locale=ctx.locale)
        command = self._engine.signatures[claims.command_path].command
        address = (
            (Paragraph(verbatim_text(claims.unconfirmed_email)),) if claims.command_path == CHANGE_EMAIL_PATH else ()
        )
        button = Button(
            command.title or command.description, claims.command_path, tuple(claims.command_arguments.items())
        )
        return Reply((Heading(command.description), *address, ButtonRow((button,))), locale=ctx.locale)

    async def _find_invitation(self, claims: LinkClaims, http_request: fastapi.Request) -> Reply | None:
        """Return the invitation to the link's group, if the user has not been active there yet."""
        if GROUP_PARAM not in claims.command_arguments:
            return None
        arguments = {GROUP_PARAM: claims.command_arguments[GROUP_PARAM]}
        response = await self._engine.handle(
            self._make_request(claims, http_request, SHOW_INVITATION_COMMAND_PATH, arguments, RequestSource.PAGE)
        )
        return response if isinstance(response, Reply) and response.is_successful and response.blocks else None

    async def _describe_expired_link(self, claims: LinkClaims) -> LazyText | None:
        """Return the title and status of an expired link's entity, if they are public."""
        channel = ChannelRef.for_private_conversation(claims.account)
        request = Request(
            "",
            SystemActor.PUBLIC,
            channel,
            RequestSource.PAGE,
            path=claims.command_path,
            arguments=claims.command_arguments,
        )
        response = (
            await self._engine.handle(request)
            if claims.command_path and self._is_read_only(claims.command_path)
            else None
        )
        if not isinstance(response, Reply) or not response.is_successful:
            return None
        item = response.list_item
        if item:
            title = item.title
            state = item.text
        else:
            title = get_title_from_blocks(response.blocks)
            state = Text("")
        return Text("{tie} {state}", tie=Bold(title), state=state)

    def _make_request(
        self,
        claims: LinkClaims,
        http_request: fastapi.Request,
        path: str = "",
        arguments: Mapping[str, str] | None = None,
        source: RequestSource = RequestSource.CLICK,
        id: str = "",
    ) -> Request:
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
            can_create_group=claims.can_create_group,
            auth_level=claims.auth_level,
            can_refresh_forms=True,
        )
        return Request(id, claims.account, channel, source, path=path, arguments=arguments or {}, platform_info=info)

    def _make_request_id(self, submission: FormSubmission) -> str:
        """Return an id that is the same for a repeated submission.

        Submitting Yes, No and Yes again from one page gives three different ids. That relies on this instance's memory.
        """
        digest = sha256(repr(submission.fields).encode()).hexdigest()[:16]
        last_digest, number = self._last_submissions.get(submission.page_claims.token_id, ("", 0))
        number += digest != last_digest
        self._last_submissions[submission.page_claims.token_id] = digest, number
        if len(self._last_submissions) > _MAX_TRACKED_PAGES:
            self._last_submissions.popitem(last=False)
        return f"web {submission.page_claims.token_id} {number} {digest}"

    def _is_read_only(self, path: str) -> bool:
        signature = self._engine.signatures.get(path)
        return path != CONTINUE_DRAFT_PATH if signature is None else signature.command.read_only

    def _has_entity_page(self, path: str) -> bool:
        signature = self._engine.signatures.get(path)
        return signature is not None and any(page.endswith("-") for page in signature.command.list_page_paths())

    async def _send_confirmation_link(
        self, request: Request, claims: LinkClaims, http_request: fastapi.Request
    ) -> fastapi.Response:
        """Email an unknown visitor a link that confirms their address and continues their request."""
        arguments = dict(request.arguments)
        name, address = (arguments.pop(field.name, "").strip() for field in _IDENTITY_FIELDS)
        signature = self._engine.signatures.get(request.path)
        if signature is None or not is_command_open_to_visitors(signature) or not name or not claims.group_slug:
            return self._sign_in.render_page(http_request, Text("Request a sign-in link"), status=403)

        async def show_error(message: LazyText, field: str = "own_mail") -> fastapi.Response:
            return await self._render_form_error(request, claims, FieldError(field, message))

        if sum(map(len, arguments.values())) > _MAX_LINK_ARGUMENTS_LENGTH:
            return with_status(await show_error(Text("Your text is too long. The limit is 4,000 characters."), ""), 413)
        link_claims = LinkClaims(
            self._sessions.make_submission_digest(http_request),
            request.path,
            arguments,
            claims.group_slug,
            visitor_name=name[:80],
        )
        page = await self._sign_in.send_link_email(address, link_claims, http_request, show_error=show_error)
        if not is_join_command(signature) and page.status_code == 200:
            page.headers.update(self._sessions.make_contributor_cookie_headers(link_claims))
        return page

    async def _render_form_error(self, request: Request, claims: LinkClaims, error: FieldError) -> fastapi.Response:
        """Show a submitted form again, with its values and an error."""
        identity_names = {field.name for field in _IDENTITY_FIELDS}
        arguments = {name: value for name, value in request.arguments.items() if name not in identity_names}
        form = await self._load_form(claims, replace(request, arguments=arguments))
        if isinstance(form, Form):
            form = add_form_errors(form.with_initial_values(request.arguments), (error,))
        return await self._responses.render_page(claims, form, request, arguments=arguments)

    def _render_too_long(self, http_request: fastapi.Request, title: Text) -> fastapi.Response:
        locale = negotiate_locale(http_request.headers)
        return self._layout.render_message(locale, title, Text("Please go back and shorten your text."), status=413)

    async def _call_engine(self, request: Request, claims: LinkClaims) -> Response:
        """Pass a request to the engine. An invalid or incomplete form is returned with its errors."""
        is_read_only = self._is_read_only(request.path)
        if is_read_only:
            request = replace(
                request,
                platform_info=replace(request.platform_info, email=await self._sign_in.get_email_address(claims)),
            )
            if request.source is RequestSource.CLICK and self._has_entity_page(request.path):
                request = replace(
                    request,
                    source=RequestSource.PAGE,
                    channel=ChannelRef.for_private_conversation(claims.account),
                )
        opens_form = request.source is RequestSource.SHORTCUT and not is_read_only
        response = await (self._engine.open_form(request) if opens_form else self._engine.handle(request))
        if isinstance(response, Reply) and response.field_errors:
            return await self._reopen_form(response, request)
        if isinstance(response, Form) and request.source is RequestSource.FORM and response.path == request.path:
            return response.map_fields(_flag_if_missing)
        return response

    async def _reopen_form(self, reply: Reply, request: Request) -> Response:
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
        form = await self._engine.handle(edit_request)
        if not isinstance(form, Form):
            return reply
        return add_form_errors(form, reply.field_errors)


def _get_next_path(submission: FormSubmission) -> str:
    """Return the page on which a command was started, or "" if the form names none on this site."""
    path = submission.get_field_value(_NEXT_FIELD_NAME)
    return path if LOCAL_PATH.fullmatch(path) else ""


def _with_auth(request: Request, auth: AuthLevel) -> Request:
    return replace(request, platform_info=replace(request.platform_info, auth_level=auth))


def _render_submitted_text(http_request: fastapi.Request) -> Html:
    """Render the text of a rejected submission, so that the user can copy it."""
    try:
        return render_submitted_text_for_copying(
            parse_form_fields(http_request), HtmlRenderer(locale=negotiate_locale(http_request.headers))
        )
    except BadSignatureError:
        return EMPTY_HTML


def _render_link_text(link: LinkClaims, http_request: fastapi.Request) -> Html:
    """Render the text that an unknown visitor's link carries, so that they can copy it."""
    fields = convert_arguments_to_form_fields(link.command_arguments) if link.visitor_name else ()
    return render_submitted_text_for_copying(fields, HtmlRenderer(locale=negotiate_locale(http_request.headers)))


def _render_rejected_text(response: Response, submission: FormSubmission) -> Html:
    """Render the submitted text if the command failed and its form is not shown again."""
    if isinstance(response, Form) or response.error_code in (None, ErrorCode.INCOMPLETE):
        return EMPTY_HTML
    return render_submitted_text_for_copying(submission.fields, HtmlRenderer(locale=response.locale))


def _add_identity_fields(form: Form, signature: CommandSignature) -> Form:
    identity_fields = (
        _IDENTITY_FIELDS if is_join_command(signature) else [replace(field, hint=None) for field in _IDENTITY_FIELDS]
    )
    return replace(form, fields=(*identity_fields, *form.fields))


def _add_link_ids(session: LinkClaims, link_ids: str) -> LinkClaims:
    """Add opened links to a session, keeping only as many as fit in a cookie."""
    all_ids = dict.fromkeys((*session.opened_link_hashes.split(), *link_ids.split()))
    return replace(session, opened_link_hashes=" ".join([*all_ids][-_MAX_SESSION_LINKS:]))


def _flag_if_missing(field: FormField) -> FormField:
    """Add an error to a required field that was left empty."""
    is_missing = field.required and not field.value and field.error is None
    return replace(field, error=Text("Please complete this field.")) if is_missing else field
