"""The test harness, shared helpers and pytest plugins."""
