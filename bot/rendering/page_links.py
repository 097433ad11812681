"""Links from messages to web pages."""

from bot.addresses import GROUP_ID_LINK_PREFIX, ChannelRef, MessageRef
from bot.i18n import Link, TextArg


def link_title_to_entity_page(title: TextArg, group_id: int, short_id: str) -> TextArg:
    """Link a title to its entity's page, or return it unchanged if there is no short id.

    In an email, the link leads to the public page or uses the recipient's personal link.
    """
    return (
        Link(title, MessageRef(ChannelRef.for_page(f"{GROUP_ID_LINK_PREFIX}{group_id}"), short_id))
        if short_id
        else title
    )
