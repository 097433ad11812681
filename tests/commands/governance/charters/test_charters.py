"""Charters: reading and adopting them, their effect on polls, and changing them by vote."""

from __future__ import annotations

import pytest

from bot.errors import ErrorCode
from bot.models.interactions import Reply
from tests.support.harness import Actor, Heard, World, text_of
from tests.support.scenarios.new_groups import formed
from tests.support.scenarios.poll_group import (
    CIVIL,
    GOVERNMENT,
    PRIVATE,
    at_once,
    entries,
    facts,
    four,
    in_a_row,
    seated,
)

TWO_THIRDS = "/group charter propose roberts-two-thirds"


async def adopts(actor: Actor, preset: str, overrides: str = "") -> Heard:
    """Adopt a charter without a vote. Version 1 is always Simple majority, so the first call makes version 2."""
    response = await actor.says(
        f"/group charter propose {preset}" + (f' overrides:"{overrides}"' if overrides else "")
    )
    assert response.ok, response.text
    return response


async def test_a_group_begins_with_a_simple_majority(world: World) -> None:
    ana, ben, *_ = await four(world)
    shown = (await ben.says("/group charter")).text
    assert "More yes than no decides." in shown
    assert "A coordinator can change these rules until the first poll has closed." in shown
    (created,) = await facts(world, "group.created")
    assert isinstance(created["charter"], dict)
    assert created["charter"]["preset"] == "majority"
    opened = await ben.says('/poll open "Adopt?" closes:"in 1 hour"')  # Members can open polls.
    assert "Advisory" not in opened.post()
    await world.passes(hours=1)
    assert "Members change these rules by a poll." in (await ana.says("/group charter")).text


async def test_a_group_reads_what_it_could_use(world: World) -> None:
    ana, ben, *_ = await four(world)
    assert "Use these rules" not in (await ben.says("/group charter preset:roberts-two-thirds")).text
    assert "Use these rules" in (await ana.says("/group charter preset:roberts-two-thirds")).text
    shown = (await ana.presses("Read all rules")).text
    assert "Source: Robert's Rules of Order" in shown
    assert (
        "2/3 of the votes for or against (two-thirds vote: at least two thirds, where rights are limited)"
        in shown
    )
    assert not [kind for kind in await entries(world) if kind.startswith("charter")]


async def test_rules_that_are_not_there_are_answered_with_the_nearest(world: World) -> None:
    ana, *_ = await four(world)
    response = await world.person("zoe").says("/group charter preset:w3c")
    assert response.text.startswith("This could mean W3C consensus and W3C vote. Which one?")
    assert "\nSimple majority. Version 1" in (await ana.says("/group charter version:1")).text
    assert (await ana.says("/group charter ietf")).text.startswith("IETF rough consensus")
    assert (await ana.says("/group charter preset:tea-ceremony")).why is ErrorCode.NOT_FOUND
    assert await ana.wonders("group charter", "preset", "apache") == [
        "apache-code-change",
        "apache-lazy-consensus",
        "apache-release",
    ]


async def test_the_coordinator_chooses_the_charter_while_the_group_is_forming(world: World) -> None:
    ana, ben, *_ = await four(world)
    response = await ben.says(TWO_THIRDS)
    assert response.why is ErrorCode.NOT_ALLOWED
    await ana.says("/group charter preset:roberts-two-thirds")
    adopted = await ana.presses("Use these rules")
    assert "your group uses Robert's Rules: two thirds now." in adopted.text
    assert any("New rules: Robert's Rules: two thirds." in post for post in adopted.posts)
    current = (await ben.says("/group charter")).text
    assert "Robert's Rules: two thirds. Version 2, since Tue 1 Dec." in current
    (entry,) = await facts(world, "charter.adopted")
    assert (entry["version"], entry["preset"]) == (2, "roberts-two-thirds")
    rules = entry["rules"]
    assert isinstance(rules, dict)
    assert rules["threshold"] == {
        "is": ">=2/3 of voting",
        "from": "two-thirds vote: at least two thirds, where rights are limited",
    }
    assert "fit together" in (await ana.says("/record verify")).text


async def test_a_charter_whose_rules_its_method_cannot_apply_is_not_adopted(world: World) -> None:
    ana, *_ = await four(world)
    response = await ana.says('/group charter propose debian-resolution overrides:"most_against=1/4"')
    assert response.why is ErrorCode.CONFLICT
    assert "A poll by ranked has no such rule: “Share that may be against”." in response.text
    assert "simple majority" in (await ana.says("/group show")).text


async def test_overrides_are_on_the_record_and_in_plain_sight(world: World) -> None:
    ana, *_ = await four(world)
    await adopts(ana, "roberts-two-thirds", "quorum=1/2 | minimum=3 days")
    (entry,) = await facts(world, "charter.adopted")
    assert entry["overrides"] == ["quorum=1/2", "minimum=3 days"]
    await ana.says("/group charter")
    current = (await ana.presses("Read all rules")).text
    assert "Chosen by the group: quorum=1/2 | minimum=3 days" in current
    assert "3 days (chosen by the group)" in current


async def test_overrides_that_a_rule_forbids_are_refused(world: World) -> None:
    ana, *_ = await four(world)
    for preset, override, expected in [
        (
            "w3c-consensus",
            "minimum=5 days",
            "minimum=5 days asks for less than these rules: 7 days (calls for",
        ),
        ("roberts-two-thirds", "threshold=1/2", "asks for less than these rules: >=2/3 of voting"),
        (
            "gnso-council",
            "visibility=secret",
            "These rules fix open (votes of the Council are open, by name).",
        ),
        ("roberts-majority", "minimum=soon", "I cannot read minimum=soon."),
        ("roberts-majority", "sugar=2", "There is nothing called so in sugar=2."),
        ("roberts-majority", "nonsense", "Write what is to differ"),
    ]:
        response = await ana.says(f'/group charter propose {preset} overrides:"{override}"')
        assert response.why is ErrorCode.MALFORMED, override
        assert expected in response.text
        assert "simple majority" in (await ana.says("/group show")).text


# Effect on polls


async def test_polls_take_what_the_charter_gives(world: World) -> None:
    ana, ben, *_ = await four(world)
    await adopts(
        ana, "roberts-two-thirds", "quorum=1/2 | minimum=10 days | reasons=required | visibility=open"
    )
    opened = await ana.says('/poll open "Adopt the draft?"')
    card = opened.post()
    assert "Closes Fri 11 Dec, 09:00 (in 10 days). 0 of 4 voted, 2 needed." in card
    assert "Names are shown at once." in card
    (entry,) = await facts(world, "poll.opened")
    assert entry["charter"] == {"preset": "roberts-two-thirds", "version": 2}
    assert (await ben.says('/poll vote P-1 yes reason:"it is ready"')).ok


async def test_a_poll_never_loosens_the_charter(world: World) -> None:
    ana, *_ = await four(world)
    await adopts(
        ana, "roberts-two-thirds", "quorum=1/2 | minimum=10 days | reasons=required | visibility=open"
    )
    for parameters, expected in [
        ("threshold:1/2", "Your rules ask for 2/3 of the votes for or against (two-thirds vote"),
        ("quorum:1/3", "Your rules ask for 1/2 (chosen by the group)"),
        ('closes:"in 9 days"', "The rules need 10 days. Your poll has 9 days."),
        ("secret:yes", "Your rules ask for visibility:open"),
        ('options:"a | b" binding:yes', "Your rules decide this by vote (two-thirds vote)"),
        ("kind:policy", "Your rules know no kinds of polls"),
    ]:
        response = await ana.says(f'/poll open "Adopt?" {parameters}')
        assert response.why is ErrorCode.MALFORMED, response.text
        assert expected in " ".join(response.text.split())
        assert "poll.opened" not in await entries(world)


async def test_a_poll_may_tighten_the_charter(world: World) -> None:
    ana, *_ = await four(world)
    await adopts(ana, "roberts-two-thirds", "quorum=1/2 | minimum=3 days")
    opened = await ana.says('/poll open "Adopt?" threshold:3/4 quorum:3/4 closes:"in 3 days"')
    assert opened.ok, opened.text
    assert "3 needed" in opened.post()
    assert "Needed to pass: 3/4" in (await ana.says("/poll show P-1")).text


async def test_advice_may_be_asked_by_another_method(world: World) -> None:
    ana, *_ = await four(world)
    await adopts(ana, "sociocratic-consent")
    opened = await ana.says('/poll open "Where do we meet?" options:"Geneva | Nairobi"')
    assert opened.ok, opened.text
    assert "Advisory" in opened.post()
    opened = await ana.says('/poll open "Adopt the agreement?"')
    assert "Passes if nobody objects." in opened.post()


async def test_where_a_facilitator_determines_no_poll_binds_by_itself(world: World) -> None:
    ana, *_ = await four(world)
    await adopts(ana, "w3c-consensus")
    response = await ana.says('/poll open "Adopt?" binding:yes')
    assert response.why is ErrorCode.MALFORMED
    assert "Under your rules polls only advise" in response.text
    assert (await ana.says('/poll open "Adopt?"')).ok


async def test_a_kind_of_poll_has_its_own_times(world: World) -> None:
    ana, *_ = await four(world)
    await adopts(ana, "w3c-consensus")
    response = await ana.says('/poll open "Recharter?" kind:charter closes:"in 27 days"')
    assert response.why is ErrorCode.MALFORMED
    assert "The rules need 28 days. Your poll has 27 days." in " ".join(response.text.split())
    opened = await ana.says('/poll open "Recharter?" kind:charter')
    assert "Tue 29 Dec, 09:00" in opened.post()
    response = await ana.says('/poll open "Recharter?" kind:tea')
    assert "Your rules know no kind “tea”. Choose one of charter." in response.text


async def test_members_open_polls_where_the_charter_lets_them(world: World) -> None:
    ana, ben, cleo, _ = await four(world)
    await adopts(ana, "balanced")
    assert (await ben.says('/poll open "Adopt?"')).why is ErrorCode.NOT_ALLOWED
    await adopts(ana, "roberts-majority", "openers=member")
    assert (await ben.says('/poll open "Adopt?"')).ok
    await ana.says("/member role @cleo observer")
    assert (await cleo.says('/poll open "Adopt?"')).why is ErrorCode.NOT_ALLOWED


async def test_a_charter_may_leave_polls_to_facilitators(world: World) -> None:
    ana, ben, *_ = await four(world)
    await adopts(ana, "roberts-majority", "openers=facilitator")
    assert (await ben.says('/poll open "Adopt?"')).why is ErrorCode.NOT_ALLOWED
    assert (await ana.says('/poll open "Adopt?"')).ok


async def test_a_poll_is_not_closed_before_the_charter_lets_it(world: World) -> None:
    actors = await four(world)
    await adopts(actors[0], "roberts-majority", "minimum=5 days")
    await actors[0].says('/poll open "Adopt?"')
    for actor in actors:
        await actor.says("/poll vote P-1 yes")
    response = await actors[0].says("/poll close P-1")
    assert response.why is ErrorCode.CONFLICT
    assert "The rules keep this poll open until Sun 6 Dec, 09:00" in " ".join(response.text.split())
    await world.passes(days=5)
    assert (await actors[0].says("/poll close P-1")).ok


async def test_a_charter_for_several_stakeholder_groups_needs_them(world: World) -> None:
    ana, *_ = await seated(world, ana=GOVERNMENT, ben=GOVERNMENT, cleo=PRIVATE)
    response = await ana.says("/group charter propose igf-nri")
    assert response.why is ErrorCode.CONFLICT
    assert "need members from 3 stakeholder groups" in " ".join(response.text.split())
    await world.person("dan").says(f'/member join "{CIVIL}"')
    await adopts(ana, "igf-nri")
    await world.person("dan").says("/member leave")
    response = await ana.says('/poll open "Adopt?"')
    assert response.why is ErrorCode.CONFLICT
    assert "You have 2." in " ".join(response.text.split())


# Each row has a charter, the ballots of Ana, Ben, Cleo and Dan that pass it, and the voter and replacement
# ballot that make it fail. Ana and Ben represent government, Cleo the private sector and Dan civil society.
DECISIVE = [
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
    ("iso-ballot", ("yes", "yes", "yes", "no"), "cleo", "abstain"),
    ("w3c-vote", ("yes", "yes", "no", "abstain"), "ben", "no"),
    ("majority", ("yes", "yes", "no", "abstain"), "ben", "abstain"),
    ("consent", ("agree", "", "stand-aside", ""), "dan", 'object reason:"a risk"'),
    ("balanced", ("yes", "", "yes", "yes"), "dan", "no"),
    ("gradients-of-agreement", ("1", "2", "6", "5"), "cleo", '8 reason:"never"'),
    ("fist-to-five", ("5", "4", "3", ""), "cleo", "2"),
]  # fmt: skip


@pytest.mark.parametrize("charters", [DECISIVE[:10], DECISIVE[10:]], ids=["first ten", "others"])
async def test_each_charter_passes_and_fails_by_one_ballot(
    world: World, charters: list[tuple[str, tuple[str, ...], str, str]]
) -> None:
    """All polls are open together, because the coordinator can switch charters only until the first closes."""
    actors = await four(world)
    number = 0
    for preset, ballots, voter, replacement in charters:
        await adopts(actors[0], preset)
        lines = []
        for changed in (False, True):
            number += 1
            lines.append((actors[0], f'/poll open "Adopt draft {number}?"'))
            for actor, ballot in zip(actors, ballots, strict=True):
                choice = replacement if changed and actor.name == voter else ballot
                if choice:
                    lines.append((actor, f"/poll vote P-{number} {choice}"))
        await in_a_row(world, lines)
    await world.passes(days=30)
    for number, (preset, *_) in enumerate(charters):
        passes, fails = [(await actors[0].says(f"/poll show P-{2 * number + n}")).text for n in (1, 2)]
        assert "\n✓ Passed." in passes or "declares the outcome" in passes, (preset, passes)
        assert "\n✓ Passed." not in fails, (preset, fails)


async def test_unranked_options_are_last_and_one_ranking_decides(world: World) -> None:
    names = ("ana", "ben", "cleo", "dan", "eva", "fay")
    actors = await seated(world, **dict.fromkeys(names, GOVERNMENT))
    await adopts(actors[0], "debian-resolution")
    for number, last in ((1, "1 > 2"), (2, "2 > 1")):
        opened = await actors[0].says(f'/poll open "Resolve {number}?" options:"Adopt | None of the above"')
        assert "Tue 15 Dec" in opened.post()
        for actor, ballot in zip(actors, ("1", "1 > 2", "1 > 2", "2", "2 > 1", last), strict=True):
            cast = await actor.says(f'/poll vote P-{number} "{ballot}"')
            assert cast.ok, cast.text
    await world.passes(days=14)
    passes, fails = [(await actors[0].says(f"/poll show P-{number}")).text for number in (1, 2)]
    assert "\n✓ Adopt." in passes, passes
    assert "\n✓ Adopt." not in fails, fails


# Changing the charter


async def test_once_a_poll_has_closed_a_coordinator_only_proposes(world: World) -> None:
    ana, ben, cleo, dan = await four(world)
    await adopts(ana, "roberts-two-thirds")
    await formed(world)
    await ana.says("/group charter preset:roberts-majority")
    assert "Members vote on this for 7 days." in (await ana.presses("Use these rules")).text
    proposed = await ana.presses("Ask the group")
    assert "P-1 decides about Robert's Rules: majority." in proposed.text
    assert "Shall we use these rules: Robert's Rules: majority?" in proposed.post()
    assert "two thirds" in (await ana.says("/group charter")).text
    response = await ana.says("/group charter propose sociocratic-consent")
    assert response.why is ErrorCode.CONFLICT
    assert "P-1 decides about other rules." in response.text
    for actor in (ana, ben, cleo):
        await actor.says("/poll vote P-1 yes")
    await dan.says("/poll vote P-1 no")
    closed = await world.passes(days=7)
    new_posts = (post.text for post in closed.step.posts if not post.edited and post.channel == "#main")
    (announcement,) = (text for text in new_posts if "Robert" in text)
    assert "Passed: Shall we use these rules: Robert's Rules: majority?" in announcement
    assert "Version 3, since Tue 8 Dec." in (await ana.says("/group charter")).text
    assert "Version 2, since Tue 1 Dec." in (await ana.says("/group charter version:2")).text
    assert await entries(world, "P-1") == [
        "poll.opened",
        "charter.proposed",
        *["ballot.cast"] * 4,
        "poll.closed",
    ]
    assert [entry.get("poll") for entry in await facts(world, "charter.adopted")] == [None, "P-1"]
    assert "fit together" in (await ana.says("/record verify")).text


async def test_a_charter_that_one_ballot_too_few_want_is_not_adopted(world: World) -> None:
    ana, ben, cleo, dan = await four(world)
    await adopts(ana, "roberts-two-thirds")
    await formed(world)
    await ana.says("/group charter propose roberts-majority")
    for actor in (ana, ben):
        await actor.says("/poll vote P-1 yes")
    for actor in (cleo, dan):
        await actor.says("/poll vote P-1 no")
    await world.passes(days=7)
    assert "two thirds" in (await ana.says("/group charter")).text
    assert (await facts(world, "charter.rejected")) == [
        {"poll": "P-1", "preset": "roberts-majority", "cause": "failed"}
    ]
    assert (await ana.says("/group charter propose sociocratic-consent")).ok


async def test_a_proposal_that_is_withdrawn_changes_nothing(world: World) -> None:
    ana, *_ = await four(world)
    await adopts(ana, "roberts-two-thirds")
    await formed(world)
    await ana.says("/group charter propose roberts-majority")
    assert (await ana.says('/poll withdraw P-1 "not yet"')).ok
    assert (await facts(world, "charter.rejected"))[0]["cause"] == "withdrawn"
    assert (await ana.says("/group charter propose roberts-majority")).ok
    assert "two thirds" in (await ana.says("/group charter")).text


async def test_the_charter_in_force_is_not_proposed_again(world: World) -> None:
    ana, *_ = await four(world)
    await adopts(ana, "roberts-majority")
    response = await ana.says("/group charter propose roberts-majority")
    assert response.why is ErrorCode.CONFLICT
    assert "uses these rules already" in response.text


async def test_a_charter_whose_polls_only_inform_is_changed_by_consent(world: World) -> None:
    ana, ben, *_ = await four(world)
    await adopts(ana, "ietf-rough-consensus")
    await formed(world)
    proposed = await ana.says("/group charter propose roberts-majority")
    assert "Passes if nobody objects." in proposed.post()
    assert "If it passes, it is done at once." in proposed.post()
    assert "Tue 15 Dec" in proposed.post()
    for actor in (ana, ben):  # Half of the group.
        await actor.says("/poll vote P-1 agree")
    await world.passes(days=14)
    assert "Version 3" in (await ana.says("/group charter")).text


async def test_a_review_of_a_charter_takes_the_time_that_the_charter_gives_it(world: World) -> None:
    ana, *_ = await four(world)
    await adopts(ana, "w3c-consensus")
    await formed(world)
    proposed = await ana.says("/group charter propose roberts-majority")
    assert "Tue 29 Dec, 09:00" in proposed.post()
    assert "If it passes, it is done at once." in proposed.post()


async def test_a_new_charter_never_reaches_an_open_poll(world: World) -> None:
    ana, ben, cleo, dan = await four(world)
    await adopts(ana, "roberts-majority")
    await formed(world)
    await ana.says('/poll open "Adopt?" closes:"in 20 days"')
    await ana.says("/group charter propose roberts-two-thirds")
    for actor in (ana, ben):
        await actor.says("/poll vote P-2 yes")
        await actor.says("/poll vote P-1 yes")
    await cleo.says("/poll vote P-1 no")
    await dan.says("/poll vote P-1 abstain")
    await world.passes(days=7)
    assert "Version 3" in (await ana.says("/group charter")).text
    shown = (await ana.says("/poll show P-1")).text
    assert "More yes than no." in shown
    assert "Rules: version 2." in shown
    await world.restarts()
    await world.passes(days=13)
    minutes = (await ana.says("/poll show P-1")).text
    assert "\n✓ Passed." in minutes
    assert "version 2" in minutes


async def test_a_planned_poll_opens_under_the_charter_of_that_moment(world: World) -> None:
    ana, *_ = await four(world)
    await ana.says('/poll open "Short?" opens:"in 2 days" closes:"in 5 days"')
    await ana.says('/poll open "Long?" opens:"in 2 days" closes:"in 15 days" threshold:2/3')
    await ana.says('/poll open "Loose?" opens:"in 2 days" closes:"in 15 days" threshold:1/2')
    await adopts(ana, "roberts-two-thirds", "minimum=7 days")
    await world.passes(days=2)
    short, long, loose = [(await ana.says(f"/poll show P-{number}")).text for number in (1, 2, 3)]
    assert "Cancelled." in short
    assert "Cancelled." in loose
    assert "Rules: version 2." in long


async def test_two_proposals_at_once_do_not_both_open(world: World) -> None:
    ana, *_ = await four(world)
    await adopts(ana, "roberts-majority")
    await formed(world)
    request = ana.request(TWO_THIRDS, id="the same")
    first, second = await world.sends(request), await world.sends(request)
    assert text_of(first) == text_of(second)
    response = await at_once(world, world.now, ana, "/group charter propose gac-general-agreement")
    assert "P-1 decides about other rules." in text_of(response)


async def test_a_poll_about_rules_shows_them_and_how_it_ended(world: World) -> None:
    ana, *_ = await four(world)
    await ana.says('/poll "Adopt?"')
    await world.passes(days=7)
    await ana.says("/group charter propose consent")
    await ana.says("/poll P-2")
    assert (await ana.presses("Read these rules")).text.startswith("Consent")
    await world.passes(days=7)
    assert "No result. Nobody voted." in text_of(Reply(world.card("P-2").blocks))
