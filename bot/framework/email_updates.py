"""What members without a chat are told by e-mail, where others read it in a channel: results, minutes, and the week."""

from __future__ import annotations

from datetime import datetime
from typing import Final

from bot.addresses import ChannelRef, MessageRef
from bot.blocks import Block, Button
from bot.framework.summaries import SummarySection
from bot.frozen import frozen
from bot.i18n import LazyText, Link, TextArg

GROUP_MARK: Final = "~"
"""Before the id of a group, where a link has it in place of an address: private groups may have none."""


@frozen(kw_only=True)
class EmailUpdate:
    """One thing that happened in a group. Each reader is told it once, and again if its `gist` changes."""

    key: str
    at: datetime
    title: LazyText
    subject: LazyText
    """Of the e-mail, if nothing waits for the reader."""
    gist: LazyText
    blocks: tuple[Block, ...]
    """Below the title. They say nothing about the reader where it `is_public`."""
    button: Button
    """Shows the thing."""
    group: int
    short: str = ""
    """The id of its page, such as D-2."""
    poll: str = ""
    """The short id of the poll whose result it is. The delivery log lists it under that id."""
    is_public: bool = False
    """Everybody may read all of it, so its e-mail can be forwarded."""
    brief: LazyText | None = None
    """All of it in one line, for the week."""
    section: SummarySection | None = None
    """Where it stands in the week. None: it is the week."""
    asks: bool = False
    """A "yes" in answer to its e-mail could mean this."""
    covers: frozenset[str] = frozenset()
    """The keys of other news that it sums up."""

    @property
    def is_summary(self) -> bool:
        return self.section is None


def link_title(title: TextArg, group_id: int, short: str) -> TextArg:
    """A title that leads to the page of its thing. In an e-mail: to the public one, or by the reader's own link."""
    return Link(title, MessageRef(ChannelRef.for_page(f"{GROUP_MARK}{group_id}"), short)) if short else title
