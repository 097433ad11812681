"""Tests of the notification planner's rules."""
