"""Charters: reading and adopting them, their effect on polls, and changing them by vote."""

import pytest

from bot.contracts.interactions import Reply
from bot.errors import ErrorCode
from tests.support.chat.cards import read_turnout
from tests.support.harness import Actor, InteractionResult, World, format_response
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, PRIVATE, create_group
from tests.support.scenarios.new_groups import activate_group
from tests.support.scenarios.poll_group import (
    list_audit_facts,
    list_audit_kinds,
    send_batch,
    send_before_jobs,
)
from tests.support.scenarios.read_models import run_query

PROPOSE_TWO_THIRDS = "/charter propose roberts-two-thirds"


async def adopt_charter(actor: Actor, preset: str, overrides: str = "") -> InteractionResult:
    """Adopt a charter without a vote. Version 1 is always Simple majority, so the first call makes version 2."""
    return await actor.send(f"/charter propose {preset}" + (f' overrides:"{overrides}"' if overrides else ""))


async def test_new_group_uses_simple_majority(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    shown = (await ben.send("/charter show")).text
    assert "A simple majority is required." in shown
    assert "A coordinator can change the decision rules until the group’s first decision." in shown
    (created,) = await list_audit_facts(world, "group.created")
    assert isinstance(created["charter"], dict)
    assert created["charter"]["preset"] == "majority"
    opened = await ben.send('/poll open "Adopt?" closes:"in 1 hour"')  # Members can open polls.
    assert "non-binding" not in opened.get_post().lower()
    for voter in (ana, ben):
        await voter.send("/vote P-1 yes")
    await world.advance(hours=1)
    assert "Changing the decision rules requires a vote of the members." in (await ana.send("/charter show")).text


async def test_previewing_a_preset_changes_nothing(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    assert "Use these rules" in (await ben.send("/charter show preset:roberts-two-thirds")).text
    assert "Use these rules" in (await ana.send("/charter show preset:roberts-two-thirds")).text
    shown = (await ana.click("View all rules")).text
    assert "Source: Robert's Rules of Order" in shown
    assert (
        "2/3 of the votes (excluding abstentions) (two-thirds vote: at least two thirds, where rights are"
        " limited)" in shown
    )
    assert not [kind for kind in await list_audit_kinds(world) if kind.startswith("charter")]


async def test_preset_names_are_matched_and_suggested(world: World) -> None:
    ana, *_ = await create_group(world)
    response = await world.get_actor("zoe").send("/charter show preset:w3c", expect="refusal")
    assert response.text.startswith("There are several matches: W3C consensus and W3C vote. Which one do you mean?")
    assert "\nSimple majority. Version 1" in (await ana.send("/charter show version:1")).text
    assert (await ana.send("/charter show ietf")).text.startswith("IETF rough consensus")
    assert (await ana.send("/charter show preset:tea-ceremony", expect="refusal")).error_code is ErrorCode.NOT_FOUND
    assert await ana.autocomplete("charter show", "preset", "apache") == [
        "apache-code-change",
        "apache-lazy-consensus",
        "apache-release",
    ]


@pytest.mark.all_modules
async def test_coordinator_chooses_the_charter_while_the_group_is_forming(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send("/charter show preset:roberts-two-thirds")
    adopted = await ana.click("Use these rules")
    assert "your group’s decision rules are now “Robert's Rules: two-thirds majority”." in adopted.text
    assert any("New decision rules: Robert's Rules: two-thirds majority." in post for post in adopted.posts)
    current = (await ben.send("/charter show")).text
    assert "Robert's Rules: two-thirds majority. Version 2, in force since Tue 1 Dec." in current
    (entry,) = await list_audit_facts(world, "charter.adopted")
    assert (entry["version"], entry["preset"]) == (2, "roberts-two-thirds")
    rules = entry["rules"]
    assert isinstance(rules, dict)
    assert rules["threshold"] == {
        "is": ">=2/3 of voting",
        "from": "two-thirds vote: at least two thirds, where rights are limited",
    }
    assert "The audit log is intact (all 7 entries checked)" in (await ana.send("/audit verify")).text


async def test_override_that_the_method_does_not_support_is_rejected(world: World) -> None:
    ana, *_ = await create_group(world)
    response = await ana.send('/charter propose ripe-pdp overrides:"min_votes_for=3"', expect="refusal")
    assert response.error_code is ErrorCode.CONFLICT
    assert "The voting method rough-consensus cannot be used with “Minimum votes in favour”." in response.text
    assert "“Simple majority”" in (await ana.send("/group show")).text


async def test_overrides_are_audited_and_displayed(world: World) -> None:
    ana, *_ = await create_group(world)
    await adopt_charter(ana, "roberts-two-thirds", "quorum=1/2 | min_duration=3 days")
    (entry,) = await list_audit_facts(world, "charter.adopted")
    assert entry["overrides"] == ["quorum=1/2", "min_duration=3 days"]
    await ana.send("/charter show")
    current = (await ana.click("View all rules")).text
    assert "Settings changed by the group: quorum=1/2 | min_duration=3 days" in current
    assert "3 days (set by the group)" in current


async def test_invalid_overrides_are_rejected(world: World) -> None:
    ana, *_ = await create_group(world)
    for preset, override, expected in [
        ("roberts-two-thirds", "threshold=1/3", "A threshold below half"),
        ("roberts-majority", "min_duration=soon", "The setting min_duration=soon has an invalid value."),
        ("roberts-majority", "sugar=2", "The setting in sugar=2 is not recognised."),
        ("roberts-majority", "nonsense", "Enter the settings to change"),
    ]:
        response = await ana.send(f'/charter propose {preset} overrides:"{override}"', expect="refusal")
        assert response.error_code is ErrorCode.MALFORMED, override
        assert expected in response.text
        assert "“Simple majority”" in (await ana.send("/group show")).text


# Effect on polls


async def test_polls_take_their_defaults_from_the_charter(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await adopt_charter(ana, "roberts-two-thirds", "quorum=1/2 | min_duration=10 days | visibility=open")
    opened = await ana.send('/poll open "Adopt the draft?"')
    card = opened.get_post()
    assert "by Fri 11 Dec, 09:00." in card
    assert "at least 2 members" in card
    assert "Members see your vote." in card
    (entry,) = await list_audit_facts(world, "poll.opened")
    assert entry["charter"] == {"preset": "roberts-two-thirds", "version": 2}
    await ben.send('/poll vote P-1 yes reason:"it is ready"')


async def test_poll_cannot_loosen_the_charter(world: World) -> None:
    ana, *_ = await create_group(world)
    await adopt_charter(ana, "roberts-two-thirds", "quorum=1/2 | min_duration=10 days | visibility=open")
    for parameters, expected in [
        (
            "threshold:1/2",
            "Your group’s decision rules require 2/3 of the votes (excluding abstentions) (two-thirds vote",
        ),
        ("quorum:1/3", "This poll already has a quorum of 2"),
        (
            'closes:"in 9 days"',
            (
                "The decision rules require a voting period of at least 10 days. This poll would be open for"
                " only 9 days."
            ),
        ),
        ("votes:secret", "Your decision rules require votes:live"),
        (
            'options:"a | b" binding:yes',
            "Your decision rules require vote for this decision (two-thirds vote)",
        ),
        ("kind:policy", "Your decision rules do not define any kinds of decision"),
    ]:
        response = await ana.send(f'/poll open "Adopt?" {parameters}', expect="refusal")
        assert response.error_code is ErrorCode.MALFORMED, response.text
        assert expected in " ".join(response.text.split())
        assert "poll.opened" not in await list_audit_kinds(world)


async def test_poll_can_tighten_the_charter(world: World) -> None:
    ana, *_ = await create_group(world)
    await adopt_charter(ana, "roberts-two-thirds", "quorum=1/2 | min_duration=3 days")
    opened = await ana.send('/poll open "Adopt?" threshold:3/4 quorum:3/4 closes:"in 3 days"')
    card = opened.get_post()
    assert read_turnout(card) == (0, 4)
    assert "at least 3 members" in card
    assert "Passes with three quarters" in (await ana.send("/poll show P-1")).text


async def test_non_binding_poll_can_use_another_method(world: World) -> None:
    ana, *_ = await create_group(world)
    await adopt_charter(ana, "sociocratic-consent")
    opened = await ana.send('/poll open "Where do we meet?" options:"Geneva | Nairobi"')
    assert "Quick poll by ana" in opened.get_post()
    opened = await ana.send('/poll open "Adopt the agreement?"')
    assert "and no objection." in opened.get_post()


async def test_polls_cannot_be_binding_if_a_facilitator_determines_consensus(world: World) -> None:
    ana, *_ = await create_group(world)
    await adopt_charter(ana, "w3c-consensus")
    response = await ana.send('/poll open "Adopt?" binding:yes', expect="refusal")
    assert response.error_code is ErrorCode.MALFORMED
    assert "Under your decision rules, polls are non-binding" in response.text
    await ana.send('/poll open "Adopt?"')


async def test_poll_kind_has_its_own_minimum_duration(world: World) -> None:
    ana, *_ = await create_group(world)
    await adopt_charter(ana, "w3c-consensus")
    response = await ana.send('/poll open "Recharter?" kind:charter closes:"in 27 days"', expect="refusal")
    assert response.error_code is ErrorCode.MALFORMED
    assert (
        "The decision rules require a voting period of at least 28 days. This poll would be open for only 27 days."
    ) in " ".join(response.text.split())
    opened = await ana.send('/poll open "Recharter?" kind:charter')
    assert "Tue 29 Dec, 09:00" in opened.get_post()
    response = await ana.send('/poll open "Recharter?" kind:tea', expect="refusal")
    assert (
        "Your decision rules do not define the kind of decision “tea”. The available kinds are charter."
        in response.text
    )


async def test_members_can_open_polls_if_the_charter_allows(world: World) -> None:
    ana, ben, cleo, _ = await create_group(world)
    await adopt_charter(ana, "balanced")
    assert (await ben.send('/poll open "Adopt?"', expect="refusal")).error_code is ErrorCode.NOT_ALLOWED
    await adopt_charter(ana, "roberts-majority", "proposer_role=member")
    await ben.send('/poll open "Adopt?"')
    await ana.send("/member role @cleo observer")
    assert (await cleo.send('/poll open "Move house?"', expect="refusal")).error_code is ErrorCode.NOT_ALLOWED


async def test_charter_can_restrict_opening_polls_to_facilitators(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await adopt_charter(ana, "roberts-majority", "proposer_role=facilitator")
    assert (await ben.send('/poll open "Adopt?"', expect="refusal")).error_code is ErrorCode.NOT_ALLOWED
    await ana.send('/poll open "Adopt?"')


async def test_poll_cannot_close_before_the_minimum_duration(world: World) -> None:
    actors = await create_group(world)
    await adopt_charter(actors[0], "roberts-majority", "min_duration=5 days")
    await actors[0].send('/poll open "Adopt?"')
    for actor in actors:
        await actor.send("/poll vote P-1 yes")
    response = await actors[0].send("/poll close P-1", expect="refusal")
    assert response.error_code is ErrorCode.CONFLICT
    assert "The decision rules require this poll to stay open until Sun 6 Dec, 09:00" in " ".join(response.text.split())
    await world.advance(days=5)
    await actors[0].send("/poll close P-1")


async def test_multistakeholder_charter_requires_enough_stakeholder_groups(world: World) -> None:
    ana, *_ = await create_group(world, members={"ana": GOVERNMENT, "ben": GOVERNMENT, "cleo": PRIVATE})
    response = await ana.send("/charter propose igf-nri", expect="refusal")
    assert response.error_code is ErrorCode.CONFLICT
    assert "require members from 3 stakeholder groups" in " ".join(response.text.split())
    await world.get_actor("dan").send(f'/member join "{CIVIL}"')
    await adopt_charter(ana, "igf-nri")
    await world.get_actor("dan").send("/member leave")
    response = await ana.send('/poll open "Adopt?"', expect="refusal")
    assert response.error_code is ErrorCode.CONFLICT
    assert "but the eligible voters represent only 2." in " ".join(response.text.split())


# Each row has a charter, the ballots of Ana, Ben, Cleo and Dan that pass it, and the voter and replacement
# ballot that make it fail. Ana and Ben represent government, Cleo the private sector and Dan civil society.
DECISIVE_BALLOTS = [
    ("roberts-majority", ("yes", "yes", "no", "abstain"), "ben", "no"),
    ("roberts-two-thirds", ("yes", "yes", "no", ""), "ben", "abstain"),
    ("gnso-council", ("yes", "yes", "yes", "yes"), "dan", "abstain"),
    ("sociocratic-consent", ("agree", "agree", "stand-aside", ""), "cleo", 'object reason:"a risk"'),
    ("w3c-consensus", ("agree", "", "", ""), "cleo", 'object reason:"a risk"'),
    ("gac-general-agreement", ("", "agree", "", ""), "dan", 'object reason:"a risk"'),
    ("igf-nri", ("agree", "agree", "agree", ""), "dan", 'object reason:"a risk"'),
    ("apache-lazy-consensus", ("", "", "", ""), "dan", 'object reason:"a risk"'),
    ("alac-no-objection", ("", "agree", "", ""), "dan", 'object reason:"a risk"'),
    ("gnso-working-group", ("", "agree", "", ""), "dan", 'object reason:"a risk"'),
    ("rust-fcp", ("agree", "agree", "agree", ""), "cleo", ""),
    ("apache-release", ("yes", "yes", "yes", "no"), "cleo", "abstain"),
    ("apache-code-change", ("agree", "agree", "agree", "stand-aside"), "cleo", "stand-aside"),
    ("w3c-vote", ("yes", "yes", "no", "abstain"), "ben", "no"),
    ("majority", ("yes", "yes", "no", "abstain"), "ben", "abstain"),
    ("consent", ("agree", "", "stand-aside", ""), "dan", 'object reason:"a risk"'),
    ("balanced", ("yes", "", "yes", "yes"), "dan", "no"),
]  # fmt: skip


@pytest.mark.parametrize(
    "charters",
    [DECISIVE_BALLOTS[:10], DECISIVE_BALLOTS[10:]],
    ids=["first ten", "others"],
)
async def test_one_ballot_changes_the_outcome_under_each_charter(
    world: World, charters: list[tuple[str, tuple[str, ...], str, str]]
) -> None:
    """All polls are open together, because the coordinator can switch charters only until the first closes."""
    actors = await create_group(world)
    number = 0
    for preset, ballots, voter, replacement in charters:
        await adopt_charter(actors[0], preset)
        lines = []
        for changed in (False, True):
            number += 1
            lines.append((actors[0], f'/poll open "Adopt draft {number}?"'))
            for actor, ballot in zip(actors, ballots, strict=True):
                choice = replacement if changed and actor.name == voter else ballot
                if choice:
                    lines.append((actor, f"/poll vote P-{number} {choice}"))
        await send_batch(world, lines)
    await world.advance(days=30)
    for number, (preset, *_) in enumerate(charters):
        passes, fails = [(await actors[0].send(f"/poll show P-{2 * number + n}")).text for n in (1, 2)]
        assert "\n✓ Passed" in passes or "will determine the outcome" in passes, (preset, passes)
        assert "\n✓ Passed" not in fails, (preset, fails)


# Changing the charter


@pytest.mark.all_modules
async def test_charter_change_needs_a_vote_after_the_first_poll(world: World) -> None:
    ana, ben, cleo, dan = await create_group(world)
    await adopt_charter(ana, "roberts-two-thirds")
    await activate_group(world)
    await ana.send("/charter show preset:roberts-majority")
    assert "Members will have 7 days to vote on this change." in (await ana.click("Use these rules")).text
    proposed = await ana.click("Put to a vote")
    assert "Members will vote on “Robert's Rules: majority”." in proposed.text
    assert "Should the group adopt these decision rules: Robert's Rules: majority?" in proposed.get_post()
    assert "Required to pass: 2/3 of the votes" in (await ana.send("/charter show")).text
    response = await ana.send("/charter propose sociocratic-consent", expect="refusal")
    assert response.error_code is ErrorCode.CONFLICT
    assert "A change to the decision rules is already being voted on in P-1." in response.text
    for actor in (ana, ben, cleo):
        await actor.send("/poll vote P-1 yes")
    await dan.send("/poll vote P-1 no")
    closed = await world.advance(days=7)
    new_posts = (post.text for post in closed.step.posts if not post.is_edited and post.channel_name == "#main")
    (announcement,) = (text for text in new_posts if "Robert" in text)
    assert "✓ Should the group adopt these decision rules: Robert's Rules: majority?\nPassed" in announcement
    assert "Version 3, in force since Tue 8 Dec." in (await ana.send("/charter show")).text
    assert "Version 2, adopted on Tue 1 Dec." in (await ana.send("/charter show version:2")).text
    assert await list_audit_kinds(world, "P-1") == [
        "poll.opened",
        "charter.proposed",
        *["ballot.cast"] * 4,
        "poll.closed",
    ]
    assert [entry.get("poll") for entry in await list_audit_facts(world, "charter.adopted")] == [None, "P-1"]
    assert "The audit log is intact (all 16 entries checked)" in (await ana.send("/audit verify")).text


async def test_proposal_one_ballot_short_is_not_adopted(world: World) -> None:
    ana, ben, cleo, dan = await create_group(world)
    await adopt_charter(ana, "roberts-two-thirds")
    await activate_group(world)
    await ana.send("/charter propose roberts-majority")
    for actor in (ana, ben):
        await actor.send("/poll vote P-1 yes")
    for actor in (cleo, dan):
        await actor.send("/poll vote P-1 no")
    await world.advance(days=7)
    assert "Required to pass: 2/3 of the votes" in (await ana.send("/charter show")).text
    assert (await list_audit_facts(world, "charter.rejected")) == [
        {"poll": "P-1", "preset": "roberts-majority", "cause": "failed"}
    ]
    await ana.send("/charter propose sociocratic-consent")


async def test_canceled_proposal_changes_nothing(world: World) -> None:
    ana, *_ = await create_group(world)
    await adopt_charter(ana, "roberts-two-thirds")
    await activate_group(world)
    await ana.send("/charter propose roberts-majority")
    await ana.send('/poll cancel P-1 "not yet"')
    assert (await list_audit_facts(world, "charter.rejected"))[0]["cause"] == "cancelled"
    await ana.send("/charter propose roberts-majority")
    assert "Required to pass: 2/3 of the votes" in (await ana.send("/charter show")).text


async def test_current_charter_cannot_be_proposed(world: World) -> None:
    ana, *_ = await create_group(world)
    await adopt_charter(ana, "roberts-majority")
    response = await ana.send("/charter propose roberts-majority", expect="refusal")
    assert response.error_code is ErrorCode.CONFLICT
    assert "already uses these decision rules" in response.text


async def test_charter_with_only_non_binding_polls_is_changed_by_consent(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await adopt_charter(ana, "ietf-rough-consensus")
    await activate_group(world)
    proposed = await ana.send("/charter propose roberts-majority")
    assert "and no objection." in proposed.get_post()
    assert "If this poll passes, the decision takes effect immediately." in proposed.get_post()
    assert "Tue 15 Dec" in proposed.get_post()
    for actor in (ana, ben):  # Half of the group.
        await actor.send("/poll vote P-1 agree")
    await world.advance(days=14)
    assert "Version 3" in (await ana.send("/charter show")).text


async def test_charter_review_uses_the_duration_set_by_the_charter(world: World) -> None:
    ana, *_ = await create_group(world)
    await adopt_charter(ana, "w3c-consensus")
    await activate_group(world)
    proposed = await ana.send("/charter propose roberts-majority")
    assert "Tue 29 Dec, 09:00" in proposed.get_post()
    assert "If this poll passes, the decision takes effect immediately." in proposed.get_post()


@pytest.mark.postgres
async def test_new_charter_does_not_affect_open_polls(world: World) -> None:
    ana, ben, cleo, dan = await create_group(world)
    await adopt_charter(ana, "roberts-majority")
    await activate_group(world)
    await ana.send('/poll open "Adopt?" closes:"in 20 days"')
    await ana.send("/charter propose roberts-two-thirds")
    for actor in (ana, ben):
        await actor.send("/poll vote P-2 yes")
        await actor.send("/poll vote P-1 yes")
    await cleo.send("/poll vote P-1 no")
    await dan.send("/poll vote P-1 abstain")
    await world.advance(days=7)
    assert "Version 3" in (await ana.send("/charter show")).text
    shown = (await ana.send("/poll show P-1")).text
    assert "Passes with a majority" in shown
    await world.restart()
    await world.advance(days=13)
    minutes = (await ana.send("/poll show P-1 minutes")).text
    assert "Passed." in minutes
    assert "version 2" in minutes


async def test_scheduled_poll_uses_the_charter_in_force_at_opening(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/poll open "Short?" opens:"in 2 days" closes:"in 5 days"')
    await ana.send('/poll open "Long?" opens:"in 2 days" closes:"in 15 days" threshold:2/3')
    await ana.send('/poll open "Loose?" opens:"in 2 days" closes:"in 15 days" threshold:1/2')
    await adopt_charter(ana, "roberts-two-thirds", "min_duration=7 days")
    await world.advance(days=2)
    short, long, loose = [(await ana.send(f"/poll show P-{number}")).text for number in (1, 2, 3)]
    assert "Thu 10 Dec, 09:00" in short
    assert "Passes with two thirds" in loose
    assert "Passes with two thirds" in long
    assert (await run_query(ana, "polls/{poll}", poll="P-2"))["charter_version"] == 2


async def test_only_one_charter_proposal_can_be_open(world: World) -> None:
    ana, *_ = await create_group(world)
    await adopt_charter(ana, "roberts-majority")
    await activate_group(world)
    request = ana.make_request(PROPOSE_TWO_THIRDS, id="the same")
    first, second = await world.dispatch(request), await world.dispatch(request)
    assert format_response(first) == format_response(second)
    response = await send_before_jobs(world, world.now, ana, "/charter propose gac-general-agreement")
    assert "A change to the decision rules is already being voted on in P-1." in format_response(response)


async def test_charter_poll_links_to_the_rules_and_shows_its_outcome(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/poll "Adopt?"')
    await activate_group(world)
    await ana.send('/charter propose consent overrides:"min_duration=6 days"')
    await ana.send("/poll P-2")
    rules = (await ana.click("View these rules")).text
    assert rules.startswith("Consent")
    assert rules.count("6 days") > 1, "the setting itself, and not only the list of overrides"
    await ana.send("/charter show proposal:1", expect="refusal")
    await world.advance(days=7)
    assert "No result. No votes were cast." in format_response(Reply(world.get_message("P-2").blocks))


@pytest.mark.parametrize("preset", ["majority", "roberts-two-thirds"])
async def test_coordinator_who_starts_afresh_is_told_what_changes(world: World, preset: str) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/charter propose majority overrides:"default_duration=12 days"')
    assert ", instead of 12 days." in (await ana.send(f"/charter propose {preset}")).text
