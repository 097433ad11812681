"""What members, outsiders and visitors read of a poll's counts. `test_secrecy_attacks.py` compares whole groups."""

import json
import re

import pytest

from adapters.web.services.pages import PublicPages
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, TECHNICAL, create_group, publish_group
from tests.support.scenarios.invitations import KAJA, send_invitations
from tests.support.scenarios.offices import read_reply
from tests.support.scenarios.poll_group import send_batch
from tests.support.scenarios.web_sessions import request_link, sign_in
from tests.support.snapshot import cached_setup
from tests.support.web.page_crawl import sign_in_as
from tests.support.web.site import Site, fetch_page_as, fetch_public_page, get_email_link, get_email_text

MEMBERS = {
    **dict.fromkeys(("ana", "ben", "cleo", "dan", "eve", "fay"), GOVERNMENT),
    **dict.fromkeys(("gus", "hana", "ivo", "jun", "kai"), CIVIL),
    "lea": TECHNICAL,
}
PUBLIC_VIEW_NOTICE = "The public sees no names, but can see how each stakeholder group voted"
INFERENCE_WARNING = "outsiders may work out your vote"


@cached_setup
async def publish_twelve_members(world: World) -> list[Actor]:
    members = await create_group(world, members=MEMBERS)
    await publish_group(members[0])
    return members


TOTALS = re.compile(r"Yes:|\d to \d|\d (yes|no|in favour)\b|Abstained|Votes in favour")


async def hold_poll(world: World, arguments: str, votes: str) -> Actor:
    """Hold P-1 with one vote for each member in order, and return the coordinator. A dash casts no vote."""
    members = await publish_twelve_members(world)
    await members[0].send(f'/poll open "Is the chair doing well?" closes:"in 1 hour" {arguments}')
    ballots = zip(members, votes.split(), strict=True)
    await send_batch(world, ((member, f'/vote P-1 "{vote}"') for member, vote in ballots if vote != "-"))
    await world.advance(hours=1)
    return members[0]


async def read_page(world: World, path: str) -> str:
    response = await fetch_public_page(PublicPages(world.app.engine, ""), path)
    assert response.status == 200
    return response.text if "." in path else response.visible_text


# Secret ballots


async def test_bloc_vote_stays_secret_from_the_chair(world: World) -> None:
    ana = await hold_poll(world, "votes:secret", "no no no no no no yes yes yes yes yes no")
    details = await read_reply(ana, "/poll show P-1")
    assert "5 in favour and 7 against" in details
    assert "Government: 6 of 6" in details
    assert not re.search(r"\d (yes|no)\b", details)
    assert "seat yes" not in await fetch_page_as(ana, "/tea/P-1")


async def test_secret_rejection_names_no_stakeholder_group(world: World) -> None:
    arguments = "votes:secret group_threshold:majority binding:no"
    ana = await hold_poll(world, arguments, "no no no no yes yes yes yes yes yes yes yes")
    details = await read_reply(ana, "/poll show P-1")
    assert "There was not enough support." in details
    assert "Vote totals are withheld to keep the ballot secret." in details
    assert not TOTALS.search(details)
    assert not TOTALS.search(await read_reply(world.get_actor("ana"), "/poll show P-1 minutes"))
    assert "Votes in favour" not in await read_page(world, "/tea/P-1")


async def test_secret_choice_without_enough_support_has_no_winner(world: World) -> None:
    arguments = 'votes:secret group_threshold:majority binding:no options:"Accra | Lima | Oslo"'
    ana = await hold_poll(world, arguments, "1 1 1 1 2 2 1 1 1 2 3 3")
    assert "No winner. There was not enough support." in await read_reply(ana, "/poll show P-1")


async def test_small_secret_recall_shows_no_totals_anywhere(world: World) -> None:
    ana, ben, *others = await create_group(world)
    await ben.send("/member recall @ana")
    await send_batch(world, ((member, "/vote P-1 yes") for member in (ben, *others)))
    await world.advance(days=8)
    for text in (await fetch_page_as(ben, "/~1/P-1"), await read_reply(ana, "/poll show P-1")):
        assert "Vote totals are withheld" in text
        assert "Votes in favour" not in text
        assert not TOTALS.search(text)


async def test_secret_ballot_that_could_need_all_votes_of_a_group_is_refused(world: World) -> None:
    ana, *_ = await publish_twelve_members(world)
    refused = await ana.send('/poll open "Adopt?" votes:secret group_threshold:90% binding:no', expect="refusal")
    assert "could reveal how its members voted" in " ".join(refused.text.split())


# Named polls


async def test_public_sees_small_groups_combined_and_is_promised_no_anonymity(world: World) -> None:
    await hold_poll(world, "", "no no no no no no yes yes yes yes yes yes")
    rows = json.loads(await read_page(world, "/tea/P-1.json"))["poll"]["result"]["by_stakeholder_group"]
    assert [([group["name"] for group in row["stakeholder_groups"]], row["totals"]) for row in rows] == [
        ([GOVERNMENT], [0, 6, 0]),
        ([CIVIL, TECHNICAL], [6, 0, 0]),
    ]
    page = await read_page(world, "/tea/P-1")
    assert "Small stakeholder groups are shown together." in page
    assert "identified" not in page


@pytest.mark.all_modules
async def test_ballot_says_what_the_public_will_see(world: World) -> None:
    ana, *_ = await publish_twelve_members(world)
    opened = await ana.send('/poll open "Adopt?"')
    assert INFERENCE_WARNING in " ".join(opened.get_post().split())
    assert PUBLIC_VIEW_NOTICE in await read_reply(ana, "/poll show P-1")
    assert PUBLIC_VIEW_NOTICE in await fetch_page_as(ana, "/tea/P-1")
    assert (await fetch_page_as(ana, "/tea/P-1")).count(INFERENCE_WARNING) == 1
    for line in ("/inbox", "/vote", "/digest show"):
        assert PUBLIC_VIEW_NOTICE not in await read_reply(ana, line), line
    assert PUBLIC_VIEW_NOTICE not in await fetch_page_as(ana, "/tea")
    assert INFERENCE_WARNING in await read_reply(ana, "/vote P-1 yes")
    assert INFERENCE_WARNING not in await read_reply(ana, "/vote P-1 no")


@pytest.mark.all_modules
async def test_email_says_once_what_the_public_will_see(site: Site) -> None:
    ana, *_ = await create_group(site.world)
    _, invitations = await send_invitations(site, ana, f"Kaja <{KAJA}>, government")
    kaja = site.make_client()
    profile = await kaja.click("Correct my details", await kaja.get(get_email_link(invitations[KAJA])))
    await kaja.click("Save", profile, **{"f-name": "Kaja Petersen"})
    await publish_group(ana)
    site.mail_server.take_emails()

    await ana.send('/poll open "Adopt?"')
    await site.world.advance(days=1)

    email, *_ = site.mail_server.take_emails()
    assert " ".join(get_email_text(email).split()).count(INFERENCE_WARNING) == 1

    # Those who never open the ballot are warned too.
    await ana.send('/vote P-1 yes for:"Kaja Petersen"')
    await site.world.advance(minutes=5)
    (email,) = site.mail_server.take_emails()
    assert " ".join(get_email_text(email).split()).count(INFERENCE_WARNING) == 1
    kaja = await sign_in(site, await request_link(site, KAJA))
    assert INFERENCE_WARNING in (await kaja.get("/inbox")).visible_text
    ben = await sign_in_as(site, "ben")
    assert "Read and vote" in (await ben.get("/tea")).visible_text, "a list leads to the ballot and its notice"


async def test_ballot_of_a_private_group_mentions_no_public(world: World) -> None:
    ana, *_ = await create_group(world)
    opened = await ana.send('/poll open "Adopt?"')
    assert "public" not in opened.get_post()
    assert "The public" not in await fetch_page_as(ana, "/~1/P-1")


async def test_large_groups_stay_public_when_a_small_one_blocks(world: World) -> None:
    await hold_poll(world, "group_threshold:majority", "yes yes yes yes yes yes yes yes yes yes yes no")
    poll = json.loads(await read_page(world, "/tea/P-1.json"))["poll"]
    assert [row["totals"] for row in poll["result"]["by_stakeholder_group"]] == [[6, 0, 0]]
    assert {choice["total"] for choice in poll["result"]["choices"]} == {None}
    page = await read_page(world, "/tea/P-1")
    assert "There was no majority in 1 of 3 stakeholder groups." in page
    assert "Some totals are withheld" in page


async def test_public_audit_log_has_no_counts_of_a_tie(world: World) -> None:
    await hold_poll(world, 'options:"Accra | Lima" binding:yes', "1 1 1 1 1 1 2 2 2 2 2 2")
    log = await read_page(world, "/tea/record.json")
    assert "poll.closed" in log
    assert "ballots" not in log


# Outsiders


@pytest.mark.parametrize(
    "line", ["/report show", "/poll show P-1", "/poll show P-1 section:minutes", "/decision show D-1"]
)
async def test_outsider_in_the_channel_sees_no_figure_of_a_one_person_group(world: World, line: str) -> None:
    ana = await hold_poll(world, "group_threshold:majority", "yes yes yes yes yes yes yes yes yes yes yes no")
    assert TECHNICAL in (await read_reply(ana, line)).lower()
    assert TECHNICAL not in (await read_reply(world.get_actor("zoe"), line)).lower()


async def test_outsider_sees_no_live_count_of_a_one_person_group(world: World) -> None:
    ana, *_, lea = await publish_twelve_members(world)
    await ana.send('/poll open "Is the chair doing well?" votes:live binding:no')
    await ana.send("/vote P-1 yes")
    await lea.send("/vote P-1 no")
    assert "Technical community" in await read_reply(ana, "/poll show P-1")
    assert "Technical community" not in await read_reply(world.get_actor("zoe"), "/poll show P-1")


@pytest.mark.parametrize("line", ["/poll show P-1", "/poll show P-1 section:minutes", "/decision show D-1"])
async def test_outsider_sees_no_totals_if_a_small_group_blocked_the_proposal(world: World, line: str) -> None:
    ana = await hold_poll(world, "group_threshold:majority", "yes " * 11 + "no")
    eleven_votes = r"\b11\b(?!:)"  # The poll also closes at 11:00.
    assert re.search(eleven_votes, await read_reply(ana, line))
    assert not re.search(eleven_votes, await read_reply(world.get_actor("zoe"), line))


async def test_public_turnout_of_a_poll_combines_what_the_report_combines(world: World) -> None:
    ana = await hold_poll(world, "votes:secret", "no no no no no no yes yes yes yes yes -")
    await ana.send('/poll open "Still open?"')
    await world.get_actor("lea").send("/vote P-2 yes")
    listed = json.loads(await read_page(world, "/tea/polls.json"))["polls"]["items"]
    shown = [json.loads(await read_page(world, f"/tea/{poll}.json"))["poll"] for poll in ("P-2", "P-1")]
    for poll, expected in zip((*listed, *shown), ([(0, 6), (1, 6)], [(6, 6), (5, 6)]) * 2, strict=True):
        assert [(row["voted"], row["eligible"]) for row in poll["turnout"]["by_stakeholder_group"]] == expected
    outsider = await read_reply(world.get_actor("zoe"), "/poll show P-2")
    assert "Civil society and technical community: 1 of 6" in outsider
