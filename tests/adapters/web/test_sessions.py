"""The limits of each kind of session, tested against insiders who try to act as another member."""

from __future__ import annotations

import re
from dataclasses import dataclass

import pytest

from bot.framework.payloads import decode_payload, encode_payload
from bot.models.interactions import Form, Reply
from bot.ports import MAX_INVITATIONS_PER_DAY
from bot.rendering.plain_text import render_plain_reply
from storage import audit
from tests.adapters.email.imap_server import opened_office
from tests.support.api_client import Tool
from tests.support.harness import Actor
from tests.support.scenarios.invitations import HLA, KAJA, begun, invites, letters
from tests.support.scenarios.linked_accounts import code_of
from tests.support.scenarios.new_groups import formed
from tests.support.scenarios.offices import accept, cast, finish, list_roll, open_nominations, read
from tests.support.scenarios.web_sessions import THIEF, change_address, execute, revert, sign_in
from tests.support.site import Site, Visitor, link_in, opened, text_of
from tests.support.site_snapshot import played_once

pytestmark = pytest.mark.postgres

DELEGATED = "A link from a coordinator cannot do this"
NEEDS_SIGN_IN = "This needs a new sign-in link"
FINAL = "cannot be shown or changed"
NO_OFFICE_VOTE = "A link from a coordinator cannot vote in an election or a recall"
WITHHELD = "A vote is counted for you. It is shown only after the poll closes"
BALLOT_PATHS = ("/harmattan/{}", "/ask/poll.vote?poll={}")


@dataclass
class Group:
    """A group with the secret poll P-1.

    Ana coordinates in chat, Kaja is invited by email, and Kofi has neither an address nor a chat account.
    """

    ana: Actor
    invitation: str


@played_once
async def make_group(site: Site) -> Group:
    ana = await begun(site, question="")
    assert (await site.world.person("ben").says("/join government")).ok
    assert (await ana.says('/member import "Kofi, civil society"')).ok
    assert (await ana.says("/group set public:yes")).ok
    assert (await ana.says('/poll open "Dismiss the editor?" secret:yes closes:"in 20 days"')).ok
    _, emails = await invites(site, ana, f'"Kaja <{KAJA}>, civil society"')
    return Group(ana, link_in(emails[KAJA]))


async def request_link(site: Site, address: str) -> str:
    await letters(site)
    await site.visitor().presses("Send me my link", await site.visitor().reads("/in"), mail=address)
    return link_in((await letters(site))[address])


async def make_link_for_kofi(ana: Actor) -> tuple[str, str]:
    """Return the link and the code that the coordinator is given."""
    reply = await ana.says('/member link who:"Kofi"')
    link, code = re.search(r"http\S+/in/\S+", reply.text), re.search(r"phone: ([0-9A-Z-]+)", reply.text)
    assert link, reply.text
    assert code
    return link[0], code[1]


async def read_poll(browser: Visitor) -> str:
    """Return the poll's page, after checking that its form preselects nothing that the page does not say."""
    text = (await execute(browser, "poll show", poll="P-1")).said
    assert ("You voted" in (await browser.reads("/harmattan/P-1")).said) == ("You voted" in text)
    form = await browser.reads("/ask/poll.vote?poll=P-1")
    assert "You voted" in text or " checked" not in form.text
    return text


# Links from a coordinator


async def test_a_link_for_a_member_with_an_address_goes_only_to_that_address(site: Site) -> None:
    group, kaja = await make_group(site), site.visitor()
    await kaja.presses("No", await kaja.reads(group.invitation))
    await letters(site)
    reply = await group.ana.says('/member link who:"Kaja"')
    assert reply.text == "A link is on its way to the email address of Kaja. Only they receive it."
    (email,) = (await letters(site)).values()
    assert email["To"] == KAJA
    assert "You voted no." in await read_poll(await sign_in(site, link_in(email)))
    assert "was sent a link today" in (await group.ana.says('/member link who:"Kaja"')).text

    assert "Only they can change" in (await group.ana.says(f'/member invite "Kaja" address:"{THIEF}"')).text
    assert "only they can erase" in (await group.ana.says('/privacy anonymise "Kaja" sure:yes')).text
    assert THIEF not in await letters(site)

    # An import identifies people by address, so this invites a second member with the same name.
    await group.ana.says(f'/member import "Kaja <{THIEF}>, civil society" send:yes')
    namesake = await sign_in(site, link_in((await letters(site))[THIEF]))
    assert "You voted" not in await read_poll(namesake)


@pytest.mark.parametrize("by_code", [False, True])
async def test_a_coordinators_link_neither_reads_nor_changes_a_secret_vote(site: Site, by_code: bool) -> None:
    ana = (await make_group(site)).ana
    kofi = await sign_in(site, (await make_link_for_kofi(ana))[0])
    assert FINAL in (await execute(kofi, "poll vote", poll="P-1", choice="no")).said

    link, code = await make_link_for_kofi(ana)
    assert (await kofi.reads("/inbox")).status == 403, "a new link ends the earlier ones"
    spy = site.visitor() if by_code else await sign_in(site, link)
    if by_code:
        await spy.presses("Open my inbox", await spy.reads("/in"), code=code)
    text = await read_poll(spy)
    assert ("Your secret vote is counted." in text, "You voted" in text) == (True, False)
    for choice in ("yes", "no", "-"):
        assert FINAL in (await execute(spy, "poll vote", poll="P-1", choice=choice)).said
    assert "If you have not voted, tell" in (await execute(spy, "poll vote", poll="P-1", choice="no")).said
    assert FINAL in (await execute(spy, "poll recuse", poll="P-1", sure="yes")).said
    for path, values in {
        "token add": {"name": "Spy"},
        "privacy erase": {"sure": "yes"},
        "member link": {},
        "member leave": {"sure": "yes"},
        "member resign": {"sure": "yes"},
        "member role": {"who": "Kofi", "role": "observer"},
        "election withdraw": {"poll": "P-1"},
        "member alternate": {"who": "ben"},
        "member replace": {"who": "ana"},
        "account email": {},
    }.items():
        assert DELEGATED in (await execute(spy, path, **values)).said, path
    inbox = await spy.reads("/inbox")
    assert "Use this address" not in inbox.text
    action, form_data = inbox.sends("Sign out everywhere")
    assert DELEGATED in (await spy.sends(action, {**form_data, "do": "mail", "mail": THIEF})).said
    assert not site.letters.take()


async def test_a_coordinators_code_links_no_account(site: Site) -> None:
    group = await make_group(site)
    _, code = await make_link_for_kofi(group.ana)
    refused = await site.world.person("sock").whispers(f'/member link "{code}" confirm:yes')
    assert "A code from a coordinator cannot link accounts." in refused.text


@pytest.mark.parametrize(
    "line",
    [f'/member invite "Kofi" address:"{THIEF}"', f'/member import "Kofi <{THIEF}>, civil society" send:yes'],
)
async def test_an_attached_address_neither_reads_nor_changes_an_earlier_secret_vote(
    site: Site, line: str
) -> None:
    ana = (await make_group(site)).ana
    link, _ = await make_link_for_kofi(ana)
    kofi = await sign_in(site, link)
    await execute(kofi, "poll vote", poll="P-1", choice="no")
    assert (await ana.says(line)).ok
    mailbox = await sign_in(site, link_in((await letters(site))[THIEF]))
    assert "You voted" not in await read_poll(mailbox)
    assert FINAL in (await execute(mailbox, "poll vote", poll="P-1", choice="yes")).said
    assert [(await kofi.reads(path)).status for path in (link, "/inbox")] == [403, 403]

    assert (await ana.says('/poll open "Later?" secret:yes')).ok
    await execute(mailbox, "poll vote", poll="P-2", choice="yes")
    assert "You voted yes." in (await execute(mailbox, "poll show", poll="P-2")).said
    assert "You voted" not in await read_poll(mailbox)


async def test_a_coordinator_collects_no_votes_on_her_own_recall(site: Site) -> None:
    ana = (await make_group(site)).ana
    as_kofi = await sign_in(site, (await make_link_for_kofi(ana))[0])
    await execute(as_kofi, "poll vote", poll="P-1", choice="no")
    await formed(site.world)
    assert (await site.world.person("ben").says("/member replace @ana")).ok
    refused = await execute(as_kofi, "poll vote", poll="P-2", choice="no")
    assert NO_OFFICE_VOTE in refused.said
    assert "Wait until that is over" in (await ana.says(f'/member invite "Kaja" address:"{THIEF}"')).text
    assert (await ana.says(f'/member invite "Kofi" address:"{THIEF}"')).ok
    mailbox = await sign_in(site, link_in((await letters(site))[THIEF]))
    assert "You are not on the roll." in (await execute(mailbox, "poll vote", poll="P-2", choice="no")).said


@pytest.mark.parametrize("is_election", [False, True])
async def test_a_coordinators_link_does_not_help_an_ally_to_an_office(site: Site, is_election: bool) -> None:
    ana, ben = (await make_group(site)).ana, site.world.person("ben")
    as_kofi = await sign_in(site, (await make_link_for_kofi(ana))[0])
    await accept(ana, '/member role "Kofi" facilitator')
    await site.world.passes(days=15)
    if is_election:
        await open_nominations(ana, ben)
        await finish(site.world)
    else:
        await accept(ben, "/member replace by:@ben")
    poll = "P-3" if is_election else "P-2"
    assert await list_roll(site.world, poll) == {"ana", "ben", "Kaja"}, "nor does it raise the quorum"
    assert NO_OFFICE_VOTE in (await execute(as_kofi, "poll vote", poll=poll, choice="yes")).said
    assert "own email address or chat account" in (await as_kofi.reads(f"/harmattan/{poll}")).said


async def test_a_candidate_does_not_break_her_tie_through_a_link(site: Site) -> None:
    ana, ben = (await make_group(site)).ana, site.world.person("ben")
    as_kofi = await sign_in(site, (await make_link_for_kofi(ana))[0])
    await accept(ana, '/member role "Kofi" facilitator')
    await open_nominations(ana, ana, ben)
    await finish(site.world)
    await cast("P-3", "ana > ben", ana)
    await cast("P-3", "ben > ana", ben)
    await finish(site.world)
    assert (
        DELEGATED in (await execute(as_kofi, "poll draw", poll="P-3", sources="EuroMillions of friday")).said
    )


@pytest.mark.parametrize(("days", "votes"), [(13, False), (14, True)])
async def test_an_attached_address_votes_on_an_office_after_14_days(
    site: Site, days: int, votes: bool
) -> None:
    ana = (await make_group(site)).ana
    await make_link_for_kofi(ana)
    await site.world.passes(days=15)
    await accept(ana, f'/member invite "Kofi" address:"{THIEF}"')
    await site.world.passes(days=days)
    await accept(site.world.person("ben"), "/member replace @ana")
    assert ("Kofi" in await list_roll(site.world, "P-2")) is votes


async def test_the_audit_log_shows_who_made_a_link(site: Site) -> None:
    await make_link_for_kofi((await make_group(site)).ana)
    entries = await site.world.reads(lambda tx: list(audit.entries(tx, 1, 0)))
    assert [entry.by for entry in entries if entry.kind == "member.linked"] == [1]
    assert "Kofi" in (await accept(site.world.person("ben"), "/record show")).text


async def take_over(site: Site, ana: Actor, way: str) -> Visitor:
    """Return a session as Kofi that the coordinator holds."""
    if way == "link":
        return await sign_in(site, (await make_link_for_kofi(ana))[0])
    await accept(ana, f'/member invite "Kofi" address:"{THIEF}"')
    await execute(await sign_in(site, link_in((await letters(site))[THIEF])), "settings", messages="weekly")
    return await sign_in(site, await request_link(site, THIEF))


@pytest.mark.parametrize("method", ["link", "address"])
@pytest.mark.parametrize("options", ["", 'parts:"Collect | Publish"'])
async def test_a_coordinator_reads_no_named_vote_before_everybody_can(
    site: Site, method: str, options: str
) -> None:
    ana = (await make_group(site)).ana
    await accept(ana, f'/poll open "Publish?" closes:"in 9 days" {options}')
    kofi = await sign_in(site, (await make_link_for_kofi(ana))[0])
    await execute(kofi, "poll vote", poll="P-2", choice="no", reason="Zebras")

    spy = await take_over(site, ana, method)
    assert WITHHELD in (await spy.reads("/harmattan/P-2")).said
    polls = ("P-2", "P-2.1") if options else ("P-2",)
    pages = [await spy.reads(path.format(poll)) for poll in polls for path in BALLOT_PATHS]
    pages += [await execute(spy, "poll show", poll=poll) for poll in polls]
    pages.append(await spy.reads("/inbox"))
    for page in pages:
        assert not re.search('Zebras|You voted| checked|value="[^"]*no" selected', page.text), page.said
    assert not re.search('Zebras|"choice"', await read_export(spy))

    await site.world.passes(days=10)
    assert "Zebras" in await read_export(spy)


async def read_export(browser: Visitor) -> str:
    return " ".join([(await execute(browser, "privacy export", page=str(page))).said for page in (1, 2, 3)])


@pytest.mark.parametrize("method", ["link", "address"])
async def test_a_withheld_vote_counts_until_it_is_replaced(site: Site, method: str) -> None:
    ana = (await make_group(site)).ana
    for question in ("Publish?", "Translate?"):
        await accept(ana, f'/poll open "{question}" closes:"in 9 days"')
    kofi = await sign_in(site, (await make_link_for_kofi(ana))[0])
    for poll in ("P-2", "P-3"):
        await execute(kofi, "poll vote", poll=poll, choice="no", reason="Zebras")
    holder = await take_over(site, ana, method)
    replaced = (await execute(holder, "poll vote", poll="P-3", choice="yes")).said
    assert not re.search(r"Zebras|\bno\b", replaced)
    assert ("You voted yes." in (await holder.reads("/harmattan/P-3")).said) is (method == "address")
    await site.world.passes(days=10)
    assert "Kofi no: “Zebras”" in await read(ana, "/poll show P-2 part:votes")
    assert "Kofi yes" in await read(ana, "/poll show P-3 part:votes")


async def test_a_link_shows_a_vote_that_every_member_can_read(site: Site) -> None:
    ana = (await make_group(site)).ana
    await accept(ana, '/group charter propose majority overrides:"visibility=open"')
    await accept(ana, '/poll open "Publish?"')
    kofi = await sign_in(site, (await make_link_for_kofi(ana))[0])
    await execute(kofi, "poll vote", poll="P-2", choice="no")
    assert "You voted no." in (await (await take_over(site, ana, "link")).reads("/harmattan/P-2")).said


async def test_a_delegated_session_never_coordinates(site: Site) -> None:
    ana = (await make_group(site)).ana
    kofi = await sign_in(site, (await make_link_for_kofi(ana))[0])
    assert (await ana.says('/member role "Kofi" coordinator')).ok
    assert DELEGATED in (await execute(kofi, "member role", who="ben", role="coordinator")).said
    assert "Only a coordinator" in (await execute(kofi, "member away", who="ben", until="friday")).said


@pytest.mark.parametrize("has_left", [False, True])
async def test_a_coordinator_erases_a_member_who_has_no_account(site: Site, has_left: bool) -> None:
    ana = (await make_group(site)).ana
    link, _ = await make_link_for_kofi(ana)
    if has_left:
        assert (await ana.says('/member remove "Kofi" reason:"Moved away"')).ok
    assert not (await site.world.person("ben").says('/privacy anonymise "Kofi" sure:yes')).ok
    assert "This cannot be undone." in (await ana.says('/privacy anonymise "Kofi"')).text
    assert "is erased" in (await ana.presses("Erase their data")).text
    record = (await ana.says("/record show")).text
    assert ("Erasure by a coordinator" in record, "Kofi" in record) == (True, False)
    assert (await site.visitor().reads(link)).status == 403


# Who sees a secret vote


async def test_only_the_members_own_session_sees_a_secret_vote(site: Site) -> None:
    group, kaja = await make_group(site), site.visitor()
    await kaja.presses("No", await kaja.reads(group.invitation))
    assert "You voted no." in await read_poll(kaja)
    assert "You voted no." in (await kaja.reads(group.invitation)).said

    forwarded = site.visitor()
    page = await forwarded.reads(group.invitation)
    assert ("Your secret vote is counted." in page.said, "You voted" in page.said) == (True, False)
    action, form_data = page.sends("Yes")
    _, values = decode_payload(form_data["press"])
    for path in ("poll show", "poll vote"):
        payload = encode_payload(path, (("group", "1"), ("poll", values["poll"])))
        response = await forwarded.sends(action, {**form_data, "press": payload})
        assert (response.status, "You voted" in response.said, " checked" in response.text) == (
            200,
            False,
            False,
        )

    created = await execute(kaja, "token add", name="Script", scope="write")
    client = Tool(site.visitor(), re.findall(r"convenor_\S+", created.said)[0])
    assert "Your secret vote is counted." in (await client.says("/poll show P-1"))["text"]
    form = await client.sends({"path": "poll vote", "values": {"poll": "P-1"}})
    assert not any(form["window"]["send"]["values"].values())


async def test_a_forwarded_unused_link_shows_no_secret_vote_before_the_member_is_told(site: Site) -> None:
    group = await make_group(site)
    kaja = await sign_in(site, await request_link(site, KAJA))
    await execute(kaja, "poll vote", poll="P-1", choice="no")
    await execute(kaja, "reminder add", text="A draft that only she may read")
    await letters(site)
    assert "You voted" not in (await site.visitor().reads(group.invitation)).said
    thief = await sign_in(site, group.invitation)
    await thief.presses("Use this address", await thief.reads("/inbox"), mail=THIEF)
    for browser in (thief, await sign_in(site, link_in(site.letters.take()[-1]))):
        assert "You voted" not in await read_poll(browser)
        assert "forms that you have not sent" not in (await execute(browser, "privacy export")).said
    assert "forms that you have not sent" in (await execute(kaja, "privacy export")).said
    assert not site.letters.take()

    await execute(thief, "settings", messages="weekly")
    assert [email["To"] for email in site.letters.take()] == [KAJA]
    assert "You voted no." in await read_poll(thief)


async def test_no_command_shows_anyone_else_a_secret_vote(site: Site) -> None:
    """A coordinator runs every read-only command before and after a member changes a secret vote."""
    ana, ben = (await make_group(site)).ana, site.world.person("ben")
    paths = [path for path, spec in site.world.app.engine.specs.items() if spec.command.read_only]
    lines = [
        *(f"/{path}" for path in paths if path != "privacy export"),
        "/poll show P-1",
        "/member show @ben",
    ]
    outputs = []
    for choice in ("no", "yes"):
        assert (await ben.says(f"/vote P-1 {choice}")).ok
        outputs.append(
            [
                render_plain_reply(reply, reply.reader)
                for line in lines
                if isinstance(reply := await site.world.sends(ana.request(line)), Reply)
            ]
        )
    assert outputs[0] == outputs[1]


async def test_a_reassigned_invitation_does_not_reveal_an_anonymous_objection(site: Site) -> None:
    ana = await begun(site, question="")
    assert (await ana.says('/poll open "Publish?" method:consent closes:"in 7 days"')).ok
    kaja = await sign_in(site, link_in((await invites(site, ana))[1][KAJA]))
    posted = await execute(
        kaja, "objection raise", poll="P-1", text="It leaves out the islands", shown="member"
    )
    assert "without your name" in posted.said
    assert (await ana.says(f'/member invite "Kaja" address:"{THIEF}"')).ok
    spy = await sign_in(site, link_in((await letters(site))[THIEF]))
    assert "Only A member" in (await execute(spy, "objection withdraw", objection="O-1", sure="yes")).said


async def test_a_delegated_session_cannot_object_anonymously(site: Site) -> None:
    ana = (await make_group(site)).ana
    kofi = await sign_in(site, (await make_link_for_kofi(ana))[0])
    assert (await ana.says('/poll open "Publish?" method:consent')).ok
    refused = await execute(
        kofi, "objection raise", poll="P-2", text="It leaves out the islands", shown="member"
    )
    assert "Here an objection needs your name." in refused.said


# Forwarded links


async def test_the_previous_address_takes_the_account_back_whatever_the_thief_does(site: Site) -> None:
    thief = await sign_in(site, (await make_group(site)).invitation)
    first = (await change_address(site, thief, THIEF))[KAJA]
    second = (await change_address(site, thief, "second@example.net"))[THIEF]
    await execute(thief, "settings", messages="channel")
    await thief.presses("Sign out everywhere", await thief.reads("/inbox"))

    thief = await sign_in(site, await request_link(site, "second@example.net"))
    for path, values in (("privacy erase", {"sure": "yes"}), ("member link", {})):
        assert "can still be reversed" in (await execute(thief, path, **values)).said
    created = await execute(thief, "token add", name="Spy")
    client = Tool(site.visitor(), re.findall(r"convenor_\S+", created.said)[0])
    await site.world.passes(days=6, hours=23)
    await site.visitor().reads(first)
    assert (await thief.reads("/inbox")).status == 200, "opening the link changes nothing"
    site.letters.take()

    for _double_click in range(2):
        assert "1 API token was revoked." in (await revert(site, first)).said
    assert (await thief.reads("/inbox")).status == 403
    await client.says("/inbox")
    assert client.status == 401
    assert (await revert(site, second)).status == 403
    kaja = await sign_in(site, link_in((await letters(site))[KAJA]))
    assert f'value="{KAJA}"' in (await kaja.reads("/inbox")).text
    assert "once a day" in (await execute(kaja, "settings")).said
    assert "Erased." in (await execute(kaja, "privacy erase", sure="yes")).said


async def test_a_change_of_address_is_final_after_seven_days(site: Site) -> None:
    kaja = await sign_in(site, (await make_group(site)).invitation)
    link = (await change_address(site, kaja, "kaja@example.net"))[KAJA]
    page = await site.visitor().reads(link)
    assert (await site.visitor().reads(f"{link}x")).status == 403
    await site.world.passes(days=7)
    assert (await site.visitor().presses("Reverse the change", page)).status == 403
    kaja = await sign_in(site, await request_link(site, "kaja@example.net"))
    assert "Erased." in (await execute(kaja, "privacy erase", sure="yes")).said


async def test_a_previous_address_that_bounces_does_not_stop_emails_to_the_new_one(site: Site) -> None:
    group, kaja = await make_group(site), site.visitor()
    await kaja.presses("No", await kaja.reads(group.invitation))
    site.letters.refused.add(KAJA)
    await change_address(site, kaja, "kaja@example.net")
    assert (await group.ana.says('/poll open "Tea?" closes:"in 9 days"')).ok
    assert "kaja@example.net" in await letters(site, days=2)


async def test_a_forwarded_link_neither_erases_nor_links_an_account(site: Site) -> None:
    thief = await sign_in(site, (await make_group(site)).invitation)
    code = await code_of(site.world.person("sock"))
    for path, values in (
        ("privacy erase", {"sure": "yes"}),
        ("member link", {}),
        ("member link", {"code": code, "confirm": "yes"}),
    ):
        assert NEEDS_SIGN_IN in (await execute(thief, path, **values)).said

    await thief.presses("Use this address", await thief.reads("/inbox"), mail=THIEF)
    unconfirmed = await thief.reads(link_in(site.letters.take()[-1]))
    assert NEEDS_SIGN_IN in (await execute(thief, "privacy erase", unconfirmed, sure="yes")).said
    used = await request_link(site, KAJA)
    kaja = await sign_in(site, used)
    assert NEEDS_SIGN_IN in (await execute(thief, "privacy erase", await thief.reads(used), sure="yes")).said
    assert "Erased." in (await execute(kaja, "privacy erase", sure="yes")).said


async def test_a_first_address_is_reported_to_the_members_chat(site: Site) -> None:
    ana, browser = (await make_group(site)).ana, site.visitor()
    await browser.presses("Open my inbox", await browser.reads("/in"), code=await code_of(ana))
    await browser.presses("Use this address", await browser.reads("/inbox"), mail=THIEF)
    await browser.presses("Use this address", await browser.reads(link_in(site.letters.take()[-1])))
    site.world.card(f"{THIEF} can now sign in as you", "dm:ana")
    assert (await ana.presses("Remove account")).ok
    assert "Dismiss" not in (await browser.reads("/inbox")).said


async def test_signing_out_everywhere_ends_tokens_and_links_for_strangers(site: Site) -> None:
    """A guest's confirmation link signs in to the account that has the same address."""
    group, stranger = await make_group(site), site.visitor()
    kaja = await sign_in(site, group.invitation)
    await letters(site, hours=49)
    fields = {"f-own_name": "Kaja", "f-own_mail": KAJA, "f-stakeholder": "civil society"}
    await stranger.presses("Join", await stranger.reads("/harmattan/ask/member.join"), **fields)
    link = link_in(site.letters.take()[-1])
    await execute(kaja, "token add", name="Script")
    assert (
        "1 API token was revoked."
        in (await kaja.presses("Sign out everywhere", await kaja.reads("/inbox"))).said
    )
    assert "This link has ended" in (await site.visitor().reads(link)).said


async def test_signing_out_everywhere_ends_other_sessions_codes_and_calendars(site: Site) -> None:
    ana, browser, other = await begun(site), site.visitor(), site.visitor()
    await accept(ana, "/group set public:yes")
    await site.world.passes(hours=49)
    await accept(ana, '/meet "8 december 14:00" link:https://call.example.org/tea')
    for visitor in (browser, other):
        await visitor.presses("Open my inbox", await visitor.reads("/in"), code=await code_of(ana))
    (calendar,) = set(re.findall(r'/harmattan\.ics\?for=[^"]+', (await browser.reads("/harmattan")).text))
    assert "call.example.org" in (await site.visitor().reads(calendar)).text
    code = await code_of(ana)
    await site.world.passes(seconds=5)
    await accept(ana, "/account signout sure:yes")
    assert [(await visitor.reads("/inbox")).status for visitor in (browser, other)] == [403, 403]
    assert "call.example.org" not in (await site.visitor().reads(calendar)).text
    assert not (await site.world.person("eve").whispers(f'/member link "{code}"')).ok


async def test_a_session_from_any_email_acts_as_coordinator(site: Site) -> None:
    group = await make_group(site)
    await accept(group.ana, '/member role "Kaja" coordinator')
    kaja = await sign_in(site, group.invitation)
    assert "now facilitator" in (await execute(kaja, "member role", who="ben", role="facilitator")).said


async def test_a_reply_leaves_the_link_unused_and_counts_only_until_a_sign_out(story_url: str) -> None:
    async with opened_office(story_url) as office:
        site, ana = office.site, await begun(office.site)
        _, emails = await invites(site, ana)
        await office.replies(emails[KAJA], "yes")
        assert (await office.answer())["Subject"] == "Counted: yes"
        assert (await (await sign_in(site, link_in(emails[KAJA]))).reads("/inbox")).status == 200

        hla = await sign_in(site, link_in(emails[HLA]))
        await hla.presses("Sign out everywhere", await hla.reads("/inbox"))
        await office.replies(emails[HLA], "yes")
        assert "an email whose links have ended" in text_of(await office.answer())
        assert "Votes so far: 1 of 3" in (await ana.whispers("/poll P-1")).text


async def test_a_used_link_does_nothing_that_needs_a_facilitator(site: Site) -> None:
    ana = await begun(site)
    link = link_in((await invites(site, ana))[1][HLA])
    hla, forwarded = site.visitor(), site.visitor()
    await hla.presses("Yes", await hla.reads(link))
    action, form_data = (await forwarded.reads(link)).sends("No")
    payload = encode_payload(
        "poll draw", (("group", "1"), ("poll", decode_payload(form_data["press"])[1]["poll"]))
    )
    assert (
        "This link was used already" in (await forwarded.sends(action, {**form_data, "press": payload})).said
    )


# Merging accounts


async def test_nobody_merges_with_a_newcomer_who_has_not_named_their_address(site: Site) -> None:
    """The coordinator has invited her own mailbox under the newcomer's name."""
    ana, newcomer = await begun(site), site.world.person("Hla")
    _, emails = await invites(site, ana, f'"Hla <{THIEF}>, government | Eve <eve@example.org>, government"')
    assert "Is that you?" in (await newcomer.says("/join government")).text
    wrong = await newcomer.says(f'/member same "{HLA}"')
    assert not await letters(site)
    spy = await sign_in(site, await request_link(site, THIEF))
    assert "This link is too old" in (await execute(spy, "member same", was="4")).said

    assert (await newcomer.says(f'/member same "{THIEF}"')).text == wrong.text
    eve = await sign_in(site, await request_link(site, "eve@example.org"))
    assert "This link is too old" in (await execute(eve, "member same", was="4")).said
    forwarded = await sign_in(site, link_in(emails[THIEF]))
    assert NEEDS_SIGN_IN in (await execute(forwarded, "member same", was="4")).said
    assert "You are one person" in (await execute(spy, "member same", was="4")).said


async def test_the_button_after_joining_asks_for_the_invited_address(site: Site) -> None:
    await invites(site, await begun(site))
    hla = site.world.person("Hla")
    await hla.says("/join government")
    await hla.presses("Yes, link them")
    assert isinstance(site.world.answer, Form)
    assert (await hla.fills(site.world.answer, address=HLA)).ok
    assert [*await letters(site)] == [HLA]


# Invitations


async def test_one_person_invites_a_limited_number_a_day_in_all_their_groups(story_url: str) -> None:
    async with opened(story_url, CONVENOR_START="everybody") as site:
        ana, ben = site.world.people("ana", "ben")

        async def invite(actor: Actor, group: str) -> str:
            assert (await actor.says(f'/group create "{group}"', f"#{group}")).ok
            people = " | ".join(f"Guest {group} <{group}{number}@example.org>" for number in range(30))
            return (await actor.says(f'/member import "{people}" send:yes', f"#{group}")).text

        await invite(ana, "one")
        assert "each person can invite up to 50 people a day" in await invite(ana, "two")
        await ana.says(f'/member invite "#2" address:"{THIEF}"', "#one")
        assert not (await ana.says("/group home add list@example.org", "#one")).ok
        assert len(await letters(site, hours=12)) == MAX_INVITATIONS_PER_DAY
        await invite(ben, "three")
        assert len(await letters(site)) == 30, "others are not held up"
        assert len(await letters(site, hours=6)) == 11, "the rest leave on the next day"
