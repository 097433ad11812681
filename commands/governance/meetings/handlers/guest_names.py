"""The names of guests, who have no account."""

from __future__ import annotations

from collections.abc import Sequence

from bot.errors import malformed
from bot.framework.commands import Named
from bot.framework.feature import Call
from bot.i18n import Text
from bot.parse.matchers import ME
from commands.governance.meetings.commands import NAME
from storage.session import Session


def is_caller(who: Named | None) -> bool:
    return who is None or (who.seat_id is None and who.account is None and who.name.casefold() in ME)


def must_be_names(call: Call[Session], people: Sequence[Named]) -> None:
    """Raises Refusal."""
    if any(len(who.name) > NAME for who in people if who.seat_id is None):
        raise malformed("who", Text("A name has {most} characters at most.", most=NAME))
