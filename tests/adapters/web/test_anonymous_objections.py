"""Anonymous objections block a decision without revealing their author to anyone in the group."""

from __future__ import annotations

import re

import pytest
from syrupy.assertion import SnapshotAssertion

from bot.contracts.interactions import Form
from bot.ids import ParticipantNumber
from storage.members import memberships
from tests.support.chat.notation import format_view
from tests.support.scenarios.invitations import KAJA, collect_emails, send_invitations
from tests.support.scenarios.web_members import add_web_member, create_web_group, open_emailed_poll
from tests.support.web.site import Site, get_email_link, get_email_text

REASON = "It leaves out the islands"
PEOPLE = ("ana", "ben", "chloe", "dev", "eun", "fan", "gita")


async def test_anonymous_objector_is_never_named(site: Site, snapshot: SnapshotAssertion) -> None:
    world = site.world
    ana, ben, chloe = world.get_actors("ana", "ben", "chloe")
    for line in (
        '/group create "Tea" rules:consent stakeholders:none',
        "/group settings stakeholders:government public:yes address:tea",
        "/member import " + " | ".join(f"@{name}, government, member, Asia" for name in PEOPLE),
    ):
        await ana.send(line)
    await ana.click("Save")  # The list changes her region.
    await world.advance(hours=49)
    await ana.send('/poll "Publish the draft?" closes:"in 5 days"')
    await ben.click("Object", on="P-1", expect="prompt")
    form = world.last_response
    assert isinstance(form, Form)
    assert format_view(form) == snapshot
    posted = await ben.submit_form(form, text=REASON, attribution="region")
    assert "Objection posted anonymously" in posted.text
    assert (
        "You have already objected anonymously."
        in (await ben.send('/vote P-1 object "Me again"', expect="refusal")).text
    )
    texts = [*posted.posts, (await ana.send("/poll P-1")).text, (await ana.send("/inbox")).text]
    assert all("A member from Asia" in text for text in texts[1:])

    await ben.send('/object P-1 "It leaves out all islands"')  # Another text, and still no name.
    assert "Objection by A member from Asia" in (await ana.send("/search islands")).text
    assert "Any open objection blocks the proposal" in (await ana.send("/poll P-1")).text
    await ana.send('/objection respond O-1 "They are in now." changes')
    assert (
        "Only A member from Asia, who wrote this objection or comment, can mark it as resolved or confirm"
        " that it still stands." in (await chloe.send("/objection resolve O-1", expect="refusal")).text
    )
    assert "They are in now." in (await ben.send("/inbox")).text
    await ben.send("/objection resolve O-1")
    reminder = await ana.send("/poll P-1 remind")
    texts.append(reminder.text)
    assert "will be reminded" in reminder.text
    edited = await ana.send('/poll P-1 edit text:"No islands."')
    texts += [edited.text, *edited.posts]
    assert "⟦+No islands.⟧" in "".join((await world.advance(hours=1)).list_dms("ben"))
    assert "Object again" not in (await chloe.send("/inbox")).text
    await ben.send('/object P-1 "They are out again"')
    texts += [(await site.make_client().get(f"/tea/{page}")).text for page in ("P-1", "O-1", "record", "record.json")]
    assert not [text for text in texts if re.search(r"\bben\b", text)], "nobody reads whose it is"


async def test_anonymous_objection_does_not_mark_invitation_accepted(site: Site) -> None:
    ana, browser = site.world.get_actor("ana"), site.make_client()
    for line in (
        '/group create "Tea" rules:consent stakeholders:none',
        '/group settings stakeholders:"government|civil society"',
        "/join government",
        '/poll "Publish?" closes:"in 7 days"',
    ):
        await ana.send(line)
    _, emails = await send_invitations(site, ana)

    async def snapshot() -> tuple[str, ...]:
        audit_log = (await ana.send("/audit show")).text
        # After any anonymous objection, nobody is named as not having voted.
        card = re.sub(r"(?s)3 have not voted\..*?Remind them", "", (await ana.send("/poll P-1")).text)
        return (await ana.send("/member list")).text, *re.findall(r".*Kaja.*|\d+ more are invited", audit_log + card)

    before = await snapshot()
    assert "Kaja Petersen (invited)" in before[0]
    form = await browser.click("Object", await browser.get(get_email_link(emails[KAJA])))
    posted = await browser.click("Post objection", form, **{"f-text": REASON, "f-attribution": "member"})
    assert "Objection posted anonymously" in posted.visible_text
    assert await snapshot() == before

    await ana.send('/objection respond O-1 "They are in now." changes')
    notice = (await collect_emails(site, minutes=2))[KAJA]
    assert "They are in now." in get_email_text(notice), "she hears of it all the same"
    resolved = await browser.click("Mark as resolved", await browser.get(get_email_link(notice)))
    assert await snapshot() == before
    await browser.click("Agree", resolved)
    assert "Kaja Petersen (invited)" not in (await ana.send("/member list")).text


async def test_region_label_is_rejected_when_it_identifies_the_objector(site: Site) -> None:
    ana, ben = site.world.get_actors("ana", "ben")
    listed = " | ".join(
        f"@{name}, government, {'member' if name == 'ben' else 'observer'}, Asia" for name in PEOPLE[1:]
    )
    for line in (
        '/group create "Tea" rules:consent stakeholders:none',
        "/group settings stakeholders:government",
        f"/member import {listed}",
        '/poll "Publish?" closes:"in 5 days"',
    ):
        await ana.send(line)
    assert (
        "You cannot object anonymously in this poll"
        in (await ben.send('/object P-1 "No" attribution:region', expect="refusal")).text
    )
    await ben.send('/object P-1 "No" attribution:member')


@pytest.mark.parametrize("entry", ["Delegate {n}", "Delegate {n}, delegate{n}@example.org"])
async def test_members_whom_a_coordinator_made_up_do_not_hide_an_objector(site: Site, entry: str) -> None:
    ana, ben = site.world.get_actors("ana", "ben")
    await ana.send('/group create "Tea" rules:consent stakeholders:none')
    await ana.send("/group settings stakeholders:government")
    names = ["@ben", *(entry.format(n=n) for n in "ABCD")]
    await ana.send("/member import " + " | ".join(f"{name}, government, member, Asia" for name in names))
    if "@" in entry:
        await ana.click("Send invitations")
    await ana.send('/poll "Publish?" closes:"in 5 days"')
    assert "Delegate D" in (await ana.send("/member list")).text

    refused = await ben.send('/object P-1 "No" attribution:region', expect="refusal")

    assert "You cannot object anonymously in this poll" in refused.text


async def test_rewording_an_anonymous_objection_does_not_reveal_a_listed_member(site: Site) -> None:
    ana, ben = site.world.get_actors("ana", "ben")
    for line in (
        '/group create "Tea" rules:consent stakeholders:none',
        "/group settings stakeholders:government",
        "/member import " + " | ".join(f"@{name}, government" for name in PEOPLE[1:]),
        '/poll "Publish?" closes:"in 5 days"',
    ):
        await ana.send(line)
    before = await site.world.read_db(lambda tx: memberships.find_by_number(tx, 1, ParticipantNumber(2)))
    await ben.send('/object P-1 "No" attribution:member')
    await ben.send('/object P-1 "Not yet"')
    assert await site.world.read_db(lambda tx: memberships.find_by_number(tx, 1, ParticipantNumber(2))) == before


async def test_only_the_link_for_an_anonymous_objection_marks_it_as_the_readers(site: Site) -> None:
    ana = await create_web_group(site)
    await add_web_member(site)
    amina = site.make_client()
    await ana.send("/member import " + " | ".join(f"@{name}, government" for name in PEOPLE[1:]))
    poll_link = await open_emailed_poll(site, "Tea?", "method:consent")
    form = await amina.get(f"{poll_link}?choice=object")
    await amina.click("Post objection", form, **{"f-text": REASON, "f-attribution": "member"})
    inbox_link = get_email_link(site.mail_server.take_emails()[-1])
    await ana.send('/objection respond O-1 "They follow next year." unchanged')
    await site.world.advance(days=1)
    response = next(email for email in site.mail_server.take_emails() if "your objection" in email["Subject"])

    for link in (poll_link, inbox_link):
        page = await site.make_client().get(link)
        assert "Tea?" in page.visible_text
        assert not re.search("your objection|objection.(resolve|withdraw)", page.text)
    assert "your objection" in (await site.make_client().get(get_email_link(response))).visible_text


async def test_anonymous_objectors_link_shows_a_change_that_is_too_large_for_the_email(site: Site) -> None:
    ana = await create_web_group(site)
    amina = await add_web_member(site)
    await ana.send("/member import " + " | ".join(f"@{name}, government" for name in PEOPLE[1:]))
    form = await amina.get(f"{await open_emailed_poll(site, 'Tea?', 'method:consent')}?choice=object")
    await amina.click("Post objection", form, **{"f-text": REASON, "f-attribution": "member"})
    await ana.send(f'/poll edit P-1 text:"{"Green tea only. " * 100}" confirmed:yes')
    await site.world.advance(hours=1)
    await ana.send('/objection respond O-1 "I have rewritten it." changes')
    await site.world.advance(hours=1)
    response = next(email for email in site.mail_server.take_emails() if "your objection" in email["Subject"])
    phone = site.make_client()
    page = await phone.get(get_email_link(response))
    assert "Changed since you objected" in page.visible_text
    await phone.click("Mark as resolved", page)
