"""Whoever asks for a swap hears how the request has ended."""

import pytest

from storage.rotation import turns
from tests.support.harness import World
from tests.support.scenarios.groups import create_group

LAPSED = "Request to swap ended without an answer"


@pytest.mark.parametrize(
    ("name", "line", "reason"),
    [
        ("cleo", "/rotation decline T-2", "no longer has the turn that you would get"),
        ("cleo", "/member leave", "no longer takes part"),
        ("cleo", '/away since:"7 december" until:"13 december"', "is away then"),
        ("ana", "/rotation assign T-1 @dan", "no longer yours"),
        ("ana", '/rotation skip R-1 "7 december"', "called off"),
        ("cleo", "/rotation accept T-1", None),
        ("cleo", "/rotation decline T-1", None),
        ("ben", "/rotation decline T-1", None),
    ],
)
async def test_only_a_request_that_ends_unanswered_is_reported(world: World, name: str, line: str, reason) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/rotation create scribe "every monday" starts:"7 december" pool:"@ben, @cleo, @dan" balanced:no')
    await ben.send("/rotation accept T-1")
    await ben.send("/rotation swap T-1 @cleo")

    messages = (await world.get_actor(name).send(line)).list_dms("ben")
    messages += (await world.advance(days=1)).list_dms("ben")

    assert [reason in text for text in messages if LAPSED in text] == ([True] if reason else [])
    assert await world.read_db(lambda tx: turns.find_by_number(tx, 1, 1).swap_partner_number) is None
