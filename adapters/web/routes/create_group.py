"""`/start`, where a visitor creates a group in the browser.

The visitor fills in one form, previews the invitations, and confirms. Nothing is stored before that,
because each page carries the entered values.
"""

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
    """The handlers for `/start`, which register their routes when they are created."""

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
        """Show the form, prefilled from the query string, if the visitor may create a group."""
        claims = await self._sessions.of(arrived.headers) or LinkClaims("")
        if not await self.may_start(claims, arrived.address):
            return self._refused(arrived)
        return await self._form(replace(claims, starts=True), arrived, arrived.query)

    async def first(self, arrived: HttpRequest) -> HttpResponse:
        """Show the form for the operator's link, or redirect to `/start` once a group exists."""
        if await self._engine.store.read(lambda tx: tx.has_groups()):
            return redirect("/start")
        if self._links.unreachable is not None:
            return self._refused(arrived)
        return await self._form(LinkClaims("", starts=True), arrived, arrived.query)

    async def answer(self, arrived: HttpRequest) -> HttpResponse:
        """Validate the form with a dry run, and show the next page.

        That is the preview, the form again (to edit it or correct errors), or a notice that a confirmation
        link was emailed to an unknown visitor.
        """
        try:
            submission = await self._sessions.posted(arrived)
            values = dict(
                parse_submission(
                    submission.fields, Request("", submission.page.account, _NOWHERE, RequestSource.FORM)
                ).given
            )
        except TooLong:
            return self._sign_in.page(
                arrived, Text("Your list is too long. Please paste it in parts."), status=413
            )
        except LinkExpiredError as error:
            return await self._too_old(error.was, arrived)
        except (BadSignatureError, ValueError):
            return redirect("/start")
        claims = submission.page
        if not claims.starts:
            return self._refused(arrived)
        if submission.one("do") == "change":
            return await self._form(claims, arrived, values)
        identity = {name: values.pop(name, "").strip() for name in (NAME, MAIL)}
        if not claims.user:
            claims = replace(claims, user=generate_key(), name=identity[NAME][:80], mail=identity[MAIL])
        errors = () if submission.page.user else _wrong(identity)
        response = await rehearse(self._engine, self._request(claims, arrived, values))
        if errors or not isinstance(response, Reply) or not response.accepted:
            errors += response.faults
            if isinstance(response, Form):
                empty = (field.name for field in response.fields if field.required and not field.value)
                errors += tuple(FieldError(name, Text("Please fill this in.")) for name in empty)
            if not errors and isinstance(response, Reply):
                return self._drawn(
                    Renderer(reader=response.reader).page(response.blocks), response.reader, 409
                )
            return await self._form(submission.page, arrived, values | identity, errors)
        if submission.one("do") == "mail" and not submission.page.user:
            link_claims = replace(claims, path=START, given={**values, "send": "yes"}, key="")

            async def show_error(message: LazyText) -> HttpResponse:
                return await self._form(
                    submission.page, arrived, values | identity, (FieldError(MAIL, message),)
                )

            return await self._sign_in.invite(
                claims.mail, link_claims, arrived, _errand(values, response), show_error
            )
        final_form = await self._engine.form(
            self._request(claims, arrived, {**values, "send": "yes"}), keep=False
        )
        return self._preview(
            submission.page,
            values | identity,
            response,
            final_form.fields if isinstance(final_form, Form) else (),
        )

    async def _too_old(self, page: LinkClaims, arrived: HttpRequest) -> HttpResponse:
        """Show an expired form again with its values.

        A visitor who may no longer create a group is shown their text to copy instead.
        """
        try:
            fields = fields_of(arrived)
            values = parse_submission(fields, Request("", page.account, _NOWHERE, RequestSource.FORM)).given
        except (BadSignatureError, ValueError):
            return redirect("/start")
        claims = await self._sessions.of(arrived.headers) or LinkClaims("")
        is_first = page.starts and not await self._engine.store.read(lambda tx: tx.has_groups())
        if is_first or await self.may_start(claims, arrived.address):
            expiry_error = FieldError("", Text("This page was open for a long time. Please send it again."))
            return await self._form(replace(claims, starts=True), arrived, values, (expiry_error,))
        entered_text = what_was_written(fields, Renderer(reader=negotiate_locale(arrived.headers)))
        return self._sign_in.page(arrived, Text("This page is too old"), status=403, below=entered_text)

    async def may_start(self, who: LinkClaims, address: str) -> bool:
        """Return whether a visitor may create a group.

        This requires email and a verified public URL. Under the members policy, a visitor on loopback may
        also create the first group.
        """
        if not self._sign_in.works or self._who is WhoStarts.NOBODY or self._links.unreachable is not None:
            return False
        if self._who is WhoStarts.EVERYBODY:
            return True
        is_operator = bool(address) and ip_address(address).is_loopback

        def is_eligible(tx: T) -> bool:
            return bool(who.user and tx.own_groups(who.account)) or (is_operator and not tx.has_groups())

        return await self._engine.store.read(is_eligible)

    def _refused(self, arrived: HttpRequest) -> HttpResponse:
        problem = self._links.unreachable
        if not self._sign_in.works:
            problem = Text("This server cannot send e-mail yet.")
        if problem is not None and self._who is not WhoStarts.NOBODY:
            return self._not_ready(problem, arrived)
        reason = Text("Groups here are started by people who belong to one.")
        if self._who is WhoStarts.NOBODY:
            reason = Text("Groups here are started in a chat.")
        if self._frame.operator:
            reason = Text("{why} Ask {operator}.", why=reason, operator=self._frame.operator)
        return self._sign_in.page(arrived, _TITLE, reason, status=403)

    def _not_ready(self, missing: LazyText, arrived: HttpRequest) -> HttpResponse:
        """Explain that the server is not set up yet, before the visitor has entered anything."""
        locale = negotiate_locale(arrived.headers)
        guide_link = Link(Text("Set up a server"), MessageRef(ChannelRef(WEB_PLATFORM, "", ""), RECIPE[1:]))
        operator = self._frame.operator or Text("the person who runs it")
        remedy = Text(
            "Show this page to {who}. The steps are in this guide: {guide}", who=operator, guide=guide_link
        )
        blocks = Heading(Text("This server is not ready yet")), Paragraph(missing), Paragraph(remedy)
        return self._drawn(Renderer(reader=locale).page(blocks), locale, 403)

    def _request(self, who: LinkClaims, arrived: HttpRequest, given: Mapping[str, str]) -> Request:
        info = PlatformInfo(name=who.name, mail=who.mail, locale=locale_of(arrived.headers), may_start=True)
        channel = ChannelRef.private(who.account)
        return Request(
            generate_key(), who.account, channel, RequestSource.FORM, path=START, given=given, known=info
        )

    # Pages

    async def _form(
        self,
        who: LinkClaims,
        arrived: HttpRequest,
        given: Mapping[str, str],
        faults: tuple[FieldError, ...] = (),
    ) -> HttpResponse:
        arguments = {
            name: value for name, value in given.items() if name in self._engine.specs[START].by_name
        }
        form = await self._engine.form(self._request(who, arrived, arguments), keep=False)
        if not isinstance(form, Form):
            return self._drawn(Renderer(reader=form.reader).page(form.blocks), form.reader, 403)
        if not who.user:
            identity_fields = (replace(field, value=given.get(field.name, "")) for field in _WHO_ARE_YOU)
            form = replace(form, fields=(*form.fields, *identity_fields))
        form = with_errors(form, faults)
        field_names = {field.name for field in form.fields}
        hidden_values = {f"f-{name}": value for name, value in arguments.items() if name not in field_names}
        hidden = Html(hidden_inputs(once=self._links.page(who)) + hidden_inputs(**hidden_values))
        renderer = Renderer(reader=form.reader, hidden=hidden)
        return self._drawn(render_form(form, renderer, action="/start"), form.reader, 409 if faults else 200)

    def _preview(
        self, who: LinkClaims, given: Mapping[str, str], answer: Reply, fields: Sequence[FormField]
    ) -> HttpResponse:
        """Render the preview page, including the `fields` that are asked for only at confirmation."""
        renderer = Renderer(reader=answer.reader)
        invitee_count = _people(answer)
        blocks: tuple[Block, ...] = (Heading(Text("Start {group}?", group=given.get("name", ""))),)
        if invitee_count:
            blocks = tuple(block for block in answer.blocks if not isinstance(block, ButtonRow))
        hidden_values = {f"f-{name}": value for name, value in given.items() if value}
        if who.user:
            label = Text("Start and invite") if invitee_count else Text("Start group")
            button = _START.format(label=Html(renderer.say(label)))
            note = Text("Nothing has been sent yet.")
        else:
            button = _SEND.format(label=Html(renderer.say(Text("Send me the link"))))
            note = Text(
                "We send a link to {address}. When you open it and press its button, the group starts.",
                address=given.get(MAIL, ""),
            )
        main = _PREVIEW.format(
            shown=renderer.page(blocks),
            hidden=hidden_inputs(once=self._links.page(who), path=START, **hidden_values),
            go=button,
            change=Html(renderer.say(Text("Change"))),
            note=Html(renderer.say(note)),
            fields=Html("".join(field_html(field, renderer) for field in fields)),
        )
        return self._drawn(main, answer.reader)

    def _drawn(self, main: Html | Markup, reader: UserLocale, status: int = 200) -> HttpResponse:
        return self._frame.private(main, reader, _TITLE, status=status)


_NOWHERE: Final = ChannelRef("", "", "")


def _wrong(typed: Mapping[str, str]) -> tuple[FieldError, ...]:
    """Return the errors in a visitor's name and email address."""
    errors = () if typed[NAME] else (FieldError(NAME, Text("Please fill this in.")),)
    try:
        mail_address(typed[MAIL])
    except ValueError:
        return (*errors, FieldError(MAIL, Text("This is no e-mail address. Please check it.")))
    return errors


def _people(answer: Reply) -> int:
    return sum(len(block.rows) for block in answer.blocks if isinstance(block, Table))


def _errand(given: Mapping[str, str], answer: Reply) -> Errand:
    group, invitee_count = given.get("name", ""), _people(answer)
    # Anyone can enter any address, so the group's name appears only in the body, in quotes.
    subject: LazyText = Text("Start your group")
    body: LazyText = Text("When you press the button, the group “{group}” starts.", group=group)
    label = Text("Start group")
    if invitee_count:
        subject = Plural(
            "Start your group: {n} invitation waits",
            "Start your group: {n} invitations wait",
            n=invitee_count,
        )
        body = Plural(
            "When you press the button, the group “{group}” starts, and {n} person is invited.",
            "When you press the button, the group “{group}” starts, and {n} people are invited.",
            n=invitee_count,
            group=group,
        )
        label = Text("Start and invite")
    return Errand(
        subject,
        body,
        label,
        lambda address: Text(
            "Open the link that we sent to {address}, and press its button.", address=address
        ),
    )
