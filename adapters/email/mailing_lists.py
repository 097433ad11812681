"""Posts to a group's mailing list, which are threaded plain text and can be neither edited nor private."""

from collections.abc import Iterable, Sequence
from dataclasses import replace
from datetime import datetime
from email.message import EmailMessage
from email.utils import format_datetime
from textwrap import TextWrapper
from typing import Final

from adapters.common.html.markup import EmailMarkup, EmailSubjectMarkup
from adapters.email.smtp import BODY_POLICY
from bot.addresses import WEB_PLATFORM, AccountRef, ChannelRef
from bot.blocks import Block, ButtonRow, Footnote, Select
from bot.contracts.interactions import MessageContent
from bot.domain.members import GroupProfile
from bot.engine.platform import PlatformServices
from bot.i18n import Text
from bot.ports.store import TrackedEmail, Transaction
from bot.rendering.formatter import format_plain_text
from bot.rendering.plain_text import list_numbered_buttons, render_plain_text, render_push_notification_text

MAX_LINE_LENGTH: Final = 72


class MailingListPostBuilder[T: Transaction]:
    """A builder of emails for mailing lists. `url` is the site's public URL."""

    def __init__(self, url: str) -> None:
        self._url = url

    async def build_email(
        self, services: PlatformServices[T], channel: ChannelRef, content: MessageContent, until: datetime
    ) -> tuple[EmailMessage, TrackedEmail]:
        """Build a list post without its sender headers, and the record needed to continue its thread."""
        now = services.clock.now()

        def load(tx: T) -> tuple[GroupProfile | None, TrackedEmail | None]:
            parent = tx.find_sent_email(content.reply_to.message) if content.reply_to else None
            return tx.load_caller_info(None, channel, None).group, parent

        group, parent = await services.engine.store.read(load)
        subject = " ".join(render_push_notification_text(content, EmailSubjectMarkup()).split())
        if parent is not None:
            subject = f"Re: {parent.subject.removeprefix('Re: ')}"
        poll_keys = {
            arguments["poll"]
            for button in list_numbered_buttons(content.blocks)
            if "poll" in (arguments := dict(button.values))
        }
        message = EmailMessage(BODY_POLICY)
        message["Subject"] = subject[:200]
        message["To"] = channel.channel
        message["Date"] = format_datetime(now)
        if content.reply_to is not None:
            message["In-Reply-To"] = content.reply_to.message
            message["References"] = content.reply_to.message
        message.set_content(
            self._render_body(content, group, now, is_call_to_vote=parent is None and len(poll_keys) == 1)
        )
        list_account = AccountRef(WEB_PLATFORM, "", channel.channel)
        return message, TrackedEmail(content.nonce, list_account, (), "", now, until, subject)

    def _render_body(
        self, content: MessageContent, group: GroupProfile | None, now: datetime, *, is_call_to_vote: bool
    ) -> str:
        blocks = [block for block in content.blocks if not isinstance(block, ButtonRow | Select)]
        without_ids = [replace(block, short_id="") if isinstance(block, Footnote) else block for block in blocks]
        body = render_plain_text(without_ids, content.locale, buttons=False, markup=EmailMarkup())
        if group is not None:
            link = self._get_page_url(group, blocks, now)
            link_text = Text("Read online: {link}", link=link)
            if is_call_to_vote:
                link_text = Text(
                    "To respond, members should use the separate email sent to their own address. {hint}",
                    hint=link_text,
                )
            body = f"{body}\n\n{format_plain_text(link_text, content.locale)}"
        return "\n".join(wrap_email_lines(body.splitlines())) + "\n"

    def _get_page_url(self, group: GroupProfile, blocks: Sequence[Block], now: datetime) -> str:
        """Return the URL of the public page, or of the sign-in page if the group is not public."""
        if group.public_from is None or group.public_from > now or not group.slug:
            return f"{self._url}/in"
        ids = [block.short_id for block in blocks if isinstance(block, Footnote) and block.short_id]
        return "/".join((self._url, group.slug, *ids[:1]))


def wrap_email_lines(lines: Iterable[str]) -> Iterable[str]:
    """Wrap long lines without breaking URLs.

    Continuation lines are indented, so that a comment cannot start a line that looks like Convenor's own.
    """
    wrapper = TextWrapper(MAX_LINE_LENGTH, subsequent_indent="  ", break_long_words=False, break_on_hyphens=False)
    return (wrapper.fill(line) if len(line) > MAX_LINE_LENGTH else line for line in lines)
