"""Views of the audit log and the privacy page."""

from syrupy.assertion import SnapshotAssertion

from tests.support.chat.notation import format_view
from tests.support.harness import World
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, create_group


async def test_privacy_page_matches_approved_view(world: World, snapshot: SnapshotAssertion) -> None:
    _, ben = await create_group(world, members={"ana": GOVERNMENT, "ben": CIVIL})
    await ben.send("/privacy")
    assert format_view(world.last_response) == snapshot


async def test_audit_log_lists_entries_and_verifies_a_hash(world: World) -> None:
    ana, ben = await create_group(world, members={"ana": GOVERNMENT, "ben": CIVIL})
    await ana.send('/poll "Green tea?" friday')
    await ben.send("/vote P-1 yes")
    shown = (await ana.send("/audit show")).text
    assert shown.splitlines()[:3] == [
        "Audit log for Tea",
        "6 Vote cast: someone, P-1, Tue 1 Dec, 09:00",
        "5 Poll opened: ana, P-1, Tue 1 Dec, 09:00",
    ]
    checked = (await ana.click("Verify audit log")).text
    assert "The audit log is intact (all 6 entries checked)." in checked
    fingerprint = checked.split()[-1]
    await ben.send(f"/audit verify {fingerprint}")
    assert (await ben.send(f"/audit verify {'0' * 64}", expect="refusal")).error_code == "not_found"
    assert (await ben.send(f"/audit verify {fingerprint[:16]}", expect="refusal")).error_code == "malformed"
