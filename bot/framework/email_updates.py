"""Email updates: results and minutes for members who do not read the group's channel."""

from __future__ import annotations

from datetime import datetime

from bot.addresses import GROUP_ID_LINK_PREFIX, ChannelRef, MessageRef
from bot.blocks import Block, Button
from bot.framework.inbox import NotificationPolicy
from bot.frozen import frozen
from bot.i18n import LazyText, Link, TextArg
from bot.ids import ParticipantNumber


@frozen(kw_only=True)
class EmailUpdate:
    """An update about a group. Each recipient gets it once, and again if its `version` changes."""

    deduplication_key: str
    """Identifies the update, so that it is not sent twice."""
    occurred_at: datetime
    title: LazyText
    intro: LazyText | None = None
    """The line above the title, if the email has nothing else."""
    subject: LazyText
    """The subject of the email, unless the recipient also has pending items."""
    version: str
    """As for an `InboxItem`."""
    blocks: tuple[Block, ...]
    """The body below the title. If `is_public` is set, it says nothing about the recipient."""
    show_entity_button: Button
    """The button that shows the entity."""
    group_id: int
    short_id: str = ""
    """The short id of its web page, such as D-2."""
    poll_short_id: str = ""
    """The short id of the poll whose result it is. The delivery log lists it under that id."""
    policy: NotificationPolicy
    sender_number: ParticipantNumber | None = None
    """As for an `InboxItem`."""
    voting_period: tuple[datetime, datetime] | None = None
    """When its poll opened and was to close. If the poll could not wait for the daily message, nor does its result."""
    is_public: bool = False
    """Whether all of it is public, so that the email can safely be forwarded."""
    is_answerable_by_reply: bool = False
    """Whether a reply of "yes" to the email could refer to this update."""


def link_title_to_entity_page(title: TextArg, group_id: int, short_id: str) -> TextArg:
    """Link a title to its entity's page, or return it unchanged if there is no short id.

    In an email, the link leads to the public page or uses the recipient's personal link.
    """
    return (
        Link(title, MessageRef(ChannelRef.for_page(f"{GROUP_ID_LINK_PREFIX}{group_id}"), short_id))
        if short_id
        else title
    )
