"""Email invitations, from importing a member list to the first vote."""

from __future__ import annotations

from functools import partial

import pytest

from bot.ports import EmailQuota
from commands.general.members.handlers import invitations
from storage.session import UnitOfWork
from tests.support.expected_views import as_in_book
from tests.support.scenarios.invitations import HLA, KAJA, LIST, begun, invites, letters
from tests.support.site import Site, link_in, opened, text_of


async def test_quotes_around_a_pasted_address_are_stripped(site: Site) -> None:
    _, outcome = await invites(site, await begun(site), f"\"'{KAJA}', civil society | ‘{HLA}’, government\"")
    assert set(outcome) == {KAJA, HLA}


async def test_a_malformed_address_is_refused_with_its_line_number(site: Site) -> None:
    ana = await begun(site)
    preview = await ana.says(f'/member import "{KAJA}, civil society | dia..m@gov.example, government"')
    assert "Line 2: dia..m@gov.example is" in preview.text
    assert (await ana.presses("Send invitations")).ok
    assert set(await letters(site)) == {KAJA}


async def test_from_a_pasted_list_to_a_counted_vote(site: Site) -> None:
    ana = await begun(site)
    await ana.says(f"/member import {LIST} | Kofi, government")
    as_in_book(
        "invite-preview", site.world.answer, who="Kaja Petersen", who2="Hla", text2="Kofi", group="Harmattan"
    )
    assert not await letters(site), "nothing is sent before somebody has looked"
    assert "Kaja" not in (await ana.says("/member list")).text

    outcome, emails = await invites(site, ana)
    assert outcome.text == "Invited: Kaja Petersen and Hla"
    email = emails[KAJA]
    assert email["Subject"] == "You are invited to a group: please vote by Tue 8 Dec"
    assert email["From"] == "Convenor <bot@example.org>", "nobody has accepted yet"
    assert "ana invites you to the group “Harmattan”." in text_of(email)
    assert "“Shall we publish the draft?”" in text_of(email)
    link = link_in(email)
    assert len(link.partition("/in/")[2]) == 26
    assert len(text_of(email).split()) <= 90
    assert len(email.as_bytes()) < 6000

    page = await site.visitor().reads(link)
    assert "ana invites you to Harmattan. You are Kaja Petersen. You represent: civil society." in page.said
    listed = (await ana.says("/member list")).text
    assert "Kaja Petersen (invited)" in listed, "opening the link changes nothing"
    assert "You voted yes." in (await site.visitor().presses("Yes", page)).said
    listed = (await ana.says("/member list")).text
    assert "Kaja Petersen (invited)" not in listed
    assert "Hla (invited)" in listed
    assert (await ana.presses("Yes", on="P-1")).ok
    assert "2 of 3 voted." in (await site.world.passes(minutes=1)).post()
    later = (await invites(site, ana, "kofi@gov.example"))[1]["kofi@gov.example"]
    assert later["From"] == "Harmattan <bot@example.org>"
    assert later["Subject"] == "ana invites you to Harmattan: please vote by Tue 8 Dec"


async def test_who_is_invited_gets_one_reminder_and_no_more(site: Site) -> None:
    ana = await begun(site)
    await invites(site, ana)
    assert not await letters(site, days=5)
    reminded = await letters(site, days=1, hours=1)
    assert reminded[KAJA]["Subject"] == "Closes Tue 8 Dec: a vote to which you are invited"
    assert (await ana.says('/poll open "Who brings the tea?" closes:"in 9 days"')).ok
    assert not await letters(site, days=40)


async def test_many_are_reminded_some_at_a_time(site: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    await invites(site, await begun(site))
    monkeypatch.setattr(invitations, "BATCH_SIZE", 1)
    assert set(await letters(site, days=6, hours=1)) == {KAJA, HLA}


async def test_one_click_declines_and_nobody_is_asked_again(site: Site) -> None:
    ana = await begun(site)
    _, emails = await invites(site, ana)
    unsubscribe_url = emails[KAJA]["List-Unsubscribe"].strip("<>")
    confirmation = await site.visitor().reads(unsubscribe_url)
    assert "Hla" in (await ana.says("/member list")).text
    assert (
        "You get no more e-mails from Harmattan."
        in (await site.visitor().presses("I do not want to join", confirmation)).said
    )
    response = await site.visitor().sends(
        emails[HLA]["List-Unsubscribe"].strip("<>"), {"List-Unsubscribe": "One-Click"}
    )
    assert response.status == 200
    assert "1 member" in (await ana.says("/member list")).text
    again = await ana.says(f"/member import {LIST}")
    assert "Kaja Petersen does not want to join." in again.text
    assert not await letters(site, days=7)


@pytest.mark.slow
async def test_a_thousand_addresses_wait_until_three_people_have_come(site: Site) -> None:
    ana = await begun(site)
    member_list = "\n".join(f"p{number}@many.example, government" for number in range(200))
    form = await ana.opens("/member import")
    assert (await ana.fills(form, list=member_list)).ok
    outcome = await ana.presses("Send invitations")
    assert "150 more invitations follow by themselves, once 3 people have answered theirs." in outcome.text
    first = await letters(site)
    assert len(first) == 50
    assert not await letters(site, days=2)
    for email in [*first.values()][:3]:
        browser = site.visitor()
        await browser.presses("Yes", await browser.reads(link_in(email)))
    site.letters.refused |= {f"p{number}@many.example" for number in range(50, 200)}
    site.letters.take()
    assert not await letters(site, days=2), "when many are refused, nobody more is invited"
    assert "Many addresses are refused." in (await ana.says("/inbox")).text


async def test_an_address_that_is_refused_can_be_corrected(site: Site) -> None:
    ana = await begun(site)
    site.letters.refused.add(KAJA)
    await invites(site, ana)
    assert "E-mail to Kaja Petersen does not arrive." in (await ana.says("/inbox")).text
    await ana.says("/member invite")
    as_in_book("invited-list", site.world.answer, who="Hla", who2="Kaja Petersen")
    assert (await ana.says('/member invite "Kaja Petersen" address:kaja@home.example')).ok
    (email,) = (await letters(site)).values()
    assert email["To"] == "kaja@home.example"
    assert "does not arrive" not in (await ana.says("/inbox")).text
    page = await site.visitor().reads(link_in(email))
    assert "You voted yes." in (await site.visitor().presses("Yes", page)).said
    assert "3 members" in (await ana.says("/member list")).text


async def test_invited_again_is_the_one_reminder(site: Site) -> None:
    ana = await begun(site)
    await invites(site, ana)
    assert (await ana.says("/member invite Hla")).ok
    assert [*await letters(site)] == [HLA]
    assert "gets no more e-mails" in (await ana.says("/member invite Hla")).text
    assert [*await letters(site, days=6, hours=1)] == [KAJA]


async def test_the_name_of_somebody_who_is_invited_opens_nothing(site: Site) -> None:
    """A coordinator who knows that it is the same person must transfer the membership."""
    ana = await begun(site)
    _, emails = await invites(site, ana)
    (hla,) = site.world.people("Hla")
    await hla.says("/join civil society")
    assert "facilitator" not in (await hla.says("/member show")).text
    assert "On your list: Hla, facilitator, government." in (await ana.says("/member confirm")).text
    assert (await ana.presses("Give this seat")).ok
    assert "Hla (facilitator)" in (await ana.says("/member list")).text
    assert "Yes" not in (await site.visitor().reads(link_in(emails[HLA]))).said, "the link went with the seat"


async def test_who_invites_somebody_gets_no_way_into_their_other_groups(site: Site) -> None:
    ana = await begun(site)
    _, emails = await invites(site, ana)
    browser = site.visitor()
    await browser.presses("Yes", await browser.reads(link_in(emails[KAJA])))
    eve = site.world.person("eve")
    assert (await eve.says('/group create "Other"', "other")).ok
    assert (await eve.says("/join government", "other")).ok
    preview = await eve.says(f"/member import Somebody <{KAJA}>", "other")
    assert "Kaja" not in preview.text, "nobody learns whose address it is"
    assert (await eve.presses("Send invitations")).ok
    (email,) = (await letters(site)).values()
    assert email["To"] == KAJA
    refused = await eve.says("/member link who:Somebody", "other")
    assert "/in/" not in refused.text
    assert [*await letters(site)] == [KAJA]
    page = await site.visitor().reads(link_in(email))
    assert "eve invites you to Other. You are Somebody." in page.said


async def test_three_of_55_who_are_invited_do_not_decide(site: Site) -> None:
    """Invitees count even while their invitation is held back."""
    ana = await begun(site)
    _, emails = await invites(site, ana, " | ".join(f"p{number}@many.example" for number in range(54)))
    for email in [*emails.values()][:3]:
        browser = site.visitor()
        await browser.presses("Yes", await browser.reads(link_in(email)))
    assert "3 of 55 voted, 11 needed." in (await site.world.passes(minutes=1)).post()
    assert "After 3 days, 11 are enough." in (await ana.says("/group charter")).text
    opened_poll = await ana.says('/poll open "Shall we meet?" quorum:1/2 closes:"in 9 days"')
    assert "0 of 55 voted, 28 needed." in opened_poll.post()
    assert "Yes: 3. No: 0. This is advice: 11 votes decide." in (await site.world.passes(days=7)).outcome()


async def test_a_stakeholder_group_that_is_only_invited_is_not_passed_over(site: Site) -> None:
    ana = site.world.person("ana")
    await ana.says('/group create "Harmattan" rules:balanced')
    await ana.says("/join government")
    await ana.says('/poll open "Shall we meet?" closes:"in 7 days"')
    await ana.presses("Yes")
    _, emails = await invites(site, ana)
    browser = site.visitor()
    await browser.presses("Yes", await browser.reads(link_in(emails[HLA])))
    assert (await site.world.passes(days=7)).outcome().startswith("No result.")


async def test_who_is_invited_corrects_what_others_see(site: Site) -> None:
    ana = await begun(site)
    _, emails = await invites(site, ana)
    browser = site.visitor()
    form = await browser.presses("That is wrong", await browser.reads(link_in(emails[HLA])))
    assert "What others see of you" in form.said
    fields = {"f-name": "Hla Win", "f-stakeholder": "astronauts", "f-affiliation": "Yangon University"}
    assert (await browser.presses("Save", form, **fields)).status == 409, "there is no such stakeholder group"
    fields["f-stakeholder"] = "government"
    assert (
        "you are Hla Win. You represent: government" in (await browser.presses("Save", form, **fields)).said
    )
    assert "Hla Win (facilitator)" in (await ana.says("/member list")).text


async def test_who_joins_in_a_chat_and_was_invited_by_e_mail_is_one_person(site: Site) -> None:
    """Only the invited address can confirm the merge."""
    ana = await begun(site)
    await invites(site, ana)
    (hla,) = site.world.people("Hla")
    assert "Hla is invited by e-mail. Is that you?" in (await hla.says("/join civil society")).text
    assert (await hla.says("/vote P-1 no")).ok
    await hla.says("/join")
    assert (await hla.says(f'/member same "{HLA}"')).ok
    assert (await hla.says(f'/member same "{HLA}"')).ok
    (email,) = (await letters(site)).values()
    assert email["To"] == HLA
    assert "Are you Hla on" in email["Subject"]
    assert "Hla (invited)" in (await ana.says("/member list")).text
    browser = site.visitor()
    page = await browser.presses("Yes, that is me", await browser.reads(link_in(email)))
    assert "You are one person in Harmattan now" in page.said
    listed = (await ana.says("/member list")).text
    assert "Hla (facilitator)" in listed
    assert "3 members" in listed
    assert "You voted no" in (await hla.says("/poll show P-1")).text, "the vote came along"


async def test_a_coordinator_sees_who_may_be_one_person(site: Site) -> None:
    ana = await begun(site)
    await invites(site, ana)
    assert (await ana.says("/group set public:yes")).ok
    await site.world.passes(hours=49)
    site.letters.take()
    for address in ("a@example.org", "b@example.org"):
        browser = site.visitor()
        form = await browser.reads("/harmattan/ask/member.join")
        fields = {"f-own_name": "Hla", "f-own_mail": address, "f-stakeholder": "government"}
        await browser.presses("Join", form, **fields)
        (email,) = site.letters.take()
        await browser.presses("Join", await browser.reads(link_in(email)))
    applications = (await ana.says("/member confirm")).text
    assert "2 people asked from one connection today." in applications
    assert "On your list: Hla, facilitator, government, with another address." in applications


async def test_where_everybody_starts_groups_the_server_has_a_budget_for_new_addresses(
    story_url: str,
) -> None:
    """Other groups have nearly exhausted the quota. Deferred invitations are sent the next day."""
    async with opened(story_url, CONVENOR_START="everybody") as site:
        world, ana = site.world, await begun(site)
        for quota in (EmailQuota.NEW_GROUPS, EmailQuota.LINKS):
            spend = partial(
                UnitOfWork.spend_new_addresses, budget=quota, at=world.now, wanted=quota.a_day - 1
            )
            await world.app.store.write(spend)
        outcome, emails = await invites(site, ana)
        assert "This server sends no more invitations today. 1 waits" in outcome.text
        assert [*emails] == [KAJA]
        assert "no more new addresses today" in (await ana.says("/group home add dnswg@example.org")).text
        for number, status in enumerate((200, 429)):
            browser = site.visitor()
            fields = {
                "f-name": "Tea",
                "f-own_name": "Eve",
                "f-own_mail": f"eve{number}@example.org",
                "f-zone": "Accra",
            }
            preview = await browser.presses("Continue", await browser.reads("/start"), **fields)
            assert (await browser.presses("Send me the link", preview)).status == status
        assert [email["Subject"] for email in site.letters.take()] == ["Start your group"]
        assert not await letters(site, hours=12)
        assert [*await letters(site, hours=6)] == [HLA]
