"""Inbox items for tests of views."""

from datetime import timedelta
from typing import Any

from bot.blocks import Button
from bot.framework.inbox import ONLY_VERSION, InboxItem
from bot.i18n import ShortDateTime, ShortDay, Text, verbatim_text
from tests.support.harness import START

GROUP = "WSIS Follow-up"
OVERDUE_AT, SOON, MONDAY = (
    START.replace(hour=23, minute=59) - timedelta(days=4),
    START + timedelta(days=1, hours=3),
    START + timedelta(days=6),
)
VALUES: dict[str, Any] = {
    "question": "Send the draft report to the board?",
    "text2": "Book the room in Nairobi",
    "soon": "Wed 2 Dec, 12:00",
    "late": "Fri 27 Nov",
    "starts": "Mon 7 Dec",
    "group": GROUP,
}


def make_buttons(path: str, key: str, *labels: str) -> tuple[Button, ...]:
    """Build a button for each label, all running one command on one entity."""
    return tuple(Button(Text("{label}", label=label), path, (("group", "1"), ("thing", key))) for label in labels)


POLL = InboxItem(
    verbatim_text(VALUES["question"]),
    make_buttons("poll vote", "p", "Yes", "No", "Abstain"),
    lead=Text("Vote by {closes}", closes=ShortDateTime(SOON)),
    row_button=make_buttons("poll show", "p", "Read and vote")[0],
    key="p",
    group_id=1,
    version=ONLY_VERSION,
    due_at=SOON,
    short_id="P-1",
)
ACTION = InboxItem(
    verbatim_text(VALUES["text2"]),
    make_buttons("action done", "a", "Mark as done", "Extend due date"),
    lead=Text("Due {due}", due=ShortDay(OVERDUE_AT)),
    row_button=make_buttons("action done", "a", "Mark as done")[0],
    key="a",
    group_id=1,
    version=ONLY_VERSION,
    due_at=OVERDUE_AT,
    short_id="A-1",
)
TURN = InboxItem(
    Text("Can you facilitate from {day}?", day=ShortDay(MONDAY)),
    make_buttons("rotation accept", "t", "Accept", "Decline"),
    key="t",
    group_id=1,
    version=ONLY_VERSION,
    due_at=MONDAY,
    short_id="T-1",
)
