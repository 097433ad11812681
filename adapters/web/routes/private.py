"""What one person sees and does in a browser: the inbox, the page behind a link, and every button and form of every
page. Reading changes nothing, since programs open each link in an e-mail, too."""

from __future__ import annotations

import re
from collections import OrderedDict
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import replace
from datetime import timedelta
from hashlib import sha256
from typing import Final, Generic
from urllib.parse import urlencode

from markupsafe import Markup

from adapters.common.html.renderer import EMPTY_HTML, Html, Renderer, first_line, hidden_inputs
from adapters.common.links.scope import LinkScope
from adapters.common.links.sessions import Posted, Sessions, TooLong, fields_of, mark_of
from adapters.common.links.signing import (
    REVERT_PATH,
    BadSignatureError,
    LinkClaims,
    LinkExpiredError,
    LinkPurpose,
    LinkSigner,
)
from adapters.common.links.start import WhoStarts
from adapters.common.rate_limits import RateLimit
from adapters.email.gateway import EmailGateway
from adapters.email.page_links import FoundPage, find_page
from adapters.web.http.client_address import network
from adapters.web.http.server import redirect
from adapters.web.routes.create_group import Starting
from adapters.web.routes.post_redirect import FlashStore
from adapters.web.routes.public import FOR, Guest
from adapters.web.routes.responses import GO, Screens
from adapters.web.routes.revert_email import RevertPage
from adapters.web.routes.sign_in import SignIn, locale_of, negotiate_locale
from adapters.web.views.command_labels import for_strangers, joins
from adapters.web.views.forms import as_sent, filled_before, parse_submission, what_was_written, with_errors
from adapters.web.views.group_header import NEW
from adapters.web.views.layout import PageLayout
from adapters.web.views.link_buttons import LinkButtons
from bot.addresses import WEB_PLATFORM, ChannelRef, canonical_mailbox
from bot.blocks import Button, ButtonRow, Heading, Paragraph, StatusLine
from bot.engine.platform import HttpRequest, HttpResponse, Services
from bot.engine.user_queue import PerUserQueue
from bot.errors import ErrorCode, FieldError
from bot.framework.buttons import CHANGE_EMAIL, EDIT, INBOX, INVITATION, START, YES
from bot.framework.signature import GROUP, WINDOW, CommandSignature
from bot.i18n import Bold, LazyText, Text, join_and, verbatim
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
)
from bot.models.members import Role
from bot.models.notifications import NO_MESSAGES, fewer_messages
from bot.ports import ADDRESSES, T
from bot.rendering.plain_text import list_buttons
from bot.rendering.reply_json import deserialize_reply
from bot.system import generate_key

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
"""Asked of somebody whom we do not know yet."""
NEWCOMERS: Final = 300
"""People whom we did not know who can comment from one network in a day; as many can sign. A conference, no machine."""
_OPENED: Final = 100
"""Links that end when somebody signs out where they opened them."""
_CARRIED: Final = 4000
"""Characters that a link carries. Longer ones would not open."""
_REMEMBERED: Final = 10_000
"""Pages whose last sent form we remember."""
_LOCAL: Final = re.compile(r"/(?![/\\])[!-~]{0,300}")
"""An address on this server."""


class PrivatePages(Generic[T]):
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
        """Who comes for the first time, by mailbox: two links that are followed at once make one account."""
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
        services.serve("GET", "/do", self.inbox)  # A browser opens its last page again.
        services.serve("GET", "/said/*", self.said)
        services.serve("GET", "/ask/*", self.open)

    async def settle(self) -> None:
        """Waits until what is sent behind an answer has been sent."""
        await self._sign_in.settle()

    # Reading

    async def guest(self, arrived: HttpRequest, place: str) -> Guest | None:
        """Who is signed in, on a page of the group with the address `place`."""
        if arrived.path == f"/{place}.ics" and FOR in arrived.query:
            return await self._subscriber(arrived.query[FOR], place)
        who = await self._sessions.of(arrived.headers)
        if who is None:
            return None
        who = replace(who, place=place)
        return await self._screens.guest(who, self._request(who, arrived))

    async def _subscriber(self, written: str, place: str) -> Guest | None:
        """Whose calendar asks: programs do not sign in."""
        with suppress(BadSignatureError, LinkExpiredError):
            who, _ = await self._sessions.read(LinkPurpose.CALENDAR, written)
            return Guest(who.account, hidden_inputs()) if who.place == place else None
        return None

    async def inbox(self, arrived: HttpRequest) -> HttpResponse:
        who = await self._sessions.of(arrived.headers)
        if who is None:
            return self._sign_in.page(arrived, Text("Get your link"), status=403)
        request = self._request(who, arrived, INBOX)
        answer = await self._engine.handle(request)
        beside = await self._sign_in.beside_inbox(who, answer.reader)
        return await self._screens.page(who, answer, request, beside=beside)

    async def follow(self, arrived: HttpRequest) -> HttpResponse:
        """The page to which a link leads."""
        try:
            who, made = await self._sessions.read(LinkPurpose.LINK, arrived.path.removeprefix("/in/"))
        except LinkExpiredError as ended:
            was_for, written = await self._was_for(ended.was), _carried(ended.was, arrived)
            return self._sign_in.page(
                arrived, Text("This link has ended"), was_for, status=403, below=written
            )
        except BadSignatureError:
            advice = Text("E-mail programs sometimes break long lines: copy all of it, or get a new one.")
            return self._sign_in.page(arrived, Text("This link is not complete"), advice, status=404)
        if who.path == START and not who.user:
            return await self.starting.first(arrived)
        mark, path = mark_of(arrived.path.removeprefix("/in/")), who.path or INBOX
        who, session = self._scope.opened(who, mark, made), await self._sessions.of(arrived.headers)
        request = self._request(
            who, arrived, path, who.given, RequestSource.PRESS if not who.place else RequestSource.FORM
        )
        if (
            who.name
            and self._sessions.has_written(who, arrived.headers)
            and not await self._scope.was_used(who)
        ):
            return await self._post_written(who, session, arrived)
        if (who.path, who.given) == NO_MESSAGES:
            call = await self._screens.call(self._request(who, arrived))
            answer: Response = Reply(fewer_messages(), reader=call.locale)
        elif self._reads(path):
            auth = session.auth if session and session.user == who.user else who.auth
            page = self._request(who, arrived, path, who.given, RequestSource.PAGE)
            answer = await self._engine.handle(_with_auth(page, auth))
        elif WINDOW in who.given:  # A draft keeps what a form cannot hold.
            answer = await self._engine.form(self._request(who, arrived, path, who.given))
            who = replace(who, given={})
        elif GROUP in who.given or path == CHANGE_EMAIL:
            answer = await self._asked_first(who, arrived)
        else:
            answer = await self._engine.form(
                self._request(who, arrived, path, who.given, RequestSource.FORM), keep=False
            )
            if who.name and isinstance(answer, Form):  # They filled it in before they got the link.
                answer = filled_before(answer, who.given, ends=joins(self._engine.specs[who.path]))
        if is_limited := await self._scope.is_limited(who, session):
            if path == INBOX and isinstance(answer, Reply):
                waiting = self._scope.of_inbox(who, answer.blocks)
                answer = replace(answer, blocks=(Heading(Text("Inbox")), *waiting) if waiting else ())
            if not who.about or (isinstance(answer, Reply) and not answer.blocks):
                return self._sign_in.link_was_used(arrived)
        known = session is not None and session.user == who.user and mark not in session.opened
        headers = self._sessions.begun(_opens(session, mark)) if session and known else None
        invited = await self._invitation(who, arrived) if self._reads(path) else None
        return await self._screens.page(
            who,
            answer,
            request,
            given=who.given,
            headers=headers,
            invited=invited,
            is_limited=is_limited,
            below=_carried(who, arrived) if isinstance(answer, Reply) else EMPTY_HTML,
        )

    async def _post_written(
        self, who: LinkClaims, session: LinkClaims | None, arrived: HttpRequest
    ) -> HttpResponse:
        """A stranger who wrote something opens the link that proves their address. They have pressed its button
        already."""
        request = self._request(
            who, arrived, who.path, who.given, RequestSource.FORM, id=f"web link {who.opened}"
        )
        async with self._arriving.of(canonical_mailbox(who.mail)):
            return await self._greet(request, Posted(who, session, as_sent(who.given)), who, arrived)

    async def said(self, arrived: HttpRequest) -> HttpResponse:
        """What was answered to a form that somebody sent."""
        session = await self._sessions.of(arrived.headers)
        sent = self._said.read(arrived.path, session.key if session else "")
        if sent is None and session is not None:  # We may have started again since.
            sent = await self._said_before(session, arrived)
        return sent or redirect("/inbox")

    async def _said_before(self, session: LinkClaims, arrived: HttpRequest) -> HttpResponse | None:
        """The answer that is stored with what was done."""
        try:
            known, _ = self._links.read(LinkPurpose.SAID, arrived.path.removeprefix("/said/"))
        except (BadSignatureError, LinkExpiredError):
            return None
        stored = await self._engine.store.read(lambda tx: tx.recall(known.path))
        if stored is None or known.key != session.key:
            return None
        reply = deserialize_reply(stored) if stored else Reply.of(Text("This was done already."))
        request = self._request(session, arrived)
        call = await self._screens.call(request)
        return await self._screens.page(session, replace(reply, reader=call.locale), request)

    async def open(self, arrived: HttpRequest) -> HttpResponse:
        """What a button of the inbox leads to: a list, or a form."""
        path = arrived.path.removeprefix("/ask/").replace(".", " ")
        spec, who = self._engine.specs.get(path), await self._sessions.of(arrived.headers)
        if who is None:
            return redirect("/inbox")
        request = self._request(who, arrived, path, arrived.query)
        if spec is None:
            here = f"{arrived.path}?{urlencode(arrived.query)}"
            return (await self._screens.new(who, request, here) if path == NEW else None) or redirect(
                "/inbox"
            )
        if not self._openings.address(Button(spec.command.description, path, (*arrived.query.items(),))):
            answer = await self._engine.form(replace(request, source=RequestSource.FORM), keep=False)
        elif spec.command.read_only:
            answer = await self._answer(request, who)
        else:
            answer = await self._engine.form(request, keep=False)
        if instead := self._openings.instead(path, request.given, answer):
            return redirect(instead)
        kept = dict(answer.kept) if isinstance(answer, Form) else None
        return await self._screens.page(who, answer, request, given=kept)

    async def by_id(self, arrived: HttpRequest, group_id: str, short: str) -> HttpResponse | None:
        """Leads members to the page of a thing, where the id of its group stands in place of an address."""
        who = await self._sessions.of(arrived.headers)
        if who is None:
            return redirect("/inbox")
        request = self._request(who, arrived, given={GROUP: group_id})

        def look(tx: T) -> FoundPage | None:
            call = self._engine.make_context(tx, request, request.given)
            return find_page(call, short) if call.membership_or_none else None

        found = await self._engine.store.read(look)
        return found and redirect(f"/ask/{found.path.replace(' ', '.')}?{urlencode(found.given)}")

    async def ask(self, arrived: HttpRequest, place: str, below: str) -> HttpResponse | None:
        """**New**, or the form of a command, `below` the group with the address `place`. The query fills it in. People
        who are not signed in say who they are, if the command is for everybody. None: they have no such page."""
        path = below.removeprefix("ask/").replace(".", " ")
        spec, who = self._engine.specs.get(path), await self._sessions.of(arrived.headers)
        who = replace(who or LinkClaims(""), place=place)
        if below == NEW:
            return await self._screens.new(who, self._request(who, arrived), arrived.path)
        if spec is None or spec.command.read_only:
            return None
        request = self._request(who, arrived, path, arrived.query, RequestSource.FORM)
        call = await self._screens.call(request)
        since = call.group_or_none.public_from if call.group_or_none else None
        if call.membership_or_none is None and (since is None or since > call.now):
            return None
        if not who.user and not for_strangers(spec):
            return self._sign_in.page(
                arrived, Text("This page is for members of {group}", group=call.group.name), status=403
            )
        if not who.user and not self._sign_in.works:
            names = await self._engine.store.read(lambda tx: tx.in_role(call.group.id, Role.COORDINATOR))
            advice = Text("{names} can let you in.", names=join_and(*names))
            return self._sign_in.page(arrived, Text("Join {group}", group=call.group.name), advice)
        return await self._screens.page(who, await self._form(who, request), request, given=arrived.query)

    async def form_on_page(self, arrived: HttpRequest, place: str, button: Button) -> Html:
        """The same without its title, amid the page of a thing. Nothing where they would be refused."""
        who = replace(await self._sessions.of(arrived.headers) or LinkClaims(""), place=place)
        request = self._request(who, arrived, button.path, dict(button.values), RequestSource.FORM)
        form = await self._form(who, request)
        if not isinstance(form, Form):
            return EMPTY_HTML
        return self._screens.form(
            form, await self._screens.guest(who, request), request.given, has_title=False
        )

    async def _form(self, who: LinkClaims, request: Request) -> Response:
        answer = await self._engine.form(request, keep=False)
        if not who.user and isinstance(answer, Form):
            return _asks_who(answer, self._engine.specs[request.path])
        return answer

    # Doing

    async def do(self, arrived: HttpRequest) -> HttpResponse:
        """A button was pressed or a form sent, on any page."""
        try:
            posted = await self._sessions.posted(arrived)
            who = posted.page
            if posted.one(GO):
                return await self._go(posted, arrived)
            request = parse_submission(posted.fields, self._request(who, arrived, id=self._id(posted)))
        except LinkExpiredError as ended:
            return await self._too_old(ended.was, arrived)
        except TooLong:
            return self._too_long(arrived, Text("Your text is too long."))
        except (BadSignatureError, ValueError):
            return self._sign_in.page(arrived, Text("Get your link"), status=403, below=_written(arrived))
        if not who.user:
            return await self._introduce(request, who, arrived)
        if not who.name:
            return await self._do(request, posted, who, arrived)
        async with self._arriving.of(canonical_mailbox(who.mail)):
            return await self._greet(request, posted, who, arrived)

    async def _go(self, posted: Posted, arrived: HttpRequest) -> HttpResponse:
        """Somebody who came by a link wants to read another page. Raises BadSignatureError for what no page
        of ours sends."""
        who, to = posted.page, posted.one(GO)
        if not who.user or who.name or not _LOCAL.fullmatch(to):
            raise BadSignatureError
        if await self._scope.is_limited(who, posted.session):
            return self._sign_in.link_was_used(arrived)
        session = await self._get_session(posted, who, is_limited=False)
        await self._scope.use(who)
        return redirect(to, headers=self._sessions.begun(session))

    async def _too_old(self, page: LinkClaims, arrived: HttpRequest) -> HttpResponse:
        """A page was open for more than a day. Nothing is done, and nothing that was typed is lost."""
        title, session = Text("This page is too old"), await self._sessions.of(arrived.headers)
        who = replace(session or LinkClaims(""), place=page.place)
        with suppress(BadSignatureError, ValueError):
            request = parse_submission(fields_of(arrived), self._request(who, arrived))
            if request.source is RequestSource.FORM and not request.draft and who.user == page.user:
                late = FieldError("", Text("This page was open for a long time. Please send it again."))
                return await self._asks_again(request, who, late)
        if session is None or session.user != page.user:
            return self._sign_in.page(arrived, title, status=403, below=_written(arrived))
        request = self._request(who, arrived)
        advice = Paragraph(Text("Nothing was changed. Go back, load the page again, and press once more."))
        reply = Reply(
            (Heading(title), advice), ErrorCode.NOT_ALLOWED, reader=(await self._screens.call(request)).locale
        )
        return await self._screens.page(who, reply, request, below=_written(arrived))

    async def _greet(
        self, request: Request, posted: Posted, who: LinkClaims, arrived: HttpRequest
    ) -> HttpResponse:
        """Somebody followed the link that proves their address. One mailbox is one person, with one vote. At some
        providers another address is somebody else's mailbox, so only the one that we know opens the account."""
        known = await self._sign_in.in_mailbox(who.mail)
        crowd, spec = network(arrived.address), self._engine.specs.get(request.path)
        if crowd and spec is not None and not joins(spec):
            if self._newcomers.holds(f"{crowd} {request.path}"):
                title = Text("Very many people wrote from your network today. Try again tomorrow.")
                return self._sign_in.page(arrived, title, status=429)
            self._newcomers.count(f"{crowd} {request.path}")
        same = next((each for each, mail in known.items() if mail.casefold() == who.mail.casefold()), None)
        if known and same is None:
            again = LinkClaims(generate_key(), request.path, request.given, who.place, name=who.name)
            return await self._sign_in.invite(next(iter(known.values())), again, arrived)
        if same is not None:
            who = replace(who, user=same.user)
        return await self._do(replace(request, actor=who.account), posted, who, arrived)

    async def _do(
        self, request: Request, posted: Posted, who: LinkClaims, arrived: HttpRequest
    ) -> HttpResponse:
        is_limited = await self._scope.is_limited(who, posted.session)
        if is_limited and not await self._scope.allows(who, request):
            return self._sign_in.link_was_used(arrived)
        session = await self._get_session(posted, who, is_limited=is_limited)
        request = _with_auth(request, AuthLevel.LINK if is_limited else session.auth)
        if not who.name:
            await self._scope.use(who)
        meant = await self._scope.meant(request) or request
        answer = await self._answer(request, who)
        is_done = isinstance(answer, Reply) and answer.accepted and not self._reads(request.path)
        if who.name and not is_done:  # They are nobody's account before we keep their address.
            return await self._screens.page(who, answer, meant, below=_lost(answer, posted))
        if who.name:
            await self._scope.use(who)
        about: Html | Markup = EMPTY_HTML
        below: Html | Markup = _lost(answer, posted)
        if isinstance(answer, Reply) and is_done:
            about = await self._screens.about(who, meant, answer)
            if who.name and who.mail and not is_limited:
                if not await self._sign_in.address_of(who):
                    await self._vault.put(ADDRESSES, str(who.account), who.mail)
                self._links.together.note(str(who.account), network(arrived.address))
            if session.is_unreported and not answer.is_farewell:
                done = answer.brief or first_line(answer.instead or answer.blocks)
                if request.path != CHANGE_EMAIL:  # That command notifies the previous address.
                    self._sign_in.later(self._sign_in.confirm(who, done, answer.reader, request))
                session = replace(session, is_unreported=False)
            below = EMPTY_HTML if is_limited else await self._screens.more(who, request, answer)
        headers = {} if is_limited or session == posted.session else self._sessions.begun(session)
        who = who if is_limited else LinkClaims(who.user, place=who.place)
        sent = await self._screens.page(
            who, answer, meant, about=about, below=below, headers=headers, is_limited=is_limited
        )
        address = self._links.sign(LinkPurpose.SAID, LinkClaims("", request.id, key=session.key))
        instead = "" if is_limited or is_done else self._openings.instead(meant.path, meant.given, answer)
        return self._said.keep(address, session.key, sent, instead)

    async def _get_session(self, posted: Posted, who: LinkClaims, *, is_limited: bool) -> LinkClaims:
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
        """A mail program does what a link says, without its page: it ends our e-mails."""
        try:
            who, _ = await self._sessions.read(LinkPurpose.LINK, arrived.path.removeprefix("/in/"))
        except (BadSignatureError, LinkExpiredError):
            return HttpResponse(404)
        if who.is_limited:
            door = RequestSource.PRESS if GROUP in who.given else RequestSource.FORM
            await self._engine.handle(
                self._request(who, arrived, who.path, who.given, door, id=generate_key())
            )
        return HttpResponse(200)

    # Steps

    async def _asked_first(self, who: LinkClaims, arrived: HttpRequest) -> Reply:
        """A page with the button for which a link was sent."""
        call, command = (
            await self._screens.call(self._request(who, arrived)),
            self._engine.specs[who.path].command,
        )
        address = (Paragraph(verbatim(who.mail)),) if who.path == CHANGE_EMAIL else ()
        press = Button(command.title or command.description, who.path, tuple(who.given.items()))
        return Reply((Heading(command.description), *address, ButtonRow((press,))), reader=call.locale)

    async def _invitation(self, who: LinkClaims, arrived: HttpRequest) -> Reply | None:
        """Who invited them, where they have done nothing yet in the group to which a link leads."""
        if GROUP not in who.given:
            return None
        given = {GROUP: who.given[GROUP]}
        answer = await self._engine.handle(self._request(who, arrived, INVITATION, given, RequestSource.PAGE))
        return answer if isinstance(answer, Reply) and answer.accepted and answer.blocks else None

    async def _was_for(self, who: LinkClaims) -> LazyText | None:
        """What an old link was for, and what came of it, if everybody may read that."""
        where = ChannelRef.private(who.account)
        request = Request("", SystemActor.PUBLIC, where, RequestSource.PAGE, path=who.path, given=who.given)
        answer = await self._engine.handle(request) if who.path and self._reads(who.path) else None
        if not isinstance(answer, Reply) or not answer.accepted:
            return None
        states = [block.line for block in answer.blocks if isinstance(block, StatusLine)]
        return Text(
            "{what} {state}", what=Bold(first_line(answer.blocks)), state=states[0] if states else Text("")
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
        where = ChannelRef(WEB_PLATFORM, "", who.place) if who.place else ChannelRef.private(who.account)
        known = PlatformInfo(
            name=who.name,
            mail=who.mail,
            locale=locale_of(arrived.headers),
            may_start=who.starts,
            auth=who.auth,
        )
        return Request(id, who.account, where, door, path=path, given=given or {}, known=known)

    def _id(self, posted: Posted) -> str:
        """The same for what is sent twice. Yes, then No, then Yes from one page are three things."""
        digest = sha256(repr(posted.fields).encode()).hexdigest()[:16]
        last, number = self._sent.get(posted.page.key, ("", 0))
        number += digest != last
        self._sent[posted.page.key] = digest, number
        if len(self._sent) > _REMEMBERED:
            self._sent.popitem(last=False)
        return f"web {posted.page.key} {number} {digest}"

    def _reads(self, path: str) -> bool:
        spec = self._engine.specs.get(path)
        return path != YES if spec is None else spec.command.read_only

    def _has_page(self, path: str) -> bool:
        """Whether it shows one thing on a page."""
        spec = self._engine.specs.get(path)
        return spec is not None and any(page.endswith("-") for page in spec.command.list_pages())

    async def _introduce(self, request: Request, who: LinkClaims, arrived: HttpRequest) -> HttpResponse:
        """Somebody whom we do not know: a link that proves their address goes on with what they want."""
        given = dict(request.given)
        name, mail = (given.pop(field.name, "").strip() for field in _WHO_ARE_YOU)
        spec = self._engine.specs.get(request.path)
        if spec is None or not for_strangers(spec) or not name or not who.place:
            return self._sign_in.page(arrived, Text("Get your link"), status=403)

        async def again(why: LazyText, field: str = "own_mail") -> HttpResponse:
            return await self._asks_again(request, who, FieldError(field, why))

        if sum(map(len, given.values())) > _CARRIED:
            return replace(await again(Text("Your text is too long: 4,000 characters fit."), ""), status=413)
        new = LinkClaims(self._sessions.key_of(arrived), request.path, given, who.place, name=name[:80])
        sent = await self._sign_in.invite(mail, new, arrived, again=again)
        if joins(spec) or sent.status != 200:
            return sent
        return replace(sent, headers=self._sessions.wrote(new))

    async def _asks_again(self, request: Request, who: LinkClaims, fault: FieldError) -> HttpResponse:
        """The form that somebody sent, with all that they wrote."""
        own = {field.name for field in _WHO_ARE_YOU}
        given = {name: value for name, value in request.given.items() if name not in own}
        form = await self._form(who, replace(request, given=given))
        if isinstance(form, Form):
            form = with_errors(form.filled(request.given), (fault,))
        return await self._screens.page(who, form, request, given=given)

    def _too_long(self, arrived: HttpRequest, title: Text) -> HttpResponse:
        reader = negotiate_locale(arrived.headers)
        main = Renderer(reader=reader).page((Heading(title), Paragraph(Text("Go back, and shorten it."))))
        return self._frame.private(main, reader, title, status=413)

    async def _answer(self, request: Request, who: LinkClaims) -> Response:
        """The engine's answer. A form that is not complete comes back with its faults."""
        reads = self._reads(request.path)
        if reads:
            request = replace(request, known=replace(request.known, mail=await self._sign_in.address_of(who)))
            if request.source is RequestSource.PRESS and self._has_page(request.path):
                request = replace(request, source=RequestSource.PAGE, channel=ChannelRef.private(who.account))
        opens = request.source is RequestSource.SHORTCUT and not reads
        answer = await (self._engine.form(request) if opens else self._engine.handle(request))
        if isinstance(answer, Reply) and answer.faults:
            return await self._mended(answer, request)
        if isinstance(answer, Form) and request.source is RequestSource.FORM and answer.path == request.path:
            return answer.map_fields(_needed)
        return answer

    async def _mended(self, refused: Reply, request: Request) -> Response:
        """The form comes back with all that was typed, and the faults at their fields."""
        edit = next((button for button in list_buttons(refused.blocks) if button.path == EDIT), None)
        if edit is None:
            return refused
        again = replace(
            request,
            id=generate_key(),
            source=RequestSource.PRESS,
            path=EDIT,
            given=dict(edit.values),
            draft="",
        )
        form = await self._engine.handle(again)
        if not isinstance(form, Form):
            return refused
        return with_errors(form, refused.faults)


def _with_auth(request: Request, auth: AuthLevel) -> Request:
    return replace(request, known=replace(request.known, auth=auth))


def _written(arrived: HttpRequest) -> Html:
    """What stood in a form that we cannot take."""
    try:
        return what_was_written(fields_of(arrived), Renderer(reader=negotiate_locale(arrived.headers)))
    except BadSignatureError:
        return EMPTY_HTML


def _carried(link: LinkClaims, arrived: HttpRequest) -> Html:
    """The same for what a stranger wrote before they got their link."""
    written = as_sent(link.given) if link.name else ()
    return what_was_written(written, Renderer(reader=negotiate_locale(arrived.headers)))


def _lost(answer: Response, posted: Posted) -> Html:
    """The same where the form was refused, and does not come back."""
    if isinstance(answer, Form) or answer.why in (None, ErrorCode.INCOMPLETE):
        return EMPTY_HTML
    return what_was_written(posted.fields, Renderer(reader=answer.reader))


def _asks_who(form: Form, spec: CommandSignature) -> Form:
    """Asks somebody whom we do not know who they are, too."""
    asked = _WHO_ARE_YOU if joins(spec) else [replace(field, hint=None) for field in _WHO_ARE_YOU]
    return replace(form, fields=(*asked, *form.fields))


def _opens(session: LinkClaims, marks: str) -> LinkClaims:
    """The session in which a link was opened. A cookie has no room for more than the last ones."""
    opened = dict.fromkeys((*session.opened.split(), *marks.split()))
    return replace(session, opened=" ".join([*opened][-_OPENED:]))


def _needed(field: FormField) -> FormField:
    """A field that was left empty, on a form that comes back."""
    empty = field.required and not field.value and field.fault is None
    return replace(field, fault=Text("Please fill this in.")) if empty else field
