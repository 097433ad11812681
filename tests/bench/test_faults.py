"""Short runs of each fault in tests/bench/faults.py. Process kills are in tests/storage/test_crash.py."""

from __future__ import annotations

from datetime import timedelta
from pathlib import Path

import pytest

from bot.app import bootstrap
from bot.models.interactions import Reply
from bot.rendering.plain_text import render_plain_reply
from bot.system import VirtualClock
from tests.bench import faults, outages, restores
from tests.bench.measure import Tally
from tests.storage.crash import request
from tests.support import sample_feature
from tests.support.harness import START
from tests.support.inline_store import SameThreadStore

pytestmark = pytest.mark.threads


@pytest.fixture
def without_threads(monkeypatch: pytest.MonkeyPatch) -> None:
    """Run storage on the calling thread, for faults that occur between transactions."""
    monkeypatch.setattr(bootstrap, "Store", SameThreadStore)


@pytest.mark.usefixtures("without_threads")
@pytest.mark.parametrize("mode", outages.Way)
async def test_platforms_are_away_for_two_hours(mode: outages.Way, story_url: str) -> None:
    proven(await outages.away(story_url, timedelta(hours=2), mode), least=30)


async def test_postgresql_is_cut_off_inside_commit(postgres_url: str) -> None:
    proven(await faults.commits(postgres_url, 5), least=5)


@pytest.mark.usefixtures("without_threads")
async def test_a_backup_from_a_random_moment_is_restored(tmp_path: Path) -> None:
    proven(await restores.results_hold(tmp_path, 3, restores.draws("short")), least=3)


@pytest.mark.logs_errors("store_unavailable")
async def test_the_disk_is_full(tmp_path: Path) -> None:
    proven(await faults.disk(tmp_path, 3), least=3)


@pytest.mark.logs_errors("store_unavailable")
async def test_people_read_why_nothing_is_saved(tmp_path: Path) -> None:
    app = sample_feature.build(f"sqlite:///{tmp_path / 'tea.db'}", {}, VirtualClock(START))
    await app.engine.handle(request("/tea house Ceylon", "house"))
    with faults.full(tmp_path):
        number, last_reply = 0, Reply(())
        while last_reply.accepted:
            reply = await app.engine.handle(request("/tea cup", f"full {number}"))
            assert isinstance(reply, Reply)
            number, last_reply = number + 1, reply
    text = render_plain_reply(last_reply, last_reply.reader)
    assert text.startswith("I could not save this, because the disk"), text
    assert "What was saved before is safe." in text
    reply = await app.engine.handle(request("/tea cup", "room"))
    assert isinstance(reply, Reply)
    assert reply.accepted
    await app.close()


@pytest.mark.logs_errors("clock_leapt")
async def test_the_clock_leaps(database_url: str) -> None:
    proven(await faults.clock(database_url, 8), least=8)


def proven(tally: Tally, least: int) -> None:
    assert tally.accepted >= least, "it hardly worked"
    assert (tally.lost, tally.repeated) == (0, 0)
