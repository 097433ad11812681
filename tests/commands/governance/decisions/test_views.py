"""Views of determining, challenging and appealing an outcome."""

from __future__ import annotations

from tests.support.expected_views import as_in_book, written
from tests.support.harness import Actor, World
from tests.support.scenarios.pending_items import waiting
from tests.support.scenarios.poll_group import CIVIL, GOVERNMENT, PRIVATE, seated
from tests.support.snapshot import played_once

PROPOSAL, WHY = "Adopt the draft on rural access?", "Chloé was heard, and most can live with it."


@played_once
async def closed(world: World, rules: str = "ietf-rough-consensus", overrides: str = "") -> list[Actor]:
    """Close Ana's poll P-1, to which Chloé has objected. Ana is the chair, and Ben is a facilitator."""
    actors = await seated(world, ana=GOVERNMENT, ben=PRIVATE, chloé=CIVIL, dan=CIVIL)
    ana, _, chloe, dan = actors
    assert (await ana.says("/member role @ben facilitator")).ok
    arguments = f' overrides:"{overrides}"' if overrides else ""
    assert (await ana.says(f"/group charter propose {rules}{arguments}")).ok
    response = await ana.says(f'/poll open "{PROPOSAL}"')
    assert response.ok, response.text
    yes = "live" if "ietf" in rules else "agree"
    for actor in (ana, dan):
        assert (await actor.says(f"/vote P-1 {yes}")).ok
    assert (await chloe.says('/object P-1 "Prices are missing."')).ok
    assert (await ana.says('/object O-1 answer "They come later." stays')).ok
    await world.passes(days=14)
    return actors


async def test_whoever_asked_is_asked_to_declare_it(world: World) -> None:
    ana, *_ = await closed(world)
    assert written(world.card("P-1"))[1] == "! **Closed.** ana declares the outcome by Tue 22 Dec, 09:00."
    inbox_item = await waiting(world, ana, "Declare")
    as_in_book("outcome-asked", inbox_item, proposal=PROPOSAL, change={"9 agreed": "2 agreed"})
    await ana.says("/me")
    await ana.presses("Declare outcome")
    default_choices = "Consensus; Rough consensus; Strong support; No consensus"
    as_in_book(
        "outcome-window", world.answer, change={default_choices: "Rough consensus; No rough consensus"}
    )


@played_once
async def declared(world: World, *rules: str) -> list[Actor]:
    actors = await closed(world, *rules)
    response = await actors[0].says(f'/outcome P-1 "rough consensus" "{WHY}"')
    assert response.ok, response.text
    return actors


async def test_the_card_and_its_one_reply(world: World) -> None:
    await declared(world)
    as_in_book(
        "outcome-card",
        world.card("P-1"),
        proposal=PROPOSAL,
        name="ana",
        until="Mon 15 Feb 2027",
        id="P-1",
        change={"10 of 12": "3 of 4"},
    )
    assert written(world.card("Rough consensus:")) == [f"✓ **Rough consensus:** {PROPOSAL}"]
    assert WHY in (await world.person("dan").presses("Details", on="P-1")).text


async def test_each_step_is_one_line_on_the_card(world: World) -> None:
    ana, ben, chloe, _ = await declared(world)

    def read_status_line() -> str:
        return written(world.card("P-1"))[1]

    await chloe.says('/outcome P-1 challenge "Nobody counted the islands."')
    assert (
        read_status_line()
        == "! **Rough consensus, but challenged.** chloé challenges it. ana answers by Tue 22 Dec, 09:00."
    )
    assert written(await waiting(world, ana, "challenges"))[-1] == "[Keep outcome] [Change outcome] [Details]"
    await ana.says('/decision answer D-1 "They are in chapter 2."')
    assert read_status_line() == "✓ **Rough consensus.** Kept after a challenge."
    assert written(await waiting(world, chloe, "kept"))[-1] == "[Accept] [Appeal]"
    await chloe.says('/outcome P-1 appeal "Send it back."')
    assert (
        read_status_line()
        == "! **Rough consensus, but appealed.** chloé appeals. The area director decides by Tue 22 Dec, 09:00."
    )
    assert written(await waiting(world, ben, "appeals"))[-1] == "[Confirm outcome] [Set aside] [Details]"
    await ben.says('/decision rule D-1 confirmed "All views were heard."')
    assert read_status_line() == "✓ **Rough consensus.** Confirmed on appeal."


async def test_the_windows_of_a_challenge_and_an_appeal(world: World) -> None:
    ana, ben, chloe, _ = await declared(world)

    async def open_form(actor: Actor, label: str) -> list[str]:
        await actor.says("/poll show P-1")
        await actor.presses(label)
        return written(world.answer)

    reason_field = ["Why?*: <long>"]
    assert await open_form(chloe, "Challenge") == [
        "= Challenge",
        "What is wrong with it?*: <long>",
        "> Challenge",
    ]
    await chloe.says('/outcome P-1 challenge "Nobody counted the islands."')
    assert await open_form(ana, "Keep outcome") == ["= Keep outcome", *reason_field, "> Keep outcome"]
    outcomes = "Outcome*: <menu: Rough consensus; No rough consensus>"
    assert await open_form(ana, "Change outcome") == [
        "= Change outcome",
        outcomes,
        *reason_field,
        "> Change outcome",
    ]
    await ana.says('/decision answer D-1 "They are in chapter 2."')
    instead = "What should be decided instead?*: <long>"
    assert await open_form(chloe, "Appeal") == ["= Appeal", instead, "> Appeal"]
    await chloe.says('/outcome P-1 appeal "Send it back."')
    assert await open_form(ben, "Set aside") == ["= Set aside", *reason_field, "> Set aside"]


async def test_the_small_windows_of_a_decision(world: World) -> None:
    ana, ben, *_ = await seated(world, ana=GOVERNMENT, ben=PRIVATE)
    for number, question in enumerate((PROPOSAL, "Adopt the second draft?"), 1):
        await ana.says(f'/poll open "{question}"')
        for voter in (ana, ben):
            await voter.says(f"/vote P-{number} yes")
    await world.passes(days=7)
    await ana.says("/poll show P-1")
    forms = {
        "Set review date": ["When?*: <day>"],
        "Replace": ["Which decision replaces it?*: <menu: D-2 Adopt the second draft? Passed.>"],
        "Add minority view": ["What is your view?*: <long>"],
    }
    for label, fields in forms.items():
        await ana.says("/poll show P-1")
        await ana.presses(label)
        assert written(world.answer) == [f"= {label}", *fields, "> Save"]
    await ana.says("/poll show P-1")
    await ana.presses("Follow-up")
    states = "How far is it?*: <menu: Done; Under way; Passed on; Stopped; Not started>"
    assert written(world.answer) == [f"= Follow-up | {PROPOSAL}", states, "What happened?: <long>", "> Save"]
