"""Inbox items for tests of views."""

from __future__ import annotations

from datetime import timedelta
from typing import Any

from bot.blocks import Button
from bot.framework.inbox import ONLY_VERSION, InboxItem
from bot.i18n import Bold, DueDate, RelativeTime, ShortDay, Text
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
    Text("{question} Closes {soon}.", question=Bold(VALUES["question"]), soon=RelativeTime(SOON)),
    make_buttons("poll vote", "p", "Yes", "No", "Abstain"),
    key="p",
    group_id=1,
    version=ONLY_VERSION,
    due_at=SOON,
    web_link_target="P-1",
)
ACTION = InboxItem(
    Text("“{action}” was due {overdue}.", action=VALUES["text2"], overdue=DueDate(OVERDUE_AT)),
    make_buttons("action done", "a", "Mark as done", "Extend due date"),
    key="a",
    group_id=1,
    version=ONLY_VERSION,
    due_at=OVERDUE_AT,
    web_link_target="A-1",
)
TURN = InboxItem(
    Text("{text}", text=Bold(Text("Can you serve as facilitator from {day}?", day=ShortDay(MONDAY)))),
    make_buttons("rotation accept", "t", "Accept", "Decline"),
    key="t",
    group_id=1,
    version=ONLY_VERSION,
    due_at=MONDAY,
    web_link_target="T-1",
)
