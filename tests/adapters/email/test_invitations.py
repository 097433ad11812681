"""Email invitations, from importing a member list to the first vote."""

from functools import partial

import pytest
from syrupy.assertion import SnapshotAssertion

from bot.ports.store import EmailQuota
from storage.account import delivery_log
from storage.polls.polls import Poll
from storage.session import UnitOfWork
from tests.support.chat.cards import read_turnout
from tests.support.chat.notation import format_view
from tests.support.scenarios.invitations import (
    HLA,
    KAJA,
    MEMBER_LIST,
    collect_emails,
    open_draft_poll,
    send_invitations,
)
from tests.support.scenarios.web_members import create_web_group
from tests.support.web.site import Site, get_email_link, get_email_text, open_site


async def test_quotes_around_a_pasted_address_are_stripped(site: Site) -> None:
    ana = await create_web_group(site, is_public=False)
    await open_draft_poll(site)
    _, outcome = await send_invitations(site, ana, f"\"'{KAJA}', civil society | ‘{HLA}’, government\"")
    assert set(outcome) == {KAJA, HLA}


async def test_a_malformed_address_is_refused_with_its_line_number(site: Site) -> None:
    ana = await create_web_group(site, is_public=False)
    await open_draft_poll(site)
    preview = await ana.send(f'/member import "{KAJA}, civil society | dia..m@gov.example, government"')
    assert "Line 2: dia..m@gov.example is not a valid email address." in preview.text
    await ana.click("Send invitations")
    assert set(await collect_emails(site)) == {KAJA}


async def test_imported_member_is_invited_and_can_vote(site: Site, snapshot: SnapshotAssertion) -> None:
    ana = await create_web_group(site, is_public=False)
    await open_draft_poll(site)
    await ana.send(f"/member import {MEMBER_LIST} | Kofi, government")
    assert format_view(site.world.last_response) == snapshot
    assert not await collect_emails(site), "nothing is sent before somebody has looked"
    assert "Kaja" not in (await ana.send("/member list")).text

    outcome, emails = await send_invitations(site, ana)
    assert outcome.text == "Invited: Kaja Petersen and Hla"
    email = emails[KAJA]
    assert email["Subject"] == "You have been invited to join “Harmattan”: please vote by Tue 8 Dec"
    assert email["From"] == "Convenor <bot@example.org>", "nobody has accepted yet"
    assert "ana has invited you to this group." in get_email_text(email)
    assert "Shall we publish the draft?" in get_email_text(email)
    assert "you will still receive up to 12 emails" in " ".join(get_email_text(email).split())
    link = get_email_link(email)
    assert len(link.partition("/in/")[2]) == 26
    assert len(get_email_text(email).split()) <= 95
    assert len(email.as_bytes()) < 6000

    page = await site.make_client().get(link)
    assert "ana invites you to Harmattan Civil society" in page.visible_text
    listed = (await ana.send("/member list")).text
    assert "Kaja Petersen (invited)" in listed, "opening the link changes nothing"
    assert "Your vote: Yes" in (await site.make_client().click("Yes", page)).visible_text
    listed = (await ana.send("/member list")).text
    assert "Kaja Petersen (invited)" not in listed
    assert "Hla (invited)" in listed
    assert read_turnout((await ana.click("Yes", on="P-1")).get_post()) == (2, 3)
    later = (await send_invitations(site, ana, "kofi@gov.example"))[1]["kofi@gov.example"]
    assert later["From"] == "Harmattan <bot@example.org>"
    assert later["Subject"] == "ana invites you to join Harmattan: please vote by Tue 8 Dec"


async def test_poll_in_the_invitation_is_repeated_only_before_its_deadline(site: Site) -> None:
    ana = await create_web_group(site, is_public=False)
    await open_draft_poll(site)
    await send_invitations(site, ana)
    assert not await collect_emails(site, days=5)
    reminded = await collect_emails(site, days=1, hours=1)
    assert reminded[KAJA]["Subject"] == "Vote by Tue 8 Dec in “Harmattan”"
    assert "View result" in get_email_text((await collect_emails(site, days=3))[KAJA])
    assert not await collect_emails(site, days=40)


async def test_declining_removes_invitee_and_blocks_reinvitation(site: Site) -> None:
    ana = await create_web_group(site, is_public=False)
    await open_draft_poll(site)
    _, emails = await send_invitations(site, ana)
    unsubscribe_url = emails[KAJA]["List-Unsubscribe"].strip("<>")
    confirmation = await site.make_client().get(unsubscribe_url)
    assert "Hla" in (await ana.send("/member list")).text
    assert (
        "You will receive no further emails from Harmattan."
        in (await site.make_client().click("Decline invitation", confirmation)).visible_text
    )
    response = await site.make_client().post(
        emails[HLA]["List-Unsubscribe"].strip("<>"), {"List-Unsubscribe": "One-Click"}
    )
    assert response.status == 200
    assert [email["Subject"] for email in site.mail_server.take_emails()] == ["Invitation declined"] * 2
    assert "1 member" in (await ana.send("/member list")).text
    again = await ana.send(f"/member import {MEMBER_LIST}", expect="refusal")
    assert "Kaja Petersen has declined an invitation to this group." in again.text
    assert not await collect_emails(site, days=7)


@pytest.mark.slow
async def test_bulk_invitations_pause_until_three_accept_and_when_many_bounce(site: Site) -> None:
    ana = await create_web_group(site, is_public=False)
    await open_draft_poll(site)
    member_list = "\n".join(f"p{number}@many.example, government" for number in range(200))
    form = await ana.open_form("/member import")
    await ana.submit_form(form, list=member_list)
    outcome = await ana.click("Send invitations")
    assert (
        "Invitations are sent in stages. 150 more will be sent automatically once 3 people have accepted"
        " theirs." in outcome.text
    )
    first = await collect_emails(site)
    assert len(first) == 50
    assert not await collect_emails(site, days=2)
    for email in [*first.values()][:3]:
        browser = site.make_client()
        await browser.click("Yes", await browser.get(get_email_link(email)))
    site.mail_server.rejected_addresses |= {f"p{number}@many.example" for number in range(50, 200)}
    site.mail_server.take_emails()
    assert not await collect_emails(site, days=2), "when many are refused, nobody more is invited"
    assert "Many emails have bounced." in (await ana.send("/inbox")).text


async def test_rejected_address_can_be_corrected(site: Site) -> None:
    ana = await create_web_group(site, is_public=False)
    await open_draft_poll(site)
    site.mail_server.rejected_addresses.add(KAJA)
    await send_invitations(site, ana)
    assert "Kaja Petersen cannot be reached" in (await ana.send("/inbox")).text
    assert f"Kaja Petersen: Invitation to {KAJA} bounced" in (await ana.send("/member list")).text
    await ana.send('/member reinvite "Kaja Petersen" address:kaja@home.example')
    (email,) = (await collect_emails(site)).values()
    assert email["To"] == "kaja@home.example"
    assert "cannot be reached" not in (await ana.send("/inbox")).text
    page = await site.make_client().get(get_email_link(email))
    assert "Your vote: Yes" in (await site.make_client().click("Yes", page)).visible_text
    assert "3 members" in (await ana.send("/member list")).text


async def test_a_corrected_address_that_bounces_is_reported_again(site: Site) -> None:
    ana = await create_web_group(site, is_public=False)
    start = site.world.now
    site.mail_server.rejected_addresses |= {KAJA, "kaja@home.example"}
    await send_invitations(site, ana)
    await collect_emails(site, days=4)
    await ana.send('/member reinvite "Kaja Petersen" address:kaja@home.example')
    await collect_emails(site, days=4)
    entries = await site.world.read_db(lambda tx: delivery_log.list_log_entries(tx, start))
    assert sum(entry.notification.entity_key.startswith("unreachable ") for entry in entries) == 2


async def test_matching_an_invitees_name_grants_no_membership(site: Site) -> None:
    """A coordinator who knows that it is the same person must transfer the membership."""
    ana = await create_web_group(site, is_public=False)
    await open_draft_poll(site)
    _, emails = await send_invitations(site, ana)
    (hla,) = site.world.get_actors("Hla")
    await hla.send("/join civil society")
    assert "facilitator" not in (await hla.send("/member show")).text
    assert (
        "Possible match on the member list: Hla (facilitator, government)." in (await ana.send("/member approve")).text
    )
    await ana.click("Confirm identity")
    assert "Hla (facilitator)" in (await ana.send("/member list")).text
    assert "Yes" not in (await site.make_client().get(get_email_link(emails[HLA]))).visible_text, (
        "the link went with the seat"
    )


async def test_inviter_gains_no_access_to_invitees_other_groups(site: Site) -> None:
    ana = await create_web_group(site, is_public=False)
    await open_draft_poll(site)
    _, emails = await send_invitations(site, ana)
    browser = site.make_client()
    await browser.click("Yes", await browser.get(get_email_link(emails[KAJA])))
    eve = site.world.get_actor("eve")
    await eve.send('/group create "Other"', "other")
    await eve.send("/join government", "other")
    preview = await eve.send(f"/member import Somebody <{KAJA}>", "other")
    assert "Kaja" not in preview.text, "nobody learns whose address it is"
    await eve.click("Send invitations")
    (email,) = (await collect_emails(site)).values()
    assert email["To"] == KAJA
    refused = await eve.send("/account link who:Somebody", "other")
    assert "/in/" not in refused.text
    assert [*await collect_emails(site, days=1)] == [KAJA]
    page = await site.make_client().get(get_email_link(email))
    assert "You are listed as Somebody." in page.visible_text


async def test_invitees_count_towards_the_quorum(site: Site) -> None:
    """Invitees count even while their invitation is held back."""
    ana = await create_web_group(site, is_public=False)
    await open_draft_poll(site)
    _, emails = await send_invitations(site, ana, " | ".join(f"p{number}@many.example" for number in range(54)))
    for email in [*emails.values()][:3]:
        browser = site.make_client()
        await browser.click("Yes", await browser.get(get_email_link(email)))
    card = (await site.world.advance(minutes=1)).get_post()
    assert read_turnout(card) == (3, 55)
    assert "at least 11 members" in card
    assert "the quorum drops to 11." in (await ana.send("/charter show")).text
    opened_poll = await ana.send('/poll open "Shall we meet?" quorum:1/2 closes:"in 9 days"')
    card = opened_poll.get_post()
    assert read_turnout(card) == (0, 55)
    assert "at least 28 members" in card
    assert (
        "Yes: 3. No: 0. The result is non-binding because the quorum of 11 was not met."
        in (await site.world.advance(days=7)).get_poll_outcome()
    )


@pytest.mark.postgres
async def test_recall_needs_half_of_the_voters_including_invitees(site: Site) -> None:
    """A secret vote does not accept an invitation, so an invitee may have taken part all along."""
    ana = await create_web_group(site, is_public=False)
    ben = site.world.get_actor("ben")
    await ana.send("/member add @ben @cleo @dan @eve @finn")
    await ana.send('/poll "Adopt?" closes:"in 7 days"')
    for voter in (ana, ben):
        await voter.send("/vote P-1 yes")
    await site.world.advance(days=8)
    await send_invitations(site, ana, " | ".join(f"p{number}@many.example" for number in range(10)))
    await ben.send("/member recall @ana")
    assert await site.world.read_db(lambda tx: tx.get_one(Poll, 2).rules.decision_quorum) == 8


async def test_stakeholder_group_with_only_invitees_still_counts(site: Site) -> None:
    ana = site.world.get_actor("ana")
    await ana.send('/group create "Harmattan" rules:balanced')
    await ana.send("/join government")
    await ana.send('/poll open "Shall we meet?" closes:"in 7 days"')
    await ana.click("Yes")
    _, emails = await send_invitations(site, ana)
    browser = site.make_client()
    await browser.click("Yes", await browser.get(get_email_link(emails[HLA])))
    assert "Last call" in (await site.world.advance(days=7)).get_poll_outcome()
    assert (await site.world.advance(days=3)).get_poll_outcome().startswith("No result.")


async def test_invitee_can_correct_their_profile(site: Site) -> None:
    ana = await create_web_group(site, is_public=False)
    await open_draft_poll(site)
    _, emails = await send_invitations(site, ana)
    browser = site.make_client()
    form = await browser.click("Correct my details", await browser.get(get_email_link(emails[HLA])))
    assert "Your profile" in form.visible_text
    fields = {"f-name": "Hla Win", "f-stakeholder": "astronauts", "f-affiliation": "Yangon University"}
    assert (await browser.click("Save", form, **fields, expect="refusal")).status == 409, (
        "there is no such stakeholder group"
    )
    fields["f-stakeholder"] = "government"
    assert "Hla Win" in (await browser.click("Save", form, **fields)).visible_text
    assert "Hla Win (facilitator)" in (await ana.send("/member list")).text


async def test_chat_account_is_merged_with_email_invitation(site: Site) -> None:
    """Only the invited address can confirm the merge."""
    ana = await create_web_group(site, is_public=False)
    await open_draft_poll(site)
    await send_invitations(site, ana)
    (hla,) = site.world.get_actors("Hla")
    assert (
        "A person named Hla has already been invited by email. Is that you?"
        in (await hla.send("/join civil society")).text
    )
    await hla.send("/vote P-1 no")
    await hla.send(f'/member claim "{HLA}"')
    await hla.send(f'/member claim "{HLA}"')
    (email,) = (await collect_emails(site)).values()
    assert email["To"] == HLA
    assert "Are you Hla on" in email["Subject"]
    assert "Hla (invited)" in (await ana.send("/member list")).text
    browser = site.make_client()
    await browser.click("Yes, that is me", await browser.get(get_email_link(email)))
    listed = (await ana.send("/member list")).text
    assert "Hla (facilitator)" in listed
    assert "3 members" in listed
    assert "You voted No" in (await hla.send("/poll show P-1")).text, "the vote came along"


async def test_coordinator_is_warned_of_possible_duplicate_applicants(site: Site) -> None:
    ana = await create_web_group(site, is_public=False)
    await open_draft_poll(site)
    await send_invitations(site, ana)
    await ana.send("/group settings public:yes")
    await site.world.advance(hours=49)
    site.mail_server.take_emails()
    for address in ("a@example.org", "b@example.org"):
        browser = site.make_client()
        form = await browser.get("/harmattan/ask/member.join")
        fields = {"f-own_name": "Hla", "f-own_mail": address, "f-stakeholder": "government"}
        await browser.click("Join", form, **fields)
        (email,) = site.mail_server.take_emails()
        await browser.click("Join", await browser.get(get_email_link(email)))
    applications = (await ana.send("/member approve")).text
    assert "2 requests to join were sent from the same network today." in applications
    assert (
        "Possible match on the member list: Hla (facilitator, government), with a different email address."
    ) in applications


async def test_open_server_limits_new_addresses_per_day(
    pooled_database_url: str,
) -> None:
    """Other groups have nearly exhausted the quota. Deferred invitations are sent the next day."""
    async with open_site(pooled_database_url, CONVENOR_START="everybody") as site:
        world = site.world
        ana = await create_web_group(site, is_public=False)
        await open_draft_poll(site)
        for quota in (EmailQuota.NEW_GROUP_INVITATIONS, EmailQuota.REQUESTED_LINKS):
            spend = partial(UnitOfWork.spend_email_quota, quota=quota, now=world.now, requested=quota.daily_limit - 1)
            await world.app.store.write(spend)
        outcome, emails = await send_invitations(site, ana)
        assert (
            "This server has reached its daily invitation limit. 1 invitation will be sent automatically"
            in outcome.text
        )
        assert [*emails] == [KAJA]
        assert (
            "This server has reached its daily limit for emails to new addresses"
            in (await ana.send("/group channel add dnswg@example.org", expect="refusal")).text
        )
        for number, status in enumerate((200, 429)):
            browser = site.make_client()
            fields = {
                "f-name": "Tea",
                "f-own_name": "Eve",
                "f-own_mail": f"eve{number}@example.org",
                "f-zone": "Accra",
            }
            preview = await browser.click("Continue", await browser.get("/start"), **fields)
            assert (
                await browser.click("Send me the link", preview, expect="success" if status == 200 else "refusal")
            ).status == status
        assert [email["Subject"] for email in site.mail_server.take_emails()] == ["Confirm your new group"]
        assert not await collect_emails(site, hours=12)
        assert [*await collect_emails(site, hours=6)] == [HLA]
