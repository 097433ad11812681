"""`/in`: how people without an app get in: they ask for a link, or type a code that somebody read to them. And out."""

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
from adapters.common.links.sessions import Posted, Sessions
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
"""Characters of a link. Mail programs break much longer ones, and people fear them."""
_TWICE_WITHIN: Final = timedelta(minutes=5)
"""The same form again is a second press, or a page that was loaded again. Later, somebody misses their e-mail."""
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
    """Why somebody gets a link: what the e-mail says, and the page on which they asked for it."""

    subject: LazyText
    said: LazyText
    label: LazyText
    told: Callable[[str], LazyText]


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
    """The language to write in where nobody is signed in."""
    return UserLocale(find_language(locale_of(headers)) or "en")


def locale_of(headers: Mapping[str, str]) -> str:
    return headers.get("accept-language", "").partition(",")[0].partition(";")[0].strip()


class SignIn(Generic[T]):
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
        """Whether we can send links. Else there are only codes."""
        return self._mail.works

    # What is shown

    async def show(self, arrived: HttpRequest) -> HttpResponse:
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
        """`lead`: why somebody is here. `mail`: the address that they typed."""
        reader = negotiate_locale(arrived.headers)

        def say(words: LazyText) -> str:
            return format_text(words, reader, _PLAIN)

        once = hidden_inputs(once=self._links.page(LinkClaims("")))
        by_mail = _MAIL.format(
            once=once,
            mail=mail,
            label=say(Text("Your e-mail address, as the group knows it")),
            send=say(Text("Send me my link")),
        )
        main = _FORMS.format(
            once=once,
            title=say(title),
            lead=Markup('<p class="lead">{}</p>\n').format(say(lead)) if lead else "",
            mail=by_mail if self.works else "",
            below=below,
            code_title=say(Text("Or type a code") if self.works else Text("Type a code")),
            code_hint=say(Text("Your coordinator can read you one on the phone. It lasts 10 minutes.")),
            code=say(Text("Code, such as K7QF-3M9X-TW2P")),
            open=say(Text("Open my inbox")),
        )
        return self._frame.private(main, reader, title, status=status, headers=headers)

    async def beside_inbox(self, who: LinkClaims, reader: UserLocale) -> Markup:
        """How somebody is signed in, and where their e-mail goes."""

        def say(words: LazyText) -> str:
            return format_text(words, reader, _PLAIN)

        label, use = say(Text("Your e-mail address")), say(Text("Use this address"))
        once, address = hidden_inputs(once=self._links.page(who)), Markup()
        if self.works and not await self._engine.store.read(lambda tx: tx.is_delegated(who.account)):
            address = _ADDRESS.format(once=once, label=label, mail=await self.address_of(who), use=use)
        return _BESIDE.format(
            once=once,
            address=address,
            keep=say(Text("Keep me signed in on this device")),
            out=say(Text("Sign out on this device")),
            end=say(Text("Sign out everywhere")),
        )

    def link_was_used(self, arrived: HttpRequest) -> HttpResponse:
        lead = Text("Now it opens only what its e-mail was about. For anything else, get a new link.")
        return self.page(arrived, Text("This link was used already"), lead, status=403)

    # What is sent

    async def answer(self, arrived: HttpRequest) -> HttpResponse:
        """A form of this page, or one beside the inbox."""
        try:
            posted = await self._sessions.posted(arrived)
        except (BadSignatureError, LinkExpiredError):
            return self.page(arrived, Text("Get your link"), status=403)
        if posted.page.by_link:  # No page that a link opens has such a form.
            return self.page(arrived, Text("Get your link"), status=403)
        if posted.page.user:
            return await self._change(posted, arrived)
        if posted.one("code"):
            return await self._by_code(posted.one("code"), arrived)
        return await self.invite(posted.one("mail"), LinkClaims(""), arrived)

    async def invite(
        self,
        mail: str,
        who: LinkClaims,
        arrived: HttpRequest,
        errand: Errand | None = None,
        again: Callable[[LazyText], Awaitable[HttpResponse]] | None = None,
    ) -> HttpResponse:
        """Sends a link to an address. What we say, and how soon, does not tell whether anybody has it. `again` shows
        the form from which they came once more, with what is wrong with the address."""
        errand = errand or self._errand(who)

        async def refused(why: LazyText, status: int) -> HttpResponse:
            shown = await again(why) if again else self.page(arrived, why, mail=mail[:254])
            return replace(shown, status=status)

        try:
            to = mail_address(mail)
        except ValueError:
            return await refused(Text("This is no e-mail address. Please check it."), 409)
        if not to.isascii():
            arrived.next_begins()  # The mail server may take its time.
        if not await self._mail.takes(to):
            wrong = Text(
                "Our mail server cannot write to addresses with such letters. Please use another one."
            )
            return await refused(wrong, 409)
        waits, form = timedelta(0), self._sessions.key_of(arrived)
        if not self._done_lately.holds(form):
            if self._asked.holds(canonical_mailbox(to)):
                return await refused(Text("That was very often. Try again in an hour."), 429)
            self._asked.count(canonical_mailbox(to))
            if who.user and self._links.everybody_starts and not await self._spends_new_address(who):
                spent = Text("This server writes to no more new addresses today. Try again tomorrow.")
                return await refused(spent, 429)
        if self._is_first(form):
            # Members are never held up by others on their network. Who is no member can have us write to anybody.
            crowd = network(arrived.address)
            waits = self._slowly.waits(crowd) if who.user else waits
            who = replace(who, mail=to) if who.user else who
            letter = partial(self._send_links, to, who, negotiate_locale(arrived.headers), errand)
            self.later(self._slowly.send(crowd, waits, letter) if waits else letter())
        told: LazyText = Text("{told}", told=errand.told(mail))
        if waits > timedelta(hours=1):
            told = Text("{told} It can take some hours.", told=told)
        elif waits:
            told = Text("{told} It can take some minutes.", told=told)
        title, reader = Text("Look into your e-mail"), negotiate_locale(arrived.headers)
        if not who.user:
            return self.page(arrived, title, told, mail=mail)
        hint = Text("Is the address wrong? Go back, correct it, and send it again.")
        said = {"title": title, "told": told, "hint": hint}
        main = _TOLD.format(**{name: format_text(words, reader, _PLAIN) for name, words in said.items()})
        return self._frame.private(main, reader, title)

    def _is_first(self, key: str) -> bool:
        """Whether nothing with this key was done just now. From now on it was."""
        if self._done_lately.holds(key):
            return False
        self._done_lately.count(key)
        return True

    async def _spends_new_address(self, who: LinkClaims) -> bool:
        """Also for one that we know: nobody may find that out."""
        at = self._clock.now()

        def spend(tx: T) -> int:
            person = tx.context(who.account, ChannelRef.private(who.account), None).person
            return tx.spend_new_addresses(EmailQuota.LINKS, at, 1, person.id if person else None)

        return bool(await self._engine.store.write(spend))

    def _errand(self, who: LinkClaims) -> Errand:
        if who.name:
            return JOINING if joins(self._engine.specs[who.path]) else POSTING
        return ENTERING if who.user else ASKING

    async def _send_links(self, mail: str, who: LinkClaims, reader: UserLocale, errand: Errand) -> None:
        passes = [who] if who.user else [LinkClaims(account.user) for account in await self.known_by(mail)]
        here = urlsplit(self._links.url).hostname or ""
        asked = Text("You asked for it on {here}. You did not ask? Delete this e-mail.", here=here)
        if who.name and who.place:  # Anybody can type any address: the name stands inside, quoted.
            request = Request("", who.account, ChannelRef(WEB_PLATFORM, "", who.place), RequestSource.PAGE)
            call = await self._engine.store.read(lambda tx: self._engine.make_context(tx, request, {}))
            if group := call.group_or_none:
                whose = Text("It is about the group “{group}”.", group=disable_links(group.name))
                asked = Text("{said} {sentence}", said=whose, sentence=asked)
        # A link to a new address proves nothing about the member: anyone with their session can ask for it.
        for each in (replace(claims, is_verified=who.path != CHANGE_EMAIL) for claims in passes):
            link = self._links.link(each)
            if len(link) > _LONGEST:  # It carries what they wrote.
                until = self._clock.now() + LIFETIMES[LinkPurpose.LINK]
                short = await shorten(
                    self._vault, each.account, self._links.sign(LinkPurpose.LINK, each), until=until
                )
                link = f"{self._links.url}/in/{short}"
            letter = OutgoingEmail(
                to=mail,
                subject=format_text(errand.subject, reader, _PLAIN),
                reader=reader,
                label=errand.label,
                said=(Paragraph(errand.said), Paragraph(asked)),
                link=link,
            )
            await self.send(letter, generate_key())

    async def send(self, letter: OutgoingEmail, mark: str) -> None:
        """An answer to what somebody just did: they notice if it does not come, and ask again."""
        try:
            await self._mail.send(letter, mark)
        except GatewayError as fault:
            log.warning("no e-mail: %s", fault, extra={"action": "mail_failed"})

    async def confirm(self, who: LinkClaims, done: LazyText, reader: UserLocale, request: Request) -> None:
        """Tells the one to whom a link was sent what was done with it: somebody else may have it."""
        if self._is_first(request.id) and (address := await self.address_of(who)):
            call = await self._engine.store.read(
                lambda tx: self._engine.make_context(tx, request, request.given)
            )
            group = call.group_or_none if call.membership_or_none else None
            if_not = Text("If that was not you, open your inbox, change it, and sign out everywhere.")
            letter = OutgoingEmail(
                to=address,
                subject=format_text(done, reader, _PLAIN),
                said=(Paragraph(done), Paragraph(if_not)),
                reader=reader,
                label=Text("Open my inbox"),
                link=self._links.link(LinkClaims(who.user)),
                groups=() if group is None else (group.id,),
            )
            await self.send(letter, self._links.mark(request.id))

    async def address_of(self, who: LinkClaims) -> str:
        """Their e-mail address, where we know it and can read it."""
        return (await self._vault.get(ADDRESSES, str(who.account)) if self.works else None) or ""

    async def known_by(self, mail: str) -> list[AccountRef]:
        """The accounts with this address."""
        return [
            who for who, known in (await self.in_mailbox(mail)).items() if known.casefold() == mail.casefold()
        ]

    async def in_mailbox(self, mail: str) -> dict[AccountRef, str]:
        """The accounts whose e-mail arrives in the same mailbox, with their addresses."""
        found = await self._vault.keys(ADDRESSES, mail)
        return {AccountRef.parse(ref): await self._vault.get(ADDRESSES, ref) or "" for ref in found}

    async def _by_code(self, code: str, arrived: HttpRequest) -> HttpResponse:
        """The code makes a new account on the web one more of the person who has it. Nobody can guess 60 bits in ten
        minutes, so wrong ones hold up nobody."""
        who = LinkClaims(self._sessions.key_of(arrived), is_verified=True)
        async with self._entering.of(who.user):
            if (await self._do(who, LINK, {"code": code, "confirm": "yes"}, arrived)).accepted:
                self._done_lately.count(who.user)
        if self._done_lately.holds(
            who.user
        ):  # After a double click, the browser reads only the second answer.
            return redirect("/inbox", headers=self._sessions.begun(who))
        wrong = Text("That code is not right, or older than 10 minutes. Ask for a new one.")
        return self.page(arrived, wrong, status=403)

    async def _change(self, posted: Posted, arrived: HttpRequest) -> HttpResponse:
        """What stands beside the inbox: the address, and how long somebody is signed in."""
        who, wanted = posted.session or LinkClaims(posted.page.user), posted.one("do")
        if wanted == "keep":
            return redirect("/inbox", headers=self._sessions.begun(replace(who, kept=True)))
        if wanted == "mail":
            return await self._request_email_change(who, posted.one("mail"), arrived)
        text: LazyText
        if wanted == "end":
            reply = await self._do(who, SIGN_OUT, {"sure": "yes"}, arrived)
            if not reply.accepted:
                return self.page(arrived, first_line(reply.blocks), status=503)
            text = first_line(reply.blocks[1:])
        else:
            await self._sessions.end(who)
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
        spec = self._engine.specs[CHANGE_EMAIL]
        try:
            await self._engine.store.read(
                lambda tx: require_permission(self._engine.make_context(tx, request, {}), spec, {})
            )
        except CommandError as refusal:
            return self.page(arrived, Text("Nothing was changed."), refusal.text, status=403)
        return await self.invite(address, LinkClaims(who.user, CHANGE_EMAIL), arrived, CHANGING_EMAIL)

    async def _do(self, who: LinkClaims, path: str, given: Mapping[str, str], arrived: HttpRequest) -> Reply:
        known = PlatformInfo(locale=locale_of(arrived.headers), auth=who.auth)
        where = ChannelRef.private(who.account)
        answer = await self._engine.handle(
            Request(
                generate_key(), who.account, where, RequestSource.FORM, path=path, given=given, known=known
            )
        )
        assert isinstance(answer, Reply), "all that it needs is given"
        return answer

    # Behind the answer

    def later(self, work: Coroutine[None, None, None]) -> None:
        """Does it after the answer has gone."""
        task = asyncio.get_running_loop().create_task(work)
        self._tasks.add(task)
        task.add_done_callback(self._done)

    def _done(self, task: asyncio.Task[None]) -> None:
        self._tasks.discard(task)
        if not task.cancelled() and (fault := task.exception()) is not None:
            log.error("nothing was sent", exc_info=fault, extra={"action": "fault"})

    async def settle(self) -> None:
        """Does at once what still waits."""
        self._slowly.hurry.set()
        await asyncio.gather(*self._tasks, return_exceptions=True)
        self._slowly.hurry.clear()
