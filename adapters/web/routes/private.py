"""Personal pages: the inbox, the pages that links open, and all button clicks and form submissions.

GET requests are meant to change nothing, because email scanners open every link.
"""

from __future__ import annotations
import re
from collections import OrderedDict
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import replace
from datetime import timedelta
from hashlib import sha256
from typing import Final
from typing import Generic
from urllib.parse import urlencode
from markupsafe import Markup
from adapters.common.html.renderer import EMPTY_HTML
from adapters.common.html.renderer import Html
from adapters.common.html.renderer import Renderer
from adapters.common.html.renderer import first_line
from adapters.common.html.renderer import hidden_inputs
from adapters.common.links.scope import LinkScope
from adapters.common.links.sessions import Sessions
from adapters.common.links.sessions import TooLong
from adapters.common.links.sessions import fields_of
from adapters.common.links.sessions import mark_of
from adapters.common.links.signing import REVERT_PATH
from adapters.common.links.signing import BadSignatureError
from adapters.common.links.signing import LinkClaims
from adapters.common.links.signing import LinkExpiredError
from adapters.common.links.signing import LinkPurpose
from adapters.common.links.signing import LinkSigner
from adapters.common.links.start import WhoStarts
from adapters.common.rate_limits import RateLimit
from adapters.email.gateway import EmailGateway
from adapters.email.page_links import FoundPage
from adapters.email.page_links import find_page
from adapters.web.http.client_address import network
from adapters.web.http.server import redirect
from adapters.web.routes.create_group import Starting
from adapters.web.routes.post_redirect import FlashStore
from adapters.web.routes.public import FOR
from adapters.web.routes.public import Guest
from adapters.web.routes.responses import GO
from adapters.web.routes.responses import Screens
from adapters.web.routes.revert_email import RevertPage
from adapters.web.routes.sign_in import SignIn
from adapters.web.routes.sign_in import locale_of
from adapters.web.routes.sign_in import negotiate_locale
from adapters.web.views.command_labels import for_strangers
from adapters.web.views.command_labels import joins
from adapters.web.views.forms import as_sent
from adapters.web.views.forms import filled_before
from adapters.web.views.forms import parse_submission
from adapters.web.views.forms import what_was_written
from adapters.web.views.forms import with_errors
from adapters.web.views.group_header import NEW
from adapters.web.views.layout import PageLayout
from adapters.web.views.link_buttons import LinkButtons
from bot.addresses import WEB_PLATFORM
from bot.addresses import ChannelRef
from bot.addresses import canonical_mailbox
from bot.blocks import Button
from bot.blocks import ButtonRow
from bot.blocks import Heading
from bot.blocks import Paragraph
from bot.blocks import StatusLine
from bot.engine.platform import HttpRequest
from bot.engine.platform import HttpResponse
from bot.engine.platform import Services
from bot.engine.user_queue import PerUserQueue
from bot.errors import ErrorCode
from bot.errors import FieldError
from bot.framework.buttons import CHANGE_EMAIL
from bot.framework.buttons import EDIT
from bot.framework.buttons import INBOX
from bot.framework.buttons import INVITATION
from bot.framework.buttons import START
from bot.framework.buttons import YES
from bot.framework.signature import GROUP
from bot.framework.signature import WINDOW
from bot.framework.signature import CommandSignature
from bot.i18n import Bold
from bot.i18n import LazyText
from bot.i18n import Text
from bot.i18n import join_and
from bot.i18n import verbatim
from bot.models.auth import AuthLevel
from bot.models.interactions import Form
from bot.models.interactions import FormField
from bot.models.interactions import PlatformInfo
from bot.models.interactions import Reply
from bot.models.interactions import Request
from bot.models.interactions import RequestSource
from bot.models.interactions import Response
from bot.models.interactions import SystemActor
from bot.models.members import Role
from bot.models.notifications import NO_MESSAGES
from bot.models.notifications import fewer_messages
from bot.ports import ADDRESSES
from bot.ports import T
from bot.rendering.plain_text import list_buttons
from bot.rendering.reply_json import deserialize_reply
from bot.system import generate_key
from adapters.common.links.sessions import FormSubmission

_WHO_ARE_YOU: Final = (
    FormField(
        "own_name",
        Text("Your name"),
        required=True,
        hint=Text("Your name and stakeholder group appear on the public register."),
        most=80,
    ),
    FormField("own_mail", Text("Your e-mail address"), required=True, most=254),
)
"""The fields in which an unknown visitor identifies themselves."""
NEWCOMERS: Final = 300
"""Unknown visitors per network and command, such as commenting. This admits a conference, but not a bot."""
_OPENED: Final = 100
"""The number of opened links that a session tracks, and revokes on signing out."""
_CARRIED: Final = 4000
"""The characters of text that a link can carry. Longer links would not open."""
_REMEMBERED: Final = 10_000
"""The number of pages whose latest submission is remembered."""
_LOCAL: Final = re.compile(r"/(?![/\\])[!-~]{0,300}")
"""Matches a path on this server."""


class PrivatePages(Generic[T]):
    """The handlers for personal pages, which register their routes when they are created."""

    def __init__(
        self,
        services: Services[T],
        links: LinkSigner,
        mail: EmailGateway[T],
        frame: PageLayout,
        who_starts: WhoStarts,
    ) -> None:
        self._engine, self._vault, self._links, self._frame = services.engine, services.vault, links, frame
        self._sessions = Sessions(links, services.engine.store, services.vault, services.clock)
        self._sign_in = SignIn(services, links, self._sessions, mail, frame)
        self._arriving = PerUserQueue()
        """A queue per mailbox, so that two links that are followed at once create only one account."""
        self._newcomers = RateLimit(services.clock, NEWCOMERS, timedelta(days=1))
        self._sent: OrderedDict[str, tuple[str, int]] = OrderedDict()
        self._said = FlashStore()
        self._scope = LinkScope(services)
        self._openings = LinkButtons(services.engine)
        self._screens = Screens(services.engine, links, frame)
        self.starting = Starting(services, links, self._sessions, self._sign_in, frame, who_starts)
        services.serve("GET", "/in", self._sign_in.show)
        services.serve("POST", "/in", self._sign_in.answer)
        services.serve("GET", "/in/*", self.follow)
        services.serve("POST", "/in/*", self.one_click)
        revert = RevertPage(services.engine, links, frame)
        services.serve("GET", f"{REVERT_PATH}*", revert.show)
        services.serve("POST", f"{REVERT_PATH}*", revert.submit)
        services.serve("GET", "/inbox", self.inbox)
        services.serve("POST", "/do", self.do)
        services.serve("GET", "/do", self.inbox)  # A browser may restore its last page by GET.
        services.serve("GET", "/said/*", self.said)
        services.serve("GET", "/ask/*", self.open)

    async def settle(self) -> None:
        """Send all emails that were deferred until after a response, and wait for them."""
        await self._sign_in.settle()

    # GET handlers

    async def guest(self, arrived: HttpRequest, place: str) -> Guest | None:
        """Return the signed-in viewer of a group's page or calendar, or None for an anonymous request."""
        if arrived.path == f"/{place}.ics" and FOR in arrived.query:
            return await self._subscriber(arrived.query[FOR], place)
        claims = await self._sessions.of(arrived.headers)
        if claims is None:
            return None
        claims = replace(claims, place=place)
        return await self._screens.guest(claims, self._request(claims, arrived))

    async def _subscriber(self, written: str, place: str) -> Guest | None:
        """Authenticate a calendar client by the token in its URL, because it cannot sign in."""
        with suppress(BadSignatureError, LinkExpiredError):
            claims, _ = await self._sessions.read(LinkPurpose.CALENDAR, written)
            return Guest(claims.account, hidden_inputs()) if claims.place == place else None
        return None

    async def inbox(self, arrived: HttpRequest) -> HttpResponse:
        """Show the user's inbox, or the sign-in page if there is no session."""
        claims = await self._sessions.of(arrived.headers)
        if claims is None:
            return self._sign_in.page(arrived, Text("Get your link"), status=403)
        request = self._request(claims, arrived, INBOX)
        response = await self._engine.handle(request)
        sidebar = await self._sign_in.beside_inbox(claims, response.reader)
        return await self._screens.page(claims, response, request, beside=sidebar)

    async def follow(self, arrived: HttpRequest) -> HttpResponse:
        """Verify a personal link, and show the page or form that it leads to.

        Nothing is submitted, except that a contribution is posted at once if the link is opened in the
        browser that wrote it.
        """
        try:
            claims, issued_at = await self._sessions.read(LinkPurpose.LINK, arrived.path.removeprefix("/in/"))
        except LinkExpiredError as error:
            subject = await self._was_for(error.was)
            entered_text = _carried(error.was, arrived)
            return self._sign_in.page(
                arrived, Text("This link has ended"), subject, status=403, below=entered_text
            )
        except BadSignatureError:
            advice = Text("E-mail programs sometimes break long lines: copy all of it, or get a new one.")
            return self._sign_in.page(arrived, Text("This link is not complete"), advice, status=404)
        if claims.path == START and not claims.user:
            return await self.starting.first(arrived)
        link_id, path = mark_of(arrived.path.removeprefix("/in/")), claims.path or INBOX
        claims = self._scope.opened(claims, link_id, issued_at)
        session = await self._sessions.of(arrived.headers)
        request = self._request(
            claims,
            arrived,
            path,
            claims.given,
            RequestSource.PRESS if not claims.place else RequestSource.FORM,
        )
        if (
            claims.name
            and self._sessions.has_written(claims, arrived.headers)
            and not await self._scope.was_used(claims)
        ):
            return await self._post_written(claims, session, arrived)
        if (claims.path, claims.given) == NO_MESSAGES:
            ctx = await self._screens.call(self._request(claims, arrived))
            response: Response = Reply(fewer_messages(), reader=ctx.locale)
        elif self._reads(path):
            auth = session.auth if session and session.user == claims.user else claims.auth
            page_request = self._request(claims, arrived, path, claims.given, RequestSource.PAGE)
            response = await self._engine.handle(_with_auth(page_request, auth))
        elif WINDOW in claims.given:  # A draft holds values that the form cannot carry.
            response = await self._engine.form(self._request(claims, arrived, path, claims.given))
            claims = replace(claims, given={})
        elif GROUP in claims.given or path == CHANGE_EMAIL:
            response = await self._asked_first(claims, arrived)
        else:
            response = await self._engine.form(
                self._request(claims, arrived, path, claims.given, RequestSource.FORM), keep=False
            )
            # The visitor filled in the form before requesting the link.
            if claims.name and isinstance(response, Form):
                response = filled_before(response, claims.given, ends=joins(self._engine.specs[claims.path]))
        if is_restricted := await self._scope.is_limited(claims, session):
            if path == INBOX and isinstance(response, Reply):
                items = self._scope.of_inbox(claims, response.blocks)
                response = replace(response, blocks=(Heading(Text("Inbox")), *items) if items else ())
            if not claims.about or (isinstance(response, Reply) and not response.blocks):
                return self._sign_in.link_was_used(arrived)
        is_new_in_session = (
            session is not None and session.user == claims.user and link_id not in session.opened
        )
        headers = self._sessions.begun(_opens(session, link_id)) if session and is_new_in_session else None
        invitation = await self._invitation(claims, arrived) if self._reads(path) else None
        return await self._screens.page(
            claims,
            response,
            request,
            given=claims.given,
            headers=headers,
            invited=invitation,
            is_limited=is_restricted,
            below=_carried(claims, arrived) if isinstance(response, Reply) else EMPTY_HTML,
        )

    async def _post_written(
        self, who: LinkClaims, session: LinkClaims | None, arrived: HttpRequest
    ) -> HttpResponse:
        """Post the contribution that an unknown visitor submitted, now that their address is confirmed."""
        request = self._request(
            who, arrived, who.path, who.given, RequestSource.FORM, id=f"web link {who.opened}"
        )
        async with self._arriving.of(canonical_mailbox(who.mail)):
            return await self._greet(request, FormSubmission(who, session, as_sent(who.given)), who, arrived)

    async def said(self, arrived: HttpRequest) -> HttpResponse:
        """Show the result of a form submission, or redirect to the inbox if it is not available."""
        session = await self._sessions.of(arrived.headers)
        page = self._said.read(arrived.path, session.key if session else "")
        if page is None and session is not None:  # The server may have restarted since the submission.
            page = await self._said_before(session, arrived)
        return page or redirect("/inbox")

    async def _said_before(self, session: LinkClaims, arrived: HttpRequest) -> HttpResponse | None:
        """Render the reply that was stored under the request's idempotency key, if it is this session's."""
        try:
            claims, _ = self._links.read(LinkPurpose.SAID, arrived.path.removeprefix("/said/"))
        except (BadSignatureError, LinkExpiredError):
            return None
        stored = await self._engine.store.read(lambda tx: tx.recall(claims.path))
        if stored is None or claims.key != session.key:
            return None
        reply = deserialize_reply(stored) if stored else Reply.of(Text("This was done already."))
        request = self._request(session, arrived)
        ctx = await self._screens.call(request)
        return await self._screens.page(session, replace(reply, reader=ctx.locale), request)

    async def open(self, arrived: HttpRequest) -> HttpResponse:
        """Show the reply or form of the command at `/ask/…` to a signed-in user."""
        path = arrived.path.removeprefix("/ask/").replace(".", " ")
        signature = self._engine.specs.get(path)
        claims = await self._sessions.of(arrived.headers)
        if claims is None:
            return redirect("/inbox")
        request = self._request(claims, arrived, path, arrived.query)
        if signature is None:
            current_path = f"{arrived.path}?{urlencode(arrived.query)}"
            page = await self._screens.new(claims, request, current_path) if path == NEW else None
            return page or redirect("/inbox")
        if not self._openings.address(Button(signature.command.description, path, (*arrived.query.items(),))):
            response = await self._engine.form(replace(request, source=RequestSource.FORM), keep=False)
        elif signature.command.read_only:
            response = await self._answer(request, claims)
        else:
            response = await self._engine.form(request, keep=False)
        if canonical_path := self._openings.instead(path, request.given, response):
            return redirect(canonical_path)
        hidden_values = dict(response.kept) if isinstance(response, Form) else None
        return await self._screens.page(claims, response, request, given=hidden_values)

    async def by_id(self, arrived: HttpRequest, group_id: str, short: str) -> HttpResponse | None:
        """Redirect a member to an entity's page, from a URL that has the group's id instead of its address.

        Returns:
            The redirect, or None if the user is not a member or the entity has no page.
        """
        claims = await self._sessions.of(arrived.headers)
        if claims is None:
            return redirect("/inbox")
        request = self._request(claims, arrived, given={GROUP: group_id})

        def load(tx: T) -> FoundPage | None:
            ctx = self._engine.make_context(tx, request, request.given)
            return find_page(ctx, short) if ctx.membership_or_none else None

        page = await self._engine.store.read(load)
        return page and redirect(f"/ask/{page.path.replace(' ', '.')}?{urlencode(page.given)}")

    async def ask(self, arrived: HttpRequest, place: str, below: str) -> HttpResponse | None:
        """Show a group's "New" page, or a command's form prefilled from the query string.

        If the command is open to anyone, a visitor who is not signed in is also asked to identify themselves.

        Returns:
            The page, or None if it does not exist for this visitor.
        """
        path = below.removeprefix("ask/").replace(".", " ")
        signature = self._engine.specs.get(path)
        claims = await self._sessions.of(arrived.headers)
        claims = replace(claims or LinkClaims(""), place=place)
        if below == NEW:
            return await self._screens.new(claims, self._request(claims, arrived), arrived.path)
        if signature is None or signature.command.read_only:
            return None
        request = self._request(claims, arrived, path, arrived.query, RequestSource.FORM)
        ctx = await self._screens.call(request)
        public_from = ctx.group_or_none.public_from if ctx.group_or_none else None
        if ctx.membership_or_none is None and (public_from is None or public_from > ctx.now):
            return None
        if not claims.user and not for_strangers(signature):
            return self._sign_in.page(
                arrived, Text("This page is for members of {group}", group=ctx.group.name), status=403
            )
        if not claims.user and not self._sign_in.works:
            names = await self._engine.store.read(lambda tx: tx.in_role(ctx.group.id, Role.COORDINATOR))
            advice = Text("{names} can let you in.", names=join_and(*names))
            return self._sign_in.page(arrived, Text("Join {group}", group=ctx.group.name), advice)
        return await self._screens.page(
            claims, await self._form(claims, request), request, given=arrived.query
        )

    async def form_on_page(self, arrived: HttpRequest, place: str, button: Button) -> Html:
        """Render a button's form without its title, or empty HTML if the visitor may not use it."""
        claims = replace(await self._sessions.of(arrived.headers) or LinkClaims(""), place=place)
        request = self._request(claims, arrived, button.path, dict(button.values), RequestSource.FORM)
        form = await self._form(claims, request)
        if not isinstance(form, Form):
            return EMPTY_HTML
        return self._screens.form(
            form, await self._screens.guest(claims, request), request.given, has_title=False
        )

    async def _form(self, who: LinkClaims, request: Request) -> Response:
        response = await self._engine.form(request, keep=False)
        if not who.user and isinstance(response, Form):
            return _asks_who(response, self._engine.specs[request.path])
        return response

    # POST handlers

    async def do(self, arrived: HttpRequest) -> HttpResponse:
        """Authenticate and execute a button click or form submission from any page."""
        try:
            submission = await self._sessions.posted(arrived)
            claims = submission.page
            if submission.one(GO):
                return await self._go(submission, arrived)
            request = parse_submission(
                submission.fields, self._request(claims, arrived, id=self._id(submission))
            )
        except LinkExpiredError as error:
            return await self._too_old(error.was, arrived)
        except TooLong:
            return self._too_long(arrived, Text("Your text is too long."))
        except (BadSignatureError, ValueError):
            return self._sign_in.page(arrived, Text("Get your link"), status=403, below=_written(arrived))
        if not claims.user:
            return await self._introduce(request, claims, arrived)
        if not claims.name:
            return await self._do(request, submission, claims, arrived)
        async with self._arriving.of(canonical_mailbox(claims.mail)):
            return await self._greet(request, submission, claims, arrived)

    async def _go(self, posted: FormSubmission, arrived: HttpRequest) -> HttpResponse:
        """Start a session for a user who arrived by link, and redirect to the page that they chose.

        Raises:
            BadSignatureError: The target is not a local path, or the user is unknown.
        """
        claims, target = posted.page, posted.one(GO)
        if not claims.user or claims.name or not _LOCAL.fullmatch(target):
            raise BadSignatureError
        if await self._scope.is_limited(claims, posted.session):
            return self._sign_in.link_was_used(arrived)
        session = await self._get_session(posted, claims, is_limited=False)
        await self._scope.use(claims)
        return redirect(target, headers=self._sessions.begun(session))

    async def _too_old(self, page: LinkClaims, arrived: HttpRequest) -> HttpResponse:
        """Respond to a submission from an expired page, executing nothing and keeping the entered text."""
        title, session = Text("This page is too old"), await self._sessions.of(arrived.headers)
        claims = replace(session or LinkClaims(""), place=page.place)
        with suppress(BadSignatureError, ValueError):
            request = parse_submission(fields_of(arrived), self._request(claims, arrived))
            if request.source is RequestSource.FORM and not request.draft and claims.user == page.user:
                expiry_error = FieldError(
                    "", Text("This page was open for a long time. Please send it again.")
                )
                return await self._asks_again(request, claims, expiry_error)
        if session is None or session.user != page.user:
            return self._sign_in.page(arrived, title, status=403, below=_written(arrived))
        request = self._request(claims, arrived)
        advice = Paragraph(Text("Nothing was changed. Go back, load the page again, and press once more."))
        reply = Reply(
            (Heading(title), advice), ErrorCode.NOT_ALLOWED, reader=(await self._screens.call(request)).locale
        )
        return await self._screens.page(claims, reply, request, below=_written(arrived))

    async def _greet(
        self, request: Request, posted: FormSubmission, who: LinkClaims, arrived: HttpRequest
    ) -> HttpResponse:
        """Execute the request of a visitor who has just confirmed their email address.

        One mailbox is one person, with one vote. At some providers a variant of an address belongs to
        someone else, so only the exact known address opens an existing account. For a variant, a new link
        is sent to the known address.
        """
        accounts = await self._sign_in.in_mailbox(who.mail)
        client_network = network(arrived.address)
        signature = self._engine.specs.get(request.path)
        if client_network and signature is not None and not joins(signature):
            if self._newcomers.holds(f"{client_network} {request.path}"):
                title = Text("Very many people wrote from your network today. Try again tomorrow.")
                return self._sign_in.page(arrived, title, status=429)
            self._newcomers.count(f"{client_network} {request.path}")
        same_account = next(
            (account for account, address in accounts.items() if address.casefold() == who.mail.casefold()),
            None,
        )
        if accounts and same_account is None:
            link_claims = LinkClaims(generate_key(), request.path, request.given, who.place, name=who.name)
            return await self._sign_in.invite(next(iter(accounts.values())), link_claims, arrived)
        if same_account is not None:
            who = replace(who, user=same_account.user)
        return await self._do(replace(request, actor=who.account), posted, who, arrived)

    async def _do(
        self, request: Request, posted: FormSubmission, who: LinkClaims, arrived: HttpRequest
    ) -> HttpResponse:
        """Execute a submission within its link's scope, update the session, and redirect to the result."""
        is_restricted = await self._scope.is_limited(who, posted.session)
        if is_restricted and not await self._scope.allows(who, request):
            return self._sign_in.link_was_used(arrived)
        session = await self._get_session(posted, who, is_limited=is_restricted)
        request = _with_auth(request, AuthLevel.LINK if is_restricted else session.auth)
        if not who.name:
            await self._scope.use(who)
        resolved = await self._scope.meant(request) or request
        response = await self._answer(request, who)
        has_changed = isinstance(response, Reply) and response.accepted and not self._reads(request.path)
        if who.name and not has_changed:  # A newcomer gets no session until their email address is stored.
            return await self._screens.page(who, response, resolved, below=_lost(response, posted))
        if who.name:
            await self._scope.use(who)
        subject_link: Html | Markup = EMPTY_HTML
        footer: Html | Markup = _lost(response, posted)
        if isinstance(response, Reply) and has_changed:
            subject_link = await self._screens.about(who, resolved, response)
            if who.name and who.mail and not is_restricted:
                if not await self._sign_in.address_of(who):
                    await self._vault.put(ADDRESSES, str(who.account), who.mail)
                self._links.together.note(str(who.account), network(arrived.address))
            if session.is_unreported and not response.is_farewell:
                summary = response.brief or first_line(response.instead or response.blocks)
                if request.path != CHANGE_EMAIL:  # That command notifies the previous address.
                    self._sign_in.later(self._sign_in.confirm(who, summary, response.reader, request))
                session = replace(session, is_unreported=False)
            footer = EMPTY_HTML if is_restricted else await self._screens.more(who, request, response)
        headers = {} if is_restricted or session == posted.session else self._sessions.begun(session)
        who = who if is_restricted else LinkClaims(who.user, place=who.place)
        page = await self._screens.page(
            who,
            response,
            resolved,
            about=subject_link,
            below=footer,
            headers=headers,
            is_limited=is_restricted,
        )
        flash_key = self._links.sign(LinkPurpose.SAID, LinkClaims("", request.id, key=session.key))
        canonical_path = (
            ""
            if is_restricted or has_changed
            else self._openings.instead(resolved.path, resolved.given, response)
        )
        return self._said.keep(flash_key, session.key, page, canonical_path)

    async def _get_session(self, posted: FormSubmission, who: LinkClaims, *, is_limited: bool) -> LinkClaims:
        """Return the browser's session, or a new one. A sign-in link verifies it, unless another page has used it."""
        session = posted.session
        if session is None or session.user != who.user:
            session = LinkClaims(
                who.user, is_unreported=is_limited or not who.name, started_at=posted.received_at
            )
        if who.by_link and who.is_verified and not await self._scope.is_limited(who, None):
            session = replace(session, is_verified=True)
        return replace(_opens(session, who.opened), key=session.key or generate_key())

    async def one_click(self, arrived: HttpRequest) -> HttpResponse:
        """Execute a restricted link's command without showing a page, for one-click unsubscribe (RFC 8058)."""
        try:
            claims, _ = await self._sessions.read(LinkPurpose.LINK, arrived.path.removeprefix("/in/"))
        except (BadSignatureError, LinkExpiredError):
            return HttpResponse(404)
        if claims.is_limited:
            source = RequestSource.PRESS if GROUP in claims.given else RequestSource.FORM
            await self._engine.handle(
                self._request(claims, arrived, claims.path, claims.given, source, id=generate_key())
            )
        return HttpResponse(200)

    # Helpers

    async def _asked_first(self, who: LinkClaims, arrived: HttpRequest) -> Reply:
        """Build a reply with the button that runs a link's command."""
        ctx = await self._screens.call(self._request(who, arrived))
        command = self._engine.specs[who.path].command
        address = (Paragraph(verbatim(who.mail)),) if who.path == CHANGE_EMAIL else ()
        button = Button(command.title or command.description, who.path, tuple(who.given.items()))
        return Reply((Heading(command.description), *address, ButtonRow((button,))), reader=ctx.locale)

    async def _invitation(self, who: LinkClaims, arrived: HttpRequest) -> Reply | None:
        """Return the invitation to the link's group, if the user has not been active there yet."""
        if GROUP not in who.given:
            return None
        arguments = {GROUP: who.given[GROUP]}
        response = await self._engine.handle(
            self._request(who, arrived, INVITATION, arguments, RequestSource.PAGE)
        )
        return response if isinstance(response, Reply) and response.accepted and response.blocks else None

    async def _was_for(self, who: LinkClaims) -> LazyText | None:
        """Return the title and status of an expired link's entity, if they are public."""
        channel = ChannelRef.private(who.account)
        request = Request("", SystemActor.PUBLIC, channel, RequestSource.PAGE, path=who.path, given=who.given)
        response = await self._engine.handle(request) if who.path and self._reads(who.path) else None
        if not isinstance(response, Reply) or not response.accepted:
            return None
        statuses = [block.line for block in response.blocks if isinstance(block, StatusLine)]
        return Text(
            "{what} {state}",
            what=Bold(first_line(response.blocks)),
            state=statuses[0] if statuses else Text(""),
        )

    def _request(
        self,
        who: LinkClaims,
        arrived: HttpRequest,
        path: str = "",
        given: Mapping[str, str] | None = None,
        door: RequestSource = RequestSource.PRESS,
        id: str = "",
    ) -> Request:
        channel = ChannelRef(WEB_PLATFORM, "", who.place) if who.place else ChannelRef.private(who.account)
        info = PlatformInfo(
            name=who.name,
            mail=who.mail,
            locale=locale_of(arrived.headers),
            may_start=who.starts,
            auth=who.auth,
        )
        return Request(id, who.account, channel, door, path=path, given=given or {}, known=info)

    def _id(self, posted: FormSubmission) -> str:
        """Return an id that is the same for a repeated submission.

        Submitting Yes, No and Yes again from one page gives three different ids.
        """
        digest = sha256(repr(posted.fields).encode()).hexdigest()[:16]
        last_digest, number = self._sent.get(posted.page.key, ("", 0))
        number += digest != last_digest
        self._sent[posted.page.key] = digest, number
        if len(self._sent) > _REMEMBERED:
            self._sent.popitem(last=False)
        return f"web {posted.page.key} {number} {digest}"

    def _reads(self, path: str) -> bool:
        signature = self._engine.specs.get(path)
        return path != YES if signature is None else signature.command.read_only

    def _has_page(self, path: str) -> bool:
        signature = self._engine.specs.get(path)
        return signature is not None and any(page.endswith("-") for page in signature.command.list_pages())

    async def _introduce(self, request: Request, who: LinkClaims, arrived: HttpRequest) -> HttpResponse:
        """Email an unknown visitor a link that confirms their address and continues their request."""
        arguments = dict(request.given)
        name, address = (arguments.pop(field.name, "").strip() for field in _WHO_ARE_YOU)
        signature = self._engine.specs.get(request.path)
        if signature is None or not for_strangers(signature) or not name or not who.place:
            return self._sign_in.page(arrived, Text("Get your link"), status=403)

        async def show_error(message: LazyText, field: str = "own_mail") -> HttpResponse:
            return await self._asks_again(request, who, FieldError(field, message))

        if sum(map(len, arguments.values())) > _CARRIED:
            return replace(
                await show_error(Text("Your text is too long: 4,000 characters fit."), ""), status=413
            )
        link_claims = LinkClaims(
            self._sessions.key_of(arrived), request.path, arguments, who.place, name=name[:80]
        )
        page = await self._sign_in.invite(address, link_claims, arrived, again=show_error)
        if joins(signature) or page.status != 200:
            return page
        return replace(page, headers=self._sessions.wrote(link_claims))

    async def _asks_again(self, request: Request, who: LinkClaims, fault: FieldError) -> HttpResponse:
        """Show a submitted form again, with its values and an error."""
        identity_names = {field.name for field in _WHO_ARE_YOU}
        arguments = {name: value for name, value in request.given.items() if name not in identity_names}
        form = await self._form(who, replace(request, given=arguments))
        if isinstance(form, Form):
            form = with_errors(form.filled(request.given), (fault,))
        return await self._screens.page(who, form, request, given=arguments)

    def _too_long(self, arrived: HttpRequest, title: Text) -> HttpResponse:
        locale = negotiate_locale(arrived.headers)
        main = Renderer(reader=locale).page((Heading(title), Paragraph(Text("Go back, and shorten it."))))
        return self._frame.private(main, locale, title, status=413)

    async def _answer(self, request: Request, who: LinkClaims) -> Response:
        """Pass a request to the engine. An invalid or incomplete form is returned with its errors."""
        is_read_only = self._reads(request.path)
        if is_read_only:
            request = replace(request, known=replace(request.known, mail=await self._sign_in.address_of(who)))
            if request.source is RequestSource.PRESS and self._has_page(request.path):
                request = replace(request, source=RequestSource.PAGE, channel=ChannelRef.private(who.account))
        opens_form = request.source is RequestSource.SHORTCUT and not is_read_only
        response = await (self._engine.form(request) if opens_form else self._engine.handle(request))
        if isinstance(response, Reply) and response.faults:
            return await self._mended(response, request)
        if (
            isinstance(response, Form)
            and request.source is RequestSource.FORM
            and response.path == request.path
        ):
            return response.map_fields(_needed)
        return response

    async def _mended(self, refused: Reply, request: Request) -> Response:
        """Turn a reply with field errors into the form, with its values and errors."""
        edit = next((button for button in list_buttons(refused.blocks) if button.path == EDIT), None)
        if edit is None:
            return refused
        edit_request = replace(
            request,
            id=generate_key(),
            source=RequestSource.PRESS,
            path=EDIT,
            given=dict(edit.values),
            draft="",
        )
        form = await self._engine.handle(edit_request)
        if not isinstance(form, Form):
            return refused
        return with_errors(form, refused.faults)


def _with_auth(request: Request, auth: AuthLevel) -> Request:
    return replace(request, known=replace(request.known, auth=auth))


def _written(arrived: HttpRequest) -> Html:
    """Render the text of a rejected submission, so that the user can copy it."""
    try:
        return what_was_written(fields_of(arrived), Renderer(reader=negotiate_locale(arrived.headers)))
    except BadSignatureError:
        return EMPTY_HTML


def _carried(link: LinkClaims, arrived: HttpRequest) -> Html:
    """Render the text that an unknown visitor's link carries, so that they can copy it."""
    fields = as_sent(link.given) if link.name else ()
    return what_was_written(fields, Renderer(reader=negotiate_locale(arrived.headers)))


def _lost(answer: Response, posted: FormSubmission) -> Html:
    """Render the submitted text if the command failed and its form is not shown again."""
    if isinstance(answer, Form) or answer.why in (None, ErrorCode.INCOMPLETE):
        return EMPTY_HTML
    return what_was_written(posted.fields, Renderer(reader=answer.reader))


def _asks_who(form: Form, spec: CommandSignature) -> Form:
    identity_fields = _WHO_ARE_YOU if joins(spec) else [replace(field, hint=None) for field in _WHO_ARE_YOU]
    return replace(form, fields=(*identity_fields, *form.fields))


def _opens(session: LinkClaims, marks: str) -> LinkClaims:
    """Add opened links to a session, keeping only as many as fit in a cookie."""
    all_ids = dict.fromkeys((*session.opened.split(), *marks.split()))
    return replace(session, opened=" ".join([*all_ids][-_OPENED:]))


def _needed(field: FormField) -> FormField:
    """Add an error to a required field that was left empty."""
    is_missing = field.required and not field.value and field.fault is None
    return replace(field, fault=Text("Please fill this in.")) if is_missing else field
