"""Figures that tests read from a poll's card."""

import re


def read_turnout(card: str) -> tuple[int, int]:
    """Return how many have voted and how many can, from the total or else from the stakeholder groups' rows."""
    total = re.findall(r"Turnout: (\d+) of (\d+)", card) or re.findall(
        r"(\d+) of (\d+) (?:members )?(?:voted|responded|answered)", card
    )
    rows = total[:1] or re.findall(r": (\d+) of (\d+)", card)
    return sum(int(voted) for voted, _ in rows), sum(int(seats) for _, seats in rows)
