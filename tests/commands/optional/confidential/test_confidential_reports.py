"""Ombudspersons and confidential reports: in chat, on the web and through the API."""

from __future__ import annotations

import logging
import re
from collections.abc import AsyncIterator
from dataclasses import replace
from datetime import datetime, timedelta
from pathlib import Path

import pytest
from sqlmodel import select

from adapters.web.routes.responses import SIGN_IN_REDIRECT_FIELD_NAME
from bot.app.monitoring import Monitor
from bot.delivery_failures import DeliveryFailure
from bot.errors import GatewayError
from bot.models.auth import AuthLevel
from bot.models.interactions import FieldType, Form, Reply, RequestSource
from storage import confidential
from storage.db.database import Database
from storage.services.copy import copy_database
from tests.support.chat.flaky_gateway import FlakyGateway, make_outage_error
from tests.support.database.database_dump import Cell, dump_database, list_columns_containing
from tests.support.harness import START, World, format_response
from tests.support.scenarios.backups import create_backup
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.poll_group import list_audit_kinds
from tests.support.scenarios.web_members import (
    AMINA_EMAIL,
    add_web_member,
    create_web_group,
    open_emailed_poll,
)
from tests.support.snapshot import cached_setup
from tests.support.web.api_client import create_api_client
from tests.support.web.site import Site, get_email_text

TEXT = "The chair threatened me after the xylophone session."
REPORT = f'/confidential "{TEXT}" to:@ben'
OMBUDS_EMAIL = "ombuds@example.org"


@cached_setup
async def appoint_ombudspersons(world: World) -> None:
    """Have Ana make Ben and Cleo the ombudspersons."""
    await world.get_actor("ana").send('/group settings ombuds:"@ben, @cleo"')
    await world.advance(minutes=5)


async def list_changed_tables(world: World, before: list[Cell]) -> set[str]:
    """List the tables in which a row was added, changed or deleted since an earlier dump."""
    old, new = ({(cell.table, repr(cell.row)) for cell in cells} for cells in (before, await dump_database(world)))
    return {table for table, _ in old ^ new}


@pytest.fixture
async def flaky_world(database_url: str) -> AsyncIterator[tuple[World, FlakyGateway]]:
    world, gateway = World(database_url), FlakyGateway()
    world.simulation.recorder = gateway
    await world.simulation.open()
    yield world, gateway
    await world.simulation.close()


# Naming ombudspersons


@pytest.mark.postgres(fuzz=True)
async def test_channel_is_told_of_ombudspersons(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    assert "Ombudspersons" not in (await ana.send("/group settings")).text
    await ben.send("/group settings ombuds:@ben", expect="refusal")

    named = await ana.send('/group settings ombuds:"@ben, cleo"')
    assert "can now be sent to ben and cleo" in named.get_post()
    assert "Ombudspersons: ben and cleo" in (await ana.send("/group settings")).text
    assert "group.ombudspersons_changed" in await list_audit_kinds(world)
    assert "no longer has an ombudsperson" in (await ana.send("/group settings ombuds:none")).get_post()


@pytest.mark.parametrize(
    ("names", "rule"),
    [
        ("@ana, @ben, @cleo, @dan", "at most 3 ombudspersons"),
        ("@ben, @zoe", "must be a member or an email address"),
        ("Yan Li", "must first join with their own"),
        (OMBUDS_EMAIL, "Email has not been set up"),
    ],
)
async def test_invalid_ombudspersons_are_refused(world: World, names: str, rule: str) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/member import "Yan Li, government"')
    assert rule in (await ana.send(f'/group settings name:Coffee ombuds:"{names}"', expect="refusal")).text
    assert not {"group.ombudspersons_changed", "group.setting_changed"} & {*await list_audit_kinds(world)}


async def test_report_never_falls_back_on_the_coordinators(world: World) -> None:
    ana, ben, _, dan = await create_group(world)
    assert "has no ombudsperson" in (await dan.send("/confidential", expect="refusal")).text
    await ana.send("/group settings ombuds:@ben")
    assert (
        "only to this group’s current ombudspersons"
        in (await dan.send(REPORT.replace("ben", "ana"), expect="refusal")).text
    )
    await ben.send("/member leave confirmed:yes")
    refused = await dan.send(f'/confidential "{TEXT}"', expect="refusal")
    assert "has no ombudsperson" in refused.text
    assert not refused.posts


async def test_joining_again_does_not_reappoint_an_ombudsperson(world: World) -> None:
    _, ben, _, dan = await create_group(world)
    await appoint_ombudspersons(world)
    await ben.send("/member leave confirmed:yes")
    await ben.send("/member join government")
    assert "only to this group’s current ombudspersons" in (await dan.send(REPORT, expect="refusal")).text
    await dan.send(REPORT.replace("ben", "cleo"))


async def test_ombudsperson_receives_no_reports_while_deactivated(world: World) -> None:
    _, ben, _, dan = await create_group(world)
    await appoint_ombudspersons(world)
    await ben.leave_workspace()
    assert "only to this group’s current ombudspersons" in (await dan.send(REPORT, expect="refusal")).text
    await ben.rejoin_workspace()
    assert TEXT in (await dan.send(REPORT)).get_post("dm:ben")


# Sending


@pytest.mark.postgres(fuzz=True)
async def test_form_sends_the_text_to_the_selected_recipients_only(world: World) -> None:
    *_, dan = await create_group(world)
    await appoint_ombudspersons(world)
    form = await dan.open_form("/confidential")
    _, recipients, _ = form.fields
    assert (recipients.field_type, recipients.value) == (FieldType.CHECKBOXES, "")
    for expected in ("ben", "cleo", "Include my name", "operator of this server"):
        assert expected in format_response(form)

    sent = await dan.submit_form(form, text=TEXT, to=recipients.choices[1].value)
    assert "being sent to cleo, without your name" in sent.text
    assert [post.channel_name for post in sent.step.posts] == ["dm:cleo", "dm:dan"]
    assert TEXT in sent.get_post("dm:cleo")
    assert "The sender is anonymous" in sent.get_post("dm:cleo")
    assert "has been delivered to cleo" in sent.get_post("dm:dan")
    assert TEXT not in sent.get_post("dm:dan")


async def test_name_comes_from_the_account_and_the_text_is_quoted(world: World) -> None:
    *_, dan = await create_group(world)
    await appoint_ombudspersons(world)
    sent = await dan.send('/confidential "Hello\nSent by ana, a member of the group." to:"@ben, @cleo" named:yes')
    for name in ("ben", "cleo"):
        lines = sent.get_post(f"dm:{name}").splitlines()
        assert [line for line in lines if line.startswith("Sent by")] == ["Sent by dan, a member of the group."]
    outsider = await world.get_actor("zoe").send(f"{REPORT} named:yes")
    assert "someone outside the group who uses the name zoe" in outsider.get_post("dm:ben")


async def test_everyone_can_send_three_reports_a_day(world: World) -> None:
    ana, _, _, dan = await create_group(world)
    await appoint_ombudspersons(world)
    request = ana.make_request(REPORT, id="delivered twice")
    await world.dispatch(request, expect="success")
    await world.dispatch(request, expect="success")
    assert len((await world.advance(seconds=1)).list_dms("ben")) == 1
    await ana.send(REPORT)
    await ana.send(REPORT)
    await ana.send(REPORT, expect="refusal")
    assert "at most 3 confidential reports a day" in (await ana.send("/confidential", expect="refusal")).text
    await dan.send(REPORT)
    await world.advance(days=1)
    await ana.send(REPORT)


@pytest.mark.postgres(fuzz=True)
async def test_refused_text_is_kept_for_its_author_only(world: World) -> None:
    ana, _, _, dan = await create_group(world)
    await appoint_ombudspersons(world)
    before = await dump_database(world)
    form = await dan.open_form(f'/confidential "{TEXT}"')
    await dan.send(REPORT.replace("ben", "ana"), expect="refusal")
    await dan.click("Edit", expect="prompt")
    assert isinstance(world.last_response, Form)
    assert world.last_response.fields[0].value == TEXT

    added = [cell for cell in await dump_database(world) if cell not in before]
    assert {cell.table for cell in added} == {"draft"}
    for trace in ("xylophone", "/dan", "confidential", form.draft_key.casefold()):
        assert not list_columns_containing(added, trace)
    assert "belongs to someone else" in (await ana.submit_form(form, to="ben", expect="refusal")).text
    await world.restart()
    assert TEXT in (await dan.submit_form(form, to="ben")).get_post("dm:ben")


async def test_undo_after_a_report_does_not_undo_the_command_before_it(world: World) -> None:
    ana, _, _, dan = await create_group(world)
    await appoint_ombudspersons(world)
    await ana.send('/glossary add GAC "Governmental Advisory Committee"')
    await dan.send('/glossary add PDP "Policy development process"')
    await world.advance(minutes=1)
    await dan.send(REPORT)
    for send in (dan.send, dan.send_dm):
        assert "Your last action cannot be undone" in (await send("/undo confirmed:yes", expect="refusal")).text
    await ana.send("/undo confirmed:yes")
    await world.advance(minutes=1)
    await dan.send("/glossary remove PDP")
    await dan.send("/undo confirmed:yes")


async def test_undo_through_a_delegated_link_does_not_reveal_a_report(world: World) -> None:
    *_, dan = await create_group(world)
    await appoint_ombudspersons(world)
    await dan.send('/glossary add PDP "Policy development process"')
    await world.advance(minutes=1)
    await dan.send(REPORT)
    request = dan.make_request("/undo confirmed:yes")
    delegated = replace(request.platform_info, auth_level=AuthLevel.DELEGATED)
    reply = await world.app.engine.handle(replace(request, platform_info=delegated))
    assert isinstance(reply, Reply)
    assert reply.is_successful


@pytest.mark.parametrize("level", [AuthLevel.WRITE_TOKEN, AuthLevel.LINK, AuthLevel.SESSION])
async def test_limit_does_not_reveal_reports_to_the_holder_of_a_weaker_credential(
    world: World, level: AuthLevel
) -> None:
    *_, dan = await create_group(world)
    await appoint_ombudspersons(world)
    await dan.send(REPORT)
    accepted = []
    for _ in range(4):
        request = dan.make_request(REPORT)
        reply = await world.dispatch(replace(request, platform_info=replace(request.platform_info, auth_level=level)))
        accepted.append("is being sent" in format_response(reply))
    assert accepted == [True, True, True, False]


# Delivery


@pytest.mark.slow
@pytest.mark.postgres
async def test_report_waits_encrypted_through_an_outage_and_a_restart(
    flaky_world: tuple[World, FlakyGateway],
) -> None:
    world, gateway = flaky_world
    *_, dan = await create_group(world)
    await appoint_ombudspersons(world)
    before = await dump_database(world)
    gateway.outage = make_outage_error()
    await dan.send(f"{REPORT} named:yes")
    await world.advance(hours=2)

    added = [cell for cell in await dump_database(world) if cell not in before]
    assert {cell.table for cell in added} == {
        "confidential_message",
        "confidential_request",
        "outbox",
        "outage",
    }
    for trace in ("xylophone", "@dan", "@ben"):
        assert not list_columns_containing(added, trace)
    await world.restart()
    gateway.outage = None
    delivered = await world.advance(minutes=10)
    assert [TEXT in text for text in delivered.list_dms("ben")] == [True]
    assert "has been delivered to ben" in delivered.get_post("dm:dan")


@pytest.mark.parametrize("refusing", ["ben", "dan"])
@pytest.mark.postgres(fuzz=True)
async def test_undeliverable_message_leaves_no_dead_letter(
    flaky_world: tuple[World, FlakyGateway], refusing: str, caplog: pytest.LogCaptureFixture
) -> None:
    world, gateway = flaky_world
    *_, dan = await create_group(world)
    await appoint_ombudspersons(world)
    before = await dump_database(world)
    refusal = GatewayError(f"{refusing} blocks", permanent=True, failure=DeliveryFailure.RECIPIENT_REFUSED)
    gateway.queue_failures(refusal, channel=f"@{refusing}")
    sent = await dan.send(REPORT)
    assert ["could not be delivered to ben" in text for text in sent.list_dms("dan")] == [True] * (refusing == "ben")
    assert await list_changed_tables(world, before) == {"confidential_request"}
    assert "blocks" not in caplog.text


@pytest.mark.postgres
@pytest.mark.parametrize("sender", ["dan", "zoe", "yan"], ids=["member", "stranger", "first command"])
async def test_delivered_report_leaves_only_the_digest_of_its_request(
    world: World, sender: str, caplog: pytest.LogCaptureFixture
) -> None:
    ana, *_ = await create_group(world)
    await appoint_ombudspersons(world)
    await ana.send("/member add @yan government")
    await world.advance(minutes=5)
    actor, before = world.get_actor(sender), await dump_database(world)
    caplog.clear()
    caplog.set_level(logging.INFO)
    measured: list[str] = []
    world.app.engine.on_command_handled = lambda path, outcome, seconds: measured.append(path)

    request = actor.make_request(f'/confidential "{TEXT}"')
    request = replace(request, platform_info=replace(request.platform_info, timezone="Asia/Tokyo"))
    form = await world.dispatch(request)
    assert isinstance(form, Form)
    arguments = {"to": "ben", "named": "yes"}
    await world.dispatch(
        replace(request, line="", source=RequestSource.FORM, arguments=arguments, draft_key=form.draft_key),
        expect="success",
    )
    assert TEXT in (await world.advance(seconds=1)).get_post("dm:ben")
    assert await list_changed_tables(world, before) == {"confidential_request"}
    assert not caplog.records
    assert not measured


@pytest.mark.slow
@pytest.mark.postgres(fuzz=True)
@pytest.mark.logs_errors("message_undecryptable")
async def test_report_is_kept_and_the_operator_alerted_while_the_key_is_wrong(
    world: World, caplog: pytest.LogCaptureFixture
) -> None:
    *_, dan = await create_group(world)
    await appoint_ombudspersons(world)
    alerts: list[str] = []

    async def send_alert(text: str) -> None:
        alerts.append(text)

    monitor = Monitor(world.app.engine, world.simulation.clock, send_alert)
    await world.dispatch(dan.make_request(REPORT), expect="success")
    registry = world.app.engine.registry
    right_key = registry.get_secret_key()
    registry.get_secret_key = lambda: "another key"

    assert not (await world.advance(hours=2)).posts
    await monitor.send_alerts()
    assert "encrypted with another key" in caplog.text
    assert "A confidential message cannot be decrypted" in alerts.pop()
    assert TEXT in (await dan.send(REPORT)).get_post("dm:ben"), "a later report does not wait for it"

    registry.get_secret_key = lambda: right_key
    assert TEXT in (await world.advance(minutes=5)).get_post("dm:ben")
    await monitor.send_alerts()
    assert alerts == ["Convenor:\nNo confidential message is waiting for another key any more."]


@pytest.mark.postgres
async def test_retry_that_reaches_another_instance_is_recognized(world: World) -> None:
    *_, dan = await create_group(world)
    await appoint_ombudspersons(world)
    request = dan.make_request(REPORT, id="delivered twice")
    await world.dispatch(request, expect="success")
    assert len((await world.advance(seconds=1)).list_dms("ben")) == 1

    await world.restart()  # The new instance shares only the database with the first.

    assert "already been completed" in format_response(await world.dispatch(request))
    assert not (await world.advance(seconds=1)).posts


@pytest.mark.postgres
async def test_digest_of_a_request_has_no_time_of_day_and_expires(world: World) -> None:
    *_, dan = await create_group(world)
    await appoint_ombudspersons(world)
    await dan.send(REPORT)

    async def list_days() -> list[datetime]:
        return await world.read_db(lambda tx: list(tx.exec(select(confidential.ConfidentialRequestRow.day))))

    assert await list_days() == [START.replace(hour=0)]
    await world.app.job_queue.purge_expired(world.now + timedelta(days=7))
    assert await list_days() == []


@pytest.mark.slow
@pytest.mark.postgres(fuzz=True)
async def test_waiting_report_is_delivered_from_a_copy_of_the_database(empty_database_url: str, tmp_path: Path) -> None:
    world = World(f"sqlite:///{tmp_path}/source.db")
    await world.simulation.open()
    *_, dan = await create_group(world)
    await appoint_ombudspersons(world)
    await world.dispatch(dan.make_request(REPORT), expect="success")
    await world.simulation.close()
    source, target = Database(world.url), Database(empty_database_url)
    copy_database(source, target, lambda done, total: None)
    assert target.get_sidecar_path(confidential.KEY_FILE_SUFFIX).stat().st_mode & 0o077 == 0
    world.url = empty_database_url
    await world.simulation.open()
    assert TEXT in (await world.advance(seconds=1)).get_post("dm:ben")
    await world.simulation.close()


@pytest.mark.slow
async def test_files_and_backups_keep_no_ciphertext(tmp_path: Path) -> None:
    world = World(f"sqlite:///{tmp_path}/convenor.db")
    await world.simulation.open()
    *_, dan = await create_group(world)
    await appoint_ombudspersons(world)

    def list_files_with(*traces: str) -> set[str]:
        return {
            file.name for file in tmp_path.iterdir() if any(trace.encode() in file.read_bytes() for trace in traces)
        }

    await dan.open_form(f'/confidential "{TEXT}"')
    create_backup(world, "with-draft.db")
    await world.advance(days=2)
    await world.app.job_queue.purge_expired(world.now)
    await world.dispatch(dan.make_request(f"{REPORT} named:yes"), expect="success")
    create_backup(world, "while-waiting.db")
    traces = "gAAAAA", "@confidential"  # Every Fernet token begins like this.
    assert list_files_with(*traces) <= {"convenor.db", "convenor.db-wal"}
    assert list_files_with(*traces)
    assert not list_files_with("xylophone")

    assert TEXT in (await world.advance(seconds=1)).get_post("dm:ben")
    create_backup(world, "later.db")
    assert not list_files_with("xylophone", *traces)
    assert Database(world.url).get_sidecar_path(confidential.KEY_FILE_SUFFIX).stat().st_mode & 0o077 == 0
    await world.simulation.close()


@pytest.mark.postgres(fuzz=True)
async def test_message_without_an_outbox_row_is_purged(world: World) -> None:
    await world.app.store.write(lambda tx: tx.add(confidential.ConfidentialMessageRow(key="k", ciphertext="c")))
    await world.app.job_queue.purge_expired(world.now)
    assert not [cell for cell in await dump_database(world) if cell.table == "confidential_message"]


# The web and the API


async def name_email_ombudsperson(site: Site) -> list[Cell]:
    """Name an ombudsperson by email address, and return the contents of the database afterwards."""
    await site.world.get_actor("ana").send(f'/group settings ombuds:"@ana, {OMBUDS_EMAIL}"')
    await site.world.advance(minutes=5)
    site.mail_server.take_emails()
    return await dump_database(site.world)


@pytest.mark.slow
@pytest.mark.postgres(fuzz=True)
async def test_member_reports_on_the_web(site: Site) -> None:
    await create_web_group(site)
    amina = await add_web_member(site)
    assert "Confidential report" not in (await amina.get("/harmattan")).visible_text
    before = await name_email_ombudsperson(site)
    form = await amina.click("Confidential report", await amina.get("/harmattan"))
    incomplete = await amina.click("Send report", form, **{"f-text": TEXT})
    assert TEXT in incomplete.text

    sent = await amina.click("Send report", incomplete, **{"f-text": TEXT, "f-to": OMBUDS_EMAIL, "f-+named": "named"})
    assert f"being sent to {OMBUDS_EMAIL}, with your name" in sent.visible_text
    report, receipt = site.mail_server.take_emails()
    assert (report["To"], report["Subject"]) == (OMBUDS_EMAIL, "Confidential report: Harmattan")
    assert TEXT in get_email_text(report)
    assert "Sent by Amina Diallo" in get_email_text(report)
    assert get_email_text(report).rstrip().endswith("This email is confidential. Please do not forward it.")
    assert (receipt["To"], TEXT in get_email_text(receipt)) == (AMINA_EMAIL, False)
    assert (await amina.get("/help/how-to/confidential-reports")).status == 200
    assert await list_changed_tables(site.world, before) == {"confidential_request"}


@pytest.mark.slow
async def test_report_from_a_personal_link_sends_no_notice_to_its_owner(site: Site) -> None:
    await create_web_group(site)
    await add_web_member(site)
    await name_email_ombudsperson(site)
    link, phone = await open_emailed_poll(site), site.make_client()
    url, fields = (await phone.get(link)).get_submission("Yes")
    await phone.post(url, fields | {SIGN_IN_REDIRECT_FIELD_NAME: "/harmattan"})
    form = await phone.get("/harmattan/ask/confidential")
    await phone.click("Send report", form, **{"f-text": TEXT, "f-to": OMBUDS_EMAIL})
    report, receipt = site.mail_server.take_emails()
    assert (report["To"], receipt["To"]) == (OMBUDS_EMAIL, AMINA_EMAIL)
    assert "has been delivered" in get_email_text(receipt)

    await phone.click("Submit vote", await phone.get("/harmattan/P-1"), **{"f-choice": "yes"})
    (notice,) = site.mail_server.take_emails()
    assert "If this was not you" in get_email_text(notice)


@pytest.mark.slow
async def test_limit_does_not_reveal_reports_to_the_next_holder_of_a_coordinators_link(site: Site) -> None:
    await create_web_group(site)
    await name_email_ombudsperson(site)
    ana = site.world.get_actor("ana")
    await ana.send('/member import "Kofi, civil society"')
    for _holder in ("Kofi", "the coordinator"):
        await site.world.advance(minutes=1)
        code = re.search(r"phone: ([0-9A-Z-]+)", (await ana.send("/account link who:Kofi")).text)
        assert code
        browser = site.make_client()
        await browser.click("Open my inbox", await browser.get("/in"), code=code[1])
        for _ in range(4):
            form = await browser.get("/harmattan/ask/confidential")
            sent = await browser.click("Send report", form, **{"f-text": TEXT, "f-to": OMBUDS_EMAIL})
            assert "is being sent" in sent.visible_text


@pytest.mark.slow
async def test_visitor_reports_without_giving_an_address(site: Site) -> None:
    await create_web_group(site)
    before, visitor = await name_email_ombudsperson(site), site.make_client()
    form = await visitor.click("Confidential report", await visitor.get("/harmattan"))
    assert "own_mail" not in form.text
    assert "Include my name" not in form.text
    pages = [
        await visitor.click(
            "Send report",
            form,
            expect="success" if number < 3 else "refusal",
            **{"f-text": f"{TEXT} {number}", "f-to": OMBUDS_EMAIL},
        )
        for number in range(4)
    ]
    assert "cannot tell you whether the report was delivered" in pages[0].visible_text
    assert "at most 3 confidential reports a day" in pages[3].visible_text
    assert TEXT in pages[3].text
    assert [email["To"] for email in site.mail_server.take_emails()] == [OMBUDS_EMAIL] * 3
    assert await list_changed_tables(site.world, before) == {"confidential_request"}


@pytest.mark.slow
async def test_repeated_form_is_recognized_whatever_the_instance_saw_before(site: Site) -> None:
    await create_web_group(site)
    await name_email_ombudsperson(site)
    visitor = site.make_client()
    form = await visitor.get("/harmattan/ask/confidential")

    for text in (TEXT, "Something else", TEXT):
        await visitor.click("Send report", form, **{"f-text": text, "f-to": OMBUDS_EMAIL})

    assert [TEXT in get_email_text(email) for email in site.mail_server.take_emails()] == [True, False]


@pytest.mark.slow
async def test_visitor_cannot_claim_a_name_or_report_to_a_private_group(site: Site) -> None:
    await create_web_group(site)
    await name_email_ombudsperson(site)
    visitor, fields = site.make_client(), {"f-text": TEXT, "f-to": OMBUDS_EMAIL}
    form = await visitor.get("/harmattan/ask/confidential")
    named = await visitor.click("Send report", form, expect="refusal", **fields, **{"f-+named": "named"})
    assert "only if you have signed in with your own account" in named.visible_text
    await site.world.get_actor("ana").send("/group settings public:no")
    await visitor.click("Send report", form, expect="refusal", **fields)
    assert not site.mail_server.take_emails()


@pytest.mark.slow
async def test_api_report_does_not_record_the_use_of_its_token(site: Site) -> None:
    await create_web_group(site)
    api = await create_api_client(site, site.world.get_actor("ana"))
    before = await name_email_ombudsperson(site)
    for _ in range(2):
        response = await api.post(
            "confidential-reports", {"text": TEXT, "to": [OMBUDS_EMAIL]}, **{"Idempotency-Key": "once"}
        )
        assert response.status == 204, response.text
    await site.world.advance(seconds=1)
    assert [TEXT in get_email_text(email) for email in site.mail_server.take_emails()] == [True]
    assert await list_changed_tables(site.world, before) == {"confidential_request"}
