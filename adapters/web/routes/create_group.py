"""`/start`: somebody starts a group in the browser. They fill in one form, see who will be invited, and press again.
Nothing is kept before that: the pages carry what was typed."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from ipaddress import ip_address
from typing import Final, Generic

from markupsafe import Markup

from adapters.common.html.renderer import Html, Renderer, hidden_inputs
from adapters.common.links.sessions import Sessions, TooLong, fields_of
from adapters.common.links.signing import BadSignatureError, LinkClaims, LinkExpiredError, LinkSigner
from adapters.common.links.start import WhoStarts
from adapters.web.http.server import redirect
from adapters.web.routes.guides import RECIPE
from adapters.web.routes.sign_in import Errand, SignIn, locale_of, negotiate_locale
from adapters.web.views.forms import field_html, parse_submission, render_form, what_was_written, with_errors
from adapters.web.views.layout import PageLayout
from bot.addresses import WEB_PLATFORM, ChannelRef, MessageRef, mail_address
from bot.blocks import Block, ButtonRow, Heading, Paragraph, Table
from bot.engine.dry_run import rehearse
from bot.engine.platform import HttpRequest, HttpResponse, Services
from bot.errors import FieldError
from bot.framework.buttons import START
from bot.i18n import LazyText, Link, Plural, Text
from bot.models.interactions import Form, FormField, PlatformInfo, Reply, Request, RequestSource, UserLocale
from bot.ports import T
from bot.system import generate_key

NAME, MAIL = "own_name", "own_mail"
_WHO_ARE_YOU: Final = (
    FormField(NAME, Text("Your name"), required=True, most=80),
    FormField(
        MAIL,
        Text("Your e-mail address"),
        required=True,
        most=254,
        hint=Text("People whom you invite see it."),
    ),
)
_TITLE: Final = Text("Start a group")
_PREVIEW: Final = Markup("""{shown}
<form method="post" action="/start">{hidden}{fields}
<p class="row">{go} <button name="do" value="change" formnovalidate>{change}</button></p></form>
<p class="small">{note}</p>""")
_SEND: Final = Markup('<button class="go" name="do" value="mail">{label}</button>')
_START: Final = Markup('<button class="go" formaction="/do" name="f-send" value="yes">{label}</button>')


class Starting(Generic[T]):
    def __init__(
        self,
        services: Services[T],
        links: LinkSigner,
        sessions: Sessions,
        sign_in: SignIn[T],
        frame: PageLayout,
        who: WhoStarts,
    ) -> None:
        self._engine, self._links, self._sessions = services.engine, links, sessions
        self._sign_in, self._frame, self._who = sign_in, frame, who
        services.serve("GET", "/start", self.show)
        services.serve("POST", "/start", self.answer)

    async def show(self, arrived: HttpRequest) -> HttpResponse:
        """The form, filled in by the query."""
        who = await self._sessions.of(arrived.headers) or LinkClaims("")
        if not await self.may_start(who, arrived.address):
            return self._refused(arrived)
        return await self._form(replace(who, starts=True), arrived, arrived.query)

    async def first(self, arrived: HttpRequest) -> HttpResponse:
        """The operator's link. It leads to the same page once there is a group."""
        if await self._engine.store.read(lambda tx: tx.has_groups()):
            return redirect("/start")
        if self._links.unreachable is not None:
            return self._refused(arrived)
        return await self._form(LinkClaims("", starts=True), arrived, arrived.query)

    async def answer(self, arrived: HttpRequest) -> HttpResponse:
        """Something was filled in: shows who would be invited, sends the link to somebody whom we do not know, or has
        it changed."""
        try:
            posted = await self._sessions.posted(arrived)
            given = dict(
                parse_submission(
                    posted.fields, Request("", posted.page.account, _NOWHERE, RequestSource.FORM)
                ).given
            )
        except TooLong:
            return self._sign_in.page(
                arrived, Text("Your list is too long. Please paste it in parts."), status=413
            )
        except LinkExpiredError as ended:
            return await self._too_old(ended.was, arrived)
        except (BadSignatureError, ValueError):
            return redirect("/start")
        who = posted.page
        if not who.starts:
            return self._refused(arrived)
        if posted.one("do") == "change":
            return await self._form(who, arrived, given)
        typed = {name: given.pop(name, "").strip() for name in (NAME, MAIL)}
        if not who.user:
            who = replace(who, user=generate_key(), name=typed[NAME][:80], mail=typed[MAIL])
        faults = () if posted.page.user else _wrong(typed)
        answer = await rehearse(self._engine, self._request(who, arrived, given))
        if faults or not isinstance(answer, Reply) or not answer.accepted:
            faults += answer.faults
            if isinstance(answer, Form):
                empty = (each.name for each in answer.fields if each.required and not each.value)
                faults += tuple(FieldError(name, Text("Please fill this in.")) for name in empty)
            if not faults and isinstance(answer, Reply):
                return self._drawn(Renderer(reader=answer.reader).page(answer.blocks), answer.reader, 409)
            return await self._form(posted.page, arrived, given | typed, faults)
        if posted.one("do") == "mail" and not posted.page.user:
            path = replace(who, path=START, given={**given, "send": "yes"}, key="")

            async def again(why: LazyText) -> HttpResponse:
                return await self._form(posted.page, arrived, given | typed, (FieldError(MAIL, why),))

            return await self._sign_in.invite(who.mail, path, arrived, _errand(given, answer), again)
        last = await self._engine.form(self._request(who, arrived, {**given, "send": "yes"}), keep=False)
        return self._preview(
            posted.page, given | typed, answer, last.fields if isinstance(last, Form) else ()
        )

    async def _too_old(self, page: LinkClaims, arrived: HttpRequest) -> HttpResponse:
        """The form was open for more than a day. It comes back with all that was typed, if they may still start a
        group. Else they can copy it."""
        try:
            sent = fields_of(arrived)
            given = parse_submission(sent, Request("", page.account, _NOWHERE, RequestSource.FORM)).given
        except (BadSignatureError, ValueError):
            return redirect("/start")
        who = await self._sessions.of(arrived.headers) or LinkClaims("")
        is_first = page.starts and not await self._engine.store.read(lambda tx: tx.has_groups())
        if is_first or await self.may_start(who, arrived.address):
            late = FieldError("", Text("This page was open for a long time. Please send it again."))
            return await self._form(replace(who, starts=True), arrived, given, (late,))
        written = what_was_written(sent, Renderer(reader=negotiate_locale(arrived.headers)))
        return self._sign_in.page(arrived, Text("This page is too old"), status=403, below=written)

    async def may_start(self, who: LinkClaims, address: str) -> bool:
        if not self._sign_in.works or self._who is WhoStarts.NOBODY or self._links.unreachable is not None:
            return False
        if self._who is WhoStarts.EVERYBODY:
            return True
        is_operator = bool(address) and ip_address(address).is_loopback

        def look(tx: T) -> bool:
            return bool(who.user and tx.own_groups(who.account)) or (is_operator and not tx.has_groups())

        return await self._engine.store.read(look)

    def _refused(self, arrived: HttpRequest) -> HttpResponse:
        missing = self._links.unreachable
        if not self._sign_in.works:
            missing = Text("This server cannot send e-mail yet.")
        if missing is not None and self._who is not WhoStarts.NOBODY:
            return self._not_ready(missing, arrived)
        why = Text("Groups here are started by people who belong to one.")
        if self._who is WhoStarts.NOBODY:
            why = Text("Groups here are started in a chat.")
        if self._frame.operator:
            why = Text("{why} Ask {operator}.", why=why, operator=self._frame.operator)
        return self._sign_in.page(arrived, _TITLE, why, status=403)

    def _not_ready(self, missing: LazyText, arrived: HttpRequest) -> HttpResponse:
        """Said before anything is typed."""
        reader = negotiate_locale(arrived.headers)
        recipe = Link(Text("Set up a server"), MessageRef(ChannelRef(WEB_PLATFORM, "", ""), RECIPE[1:]))
        who = self._frame.operator or Text("the person who runs it")
        cure = Text("Show this page to {who}. The steps are in this guide: {guide}", who=who, guide=recipe)
        blocks = Heading(Text("This server is not ready yet")), Paragraph(missing), Paragraph(cure)
        return self._drawn(Renderer(reader=reader).page(blocks), reader, 403)

    def _request(self, who: LinkClaims, arrived: HttpRequest, given: Mapping[str, str]) -> Request:
        known = PlatformInfo(name=who.name, mail=who.mail, locale=locale_of(arrived.headers), may_start=True)
        where = ChannelRef.private(who.account)
        return Request(
            generate_key(), who.account, where, RequestSource.FORM, path=START, given=given, known=known
        )

    # Pages

    async def _form(
        self,
        who: LinkClaims,
        arrived: HttpRequest,
        given: Mapping[str, str],
        faults: tuple[FieldError, ...] = (),
    ) -> HttpResponse:
        known = {name: value for name, value in given.items() if name in self._engine.specs[START].by_name}
        form = await self._engine.form(self._request(who, arrived, known), keep=False)
        if not isinstance(form, Form):
            return self._drawn(Renderer(reader=form.reader).page(form.blocks), form.reader, 403)
        if not who.user:
            own = (replace(each, value=given.get(each.name, "")) for each in _WHO_ARE_YOU)
            form = replace(form, fields=(*form.fields, *own))
        form = with_errors(form, faults)
        asked = {field.name for field in form.fields}
        kept = {f"f-{name}": value for name, value in known.items() if name not in asked}
        marks = Html(hidden_inputs(once=self._links.page(who)) + hidden_inputs(**kept))
        renderer = Renderer(reader=form.reader, hidden=marks)
        return self._drawn(render_form(form, renderer, action="/start"), form.reader, 409 if faults else 200)

    def _preview(
        self, who: LinkClaims, given: Mapping[str, str], answer: Reply, fields: Sequence[FormField]
    ) -> HttpResponse:
        """`fields`: what is asked at last."""
        renderer = Renderer(reader=answer.reader)
        people = _people(answer)
        shown: tuple[Block, ...] = (Heading(Text("Start {group}?", group=given.get("name", ""))),)
        if people:
            shown = tuple(block for block in answer.blocks if not isinstance(block, ButtonRow))
        marks = {f"f-{name}": value for name, value in given.items() if value}
        go, note = (
            _SEND.format(label=Html(renderer.say(Text("Send me the link")))),
            Text("Nothing has been sent yet."),
        )
        if who.user:
            label = Text("Start and invite") if people else Text("Start group")
            go = _START.format(label=Html(renderer.say(label)))
        else:
            note = Text(
                "We send a link to {address}. When you open it and press its button, the group starts.",
                address=given.get(MAIL, ""),
            )
        main = _PREVIEW.format(
            shown=renderer.page(shown),
            hidden=hidden_inputs(once=self._links.page(who), path=START, **marks),
            go=go,
            change=Html(renderer.say(Text("Change"))),
            note=Html(renderer.say(note)),
            fields=Html("".join(field_html(each, renderer) for each in fields)),
        )
        return self._drawn(main, answer.reader)

    def _drawn(self, main: Html | Markup, reader: UserLocale, status: int = 200) -> HttpResponse:
        return self._frame.private(main, reader, _TITLE, status=status)


_NOWHERE: Final = ChannelRef("", "", "")


def _wrong(typed: Mapping[str, str]) -> tuple[FieldError, ...]:
    """What is wrong with a name and an address."""
    faults = () if typed[NAME] else (FieldError(NAME, Text("Please fill this in.")),)
    try:
        mail_address(typed[MAIL])
    except ValueError:
        return (*faults, FieldError(MAIL, Text("This is no e-mail address. Please check it.")))
    return faults


def _people(answer: Reply) -> int:
    """How many would be invited."""
    return sum(len(block.rows) for block in answer.blocks if isinstance(block, Table))


def _errand(given: Mapping[str, str], answer: Reply) -> Errand:
    group, people = given.get("name", ""), _people(answer)
    subject: LazyText = Text(
        "Start your group"
    )  # Anybody can type any address: the name stands inside, quoted.
    said: LazyText = Text("When you press the button, the group “{group}” starts.", group=group)
    label = Text("Start group")
    if people:
        subject = Plural(
            "Start your group: {n} invitation waits", "Start your group: {n} invitations wait", n=people
        )
        said = Plural(
            "When you press the button, the group “{group}” starts, and {n} person is invited.",
            "When you press the button, the group “{group}” starts, and {n} people are invited.",
            n=people,
            group=group,
        )
        label = Text("Start and invite")
    return Errand(
        subject,
        said,
        label,
        lambda address: Text(
            "Open the link that we sent to {address}, and press its button.", address=address
        ),
    )
