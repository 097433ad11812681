"""Tests of the scheduler and the outbox."""
