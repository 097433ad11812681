"""Elections by email and on the web, in a group without a chat platform."""

import json
import re

import pytest

from tests.support.samples.sample_member_lists import OPENSLIDES
from tests.support.scenarios.invitations import HLA, KAJA, collect_emails, open_draft_poll
from tests.support.scenarios.offices import advance_past_poll, cast_ballots, open_nominations
from tests.support.scenarios.web_members import add_web_member, create_web_group
from tests.support.scenarios.web_sessions import request_link, sign_in, submit_command
from tests.support.web.site import Site, get_email_link, get_email_text


@pytest.mark.slow
async def test_imported_members_nominate_vote_and_get_the_result(site: Site) -> None:
    ana = await create_web_group(site, is_public=False)
    await open_draft_poll(site)
    await ana.send("/group settings public:yes address:harmattan")
    preview = (await ana.send(f"/member import {OPENSLIDES}")).text
    assert "Kaja Petersen (coordinator, Pano)" in preview
    assert "Skipped: Old Account (deactivated)" in preview
    await ana.click("Send invitations")
    invited, visitor = await collect_emails(site), site.make_client()
    for address in (KAJA, HLA):
        await visitor.click("Yes", await visitor.get(get_email_link(invited[address])))
    await collect_emails(site, days=8)

    await ana.send('/election open "Who leads in 2028?" until:2028-12-31 closes:"in 7 days"')
    nomination_emails = await collect_emails(site, days=1)
    for address in (KAJA, HLA):
        assert "Who leads in 2028?" in get_email_text(nomination_emails[address])
        visitor = await sign_in(site, await request_link(site, address))
        page = await visitor.get(get_email_link(nomination_emails[address]))
        form = await visitor.click("Nominate yourself", page)
        home = await visitor.get("/harmattan")
        assert home.dom.list_texts("a.title[href='/harmattan/P-2']") == ["Who leads in 2028?"]
        assert (
            "You are now a candidate"
            in (await visitor.click("Nominate yourself", form, **{"f-statement": "For members only."})).visible_text
        )
    public = (await site.make_client().get("/harmattan/P-2")).visible_text
    assert all(text in public for text in ("Candidates 2", "Kaja Petersen", "Hla"))
    assert "For members only." not in public
    assert "Poll P-2," in public
    assert "Closes Wed 16 Dec" in (await site.make_client().get("/harmattan/polls")).visible_text

    await site.world.advance(days=6)
    ballot_emails = await collect_emails(site, days=1)
    for address in (KAJA, HLA):
        visitor = site.make_client()
        request = get_email_text(ballot_emails[address]).partition("Who leads in 2028?")[2]
        page = await visitor.get(re.findall(r"http\S+/in/\S+", request)[0])
        await visitor.click("Submit vote", page, **{"f-choice 1": "#2"})
    await ana.send("/vote P-3 Hla")
    result_emails = await collect_emails(site, days=7)
    assert "coordinator until Sun 31 Dec 2028" in get_email_text(result_emails[HLA])
    assert result_emails[KAJA]["Subject"].startswith("Elected: Hla")
    assert "Elected: Hla" in get_email_text(result_emails[KAJA])
    assert "Elected: Hla" in (await site.make_client().get("/harmattan/P-3")).visible_text
    assert "Hla, until Sun 31 Dec 2028" in (await site.make_client().get("/harmattan")).visible_text


async def test_recently_removed_email_member_can_vote_in_recall(site: Site) -> None:
    ana = await create_web_group(site, is_public=False)
    await open_draft_poll(site)
    await ana.send("/member add @ben")
    await ana.send(f'/member import "Kaja <{KAJA}>" send:yes')
    visitor = site.make_client()
    await visitor.click("Yes", await visitor.get(get_email_link((await collect_emails(site))[KAJA])))
    await collect_emails(site, days=15)
    await ana.send('/member remove Kaja "Critic"')
    await collect_emails(site, days=1)
    assert "Who should be replaced?" not in (await visitor.get("/ask/member.recall")).visible_text
    await site.world.get_actor("ben").send("/member recall @ana")
    email = (await collect_emails(site, days=1))[KAJA]
    assert "Should ben replace ana as coordinator?" in get_email_text(email)
    visitor = site.make_client()
    page = await visitor.get(get_email_link(email))
    await visitor.click("Yes", page)
    assert "1 of 3" in (await ana.send("/poll show P-2")).text
    for address in (
        "/group-1/P-1",
        "/ask/poll.show?group=1&poll=P-1",
        "/ask/poll.list?group=1",
        "/ask/poll.vote?group=1",
    ):
        assert "Shall we publish" not in (await visitor.get(address)).visible_text


async def test_election_tally_appears_on_page_and_in_json(site: Site) -> None:
    ana = await create_web_group(site, is_public=False)
    await ana.send("/group settings public:yes address:harmattan")
    await ana.send("/member add @ben @chi @dan @eve")
    _, ben, chi, *others = people = site.world.get_actors("ana", "ben", "chi", "dan", "eve")
    await site.world.advance(days=3)
    await open_nominations(ana, ben, chi, poll="P-1")
    await advance_past_poll(site.world)
    await cast_ballots("P-2", "chi > ben", *people[:3])
    await cast_ballots("P-2", "ben > chi", *others)
    await advance_past_poll(site.world)
    assert "Compared with Votes chi 3 ben 2" in (await site.make_client().get("/harmattan/P-2")).visible_text
    document = json.loads((await site.make_client().get("/harmattan/P-2.json")).text)
    keys = {choice["label"]: choice["key"] for choice in document["poll"]["choices"]}
    assert document["count"]["pairs"] == [
        {"winner": keys["chi"], "loser": keys["ben"], "winner_votes": 3, "loser_votes": 2}
    ]


async def test_recall_page_withdraws_a_recusal_and_labels_the_holders_vote(site: Site) -> None:
    ana = await create_web_group(site)
    amina = await add_web_member(site)
    ben = site.world.get_actor("ben")
    await ana.send("/member add @ben private sector")
    await ana.send("/charter propose balanced")
    await site.world.advance(days=15)
    await ben.send("/member recall @ana")
    await submit_command(amina, "poll recuse", poll="P-1", confirmed="yes")
    await amina.click("Withdraw recusal", await amina.get("/harmattan/P-1"))
    await submit_command(amina, "poll vote", poll="P-1", choice="yes")
    await cast_ballots("P-1", "yes", ana, ben)
    await advance_past_poll(site.world)
    assert "Counted only in the total" in (await amina.get("/harmattan/P-1")).visible_text
