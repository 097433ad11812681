"""Under every preset, a vote, a consensus poll and a record each end as their card promised."""

import re
from typing import NamedTuple

import pytest

from bot.contracts.interactions import Reply
from commands.governance.charters.selectors import load_presets
from tests.support.harness import World, format_response
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, PRIVATE, create_group
from tests.support.scenarios.poll_group import send_batch


class Promise(NamedTuple):
    """Patterns for an open card and for the same card once it has closed, and whether a decision follows."""

    open_card: str
    closed_card: str
    is_decided: bool


COUNTED = Promise("Passes with|Needs|Required to pass", "Passed", is_decided=True)
ADVISORY = Promise("non-binding|Quick poll", "non-binding|No decision", is_decided=False)
SILENCE_AGREES = Promise("Passes on .* unless somebody objects", "Passed without objection", is_decided=True)
SILENCE_FAILS = Promise("Needs .*Silence does not count", "No decision", is_decided=False)
CHAIR = Promise("A facilitator will determine", "will determine the outcome", is_decided=False)
FINAL = Promise("Final on", "Nobody disputed it", is_decided=True)

BY_VOTE = (COUNTED, SILENCE_FAILS, COUNTED, FINAL)
BY_CONSENT = (ADVISORY, SILENCE_FAILS, COUNTED, FINAL)
BY_SILENCE = (ADVISORY, SILENCE_AGREES, SILENCE_AGREES, FINAL)
BY_CHAIR = (ADVISORY, CHAIR, CHAIR, FINAL)
PROMISES = {
    "alac-no-objection": BY_SILENCE,
    "apache-code-change": BY_CONSENT,
    "apache-lazy-consensus": BY_SILENCE,
    "apache-release": BY_VOTE,
    "balanced": BY_VOTE,
    "ca-browser-forum": BY_VOTE,
    "consent": BY_SILENCE,
    "gac-general-agreement": BY_CONSENT,
    "gnso-council": BY_VOTE,
    "gnso-working-group": BY_CHAIR,
    "ietf-rough-consensus": BY_CHAIR,
    "igf-nri": BY_CONSENT,
    "itu-conference": BY_VOTE,
    "itu-t-approval": BY_SILENCE,
    "majority": (COUNTED, SILENCE_AGREES, SILENCE_AGREES, FINAL),
    "mpi-forum": BY_VOTE,
    "ripe-pdp": BY_CHAIR,
    "roberts-majority": BY_VOTE,
    "roberts-two-thirds": BY_VOTE,
    "rust-fcp": BY_CONSENT,
    "sociocratic-consent": BY_CONSENT,
    "un-general-assembly": BY_VOTE,
    "w3c-consensus": BY_CHAIR,
    "w3c-vote": BY_VOTE,
    "wipo-general-assembly": BY_VOTE,
}
"""What each preset promises for the polls in `LINES`."""
LINES = {
    "All vote yes": '/poll "All vote yes" method:vote',
    "All are silent": '/consensus "All are silent"',
    "All agree": '/consensus "All agree"',
    "All were present": '/agreed "All were present" present:all',
}


def read_cards(world: World) -> list[str]:
    # A final record shows its decision's id, so it is found by its small print.
    cards = map(world.get_message, ("P-1", "P-2", "P-3", "No vote was counted"))
    return [" ".join(format_response(Reply(card.blocks)).split()) for card in cards]


@pytest.mark.slow
@pytest.mark.parametrize("preset", load_presets())
async def test_each_way_ends_as_its_card_promised(world: World, preset: str) -> None:
    choices, stakeholders = {"ana": GOVERNMENT, "ben": PRIVATE, "cleo": CIVIL}, ""
    if preset == "ca-browser-forum":
        choices, stakeholders = {"ana": "issuers", "ben": "issuers", "cleo": "consumers"}, "issuers | consumers"
    ana, *_ = members = await create_group(world, members=choices, stakeholders=stakeholders)
    if preset != "majority":
        await ana.send(f"/charter propose {preset} confirmed:yes")
    for line in LINES.values():
        await ana.send(line)
    open_cards = read_cards(world)
    await send_batch(world, ((member, f"/vote {poll} yes") for member in members for poll in ("P-1", "P-3")))

    await world.advance(days=29 if preset == "itu-t-approval" else 15)

    decisions = (await ana.send("/decision list")).text
    for question, promise, before, after in zip(LINES, PROMISES[preset], open_cards, read_cards(world), strict=True):
        assert re.search(promise.open_card, before), before
        assert re.search(promise.closed_card, after), after
        assert bool(re.search(rf"D-\d+ {question}", decisions)) == promise.is_decided, decisions
