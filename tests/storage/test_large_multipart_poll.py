"""No command keeps the others waiting, also with 5,000 people who have each voted on 100 parts."""

from __future__ import annotations

import sqlite3
from contextlib import closing
from datetime import timedelta
from itertools import pairwise
from pathlib import Path

import pytest

from bot.models.interactions import Reply
from bot.rendering.plain_text import render_plain_reply
from commands.polls.api.results import determination
from storage.engine import outbox
from storage.polls import polls
from tests.bench.group_builder import CREATOR, Hall, voter
from tests.support.growth import counted

pytestmark = pytest.mark.threads

PEOPLE, PARTS = 5_000, 100
TIMERS = "poll check", "poll expire", "meeting remind", "member invited", "rota start"
VOTES = "SELECT poll_id, seat_id, digest, choice, choice_salt FROM ballot ORDER BY poll_id"
SAME_VOTE = """
    INSERT INTO ballot (poll_id, seat_id, digest, choice, choice_salt, reason, reason_salt, entered_by)
    SELECT ?1, id, ?3, ?4, ?5, '', '', 0 FROM seat WHERE id != ?2 ORDER BY id
"""


@pytest.mark.slow
async def test_each_step_in_the_life_of_a_large_whole_is_short(tmp_path: Path) -> None:
    with counted(every=1000) as count:
        hall, too_long = Hall(tmp_path, PEOPLE), dict[str, int]()

        async def take(most: int, who: str, line: str) -> str:
            """`most`: thousands of steps of SQLite for the command, and for each timer that goes on with it.
            docs/speed.md has the milliseconds."""
            marks = [count()]
            answer = await hall.says(who, line)
            marks.append(count())
            marks += [count() async for _ in hall.timers(*TIMERS)]
            if (taken := max(after - before for before, after in pairwise(marks)) // 1000) > most:
                too_long[line[:30]] = taken
            assert isinstance(answer, Reply)
            return render_plain_reply(answer, answer.reader)

        await hall.fill()
        chapters = "|".join(f"Part {n}" for n in range(1, PARTS + 1))
        await take(1200, CREATOR, f'/poll "Adopt the report?" parts:"{chapters}"')
        await take(20, voter(0), "/vote P-2 yes")
        assert "the channel sees this poll again" in await take(480, CREATOR, "/poll P-2 nudge")
        with closing(sqlite3.connect(hall.path)) as connection, connection:
            connection.executemany(SAME_VOTE, connection.execute(VOTES).fetchall())
            assert connection.execute("SELECT count(*) FROM roll").fetchone() == (2 * (PEOPLE + 1),)
        await take(600, "zoe", "/join government")
        await take(200, "zoe", "/vote P-2 no")
        await take(330, voter(1), "/privacy erase sure:yes")
        for line in ('edit "Reject it?"', 'edit "Adopt the report?"', "cancel", "reopen"):
            await take(740, CREATOR, f"/poll P-2 {line}")
        await take(740, CREATOR, '/poll P-2.5 edit "Another part"')
        await take(580, CREATOR, "/poll P-2.5 cancel")
        hall.clock.move(timedelta(days=1))
        assert (
            await take(330, CREATOR, "/poll P-2 close") == "Voting has ended. The result comes in a moment."
        )
        assert "Yes: 5,001. No: 1." in await take(150, CREATOR, "/poll P-2.100")
        assert "Closed" in await take(230, CREATOR, "/poll P-2")
        await take(100, CREATOR, '/meet "in 2 days"')
        await take(360, CREATOR, '/meeting move M-1 "3 hours later"')
        before = count()
        await hall.app.store.read(
            lambda tx: [determination.evidence(tx, part) for part in polls.list_items(tx, 2)[5:]]
        )
        assert count() - before < 100_000, "to declare the outcomes of all parts, no vote is read"
        await hall.app.store.write(
            lambda tx: outbox.schedule_job(tx, "member invited", "1", hall.clock.now())
        )
        await take(150, CREATOR, '/action add "Ask them" who:@voter2')
        await take(530, CREATOR, '/rota create "notes" "every monday"')
        await take(440, CREATOR, '/rota override T-1 @voter2 "Ill"')
        await take(200, CREATOR, '/election open "Who?" facilitator until:2030-12-31 per_organisation:1')
        await take(200, voter(2), '/election stand P-3 "Me"')
        hall.clock.move(timedelta(days=6))
        await take(430, voter(2), "/rota next")  # A turn begins.
        hall.clock.move(timedelta(days=9))
        await take(1350, voter(2), "/poll P-3")  # The vote of the election begins.
        assert "voter2" in await take(200, voter(2), "/poll P-4")
        await hall.app.close()
    assert not too_long
