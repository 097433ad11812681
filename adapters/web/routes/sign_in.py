"""`/in`, where users sign in with an emailed link or a code from a coordinator, and sign out."""

from __future__ import annotations

import asyncio
import logging
from collections.abc import Awaitable, Callable, Coroutine, Mapping
from dataclasses import replace
from datetime import timedelta
from functools import partial
from typing import Final, Generic
from urllib.parse import urlsplit

from markupsafe import Markup

from adapters.common.html.renderer import EMPTY_HTML, Html, first_line, hidden_inputs
from adapters.common.links.sessions import FormSubmission, Sessions
from adapters.common.links.short import shorten
from adapters.common.links.signing import (
    LIFETIMES,
    BadSignatureError,
    LinkClaims,
    LinkExpiredError,
    LinkPurpose,
    LinkSigner,
)
from adapters.common.rate_limits import RateLimit, SlowMail
from adapters.email.gateway import EmailGateway, OutgoingEmail
from adapters.web.http.client_address import network
from adapters.web.http.server import redirect
from adapters.web.views.command_labels import joins
from adapters.web.views.layout import PageLayout
from bot.addresses import WEB_PLATFORM, AccountRef, ChannelRef, canonical_mailbox, mail_address
from bot.blocks import Paragraph
from bot.engine.platform import HttpRequest, HttpResponse, Services
from bot.engine.user_queue import PerUserQueue
from bot.errors import CommandError, GatewayError
from bot.framework.buttons import CHANGE_EMAIL, LINK, SIGN_OUT
from bot.framework.permissions import require_permission
from bot.frozen import frozen
from bot.i18n import LazyText, Text
from bot.i18n.catalog import find_language
from bot.models.interactions import PlatformInfo, Reply, Request, RequestSource, UserLocale
from bot.ports import ADDRESSES, EmailQuota, T
from bot.rendering.formatter import PlainMarkup, format_text
from bot.rendering.phrases import disable_links
from bot.system import generate_key

log = logging.getLogger(__name__)

_PLAIN: Final = PlainMarkup()
_LONGEST: Final = 250
"""Longer links are shortened, because email clients break them and recipients distrust them."""
_TWICE_WITHIN: Final = timedelta(minutes=5)
"""Within this period, an identical form is a double click or a reload. Later, it means the email is missing."""
_FORMS: Final = Markup("""<h1>{title}</h1>
{lead}{mail}<h2>{code_title}</h2>
<p>{code_hint}</p>
<form method="post" action="/in">{once}
<label class="q" for="code">{code}</label>
<p class="row"><input id="code" name="code" type="text" autocomplete="one-time-code" autocapitalize="characters" \
spellcheck="false" required maxlength="20"><button>{open}</button></p>
</form>{below}""")
_TOLD: Final = Markup('<h1>{title}</h1>\n<p class="lead">{told}</p>\n<p>{hint}</p>')
_MAIL: Final = Markup("""<form method="post" action="/in">{once}
<label class="q" for="mail">{label}</label>
<p class="row"><input id="mail" name="mail" type="email" autocomplete="email" required maxlength="254" \
value="{mail}"><button class="go">{send}</button></p>
</form>
""")
_ADDRESS: Final = Markup("""<form method="post" action="/in">{once}
<label class="q" for="mail">{label}</label>
<p class="row"><input id="mail" name="mail" type="email" autocomplete="email" required maxlength="254" value="{mail}">\
<button name="do" value="mail">{use}</button></p>
</form>
""")
_BESIDE: Final = Markup("""
{address}<form method="post" action="/in">{once}
<p class="row"><button name="do" value="keep">{keep}</button> <button name="do" value="out">{out}</button> \
<button name="do" value="end">{end}</button></p>
</form>""")


@frozen
class Errand:
    """The texts of an email that carries a link, and of the page that says it was sent."""

    subject: LazyText
    said: LazyText
    label: LazyText
    told: Callable[[str], LazyText]
    """Returns the page's notice for a given email address."""


_ENTER: Final = (
    Text("Open your inbox in Convenor"),
    Text("With this link you get in, once. It is good for 30 days."),
    Text("Open my inbox"),
)
ASKING: Final = Errand(
    *_ENTER,
    lambda address: Text(
        "If {address} belongs to a member here, a link is on its way. It can take a few minutes.",
        address=address,
    ),
)
ENTERING: Final = Errand(
    *_ENTER,
    lambda address: Text("Open the link that we sent to {address}, and you are in.", address=address),
)
JOINING: Final = replace(
    ENTERING,
    subject=Text("Confirm that you want to join a group"),
    said=Text("With this link you ask to join. It is good for 30 days."),
    label=Text("Join"),
)
CHANGING_EMAIL: Final = Errand(
    Text("Confirm your new email address"),
    Text("With this link you receive Convenor’s emails at this address. It is good for 30 days."),
    Text("Use this address"),
    lambda address: Text("Open the link that we sent to {address} to confirm it.", address=address),
)
POSTING: Final = Errand(
    Text("One more press posts what you wrote"),
    Text("With this link you post what you wrote."),
    Text("Read and post"),
    lambda address: Text("Open the link that we send to {address} to post it.", address=address),
)


def negotiate_locale(headers: Mapping[str, str]) -> UserLocale:
    """Return the locale for the browser's first language, or English if that is not supported."""
    return UserLocale(find_language(locale_of(headers)) or "en")


def locale_of(headers: Mapping[str, str]) -> str:
    """Return the first language tag of the Accept-Language header, or "" if there is none."""
    return headers.get("accept-language", "").partition(",")[0].partition(";")[0].strip()


class SignIn(Generic[T]):
    """The handlers for signing in and out, and the sender of link and confirmation emails."""

    def __init__(
        self,
        services: Services[T],
        links: LinkSigner,
        sessions: Sessions,
        mail: EmailGateway[T],
        frame: PageLayout,
    ) -> None:
        self._engine, self._vault, self._clock = services.engine, services.vault, services.clock
        self._links, self._sessions, self._mail, self._frame = links, sessions, mail, frame
        self._asked = RateLimit(services.clock, 3, timedelta(hours=1))
        self._done_lately = RateLimit(services.clock, 1, _TWICE_WITHIN)
        self._entering = PerUserQueue()
        self._slowly = SlowMail(services.clock)
        self._tasks: set[asyncio.Task[None]] = set()

    @property
    def works(self) -> bool:
        """Whether email is configured. Without it, users can sign in only with a code."""
        return self._mail.works

    # Pages

    async def show(self, arrived: HttpRequest) -> HttpResponse:
        """Show the sign-in page."""
        return self.page(arrived, Text("Get your link"))

    def page(
        self,
        arrived: HttpRequest,
        title: LazyText,
        lead: LazyText | None = None,
        status: int = 200,
        headers: Mapping[str, str] | None = None,
        *,
        mail: str = "",
        below: Html = EMPTY_HTML,
    ) -> HttpResponse:
        """Render the sign-in forms under a title.

        `lead` explains why the user is on this page. `address` prefills the email field.
        """
        locale = negotiate_locale(arrived.headers)

        def format_plain(text: LazyText) -> str:
            return format_text(text, locale, _PLAIN)

        token_input = hidden_inputs(once=self._links.page(LinkClaims("")))
        email_form = _MAIL.format(
            once=token_input,
            mail=mail,
            label=format_plain(Text("Your e-mail address, as the group knows it")),
            send=format_plain(Text("Send me my link")),
        )
        main = _FORMS.format(
            once=token_input,
            title=format_plain(title),
            lead=Markup('<p class="lead">{}</p>\n').format(format_plain(lead)) if lead else "",
            mail=email_form if self.works else "",
            below=below,
            code_title=format_plain(Text("Or type a code") if self.works else Text("Type a code")),
            code_hint=format_plain(
                Text("Your coordinator can read you one on the phone. It lasts 10 minutes.")
            ),
            code=format_plain(Text("Code, such as K7QF-3M9X-TW2P")),
            open=format_plain(Text("Open my inbox")),
        )
        return self._frame.private(main, locale, title, status=status, headers=headers)

    async def beside_inbox(self, who: LinkClaims, reader: UserLocale) -> Markup:
        """Render the inbox's forms for changing the email address, staying signed in and signing out."""

        def format_plain(text: LazyText) -> str:
            return format_text(text, reader, _PLAIN)

        label = format_plain(Text("Your e-mail address"))
        button_label = format_plain(Text("Use this address"))
        token_input, email_form = hidden_inputs(once=self._links.page(who)), Markup()
        if self.works and not await self._engine.store.read(lambda tx: tx.is_delegated(who.account)):
            email_form = _ADDRESS.format(
                once=token_input, label=label, mail=await self.address_of(who), use=button_label
            )
        return _BESIDE.format(
            once=token_input,
            address=email_form,
            keep=format_plain(Text("Keep me signed in on this device")),
            out=format_plain(Text("Sign out on this device")),
            end=format_plain(Text("Sign out everywhere")),
        )

    def link_was_used(self, arrived: HttpRequest) -> HttpResponse:
        """Render the 403 page for a request outside the scope of a link that was already used."""
        lead = Text("Now it opens only what its e-mail was about. For anything else, get a new link.")
        return self.page(arrived, Text("This link was used already"), lead, status=403)

    # Submissions

    async def answer(self, arrived: HttpRequest) -> HttpResponse:
        """Handle a form of the sign-in page or of the inbox's sidebar."""
        try:
            submission = await self._sessions.posted(arrived)
        except (BadSignatureError, LinkExpiredError):
            return self.page(arrived, Text("Get your link"), status=403)
        if submission.page.by_link:  # Pages that a link opens never contain these forms.
            return self.page(arrived, Text("Get your link"), status=403)
        if submission.page.user:
            return await self._change(submission, arrived)
        if submission.one("code"):
            return await self._by_code(submission.one("code"), arrived)
        return await self.invite(submission.one("mail"), LinkClaims(""), arrived)

    async def invite(
        self,
        mail: str,
        who: LinkClaims,
        arrived: HttpRequest,
        errand: Errand | None = None,
        again: Callable[[LazyText], Awaitable[HttpResponse]] | None = None,
    ) -> HttpResponse:
        """Email a link in the background, and return the page that says so.

        Neither the page nor its timing reveals whether the address belongs to a member.

        Args:
            address: The email address as entered.
            claims: The link's claims. If they have no user, each account with this address gets a sign-in link.
            http_request: The submission, which gives the language and the client's network.
            texts: The wording. By default it is chosen from the claims.
            show_error: Shows the original form again with an error. By default the sign-in page is shown.
        """
        errand = errand or self._errand(who)

        async def reject(message: LazyText, status: int) -> HttpResponse:
            page = await again(message) if again else self.page(arrived, message, mail=mail[:254])
            return replace(page, status=status)

        try:
            to = mail_address(mail)
        except ValueError:
            return await reject(Text("This is no e-mail address. Please check it."), 409)
        if not to.isascii():
            arrived.next_begins()  # Free the client's queue slot, because the SMTP server may be slow.
        if not await self._mail.takes(to):
            unsupported = Text(
                "Our mail server cannot write to addresses with such letters. Please use another one."
            )
            return await reject(unsupported, 409)
        delay, submission_key = timedelta(0), self._sessions.key_of(arrived)
        if not self._done_lately.holds(submission_key):
            if self._asked.holds(canonical_mailbox(to)):
                return await reject(Text("That was very often. Try again in an hour."), 429)
            self._asked.count(canonical_mailbox(to))
            if who.user and self._links.everybody_starts and not await self._spends_new_address(who):
                quota_message = Text("This server writes to no more new addresses today. Try again tomorrow.")
                return await reject(quota_message, 429)
        if self._is_first(submission_key):
            # Members' sign-in links are never throttled. Other links are, because they can be sent to any
            # address.
            client_network = network(arrived.address)
            delay = self._slowly.waits(client_network) if who.user else delay
            who = replace(who, mail=to) if who.user else who
            send_email = partial(self._send_links, to, who, negotiate_locale(arrived.headers), errand)
            self.later(self._slowly.send(client_network, delay, send_email) if delay else send_email())
        notice: LazyText = Text("{told}", told=errand.told(mail))
        if delay > timedelta(hours=1):
            notice = Text("{told} It can take some hours.", told=notice)
        elif delay:
            notice = Text("{told} It can take some minutes.", told=notice)
        title, locale = Text("Look into your e-mail"), negotiate_locale(arrived.headers)
        if not who.user:
            return self.page(arrived, title, notice, mail=mail)
        hint = Text("Is the address wrong? Go back, correct it, and send it again.")
        page_texts = {"title": title, "told": notice, "hint": hint}
        main = _TOLD.format(**{name: format_text(text, locale, _PLAIN) for name, text in page_texts.items()})
        return self._frame.private(main, locale, title)

    def _is_first(self, key: str) -> bool:
        """Record a key, and return whether it had not been seen within the duplicate period."""
        if self._done_lately.holds(key):
            return False
        self._done_lately.count(key)
        return True

    async def _spends_new_address(self, who: LinkClaims) -> bool:
        """Consume one unit of the daily quota for new addresses, and return whether one was left.

        Known addresses also count, so that the quota does not reveal which addresses are known.
        """
        now = self._clock.now()

        def spend(tx: T) -> int:
            person = tx.context(who.account, ChannelRef.private(who.account), None).person
            return tx.spend_new_addresses(EmailQuota.LINKS, now, 1, person.id if person else None)

        return bool(await self._engine.store.write(spend))

    def _errand(self, who: LinkClaims) -> Errand:
        if who.name:
            return JOINING if joins(self._engine.specs[who.path]) else POSTING
        return ENTERING if who.user else ASKING

    async def _send_links(self, mail: str, who: LinkClaims, reader: UserLocale, errand: Errand) -> None:
        all_claims = (
            [who] if who.user else [LinkClaims(account.user) for account in await self.known_by(mail)]
        )
        host = urlsplit(self._links.url).hostname or ""
        explanation = Text("You asked for it on {here}. You did not ask? Delete this e-mail.", here=host)
        # Anyone can enter any address, so the group's name appears only in the body, in quotes.
        if who.name and who.place:
            request = Request("", who.account, ChannelRef(WEB_PLATFORM, "", who.place), RequestSource.PAGE)
            ctx = await self._engine.store.read(lambda tx: self._engine.make_context(tx, request, {}))
            if group := ctx.group_or_none:
                group_note = Text("It is about the group “{group}”.", group=disable_links(group.name))
                explanation = Text("{said} {sentence}", said=group_note, sentence=explanation)
        # A link to a new address proves nothing about the member: anyone with their session can ask for it.
        for link_claims in (replace(item, is_verified=who.path != CHANGE_EMAIL) for item in all_claims):
            link = self._links.link(link_claims)
            if len(link) > _LONGEST:  # The link carries the visitor's contribution.
                until = self._clock.now() + LIFETIMES[LinkPurpose.LINK]
                code = await shorten(
                    self._vault,
                    link_claims.account,
                    self._links.sign(LinkPurpose.LINK, link_claims),
                    until=until,
                )
                link = f"{self._links.url}/in/{code}"
            email = OutgoingEmail(
                to=mail,
                subject=format_text(errand.subject, reader, _PLAIN),
                reader=reader,
                label=errand.label,
                said=(Paragraph(errand.said), Paragraph(explanation)),
                link=link,
            )
            await self.send(email, generate_key())

    async def send(self, letter: OutgoingEmail, mark: str) -> None:
        """Send an email, and log a failure instead of retrying.

        The user has just asked for the email, and will ask again if it does not arrive.
        """
        try:
            await self._mail.send(letter, mark)
        except GatewayError as error:
            log.warning("no e-mail: %s", error, extra={"action": "mail_failed"})

    async def confirm(self, who: LinkClaims, done: LazyText, reader: UserLocale, request: Request) -> None:
        """Email a link's owner about what was done with it, because someone else may have the link."""
        if self._is_first(request.id) and (address := await self.address_of(who)):
            ctx = await self._engine.store.read(
                lambda tx: self._engine.make_context(tx, request, request.given)
            )
            group = ctx.group_or_none if ctx.membership_or_none else None
            advice = Text("If that was not you, open your inbox, change it, and sign out everywhere.")
            email = OutgoingEmail(
                to=address,
                subject=format_text(done, reader, _PLAIN),
                said=(Paragraph(done), Paragraph(advice)),
                reader=reader,
                label=Text("Open my inbox"),
                link=self._links.link(LinkClaims(who.user)),
                groups=() if group is None else (group.id,),
            )
            await self.send(email, self._links.mark(request.id))

    async def address_of(self, who: LinkClaims) -> str:
        """Return the user's email address, or "" if it is unknown or email is not configured."""
        return (await self._vault.get(ADDRESSES, str(who.account)) if self.works else None) or ""

    async def known_by(self, mail: str) -> list[AccountRef]:
        """List the accounts that have this email address, ignoring letter case."""
        return [
            account
            for account, known_address in (await self.in_mailbox(mail)).items()
            if known_address.casefold() == mail.casefold()
        ]

    async def in_mailbox(self, mail: str) -> dict[AccountRef, str]:
        """Map the accounts whose email goes to the same mailbox as this address to their own addresses."""
        refs = await self._vault.keys(ADDRESSES, mail)
        return {AccountRef.parse(ref): await self._vault.get(ADDRESSES, ref) or "" for ref in refs}

    async def _by_code(self, code: str, arrived: HttpRequest) -> HttpResponse:
        """Link a new web account to the owner of a code, and sign it in.

        Wrong codes are not rate-limited, because 60 bits cannot be guessed in ten minutes.
        """
        claims = LinkClaims(self._sessions.key_of(arrived), is_verified=True)
        async with self._entering.of(claims.user):
            if (await self._do(claims, LINK, {"code": code, "confirm": "yes"}, arrived)).accepted:
                self._done_lately.count(claims.user)
        # After a double click, the browser reads only the second response.
        if self._done_lately.holds(claims.user):
            return redirect("/inbox", headers=self._sessions.begun(claims))
        message = Text("That code is not right, or older than 10 minutes. Ask for a new one.")
        return self.page(arrived, message, status=403)

    async def _change(self, posted: FormSubmission, arrived: HttpRequest) -> HttpResponse:
        """Change the email address, make the session persistent, or sign out."""
        claims, action = posted.session or LinkClaims(posted.page.user), posted.one("do")
        if action == "keep":
            return redirect("/inbox", headers=self._sessions.begun(replace(claims, kept=True)))
        if action == "mail":
            return await self._request_email_change(claims, posted.one("mail"), arrived)
        text: LazyText
        if action == "end":
            reply = await self._do(claims, SIGN_OUT, {"sure": "yes"}, arrived)
            if not reply.accepted:
                return self.page(arrived, first_line(reply.blocks), status=503)
            text = first_line(reply.blocks[1:])
        else:
            await self._sessions.end(claims)
            text = Text("The links that you opened here have ended, too. The next e-mail brings a new one.")
        return self.page(arrived, Text("You are signed out"), text, headers=self._sessions.left())

    async def _request_email_change(
        self, who: LinkClaims, address: str, arrived: HttpRequest
    ) -> HttpResponse:
        """Send a confirmation link to a new address, if this session may change it."""
        request = Request(
            "",
            who.account,
            ChannelRef.private(who.account),
            RequestSource.FORM,
            known=PlatformInfo(auth=who.auth),
        )
        signature = self._engine.specs[CHANGE_EMAIL]
        try:
            await self._engine.store.read(
                lambda tx: require_permission(self._engine.make_context(tx, request, {}), signature, {})
            )
        except CommandError as error:
            return self.page(arrived, Text("Nothing was changed."), error.text, status=403)
        return await self.invite(address, LinkClaims(who.user, CHANGE_EMAIL), arrived, CHANGING_EMAIL)

    async def _do(self, who: LinkClaims, path: str, given: Mapping[str, str], arrived: HttpRequest) -> Reply:
        info = PlatformInfo(locale=locale_of(arrived.headers), auth=who.auth)
        channel = ChannelRef.private(who.account)
        response = await self._engine.handle(
            Request(
                generate_key(), who.account, channel, RequestSource.FORM, path=path, given=given, known=info
            )
        )
        assert isinstance(response, Reply), "all required arguments are given"
        return response

    # Background tasks

    def later(self, work: Coroutine[None, None, None]) -> None:
        """Run a coroutine as a task, so that it does not delay the response."""
        task = asyncio.get_running_loop().create_task(work)
        self._tasks.add(task)
        task.add_done_callback(self._done)

    def _done(self, task: asyncio.Task[None]) -> None:
        self._tasks.discard(task)
        if not task.cancelled() and (error := task.exception()) is not None:
            log.error("nothing was sent", exc_info=error, extra={"action": "fault"})

    async def settle(self) -> None:
        """Send all throttled emails now, and wait for the background tasks."""
        self._slowly.hurry.set()
        await asyncio.gather(*self._tasks, return_exceptions=True)
        self._slowly.hurry.clear()
