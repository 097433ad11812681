"""The names of guests, who have no account."""

from __future__ import annotations

from collections.abc import Sequence

from bot.errors import invalid_argument
from bot.framework.context import CommandContext
from bot.framework.params import PersonRef
from bot.i18n import Text
from bot.parse.matchers import ME
from commands.governance.meetings.commands import NAME
from storage.session import UnitOfWork


def is_caller(who: PersonRef | None) -> bool:
    return who is None or (who.seat_id is None and who.account is None and who.name.casefold() in ME)


def must_be_names(ctx: CommandContext[UnitOfWork], people: Sequence[PersonRef]) -> None:
    """Raises CommandError."""
    if any(len(who.name) > NAME for who in people if who.seat_id is None):
        raise invalid_argument("who", Text("A name has {most} characters at most.", most=NAME))
