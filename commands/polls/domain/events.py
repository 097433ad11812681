"""The hooks and the event through which polls and meetings learn of each other."""

from collections.abc import Callable
from typing import Final

from bot.blocks import Button, ListItem
from bot.framework.events import Event
from bot.framework.hooks import ExtensionPoint
from bot.frozen import frozen
from bot.ids import ParticipantNumber
from storage.polls.polls import Poll
from storage.session import UnitOfWork

meeting_attendance_hook: Final = ExtensionPoint[
    Callable[[UnitOfWork, Poll, set[ParticipantNumber]], set[ParticipantNumber]]
]()
"""`(tx, poll, trusted)`: who attended the meeting that agreed on a poll, as recorded by themselves or the trusted.

Both sets hold participant numbers.
"""

scheduled_meeting_hook: Final = ExtensionPoint[Callable[[UnitOfWork, Poll], ListItem | None]]()
"""`(tx, poll)`: the meeting that was scheduled at one of a scheduling poll's times, or None."""

time_slot_button_hook: Final = ExtensionPoint[Callable[[UnitOfWork, Poll, str], Button]]()
"""`(tx, poll, option)`: a button beside a time of a closed scheduling poll. `option` is in stored form."""


@frozen
class TimeChoiceUndone(Event):
    """A scheduling poll has been reopened, so the meeting at its chosen time must be cancelled."""

    meeting_short_id: str
