"""The steps of the demo's tour. They continue the story in `history.txt`."""

from __future__ import annotations

from datetime import UTC, datetime
from typing import Final

from adapters.web.demo.history import GROUP_PATH, HISTORY_END
from adapters.web.demo.views import Conversation
from bot.frozen import frozen
from bot.i18n import Text

TOUR_POLL_PATH: Final = f"{GROUP_PATH}/P-8"


@frozen
class TourStep:
    """A step of the tour. Starting it signs in as `VISITOR`, moves the clock and opens a page."""

    title: Text
    instruction: Text
    path: str
    line: str = ""
    """The command that the chat's message field suggests."""
    conversation: Conversation = Conversation.CHANNEL
    starts_at: datetime = HISTORY_END
    """The time to which the clock advances, unless it is already later."""


TOUR_STEPS: Final = (
    TourStep(Text("Vote", context="tour"), Text("Vote in this simulated chat."), TOUR_POLL_PATH),
    TourStep(
        Text("Remind", context="tour"),
        Text("Send the command in the chat, to be reminded on Friday."),
        f"{GROUP_PATH}/reminders",
        '/remind me "Brief the operators" friday 9:00',
        Conversation.DIRECT,
    ),
    TourStep(
        Text("Assign", context="tour"),
        Text("Give Rui an action item. Convenor follows it up."),
        f"{GROUP_PATH}/actions",
        '/action "Map the towers" @Rui thursday',
    ),
    TourStep(
        Text("Propose", context="tour"),
        Text("Open a proposal. Its page shows who has been heard."),
        f"{GROUP_PATH}/polls",
        '/poll "Create a travel fund?"',
    ),
    TourStep(
        Text("Result", context="tour"),
        Text("The poll has closed. See how each stakeholder group voted."),
        TOUR_POLL_PATH,
        starts_at=datetime(2027, 1, 15, 18, tzinfo=UTC),
    ),
    TourStep(
        Text("Rotate", context="tour"),
        Text("The next facilitator has taken over. Stakeholder groups take turns."),
        f"{GROUP_PATH}/rotation",
        starts_at=datetime(2027, 1, 18, 9, tzinfo=UTC),
    ),
    TourStep(
        Text("Digest", context="tour"),
        Text("Your weekly digest says what was decided, and what is overdue."),
        f"{GROUP_PATH}/digest",
        conversation=Conversation.DIRECT,
        starts_at=datetime(2027, 1, 18, 10, tzinfo=UTC),
    ),
)
