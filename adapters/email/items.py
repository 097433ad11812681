"""The items of a daily message or digest in an email, each with its own title and links."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from urllib.parse import urlencode

from adapters.common.command_paths import CHOICE_PARAM
from adapters.common.links.buttons import make_button_url
from adapters.common.links.signing import LinkSigner
from adapters.email.poll_text import PollText, find_vote_arguments
from bot.blocks import Block, Button, ListItem
from bot.contracts.interactions import UserLocale
from bot.framework.params import EntityParam
from bot.framework.signature import GROUP_PARAM, CommandSignature
from bot.frozen import frozen
from bot.i18n import LazyText, Text


@frozen
class EmailItem:
    """A list item whose buttons have become links."""

    row: ListItem
    url: str
    """The target of its title."""
    links: Sequence[tuple[LazyText, str]]
    """The label and URL of each button."""
    body: Sequence[Block] = ()


def find_show_button(button: Button, signatures: Mapping[str, CommandSignature]) -> Button | None:
    """Return the button that shows the entity on which a button acts, or None if there is no such command."""
    values = dict(button.values)
    if button.path not in signatures or GROUP_PARAM not in values:
        return None
    for param in signatures[button.path].params:
        path = f"{param.type.kind} show" if isinstance(param.type, EntityParam) else ""
        if path in signatures and param.name in values:
            return Button(Text("View"), path, ((GROUP_PARAM, values[GROUP_PARAM]), (param.name, values[param.name])))
    return None


@frozen
class EmailItemBuilder:
    """A builder of the items of one email."""

    links: LinkSigner
    signatures: Mapping[str, CommandSignature]
    personal_url: str
    locale: UserLocale
    poll_texts: Mapping[str, PollText]

    def make_item(self, row: ListItem) -> EmailItem:
        """Link a row's title and buttons. An answer leads to its poll's page, which asks for confirmation."""
        show = find_show_button(row.buttons[0], self.signatures) or row.title_link_button
        url = self._make_url(show) if show else self.personal_url
        vote = find_vote_arguments(row)
        if vote is None:
            buttons = [button for button in row.buttons if button.link_target is None]
            return EmailItem(row, url, [(button.label, self._make_url(button)) for button in buttons])
        poll = self.poll_texts.get(vote["poll"], PollText())
        links = [(label, f"{url}&{urlencode({CHOICE_PARAM: choice})}") for label, choice in poll.answers]
        return EmailItem(row, url, links or [(Text("Read and vote"), url)], poll.body)

    def _make_url(self, button: Button) -> str:
        return make_button_url(self.links, self.personal_url, button, self.locale)
