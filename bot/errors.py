"""What can go wrong: a person can mend a `CommandError`; a platform failed with a `GatewayError`.

Anything else that is raised is our own fault, and is shown as one, with a reference.
"""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime
from enum import StrEnum
from types import MappingProxyType
from typing import Final

from bot.blocks import Button
from bot.frozen import frozen
from bot.i18n import LazyText, ShortDateTime, Text


class ErrorCode(StrEnum):
    """The kinds of refusal. **Fixed**: other programs read them from `convenor play --json`."""

    NOT_ALLOWED = "not_allowed"
    NOT_FOUND = "not_found"
    MALFORMED = "malformed"
    CONFLICT = "conflict"
    UNKNOWN_COMMAND = "unknown_command"
    INCOMPLETE = "incomplete"
    BUSY = "busy"
    FAULT = "fault"


@frozen
class FieldError:
    """What is wrong with one parameter; `field` is its name, or empty for the whole line."""

    field: str
    text: LazyText
    answers: tuple[tuple[LazyText, str], ...] = ()
    """What may be meant: the words on a button, and what one would type for the parameter. For the whole line, the
    button does what was understood."""
    edits: bool = False
    """There is an **Edit** button beside these answers, since others are possible."""


class CommandError(Exception):
    """The person can do something about it: what happened, and what to do next, best with a button."""

    def __init__(
        self,
        text: LazyText,
        why: ErrorCode = ErrorCode.CONFLICT,
        faults: tuple[FieldError, ...] = (),
        buttons: tuple[Button, ...] = (),
    ) -> None:
        super().__init__(text)
        self.text = text
        self.why = why
        self.faults = faults
        self.buttons = buttons


def permission_denied(text: LazyText, *buttons: Button) -> CommandError:
    return CommandError(text, ErrorCode.NOT_ALLOWED, buttons=buttons)


class MembershipRequiredError(CommandError):
    """Only members can do this. Whoever joins now does it by that, so it is kept. A secret is not, and nothing is kept
    for longer than `until`, if that is later than tomorrow. `carries`: values of hidden parameters that are kept with
    it."""

    def __init__(
        self,
        text: LazyText,
        *buttons: Button,
        until: datetime | None = None,
        is_secret: bool = False,
        carries: tuple[tuple[str, str], ...] = (),
    ) -> None:
        super().__init__(text, ErrorCode.NOT_ALLOWED, buttons=buttons)
        self.until = until
        self.is_secret = is_secret
        self.carries = carries


def not_found(text: LazyText, *buttons: Button) -> CommandError:
    return CommandError(text, ErrorCode.NOT_FOUND, buttons=buttons)


def invalid_argument(
    field: str, text: LazyText, *answers: tuple[LazyText, str], edits: bool = False
) -> CommandError:
    """One parameter cannot be read or is out of bounds. `answers`: what may be meant, as for a `Fault`."""
    return CommandError(text, ErrorCode.MALFORMED, (FieldError(field, text, answers, edits),))


def past_date_error(field: str, at: datetime) -> CommandError:
    """What is to come cannot be in the past."""
    return invalid_argument(field, Text("{at} has passed. Choose a later time.", at=ShortDateTime(at)))


def no_such_day(typed: str) -> Text:
    return Text("There is no “{day}” in the calendar. Choose another day.", day=typed)


_NOTHING: Final[Mapping[str, str]] = MappingProxyType({})


class FormRequired(Exception):
    """A handler raises it, before it writes, where its answer is a window: that of the command `path`, filled with
    what is `given`, and showing the `errors`. Its own window also keeps what it was given itself."""

    def __init__(
        self, path: str, given: Mapping[str, str] = _NOTHING, errors: tuple[FieldError, ...] = ()
    ) -> None:
        super().__init__(path)
        self.path = path
        self.given = given
        self.errors = errors


class NothingChanged(Exception):
    """What a command asks for is so already. That is no fault, so `words` are its answer."""

    def __init__(self, *words: LazyText) -> None:
        super().__init__()
        self.words = (Text("Nothing was changed."), *words)


def require_change(old: object, new: object, *as_it_is: LazyText) -> None:
    """Each edit calls it before it writes. So one that changes nothing tells nobody, is not in the record, and leaves
    **Undo** to the step before. Raises NothingChanged."""
    if old == new:
        raise NothingChanged(*as_it_is)


class ParseError(ValueError):
    """Raised by a grammar (`CustomParam.parse`) that can say what is wrong better than its hint. `answers`: what may be
    meant, as for a `Fault`."""

    def __init__(self, text: LazyText, *answers: tuple[LazyText, str]) -> None:
        super().__init__(text)
        self.text, self.answers = text, answers


class DeliveryOutcome(StrEnum):
    """What became of a message whose sending failed."""

    NOT_SENT = "not_sent"
    UNKNOWN = "unknown"


class DeliveryFailure(StrEnum):
    """Why a message cannot be said, where we know it for sure: those who can mend it are told in words."""

    SHUT_OUT = "shut out"
    """We may not write in that channel."""
    LOCKED = "locked"
    """Only few may write in that channel or post."""
    NO_CHANNEL = "no channel"
    """There is no such channel any more."""
    ARCHIVED = "archived"
    """That channel was put away: nobody writes there."""
    POSTS_ONLY = "posts only"
    """That channel takes no messages, only threads."""
    DELETED = "deleted"
    """It was said, and somebody deleted it."""
    CLOSED = "closed"
    """This person takes no private messages from us."""
    NO_SHARED_SERVER = "no shared server"
    """The bot cannot message this person at present. It may be the bot that was removed, so this is no refusal."""
    DOUBTFUL = "doubtful"
    """Nobody can know whether it arrived, and it must not be said twice."""
    BLOCKED = "blocked"
    """A filter of the community, such as AutoMod, does not allow these words."""
    UNFIT = "unfit"
    """The platform does not take such a message. That is our fault."""


HELD: Final = (DeliveryFailure.SHUT_OUT, DeliveryFailure.LOCKED, DeliveryFailure.ARCHIVED)
"""Somebody may open such a channel again at any time, so its messages wait, and are tried now and then."""


def split_trouble(trouble: str) -> tuple[DeliveryFailure | None, str]:
    """The hindrance and the platform's own words, from `GatewayError.trouble`."""
    first, _, reason = trouble.partition(": ")
    try:
        return DeliveryFailure(first), reason
    except ValueError:
        return None, trouble


class GatewayError(Exception):
    """The platform failed. `retry_after`: seconds, if the platform said so. `permanent`: trying again cannot
    help, as the channel is gone. `alone`: other messages to that channel need not wait. `away`: the platform
    takes nothing now, and the message is not at fault."""

    def __init__(
        self,
        message: str,
        *,
        fate: DeliveryOutcome = DeliveryOutcome.NOT_SENT,
        retry_after: float | None = None,
        permanent: bool = False,
        hindrance: DeliveryFailure | None = None,
        alone: bool = False,
        away: bool = False,
    ) -> None:
        super().__init__(message)
        self.away = away
        self.hindrance = hindrance
        self.alone = alone
        self.fate = fate
        self.retry_after = retry_after
        self.permanent = permanent

    @property
    def trouble(self) -> str:
        """What is stored with a message that was given up: the hindrance, the platform's own words, or both."""
        if self.hindrance in (DeliveryFailure.BLOCKED, DeliveryFailure.UNFIT):
            return f"{self.hindrance}: {self}"
        return self.hindrance or str(self)
