"""The uses of a role's power that a report derives from the audit log."""

import re

import pytest

from tests.support.harness import Actor, World
from tests.support.scenarios.offices import cast_ballots


async def list_reported_acts(actor: Actor) -> list[tuple[str, ...]]:
    """List what was done, by whom and to what."""
    text = (await actor.send("/report show")).text
    return re.findall(r"^.*\d+ Dec.*? {2,}(\S.*?) {2,}(\S+) {2,}(\S.*?) *$", text, re.MULTILINE)


@pytest.mark.parametrize(
    ("line", "act", "count"),
    [
        ("/member role @ben observer", ("Role changed", "ana", "ben"), "1 role changed"),
        ('/poll cancel P-2 "No."', ("Poll cancelled", "ana", "P-2"), "1 poll cancelled"),
        ('/poll extend P-2 "in 20 days" "More."', ("Poll deadline changed", "ana", "P-2"), "1 poll deadline changed"),
        (
            '/action cancel A-1 "No."',
            ("Action item cancelled", "ana", "A-1 (ben)"),
            "1 action item cancelled",
        ),
        (
            '/rotation create facilitator "every week" pool:@ben',
            ("Rotation started", "ana", "R-1"),
            "1 rotation started",
        ),
    ],
)
async def test_report_lists_a_use_of_power(
    steering_group: list[Actor], line: str, act: tuple[str, ...], count: str
) -> None:
    ana, ben, chi, *_ = steering_group
    await ana.send('/poll "Coffee?"')
    await cast_ballots("P-2", "no", ben, chi)
    await ben.send('/action add "Buy milk"')
    await ana.send(line)
    assert await list_reported_acts(chi) == [act]
    assert count in " ".join((await chi.send("/report show")).text.split())


async def test_report_omits_what_members_do_to_their_own_and_what_happens_by_itself(
    world: World, steering_group: list[Actor]
) -> None:
    ana, ben, *_ = steering_group
    await ana.send('/poll "Coffee?" closes:"in 1 hour"')
    await ben.send('/action add "Buy milk" who:@ana')
    await ana.send("/action done A-1")
    await ana.send('/away "in 3 days"')
    await world.advance(hours=2)
    assert await list_reported_acts(ben) == []


async def test_reversing_an_act_does_not_hide_it(steering_group: list[Actor]) -> None:
    ana, _, chi, *_ = steering_group
    await ana.send('/member remove @ben "For now."')
    await ana.send("/member reinstate @ben")
    assert await list_reported_acts(chi) == [
        ("Member removed", "ana", "ben"),
        ("Member reinstated", "ana", "ben"),
    ]


async def test_report_lists_what_a_chair_does_to_a_meeting(world: World, steering_group: list[Actor]) -> None:
    ana, ben, chi, *_ = steering_group
    await ana.send('/meeting schedule "Plenary" "in 2 hours"')
    await ana.send('/agenda add M-1 "Budget"')
    await world.advance(hours=2, minutes=1)
    for member in (ben, chi):
        await member.send("/meeting rsvp M-1 present")
    await chi.send("/meeting rsvp M-1 apologies")
    await ana.send("/meeting rsvp M-1 apologies who:@ben")
    await ana.send("/meeting adjourn")
    assert await list_reported_acts(chi) == [
        ("Attendee marked as absent", "ana", "M-1"),
        ("Meeting adjourned", "ana", "M-1"),
    ]


async def test_report_lists_giving_a_listed_membership_to_an_account(steering_group: list[Actor]) -> None:
    ana, ben, *_ = steering_group
    await ana.send('/member import "uma" send:yes')
    await ana.send("/member add @uma")
    assert ("Membership given to an account", "ana", "uma") in await list_reported_acts(ben)
