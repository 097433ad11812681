"""Ballot secrecy, checked against the raw tables before and after a poll closes."""

from typing import Any

import pytest
import sqlalchemy as sa

from bot.errors import ErrorCode
from storage.db.base import get_table
from storage.polls.secret_ballots import BallotCipher, PollSecret, compute_ballot_tag
from storage.session import UnitOfWork
from tests.support.database.database_dump import Cell, dump_database, list_columns_containing
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, PRIVATE, create_group
from tests.support.scenarios.offices import cast_ballots
from tests.support.scenarios.poll_group import list_audit_facts, list_audit_kinds
from tests.support.snapshot import cached_setup

OPTIONS = "A | B | C | D | E | F | G | H | I | J | Zanzibar | Quito"
OPEN_SECRET_POLL = f'/poll open "Where?" options:"{OPTIONS}" votes:secret binding:yes closes:"in 3 days"'
VOTES = {
    "ana": "zanzibar",
    "ben": "quito",
    "cleo": "zanzibar",
    "dan": "abstain",
    "eve": "zanzibar",
    "fay": "quito",
}
STORED_CHOICES = {"zanzibar": "#11", "quito": "#12", "abstain": "abstain"}


def locate_stored_choice(cells: list[Cell], stored: str) -> set[tuple[str, str]]:
    """Return the tables and columns that hold a stored choice, either alone or as a JSON string."""
    return {(cell.table, cell.column) for cell in cells if cell.value == stored or f'"{stored}"' in str(cell.value)}


def list_table_rows(cells: list[Cell], table: str) -> list[dict[str, Any]]:
    rows: list[dict[str, Any]] = []
    for cell in cells:
        if cell.table == table and cell.row not in rows:
            rows.append(cell.row)
    return rows


@cached_setup
async def cast_secret_votes(world: World) -> list[Actor]:
    """Cast six secret ballots, with invalid attempts, changed votes and one retraction along the way."""
    actors = await create_group(
        world,
        members={
            "ana": GOVERNMENT,
            "ben": GOVERNMENT,
            "cleo": GOVERNMENT,
            "dan": GOVERNMENT,
            "eve": CIVIL,
            "fay": PRIVATE,
            "gus": PRIVATE,
        },
    )
    await actors[0].send(OPEN_SECRET_POLL)
    by_name = {actor.name: actor for actor in actors}
    await by_name["ben"].send("/poll vote P-1 quitoo", expect="refusal")
    await by_name["ben"].send("/poll vote P-1 quito reason:because", expect="refusal")
    await by_name["ben"].send("/poll vote P-1 quito unknown:thing", expect="refusal")
    await by_name["ben"].send("/poll vote P-7 quito", expect="refusal")
    for choice in ("quito", "zanzibar"):
        await by_name["fay"].send(f"/poll vote P-1 {choice}")
    for name, choice in VOTES.items():
        await by_name[name].send(f"/poll vote P-1 {choice}")
    await by_name["gus"].send("/poll vote P-1 quito")
    await by_name["gus"].send("/poll vote P-1 none")
    return actors


async def test_no_row_links_a_voter_to_a_choice_while_the_poll_is_open(world: World) -> None:
    await cast_secret_votes(world)
    cells = await dump_database(world)
    option_columns = {("poll", "options"), ("audit_entry", "body")}
    for option in ("zanzibar", "quito"):
        assert list_columns_containing(cells, option) == option_columns, (
            "only the poll and its opening name the options"
        )
    (opened,) = [row for row in list_table_rows(cells, "audit_entry") if "quito" in row["body"].casefold()]
    assert opened["kind"] == "poll.opened"
    for stored in ("#11", "#12"):
        assert not locate_stored_choice(cells, stored)

    box, turnout = list_table_rows(cells, "secret_ballot"), list_table_rows(cells, "secret_voter")
    assert {frozenset(row) for row in box} == {frozenset({"poll_id", "tag", "encrypted_choice"})}
    assert {frozenset(row) for row in turnout} == {frozenset({"poll_id", "membership_id", "is_final"})}
    assert len({row["encrypted_choice"] for row in box}) == len(VOTES), "no two look alike"
    assert len({len(row["encrypted_choice"]) for row in box}) == 1, "and none tells by its length"
    assert len(turnout) == len(VOTES)
    assert not list_table_rows(cells, "ballot")
    for row in box:
        assert list_columns_containing(cells, row["tag"]) == {("secret_ballot", "tag")}
    assert await list_audit_kinds(world, "P-1") == ["poll.opened"], "there is no entry for a ballot"


async def test_ballot_is_found_and_decrypted_with_the_polls_secret(world: World) -> None:
    await cast_secret_votes(world)
    cells = await dump_database(world)
    (secret_row,) = list_table_rows(cells, "poll_secret")
    names = {row["number"]: row["name"] for row in list_table_rows(cells, "participant")}
    membership_ids = {names[row["number"]]: row["id"] for row in list_table_rows(cells, "membership")}
    by_tag = {row["tag"]: row["encrypted_choice"] for row in list_table_rows(cells, "secret_ballot")}
    cipher = BallotCipher(secret_row["secret"])
    for name, choice in VOTES.items():
        voter_tag = compute_ballot_tag(secret_row["secret"], membership_ids[name])
        assert cipher.decrypt(by_tag.pop(voter_tag), voter_tag) == STORED_CHOICES[choice], "the newest counts"
    assert not by_tag


async def test_closing_deletes_the_secret_and_the_ballots(world: World) -> None:
    await cast_secret_votes(world)
    before = await dump_database(world)
    (secret_row,) = list_table_rows(before, "poll_secret")
    tags = [row["tag"] for row in list_table_rows(before, "secret_ballot")]
    await world.advance(days=3)
    after = await dump_database(world)
    assert not list_table_rows(after, "poll_secret")
    assert not list_table_rows(after, "secret_ballot")
    for deleted in (secret_row["secret"], *tags):
        assert not list_columns_containing(after, deleted.casefold())
    assert locate_stored_choice(after, "#11") <= {
        ("audit_entry", "body"),
        ("personal_value", "value"),
        ("poll", "result"),
    }
    assert len(list_table_rows(after, "secret_voter")) == len(VOTES), "who took part stays known"


async def test_voter_can_see_their_own_ballot_until_closing(world: World) -> None:
    fay = (await cast_secret_votes(world))[5]
    assert "You voted Quito." in (await fay.send("/poll P-1")).text
    await world.advance(days=3)
    assert "You voted" not in (await fay.send("/poll P-1")).text


async def test_audit_log_has_no_counts_by_stakeholder_group(world: World) -> None:
    await cast_secret_votes(world)
    message = (await world.advance(days=3)).get_poll_outcome()
    assert "Zanzibar: 3 Quito: 2" in message
    (closed,) = await list_audit_facts(world, "poll.closed")
    result = closed["result"]
    assert isinstance(result, dict)
    assert all(line["counts"] == "withheld" for line in result["stakeholder_groups"] if line["voted"])
    assert [line["voted"] for line in result["stakeholder_groups"] if line["eligible"]] == [4, 1, 1]
    assert sum(count["ballots"] for count in result["overall"]["counts"]) == len(VOTES)


async def test_canceling_deletes_secret_ballots_without_a_tally(world: World) -> None:
    actors = await cast_secret_votes(world)
    await actors[0].send('/poll cancel P-1 "asked too early"')
    await actors[0].send("/undo confirmed:yes")  # Its votes are kept for an hour.
    await actors[0].send('/poll cancel P-1 "asked too early"')
    await world.advance(hours=1)
    cells = await dump_database(world)
    assert not list_table_rows(cells, "secret_ballot")
    assert not list_table_rows(cells, "poll_secret")
    assert await list_audit_facts(world, "poll.cancelled") == [{}, {}]
    assert not locate_stored_choice(cells, "#11")


async def test_editing_deletes_secret_ballots(world: World) -> None:
    actors = await cast_secret_votes(world)
    await actors[0].send("/poll edit P-1 question:When? confirmed:yes")
    cells = await dump_database(world)
    assert not list_table_rows(cells, "secret_ballot")
    assert not list_table_rows(cells, "secret_voter")
    assert len(list_table_rows(cells, "poll_secret")) == 1


async def test_secret_ballot_table_keeps_no_insertion_order(world: World) -> None:
    """Row ids would reveal the order in which the ballots were cast."""
    if not world.url.startswith("sqlite"):
        pytest.skip("PostgreSQL has no tables without row numbers")
    await cast_secret_votes(world)

    def read_schema(tx: UnitOfWork) -> list[tuple[str, str]]:
        master = sa.table("sqlite_master", sa.column("name", sa.String), sa.column("sql", sa.String))
        return list(tx.exec(sa.select(master.c.name, master.c.sql)))

    ddl = dict(await world.read_db(read_schema))
    for name in ("secret_voter", "secret_ballot"):
        assert "WITHOUT ROWID" in ddl[name]
    tags = [row["tag"] for row in list_table_rows(await dump_database(world), "secret_ballot")]
    assert tags == sorted(tags)


async def test_secret_poll_must_be_non_binding_if_small_stakeholder_groups_need_a_majority(
    world: World,
) -> None:
    people = await create_group(world, members={"ana": GOVERNMENT, "ben": GOVERNMENT, "cleo": CIVIL, "dan": PRIVATE})
    ana = people[0]
    await ana.send("/charter propose balanced")
    rejected = await ana.send('/poll "Adopt?" votes:secret closes:"in 3 days"', expect="refusal")
    assert "To keep the ballot secret, make the poll non-binding." in rejected.text
    response = await ana.click("Post as non-binding")
    assert "The result is non-binding." in response.get_post()
    merged_notice = "a stakeholder group with fewer than 5 votes is counted together with others"
    assert merged_notice in " ".join((await ana.send("/poll show P-1")).text.split())
    for actor, choice in zip(people, ("yes", "yes", "yes", "no"), strict=True):
        await actor.send(f"/vote P-1 {choice}")
    await world.advance(days=3)
    minutes = (await ana.send("/poll show P-1 section:minutes")).text
    assert merged_notice in " ".join(minutes.split())


@pytest.mark.sqlite
async def test_lost_secret_asks_everyone_to_vote_again(world: World) -> None:
    """PostgreSQL would restore the secret from its key file: see tests/storage/test_lost_secrets.py."""
    fay = (await cast_secret_votes(world))[5]
    await world.app.store.write(lambda tx: tx.exec(sa.delete(get_table(PollSecret))).rowcount)
    assert (await fay.send("/poll vote P-1 quito", expect="refusal")).error_code is ErrorCode.BUSY
    await world.restart()
    assert (
        "The votes in this poll were lost on Tue 1 Dec. Please vote again."
        in (await world.advance(minutes=1)).get_post()
    )
    await fay.send("/poll vote P-1 quito")
    message = " ".join((await world.advance(days=4)).get_post().split())
    assert "Where? No result (after a repeat vote)." in message


async def test_secret_votes_of_removed_members_still_count(world: World) -> None:
    """Otherwise a coordinator could infer a vote from the result by removing all other voters."""
    ana, ben, chi, dan = world.get_actors("ana", "ben", "chi", "dan")
    await ana.send('/group create "Steering" stakeholders:none')
    for newcomer in (ben, chi, dan):
        await newcomer.send("/join")
    await ana.send('/poll "Dismiss the editor?" votes:secret closes:"in 1 hour"')
    await cast_ballots("P-1", "no", ana, ben, chi)
    await cast_ballots("P-1", "yes", dan)
    await ana.send('/member remove @chi @dan "Strangers" confirmed:yes')
    assert "Yes: 1 No: 3" in (await world.advance(hours=1)).get_poll_outcome()
