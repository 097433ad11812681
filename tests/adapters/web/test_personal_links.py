"""Taking part through personal links and plain HTTP, from the first email to a counted vote."""

from __future__ import annotations

import re
import sqlite3
from contextlib import closing

import pytest

from adapters.web.views.layout import STYLE
from tests.support.scenarios.linked_accounts import code_of
from tests.support.scenarios.web_members import (
    MAIL,
    asked,
    asks_to_join,
    founded,
    joins,
    lets_in,
    result,
    with_amina,
)
from tests.support.site import Site, link_in, opened, text_of

_SENDS = re.compile(r'<button class="go">([^<]*)</button></p></form>')


async def test_from_an_e_mail_to_a_counted_vote(site: Site) -> None:
    await founded(site)
    result_page = await asks_to_join(site, site.visitor())
    assert f"Open the link that we sent to {MAIL}, and you are in." in result_page.said
    (email,) = site.letters.take()
    form = await site.visitor().reads(link_in(email))
    assert "You are here as Amina Diallo." in form.said
    assert "private sector" not in form.said, "it was chosen before"
    pending = await site.visitor().presses("Join", form)
    assert "ana is asked to let you in. Until then you can read." in pending.said
    ana = site.world.person("ana")
    await lets_in(site)

    await ana.says('/poll open "Shall we meet on Monday?" closes:"in 5 days"')
    assert not site.letters.take(), "it comes with the message of the day"
    await site.world.passes(days=1)
    (email,) = site.letters.take()
    assert email["Subject"].startswith("Vote by Tue 8 Dec")
    assert email["To"] == MAIL
    assert "Shall we meet on Monday?" in text_of(email)

    phone = site.visitor()
    page = await phone.reads(link_in(email))
    assert "Shall we meet on Monday?" in page.said
    voted = await phone.presses("Yes", page)
    assert "You voted yes." in voted.said
    (confirmed,) = site.letters.take()
    assert confirmed["Subject"] == "You voted yes: Shall we meet on Monday?"
    assert "If that was not you" in text_of(confirmed)
    changed = await phone.presses("No", await phone.reads("/inbox") if "No" not in page.said else page)
    assert "Changed: you now vote no." in changed.said
    assert not site.letters.take(), "one confirmation"
    assert "Yes: 0. No: 1" in await result(site)


async def test_a_domain_may_have_any_letters(site: Site) -> None:
    await founded(site)
    result_page = await asks_to_join(site, site.visitor(), "amina@exämple.org")
    assert "Open the link that we sent to amina@exämple.org, and you are in." in result_page.said
    (email,) = site.letters.take()
    assert email["To"] == "amina@xn--exmple-cua.org"
    await site.visitor().presses("Join", await site.visitor().reads(link_in(email)))
    page = await site.visitor().reads("/in")
    await site.visitor().presses("Send me my link", page, mail="Amina@EXÄMPLE.org")
    assert [email["Subject"] for email in site.letters.take()] == ["Open your inbox in Convenor"]


@pytest.mark.parametrize("supports_utf8", [True, False])
async def test_a_name_in_other_letters_needs_a_server_that_knows_them(
    supports_utf8: bool, story_url: str
) -> None:
    async with opened(story_url, supports_utf8) as site:
        await founded(site)
        result_page = await asks_to_join(site, site.visitor(), "амина@пример.рф")
        letters = site.letters.take()
        if not supports_utf8:
            assert (result_page.status, letters) == (409, [])
            assert "cannot write to addresses with such letters. Please use another one." in result_page.said
            return
        assert [email["To"] for email in letters] == ["амина@xn--e1afmkfd.xn--p1ai"]
        form = await site.visitor().reads(link_in(*letters))
        assert "is asked to let you in" in (await site.visitor().presses("Join", form)).said


async def test_an_address_needs_a_whole_domain(site: Site) -> None:
    await founded(site)
    for wrong in (
        "fatou@example",
        "fatou@example.",
        "fatou",
        "fatou@i❤.ws",
        "fatou@exämple",
        f"{'a' * 250}@example.org",
    ):
        result_page = await asks_to_join(site, site.visitor(), wrong)
        assert (result_page.status, "This is no e-mail address." in result_page.said) == (409, True), wrong
        assert 'type="email" autocomplete="email" id="f-own_mail" name="f-own_mail"' in result_page.text
        assert f'value="{wrong}"' in result_page.text, "nobody has to write it again"
    assert not site.letters.take()


@pytest.mark.parametrize("missing", ["CONVENOR_SECRET_KEY", "CONVENOR_SMTP_URL"])
async def test_without_e_mail_a_coordinator_lets_people_in(missing: str, story_url: str) -> None:
    async with opened(story_url, **{missing: ""}) as site:
        await founded(site)
        assert (await site.world.person("ana").says('/poll open "Tea?" closes:"in 5 days"')).ok
        for address in ("/harmattan", "/harmattan/P-1"):
            page = await site.visitor().reads(address)
            assert "I am a member: I have a code" in page.said
            assert "send me my link" not in page.said
        join = await site.visitor().reads("/harmattan/ask/member.join")
        assert "Join Harmattan ana can let you in. Type a code" in join.said
        assert "e-mail" not in join.said
        code = re.search(
            r"Your code: ([0-9A-Z-]+)", (await site.world.person("ana").whispers("/member link")).text
        )
        assert code
        phone = site.visitor()
        inbox = await phone.presses("Open my inbox", await phone.reads("/in"), code=code[1])
        assert "Use this address" not in inbox.text
        assert "Sign out on this device" in inbox.text


async def test_the_copy_of_ones_data_has_the_address(site: Site) -> None:
    phone = await with_amina(site)
    copy = await phone.presses("Copy of my data", await phone.presses("My data", await phone.reads("/inbox")))
    assert f"Your e-mail address: {MAIL}" in copy.said


@pytest.mark.sqlite
async def test_opening_a_link_changes_nothing(site: Site) -> None:
    """Email scanners open every link, sometimes repeatedly."""
    await with_amina(site)
    opened = await site.world.person("ana").says('/poll open "Shall we meet on Monday?" closes:"in 5 days"')
    assert opened.ok
    await site.world.passes(days=1)
    (email,) = site.letters.take()
    links = set(re.findall(r"https?://[^\s\"'<>]+/in/[^\s\"'<>]+", email.as_string().replace("=\n", "")))
    links |= {link_in(email), email["List-Unsubscribe"].strip("<>")}
    links |= {"/", "/in", "/harmattan", "/harmattan/P-1", "/harmattan/polls", "/harmattan/ask/member.join"}
    before = content(site)
    for link in links:
        for method in ("GET", "HEAD", "GET"):
            page = await site.visitor().reads(link, method)
            assert page.status == 200, (link, page.said)
            assert "Set-Cookie" not in page.headers
    assert content(site) == before
    phone = site.visitor()
    assert "You voted yes." in (await phone.presses("Yes", await phone.reads(link_in(email)))).said


def content(site: Site) -> list[str]:
    with closing(sqlite3.connect(site.world.url.removeprefix("sqlite:///"))) as database:
        return list(database.iterdump())


async def test_what_is_sent_twice_counts_once_and_what_is_changed_counts(site: Site) -> None:
    await with_amina(site)
    phone = site.visitor()
    page = await phone.reads(await asked(site))
    pages = [await phone.presses(label, page) for label in ("Yes", "Yes", "No", "Yes")]
    assert pages[0].said == pages[1].said
    assert "you now vote no" in pages[2].said
    assert "you now vote yes" in pages[3].said
    assert "Yes: 1. No: 0" in await result(site)


async def test_one_person_has_one_vote_whichever_door(site: Site) -> None:
    await founded(site)
    ana, ben = site.world.people("ana", "ben")
    await ben.says("/member join government")
    await ana.says('/poll open "Shall we meet on Monday?" closes:"in 5 days"')
    assert (await ben.presses("Yes", on="P-1")).ok
    code = re.search(r"Your code: ([0-9A-Z-]+)", (await ben.whispers("/member link")).text)
    assert code
    browser = site.visitor()
    sign_in_page = await browser.reads("/in")
    wrong = await browser.presses("Open my inbox", sign_in_page, code="AAAA-BBBB-CCCC")
    assert "That code is not right" in wrong.said
    assert ">ben</a>" in (await browser.presses("Open my inbox", sign_in_page, code=code[1])).text
    page = await browser.reads("/harmattan/P-1")
    assert "you now vote no" in (await browser.presses("No", page)).said
    assert "Yes: 0. No: 1" in await result(site)


async def test_who_came_by_mail_needs_no_place_in_the_channel(site: Site) -> None:
    await founded(site)
    ben, chat = site.world.people("ben", "amina")
    await ben.says("/member join government")
    mailed, browser = site.visitor(), site.visitor()
    await joins(site, mailed)
    await browser.presses("Open my inbox", await browser.reads("/in"), code=await code_of(ben))
    created = await mailed.presses(
        "Use another account", await mailed.presses("Settings", await mailed.reads("/inbox"))
    )
    await chat.whispers(f"/member link {re.findall(r'[0-9A-Z]{4}-[0-9A-Z-]{9}', created.said)[0]}")
    assert (await chat.presses("Join them")).ok
    for actor in (ben, chat):
        await actor.leaves()
    listed = (await site.world.person("ana").says("/member list")).text
    assert (listed.count("left the channel"), "ben (left the channel)" in listed) == (1, True)


async def test_who_joins_twice_has_one_vote(site: Site) -> None:
    await founded(site)
    for _ in range(2):
        await joins(site, site.visitor())
    assert "2 members" in (await site.world.person("ana").says("/member list")).text


async def test_one_mailbox_is_one_request(site: Site) -> None:
    """At some providers a plus address belongs to someone else, so it must not open the first one's inbox."""
    await founded(site)
    links = []
    for address in ("mal+1@example.org", "mal+2@example.org"):
        await asks_to_join(site, site.visitor(), address)
        (email,) = site.letters.take()
        assert email["To"] == address
        links.append(link_in(email))
    first, second = [await site.visitor().reads(link) for link in links]
    browser = site.visitor()
    assert "is asked to let you in" in (await browser.presses("Join", first)).said
    other = site.visitor()
    result_page = await other.presses("Join", second)
    assert "Open the link that we sent to mal+1@example.org, and you are in." in result_page.said
    assert (await other.reads("/inbox")).status == 403
    (email,) = site.letters.take()
    assert email["To"] == "mal+1@example.org"
    await other.presses("Join", await other.reads(link_in(email)))
    ana = site.world.person("ana")
    assert (await ana.says("/member confirm")).text.count("wants to join") == 1
    refused = await asks_to_join(site, site.visitor(), "mal+4@example.org")
    assert refused.status == 429, "three e-mails an hour for a mailbox"


async def test_nobody_gets_an_account_without_an_address(site: Site) -> None:
    await founded(site)
    await asks_to_join(site, site.visitor())
    (email,) = site.letters.take()
    browser = site.visitor()
    action, form_data = (await browser.reads(link_in(email))).sends("Join")
    refused = await browser.sends(action, {**form_data, "f-role": "coordinator"})
    assert (refused.status, "You are here as Amina Diallo." in refused.said) == (409, True)
    assert (await browser.reads("/inbox")).status == 403
    corrected = {"f-role": "", "f-stakeholder": "civil society"}
    assert "is asked to let you in" in (await browser.presses("Join", refused, **corrected)).said
    await lets_in(site)


async def test_a_coordinator_lets_somebody_in(site: Site) -> None:
    await founded(site)
    ana = site.world.person("ana")
    assert (await ana.says('/member import "Kofi, civil society"')).ok
    created = await ana.says('/member link who:"Kofi"')
    assert created.ok, created.text
    link, code = re.search(r"http\S+/in/\S+", created.text), re.search(r"phone: ([0-9A-Z-]+)", created.text)
    assert link
    assert code
    kofi = site.visitor()
    assert "You are here as Kofi." in (await kofi.reads(link[0])).said
    by_phone = site.visitor()
    inbox = await by_phone.presses("Open my inbox", await by_phone.reads("/in"), code=code[1])
    assert ">Kofi</a>" in inbox.text
    refused = await ana.says("/member link who:ana")
    assert "gets a link there" in refused.text, "nobody acts for those who can do it themselves"


async def test_a_missing_reason_brings_the_form_back(site: Site) -> None:
    await with_amina(site)
    phone = site.visitor()
    page = await phone.reads(await asked(site, rest="method:consent"))
    form = await phone.presses("Object", page)
    again = await phone.presses("Post objection", form, **{"f-text": "", "f-resolve": "Wait for the budget."})
    assert "Wait for the budget." in again.text
    assert "fault" in again.text
    posted = await phone.presses("Post objection", again, **{"f-text": "There is no money."})
    assert "Objection posted: “There is no money.”" in posted.said


@pytest.mark.slow
async def test_nobody_has_to_type_a_command(site: Site) -> None:
    """Wherever a chat reply suggests a command, the web page shows a button."""
    await founded(site)
    code = re.search(r"Your code: (\S+)", (await site.world.person("ana").says("/member link")).text)
    assert code
    ana = site.visitor()
    await ana.presses("Open my inbox", await ana.reads("/in"), code=code[1])
    for path, spec in site.world.app.engine.specs.items():
        if spec.command.read_only or path in (
            "privacy erase",
            "member leave",
            "group close",
            "account signout",
        ):
            continue
        form = await ana.reads(f"/harmattan/ask/{path.replace(' ', '.')}")
        if not (submit_button := _SENDS.search(form.text)):
            continue
        for fields in ({}, {f"f-{name}": "nonsense" for name in spec.by_name}):
            response = await ana.presses(submit_button[1], form, **fields)
            assert "<code>/" not in response.text or path == "member link", (path, response.said)
            assert "no parameter" not in response.said, (path, response.said)
    form = await ana.reads("/harmattan/ask/reminder.done")
    refused = await ana.presses("Send", form, **{"f-reminder": "N-7"})
    assert "I cannot find this reminder. To see yours: My reminders" in refused.said
    assert "You have no reminders" in (await ana.presses("My reminders", refused)).said


async def test_a_text_that_is_too_long_is_told(site: Site) -> None:
    """The form keeps the text, unless it exceeds the request size limit."""
    await with_amina(site)
    phone = site.visitor()
    form = await phone.presses("Object", await phone.reads(await asked(site, rest="method:consent")))
    again = await phone.presses("Post objection", form, **{"f-text": "long " * 1000})
    assert again.status == 409
    assert "long " * 1000 in again.text
    huge = await phone.presses("Post objection", form, **{"f-text": "long " * 40_000})
    assert (huge.status, "Your text is too long" in huge.said) == (413, True)


async def test_a_changed_question_does_not_take_an_old_vote(site: Site) -> None:
    await with_amina(site)
    phone = site.visitor()
    page = await phone.reads(await asked(site))
    assert (await site.world.person("ana").says('/poll amend P-1 question:"Shall we meet on Friday?"')).ok
    late = await phone.presses("Yes", page)
    assert "The question has just changed." in late.said
    assert late.status == 409
    assert "You voted yes." in (await phone.presses("Yes", late)).said


async def test_who_comes_too_early_is_reminded(site: Site) -> None:
    phone = await with_amina(site)
    ana = site.world.person("ana")
    assert (await ana.says('/poll open "Shall we meet on Monday?" opens:"in 2 days" closes:"in 5 days"')).ok
    page = await phone.reads("/harmattan/P-1")
    assert "Not open yet Voting opens in 2 days" in page.said
    posted = await phone.presses("Remind me", page)
    assert "in 2 days" in posted.said
    assert "P-1" in posted.said
    assert posted.status == 200


async def test_an_old_page_does_nothing(site: Site) -> None:
    await with_amina(site)
    phone = site.visitor()
    page = await phone.reads(await asked(site))
    await site.world.passes(hours=25)
    old = await phone.presses("Yes", page)
    assert (old.status, "This page is too old" in old.said) == (403, True)


async def test_who_left_the_group_can_do_nothing_there(site: Site) -> None:
    phone = await with_amina(site)
    form = await phone.presses("Add action", await phone.reads("/inbox"))
    assert (await site.world.person("ana").says('/member remove "Amina Diallo" reason:"moved"')).ok
    refused = await phone.presses("Add action", form, **{"f-text": "Send the draft"})
    assert refused.status == 404, "for them there is no such group any more"


async def test_an_address_that_refuses_is_told_to_the_coordinator(site: Site) -> None:
    await with_amina(site)
    await asked(site)
    ana = site.world.person("ana")
    site.letters.refused.add(MAIL)
    await ana.says('/poll open "Who brings the tea?" options:"ana, ben" closes:"in 5 days"')
    await site.world.passes(days=3)
    assert "Email to Amina Diallo does not arrive. Only they can change" in (await ana.whispers("/me")).text


async def test_who_facilitates_reads_the_answers(site: Site) -> None:
    """The coordinator uses chat, and has added an email address in the browser."""
    await with_amina(site)
    ana, browser = site.world.person("ana"), site.visitor()
    code = re.search(r"Your code: ([0-9A-Z-]+)", (await ana.whispers("/member link")).text)
    assert code
    inbox = await browser.presses("Open my inbox", await browser.reads("/in"), code=code[1])
    await browser.presses("Use this address", inbox, mail="ana@example.org")
    (email,) = site.letters.take()
    saved = await browser.presses("Use this address", await browser.reads(link_in(email)))
    assert "Your email address is now ana@example.org." in saved.said
    assert (await ana.says('/poll open "Shall we meet on Monday?" closes:"in 5 days"')).ok
    await site.world.passes(days=1)
    (email,) = site.letters.take()
    assert (email["To"], email["Reply-To"]) == (MAIL, "ana <ana@example.org>")
    assert "You can answer this e-mail: ana reads it." in text_of(email)


async def test_unsubscribing_takes_one_click(site: Site) -> None:
    await with_amina(site)
    ana = site.world.person("ana")
    await ana.says('/poll open "Shall we meet on Monday?" closes:"in 5 days"')
    await site.world.passes(days=1)
    (email,) = site.letters.take()
    assert email["Subject"] == "Vote by Tue 8 Dec: Shall we meet on Monday?"
    assert re.search(r"Closes Tue 8 Dec 2026, \d\d:\d\d UTC", text_of(email))
    confirmation = await site.visitor().reads(email["List-Unsubscribe"].strip("<>"))
    assert "Stop all e-mails? Stop them One a week" in confirmation.said
    response = await site.visitor().sends(
        email["List-Unsubscribe"].strip("<>"), {"List-Unsubscribe": "One-Click"}
    )
    assert response.status == 200
    await ana.says('/poll open "Who brings the tea?" options:"ana, ben" closes:"in 5 days"')
    await site.world.passes(days=6)
    assert not site.letters.take()


@pytest.mark.parametrize("label", ["Sign out on this device", "Sign out everywhere"])
async def test_leaving_ends_the_links_too(label: str, site: Site) -> None:
    """Links remain in the browser history of a shared phone."""
    await with_amina(site)
    link = await asked(site)
    phone = site.visitor()
    await phone.presses("Yes", await phone.reads(link))
    out = await phone.presses(label, await phone.reads("/inbox"))
    assert "You are signed out" in out.said
    assert "cookies" in out.headers["Clear-Site-Data"]
    assert (await phone.reads("/inbox")).status == 403
    assert "This link has ended" in (await phone.reads(link)).said


async def test_signing_out_ends_this_session_and_no_other(site: Site) -> None:
    """This includes links that were only viewed in the session, and any copy of its cookie."""
    await founded(site)
    laptop, phone = site.visitor(), site.visitor()
    await joins(site, laptop)
    links = [await asked(site)]
    for _ in range(2):
        await site.world.passes(minutes=1)
        await site.visitor().presses("Send me my link", await site.visitor().reads("/in"), mail=MAIL)
        links += map(link_in, site.letters.take())
    await phone.presses("Yes", await phone.reads(links[0]))
    await phone.reads(links[1])
    (copied,) = (cookie.value for cookie in phone.http.cookie_jar)
    await phone.presses("Sign out on this device", await phone.reads("/inbox"))
    assert (await phone.reads("/inbox", Cookie=f"convenor={copied}")).status == 403
    assert [(await site.visitor().reads(link)).status for link in links] == [403, 403, 200]
    assert (await laptop.reads("/inbox")).status == 200
    assert "now vote no." in (await laptop.presses("No", await laptop.reads("/harmattan/P-1"))).said
    await laptop.presses("Sign out everywhere", await laptop.reads("/inbox"))
    assert (await site.visitor().reads(links[2])).status == 403


async def test_who_wants_to_stays_signed_in_for_30_days(site: Site) -> None:
    phone = await with_amina(site)
    inbox = await phone.reads("/inbox")
    (session,) = phone.http.cookie_jar
    assert not session["max-age"]
    assert (await phone.presses("Keep me signed in on this device", inbox)).status == 200
    (session,) = phone.http.cookie_jar
    assert session["max-age"] == str(30 * 24 * 60 * 60)
    await site.world.passes(days=29)
    assert (await phone.reads("/inbox")).status == 200
    await site.world.passes(days=2)
    assert (await phone.reads("/inbox")).status == 403


async def test_a_link_is_good_until_a_week_after_the_close(site: Site) -> None:
    await with_amina(site)
    assert (
        await site.world.person("ana").says('/poll open "Shall we meet on Monday?" closes:"in 40 days"')
    ).ok
    await site.world.passes(days=1)
    link = link_in(site.letters.take()[0])
    await site.world.passes(days=38)
    phone = site.visitor()
    assert "You voted yes." in (await phone.presses("Yes", await phone.reads(link))).said
    await site.world.passes(days=7)
    assert "Passed." in (await phone.reads(link)).said
    await site.world.passes(days=3)
    assert "This link has ended" in (await phone.reads(link)).said


async def test_a_first_vote_costs_little(site: Site) -> None:
    await with_amina(site)
    assert (
        await site.world.person("ana").says('/poll open "Shall we meet on Monday?" closes:"in 5 days"')
    ).ok
    await site.world.passes(days=1)
    (email,) = site.letters.take()
    assert len(email.as_bytes()) < 10_000
    phone = site.visitor()
    page = await phone.reads(link_in(email))
    sheet = await phone.reads(STYLE)
    voted = await phone.presses("Yes", page)
    assert "You voted yes." in voted.said
    assert sum(int(response.headers["Content-Length"]) for response in (page, sheet, voted)) < 15_000


async def test_one_e_mail_a_day_at_most_and_on_mondays_the_week(site: Site) -> None:
    await with_amina(site)
    ana = site.world.person("ana")
    for number in range(14):  # Two polls a day, starting on Thursday.
        await ana.says(f'/poll open "Question {number}?" closes:"in 5 days"')
        await site.world.passes(hours=12)
    letters = site.letters.take()
    days = [email["Date"].datetime.strftime("%a") for email in letters]
    assert days == ["Fri", "Sat", "Sun", "Mon", "Tue", "Wed", "Thu"], "a weekend holds back no question"
    weekly = ["This week" in text_of(email) for email in letters]
    assert weekly == [day == "Mon" for day in days]


async def test_an_old_link_tells_what_came_of_it(site: Site) -> None:
    await with_amina(site)
    link = await asked(site)
    phone = site.visitor()
    await phone.presses("Yes", await phone.reads(link))
    await site.world.passes(days=31)
    old = await site.visitor().reads(link)
    assert "This link has ended" in old.said
    assert "Passed 8 December 2026. Yes: 1. No: 0." in old.said


async def test_what_chat_says_of_the_record_leads_there(site: Site) -> None:
    await founded(site)
    ana, visitor = site.world.person("ana"), site.visitor()
    checked = (await ana.says("/record verify")).text.split()
    (file,) = (word for word in checked if word.endswith("/harmattan/record.json"))
    assert '"entries"' in (await visitor.reads(file.removeprefix(site.url))).text
    (link,) = (word for word in (await ana.says("/digest now")).text.split() if "/record#" in word)
    page, _, fingerprint = link.removeprefix(site.url).partition("#")
    assert "still in the record" in (await visitor.reads(f"{page}?fingerprint={fingerprint}")).said
