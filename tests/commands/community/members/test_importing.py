"""Importing member lists: validation, atomicity and invited members."""

from bot.domain.members import JoinPolicy
from bot.errors import ErrorCode
from tests.support.harness import World
from tests.support.scenarios.groups import FOUNDER_ONLY, create_group
from tests.support.scenarios.new_groups import activate_group, read_memberships


async def test_import_creates_memberships_and_reports_them(world: World) -> None:
    (ana,) = await create_group(world, members=FOUNDER_ONLY)
    await activate_group(world, join_policy=JoinPolicy.APPROVED)
    pasted = "@ben, government, facilitator, Africa, ACME\n@cleo; civil society\nDora, civil society, observer"
    imported = await ana.send(f'/member import "{pasted}"')
    assert imported.text.startswith("Added: ben, cleo and Dora\n! 1 person is listed by name only.")
    members = await read_memberships(world)
    assert (members["ben"].role, members["ben"].region, members["ben"].affiliation) == (
        "facilitator",
        "Africa",
        "ACME",
    )
    assert (members["Dora"].role, members["Dora"].is_yet_to_join) == ("observer", True)
    assert "Dora (not yet joined)" in (await ana.send("/member list")).text


async def test_each_person_needs_their_own_line_or_separator(world: World) -> None:
    (ana,) = await create_group(world, members=FOUNDER_ONLY)
    rejected = await ana.send("/member import @ben, government; @cleo, civil society", expect="refusal")
    assert "Put each person on a separate line, or separate them with |." in rejected.text
    await ana.send("/member import @ben, government | @cleo, civil society")


async def test_members_without_an_account_need_distinct_names_and_an_import(world: World) -> None:
    (ana,) = await create_group(world, members=FOUNDER_ONLY)
    preview = await ana.send('/member import "Paul, civil society | paul, government"')
    assert "Line 2: The same name appears on line 1. Add a surname if this is a different person." in preview.text
    rejected = await ana.send("/member add Maria civil society", expect="refusal")
    assert "To add several people at once, use /member import" in rejected.text
    await ana.send('/member import "Maria, civil society"')


async def test_doubtful_and_invalid_lines_are_previewed(world: World) -> None:
    (ana,) = await create_group(world, members=FOUNDER_ONLY)
    await world.get_actor("ben").send("/member join government")
    pasted = "@cleo, government\n@dora, pirates\n@eve,,boss\n@ben, civil society\n@cleo, government"
    preview = await ana.send(f"/member import {pasted}")
    assert all(words in preview.text for words in ("(pirates)", "(boss) will vote", "Line 4:", "Line 5:"))
    assert set(await read_memberships(world)) == {"ana", "ben"}
    assert "2 invalid lines were skipped" in (await ana.click("Save")).text
    members = await read_memberships(world)
    assert [members[name].role for name in ("cleo", "dora", "eve")] == ["member"] * 3


async def test_import_is_idempotent(world: World) -> None:
    (ana,) = await create_group(world, members=FOUNDER_ONLY)
    pasted = "@ana, government | @ben, civil society | Cleo Diaz, private sector"
    assert "Added: ana, ben and Cleo Diaz" in (await ana.send(f"/member import {pasted}")).text
    before = (await ana.send("/audit verify")).text
    again = await ana.send(f"/member import {pasted}")
    assert "Already members: ana, ben and Cleo Diaz" in again.text
    assert (await ana.send("/audit verify")).text == before


async def test_only_the_first_fifteen_errors_are_listed(world: World) -> None:
    (ana,) = await create_group(world, members=FOUNDER_ONLY)
    rejected = await ana.send("/member import " + " | ".join(f"p{n}@nowhere" for n in range(40)), expect="refusal")
    assert "Line 15:" in rejected.text
    assert "Line 16:" not in rejected.text
    assert "25 more lines are invalid." in rejected.text


async def test_import_is_limited_to_two_thousand_lines(world: World) -> None:
    (ana,) = await create_group(world, members=FOUNDER_ONLY)
    form = await ana.open_form("/member import")
    too_many = await ana.submit_form(form, list="\n".join(f"p{n},government" for n in range(2001)), expect="refusal")
    assert too_many.error_code is ErrorCode.MALFORMED
    assert "2,000" in too_many.text


async def test_added_member_claims_the_invitation_with_their_name(world: World) -> None:
    """The claim is automatic only if it grants no additional privileges."""
    (ana,) = await create_group(world, members=FOUNDER_ONLY)
    await activate_group(world, join_policy=JoinPolicy.APPROVED)
    await ana.send("/member import Ben, government, member, Africa | Cleo, civil society, facilitator")
    await ana.send("/member add @ben")
    membership = (await read_memberships(world))["Ben"]
    assert (membership.participant_number, membership.region, membership.is_yet_to_join) == (
        2,
        "Africa",
        False,
    )
    added = await ana.send("/member add @cleo civil society")
    assert "Possible match on the member list: Cleo (facilitator, civil society)." in added.text
    await ana.click("Confirm identity")
    assert {name: membership.role for name, membership in (await read_memberships(world)).items()} == {
        "ana": "coordinator",
        "Ben": "member",
        "Cleo": "facilitator",
    }


async def test_invited_coordinator_does_not_count_as_a_successor(world: World) -> None:
    (ana,) = await create_group(world, members=FOUNDER_ONLY)
    await ana.send("/member import Ben, government, coordinator")
    assert (await ana.send("/member leave", expect="refusal")).error_code is ErrorCode.CONFLICT
