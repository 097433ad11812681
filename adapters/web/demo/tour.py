"""The steps of the demo's tour. They continue the story in `history.txt`."""

from __future__ import annotations

from datetime import UTC, datetime
from typing import Final

from adapters.web.demo.history import COORDINATOR, GROUP_PATH, HISTORY_END
from adapters.web.demo.views import Conversation
from bot.frozen import frozen
from bot.i18n import Text

TOUR_POLL: Final = "P-8"
TOUR_POLL_PATH: Final = f"{GROUP_PATH}/{TOUR_POLL}"


@frozen
class TourStep:
    """A step of the tour. Starting it selects a member, moves the clock and opens a page."""

    title: Text
    instruction: Text
    user_name: str
    starts_at: datetime
    """The time to which the clock advances, unless it is already later."""
    path: str
    line: str = ""
    """The command that the chat's message field suggests."""
    conversation: Conversation = Conversation.CHANNEL
    waits_for_vote: bool = False
    """Whether the member has to vote on `TOUR_POLL` before the next step."""


TOUR_STEPS: Final = (
    TourStep(
        Text("Vote"),
        Text("Vote on the shared-spectrum statement, on this page or in the chat. Both are updated."),
        COORDINATOR,
        HISTORY_END,
        GROUP_PATH,
        waits_for_vote=True,
    ),
    TourStep(
        Text("Break the tie"),
        Text(
            "You are now Ada Okafor, a member. The private sector is tied, so your vote decides."
            " Send this command in the chat, or vote no."
        ),
        "Ada",
        HISTORY_END,
        TOUR_POLL_PATH,
        f"/vote {TOUR_POLL} yes",
        waits_for_vote=True,
    ),
    TourStep(
        Text("Set a reminder"),
        Text("Ask Convenor to remind you on Friday. Commands also work in direct messages."),
        "Ada",
        HISTORY_END,
        f"{GROUP_PATH}/reminders",
        '/remind me "Brief the operators" friday 9:00',
        Conversation.DIRECT,
    ),
    TourStep(
        Text("Propose"),
        Text(
            "You are now Nia Kamara, the facilitator. Open a proposal in the chat."
            " Its page shows who has been heard in each stakeholder group."
        ),
        "Nia",
        HISTORY_END,
        TOUR_POLL_PATH,
        '/poll "Create a travel fund for community networks?"',
    ),
    TourStep(
        Text("Result"),
        Text(
            "It is Friday, and you are Ada again. The result shows how each stakeholder group voted."
            " Reminders arrive in your direct messages."
        ),
        "Ada",
        datetime(2027, 1, 15, 18, tzinfo=UTC),
        TOUR_POLL_PATH,
        conversation=Conversation.DIRECT,
    ),
    TourStep(
        Text("Hand over"),
        Text("It is Monday, and the next facilitator has taken over. The stakeholder groups take turns."),
        COORDINATOR,
        datetime(2027, 1, 18, 9, tzinfo=UTC),
        f"{GROUP_PATH}/rotation",
    ),
    TourStep(
        Text("Digest"),
        Text(
            "You are Amina Diallo, a coordinator, and your weekly digest has arrived."
            " Your action item is overdue: mark it as done."
        ),
        COORDINATOR,
        datetime(2027, 1, 18, 10, tzinfo=UTC),
        f"{GROUP_PATH}/A-6",
        "/action done A-6",
        Conversation.DIRECT,
    ),
)
