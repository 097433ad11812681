"""The verifier names each difference between the tables and the audit log, and raises no false alarm."""

import asyncio
import json
import re
import threading
from functools import cache
from pathlib import Path

import pytest
import sqlalchemy as sa
from sqlmodel import col

from adapters.console.play import run_script_line
from adapters.console.script import parse_script
from bot.app import check
from bot.app.restore import restore_backup
from bot.rendering.audit_report import format_failed_reports, format_problems
from commands.polls.services.vote_invalidation import compute_text_versions
from storage import audit, audit_queries
from storage.audit_kinds import LogAudit, PollAudit
from storage.db import base, row_changes
from storage.db.base import get_table, list_columns
from storage.db.database import Database
from storage.groups.tables import Membership, Participant
from storage.polls.ballots import Ballot
from storage.polls.polls import Poll, PollMotion
from storage.polls.text_versions import TextVersions
from storage.polls.voter_rolls import RollEntry
from storage.services import health, restore_check, verification
from storage.services.verification import VerificationError
from storage.session import UnitOfWork
from tests.support.database.verification import assert_verified, tamper_with_database, update_with_log
from tests.support.harness import World
from tests.support.scenarios.backups import create_backup, replace_database_file
from tests.support.scenarios.poll_group import list_audit_kinds
from tests.support.snapshot import cached_setup
from tests.support.web.page_crawl import sign_in_as
from tests.support.web.site import Site

pytestmark = pytest.mark.all_modules

HISTORY = """
ana: /group create Tea stakeholders:"government | business"
ana: /member import @ana, government, coordinator | @ben, government, facilitator | @cleo, business | @dan, business
ana: /member add @eve business
ana: /group settings public:yes
ana: /poll "Where do we meet?" options:"Geneva | Lima" binding:yes closes:"in 2 days"
ana: /vote P-1 Geneva "It is near."
ben: /vote P-1 Geneva
cleo: /vote P-1 Geneva
dan: /vote P-1 Lima
+2d
ana: /poll "Raise the fee?" closes:"in 20 days"
ana: /vote P-2 yes
ben: /vote P-2 no
cleo: /vote P-2 no "It is too high."
dan: /vote P-2 no
ana: /call "Keep tea free" asks:comments text:"We ask for it." closes:"in 20 days"
"""
"""P-1 is decided, P-2 is open and P-3 is a comment period. Ids of polls and memberships equal their numbers."""


async def play_lines(world: World, script: str) -> None:
    lines, errors = parse_script(script)
    assert not errors
    for line in lines:
        step = await run_script_line(world.simulation, line)
        assert step.is_successful, f"{step.input_line}\n{step.text}"


@cached_setup
async def create_history(world: World, /) -> None:
    await play_lines(world, HISTORY)


_get_database = cache(Database)
"""An engine keeps its compiled statements."""


def list_problems(url: str, statements: str = "") -> list[str]:
    """Return what the verifier reports after SQL statements, which are then rolled back."""
    with _get_database(url).engine.connect() as connection:
        for statement in filter(None, statements.split(";")):
            assert connection.exec_driver_sql(statement).rowcount, statement
        return format_problems(verification.verify_group(connection, 1, is_for_operator=True))


def copy_row(table: sa.Table, condition: str, **replaced: str) -> str:
    """Return the statement that inserts a copy of a row, with SQL expressions for some columns."""
    names = [f'"{column.name}"' for column in table.c]
    values = [replaced.get(name.strip('"'), name) for name in names]
    query = f"SELECT {', '.join(values)} FROM {table.name} WHERE {condition}"
    return f"INSERT INTO {table.name} ({', '.join(names)}) {query}"


def describe_change(row: str, *columns: str) -> list[str]:
    return [f"{row}: {column} differs from the audit log." for column in columns]


def describe_addition(row: str) -> list[str]:
    return [f"{row}: it is stored, but the audit log does not have it."]


def describe_deletion(row: str) -> list[str]:
    return [f"{row}: the audit log has it, but it is no longer stored."]


MAKE_CLEO_COORDINATOR = "UPDATE membership SET role = 'coordinator' WHERE id = 3"
CLEO_IS_COORDINATOR = "Membership of cleo (#3): role is coordinator, but the audit log has member."
CHANGE_QUESTION = "UPDATE poll SET question = 'Who pays?' WHERE id = 1"
BENS_VOTE = "poll_id = 2 AND membership_id = 2"
TAMPERING = {
    # Questions
    CHANGE_QUESTION: describe_change("Poll P-1", "question"),
    """UPDATE poll SET options = '["Lima", "Geneva"]' WHERE id = 1""": describe_change("Poll P-1", "options"),
    "UPDATE poll SET text = 'And double it.' WHERE id = 2": describe_change("Poll P-2", "text"),
    "UPDATE poll SET text = '' WHERE id = 3": describe_change("Poll P-3", "text"),
    """UPDATE poll SET holidays = '["2027-01-04"]' WHERE id = 2""": describe_change("Poll P-2", "holidays"),
    "UPDATE poll SET number = 9 WHERE id = 2": describe_change("Poll P-2", "number"),
    "UPDATE poll SET closes_at = opens_at, rules = '{}' WHERE id = 2": describe_change(
        "Poll P-2", "closes_at", "rules"
    ),
    copy_row(get_table(Poll), "id = 1", id="9", key="'k3y'", number="9"): describe_addition("Poll P-9"),
    "DELETE FROM ballot WHERE poll_id = 2; DELETE FROM roll_entry WHERE poll_id = 2;"
    "DELETE FROM poll_posting WHERE poll_id = 2;"
    "DELETE FROM poll_charter WHERE poll_id = 2; DELETE FROM poll WHERE id = 2": describe_deletion("Poll P-2"),
    # Votes
    "UPDATE ballot SET choice = 'yes' WHERE poll_id = 2": [
        *describe_change("Vote of ben (#2) in P-2", "choice"),
        *describe_change("Vote of cleo (#3) in P-2", "choice"),
        *describe_change("Vote of dan (#4) in P-2", "choice"),
    ],
    "UPDATE ballot SET (choice, choice_salt) = (SELECT choice, choice_salt FROM ballot"
    f" WHERE poll_id = 2 AND membership_id = 1) WHERE {BENS_VOTE}": describe_change(
        "Vote of ben (#2) in P-2", "choice"
    ),
    "UPDATE ballot SET reason = '', reason_salt = '' WHERE poll_id = 2": describe_change(
        "Vote of cleo (#3) in P-2", "reason"
    ),
    f"UPDATE ballot SET text_digest = 'old' WHERE {BENS_VOTE}": describe_change(
        "Vote of ben (#2) in P-2", "text_digest"
    ),
    "UPDATE poll SET text_versions = '' WHERE id = 2": describe_change("Poll P-2", "text_versions"),
    f"DELETE FROM ballot WHERE {BENS_VOTE}": describe_deletion("Vote of ben (#2) in P-2"),
    f"UPDATE ballot SET membership_id = 5 WHERE {BENS_VOTE}": [
        *describe_addition("Vote of eve (#5) in P-2"),
        *describe_deletion("Vote of ben (#2) in P-2"),
    ],
    f"DELETE FROM roll_entry WHERE {BENS_VOTE}": describe_deletion("Entry of ben (#2) on the voter roll of P-2"),
    f"UPDATE roll_entry SET stakeholder = 'business', exclusion = 'recused' WHERE {BENS_VOTE}": describe_change(
        "Entry of ben (#2) on the voter roll of P-2", "stakeholder", "exclusion"
    ),
    # Results
    "UPDATE poll SET result = replace(result, '#1', '#2') WHERE id = 1": describe_change("Poll P-1", "result"),
    "UPDATE poll SET state = 'cancelled' WHERE id = 1": ["Poll P-1: state is cancelled, but the audit log has closed."],
    "UPDATE decision SET is_adopted = false": describe_change("Decision on P-1", "is_adopted"),
    "UPDATE decision SET poll_id = 2": describe_change("Decision on P-1", "poll_id"),
    "DELETE FROM decision": describe_deletion("Decision on P-1"),
    # Roles and offices
    MAKE_CLEO_COORDINATOR: [CLEO_IS_COORDINATOR],
    "UPDATE membership SET temporary_role = 'coordinator', mapped_role = 'coordinator' WHERE id = 3": describe_change(
        "Membership of cleo (#3)", "mapped_role", "temporary_role"
    ),
    "UPDATE membership SET mandate_poll_id = 1, term_ends_at = joined_at WHERE id = 2": describe_change(
        "Membership of ben (#2)", "term_ends_at", "mandate_poll_id"
    ),
    "UPDATE membership SET can_vote = false, ended_at = joined_at WHERE id = 4": describe_change(
        "Membership of dan (#4)", "can_vote", "ended_at"
    ),
    "UPDATE membership SET ended_at = joined_at WHERE id = 3; UPDATE membership SET person_id = 3 WHERE id = 1": [
        *describe_change("Membership of ana (#1)", "person_id"),
        *describe_change("Membership of cleo (#3)", "ended_at"),
    ],
    "UPDATE participant SET name = 'ben' WHERE number = 3": describe_change("Membership of ben (#3)", "name"),
    copy_row(get_table(Membership), "id = 1", id="9", ended_at="joined_at"): describe_addition(
        "Membership of ana (#1)"
    ),
    copy_row(get_table(Participant), "number = 1", number="9"): describe_addition("Membership of ana (#9)"),
    "INSERT INTO disqualification (membership_id, role, ends_at) SELECT id, role, joined_at FROM membership"
    " WHERE id = 2": describe_addition("Disqualification of ben (#2)"),
    "UPDATE stakeholder SET name = 'Army' WHERE id = 2": describe_change("Stakeholder group business", "name"),
    # The changes that are stored beside the entries
    "UPDATE audit_entry SET changes = '{\"rows\":[]}' WHERE seq = 3": ["entry 3 is missing or has been changed"],
}


@pytest.mark.postgres
async def test_each_difference_is_named(world: World) -> None:
    await create_history(world)
    assert list_problems(world.url) == []
    assert {statements: list_problems(world.url, statements) for statements in TAMPERING} == TAMPERING


async def test_differences_in_an_election_are_named(world: World) -> None:
    await create_history(world)
    await play_lines(
        world, 'ana: /election open "Who?" facilitator until:2030-12-31\ncleo: /election nominate P-4 "Me"'
    )
    statements = "UPDATE election SET seat_count = 2; UPDATE candidate SET rank = 1 WHERE participant_number = 3"
    assert list_problems(world.url, statements) == [
        *describe_change("Candidacy of cleo (#3)", "rank"),
        *describe_change("Election to the role facilitator", "seat_count"),
    ]


@pytest.mark.sqlite
async def test_values_that_cannot_be_loaded_are_differences_too(world: World) -> None:
    await create_history(world)
    problems = list_problems(
        world.url,
        "UPDATE membership SET role = 'king' || char(27, 10), ended_at = 'never' WHERE id = 3;"
        "UPDATE poll SET options = x'ff', is_binding = 1.5 WHERE id = 1",
    )
    assert problems == [
        *describe_change("Membership of cleo (#3)", "ended_at"),
        "Membership of cleo (#3): role is king  , but the audit log has member.",
        *describe_change("Poll P-1", "is_binding", "options"),
    ]
    for column in ("created_at", "body", "changes", "hash", "actor_number"):
        (problem,) = list_problems(world.url, f"UPDATE audit_entry SET {column} = x'ff' WHERE seq = 2")
        assert problem.startswith("entry 2 "), column


async def test_later_commands_do_not_cover_up_tampering(world: World) -> None:
    await create_history(world)
    tamper_with_database(world.url, MAKE_CLEO_COORDINATOR, f"UPDATE ballot SET choice = 'yes' WHERE {BENS_VOTE}")
    await play_lines(world, "cleo: /member leave confirmed:yes\n+20d")
    assert list_problems(world.url)[:2] == [
        CLEO_IS_COORDINATOR,
        *describe_change("Vote of ben (#2) in P-2", "choice"),
    ]


async def test_votes_that_were_changed_only_for_the_count_are_detected(world: World) -> None:
    await create_history(world)
    tamper_with_database(world.url, "UPDATE ballot SET choice = 'yes' WHERE poll_id = 2")
    await world.advance(days=20)
    tamper_with_database(world.url, "UPDATE ballot SET choice = 'no' WHERE poll_id = 2 AND membership_id != 1")
    assert list_problems(world.url) == ["Poll P-2: its result was not counted from the logged votes."]


async def test_closed_poll_cannot_be_changed_by_appending_an_entry(world: World) -> None:
    """Anybody who can write to the database can extend the chain, which leaves saved hashes valid."""
    await create_history(world)

    def forge(tx: UnitOfWork) -> None:
        tx.get_one(Poll, 1).question = "Who pays?"
        row_changes.delete_rows(tx, Ballot, col(Ballot.poll_id) == 1, col(Ballot.membership_id) == 4)

    await world.app.store.write(forge)
    seq = len(await list_audit_kinds(world))
    assert list_problems(world.url) == [
        f"{row}: entry {seq} changed it after the poll had closed." for row in ("Poll P-1", "Vote of dan (#4) in P-1")
    ]


@pytest.mark.sqlite
async def test_appended_entry_cannot_exempt_a_column_from_the_comparison(world: World) -> None:
    await create_history(world)
    update_with_log(world.url, RollEntry, col(RollEntry.poll_id) == 2, col(RollEntry.number) == 2, stakeholder="\0")
    (problem,) = list_problems(world.url, f"UPDATE roll_entry SET stakeholder = 'business' WHERE {BENS_VOTE}")
    assert "stakeholder differs" in problem


async def test_closed_poll_cannot_be_given_a_motion(world: World) -> None:
    await create_history(world)
    await world.app.store.write(lambda tx: tx.add(PollMotion(poll_id=1, requires_half_turnout=True)))
    seq = len(await list_audit_kinds(world))
    assert list_problems(world.url) == [f"Poll P-1: entry {seq} changed it after the poll had closed."]


async def test_motion_cannot_be_pointed_at_something_else(world: World) -> None:
    await create_history(world)
    await play_lines(world, "ben: /member recall @ana")
    for column, value in {"recall": "NULL", "charter_id": "1"}.items():
        problems = list_problems(world.url, f"UPDATE poll_motion SET {column} = {value}")
        assert problems == describe_change("Poll P-4", column)


async def test_vote_is_checked_whichever_group_it_names(world: World) -> None:
    await create_history(world)
    tamper_with_database(
        world.url, "UPDATE ballot SET group_id = 9, choice = '#9' WHERE poll_id = 1 AND membership_id = 4"
    )
    assert list_problems(world.url) == describe_change("Vote of dan (#4) in P-1", "choice")


async def test_appended_entry_cannot_replace_a_result(world: World) -> None:
    await create_history(world)
    await play_lines(
        world,
        """
        ana: /poll "Which tea?" options:"Green | Black" binding:yes closes:"in 2 days"
        ana: /vote P-4 Green
        ben: /vote P-4 Black
        cleo: /vote P-4 Green
        dan: /vote P-4 Black
        +2d
        """,
    )
    await assert_verified(world)

    def forge(tx: UnitOfWork) -> None:
        for number in (1, 4):
            audit.append_entry(tx, 1, PollAudit.CLOSED, world.now, actor=None, subject=f"P-{number}")
            tx.get_one(Poll, number).result = None

    await world.app.store.write(forge)
    seq = len(await list_audit_kinds(world))
    assert list_problems(world.url) == [
        f"Poll {poll}: entry {seq} changed it after the poll had closed." for poll in ("P-1", "P-4")
    ]


async def test_statement_cannot_bypass_the_log(world: World) -> None:
    await create_history(world)

    async def execute(statement: sa.UpdateBase) -> None:
        await world.app.store.write(lambda tx: tx.send(statement))

    for statement in (
        sa.update(Membership).values(region="Africa", can_vote=False),
        sa.update(get_table(Poll)).values({col(Poll.audit_salt): ""}),
        sa.delete(Ballot),
        sa.insert(get_table(Ballot)).from_select(list_columns(Ballot), sa.select(*list_columns(Ballot))),
    ):
        with pytest.raises(RuntimeError, match="is audited"):
            await execute(statement)
    await execute(sa.update(Membership).values(region="Africa"))
    await assert_verified(world)


async def test_change_without_an_entry_gets_one(world: World) -> None:
    await create_history(world)
    await world.advance(hours=1)
    await world.app.store.write(lambda tx: row_changes.update_rows(tx, Membership, can_vote=True))
    assert LogAudit.ROWS_CHANGED not in await list_audit_kinds(world), "nothing changed"
    await world.app.store.write(lambda tx: row_changes.update_rows(tx, Membership, can_vote=False))
    (entry,) = await world.read_db(lambda tx: audit_queries.list_latest_entries(tx, 1, limit=1))
    assert (entry.kind, entry.created_at) == (LogAudit.ROWS_CHANGED, world.now)
    await assert_verified(world)


@pytest.mark.parametrize("reads_hash", [False, True])
@pytest.mark.postgres
async def test_changes_join_an_inserted_entry_unless_its_hash_was_read(world: World, reads_hash: bool) -> None:
    await create_history(world)

    def log_and_then_change(tx: UnitOfWork) -> None:
        audit.append_entry(tx, 1, PollAudit.EXTENDED, world.now, actor=None)
        tx.run_deferred_calls()
        if reads_hash:
            audit.get_chain_head(tx, 1)
        tx.get_one(Poll, 2).closes_at = world.now

    await world.app.store.write(log_and_then_change)
    assert (await list_audit_kinds(world))[-1] == (LogAudit.ROWS_CHANGED if reads_hash else "poll.extended")
    await assert_verified(world)


@pytest.mark.postgres
async def test_erasure_verifies_and_leaves_no_way_to_guess_a_name(world: World) -> None:
    await create_history(world)
    await play_lines(world, "cleo: /member recall @ana by:@ben\ncleo: /vote P-4 yes\n+30d")

    def read_salts(tx: UnitOfWork) -> set[str]:
        salts = sa.union(
            sa.select(col(Membership.audit_salt)).where(col(Membership.number) == 2),
            sa.select(col(Poll.audit_salt)).where(col(Poll.number) == 4),
        )
        return set(tx.scalars(salts))

    salts = await world.read_db(read_salts)
    await play_lines(world, "ben dm: /privacy erase confirmed:yes\ncleo dm: /privacy erase confirmed:yes")
    await assert_verified(world)
    assert salts.isdisjoint(await world.read_db(read_salts))
    entries = await world.read_db(lambda tx: list(audit_queries.iter_entries(tx, 1)))
    values = {
        value
        for entry in entries
        if entry.changes
        for change in row_changes.parse_changes(entry.changes)
        for value in change.values.values()
    }
    assert values.isdisjoint({"ben", "yes", "no", "It is too high.", "Tea Growers", *salts})
    assert all("rows" not in json.loads(entry.body) for entry in entries)


async def test_text_digests_do_not_depend_on_an_erased_name(world: World) -> None:
    await create_history(world)
    await play_lines(world, "cleo: /member recall @ana by:@ben\nben dm: /privacy erase confirmed:yes")

    def compare_digests(tx: UnitOfWork) -> None:
        poll = tx.get_one(Poll, 4)
        assert "ben" not in poll.question
        unopened = base.copy_row(poll, text_versions=TextVersions())
        assert compute_text_versions(unopened, keeps_votes=False) == poll.text_versions

    await world.read_db(compare_digests)


# The commands that use it


async def test_chat_command_names_the_differences(world: World) -> None:
    await create_history(world)
    ben = world.get_actor("ben")
    verified = (await ben.send("/audit verify")).text
    assert "Questions, named votes, results, roles and offices match it." in verified
    tamper_with_database(world.url, CHANGE_QUESTION, MAKE_CLEO_COORDINATOR)
    for line in ("/audit verify", f"/audit verify {verified.split()[-1]}"):
        text = (await ben.send(line)).text
        assert "The group’s data does not match its audit log." in text
        assert text.splitlines()[-2:] == [CLEO_IS_COORDINATOR, *describe_change("Poll P-1", "question")]
        assert "intact" not in text


async def test_report_does_not_reveal_who_has_voted_in_a_hidden_poll(world: World) -> None:
    await create_history(world)
    tamper_with_database(world.url, "UPDATE ballot SET choice = 'abstain' WHERE membership_id = 2")
    assert (await world.get_actor("cleo").send("/audit verify")).text.splitlines()[-2:] == [
        *describe_change("Vote of ben (#2) in P-1", "choice"),
        *describe_change("Vote of someone in P-2", "choice"),
    ]


async def test_page_names_the_differences_to_members_only(site: Site) -> None:
    await play_lines(
        site.world, "ana: /group create Oolong\nben: /join government\nana: /group settings public:yes\n+3d"
    )
    member = await sign_in_as(site, "ana")
    assert "results, roles and offices match the log" in (await member.get("/oolong/audit")).visible_text
    tamper_with_database(
        site.world.url,
        "UPDATE membership SET role = 'coordinator' WHERE id = 2",
        "UPDATE participant SET name = '<b>ben' WHERE number = 2",
    )
    text = (await member.get("/oolong/audit")).visible_text
    assert "role is coordinator, but the audit log has member." in text
    assert "<b>ben (#2)" in text
    public_text = (await site.make_client().get("/oolong/audit")).visible_text
    assert "The group’s data does not match its audit log." in public_text
    assert "(#2)" not in public_text


async def test_page_confirms_a_hash_only_after_checking_its_entry(site: Site) -> None:
    await play_lines(site.world, "ana: /group create Oolong\nana: /group settings public:yes\n+3d")
    saved_hash = await site.world.read_db(lambda tx: audit_queries.find_entry_hash(tx, 1, 1))
    member = await sign_in_as(site, "ana")
    path = f"/oolong/audit?hash={saved_hash}"
    assert "has not been altered" in (await member.get(path)).visible_text
    tamper_with_database(site.world.url, "UPDATE audit_entry SET body = '{}' WHERE seq = 1")
    text = (await member.get(path)).visible_text
    assert "Entry 1 failed verification" in text
    assert "has not been altered" not in text


async def test_further_differences_are_counted(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    await create_history(world)
    monkeypatch.setattr(verification, "MAX_NAMED_DIFFERENCES", 2)
    assert list_problems(world.url, "DELETE FROM ballot WHERE poll_id = 2")[2:] == ["And 2 more."]


@pytest.mark.threads
async def test_votes_go_on_during_a_verification_and_cause_no_alarm(world: World) -> None:
    await create_history(world)
    has_read_log = threading.Event()
    has_voted = threading.Event()

    def pause_before_the_tables(_connection: object, _cursor: object, statement: str, *_: object) -> None:
        if "mandate_poll_id" in statement and "audit_salt" in statement:
            has_read_log.set()
            assert has_voted.wait(60)

    def verify() -> list[str]:
        with Database(world.url).read_snapshot() as connection:
            sa.event.listen(connection, "before_cursor_execute", pause_before_the_tables)
            return format_problems(verification.verify_group(connection, 1))

    problems = asyncio.create_task(asyncio.to_thread(verify))
    assert await asyncio.to_thread(has_read_log.wait, 60)
    await world.get_actor("eve").send("/vote P-2 yes")
    has_voted.set()
    assert await problems == []


async def test_check_names_the_differences(world: World) -> None:
    await create_history(world)
    tamper_with_database(
        world.url, CHANGE_QUESTION, MAKE_CLEO_COORDINATOR, """UPDATE "group" SET name = 'Tea\x1b[2J'"""
    )
    results = health.check_database(Database(world.url), world.now, format_problems)
    (failure,) = [text for text, passed in check.format_results(results) if not passed]
    assert failure.splitlines() == [
        f"error  audit log of “Tea [2J”: {CLEO_IS_COORDINATOR}",
        "       Poll P-1: question differs from the audit log.",
        "       Keep a copy of the database, compare it with the last backup, and tell the group.",
    ]


async def test_restore_refuses_a_changed_backup(tmp_path: Path) -> None:
    world = World(f"sqlite:///{tmp_path}/convenor.db")
    await world.simulation.open()
    await play_lines(world, "ana: /group create Tea\nben: /join government")
    backup = create_backup(world)
    await world.simulation.close()
    tamper_with_database(f"sqlite:///{backup}", "UPDATE membership SET role = 'coordinator' WHERE id = 2")
    replace_database_file(backup, world.url)

    with pytest.raises(VerificationError) as raised:
        await restore_backup(world.url, None, world.simulation.clock)
    assert re.search(
        r"Tea: Membership of ben \(#2\): role is .*\nNothing was restored",
        format_failed_reports(raised.value.reports, raised.value.consequence),
    )
    assert restore_check.find_backup_time(Database(world.url)) is not None

    await restore_backup(world.url, None, world.simulation.clock, verifies=False)
    assert len(list_problems(world.url)) == 1, "the difference is still reported"
