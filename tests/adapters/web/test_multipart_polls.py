"""Multipart polls on the web, without JavaScript."""

from __future__ import annotations

import csv
import io
import re
from html import unescape

from tests.support.scenarios.groups import CIVIL, GOVERNMENT, PRIVATE, create_group
from tests.support.scenarios.invitations import send_invitations
from tests.support.web.site import Site, get_email_link

KAJA = "Kaja Petersen, kaja@example.org, civil society"


async def test_seventy_items_are_scored_on_one_page(site: Site) -> None:
    ana, ben, cleo = await create_group(site.world, members={"ana": GOVERNMENT, "ben": PRIVATE, "cleo": CIVIL})
    await ana.send("/group settings public:yes address:mag")
    await site.world.advance(days=3)
    proposals = "\n".join(f"{n}. Workshop {n}" for n in range(1, 71))
    await ana.send(f'/poll "Grade the workshops" method:score items:"{proposals}" closes:"in 8 days"')
    _, emails = await send_invitations(site, ana, KAJA)
    (email,) = emails.values()
    visitor = site.make_client()
    await visitor.click("Accept invitation", await visitor.get(get_email_link(email)))
    form = await visitor.get("/mag/P-1")
    menus = [*dict.fromkeys(re.findall(r'<input type="radio" name="([^"]+)"', form.text))]
    assert len(menus) == 70
    scores = {unescape(name): f"{n}={n % 6}" for n, name in enumerate(menus, 1)} | {menus[6]: "7=interest"}
    text = (await visitor.click("Submit vote", form, **scores)).visible_text
    assert "recused" in text
    assert "items still need your vote" not in text
    await ben.send("/vote P-1 3")
    await cleo.send("/vote P-1 5 = 5, 1 to 4 = 2")
    await site.world.advance(days=8)
    assert "Highest scores: Workshop 5 4.3" in (await ana.send("/poll P-1")).text
    page = await site.make_client().get("/mag/P-1")
    assert (
        page.visible_text.index("Workshop 5")
        < page.visible_text.index("Workshop 11")
        < page.visible_text.index("Workshop 1 ")
    )
    assert "Average score: 4.3" in page.visible_text
    head, first, *_ = csv.reader(io.StringIO((await site.make_client().get("/mag/P-1.csv")).text.lstrip("\ufeff")))
    assert head[:4] == ["id", "title", "average", "count"]
    assert first[:4] == ["P-1.5", "Workshop 5", "4.3", "3"]
    assert not any(first[4:]), "it would tell the public single grades"
    inside = await visitor.get("/mag/P-1")
    assert "Top items by stakeholder group" in inside.visible_text
    assert "Top items by stakeholder group" not in page.visible_text, "it would tell the public single grades"

    form = await visitor.get("/mag/ask/poll.open")
    chapters = "\n\n".join(f"{n}. Chapter {n}\n{'All of it. ' * 100}" for n in range(1, 51))
    posted = await visitor.click("Post poll", form, **{"f-question": "Adopt the report?", "f-items": chapters})
    assert "/P-2" in posted.url
    assert "Chapter 50 All of it." in (await site.make_client().get("/mag/P-2")).visible_text


async def test_csv_export_excludes_cancelled_items_and_counts_voters_once(site: Site) -> None:
    ana, ben, cleo = await create_group(site.world, members={"ana": GOVERNMENT, "ben": PRIVATE, "cleo": CIVIL})
    await ana.send("/group settings public:yes address:mag")
    await site.world.advance(days=3)
    for poll, options, vote in (("P-1", "method:score", "1=5, 2=3"), ("P-2", "", "yes")):
        await ana.send(f'/poll "Report {poll}" items:"Names | Votes" {options}')
        for voter in (ana, ben):
            await voter.send(f"/vote {poll} {vote}")
        await ana.send(f"/poll {poll}.1 cancel")
    await cleo.send('/object P-2.2 "No way"')
    await site.world.advance(days=8)
    assert "Names" not in (await site.make_client().get("/mag/P-1.csv")).text
    assert "The result is based on average scores." in (await site.make_client().get("/mag/P-1")).visible_text
    rows = (await site.make_client().get("/mag/P-2.csv")).text.splitlines()
    assert rows[1:] == ["P-2.1,Names,Cancelled,", "P-2.2,Votes,Passed,1"]
