"""Declared outcomes as the surface book has them: asked for, declared, challenged, appealed."""

from __future__ import annotations

from tests.support.expected_views import as_in_book, written
from tests.support.harness import Actor, World
from tests.support.scenarios.pending_items import waiting
from tests.support.scenarios.poll_group import CIVIL, GOVERNMENT, PRIVATE, seated
from tests.support.snapshot import played_once

PROPOSAL, WHY = "Adopt the draft on rural access?", "Chloé was heard, and most can live with it."


@played_once
async def closed(world: World, rules: str = "ietf-rough-consensus", overrides: str = "") -> list[Actor]:
    """Ana chairs and asked; Ben facilitates; Chloé objected, and P-1 is closed."""
    actors = await seated(world, ana=GOVERNMENT, ben=PRIVATE, chloé=CIVIL, dan=CIVIL)
    ana, _, chloe, dan = actors
    assert (await ana.says("/member role @ben facilitator")).ok
    more = f' overrides:"{overrides}"' if overrides else ""
    assert (await ana.says(f"/group charter propose {rules}{more}")).ok
    heard = await ana.says(f'/poll open "{PROPOSAL}"')
    assert heard.ok, heard.text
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
    asked = await waiting(world, ana, "Declare")
    as_in_book("outcome-asked", asked, proposal=PROPOSAL, change={"9 agreed": "2 agreed"})
    await ana.says("/me")
    await ana.presses("Declare outcome")
    ours = "Consensus; Rough consensus; Strong support; No consensus"
    as_in_book("outcome-window", world.answer, change={ours: "Rough consensus; No rough consensus"})


@played_once
async def declared(world: World, *rules: str) -> list[Actor]:
    actors = await closed(world, *rules)
    heard = await actors[0].says(f'/outcome P-1 "rough consensus" "{WHY}"')
    assert heard.ok, heard.text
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

    def line() -> str:
        return written(world.card("P-1"))[1]

    await chloe.says('/outcome P-1 challenge "Nobody counted the islands."')
    assert (
        line()
        == "! **Rough consensus, but challenged.** chloé challenges it. ana answers by Tue 22 Dec, 09:00."
    )
    assert written(await waiting(world, ana, "challenges"))[-1] == "[Keep outcome] [Change outcome] [Details]"
    await ana.says('/decision answer D-1 "They are in chapter 2."')
    assert line() == "✓ **Rough consensus.** Kept after a challenge."
    assert written(await waiting(world, chloe, "kept"))[-1] == "[Accept] [Appeal]"
    await chloe.says('/outcome P-1 appeal "Send it back."')
    assert (
        line()
        == "! **Rough consensus, but appealed.** chloé appeals. The area director decides by Tue 22 Dec, 09:00."
    )
    assert written(await waiting(world, ben, "appeals"))[-1] == "[Confirm outcome] [Set aside] [Details]"
    await ben.says('/decision rule D-1 confirmed "All views were heard."')
    assert line() == "✓ **Rough consensus.** Confirmed on appeal."


async def test_the_windows_of_a_challenge_and_an_appeal(world: World) -> None:
    ana, ben, chloe, _ = await declared(world)

    async def window(actor: Actor, label: str) -> list[str]:
        await actor.says("/poll show P-1")
        await actor.presses(label)
        return written(world.answer)

    why = ["Why?*: <long>"]
    assert await window(chloe, "Challenge") == [
        "= Challenge",
        "What is wrong with it?*: <long>",
        "> Challenge",
    ]
    await chloe.says('/outcome P-1 challenge "Nobody counted the islands."')
    assert await window(ana, "Keep outcome") == ["= Keep outcome", *why, "> Keep outcome"]
    outcomes = "Outcome*: <menu: Rough consensus; No rough consensus>"
    assert await window(ana, "Change outcome") == ["= Change outcome", outcomes, *why, "> Change outcome"]
    await ana.says('/decision answer D-1 "They are in chapter 2."')
    instead = "What should be decided instead?*: <long>"
    assert await window(chloe, "Appeal") == ["= Appeal", instead, "> Appeal"]
    await chloe.says('/outcome P-1 appeal "Send it back."')
    assert await window(ben, "Set aside") == ["= Set aside", *why, "> Set aside"]


async def test_the_small_windows_of_a_decision(world: World) -> None:
    """Section 14.4."""
    ana, ben, *_ = await seated(world, ana=GOVERNMENT, ben=PRIVATE)
    for number, question in enumerate((PROPOSAL, "Adopt the second draft?"), 1):
        await ana.says(f'/poll open "{question}"')
        for voter in (ana, ben):
            await voter.says(f"/vote P-{number} yes")
    await world.passes(days=7)
    await ana.says("/poll show P-1")
    windows = {
        "Set review date": ["When?*: <day>"],
        "Replace": ["Which decision replaces it?*: <menu: D-2 Adopt the second draft? Passed.>"],
        "Add minority view": ["What is your view?*: <long>"],
    }
    for label, fields in windows.items():
        await ana.says("/poll show P-1")
        await ana.presses(label)
        assert written(world.answer) == [f"= {label}", *fields, "> Save"]
    await ana.says("/poll show P-1")
    await ana.presses("Follow-up")
    states = "How far is it?*: <menu: Done; Under way; Passed on; Stopped; Not started>"
    assert written(world.answer) == [f"= Follow-up | {PROPOSAL}", states, "What happened?: <long>", "> Save"]
