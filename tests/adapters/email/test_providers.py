"""What real email providers do: they limit connections, check the greeting, replace ids and have outages."""

import asyncio
from collections.abc import AsyncIterator
from datetime import timedelta
from urllib.parse import urlsplit

import pytest

from adapters.email.smtp import MAX_CONNECTIONS, make_client_name
from adapters.web.services.requested_emails import MIN_RETRY_DELAY, RETRY_PERIOD
from commands.integrations.email_replies.handlers import MAX_DAILY_UNMATCHED_RESPONSES
from tests.adapters.email.imap_server import ReplyMailbox, open_reply_mailbox
from tests.adapters.email.test_replies import ask_kaja, show_poll
from tests.support.harness import TIMEOUT_SECONDS
from tests.support.scenarios.invitations import KAJA, collect_emails
from tests.support.scenarios.web_members import AMINA_EMAIL, add_web_member, create_web_group
from tests.support.web.site import Site, get_email_link, get_email_text, open_site

NOT_COUNTED = "Your reply was not counted"


@pytest.fixture
async def mailbox(pooled_database_url: str) -> AsyncIterator[ReplyMailbox]:
    """A mailbox at a provider that replaces every Message-ID."""
    async with open_reply_mailbox(pooled_database_url) as mailbox:
        mailbox.site.mail_server.replaced_headers = ("Message-ID",)
        yield mailbox


@pytest.mark.slow
@pytest.mark.parametrize("wait_seconds", [10, 0], ids=["quick server", "slow server"])
async def test_invitations_stay_within_the_limit_on_connections(
    site: Site, monkeypatch: pytest.MonkeyPatch, caplog: pytest.LogCaptureFixture, wait_seconds: int
) -> None:
    monkeypatch.setattr("adapters.email.gateway.MAX_WAIT_FOR_CONNECTION_SECONDS", wait_seconds)
    monkeypatch.setattr("socket.getfqdn", lambda *_: "3f2a9c1b7d44")  # As in a container.
    ana = await create_web_group(site, is_public=False)
    addresses = [f"member{number}@example.org" for number in range(4 * MAX_CONNECTIONS)]
    await ana.send(f"/member import {' | '.join(f'{address}, government' for address in addresses)}")
    await ana.click("Send invitations")
    await site.world.advance(seconds=30)
    assert sorted(email["To"] for email in site.mail_server.take_emails()) == sorted(addresses)
    assert "not sent" not in caplog.text


@pytest.mark.slow
@pytest.mark.parametrize(("emails_per_connection", "max_logins"), [(1000, MAX_CONNECTIONS), (5, 4 + MAX_CONNECTIONS)])
async def test_mailing_reuses_its_connections(
    site: Site, caplog: pytest.LogCaptureFixture, emails_per_connection: int, max_logins: int
) -> None:
    ana = await create_web_group(site, is_public=False)
    addresses = [f"member{number}@example.org" for number in range(20)]
    await ana.send(f"/member import {' | '.join(f'{address}, government' for address in addresses)}")
    site.mail_server.max_emails_per_connection = emails_per_connection
    await ana.click("Send invitations")
    await site.world.advance(seconds=30)
    assert sorted(email["To"] for email in site.mail_server.take_emails()) == sorted(addresses)
    assert site.mail_server.greeting_count <= max_logins
    assert "not sent" not in caplog.text


@pytest.mark.parametrize("closer", ["server", "Convenor"])
async def test_unused_connection_is_closed_without_harm(
    pooled_database_url: str, monkeypatch: pytest.MonkeyPatch, closer: str
) -> None:
    monkeypatch.setattr("adapters.email.connections.IDLE_SECONDS", 0.01 if closer == "Convenor" else 60)
    async with open_site(pooled_database_url) as site:
        assert not (await site.email.send_test_email(KAJA)).remedy
        (connection,) = site.mail_server._sending
        if closer == "server" and connection.transport:
            connection.transport.abort()
        await asyncio.wait([connection._handler_coroutine], timeout=TIMEOUT_SECONDS)
        assert not (await site.email.send_test_email(KAJA)).remedy
        assert (len(site.mail_server.take_emails()), site.mail_server.greeting_count) == (2, 2)


@pytest.mark.parametrize(
    ("url", "name"),
    [
        ("https://Decisions.example.org:8443", "decisions.example.org"),
        ("https://décisions.example.org", "xn--dcisions-b1a.example.org"),
        ("http://localhost:8321", "[127.0.0.1]"),
        ("http://192.0.2.7", "[127.0.0.1]"),
        ("http://[::1]:8321", "[127.0.0.1]"),
        ("", "[127.0.0.1]"),
    ],
)
def test_greeting_is_a_full_name_or_an_address_literal(url: str, name: str) -> None:
    assert make_client_name(url) == name


async def test_references_prove_a_direct_reply(mailbox: ReplyMailbox) -> None:
    ana, email = await ask_kaja(mailbox.site)
    assert "provider.example" in email["Message-ID"]
    colleague = "<lunch@colleague.example>"
    thread = f"{email['References']} {email['Message-ID']} {colleague}"
    await mailbox.send_reply(email, "Yes", In_Reply_To=colleague, References=thread)
    assert (await mailbox.wait_for_email())["Subject"].startswith("Confirm your vote")
    assert "0 of 3 voted." in await show_poll(ana)

    await mailbox.send_reply(email, "Yes")
    assert (await mailbox.wait_for_email())["Subject"].startswith("Vote recorded")
    assert "1 of 3 voted." in await show_poll(ana)


async def test_reply_without_proof_is_answered_but_not_counted(mailbox: ReplyMailbox) -> None:
    ana, email = await ask_kaja(mailbox.site)
    reply = await mailbox.send_reply(email, "Yes", Subject="A vote", References="", Reply_To="eve@elsewhere.example")
    response = await mailbox.wait_for_email()
    assert (response["To"], response["Subject"]) == (KAJA, NOT_COUNTED)
    assert "No vote or objection has been recorded." in get_email_text(response)
    assert (await mailbox.site.make_client().get(get_email_link(response))).status == 200
    assert "0 of 3 voted." in await show_poll(ana)

    await mailbox.send_email(reply)
    await mailbox.wait_for_mailbox(*["A vote (set aside)"] * 2)
    assert not mailbox.site.mail_server.take_emails(), "what comes twice is answered once"
    assert mailbox.site.email.count_unreadable_emails() == 0


async def test_forged_replies_flood_nobody_and_tell_their_sender_nothing(mailbox: ReplyMailbox) -> None:
    _, email = await ask_kaja(mailbox.site)
    unanswered = [
        {"From": "eve@elsewhere.example"},
        {"To": "somebody@example.org"},
        {"In-Reply-To": ""},
        {"Auto-Submitted": "auto-replied"},
        {"Authentication-Results": "mx.example.org; dmarc=fail"},
    ]
    for headers in unanswered:
        await mailbox.send_reply(email, "Yes", Subject="Other", References="", **headers)
    count = MAX_DAILY_UNMATCHED_RESPONSES + 2
    for _ in range(count):
        await mailbox.send_reply(email, "Buy pills", Subject="Pills", References="")
    await mailbox.wait_for_mailbox(*["Other"] * len(unanswered), *["Pills (set aside)"] * count)

    responses = mailbox.site.mail_server.take_emails()
    assert [(item["To"], item["Subject"]) for item in responses] == [
        (KAJA, NOT_COUNTED)
    ] * MAX_DAILY_UNMATCHED_RESPONSES
    assert "pills" not in get_email_text(responses[0]).lower()
    await mailbox.send_reply(email, "Maybe")
    assert (await mailbox.wait_for_email())["Subject"].startswith("Confirm your vote")


@pytest.mark.parametrize("is_removed", [True, False], ids=["removed", "unsubscribed"])
async def test_forged_reply_reaches_nobody_who_has_left(mailbox: ReplyMailbox, is_removed: bool) -> None:
    site = mailbox.site
    ana = await create_web_group(site)
    await add_web_member(site)
    await ana.send('/consensus "Meet monthly?"')
    (email,) = (await collect_emails(site, minutes=5)).values()
    if is_removed:
        await ana.send("/member remove Amina reason:Gone confirmed:yes")
    else:
        await mailbox.send_reply(email, "Stop")
        await mailbox.wait_for_mailbox()
    await collect_emails(site, minutes=5)
    await mailbox.send_reply(email, "I object.", Subject="Forged", References="")
    await mailbox.wait_for_mailbox("Forged (set aside)")
    assert not site.mail_server.take_emails()


async def test_check_names_a_replaced_message_id(mailbox: ReplyMailbox) -> None:
    result = await mailbox.site.email.check_replies()
    assert "replaces the Message-ID" in result.finding
    assert (result.is_warning, result.remedy) == (True, "")
    mailbox.site.mail_server.replaced_headers += ("References",)
    result = await mailbox.site.email.check_replies()
    assert "cannot be counted" in result.finding
    assert result.remedy
    await mailbox.wait_for_mailbox()


@pytest.mark.parametrize(("outage", "arrives"), [(timedelta(minutes=20), True), (2 * RETRY_PERIOD, False)])
async def test_sign_in_link_outlives_a_short_outage(site: Site, outage: timedelta, arrives: bool) -> None:
    await create_web_group(site)
    await add_web_member(site)
    client = site.make_client()
    site.mail_server.is_down = True
    await client.click("Email me a link", await client.get("/in"), mail=AMINA_EMAIL)
    await site.run_pending()

    site.world.simulation.clock.advance(outage)
    site.mail_server.is_down = False
    await site.run_pending()
    await site.run_pending()

    links = [get_email_link(email) for email in site.mail_server.take_emails() if "sign-in" in email["Subject"]]
    assert len(links) == arrives
    for link in links:
        await client.click("Continue", await client.get(link))
    assert ((await client.get("/inbox")).status == 200) is arrives


async def test_waiting_sign_in_link_outlives_a_restart_and_is_sent_once(pooled_database_url: str) -> None:
    async with open_site(pooled_database_url) as site:
        await create_web_group(site)
        await add_web_member(site)
        client = site.make_client()
        site.mail_server.is_down = True
        await client.click("Email me a link", await client.get("/in"), mail=AMINA_EMAIL)
        await site.run_pending()
        later = site.world.now + timedelta(minutes=5)

    for count in (1, 0):
        async with open_site(pooled_database_url, start=later) as site:
            await site.run_pending()
            links = [get_email_link(email) for email in site.mail_server.take_emails() if "sign-in" in email["Subject"]]
            assert len(links) == count
            client = site.make_client()
            for link in links:
                await client.click("Continue", await client.get(urlsplit(link).path))
                assert (await client.get("/inbox")).status == 200


@pytest.mark.slow
async def test_running_server_retries_a_sign_in_link_by_itself(site: Site) -> None:
    await create_web_group(site)
    await add_web_member(site)
    client = site.make_client()
    site.mail_server.is_down = True
    await client.click("Email me a link", await client.get("/in"), mail=AMINA_EMAIL)
    site.mail_server.is_down = False
    site.mail_server.arrival.clear()
    site.world.simulation.clock.advance(MIN_RETRY_DELAY)
    await asyncio.wait_for(site.mail_server.arrival.wait(), MIN_RETRY_DELAY.total_seconds() + TIMEOUT_SECONDS)
    assert site.mail_server.take_emails()[0]["Subject"] == "Your Convenor sign-in link"
