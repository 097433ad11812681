"""Views of the audit log and the privacy page."""

from __future__ import annotations

from tests.support.expected_views import as_in_book
from tests.support.harness import World
from tests.support.scenarios.poll_group import CIVIL, GOVERNMENT, seated


async def test_my_data(world: World) -> None:
    (ana,) = await seated(world, ana=GOVERNMENT)
    await ana.says("/privacy")
    as_in_book("my-data", world.answer)


async def test_the_record_and_its_check(world: World) -> None:
    ana, ben = await seated(world, ana=GOVERNMENT, ben=CIVIL)
    await ana.says('/poll "Green tea?" friday')
    await ben.says("/vote P-1 yes")
    shown = (await ana.says("/record show")).text
    assert shown.splitlines()[:3] == [
        "Record of Tea",
        "6 Vote: somebody, P-1, Tue 1 Dec, 09:00",
        "5 Poll opened: ana, P-1, Tue 1 Dec, 09:00",
    ]
    checked = (await ana.presses("Check")).text
    assert "All 6 entries fit together." in checked
    fingerprint = checked.split()[-1]
    assert (await ben.says(f"/record verify {fingerprint}")).ok
    assert (await ben.says(f"/record verify {'0' * 64}")).why == "not_found"
    assert (await ben.says(f"/record verify {fingerprint[:16]}")).why == "malformed"
