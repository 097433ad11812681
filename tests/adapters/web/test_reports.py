"""Reports and dispositions of comments, as seen by the public."""

import re

from tests.support.scenarios.groups import CIVIL, GOVERNMENT, create_group
from tests.support.scenarios.web_members import add_web_member, create_web_group
from tests.support.web.site import Site, get_email_link, get_email_text


async def test_public_reports_omit_private_period_and_individual_votes(site: Site) -> None:
    world = site.world
    ana, *_ = everybody = await create_group(
        world, members={**dict.fromkeys(("ana", "ben", "cleo", "dan", "eve"), GOVERNMENT), "fay": CIVIL}
    )
    for question in ("Dismiss the treasurer?", "Publish the draft?"):
        await ana.send(f'/poll "{question}" closes:"in 4 days"')
        for voter in everybody[:5]:
            await voter.send("/vote yes")
        await world.advance(days=4)
        if "Dismiss" in question:
            await ana.send('/action "Call a lawyer" decision:D-1 workstream:Lawsuit')
            await ana.send("/group settings address:tea public:yes")
            await world.advance(days=4)
    assert "government 100%, civil society 0%" in (await ana.send("/report 2026")).text

    visitor = site.make_client()
    for address in ("/tea/2026", "/tea/2026-q4", "/tea/reports", "/tea/reports/text?period=2026"):
        page = await visitor.get(address)
        assert re.search("1 poll closed Average turnout 83%|1 decision. Turnout: 83%", page.visible_text)
        assert "Publish the draft?" in page.visible_text
        assert "These figures include only activity that started on or after" in page.visible_text
        assert not any(word in page.all_text for word in ("treasurer", "lawyer", "Lawsuit", "Stakeholder balance"))
    assert "Publish the draft?" in (await visitor.click("Reports", await visitor.get("/tea"))).visible_text
    for address in ("/tea/2031", "/tea/2026-13", "/tea/reports?period=1+december+to+2+december"):
        assert (await visitor.get(address)).status == 404


async def test_disposition_of_comments_is_published(site: Site) -> None:
    world = site.world
    ana, ben, cleo, dan = await create_group(
        world, members={"ana": GOVERNMENT, "ben": GOVERNMENT, "cleo": CIVIL, "dan": CIVIL}
    )
    await ana.send("/group settings address:tea public:yes")
    await world.advance(days=4)
    await ana.send('/call "Our draft" asks:comments')
    await ben.send('/comment P-1 "<b>Too high</b>"')
    await cleo.send('/comment P-1 "Too wide"')
    await ana.send('/comment P-1 "Why any?"')
    await dan.send('/comment P-1 "Buy pills"')
    await ana.send('/objection respond O-1 "We halved them." changes')
    await ana.send('/objection respond O-2 "It has to be." unchanged')
    await ana.send('/comment hide O-4 "Spam"')

    visitor = site.make_client()
    report = await visitor.get("/tea/2026")
    assert (
        "Our draft 3 comments. Comments with a response: 2. Comments that led to a change: 1. Comments"
        " awaiting a response: 1."
    ) in report.visible_text
    table = await visitor.click("Our draft", report)
    assert (
        table.visible_text
        == (await visitor.click("Disposition of comments", await visitor.get("/tea/P-1"))).visible_text
    )
    assert re.search(
        "ben .* <b>Too high</b> Text will change Response · ana We halved them. "
        "cleo .* Too wide Text will not change Response · ana It has to be. "
        "ana .* Why any. No response yet.",
        table.visible_text,
    ), table.visible_text
    assert "pills" not in table.text
    assert "1 comment was hidden" in table.visible_text
    rows = (await visitor.get("/tea/P-1/disposition.csv")).text.splitlines()
    assert ",<b>Too high</b>,answered,We halved them.,yes,," in rows[1]
    assert rows[2].endswith('Response from ana: We halved them."'), "the last line of its history"
    assert "Hidden by ana: Spam" in (await visitor.get("/tea/O-4")).visible_text
    for path in ("O-4", "O-4.json", "O-4.html", "P-1/comments.csv", "P-1/disposition.json"):
        page = await visitor.get(f"/tea/{path}")
        assert page.status == 200
        assert not re.search(r"pills|\bdan\b", page.text), path
    await ben.send("/poll P-1")
    assert "We halved them." in (await ben.click("Disposition of comments")).text


async def test_first_weekly_email_of_year_links_to_annual_report(site: Site) -> None:
    await create_web_group(site)
    await add_web_member(site)
    await site.world.get_actor("ana").send("/group settings public:no")
    await site.world.advance(days=50)
    (email,) = (email for email in site.mail_server.take_emails() if "View 2026 report" in get_email_text(email))
    link = re.search(r"http\S+", get_email_text(email).partition("View 2026 report")[2])
    assert link is not None
    amina = site.make_client()
    await amina.click("Email me a link", await amina.get(link[0]))  # A report shows the whole group.
    (requested,) = site.mail_server.take_emails()
    assert "Decisions 0" in (await amina.click("Continue", await amina.get(get_email_link(requested)))).visible_text
