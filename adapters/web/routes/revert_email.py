"""The page behind the link that reverses a change of email address.

It needs no session and ignores revocations, because a thief can end all other links.
"""

from __future__ import annotations

from typing import Final, Generic

from markupsafe import Markup

from adapters.common.html.markup import PLATFORM
from adapters.common.html.renderer import NOTHING, Html, Renderer, first_line
from adapters.common.links.signing import REVERT_PATH, Damaged, Ended, Links, Use
from adapters.web.routes.sign_in import locale_of, reader_of
from adapters.web.views.layout import Frame
from bot.addresses import ChannelRef
from bot.blocks import Block, Heading, Paragraph
from bot.engine.dispatcher import Engine
from bot.engine.platform import HttpRequest, HttpResponse
from bot.errors import Why
from bot.framework.buttons import REVERT_EMAIL
from bot.frozen import frozen
from bot.i18n import Text
from bot.models.interactions import Door, Nobody, PlatformFacts, Reply, Request
from bot.ports import T

_FORM: Final = Markup(
    '\n<form method="post" action="{action}"><p><button class="go">{label}</button></p></form>'
)
_STATUS: Final = {None: 200, Why.BUSY: 503, Why.FAULT: 500}


@frozen
class RevertPage(Generic[T]):
    """Handlers for `/in/revert/…`."""

    engine: Engine[T]
    links: Links
    frame: Frame

    async def show(self, request: HttpRequest) -> HttpResponse:
        """Ask first, because mail scanners open every link."""
        if self._find_change_key(request) is None:
            return self._render_invalid(request)
        label = Renderer(reader=reader_of(request.headers)).say(Text("Reverse the change"))
        blocks = (
            Heading(Text("Restore your previous email address?")),
            Paragraph(
                Text(
                    "This also ends all sessions, links and API tokens of your account. We then send you a new link."
                )
            ),
        )
        return self._render(request, blocks, 200, _FORM.format(action=request.path, label=Html(label)))

    async def submit(self, request: HttpRequest) -> HttpResponse:
        """Reverse the change. A second submission repeats the first reply."""
        if (key := self._find_change_key(request)) is None:
            return self._render_invalid(request)
        command = Request(
            f"revert {key}",
            Nobody.PLACE,
            ChannelRef(PLATFORM, "", ""),
            Door.PLACE,
            path=REVERT_EMAIL,
            given={"change": key},
            known=PlatformFacts(locale=locale_of(request.headers)),
        )
        reply = await self.engine.handle(command)
        assert isinstance(reply, Reply), "the only parameter is given"
        return self._render(request, reply.blocks, _STATUS.get(reply.why, 403))

    def _find_change_key(self, request: HttpRequest) -> str | None:
        try:
            return self.links.read(Use.REVERT, request.path.removeprefix(REVERT_PATH))[0].key
        except (Damaged, Ended):
            return None

    def _render_invalid(self, request: HttpRequest) -> HttpResponse:
        advice = Text(
            "Check that you copied all of it. It works for 7 days. After that, ask a coordinator of your group."
        )
        return self._render(request, (Heading(Text("This link is not valid")), Paragraph(advice)), 403)

    def _render(
        self, request: HttpRequest, blocks: tuple[Block, ...], status: int, form: str = NOTHING
    ) -> HttpResponse:
        reader = reader_of(request.headers)
        main = Html(f"{Renderer(reader=reader).page(blocks)}{form}")
        return self.frame.private(main, reader, first_line(blocks), status=status)
