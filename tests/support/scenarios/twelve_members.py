"""A group of twelve members, for tests of poll views."""

from tests.support.harness import Actor

TWELVE_MEMBERS = {
    "ana": "government", "ben": "government", "hla": "government",
    "kofi": "private sector", "fay": "private sector", "lea": "private sector",
    "chloé": "civil society", "maya": "civil society", "omar": "civil society", "ines": "civil society",
    "noor": "youth", "tom": "youth",
}  # fmt: skip


DRAFT = "Send the draft report?"
VENUES = "Nairobi, Geneva, Lima"


async def click_vote_buttons(actors: list[Actor], *labels: str, on: str = "P-1") -> None:
    """Have each actor click the corresponding label on the poll `on`. Remaining actors do nothing."""
    for actor, label in zip(actors, labels, strict=False):
        await actor.click(label, on=on)
