"""Role mappings: a platform role makes its holders members of a stakeholder group."""

from __future__ import annotations

from adapters.console.simulation import account
from bot.models.interactions import Form
from bot.rendering.plain_text import plain_form
from tests.support.harness import Actor, World

ONLY = "Only @delegates and @ngo can vote here."


async def by_roles(world: World) -> Actor:
    """Create Ana's group, in which four delegates and ten NGO members can vote."""
    for number in range(4):
        await world.person(f"d{number}").gets("@delegates")
    for number in range(10):
        await world.person(f"n{number}").gets("@ngo")
    ana = world.person("ana")
    response = await ana.says('/group create "Tea" stakeholders:"@delegates, @ngo"')
    assert "Tea is ready. 15 people can vote." in response.text, "and she"
    assert "@delegates and @ngo vote here with one tap." in response.post()
    return ana


async def test_the_first_press_is_a_vote_also_in_polls_that_are_open(world: World) -> None:
    ana = await by_roles(world)
    first, both, zoe = world.people("d0", "n0", "zoe")
    await both.gets("@delegates")
    assert "0 of 16 voted" in (await ana.says('/poll "Adopt?"')).post(), "who has two roles counts twice"
    assert "You voted yes. You represent: delegates." in (await first.presses("Yes")).text
    assert "You voted yes. You represent: delegates." in (await both.presses("Yes")).text, (
        "the first in the list"
    )
    assert "2 of 16 voted" in (await ana.says("/poll show P-1")).text.replace(
        "Votes so far: 2 of 16", "2 of 16 voted"
    )
    for rejected in (await zoe.presses("Yes"), await zoe.says("/join")):
        assert rejected.text == ONLY


async def test_the_count_at_the_opening_says_how_many_must_vote_on_each_part(world: World) -> None:
    ana = await by_roles(world)
    await world.passes(hours=1)
    # The platform sends no event.
    world.stage.callers.roles["@ngo"] |= {account(f"new{number}") for number in range(40)}
    await ana.says('/poll "Adopt?" parts:"Purpose | Costs"')
    await world.app.engine.handle(world.stage.callers.counts())
    for short in ("P-1", "P-1.2"):
        details = " ".join((await ana.says(f"/poll {short}")).text.split())
        assert "0 of 55" in details
        assert "At least 11 people must vote" in details


async def test_who_loses_the_role_rests_and_keeps_the_vote(world: World) -> None:
    ana = await by_roles(world)
    nia, ned = world.people("n0", "n1")
    await ana.says('/poll "Adopt?"')
    for actor in (nia, ned):
        assert "You represent: ngo." in (await actor.presses("Yes")).text
    await ned.gets("@delegates")
    await ned.loses("@ngo")
    assert "Changed: you now vote no." in (await ned.presses("No")).text, "he speaks for the others now"
    await nia.loses("@ngo")
    assert (await nia.presses("No")).text == "You no longer have your role in Tea."
    assert "Yes: 1" in (await world.passes(days=8)).outcome()
    await nia.gets("@ngo")
    await ana.says('/poll "Again?"')
    assert "You voted no. You represent: ngo." in (await nia.presses("No", on="P-2")).text


async def test_roles_come_and_go_and_can_have_any_part(world: World) -> None:
    ana = await by_roles(world)
    yan, cho = world.people("yan", "cho")
    await yan.gets("@youth")
    await cho.gets("@chairs")
    assert "1 person with @youth can vote." in (await ana.says("/member add @youth")).text
    await ana.says("/member role @chairs facilitator")
    assert (await ana.says('/poll "Adopt?"')).ok
    assert "You voted yes. You represent: youth." in (await yan.presses("Yes")).text
    assert (await cho.says("/poll close P-1")).text != "Only ana or a facilitator can change this poll."
    assert "@youth no longer counts here." in (await ana.says("/member remove @youth")).text
    assert not (await yan.presses("No")).ok


async def test_who_takes_a_role_after_the_opening_does_not_decide(world: World) -> None:
    ana, ben, *late = world.people("ana", "ben", "cleo", "dan", "eve")
    for actor in (ana, ben):
        await actor.gets("@ngo")
    assert "2 people can vote." in (await ana.says('/group create "Tea" stakeholders:@ngo')).text, (
        "she counts once"
    )
    await ana.says('/poll "First?" "in 1 day"')
    await world.passes(days=2)
    await ana.says('/poll "Adopt?"')
    await ana.presses("No", on="P-2")
    assert "2 of 2 voted" in (await ben.presses("No", on="P-2")).post()
    for actor in late:
        await world.passes(minutes=1)
        await actor.gets("@ngo")
        assert "This poll opened before you joined" in (await actor.presses("Yes", on="P-2")).text
    assert "eve" in (await ana.says("/member list")).text, "what a refused press tells is kept"
    assert "Did not pass" in (await ana.says("/poll close P-2 sure:yes")).text
    await ana.loses("@ngo")
    assert "5 people can vote" in (await ana.says('/poll "Again?"')).text, "she was here before, and stays"


async def test_nobody_waits_for_who_lost_the_role_in_silence_and_their_place_is_kept(world: World) -> None:
    ana, ben = world.people("ana", "ben")
    await ben.gets("@ngo")
    await ana.says('/group create "Tea" stakeholders:@ngo')
    await ana.says('/poll "First?" "in 1 day"')
    await world.passes(days=2)
    await ana.says('/poll "Adopt?"')
    await ana.presses("Yes", on="P-2")
    await world.passes(hours=1)
    await ben.loses("@ngo")
    assert "Everybody has voted." in (await ana.says("/poll remind P-2")).text
    await ben.gets("@ngo")
    assert "1 person has not voted yet." in (await ana.says("/poll close P-2")).text
    assert "2 of 2 voted" in (await ben.presses("Yes", on="P-2")).post()


async def test_who_has_two_roles_chooses_until_the_first_vote_counts(world: World) -> None:
    ana = await by_roles(world)
    both, only = world.people("n0", "n1")
    await both.gets("@delegates")
    await ana.says('/poll "Adopt?"')
    assert "Speak for" not in (await only.presses("Yes")).text
    assert "By your role, you represent: ngo." in (await only.says("/join delegates")).text
    assert "You voted yes. You represent: delegates." in (await both.presses("Yes")).text
    assert "You represent: ngo." in (await both.presses("Ngo")).text
    assert "Yes: 2" in (await world.passes(days=8)).outcome()
    details = (await ana.presses("Details", on="P-1")).text
    assert "ngo" in details.casefold()
    assert "Delegates: 1" not in details
    assert "By your role, you represent: ngo." in (await both.says("/join delegates")).text, "it has counted"


async def test_a_second_role_counts_only_in_polls_that_opened_after_it_was_taken(world: World) -> None:
    ana, early, known, silent = world.people("ana", "early", "known", "silent")
    for actor in (ana, early, known, silent):
        await actor.gets("@ngo")
    await early.gets("@youth")
    await ana.says('/group create "Tea" stakeholders:"@ngo, @youth"')
    for actor in (early, known):
        await actor.says("/join")
    await ana.says('/poll "First?" "in 1 day"')
    await world.passes(days=2)
    await ana.says('/poll "Adopt?"')
    await world.passes(hours=1)
    stays = "P-2 opened before you had this role. There you still represent: ngo."
    for actor in (known, silent):
        await actor.gets("@youth")
        await actor.presses("Yes", on="P-2")
        assert stays in (await actor.says("/join youth")).text
    assert (await early.says("/join youth")).text == "Changed: You represent: youth."
    assert "You represent: youth." in (await early.presses("Yes", on="P-2")).text
    await known.says("/vote P-2 -")
    assert "You represent: ngo." in (await known.presses("No", on="P-2")).text
    await ana.says('/poll "Again?"')
    assert "You represent: youth." in (await known.presses("No", on="P-3")).text


async def test_who_took_the_first_role_too_late_votes_by_the_one_that_they_had(world: World) -> None:
    ana, yan = world.people("ana", "yan")
    await ana.gets("@ngo")
    await yan.gets("@youth")
    await ana.says('/group create "Tea" stakeholders:"@ngo, @youth"')
    await ana.says('/poll "First?" "in 1 day"')
    await world.passes(days=2)
    await ana.says('/poll "Adopt?"')
    await world.passes(hours=1)
    await yan.gets("@ngo")
    assert not (await yan.presses("Yes", on="P-2")).ok
    assert (await yan.says("/join youth")).text == "Changed: You represent: youth."
    assert "You voted yes. You represent: youth." in (await yan.presses("Yes", on="P-2")).text


async def test_a_role_that_was_deleted_is_replaced(world: World) -> None:
    ana = await by_roles(world)
    nia, ned, yan = world.people("n0", "n1", "yan")
    await ana.says('/poll "Adopt?"')
    for actor in (nia, ned):
        await actor.presses("Yes")
    await world.sends(world.stage.callers.deletes("@ngo"))
    assert "Changed: you now vote no." in (await nia.presses("No")).text, "she is still a member"
    assert "@ngo is gone. Its 2 members can still vote." in (await ana.says("/inbox")).text
    await yan.gets("@society")
    await ned.gets("@society")
    await ana.presses("Choose a role")
    assert isinstance(world.answer, Form)
    assert "2 people with @society can vote." in (await ana.fills(world.answer, role="@society")).text
    assert "is gone" not in (await ana.says("/inbox")).text
    assert "You voted yes. You represent: ngo." in (await yan.presses("Yes")).text
    assert not (await nia.presses("Yes")).ok, "she has not got the new role"
    assert "Changed: you now vote no." in (await ned.presses("No")).text


async def test_a_facilitator_mentions_everyone_who_can_vote_once_a_day(world: World) -> None:
    ana = await by_roles(world)
    form = await ana.opens("/poll")
    assert "Mention everyone who can vote" in plain_form(form, form.reader)
    assert (await ana.fills(form, question="Adopt?", **{"+secret+advisory+mention": "mention"})).ok
    assert world.stage.recorder.messages
    assert world.card("Adopt?\n[1]").rings == ("@delegates", "@ngo")
    assert "once a day" in (await ana.says('/poll "Again?" mention:yes')).text
    form = await ana.opens("/poll")
    assert "Mention everyone" not in plain_form(form, form.reader)
    assert "Only facilitators" in (await world.person("d0").says('/poll "Mine?" mention:yes')).text
    await world.passes(days=1)
    assert (await ana.says('/poll "Again?" mention:yes')).ok


async def test_who_was_removed_does_not_come_back_by_a_role(world: World) -> None:
    ana, (nia,) = await by_roles(world), world.people("n0")
    await ana.says('/poll "Adopt?"')
    await nia.presses("Yes")
    await ana.says('/member remove n0 reason:"spam"')
    await ana.says('/poll "Again?"')
    assert not (await nia.presses("No", on="P-2")).ok
