"""Showing and verifying the audit log."""

import json
from datetime import datetime
from functools import partial

import pytest

from adapters.web.services.pages import PublicPages
from bot.domain.audit_export import parse_audit_file
from storage.audit import append_entry
from storage.audit_kinds import PollAudit
from storage.db.database import Database
from storage.session import UnitOfWork
from tests.support.harness import World
from tests.support.scenarios.groups import create_group, publish_group
from tests.support.web.site import fetch_public_page

pytestmark = pytest.mark.threads


async def test_audit_log_does_not_reveal_who_voted(world: World) -> None:
    ana, ben = world.get_actors("ana", "benedict")
    await ana.send('/group create "Tea"')
    await ana.send("/member join government")
    await ben.send("/member join civil")
    await ana.send('/poll open "Green tea?"')
    await ben.send("/poll vote P-1 yes")

    shown = (await ana.send("/audit show P-1")).text
    await ana.send("/member role @benedict facilitator")
    latest = (await ana.send("/audit show")).text

    assert "Vote cast: someone, P-1" in shown
    assert "benedict" not in shown
    assert "Office holder appointed: ana, benedict" in latest
    assert "Member joined: benedict," in latest, "nobody is named twice"


@pytest.mark.postgres
async def test_audit_log_is_paginated_newest_first(world: World) -> None:
    (ana,) = world.get_actors("ana")
    await ana.send('/group create "Tea"')
    for number in range(12):
        await ana.send(f'/group settings about:"version {number}"')

    first = await ana.send("/audit show")
    second = await ana.click("Older entries")

    assert _parse_entry_numbers(first.text) == [14, 13, 12, 11, 10, 9, 8, 7, 6, 5]
    assert _parse_entry_numbers(second.text) == [4, 3, 2, 1]


async def test_unknown_entries_and_non_members_are_rejected(world: World) -> None:
    ana, ben = world.get_actors("ana", "ben")
    await ana.send('/group create "Tea"')

    assert (await ana.send("/audit show P-9", expect="refusal")).error_code == "not_found"
    assert (await ana.send("/audit show before:1", expect="refusal")).error_code == "not_found"
    assert (await ben.send("/audit show", expect="refusal")).error_code == "not_allowed"
    assert (await ben.send("/audit verify", expect="refusal")).error_code == "not_allowed"


async def test_verification_detects_a_modified_entry(world: World) -> None:
    (ana,) = world.get_actors("ana")
    await ana.send('/group create "Tea"')
    await ana.send("/group settings about:green")
    assert "The audit log is intact (all 3 entries checked)" in (await ana.send("/audit verify")).text

    await _execute_sql(
        world,
        "UPDATE audit_entry SET body = replace(body, 'group.setting_changed', 'group.sat') WHERE seq = 3",
    )

    assert "The audit log has been altered. Entry 3" in (await ana.send("/audit verify")).text


async def test_verification_detects_a_truncated_log(world: World) -> None:
    (ana,) = world.get_actors("ana")
    await ana.send('/group create "Tea"')
    await ana.send("/group settings public:yes")

    await _execute_sql(world, "DELETE FROM personal_value WHERE seq = 3")
    await _execute_sql(world, "DELETE FROM audit_entry WHERE seq = 3")

    assert "The audit log has been altered. Entry 3" in (await ana.send("/audit verify")).text


async def test_verification_detects_a_modified_personal_value_but_allows_erasure(world: World) -> None:
    ana, ben = world.get_actors("ana", "ben")
    await ana.send('/group create "Tea"')
    await ben.send('/member join civil affiliation:"Tea House"')

    await _execute_sql(world, "UPDATE personal_value SET value = 'Coffee House' WHERE value = 'Tea House'")
    assert "The text of audit log entry 3 has been altered" in (await ana.send("/audit verify")).text

    await _execute_sql(world, "DELETE FROM personal_value WHERE value = 'Coffee House'")
    assert "The audit log is intact (all 3 entries checked)" in (await ana.send("/audit verify")).text, (
        "erasing is allowed"
    )


def _parse_entry_numbers(text: str) -> list[int]:
    """Return the numbers of the audit entries in a reply."""
    return [int(line.split()[0]) for line in text.splitlines() if line[:1].isdigit()]


async def _execute_sql(world: World, statement: str) -> None:
    """Run a statement directly on the database, as an attacker with access could."""
    connection = Database(world.url).connect(writes=True)
    connection.execute(statement)
    connection.commit()
    connection.close()


async def test_link_in_an_older_entry_withholds_that_entry(world: World) -> None:
    ana = world.get_actor("ana")
    await ana.send("/group create Tea")
    await ana.send("/group settings public:yes address:tea")
    await world.advance(days=3)
    await ana.send('/poll "Green tea?"')

    for link in ("https://example.org/call?password=s3cret", ""):
        facts = {"question": "Green tea?", "link": link}
        await world.app.store.write(
            partial(
                append_entry, group_id=1, kind=PollAudit.EDITED, now=world.now, actor=None, subject="P-1", facts=facts
            )
        )

    text = (await fetch_public_page(PublicPages(world.app.engine, ""), "/tea/record.json")).text
    *_, with_link, without_link = json.loads(text)["entries"]
    assert (type(with_link), without_link["kind"]) == (str, "poll.edited")
    assert "s3cret" not in text
    parse_audit_file(text)


async def test_decision_that_a_private_one_supersedes_does_not_name_it(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/agreed "Rent a tent" today present:all')
    await ana.send('/poll "Rent a barn?" closes:"in 30 days"')
    await world.advance(days=8)
    await publish_group(ana)
    await world.advance(minutes=5)
    await ana.send('/agreed "Rent the hall" today present:all')
    await world.advance(days=8)
    for name in ("ana", "ben", "cleo", "dan"):
        await world.get_actor(name).send("/vote P-2 yes")
    await world.advance(days=30)
    await ana.send("/decision supersede D-2 by:D-3")

    text = (await fetch_public_page(PublicPages(world.app.engine, ""), "/tea/record.json")).text

    assert ('"D-2"' in text, '"D-3"' in text) == (True, False)
    parse_audit_file(text)


async def test_public_record_of_a_private_meeting_can_be_verified(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send("/group modules on:meetings")
    await ana.send('/meet "Planned in private" "thursday 14:00"')
    await publish_group(ana)
    await ana.send('/meet "Planned in public" "friday 14:00"')
    for question, start in (("Buy tea", "2026-12-03T14:05Z"), ("Buy cups", "2026-12-04T14:05Z")):
        await world.advance_to(datetime.fromisoformat(start))
        assert "in the minutes of" in (await ana.send(f'/agreed "{question}" today present:all')).text

    text = (await fetch_public_page(PublicPages(world.app.engine, ""), "/tea/record.json")).text

    assert [word in text for word in ("Buy tea", "Buy cups", '"M-1"', '"meeting":"M-2"')] == [True, True, False, True]
    parse_audit_file(text)


async def test_no_public_fact_names_a_private_item(world: World) -> None:
    ana = world.get_actor("ana")
    await ana.send("/group create Tea")
    await ana.send('/action add "Private task"')
    await world.advance(days=1)
    await publish_group(ana)
    await world.advance(days=1)
    acts = world.app.engine.registry.audit.public_acts
    cases = [(kind, name) for kind, act in acts.items() for name in act.public_facts if name != "poll"]

    def log(tx: UnitOfWork) -> None:
        for kind, name in cases:
            for value in ("A-1", ["A-1"], "A-10"):
                append_entry(tx, 1, kind, world.now, actor=None, subject="A-2", facts={name: value})

    await world.app.store.write(log)

    text = (await fetch_public_page(PublicPages(world.app.engine, ""), "/tea/record.json")).text
    assert (text.count('"A-1"'), text.count('"A-10"')) == (0, len(cases))
    parse_audit_file(text)
