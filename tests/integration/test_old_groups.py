"""Menus, lists and reports read what they show, and not all that a group has ever stored."""

from dataclasses import replace
from datetime import timedelta

import sqlalchemy as sa

from bot.engine.queries import run_queries
from storage import audit
from storage.audit_kinds import PollAudit
from storage.optional import reports
from storage.rotation.turns import Turn
from tests.support.database.growth import count_sqlite_steps
from tests.support.database.statements import record_statements
from tests.support.harness import START, World
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.read_models import run_query


async def test_menu_of_records_reads_no_attendance_of_approved_minutes(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/meet "Call" yesterday 15:00 confirmed:yes')
    await ana.send('/minutes write M-1 who:@ana,@ben,@cleo decisions:"Rent the hall" confirmed:yes')
    await world.advance(days=8)
    assert await ben.autocomplete("poll absent", "poll") == ["P-1"]
    await ana.send("/minutes approve M-1 confirmed:yes")

    with record_statements() as statements:
        assert await ben.autocomplete("poll absent", "poll") == []

    assert not [statement for statement in statements if "FROM attendance" in statement]


async def test_page_of_turns_loads_only_its_own(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/rotation create "scribe" "every monday"')
    request = replace(ana.make_request("/rotation show"), arguments={"cursor": "2"})
    loaded = []

    def record(turn, _context):
        loaded.append(turn.number)

    sa.event.listen(Turn, "load", record)
    try:
        await run_queries(world.app.engine, request, ["turns"], page_size=1)
    finally:
        sa.event.remove(Turn, "load", record)

    assert loaded == [3, 4]


async def test_list_of_turns_continues_after_one_that_is_cancelled(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/rotation create "scribe" "every monday"')
    await ana.send('/rotation create "host" "every tuesday"')
    before = [turn["id"] for turn in (await run_query(ana, "turns"))["items"]]
    await ana.send("/rotation end R-1 confirmed:yes")
    kept = [turn["id"] for turn in (await run_query(ana, "turns"))["items"]]
    assert "T-2" not in kept

    rest = [turn["id"] for turn in (await run_query(ana, "turns", cursor="2"))["items"]]

    assert rest
    assert rest == [turn for turn in before[before.index("T-2") :] if turn in kept]


async def test_acts_of_a_period_cost_the_same_after_a_longer_log(tmp_path) -> None:
    with count_sqlite_steps() as count:
        world = World(f"sqlite:///{tmp_path / 'convenor.db'}")
        await world.simulation.open()
        await create_group(world)
        steps = []
        for week, older_count in ((1, 1), (2, 300)):
            since = START + timedelta(weeks=4 * week)

            def append(tx, since=since, older_count=older_count):
                for at, actor in [(since, 1)] * older_count + [(since + timedelta(days=1), by) for by in (2, None)]:
                    audit.append_entry(tx, 1, PollAudit.CLOSED, at, actor=actor, subject="P-1")

            await world.app.store.write(append)
            before = count()
            acts = await world.read_db(
                lambda tx, since=since: reports.list_logged_acts(
                    tx, 1, [PollAudit.CLOSED], since, since + timedelta(weeks=1)
                )
            )
            steps.append(count() - before)
            assert [act.actor_number for act in acts] == [2, None]
        await world.simulation.close()

    assert steps[1] <= steps[0] * 1.2
