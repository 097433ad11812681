"""A time poll closes before its first time, so that it never chooses one that has passed."""

from collections.abc import Iterable, Iterator, Sequence
from datetime import datetime, timedelta

from bot.domain.polls.methods import VotingMethod
from bot.errors import FieldError
from bot.i18n import ShortDateTime, Text
from commands.polls.domain.time_slots import parse_time_slot_option
from storage.polls.polls import Poll


def find_first_time(method: VotingMethod, options: Sequence[str]) -> datetime | None:
    """Return the earliest of a time poll's stored options, or None for any other poll."""
    return parse_time_slot_option(options[0]) if method == VotingMethod.AVAILABILITY and options else None


def get_usual_deadline(first_time: datetime, since: datetime) -> datetime:
    """Return the deadline for voting from `since`: a day before the first time, or halfway to it."""
    lead_time = first_time - since
    return (since + max(lead_time - timedelta(days=1), lead_time / 2)).replace(second=0, microsecond=0)


def fit_deadline(poll: Poll, deadline: datetime, since: datetime) -> datetime:
    """Return a deadline that nobody has asked for, or the usual one if a time poll's first time would pass."""
    first_time = find_first_time(poll.method, poll.options)
    if first_time is None or not since < first_time <= deadline:
        return deadline
    return get_usual_deadline(first_time, since)


def cap_extension(poll: Poll, until: datetime, now: datetime) -> datetime:
    """Return how far an open poll is extended towards `until`. It may be its present deadline."""
    first_time = find_first_time(poll.method, poll.options)
    if first_time is None or until < first_time or until <= poll.closes_at:
        return until
    return max(poll.closes_at, get_usual_deadline(first_time, now)) if now < first_time else poll.closes_at


def check_deadline(
    method: VotingMethod, options: Sequence[str], since: datetime, closes_at: datetime, *, field: str = "closes"
) -> Iterator[FieldError]:
    """Yield an error if a time poll would close after its first time. It offers a deadline if one is left."""
    first_time = find_first_time(method, options)
    if first_time is None or closes_at < first_time:
        return
    first = ShortDateTime(first_time)
    if first_time <= since:
        yield FieldError(field, Text("The poll’s first time, {time}, has passed. Remove that time first.", time=first))
        return
    usual = get_usual_deadline(first_time, since)
    text = Text("The poll must close before its first time, {time}. Choose an earlier deadline.", time=first)
    choice = Text("Close on {closes}", closes=ShortDateTime(usual)), f"{usual:%Y-%m-%dT%H:%MZ}"
    yield FieldError(field, text, (choice,), has_edit_button=True)


def check_new_times(poll: Poll, options: Iterable[str], *, field: str) -> Iterator[FieldError]:
    """Yield an error if an edit gives a time poll a time before its deadline."""
    first_time = find_first_time(poll.method, sorted(set(options) - set(poll.options)))
    if first_time is not None and first_time <= poll.closes_at:
        text = Text(
            "{time} is before the poll closes, on {closes}. Choose a later time, or have the deadline brought forward.",
            time=ShortDateTime(first_time),
            closes=ShortDateTime(poll.closes_at),
        )
        yield FieldError(field, text)
