"""Reports and dispositions of comments, as seen by the public and by report recipients."""

from __future__ import annotations

import re

from tests.support.scenarios.poll_group import CIVIL, GOVERNMENT, seated
from tests.support.scenarios.steps import says
from tests.support.scenarios.web_members import founded, joins, with_amina
from tests.support.site import Site, link_in, text_of


async def test_the_public_and_a_receiver_learn_nothing_of_private_times_and_single_people(site: Site) -> None:
    world = site.world
    ana, *_ = everybody = await seated(
        world, **dict.fromkeys(("ana", "ben", "cleo", "dan", "eve"), GOVERNMENT), fay=CIVIL
    )
    for question in ("Dismiss the treasurer?", "Publish the draft?"):
        await says(ana, f'/poll "{question}" closes:"in 4 days"')
        for voter in everybody[:5]:
            await says(voter, "/vote yes")
        await world.passes(days=4)
        if "Dismiss" in question:
            await says(
                ana, '/action "Call a lawyer" decision:D-1 line:Lawsuit', '/report write "We have a secret."'
            )
            await says(ana, "/group set address:tea public:yes")
            await world.passes(days=4)
    assert "government 100 %, civil society 0 %" in (await ana.says("/report 2026")).text

    visitor = site.visitor()
    for address in ("/tea/2026", "/tea/2026-q4", "/tea/report", "/tea/report?period=2026&plain=yes"):
        page = await visitor.reads(address)
        assert "1 decision. Voted: 83 %." in page.said
        assert "Publish the draft?" in page.said
        assert "This counts only what began since" in page.said
        assert not any(word in page.text for word in ("treasurer", "lawyer", "Lawsuit", "secret.", "Balance"))
    assert "Tea, 2026" in (await visitor.presses("Report for 2026", await visitor.reads("/tea"))).said
    for address in ("/tea/2031", "/tea/2026-13", "/tea/report?period=1+december+to+2+december"):
        assert (await visitor.reads(address)).status == 404

    await says(ana, "/report schedule year receiver:board@example.org", '/report write "All is well."')
    await site.settles()
    (email,) = site.letters.take()
    body = " ".join(text_of(email).split())
    assert (email["To"], email["Subject"]) == ("board@example.org", "Report: Tea, 2026")
    assert all(
        text in body for text in ("2 decisions.", "Voted: 83 %.", "All is well.", "/tea/report?period=2026")
    )
    assert not any(word in body for word in ("treasurer", "lawyer", "Lawsuit"))
    assert "board@" not in (await visitor.reads("/tea/record.json")).text


async def test_we_asked_you_said_we_did(site: Site) -> None:
    world = site.world
    ana, ben, cleo, dan = await seated(world, ana=GOVERNMENT, ben=GOVERNMENT, cleo=CIVIL, dan=CIVIL)
    await says(ana, "/group set address:tea public:yes")
    await world.passes(days=4)
    await says(ana, '/call "Our draft" asks:comments parts:"Scope | Fees"')
    await says(ben, '/comment P-1.2 "<b>Too high</b>"')
    await says(cleo, '/comment P-1.1 "Too wide"', '/comment P-1.2 "Why any?"')
    await says(dan, '/comment P-1.1 "Buy pills"')
    await says(
        ana, '/objection answer O-1 "We halved them." changes', '/objection answer O-2 "It has to be." stays'
    )
    await says(ana, '/objection hide O-4 "Spam"')

    visitor = site.visitor()
    report = await visitor.reads("/tea/2026")
    assert "Our draft 3 comments. Answered: 2. Led to a change: 1. Still waiting: 1." in report.said
    table = await visitor.presses("Our draft", report)
    assert (
        table.said
        == (await visitor.presses("We asked, you said, we did", await visitor.reads("/tea/P-1"))).said
    )
    assert "1 Scope cleo on part 1: Too wide The text stays. It has to be." in table.said
    assert "<b>Too high</b> The text changes. We halved them." in table.said
    assert "Why any? No answer yet." in table.said
    assert 'data-head="We did"' in table.text, "on a phone each answer stands below its comment"
    assert "pills" not in table.text
    assert "1 comment is hidden" in table.said
    assert "We halved them." in (await visitor.reads("/tea/answers.csv?poll=P-1")).text
    await ben.says("/poll P-1")
    assert "We halved them." in (await ben.presses("We asked, you said, we did")).text


async def test_a_facilitator_without_a_chat_follows_up_and_reports(site: Site) -> None:
    world, browser = site.world, site.visitor()
    ana, ben = world.people("ana", "ben")
    await founded(site)
    await joins(site, browser)
    await says(ana, '/member role "Amina Diallo" facilitator', "/member add @ben government")
    await says(ana, '/report schedule quarter questions:"What is on track?"')
    await says(ana, '/poll "Adopt the review" parts:"Data | Users | Staff" closes:"in 4 days"', "/vote yes")
    await says(ben, "/vote yes")
    await world.passes(days=5)
    await says(ana, '/action "Ask them" @ben due:tomorrow decision:D-1.2')
    await world.passes(days=25)

    browser = site.visitor()
    email = next(email for email in reversed(site.letters.take()) if "A report is due" in text_of(email))
    form = await browser.presses("Write report", await browser.reads(link_in(email)))
    assert "Sent:" in (await browser.presses("Send report", form, **{"f-first": "The data."})).said
    assert "What is on track? The data." in (await site.visitor().reads("/harmattan/2026-q4")).said

    form = await browser.presses("Follow-up", await browser.reads("/harmattan/D-1"))
    await browser.presses("Save", form, **{"f-state done=": "1", "f-note": "It is online."})
    page = await site.visitor().reads("/harmattan/D-1")
    assert "1 Data Done Sat 2 Jan 2027 It is online. 2 Users Under way, late. ben due" in page.said
    assert "Follow-up</button>" not in page.text


async def test_the_first_weekly_mail_of_a_year_leads_to_the_last_one(site: Site) -> None:
    await with_amina(site)
    await says(site.world.person("ana"), "/group set public:no")
    await site.world.passes(days=50)
    (email,) = (email for email in site.letters.take() if "Read 2026" in text_of(email))
    link = re.search(r"http\S+", text_of(email).partition("Read 2026")[2])
    assert link is not None
    assert "2026 No decisions." in (await site.visitor().reads(link[0])).said, "the link is her own"
