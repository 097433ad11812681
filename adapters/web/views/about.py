"""The page about Convenor: what is public, privacy and support. Slack requires the last two."""

from __future__ import annotations

from collections.abc import Iterator

from bot.addresses import ChannelRef, MessageRef
from bot.blocks import Block, Heading, Paragraph
from bot.i18n import LazyText, Link, Text

_SECTIONS: tuple[tuple[LazyText, ...], ...] = (
    (
        Text("Convenor"),
        Text(
            "It helps working groups decide. Members ask and vote. Convenor counts, reminds, and keeps decisions."
        ),
    ),
    (
        Text("What is public here, and what is not"),
        Text("Everybody can read the polls, decisions, actions and turns of a public group, with names."),
        Text("Nobody can read here who voted what, why they did, or when they are away."),
        Text("What people wrote before their group was public stays in the group."),
    ),
    (
        Text("Privacy"),
        Text("Convenor does not read your conversations."),
        Text("It is told of commands, of presses of its buttons, and of messages that mention it."),
        Text("It stores your name, your account, and what you do with it, such as your votes."),
        Text(
            "To see, take or erase what is stored about you: {inbox}, My data. In a chat: Help, My data.",
            inbox=Link(Text("Inbox"), MessageRef(ChannelRef.for_page("inbox"), "")),
        ),
    ),
    (Text("Getting help"), Text("Ask a coordinator of your group: they know who runs this server.")),
)


def render_about_page() -> Iterator[Block]:
    """Yield the headings and paragraphs of the page about Convenor."""
    for title, *texts in _SECTIONS:
        yield Heading(title)
        yield from map(Paragraph, texts)
