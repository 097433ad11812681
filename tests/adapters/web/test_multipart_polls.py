"""Multipart polls on the web, without JavaScript."""

from __future__ import annotations

import csv
import io
import re
from html import unescape

from tests.support.scenarios.invitations import invites
from tests.support.scenarios.poll_group import CIVIL, GOVERNMENT, PRIVATE, seated
from tests.support.site import Site, link_in

KAJA = "Kaja Petersen, kaja@example.org, civil society"


async def test_proposals_are_graded_on_one_page(site: Site) -> None:
    ana, ben, cleo = await seated(site.world, ana=GOVERNMENT, ben=PRIVATE, cleo=CIVIL)
    assert (await ana.says("/group set public:yes address:mag")).ok
    await site.world.passes(days=3)
    proposals = "\n".join(f"{n}. Workshop {n}" for n in range(1, 71))
    reply = await ana.says(f'/poll "Grade the workshops" method:score parts:"{proposals}" closes:"in 8 days"')
    assert reply.ok, reply.text
    _, emails = await invites(site, ana, KAJA)
    (email,) = emails.values()
    visitor = site.visitor()
    form = await visitor.presses("Give points", await visitor.reads(link_in(email)))
    menus = re.findall(r'<select [^>]*name="([^"]+)"', form.text)
    assert len(menus) == 70
    scores = {unescape(name): f"{n}={n % 6}" for n, name in enumerate(menus, 1)} | {menus[6]: "7=interest"}
    text = (await visitor.presses("Vote", form, **scores)).said
    assert "You do not grade 7." in text
    assert "wait for your vote" not in text
    assert (await ben.says("/vote P-1 3")).ok
    assert (await cleo.says("/vote P-1 5 = 5, 1 to 4 = 2")).ok
    assert "2 of 3 voted. 1 more" not in (await ana.says("/poll P-1")).text
    await site.world.passes(days=8)
    assert "Best: Workshop 5 4.3" in (await ana.says("/poll P-1")).text
    page = await site.visitor().reads("/mag/P-1")
    assert page.said.index("Workshop 5") < page.said.index("Workshop 11") < page.said.index("Workshop 1 ")
    head, first, *_ = csv.reader(
        io.StringIO((await site.visitor().reads("/mag/P-1.csv")).text.lstrip("\ufeff"))
    )
    assert head[:4] == ["Part", "Title", "Average", "Graded by"]
    assert first[:4] == ["P-1.5", "Workshop 5", "4.3", "3"]
    inside = await visitor.reads("/mag/P-1")
    assert "Best by stakeholder group" in inside.said
    assert "Best by stakeholder group" not in page.said, "it would tell the public single grades"

    form = await visitor.reads("/mag/ask/poll.open")
    chapters = "\n\n".join(f"{n}. Chapter {n}\n{'All of it. ' * 100}" for n in range(1, 51))
    posted = await visitor.presses(
        "Ask 4 people", form, **{"f-question": "Adopt the report?", "f-parts": chapters}
    )
    assert "Posted: Adopt the report?" in posted.said
    assert "Chapter 50 All of it." in (await site.visitor().reads("/mag/P-2")).said


async def test_tables_count_no_cancelled_part_and_nobody_twice(site: Site) -> None:
    ana, ben, cleo = await seated(site.world, ana=GOVERNMENT, ben=PRIVATE, cleo=CIVIL)
    assert (await ana.says("/group set public:yes address:mag")).ok
    await site.world.passes(days=3)
    for poll, options, vote in (("P-1", "method:score", "1=5, 2=3"), ("P-2", "", "yes")):
        await ana.says(f'/poll "Report {poll}" parts:"Names | Votes" {options}')
        for voter in (ana, ben):
            assert (await voter.says(f"/vote {poll} {vote}")).ok
        await ana.says(f"/poll {poll}.1 cancel")
    await cleo.says('/object P-2.2 "No way"')
    await site.world.passes(days=8)
    assert "Names" not in (await site.visitor().reads("/mag/P-1.csv")).text
    assert "The averages count." in (await site.visitor().reads("/mag/P-1")).said
    rows = (await site.visitor().reads("/mag/P-2.csv")).text.splitlines()
    assert rows[1:] == ["P-2.1,Names,Cancelled,–", "P-2.2,Votes,Passed,1"]
