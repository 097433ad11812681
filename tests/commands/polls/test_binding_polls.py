"""A binding poll that cannot be carried out never fails silently."""

from __future__ import annotations

from tests.support.harness import World


async def test_new_rules_that_no_longer_fit_are_not_adopted_and_who_asked_reads_why(world: World) -> None:
    ana, ben, chi = people = world.people("ana", "ben", "chi")
    await ana.says('/group create "Tea"')
    for person, stakeholder in zip(people, ("government", "civil society", "private sector"), strict=True):
        assert (await person.says(f'/join "{stakeholder}"')).ok
    await ana.says('/poll "Shall we begin?" closes:"in 1 hour"')
    await world.passes(hours=1)
    assert (await ana.says("/group charter propose igf-nri")).ok
    for person in people:
        await person.says("/vote P-2 yes")
    assert (await chi.says("/member leave")).ok

    response = await world.passes(days=7)

    reason = "You have 2. Find more members, then ask again."
    assert "Passed, but not carried out" in response.post()
    assert reason in response.told("ana")[-1]
    assert reason in (await ana.says("/inbox")).text
    assert reason not in (await ben.says("/inbox")).text
    assert reason in (await ben.says("/poll show P-2")).text
    assert "IGF" not in (await ben.says("/group charter")).text
    await world.passes(days=14)
    assert reason not in (await ana.says("/inbox")).text
