"""The content of a personal email, and its rendering as plain text and HTML."""

import re
from collections.abc import Mapping, Sequence
from dataclasses import field
from datetime import datetime
from typing import Final

import css_inline

from adapters.common.html.markup import EmailHtmlMarkup
from adapters.common.templating import create_environment, use_locale
from adapters.email.items import EmailItem
from adapters.email.page_links import (
    format_links,
    make_links_absolute,
    render_email_text,
)
from bot.blocks import Block, ButtonRow, Divider, Select
from bot.contracts.calendar_event import CalendarEvent
from bot.contracts.interactions import UserLocale
from bot.frozen import frozen
from bot.i18n import LazyText, Text
from bot.rendering.formatter import format_plain_text

_CSS_INLINER: Final = css_inline.CSSInliner(keep_uninlined_css="at_rules", link_tags="remove")
_PRE_OR_INDENTATION: Final = re.compile(r"(<pre\b.*?</pre>)|\n[ \n]+", re.DOTALL)
_TEMPLATES: Final = create_environment("adapters.email")


@frozen(kw_only=True)
class OutgoingEmail:
    """The content of an email before it is rendered."""

    recipient_address: str
    subject: str
    blocks: Sequence[Block | EmailItem]
    locale: UserLocale
    button_label: LazyText | None
    """None if the items' own buttons replace the main one."""
    button_url: str
    answer_links: Sequence[tuple[LazyText, str]] = ()
    """The label and URL of each answer. They replace the button in the HTML part."""
    minor_links: Sequence[tuple[LazyText, str]] = ()
    """The label and URL of each page that needs a session. They are plain links, and not buttons."""
    blocks_below_button: Sequence[Block | EmailItem] = ()
    """What follows the main button, such as a poll's privacy notice."""
    settings_url: str = ""
    """The account page. It is not a personal link, so a forwarded email does not open it."""
    unsubscribe_url: str = ""
    unsubscribe_label: LazyText = Text("Unsubscribe")
    footer: LazyText | None = None
    """The footer text, or None for the default."""
    related_group_ids: Sequence[int] = ()
    """The groups that the email is about. If there is only one, it is named as the sender instead of Convenor."""
    title_urls_by_page_path: Mapping[str, str] = field(default_factory=dict)
    """The URL for each linked title, by page path (see `make_urls_for_linked_titles`)."""
    vote_by_reply_instructions: Sequence[Block] = ()
    in_reply_to: str = ""
    """The Message-ID of the email that this one replies to. If set, this is sent as an automatic reply."""
    calendar_events: Sequence[CalendarEvent] = ()
    """The events to attach as iCalendar files."""


def render_email(
    email: OutgoingEmail,
    title: str,
    sender_name: str = "Convenor",
    now: datetime | None = None,
    *,
    reads_replies: bool = True,
) -> tuple[str, str]:
    """Render an email's body, and return it as plain text and as HTML."""
    locale = email.locale

    def format_plain(lazy_text: LazyText) -> str:
        return format_plain_text(lazy_text, locale)

    blocks = tuple(block for block in email.blocks if not isinstance(block, ButtonRow | Select))
    end = next((index for index, block in enumerate(blocks) if isinstance(block, Divider)), len(blocks))
    blocks, extra_blocks = blocks[:end], blocks[end:]  # Blocks after a divider go below the button.
    other_links = [*email.answer_links, *email.minor_links]
    main_link = format_links([(email.button_label, email.button_url)] if email.button_label else other_links, locale)
    notice = email.footer or Text("These links answer for you, so do not forward this email.")
    if not reads_replies:
        notice = Text("{notice} {sentence}", notice=notice, sentence=Text("Nobody reads replies to this email."))
    footer = format_plain(notice)
    unsubscribe_label = format_plain(email.unsubscribe_label)
    body = render_email_text(blocks, locale, email.title_urls_by_page_path)
    below_button = (*email.blocks_below_button, *email.vote_by_reply_instructions, *extra_blocks)
    below = render_email_text(below_button, locale, email.title_urls_by_page_path)
    text = "\n\n".join(filter(None, (body, main_link, below, f"-- \n{footer}\n")))
    with use_locale(locale, EmailHtmlMarkup(sent_at=now)):
        page = _TEMPLATES.get_template("email.html").render(
            email=email, title=title, sender_name=sender_name, blocks=blocks, below_button=below_button, footer=footer
        )
    page = _CSS_INLINER.inline(make_links_absolute(_remove_indentation(page), email.title_urls_by_page_path))
    return (f"{text}{unsubscribe_label}: {email.unsubscribe_url}\n" if email.unsubscribe_url else text), page


def _remove_indentation(html: str) -> str:
    """Remove indentation outside code blocks. It adds a tenth to an email, and Gmail clips those above 102 kB."""
    return _PRE_OR_INDENTATION.sub(lambda match: match[1] or "\n", html)
