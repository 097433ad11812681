"""The form of emails on the wire, and whose problem a refusal is."""

from email import message_from_bytes
from email.header import decode_header, make_header

import pytest
from aiosmtplib import SMTPRecipientRefused
from sqlmodel import select

from adapters.email.rendering import OutgoingEmail
from adapters.email.smtp import RefusalError
from bot.app.monitoring import Monitor
from bot.blocks import Paragraph
from bot.contracts.interactions import UserLocale
from bot.delivery_failures import DeliveryFailure
from bot.i18n import verbatim_text
from storage.engine.outbox import OutboxEntry, OutboxState
from storage.groups.tables import Account
from storage.services import outages
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.web_members import AMINA_EMAIL, add_web_member, create_web_group
from tests.support.web.site import Site, fetch_page_as

RELAY_DENIED = "554 5.7.1 Relay access denied"
PROHIBITED = "550 Administrative prohibition"
SPAM = "554 5.7.1 Message rejected as spam"
QUOTA_EXCEEDED = "550 5.4.5 Daily user sending quota exceeded"


@pytest.mark.parametrize(
    ("words", "is_bounce"),
    [
        ("5.1.1 <ana@example.org>: User unknown in relay recipient table", True),
        ("5.2.2 Mailbox over quota", True),
        ("No such user: relay@example.org", True),
        ("5.1.0 <bot@example.org>: Sender address rejected", False),
        ("5.1.1 <bot@example.org>: Sender address rejected: User unknown", False),
        ("5.5.0 Requested action not taken: mailbox unavailable", True),
        ("Mailbox unavailable. Your IP address is block listed", False),
        ("Mailbox <ana@example.org> does not exist", True),
        ("Invalid recipient", True),
        ("5.0.0 smtp; 550-5.1.1 The email account that you tried to reach does not exist.", True),
        ("This user doesn't have a example.org account", True),
        ("Connections by 5.1.1.20 or 10.5.1.1 are refused", False),
        ("Administrative prohibition", False),
        ("Recipient address rejected: Access denied", False),
        ("Your account has been disabled", False),
        ("Zugriff verweigert", False),
        ("relay not permitted", False),
        ("Hourly limit reached", False),
    ],
)
def test_only_a_refused_mailbox_is_a_bounce(words: str, *, is_bounce: bool) -> None:
    error = RefusalError(SMTPRecipientRefused(550, words, "ana@example.org"))
    assert (error.failure is DeliveryFailure.RECIPIENT_REFUSED) is is_bounce
    assert error.permanent is is_bounce
    assert "@" not in str(error), "it is logged"


@pytest.mark.parametrize(
    ("refused", "reply", "is_outage"),
    [
        ("RCPT", RELAY_DENIED, True),
        ("MAIL", "553 5.7.1 Sender address rejected", True),
        (AMINA_EMAIL, RELAY_DENIED, False),
        ("RCPT", PROHIBITED, False),
        ("DATA", SPAM, False),
        ("MAIL", QUOTA_EXCEEDED, False),
        pytest.param("DATA", QUOTA_EXCEEDED, False, marks=pytest.mark.postgres),
    ],
)
async def test_email_waits_while_the_sender_has_a_problem(
    site: Site, refused: str, reply: str, *, is_outage: bool
) -> None:
    ana = await create_web_group(site)
    await add_web_member(site)
    app = site.world.app
    alerts: list[str] = []

    async def send_alert(text: str) -> None:
        alerts.append(text)

    site.mail_server.refusals[refused] = reply
    await ana.send('/poll open "Tea?" closes:"in 8 hours"')
    await site.world.advance(hours=2)
    assert not any(await app.store.read(lambda tx: tx.exec(select(Account.refused_at)).all()))
    assert bool(await app.store.read(outages.list_outages)) is is_outage, "only an outage extends polls"
    assert "mail server" in (await ana.send("/inbox")).text
    assert "mail server" in await fetch_page_as(ana, "/harmattan/members")
    await Monitor(app.engine, site.world.simulation.clock, send_alert).send_alerts()
    assert alerts
    assert reply in (await site.email.send_test_email(AMINA_EMAIL)).finding

    site.mail_server.refusals.clear()
    await site.world.advance(hours=1)
    assert "Tea?" in site.mail_server.take_emails()[0]["Subject"]
    assert "mail server" not in (await ana.send("/inbox")).text


@pytest.mark.small
async def test_refused_email_holds_up_no_other_and_is_given_up_without_a_bounce(
    site: Site, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("bot.jobs.outbox_dispatcher._MAX_BLOCKED_ATTEMPTS", 12)  # Ten hours, instead of 30 days.
    ana = await create_web_group(site)
    await add_web_member(site)
    site.mail_server.refusals["DATA"] = SPAM
    await ana.send('/poll open "Tea?" closes:"in 7 days"')
    await site.world.advance(minutes=45)

    site.mail_server.refusals.clear()
    await ana.send('/poll open "Coffee?" closes:"in 7 days"')
    await site.world.advance(minutes=15)
    (email,) = site.mail_server.take_emails()
    assert "Coffee?" in email["Subject"]

    site.mail_server.refusals["RCPT"] = PROHIBITED
    await site.world.advance(hours=12)
    assert OutboxState.DEAD_LETTER in await site.world.read_db(lambda tx: tx.exec(select(OutboxEntry.state)).all())
    assert not any(await site.world.read_db(lambda tx: tx.exec(select(Account.refused_at)).all()))


async def test_coordinator_is_told_of_delayed_emails(site: Site) -> None:
    ana = await create_web_group(site)
    await add_web_member(site)
    site.mail_server.refusals["DATA"] = SPAM
    await ana.send('/poll open "Tea?" closes:"in 7 days" binding:no')
    assert "Emails are delayed" in "".join((await site.world.advance(hours=26)).list_dms("ana"))


async def test_relay_that_accepts_a_member_has_no_outage(site: Site) -> None:
    await create_web_group(site)
    await add_web_member(site)
    site.mail_server.refusals[site.email.gateway.sender_address] = RELAY_DENIED
    await site.email.gateway.probe("web:")


async def test_email_has_short_7_bit_lines(site: Site) -> None:
    received: list[bytes] = []

    async def deliver(raw: bytes) -> None:
        received.append(raw)

    site.mail_server.mailboxes[AMINA_EMAIL] = deliver
    text = "Принять отчёт, IGF 2027, о доступе в сельских районах? Réunion à Genève"
    await create_group(site.world, name=text)  # It becomes the sender's name.
    email = OutgoingEmail(
        recipient_address=AMINA_EMAIL,
        related_group_ids=(1,),
        subject=text,
        blocks=(Paragraph(verbatim_text(text)),),
        locale=UserLocale(),
        button_label=verbatim_text(text),
        button_url=f"{site.url}/{'x' * 200}",
    )
    await site.email.gateway.send(email, "key")
    (raw,) = received
    assert raw.isascii()
    assert not [line for line in raw.splitlines() if len(line) > 76 and b"boundary=" not in line]
    headers = {name: str(make_header(decode_header(value))) for name, value in message_from_bytes(raw).items()}
    assert (headers["Subject"], headers["From"]) == (text, f"{text} <bot@example.org>")
