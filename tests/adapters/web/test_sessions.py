"""The limits of each kind of session, tested against insiders who try to act as another member."""

from __future__ import annotations

import re
from dataclasses import dataclass

import pytest

from bot.contracts.interactions import Form, Reply
from bot.framework.payloads import decode_payload, encode_payload
from bot.ports.store import MAX_INVITATIONS_PER_DAY
from bot.rendering.plain_text import render_plain_reply
from storage import audit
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
    THIEF,
    change_address,
    request_link,
    revert_address_change,
    sign_in,
    submit_command,
)
from tests.support.web.api_client import ApiClient
from tests.support.web.site import Site, WebClient, get_email_link, get_email_text, open_site
from tests.support.web.site_snapshot import cached_site_setup

DELEGATED = "This action is unavailable because a coordinator could also use the link you signed in with"
NEEDS_SIGN_IN = "For security, you must sign in again to do this, because links in"
FINAL = "cannot be viewed or changed"
NO_OFFICE_VOTE = "You cannot vote in an election or recall through a link from a coordinator, because they could"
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


async def make_link_for_kofi(ana: Actor) -> tuple[str, str]:
    """Return the link and the code that the coordinator is given."""
    reply = await ana.send('/account link who:"Kofi"')
    link, code = re.search(r"http\S+/in/\S+", reply.text), re.search(r"phone: ([0-9A-Z-]+)", reply.text)
    assert link, reply.text
    assert code
    return link[0], code[1]


async def read_poll(browser: WebClient) -> str:
    """Return the poll's page, after checking that its form preselects nothing that the page does not say."""
    text = (await submit_command(browser, "poll show", poll="P-1")).visible_text
    page = await browser.get("/harmattan/P-1")
    assert ("Your vote:" in page.visible_text) == ("Your vote:" in text)
    form = await browser.get("/ask/poll.vote?poll=P-1")
    assert "Your vote:" in text or not re.search('You voted| checked|aria-current="true"', page.text + form.text)
    return text


# Links from a coordinator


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

    # An import identifies people by address, so this invites a second member with the same name.
    await group.ana.send(f'/member import "Kaja <{THIEF}>, civil society" send:yes')
    namesake = await sign_in(site, get_email_link((await collect_emails(site))[THIEF]))
    assert "Your vote:" not in await read_poll(namesake)


@pytest.mark.parametrize("by_code", [False, True])
async def test_delegated_link_neither_reads_nor_changes_a_secret_vote(site: Site, by_code: bool) -> None:
    ana = (await make_group(site)).ana
    kofi = await sign_in(site, (await make_link_for_kofi(ana))[0])
    assert FINAL in (await submit_command(kofi, "poll vote", poll="P-1", choice="no")).visible_text

    link, code = await make_link_for_kofi(ana)
    assert (await kofi.get("/inbox")).status == 403, "a new link ends the earlier ones"
    spy = site.make_client() if by_code else await sign_in(site, link)
    if by_code:
        await spy.click("Open my inbox", await spy.get("/in"), code=code)
    text = await read_poll(spy)
    assert ("Your secret vote has been recorded." in text, "Your vote:" in text) == (True, False)
    for choice in ("yes", "no", "-"):
        assert (
            FINAL in (await submit_command(spy, "poll vote", poll="P-1", choice=choice, expect="refusal")).visible_text
        )
    assert (
        "If you did not cast this vote yourself, please inform"
        in (await submit_command(spy, "poll vote", poll="P-1", choice="no", expect="refusal")).visible_text
    )
    assert (
        FINAL in (await submit_command(spy, "poll recuse", poll="P-1", confirmed="yes", expect="refusal")).visible_text
    )
    for path, values in {
        "token add": {"name": "Spy"},
        "privacy erase": {"confirmed": "yes"},
        "account link": {},
        "member leave": {"confirmed": "yes"},
        "member resign": {"confirmed": "yes"},
        "member role": {"who": "Kofi", "role": "observer"},
        "election withdraw": {"poll": "P-1"},
        "member recall": {"who": "ana"},
        "account email": {},
    }.items():
        assert DELEGATED in (await submit_command(spy, path, expect="refusal", **values)).visible_text, path
    account = await spy.get("/account")
    assert "Use this address" not in account.text
    action, form_data = account.get_submission("Sign out everywhere")
    assert (
        DELEGATED in (await spy.post(action, {**form_data, "do": "mail", "mail": THIEF}, expect="refusal")).visible_text
    )
    assert not site.mail_server.take_emails()


async def test_delegated_code_cannot_link_accounts(site: Site) -> None:
    group = await make_group(site)
    _, code = await make_link_for_kofi(group.ana)
    refused = await site.world.get_actor("sock").send_dm(f'/account link "{code}" confirm:yes', expect="refusal")
    assert "This is a sign-in code from a coordinator, so it cannot be used to link accounts." in refused.text


@pytest.mark.parametrize(
    "line",
    [
        f'/member reinvite "Kofi" address:"{THIEF}"',
        f'/member import "Kofi <{THIEF}>, civil society" send:yes',
    ],
)
async def test_an_attached_address_neither_reads_nor_changes_an_earlier_secret_vote(site: Site, line: str) -> None:
    ana = (await make_group(site)).ana
    link, _ = await make_link_for_kofi(ana)
    kofi = await sign_in(site, link)
    await submit_command(kofi, "poll vote", poll="P-1", choice="no")
    await ana.send(line)
    mailbox = await sign_in(site, await request_link(site, THIEF))
    assert "Your vote:" not in await read_poll(mailbox)
    assert (
        FINAL in (await submit_command(mailbox, "poll vote", poll="P-1", choice="yes", expect="refusal")).visible_text
    )
    assert [(await kofi.get(path)).status for path in (link, "/inbox")] == [403, 403]

    await ana.send('/poll open "Later?" votes:secret')
    await submit_command(mailbox, "poll vote", poll="P-2", choice="yes")
    assert "Your vote: Yes" in (await submit_command(mailbox, "poll show", poll="P-2")).visible_text
    assert "Your vote:" not in await read_poll(mailbox)


async def test_coordinator_cannot_use_delegated_access_in_own_recall(site: Site) -> None:
    ana = (await make_group(site)).ana
    as_kofi = await sign_in(site, (await make_link_for_kofi(ana))[0])
    await submit_command(as_kofi, "poll vote", poll="P-1", choice="no")
    await activate_group(site.world)
    await site.world.get_actor("ben").send("/member recall @ana")
    refused = await submit_command(as_kofi, "poll vote", poll="P-2", choice="no", expect="refusal")
    assert NO_OFFICE_VOTE in refused.visible_text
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
async def test_delegated_link_cannot_vote_in_election_or_recall(site: Site, is_election: bool) -> None:
    ana, ben = (await make_group(site)).ana, site.world.get_actor("ben")
    as_kofi = await sign_in(site, (await make_link_for_kofi(ana))[0])
    await ana.send('/member role "Kofi" facilitator')
    await site.world.advance(days=15)
    if is_election:
        await open_nominations(ana, ben)
        await advance_past_poll(site.world)
    else:
        await ben.send("/member recall by:@ben")
    poll = "P-3" if is_election else "P-2"
    assert await list_roll(site.world, poll) == {"ana", "ben", "Kaja"}, "nor does it raise the quorum"
    assert (
        NO_OFFICE_VOTE
        in (await submit_command(as_kofi, "poll vote", poll=poll, choice="yes", expect="refusal")).visible_text
    )
    assert "own email address or chat account" in (await as_kofi.get(f"/harmattan/{poll}")).visible_text


@pytest.mark.parametrize(("days", "votes"), [(13, False), (14, True)])
async def test_attached_address_can_vote_in_recall_after_14_days(site: Site, days: int, votes: bool) -> None:
    ana = (await make_group(site)).ana
    await make_link_for_kofi(ana)
    await site.world.advance(days=15)
    await ana.send(f'/member reinvite "Kofi" address:"{THIEF}"')
    await site.world.advance(days=days)
    await site.world.get_actor("ben").send("/member recall @ana")
    assert ("Kofi" in await list_roll(site.world, "P-2")) is votes


async def test_audit_log_records_who_created_a_link(site: Site) -> None:
    await make_link_for_kofi((await make_group(site)).ana)
    entries = await site.world.read_db(lambda tx: list(audit.iter_entries(tx, 1, 0)))
    assert [entry.actor_number for entry in entries if entry.kind == "member.link_issued"] == [1]
    assert "Kofi" in (await site.world.get_actor("ben").send("/audit show")).text


async def take_over(site: Site, ana: Actor, method: str) -> WebClient:
    """Return a session as Kofi that the coordinator holds."""
    if method == "link":
        return await sign_in(site, (await make_link_for_kofi(ana))[0])
    await ana.send(f'/member reinvite "Kofi" address:"{THIEF}"')
    await submit_command(
        await sign_in(site, get_email_link((await collect_emails(site))[THIEF])),
        "settings",
        messages="weekly",
    )
    return await sign_in(site, await request_link(site, THIEF))


@pytest.mark.parametrize("method", ["link", "address"])
async def test_coordinator_cannot_read_named_vote_before_poll_closes(site: Site, method: str) -> None:
    ana = (await make_group(site)).ana
    await ana.send('/poll open "Publish?" closes:"in 9 days"')
    kofi = await sign_in(site, (await make_link_for_kofi(ana))[0])
    await submit_command(kofi, "poll vote", poll="P-2", choice="no", reason="Zebras")

    spy = await take_over(site, ana, method)
    assert WITHHELD in (await spy.get("/harmattan/P-2")).visible_text
    pages = [await spy.get(path.format("P-2")) for path in BALLOT_PATHS]
    pages.append(await submit_command(spy, "poll show", poll="P-2"))
    pages.append(await spy.get("/inbox"))
    for page in pages:
        assert not re.search(
            'Zebras|You voted|Your vote:|aria-current="true"| checked|value="[^"]*no" selected', page.text
        ), page.visible_text
    assert not re.search('Zebras|"choice"', await read_export(spy))

    await site.world.advance(days=10)
    assert "Zebras" in await read_export(spy)


async def read_export(browser: WebClient) -> str:
    """Return the text of the data export, which has up to three pages."""
    pages = [await submit_command(browser, "privacy export", page=page, expect="any") for page in "123"]
    return " ".join(page.visible_text for page in pages)


@pytest.mark.parametrize("method", ["link", "address"])
async def test_a_withheld_vote_counts_until_it_is_replaced(site: Site, method: str) -> None:
    ana = (await make_group(site)).ana
    for question in ("Publish?", "Translate?"):
        await ana.send(f'/poll open "{question}" closes:"in 9 days"')
    kofi = await sign_in(site, (await make_link_for_kofi(ana))[0])
    for poll in ("P-2", "P-3"):
        await submit_command(kofi, "poll vote", poll=poll, choice="no", reason="Zebras")
    holder = await take_over(site, ana, method)
    replaced = (await submit_command(holder, "poll vote", poll="P-3", choice="yes")).visible_text
    assert not re.search(r"Zebras|(?<!Yes/)\bno\b", replaced)
    assert ("Your vote: Yes" in (await holder.get("/harmattan/P-3")).visible_text) is (method == "address")
    await site.world.advance(days=10)
    assert "Kofi no: “Zebras”" in await read_reply(ana, "/poll show P-2 section:votes")
    assert "Kofi yes" in await read_reply(ana, "/poll show P-3 section:votes")


async def test_delegated_link_shows_vote_that_is_visible_to_all_members(site: Site) -> None:
    ana = (await make_group(site)).ana
    await ana.send('/charter propose majority overrides:"visibility=open"')
    await ana.send('/poll open "Publish?"')
    kofi = await sign_in(site, (await make_link_for_kofi(ana))[0])
    await submit_command(kofi, "poll vote", poll="P-2", choice="no")
    assert "Your vote: No" in (await (await take_over(site, ana, "link")).get("/harmattan/P-2")).visible_text


async def test_delegated_session_has_no_coordinator_permissions(site: Site) -> None:
    ana = (await make_group(site)).ana
    kofi = await sign_in(site, (await make_link_for_kofi(ana))[0])
    await ana.send('/member role "Kofi" coordinator')
    assert (
        DELEGATED
        in (await submit_command(kofi, "member role", who="ben", role="coordinator", expect="refusal")).visible_text
    )
    assert (
        "Only a coordinator"
        in (await submit_command(kofi, "member away", who="ben", until="friday", expect="refusal")).visible_text
    )


@pytest.mark.parametrize("has_left", [False, True])
async def test_a_coordinator_erases_a_member_who_has_no_account(site: Site, has_left: bool) -> None:
    ana = (await make_group(site)).ana
    link, _ = await make_link_for_kofi(ana)
    if has_left:
        await ana.send('/member remove "Kofi" reason:"Moved away"')
    await site.world.get_actor("ben").send('/privacy anonymise "Kofi" confirmed:yes', expect="refusal")
    assert "This cannot be undone." in (await ana.send('/privacy anonymise "Kofi"', expect="refusal")).text
    assert "has been erased" in (await ana.click("Erase data")).text
    record = (await ana.send("/audit show")).text
    assert ("Personal data erased by a coordinator" in record, "Kofi" in record) == (True, False)
    assert (await site.make_client().get(link)).status == 403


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
        assert (
            response.status,
            bool(re.search("You voted|Your vote:", response.visible_text)),
            bool(re.search(' checked|aria-current="true"', response.text)),
        ) == (
            200,
            False,
            False,
        )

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
    assert f'value="{KAJA}"' in (await kaja.get("/account")).text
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


async def test_a_previous_address_that_bounces_does_not_stop_emails_to_the_new_one(site: Site) -> None:
    group, kaja = await make_group(site), site.make_client()
    await kaja.click("No", await kaja.get(group.invitation))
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
    (calendar,) = set(re.findall(r'/harmattan\.ics\?for=[^"]+', (await browser.get("/harmattan")).text))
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


async def test_a_reply_leaves_the_link_unused_and_counts_only_until_a_sign_out(
    pooled_database_url: str,
) -> None:
    async with open_reply_mailbox(pooled_database_url) as reply_mailbox:
        site = reply_mailbox.site
        ana = await create_web_group(reply_mailbox.site, is_public=False)
        emails = await send_poll_to_invitees(site, ana)
        await reply_mailbox.send_reply(emails[KAJA], "yes")
        assert (await reply_mailbox.wait_for_email())["Subject"] == "Vote recorded: yes"
        assert (await (await sign_in(site, get_email_link(emails[KAJA]))).get("/inbox")).status == 200

        hla = await sign_in(site, get_email_link(emails[HLA]))
        await hla.click("Sign out everywhere", await hla.get("/account"))
        await reply_mailbox.send_reply(emails[HLA], "yes")
        assert "The email that you replied to can no longer be used for voting" in get_email_text(
            await reply_mailbox.wait_for_email()
        )
        assert "Turnout: 1 of 3" in (await ana.send_dm("/poll P-1")).text


async def test_used_link_has_no_facilitator_permissions(site: Site) -> None:
    ana = await create_web_group(site, is_public=False)
    await open_draft_poll(site)
    link = get_email_link((await send_invitations(site, ana))[1][HLA])
    hla, forwarded = site.make_client(), site.make_client()
    await hla.click("Yes", await hla.get(link))
    action, form_data = (await forwarded.get(link)).get_submission("No")
    payload = encode_payload("poll remind", (("group", "1"), ("poll", decode_payload(form_data["press"])[1]["poll"])))
    assert (
        "This link has already been used"
        in (await forwarded.post(action, {**form_data, "press": payload}, expect="refusal")).visible_text
    )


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
    assert 'id="vote"' not in page.text
