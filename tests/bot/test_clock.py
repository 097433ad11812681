"""The system clock is trusted only while it agrees with the monotonic clock."""

from __future__ import annotations

from datetime import timedelta

from tests.support.fake_system_time import NOON, Machine

MONTH = timedelta(days=31)


def test_a_clock_that_leaps_is_not_believed_until_it_is_right_again() -> None:
    machine = Machine()
    for jump in (MONTH, -MONTH):
        machine.passes(timedelta(hours=1))
        before = machine.clock.now()
        machine.sets(jump)
        machine.passes(timedelta(minutes=5))
        assert machine.clock.now() == before + timedelta(minutes=5)
        assert machine.clock.leap == jump
        machine.sets(-jump)
        assert not machine.clock.leap
        assert machine.clock.now() == before + timedelta(minutes=5)


def test_small_corrections_and_a_long_sleep_are_no_leaps() -> None:
    machine = Machine()
    for _ in range(100):
        machine.sets(timedelta(seconds=30))
        assert not machine.clock.leap
    machine.passes(timedelta(days=3))
    assert not machine.clock.leap
    assert machine.clock.now() == NOON + timedelta(days=3, seconds=3000)


def test_a_platform_tells_which_clock_is_right() -> None:
    """The clock was wrong at startup, and the jump corrected it."""
    machine = Machine()
    machine.sets(-MONTH)
    assert machine.clock.leap == -MONTH
    machine.clock.hears(NOON - MONTH)
    assert not machine.clock.leap
    assert machine.clock.now() == NOON - MONTH


def test_a_clock_that_was_wrong_from_the_beginning_is_corrected_by_a_platform() -> None:
    machine = Machine()
    machine.clock.hears(NOON + MONTH)
    assert machine.clock.now() == NOON + MONTH
    assert machine.clock.leap == -MONTH
