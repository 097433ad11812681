"""A binding poll that cannot be carried out never fails silently."""

from tests.support.harness import World
from tests.support.scenarios.new_groups import activate_group


async def test_proposer_is_told_why_a_passed_charter_could_not_be_adopted(world: World) -> None:
    ana, ben, chi = people = world.get_actors("ana", "ben", "chi")
    await ana.send('/group create "Tea"')
    for person, stakeholder in zip(people, ("government", "civil society", "private sector"), strict=True):
        await person.send(f'/join "{stakeholder}"')
    await ana.send('/poll "Shall we begin?" closes:"in 1 hour"')
    await world.advance(hours=1)
    await activate_group(world)
    await ana.send("/charter propose igf-nri")
    for person in people:
        await person.send("/vote P-2 yes")
    await chi.send("/member leave")

    response = await world.advance(days=7, minutes=2)

    reason = "Your group has members from 2. Recruit more members, then propose the rules again."
    assert "Passed, but not applied" in response.get_post()
    assert reason in response.list_dms("ana")[-1]
    assert reason in (await ana.send("/inbox")).text
    assert reason not in (await ben.send("/inbox")).text
    assert reason in (await ben.send("/poll show P-2")).text
    assert "IGF" not in (await ben.send("/charter show")).text
    await world.advance(days=14)
    assert reason not in (await ana.send("/inbox")).text
