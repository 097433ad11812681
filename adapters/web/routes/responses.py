"""Draws an answer or a form for one person, below the head of the group that it is about."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from dataclasses import replace
from typing import Final, Generic

from markupsafe import Markup

from adapters.common.html.renderer import (
    EMPTY_HTML,
    OPENS,
    Html,
    Renderer,
    first_line,
    hidden_inputs,
    without_links,
)
from adapters.common.links.signing import LinkClaims, LinkPurpose, LinkSigner
from adapters.web.routes.public import Guest
from adapters.web.views.command_labels import TypedLines
from adapters.web.views.forms import render_form
from adapters.web.views.group_header import new_page, own_head
from adapters.web.views.layout import Navigation, PageLayout
from adapters.web.views.link_buttons import LinkButtons
from bot.addresses import ChannelRef
from bot.blocks import Button, Heading
from bot.engine.dispatcher import Engine
from bot.engine.platform import HttpResponse
from bot.errors import ErrorCode
from bot.framework.context import CommandContext
from bot.framework.params import EntityParam
from bot.framework.payloads import KEY_MARK, encode_payload
from bot.framework.permissions import to_begin
from bot.framework.signature import GROUP
from bot.frozen import frozen
from bot.i18n import Bold, LazyText, Plural, Text
from bot.models.interactions import (
    FieldType,
    Form,
    FormField,
    Reply,
    Request,
    RequestSource,
    Response,
    UserLocale,
    list_field_params,
)
from bot.parse.values import uses_keys
from bot.ports import T

GO: Final = "go"
"""The name of a button that signs in who came by a link, and then leads to a page."""
_STATUS: Final = {
    None: 200,
    ErrorCode.INCOMPLETE: 200,
    ErrorCode.NOT_ALLOWED: 403,
    ErrorCode.NOT_FOUND: 404,
    ErrorCode.FAULT: 500,
    ErrorCode.BUSY: 503,
}
"""What else is refused is a conflict: 409."""
_IN_SIGHT: Final = 12
"""Choices that stand below each other; more are a menu."""
_OPENS: Final = Markup('<form id="{opens}" method="post" action="/do">{hidden}</form>\n')
_ABOVE: Final = Markup("""<div class="who" role="region" aria-label="{you}"><p>{who}</p>
<details><summary>{not_you}</summary>{close}</details></div>
""")
_PRESSED: Final = Markup(
    '<p><button class="link" form="{opens}" name="press" value="{token}">{title}</button></p>\n'
)
_LINKED: Final = Markup('<p><a href="/{address}/{id}">{title}</a></p>\n')
_MORE: Final = Markup('\n<h2>{more}</h2>\n<p><a href="/inbox">{open}</a></p>')
_OWN_LINK: Final = re.compile(
    rb'<a(?: class="([a-z]+)")? href="(/(?!in"|in/|convenor|help)[^"]+)"[^>]*>(.*?)</a>'
)
"""A link to a page that may need a session. What people typed has no tags and no quotes left."""


@frozen
class Screens(Generic[T]):
    engine: Engine[T]
    links: LinkSigner
    frame: PageLayout

    async def call(self, request: Request) -> CommandContext[T]:
        """Who somebody is, and in which group."""
        return await self.engine.store.read(lambda tx: self.engine.make_context(tx, request, request.given))

    async def guest(self, who: LinkClaims, request: Request) -> Guest:
        """Somebody on a page about the group of `request`."""

        def look(tx: T) -> tuple[CommandContext[T], Navigation]:
            ctx = self.engine.make_context(tx, request, request.given)
            return ctx, own_head(self.engine.specs, ctx)

        ctx, place = await self.engine.store.read(look)
        mark, name = hidden_inputs(once=self.links.page(who)), ctx.person.name or who.name
        calendar = self.links.sign(LinkPurpose.CALENDAR, LinkClaims(who.user, place=who.place))
        above = _OPENS.format(opens=OPENS, hidden=mark)
        if who.by_link and name:  # It may be somebody else's.
            say = _say(ctx.locale)
            above += _ABOVE.format(
                you=say(Text("You")),
                who=say(Text("You are here as {name}.", name=Bold(name))),
                not_you=say(Text("Not you?")),
                close=say(Text("Close this page, and delete the e-mail if it came to you by mistake.")),
            )
        if not who.user or who.name:
            place = replace(place, me=("/in", Text("Sign in")))
        return Guest(
            who.account,
            mark,
            above,
            calendar,
            place,
            is_member=ctx.membership_or_none is not None,
            auth=who.auth,
        )

    async def new(self, who: LinkClaims, request: Request, here: str) -> HttpResponse | None:
        """What they can begin in the group. None: nothing."""

        def look(tx: T) -> tuple[UserLocale, LazyText, Markup] | None:
            ctx = self.engine.make_context(tx, request, request.given)
            return (ctx.locale, *new_page(ctx)) if ctx.membership_or_none and to_begin(ctx) else None

        if (found := await self.engine.store.read(look)) is None:
            return None
        (reader, title, main), guest = found, await self.guest(who, request)
        return self.frame.private(main, reader, title, place=replace(guest.place or Navigation(), here=here))

    def form(
        self, form: Form, guest: Guest, given: Mapping[str, str] | None, *, has_title: bool = True
    ) -> Html:
        """What is `given`, and has no field, comes back with it."""
        form = form.map_fields(_opened)
        names = {name for field in form.fields for name in list_field_params(field.name)}
        kept = {f"f-{name}": value for name, value in (given or {}).items() if name not in names}
        marks, typed = Html(guest.hidden + hidden_inputs(**kept)), TypedLines(self.engine, form.path).read
        renderer = Renderer(reader=form.reader, hidden=marks, typed=typed)
        return render_form(form, renderer, level=int(has_title))

    async def page(
        self,
        who: LinkClaims,
        answer: Response,
        request: Request,
        *,
        given: Mapping[str, str] | None = None,
        about: Html | Markup = EMPTY_HTML,
        beside: Html | Markup = EMPTY_HTML,
        below: Html | Markup = EMPTY_HTML,
        headers: Mapping[str, str] | None = None,
        invited: Reply | None = None,
        is_limited: bool = False,
    ) -> HttpResponse:
        """`request` names the group. `invited` says who they are, and who invited them. `is_limited`: their link
        opens only what it is about."""
        guest, openings = await self.guest(who, request), LinkButtons(self.engine)
        address = answer.address if isinstance(answer, Reply) and not is_limited else ""
        renderer = Renderer(
            reader=answer.reader,
            at=f"/{address}" if address else "",
            hidden=guest.hidden,
            here=answer.entry.id if isinstance(answer, Reply) and answer.entry and address else "",
            typed=TypedLines(self.engine).read,
            opens=openings.opens,
            leads=_nowhere if who.by_link and (is_limited or not guest.is_member) else openings.address,
        )
        if isinstance(answer, Form):
            main, title = self.form(answer, guest, given), answer.question or answer.title
            status = 409 if answer.faults else 200
        else:
            main, title = renderer.page(answer.blocks, beside), first_line(answer.blocks)
            status = _STATUS.get(answer.why, 409)
        if invited is not None:
            # Its ways out are drawn as links: the first button in sight should be an answer.
            about = replace(renderer, opens=lambda button: True).cards(invited.blocks)
            guest = replace(guest, above=_OPENS.format(opens=OPENS, hidden=guest.hidden))
        sent = self.frame.private(
            Html(f"{about}{main}{below}"),
            answer.reader,
            title,
            status=status,
            above=guest.above,
            headers=headers,
            place=None if is_limited else guest.place,
        )
        if who.by_link and guest.is_member and not is_limited:
            return replace(sent, body=_OWN_LINK.sub(_as_button, sent.body))
        return sent

    async def about(self, who: LinkClaims, request: Request, reply: Reply) -> Markup | Html:
        """The thing that somebody began or answered, which leads to its page."""
        group = (await self.call(request)).group_or_none

        def say(title: LazyText) -> Html:
            return without_links(_say(reply.reader)(title))

        if reply.entry is not None and group is not None and group.address:
            return _LINKED.format(address=group.address, id=reply.entry.id, title=say(reply.entry.title))
        look = self._showing(who, request)
        shown = look and await self.engine.handle(look)
        if not look or not isinstance(shown, Reply) or not shown.accepted or not shown.blocks:
            return EMPTY_HTML
        if not isinstance(heading := shown.blocks[0], Heading):
            return EMPTY_HTML
        if uses_keys(look):
            return _PRESSED.format(
                opens=OPENS,
                token=encode_payload(look.path, tuple(look.given.items())),
                title=say(heading.text),
            )
        if shown.entry is None:
            return EMPTY_HTML
        return _LINKED.format(address=shown.address, id=shown.entry.id, title=say(heading.text))

    def _showing(self, who: LinkClaims, request: Request) -> Request | None:
        """Asks for the page of the first thing that a request names."""
        spec = self.engine.specs.get(request.path)
        for param in spec.params if spec else ():
            show = f"{param.kind.kind} show" if isinstance(param.kind, EntityParam) else ""
            value = request.given.get(param.name, "")
            if show not in self.engine.specs or not value or param.name == GROUP:
                continue
            named = {self.engine.specs[show].params[0].name: value}
            if not uses_keys(request) and not value.startswith(KEY_MARK):
                there = replace(request, source=RequestSource.PAGE, path=show, given=named, draft="")
                return None if request.channel.is_private else there
            named = {GROUP: request.given.get(GROUP, ""), **named}
            keys = {name: each.removeprefix(KEY_MARK) for name, each in named.items()}
            where = ChannelRef.private(who.account)
            return replace(request, channel=where, source=RequestSource.PAGE, path=show, given=keys, draft="")
        return None

    async def more(self, who: LinkClaims, request: Request, reply: Reply) -> Markup:
        """What else waits for them."""
        here = replace(request, channel=ChannelRef.private(who.account))
        waits = await self.engine.store.read(
            lambda tx: len(self.engine.registry.waiting(self.engine.make_context(tx, here, {})))
        )
        say = _say(reply.reader)
        if waits:
            more: LazyText = Plural("{n} more thing waits for you", "{n} more things wait for you", n=waits)
        else:
            more = Text("You can close this page.")
        return _MORE.format(more=say(more), open=say(Text("Open my inbox")))


def _nowhere(button: Button) -> str:
    """Who comes by a link has no session yet, and presses everything."""
    return ""


def _as_button(link: re.Match[bytes]) -> bytes:
    """Opening a link signs nobody in, and a press does."""
    style = b"go" if link[1] == b"go" else b"link " + (link[1] or b"")
    return b'<button class="%s" form="%s" name="%s" value="%s">%s</button>' % (
        style.strip(),
        OPENS.encode(),
        GO.encode(),
        link[2],
        link[3],
    )


def _opened(field: FormField) -> FormField:
    """A page has room for all that there is to choose from."""
    few = field.input is FieldType.MENU and field.required and len(field.choices) <= _IN_SIGHT
    return replace(field, input=FieldType.RADIO) if few else field


def _say(reader: UserLocale) -> Callable[[LazyText], Html]:
    return lambda words: Html(Renderer(reader=reader).say(words))
