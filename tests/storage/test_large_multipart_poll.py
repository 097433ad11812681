"""No command blocks others, even when 5,000 people have each voted on 100 items."""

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
from tests.bench.group_builder import CREATOR
from tests.bench.group_builder import Hall
from tests.bench.group_builder import voter
from tests.support.growth import counted

pytestmark = pytest.mark.threads

PEOPLE, PARTS = 5_000, 100
TIMERS = "poll check", "poll expire", "meeting remind", "member invited", "rota start"
VOTES = "SELECT poll_id, membership_id, digest, choice, choice_salt FROM ballot ORDER BY poll_id"
SAME_VOTE = """
    INSERT INTO ballot (poll_id, membership_id, digest, choice, choice_salt, reason, reason_salt, entered_by)
    SELECT ?1, id, ?3, ?4, ?5, '', '', 0 FROM membership WHERE id != ?2 ORDER BY id
"""


@pytest.mark.slow
async def test_each_step_in_the_life_of_a_large_whole_is_short(tmp_path: Path) -> None:
    with counted(every=1000) as count:
        hall, too_long = Hall(tmp_path, PEOPLE), dict[str, int]()

        async def measure(limit: int, user: str, line: str) -> str:
            """Run a command, and note whether it or one of its jobs exceeds `limit` thousand SQLite steps.

            docs/speed.md gives the corresponding times.
            """
            readings = [count()]
            reply = await hall.says(user, line)
            readings.append(count())
            readings += [count() async for _ in hall.timers(*TIMERS)]
            if (steps := max(after - before for before, after in pairwise(readings)) // 1000) > limit:
                too_long[line[:30]] = steps
            assert isinstance(reply, Reply)
            return render_plain_reply(reply, reply.reader)

        await hall.fill()
        items = "|".join(f"Part {n}" for n in range(1, PARTS + 1))
        await measure(1200, CREATOR, f'/poll "Adopt the report?" parts:"{items}"')
        await measure(20, voter(0), "/vote P-2 yes")
        assert "the channel sees this poll again" in await measure(480, CREATOR, "/poll P-2 nudge")
        with closing(sqlite3.connect(hall.path)) as connection, connection:
            connection.executemany(SAME_VOTE, connection.execute(VOTES).fetchall())
            assert connection.execute("SELECT count(*) FROM roll_entry").fetchone() == (2 * (PEOPLE + 1),)
        await measure(600, "zoe", "/join government")
        await measure(200, "zoe", "/vote P-2 no")
        await measure(330, voter(1), "/privacy erase sure:yes")
        for line in ('edit "Reject it?"', 'edit "Adopt the report?"', "cancel", "reopen"):
            await measure(740, CREATOR, f"/poll P-2 {line}")
        await measure(740, CREATOR, '/poll P-2.5 edit "Another part"')
        await measure(580, CREATOR, "/poll P-2.5 cancel")
        hall.clock.move(timedelta(days=1))
        assert (
            await measure(330, CREATOR, "/poll P-2 close")
            == "Voting has ended. The result comes in a moment."
        )
        assert "Yes: 5,001. No: 1." in await measure(150, CREATOR, "/poll P-2.100")
        assert "Closed" in await measure(230, CREATOR, "/poll P-2")
        await measure(100, CREATOR, '/meet "in 2 days"')
        await measure(360, CREATOR, '/meeting move M-1 "3 hours later"')
        before = count()
        await hall.app.store.read(
            lambda tx: [determination.evidence(tx, item) for item in polls.list_items(tx, 2)[5:]]
        )
        assert count() - before < 100_000, "to declare the outcomes of all parts, no vote is read"
        await hall.app.store.write(
            lambda tx: outbox.schedule_job(tx, "member invited", "1", hall.clock.now())
        )
        await measure(150, CREATOR, '/action add "Ask them" who:@voter2')
        await measure(530, CREATOR, '/rota create "notes" "every monday"')
        await measure(440, CREATOR, '/rota override T-1 @voter2 "Ill"')
        await measure(200, CREATOR, '/election open "Who?" facilitator until:2030-12-31 per_organisation:1')
        await measure(200, voter(2), '/election stand P-3 "Me"')
        hall.clock.move(timedelta(days=6))
        await measure(430, voter(2), "/rota next")  # A turn begins.
        hall.clock.move(timedelta(days=9))
        await measure(1350, voter(2), "/poll P-3")  # Voting in the election opens.
        assert "voter2" in await measure(200, voter(2), "/poll P-4")
        await hall.app.close()
    assert not too_long
