"""Views of determining, challenging and appealing an outcome."""

import pytest
from syrupy.assertion import SnapshotAssertion

from tests.support.chat.notation import format_view, render_notation
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, PRIVATE, create_group
from tests.support.scenarios.pending_items import get_pending_item
from tests.support.snapshot import cached_setup

PROPOSAL, RATIONALE = "Adopt the draft on rural access?", "Chloé was heard, and most can live with it."


@cached_setup
async def close_poll_with_objection(
    world: World, rules: str = "ietf-rough-consensus", overrides: str = ""
) -> list[Actor]:
    """Close Ana's poll P-1, to which Chloé has objected. Ana is the chair, and Ben is a facilitator."""
    actors = await create_group(world, members={"ana": GOVERNMENT, "ben": PRIVATE, "chloé": CIVIL, "dan": CIVIL})
    ana, _, chloe, dan = actors
    await ana.send("/member role @ben facilitator")
    arguments = f' overrides:"{overrides}"' if overrides else ""
    await ana.send(f"/charter propose {rules}{arguments}")
    await ana.send(f'/poll open "{PROPOSAL}"')
    yes = "live" if "ietf" in rules else "agree"
    for actor in (ana, dan):
        await actor.send(f"/vote P-1 {yes}")
    await chloe.send('/object P-1 "Prices are missing."')
    await ana.send('/objection respond O-1 "They come later." unchanged')
    await world.advance(days=14)
    return actors


async def test_proposer_is_asked_to_determine_the_outcome(world: World, snapshot: SnapshotAssertion) -> None:
    ana, *_ = await close_poll_with_objection(world)
    assert (
        render_notation(world.get_message("P-1"))[1]
        == "! **Closed.** ana will determine the outcome by Tue 22 Dec, 09:00."
    )
    inbox_item = await get_pending_item(world, ana, "Determine the outcome")
    assert format_view(inbox_item) == snapshot(name="outcome-asked")
    await ana.send("/inbox")
    await ana.click("Determine outcome", expect="prompt")
    assert format_view(world.last_response) == snapshot(name="outcome-form")


@cached_setup
async def determine_rough_consensus(world: World, *rules: str) -> list[Actor]:
    actors = await close_poll_with_objection(world, *rules)
    await actors[0].send(f'/outcome P-1 "rough consensus" "{RATIONALE}"')
    return actors


async def test_outcome_card_and_announcement_match_approved_views(world: World, snapshot: SnapshotAssertion) -> None:
    await determine_rough_consensus(world)
    silence = "Private sector did not vote."
    assert format_view(world.get_message("P-1")) == snapshot
    assert render_notation(world.get_message("Rough consensus.")) == [
        f"✓ **{PROPOSAL}**",
        f"Rough consensus. Determined by ana. This outcome can be challenged until Mon 15 Feb 2027. {silence}",
    ]
    assert RATIONALE in (await world.get_actor("dan").click("Details", on="P-1")).text


async def test_card_shows_each_appeal_stage_in_one_line(world: World) -> None:
    ana, ben, chloe, _ = await determine_rough_consensus(world)

    def read_status_line() -> str:
        return render_notation(world.get_message("P-1"))[1]

    await chloe.send('/outcome P-1 challenge "Nobody counted the islands."')
    assert read_status_line() == (
        "! **Rough consensus (challenged).** chloé has challenged this outcome. ana is due to respond"
        " by Tue 22 Dec, 09:00."
    )
    assert (
        render_notation(await get_pending_item(world, ana, "has challenged"))[-1]
        == "[Maintain outcome] [Change outcome] [Details]"
    )
    await ana.send('/decision respond D-1 "They are in chapter 2."')
    assert read_status_line() == "✓ **Rough consensus.** The outcome was challenged but remains unchanged."
    assert render_notation(await get_pending_item(world, chloe, "upheld"))[-1] == "[Accept] [Appeal] [Details]"
    await chloe.send('/outcome P-1 appeal "Send it back."')
    assert read_status_line() == (
        "! **Rough consensus (under appeal).** chloé has appealed. The area director will decide by Tue 22 Dec, 09:00."
    )
    assert (
        render_notation(await get_pending_item(world, ben, "has submitted an appeal"))[-1]
        == "[Confirm outcome] [Set aside] [Details]"
    )
    await ben.send('/appeal decide D-1 confirmed "All views were heard."')
    assert read_status_line() == "✓ **Rough consensus.** The outcome was upheld on appeal."


async def test_challenge_and_appeal_forms_have_the_expected_fields(world: World) -> None:
    ana, ben, chloe, _ = await determine_rough_consensus(world)

    async def open_form(actor: Actor, label: str) -> list[str]:
        await actor.send("/poll show P-1")
        await actor.click(label, expect="prompt")
        return render_notation(world.last_response)

    reason_field = ["Reason*: <long_text>"]
    assert await open_form(chloe, "Challenge") == [
        "= Challenge",
        "Grounds for the challenge*: <long_text>",
        "> Challenge",
    ]
    await chloe.send('/outcome P-1 challenge "Nobody counted the islands."')
    challenge = "? chloé wrote: “Nobody counted the islands.”"
    assert await open_form(ana, "Maintain outcome") == [
        "= Maintain outcome",
        *reason_field,
        challenge,
        "> Maintain outcome",
    ]
    outcomes = "Outcome*: <select: Rough consensus; No rough consensus>"
    assert await open_form(ana, "Change outcome") == [
        "= Change outcome",
        outcomes,
        *reason_field,
        challenge,
        "> Change outcome",
    ]
    await ana.send('/decision respond D-1 "They are in chapter 2."')
    instead = "What outcome are you seeking?*: <long_text>"
    assert await open_form(chloe, "Appeal") == ["= Appeal", instead, "> Appeal"]
    await chloe.send('/outcome P-1 appeal "Send it back."')
    appeal = "? chloé wrote: “Send it back.”"
    assert await open_form(ben, "Set aside") == ["= Set aside", *reason_field, appeal, "> Set aside"]


@pytest.mark.all_modules
async def test_decision_forms_have_the_expected_fields(world: World) -> None:
    ana, ben, *_ = await create_group(world, members={"ana": GOVERNMENT, "ben": PRIVATE})
    for number, question in enumerate((PROPOSAL, "Adopt the second draft?"), 1):
        await ana.send(f'/poll open "{question}"')
        for voter in (ana, ben):
            await voter.send(f"/vote P-{number} yes")
    await world.advance(days=7)
    await ana.send("/poll show P-1")
    forms = {
        "Supersede decision": ["Superseded by*: <select: D-2 Adopt the second draft? Passed by vote, 2 to 0.>"],
        "Add minority view": ["Minority view*: <long_text>"],
    }
    for label, fields in forms.items():
        await ana.send("/poll show P-1")
        await ana.click(label, expect="prompt")
        assert render_notation(world.last_response) == [f"= {label}", *fields, "> Save"]
