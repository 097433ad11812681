"""The record of who has a platform role because the bot gave it to them. The bot takes it from nobody else."""

from collections.abc import Collection, Iterable, Iterator
from contextlib import contextmanager
from typing import Final

from bot.addresses import ChannelRef, MessageRef
from bot.errors import GatewayError

_ID_SEPARATOR: Final = "+"


class RoleGrants:
    """The users whom the bot has added to roles.

    The outbox treats an assignment as a message, whose id lists them. It stores that id only after a success, so
    the users of a failed attempt are remembered here. A retry would otherwise take them for earlier holders.
    """

    def __init__(self) -> None:
        self._attempted: dict[ChannelRef, set[str]] = {}

    def get_user_ids(self, role: ChannelRef, previous: MessageRef | None) -> set[str]:
        """Return the users who got the role by the previous assignment, or by an attempt since."""
        stored = previous.message.split(_ID_SEPARATOR) if previous is not None and previous.message else ()
        return {*stored, *self._attempted.get(role, ())}

    @contextmanager
    def track_attempt(self, role: ChannelRef, user_ids: Collection[str]) -> Iterator[None]:
        """Remember the users to whom a request gives the role, unless the platform refuses it."""
        self._attempted.setdefault(role, set()).update(user_ids)
        try:
            yield
        except GatewayError as error:
            if error.permanent:
                self._attempted[role].difference_update(user_ids)
            raise

    def finish_assignment(self, role: ChannelRef, user_ids: Iterable[str]) -> MessageRef:
        """Return the reference that lists the users who now have the role from the bot."""
        self._attempted.pop(role, None)
        return MessageRef(role, _ID_SEPARATOR.join(sorted(user_ids)))
