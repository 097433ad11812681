"""The system clock is trusted only while it agrees with the monotonic clock."""

from datetime import timedelta

from tests.support.processes.fake_system_time import NOON, FakeSystemTime

MONTH = timedelta(days=31)


def test_clock_jump_is_ignored_until_it_is_reverted() -> None:
    machine = FakeSystemTime()
    for jump in (MONTH, -MONTH):
        machine.advance(timedelta(hours=1))
        before = machine.clock.now()
        machine.shift_wall_clock(jump)
        machine.advance(timedelta(minutes=5))
        assert machine.clock.now() == before + timedelta(minutes=5)
        assert machine.clock.skew == jump
        machine.shift_wall_clock(-jump)
        assert not machine.clock.skew
        assert machine.clock.now() == before + timedelta(minutes=5)


def test_small_corrections_and_suspension_are_not_jumps() -> None:
    machine = FakeSystemTime()
    for _ in range(100):
        machine.shift_wall_clock(timedelta(seconds=30))
        assert not machine.clock.skew
    machine.advance(timedelta(days=3))
    assert not machine.clock.skew
    assert machine.clock.now() == NOON + timedelta(days=3, seconds=3000)


def test_platform_time_confirms_a_clock_jump() -> None:
    """The clock was wrong at startup, and the jump corrected it."""
    machine = FakeSystemTime()
    machine.shift_wall_clock(-MONTH)
    assert machine.clock.skew == -MONTH
    machine.clock.record_platform_time(NOON - MONTH)
    assert not machine.clock.skew
    assert machine.clock.now() == NOON - MONTH


def test_platform_time_corrects_a_clock_that_was_wrong_at_startup() -> None:
    machine = FakeSystemTime()
    machine.clock.record_platform_time(NOON + MONTH)
    assert machine.clock.now() == NOON + MONTH
    assert machine.clock.skew == -MONTH
