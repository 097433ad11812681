"""The limits of each kind of session, tested against insiders who try to act as another member."""

import re
from dataclasses import dataclass

import pytest

from bot.contracts.interactions import Form, Reply
from bot.framework.payloads import decode_payload, encode_payload
from bot.ports.store import MAX_INVITATIONS_PER_DAY
from bot.rendering.plain_text import render_plain_reply
from commands.polls.commands.editing import AddPollOption
from commands.polls.permissions import MANAGE_MENU_COMMANDS
from tests.adapters.email.imap_server import open_reply_mailbox
from tests.support.harness import Actor
from tests.support.scenarios.invitations import (
    HLA,
    KAJA,
    collect_emails,
    open_draft_poll,
    send_invitations,
    send_poll_to_invitees,
)
from tests.support.scenarios.linked_accounts import request_link_code
from tests.support.scenarios.new_groups import activate_group
from tests.support.scenarios.offices import (
    advance_past_poll,
    list_roll,
    open_nominations,
    read_reply,
)
from tests.support.scenarios.web_members import create_web_group
from tests.support.scenarios.web_sessions import (
    NEEDS_SESSION,
    THIEF,
    change_address,
    request_link,
    revert_address_change,
    sign_in,
    submit_command,
)
from tests.support.web.api_client import ApiClient
from tests.support.web.site import Site, WebClient, WebPage, get_email_link, get_email_text, open_site
from tests.support.web.site_snapshot import cached_site_setup

NEEDS_SIGN_IN = "For security, you must sign in again to do this"
FINAL = "cannot be viewed or changed"
WITHHELD = "A vote has been recorded for you. It is hidden until the poll closes"
BALLOT_PATHS = ("/harmattan/{}", "/ask/poll.vote?poll={}")


@dataclass
class GroupFixture:
    """A group with the secret poll P-1.

    Ana coordinates in chat, Kaja is invited by email, and Kofi has neither an address nor a chat account.
    """

    ana: Actor
    invitation: str


@cached_site_setup
async def make_group(site: Site) -> GroupFixture:
    ana = await create_web_group(site, is_public=False)
    await site.world.get_actor("ben").send("/join government")
    await ana.send('/member import "Kofi, civil society"')
    await ana.send("/group settings public:yes")
    await ana.send('/poll open "Dismiss the editor?" votes:secret closes:"in 20 days"')
    _, emails = await send_invitations(site, ana, f'"Kaja <{KAJA}>, civil society"')
    return GroupFixture(ana, get_email_link(emails[KAJA]))


async def read_poll(browser: WebClient) -> str:
    """Return the poll's page, after checking that its form preselects nothing that the page does not say."""
    text = (await submit_command(browser, "poll show", poll="P-1")).visible_text
    page = await browser.get("/harmattan/P-1")
    assert ("Your vote:" in page.visible_text) == ("Your vote:" in text)
    form = await browser.get("/ask/poll.vote?poll=P-1")
    assert "Your vote:" in text or not (reveals_vote(page) or reveals_vote(form))
    return text


def reveals_vote(page: WebPage) -> bool:
    """Return whether a page states the reader's vote, or marks it on a ballot."""
    marked = page.dom.select("[checked], [aria-current=true], [value$=no][selected]")
    return bool(marked or re.search("You voted|Your vote:", page.all_text))


# Memberships that a coordinator hands over


async def test_link_for_member_with_address_is_sent_only_to_that_address(site: Site) -> None:
    group, kaja = await make_group(site), site.make_client()
    await kaja.click("No", await kaja.get(group.invitation))
    await kaja.click("Accept invitation", await kaja.get(group.invitation))
    await collect_emails(site)
    reply = await group.ana.send('/account link who:"Kaja"')
    assert reply.text == "A sign-in link is being emailed to Kaja. No one else will receive it."
    (email,) = (await collect_emails(site)).values()
    assert email["To"] == KAJA
    assert "Your vote: No" in await read_poll(await sign_in(site, get_email_link(email)))
    assert (
        "has already been sent to Kaja today"
        in (await group.ana.send('/account link who:"Kaja"', expect="refusal")).text
    )

    assert (
        "Only they can change"
        in (await group.ana.send(f'/member reinvite "Kaja" address:"{THIEF}"', expect="refusal")).text
    )
    assert (
        "only they can erase"
        in (await group.ana.send('/privacy anonymise "Kaja" confirmed:yes', expect="refusal")).text
    )
    assert THIEF not in await collect_emails(site)

    # An import can invite a second member with the same name.
    await group.ana.send(f'/member import "Kaja <{THIEF}>, civil society" send:yes namesakes:different')
    namesake = await sign_in(site, get_email_link((await collect_emails(site))[THIEF]))
    assert "Your vote:" not in await read_poll(namesake)


async def test_coordinator_gets_no_link_for_a_member_without_an_address(site: Site) -> None:
    refused = await (await make_group(site)).ana.send('/account link who:"Kofi"', expect="refusal")
    assert ("Kofi has no email address." in refused.text, "/in/" in refused.text) == (True, False)
    assert not await collect_emails(site)
    refused = await site.world.get_actor("ana").send("/account link who:ben", expect="refusal")
    assert "can request a sign-in link there" in refused.text


async def test_a_corrected_address_neither_reads_nor_changes_an_earlier_secret_vote(site: Site) -> None:
    """Kaja votes in an old session, although her mailbox has refused the email about this poll."""
    group = await make_group(site)
    ana = group.ana
    kaja = await sign_in(site, await request_link(site, KAJA))
    await ana.send('/poll cancel P-1 "Too early" confirmed:yes')
    site.mail_server.rejected_addresses.add(KAJA)
    await ana.send('/poll open "Dismiss the editor?" votes:secret closes:"in 20 days"')
    await site.world.advance(days=2)
    await submit_command(kaja, "poll vote", poll="P-2", choice="no")
    await ana.send(f'/member reinvite "Kaja" address:"{THIEF}"')
    mailbox = await sign_in(site, await request_link(site, THIEF))
    assert "Your vote:" not in (await mailbox.get("/harmattan/P-2")).visible_text
    for path, values in (
        ("poll vote", {"choice": "yes"}),
        ("poll vote", {"choice": "-"}),
        ("poll recuse", {"confirmed": "yes"}),
    ):
        assert FINAL in (await submit_command(mailbox, path, poll="P-2", expect="refusal", **values)).visible_text


async def test_coordinator_cannot_attach_an_address_to_vote_in_own_recall(site: Site) -> None:
    ana = (await make_group(site)).ana
    await activate_group(site.world)
    await site.world.get_actor("ben").send("/member recall @ana")
    assert (
        "Please wait until the vote has concluded"
        in (await ana.send(f'/member reinvite "Kaja" address:"{THIEF}"', expect="refusal")).text
    )
    await ana.send(f'/member reinvite "Kofi" address:"{THIEF}"')
    mailbox = await sign_in(site, get_email_link((await collect_emails(site))[THIEF]))
    assert (
        "You are not eligible to vote"
        in (await submit_command(mailbox, "poll vote", poll="P-2", choice="no", expect="refusal")).visible_text
    )


@pytest.mark.parametrize("is_election", [False, True])
async def test_member_without_account_is_not_on_the_roll_of_an_office(site: Site, is_election: bool) -> None:
    ana, ben = (await make_group(site)).ana, site.world.get_actor("ben")
    await ana.send('/member role "Kofi" facilitator')
    await site.world.advance(days=15)
    if is_election:
        await open_nominations(ana, ben)
        await advance_past_poll(site.world)
    else:
        await ben.send("/member recall by:@ben")
    assert await list_roll(site.world, "P-3" if is_election else "P-2") == {"ana", "ben", "Kaja"}


@pytest.mark.parametrize(("days", "votes"), [(13, False), (14, True)])
async def test_attached_address_can_vote_in_recall_after_14_days(site: Site, days: int, votes: bool) -> None:
    ana = (await make_group(site)).ana
    await site.world.advance(days=15)
    await ana.send(f'/member reinvite "Kofi" address:"{THIEF}"')
    await site.world.advance(days=days)
    await site.world.get_actor("ben").send("/member recall @ana")
    assert ("Kofi" in await list_roll(site.world, "P-2")) is votes


async def take_over(site: Site, ana: Actor) -> WebClient:
    """Return a session as Kofi that the coordinator holds."""
    await ana.send(f'/member reinvite "Kofi" address:"{THIEF}"')
    await submit_command(
        await sign_in(site, get_email_link((await collect_emails(site))[THIEF])),
        "settings",
        messages="weekly",
    )
    return await sign_in(site, await request_link(site, THIEF))


async def test_coordinator_cannot_read_named_vote_before_poll_closes(site: Site) -> None:
    ana = (await make_group(site)).ana
    await ana.send('/poll open "Publish?" closes:"in 9 days"')
    await ana.send('/vote P-2 no for:Kofi reason:"Zebras"')

    spy = await take_over(site, ana)
    assert WITHHELD in (await spy.get("/harmattan/P-2")).visible_text
    pages = [await spy.get(path.format("P-2")) for path in BALLOT_PATHS]
    pages.append(await submit_command(spy, "poll show", poll="P-2"))
    pages.append(await spy.get("/inbox"))
    for page in pages:
        assert "Zebras" not in page.text
        assert not reveals_vote(page), page.visible_text
    assert not re.search('Zebras|"choice"', await read_export(spy))

    await site.world.advance(days=10)
    assert "Zebras" in await read_export(spy)


async def read_export(browser: WebClient) -> str:
    """Return the text of the data export."""
    return (await submit_command(browser, "privacy export")).text


async def test_a_withheld_vote_counts_until_it_is_replaced(site: Site) -> None:
    ana = (await make_group(site)).ana
    for question in ("Publish?", "Translate?"):
        await ana.send(f'/poll open "{question}" closes:"in 9 days"')
    for poll in ("P-2", "P-3"):
        await ana.send(f'/vote {poll} no for:Kofi reason:"Zebras"')
    holder = await take_over(site, ana)
    replaced = (await submit_command(holder, "poll vote", poll="P-3", choice="yes")).visible_text
    assert not re.search(r"Zebras|(?<!Yes/)\bno\b", replaced)
    assert "Your vote: Yes" in (await holder.get("/harmattan/P-3")).visible_text
    await site.world.advance(days=10)
    assert "Zebras" in await read_reply(ana, "/poll show P-2 section:votes")
    assert "Kofi yes" in await read_reply(ana, "/poll show P-3 section:votes")


async def test_attached_address_shows_vote_that_is_visible_to_all_members(site: Site) -> None:
    ana = (await make_group(site)).ana
    await ana.send('/charter propose majority overrides:"visibility=open"')
    await ana.send('/poll open "Publish?"')
    await ana.send("/vote P-2 no for:Kofi")
    assert "Your vote: No" in (await (await take_over(site, ana)).get("/harmattan/P-2")).visible_text


@pytest.mark.parametrize("has_left", [False, True])
async def test_a_coordinator_erases_a_member_who_has_no_account(site: Site, has_left: bool) -> None:
    ana = (await make_group(site)).ana
    if has_left:
        await ana.send('/member remove "Kofi" reason:"Moved away"')
    refusal = await ana.send('/privacy anonymise "Kofi" confirmed:yes', expect="refusal")
    assert "can still vote in P-1" in refusal.text
    await ana.send("/poll cancel P-1 confirmed:yes")
    await site.world.get_actor("ben").send('/privacy anonymise "Kofi" confirmed:yes', expect="refusal")
    assert "This cannot be undone." in (await ana.send('/privacy anonymise "Kofi"', expect="refusal")).text
    assert "has been erased" in (await ana.click("Erase data")).text
    record = (await ana.send("/audit show")).text
    assert ("Personal data erased by a coordinator" in record, "Kofi" in record) == (True, False)


# Who sees a secret vote


async def test_only_the_members_own_session_sees_a_secret_vote(site: Site) -> None:
    group, kaja = await make_group(site), site.make_client()
    await kaja.click("No", await kaja.get(group.invitation))
    kaja = await sign_in(site, await request_link(site, KAJA))
    assert "Your vote: No" in await read_poll(kaja)
    assert "Your vote: No" in (await kaja.get(group.invitation)).visible_text

    forwarded = site.make_client()
    page = await forwarded.get(group.invitation)
    assert ("Your secret vote has been recorded." in page.visible_text, "Your vote:" in page.visible_text) == (
        True,
        False,
    )
    action, form_data = page.get_submission("Yes")
    _, values = decode_payload(form_data["press"])
    for path in ("poll show", "poll vote"):
        payload = encode_payload(path, (("group", "1"), ("poll", values["poll"])))
        response = await forwarded.post(action, {**form_data, "press": payload})
        assert response.status == 200
        assert not reveals_vote(response)

    created = await submit_command(kaja, "token add", name="Script", scope="write")
    client = ApiClient(site.make_client(), re.findall(r"convenor_\S+", created.visible_text)[0])
    own_vote = (await client.get("polls/P-1"))["own_vote"]
    assert own_vote["ballot"] is None
    assert "Your secret vote has been recorded." in " ".join(own_vote["notices"])


async def test_no_command_reveals_another_members_secret_vote(site: Site) -> None:
    """A coordinator runs every read-only command before and after a member changes a secret vote."""
    ana, ben = (await make_group(site)).ana, site.world.get_actor("ben")
    paths = [path for path, spec in site.world.app.engine.signatures.items() if spec.command.read_only]
    lines = [
        *(f"/{path}" for path in paths if path != "privacy export"),
        "/poll show P-1",
        "/member show @ben",
    ]
    outputs = []
    for choice in ("no", "yes"):
        await ben.send(f"/vote P-1 {choice}")
        outputs.append(
            [
                render_plain_reply(reply, reply.locale)
                for line in lines
                if isinstance(reply := await site.world.dispatch(ana.make_request(line)), Reply)
            ]
        )
    assert outputs[0] == outputs[1]


# Forwarded links


@pytest.mark.parametrize("signs_out", [False, True])
async def test_previous_address_can_always_revert_a_hijacked_account(site: Site, signs_out: bool) -> None:
    thief = await sign_in(site, (await make_group(site)).invitation)
    created = await submit_command(await sign_in(site, await request_link(site, KAJA)), "token add", name="Script")
    client = ApiClient(site.make_client(), re.findall(r"convenor_\S+", created.visible_text)[0])
    first = (await change_address(site, thief, THIEF))[KAJA]
    second = (await change_address(site, thief, "second@example.net"))[THIEF]
    await submit_command(thief, "settings", messages="channel")
    if signs_out:
        await thief.click("Sign out everywhere", await thief.get("/account"))

    thief = await sign_in(site, await request_link(site, "second@example.net"))
    for path, values in (("privacy erase", {"confirmed": "yes"}), ("account link", {}), ("token add", {"name": "Spy"})):
        assert "can still be reversed" in (await submit_command(thief, path, expect="refusal", **values)).visible_text
    await site.world.advance(days=6, hours=23)
    await site.make_client().get(first)
    assert (await thief.get("/inbox")).status == 200, "opening the link changes nothing"
    site.mail_server.take_emails()

    for _double_click in range(2):
        assert "has been restored" in (await revert_address_change(site, first)).visible_text
    assert (await thief.get("/inbox")).status == 403
    assert (await client.get("/me")).status == 401
    assert (await revert_address_change(site, second, expect="refusal")).status == 403
    kaja = await sign_in(site, get_email_link((await collect_emails(site))[KAJA]))
    assert KAJA in (await kaja.get("/account")).dom.field_values
    assert "once a day" in (await submit_command(kaja, "settings")).visible_text
    assert "Your data has been erased." in (await submit_command(kaja, "privacy erase", confirmed="yes")).visible_text


async def test_a_change_of_address_is_final_after_seven_days(site: Site) -> None:
    kaja = await sign_in(site, (await make_group(site)).invitation)
    link = (await change_address(site, kaja, "kaja@example.net"))[KAJA]
    page = await site.make_client().get(link)
    assert (await site.make_client().get(f"{link}x")).status == 403
    await site.world.advance(days=7)
    assert (await site.make_client().click("Reverse the change", page, expect="refusal")).status == 403
    kaja = await sign_in(site, await request_link(site, "kaja@example.net"))
    assert "Your data has been erased." in (await submit_command(kaja, "privacy erase", confirmed="yes")).visible_text


async def test_a_change_of_address_ends_the_links_in_the_old_mailbox(site: Site) -> None:
    group = await make_group(site)
    kaja = await sign_in(site, group.invitation)
    await group.ana.send('/poll open "Tea?" closes:"in 9 days"')
    old_link = get_email_link((await collect_emails(site, days=1))[KAJA])
    ballot = await site.make_client().get(old_link)
    await kaja.click("Use this address", await kaja.get("/account"), mail="kaja@example.net")
    confirmation = get_email_link((await collect_emails(site))["kaja@example.net"])
    assert (await kaja.click("Use this address", await kaja.get(confirmation))).toast == "Email address changed"

    await site.make_client().click("Yes", ballot, expect="refusal")
    assert "has expired" in (await site.make_client().get(old_link)).visible_text
    assert "Sign out everywhere" in (await kaja.get("/account")).visible_text
    await revert_address_change(site, get_email_link((await collect_emails(site))[KAJA]))


async def test_a_previous_address_that_bounces_does_not_stop_emails_to_the_new_one(site: Site) -> None:
    group, kaja = await make_group(site), site.make_client()
    await kaja.click("Accept invitation", await kaja.get(group.invitation))
    site.mail_server.rejected_addresses.add(KAJA)
    await change_address(site, kaja, "kaja@example.net")
    await group.ana.send('/poll open "Tea?" closes:"in 9 days"')
    assert "kaja@example.net" in await collect_emails(site, days=2)


async def test_a_forwarded_link_neither_erases_nor_links_an_account(site: Site) -> None:
    thief = await sign_in(site, (await make_group(site)).invitation)
    code = await request_link_code(site.world.get_actor("sock"))
    for path, values in (
        ("privacy erase", {"confirmed": "yes"}),
        ("account link", {}),
        ("account link", {"code": code, "confirm": "yes"}),
    ):
        assert NEEDS_SIGN_IN in (await submit_command(thief, path, expect="refusal", **values)).visible_text

    await thief.click("Use this address", await thief.get("/account"), mail=THIEF)
    unconfirmed = await thief.get(get_email_link(site.mail_server.take_emails()[-1]))
    assert (
        NEEDS_SIGN_IN
        in (await submit_command(thief, "privacy erase", unconfirmed, confirmed="yes", expect="refusal")).visible_text
    )
    used = await request_link(site, KAJA)
    kaja = await sign_in(site, used)
    assert (
        NEEDS_SIGN_IN
        in (
            await submit_command(thief, "privacy erase", await thief.get(used), confirmed="yes", expect="refusal")
        ).visible_text
    )
    assert "Your data has been erased." in (await submit_command(kaja, "privacy erase", confirmed="yes")).visible_text


async def test_a_first_address_is_reported_to_the_members_chat(site: Site) -> None:
    ana, browser = (await make_group(site)).ana, site.make_client()
    await browser.click("Open my inbox", await browser.get("/in"), code=await request_link_code(ana))
    await browser.click("Use this address", await browser.get("/account"), mail=THIEF)
    await browser.click("Use this address", await browser.get(get_email_link(site.mail_server.take_emails()[-1])))
    site.world.get_message(f"{THIEF} can now be used to sign in as you", "dm:ana")
    await ana.click("Unlink account")
    assert "Dismiss" not in (await browser.get("/inbox")).visible_text


async def test_signing_out_everywhere_revokes_tokens_and_guest_links(site: Site) -> None:
    """A guest's confirmation link signs in to the account that has the same address."""
    await make_group(site)
    stranger = site.make_client()
    kaja = await sign_in(site, await request_link(site, KAJA))
    await collect_emails(site, hours=49)
    fields = {"f-own_name": "Kaja", "f-own_mail": KAJA, "f-stakeholder": "civil society"}
    await stranger.click("Join", await stranger.get("/harmattan/ask/member.join"), **fields)
    link = get_email_link(site.mail_server.take_emails()[-1])
    await submit_command(kaja, "token add", name="Script")
    assert (
        "1 API token was revoked." in (await kaja.click("Sign out everywhere", await kaja.get("/account"))).visible_text
    )
    assert "This link has expired" in (await site.make_client().get(link)).visible_text


@pytest.mark.postgres
async def test_signing_out_everywhere_revokes_sessions_codes_and_calendars(site: Site) -> None:
    ana = await create_web_group(site, is_public=False)
    await open_draft_poll(site)
    browser = site.make_client()
    other = site.make_client()
    await ana.send("/group settings public:yes")
    await site.world.advance(hours=49)
    await ana.send('/meet "8 december 14:00" link:https://call.example.org/tea')
    for visitor in (browser, other):
        await visitor.click("Open my inbox", await visitor.get("/in"), code=await request_link_code(ana))
    calendar = (await browser.get("/harmattan/calendar")).dom.get("code.address").text
    assert "call.example.org" in (await site.make_client().get(calendar)).text
    code = await request_link_code(ana)
    await site.world.advance(seconds=5)
    await ana.send("/account signout confirmed:yes")
    assert [(await visitor.get("/inbox")).status for visitor in (browser, other)] == [403, 403]
    assert "call.example.org" not in (await site.make_client().get(calendar)).text
    await site.world.get_actor("eve").send_dm(f'/account link "{code}"', expect="refusal")


async def test_session_from_invitation_has_coordinator_permissions(site: Site) -> None:
    group = await make_group(site)
    await group.ana.send('/member role "Kaja" coordinator')
    kaja = await sign_in(site, group.invitation)
    assert "Facilitating ben" in (await submit_command(kaja, "member role", who="ben", role="facilitator")).visible_text


async def test_a_reply_counts_only_until_a_sign_out(
    pooled_database_url: str,
) -> None:
    async with open_reply_mailbox(pooled_database_url) as reply_mailbox:
        site = reply_mailbox.site
        ana = await create_web_group(reply_mailbox.site, is_public=False)
        emails = await send_poll_to_invitees(site, ana)
        await reply_mailbox.send_reply(emails[KAJA], "yes")
        assert "has been recorded: yes" in get_email_text(await reply_mailbox.wait_for_email())

        hla = await sign_in(site, await request_link(site, HLA))
        await hla.click("Sign out everywhere", await hla.get("/account"))
        await reply_mailbox.send_reply(emails[HLA], "yes")
        assert "The email that you replied to can no longer be used for voting" in get_email_text(
            await reply_mailbox.wait_for_email()
        )
        assert "1 of 3 voted." in (await ana.send_dm("/poll P-1")).text


async def test_link_has_no_facilitator_permissions(site: Site) -> None:
    ana = await create_web_group(site, is_public=False)
    await open_draft_poll(site)
    link = get_email_link((await send_invitations(site, ana))[1][HLA])
    hla, forwarded = site.make_client(), site.make_client()
    await hla.click("Yes", await hla.get(link))
    action, form_data = (await forwarded.get(link)).get_submission("No")
    poll = decode_payload(form_data["press"])[1]["poll"]
    # Voters can add options too.
    attempts = [(command.path, ()) for command in MANAGE_MENU_COMMANDS if command is not AddPollOption]
    entered_vote = ("poll vote", (("choice", "no"), ("for", "Kaja")))
    for path, values in (*attempts, ("decision determine", ()), entered_vote):
        payload = encode_payload(path, (("group", "1"), ("poll", poll), *values))
        refusal = await forwarded.post(action, {**form_data, "press": payload}, expect="refusal")
        assert NEEDS_SESSION in refusal.visible_text, path


# Merging accounts


async def test_merge_requires_newcomer_to_name_the_invited_address(site: Site) -> None:
    """The coordinator has invited her own mailbox under the newcomer's name."""
    ana = await create_web_group(site, is_public=False)
    await open_draft_poll(site)
    newcomer = site.world.get_actor("Hla")
    _, emails = await send_invitations(site, ana, f'"Hla <{THIEF}>, government | Eve <eve@example.org>, government"')
    assert "Is that you?" in (await newcomer.send("/join government")).text
    wrong = await newcomer.send(f'/member claim "{HLA}"')
    assert not await collect_emails(site)
    spy = await sign_in(site, await request_link(site, THIEF))
    assert (
        "This link has expired"
        in (await submit_command(spy, "member claim", participant="4", expect="refusal")).visible_text
    )

    assert (await newcomer.send(f'/member claim "{THIEF}"')).text == wrong.text
    eve = await sign_in(site, await request_link(site, "eve@example.org"))
    assert (
        "This link has expired"
        in (await submit_command(eve, "member claim", participant="4", expect="refusal")).visible_text
    )
    forwarded = await sign_in(site, get_email_link(emails[THIEF]))
    assert (
        NEEDS_SIGN_IN
        in (await submit_command(forwarded, "member claim", participant="4", expect="refusal")).visible_text
    )
    assert (await spy.get("/harmattan")).status == 404
    assert "Eligible voters 3 people" in (await submit_command(spy, "member claim", participant="4")).visible_text


async def test_the_button_after_joining_asks_for_the_invited_address(site: Site) -> None:
    ana = await create_web_group(site, is_public=False)
    await open_draft_poll(site)
    await send_invitations(site, ana)
    hla = site.world.get_actor("Hla")
    await hla.send("/join government")
    await hla.click("Yes, link accounts", expect="prompt")
    assert isinstance(site.world.last_response, Form)
    await hla.submit_form(site.world.last_response, address=HLA)
    assert [*await collect_emails(site)] == [HLA]


# Invitations


@pytest.mark.slow
async def test_daily_invitation_limit_applies_per_person_across_groups(pooled_database_url: str) -> None:
    async with open_site(pooled_database_url, CONVENOR_START="everybody") as site:
        ana, ben = site.world.get_actors("ana", "ben")

        async def invite(actor: Actor, group: str) -> str:
            await actor.send(f'/group create "{group}"', f"#{group}")
            people = " | ".join(f"Guest {group} <{group}{number}@example.org>" for number in range(30))
            return (await actor.send(f'/member import "{people}" send:yes', f"#{group}")).text

        await invite(ana, "one")
        assert "each person can invite up to 50 people a day" in await invite(ana, "two")
        await ana.send(f'/member reinvite "#2" address:"{THIEF}"', "#one")
        await ana.send("/group channel add list@example.org", "#one", expect="refusal")
        assert len(await collect_emails(site, hours=12)) == MAX_INVITATIONS_PER_DAY
        await invite(ben, "three")
        assert len(await collect_emails(site)) == 30, "others are not held up"
        assert len(await collect_emails(site, hours=6)) == 11, "the rest leave on the next day"


@pytest.mark.parametrize("has_voted", [False, True])
async def test_corrected_address_does_not_show_an_invitees_secret_vote(site: Site, has_voted: bool) -> None:
    group = await make_group(site)
    kaja = site.make_client()
    if has_voted:
        await kaja.click("No", await kaja.get(group.invitation))
    line = f'/member reinvite "Kaja" address:"{THIEF}"'
    assert "while a secret ballot is open" in (await group.ana.send(line, expect="refusal")).text
    await site.world.advance(days=21)
    await group.ana.send(line)
    thief = await sign_in(site, await request_link(site, THIEF))
    page = await submit_command(thief, "poll show", poll="P-1")
    assert "Dismiss the editor?" in page.visible_text
    assert not re.search("You voted|Your vote:|Your secret vote", page.visible_text)
    assert "secret ballots in which you voted" not in (await submit_command(thief, "privacy")).visible_text.lower()
    created = await submit_command(thief, "token add", name="Script", scope="write")
    client = ApiClient(site.make_client(), re.findall(r"convenor_\S+", created.visible_text)[0])
    assert not (await client.get("polls/P-1"))["viewer_has_voted"]
    assert not page.dom.select("#vote")
