"""Results, minutes and weekly digests by email, for members who use no chat platform."""

from __future__ import annotations

import re
from collections import Counter
from datetime import datetime, timedelta
from email.message import EmailMessage
from email.utils import parsedate_to_datetime

import pytest

from adapters.console.users import MAIN
from bot.framework.payloads import encode_payload
from bot.models.audit_export import read_fingerprint
from tests.support.browser import Browser, faults
from tests.support.scenarios.email_updates import GROUP, OTHERS, Six, day
from tests.support.scenarios.web_members import MAIL, asked, with_amina
from tests.support.site import Site, link_in, text_of


def sent_at(mail: EmailMessage) -> datetime:
    return parsedate_to_datetime(str(mail["Date"]))


def html_of(mail: EmailMessage) -> str:
    body = mail.get_body(("html",))
    assert body is not None
    return str(body.get_content())


@pytest.mark.slow
async def test_six_people_live_two_weeks_without_a_chat(site: Site) -> None:
    six, monthly, report = (
        Six(site),
        "Publish the sensor data each month?",
        "Adopt the report on tide gauges?",
    )
    await six.begins()
    await six.until(day(7, 8))
    await six.ana("poll open", question=monthly, closes="2026-12-11 18:00")
    await six.until(day(7, 12))
    await six.vote("P-2", monthly, OTHERS[:-1])
    await six.until(day(11, 12))
    await six.ana("meeting open", when="2026-12-15 14:00")
    await six.until(day(14, 8))
    await six.ana("poll open", question=report, closes="2026-12-18 18:00")
    await six.until(day(14, 12))
    await six.vote("P-3", report)
    await six.until(day(15, 14, 5))
    await six.ana("meeting note", meeting="M-1", text="The harbours want one contact.")
    await six.ana("action add", text="Write to the small harbours", due="2026-12-28")
    ended = await six.ana("meeting take", meeting="M-1", topic="end")
    assert "The meeting is over. Members get the minutes by e-mail." in ended
    await six.until(day(17, 15))
    await six.ana("poll close", poll="P-3")
    await six.until(day(21, 12))

    events = {
        f"Passed: {monthly}": day(11, 18),
        "Minutes: ": day(15, 14, 5),
        f"Passed: {report}": day(17, 15),
    }
    for name in ("Ana", *OTHERS):
        mails = [message for message in six.mails[name] if day(7, 0) <= sent_at(message) < day(21, 0)]
        for subject, occurred_at in events.items():
            first, *duplicates = [message for message in mails if subject in message["Subject"]] or [mails[0]]
            assert subject in first["Subject"], (name, subject, [message["Subject"] for message in mails])
            assert not duplicates
            assert timedelta(0) <= sent_at(first) - occurred_at < timedelta(days=1), (name, subject)
        # A coordinator's digest is sent as a separate email.
        daily = [message for message in mails if not text_of(message).startswith("Your week in")]
        assert len(mails) - len(daily) == (2 if name == "Ana" else 0)
        assert max(Counter(sent_at(message).date() for message in daily).values()) == 1
        assert max(Counter(sent_at(message).isocalendar().week for message in daily).values()) <= 3, name
        for email in mails:
            assert email["From"] == f"{GROUP} <bot@example.org>"
            assert read_fingerprint(email["Convenor-Record"])
            assert name == "Ana" or not re.search("[0-9a-f]{64}", text_of(email))
            assert 'href="/' not in html_of(email)
    assert "New action: Write to the small harbours." in text_of(six.about("Ben", "Minutes: "))

    week = six.mails["Ben"][-1]
    assert week["Subject"] == "This week: 1 decided and minutes of Tue 15 Dec"
    titles = dict(re.findall(r"^(.*)\n(http\S+)$", text_of(week), re.MULTILINE))
    assert f'<a href="{titles[report]}">{report}</a>' in html_of(week)
    stranger = site.visitor()
    assert "Passed" in (await stranger.reads(titles[report])).said, (
        "the group is private: the link is his own"
    )
    await stranger.presses("Add minority view", await stranger.reads(titles[report]))
    assert (await stranger.reads("/inbox")).status == 403, "a title signs nobody in"
    assert GROUP in (await stranger.reads(titles[f"Open {GROUP}:"])).said


async def test_the_result_of_a_public_group_can_be_forwarded(site: Site) -> None:
    amina = await with_amina(site)
    ana = site.world.person("ana")
    await amina.presses("Yes", await amina.reads(await asked(site)))
    await ana.says("/vote P-1 yes")
    await ana.says("/poll close P-1")
    assert (await ana.says('/action add "Book the room" due:"21 december" poll:P-1')).ok
    site.letters.take()
    await site.world.passes(days=1)  # She has already had today's email. Tomorrow is a Saturday.
    (email,) = site.letters.take()
    assert (email["Subject"], sent_at(email)) == ("Passed: Shall we meet on Monday?", day(5, 9))
    text = text_of(email)
    assert "What follows: Book the room. ana, by Mon 21 Dec" in text
    assert "You can forward this e-mail" in text
    assert "You voted" not in text
    public, stop = re.findall(r"http\S+", text)
    assert public == f"{site.url}/harmattan/D-1"
    assert set(re.findall(r'href="([^"]+)"', html_of(email))) == {public, stop}

    stranger = site.visitor()
    assert "Shall we meet on Monday?" in (await stranger.reads(public)).said
    page = await stranger.reads(stop)
    action, fields = page.sends("Stop them")
    assert (await stranger.sends(action, {**fields, "press": encode_payload("me", ())})).status == 403
    assert "No e-mails" in (await stranger.presses("Stop them", page)).said
    assert (await stranger.reads("/inbox")).status == 403, "it signs nobody in"
    (confirmed,) = site.letters.take()
    assert "If that was not you" in text_of(confirmed)
    await ana.says('/poll open "Tea?" closes:"in 3 days"')
    await site.world.passes(days=5)
    assert not site.letters.take()


async def test_results_of_two_groups_share_an_e_mail_from_convenor(site: Site) -> None:
    await with_amina(site)
    ana, ben = site.world.people("ana", "ben")
    await ben.says('/group create "Sahel"', "sahel")
    await ben.says("/join government", "sahel")
    for actor, channel, question in ((ana, MAIN, "Tea?"), (ben, "sahel", "Coffee?")):
        assert (await actor.says(f'/poll open "{question}" closes:"10 december 03:00"', channel)).ok
    await ben.says(f"/member import Amina <{MAIL}>", "sahel")
    await ben.presses("Send invitations")
    await site.world.passes(minutes=1)
    amina = site.visitor()
    await amina.presses("Yes", await amina.reads(link_in(site.letters.take()[0])))
    await site.world.passes_until(day(10, 2))
    site.letters.take()
    await site.world.passes(days=3)
    (email,) = site.letters.take()
    assert sent_at(email) == day(10, 9), "nobody is woken"
    assert email["From"] == "Convenor <bot@example.org>"
    assert f"Harmattan: Tea?\n{site.url}/harmattan/P-1\n" in text_of(email)
    assert f"Sahel: Coffee?\n{site.url}/in/" in text_of(email)
    assert "can forward" not in text_of(email)
    assert [header.partition(" ")[2] for header in email.get_all("Convenor-Record", ())] == [
        "(Harmattan)",
        "(Sahel)",
    ]


async def test_who_chose_one_e_mail_a_week_reads_each_result_there_once(site: Site) -> None:
    amina = await with_amina(site)
    ana = site.world.person("ana")
    await ana.says('/poll open "Tea?" closes:"9 december 12:00"')
    await site.world.passes(days=1)
    (email,) = site.letters.take()
    await amina.presses("One a week", await amina.reads(str(email["List-Unsubscribe"]).strip("<>")))
    await site.world.passes_until(day(9, 11))
    site.letters.take()
    await site.world.passes_until(day(22, 0))
    (week,) = site.letters.take()
    assert (sent_at(week), week["Subject"]) == (day(14, 9), "This week: 1 not decided")
    assert text_of(week).count("Tea?") == 1


async def test_no_minutes_are_sent_of_a_meeting_that_goes_on(site: Site) -> None:
    await with_amina(site)
    ana = site.world.person("ana")
    await ana.says('/meet "8 december 14:00"')
    await site.world.passes_until(day(8, 14, 5))
    site.letters.take()
    assert "The minutes are in the channel." in (await ana.says("/meeting take end")).text
    await site.world.passes(minutes=1)
    assert (await ana.presses("Undo")).ok
    await site.world.passes(minutes=20)
    assert not site.letters.take()
    await site.world.passes(hours=5)
    assert [message["Subject"] for message in site.letters.take()] == ["Minutes: Harmattan met Tue 8 Dec"]


async def test_a_result_to_forward_tells_nobody_s_vote(site: Site, browser: Browser) -> None:
    amina = await with_amina(site)
    ana, ben = site.world.people("ana", "ben")
    await ben.says("/join government")
    await amina.presses("No", await amina.reads(await asked(site, "Tea?", "group_threshold:majority")))
    for actor in (ana, ben):
        await actor.says("/vote P-1 yes")
    await ana.says("/poll close P-1")
    assert "civil society" in (await ana.says("/poll show P-1")).text
    await site.world.passes(days=1)
    email = site.letters.take()[-1]
    assert email["Subject"] == "Did not pass: Tea?"
    assert "civil society" not in text_of(email), "she is alone there"
    async with browser.page(width=320) as page:
        await page.set_content(html_of(email))
        assert not await faults(page)
