"""Rendering of message blocks as HTML.

The renderer knows no features, so any reply that can be shown in a chat can also be shown as a page.
"""

import re
from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace

from adapters.common.html.markup import PageMarkup, render_code_element
from adapters.common.templating import ENVIRONMENT, get_macro, render_text, use_locale
from bot.blocks import (
    Block,
    Button,
    Heading,
    ListItem,
    Paragraph,
    Quote,
    Select,
    StatusLine,
)
from bot.contracts.interactions import UserLocale
from bot.framework.buttons import CANCEL_CONFIRMATION_PATH, COMMAND_MENU_PATH
from bot.framework.payloads import decode_payload
from bot.frozen import frozen
from bot.i18n import LazyText, Text
from bot.rendering.phrases import split_lines


class Html(str):
    """A string of safe HTML, which `Markup.format` does not escape again."""

    __slots__ = ()

    def __html__(self) -> Html:
        return self


EMPTY_HTML = Html("")


def render_hidden_inputs(**values: str) -> Html:
    """Render a hidden `<input>` for each keyword argument."""
    return Html(get_macro(ENVIRONMENT, "blocks.html", "hidden_inputs")(values))


def strip_links(html: str) -> Html:
    """Remove `<a>` and `<button>` tags, so that the HTML can be nested in a link or button."""
    return Html(re.sub(r"</?(?:a|button)\b[^>]*>", "", html))


def _keep_as_code(line: str) -> None:
    return None


@frozen(kw_only=True)
class HtmlRenderer:
    """A renderer of blocks as HTML, for one locale and one page."""

    locale: UserLocale
    group_url_path: str = ""
    """The group's URL path, such as `/harmattan`."""
    current_short_id: str = ""
    """The short id of the entity that the page shows."""
    hidden_inputs: Html = EMPTY_HTML
    """Inputs to include in every form. Without them, as on public pages, no submit buttons are rendered."""
    form_url: str = "/do"
    """The URL to which buttons and menus are submitted."""
    get_button_url: Callable[[Button], str] = lambda button: ""
    """Returns the URL of a button that only navigates, and "" for any other button."""
    is_navigation_button: Callable[[Button], bool] = lambda button: False
    """Tells whether a button without a URL only opens something, and is therefore styled as a link."""
    resolve_command: Callable[[str], Button | LazyText | None] = _keep_as_code
    """Returns the button or label that replaces text to be typed in a chat, or None to show it as code."""
    offers_to_keep_session: bool = False
    """Whether its forms sign in, and therefore have the box **Keep me signed in**."""
    keep_session_label: LazyText | None = None
    """That box's label on a page whose other forms do not sign in."""

    @property
    def markup(self) -> PageMarkup:
        """The inline markup of its texts."""
        return PageMarkup(self.group_url_path, self.current_short_id, self._render_command)

    def render_text(self, text: LazyText) -> Html:
        """Translate a text and render it as inline HTML."""
        return Html(render_text(text, self.locale, self.markup))

    def render_blocks(self, blocks: Iterable[Block], level: int = 2) -> Html:
        """Render blocks in order, with their headings at the given level."""
        return self._call_macro("block_list", list(blocks), level)

    def render_page(self, blocks: Sequence[Block]) -> Html:
        """Render blocks as the main content of a page, with the first as its title."""
        has_title = bool(blocks) and isinstance(blocks[0], Heading | Paragraph | StatusLine)
        return self._call_macro("page", get_title_from_blocks(blocks) if has_title else None, blocks[has_title:])

    def _call_macro(self, name: str, *args: object, **kwargs: object) -> Html:
        with use_locale(self.locale, self.markup):
            return Html(get_macro(ENVIRONMENT, "blocks.html", name)(self, *args, **kwargs).strip())

    def _render_command(self, line: str) -> str:
        """Render a command in running text as a link, a button of the page's inline form, a label or code."""
        resolved = self.resolve_command(line)
        if resolved is None:
            return render_code_element(line)
        if isinstance(resolved, Button):
            return self._call_macro("inline_command", resolved)
        return self.markup.render_bold(self.render_text(resolved))

    # Helpers of blocks.html

    def render_literal_text(self, text: LazyText) -> Html:
        """Render a text that is meant to be copied, so that its commands stay as they are typed."""
        return replace(self, resolve_command=_keep_as_code).render_text(text)

    def render_link_label(self, text: LazyText) -> Html:
        """Render a text without links, so that it can be nested in one."""
        return strip_links(self.render_text(text))

    def get_item_url(self, item: ListItem) -> str | None:
        """Return the URL of the page of a list's item, or None if it has no id or its group is unknown."""
        group_path = f"/{item.group_slug}" if item.group_slug else self.group_url_path
        return f"{group_path}/{item.short_id}" if group_path and item.short_id else None

    def split_buttons(self, buttons: Iterable[Button]) -> tuple[list[Button], list[tuple[Button, str]]]:
        """Split buttons into those that can be submitted, and those that only navigate, each with its URL.

        Buttons that link to a chat message are left out.
        """
        with_urls = [(button, self.get_button_url(button)) for button in buttons if button.link_target is None]
        submits = [button for button, url in with_urls if not url and self.hidden_inputs]
        return submits, [(button, url) for button, url in with_urls if url]

    def is_cancel_button(self, button: Button) -> bool:
        """Return whether a button only declines a confirmation."""
        return button.path == CANCEL_CONFIRMATION_PATH

    def list_menu_buttons(self, select: Select) -> list[Button]:
        """Return a button for each entry of a menu of commands, or nothing for any other select menu."""
        if select.path != COMMAND_MENU_PATH:
            return []
        decoded = ((option.label, *decode_payload(option.value)) for option in select.options)
        return [Button(label, path, tuple(values.items())) for label, path, values in decoded]


def get_title_from_blocks(blocks: Iterable[Block]) -> LazyText:
    """Return the first heading, paragraph, status line or quoted line, or "Inbox" if there is none."""
    for block in blocks:
        if isinstance(block, Heading | Paragraph):
            return block.text
        if isinstance(block, StatusLine):
            return block.full_text
        if isinstance(block, Quote):
            return split_lines(block.text)[0]
    return Text("Inbox")
