"""Whatever Convenor offers works when its recipient presses it."""
