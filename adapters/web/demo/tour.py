"""The steps of the demo's tour. They continue the story in `history.txt`."""

from __future__ import annotations

from datetime import UTC, datetime
from typing import Final

from adapters.web.demo.history import COORDINATOR, GROUP_ADDRESS, HISTORY_END
from bot.frozen import frozen
from bot.i18n import Text

GROUP_PATH: Final = f"/{GROUP_ADDRESS}"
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
            "You are now Ada Okafor. The statement needs a majority in each stakeholder group that votes, and the"
            " private sector is tied. Your vote decides."
        ),
        "Ada",
        HISTORY_END,
        TOUR_POLL_PATH,
        waits_for_vote=True,
    ),
    TourStep(
        Text("View the result"),
        Text("The clock has moved to the deadline. The result shows how each stakeholder group voted."),
        COORDINATOR,
        datetime(2027, 1, 15, 18, tzinfo=UTC),
        TOUR_POLL_PATH,
    ),
    TourStep(
        Text("Hand over"),
        Text("It is Monday, and the next facilitator has taken over. The stakeholder groups take turns."),
        COORDINATOR,
        datetime(2027, 1, 18, 9, tzinfo=UTC),
        f"{GROUP_PATH}/rotation",
    ),
    TourStep(
        Text("Read the digest"),
        Text("The weekly digest has arrived in the chat. Your action item is overdue: mark it as done."),
        COORDINATOR,
        datetime(2027, 1, 18, 10, tzinfo=UTC),
        f"{GROUP_PATH}/A-6",
    ),
    TourStep(
        Text("Create a group"),
        Text("Now create a group of your own. It lasts until you reset or stop the demo, and no email leaves it."),
        COORDINATOR,
        HISTORY_END,
        "/start",
    ),
)
