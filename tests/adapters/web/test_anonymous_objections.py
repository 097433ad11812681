"""Anonymous objections block a decision without revealing their author to anyone in the group."""

from __future__ import annotations

import re

from bot.models.interactions import Form
from tests.support.expected_views import as_in_book
from tests.support.scenarios.invitations import KAJA, invites, letters
from tests.support.site import Site, link_in, text_of

WHY = "It leaves out the islands"
PEOPLE = ("ana", "ben", "chloe", "dev", "eun", "fan", "gita")


async def test_nobody_learns_who_objects(site: Site) -> None:
    world = site.world
    ana, ben, chloe = world.people("ana", "ben", "chloe")
    for line in (
        '/group create "Tea" rules:consent',
        "/group set stakeholders:government public:yes address:tea",
        "/member import " + " | ".join(f"@{name}, government, member, Asia" for name in PEOPLE),
    ):
        reply = await ana.says(line)
        assert reply.ok, reply.text
    assert (await ana.presses("Save")).ok, "the list changes her region"
    await world.passes(hours=49)
    assert (await ana.says('/poll "Publish the draft?" closes:"in 5 days"')).ok
    await ben.presses("Object", on="P-1")
    form = world.answer
    assert isinstance(form, Form)
    as_in_book("object-shown", form)
    posted = await ben.fills(form, text=WHY, shown="region")
    assert "Objection posted, without your name" in posted.text
    assert "You object already, without your name." in (await ben.says('/vote P-1 object "Me again"')).text
    texts = [*posted.posts, (await ana.says("/poll P-1")).text, (await ana.says("/inbox")).text]
    assert all("A member from Asia" in text for text in texts[1:])

    assert (await ben.says('/object P-1 "It leaves out all islands"')).ok, "another text, and still no name"
    assert "One open objection blocks it" in (await ana.says("/poll P-1")).text
    assert (await ana.says('/object O-1 answer "They are in now." changes')).ok
    assert "Only A member from Asia can say this." in (await chloe.says("/object O-1 accept")).text
    assert "ana answered your objection: They are in now." in (await ben.says("/inbox")).text
    assert (await ben.says("/object O-1 accept")).ok
    reminder = await ana.says("/poll P-1 remind")
    texts += reminder.posts
    assert any("Closes" in text for text in reminder.posts)
    for page in ("P-1", "O-1", "record", "record.json"):
        texts.append((await site.visitor().reads(f"/tea/{page}")).text)
    assert not [text for text in texts if re.search(r"\bben\b", text)], "nobody reads whose it is"


async def test_who_objects_without_a_name_stays_invited(site: Site) -> None:
    ana, browser = site.world.person("ana"), site.visitor()
    for line in (
        '/group create "Tea" rules:consent',
        '/group set stakeholders:"government|civil society"',
        "/join government",
        '/poll "Publish?" closes:"in 7 days"',
    ):
        assert (await ana.says(line)).ok
    _, emails = await invites(site, ana)

    async def snapshot() -> tuple[str, ...]:
        audit_log = (await ana.says("/record show")).text
        card = (await ana.says("/poll P-1")).text
        return (await ana.says("/member list")).text, *re.findall(
            r".*Kaja.*|\d+ more are invited", audit_log + card
        )

    before = await snapshot()
    assert "Kaja Petersen (invited)" in before[0]
    form = await browser.presses("Object", await browser.reads(link_in(emails[KAJA])))
    posted = await browser.presses("Post objection", form, **{"f-text": WHY, "f-shown": "member"})
    assert "without your name" in posted.said
    assert await snapshot() == before

    assert (await ana.says('/object O-1 answer "They are in now." changes')).ok
    notice = (await letters(site, days=1))[KAJA]
    assert "They are in now." in text_of(notice), "she hears of it all the same"
    resolved = await browser.presses("Yes, resolved", await browser.reads(link_in(notice)))
    assert await snapshot() == before
    await browser.presses("Agree", resolved)
    assert "Kaja Petersen (invited)" not in (await ana.says("/member list")).text


async def test_a_region_hides_nobody_where_only_one_from_there_can_vote(site: Site) -> None:
    ana, ben = site.world.people("ana", "ben")
    listed = " | ".join(
        f"@{name}, government, {'member' if name == 'ben' else 'observer'}, Asia" for name in PEOPLE[1:]
    )
    for line in (
        '/group create "Tea" rules:consent',
        "/group set stakeholders:government",
        f"/member import {listed}",
        '/poll "Publish?" closes:"in 5 days"',
    ):
        assert (await ana.says(line)).ok
    assert "needs your name" in (await ben.says('/object P-1 "No" shown:region')).text
    assert (await ben.says('/object P-1 "No" shown:member')).ok
