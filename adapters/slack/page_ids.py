"""The stored message id of a post that may span several Slack messages."""

from typing import Self, override

from bot.frozen import frozen

_PAGE_SEPARATOR = "+"
_CONVERSATION_SEPARATOR = ":"


@frozen
class PageIds:
    """The timestamps of the Slack messages that make up one post.

    In string form, `1.5` is one message, and `1.5+1.6+1.7` has two more pages in its thread. `1.5+` must
    never get more pages. A direct message is prefixed with its conversation id: `D1:1.5`.
    """

    dm_conversation_id: str
    first_message_ts: str
    overflow_message_timestamps: tuple[str, ...] = ()
    is_limited_to_one_page: bool = False

    @override
    def __str__(self) -> str:
        pages = _PAGE_SEPARATOR.join(
            (
                self.first_message_ts,
                *(("",) if self.is_limited_to_one_page else self.overflow_message_timestamps),
            )
        )
        return f"{self.dm_conversation_id}{_CONVERSATION_SEPARATOR}{pages}" if self.dm_conversation_id else pages

    @classmethod
    def parse(cls, text: str) -> Self:
        """Parse the string form of a post's message ids."""
        conversation, _, pages = text.rpartition(_CONVERSATION_SEPARATOR)
        first, *rest = pages.split(_PAGE_SEPARATOR)
        return cls(conversation, first, tuple(filter(None, rest)), rest == [""])
