"""Who was ticked when a list of those present was shown, so that saving it changes only what its user changed."""

from collections.abc import Collection, Iterable
from typing import Final

from bot.framework.shown_values import ShownValues
from bot.frozen import frozen
from bot.i18n import Text
from bot.ids import ParticipantNumber
from bot.parse.name_lists import doubtful_list_error
from commands.common.context import Context

_NAME: Final = "ticks"
_EVERYBODY: Final = "all"
_REQUIRED: Final = "required"


@frozen
class ShownTicks:
    """What a form's list had when it opened. It travels with the form, as `SHOWN_ARGUMENT`."""

    numbers: frozenset[ParticipantNumber]
    source: str = ""
    """For a new record, the short id of the meeting or the record from which they came."""
    says_all: bool = False
    """Whether it has shown the voters among them as "all"."""
    is_required: bool = False
    """Whether it has replaced a doubtful list. Left empty, it would stand for the caller, or for a whole meeting."""

    def format_argument(self) -> str:
        """Format the value of `SHOWN_ARGUMENT`."""
        flags = (self.source, _EVERYBODY * self.says_all, _REQUIRED * self.is_required)
        return ShownValues.from_ticks(_NAME, (*map(str, self.numbers), *filter(None, flags))).format_argument()


def find_ticks(ctx: Context) -> ShownTicks | None:
    """Return what a submitted list had shown, or None if it is only typed."""
    keys = ShownValues.from_arguments(ctx.request.arguments).find_ticks(_NAME)
    if keys is None:
        return None
    numbers = frozenset(ParticipantNumber(int(key)) for key in keys if key.isdecimal() and len(key) < 10)
    source = next((key for key in keys if "-" in key), "")
    return ShownTicks(numbers, source, _EVERYBODY in keys, _REQUIRED in keys)


def filter_shown_as_all(ctx: Context, numbers: Iterable[ParticipantNumber]) -> set[ParticipantNumber]:
    """Return whom "all" covers. If the form supplied that word, it leaves out whoever has joined since."""
    ticks = find_ticks(ctx)
    return {number for number in numbers if not (ticks and ticks.says_all) or number in ticks.numbers}


def require_ticks(ctx: Context, field: str, people: Collection[object]) -> None:
    """Check that the boxes of a doubtful list have not come back empty. A browser does not check that.

    Raises:
        CommandError: They have, so the form opens again.
    """
    if not people and (ticks := find_ticks(ctx)) and ticks.is_required:
        raise doubtful_list_error(field, Text("Choose at least one member."))
