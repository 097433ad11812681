"""Two versions of a question, and the number of votes that still count."""

from tests.support.chat.cards import read_turnout
from tests.support.harness import Actor

KEEP, PUBLISH = "Keep the data of members secret", "Publish the data of members"


async def count_current_votes(actor: Actor) -> int:
    """Return the number of votes that the details of P-1 currently show."""
    return read_turnout((await actor.send("/poll P-1")).text)[0]
