"""What a group posts on a mailing list: text only, in threads. Nothing there can be edited, or is for one person."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import replace
from datetime import datetime
from email.message import EmailMessage
from email.utils import format_datetime
from textwrap import TextWrapper
from typing import Final, Generic

from adapters.common.html.markup import EmailMarkup, SubjectMarkup
from bot.addresses import WEB_PLATFORM, AccountRef, ChannelRef
from bot.blocks import Block, ButtonRow, Footnote, Select
from bot.engine.platform import Services
from bot.i18n import Text
from bot.models.interactions import MessageContent
from bot.models.members import Group
from bot.ports import SentEmail, T
from bot.rendering.formatter import PlainMarkup, format_text
from bot.rendering.plain_text import list_buttons, render_notification, render_plain_text

WIDTH: Final = 72
"""Characters in a line."""
_PLAIN: Final = PlainMarkup()


class ListPosts(Generic[T]):
    """Writes them. `url`: where our pages begin."""

    def __init__(self, url: str) -> None:
        self._url = url

    async def write(
        self, services: Services[T], channel: ChannelRef, view: MessageContent, until: datetime
    ) -> tuple[EmailMessage, SentEmail]:
        """The e-mail without its sender, and what answers to it need to know."""
        now = services.clock.now()

        def look(tx: T) -> tuple[Group | None, SentEmail | None]:
            before = tx.letter(view.answers.message) if view.answers else None
            return tx.context(None, channel, None).group, before

        group, before = await services.engine.store.read(look)
        subject = " ".join(render_notification(view, SubjectMarkup()).split())
        if before is not None:
            subject = f"Re: {before.subject.removeprefix('Re: ')}"
        asked = {
            given["poll"] for each in list_buttons(view.blocks) if "poll" in (given := dict(each.values))
        }
        polls = (*asked,) if len(asked) == 1 else before.polls if before else ()
        mail = EmailMessage()
        mail["Subject"], mail["To"], mail["Date"] = subject[:200], channel.channel, format_datetime(now)
        if view.answers is not None:
            mail["In-Reply-To"] = mail["References"] = view.answers.message
        mail.set_content(self._text(view, group, now, asks=before is None and len(asked) == 1))
        list_account = AccountRef(WEB_PLATFORM, "", channel.channel)
        return mail, SentEmail(view.nonce, list_account, polls, "", now, until, subject)

    def _text(self, view: MessageContent, group: Group | None, now: datetime, *, asks: bool) -> str:
        blocks = [block for block in view.blocks if not isinstance(block, ButtonRow | Select)]
        shown = [replace(block, id="") if isinstance(block, Footnote) else block for block in blocks]
        said = render_plain_text(shown, view.reader, buttons=False, markup=EmailMarkup())
        if group is not None:
            link = self._page(group, blocks, now)
            here = Text("Read it here: {link}", link=link)
            if asks:
                here = Text("Members vote by their own e-mail. {here}", here=here)
            said = f"{said}\n\n{format_text(here, view.reader, _PLAIN)}"
        return "\n".join(wrapped(said.splitlines())) + "\n"

    def _page(self, group: Group, blocks: Sequence[Block], now: datetime) -> str:
        """What everybody can read, or where members get in."""
        if group.public_from is None or group.public_from > now or not group.address:
            return f"{self._url}/in"
        ids = [block.id for block in blocks if isinstance(block, Footnote) and block.id]
        return "/".join((self._url, group.address, *ids[:1]))


def wrapped(lines: Iterable[str]) -> Iterable[str]:
    """No link is broken. What goes on is indented: else a comment could begin a line that reads like ours."""
    wrapper = TextWrapper(WIDTH, subsequent_indent="  ", break_long_words=False, break_on_hyphens=False)
    return (wrapper.fill(line) if len(line) > WIDTH else line for line in lines)
