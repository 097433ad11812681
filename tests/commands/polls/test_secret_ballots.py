"""Ballot secrecy, checked against the raw tables before and after a poll closes."""

from __future__ import annotations
from typing import Any
import pytest
import sqlalchemy as sa
from bot.errors import ErrorCode
from storage.polls.secret_ballots import SECRET
from storage.polls.secret_ballots import Cipher
from storage.polls.secret_ballots import tag
from storage.session import UnitOfWork
from tests.support.database_dump import Cell
from tests.support.database_dump import holding
from tests.support.database_dump import tables
from tests.support.harness import Actor
from tests.support.harness import World
from tests.support.scenarios.offices import accept
from tests.support.scenarios.offices import cast
from tests.support.scenarios.offices import refuse
from tests.support.scenarios.poll_group import CIVIL
from tests.support.scenarios.poll_group import GOVERNMENT
from tests.support.scenarios.poll_group import PRIVATE
from tests.support.scenarios.poll_group import entries
from tests.support.scenarios.poll_group import facts
from tests.support.scenarios.poll_group import seated
from tests.support.snapshot import played_once

OPTIONS = "A | B | C | D | E | F | G | H | I | J | Zanzibar | Quito"
OPEN = f'/poll open "Where?" options:"{OPTIONS}" secret:yes closes:"in 3 days"'
VOTES = {
    "ana": "zanzibar",
    "ben": "quito",
    "cleo": "zanzibar",
    "dan": "abstain",
    "eve": "zanzibar",
    "fay": "quito",
}
STORED = {"zanzibar": "#11", "quito": "#12", "abstain": "abstain"}


def told(cells: list[Cell], stored: str) -> set[tuple[str, str]]:
    """Return the tables and columns that hold a stored choice, either alone or as a JSON string."""
    return {
        (cell.table, cell.column)
        for cell in cells
        if cell.value == stored or f'"{stored}"' in str(cell.value)
    }


def rows(cells: list[Cell], table: str) -> list[dict[str, Any]]:
    rows: list[dict[str, Any]] = []
    for cell in cells:
        if cell.table == table and cell.row not in rows:
            rows.append(cell.row)
    return rows


@played_once
async def voted(world: World) -> list[Actor]:
    """Cast six secret ballots, with invalid attempts, changed votes and one retraction along the way."""
    actors = await seated(
        world,
        ana=GOVERNMENT,
        ben=GOVERNMENT,
        cleo=GOVERNMENT,
        dan=GOVERNMENT,
        eve=CIVIL,
        fay=PRIVATE,
        gus=PRIVATE,
    )
    assert (await actors[0].says(OPEN)).ok
    by_name = {actor.name: actor for actor in actors}
    assert not (await by_name["ben"].says("/poll vote P-1 quitoo")).ok
    assert not (await by_name["ben"].says("/poll vote P-1 quito reason:because")).ok
    assert not (await by_name["ben"].says("/poll vote P-1 quito unknown:thing")).ok
    assert not (await by_name["ben"].says("/poll vote P-7 quito")).ok
    for choice in ("quito", "zanzibar"):
        assert (await by_name["fay"].says(f"/poll vote P-1 {choice}")).ok
    for name, choice in VOTES.items():
        response = await by_name[name].says(f"/poll vote P-1 {choice}")
        assert response.ok
    assert (await by_name["gus"].says("/poll vote P-1 quito")).ok
    assert (await by_name["gus"].says("/poll vote P-1 none")).ok
    return actors


async def test_while_a_secret_poll_is_open_no_row_says_who_voted_what(world: World) -> None:
    await voted(world)
    cells = await tables(world)
    option_columns = {("poll", "options"), ("audit_entry", "body"), ("handled_request", "reply")}
    for option in ("zanzibar", "quito"):
        assert holding(cells, option) == option_columns, "only the poll and its opening name the options"
    (posted,) = [row for row in rows(cells, "handled_request") if "quito" in row["reply"].casefold()]
    assert "Posted:" in posted["reply"], "it confirms the question"
    (opened,) = [row for row in rows(cells, "audit_entry") if "quito" in row["body"].casefold()]
    assert opened["kind"] == "poll.opened"
    for stored in ("#11", "#12"):
        assert not told(cells, stored)

    box, turnout = rows(cells, "secret_ballot"), rows(cells, "secret_voter")
    assert {frozenset(row) for row in box} == {frozenset({"poll_id", "tag", "choice"})}
    assert {frozenset(row) for row in turnout} == {frozenset({"poll_id", "membership_id", "is_final"})}
    assert len({row["choice"] for row in box}) == len(VOTES), "no two look alike"
    assert len({len(row["choice"]) for row in box}) == 1, "and none tells by its length"
    assert len(turnout) == len(VOTES)
    assert not rows(cells, "ballot")
    for row in box:
        assert holding(cells, row["tag"]) == {("secret_ballot", "tag")}
    assert await entries(world, "P-1") == ["poll.opened"], "there is no entry for a ballot"


async def test_a_tag_is_found_with_the_secret_of_the_poll_and_not_otherwise(world: World) -> None:
    await voted(world)
    cells = await tables(world)
    (secret_row,) = rows(cells, "poll_secret")
    membership_ids = {row["name"]: row["id"] for row in rows(cells, "membership")}
    by_tag = {row["tag"]: row["choice"] for row in rows(cells, "secret_ballot")}
    cipher = Cipher(secret_row["secret"])
    for name, choice in VOTES.items():
        voter_tag = tag(secret_row["secret"], membership_ids[name])
        assert cipher.opened(by_tag.pop(voter_tag), voter_tag) == STORED[choice], "the newest counts"
    assert not by_tag


async def test_after_the_close_the_secret_and_the_ballots_are_gone(world: World) -> None:
    await voted(world)
    before = await tables(world)
    (secret_row,) = rows(before, "poll_secret")
    tags = [row["tag"] for row in rows(before, "secret_ballot")]
    await world.passes(days=3)
    after = await tables(world)
    assert not rows(after, "poll_secret")
    assert not rows(after, "secret_ballot")
    for deleted in (secret_row["secret"], *tags):
        assert not holding(after, deleted.casefold())
    assert told(after, "#11") <= {("audit_entry", "body"), ("personal_value", "value"), ("poll", "result")}
    assert len(rows(after, "secret_voter")) == len(VOTES), "who took part stays known"


async def test_a_secret_ballot_is_shown_to_its_voter_until_the_close(world: World) -> None:
    fay = (await voted(world))[5]
    assert "You voted Quito." in (await fay.says("/poll P-1")).text
    await world.passes(days=3)
    assert "You voted" not in (await fay.says("/poll P-1")).text


async def test_small_stakeholder_groups_are_counted_together(world: World) -> None:
    await voted(world)
    message = (await world.passes(days=3)).outcome()
    assert "Zanzibar. 3 votes. Quito 2" in message
    (closed,) = await facts(world, "poll.closed")
    result = closed["result"]
    assert isinstance(result, dict)
    assert all(line["counts"] == "withheld" for line in result["lines"] if line["voted"])
    assert [line["voted"] for line in result["lines"] if line["seats"]] == [4, 1, 1]
    assert sum(count["ballots"] for count in result["merged"]["counts"]) == len(VOTES)


async def test_withdrawing_a_secret_poll_destroys_it_without_a_count(world: World) -> None:
    actors = await voted(world)
    assert (await actors[0].says('/poll withdraw P-1 "asked too early"')).ok
    assert (await actors[0].says("/undo")).ok, "its votes are kept for an hour"
    assert (await actors[0].says('/poll withdraw P-1 "asked too early"')).ok
    await world.passes(hours=1)
    cells = await tables(world)
    assert not rows(cells, "secret_ballot")
    assert not rows(cells, "poll_secret")
    assert await facts(world, "poll.withdrawn") == [{}, {}]
    assert not told(cells, "#11")


async def test_amending_a_secret_poll_forgets_its_ballots(world: World) -> None:
    actors = await voted(world)
    assert (await actors[0].says("/poll amend P-1 question:When?")).ok
    cells = await tables(world)
    assert not rows(cells, "secret_ballot")
    assert not rows(cells, "secret_voter")
    assert len(rows(cells, "poll_secret")) == 1


async def test_the_ballot_box_keeps_no_order_of_its_own(world: World) -> None:
    """Row ids would reveal the order in which the ballots were cast."""
    if not world.url.startswith("sqlite"):
        pytest.skip("PostgreSQL has no tables without row numbers")
    await voted(world)

    def read_schema(tx: UnitOfWork) -> list[tuple[str, str]]:
        master = sa.table("sqlite_master", sa.column("name", sa.String), sa.column("sql", sa.String))
        return list(tx.exec(sa.select(master.c.name, master.c.sql)))

    ddl = dict(await world.reads(read_schema))
    for name in ("secret_voter", "secret_ballot"):
        assert "WITHOUT ROWID" in ddl[name]
    tags = [row["tag"] for row in rows(await tables(world), "secret_ballot")]
    assert tags == sorted(tags)


async def test_where_small_stakeholder_groups_must_agree_a_secret_poll_only_advises(world: World) -> None:
    people = await seated(world, ana=GOVERNMENT, ben=GOVERNMENT, cleo=CIVIL, dan=PRIVATE)
    ana = people[0]
    await ana.says("/group charter propose balanced")
    rejected = await ana.says('/poll "Adopt?" secret:yes closes:"in 3 days"')
    assert "A secret poll can only advise here." in rejected.text
    response = await ana.presses("Post as advisory")
    assert "needs a majority" not in response.post()
    merged_notice = "private sector, civil society and government are counted together."
    assert merged_notice in " ".join((await ana.says("/poll show P-1")).text.split())
    for actor, choice in zip(people, ("yes", "yes", "yes", "no"), strict=True):
        assert (await actor.says(f"/vote P-1 {choice}")).ok
    await world.passes(days=3)
    minutes = (await ana.says("/poll show P-1 part:minutes")).text
    assert "was needed. government, private sector and civil society are counted together." in minutes


async def test_where_the_secret_is_lost_everybody_votes_again(world: World) -> None:
    """This happens if a PostgreSQL server crashes and the key file is also lost."""
    fay = (await voted(world))[5]
    await world.app.store.write(lambda tx: tx.exec(sa.delete(SECRET)).rowcount)
    assert (await fay.says("/poll vote P-1 quito")).why is ErrorCode.BUSY
    await world.restarts()
    assert "Votes were lost on Tue 1 Dec. Please vote again." in (await world.passes(minutes=1)).post()
    assert (await fay.says("/poll vote P-1 quito")).ok
    message = " ".join((await world.passes(days=4)).post().split())
    assert "after a new vote: Where?" in message


async def test_a_voter_who_is_left_alone_has_a_day_to_withdraw(world: World) -> None:
    """Otherwise a coordinator could infer a vote from the result by removing all other voters."""
    ana, ben, chi, dan = world.people("ana", "ben", "chi", "dan")
    await accept(ana, '/group create "Steering" stakeholders:none')
    for newcomer in (ben, chi, dan):
        await accept(newcomer, "/join")
    await accept(ana, '/poll "Dismiss the editor?" secret:yes closes:"in 1 hour"')
    await cast("P-1", "no", ana, ben, chi, dan)
    removed = await accept(ana, '/member remove @chi @dan "Strangers" never:yes sure:yes')
    assert any("chi" in post and "dan" in post for post in removed.posts)
    await refuse(ana, "/poll close P-1")
    await world.passes(hours=23)
    await accept(ben, "/vote P-1 none")
