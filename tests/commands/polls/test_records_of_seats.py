"""A meeting's record counts the seats that its minutes count, and can be a decision under rules with houses."""

import pytest

from tests.commands.polls.test_seats import get_poll
from tests.support.harness import Actor, World


async def create_forum(world: World, rules: str) -> Actor:
    ana = world.get_actor("ana")
    await ana.send(f'/group create Forum stakeholders:"issuers | consumers" {rules}')
    await ana.send("/group modules on:meetings", expect="any")
    await ana.send("/member add @ana stakeholder:issuers affiliation:Alder")
    await ana.send("/member add @ada @ben stakeholder:issuers affiliation:Benco")
    await ana.send("/member add @greta stakeholder:consumers affiliation:Globex")
    return ana


@pytest.mark.parametrize("preset", ["ca-browser-forum", "gnso-council"])
@pytest.mark.parametrize("has_consumer", [True, False])
async def test_a_record_is_a_decision_if_every_house_was_present(
    world: World, preset: str, *, has_consumer: bool
) -> None:
    ana = await create_forum(world, f"rules:{preset}")

    card = (
        await ana.send(f'/agreed "Rent the hall" today present:@ana @ada @ben {"@greta" * has_consumer}')
    ).get_post()
    await world.advance(days=15)

    assert ("Needs more agreement from" in card) != has_consumer, card
    poll = await get_poll(world)
    assert (poll.is_binding, poll.result.has_passed) == (True, has_consumer)


@pytest.mark.postgres
@pytest.mark.parametrize(
    "rules",
    ["rules:ca-browser-forum", "rules:majority votes:organisation", "rules:ietf-rough-consensus votes:organisation"],
)
async def test_a_record_counts_the_seats_at_its_meetings_end(world: World, rules: str) -> None:
    ana = await create_forum(world, rules)
    await ana.send("/member add @farah stakeholder:consumers affiliation:Fjord")
    await ana.send('/meet "Call" "today 10:00"')
    await world.advance(hours=1, minutes=5)
    for member in world.get_actors("ana", "ada", "ben", "greta"):
        await member.send("/meeting rsvp present")
    await ana.send("/meeting adjourn")
    await ana.send("/member add @ben affiliation:Danco")
    await ana.send("/member add @pat affiliation:Pine")

    await ana.send('/decision record "Meet monthly" present:"ana, ada, ben, greta"')

    for line in ("/minutes M-1", "/poll show P-1"):
        assert "3 of 4 organisations were present (4 people)." in " ".join((await ana.send(line)).text.split())
