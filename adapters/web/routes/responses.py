"""Rendering of replies and forms as personal pages, with the navigation of their group."""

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
"""The name of the button that signs in a user who arrived by link, and then opens another page."""
_STATUS: Final = {
    None: 200,
    ErrorCode.INCOMPLETE: 200,
    ErrorCode.NOT_ALLOWED: 403,
    ErrorCode.NOT_FOUND: 404,
    ErrorCode.FAULT: 500,
    ErrorCode.BUSY: 503,
}
"""All other command errors get status 409."""
_IN_SIGHT: Final = 12
"""Fields with more choices remain drop-down menus."""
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
"""Matches a link to a page that may need a session. User input cannot match, because it is escaped."""


@frozen
class Screens(Generic[T]):
    """A renderer of engine responses as pages for one user."""

    engine: Engine[T]
    links: LinkSigner
    frame: PageLayout

    async def call(self, request: Request) -> CommandContext[T]:
        """Load the command context of a request, which identifies its user and group."""
        return await self.engine.store.read(lambda tx: self.engine.make_context(tx, request, request.given))

    async def guest(self, who: LinkClaims, request: Request) -> Guest:
        """Build the viewer for a page about the request's group, with a new form token."""

        def load(tx: T) -> tuple[CommandContext[T], Navigation]:
            ctx = self.engine.make_context(tx, request, request.given)
            return ctx, own_head(self.engine.specs, ctx)

        ctx, navigation = await self.engine.store.read(load)
        token_input = hidden_inputs(once=self.links.page(who))
        name = ctx.person.name or who.name
        calendar_token = self.links.sign(LinkPurpose.CALENDAR, LinkClaims(who.user, place=who.place))
        banner = _OPENS.format(opens=OPENS, hidden=token_input)
        if who.by_link and name:  # The link may have been forwarded.
            render = _say(ctx.locale)
            banner += _ABOVE.format(
                you=render(Text("You")),
                who=render(Text("You are here as {name}.", name=Bold(name))),
                not_you=render(Text("Not you?")),
                close=render(Text("Close this page, and delete the e-mail if it came to you by mistake.")),
            )
        if not who.user or who.name:
            navigation = replace(navigation, me=("/in", Text("Sign in")))
        return Guest(
            who.account,
            token_input,
            banner,
            calendar_token,
            navigation,
            is_member=ctx.membership_or_none is not None,
            auth=who.auth,
        )

    async def new(self, who: LinkClaims, request: Request, here: str) -> HttpResponse | None:
        """Render the group's "New" page, or return None if the user cannot create anything there."""

        def load(tx: T) -> tuple[UserLocale, LazyText, Markup] | None:
            ctx = self.engine.make_context(tx, request, request.given)
            return (ctx.locale, *new_page(ctx)) if ctx.membership_or_none and to_begin(ctx) else None

        if (page := await self.engine.store.read(load)) is None:
            return None
        (locale, title, main), viewer = page, await self.guest(who, request)
        return self.frame.private(main, locale, title, place=replace(viewer.place or Navigation(), here=here))

    def form(
        self, form: Form, guest: Guest, given: Mapping[str, str] | None, *, has_title: bool = True
    ) -> Html:
        """Render a form for a viewer. Arguments that have no field become hidden inputs."""
        form = form.map_fields(_opened)
        names = {name for field in form.fields for name in list_field_params(field.name)}
        hidden_values = {f"f-{name}": value for name, value in (given or {}).items() if name not in names}
        hidden = Html(guest.hidden + hidden_inputs(**hidden_values))
        resolve_command = TypedLines(self.engine, form.path).read
        renderer = Renderer(reader=form.reader, hidden=hidden, typed=resolve_command)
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
        """Render a reply or form as a whole page, with the HTTP status that matches its outcome.

        Args:
            claims: The user, and how they were authenticated.
            response: The engine's reply or form.
            request: The request that identifies the group.
            arguments: Values that the form must submit again.
            subject_link: HTML above the content.
            sidebar: HTML beside the content.
            footer: HTML below the content.
            headers: Further response headers.
            invitation: A reply that says who invited the user. It replaces `subject_link`.
            is_restricted: Whether the link is restricted to its scope, which hides the group's navigation.
        """
        viewer, link_buttons = await self.guest(who, request), LinkButtons(self.engine)
        address = answer.address if isinstance(answer, Reply) and not is_limited else ""
        renderer = Renderer(
            reader=answer.reader,
            at=f"/{address}" if address else "",
            hidden=viewer.hidden,
            here=answer.entry.id if isinstance(answer, Reply) and answer.entry and address else "",
            typed=TypedLines(self.engine).read,
            opens=link_buttons.opens,
            leads=_nowhere if who.by_link and (is_limited or not viewer.is_member) else link_buttons.address,
        )
        if isinstance(answer, Form):
            main, title = self.form(answer, viewer, given), answer.question or answer.title
            status = 409 if answer.faults else 200
        else:
            main, title = renderer.page(answer.blocks, beside), first_line(answer.blocks)
            status = _STATUS.get(answer.why, 409)
        if invited is not None:
            # Style the invitation's buttons as links, so that the first visible button is a poll option.
            about = replace(renderer, opens=lambda button: True).cards(invited.blocks)
            viewer = replace(viewer, above=_OPENS.format(opens=OPENS, hidden=viewer.hidden))
        page = self.frame.private(
            Html(f"{about}{main}{below}"),
            answer.reader,
            title,
            status=status,
            above=viewer.above,
            headers=headers,
            place=None if is_limited else viewer.place,
        )
        if who.by_link and viewer.is_member and not is_limited:
            return replace(page, body=_OWN_LINK.sub(_as_button, page.body))
        return page

    async def about(self, who: LinkClaims, request: Request, reply: Reply) -> Markup | Html:
        """Render a link to the entity that a request created or acted on, or empty HTML if there is none."""
        group = (await self.call(request)).group_or_none

        def render_title(title: LazyText) -> Html:
            return without_links(_say(reply.reader)(title))

        if reply.entry is not None and group is not None and group.address:
            return _LINKED.format(
                address=group.address, id=reply.entry.id, title=render_title(reply.entry.title)
            )
        show_request = self._showing(who, request)
        show_reply = show_request and await self.engine.handle(show_request)
        if (
            not show_request
            or not isinstance(show_reply, Reply)
            or not show_reply.accepted
            or not show_reply.blocks
        ):
            return EMPTY_HTML
        if not isinstance(heading := show_reply.blocks[0], Heading):
            return EMPTY_HTML
        if uses_keys(show_request):
            return _PRESSED.format(
                opens=OPENS,
                token=encode_payload(show_request.path, tuple(show_request.given.items())),
                title=render_title(heading.text),
            )
        if show_reply.entry is None:
            return EMPTY_HTML
        return _LINKED.format(
            address=show_reply.address, id=show_reply.entry.id, title=render_title(heading.text)
        )

    def _showing(self, who: LinkClaims, request: Request) -> Request | None:
        """Return a request for the page of the first entity that a request refers to, or None."""
        signature = self.engine.specs.get(request.path)
        for param in signature.params if signature else ():
            show_path = f"{param.kind.kind} show" if isinstance(param.kind, EntityParam) else ""
            value = request.given.get(param.name, "")
            if show_path not in self.engine.specs or not value or param.name == GROUP:
                continue
            arguments = {self.engine.specs[show_path].params[0].name: value}
            if not uses_keys(request) and not value.startswith(KEY_MARK):
                page_request = replace(
                    request, source=RequestSource.PAGE, path=show_path, given=arguments, draft=""
                )
                return None if request.channel.is_private else page_request
            arguments = {GROUP: request.given.get(GROUP, ""), **arguments}
            keys = {name: argument.removeprefix(KEY_MARK) for name, argument in arguments.items()}
            channel = ChannelRef.private(who.account)
            return replace(
                request, channel=channel, source=RequestSource.PAGE, path=show_path, given=keys, draft=""
            )
        return None

    async def more(self, who: LinkClaims, request: Request, reply: Reply) -> Markup:
        """Render the number of the user's pending items, with a link to the inbox."""
        private_request = replace(request, channel=ChannelRef.private(who.account))
        pending_count = await self.engine.store.read(
            lambda tx: len(self.engine.registry.waiting(self.engine.make_context(tx, private_request, {})))
        )
        render = _say(reply.reader)
        if pending_count:
            heading: LazyText = Plural(
                "{n} more thing waits for you", "{n} more things wait for you", n=pending_count
            )
        else:
            heading = Text("You can close this page.")
        return _MORE.format(more=render(heading), open=render(Text("Open my inbox")))


def _nowhere(button: Button) -> str:
    """Return no URL, because a user who arrived by link has no session and must submit every button."""
    return ""


def _as_button(link: re.Match[bytes]) -> bytes:
    """Turn a link into a submit button, because only a POST request starts a session."""
    style = b"go" if link[1] == b"go" else b"link " + (link[1] or b"")
    return b'<button class="%s" form="%s" name="%s" value="%s">%s</button>' % (
        style.strip(),
        OPENS.encode(),
        GO.encode(),
        link[2],
        link[3],
    )


def _opened(field: FormField) -> FormField:
    """Show a short, required menu as radio buttons, because a page has room for them."""
    is_short = field.input is FieldType.MENU and field.required and len(field.choices) <= _IN_SIGHT
    return replace(field, input=FieldType.RADIO) if is_short else field


def _say(reader: UserLocale) -> Callable[[LazyText], Html]:
    return lambda text: Html(Renderer(reader=reader).say(text))
