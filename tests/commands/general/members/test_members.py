"""Memberships: joining, approval, roles, leaving and their audit entries."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta

import pytest

from bot.errors import ErrorCode
from bot.models.members import JoinPolicy
from tests.support.harness import World, text_of
from tests.support.scenarios.new_groups import chartered, formed, record_of, seats_of, tea

# Joining


async def test_joining_is_immediate(world: World) -> None:
    await tea(world)
    ben = world.person("ben")
    joined = await ben.says('/member join civil society region:Africa affiliation:"ACME Ltd"')
    assert joined.text.startswith("Welcome to Tea WG. You represent: civil society.")
    membership = (await seats_of(world))["ben"]
    assert (membership.number, membership.stakeholder, membership.pending) == (2, "civil society", False)
    assert (membership.region, membership.affiliation) == ("Africa", "ACME Ltd")


@pytest.mark.parametrize(
    "text", ["technical community", "TECH", '"technical community"', "téchnical-community"]
)
async def test_the_beginning_of_a_name_is_enough(world: World, text: str) -> None:
    await tea(world)
    assert "You represent: technical community." in (await world.person("ben").says(f"/join {text}")).text


async def test_a_name_that_fits_none_or_two_is_answered_with_those_that_are(world: World) -> None:
    ana, ben = await tea(world), world.person("ben")
    rejected = await ben.says("/join press")
    assert rejected.why is ErrorCode.NOT_FOUND
    assert "government, private sector, civil society and technical community" in rejected.text
    await ana.says('/group set stakeholders:"civil society | civil service"')
    assert "civil society and civil service" in (await ben.says("/join civil")).text


async def test_everyday_words_for_stakeholder_groups(world: World) -> None:
    await tea(world)
    ben, cleo, dora = world.people("ben", "cleo", "dora")
    assert "You represent: civil society." in (await ben.says("/join ngo")).text
    assert "You represent: private sector." in (await cleo.says("/join business")).text
    assert "There is no stakeholder group “wizards”." in (await dora.says("/join wizards")).text
    assert "You represent: technical community." in (await dora.presses("Technical community")).text


async def test_an_observer_watches_until_they_take_part(world: World) -> None:
    await tea(world)
    ben = world.person("ben")
    assert "You can read, and add comments." in (await ben.says("/join government role:observer")).text
    assert (await ben.says("/join government role:observer")).why is ErrorCode.CONFLICT
    assert (await ben.says("/join government role:member")).ok
    assert (await seats_of(world))["ben"].role == "member"
    assert (await ben.says("/join government role:coordinator")).why is ErrorCode.MALFORMED, (
        "nobody promotes themselves"
    )


async def test_where_a_coordinator_lets_people_in(world: World) -> None:
    ana, ben = await chartered(world), world.person("ben")
    response = await ben.says("/join government")
    assert response.text == "ana is asked to let you in."
    assert (await ben.says('/poll open "Tea?"')).why is ErrorCode.NOT_ALLOWED
    await ana.says('/poll open "Tea?"')
    for names in ("votes", "voters"):
        assert (await ben.says(f"/poll show P-1 part:{names}")).text == "Only members can see names."
    assert "Tea WG: ben wants to join. Government." in (await ana.says("/inbox")).text
    await world.restarts()
    assert (await ana.presses("Let in")).ok
    assert not (await seats_of(world))["ben"].pending
    assert "In Tea WG you represent: government." in (await ben.whispers("/inbox")).text
    assert (await ana.presses("Let in")).why is ErrorCode.CONFLICT
    assert "wants to join" not in (await ana.says("/inbox")).text


async def test_how_somebody_came_in_is_kept(world: World) -> None:
    """A member who joined without approval counts as new for seven days."""
    ana = await tea(world)
    ben, cleo, dan = world.people("ben", "cleo", "dan")
    await ben.says("/join government")
    await formed(world)
    await cleo.says("/join government")
    await ana.says("/member import @eve, government | Fay, government")
    await ana.says("/group set joining:approved")
    await dan.says("/join government")
    assert (await ana.says("/member confirm @dan")).ok
    join_methods = {
        name: (membership.arrival, membership.is_new(world.now))
        for name, membership in (await seats_of(world)).items()
    }
    assert join_methods == {
        "ana": ("founder", False),
        "ben": ("founder", False),
        "cleo": ("joined", True),
        "dan": ("let in", False),
        "eve": ("added", False),
        "Fay": ("invited", False),
    }
    assert not (await seats_of(world))["cleo"].is_new(world.now + timedelta(days=7))


# Changing stakeholder group


async def test_one_changes_at_most_once_in_90_days(world: World) -> None:
    await chartered(world, JoinPolicy.OPEN)
    ben = world.person("ben")
    await ben.says("/join government")
    assert (await ben.says("/join civil society")).ok
    rejected = await ben.says("/join private sector")
    assert rejected.text == "You can change your stakeholder group once in 90 days, next on Mon 1 Mar 2027."
    await ben.says("/member leave")
    assert (await ben.says("/join private sector")).why is ErrorCode.CONFLICT, "leaving is no way round it"
    await world.passes(days=90)
    assert (await ben.says("/join private sector")).ok
    assert (await seats_of(world))["ben"].number == 2


async def test_under_approval_a_member_keeps_the_seat_until_there_is_an_answer(world: World) -> None:
    ana, ben = await chartered(world), world.person("ben")
    await ana.says("/member add @ben government")
    await ana.says('/poll open "Tea?"')
    for label, speaks_for in (("Decline", "government"), ("Accept", "civil society")):
        response = await ben.says("/join civil society")
        assert response.text.endswith("ana is asked. Nothing changes until then.")
        assert (await seats_of(world))["ben"].stakeholder == "government"
        assert (await ben.says("/member show")).ok, "still a member"
        assert "Tea WG: ben wants to represent: civil society." in (await ana.says("/inbox")).text
        assert (await ana.presses(label)).text == f"ben represents: {speaks_for}."
        assert f"In Tea WG you represent: {speaks_for}." in (await ben.says("/inbox")).text
    assert (await ana.says("/join government")).ok, "a coordinator asks nobody"


# Adding members


async def test_people_are_added(world: World) -> None:
    ana = await chartered(world)
    added = await ana.says("/member add @ben private sector role:facilitator region:Asia affiliation:ACME")
    assert added.text == "Added: ben (private sector)\nRole: facilitator"
    membership = (await seats_of(world))["ben"]
    assert (membership.role, membership.region, membership.affiliation, membership.pending) == (
        "facilitator",
        "Asia",
        "ACME",
        False,
    )
    assert (await ana.says("/member add @cleo, @dan, @ben government")).text == (
        "Added: cleo and dan (government)\nAlready members: ben"
    )
    assert (await ana.says("/member add @eve")).ok, "they can choose a stakeholder group themselves"
    assert "ana added you to Tea WG." in (await world.person("cleo").whispers("/inbox")).text


async def test_what_cannot_be_is_refused_and_changes_nothing(world: World) -> None:
    ana = await tea(world)
    await world.person("ben").says("/join government")
    before = len(await world.reads(record_of))
    for line, code in [
        ("/member add @ben government", ErrorCode.CONFLICT),
        ("/member add @zoe press", ErrorCode.NOT_FOUND),
        ("/member add @zoe government role:boss", ErrorCode.MALFORMED),
        ("/member add @zoe government vote:no", ErrorCode.MALFORMED),
        ("/member add", ErrorCode.INCOMPLETE),
        ("/member confirm @ben", ErrorCode.CONFLICT),
        ("/member role @ben member", ErrorCode.CONFLICT),
        ("/member role @zoe member", ErrorCode.NOT_FOUND),
        ("/member role @ana member", ErrorCode.CONFLICT),
        ('/member remove @ana "bye"', ErrorCode.MALFORMED),
        ("/member remove @ben", ErrorCode.INCOMPLETE),
        ("/member leave", ErrorCode.CONFLICT),
        ("/member list press", ErrorCode.NOT_FOUND),
        ("/member list page:2", ErrorCode.MALFORMED),
    ]:
        rejected = await ana.says(line)
        assert rejected.why is code, line
        assert len(await world.reads(record_of)) == before


async def test_only_a_coordinator_decides_about_others(world: World) -> None:
    ana = await tea(world)
    ben, cleo, dora = world.people("ben", "cleo", "dora")
    await ben.says("/join government")
    await ana.says("/member add @cleo government role:facilitator")
    for line in [
        "/member add @zoe government",
        "/member import @zoe, government",
        "/member confirm @ben",
        "/member role @ben coordinator",
        '/member remove @ana "bye"',
        "/member away until:tomorrow who:@ana",
    ]:
        for person in (ben, cleo, dora):
            assert (await person.says(line)).why is ErrorCode.NOT_ALLOWED


# Staff


async def test_staff_coordinate_without_a_vote(world: World) -> None:
    """A secretariat is not on the voter roll, in a stakeholder group or counted for the quorum."""
    ana, sam = await tea(world), world.person("sam")
    await sam.says("/join government")
    appointed = await ana.says("/member role @sam coordinator vote:no")
    assert appointed.text == "Changed: sam, now coordinator, without a vote."
    membership = (await seats_of(world))["sam"]
    assert (membership.stakeholder, membership.votes) == ("", False)
    await ana.says('/poll open "More tea?"')
    assert (await sam.says("/poll vote P-1 yes")).why is ErrorCode.NOT_ALLOWED
    assert (await sam.says("/join government")).why is ErrorCode.CONFLICT, "they would have a say"
    assert (await sam.says("/group set name:Ours")).ok
    assert "Staff: sam" in (await ana.says("/member list")).text
    assert (await ana.says("/member role @sam coordinator vote:yes")).ok
    assert (await ana.says("/member role @sam member vote:no")).why is ErrorCode.MALFORMED


# Role changes, leaving and removal


async def test_who_gets_a_role_is_told(world: World) -> None:
    ana, ben = await tea(world), world.person("ben")
    await ben.says("/join government")
    await ana.says("/member role @ben facilitator")
    assert [
        "Your role in Tea WG: facilitator." in text for text in (await world.passes(days=1)).told("ben")
    ] == [True]


async def test_the_last_coordinator_stays(world: World) -> None:
    ana, ben = await tea(world), world.person("ben")
    await ben.says("/join government")
    assert (await ana.says("/member leave")).text.startswith("You are the only coordinator.")
    await ana.says("/member show")
    assert (await ana.presses("Leave group")).text.startswith("You are the only coordinator.")
    await ana.says("/member role @ben coordinator")
    assert (await ana.says("/member leave")).ok
    assert (await ben.says("/member leave")).why is ErrorCode.CONFLICT


async def test_who_was_removed_reads_why_and_is_looked_at_before_they_come_back(world: World) -> None:
    ana, ben = await tea(world), world.person("ben")
    await ben.says("/join government")
    removed = await ana.says('/member remove @ben "Changed employer."')
    assert removed.text == "Removed: ben. “Changed employer.”\n[1] Undo"
    assert "You are no longer a member of Tea WG: Changed employer." in (await ben.whispers("/inbox")).text
    assert "asked to let you in" in (await ben.says("/join civil society")).text
    assert (await ana.says("/member confirm @ben")).ok
    assert "no longer a member" not in (await ben.whispers("/inbox")).text
    # A member who left voluntarily can rejoin without approval.
    await ben.says("/member leave")
    assert "Welcome" in (await ben.says("/join civil society")).text


async def test_names_and_reasons_stand_beside_the_record_never_in_it(world: World) -> None:
    ana = await tea(world)
    await world.person("ben").says("/join government region:Atlantis affiliation:ACME")
    await ana.says('/member remove @ben "Changed employer."')
    bodies = await world.reads(lambda tx: [entry.body for entry in record_of(tx)])
    for personal in ("ben", "Atlantis", "ACME", "employer"):
        assert personal not in "".join(bodies)
    assert '"participant":2' in bodies[-1]


# Listing


async def test_a_long_list_has_pages(world: World) -> None:
    ana = await tea(world)
    await ana.says("/member import " + " | ".join(f"@p{n:02}, government" for n in range(30)))
    first = await ana.says("/member list government")
    assert "30 members" in first.text
    assert "p24" in first.text
    assert "p25" not in first.text
    assert "p29" in (await ana.presses("Next")).text


async def test_a_request_that_comes_twice_is_done_once(world: World) -> None:
    await tea(world)
    request = world.person("ben").request("/join government")
    first, second = await world.sends(request), await world.sends(request)
    assert text_of(first) == text_of(second)
    assert "Welcome" in text_of(first)


async def test_a_bot_is_no_member(world: World) -> None:
    ana = await tea(world)
    request = ana.request("/member add @robot government")
    bots = frozenset(request.known.mentions.values())
    rejected = await world.sends(replace(request, known=replace(request.known, bots=bots)))
    assert "robot is a bot." in text_of(rejected)
